/** Probes with inputs that need a reaction, and that few runs have: the end of a long wait, a foreign server, and the inputs of `zoocheck/protocol`. */
import { isQuorumOf, isVoter, weightOf } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type * as Exported from "../../../../src/protocol/adapter.ts"
import { createServer as createExported } from "../../../../src/protocol/adapter.ts"
import { choiceOf, handsOver, isRetiring } from "../../../../src/protocol/extensions/handover/state.ts"
import { statusOf } from "../../../../src/protocol/extensions/heartbeats/links.ts"
import { failuresOf } from "../../../../src/protocol/extensions/heartbeats/state.ts"
import { extendedPing, noId, type Origin } from "../../../../src/protocol/extensions/messages.ts"
import { isRemembered, otherVoters, peerOf } from "../../../../src/protocol/extensions/peers.ts"
import { rules } from "../../../../src/protocol/server/rules.ts"
import { createServer } from "../../../../src/protocol/server/server.ts"
import type { Input, Output, State, StepResult } from "../../../../src/protocol/server/state.ts"
import { standing } from "../../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { hasEnded, senderOfClientTraffic } from "../../../../src/protocol/zookeeper/peer/roles.ts"
import type { Packet } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { inEachStage, introduction, learnersOf, stranger } from "./probes.ts"
import { allHold, learnerOf, outputsOf, packetsOf, type Properties, type Property } from "./property.ts"

const puts = ({ outputs }: { readonly outputs: readonly { readonly _tag: string }[] }, tag: Output["_tag"]): boolean =>
  outputs.some(({ _tag }) => _tag === tag)

const isRefusal = (result: StepResult): boolean => outputsOf(result, "Zab").some(({ output }) => output._tag === "Violation")

const received = (from: number, packet: Packet): Input => ({ _tag: "Received", from, packet })

/** The notification of a server that proposes itself. */
const proposal = (
  { election }: State,
  from: number,
  fields: Partial<Notification>,
  origin?: Origin,
): Extract<Input, { _tag: "Notified" }> => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification: { ...standing(election), state: "LOOKING", leader: from, ...fields } },
  origin,
})

const isServing = (state: State): boolean => state.zab.phase === "BROADCAST" && !hasEnded(state)

/** The end of a leader's present wait. */
const limitOf = ({ handOver }: State): Input => ({ _tag: "TimePassed", timer: handOver === undefined ? "role" : "handOver" })

const limitsEndWaits = inEachStage("limits", (machine, state, course) => {
  const { zab, handOver, stop, rolePhase } = state
  if (zab.role !== "LEADING" || hasEnded(state)) return true
  const result = machine.step(state, limitOf(state))
  const next = result.state
  const mayExceedLimit = failuresOf(state).failedTerms > 0 && zab.learners.some((learner) => learner?.progress === "SYNCING")
  return allHold(course, {
    "a leader without an epoch resigns at its limit": zab.phase === "BROADCAST" || puts(result, "RoleEnds") || mayExceedLimit,
    "a trial fails at its limit, and the leader stays":
      handOver?._tag !== "Trial" || (puts(result, "HandOverRefused") && next.handOver === undefined && next.rolePhase === rolePhase),
    "a stop goes on at its limit":
      next.stop !== "requested" || next.handOver?._tag !== handOver?._tag || choiceOf(next)?.isLate !== choiceOf(state)?.isLate,
    "a handover goes on at its limit":
      handOver?._tag === "Draining" ? next.handOver === undefined : rolePhase._tag === "Active" || next.rolePhase._tag !== rolePhase._tag,
    "a stopped leader does not vote": stop === "none" || zab.phase !== "BROADCAST" || !puts(result, "RoleEnds"),
  })
})

const refusesForeigners = inEachStage("foreign", (machine, state, course) => {
  const { identity, election, heartbeats, zab } = state
  const from = otherVoters(election).find((id) => peerOf(state.peers, id).connection === "open" && isRemembered(state, id))
  if (identity === undefined || identity.id === noId || identity.startsAnew || from === undefined) return true
  const ensembleId = identity.id + 1
  const origin: Origin = { id: ensembleId, isEmpty: false, files: "intact", restored: undefined, voters: [] }
  const better = { peerEpoch: zab.acceptedEpoch + 1, zxid: zab.processed, electionEpoch: election.clock + 9 }
  const [foreign, copied, unknown] = [
    proposal(state, from, better, origin),
    proposal(state, from, better, { ...origin, id: noId, files: "unrecorded" }),
    proposal(state, stranger, better, origin),
  ].map((input) => machine.step(state, input)) as [StepResult, StepResult, StepResult]
  const counts = (result: StepResult): boolean => result.state.election.clock >= better.electionEpoch
  const heartbeat = heartbeats?.told && { ...heartbeats.told, asks: false, silentBeats: 0, busyMs: 0, ensembleId }
  const [learner] = learnersOf(state).find(([id, progress]) => progress === "CONNECTED" && isVoter(zab.settings.ensemble, id)) ?? []
  return allHold(course, {
    "a vote from another ensemble does not count": !counts(foreign) && peerOf(foreign.state.peers, from).last === undefined,
    "a server with a role answers a foreign vote": zab.role === "LOOKING" || puts(foreign, "Election"),
    "a vote for a foreign server does not count, whoever passes it on": otherVoters(election).every(
      (id) => id === from || !counts(machine.step(foreign.state, proposal(state, id, { ...better, leader: from }))),
    ),
    "only an established learner takes an id":
      (zab.role === "FOLLOWING" && zab.phase === "BROADCAST") ||
      machine.step(state, received(zab.role === "FOLLOWING" ? zab.leader : from, extendedPing("EnsembleId", ensembleId))).state.identity!
        .id === identity.id,
    "the vote of a copy does not count": !counts(copied) || !identity.voters.includes(from),
    "nothing is kept about a stranger": !(stranger in { ...unknown.state.identity!.refused, ...unknown.state.identity!.origins }),
    "a heartbeat from another ensemble does not count":
      heartbeat === undefined || statusOf(machine.step(state, { _tag: "HeartbeatReceived", from, heartbeat }).state, from) === undefined,
    "the later epoch of a server without the id ends no role":
      heartbeat === undefined ||
      heartbeat.doubts ||
      from === zab.leader ||
      !isServing(state) ||
      !puts(
        machine.step(state, { _tag: "HeartbeatReceived", from, heartbeat: { ...heartbeat, ensembleId: noId, epoch: zab.epoch + 1 } }),
        "RoleEnds",
      ),
    "a learner from another ensemble is refused":
      learner === undefined ||
      hasEnded(state) ||
      isRefusal(machine.step(state, received(learner, { ...introduction("FOLLOWERINFO", learner), ensembleId } as Packet))),
  })
})

const startsAnewRightly = inEachStage("anew", (machine, state, course) => {
  const { identity, election, zab, repair } = state
  const [first, ...rest] = otherVoters(election)
  if (identity === undefined || identity.id === noId || identity.startsAnew || first === undefined || rest.length === 0) return true
  if (zab.role !== "LOOKING") return true
  const own: Origin = { id: identity.id, isEmpty: false, files: "intact", restored: undefined, voters: identity.voters }
  const [empty, foreign] = [
    { ...own, isEmpty: true },
    { ...own, id: identity.id + 1 },
  ]
  const backup: Origin = { ...own, id: noId, files: "lost", restored: { peerEpoch: 1, zxid: { epoch: 1, counter: 1 } } }
  // These notifications start ZooKeeper's election. A waiting vote could then begin a round, in which they would be outdated.
  const peers = Object.fromEntries(Object.entries(state.peers).map(([id, peer]) => [id, { ...peer, isWaiting: false }]))
  const hear = (one: State, from: number, origin: Origin, isEmpty: boolean, fields: Partial<Notification> = {}): StepResult =>
    machine.step(machine.step(one, { _tag: "PeerConnected", peer: from }).state, {
      ...proposal(one, from, { peerEpoch: 0, zxid: Zxid.zero, ...fields }, origin),
      isEmpty,
    })
  const among = (origin: Origin, fields?: Partial<Notification>): State =>
    rest.reduce((one, id) => hear(one, id, origin, false, fields).state, { ...state, peers })
  const startsAnew = (one: State, origin: Origin, isEmpty = true): boolean => puts(hear(one, first, origin, isEmpty), "StartAnew")
  const amongEmpty = among(empty)
  const emptyForeign = { ...foreign, isEmpty: true }
  const canServe = isQuorumOf(election.settings.ensemble, (id) => (id === zab.settings.self ? repair === undefined : rest.includes(id)))
  const mayGiveUp = repair?._tag !== "UnderRepair" || repair.loss !== "certain"
  return allHold(course, {
    "empty servers start anew for other data, unless their files are damaged": [backup, foreign].every(
      (one) => startsAnew(amongEmpty, one) === mayGiveUp,
    ),
    "a server with nodes stays": !startsAnew(amongEmpty, backup, false),
    "no server starts anew for its own ensemble": ![own, empty].some((one) => startsAnew(amongEmpty, one)),
    "an empty ensemble gives way to another empty one exactly if it cannot serve":
      startsAnew(amongEmpty, emptyForeign) === (mayGiveUp && !canServe),
    "the data of another voter is a reason to stay": !startsAnew(among(own), backup),
    "the damaged files of another voter are a reason to stay": !startsAnew(
      among(empty, { peerEpoch: -1, zxid: Zxid.uninitialized }),
      backup,
    ),
  })
})

const resignsForPromise = inEachStage("promise", (machine, state, course) => {
  const { zab } = state
  const { ensemble } = state.next ?? zab.settings
  const [id] =
    learnersOf(state).find(
      ([one, progress]) => progress === "CONNECTED" && isVoter(ensemble, one) && isVoter(zab.settings.ensemble, one),
    ) ?? []
  if (id === undefined || !isServing(state) || state.identity?.startsAnew === true) return true
  const { version } = peerOf(state.peers, id).last ?? standing(state.election)
  const after = (history: number, promise: number): StepResult => {
    const voted = machine.step(state, proposal(state, id, { peerEpoch: zab.epoch + history, zxid: zab.processed, version })).state
    return machine.step(voted, received(id, introduction("FOLLOWERINFO", id, zab.epoch + promise)))
  }
  const resigns = (result: StepResult): boolean => outputsOf(result, "RoleEnds").some(({ reason }) => reason === "LaterEpoch")
  const [far, ahead] = [after(0, ensemble.members.length + 1), after(1, 1)]
  return allHold(course, {
    "a leader resigns for a member that has promised a later epoch": resigns(after(0, 1)) && resigns(after(0, ensemble.members.length)),
    "a leader stays for its own epoch, and for one that the members cannot have reached": !resigns(after(0, 0)) && !resigns(far),
    "a leader stays for a newer history that could win": resigns(ahead) === (weightOf(ensemble, id) === 0),
    "a reported history counts once": peerOf(far.state.peers, id).history === undefined,
  })
})

const acceptsRarePackets = inEachStage("rare", (machine, state, course) => {
  const { zab } = state
  if (zab.role === "LOOKING" || hasEnded(state) || state.identity?.startsAnew === true) return true
  if (zab.role === "FOLLOWING") {
    const polled = machine.step(state, received(zab.leader, extendedPing("Poll", 0)))
    return allHold(course, {
      "a learner answers a poll exactly in an established epoch":
        !isRefusal(polled) && packetsOf(polled).some(({ packet }) => packet._tag === "PING") === isServing(state),
      "a learner takes packets about clients exactly in an established epoch":
        senderOfClientTraffic(state, zab.leader) === (isServing(state) ? "leader" : undefined),
    })
  }
  const zxid = zab.pending.at(-1)?.zxid
  return learnersOf(state).every(([id, progress]) => {
    const acknowledged = (one: State, last: Zxid.Zxid) => machine.step(one, received(id, { _tag: "ACK", zxid: last })).state
    const marker = { epoch: zab.epoch, counter: 0 }
    // Two threads of Apache's learners send these acknowledgements.
    const [early, late] =
      progress === "SYNCING" && zxid !== undefined && !isRetiring(state)
        ? [acknowledged(acknowledged(state, zxid), marker), acknowledged(acknowledged(state, marker), zxid)]
        : [state, state]
    return allHold(course, {
      "the ACK of a proposal may overtake that of NEWLEADER":
        Zxid.equal(early.zab.processed, late.zab.processed) && learnerOf(early, id)?.told === learnerOf(late, id)?.told,
      "exactly the learners that are up to date speak for clients":
        senderOfClientTraffic(state, id) === (progress === "SERVING" ? "learner" : undefined),
    })
  })
})

const joinsOnlyAgreedLeader: Property = {
  ofStep: ({ before, state }, { after: { stage } }, course) => {
    if (before !== undefined) return true
    const { election, zab, repair } = state
    const [leader, ...followers] = otherVoters(election)
    const isPlain =
      repair === undefined &&
      zab.settings.ensemble.members.every(({ role, weight, group }) => role === "observer" || (weight === 1 && group === 0))
    if (!isPlain || leader === undefined || followers.length === 0 || !isVoter(zab.settings.ensemble, zab.settings.self)) return true
    const vote = { leader, peerEpoch: zab.acceptedEpoch + 1, zxid: zab.processed, electionEpoch: election.clock + 5 }
    const joins = (ofFollowers: Partial<Notification>, ofLeader: Partial<Notification> = {}): boolean =>
      [
        ...followers.map((id) => proposal(state, id, { ...vote, state: "FOLLOWING", ...ofFollowers })),
        proposal(state, leader, { ...vote, state: "LEADING", ...ofLeader }),
      ].reduce((one, input) => stage.machine.step(one, input).state, state).zab.role === "FOLLOWING"
    const [otherEpoch, oldest, inRound] = [{ peerEpoch: vote.peerEpoch + 1 }, { version: 0 }, { electionEpoch: election.clock }]
    return allHold(course, {
      "a server joins the leader of a quorum, from whatever round": joins({}) && joins({ electionEpoch: vote.electionEpoch + 1 }),
      "the followers of another epoch do not count": !joins(otherEpoch) && !joins({ ...otherEpoch, ...oldest }, oldest),
      "the followers of another leader do not count": [{}, oldest].every((one) => !joins({ ...one, leader: followers[0]! })),
      "observers do not count": !joins({ state: "OBSERVING" }),
      "a leader must say that it leads": !joins({}, { state: "FOLLOWING" }),
      "the oldest format does not tell the epoch": joins({ ...otherEpoch, ...oldest }),
      "within a round, a leader may have raised its epoch": joins(inRound, { ...inRound, ...otherEpoch }),
    })
  },
}

const exported = createExported(rules)
const server = createServer(rules)

const tagsOf = ({ outputs }: Exported.StepResult | StepResult): string => outputs.map(({ _tag }) => _tag).join()

const exportsAgree = inEachStage("exports", (_, state, course) => {
  // The exports differ only in the ends of roles, so a few stages are enough.
  const { zab, rolePhase, stop } = state
  if (zab.phase === "SYNCHRONIZATION" || zab.pending.length > 0) return true
  const agree = (former: Exported.Input, present: Input | undefined): boolean =>
    tagsOf(exported.step(state, former)) === (present === undefined ? "" : tagsOf(server.step(state, present)))
  const lost = (other: number): Input => ({ _tag: "ConnectionLost", other, why: "closed", isReplaced: false })
  const [leads, [learner = zab.leader] = []] = [zab.role === "LEADING", learnersOf(state)[0]]
  const named = exported.step(state, { _tag: "SuccessorNamed", leader: stranger }).state
  const isWaiting = handsOver(state)
  const withSettings = (more: Partial<Exported.RoleSettings>): State => ({
    ...state,
    end: { ...state.end, settings: { ...state.end.settings, ...more } },
  })
  const resigns = (lastRound: number): boolean =>
    outputsOf(exported.step(withSettings({ lastRound }), { _tag: "QuorumLost", why: "told" }) as StepResult, "RoleEnds").some(
      ({ why }) => why === "told",
    )
  const [voter = stranger] = otherVoters(state.election)
  const forgetful = { ...withSettings({ remembersVotes: false }), heartbeats: undefined, peers: {} }
  const forgotten = exported.step(forgetful, proposal(state, voter, { electionEpoch: 0, zxid: Zxid.zero, peerEpoch: 0 }))
  return allHold(course, {
    "LeaderLost is the end of the connection to a leader": agree(
      { _tag: "LeaderLost" },
      zab.role === "FOLLOWING" ? lost(zab.leader) : undefined,
    ),
    "LearnerLost is the end of the connection to a learner": agree({ _tag: "LearnerLost", learner }, leads ? lost(learner) : undefined),
    "the timer of a shutdown is that of an established leader": agree(
      { _tag: "TimePassed", timer: "shutdown" },
      leads && isServing(state) ? limitOf(state) : undefined,
    ),
    "only a role has a successor": (named.end.successor === stranger) === (zab.role !== "LOOKING"),
    "the former fields describe the end of a role":
      named.end.isPausing === (rolePhase._tag === "Pausing") &&
      named.end.isHandingOver === (rolePhase._tag === "HandingOver") &&
      named.end.isHandingOver === (named.shutdown === "handingOver") &&
      (named.shutdown === "none") === (stop === "none" && !isWaiting) &&
      (named.transfer !== undefined) === (stop === "none" && isWaiting),
    "a leader resigns only before the last round":
      !leads || hasEnded(state) || (resigns(state.election.clock + 1) && !resigns(state.election.clock)),
    "a server that forgets votes keeps nothing about its peers":
      forgotten.state.peers === forgetful.peers && !puts(exported.step(forgetful, { _tag: "PeerDisconnected", peer: voter }), "Call"),
    "a server that forgets votes still answers them": !isServing(state) || puts(forgotten, "Election"),
  })
})

export const ofRareInputs: Properties = {
  LimitsEndWaits: limitsEndWaits,
  RefusesForeigners: refusesForeigners,
  StartsAnewRightly: startsAnewRightly,
  ResignsForPromise: resignsForPromise,
  AcceptsRarePackets: acceptsRarePackets,
  JoinsOnlyAgreedLeader: joinsOnlyAgreedLeader,
  ExportsAgree: exportsAgree,
}
