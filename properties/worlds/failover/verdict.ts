/** Judges a situation by the specification, and by the peer without extensions. */
import { type JudgesFrom, loadFormulas } from "../machine/specification.ts"
import { aimNames, aims } from "../timed/aims.ts"
import type { Event } from "../timed/events.ts"
import { learnersOf } from "../timed/predicates.ts"
import { type Moment, serverAt, type World } from "../timed/world.ts"
import { opening, pausing, play } from "./opening.ts"
import { loadOracle, type Oracle } from "./oracle.ts"
import type { Outage } from "./outages.ts"
import { recover, type Recovery } from "./recovery.ts"
import { withSafety } from "./safety.ts"
import { type Disturbance, idsWith, isLinked, type Server, type Situation, type State } from "./situation.ts"

/** The time after which an ensemble counts as stalled: three times `initLimit`. */
const limitMs = 60_000

/** The most time that the extensions may add: twice the 3 s for which an empty server waits for the others. */
const addedMs = 6000

export type Verdict = { readonly situation: Situation; readonly recovery: Recovery | undefined } & (
  | { readonly _tag: "Serves" }
  | { readonly _tag: "Waits"; readonly outage: Outage }
  | { readonly _tag: "Violated"; readonly property: string; readonly why: string }
)

export type Judge = { readonly oracle: Oracle; readonly formulas: JudgesFrom; readonly mutant: string | undefined }

export const loadJudge = async (mutant: string | undefined): Promise<Judge> => ({
  oracle: await loadOracle(),
  formulas: await loadFormulas(),
  mutant,
})

/** True if module Partitions covers the servers, so that they deal with broken links without a timeout. */
const haveHeartbeatRules = ({ start, servers }: Situation): boolean =>
  start !== "first" && servers.every(({ mark }) => mark === undefined || mark === "leader" || mark === "observer")

/**
 * A member must follow a leader that it reaches. Only an intact voter with heartbeats also does so while other links are broken. Behind a blocked
 * election port, it joins a later epoch than it has promised, if it hears a follower.
 */
const expectedIn =
  (situation: Situation, world: World) =>
  (at: number, leader: number, present: World): boolean => {
    const { state, mark } = situation.servers[at]!
    if (state === "down" || state === "hung" || mark === "removed" || mark === "added") return false
    const isIntactVoter = mark !== "observer" && serverAt(world, at).loss === undefined
    if (situation.isMuted === true && !isLinked(situation, at + 1, leader + 1)) {
      const isWitness = (id: number): boolean => isLinked(situation, at + 1, id) && learnersOf(present, leader).includes(id - 1)
      const isLater = serverAt(present, leader).disk.current > serverAt(world, at).disk.accepted
      return isLater && (isIntactVoter || situation.servers.length === 3) && idsWith(situation, () => true).some(isWitness)
    }
    return situation.cuts.length === 0 || (haveHeartbeatRules(situation) && isIntactVoter && isLinked(situation, at + 1, leader + 1))
  }

/** True for a first start in which no new server hears all voters, and no former standalone server a majority. A missing one may have the only copy. */
const lacksFounder = (situation: Situation): boolean => {
  const { start, servers } = situation
  const heardBy = (at: number): number =>
    servers.filter(({ state }, other) => state !== "down" && (other === at || isLinked(situation, at + 1, other + 1))).length
  const founds = (state: string, at: number): boolean =>
    state === "standalone" ? 2 * heardBy(at) > servers.length : heardBy(at) === servers.length
  return start === "first" && !servers.some(({ state }, at) => founds(state, at))
}

const secondsOf = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

/** `plainMs` returns the time after which the peer without extensions serves; undefined if it does not. */
const judged = ({ oracle, formulas }: Judge, situation: Situation, world: World, plainMs: () => number | undefined): Verdict => {
  const prospect = oracle(situation, world)
  const known = { situation, recovery: undefined }
  // Without a quorum of intact servers, the peer without extensions would risk committed writes.
  if (prospect === "NoQuorum" || prospect === "TooFewIntact") return { ...known, _tag: "Waits", outage: prospect }
  if (lacksFounder(situation)) return { ...known, _tag: "Waits", outage: "TooFewIntact" }
  if (prospect !== "due" && plainMs() === undefined) return { ...known, _tag: "Waits", outage: prospect }
  const recovery = withSafety(formulas, recover(world, limitMs, expectedIn(situation, world), situation.order))
  const { servedMs, failure, last } = recovery
  const violated = (property: string, why: string): Verdict => ({ situation, recovery, _tag: "Violated", property, why })
  if (failure !== undefined) return violated(failure.property, failure.why)
  if (servedMs !== undefined) {
    const { servers } = situation
    const isLate = servedMs >= world.stage.role.initLimitMs
    // Only initLimit reveals a disk that hangs in a new epoch. Whether an election needs that disk is a matter of luck.
    if (servers.some(({ state }) => state === "hung"))
      return isLate ? { situation, recovery, _tag: "Waits", outage: "HungInElection" } : { situation, recovery, _tag: "Serves" }
    const isWhole = situation.cuts.length === 0 && servers.every(({ mark }) => mark !== "apache")
    if (isLate && prospect === "due" && (isWhole || haveHeartbeatRules(situation)))
      return violated("ServesBeforeInitLimit", `all disks work, but the ensemble serves only after ${secondsOf(servedMs)}`)
    if (servedMs <= addedMs || servedMs <= (plainMs() ?? limitMs) + addedMs) return { situation, recovery, _tag: "Serves" }
  }
  // The writes of a deposed leader can have changed the histories.
  const outage = prospect === "due" ? oracle(situation, last) : prospect
  if (servedMs === undefined && outage === "due")
    return violated("ServesIfPossible", `the specification allows a leader, but the ensemble does not serve within ${secondsOf(limitMs)}`)
  if (plainMs() === undefined && outage !== "due") return { situation, recovery, _tag: "Waits", outage }
  const ours = servedMs === undefined ? `not within ${secondsOf(limitMs)}` : `only after ${secondsOf(servedMs)}`
  return violated("ServesLikePlainPeer", `without extensions, the ensemble serves after ${secondsOf(plainMs()!)}; with them, ${ours}`)
}

/** The number of orders of steps in which the peer without extensions must serve. In a single one, it can be lucky. */
const plainOrders = 4

/** The longest time that the peer without extensions needs. It would risk writes with the votes of lost servers, so these stay down. */
const plainTimeOf = (given: Situation): number | undefined => {
  const servers = given.servers.map((one): Server => (one.state === "emptied" || one.state === "damaged" ? { ...one, state: "down" } : one))
  const situation = { ...given, servers }
  const world = opening(situation, { isPlain: true })
  let longestMs = 0
  for (let order = 0; order < plainOrders; order++) {
    const { servedMs } = recover(world, limitMs, expectedIn(situation, world), order)
    if (servedMs === undefined) return undefined
    longestMs = Math.max(longestMs, servedMs)
  }
  return longestMs
}

const undisturbed = (judge: Judge, situation: Situation): Verdict => {
  let plain: { readonly ms: number | undefined } | undefined
  const world = opening(situation, { isPlain: false, mutant: judge.mutant })
  return judged(judge, situation, world, () => (plain ??= { ms: plainTimeOf(situation) }).ms)
}

/** The events of a further fault, and the state of its server afterwards. */
const effectOf = ({ kind, server: id }: Disturbance, situation: Situation): readonly [readonly Event[], State] => {
  const { servers } = situation
  const of = (_tag: "Crash" | "Start" | "LoseDisk" | "Reset", other = 0): Event => ({ _tag, server: id - 1, other })
  const { state } = servers[id - 1]!
  switch (kind) {
    case "crash":
      return [[of("Crash")], "down"]
    case "restart":
      return [[of("Crash"), of("Start")], state === "hung" ? "restarted" : state]
    case "pause":
      return [pausing(situation, id), state]
    case "reconnect":
      return [servers.flatMap((_, other) => (other === id - 1 ? [] : of("Reset", other))), state]
    case "start":
      return [[of("Start")], "restarted"]
    case "start-empty":
      return [[of("LoseDisk"), of("Start")], "emptied"]
  }
}

const disturbed = (judge: Judge, situation: Situation, disturbance: Disturbance, moments: readonly Moment[]): Verdict => {
  const earlier = moments.slice(0, disturbance.steps)
  const [events, state] = effectOf(disturbance, situation)
  const world = play(earlier.at(-1)?.after ?? moments[0]!.before, events)
  const servers = situation.servers.with(disturbance.server - 1, { ...situation.servers[disturbance.server - 1], state })
  const verdict = judged(judge, { ...situation, servers, disturbance }, world, () => undefined)
  const recovery = verdict.recovery && { ...verdict.recovery, moments: [...earlier, ...verdict.recovery.moments] }
  return { ...verdict, situation: { ...situation, disturbance }, recovery }
}

export const verdictOf = (judge: Judge, { disturbance, ...situation }: Situation): Verdict => {
  const verdict = undisturbed(judge, situation)
  return disturbance === undefined || verdict.recovery === undefined
    ? verdict
    : disturbed(judge, situation, disturbance, verdict.recovery.moments)
}

/** The verdicts with one further fault at each stage of a recovery. A stage is the first step of its kind at a server. */
export function* disturbedVerdicts(judge: Judge, situation: Situation, { moments }: Recovery): Generator<Verdict> {
  const absent = idsWith(situation, ({ state }) => state === "down")
  const seen = new Set<string>()
  for (const [at, { taken }] of moments.entries())
    for (const step of taken) {
      const server = step.state.zab.settings.self
      const { size } = seen
      for (const aim of aimNames) if (aim !== "a proposal" && aims[aim](step)) seen.add(`${server} ${aim}`)
      if (seen.size === size) continue
      const faults = [
        ...(["crash", "restart", "pause", "reconnect"] as const).map((kind) => ({ kind, server })),
        ...absent.flatMap((id) => (["start", "start-empty"] as const).map((kind) => ({ kind, server: id }))),
      ]
      for (const fault of faults) yield disturbed(judge, situation, { ...fault, steps: at + 1 }, moments)
    }
}
