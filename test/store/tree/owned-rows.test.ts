import fc from "fast-check"
import { expect, it } from "vitest"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { pathTextAt } from "../../../src/store/tree/reading.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"

it("the index of containers and TTL nodes has each node once, after any creations and deletions", () => {
  const step = fc.record({ name: fc.nat(15), isContainer: fc.boolean() })
  fc.assert(
    fc.property(fc.array(step, { maxLength: 100 }), (steps) => {
      const tree = emptyTree()
      const expected = { containers: new Set<string>(), timed: new Set<string>() }
      for (const [index, { name, isContainer }] of steps.entries()) {
        const path = `/${name}`
        const made = { path, data: null, acl: openAcl, parentCVersion: index + 1 }
        const isThere = expected.containers.delete(path) || expected.timed.delete(path)
        if (!isThere) expected[isContainer ? "containers" : "timed"].add(path)
        const created: Txn = isContainer ? { _tag: "createContainer", ...made } : { _tag: "createTTL", ttl: 5n, ...made }
        const header = { clientId: 1n, cxid: 0, zxid: { epoch: 1, counter: index + 1 }, time: 1n }
        applyBytes(tree, encodeTxn({ header, txn: isThere ? { _tag: "delete", path } : created, digest: null, rest: new Uint8Array(0) }))
      }
      const pathsOf = (rows: readonly number[]): readonly string[] => rows.map((row) => pathTextAt(tree, row)).toSorted()
      expect(pathsOf(tree.containers)).toEqual([...expected.containers].toSorted())
      expect(pathsOf(tree.timed)).toEqual([...expected.timed].toSorted())
    }),
  )
})
