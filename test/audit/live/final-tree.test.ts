// The final tree and the list of active sessions belong together, even if sessions expire meanwhile.
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { readFinalTree } from "../../../src/audit/live/final-tree.ts"
import type { Client } from "../../../src/client/client.ts"
import { ConnectionLoss } from "../../../src/client/error.ts"

const zxid = { epoch: 1, counter: 1 }

/** A server whose nodes below /members are those of the active sessions. */
const serverWith = (sessions: ReadonlySet<bigint>) => {
  const names = (path: string): readonly string[] =>
    path === "/root" ? ["locks", "members"] : path === "/root/members" ? [...sessions].map((session) => `m-${session}`) : []
  const stat = (path: string) => ({ czxid: zxid, mzxid: zxid, pzxid: zxid, version: 0, ephemeralOwner: BigInt(path.split("m-")[1] ?? 0) })
  const client = {
    session: { lastZxid: zxid },
    sync: async () => undefined,
    exists: async (path: string) => stat(path),
    getChildren: async (path: string) => ({ children: names(path) }),
    ask: async ({ path }: { readonly path: string }) => ({ data: null, stat: stat(path), acl: [], children: names(path) }),
  }
  return { name: "a:1", client: client as unknown as Client }
}

/** Reads the tree while the session 0x2 expires after this number of lists of active sessions. */
const readWhileExpiring = (listsBefore: number) => {
  const sessions = new Set([1n, 2n])
  let lists = 0
  const living = async (): Promise<ReadonlySet<string>> => {
    const found = new Set([...sessions].map((session) => `0x${session}`))
    lists += 1
    if (lists === listsBefore) sessions.delete(2n)
    return found
  }
  const { signal } = new AbortController()
  return readFinalTree({ servers: [serverWith(sessions)], root: "/root", living, timeoutMs: 1000, expiryMaxMs: 1000, signal })
}

describe("the final tree", () => {
  it.each([1, 2, 3])("has the nodes of exactly the active sessions if one expires after list %i", async (lists) => {
    const { last, differences } = await readWhileExpiring(lists)
    expect(differences).toEqual([])
    const owners = [...last.nodes.values()].flatMap(({ owner }) => (owner === "" ? [] : [owner]))
    expect(new Set(owners)).toEqual(last.sessions)
  })

  it.each([
    [1, "a tree"],
    [3, expect.stringContaining("the leader keeps changing") as string],
  ])("with the node of an abandoned session after %i new leaders is %s", async (leaders, expected) => {
    const server = serverWith(new Set([2n]))
    let polls = 0
    const living = async (): Promise<ReadonlySet<string>> => {
      Object.assign(server.client.session, { lastZxid: { epoch: 1 + Math.min(polls++, leaders), counter: 1 } })
      return new Set()
    }
    const clock = vi.spyOn(performance, "now").mockImplementation(() => polls)
    onTestFinished(() => clock.mockRestore())
    const { signal } = new AbortController()
    const reading = readFinalTree({ servers: [server], root: "/root", living, timeoutMs: 1000, expiryMaxMs: 3, signal })
    expect(await reading.then(() => "a tree", String)).toEqual(expected)
  })

  it("has no difference that disappears after several failed readings", async () => {
    const [first, second] = [serverWith(new Set()), serverWith(new Set())]
    let readings = -1
    const sync = async (): Promise<void> => {
      // The first request only checks if the server answers.
      readings += 1
      if (readings > 0 && readings < 4) throw new ConnectionLoss({ operation: "sync", path: "/root", sent: true })
    }
    const { ask } = second.client as unknown as { readonly ask: (request: { readonly path: string }) => Promise<object> }
    const askWithDifference = async (request: { readonly path: string }): Promise<object> => ({
      ...(await ask(request)),
      ...(readings === 4 ? { data: new Uint8Array([1]) } : {}),
    })
    const different = { ...second, client: { ...second.client, sync, ask: askWithDifference } as unknown as Client }
    const { signal } = new AbortController()
    const living = async (): Promise<ReadonlySet<string>> => new Set()
    const options = { servers: [first, different], root: "/root", living, timeoutMs: 1000, expiryMaxMs: 1000, signal }
    expect((await readFinalTree(options)).differences).toEqual([])
    expect(readings).toBe(5)
  })

  it("cannot be read from a server that stops replying", async () => {
    const server = serverWith(new Set())
    let requests = 0
    const sync = (): Promise<void> => {
      requests += 1
      return requests === 1 ? Promise.resolve() : new Promise(() => undefined)
    }
    const { signal } = new AbortController()
    const silent = { ...server, client: { ...server.client, sync } as unknown as Client }
    const living = async (): Promise<ReadonlySet<string>> => new Set()
    const reading = readFinalTree({ servers: [silent], root: "/root", living, timeoutMs: 100, expiryMaxMs: 100, signal })
    await expect(reading).rejects.toThrow("the final tree cannot be read: a:1: the final tree: no reply within 0.1 s")
  })
})
