/** Clients with earlier releases of zoocheck and with this one work on the same queue: each element is taken once, and none is lost. */
import { setTimeout as pause } from "node:timers/promises"
import { expect, it } from "vitest"
import * as present from "../../src/client/index.ts"
import { standalone } from "../../src/testing/index.ts"
import { clientOf } from "./earlier-releases.ts"

const each = 40

it.for(["9f1394c", "c947b549"])("clients with release %s and with this version share a queue", async (release, context) => {
  const earlier = await clientOf(release, context)
  await using server = await standalone()
  const connected = (version: typeof present): Promise<present.Client> => version.connect(server.connectString)
  const clients = await Promise.all([earlier, earlier, present, present].map(connected))
  const [one, other, taking, leasing] = clients as [present.Client, present.Client, present.Client, present.Client]
  const taken: string[] = []
  const stop = new AbortController()
  const takeAll = async (version: typeof present, client: present.Client): Promise<void> => {
    while (true) taken.push(String(await version.queue(client, "/tasks").take(stop)))
  }
  const leaseAll = async (): Promise<void> => {
    for (let round = 0; ; round += 1) {
      const task = await present.queue(leasing, "/tasks").lease(stop)
      // Other clients wait meanwhile, and must not get the task.
      await pause(5)
      if (round % 4 === 0) await task.release()
      else {
        await task.done()
        taken.push(String(task.data))
      }
    }
  }
  const workers = [takeAll(earlier, one), takeAll(earlier, other), takeAll(present, taking), leaseAll()]
  const ended = Promise.allSettled(workers)
  const put = async (version: typeof present, client: present.Client, name: string): Promise<void> => {
    for (let number = 0; number < each; number += 1) await version.queue(client, "/tasks").put(`${name} ${number}`)
  }
  await Promise.all([put(earlier, one, "earlier"), put(present, taking, "present")])
  const names = ["earlier", "present"].flatMap((name) => Array.from({ length: each }, (_, number) => `${name} ${number}`))
  await expect.poll(() => taken.toSorted(), { timeout: 20_000 }).toEqual(names.toSorted())

  stop.abort()
  expect((await ended).map((result) => (result.status === "rejected" ? String(result.reason) : ""))).toEqual(
    workers.map(() => "AbortError: This operation was aborted"),
  )
  await Promise.all(clients.map((client) => client.close()))
})

it("a client with release c947b549 gets a leased task when the session of its worker ends", async (context) => {
  const earlier = await clientOf("c947b549", context)
  await using server = await standalone()
  await using old = await earlier.connect(server.connectString)
  const worker = await present.connect(server.connectString)
  await present.queue(worker, "/tasks").put("a")
  await present.queue(worker, "/tasks").lease()
  const tasks = earlier.queue(old, "/tasks")
  expect(await tasks.poll()).toBeUndefined()
  const next = tasks.take()
  await worker.close()
  expect(String(await next)).toBe("a")
})
