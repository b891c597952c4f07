/**
 * The property `LeaderStays`: a server leaves its role only for a reason. Safety allows an election at any time, and an ensemble that elects
 * again and again still converges, so no other property notices needless elections.
 */
import type { Observed } from "../events.ts"
import { isTroubled, seconds, type Trouble } from "../troubles.ts"
import type { Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"

/** The time in which a server leads or follows in an established epoch. `ending` is the reason that it gives for the end. */
type Term = {
  readonly server: number
  readonly leader: number
  readonly epoch: number
  readonly fromMs: number
  untilMs: number
  ending: string
  voters: readonly number[]
  /** True if the protocol demands the end of a leader's term: its epoch has no zxid left, or a learner has promised a later epoch. */
  isDemanded: boolean
}

/** The beginning of an election on a member. Other servers look for a leader again and again. */
type Election = { readonly server: number; readonly atMs: number }

const rolesIn = (events: readonly Observed[]): { readonly terms: readonly Term[]; readonly elections: readonly Election[] } => {
  const terms: Term[] = []
  const elections: Election[] = []
  const leaders = new Map<number, number>()
  const present = new Map<number, Term>()
  const used = new Map<number, { readonly voters: readonly number[]; readonly isMember: boolean }>()
  for (const event of events) {
    const { atMs, server } = event
    const term = present.get(server)
    if (event._tag === "UsesVoters") used.set(server, event)
    const { voters = [], isMember = false } = used.get(server) ?? {}
    if (event._tag === "RoleEnds" && term !== undefined) {
      term.ending = event.why
      term.isDemanded = (event.promised ?? 0) > term.epoch
    } else if (event._tag === "NewRole") {
      if (term !== undefined)
        Object.assign(term, { untilMs: atMs, voters, isDemanded: term.isDemanded || event.zxid.counter === 2 ** 32 - 1 })
      present.delete(server)
      leaders.set(server, event.leader)
      if (event.role === "LOOKING" && isMember) elections.push({ server, atMs })
    } else if (event._tag === "Established") {
      const leader = leaders.get(server) ?? 0
      const next = { server, leader, epoch: event.epoch, fromMs: atMs, untilMs: Infinity, ending: "", voters, isDemanded: false }
      terms.push(next)
      present.set(server, next)
    }
  }
  return { terms, elections }
}

export type StabilityOptions = {
  /** The ids of all servers. */
  readonly servers: readonly number[]
  /** The longest time between a trouble and the end of a role that it causes. */
  readonly effectMs: number
}

/** After the effects of the last trouble, a server can still follow a leader that fails, and then wait in vain for another one. */
const electionsMax = 3

/** Finds leaders and learners that leave their roles without a reason, and elections that do not end. */
export const stabilityProblems = (
  events: readonly Observed[],
  recorded: readonly Trouble[],
  { servers, effectMs }: StabilityOptions,
): readonly Violation[] => {
  const { terms, elections } = rolesIn(events)
  const troubles: readonly Trouble[] = [
    ...recorded,
    ...terms
      .filter((term) => term.server === term.leader && term.isDemanded)
      .map(({ server, untilMs }) => ({ servers: [server], fromMs: untilMs, untilMs })),
    // Servers act on a new configuration before it is committed.
    ...events
      .filter((event) => event._tag === "MembersCommitted" || (event._tag === "UsesVoters" && event.isChange))
      .map(({ atMs }) => ({ servers: [], fromMs: atMs - effectMs, untilMs: atMs })),
  ]
  const isHealthy = (ids: readonly number[], fromMs: number, untilMs = fromMs): boolean =>
    !isTroubled(troubles, ids, fromMs - effectMs, untilMs)

  /** A follower that has left without a reason still counts, or else the ends of both terms would excuse each other. */
  const hasQuorum = ({ server, epoch, untilMs, voters }: Term): boolean => {
    if (!isHealthy([server], untilMs)) return false
    const followers = terms.filter(
      (other) =>
        other.epoch === epoch &&
        other.server !== server &&
        voters.includes(other.server) &&
        other.fromMs <= untilMs &&
        isHealthy([server, other.server], Math.min(other.untilMs, untilMs), untilMs),
    )
    return 2 * (1 + new Set(followers.map((other) => other.server)).size) > voters.length
  }
  /** A leader closes its connections before its term ends. */
  const hasLeader = ({ server, leader, epoch, untilMs }: Term): boolean =>
    isHealthy([server, leader], untilMs) &&
    terms.some((other) => other.server === leader && other.epoch === epoch && other.untilMs > untilMs + effectMs)

  const wrong = terms.flatMap((term): readonly Violation[] => {
    const { server, leader, epoch, untilMs, ending } = term
    if (untilMs === Infinity || !(server === leader ? hasQuorum(term) : hasLeader(term))) return []
    const what =
      server === leader
        ? `stops leading epoch ${epoch} at ${seconds(untilMs)}, although it and a quorum of followers are healthy`
        : `leaves server ${leader} in epoch ${epoch} at ${seconds(untilMs)}, although both and their link are healthy`
    return [violation("LeaderStays", `server ${server} ${what}: ${ending}`, { servers: [server, leader], atMs: untilMs })]
  })
  for (const server of servers) {
    const times = elections.filter((one) => one.server === server).map(({ atMs }) => atMs)
    const first = times.find((atMs, index) => index + electionsMax < times.length && isHealthy(servers, atMs, times[index + electionsMax]))
    if (first !== undefined)
      wrong.push(
        violation(
          "LeaderStays",
          `server ${server} begins ${electionsMax + 1} elections from ${seconds(first)} on, while all servers are healthy`,
          { servers: [server], atMs: times[times.indexOf(first) + electionsMax]! },
        ),
      )
  }
  return wrong.slice(0, 1)
}

/**
 * Finds a synchronization that the leader ends by a timeout, although both servers and their link were healthy all the time. Most
 * synchronizations begin right after a fault, so `silenceProblems` excuses them.
 */
export const synchronizationProblems = (events: readonly Observed[], troubles: readonly Trouble[]): readonly Violation[] => {
  const joining = new Map<number, { readonly leader: number; readonly fromMs: number; isSynchronizing: boolean }>()
  const established = new Set<number>()
  for (const event of events) {
    const { atMs, server } = event
    if (event._tag === "NewRole") {
      established.delete(server)
      joining.set(server, { leader: event.leader, fromMs: atMs, isSynchronizing: false })
    }
    if (event._tag === "Established") established.add(server)
    if (event._tag === "Synchronizes") Object.assign(joining.get(server) ?? {}, { isSynchronizing: true })
    if (event._tag !== "Disconnected" || event.silentMs === undefined) continue
    const learner = event.peer
    const join = joining.get(learner)
    // A leader without a quorum lets its learners wait.
    if (join?.isSynchronizing !== true || join.leader !== server || established.has(learner) || !established.has(server)) continue
    if (!isTroubled(troubles, [server, learner], join.fromMs, atMs))
      return [
        violation(
          "LinksStay",
          `server ${learner} follows server ${server} from ${seconds(join.fromMs)} on, and falls silent during its synchronization`,
          { servers: [learner, server], atMs },
        ),
      ]
  }
  return []
}
