import fc from "fast-check"
import { expect, it } from "vitest"
import { usualSizes } from "../../../src/base/sizes.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { freeRowBytesOf } from "../../../src/store/tree/limits.ts"
import { reclaimMemory, packRows } from "../../../src/store/tree/packing.ts"
import { ephemeralPaths, ephemeralPathsOf, pathTextAt } from "../../../src/store/tree/reading.ts"
import { beginSnapshot, freeze } from "../../../src/store/tree/snapshot.ts"
import { addNode, emptyTree, removeNode, type Tree } from "../../../src/store/tree/tree.ts"
import { poolWith } from "../pools.ts"
import { contentText } from "./content-text.ts"
import { arbitraryChoices, historyOf } from "./histories.ts"

it("packing changes neither the tree, nor a snapshot or a list in progress", () => {
  const steps = fc.array(fc.record({ packs: fc.nat(2), parts: fc.nat(2) }), { minLength: 1, maxLength: 7 })
  fc.assert(
    fc.property(arbitraryChoices(60), fc.nat(40), steps, (choices, begin, schedule) => {
      const { entries } = historyOf(choices)
      const seenWith = (pack: (tree: Tree) => void) => {
        const tree = emptyTree()
        for (const { bytes } of entries.slice(0, begin)) applyBytes(tree, bytes)
        const { chunks } = beginSnapshot(tree, 1)
        const seen: unknown[] = []
        for (const [at, { bytes }] of entries.slice(begin).entries()) {
          const { packs = 0, parts = 0 } = schedule[at % schedule.length] ?? {}
          const lists = Array.from(tree.ephemerals.keys(), (session) => [session, ephemeralPaths(tree, session)] as const)
          for (const [, paths] of lists) paths.next()
          for (let count = 0; count < packs; count += 1) pack(tree)
          for (const [session, paths] of lists) expect([...paths]).toEqual(ephemeralPathsOf(tree, session).slice(1))
          applyBytes(tree, bytes)
          for (let count = 0; count < parts; count += 1) seen.push(chunks.next().value?.join())
        }
        const owned = [...tree.containers, ...tree.timed].map((row) => pathTextAt(tree, row))
        return [seen, Array.from(chunks, String), owned, contentText(tree)]
      }
      expect(seenWith(packRows)).toEqual(seenWith(() => undefined))
    }),
    { numRuns: 75 },
  )
})

it("packing waits for free memory, and for the end of a consistent snapshot", () => {
  const tree = emptyTree({ ...usualSizes.tree, sparseBytesMin: 100 })
  const rows = [1, 2, 3].map((name) => addNode(tree, tree.root, Buffer.from(`/${name}`), 0, 2, name, 0))
  for (const row of rows) removeNode(tree, row)
  reclaimMemory(tree, poolWith(100, 1000))
  reclaimMemory(tree, poolWith(9000, 100))
  const snapshot = freeze(tree, 1)
  reclaimMemory(tree, poolWith(9000, 1000))
  expect(freeRowBytesOf(tree)).toBe(3 * 144)
  snapshot.return()
  reclaimMemory(tree, poolWith(9000, 1000))
  expect(freeRowBytesOf(tree)).toBe(0)
})
