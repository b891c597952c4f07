import { describe, expect, it } from "vitest"
import { unreported } from "../../../src/base/progress.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { nothingOutstanding, recordChange, removeApplied } from "../../../src/request/prepare/outstanding.ts"
import { preparationOf } from "../../../src/request/prepare/prepare.ts"
import { stateAt } from "../../../src/store/tree/node-state.ts"
import { openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { largestTree, nodeBytesOf } from "../../../src/store/tree/limits.ts"
import { creating, entry, leaderWith } from "./leader.ts"
import { settings } from "./requests.ts"

const refusal = { _tag: "error", err: errorCode.marshallingError }

/** A leader whose tree has little free memory, and the reasons of refused requests. */
const limitedLeader = (more: { readonly nodes?: number; readonly nodeBytes?: number; readonly heapBytes?: number }) => {
  const { tree } = leaderWith()
  const reasons: string[] = []
  const limits = {
    nodesMax: tree.table.count + (more.nodes ?? 1000),
    nodeBytesMax: nodeBytesOf(tree) + (more.nodeBytes ?? 1_000_000),
    heapBytesMax: more.heapBytes ?? largestTree.heapBytesMax,
  }
  return { ...leaderWith({ limits, refused: (why) => void reasons.push(why) }), reasons }
}

it("a list that would have gigabytes is refused", () => {
  const { ask } = leaderWith()
  const identities = [{ scheme: "digest", id: `${"a".repeat(60_000)}:x` }]
  const acl = Array.from({ length: 50_000 }, (_, perms) => entry(perms, "auth", ""))
  expect(ask(creating("/a", { acl }), { identities })).toEqual(refusal)
  expect(ask({ _tag: "setACL", path: "/", acl, version: -1 }, { identities })).toEqual(refusal)
})

it("a busy leader keeps no node of an applied change", () => {
  const outstanding = nothingOutstanding()
  const root = stateAt(leaderWith().tree, "/")
  for (const counter of [1, 2]) recordChange(outstanding, root, root, 1, counter)
  removeApplied(outstanding, 1, 1, 1000, unreported())
  expect(outstanding.changes.filter(({ node }) => node !== undefined)).toHaveLength(1)
})

it("long multis and refused large writes keep little more memory than their transactions have", () => {
  const { tree } = leaderWith()
  const { prepare } = preparationOf(() => tree, settings)
  const write = { _tag: "setData", path: "/", data: new Uint8Array(100_000), version: -1 } as const
  for (let counter = 1; counter <= 20; counter += 1) {
    const request = counter <= 10 ? ({ _tag: "multi", operations: [write, write, write] } as const) : { ...write, path: "/missing" }
    const txn = prepare({ session: 1n, cxid: counter, request, identities: [] }, { epoch: 1, counter }, 0)
    expect(txn.buffer.byteLength).toBeLessThan(1.5 * txn.length)
  }
})

describe("a full tree", () => {
  it("accepts another node only after a deletion", () => {
    const { ask, apply, reasons } = limitedLeader({ nodes: 2 })
    for (const path of ["/a", "/b"]) expect(ask(creating(path))._tag).toBe("create")
    apply()
    expect(ask(creating("/c"))).toEqual(refusal)
    expect(ask({ _tag: "multi", operations: [creating("/c")] })).toMatchObject({ txns: [{ err: errorCode.marshallingError }] })
    expect(reasons).toHaveLength(2)
    expect(reasons[0]).toMatch(/nodes/)
    expect(ask({ _tag: "delete", path: "/a", version: -1 })._tag).toBe("delete")
    apply()
    expect(ask(creating("/c"))._tag).toBe("create")
  })

  it("accepts data that is not longer, and changes that free memory", () => {
    const { ask, apply } = limitedLeader({ nodeBytes: 1000 })
    const setData = (length: number) => ask({ _tag: "setData", path: "/a", data: new Uint8Array(length), version: -1 })._tag
    expect(ask(creating("/a", { data: new Uint8Array(700), flags: 1 }))._tag).toBe("create")
    apply()
    expect(ask(creating("/b", { data: new Uint8Array(700) }))).toEqual(refusal)
    expect([900, 700, 10].map(setData)).toEqual(["error", "setData", "setData"])
    expect(ask({ _tag: "closeSession" })._tag).toBe("closeSession")
  })

  it("counts the bytes of a path, not its characters", () => {
    const { ask, reasons } = limitedLeader({ nodeBytes: 1000 })
    expect(ask(creating(`/${"e".repeat(400)}`))._tag).toBe("create")
    expect(ask(creating(`/${"\u20ac".repeat(400)}`))).toEqual(refusal)
    const [, needed, limit] = /need (\d+) MiB, but the limit of this server is (\d+) MiB/.exec(reasons[0] ?? "") ?? []
    expect(Number(needed)).toBeGreaterThan(Number(limit))
  })

  it("accepts longer data, because that needs no other node", () => {
    const { ask } = limitedLeader({ nodes: 0 })
    expect(ask({ _tag: "setData", path: "/", data: new Uint8Array(10), version: -1 })._tag).toBe("setData")
    expect(ask(creating("/a"))).toEqual(refusal)
  })

  it("counts the length of each access control list once", () => {
    const { ask, apply, reasons } = limitedLeader({ nodeBytes: 3000 })
    const listOf = (name: string) => [entry(31, "digest", `${name}:${"x".repeat(2000)}`)]
    expect(ask(creating("/a", { acl: listOf("ann") }))._tag).toBe("create")
    expect(ask(creating("/c"))._tag).toBe("create")
    apply()
    expect(ask(creating("/b", { acl: listOf("bob") }))).toEqual(refusal)
    expect(ask({ _tag: "setACL", path: "/c", acl: listOf("bob"), version: -1 })).toEqual(refusal)
    expect(reasons).toHaveLength(2)
    expect(ask(creating("/b", { acl: listOf("ann") }))._tag).toBe("create")
    expect(ask({ _tag: "setACL", path: "/c", acl: listOf("ann"), version: -1 })._tag).toBe("setACL")
    apply()
    for (const path of ["/a", "/b", "/c"]) expect(ask({ _tag: "delete", path, version: -1 })._tag).toBe("delete")
    apply()
    expect(ask(creating("/b", { acl: listOf("bob") }))._tag).toBe("create")
  })

  it("accepts a shorter access control list instead of one that no other node has", () => {
    const { ask, apply } = limitedLeader({ nodeBytes: 3000 })
    const setting = (path: string, length: number) =>
      ask({ _tag: "setACL", path, acl: [...openAcl, entry(1, "digest", `ann:${"x".repeat(length)}`)], version: -1 })._tag
    expect(ask(creating("/a"))._tag).toBe("create")
    expect(setting("/a", 2700)).toBe("setACL")
    apply()
    expect([setting("/a", 2900), setting("/", 2600), setting("/a", 2600)]).toEqual(["error", "error", "setACL"])
    // The replaced list would need memory again.
    expect(setting("/", 2700)).toBe("error")
    apply()
    // Another node gets the list before it is replaced.
    expect([setting("/", 2600), setting("/a", 2500)]).toEqual(["setACL", "error"])
  })

  it("accepts a new access control list instead of one that no other node has if the table of lists is full", () => {
    const { ask, apply } = limitedLeader({ heapBytes: 400 })
    const setting = (path: string, name: string) =>
      ask({ _tag: "setACL", path, acl: [...openAcl, entry(1, "digest", `${name}:hash`)], version: -1 })._tag
    expect(ask(creating("/a"))._tag).toBe("create")
    expect(setting("/a", "ann")).toBe("setACL")
    apply()
    expect([setting("/", "bob"), setting("/a", "bob")]).toEqual(["error", "setACL"])
  })

  it("counts the length of paths with a quota, because they are also on the JavaScript heap", () => {
    const { ask, apply } = limitedLeader({ heapBytes: 100_000 })
    const quota = `/zookeeper/quota/${"a".repeat(60_000)}`
    for (const path of [quota, `${quota}/zookeeper_limits`]) expect(ask(creating(path, { data: new Uint8Array(0) }))._tag).toBe("create")
    apply()
    expect(ask(creating("/zookeeper/quota/b"))).toEqual(refusal)
    expect(ask({ _tag: "delete", path: `${quota}/zookeeper_limits`, version: -1 })._tag).toBe("delete")
    apply()
    expect(ask(creating("/zookeeper/quota/b"))._tag).toBe("create")
  })

  it("accepts existing access control lists", () => {
    const { ask, apply, reasons } = limitedLeader({ heapBytes: 400 })
    const requestedAcl = (name: string) => [entry(31, "digest", `${name}:hash`)]
    expect(ask(creating("/a", { acl: requestedAcl("ann") }))._tag).toBe("create")
    apply()
    expect(ask(creating("/b", { acl: requestedAcl("bob") }))).toEqual(refusal)
    expect(ask({ _tag: "setACL", path: "/", acl: requestedAcl("bob"), version: -1 })).toEqual(refusal)
    expect(ask(creating("/c", { acl: readOnlyAcl }))._tag).toBe("create")
    expect(ask(creating("/d", { acl: openAcl }))._tag).toBe("create")
    expect(ask(creating("/zookeeper/quota/a", { acl: openAcl }))).toEqual(refusal)
    expect(ask({ _tag: "setACL", path: "/", acl: requestedAcl("ann"), version: -1 })._tag).toBe("setACL")
    expect(reasons[0]).toMatch(/access control lists/)
  })
})
