/** The syncs of large snapshots, whose file steps must not keep the disk busy for long. */
import { describe, expect, it } from "vitest"
import { zero } from "../../../src/base/zxid.ts"
import type { FileStep } from "../../../src/store/storage/file-step.ts"
import { beginSnapshot, continueSnapshot, install, saveAs } from "../../../src/store/storage/snapshot-writing.ts"

const label = { epoch: 1, counter: 2 }
const mebibyte = new Uint8Array(1024 * 1024)

/** The most bytes that are written without a sync. */
const longestUnsynced = (steps: Iterable<FileStep>): number => {
  let [unsynced, longest] = [0, 0]
  for (const step of steps) {
    if (step._tag === "WriteAt") unsynced += step.bytes.length
    if (step._tag === "Datasync") unsynced = 0
    longest = Math.max(longest, unsynced)
  }
  return longest
}

function* body(parts: number): Generator<Uint8Array> {
  for (let part = 0; part < parts; part++) yield mebibyte
}

describe("a large snapshot", () => {
  it("from the leader is synced at least every 5 MiB", () => {
    const steps = install({ data: { names: [] }, log: { names: [] } }, label, body(20))
    expect(longestUnsynced(steps)).toBeLessThanOrEqual(5 * mebibyte.length)
  })

  it("that is written periodically is synced at least every 5 MiB", () => {
    let { writer, steps } = beginSnapshot(zero)
    const all: FileStep[] = [...steps]
    for (const part of body(20)) {
      ;({ writer, steps } = continueSnapshot(writer, part))
      all.push(...steps)
    }
    expect(longestUnsynced(all)).toBeLessThanOrEqual(5 * mebibyte.length)
    expect(all.filter(({ _tag }) => _tag === "Datasync").length).toBeLessThanOrEqual(5)
  })
})

it("a saved snapshot is durable with its name, because the caller then removes the data that it contains", () => {
  const steps = [...saveAs("saved", body(1), { zxid: label, version: 2, value: 0n })]
  expect(steps.slice(-3).map(({ _tag }) => _tag)).toEqual(["Datasync", "Rename", "SyncDirectory"])
})
