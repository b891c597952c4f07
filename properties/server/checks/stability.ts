/**
 * The property `LeaderStays`: a server leaves its role only for a reason. Safety allows an election at any time, and an ensemble that elects
 * again and again still converges, so no other property notices needless elections.
 */
import type { LogEntry } from "./judging.ts"
import { isTroubled, seconds, type Trouble } from "../troubles.ts"

/** The time in which a server leads or follows in an established epoch. `ending` is the line of its log at the end. */
type Term = {
  readonly server: number
  readonly leader: number
  readonly epoch: number
  readonly fromMs: number
  untilMs: number
  ending: string
}

/** The beginning of an election on one server. */
type Election = { readonly server: number; readonly atMs: number }

const rolesIn = (log: readonly LogEntry[]): { readonly terms: readonly Term[]; readonly elections: readonly Election[] } => {
  const terms: Term[] = []
  const elections: Election[] = []
  const leaders = new Map<number, number>()
  const present = new Map<number, Term>()
  for (const { atMs, server, text } of log) {
    if (server === undefined) continue
    const [, ending = "", role, leader] = / - ((LEADING|LOOKING|FOLLOWING|OBSERVING) leader=(\w+).*)$/.exec(text) ?? []
    if (role !== undefined) {
      Object.assign(present.get(server) ?? {}, { untilMs: atMs, ending })
      present.delete(server)
      leaders.set(server, Number(leader))
      if (role === "LOOKING") elections.push({ server, atMs })
    }
    const [, epoch] = / epoch (\d+) is established$/.exec(text) ?? []
    if (epoch === undefined) continue
    const term = { server, leader: leaders.get(server) ?? 0, epoch: Number(epoch), fromMs: atMs, untilMs: Infinity, ending: "" }
    terms.push(term)
    present.set(server, term)
  }
  return { terms, elections }
}

/** True if the protocol demands the end of a leader's term: its epoch has no zxid left, or a learner has promised a later epoch. */
const isDemanded = ({ epoch, ending }: Term): boolean =>
  / zxid=0x[0-9a-f]*f{8}\b/.test(ending) || Number(/ has promised epoch (\d+)/.exec(ending)?.[1]) > epoch

export type StabilityOptions = {
  /** The ids of all servers. */
  readonly servers: readonly number[]
  /** The number of participants, which have the ids from 1 on; undefined if the members change. */
  readonly participants: number | undefined
  /** The longest time between a trouble and the end of a role that it causes. */
  readonly effectMs: number
}

/** After the effects of the last trouble, a server can still follow a leader that fails, and then wait in vain for another one. */
const electionsMax = 3

/** Finds leaders and learners that leave their roles without a reason, and elections that do not end. */
export const stabilityProblems = (
  log: readonly LogEntry[],
  recorded: readonly Trouble[],
  { servers, participants, effectMs }: StabilityOptions,
): readonly string[] => {
  const { terms, elections } = rolesIn(log)
  const troubles: readonly Trouble[] = [
    ...recorded,
    ...terms
      .filter((term) => term.server === term.leader && isDemanded(term))
      .map(({ server, untilMs }) => ({ servers: [server], fromMs: untilMs, untilMs })),
    // Servers act on a new configuration before it is committed.
    ...log
      .filter(({ text }) => / the new members are |^fault \d+: change a member|a request to replace the participants/.test(text))
      .map(({ atMs }) => ({ servers: [], fromMs: atMs - effectMs, untilMs: atMs })),
  ]
  const isHealthy = (ids: readonly number[], fromMs: number, untilMs = fromMs): boolean =>
    !isTroubled(troubles, ids, fromMs - effectMs, untilMs)

  /** A follower that has left without a reason still counts, or else the ends of both terms would excuse each other. */
  const hasQuorum = ({ server, epoch, untilMs }: Term): boolean => {
    if (participants === undefined) return isHealthy(servers, untilMs)
    const followers = terms.filter(
      (other) =>
        other.epoch === epoch &&
        other.server !== server &&
        other.server <= participants &&
        other.fromMs <= untilMs &&
        isHealthy([server, other.server], Math.min(other.untilMs, untilMs), untilMs),
    )
    return 2 * (1 + new Set(followers.map((other) => other.server)).size) > participants
  }
  /** A leader closes its connections before it logs the end of its term. */
  const hasLeader = ({ server, leader, epoch, untilMs }: Term): boolean =>
    isHealthy([server, leader], untilMs) &&
    terms.some((other) => other.server === leader && other.epoch === epoch && other.untilMs > untilMs + effectMs)

  const wrong = terms.flatMap((term) => {
    const { server, leader, epoch, untilMs, ending } = term
    if (untilMs === Infinity || !(server === leader ? hasQuorum(term) : hasLeader(term))) return []
    const what =
      server === leader
        ? `stops leading epoch ${epoch} at ${seconds(untilMs)}, although it and a quorum of followers are healthy`
        : `leaves server ${leader} in epoch ${epoch} at ${seconds(untilMs)}, although both and their link are healthy`
    return [`LeaderStays: server ${server} ${what}: ${ending}`]
  })
  // A server that is no member looks for a leader again and again.
  for (const server of participants === undefined ? [] : servers) {
    const times = elections.filter((one) => one.server === server).map(({ atMs }) => atMs)
    const first = times.find((atMs, index) => index + electionsMax < times.length && isHealthy(servers, atMs, times[index + electionsMax]))
    if (first !== undefined)
      wrong.push(
        `LeaderStays: server ${server} begins ${electionsMax + 1} elections from ${seconds(first)} on, while all servers are healthy`,
      )
  }
  return wrong.slice(0, 1)
}

/**
 * Finds a synchronization that the leader ends by a timeout, although both servers and their link were healthy all the time. Most
 * synchronizations begin right after a fault, so `silenceProblems` excuses them.
 */
export const synchronizationProblems = (log: readonly LogEntry[], troubles: readonly Trouble[]): readonly string[] => {
  const joining = new Map<number, { readonly leader: number; readonly fromMs: number; isSynchronizing: boolean }>()
  const established = new Set<number>()
  for (const { atMs, server, text } of log) {
    if (server === undefined) continue
    const [, role, leader] = / - (LEADING|LOOKING|FOLLOWING|OBSERVING) leader=(\w+)/.exec(text) ?? []
    if (role !== undefined) {
      established.delete(server)
      joining.set(server, { leader: Number(leader), fromMs: atMs, isSynchronizing: false })
    }
    if (/ epoch \d+ is established$/.test(text)) established.add(server)
    if (text.includes(" synchronizes this server by ")) Object.assign(joining.get(server) ?? {}, { isSynchronizing: true })
    const learner = Number(/the connection with server (\d+) has ended: received nothing for /.exec(text)?.[1])
    const join = joining.get(learner)
    // A leader without a quorum lets its learners wait.
    if (join?.isSynchronizing !== true || join.leader !== server || established.has(learner) || !established.has(server)) continue
    if (!isTroubled(troubles, [server, learner], join.fromMs, atMs))
      return [
        `LinksStay: server ${learner} follows server ${server} from ${seconds(join.fromMs)} on, and falls silent during its synchronization`,
      ]
  }
  return []
}
