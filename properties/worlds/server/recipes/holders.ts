/**
 * Clients that keep a lease for some time, and rely on its signal `lost` alone. They write nothing under the lease, like a client that
 * uses another system. The signal is only in time while servers have no faults.
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Client } from "../../../../src/client/client.ts"
import { lead, type Lease, lock, semaphore, writeLock } from "../../../../src/client/recipes/index.ts"
import type { Activities, Activity } from "./worker.ts"

/** The interval at which a holder reads its signal, in ms. */
const lookMs = 5

const holding =
  (resource: string, acquire: (client: Client) => Promise<Lease>): Activity =>
  async ({ client, data, random, results: { holders }, violated }) => {
    const lease = await acquire(client)
    const own = data()
    if (!lease.lost.aborted) holders.set(resource, own)
    const untilMs = performance.now() + random.fraction() * (client.session.timeoutMs / 2)
    while (!lease.lost.aborted && holders.get(resource) === own && performance.now() < untilMs) await sleep(lookMs)
    if (!lease.lost.aborted && holders.get(resource) !== own)
      violated("LostInTime", `${own} and ${holders.get(resource)} had ${resource} at the same time, and no signal was aborted`)
    await lease.release()
  }

/** The activities of the condition `pauses`. */
export const holderActivities: Activities = [
  ["a lock to keep", holding("the lock", (client) => lock(client, "/recipes/kept-lock"))],
  ["a write lock to keep", holding("the write lock", (client) => writeLock(client, "/recipes/kept-write-lock"))],
  ["a permit to keep", holding("the only permit", (client) => semaphore(client, "/recipes/kept-permit", 1))],
  ["a leadership to keep", holding("the leadership", (client) => lead(client, "/recipes/kept-leadership", { name: "holder" }))],
]
