/** Clients with `renewSession` after an expired session. */
import { describe, expect, it } from "vitest"
import { SessionClosed, SessionExpired } from "../../src/client/error.ts"
import { barrier, enter, lock, retry, semaphore } from "../../src/client/recipes/index.ts"
import { connected, lasting, sessionTimeoutMs, worldOf } from "./world.ts"

const outage = 3 * sessionTimeoutMs

const failure = (asked: Promise<unknown>): Promise<unknown> =>
  asked.then(
    () => undefined,
    (error: unknown) => error,
  )

describe("a client that renews its session", () => {
  it("reports the expired session, and begins a new one without the old ephemeral nodes", async () => {
    const world = worldOf(1)
    const client = await lasting(world)
    const { id } = client.session
    await world.until(client.create("/e", "", { ephemeral: true }))
    const states: string[] = []
    client.onState((state) => states.push(state))
    world.disturb(client, outage, false)
    await world.until(world.pause(2 * outage))
    expect(states).toEqual(["connecting", "doubtful", "expired", "connecting", "connected"])
    expect(client.session.id).not.toBe(id)
    expect(await world.until(client.exists("/e"))).toBeNull()
    await world.until(client.close())
    expect(world.sessions()).toBe(0)
    expect(await world.until(failure(client.sync()))).toBeInstanceOf(SessionClosed)
  })

  it("keeps its watches, and receives changes that happened between the sessions", async () => {
    const world = worldOf(2)
    const [client, other] = [await lasting(world), await connected(world)]
    await world.until(client.create("/a"))
    const reads = await world.until(
      Promise.all([client.getData("/a", { watch: true }), client.getChildren("/a", { watch: true }), client.exists("/b", { watch: true })]),
    )
    const told: string[] = []
    await world.until(client.watch("/a", ({ type, path }) => void told.push(`${type} ${path}`), { recursive: true }))
    world.disturb(client, outage, false)
    await world.until(other.setData("/a", "x"))
    await world.until(other.create("/b"))
    await world.until(world.pause(2 * outage))
    await world.until(other.create("/a/c"))
    const changes = await world.until(Promise.all(reads.map(({ changed }) => changed)))
    expect(changes.map(({ type, path }) => `${type} ${path}`)).toEqual(["dataChanged /a", "childrenChanged /a", "created /b"])
    await world.until(client.sync())
    expect(told.slice(-2)).toEqual(["missed /a", "created /a/c"])
  })

  it("ends the waits of recipes if the reason of their abort is an expired session", async () => {
    const world = worldOf(1)
    const client = await lasting(world)
    await world.until(Promise.all([lock(client, "/lock"), semaphore(client, "/licenses", 1), barrier(client, "/gate").raise()]))
    const stop = new AbortController()
    const waits = [
      lock(client, "/lock", stop),
      semaphore(client, "/licenses", 1, stop),
      barrier(client, "/gate").pass(stop),
      enter(client, "/round", 2, stop),
    ].map(failure)
    await world.until(world.pause(200))
    stop.abort(new SessionExpired({ operation: "a request of another client", path: undefined }))
    for (const error of await world.until(Promise.all(waits))) expect(error).toBeInstanceOf(SessionExpired)
  })

  it("authenticates in the new session", async () => {
    const world = worldOf(3)
    const [client, other] = [await lasting(world), await connected(world)]
    await world.until(client.addAuth("digest", "bob:secret"))
    await world.until(client.create("/bobs", "x", { acl: [{ perms: 31, scheme: "auth", id: "" }] }))
    world.disturb(client, outage, false)
    await world.until(world.pause(2 * outage))
    expect((await world.until(client.getData("/bobs"))).data.toString()).toBe("x")
    expect(await world.until(failure(other.getData("/bobs")))).toMatchObject({ _tag: "NoAuth" })
  })

  it("fails unsent changes of the old session, unless the application repeats them", async () => {
    const world = worldOf(4)
    const client = await lasting(world)
    await world.until(client.create("/a", "0"))
    world.disturb(client, outage, false)
    // The session expires while the requests wait for a connection.
    await world.until(world.pause(outage - sessionTimeoutMs / 4))
    const asked = failure(client.setData("/a", "1"))
    const tried = retry(client, () => client.setData("/a", "2"))
    const read = client.getData("/a")
    // The read of the inherited list would succeed in the new session.
    const inheriting = failure(client.create("/a/b", "", { parents: true }))
    expect(await world.until(inheriting)).toMatchObject({ _tag: "SessionExpired", operation: "create", mayBeDone: false })
    expect(await world.until(asked)).toBeInstanceOf(SessionExpired)
    expect((await world.until(read)).data.toString()).toBe("0")
    await world.until(tried)
    expect((await world.until(client.getData("/a"))).data.toString()).toBe("2")
  })

  it("can be closed by the listener that receives `expired`", async () => {
    const world = worldOf(5)
    const client = await lasting(world)
    const closed = new Promise<void>((resolve) => {
      client.onState((state) => (state === "expired" ? resolve(client.close()) : undefined))
    })
    world.disturb(client, outage, false)
    await world.until(closed)
    await world.until(world.pause(outage))
    expect([client.state, world.sessions()]).toEqual(["closed", 0])
  })

  it("continues to wait for a lock in the new session, and reports a held lock as lost", async () => {
    const world = worldOf(6)
    const [client, other] = [await lasting(world), await connected(world)]
    const first = await world.until(lock(client, "/lock"))
    const second = await world.until(lock(other, "/other"))
    const waiting = lock(client, "/other")
    world.disturb(client, outage, false)
    await world.until(lock(other, "/lock"))
    expect(first.lost.aborted).toBe(true)
    await world.until(world.pause(outage))
    await world.until(second.release())
    const third = await world.until(waiting)
    expect(third.lost.aborted).toBe(false)
  })
})

describe.each(["before", "during"])("with an outage that begins %s the call, and outlasts the session", (when) => {
  it("a client continues to wait at a barrier and at a double barrier", async () => {
    const world = worldOf(1)
    const [client, other] = [await lasting(world), await lasting(world)]
    const interrupt = (): void => world.disturb(client, 3 * sessionTimeoutMs, false)
    await world.until(barrier(other, "/gate").raise())
    if (when === "before") interrupt()
    let passed = 0
    const waiting = Promise.all(
      [barrier(client, "/gate").pass(), enter(client, "/round", 2)].map((one) => one.finally(() => (passed += 1))),
    )
    await world.until(world.pause(500))
    interrupt()
    await world.until(world.pause(5 * sessionTimeoutMs))
    expect(passed).toBe(0)
    await world.until(Promise.all([barrier(other, "/gate").lower(), enter(other, "/round", 2), waiting]))
  })
})
