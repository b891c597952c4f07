import fc from "fast-check"
import { expect, it } from "vitest"
import { restoringRequests } from "./restoring-requests.ts"
import { opCode, restoreOp } from "../../../src/request/request.ts"
import { readRestoring, type RestoringRequest, writeRestoring } from "../../../src/request/restoring.ts"
import { type Acl, openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { differencesOf } from "../../../src/store/tree/difference.ts"
import { dataView, emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { restoringSteps } from "../../../src/request/prepare/restoring.ts"
import { findText } from "../../../src/store/tree/reading.ts"
import * as Row from "../../../src/store/tree/row.ts"
import * as Jute from "../../../src/wire/jute.ts"
import { alone } from "../../service/alone.ts"
import { answered, asking, begun, connecting } from "../../service/talking.ts"
import { arbitraryChoices, type Choice, historyOf } from "../../store/tree/histories.ts"

const treeAfter = (choices: Parameters<typeof historyOf>[0]): Tree => {
  const tree = emptyTree()
  for (const { bytes } of historyOf(choices).entries) applyBytes(tree, bytes)
  return tree
}

/** The request as the leader reads it from a learner. */
const forwarded = (request: RestoringRequest): RestoringRequest => {
  const bytes = writeRestoring(request)
  return readRestoring(Jute.readerOf(bytes, 0, bytes.length)) as RestoringRequest
}

/** Lets a server with this tree restore the backup. */
const restore = (tree: Tree, backup: Tree, restored?: Set<string>): void => {
  const { service, flush } = alone({ tree })
  for (const request of restoringRequests(tree, backup, restored)) {
    const outcomes: string[] = []
    expect(forwarded(request)).toEqual(request)
    service.order(request, (outcome) => outcomes.push(outcome))
    flush()
    expect(outcomes).toEqual(["decided"])
  }
}

const isEphemeral = (tree: Tree, path: string): boolean => {
  const row = findText(tree, path)
  return row !== Row.none && tree.table.rows[row + Row.kind] === 1
}

/**
 * The differences that matter. A restored node has new zxids and times. No ephemeral node is restored, but the ensemble keeps one at the same path,
 * because its session is alive.
 */
const differences = (tree: Tree, backup: Tree): readonly unknown[] =>
  [...differencesOf(tree, backup)].filter(({ path, kind, fields }) => {
    if (isEphemeral(backup, path)) return findText(tree, path) !== Row.none && !isEphemeral(tree, path)
    return kind !== "changed" || fields.some((field) => ["data", "acl", "version", "ephemeralOwner"].includes(field))
  })

const replaced: [readonly Choice[], readonly Choice[]] = [
  [
    { kind: 230, which: 0, what: 15 },
    { kind: 518, which: 21, what: 45 },
  ],
  [
    { kind: 136, which: 0, what: 146 },
    { kind: 518, which: 204, what: 92 },
    { kind: 872, which: 0, what: 0 },
  ],
]

it("gives any tree the nodes of any backup, and then finds nothing more to do", () => {
  fc.assert(
    fc.property(arbitraryChoices(60), arbitraryChoices(60), (some, others) => {
      const [tree, backup] = [treeAfter(some), treeAfter(others)]
      restore(tree, backup)
      expect(differences(tree, backup)).toEqual([])
      expect([...restoringRequests(tree, backup)]).toEqual([])
    }),
    // In the example, a node is replaced, and its new children must continue to count.
    { numRuns: 50, examples: [replaced] },
  )
})

it("gives no parent a lower counter than the backup has, also if the tree is an earlier state of the backup", () => {
  const counterAt = (tree: Tree, path: string): number => tree.table.rows[findText(tree, path) + Row.cversion] ?? 0
  fc.assert(
    fc.property(arbitraryChoices(60), fc.nat(60), (choices, known) => {
      const [tree, backup] = [treeAfter(choices.slice(0, known)), treeAfter(choices)]
      restore(tree, backup)
      const changed = [...differencesOf(tree, backup)].filter(({ path, kind }) => kind === "changed" && !isEphemeral(backup, path))
      expect(changed.filter(({ path }) => !path.startsWith("/zookeeper") && counterAt(tree, path) < counterAt(backup, path))).toEqual([])
    }),
    { numRuns: 50 },
  )
})

it.each(["/queue", "/zookeeper-jobs"])("continues the numbers of sequential nodes below %s, which has no children", (parent) => {
  const [before, after] = [alone(), alone()]
  const creates = (path: string, flags = 0, acl: readonly Acl[] = openAcl) =>
    ({ _tag: "create", path, data: null, acl, flags, ttl: -1n }) as const
  const client = before.connect()
  client.say(connecting())
  begun(client)
  for (const [xid, request] of [
    creates(parent),
    creates(`${parent}/n-`, 2),
    creates(`${parent}/n-`, 2),
    { _tag: "delete", path: `${parent}/n-0000000000`, version: -1 } as const,
    { _tag: "delete", path: `${parent}/n-0000000001`, version: -1 } as const,
  ].entries())
    client.say(asking(xid, request))
  expect(answered(client).every(({ err }) => err === 0)).toBe(true)
  restore(after.tree, before.tree)
  const row = findText(after.tree, parent)
  expect(after.tree.table.rows[row + Row.cversion]).toBeGreaterThanOrEqual(2)
  expect(after.tree.table.rows[row + Row.childCount]).toBe(0)
})

/** A tree after these creations, each with a path, flags and perhaps a list. Its client has the identity `digest:ann:x`. */
const treeWith = (...nodes: readonly (readonly [path: string, flags: number, acl?: readonly Acl[]])[]): Tree => {
  const server = alone()
  const client = server.connect([{ scheme: "digest", id: "ann:x" }])
  client.say(connecting())
  begun(client)
  for (const [xid, [path, flags, acl = openAcl]] of nodes.entries())
    client.say(asking(xid, { _tag: flags === 4 ? "createContainer" : "create", path, data: null, acl, flags, ttl: -1n }))
  expect(answered(client).map(({ err }) => err)).toEqual(nodes.map(() => 0))
  return server.tree
}

it("ends although a list of the backup has the same entry twice", () => {
  const entry = { perms: 31, scheme: "digest", id: "ann:x" }
  const [backup, tree] = [treeWith(["/a", 0, [{ ...entry, scheme: "auth" }, entry]]), emptyTree()]
  restore(tree, backup)
  expect([...restoringRequests(tree, backup)]).toEqual([])
})

it("does not create a restored container again that the servers have removed, unless it has other nodes", () => {
  const backup = treeWith(["/locks", 4], ["/locks/a", 4], ["/locks/a/holder", 1], ["/queue", 4], ["/queue/element", 0])
  const { service, tree, flush, pass } = alone()
  const restored = new Set<string>()
  const round = (): number => {
    let count = 0
    for (const request of restoringRequests(tree, backup, restored)) {
      service.order(request, () => (count += 1))
      flush()
    }
    return count
  }
  round()
  service.order({ _tag: "delete", path: "/queue/element", version: -1 }, () => undefined)
  flush()
  const present = () => ["/locks", "/queue", "/queue/element"].filter((path) => findText(tree, path) !== Row.none)
  for (let checks = 0; checks < 5; checks += 1) pass(60_000)
  expect(present()).toEqual([])
  expect([round(), round()]).toEqual([1, 0])
  expect(present()).toEqual(["/queue", "/queue/element"])
})

it("a leader that proposes nothing any more does not answer the sync after a learner's request, as Apache's would", () => {
  const answers: number[] = []
  const { service } = alone({ mode: "leader", leading: { propose: () => undefined, answerSync: (learner) => void answers.push(learner) } })
  const forward = (opcode: number, request: Uint8Array) => service.forwarded(2, { sessionId: 0n, cxid: 3, opcode, request, authinfo: null })
  forward(opCode.sync, new Uint8Array(4))
  forward(restoreOp, writeRestoring({ _tag: "delete", path: "/a", version: -1 }))
  forward(opCode.sync, new Uint8Array(4))
  expect(answers).toEqual([2])
})

it("replaces a node by a container, also if the first transaction fails", () => {
  const [backup, tree] = [treeWith(["/a", 4]), treeWith(["/a", 0])]
  const restored = new Set<string>()
  // A failed transaction changes nothing.
  expect([...restoringRequests(tree, backup, restored)]).toHaveLength(1)
  restore(tree, backup, restored)
  expect(differences(tree, backup)).toEqual([])
})

it("restores the version of a node whose data is the same in the backup", () => {
  const treeWithWrites = (count: number): Tree => {
    const { tree, connect } = alone()
    const client = connect()
    client.say(connecting())
    begun(client)
    const [path, data] = ["/a", new Uint8Array([1])]
    client.say(asking(0, { _tag: "create", path, data, acl: openAcl, flags: 0, ttl: -1n }))
    for (let xid = 1; xid <= count; xid += 1) client.say(asking(xid, { _tag: "setData", path, data, version: -1 }))
    expect(answered(client).every(({ err }) => err === 0)).toBe(true)
    return tree
  }
  const tree = treeWithWrites(1)
  restore(tree, treeWithWrites(3))
  expect(tree.table.rows[findText(tree, "/a") + Row.version]).toBe(3)
})

const treeWithData = (text: string): Tree => {
  const { tree, connect } = alone()
  const client = connect()
  client.say(connecting())
  begun(client)
  client.say(asking(0, { _tag: "create", path: "/a", data: new TextEncoder().encode(text), acl: openAcl, flags: 0, ttl: -1n }))
  return tree
}

it("compares large data in many steps, so that a server can end its turn", () => {
  const stepsFor = (text: string): number => [...restoringSteps(treeWithData(text), treeWithData(text))].length
  expect(stepsFor("a".repeat(500_000)) - stepsFor("a")).toBeGreaterThan(100)
})

it("restores data that has the length and the CRC of the present data", () => {
  const [tree, backup] = [treeWithData("plumless"), treeWithData("buckeroo")]
  const crcIn = (one: Tree): number | undefined => one.table.rows[findText(one, "/a") + Row.dataCrc]
  expect(crcIn(tree)).toBe(crcIn(backup))
  restore(tree, backup)
  expect(new TextDecoder().decode(dataView(tree, findText(tree, "/a")))).toBe("buckeroo")
})
