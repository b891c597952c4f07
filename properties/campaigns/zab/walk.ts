/** Random runs of Zab in the world of the exploration, without its bounds. fast-check draws the ensemble and the schedule. */
import * as fc from "fast-check"
import { ensembleOf, type Member } from "../../../src/base/ensemble.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { notNext } from "../../engine/conformance.ts"
import { membersOf } from "../../engine/ensembles.ts"
import {
  among,
  bits,
  type Draw,
  frequenciesOf,
  scenariosOf,
  secondOf,
  shapesOf,
  stretchesOf,
  weighted,
} from "../../engine/walk/scenarios.ts"
import { type RunOptions, type Walk, walkCounters } from "../../engine/walk/walk.ts"
import { membersText } from "../../engine/report/members.ts"
import { validateTrace } from "../../traces/embedded.ts"
import { openRun, traceOfRun } from "../../worlds/zab/checks/recording.ts"
import { coreRules, coreRunFor } from "../../worlds/zab/checks/core.ts"
import { causeOf, invariantNames, loadInvariants } from "../../worlds/zab/checks/invariants.ts"
import { hidden, rulesFor } from "../../worlds/zab/hosting/hosting.ts"
import { lines } from "../../worlds/zab/report/lines.ts"
import { zabRun } from "../../worlds/zab/report/picture.ts"
import { view } from "../../worlds/zab/report/view.ts"
import { placesOf } from "../../worlds/zab/report/words.ts"
import { candidates, take } from "../../worlds/zab/world/enabled.ts"
import { type Event, applyEvent } from "../../worlds/zab/world/step.ts"
import {
  first,
  idOf,
  isCut,
  isOpen,
  isPrefix,
  leaderOf,
  noFaults,
  type Position,
  sameTxn,
  stageOf,
  unbounded,
  type World,
} from "../../worlds/zab/world/world.ts"
import { countStep, points, tables } from "./coverage-points.ts"
import { explainRejection } from "../../traces/verdict.ts"

type Tag = Event["_tag"]

/** The relative frequency of events. */
const usual: Readonly<Record<string, number>> = {
  Lead: 0.1,
  Follow: 1,
  Deliver: 1,
  Disk: 1,
  Flush: 1,
  Apply: 0.5,
  Propose: 0.1,
  LeaveLeader: 0.3,
  LeaveOffice: 0.01,
  LoseLearner: 0.3,
  Heal: 0.2,
  Cut: 0.5,
}

const withoutServerFaults = { ...unbounded, crash: 0, power: 0, leave: 0 }

/** The relative frequency of faults of servers. They also leave their roles without a reason. */
const faults: Readonly<Partial<Record<Tag, number>>> = { Crash: 2, PowerLoss: 1, LeaveLeader: 1, LeaveOffice: 1 }

/** A topic: factors for events, and for faults of servers that lead an established epoch, or have unfinished disk tasks. */
type Topic = { readonly leading: number; readonly busy: number; readonly phases?: number } & { readonly [tag in Tag]?: number }

/** The topics of runs. The campaign `zab` has runs of all topics except `soak`. */
export const topics = {
  elections: { leading: 2, busy: 1 },
  failover: { leading: 10, busy: 1 },
  "catch-up": { leading: 1, busy: 1, Cut: 3, Propose: 2 },
  recovery: { leading: 1, busy: 30, Propose: 2 },
  soak: { leading: 2, busy: 2, phases: 5 },
} as const satisfies Readonly<Record<string, Topic>>

export type TopicName = keyof typeof topics

/** The ensemble of a run. Runs that earlier versions have stored have no topic. */
export type Constants = {
  readonly members: readonly Member[]
  /** The number of recent commits that a leader keeps. */
  readonly windowSize: number
  readonly splitFlush: boolean
  readonly commitThread: boolean
  /** The length of the initial history of every server. */
  readonly history: number
  readonly topic?: TopicName
}

export type Options = RunOptions & {
  readonly about: "zab" | TopicName
}

/** The factor for events of slow servers. */
const slowFactor = 0.01

/** The factor for unlikely events: a second leader, or a follower of an old leader. */
const rareFactor = 0.01

const constantsOf = ({ about, mutant, subject }: Options): fc.Arbitrary<Constants> => {
  const tested = rulesFor({ mutant, subject }).subject
  const declared = tested?.playsAllRoles === true ? tested.declared : undefined
  return fc.record(
    {
      members: shapesOf(declared).map(membersOf),
      topic: about === "zab" ? among("elections", "failover", "catch-up", "recovery") : fc.constant(about),
      windowSize: among(1, 1, 2, 3, 5, 500),
      splitFlush: fc.boolean(),
      commitThread: fc.boolean().map((drawn) => declared?.appliesLater ?? drawn),
      history: among(0, 1, 1, 2, 4),
    },
    { noNullPrototype: true },
  )
}

/** The leader in broadcast with the highest epoch, or -1. */
const servingLeader = ({ servers }: World): Position =>
  servers.reduce((best, { peer }, at) => {
    const isServing = peer?.role === "LEADING" && peer.phase === "BROADCAST"
    return isServing && peer.epoch > (servers[best]?.peer?.epoch ?? 0) ? at : best
  }, -1)

/** The conditions in a stretch of a run. `one` selects a server, and `some` has servers as bits. */
const conditions = fc.record({
  frequencies: frequenciesOf(usual),
  faultRate: among(0.003, 0.01, 0.03, 0.05),
  hasSlowServer: among(false, false, false, false, false, true),
  disconnected: among("none", "none", "none", "leader", "leader", "one", "some"),
  one: bits,
  some: bits,
})

/** The leader with the highest epoch, or -1. */
const newestLeader = ({ servers }: World): Position =>
  servers.reduce((best, { peer }, at) => (peer?.role === "LEADING" && peer.epoch >= (servers[best]?.peer?.epoch ?? 0) ? at : best), -1)

/** Chooses events, also faults. */
const withFaults = conditions.map((drawn) => (start: World, { topic = "elections" }: Constants): Draw<World, Event> => {
  const { leading, busy, ...own }: Topic = topics[topic]
  const { frequencies, faultRate, hasSlowServer, disconnected, some } = drawn
  const weights: Record<string, number> = {}
  for (const tag in frequencies) weights[tag] = frequencies[tag]! * (own[tag as Tag] ?? 1)
  // Servers are bits here.
  const one = 1 << (drawn.one % start.stage.count)
  const slow = hasSlowServer ? one : 0
  const apart = { none: 0, leader: 1 << Math.max(0, newestLeader(start)), one, some }[disconnected]
  return (choice, world) => {
    const { servers } = world
    const newest = newestLeader(world)
    if (secondOf(choice) < faultRate)
      return weighted(choice, candidates(world), (event) => {
        const weight = faults[event._tag]
        if (weight === undefined || !("server" in event)) return 0
        const { peer, todo, disk } = servers[event.server]!
        if (peer?.role === "LEADING" && peer.phase === "BROADCAST") return weight * leading
        return todo.length > 0 || disk.flushed < disk.log.length ? weight * busy : weight
      })
    const isLed = (server: Position): boolean => servers.some(({ peer }, at) => peer?.role === "LEADING" && !isCut(world, at, server))
    return weighted(choice, candidates(world, withoutServerFaults), (event) => {
      const weight = weights[event._tag]!
      if ("a" in event) return (((apart >> event.a) ^ (apart >> event.b)) & 1) === Number(event._tag === "Cut") ? weight : 0
      const server = "to" in event ? event.to : "server" in event ? event.server : event.leader
      const isRare = event._tag === "Follow" ? event.leader !== newest : event._tag === "Lead" && isLed(server)
      return weight * (isRare ? rareFactor : 1) * (((slow >> server) & 1) === 0 ? 1 : slowFactor)
    })
  }
})

/** The conditions change several times in a phase. */
const stretches = fc.array(stretchesOf(withFaults, 85), { maxLength: 18, size: "max" })

/** Chooses events without faults. A leader also stops leading if another server has promised a later epoch, and so cannot follow it. */
const withoutFaults: Draw<World, Event> = (choice, world) => {
  const { servers } = world
  const promised = Math.max(...servers.map(({ peer }) => (peer?.role === "LOOKING" ? peer.acceptedEpoch : 0)))
  const isLate = (at: Position): boolean => {
    const epoch = servers[at]?.peer?.epoch ?? 0
    return epoch > 0 && epoch < promised
  }
  const resigns = secondOf(choice) < 0.1 && candidates(world).find((event) => event._tag === "LeaveOffice" && isLate(event.server))
  if (resigns !== false && resigns !== undefined) return resigns
  const isLed = servers.some(({ peer }) => peer?.role === "LEADING")
  return weighted(choice, candidates(world, noFaults), (event) => {
    if (event._tag === "Lead") return Number(!isLed)
    // Servers leave each other only after most of the other work.
    if (event._tag === "LeaveLeader") return isOpen(world, leaderOf(world, event.server)!, event.server) ? 0.05 : 1
    return event._tag === "LeaveOffice" ? 0.02 : 1
  })
}

/** True if one server leads, and all others are connected to it, and follow it in broadcast with equal trees. */
const isSettled = (world: World): boolean => {
  const leader = servingLeader(world)
  const [one] = world.servers
  return (
    leader >= 0 &&
    world.servers.every(
      ({ peer, todo, tree }, at) =>
        todo.length === 0 &&
        peer?.phase === "BROADCAST" &&
        peer.commitQueue.length === 0 &&
        (at === leader || (peer.leader === idOf(world, leader) && isOpen(world, leader, at))) &&
        tree.length === one!.tree.length &&
        isPrefix(tree, one!.tree),
    )
  )
}

/** Limit of the steps in a phase without faults. */
const settlingMax = 20_000

/** The highest counter of an epoch. The specification uses four bits for the counter. */
const lastCounter = 15

/** True if the leader has used all counters of its epoch. */
const isFull = ({ servers }: World, leader: Position): boolean => {
  const { peer, tree } = servers[leader]!
  const last = (peer?.pending.at(-1) ?? tree.at(-1))?.zxid
  return last !== undefined && last.epoch === peer?.epoch && last.counter >= lastCounter
}

/** The liveness properties, L1 and L2 in spec/properties.md. They are checked only in phases without faults. */
export const liveness = ["Converges", "CommittedStays", "StillCommits"] as const

const counters = walkCounters(tables)

export type Tally = ReturnType<typeof counters.empty>

export const propertyNames: readonly string[] = [...invariantNames, ...coreRules, ...liveness]

export const zabWalk: Walk<World, Event, Constants, Options, Tally> = {
  nameOf: ({ about }) => (about === "soak" ? "zab-soak" : about),
  folder: "zab",
  guarantees: ["OneLeaderPerEpoch", "PrefixAgreement"],
  scenarios: (options) => {
    const { phases = 1 }: Topic = topics[options.about === "zab" ? "elections" : options.about]
    return scenariosOf(constantsOf(options), fc.array(stretches, { minLength: phases, maxLength: phases }))
  },
  beginning: ({ members, history, windowSize, splitFlush, commitThread }, tested) =>
    first(
      stageOf({
        windowSize,
        splitFlush,
        commitThread,
        ensemble: ensembleOf(members),
        initialHistory: Array.from({ length: history }, (_, at): Txn => ({ zxid: { epoch: 1, counter: at + 1 }, payload: 1 })),
        initialEpoch: 1,
        maxEpoch: 2 ** 20,
        budget: unbounded,
        lastCounter,
        rules: rulesFor(tested),
      }),
    ),
  faultFree: () => withoutFaults,
  step: applyEvent,
  judges: async (initial, only, accepted = []) => {
    const chosen = (only === undefined ? propertyNames : [only]).filter((name) => !accepted.includes(name))
    const judgeFrom = await loadInvariants()
    return () => {
      let before: World = initial
      const [formulas, core] = [judgeFrom(initial, chosen), coreRunFor(initial, only)]
      return (world) => {
        const was = before
        before = world
        const broken = core?.broken(world)
        return (
          formulas.after(was, world)[0] ??
          (broken !== undefined && (only ?? broken) === broken && !accepted.includes(broken) ? broken : undefined)
        )
      }
    }
  },
  settle: (phase) => {
    if (!phase.until(isSettled, settlingMax)) return ["Converges"]
    const { committed, servers } = phase.world
    if (!isPrefix(committed, servers[0]!.tree)) return ["CommittedStays"]
    const leader = servingLeader(phase.world)
    const before = phase.world
    // If the step violates an invariant, the run ends with that violation.
    if (!phase.take({ _tag: "Propose", server: leader })) return []
    // A leader resigns when it has used the last zxid of its epoch, perhaps before the transaction is committed.
    if (isFull(phase.world, leader)) return []
    if (phase.world === before) return ["StillCommits"]
    const txn = phase.world.servers[leader]?.peer?.pending.at(-1)
    const hasTxn = ({ servers: all }: World): boolean => txn !== undefined && all.every(({ tree }) => sameTxn(txn, tree.at(-1)))
    return phase.until(hasTxn, settlingMax) ? [] : ["StillCommits"]
  },
  liveness,
  take,
  placesOf,
  compare: async ({ stage }, events) => {
    if (events.length === 0) return { steps: 0 }
    const trace = openRun(stage, events)
    const { steps, rejected } = await validateTrace(trace)
    if (rejected === undefined) return { steps }
    const { action } = JSON.parse(rejected) as { readonly action: string }
    return { steps, rejected: { events: events.slice(0, steps + 1), action, explain: () => explainRejection(trace) } }
  },
  observe: (features, { event, action, after }) => {
    const at = placesOf(event)[0]!
    const { peer } = after.servers[at]!
    features.step(at, action, peer?.role, peer?.phase)
  },
  counters,
  count: countStep,
  lines,
  report: {
    isCommand: ({ _tag }) => _tag === "Propose",
    about: ({ members, windowSize, history, splitFlush, commitThread }) =>
      [
        membersText(members),
        `leaders keep ${windowSize} recent commits`,
        `${history} transactions at the start`,
        `flushes are ${splitFlush ? "separate steps" : "part of writing"}`,
        `commits are applied ${commitThread ? "by a separate thread" : "at once"}`,
      ].join("; "),
    causeOf,
    view,
    picture: (initial, steps) => zabRun(initial, steps, true),
    trace: ({ stage }, events, about) => traceOfRun(stage, events, about),
    summary: (tally, { subject, only, validate }) => ({
      // All properties of another implementation follow from its packets, its disk and its tree, except for its recent commits.
      lines:
        subject === undefined
          ? []
          : [
              `checked properties: ${only ?? [...propertyNames, ...(validate > 0 ? [notNext] : [])].join(", ")}`,
              `not checked: ${[...(validate === 0 ? ["the steps, because of --validate 0"] : []), hidden].join("; ")}`,
            ],
      tables: {
        "actions of the specification": Object.entries(tally.actions),
        "disk tasks that a crash interrupted": Object.entries(tally.interrupted),
        "coverage points": tables.points.map((name) => [name, tally.points[name], points[name][0]]),
      },
    }),
  },
}
