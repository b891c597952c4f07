/**
 * Reconfigures a running ensemble, also during other faults: one or two members are removed or become observers. Later, they become
 * participants, even if they were observers at the start.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { connect } from "../../src/client/index.ts"
import type { Ensemble } from "./ensemble.ts"
import type { FaultsOptions, EndFault } from "./faults.ts"

/** A change of the members, as in a request for a reconfiguration. */
type Change = { readonly add?: string; readonly remove?: string }

/** The usual time limit for repeated requests. They fail while there is no leader or no quorum. */
const requestTimeoutMs = 20_000

const nameOf = (error: unknown): string => (error instanceof Error ? error.name : String(error))

/** Sends a reconfiguration through any server. If it is urgent, repeats it until the time limit. Returns "done" or the name of the last error. */
export const requestChange = async (
  ensemble: Ensemble,
  { add, remove }: Change,
  isUrgent: boolean,
  timeoutMs = requestTimeoutMs,
): Promise<string> => {
  const servers = ensemble.members.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(",")
  const change = { joiningServers: add ?? null, leavingServers: remove ?? null, newMembers: null }
  try {
    // The session has a short timeout, so that it ends soon if the client cannot close it.
    const client = await connect(servers, { sessionTimeoutMs: 2000, connectTimeoutMs: timeoutMs })
    const until = Date.now() + timeoutMs
    try {
      while (true) {
        const result = await client.ask({ _tag: "reconfig", ...change, curConfigId: -1n }).then(() => "done", nameOf)
        if (result === "done" || !isUrgent || Date.now() > until) return result
        await sleep(100)
      }
    } finally {
      await client.close()
    }
  } catch (error) {
    return nameOf(error)
  }
}

/**
 * With one request, makes up to `most` members observers or, if `removes` is true, sometimes removes them. The returned function makes all
 * of them participants, even if they were observers at the start. A removed server of Apache ZooKeeper does not start again, so `removes`
 * must be false if such a server can be killed.
 */
export const changeMembers = async (
  { random, ensemble, count }: FaultsOptions,
  { most = 2, removes = true }: { readonly most?: number; readonly removes?: boolean } = {},
): Promise<EndFault | undefined> => {
  const first = random.between(0, ensemble.members.length - 1)
  const changing = [...ensemble.members.slice(first), ...ensemble.members].slice(0, random.between(1, most)).map(({ id }) => id)
  const linesOf = (role: "participant" | "observer"): string => changing.map((id) => ensemble.lineOf(id, role)).join(",")
  const request = (change: Change, isUrgent: boolean): Promise<string> => requestChange(ensemble, change, isUrgent)
  const result = await request(removes && random.chance(0.5) ? { remove: changing.join(",") } : { add: linesOf("observer") }, false)
  const what = changing.length === 1 ? "a member" : "two members"
  count(`change of ${what}: ${result}`)
  return async () => count(`return of ${what}: ${await request({ add: linesOf("participant") }, true)}`)
}
