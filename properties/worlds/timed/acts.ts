/** The parts of schedules with a clock: faults, commands of operators, the load of clients, and the way back to a working ensemble. */
import type { Member } from "../../../src/base/ensemble.ts"
import { Random } from "../../../src/base/random.ts"
import { pick } from "../../engine/ensembles.ts"
import { hasIntactQuorum, losses } from "../machine/loss.ts"
import { readerOf } from "../machine/running.ts"
import { restMs } from "./course.ts"
import type { Event, Run } from "./events.ts"
import { progressMs } from "./checks/failover.ts"
import { isComplete, isForeign, isSettled, membersOf, workingLeader } from "./predicates.ts"
import { type Position, positionsOf, processAt, serverAt, type World } from "./world.ts"

/** The state, and the random choices of one move. */
export type Scene = { readonly present: () => World; readonly random: Random }

export const everybody = ({ present }: Scene): readonly Position[] => positionsOf(present().stage)
export const othersThan = (scene: Scene, at: Position): readonly Position[] => everybody(scene).filter((other) => other !== at)
export const anyOther = (scene: Scene, at: Position): Position => pick(scene.random, othersThan(scene, at)) ?? at

export const both = (one: Position, other: Position): readonly (readonly [Position, Position])[] => [
  [one, other],
  [other, one],
]

export const pairsOf = (scene: Scene): readonly (readonly [Position, Position])[] =>
  everybody(scene).flatMap((one) => everybody(scene).flatMap((other) => (one < other ? [[one, other] as const] : [])))

const of =
  (_tag: "Crash" | "Stop" | "Pause" | "Hang") =>
  (_: Scene, server: Position): readonly Event[] => [{ _tag, server, other: 0 }]

export const block = (links: readonly (readonly [Position, Position])[]): readonly Event[] =>
  links.length === 0 ? [] : [{ _tag: "Block", links }]

export const starts = (scene: Scene): readonly Event[] => everybody(scene).map((server) => ({ _tag: "Start", server, other: 0 }))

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
export const acts = {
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
  handover: (scene, server) => {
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

export type Act = keyof typeof acts

const leadersOf = (scene: Scene): readonly Position[] => everybody(scene).filter((at) => serverAt(scene.present(), at).serving === "leader")

export function* run({ random }: Scene, about: Omit<Run, "_tag" | "seed">): Generator<Event> {
  yield { _tag: "Run", ...about, seed: random.between(0, 9999) }
}

/** Clients write at each server that believes to lead, and need its confirmation. */
export function* load(scene: Scene, writes: number): Generator<Event> {
  for (const server of writes === 0 ? [] : leadersOf(scene)) {
    for (let left = writes; left > 0; left--) yield { _tag: "Write", server, other: 0 }
    yield { _tag: "Confirm", server, other: 0 }
  }
}

/** The `actor` is the server that has taken the last step. */
export type Victim = "leader" | "actor" | "any"

export const victimOf = (scene: Scene, kind: Victim): Position => {
  const world = scene.present()
  const last = world.through?.at(-1)?.event
  const actor = last !== undefined && "server" in last ? last.server : undefined
  const leads = (at: Position): boolean => serverAt(world, at).peer?.zab.role === "LEADING"
  const leader = workingLeader(world) ?? everybody(scene).find(leads)
  return (kind === "leader" ? leader : kind === "actor" ? actor : undefined) ?? pick(scene.random, everybody(scene))
}

/** Ends all faults. The operator replaces foreign volumes, and lets the ensemble continue if it asks for that. */
export function* recovery(scene: Scene): Generator<Event> {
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

export function* rest(scene: Scene): Generator<Event> {
  yield* recovery(scene)
  if (!isComplete(scene.present())) yield* run(scene, { ms: 8000, until: "complete" })
  yield* run(scene, { ms: restMs + scene.random.between(250, 450) })
}

/** The end of each run: all servers serve, and commit a write. */
export function* ending(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* recovery(scene)
  yield* load(scene, 1)
  yield* run(scene, { ms: 10 })
}
