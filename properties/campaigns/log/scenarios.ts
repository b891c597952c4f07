/** The schedules that fast-check draws for a replicated log. */
import * as fc from "fast-check"
import type { ServerId } from "../../../src/base/ensemble.ts"
import { Random } from "../../../src/base/random.ts"
import { among, bits, scenariosOf, type Script, stretchesOf } from "../../engine/walk/scenarios.ts"
import type { Constants, Event, World } from "../../worlds/log/world.ts"
import { combinationsOf } from "./combinations.ts"
import { calm, type Conditions, conditions, drawIn, focusOf, leaderIn, occursIn, writerIn } from "./draws.ts"
import { depose, failover } from "./failover.ts"

/** The limit of steps in `calmUntilCommit`, for each link. */
const calmStepsMax = 12

/** Has no fault but its partition, until a value is committed. A protocol with long handshakes would hardly ever get that far between faults. */
const calmUntilCommit = (given: Conditions): Script<World, Event> =>
  function* (present) {
    const first = present()
    const draw = drawIn({ ...given, frequencies: calm })(first)
    const random = new Random(given.side)
    for (let left = calmStepsMax * first.servers.length ** 2; left > 0 && present().committed === first.committed; left--) {
      const event = draw(random.fraction(), present())
      if (event !== undefined) yield event
    }
  }

/** The limit of steps in `absence`, for each link. */
const absenceStepsMax = 25

/** One server is cut off for many timeouts, while the others work without faults. The partition of a stretch rarely lasts that long. */
const absence = (given: Conditions): Script<World, Event> =>
  function* (present) {
    if (leaderIn(present()) === undefined) yield* calmUntilCommit({ ...given, partition: "none", aim: 0 })(present)
    const first = present()
    const server = focusOf(given, first)
    const random = new Random(given.side)
    const draw = drawIn({ ...given, partition: "focus", aim: 0, slowDisks: 0, frequencies: { ...calm, Elapse: 5 } })(first)
    for (let left = random.between(1, absenceStepsMax * first.servers.length ** 2); left > 0; left--) {
      const event = draw(random.fraction(), present())
      if (event !== undefined) yield event
      if (event?._tag === "Elapse" && random.chance(0.3)) yield { _tag: "Timeout", server }
    }
    if (random.chance(0.7)) for (const { id: from } of first.servers) yield { _tag: "Break", server, from }
  }

/** The limit of steps in `race`, for each link. */
const raceStepsMax = 3

/** Two servers time out together, and the others often lose power right after a write. Independent faults rarely hit the voters of a close election. */
const race = (given: Conditions): Script<World, Event> =>
  function* (present) {
    const first = present()
    const { length } = first.servers
    const draw = drawIn({ ...given, partition: "none", frequencies: calm })(first)
    const random = new Random(given.side)
    const rivals = [given.side, given.side + 1].map((number) => 1 + (number % length))
    for (const server of rivals) yield { _tag: "Timeout", server }
    for (let left = raceStepsMax * length ** 2; left > 0; left--) {
      const event = draw(random.fraction(), present())
      if (event !== undefined) yield event
      const server = writerIn(present())
      if (server !== undefined && !rivals.includes(server) && random.chance(0.7)) yield { _tag: "Reboot", server, seed: random.bits() }
    }
  }

/** A server loses power during a snapshot, after this number of its flushes. */
const brokenSnapshot = ([seed, flushes]: readonly [number, number]): Script<World, Event> =>
  function* (present) {
    const server = 1 + (seed % present().servers.length)
    yield { _tag: "Compact", server, hasSlowDisk: true }
    for (let left = flushes; left > 0; left--) yield { _tag: "Flush", server, hasSlowDisk: true }
    yield { _tag: "Reboot", server, seed }
  }

/** Cuts off the leader amid other faults, sometimes with a follower. */
const deposal = (given: Conditions): Script<World, Event> =>
  function* (present) {
    if (leaderIn(present()) === undefined) yield* calmUntilCommit({ ...given, partition: "none", aim: 0 })(present)
    const leader = leaderIn(present())
    const random = new Random(given.side)
    const followers = present().servers.length > 3 && random.chance(0.3) ? [focusOf(given, present())] : []
    if (leader !== undefined) yield* depose(present, given, { leader, followers, isUnnoticed: random.chance(0.3) })
  }

/**
 * The fault that stays when the others end: the leader is down, or a link or disk is bad. Random faults rarely end like this, although it is the
 * ordinary failover. The running servers may also time out together, which splits their votes.
 */
const lastFault = fc
  .record({
    fault: among("none", "none", "leader", "leader", "link or disk"),
    isServing: among(false, true),
    isSplit: among(false, true),
    given: conditions,
  })
  .map(
    ({ fault, isServing, isSplit, given }): Script<World, Event> =>
      function* (present) {
        const { servers } = present()
        const random = new Random(given.side)
        const any = (): ServerId => random.between(1, servers.length)
        if (fault !== "none" && isServing) {
          for (const { id } of servers) yield { _tag: "Start", server: id }
          yield* calmUntilCommit({ ...given, partition: "none", aim: 0 })(present)
        }
        const server = leaderIn(present()) ?? any()
        if (fault === "leader") yield { _tag: "PowerLoss", server, seed: random.bits() }
        if (fault === "link or disk") {
          const victim = random.chance(0.7) ? server : any()
          yield occursIn(present(), "FailDisk") ? { _tag: "FailDisk", server: victim } : { _tag: "Cut", server: victim, from: any() }
        }
        if (isSplit) for (const { id } of servers) yield { _tag: "Timeout", server: id }
      },
  )

const parts = fc.oneof(
  { weight: 3, arbitrary: stretchesOf<World, Event, Constants>(conditions.map(drawIn), 100) },
  { weight: 2, arbitrary: conditions.map(calmUntilCommit) },
  { weight: 1, arbitrary: conditions.map(race) },
  { weight: 1, arbitrary: conditions.map(deposal) },
  { weight: 1, arbitrary: conditions.map(absence) },
  { weight: 1, arbitrary: fc.tuple(bits, among(0, 0, 1, 2)).map(brokenSnapshot) },
)

/** A prime above the number of combinations. Neighbours in their list are similar, so a short campaign gains more from long strides. */
const stride = 7919

/** Successive numbers go through all combinations of the ensemble, and then begin again. */
const failoverAt =
  (number: number, given: Conditions): Script<World, Event> =>
  (present) => {
    const all = combinationsOf(present().servers.length, present().part.declared)
    return all.length === 0 ? [] : failover(all[(number * stride) % all.length]!, given)(present)
  }

/** A phase with random faults. */
const randomPhase = fc
  .tuple(fc.array(parts, { minLength: 1, maxLength: 14, size: "max" }), lastFault)
  .map(([faults, last]) => [...faults, last])

/**
 * The run with this number. Every second run begins with the next failover of its size, from empty disks, and with a phase without faults.
 * Without `servers`, a third of the runs have five servers, and the others three.
 */
export const logScenarios = (servers: number | undefined, progressMs: number, run: number) => {
  const turn = run % 2 === 0 ? run / 2 : undefined
  const sizes = servers !== undefined ? [servers] : turn === undefined ? [3, 3, 3, 3, 3, 5] : [turn % 2 === 0 ? 3 : 5]
  return scenariosOf<World, Event, Constants>(
    fc.record({ servers: among(...sizes), variant: bits, progressMs: fc.constant(progressMs) }),
    fc
      .tuple(conditions, randomPhase)
      .map(([given, faults]) =>
        turn === undefined ? [faults] : [[failoverAt(servers === undefined ? Math.floor(turn / 2) : turn, given)], faults],
      ),
  )
}
