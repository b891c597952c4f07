import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type TreeMutantName, treeMutants, treeRules } from "../../../properties/worlds/server/mutants/tree.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes, digestOf } from "../../../src/store/tree/apply.ts"
import { contentOf } from "../../../src/store/tree/content.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { contentText } from "./content-text.ts"
import { livedAndRecovered, type Schedule } from "./fuzzy-replay.ts"
import { arbitraryChoices, historyOf, told } from "./histories.ts"
import { naiveContent } from "./naive-tree.ts"
import { arbitrarySchedule, mutants, recoveryIsExact } from "./exact-recovery.ts"

describe("a history of a correct leader", () => {
  it("leads to the same tree as the simple implementation, with matching digests", () => {
    fc.assert(
      fc.property(arbitraryChoices(60), (choices) => {
        const { entries, end } = historyOf(choices)
        const tree = emptyTree()
        for (const { bytes, txn } of entries) {
          const outcome = applyBytes(tree, bytes)
          const error = txn._tag === "error" ? txn.err : 0
          const failed = txn._tag === "multi" && txn.txns.some(({ _tag }) => _tag === "error")
          expect(outcome).toMatchObject({ error: failed ? -110 : error, digest: txn._tag === "error" ? "absent" : "matches" })
        }
        expect(contentOf(tree)).toEqual(naiveContent(end))
      }),
      { numRuns: 100 },
    )
  })

  it("is recovered from a snapshot that was written during the changes, and the log", () => {
    fc.assert(recoveryIsExact(treeRules, 40), { numRuns: 200 })
  })

  it("reaches all situations that the rules of replay handle", () => {
    const seen = new Set<string>()
    let mixtures = 0
    fc.assert(
      fc.property(arbitraryChoices(40), arbitrarySchedule, (choices, schedule) => {
        const history = historyOf(choices)
        const { outcomes, mixed, straight } = livedAndRecovered(treeRules, history, schedule)
        expect(digestOf(straight)).toBeTypeOf("bigint")
        if (mixed > 3) mixtures += 1
        for (const { error, digest } of outcomes) seen.add(`${error} ${digest}`)
        for (const { txn } of history.entries) {
          seen.add(txn._tag)
          if (txn._tag === "multi") for (const { _tag } of txn.txns) seen.add(`part ${_tag}`)
          if (txn._tag === "closeSession" && (txn.paths?.length ?? 0) > 0) seen.add("ephemerals closed")
        }
      }),
      { numRuns: 600, seed: 1 },
    )
    expect(mixtures).toBeGreaterThan(50)
    for (const outcome of ["0 awaited", "0 matches", "-101 awaited", "-110 awaited", "ephemerals closed", "part check", "part error"])
      expect(seen).toContain(outcome)
    for (const tag of ["create2", "createContainer", "createTTL", "deleteContainer", "setACL", "reconfig", "multi", "createSession"])
      expect(seen).toContain(tag)
  })
})

describe("a mutant of the tree", () => {
  it.each(mutants)("%s is found by random histories", (_, { decorate }) => {
    expect(fc.check(recoveryIsExact(decorate(treeRules), 40), { numRuns: 2000, seed: 1, endOnFailure: true }).failed).toBe(true)
  })
  const made = { data: null, acl: openAcl }
  const created = (path: string, parentCVersion: number, ephemeral = false) =>
    ({ _tag: "create", path, ...made, ephemeral, parentCVersion }) as const

  /** The shortest history, and the schedule of the snapshot, that reveal each mutant. */
  const shortest: Readonly<Record<TreeMutantName, readonly [readonly Txn[], Schedule]>> = {
    // The snapshot writes the root between the two creates, but its zxid includes both.
    MultiLabelsEarly: [[{ _tag: "multi", txns: [created("/a", 1), created("/b", 2)] }], { begin: 1, paces: [1] }],
    // The snapshot writes the root before the session is closed, and the ephemeral node is deleted before it is written.
    CloseRecomputes: [
      [{ _tag: "createSession", timeOut: 4000 }, created("/e", 1, true), { _tag: "closeSession", paths: ["/e"] }],
      { begin: 2, paces: [1] },
    ],
    // The parent is deleted before it is written, and the log still creates its child.
    ReplayFatal: [
      [created("/p", 1), created("/p/c", 1), { _tag: "delete", path: "/p/c" }, { _tag: "delete", path: "/p" }],
      { begin: 1, paces: [1, 0, 0] },
    ],
  }

  it.each(mutants)("%s is revealed by its shortest history", (name, { decorate }) => {
    const [txns, schedule] = shortest[name]
    const right = livedAndRecovered(treeRules, told(txns), schedule)
    expect(right.tree === undefined ? "given up" : contentText(right.tree)).toBe(contentText(right.straight))
    const wrong = livedAndRecovered(decorate(treeRules), told(txns), schedule)
    expect(wrong.tree === undefined ? "given up" : contentText(wrong.tree)).not.toBe(contentText(wrong.straight))
    expect(wrong.tree === undefined ? "I14" : "I12").toBe(treeMutants[name].breaks)
  })
})
