/** Every tree that a server accepts can be saved and restored, with each field near its limit. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { nodeSystem } from "../../src/server/system/system.ts"
import { restoringRequests } from "../request/prepare/restoring-requests.ts"
import type { Request } from "../../src/request/request.ts"
import { writeRestoring } from "../../src/request/restoring.ts"
import { type Backups, backupsOf } from "../../src/server/administration/backups.ts"
import { type Acl, openAcl } from "../../src/store/tree/acl.ts"
import { differencesOf } from "../../src/store/tree/difference.ts"
import { findText } from "../../src/store/tree/reading.ts"
import * as Row from "../../src/store/tree/row.ts"
import { freeze } from "../../src/store/tree/snapshot.ts"
import { alone, settings } from "../service/alone.ts"
import { answered, asking, begun, connecting } from "../service/talking.ts"

type Server = Backups & Pick<ReturnType<typeof alone>, "tree"> & { readonly accepts: (request: Request) => boolean }

/** A server with this `jute.maxbuffer`. Its client has an identity of 400 bytes, so that an entry with the scheme `auth` grows. */
const serverOf = (maxBuffer: number, prepare: Partial<typeof settings.prepare> = {}): Server => {
  const txnBytesMax = 2 * maxBuffer
  const { tree, service, flush, connect } = alone({
    settings: { lengthMax: txnBytesMax, prepare: { ...settings.prepare, txnBytesMax, enforceQuota: true, ...prepare } },
  })
  const client = connect([{ scheme: "digest", id: `${"u".repeat(398)}:x` }])
  client.say(connecting())
  begun(client)
  const order: typeof service.order = (request, done) => {
    // The limit of a learner's packets.
    expect(writeRestoring(request).length).toBeLessThanOrEqual(txnBytesMax)
    service.order(request, done)
    flush()
  }
  const database = { state: () => ({ tree }) as never, snapshot: () => freeze(tree, 1000), takeSnapshot: () => undefined }
  const accepts = (request: Request): boolean => {
    const frame = asking(1, request)
    if (frame.length - 4 > maxBuffer) return false
    client.say(frame)
    return answered(client)[0]?.err === 0
  }
  return { ...backupsOf(database, { order, sync: service.sync }, txnBytesMax, nodeSystem), tree, accepts }
}

const creation = (path: string, data: Uint8Array | null = null, acl: readonly Acl[] = openAcl): Request => ({
  _tag: "create",
  path,
  data,
  acl,
  flags: 0,
  ttl: -1n,
})
const fileOf = (server: Server): Uint8Array => Buffer.concat([...server.read().file])

const expectRestored = async (from: Server, to: Server): Promise<void> => {
  await to.restore([fileOf(from)])
  const matter = ["data", "acl", "version", "ephemeralOwner"]
  const differences = [...differencesOf(to.tree, from.tree)].filter(
    ({ kind, fields }) => kind !== "changed" || fields.some((field) => matter.includes(field)),
  )
  expect(differences.map(({ path, kind }) => `${path.slice(0, 40)}: ${kind}`)).toEqual([])
  expect([...restoringRequests(to.tree, from.tree)]).toHaveLength(0)
}

/** The sizes of a node's fields, as shares of the room in the request that writes each of them. */
type Shares = { readonly path: number; readonly data: number; readonly acl: number; readonly letter: string; readonly counts: boolean }

const fill = (server: Server, maxBuffer: number, nodes: readonly Shares[]): void => {
  for (const [index, { letter, counts, ...shares }] of nodes.entries()) {
    const letters = (bytes: number): string => letter.repeat(Math.floor(bytes / Buffer.byteLength(letter)))
    const path = `/${index}${letters(shares.path * (maxBuffer - 200))}`
    const room = maxBuffer - Buffer.byteLength(path) - 140
    expect(server.accepts(creation(path))).toBe(true)
    if (counts)
      expect([creation(`${path}/a`), { _tag: "delete", path: `${path}/a`, version: -1 } as const].every(server.accepts)).toBe(true)
    expect(server.accepts({ _tag: "setData", path, data: new Uint8Array(Math.floor(shares.data * room)).fill(7), version: -1 })).toBe(true)
    const own = [1, 2, 3].map((perms) => ({ perms, scheme: "auth", id: "" }))
    const acl = [...openAcl, ...own, { perms: 1, scheme: "digest", id: `a${letters(shares.acl * (room - 20))}:x` }]
    expect(server.accepts({ _tag: "setACL", path, acl, version: -1 })).toBe(true)
  }
}

const share = fc.oneof(fc.constantFrom(0, 1), fc.double({ min: 0, max: 1, noNaN: true }))
const nodes = fc.array(fc.record({ path: share, data: share, acl: share, letter: fc.constantFrom("a", "ä", "€"), counts: fc.boolean() }))

it("a tree replaces another one, whatever the lengths of paths, data and lists", async () => {
  await fc.assert(
    fc.asyncProperty(fc.constantFrom(2048, 65_536), nodes, nodes, async (maxBuffer, some, others) => {
      const [from, to] = [serverOf(maxBuffer), serverOf(maxBuffer)]
      fill(from, maxBuffer, some)
      fill(to, maxBuffer, others)
      await expectRestored(from, to)
    }),
    { numRuns: 15 },
  )
})

it.each([
  ["one node with all fields at the default limit", [{ path: 0, data: 1, acl: 1 }]],
  ["a node with the longest path", [{ path: 1, data: 1, acl: 1 }]],
  ["1000 nodes with long lists", Array.from({ length: 1000 }, () => ({ path: 0, data: 0, acl: 0.002 }))],
  ["1000 nodes with long paths", Array.from({ length: 1000 }, () => ({ path: 0.003, data: 0, acl: 0 }))],
])("%s can be restored, and removed by another backup", async (_, shares) => {
  const [from, to] = [serverOf(0xf_ffff), serverOf(0xf_ffff)]
  fill(
    from,
    0xf_ffff,
    shares.map((one) => ({ ...one, letter: "a", counts: true })),
  )
  await expectRestored(from, to)
  await expectRestored(serverOf(0xf_ffff), to)
})

it("a tree that exceeds its quota is restored", async () => {
  const [from, to] = [serverOf(4096), serverOf(4096)]
  const text = (data: string): Uint8Array => Buffer.from(data)
  const quota = "/zookeeper/quota/app"
  const requests = [
    ...["/app", "/app/a", "/app/b"].map((path) => creation(path, text("data"))),
    creation(quota),
    creation(`${quota}/zookeeper_limits`, text("count=-1,bytes=-1=;byteHardLimit=1;countHardLimit=1")),
    creation(`${quota}/zookeeper_stats`, text("count=0,bytes=0")),
  ]
  expect(requests.every(from.accepts)).toBe(true)
  expect(from.accepts(creation("/app/c"))).toBe(false)
  await to.restore([fileOf(from)])
  expect(to.accepts({ _tag: "delete", path: "/app/a", version: -1 })).toBe(true)
  await to.restore([fileOf(from)])
  expect(findText(to.tree, "/app/a")).not.toBe(Row.none)
})

it("a restore lets clients work while it reads the backup and compares the trees, and undoes their deletions", async () => {
  const [from, to] = [serverOf(4096), serverOf(4096)]
  const paths = Array.from({ length: 10_000 }, (_, index) => `/n${index}`)
  for (const server of [from, to]) expect(paths.every((path) => server.accepts(creation(path, new Uint8Array(200))))).toBe(true)
  const file = [...from.read().file]
  let turns = 0
  const deleteSome = (): void => {
    if (turns < 10) for (const path of paths.splice(0, 500)) to.accepts({ _tag: "delete", path, version: -1 })
    turns += 1
    next = setImmediate(deleteSome)
  }
  let next = setImmediate(deleteSome)
  await to.restore(file).finally(() => clearImmediate(next))
  expect(turns).toBeGreaterThan(15)
  expect(to.tree.table.count).toBe(from.tree.table.count)
})

it("a node keeps its place that has the name with which a restore counts children", async () => {
  const [from, to] = [serverOf(4096), serverOf(4096)]
  for (const server of [from, to]) expect(server.accepts(creation("/zoocheck-restore"))).toBe(true)
  expect([creation("/a"), { _tag: "delete", path: "/a", version: -1 } as const].every(from.accepts)).toBe(true)
  await expectRestored(from, to)
})

it("the message names a node that is too large for other servers", async () => {
  const from = serverOf(65_536)
  expect(from.accepts(creation("/large", new Uint8Array(10_000)))).toBe(true)
  await expect(serverOf(4096).restore([fileOf(from)])).rejects.toThrow("the node /large is too large; raise jute.maxbuffer")
})

it("the message names a node that other servers refuse, and the remaining nodes are restored", async () => {
  const [from, to] = [serverOf(4096), serverOf(4096, { schemes: ["digest"] })]
  const byAddress = [{ perms: 31, scheme: "ip", id: "127.0.0.1" }]
  expect([creation("/a"), creation("/b", null, byAddress), creation("/c")].every(from.accepts)).toBe(true)
  await expect(to.restore([fileOf(from)])).rejects.toThrow("the node /b still differs")
  expect(["/a", "/b", "/c"].filter((path) => findText(to.tree, path) !== Row.none)).toEqual(["/a", "/c"])
})
