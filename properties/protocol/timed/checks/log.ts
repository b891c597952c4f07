/** The lines of the log and the warnings on which an operator relies. */
import { isVoter, nobody } from "../../../../src/base/ensemble.ts"
import { compareHistories } from "../../../../src/base/history.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { isUnderRepair, type Shortage, shortageOf } from "../../../../src/protocol/machine/repair.ts"
import { hasEnded, isWithdrawn, participantsBehind } from "../../../../src/protocol/machine/roles.ts"
import type { Output, State, Step } from "../../../../src/protocol/machine/state.ts"
import { newRefusalTexts, roleText, shortageText, stepText } from "../../../../src/protocol/machine/step-text.ts"
import { otherVoters, peerOf } from "../../../../src/protocol/machine/voting.ts"
import { changesElection } from "../../../../src/protocol/trace/steps.ts"
import type { Course } from "../course.ts"
import { isQuorumIn } from "../situation.ts"
import { allHold, outputsOf, type Properties, type Property } from "./property.ts"

const fills = (state: State | undefined): boolean => isUnderRepair(state?.repair) && state.repair.fills === true

const isCutOff = (step: Step): boolean => outputsOf(step, "CutOff").some((output) => output.isCutOff)

/** True if a leader reaches this stage of a stop, while a follower is behind; undefined if it also passes other stages. */
const stopsAt =
  (stop: State["stop"]) =>
  ({ before, state, moves }: Step) =>
    before?.stop !== state.stop &&
    (moves === undefined ? state.stop === stop && state.zab.role === "LEADING" && participantsBehind(state).length > 0 : undefined)

/** Each line with the steps that must have it. Undefined: a step may have it. */
const logged: readonly (readonly [line: RegExp, isDue: (step: Step, has: (tag: Output["_tag"]) => boolean) => boolean | undefined])[] = [
  [/^LEADING leader=\d round=\d[^:\n]*$/m, (_, puts) => puts("AcceptLearners")],
  [/^(?:FOLLOWING|OBSERVING) leader=\d round=\d[^:\n]*$/m, (_, puts) => puts("Connect")],
  [/^LOOKING leader=[^:\n]*$/m, ({ before }) => before === undefined],
  [/^LOOKING leader=.*: \w/m, ({ state }, puts) => puts("Disconnect") && !isWithdrawn(state)],
  [/^epoch \d+ is established/m, ({ state }, puts) => puts("Established") && (!hasEnded(state) || undefined)],
  [/synchronizes this server by DIFF/, ({ action }) => action === "HearDiff"],
  [/synchronizes this server by TRUNC/, ({ action }) => action === "HearTrunc"],
  [/synchronizes this server by SNAP/, ({ action }) => action === "HearSnap"],
  [/undefined|by NONE|by LOG|server \d+, \d|servers \d+ |servers? {2}/, () => false],
  [/too few followers, and is cut off/, (step) => isCutOff(step) && step.state.zab.role === "LEADING"],
  [/no leader with a quorum, and is cut off/, (step) => isCutOff(step) && step.state.zab.role !== "LEADING"],
  [/neither serves nor votes/, ({ state }, puts) => puts("Disconnect") && isWithdrawn(state)],
  [
    /and abstains/,
    ({ before, state, moves = [] }) => (before?.abstainsMs === 0 && state.abstainsMs > 0) || (moves.length > 1 ? undefined : false),
  ],
  [/counts for no quorum/, ({ before, state }) => isUnderRepair(state.repair) && !isUnderRepair(before?.repair)],
  [/counts for quorums/, ({ before, state }) => state.repair === undefined && isUnderRepair(before?.repair)],
  [/votes, although/, ({ before, state }) => state.repair?._tag === "Unproven" && isUnderRepair(before?.repair)],
  [/votes for the best intact/, ({ before, state }) => fills(state) && !fills(before)],
  [
    /^hands over to server \d/m,
    ({ moves = [], state }) => moves.some(({ action }) => action === "HandOver") || (state.members === undefined ? false : undefined),
  ],
  [/continues to lead until/, stopsAt("requested")],
  [/accepts no more writes/, (step) => step.state.rolePhase._tag === "Draining" && stopsAt("closing")(step)],
  [/stops, although/, stopsAt("ready")],
]

const namesVote = (state: State): boolean => {
  const { leader, zxid, peerEpoch } = state.election.vote
  const text = roleText(state)
  if (leader === nobody) return /leader=none .* peerEpoch=none zxid=none$/.test(text)
  return text.endsWith(Zxid.equal(zxid, Zxid.none) ? "zxid=none" : `peerEpoch=${peerEpoch} zxid=${Zxid.format(zxid)}`)
}

const logTellsChanges: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input, moves } = step
    if (input?._tag === "HeartbeatReceived" && step.outputs.length <= 1 && moves === undefined) return true
    const text = stepText(step, "a reason").lines.map(String).join("\n")
    const puts = (tag: Output["_tag"]): boolean => step.outputs.some(({ _tag }) => _tag === tag)
    const isSame =
      before?.stop === state.stop &&
      before.repair === state.repair &&
      before.rolePhase === state.rolePhase &&
      before.zab.mode === state.zab.mode
    if (text === "" && moves === undefined && isSame && !puts("CutOff")) return true
    const [wrong] = logged.find(([line, isDue]) => (isDue(step, puts) ?? line.test(text)) !== line.test(text)) ?? []
    if (wrong !== undefined) return allHold(course, { [`the log has ${wrong} exactly if that happens`]: false })
    return text === "" || allHold(course, { "the log names the vote": namesVote(state) })
  },
}

const refusalIsLoggedOnce: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input } = step
    if (input?._tag !== "Notified") return true
    const { from } = input.notification
    const [was, now] = [before, state].map((one) => one?.identity?.refused[from]?._tag)
    const beginning = `server ${from} ${now === "EmptyLeader" ? "leads an empty tree" : "has the data of ensemble"}`
    const lines = newRefusalTexts(step)
    return allHold(course, {
      "a refusal is logged once, with its reason":
        lines.length === Number(now !== undefined && now !== was) && lines.every((line) => line.startsWith(beginning)),
    })
  },
}

/** The ids in the first group of a pattern, as a list. */
const listIn = (text: string, pattern: RegExp): string => pattern.exec(text)?.[1]?.replaceAll(" ", "") ?? ""

const explains = (state: State, { lost, missing, best }: Shortage, course: Course): boolean => {
  const text = shortageText(state) ?? ""
  const [running, absent] = [true, false].map((runs) =>
    missing.filter((id) => (peerOf(state.peers, id).connection === "open") === runs).join(),
  )
  return allHold(course, {
    "the warning names the servers under repair": listIn(text, /servers? ([\d, ]+) \w+ under repair/) === lost.join(),
    "the warning names the absent servers":
      listIn(text, /servers? ([\d, ]+) \w+ missing/) === absent && listIn(text, /start servers? ([\d, ]*\d)(?:, or| and)/) === absent,
    "the warning names the servers that take no part":
      listIn(text, /servers? ([\d, ]+) runs?,/) === running && listIn(text, /start servers? ([\d, ]+) again/) === running,
    "the warning asks for the files if nobody is missing": text.includes("complete files") === (missing.length === 0),
    "the warning says what is given up": text.includes(
      `without ${["the lost files", "it"][missing.length] ?? "them"}, ${best === undefined ? "all" : "the"} writes`,
    ),
    "the sentences of the warning are whole": !/server \d (?:are|run,)|, \d (?:is|runs)|server \d, \d|servers \d |servers? [ ,]/.test(text),
  })
}

const shortageIsReal: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input } = step
    const { election, repair, peers } = state
    if (input?._tag !== "Notified" && input?._tag !== "TimePassed") return true
    const { ensemble, self } = election.settings
    if (repair === undefined && Object.values(peers).every(({ last }) => last?.zxid.epoch !== -1)) return true
    const heard = otherVoters(election).flatMap((id) => {
      const { last, connection } = peerOf(peers, id)
      return last !== undefined && connection === "open" ? { ...last, id } : []
    })
    const looking = heard.filter((one) => one.state === "LOOKING")
    const others = looking.filter(({ id, zxid }) => !Zxid.equal(zxid, Zxid.uninitialized) && state.identity?.origins[id]?.files !== "lost")
    const votes = isUnderRepair(repair) || !isVoter(ensemble, self) ? others : [...others, { ...election.vote, id: self }]
    const intact = votes.map(({ id }) => id)
    const hasWay =
      election.state !== "LOOKING" ||
      heard.some((one) => one.state === "LEADING") ||
      isQuorumIn(
        ensemble,
        intact.map((id) => id - 1),
      )
    const shortage = shortageOf(state)
    const givesUp = isUnderRepair(before?.repair) && repair?._tag === "Unproven" ? shortageOf(before) : undefined
    if (givesUp !== undefined)
      return allHold(course, {
        "only an operator gives up a missing server or a certain loss": givesUp.missing.length === 0 && !givesUp.hasCertainLoss,
      })
    if (shortage === undefined)
      return allHold(course, {
        "a voter under repair notices a shortage": hasWay || !isUnderRepair(repair) || !isVoter(ensemble, self),
        "a warning needs a shortage": shortageText(state) === undefined,
      })
    const { lost, missing, best, newest, fillers, hasCertainLoss } = shortage
    const voters = ensemble.members.filter(({ role }) => role === "participant").map(({ id }) => id)
    const isQuorumWithFillers = (some: readonly number[]): boolean =>
      isQuorumIn(
        ensemble,
        [...intact, ...some].map((id) => id - 1),
      )
    const mayBeNew = votes.some(({ id }) =>
      id === self ? repair !== undefined : (state.identity?.origins[id]?.files ?? "unproven") === "unproven",
    )
    const isDamaged =
      isUnderRepair(repair) && repair.loss === "certain" && state.identity?.mayBeRestored !== true && isVoter(ensemble, self)
    return (
      allHold(course, {
        "a shortage has no leader, and no quorum of intact servers": !hasWay && lost.length > 0,
        "each voter is intact, lost or missing": [...intact, ...lost, ...missing].toSorted((a, b) => a - b).join() === voters.join(),
        "a lost server is present": lost.every(
          (id, at) => id > (lost[at - 1] ?? 0) && (id === self || looking.some((one) => one.id === id)),
        ),
        "no intact server is ahead of the best one": votes.every(
          (vote) => vote.leader === nobody || [best, newest].every((one) => one !== undefined && compareHistories(vote, one) <= 0),
        ),
        "damaged files are a certain loss": hasCertainLoss || !isDamaged,
        "the fewest fillers complete a quorum":
          fillers.length === 0 || (isQuorumWithFillers(fillers) && (mayBeNew || !isQuorumWithFillers(fillers.slice(0, -1)))),
        "fillers need no operator": fillers.length === 0 || shortageText(state) === undefined,
      }) &&
      (fillers.length > 0 || explains(state, shortage, course))
    )
  },
}

/** A trace that ends early is allowed, and shows nothing. */
const traceGoesOn: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input, moves } = step
    const [was, now] = [before?.heartbeats?.told, state.heartbeats?.told]
    if (
      was !== undefined &&
      (was.isFree !== now?.isFree || was.isReady !== now.isReady) &&
      !moves?.some(({ action }) => action === "Report")
    )
      return allHold(course, { "a trace has each change of the failure detector": false })
    if (moves === undefined && input?._tag !== "Received") return true
    if (state.members !== undefined) {
      const isNamed = input?._tag === "Received" && "designatedLeader" in input.packet && input.packet.designatedLeader !== input.from
      const names = outputsOf(step, "Zab").some(({ output }) => output._tag === "Deliver" && output.successor !== undefined)
      const restarts = moves?.some(({ action }) => action === "Configure") === true
      return allHold(course, {
        "a trace ends when a change of the members skips or restarts an election": !(isNamed || names || restarts) || changesElection(step),
      })
    }
    const isCopy = before !== undefined && before.repair === undefined && state.repair !== undefined
    const isUntraced = moves !== undefined && (isCopy || input?._tag === "Appointed" || moves.some((move) => fills(move.state)))
    return allHold(course, {
      "with fixed members, a trace ends exactly at an appointment, a copy or a filler": changesElection(step) === isUntraced,
    })
  },
}

export const ofLog: Properties = {
  LogTellsChanges: logTellsChanges,
  RefusalIsLoggedOnce: refusalIsLoggedOnce,
  ShortageIsReal: shortageIsReal,
  TraceGoesOn: traceGoesOn,
}
