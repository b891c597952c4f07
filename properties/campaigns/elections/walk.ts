/** Random runs of elections in the world of the exploration, without its bounds. fast-check draws the ensemble and the schedule. */
import * as fc from "fast-check"
import { anySafety } from "../../engine/conformance.ts"
import { type Ensemble, ensembleOf, isQuorum, type Member } from "../../../src/base/ensemble.ts"
import { membersOf } from "../../engine/ensembles.ts"
import {
  among,
  bits,
  type Draw,
  frequenciesOf,
  scenariosOf,
  secondOf,
  serversMax,
  shapesOf,
  stretchesOf,
  weighted,
} from "../../engine/walk/scenarios.ts"
import { type RunOptions, type Walk, walkCounters } from "../../engine/walk/walk.ts"
import { isExempt } from "../../engine/exemptions.ts"
import { membersText } from "../../engine/report/members.ts"
import { judgeOf } from "../../worlds/elections/checks/judge.ts"
import { namesOf } from "../../engine/listed-checks.ts"
import { causeOf, historyChecks } from "../../worlds/elections/checks/specification.ts"
import { checkedText, electionIn, rulesOf, uncheckedIn } from "../../worlds/elections/implementation.ts"
import { lines, placesOf } from "../../worlds/elections/report/lines.ts"
import { electionRun } from "../../worlds/elections/report/picture.ts"
import { view } from "../../worlds/elections/report/view.ts"
import { deliveries, enabled, mayLeave, otherEvents, take } from "../../worlds/elections/world/enabled.ts"
import type { Disk } from "../../worlds/elections/world/quorum-peer.ts"
import { applyEvent, type Event } from "../../worlds/elections/world/step.ts"
import { lostLeader, lostQuorum } from "../../worlds/elections/world/terms.ts"
import { dark, stageOf, unbounded, type Server, type World } from "../../worlds/elections/world/world.ts"
import { actions, points, pointNames, tags } from "./coverage-points.ts"
import { compare, traceOf } from "../../worlds/elections/checks/validation.ts"

/** The ensemble of a run. With `history`, final votes are recorded and checked. */
export type Constants = { readonly members: readonly Member[]; readonly disks: readonly Disk[]; readonly history: boolean }

export type Options = RunOptions & {
  /** Limits of the number of servers, including observers. */
  readonly minServers: number
  readonly maxServers: number
  /** The number of successive runs with the same members. */
  readonly courses: number
}

/** The members of a run, and true if it records final votes. */
const ensemblesOf = ({ minServers, maxServers, subject, only }: Options): fc.Arbitrary<Omit<Constants, "disks">> =>
  fc.record({
    members: shapesOf(subject === undefined ? {} : electionIn(subject).declared)
      .map(membersOf)
      .filter(({ length }) => length >= minServers && length <= maxServers),
    history: only === undefined ? fc.nat(7).map((drawn) => drawn === 7) : fc.constant(namesOf(historyChecks).includes(only)),
  })

/** The past of one server. Those with the lowest ranks have promised the last epoch. */
const pasts = fc.record({ rank: bits, counter: fc.nat(2), hasAdopted: among(false, false, true) })

/**
 * Consistent disks after up to two leaders: a quorum has promised the last epoch. All others can have transactions of the first leader that
 * nobody else has.
 */
const disksOf = (ensemble: Ensemble): fc.Arbitrary<readonly Disk[]> =>
  fc
    .tuple(among(0, 1, 1, 2, 2, 2), among(true, true, false), fc.array(pasts, { minLength: serversMax, maxLength: serversMax }))
    .map(([last, isEstablished, drawn]) => {
      const ranked = [...ensemble.members.keys()].toSorted((one, other) => drawn[one]!.rank - drawn[other]!.rank)
      const promised = new Set<number>()
      while (!isQuorum(ensemble, (at) => promised.has(at))) promised.add(ranked[promised.size]!)
      const before = { epoch: Math.max(0, last - 1), counter: last > 1 ? 1 : 0 }
      return ensemble.members.map((_, at): Disk => {
        const { counter, hasAdopted } = drawn[at]!
        if (last === 0 || !promised.has(at)) {
          const lastZxid = { ...before, counter: before.counter === 0 ? 0 : counter + 1 }
          return { currentEpoch: before.epoch, acceptedEpoch: before.epoch, lastZxid }
        }
        return {
          currentEpoch: isEstablished || hasAdopted ? last : before.epoch,
          acceptedEpoch: last,
          lastZxid: isEstablished && counter > 0 ? { epoch: last, counter } : before,
        }
      })
    })

/** The relative frequency of events. */
const usual: Readonly<Record<Event["_tag"], number>> = {
  Deliver: 1,
  TimerEnds: 0.1,
  Establish: 0.3,
  Join: 0.3,
  LeaveLeader: 0.1,
  LeaveOffice: 0.03,
  Start: 0.2,
  Heal: 0.1,
  Crash: 0.003,
  Cut: 0.01,
  Lose: 0.01,
}

/** The factor for messages on slow links. Their votes arrive after those of later rounds. */
const slowFactor = 0.03

/** Chooses events, also faults. `slow` has links as bits, and `replacing` is the share of events whose messages replace undelivered ones. */
const withFaults = fc
  .record({
    weights: frequenciesOf(usual),
    slow: fc.tuple(fc.boolean(), bits, bits).map(([hasSlowLinks, one, other]) => (hasSlowLinks ? one & other : 0)),
    replacing: among(0, 0.1, 0.5),
  })
  .map(({ weights, slow, replacing }) => (): Draw<World, Event> => {
    const weightOf = (event: Event): number => {
      const isSlow = event._tag === "Deliver" && (slow & (1 << ((7 * event.from + event.to) % 31))) !== 0
      return weights[event._tag] * (isSlow ? slowFactor : 1)
    }
    return (choice, world) => {
      const event = weighted(choice, enabled(world), weightOf)
      const second = secondOf(choice)
      const isReplacing = event !== undefined && "replaces" in event && second < replacing
      return isReplacing ? { ...event, replaces: Math.floor((second / replacing) * 2 ** serversMax) } : event
    }
  })

const phases = stretchesOf<World, Event, Constants>(withFaults, 450).map((stretch) => [[stretch]])

const isFault = ({ _tag }: Event): boolean => _tag === "Crash" || _tag === "Cut" || _tag === "Lose"

/**
 * The messages for which timers wait in a phase without faults. Another implementation may talk with an observer until a timer ends: Apache's servers
 * answer each other's answers.
 */
const awaitedIn = ({ stage: { rules, ensemble, count }, wires }: World): World["wires"] => {
  if (rules.subject === undefined) return wires
  const { voters } = ensemble
  return wires.map((wire, pair) => (voters.includes(pair % count) && voters.includes(Math.floor(pair / count)) ? wire : []))
}

/** True if only faults are still possible. */
const isStill = (world: World): boolean =>
  world.cut === 0 &&
  world.servers.every(({ peer }, at) => peer !== undefined && peer.synced !== 0 && mayLeave(world, at) === undefined) &&
  world.wires.every(({ length }) => length === 0)

/**
 * As in ZooKeeper, a server takes over the round of a leader that it joins, and forgets its round in a crash. So it can take part in a round for the
 * second time, and votes that it has earned the first time can still arrive. The returned function gets all states of a run. It is true if each
 * leader was entitled at one of these times.
 */
const repeatedRounds = (): ((world: World) => boolean) => {
  /** By position: the rounds in which the server was entitled, with its history then, and those of them from which it has gone back. */
  const rounds: ({ readonly entitledIn: Map<number, string>; readonly takenBack: Set<number> } | undefined)[] = []
  const isExcused = ({ peer, entitled, disk }: Server, at: number): boolean => {
    const { entitledIn, takenBack } = (rounds[at] ??= { entitledIn: new Map(), takenBack: new Set() })
    const { state, clock } = peer?.election ?? { state: "DOWN", clock: 0 }
    const history = (): string => `${disk.currentEpoch} ${disk.lastZxid.epoch} ${disk.lastZxid.counter}`
    // A server that restarts with another history cannot win with its earlier votes.
    if (peer === undefined)
      for (const [round, earlier] of entitledIn) if (earlier !== history() && entitledIn.delete(round)) takenBack.delete(round)
    if (entitled) entitledIn.set(clock, state === "LOOKING" ? history() : (entitledIn.get(clock) ?? history()))
    else if (state === "LEADING") return takenBack.has(clock)
    else for (const round of entitledIn.keys()) if (round > clock) takenBack.add(round)
    return true
  }
  let before: readonly Server[] = []
  const excused: boolean[] = []
  return ({ servers }) => {
    // Most steps change only one server.
    for (let at = 0; at < servers.length; at++) if (servers[at] !== before[at]) excused[at] = isExcused(servers[at]!, at)
    before = servers
    return !excused.includes(false)
  }
}

/** Limit of the steps in a phase without faults. */
const settlingMax = 3_000

/** Limit of rounds in runs that record final votes. The specification compares the votes of every round up to this limit. */
const roundsWithHistory = 20

/** True if the limit of rounds can prevent an election. */
const isOutOfRounds = ({ stage, servers }: World): boolean => servers.some(({ peer }) => (peer?.election.clock ?? 0) >= stage.maxRound)

/** The liveness properties, with the condition that each requires at the end of a run. (Spec: Settled, Placed.) */
const settled: Readonly<Record<string, (world: World) => boolean>> = {
  Settles: (world) => world.servers.some(({ peer }, at) => peer?.election.state === "LEADING" && !lostQuorum(world, at)),
  AllPlaced: (world) =>
    world.servers.every(({ peer }, at) => peer !== undefined && peer.election.state !== "LOOKING" && !lostLeader(world, at)),
}

export const liveness = Object.keys(settled)

const counters = walkCounters({ events: tags, actions, points: pointNames })

export type Tally = ReturnType<typeof counters.empty>

export const electionWalk: Walk<World, Event, Constants, Options, Tally> = {
  nameOf: () => "elections",
  argumentsOf: ({ minServers, maxServers }) => (minServers === 1 && maxServers === 7 ? [] : [`--servers ${minServers}-${maxServers}`]),
  folder: "elections",
  scenarios: (options, seed) => {
    // All runs of a seed have the same members, because most steps then lead to combinations of values that the judge already knows.
    const { members, history } = fc.sample(ensemblesOf(options), { seed: ~seed, numRuns: 1, unbiased: true })[0]!
    return scenariosOf(
      disksOf(ensembleOf(members)).map((disks) => ({ members, disks, history })),
      phases,
    )
  },
  runsOfSeed: ({ courses }) => courses,
  beginning: ({ members, disks, history }, { mutant, subject }) =>
    dark(
      stageOf({
        ensemble: ensembleOf(members),
        disks,
        sendModes: "either",
        remembersLast: true,
        timely: false,
        ...unbounded,
        ...(history ? { maxRound: roundsWithHistory } : {}),
        history,
        rules: rulesOf(mutant, subject),
      }),
    ),
  faultFree: ({ stage }) => {
    // Timers are longer than all delays.
    const timely = { ...stage, timely: true }
    return (choice, world) =>
      weighted(choice, otherEvents({ ...world, stage: timely, wires: awaitedIn(world) }, deliveries(world)), (event) =>
        isFault(event) ? 0 : usual[event._tag],
      )
  },
  step: applyEvent,
  judges: async (first, only, accepted = []) => {
    // The checks of states do not depend on the disks at the start, so runs with other disks share the known results.
    const disks = first.stage.disks.map(() => ({ currentEpoch: 0, acceptedEpoch: 0, lastZxid: { epoch: 0, counter: 0 } }))
    const judge = await judgeOf({ ...first.stage, disks }, only)
    const { subject } = first.stage.rules
    const unchecked = subject === undefined ? [] : [...uncheckedIn(subject), ...accepted]
    const isWanted = (name: string): boolean => !unchecked.includes(name)
    return () => {
      let before = first
      const leadsByEarlierVotes = repeatedRounds()
      return (world) => {
        const [states, steps] = [judge.state(world), judge.step(before, world)]
        before = world
        const isExcused = leadsByEarlierVotes(world)
        return (
          states.find((name) => isWanted(name) && !(isExcused && name === "LeaderIsMaximal" && isExempt("RepeatedRound"))) ??
          steps.find(isWanted)
        )
      }
    }
  },
  settle: (phase) =>
    phase.until(isStill, settlingMax) || isOutOfRounds(phase.world)
      ? []
      : liveness.filter((name) => settled[name]?.(phase.world) === false),
  liveness,
  take,
  placesOf,
  compare,
  observe: (features, { event, action, after }) => {
    const at = placesOf(event)[0]!
    const { peer } = after.servers[at]!
    features.step(at, action, peer?.election.state, peer?.synced === 0 ? "" : "synchronized")
  },
  counters,
  count: (tally, step) => {
    tally.events[step.event._tag] += 1
    if (step.action !== "Ignore") tally.actions[step.action as keyof typeof tally.actions] += 1
    for (const name of pointNames) if (points[name][2](step)) tally.points[name] += 1
  },
  lines,
  report: {
    about: ({ members }) => membersText(members),
    causeOf,
    view,
    picture: (first, steps) => electionRun(first, steps, true),
    trace: ({ stage }, events, about) => traceOf(stage, events, about),
    summary: ({ events, actions: taken, points: seen }, { subject, only }) => ({
      lines: subject === undefined ? [] : checkedText(electionIn(subject), only === undefined || only === anySafety ? undefined : [only]),
      tables: {
        events: Object.entries(events),
        "actions of the specification": Object.entries(taken),
        "coverage points": pointNames.map((name) => [name, seen[name], points[name][1]]),
      },
    }),
  },
}
