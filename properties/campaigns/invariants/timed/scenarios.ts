/**
 * The values that fast-check generates for a run with a clock: an ensemble, and episodes. An episode has a few faults, each of which can begin at a
 * step of the protocol. Then the ensemble must recover: first while the faults last, and then without them.
 */
import * as fc from "fast-check"
import { Random } from "../../../../src/base/random.ts"
import { pick } from "../../../engine/ensembles.ts"
import { among, bits, type Scenario, type Script } from "../../../engine/walk/scenarios.ts"
import { anyRound } from "../../../worlds/machine/events.ts"
import { unbounded } from "../../../worlds/zab/world/world.ts"
import { type Act, acts, ending, load, rest, run, starts, type Victim, victimOf } from "../../../worlds/timed/acts.ts"
import { type Aim, aimNames } from "../../../worlds/timed/aims.ts"
import * as Drills from "../../../worlds/timed/drills.ts"
import type { Event, Run } from "../../../worlds/timed/events.ts"
import { progressMs } from "../../../worlds/timed/checks/failover.ts"
import { canCommunicate } from "../../../worlds/timed/predicates.ts"
import { type Constants, specifiedCounterMax, type World } from "../../../worlds/timed/world.ts"

/** The acts that have little effect on other servers. */
const ofLeaders: readonly Act[] = ["handover", "lost proposals", "reconfig"]

/** The rare steps that an act causes. The next fault mostly begins at one of them. */
const consequences: Readonly<Partial<Record<Act, readonly Aim[]>>> = {
  stop: ["a handover"],
  handover: ["a handover"],
  "lost proposals": ["a truncation"],
  "lost files": ["a repair", "a snapshot"],
  reconfig: ["a change of members"],
}

/** A fault with the time before it. */
type Move = {
  readonly wait: Pick<Run, "ms" | "isSlow" | "skipped"> & { readonly until?: Aim | undefined }
  readonly writes: number
  readonly act: Act
  readonly victim: Victim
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
  const at = victimOf(scene, ofLeaders.includes(act) && scene.random.chance(0.7) ? "leader" : victim)
  if (!isEarly) yield* load(scene, writes)
  yield* acts[act](scene, at)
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

const times = <T>(count: number, value: T): readonly T[] => Array.from({ length: count }, () => value)

const failures: readonly Act[] = [
  "kill",
  "restart",
  "power loss",
  "lost proposals",
  "lost proposals",
  "stop",
  "handover",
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

/** Leaders send notices never, always, or for some transactions. */
const noticesOf = (seed: number): number => [0, 255][seed % 3] ?? seed % 256

type Drill = (present: () => World, seed: number) => Iterable<Event>

const scenariosWith = (
  change: fc.Arbitrary<Partial<Constants>>,
  further: readonly Act[],
  episodesMax: number,
  opening?: Drill,
): fc.Arbitrary<Scenario<World, Event, Constants>> =>
  fc
    .tuple(
      usual,
      change,
      fc.array(episodesWith(further), { minLength: Math.min(1, episodesMax), maxLength: episodesMax, size: "max" }),
      bits,
    )
    .map(([drawn, changed, episodes, seed]) => {
      // `reconfigEnabled` alone must change no guarantee.
      const constants = { ...drawn, notices: noticesOf(seed), ...(seed % 7 === 0 && { spares: 0 }), ...changed }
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

const ofSizes = (changed: Partial<Constants>, ...sizes: readonly number[]) =>
  among(...sizes).chain((voters) => withIds({ voters, ...changed }))

const frequent = (count: number, act: Act): readonly Act[] => times(count, act)

/** Runs with random episodes, and short epochs. */
export const timedScenarios: fc.Arbitrary<Scenario<World, Event, Constants>> = fc.oneof(
  { weight: 18, arbitrary: scenariosWith(fc.constant({}), ["handover", "stop"], 5) },
  { weight: 8, arbitrary: scenariosWith(withLosses, [...frequent(10, "lost files"), "continue"], 4) },
  { weight: 2, arbitrary: scenariosWith(withSpares, frequent(16, "reconfig"), 4) },
  { weight: 3, arbitrary: scenariosWith(withIds({}), [], 0, Drills.mixUp) },
  { weight: 3, arbitrary: scenariosWith(withIds({ isNew: true }), [], 0, Drills.migration) },
  { weight: 1, arbitrary: scenariosWith(withIds({ voters: 3, losses: "any" }), [], 0, Drills.shortage) },
  {
    weight: 2,
    arbitrary: scenariosWith(ofSizes({ losses: "any" }, 3, 4, 4), frequent(40, "lost files"), 1),
  },
)

const longEpochs = { lastCounter: 2 ** 20 - 1 }

const drill = (change: fc.Arbitrary<Partial<Constants>>, script: Drill) =>
  scenariosWith(
    change.map((changed) => ({ ...changed, tickMs: 600 })),
    [],
    0,
    script,
  )

/** New ensembles that meet a standalone server, a backup or foreign files. */
export const beginningScenarios = fc.oneof(
  { weight: 2, arbitrary: drill(ofSizes({ isNew: true }, 3), Drills.migration) },
  { weight: 1, arbitrary: drill(ofSizes({ isNew: true }, 3), Drills.emptyMeetsForeign) },
)

/** One random episode in a small ensemble, in which one kind of failure is frequent. */
const singleEpisodes = among(...failures).chain((act) =>
  scenariosWith(
    among(0, 0, 0, 1).chain((observers) => ofSizes({ tickMs: 600, observers }, 3, 3, 3, 5)),
    frequent(failures.length, act),
    1,
  ),
)

/** Random episodes seldom need a given mechanism, and are long. These runs have small ensembles, so that each drill occurs within seconds. */
const shortDrills = fc.oneof(
  { weight: 6, arbitrary: singleEpisodes },
  { weight: 4, arbitrary: drill(fc.oneof(ofSizes({}, 3), ofSizes({}, 3), ofSizes({ observers: 1 }, 3)), Drills.handOvers) },
  { weight: 2, arbitrary: drill(ofSizes({}, 3), Drills.mixUp) },
  { weight: 5, arbitrary: drill(ofSizes({ losses: "minority" }, 3), Drills.secondFailure) },
  { weight: 3, arbitrary: drill(ofSizes({ losses: "any" }, 2, 2, 4), Drills.halfLost) },
  { weight: 1, arbitrary: drill(ofSizes({ losses: "any" }, 3), Drills.shortage) },
  { weight: 3, arbitrary: beginningScenarios },
  { weight: 1, arbitrary: drill(ofSizes({ losses: "minority" }, 3, 3, 5), Drills.blockedPorts) },
  { weight: 1, arbitrary: drill(ofSizes({ spares: 0 }, 4), Drills.interruptedChange) },
  { weight: 2, arbitrary: drill(ofSizes({ spares: 0, ...longEpochs }, 3, 4, 5), Drills.changes) },
)

/** The same, short drills, and runs with long epochs: for many transactions at a time, and for reconfigurations with many steps. */
export const allScenarios: fc.Arbitrary<Scenario<World, Event, Constants>> = fc.oneof(
  { weight: 8, arbitrary: timedScenarios },
  { weight: 40, arbitrary: shortDrills },
  {
    weight: 2,
    arbitrary: scenariosWith(ofSizes({ losses: "minority" }, 4, 5, 6), [], 0, Drills.falseQuorum),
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

/** One failover follows the other, so that few steps are idle heartbeats. */
export const denseScenarios: fc.Arbitrary<Scenario<World, Event, Constants>> = fc
  .tuple(usual, among(...times(11, 3), 5), fc.array(bits, { minLength: 1, maxLength: 10, size: "max" }), bits)
  .map(([drawn, voters, seeds, seed]) => {
    const scripts = seeds.map(
      (one): Script<World, Event> =>
        (present) =>
          Drills.suddenFailure(present, one),
    )
    const changed = { voters, observers: 0, weighting: "even", apache: [], windowSize: 5, tickMs: 600, losses: "minority" } as const
    return {
      constants: { ...drawn, notices: noticesOf(seed), ...changed },
      phases: [[...scripts, (present) => ending(present, seed)]],
      seed,
    }
  })

/** The smallest and the largest ensemble. Each report expects them, and `usual` draws them too seldom for a minute. */
export const extremeScenarios = drill(ofSizes({}, 1, 7), Drills.secondFailure)

/** A single server costs almost nothing, and is otherwise the situation for which a verdict waits longest. */
export const singleScenarios = drill(ofSizes({}, 1), Drills.secondFailure)

/** Short runs with the work of operators. */
export const operatorScenarios = fc.oneof(
  drill(ofSizes({ spares: 0 }, 3, 4), Drills.changes),
  drill(ofSizes({ spares: 0 }, 4), Drills.interruptedChange),
  drill(ofSizes({}, 3), Drills.handOvers),
  drill(ofSizes({}, 3), Drills.mixUp),
  drill(ofSizes({ spares: 1 }, 3), Drills.mixUpAtNewVoter),
  drill(
    among(0, 1).chain((spares) => ofSizes({ spares, losses: "minority" }, 4)),
    Drills.lossDuringChange,
  ),
)

/** Short runs in which the synchronization of a server meets open requests, other members, a stop, or a slower server. */
export const returnScenarios = fc.oneof(
  { weight: 3, arbitrary: drill(ofSizes({ losses: "minority" }, 3, 3, 3, 5), Drills.busyReturn) },
  { weight: 2, arbitrary: drill(ofSizes({ spares: 0, ...longEpochs }, 4), Drills.absence) },
  { weight: 1, arbitrary: drill(ofSizes({}, 3), Drills.stopAfterReturn) },
  // Only with six voters does a leader wait for more than one intact follower.
  { weight: 1, arbitrary: drill(ofSizes({ losses: "any" }, 4, 6, 6, 6), Drills.fillersAhead) },
)
