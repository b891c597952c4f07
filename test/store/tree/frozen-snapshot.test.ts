/** A snapshot that is written while the tree changes has the state of its beginning. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { freeze } from "../../../src/store/tree/snapshot.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { contentText } from "./content-text.ts"
import { arbitraryChoices, historyOf } from "./histories.ts"
import { treeIn } from "./tree-in.ts"

describe("a frozen snapshot", () => {
  it("contains the state of its zxid, although transactions are applied while it is written", () => {
    const paces = fc.array(fc.nat(4), { minLength: 1, maxLength: 6 })
    fc.assert(
      fc.property(arbitraryChoices(60), fc.nat(), paces, fc.constantFrom(1, 200, 5000), (choices, begin, counts, partBytes) => {
        const tree = emptyTree()
        const { entries } = historyOf(choices)
        const beginAt = begin % (entries.length + 1)
        for (const { bytes } of entries.slice(0, beginAt)) applyBytes(tree, bytes)
        const before = contentText(tree)
        const snapshot = freeze(tree, partBytes, Uint8Array.of(7))
        const parts: Uint8Array[] = []
        const take = (count: number): void => {
          for (let part = snapshot.next(); part.done !== true; part = snapshot.next()) {
            parts.push(part.value)
            if (parts.length % 5 >= count) return
          }
        }
        for (const [index, { bytes }] of entries.slice(beginAt).entries()) {
          if ((counts[index % counts.length] ?? 0) > 0) take(counts[index % counts.length] ?? 0)
          applyBytes(tree, bytes)
        }
        take(Number.POSITIVE_INFINITY)
        const all = new Uint8Array(Buffer.concat(parts))
        expect(all.at(-1)).toBe(7)
        const found = treeIn(all, snapshot.zxid)
        expect(found.end).toBe(all.length - 1)
        expect(contentText(found.tree)).toBe(before)
        expect(tree.frozen.size).toBe(0)
      }),
      { numRuns: 100 },
    )
  })

  it("that is cancelled frees its memory", () => {
    const tree = emptyTree()
    const snapshot = freeze(tree, 1)
    expect(tree.frozen.size).toBe(1)
    snapshot.return()
    expect([tree.frozen.size, snapshot.next().done]).toEqual([0, true])
  })
})
