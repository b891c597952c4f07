/**
 * Decides when an election ends, from the last notifications of the other servers and the
 * connections to them. Usually it ends sooner than ZooKeeper's, and no server leads in vain. Only
 * the first election waits longer; see `Bootstrap`.
 *
 * ZooKeeper waits in three situations, even if there is nothing to wait for. In the first two, it
 * waits 200 ms:
 *
 * - A quorum agrees on a vote, but another server might still send a better one (finalizeWait).
 *   This cannot happen once every other voter has sent the same vote or is gone, for example after
 *   kill -9.
 * - Another voter proposes a worse vote, although this server has sent its better vote to all. That
 *   voter still followed the former leader when the better vote arrived, and has ignored it. When
 *   this server sends the better vote again, the voter accepts it.
 * - A new leader waits for a quorum of followers until initLimit is over, although the other voters
 *   look for a leader again. They follow this server only if a quorum says that it leads. (Apache's
 *   leaders wait less with leader.maxTimeToWaitForEpoch.)
 *
 * (Spec: HasAllVotes, MustWait and IsAbandoned in module CompositionPeers.)
 */
import { type Ensemble, isQuorumOf, isVoter, nobody, type ServerId } from "../../base/ensemble.ts"
import { compareHistories } from "../../base/history.ts"
import * as Zxid from "../../base/zxid.ts"
import type { State as Election } from "../zookeeper/election/election.ts"
import type { Notification, Vote } from "../zookeeper/election/notification.ts"
import { equal, mayLead, outranks } from "../zookeeper/election/vote.ts"
import type { Recovered, State as Zab } from "../zookeeper/zab/state.ts"
import { type Change, electionTimer, type Output, setTimer, type State } from "./state.ts"
import { answerWithinMs, askBrieflyMs, askEveryMs, callAgainMs, startingMs } from "./times.ts"

/** Another server, as this server knows it. */
export type Peer = {
  /** The last notification since this server has started. */
  readonly last: Notification | undefined
  /** True if `last` has not been passed to the election yet. */
  readonly isWaiting: boolean
  /** True if a delay was already shortened because of `last`. */
  readonly isAnswered: boolean
  /**
   * True if the server has connected as a learner after `last`. The proposal in `last` is then
   * outdated.
   */
  readonly isLearner: boolean
  /** The history that the server reported at the beginning of its last election. */
  readonly history: Pick<Vote, "peerEpoch" | "zxid"> | undefined
  /**
   * The connection between the election ports. `lost`: it has ended. `gone`: after that, an attempt
   * to open it again has failed.
   */
  readonly connection: "none" | "open" | "lost" | "gone"
  /** The last election round in which this server has reconnected to it; 0 if there is none. */
  readonly calledIn: number
  /**
   * True if the last attempt to reach the server has failed, and the next one is due when the timer
   * `calls` ends.
   */
  readonly isCallDue: boolean
}

/** The other servers by id. A server that is missing is `unknown`. */
export type Peers = Readonly<Record<ServerId, Peer>>

const unknown: Peer = {
  last: undefined,
  isWaiting: false,
  isAnswered: false,
  isLearner: false,
  history: undefined,
  connection: "none",
  calledIn: 0,
  isCallDue: false,
}

/** Another server; `unknown` if nothing has been heard of it. */
export const peerOf = (peers: Peers, id: ServerId): Peer => peers[id] ?? unknown

/** Changes what is known about another server. */
export const withPeer = (peers: Peers, id: ServerId, change: Partial<Peer>): Peers => ({
  ...peers,
  [id]: { ...peerOf(peers, id), ...change },
})

/** The voters except this server. */
export const otherVoters = ({ settings: { ensemble, self } }: Election): readonly ServerId[] =>
  ensemble.members.filter(({ id, role }) => role === "participant" && id !== self).map(({ id }) => id)

/** The voters from which no notification has arrived since this server started. */
const unheard = (peers: Peers, election: Election): readonly ServerId[] =>
  otherVoters(election).filter((id) => peerOf(peers, id).last === undefined)

/** Stores a notification. */
export const withNotification = (peers: Peers, from: ServerId, notification: Notification): Peers => {
  // A vote that has waited arrives again.
  if (peerOf(peers, from).last === notification) return withPeer(peers, from, { isWaiting: false })
  const { state, leader, peerEpoch, zxid } = notification
  // A server that proposes itself reports its history. So does a guest, which proposes nobody; an
  // observer then reports a negative epoch.
  const isOwn = leader === from || (leader === nobody && peerEpoch >= 0)
  const reported = state === "LOOKING" && isOwn ? { history: { peerEpoch, zxid } } : {}
  return withPeer(peers, from, {
    last: notification,
    isWaiting: false,
    isAnswered: false,
    isLearner: false,
    ...reported,
  })
}

/** Forgets which servers have connected as learners, because the role of this server has changed. */
export const withoutLearners = (peers: Peers): Peers =>
  Object.entries(peers).reduce(
    (all, [id, { isLearner }]) => (isLearner ? withPeer(all, Number(id), { isLearner: false }) : all),
    peers,
  )

/**
 * True while the election waits for a better vote, but every other voter has sent the same vote, is
 * gone or is silent.
 */
const hasAllVotes = (peers: Peers, election: Election, isSilent?: (id: ServerId) => boolean): boolean =>
  election.state === "LOOKING" &&
  election.waiting &&
  otherVoters(election).every((id) => {
    const { last, connection } = peerOf(peers, id)
    return (
      (last !== undefined && last.electionEpoch === election.clock && equal(last, election.vote)) ||
      connection === "gone" ||
      isSilent?.(id) === true
    )
  })

/** The voters that propose a worse vote than this server, and have not shortened a delay yet. */
const behind = (peers: Peers, election: Election): readonly ServerId[] =>
  election.state !== "LOOKING" || election.waiting
    ? []
    : otherVoters(election).filter((id) => {
        const { last, isAnswered } = peerOf(peers, id)
        return (
          !isAnswered &&
          last?.state === "LOOKING" &&
          last.electionEpoch === election.clock &&
          outranks(election.vote, last)
        )
      })

/** The length of the election timer. `usualMs` is the delay that the protocol asks for. */
export const timerLength = (
  peers: Peers,
  election: Election,
  usualMs: number,
  isSilent?: (id: ServerId) => boolean,
): { readonly peers: Peers; readonly afterMs: number } => {
  if (hasAllVotes(peers, election, isSilent)) return { peers, afterMs: 0 }
  const worse = behind(peers, election)
  if (worse.length === 0) return { peers, afterMs: usualMs }
  const answered = worse.reduce((all, id) => withPeer(all, id, { isAnswered: true }), peers)
  return { peers: answered, afterMs: Math.min(answerWithinMs, usualMs) }
}

/**
 * True if this server's own weight is a quorum, but an outdated better vote has ended its wait.
 * Only a proposal of another server makes the election count again, and none may come. (Apache's
 * servers also send their proposals to themselves.)
 */
export const overlooksOwnQuorum = ({ state, waiting, own, settings: { ensemble, self } }: Election): boolean =>
  state === "LOOKING" && !waiting && own.leader === self && isQuorumOf(ensemble, (id) => id === self)

/** The server that this server is about to follow; undefined if there is none. */
export const nextLeader = ({ state, waiting, vote, settings }: Election): ServerId | undefined =>
  state === "LOOKING" && waiting && vote.leader !== settings.self ? vote.leader : undefined

/**
 * True if a vote must wait. If a quorum shares the proposal of this server, the proposed leader may
 * already lead. This server may still wait, because only zoocheck's servers wait for missing
 * members. So a vote for a server with the same history and a greater id must wait, too: until the
 * proposed leader has accepted it or is disconnected, or until this server has taken its role.
 * Otherwise the proposed leader would lead in vain, and an Apache leader notices that only after
 * initLimit. (Spec: module Links, which allows any delay.)
 */
export const mustWait = (
  peers: Peers,
  election: Election,
  from: ServerId,
  { state, leader, peerEpoch, zxid }: Notification,
): boolean => {
  const next = nextLeader(election)
  const { vote, settings } = election
  return (
    next !== undefined &&
    peerOf(peers, next).connection === "open" &&
    from !== next &&
    state === "LOOKING" &&
    isVoter(settings.ensemble, from) &&
    leader > next &&
    peerEpoch === vote.peerEpoch &&
    Zxid.equal(zxid, vote.zxid)
  )
}

/** The votes that wait, with their senders. */
export const waitingVotes = (peers: Peers): readonly (readonly [ServerId, Notification])[] =>
  // Each heartbeat asks, and mostly none waits. `Object.entries` is slow for numeric keys.
  Object.values(peers).some(({ isWaiting }) => isWaiting)
    ? Object.entries(peers).flatMap(([id, { isWaiting, last }]) =>
        isWaiting && last !== undefined ? [[Number(id), last] as const] : [],
      )
    : []

/**
 * The votes of the present round that have arrived while this server still had its role. Their
 * senders repeat them only after a timeout.
 */
export const earlyVotes = (peers: Peers, { clock }: Election): readonly (readonly [ServerId, Notification])[] =>
  Object.entries(peers).flatMap(([id, { last, connection }]) =>
    connection === "open" && last?.state === "LOOKING" && last.electionEpoch >= clock
      ? [[Number(id), last] as const]
      : [],
  )

/**
 * True if this server leads, but the voters that are gone, silent or look for another leader
 * prevent a quorum of followers.
 */
export const isAbandoned = (
  peers: Peers,
  { state, clock, settings: { ensemble, self } }: Election,
  isSilent?: (id: ServerId) => boolean,
): boolean => {
  const mayFollow = (id: ServerId): boolean => {
    const { last, connection, isLearner } = peerOf(peers, id)
    if (id === self || isLearner) return true
    if (last === undefined || connection === "gone" || isSilent?.(id) === true) return false
    return (
      last.state !== "LOOKING" || last.electionEpoch < clock || (last.electionEpoch === clock && last.leader === self)
    )
  }
  return state === "LEADING" && !isQuorumOf(ensemble, mayFollow)
}

/**
 * True if a leader should resign, because `learner` connects and can only follow a later epoch.
 *
 * A server promises an epoch to a leader that may never get a quorum for it. If the others then
 * establish a lower epoch, this server cannot follow their leader: it would have to take back its
 * promise. The next leader chooses an epoch that all of them can follow. Apache's leaders do not
 * resign. Such a server cannot follow them until the next election.
 *
 * `configured` are the members of the configuration. The leader's own state also contains other
 * learners, in the roles that they claim. `former` are the members before the reconfigurations that
 * this process has seen. A removed server must be able to follow, because otherwise it could not
 * become a member again.
 */
export const needsElection = (
  peers: Peers,
  leader: Zab,
  { configured, former }: { readonly configured: Ensemble; readonly former: Ensemble },
  learner: ServerId,
  acceptedEpoch: number,
): boolean => {
  const { role, phase, epoch, currentEpoch, processed, settings } = leader
  // Each failed leader raises the promised epoch by one, so a large distance is unlikely within one
  // ensemble. The files then probably belong to another one, and must not cause an election.
  const isPossible =
    role === "LEADING" &&
    phase === "BROADCAST" &&
    acceptedEpoch > epoch &&
    acceptedEpoch - epoch <= configured.members.length
  // Any server can connect as a learner, but only members and former members may cause an election.
  if (!isPossible || !(configured.positions.has(learner) || former.positions.has(learner))) return false
  // The leader's own state contains a removed server as a participant without weight. A server that
  // cannot lead cannot win, so its history does not matter.
  if (!mayLead(configured, learner) && !mayLead(settings.ensemble, learner)) return true
  // A server with a newer history than the leader's must never win an election that this leader has
  // caused.
  const { history } = peerOf(peers, learner)
  return history !== undefined && compareHistories(history, { peerEpoch: currentEpoch, zxid: processed }) <= 0
}

/**
 * Handles the end of the connection to another server. This server's vote may have been lost with
 * it, so it connects again, once in each round.
 */
export const peerDisconnected = (state: State, peer: ServerId): Change => {
  const { election } = state
  const mayCall = election.state === "LOOKING" && peerOf(state.peers, peer).calledIn !== election.clock
  const peers = withPeer(
    state.peers,
    peer,
    mayCall ? { connection: "lost", calledIn: election.clock } : { connection: "lost" },
  )
  return { state: { ...state, peers }, outputs: mayCall ? [{ _tag: "Call", peer }] : [] }
}

/** Handles a failed attempt to reach another server. */
export const peerUnreachable = (state: State, peer: ServerId): Change => {
  const { connection } = peerOf(state.peers, peer)
  const isWaiting = Object.values(state.peers).some(({ isCallDue }) => isCallDue)
  const peers = withPeer(state.peers, peer, {
    isCallDue: true,
    connection: connection === "lost" ? "gone" : connection,
  })
  const isGone = connection === "lost" || connection === "gone"
  return {
    state: { ...state, peers },
    outputs: [
      ...(isWaiting ? [] : [setTimer("calls", callAgainMs)]),
      ...(isGone && hasAllVotes(peers, state.election) ? [electionTimer(0)] : []),
    ],
  }
}

/** Tries again to reach other servers, unless there is a leader by now. */
export const callsDue = (state: State): Change => {
  const due = Object.entries(state.peers).flatMap(([id, { isCallDue }]) => (isCallDue ? [Number(id)] : []))
  const peers = due.reduce((all, id) => withPeer(all, id, { isCallDue: false }), state.peers)
  return {
    state: { ...state, peers },
    outputs: state.election.state === "LOOKING" ? due.map((peer): Output => ({ _tag: "Call", peer })) : [],
  }
}

/**
 * The checks of a server that has not had an established leader since its start.
 *
 * They prevent data loss when a standalone server becomes an ensemble. Two new servers and the old
 * one are an ensemble of three, in which the new ones are a majority. Without these checks, they
 * could elect a leader among themselves, and the old server would have to discard its data to
 * follow that leader. (This happens with Apache's servers.)
 *
 * So before a server first leads or follows, it asks all voters from which it has not received a
 * notification since its start. While one of them runs in standalone mode with newer data than the
 * proposed leader, the server waits. If no server has a transaction yet, it also waits briefly for
 * members that are about to start.
 */
export type Bootstrap = {
  /**
   * False once this server has led or followed in an established epoch: later elections need not
   * wait for members that are down.
   */
  readonly isActive: boolean
  /**
   * The wait for members that are about to start. It begins when a quorum first agrees on a leader
   * without data.
   */
  readonly starting: "later" | "now" | "over"
  /** True if the timer of the election has ended, but the checks have not. */
  readonly isDue: boolean
  /**
   * Standalone members with newer data, by id, with their last zxids. A member stays here even if
   * it never restarts, because only an operator can decide to continue without its data.
   */
  readonly newer: Readonly<Record<ServerId, Zxid.Zxid>>
}

/** True for a server that has never led or followed in an established epoch. */
export const isNew = ({ currentEpoch }: Pick<Recovered, "currentEpoch">): boolean => currentEpoch === 0

/** The checks of a server that has just started. */
export const bootstrapOf = (isActive: boolean): Bootstrap => ({ isActive, starting: "later", isDue: false, newer: {} })

/**
 * The standalone members that have newer data than the proposed leader, which may have received the
 * data meanwhile, for example with a copy of their files. A member also counts after its restart,
 * because it can fail before another server has its data. Its own vote then shows its last zxid. A
 * zxid of a later epoch shows that a quorum has its data.
 */
export const ahead = ({ founding, election, peers }: State): readonly Output[] =>
  otherVoters(election).flatMap((server): Output[] => {
    const answer = founding.newer[server]
    const { last, history } = peerOf(peers, server)
    const zxid = last === undefined ? answer : history?.zxid
    const isAhead = zxid !== undefined && zxid.epoch === answer?.epoch && Zxid.compare(zxid, election.vote.zxid) > 0
    return isAhead ? [{ _tag: "AwaitStandalone", server, zxid }] : []
  })

/** True if a standalone member may have newer data than the proposed leader. */
export const mustAsk = (state: State): boolean =>
  state.founding.isActive && (unheard(state.peers, state.election).length > 0 || ahead(state).length > 0)

/** True if a quorum agrees on a leader, but the checks are not complete. */
export const isDeciding = (state: State): boolean =>
  state.election.state === "LOOKING" && state.election.waiting && mustAsk(state)

/** True if `isDeciding` returns true, and the proposed leader has no transaction. */
const isBootstrapping = (state: State): boolean => {
  const { vote } = state.election
  return isDeciding(state) && vote.peerEpoch === 0 && Zxid.equal(vote.zxid, Zxid.zero)
}

/** Handles the start of the election's timer. */
export const electionTimerSet = (state: State): Change => {
  const { founding } = state
  if (!founding.isActive) return { state, outputs: [] }
  const begins = founding.starting === "later" && isBootstrapping(state)
  if (!begins && !founding.isDue) return { state, outputs: [] }
  return {
    state: { ...state, founding: { ...founding, isDue: false, starting: begins ? "now" : founding.starting } },
    outputs: begins ? [setTimer("founding", startingMs)] : [],
  }
}

/**
 * Lets the election wait if a standalone member has newer data than the proposed leader; otherwise
 * returns undefined.
 */
const awaitStandalone = (state: State): Change | undefined => {
  const awaited = ahead(state)
  if (awaited.length === 0) return undefined
  return {
    state: { ...state, founding: { ...state.founding, isDue: false } },
    outputs: [...awaited, electionTimer(askEveryMs)],
  }
}

/** The question to the voters that may run in standalone mode. */
export const askUnheard = ({ peers, election }: State, withinMs = askBrieflyMs): Output => ({
  _tag: "AskStandalone",
  servers: unheard(peers, election),
  withinMs,
})

/** Handles the end of the election's timer while `isDeciding` returns true. */
export const decisionDue = (state: State): Change => {
  const now = { ...state, founding: { ...state.founding, isDue: true } }
  const hasNoData = isBootstrapping(state)
  if (hasNoData && state.founding.starting === "now") return { state: now, outputs: [] }
  return (
    awaitStandalone(now) ?? {
      state: now,
      outputs: [askUnheard(state, hasNoData ? askEveryMs : askBrieflyMs)],
    }
  )
}

/**
 * Handles the answers of other servers: the last zxids of those that run in standalone mode.
 * Returns undefined if the election can be completed.
 */
export const answered = (state: State, zxids: Bootstrap["newer"]): Change | undefined =>
  awaitStandalone({ ...state, founding: { ...state.founding, newer: { ...state.founding.newer, ...zxids } } })
