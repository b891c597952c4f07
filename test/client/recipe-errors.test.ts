/** Errors of recipes name the recipe and the path that the application has passed. */
import { expect, it } from "vitest"
import * as zk from "../../src/client/index.ts"
import { sessionTimeoutMs, type World, worldOf } from "./world.ts"

const name = "a"
const recipes: Readonly<Record<string, (client: zk.Client, path: string) => Promise<unknown>>> = {
  lock: (client, path) => zk.lock(client, path),
  tryLock: (client, path) => zk.tryLock(client, path),
  readLock: (client, path) => zk.readLock(client, path),
  writeLock: (client, path) => zk.writeLock(client, path),
  contendersOf: (client, path) => zk.contendersOf(client, path),
  semaphore: (client, path) => zk.semaphore(client, path, 1),
  lead: (client, path) => zk.lead(client, path, { name }),
  leaderOf: (client, path) => zk.leaderOf(client, path),
  candidatesOf: (client, path) => zk.candidatesOf(client, path),
  leaders: (client, path) => zk.leaders(client, path).next(),
  raise: (client, path) => zk.barrier(client, path).raise(),
  lower: (client, path) => zk.barrier(client, path).lower(),
  pass: (client, path) => zk.barrier(client, path).pass(),
  enter: (client, path) => zk.enter(client, path, 1),
}

it.each(Object.entries(recipes))("%s names itself and its path in its errors", async (operation, run) => {
  const world = worldOf(1)
  const client = world.client()
  await world.until(client.close())
  const closed = {
    _tag: "SessionClosed",
    operation,
    path: "/jobs/a",
    message: `${operation} /jobs/a: this client was closed (SessionClosed, -112)`,
  }
  await expect(world.until(run(client, "/jobs/a"))).rejects.toMatchObject(closed)
})

it("the error of a lock names another node that causes it, and has the original error as its cause", async () => {
  const world = worldOf(2)
  const client = world.client()
  await world.until(client.create("/read", "", { acl: zk.readOnlyAcl }))
  const error: unknown = await world.until(zk.lock(client, "/read/jobs/a")).catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(zk.NoAuth)
  expect(error).toMatchObject({ operation: "lock", path: "/read/jobs/a", cause: { operation: "create", path: "/read/jobs" } })
  expect(String(error)).toBe("NoAuth: lock /read/jobs/a: create /read/jobs: this client has no permission (NoAuth, -102)")
})

it("the error after a lost connection still says that the request was not sent", async () => {
  const world = worldOf(3)
  const client = world.client()
  await world.until(client.sync())
  world.outage(20 * sessionTimeoutMs)
  await expect(world.until(zk.lock(client, "/lock"))).rejects.toMatchObject({ _tag: "ConnectionLoss", path: "/lock", sent: false })
})

/** Cuts a client off for a long time, directly after it has sent its next request of a kind. */
const cutAfter = (world: World, client: zk.Client, operation: "create" | "delete" | "setData"): void => {
  const send = client[operation] as (...given: readonly unknown[]) => Promise<unknown>
  const sendLast = (...given: readonly unknown[]): Promise<unknown> => {
    // With its own list, a creation is sent at once.
    const sent = operation === "create" ? send(given[0], given[1], { acl: zk.openAcl }) : send(...given)
    void Promise.resolve().then(() => world.disturb(client, 20 * sessionTimeoutMs, false))
    return sent
  }
  Object.assign(client, { [operation]: sendLast })
}

it.each([
  ["create", "raise", (client: zk.Client): Promise<unknown> => zk.barrier(client, "/new").raise()],
  ["delete", "lower", (client: zk.Client): Promise<unknown> => zk.barrier(client, "/gate").lower()],
  ["setData", "setData", (client: zk.Client): Promise<unknown> => zk.retry(client, () => client.setData("/gate", "open"), { tries: 2 })],
] as const)("if the reply to %s was lost, a later error of %s says that the change may have been made", async (sent, operation, run) => {
  const world = worldOf(4)
  const client = world.client()
  await world.until(zk.barrier(client, "/gate").raise())
  cutAfter(world, client, sent)
  await expect(world.until(run(client))).rejects.toMatchObject({ _tag: "ConnectionLoss", operation, sent: false, mayBeDone: true })
})

it.each([
  ["a counter", (client: zk.Client): Promise<unknown> => zk.counter(client, "/new").add(1)],
  ["a queue", (client: zk.Client): Promise<unknown> => zk.queue(client, "/new").put("a")],
] as const)("%s that could not create its own nodes says that the change was not made", async (_, run) => {
  const world = worldOf(5)
  const client = world.client()
  await world.until(client.sync())
  cutAfter(world, client, "create")
  await expect(world.until(run(client))).rejects.toMatchObject({ _tag: "ConnectionLoss", mayBeDone: false })
})
