// Tests that lists of transactions behave like arrays that are copied for each change, also if several lists continue the same one.
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { appended, arrayOf, lastAfter, type TxnList, withoutFirst } from "../../../../src/protocol/zookeeper/zab/txn-list.ts"

/** Changes the list with the number `of`, which is taken modulo the number of existing lists. */
const changes = fc.record({
  of: fc.nat(),
  change: fc.constantFrom("append", "append", "remove", "last"),
  count: fc.oneof(fc.nat(3), fc.nat(80)),
  last: fc.nat(100),
})

type Both = { readonly list: TxnList; readonly model: readonly Txn[] }

const changed = ({ list, model }: Both, change: string, count: number, last: number, txns: readonly Txn[]): Both => {
  if (change === "append") return { list: appended(list, txns), model: [...model, ...txns] }
  if (change === "last") return { list: lastAfter(list, txns, last), model: last === 0 ? [] : [...model, ...txns].slice(-last) }
  const removed = Math.min(count, model.length)
  return { list: withoutFirst(list, removed), model: model.slice(removed) }
}

describe("a list of transactions", () => {
  it("equals a copied array after any changes", () => {
    let counter = 0
    const next = (): Txn => ({ zxid: { epoch: 1, counter: (counter += 1) }, payload: undefined })
    let longest = 0
    fc.assert(
      fc.property(fc.array(changes, { maxLength: 60 }), (steps) => {
        const all: Both[] = [{ list: [], model: [] }]
        for (const { of, change, count, last } of steps)
          all.push(
            changed(all[of % 3 === 0 ? of % all.length : all.length - 1] as Both, change, count, last, Array.from({ length: count }, next)),
          )
        for (const { list, model } of all) {
          longest = Math.max(longest, model.length)
          expect(arrayOf(list)).toEqual(model)
          expect([...list]).toEqual(model)
          expect(JSON.stringify(list)).toBe(JSON.stringify(model))
          expect(list.length).toBe(model.length)
          for (const at of [0, 1, -1, -2, model.length, -model.length, -model.length - 1]) expect(list.at(at)).toBe(model.at(at))
          for (const [from, to] of [[1], [-1], [0, 2], [-3, -1], [5, 2], [-100, 100]] as const)
            expect(list.slice(from, to)).toEqual(model.slice(from, to))
        }
      }),
    )
    // Longer lists share arrays.
    expect(longest).toBeGreaterThan(100)
  })

  it("keeps few removed transactions in memory", () => {
    let list: TxnList = []
    for (let counter = 1; counter <= 5000; counter += 1) list = lastAfter(list, [{ zxid: { epoch: 1, counter }, payload: undefined }], 500)
    const { shared } = list as TxnList & { readonly shared: readonly Txn[] }
    expect(shared.length).toBeLessThanOrEqual(626)
    expect(list.at(0)?.zxid.counter).toBe(4501)
  })
})
