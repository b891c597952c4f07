/** Random runs of server state machines in the world of the exploration, without its bounds. fast-check draws the ensemble and the schedule. */
import * as fc from "fast-check"
import { ensembleOf, isQuorumOf } from "../../../src/base/ensemble.ts"
import { needsElection } from "../../../src/protocol/extensions/quick-election/later-epoch.ts"
import { actions } from "../../../src/protocol/zookeeper/peer/state.ts"
import { notNext } from "../../engine/conformance.ts"
import { membersOf } from "../../engine/ensembles.ts"
import { among, type Draw, frequenciesOf, type Scenario, scenariosOf, shapesOf, stretchesOf } from "../../engine/walk/scenarios.ts"
import { type FaultFreePhase, type RunOptions, type Step, type Walk, walkCounters } from "../../engine/walk/walk.ts"
import { isExempt } from "../../engine/exemptions.ts"
import { earlyCommitMutants } from "../../worlds/machine/mutants/early-commit.ts"
import { isRepairMutant } from "../../worlds/machine/mutants/all.ts"
import { membersText } from "../../engine/report/members.ts"
import { repairRules } from "../../traces/zab/changes.ts"
import { coreRules, CoreRun, isRule } from "../../worlds/zab/checks/core.ts"
import { causeOf, formulaNames, type JudgesFrom, loadFormulas } from "../../worlds/machine/specification.ts"
import { unbounded, type World as ZabWorld } from "../../worlds/zab/world/world.ts"
import type { Bound } from "../../worlds/machine/bounds.ts"
import { runOf } from "../../worlds/machine/words.ts"
import { anyRound, type Event, isFault, type Tag, tags } from "../../worlds/machine/events.ts"
import { beginningIn } from "../../worlds/machine/exploration.ts"
import { serverIn, uncheckedText } from "../../worlds/machine/hosting.ts"
import { ofServers, serverProperties, servesAtRest } from "../../worlds/machine/invariants.ts"
import { canContinue, isIntact, isLost, limitOfRepair } from "../../worlds/machine/loss.ts"
import { after, readerOf, take } from "../../worlds/machine/running.ts"
import { view } from "../../worlds/machine/view.ts"
import { otherTimers, partOf, type World } from "../../worlds/machine/world.ts"
import { asZabWorld, zabWorldAfter } from "../../worlds/machine/zab-state.ts"
import { Choice } from "./choice.ts"
import { compare } from "./traces.ts"
import { violatorsIn } from "./violators.ts"

/** The property that a run violates if its ensemble does not serve again after all faults. */
const liveness = "ServesAtRest"

export const propertyNames: readonly string[] = [...new Set([...serverProperties, ...formulaNames, ...coreRules, ...repairRules])]

/** The log of one server at the start can lack the last committed transaction, or end with one that no other server has. */
const otherLogs = fc.record({ kind: among("same", "same", "same", "behind", "ahead"), isLast: fc.boolean() })

/** Conditions that need runs of their own. */
const special = among<Partial<Bound>>(
  {},
  {},
  {},
  {},
  {},
  { returns: true, splitFlush: true },
  { apacheLeaders: true },
  { apacheLeaders: true },
)

/** Runs in which servers lose their files. Some begin with a new ensemble, which a server can join late. */
const withLosses: fc.Arbitrary<Partial<Bound>> = fc.record({
  voters: among(3, 3, 4, 5),
  losses: among("minority", "minority", "any"),
  isNew: among(false, false, false, true),
  apacheLeaders: among(false, false, false, true),
})

/**
 * The same with ids of ensembles, mostly with an even number of voters, of which lost ones can fill a quorum. There is no observer: it could keep
 * an id that all voters have lost.
 */
const withIdentities: fc.Arbitrary<Partial<Bound>> = fc.record({
  voters: among(2, 3, 4, 4, 4, 6),
  observers: fc.constant(0),
  losses: among("minority", "any", "any"),
  isNew: among(false, false, true),
  identities: fc.constant(true),
})

/** Runs with early commits. These need a follower that is a quorum with its leader, so the other sizes are rare. */
const withNotices: fc.Arbitrary<Partial<Bound>> = fc.record({
  voters: among(3, 3, 3, 3, 2, 4),
  observers: fc.constant(0),
  notices: fc.oneof(fc.constant(255), fc.nat(255)),
  returns: fc.boolean(),
  splitFlush: fc.constant(true),
  losses: among(undefined, "minority"),
})

/** The constants of a run. The specification uses four bits for the counter of a zxid. */
const ensemblesWith = (conditionsOfRuns: fc.Arbitrary<Partial<Bound>>): fc.Arbitrary<Bound> =>
  fc
    .tuple(
      shapesOf(),
      conditionsOfRuns,
      otherLogs,
      fc.record({
        history: among([17], [17], [17, 18]),
        windowSize: among(0, 1, 2, 5),
        splitFlush: fc.boolean(),
        handOverAt: among(undefined, undefined, undefined, 2),
        endsEarly: fc.boolean(),
        hangs: among(false, false, false, true),
        readOnly: among(false, false, false, true),
        pauses: fc.boolean(),
      }),
    )
    .map(([drawn, conditions, { kind, isLast }, settings]) => {
      const shape = { ...drawn, voters: conditions.voters ?? drawn.voters }
      const { history } = settings
      const log = kind === "behind" ? history.slice(0, -1) : [...history, 16 + history.length + 1]
      const other = isLast ? shape.voters : 1
      // A quorum has logged each committed transaction, and with weights, every quorum can include this server.
      const differs = kind === "ahead" || (kind === "behind" && isQuorumOf(ensembleOf(membersOf(shape)), (id) => id !== other))
      return {
        ...shape,
        ...settings,
        ...(shape.voters >= 3 && differs ? { logs: { [other]: log } } : {}),
        maxEpoch: 2 ** 20,
        maxRound: anyRound,
        budget: unbounded,
        lastCounter: 15,
        begun: false,
        delays: true,
        ...conditions,
        ...(conditions.apacheLeaders === true ? { handOverAt: undefined } : {}),
      }
    })

/** The relative frequency of events. */
const ofAllRuns = {
  Deliver: 1,
  Notify: 1,
  TimerEnds: 0.2,
  Connect: 1,
  LoseLearner: 0.5,
  LeaderLost: 0.3,
  QuorumLost: 0.1,
  Disk: 1,
  Flush: 1,
  Propose: 0.2,
  Start: 0.3,
  Crash: 0.01,
  PowerLoss: 0.01,
  Cut: 0.01,
  Heal: 0.1,
  HalfTick: 0.1,
  LosePeer: 0.3,
}

const usual: Readonly<Partial<Record<Tag, number>>> = { ...ofAllRuns, LoseDisk: 0.002, Ping: 0.2, Request: 0.5 }

/** Servers fail much more often in some runs, so that they also fail during a recovery. */
const factorsOf = (tag: string) => (["Crash", "PowerLoss", "LoseDisk"].includes(tag) ? among(0.3, 1, 1, 1, 3, 10) : undefined)

/** A role that ends without a reason is allowed, and rarely useful. */
const spuriousFactor = 0.03

const weightOf = (weight: number, event: Event): number =>
  isFault(event) && (event._tag === "LeaderLost" || event._tag === "QuorumLost") ? weight * spuriousFactor : weight

/**
 * The weights of runs in which the first server acknowledges proposals, leaves and returns, while the others have not flushed these proposals. It
 * then lacks them for a while.
 */
const weightWithReturns = (event: Event): number => {
  const { _tag, server } = event
  if (_tag === "Flush" && server > 0) return 0.1
  if (!isFault(event)) return 3 * usual[_tag]!
  return _tag === "LeaderLost" && server === 0 ? 0.3 : _tag === "Propose" ? 0.05 : 0.02 * usual[_tag]!
}

/** Polls and PINGs never stop, so they are rare. The timers of an election end only while no notification is on its way. */
const weightWithoutFaults = (event: Event): number =>
  isFault(event)
    ? 0
    : event._tag === "Ping" || (event._tag === "TimerEnds" && otherTimers[event.other] === "repair")
      ? 0.01
      : usual[event._tag]!

/** Chooses events, also writes and faults. */
const withFaults = (frequencies: Readonly<Partial<Record<Tag, number>>>) =>
  frequenciesOf(frequencies, factorsOf).map((weights) => ({ stage }: World, { returns = false }: Bound): Draw<World, Event> => {
    const events = new Choice(stage, (event) => (returns ? weightWithReturns(event) : weightOf(weights[event._tag] ?? 0, event)))
    return (choice, world) => events.draw(choice, world)
  })

const phases = stretchesOf(withFaults(ofAllRuns), 700).map((stretch) => [[stretch]])

/** A loss does most harm after the ensemble has worked. So these runs let it settle several times. */
const phasesWithLosses = fc.array(
  stretchesOf(withFaults(usual), 300).map((stretch) => [stretch]),
  { minLength: 1, maxLength: 5 },
)

export const untimedScenarios = {
  usual: scenariosOf(ensemblesWith(special), phases),
  losses: scenariosOf(ensemblesWith(withLosses), phasesWithLosses),
  identities: scenariosOf(ensemblesWith(withIdentities), phasesWithLosses),
  early: scenariosOf(ensemblesWith(withNotices), phasesWithLosses),
  /** ZooKeeper's peer alone. */
  plain: scenariosOf(ensemblesWith(special.map((conditions) => ({ ...conditions, isPlain: true, endsEarly: false }))), phases),
  /** The state machine with the further inputs of `zoocheck/protocol`. */
  adapted: scenariosOf(
    ensemblesWith(fc.record({ remembers: fc.constant(true), removesLeaders: fc.boolean(), handOverAt: fc.constant(undefined) })),
    phases,
  ),
}

/** The scenarios for the protocol, a mutant or another implementation. Half of the seeds have lost files, which other implementations do not know. */
const scenariosFor = ({ mutant, subject }: RunOptions, seed: number): fc.Arbitrary<Scenario<World, Event, Bound>> => {
  if (subject !== undefined) return scenariosOf(ensemblesWith(special).map(serverIn(subject).supported), phases)
  if (mutant === undefined && seed % 4 === 2) return untimedScenarios.identities
  if (mutant === undefined ? seed % 8 === 7 : mutant in earlyCommitMutants) return untimedScenarios.early
  const hasLosses = mutant === undefined ? seed % 4 === 0 : isRepairMutant(mutant)
  return hasLosses ? untimedScenarios.losses : untimedScenarios.usual
}

const serverNames = Object.keys(ofServers) as readonly (keyof typeof ofServers)[]

/** Checks these properties of states and steps. Each state must follow the one before. */
export const judgeFrom = (formulas: JudgesFrom, first: World, chosen: readonly string[]): ((world: World) => string | undefined) => {
  const { layout, count } = first.stage
  let before = first
  let zab: ZabWorld = asZabWorld(first)
  const names = serverNames.filter((name) => chosen.includes(name))
  const judges = formulas(first, chosen)
  const core = chosen.some(isRule) ? new CoreRun(zab) : undefined
  return (world) => {
    const zabBefore = zab
    zab = zabWorldAfter(before, zab, world)
    const old = before
    before = world
    for (let at = 0; at < count; at++) {
      const server = partOf(world, layout.server(at))
      if (server === partOf(old, layout.server(at))) continue
      const violated = names.find((name) => !ofServers[name](server))
      if (violated !== undefined) return violated
    }
    const [ofWholeServers] = judges.ofServers.after(old, world)
    if (ofWholeServers !== undefined || zab === zabBefore) return ofWholeServers
    const broken = core?.broken(zab)
    return judges.ofZab.after(zabBefore, zab)[0] ?? (broken !== undefined && chosen.includes(broken) ? broken : undefined)
  }
}

/** True if one server leads an established epoch, and all others follow it. */
export const serves = ({ stage, parts }: World): boolean => servesAtRest(readerOf(parts), stage)

/**
 * True if all servers that do not follow the leader have promised a later epoch, and the leader may not resign for them. They can follow the
 * next leader. (src/protocol/extensions/quick-election/later-epoch.ts: needsElection.)
 */
const awaitsElection = (world: World): boolean => {
  const { layout, ensemble } = world.stage
  const servers = ensemble.members.map((_, at) => partOf(world, layout.server(at)))
  const leader = servers.find(({ peer }) => peer?.zab.role === "LEADING" && peer.zab.phase === "BROADCAST")?.peer
  if (leader === undefined) return false
  return servers.every(({ peer, disk }, at) => {
    const id = ensemble.members[at]?.id ?? 0
    if (peer?.zab === leader.zab || (peer?.zab.phase === "BROADCAST" && peer.zab.leader === leader.zab.settings.self)) return true
    const members = { configured: ensemble, former: ensemble }
    return disk.accepted > leader.zab.epoch && (world.stage.isPlain || !needsElection(leader.peers, leader.zab, members, id, disk.accepted))
  })
}

/**
 * True if an ensemble need not serve, because of lost files: the intact servers cannot continue, or only one voter is intact. After an outdated
 * better vote, even a server whose own weight is a quorum needs a proposal of another one.
 */
const mayWait = ({ stage, parts }: World): boolean => {
  const reader = readerOf(parts)
  const { layout, ensemble } = stage
  if (!ensemble.members.some((_, at) => reader.read(layout.server(at), isLost))) return false
  const intact = ensemble.voters.filter((at) => reader.read(layout.server(at), isIntact))
  return !canContinue(reader, stage) || intact.length === 1
}

/** Limit of the steps in a phase without faults. Most ensembles need a few hundred. Six servers, of which three are lost, can need 2,300. */
const settlingMaxOf = ({ stage }: World): number => (stage.count > 5 ? 10_000 : 2_000)

/** False if a leader serves, and keeps its role, but a new write does not reach all trees. A leader may resign for the write instead. */
const commitsWrite = (phase: FaultFreePhase<World, Event>): boolean => {
  const { layout, ensemble, losses } = phase.world.stage
  const serversOf = (world: World) => ensemble.members.map((_, at) => partOf(world, layout.server(at)))
  const leaderOf = (world: World): number =>
    serversOf(world).findIndex(({ peer, serving }) => serving === "leader" && peer?.rolePhase._tag === "Active")
  const server = leaderOf(phase.world)
  // A repair makes its own write, and may leave servers outside.
  if (server < 0 || losses !== undefined || !serves(phase.world)) return true
  const { tree, peer } = serversOf(phase.world)[server]!
  // A violation ends the run.
  if (!phase.take({ _tag: "Propose", server, other: 0 })) return true
  const hasResigned = (world: World): boolean => leaderOf(world) !== server || serversOf(world)[server]!.peer?.zab.epoch !== peer?.zab.epoch
  const isApplied = (world: World): boolean => serversOf(world).every((one) => one.tree.length > tree.length)
  return phase.until((world) => isApplied(world) || hasResigned(world), phase.steps + settlingMaxOf(phase.world))
}

/** The steps in which only safety is checked, while an ensemble may wait. */
const waitingMax = 300

const counters = walkCounters({ events: tags, actions })

/** The properties that were checked for another implementation. */
const checkedText = (file: string, { only, validate }: RunOptions): readonly string[] => {
  const subject = serverIn(file)
  const checked = [
    ...propertyNames.filter((name) => ![...subject.unchecked, ...repairRules].includes(name)),
    ...(validate > 0 ? [notNext] : []),
  ]
  return [
    `checked properties: ${only ?? checked.join(", ")}`,
    ...uncheckedText(subject),
    ...(only === undefined || only === notNext
      ? [`not compared with the specification: ${validate > 0 ? "the steps of elections" : "all steps, because of --validate 0"}`]
      : []),
  ]
}

const shown = (steps: readonly Step<World, Event>[]): ReturnType<typeof runOf> =>
  runOf(steps.map(({ after: world, ...step }) => ({ ...step, world })))

export const machineWalk: Walk<World, Event, Bound, RunOptions, ReturnType<typeof counters.empty>> = {
  nameOf: () => "machine",
  folder: "machine",
  guarantees: ["OneLeaderPerEpoch", "PrefixAgreement"],
  scenarios: scenariosFor,
  beginning: (constants, { mutant, subject }) => beginningIn(constants, mutant, subject),
  faultFree: ({ stage }) => {
    const events = new Choice(stage, weightWithoutFaults)
    return (choice, world) => events.draw(choice, world)
  },
  step: after,
  judges: async (first, only, accepted = []) => {
    const chosen = (only === undefined ? propertyNames : [only]).filter((name) => !accepted.includes(name))
    const formulas = await loadFormulas()
    return () => judgeFrom(formulas, first, chosen)
  },
  settle: (phase) => {
    const settlingMax = settlingMaxOf(phase.world)
    const hasWaited = (world: World): boolean => phase.steps >= waitingMax && mayWait(world)
    phase.until((world) => serves(world) || hasWaited(world), settlingMax)
    const { world, steps } = phase
    const limit = limitOfRepair(readerOf(world.parts), world.stage)
    const holds =
      limit !== undefined
        ? isExempt(limit)
        : serves(world) ||
          (mayWait(world) && isExempt("TooFewIntact")) ||
          (steps === settlingMax && awaitsElection(world) && isExempt("FarLaterEpoch"))
    return holds && commitsWrite(phase) ? [] : [liveness]
  },
  liveness: [liveness],
  take,
  placesOf: ({ _tag, server, other }) =>
    ["Deliver", "Notify", "Connect", "LoseLearner", "Cut", "Heal", "Ping", "Request"].includes(_tag) ? [server, other] : [server],
  compare,
  observe: (features, { event: { server }, action, after: world }) => {
    const { peer } = partOf(world, world.stage.layout.server(server))
    features.step(server, action, peer?.zab.role, peer?.zab.phase)
  },
  counters,
  count: ({ events, actions: counted }, { event, action }) => {
    events[event._tag as keyof typeof events] += 1
    if (action in counted) counted[action as keyof typeof counted] += 1
  },
  lines: (steps) => shown(steps).lines,
  report: {
    about: (constants) => membersText(membersOf({ weighting: "even", ...constants })),
    view,
    causeOf,
    violators: async (property, first, steps) => violatorsIn(property, [first, ...steps.map((step) => step.after)]),
    isCommand: isFault,
    picture: (_, steps) => shown(steps).picture(),
    summary: ({ events, actions: counted }, options) => ({
      lines: options.subject === undefined ? [] : checkedText(options.subject, options),
      tables: {
        events: Object.entries(events),
        "actions of the servers": Object.entries(counted).filter(([, times]) => times > 0),
      },
    }),
  },
}
