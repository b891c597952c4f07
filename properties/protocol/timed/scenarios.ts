/**
 * The values that fast-check generates for a run with a clock: an ensemble, and episodes. An episode has a few faults, each of which can begin at a
 * step of the protocol. Then the ensemble must recover: first while the faults last, and then without them.
 */
import * as fc from "fast-check"
import type { Member } from "../../../src/base/ensemble.ts"
import { Random } from "../../../src/base/random.ts"
import { pick } from "../../campaign/ensembles.ts"
import { among, bits, type Scenario, type Script } from "../../campaign/walk/scenarios.ts"
import { anyRound } from "../machine/events.ts"
import { hasIntactQuorum, losses } from "../machine/loss.ts"
import { readerOf } from "../machine/running.ts"
import { unbounded } from "../zab/world/world.ts"
import { type Aim, aimNames } from "./aims.ts"
import { restMs } from "./course.ts"
import type { Event, Run } from "./events.ts"
import { progressMs } from "./checks/fail-over.ts"
import { canCommunicate, isComplete, isForeign, isSettled, membersOf, workingLeader } from "./situation.ts"
import { backup, copy, foreignBackup, foreignVolume, standalone } from "./step.ts"
import { type Constants, type Position, positionsOf, processAt, serverAt, specifiedCounterMax, type World } from "./world.ts"

/** The state, and the random choices of one move. */
type Scene = { readonly present: () => World; readonly random: Random }

const everybody = ({ present }: Scene): readonly Position[] => positionsOf(present().stage)
const othersThan = (scene: Scene, at: Position): readonly Position[] => everybody(scene).filter((other) => other !== at)
const anyOther = (scene: Scene, at: Position): Position => pick(scene.random, othersThan(scene, at)) ?? at

const both = (one: Position, other: Position): readonly (readonly [Position, Position])[] => [
  [one, other],
  [other, one],
]

const pairsOf = (scene: Scene): readonly (readonly [Position, Position])[] =>
  everybody(scene).flatMap((one) => everybody(scene).flatMap((other) => (one < other ? [[one, other] as const] : [])))

const of =
  (_tag: "Crash" | "Stop" | "Pause" | "Hang") =>
  (_: Scene, server: Position): readonly Event[] => [{ _tag, server, other: 0 }]

const block = (links: readonly (readonly [Position, Position])[]): readonly Event[] =>
  links.length === 0 ? [] : [{ _tag: "Block", links }]

const starts = (scene: Scene): readonly Event[] => everybody(scene).map((server) => ({ _tag: "Start", server, other: 0 }))

/** Random members: one server changes, or several do. */
const otherMembers = ({ present, random }: Scene): readonly Member[] => {
  const before = membersOf(present())
  const ids = positionsOf(present().stage).map((at) => at + 1)
  const [changed, isLarge, hasWeights] = [pick(random, ids), random.chance(0.7), random.chance(0.5)]
  const members = ids.flatMap((id): readonly Member[] => {
    const member = before.members.find((one) => one.id === id)
    if (id !== changed && !(isLarge && random.chance(0.6))) return member === undefined ? [] : [member]
    const role = pick(
      random,
      member === undefined ? ["participant", "participant", "observer"] : ["none", "none", "observer", "participant"],
    )
    if (role !== "participant") return role === "none" ? [] : [{ id, role: "observer", weight: 0, group: 0 }]
    return [{ id, role, weight: hasWeights ? random.between(1, 3) : 1, group: hasWeights ? pick(random, [0, 0, 1, 2]) : 0 }]
  })
  return members.some(({ weight }) => weight > 0) ? members : before.members
}

/** The faults and the commands of operators, as events for one server. */
const acts = {
  kill: of("Crash"),
  restart: (_, server) => [
    { _tag: "Crash", server, other: 0 },
    { _tag: "Start", server, other: 0 },
  ],
  "power loss": ({ random }, server) => [{ _tag: "PowerLoss", server, other: random.between(0, 2) }],
  // The server is the only one that has logged its last proposals.
  "lost proposals": (scene, server) => [
    ...block(othersThan(scene, server).map((other) => [server, other])),
    ...load(scene, 2),
    ...run(scene, { ms: 1 }),
    { _tag: "PowerLoss", server, other: 0 },
    { _tag: "Heal" },
    // A new leader without a write of its own truncates this log, and a later one sends a snapshot.
    ...(scene.random.chance(0.6) ? [...run(scene, { ms: 1000, until: "available" }), ...starts(scene)] : []),
  ],
  stop: of("Stop"),
  "hand-over": (scene, server) => {
    const { random } = scene
    const [other, untrusted] = [pick(random, [-1, anyOther(scene, server), pick(random, everybody(scene))]), random.between(0, 127)]
    return [{ _tag: "HandOver", server, other, untrusted: random.chance(0.25) ? untrusted : 0 }]
  },
  pause: of("Pause"),
  "hung disk": of("Hang"),
  isolation: (scene, at) => block(othersThan(scene, at).flatMap((other) => both(at, other))),
  deafness: (scene, at) => block(othersThan(scene, at).map((other) => [other, at])),
  muteness: (scene, at) => block(othersThan(scene, at).map((other) => [at, other])),
  "one link": (scene, at) => block(both(at, anyOther(scene, at)).slice(scene.random.between(0, 1))),
  star: (scene, at) => block(pairsOf(scene).flatMap((pair) => (pair.includes(at) ? [] : both(...pair)))),
  "one neighbour": (scene, at) => {
    const neighbour = anyOther(scene, at)
    return block(othersThan(scene, at).flatMap((other) => (other === neighbour ? [] : both(at, other))))
  },
  "random links": (scene) =>
    block(pairsOf(scene).flatMap((pair) => (scene.random.chance(0.4) ? both(...pair).slice(pick(scene.random, [0, 0, 1])) : []))),
  reset: (scene, server) => othersThan(scene, server).map((other) => ({ _tag: "Reset", server, other })),
  "lost files": ({ present, random }, server) => {
    const { stage, parts } = present()
    const isAllowed = stage.losses === "any" || (stage.losses === "minority" && hasIntactQuorum(readerOf(parts), stage, server))
    const loss: Event = { _tag: "LoseDisk", server, other: random.between(0, losses.length - 1) }
    return !isAllowed ? [] : random.chance(0.6) ? [loss, { _tag: "Start", server, other: 0 }] : [loss]
  },
  reconfig: (scene, server) => [{ _tag: "Reconfigure", server, other: 0, members: otherMembers(scene), moves: scene.random.chance(0.2) }],
  appointment: (scene) => everybody(scene).map((server) => ({ _tag: "Appoint", server, other: anyOther(scene, server) })),
  continue: (scene) => everybody(scene).map((server) => ({ _tag: "Continue", server, other: 0 })),
  burst: (scene) => [...load(scene, scene.random.between(20, 50))],
  start: starts,
  heal: () => [{ _tag: "Heal" }],
} as const satisfies Readonly<Record<string, (scene: Scene, victim: Position) => readonly Event[]>>

type Act = keyof typeof acts

/** The acts that have little effect on other servers. */
const ofLeaders: readonly Act[] = ["hand-over", "lost proposals", "reconfig"]

/** The rare steps that an act causes. The next fault mostly begins at one of them. */
const consequences: Readonly<Partial<Record<Act, readonly Aim[]>>> = {
  stop: ["a hand-over"],
  "hand-over": ["a hand-over"],
  "lost proposals": ["a truncation"],
  "lost files": ["a repair", "a snapshot"],
  reconfig: ["a change of members"],
}

/** A fault with the time before it. The victim `actor` is the server that has taken the last step. */
type Move = {
  readonly wait: Pick<Run, "ms" | "isSlow" | "skipped"> & { readonly until?: Aim | undefined }
  readonly writes: number
  readonly act: Act
  readonly victim: "leader" | "actor" | "any"
  readonly seed: number
}

type Episode = {
  /** True if the ensemble is at rest before the first fault. */
  readonly rests: boolean
  readonly moves: readonly Move[]
  /** The time for which the faults last after the last move: in ticks if that is more than four, and otherwise in units of 0.6 s. */
  readonly ticks: number
  readonly seed: number
}

const leadersOf = (scene: Scene): readonly Position[] => everybody(scene).filter((at) => serverAt(scene.present(), at).serving === "leader")

function* run({ random }: Scene, about: Omit<Run, "_tag" | "seed">): Generator<Event> {
  yield { _tag: "Run", ...about, seed: random.between(0, 9999) }
}

/** Clients write at each server that believes to lead, and need its confirmation. */
function* load(scene: Scene, writes: number): Generator<Event> {
  for (const server of writes === 0 ? [] : leadersOf(scene)) {
    for (let left = writes; left > 0; left--) yield { _tag: "Write", server, other: 0 }
    yield { _tag: "Confirm", server, other: 0 }
  }
}

const victimOf = (scene: Scene, kind: Move["victim"], actor: Position | undefined): Position => {
  const world = scene.present()
  const leads = (at: Position): boolean => serverAt(world, at).peer?.zab.role === "LEADING"
  const leader = workingLeader(world) ?? everybody(scene).find(leads)
  return (kind === "leader" ? leader : kind === "actor" ? actor : undefined) ?? pick(scene.random, everybody(scene))
}

function* playMove(present: () => World, move: Move, previous: Move | undefined): Generator<Event> {
  const { writes, act, victim, seed } = move
  const scene = { present, random: new Random(seed) }
  const caused = previous && consequences[previous.act]
  const { until, ...wait } =
    caused && scene.random.chance(0.7)
      ? { ...move.wait, until: pick(scene.random, caused), skipped: scene.random.between(0, 1) }
      : move.wait
  const isEarly = until === "a proposal" || scene.random.chance(0.3)
  if (isEarly) yield* load(scene, writes)
  if (wait.ms > 0) yield* run(scene, { ...wait, ...(until && { until }) })
  const last = present().through?.at(-1)?.event
  const at = victimOf(
    scene,
    ofLeaders.includes(act) && scene.random.chance(0.7) ? "leader" : victim,
    last !== undefined && "server" in last ? last.server : undefined,
  )
  if (!isEarly) yield* load(scene, writes)
  yield* acts[act](scene, at)
}

/** Ends all faults. The operator replaces foreign volumes, and lets the ensemble continue if it asks for that. */
function* recovery(scene: Scene): Generator<Event> {
  const { present } = scene
  yield { _tag: "Heal" }
  for (let round = 0; round < 5 && !isSettled(present()); round++) {
    for (const server of everybody(scene)) {
      if (isForeign(present(), server)) yield { _tag: "LoseDisk", server, other: 0 }
      if (processAt(present(), server).awaitsOperator && round > 1) yield { _tag: "Continue", server, other: 0 }
    }
    yield* starts(scene)
    const isStopping = everybody(scene).some((at) => processAt(present(), at).end !== undefined)
    const { role } = present().stage
    yield* run(scene, isStopping ? { ms: 2 * role.shutdownMs + 200 } : { ms: progressMs(present().stage) + 100, until: "settled" })
    if (round === 1) yield* run(scene, { ms: 3000 })
  }
}

function* rest(scene: Scene): Generator<Event> {
  yield* recovery(scene)
  if (!isComplete(scene.present())) yield* run(scene, { ms: 8000, until: "complete" })
  yield* run(scene, { ms: restMs + scene.random.between(250, 450) })
}

function* playEpisode(present: () => World, { rests, moves, ticks, seed }: Episode): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { stage } = present()
  yield* rests ? rest(scene) : starts(scene)
  for (const [at, move] of moves.entries()) yield* playMove(present, move, moves[at - 1])
  // A disk that hangs has no effect before syncLimit.
  const isLong = ticks > 4 || (moves.at(-1)?.act === "hung disk" && ticks > 1)
  const ms = isLong ? Math.max(ticks, 10) * stage.role.tickMs : ticks * 600
  for (const part of [0.2, 0.8]) {
    yield* run(scene, { ms: Math.round(part * ms) })
    yield* load(scene, scene.random.between(isLong ? 1 : 0, 3))
  }
  if (ticks < 1 || !canCommunicate(present())) return
  yield* run(scene, { ms: progressMs(stage) + 100, until: "available" })
  yield* load(scene, 1)
}

/** The end of each run: all servers serve, and commit a write. */
function* ending(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* recovery(scene)
  yield* load(scene, 1)
  yield* run(scene, { ms: 10 })
}

/** An operator gives one server other files, in an ensemble that works. */
function* mixUp(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* ending(present, seed)
  yield* rest(scene)
  const server = pick(scene.random, everybody(scene))
  yield { _tag: "Replace", server, other: pick(scene.random, [foreignVolume, copy, foreignBackup]) }
  yield* starts(scene)
  yield* run(scene, { ms: 3200 })
  // The foreign history would win this election.
  yield* acts.restart(scene, victimOf(scene, "leader", undefined))
  yield* run(scene, { ms: 1000 })
}

/** Too few servers are intact, and one is missing. An operator continues without it, and it returns later. */
function* shortage(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* ending(present, seed)
  const missing = victimOf(scene, "leader", undefined)
  const lost = anyOther(scene, missing)
  const lagging = othersThan(scene, missing).filter((at) => at !== lost)
  yield* block(lagging.flatMap((at) => both(missing, at)))
  yield* load(scene, 1)
  yield* run(scene, { ms: 10 })
  yield* pick(scene.random, [acts.kill, acts.isolation])(scene, missing)
  yield { _tag: "LoseDisk", server: lost, other: scene.random.between(0, losses.length - 1) }
  yield { _tag: "Start", server: lost, other: 0 }
  yield* run(scene, { ms: 8000, until: "settled" })
  yield* acts.continue(scene)
  yield* run(scene, { ms: progressMs(present().stage) + 100, until: "available" })
  yield* load(scene, 2)
}

/** Half of the voters or more lose their files at once, and all servers start again. */
function* commonLoss(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* ending(present, seed)
  const { length } = everybody(scene)
  const [first, count] = [scene.random.between(0, length - 1), scene.random.between(Math.ceil(length / 2), length - 1)]
  const kind = pick(scene.random, [undefined, 1, 2])
  for (let at = first; at < first + count; at++)
    yield { _tag: "LoseDisk", server: at % length, other: kind ?? scene.random.between(0, losses.length - 1) }
}

/** A new ensemble gets the data of one server: that of a standalone server, or a backup. The others may have run before. */
function* migration(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const [server, other] = [pick(scene.random, everybody(scene)), pick(scene.random, [backup, backup, standalone])]
  if (other === backup && scene.random.chance(0.7)) {
    yield* recovery(scene)
    yield* run(scene, { ms: 1100 })
    for (const at of everybody(scene)) yield { _tag: "Crash", server: at, other: 0 }
  }
  yield { _tag: "Replace", server, other }
  if (other === backup) return
  for (const at of othersThan(scene, server)) yield { _tag: "Start", server: at, other: 0 }
  yield* run(scene, { ms: pick(scene.random, [500, 4000, 8000]) })
}

/** One or two servers keep their links, and another one has a fault. Those that count on the faulty one may believe that they reach a quorum. */
function* falseQuorum(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* random.chance(0.5) ? ending(present, seed) : starts(scene)
  const faulty = victimOf(scene, pick(random, ["leader", "any"]), undefined)
  const centre = anyOther(scene, faulty)
  // Two of six servers can each reach a quorum without hearing each other.
  const rival = everybody(scene).length > 5 ? pick(random, othersThan(scene, faulty)) : centre
  const stays = (pair: readonly Position[]): boolean =>
    rival === centre
      ? pair.includes(centre) || random.chance(0.4)
      : random.chance(pair.includes(centre) === pair.includes(rival) ? 0.1 : 0.8)
  yield* block(pairsOf(scene).flatMap((pair) => (stays(pair) ? [] : both(...pair))))
  yield* acts[pick<Act>(random, ["hung disk", "lost files", "lost files", "kill", "pause"])](scene, faulty)
  yield* load(scene, 1)
  if (canCommunicate(present())) yield* run(scene, { ms: progressMs(present().stage) + 100, until: "available" })
}

const times = <T>(count: number, value: T): readonly T[] => Array.from({ length: count }, () => value)

const failures: readonly Act[] = [
  "kill",
  "restart",
  "power loss",
  "lost proposals",
  "lost proposals",
  "stop",
  "hand-over",
  "pause",
  "hung disk",
  "hung disk",
  "isolation",
  "deafness",
  "muteness",
  "one link",
  "star",
  "one neighbour",
  "random links",
  "reset",
]

const movesOf = (some: readonly Act[], wait: fc.Arbitrary<Move["wait"]>): fc.Arbitrary<Move> =>
  fc.record({
    wait,
    writes: among(0, 1, 1, 2),
    act: among(...some),
    victim: among("leader", "leader", "leader", "actor", "any", "any"),
    seed: bits,
  })

const aimedWaits: fc.Arbitrary<Move["wait"]> = fc.record({
  ms: among(1200, 1200, 100, 300, 3500),
  isSlow: fc.boolean(),
  until: among<Aim | undefined>(undefined, ...aimNames, "a new role", "a promise", "NEWLEADER", "a proposal"),
  skipped: among(0, 0, 1, 2, 3),
})

/** Episodes with one failure of an ensemble at rest, and with several that follow each other closely. `further` are the acts that the run is about. */
const episodesWith = (further: readonly Act[]): fc.Arbitrary<Episode> => {
  const first = movesOf([...failures, ...further], fc.constant({ ms: 0 }))
  const later = movesOf([...failures, ...further, "kill", "restart", "restart", "start", "start", "heal", "appointment"], aimedWaits)
  const ticks = among(0.2, 0.5, 0.5, 1, 1, 2.5, 2.5, 4, 9, 16)
  return fc.oneof(
    fc.record({ rests: fc.constant(true), moves: fc.tuple(first), ticks, seed: bits }),
    fc.record({
      rests: among(false, false, true),
      moves: fc.array(later, { minLength: 2, maxLength: 10, size: "max" }),
      ticks,
      seed: bits,
    }),
  )
}

/** The constants of all runs. */
const usual = fc
  .record({
    voters: among(...times(14, 3), 5, 5, 5, 5, 4, 4, 2, 2, 1, 7),
    observers: among(0, 0, 0, 1),
    weighting: among("even", "even", "even", "even", "even", "heavy", "weightless", "groups"),
    apache: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, { weight: 2, arbitrary: fc.nat(127) }),
    isNew: among(false, false, false, true),
    windowSize: among(5, 0, 1, 2),
    splitFlush: fc.boolean(),
    readOnly: among(false, false, false, true),
    tickMs: among(600, 600, 600, 600, 2000),
    busyMs: among(0, 0, 0, 300),
    observerDelayMs: among(0, 200),
  })
  .map(({ voters, apache, weighting, ...drawn }): Constants => {
    const observers = voters === 7 ? 0 : drawn.observers
    return {
      ...drawn,
      voters,
      observers,
      weighting: voters < 3 ? "even" : weighting,
      apache: Array.from({ length: voters + observers }, (_, at) => at + 1).filter((id) => (apache & (1 << (id - 1))) !== 0),
      history: [17],
      maxEpoch: 2 ** 20,
      maxRound: anyRound,
      budget: unbounded,
      lastCounter: specifiedCounterMax,
      begun: false,
      delays: true,
      pauses: true,
    }
  })

const scenariosWith = (
  change: fc.Arbitrary<Partial<Constants>>,
  further: readonly Act[],
  episodesMax: number,
  opening?: (present: () => World, seed: number) => Iterable<Event>,
): fc.Arbitrary<Scenario<World, Event, Constants>> =>
  fc
    .tuple(
      usual,
      change,
      fc.array(episodesWith(further), { minLength: Math.min(1, episodesMax), maxLength: episodesMax, size: "max" }),
      bits,
    )
    .map(([drawn, changed, episodes, seed]) => {
      const constants = { ...drawn, ...changed }
      const count = constants.voters + constants.observers
      const scripts: readonly Script<World, Event>[] = [
        (present) => opening?.(present, seed) ?? [],
        ...(opening === undefined ? [] : [(present: () => World) => ending(present, seed)]),
        ...episodes.map((episode) => (present: () => World) => playEpisode(present, episode)),
        (present) => ending(present, seed),
      ]
      return { constants: { ...constants, apache: constants.apache.filter((id) => id <= count) }, phases: [scripts], seed }
    })

/** An observer could keep an id that all voters have lost. */
const withLosses = fc.oneof(
  fc.record({ voters: among(3, 3, 4, 5), observers: among(0, 0, 1), losses: fc.constant("minority" as const) }),
  fc.record({
    voters: among(3, 3, 4, 4, 4, 2),
    observers: fc.constant(0),
    weighting: fc.constant("even" as const),
    losses: fc.constant("any" as const),
  }),
)

const withSpares = fc.record({
  voters: among(4, 5, 5, 6),
  observers: among(0, 0, 1),
  spares: among(0, 1, 2),
  weighting: among("even", "even", "groups"),
})

/** Only servers that know ids protect an ensemble from foreign files. */
const withIds = (changed: Partial<Constants>) =>
  among(3, 3, 5).map((voters): Partial<Constants> => ({ voters, observers: 0, weighting: "even", apache: [], isNew: false, ...changed }))

const frequent = (count: number, act: Act): readonly Act[] => times(count, act)

/** Runs whose states the specification can have. */
export const timedScenarios: fc.Arbitrary<Scenario<World, Event, Constants>> = fc.oneof(
  { weight: 18, arbitrary: scenariosWith(fc.constant({}), ["hand-over", "stop"], 5) },
  { weight: 8, arbitrary: scenariosWith(withLosses, [...frequent(10, "lost files"), "continue"], 4) },
  { weight: 2, arbitrary: scenariosWith(withSpares, frequent(16, "reconfig"), 4) },
  { weight: 3, arbitrary: scenariosWith(withIds({}), [], 0, mixUp) },
  { weight: 3, arbitrary: scenariosWith(withIds({ isNew: true }), [], 0, migration) },
  { weight: 1, arbitrary: scenariosWith(withIds({ voters: 3, losses: "any" }), [], 0, shortage) },
  {
    weight: 2,
    arbitrary: scenariosWith(
      among(3, 4, 4).chain((voters) => withIds({ voters, losses: "any" })),
      [],
      0,
      commonLoss,
    ),
  },
)

const longEpochs = { lastCounter: 2 ** 20 - 1 }

/** The same, and runs with long epochs: for many transactions at a time, and for reconfigurations with many steps. */
export const allScenarios: fc.Arbitrary<Scenario<World, Event, Constants>> = fc.oneof(
  { weight: 12, arbitrary: timedScenarios },
  {
    weight: 2,
    arbitrary: scenariosWith(
      among(4, 5, 6).chain((voters) => withIds({ voters, losses: "minority" })),
      [],
      0,
      falseQuorum,
    ),
  },
  {
    weight: 4,
    arbitrary: scenariosWith(
      withSpares.map((drawn) => ({ ...drawn, ...longEpochs })),
      frequent(30, "reconfig"),
      4,
    ),
  },
  {
    weight: 1,
    arbitrary: scenariosWith(
      among(0, 40, 40).map((windowSize) => ({ voters: 3, windowSize, ...longEpochs })),
      frequent(6, "burst"),
      2,
    ),
  },
)

/** Short runs in which leaders often end with proposals of their own, so that their logs are truncated. */
export const briefScenarios = scenariosWith(fc.constant({ windowSize: 5 }), frequent(30, "lost proposals"), 2)
