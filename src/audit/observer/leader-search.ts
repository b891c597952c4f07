/** Finds the leader of an ensemble: the member that sends its tree to an observer. */
import { setTimeout as pause } from "node:timers/promises"
import { deferred } from "../../base/deferred.ts"
import { type ServerLine } from "../../server/config/server-line.ts"
import type { Ending } from "../../server/quorum-port/connection.ts"
import { formatAddress } from "../../wire/address.ts"
import { NotAudited } from "../not-audited.ts"
import { follow, type Following } from "./following.ts"

/** The observer's id is a random number in this range, which ids of real servers hardly ever use. */
const ids = { first: 10_000, count: 90_000 }

const retryMs = 500

/** Chooses an id that belongs to no member. An acknowledgement with the id of a member could count for a quorum. */
const unusedId = (members: readonly ServerLine[]): number => {
  const id = ids.first + Math.floor(Math.random() * ids.count)
  return members.some((member) => member.id === id) ? unusedId(members) : id
}

const isFollowing = (one: Following | Ending): one is Following => "tree" in one

/** The connection to the leader, and the function that closes it. */
export type LeaderConnection = { readonly following: Following; readonly close: () => void; readonly index: number }

/** Connects to all members at the same time. Resolves as soon as one of them has sent its tree, or with the reasons of all of them. */
const tryAll = async (
  members: readonly ServerLine[],
  self: number,
  signal?: AbortSignal,
): Promise<LeaderConnection | readonly Ending[]> => {
  const stops = members.map(() => new AbortController())
  const stopAll = (): void => {
    for (const stop of stops) stop.abort()
  }
  signal?.addEventListener("abort", stopAll, { once: true })
  const attempts = members.map(({ id, host, quorumPort }, index) =>
    follow({ id, address: { host, port: quorumPort } }, self, (stops[index] as AbortController).signal),
  )
  const { promise, resolve } = deferred<LeaderConnection | readonly Ending[]>()
  for (const [index, attempt] of attempts.entries())
    void attempt.then((one) => {
      if (isFollowing(one)) resolve({ following: one, close: () => stops[index]?.abort(), index })
    })
  void Promise.all(attempts).then((all) => resolve(all.flatMap((one) => (isFollowing(one) ? [] : [one]))))
  const found = await promise
  if ("close" in found) for (const [index, stop] of stops.entries()) if (index !== found.index) stop.abort()
  return found
}

const remedyFor = (endings: readonly Ending[]): string => {
  if (endings.every(({ reason }) => reason === "unreachable"))
    return "The quorum port of the leader must be reachable from this machine, and the ensemble needs a leader"
  if (endings.some(({ reason }) => reason === "packet-type" || reason === "packet-direction" || reason === "data-length"))
    return "The port in the server.N line belongs to another program, or an unsupported proxy is in between"
  return "A leader closes the connection if it requires TLS (sslQuorum) or SASL (quorum.auth) between servers, which this command does not support, or if it refuses observers. Its log has the reason"
}

/** Follows the leader. @throws NotAudited if no member leads an observer within this time */
export const followLeader = async (members: readonly ServerLine[], withinMs: number, signal?: AbortSignal): Promise<LeaderConnection> => {
  const participants = members.filter(({ role }) => role === "participant")
  const deadline = performance.now() + withinMs
  while (true) {
    const found = await tryAll(participants, unusedId(members), signal)
    if ("close" in found) return found
    signal?.throwIfAborted()
    if (performance.now() > deadline) {
      const reasons = participants.map(
        ({ id, host, quorumPort }, index) => `server ${id}, ${formatAddress({ host, port: quorumPort })}: ${found[index]?.detail ?? ""}`,
      )
      throw new NotAudited(`no leader accepts an observer (${reasons.join("; ")}). ${remedyFor(found)}`)
    }
    await pause(retryMs, undefined, { signal })
  }
}
