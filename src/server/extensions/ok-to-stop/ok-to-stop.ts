/**
 * Tells an operator if the ensemble keeps its quorum without this server. The leader counts only voters that acknowledge a transaction which it has
 * proposed after the question. A server that is dead, under repair, far behind or without a working disk cannot do so, whatever the leader believes.
 * The leader itself may stop only if these voters also reach a successor; see successors.ts.
 *
 * A learner asks with a packet that every leader answers, and gets "invalid" from one that does not know the question:
 *
 *     learner: REVALIDATE of a numbered session that cannot exist ──► leader: "valid", with its finding in place of the zxid
 *
 * With two more such sessions, a learner reports that its tree differs from the leader's, or no longer does. Every leader answers "invalid".
 */
import { isQuorum, isVoter, nobody, type ServerId, votersOf } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { Clock } from "../../../platform/clock.ts"
import { isRetiring } from "../../../protocol/extensions/handover/state.ts"
import { linkOf, statusOf } from "../../../protocol/extensions/heartbeats/links.ts"
import type { Availability } from "../../../protocol/extensions/messages.ts"
import { otherVoters, peerOf } from "../../../protocol/extensions/peers.ts"
import { isPossiblyNew } from "../../../protocol/extensions/repair/state.ts"
import type { State } from "../../../protocol/server/state.ts"
import { leads, servesInRole } from "../../../protocol/zookeeper/peer/roles.ts"
import { isInitial } from "../../../protocol/zookeeper/reconfiguration/membership.ts"
import { lastProposed } from "../../../protocol/zookeeper/zab/leader.ts"
import type { WirePacket } from "../../../wire/quorum-packet-contents.ts"
import { type RoleConflicts, sameLinesRemedy } from "../../members/role-conflicts.ts"
import type { Connection } from "../../quorum-port/connection.ts"
import { type Defect, defects, knownDefect, upToDateMs } from "./failure-tolerance.ts"
import { successorCheckOf } from "./successors.ts"

/** The answer of `ok-to-stop`. `not yet` can become `yes` without a change of the members or their programs; `no` and `unknown` cannot. */
export type StopAnswer = { readonly verdict: "yes" | "not yet" | "no" | "unknown"; readonly reason: string }

/** The kinds of findings. Their indexes are sent to learners, so new ones must be added at the end. */
const kinds = ["quorum", "indispensable", "changing", ...defects, "observer"] as const

/** The result of a leader's check. `server` is the one with the defect, or else the leader. */
type Finding = { readonly kind: (typeof kinds)[number]; readonly server: ServerId }

const defectTexts: Readonly<Record<Defect, string>> = {
  behind: `has not logged a new transaction within ${upToDateMs / 1000} s; it lags, has just failed, or its disk hangs`,
  "not intact": "is under repair, or about to stop, or has a disk that hangs",
  synchronizing: "is still getting the leader's data",
  absent: "is not connected to the leader",
  "wrong digest": "has a wrong digest; its status has the remedy. If the leader's tree is the wrong one, let the leader hand over first",
}

/** The heartbeats of a server that is not intact have the reason, unless it runs an earlier version. */
const availabilityTexts: Readonly<Partial<Record<Availability, string>>> = {
  new: "is new, or has lost its files",
  repairing: "is under repair",
  filling: "is under repair",
  stopping: "is about to stop",
  hung: "has a disk that hangs",
}

export const indispensableAnswer: StopAnswer = {
  verdict: "no",
  reason: "the ensemble has no quorum without this server, even if all others run",
}
export const withoutRoleAnswer: StopAnswer = {
  verdict: "not yet",
  reason: "this server serves no clients, so it cannot tell; check its status",
}
export const standaloneAnswer: StopAnswer = { verdict: "no", reason: "no other server takes the clients of a standalone server" }

const answerOf = (state: () => State, { kind, server }: Finding): StopAnswer => {
  if (kind === "observer")
    return {
      verdict: "no",
      reason: `the ensemble has no quorum without this server, because server ${server} is an observer, but the leader lists it as a participant; ${sameLinesRemedy}`,
    }
  if (kind === "quorum") return { verdict: "yes", reason: "the other voters that are intact and up to date are a quorum" }
  if (kind === "indispensable") return indispensableAnswer
  if (kind === "changing") return { verdict: "not yet", reason: `wait for the next leader, because server ${server} ends its role` }
  const told = kind === "not intact" ? availabilityTexts[linkOf(state().heartbeats, server).last?.availability ?? "intact"] : undefined
  return { verdict: "not yet", reason: `wait for server ${server}, which ${told ?? defectTexts[kind]}` }
}

/** The servers that this leader lists as voters, but that follow it as observers. After a reconfiguration, such a server changes its role by itself. */
const observingVoters = ({ members, zab }: State): readonly ServerId[] =>
  members !== undefined && !isInitial(members.last)
    ? []
    : votersOf(zab.settings.ensemble).filter((id) => !isVoter(zab.settings.ensemble, id))

/**
 * The answer of a server without an established role. It counts for no quorum now, but an election can need it at any moment. So it may
 * stop only if it stays outside, and the others have a leader without it, or it has nothing that they could need.
 */
const answerWithoutRole = (state: State, staysOutside: boolean): StopAnswer => {
  const voters = otherVoters(state.election)
  const leader = voters.find((id) => {
    const status = statusOf(state, id)
    return status?.state === "LEADING" && status.epoch > 0 && !status.isLeaderless && status.availability === "intact"
  })
  if (staysOutside && leader !== undefined)
    return { verdict: "yes", reason: `server ${leader} leads a quorum of which this server is no part` }
  const isEmpty = isPossiblyNew(state.repair) && Zxid.equal(state.zab.processed, Zxid.zero)
  if (staysOutside && isEmpty && voters.every((id) => peerOf(state.peers, id).last === undefined))
    return { verdict: "yes", reason: "this server has no data, and has never reached another voter" }
  return withoutRoleAnswer
}

/** The finding at present about the voters besides `stopped`. Transactions after `asked` are new. */
const findingOf = (state: State, stopped: ServerId, asked: Zxid.Zxid, differs: StopCheck["differs"]): Finding => {
  const { epoch, settings, learners, lastLogged, processed } = state.zab
  const { ensemble, self } = settings
  if (!leads(state) || epoch !== asked.epoch) return { kind: "changing", server: self }
  const idAt = (position: number): ServerId => ensemble.members[position]?.id ?? nobody
  const areQuorum = (counts: (position: number) => boolean): boolean => isQuorum(ensemble, (at) => idAt(at) !== stopped && counts(at))
  if (!areQuorum(() => true)) return { kind: "indispensable", server: self }
  const observing = observingVoters(state).filter((id) => id !== stopped)
  if (!areQuorum((at) => !observing.includes(idAt(at)))) return { kind: "observer", server: observing[0] ?? self }
  if (isRetiring(state)) return { kind: "changing", server: self }
  const isNew = (zxid = Zxid.zero): boolean => Zxid.compare(zxid, asked) > 0
  const knownAt = (at: number): Defect | undefined => knownDefect(state, idAt(at)) ?? (differs(idAt(at)) ? "wrong digest" : undefined)
  const defectAt = (at: number): Defect | undefined =>
    knownAt(at) ?? (isNew(idAt(at) === self ? lastLogged : learners[at]?.told) ? undefined : "behind")
  // The commit shows that no earlier reconfiguration is still open.
  if (isNew(processed) && areQuorum((at) => defectAt(at) === undefined)) return { kind: "quorum", server: self }
  const mayCatchUp = areQuorum((at) => knownAt(at) === undefined)
  const others = ensemble.groups.flatMap(({ positions }) =>
    positions.filter((at) => idAt(at) !== stopped && !observing.includes(idAt(at)) && ensemble.members[at]?.weight !== 0),
  )
  const [found] = defects
    .filter((kind) => mayCatchUp === (kind === "behind"))
    .flatMap((kind) => others.filter((at) => defectAt(at) === kind).map((at) => ({ kind, server: idAt(at) })))
  return found ?? { kind: "behind", server: self }
}

/** The session ids of questions follow the two of lease probes. A real id has the time of its server's start in the bits above these. */
const firstQuestion = -(2n ** 63n) + 2n
const questions = 0xffffn

/** The session ids of a learner's reports about its digest. */
const reports = { differs: firstQuestion + questions, matches: firstQuestion + questions + 1n }

const isQuestion = (session: bigint): boolean => session >= firstQuestion && session < firstQuestion + questions

const counters = 2 ** 32
const kindCodes = 16

const encoded = ({ kind, server }: Finding): Zxid.Zxid => ({
  epoch: kinds.indexOf(kind) + kindCodes * Math.floor(server / counters),
  counter: server % counters,
})

const decoded = ({ epoch, counter }: Zxid.Zxid): Finding | undefined => {
  const kind = kinds[epoch % kindCodes]
  return kind && { kind, server: Math.floor(epoch / kindCodes) * counters + counter }
}

/** The pause between two looks at the state, in ms. It also limits the rate of transactions that questions cause. */
const lookEveryMs = 20

type Peer = Pick<Connection, "peer" | "send">

export type StopCheckOptions = {
  readonly clock: Clock
  readonly state: () => State
  readonly connectionWith: (id: ServerId) => Peer | undefined
  /** Lets this leader propose a transaction that changes nothing, and has a digest. */
  readonly propose: () => void
  readonly roleConflict: RoleConflicts["first"]
  /** True if this server has long been without a role, and cannot reach a voter. */
  readonly staysOutside: () => boolean
}

export type StopCheck = {
  readonly ask: () => Promise<StopAnswer>
  /** Handles a packet of the other end of an established connection. Returns false unless it is a question or its answer. */
  readonly received: (connection: Peer, packet: WirePacket) => boolean
  /** Must be called with the result of each comparison of a transaction's digest. */
  readonly compared: (zxid: Zxid.Zxid, result: keyof typeof reports) => void
  /** True if this learner's last report on its present connection is a wrong digest. */
  readonly differs: (id: ServerId) => boolean
}

/** Creates the check of a member. */
export const stopCheckOf = ({ clock, state, connectionWith, propose, roleConflict, staysOutside }: StopCheckOptions): StopCheck => {
  const pause = (): Promise<void> => new Promise((resolve) => void clock.setTimeout(resolve, lookEveryMs))
  const successors = successorCheckOf({ clock, state, pause, send: (to, packet) => connectionWith(to)?.send(packet) })
  /** The open questions of this learner, and their answers once they have arrived. */
  const open = new Map<bigint, StopAnswer | undefined>()
  let asked = 0n
  let lastCompared = Zxid.zero
  /** False while all digests have matched. Then a transaction needs no look at the connection. */
  let hasDiffered = false
  /** The connections whose ends have different trees, at both ends. A report ends with its connection, because the data can be replaced then. */
  const differing = new WeakSet<Peer>()
  const record = (connection: Peer, isWrong: boolean): void => void (isWrong ? differing.add(connection) : differing.delete(connection))
  const differs = (id: ServerId): boolean => {
    const connection = connectionWith(id)
    return connection !== undefined && differing.has(connection)
  }
  const toLeader = (sessionId: bigint): void =>
    connectionWith(state().zab.leader)?.send({ _tag: "REVALIDATE", zxid: Zxid.uninitialized, body: { sessionId, timeoutMs: 0 } })

  const examineOnce = async (stopped: ServerId): Promise<Finding> => {
    const last = lastProposed(state().zab)
    const untilMs = clock.now() + upToDateMs
    while (true) {
      const finding = findingOf(state(), stopped, last, differs)
      if (finding.kind !== "behind" || clock.now() >= untilMs) return finding
      await pause()
      // The write of a client, or that for another question, serves as well.
      if (leads(state()) && Zxid.equal(lastProposed(state().zab), last)) propose()
    }
  }

  /** A follower compares a digest at the commit, after its acknowledgement. So only a second acknowledgement shows that it has nothing to report. */
  const examine = async (stopped: ServerId): Promise<Finding> => {
    const last = lastProposed(state().zab)
    let finding = await examineOnce(stopped)
    // The failed writes of clients have no digests.
    if (finding.kind === "quorum" && Zxid.compare(lastCompared, last) <= 0) {
      const again = examineOnce(stopped)
      propose()
      finding = await again
    }
    return finding.kind === "quorum" ? examineOnce(stopped) : finding
  }

  const askLeader = async (): Promise<StopAnswer> => {
    const { leader, epoch } = state().zab
    const sessionId = firstQuestion + (asked++ % questions)
    open.set(sessionId, undefined)
    toLeader(sessionId)
    const untilMs = clock.now() + 2 * upToDateMs
    while (open.get(sessionId) === undefined && state().zab.epoch === epoch && clock.now() < untilMs) await pause()
    const answer = open.get(sessionId)
    open.delete(sessionId)
    return answer ?? { verdict: "not yet", reason: `wait for the leader, server ${leader}, which does not answer this server` }
  }

  const answerAsLeader = async (): Promise<StopAnswer> => {
    const [unreachable, finding] = await Promise.all([successors.unreachable(), examine(state().zab.settings.self)])
    if (finding.kind !== "quorum" || unreachable === undefined) return answerOf(state, finding)
    const reason = `wait until the other voters can connect to a successor, such as server ${unreachable}; their logs have the reason`
    return { verdict: "not yet", reason }
  }

  const findAnswer = async (): Promise<StopAnswer> => {
    const now = state()
    if (leads(now)) return answerAsLeader()
    return servesInRole(now) ? askLeader() : answerWithoutRole(now, staysOutside())
  }

  return {
    ask: async () => {
      const { verdict, reason } = await findAnswer()
      const conflict = reason.endsWith(sameLinesRemedy) ? undefined : roleConflict()
      return { verdict, reason: conflict === undefined ? reason : `${reason}; ${conflict}` }
    },
    differs,
    compared: (zxid, result) => {
      lastCompared = zxid
      const isWrong = result === "differs"
      hasDiffered ||= isWrong
      if (!hasDiffered) return
      const now = state()
      const connection = connectionWith(now.zab.leader)
      if (connection === undefined || differing.has(connection) === isWrong) return
      // The digests of earlier epochs come from other leaders.
      if (zxid.epoch !== now.zab.epoch || !servesInRole(now)) return
      record(connection, isWrong)
      toLeader(reports[result])
    },
    received: (connection, packet) => {
      successors.received(connection.peer, packet)
      if (packet._tag !== "REVALIDATE") return false
      const { peer, send } = connection
      const { body } = packet
      const { sessionId } = body
      const isReport = (sessionId === reports.differs || sessionId === reports.matches) && !("valid" in body) && body.timeoutMs === 0
      if (isReport) record(connection, sessionId === reports.differs)
      if (!isQuestion(sessionId)) return false
      // A client can name such a session, too. It has a timeout then, and must learn that it is invalid.
      if (!("valid" in body)) {
        if (body.timeoutMs !== 0) return false
        void examine(peer).then((finding) => send({ _tag: "REVALIDATE", zxid: encoded(finding), body: { sessionId, valid: true } }))
        return true
      }
      const finding = body.valid ? decoded(packet.zxid) : undefined
      const reason = `the leader, server ${peer}, runs Apache ZooKeeper or another version of zoocheck`
      if (open.has(sessionId)) open.set(sessionId, finding === undefined ? { verdict: "unknown", reason } : answerOf(state, finding))
      return body.valid || open.has(sessionId)
    },
  }
}
