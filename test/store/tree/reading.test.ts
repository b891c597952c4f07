import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { readClientStat } from "../../../src/request/reply.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { childrenOf, clientStat, contentOf, nodeCount } from "../../../src/store/tree/content.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import {
  aclAt,
  countsOf,
  descendantsAt,
  ephemeralPathsOf,
  findPath,
  findText,
  pathTextAt,
  writeChildrenAt,
  writeDataAt,
  writeStatAt,
} from "../../../src/store/tree/reading.ts"
import * as Row from "../../../src/store/tree/row.ts"
import { readBuffer, readerOf, readPresentText, readVector } from "../../../src/wire/jute.ts"
import { writerOf, written } from "../../../src/wire/jute-writer.ts"
import { arbitraryChoices, historyOf } from "./histories.ts"

const treeOf = (choices: Parameters<typeof historyOf>[0]): Tree => {
  const tree = emptyTree()
  for (const { bytes } of historyOf(choices).entries) applyBytes(tree, bytes)
  return tree
}

describe("a node", () => {
  it("is found and encoded correctly at any position in the memory", () => {
    fc.assert(
      fc.property(arbitraryChoices(60), (choices) => {
        const tree = treeOf(choices)
        for (const node of contentOf(tree).nodes) {
          const row = findText(tree, node.path)
          expect(pathTextAt(tree, row)).toBe(node.path)
          expect(aclAt(tree, row)).toEqual(node.acl)
          const writer = writerOf()
          writeStatAt(writer, tree, row)
          expect(writer.at).toBe(68)
          writeDataAt(writer, tree, row)
          writeChildrenAt(writer, tree, row)
          const reader = readerOf(written(writer))
          expect(readClientStat(reader)).toEqual(clientStat(node))
          expect(readBuffer(reader, "data")).toEqual(node.data)
          const children = readVector(reader, "children", 4, (name) => readPresentText(name, "name"))
          expect(children?.toSorted()).toEqual(childrenOf(tree, node.path))
          expect(reader.at).toBe(reader.end)
        }
      }),
      { numRuns: 50 },
    )
  })

  it("is not found by an invalid path", () => {
    const tree = emptyTree()
    const bytes = Uint8Array.from("x/zookeeper/", (character) => character.charCodeAt(0))
    expect(findPath(tree, bytes, 0, 1)).toBe(Row.none)
    expect(findPath(tree, bytes, 1, 2)).toBe(tree.root)
    expect(findPath(tree, bytes, 1, 12)).toBe(Row.none)
    expect(findPath(tree, bytes, 1, 11)).toBe(findText(tree, "/zookeeper"))
    expect(findText(tree, "/nope")).toBe(Row.none)
  })
})

describe("the numbers of a tree", () => {
  it("agree with its content", () => {
    fc.assert(
      fc.property(arbitraryChoices(60), (choices) => {
        const tree = treeOf(choices)
        const { nodes, sessions } = contentOf(tree)
        for (const { path } of nodes) {
          const below = nodes.filter((node) => node.path !== "/" && (path === "/" || node.path.startsWith(`${path}/`))).length
          expect(descendantsAt(tree, findText(tree, path))).toBe(path === "/" ? nodes.length - 1 : below)
        }
        const owned = sessions.map(([session]) => {
          const paths = nodes.filter(({ stat }) => stat.ephemeralOwner === session).map(({ path }) => path)
          expect([...ephemeralPathsOf(tree, session)].sort()).toEqual(paths)
          return paths.length
        })
        const bytes = nodes.reduce((sum, { path, data }) => sum + Buffer.byteLength(path) + (data?.length ?? 0), 0)
        // The root's path is "/" for clients, and empty in the tree.
        expect(countsOf(tree)).toEqual({
          znodes: nodeCount(tree) + 1,
          ephemerals: owned.reduce((sum, count) => sum + count, 0),
          dataBytes: bytes,
        })
      }),
      { numRuns: 50 },
    )
  })
})
