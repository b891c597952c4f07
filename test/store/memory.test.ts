/** Structures that clients can make large are limited in bytes. */
import { expect, it } from "vitest"
import { bytesIn, lastAfter, type TxnList } from "../../src/protocol/zookeeper/zab/txn-list.ts"
import { watchesOf } from "../../src/service/watches/watches.ts"
import { RecentTxns } from "../../src/store/storage/window.ts"

it("a running and a recovering server keep the most recent transactions that fit, and at least one", () => {
  const recent = new RecentTxns(50, 1000)
  let window: TxnList = []
  const fitting: number[] = []
  const total = (): number => fitting.reduce((sum, one) => sum + one, 0)
  for (let counter = 1; counter <= 500; counter += 1) {
    const payload = new Uint8Array(counter % 80 === 0 ? 4 * counter : counter % 30)
    window = lastAfter(window, [{ zxid: { epoch: 1, counter }, payload }], 50, 1000)
    recent.add(1, counter, payload, 0, payload.length)
    fitting.push(payload.length)
    while (fitting.length > 50 || (fitting.length > 1 && total() > 1000)) fitting.shift()
    expect([window.length, bytesIn(window)]).toEqual([fitting.length, total()])
    expect(recent.taken().map(({ bytes }) => bytes.length)).toEqual(fitting)
  }
})

it("watches count two bytes for each character of a wide path, and give all memory back", () => {
  const watches = watchesOf<object>()
  const [narrow, wide] = [{ name: "narrow" }, { name: "wide" }]
  watches.add(narrow, "/".padEnd(1500, "x"), "recursive")
  watches.add(wide, "/ж".padEnd(1000, "x"), "recursive")
  expect(watches.largestFirst()).toEqual([wide, narrow])
  for (const watcher of [narrow, wide]) watches.forget(watcher)
  expect(watches.bytes).toBe(0)
})
