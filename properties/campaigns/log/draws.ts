/** The random events of a replicated log. A partition is no event: it only keeps messages from being chosen. */
import * as fc from "fast-check"
import type { ServerId } from "../../../src/base/ensemble.ts"
import { Random } from "../../../src/base/random.ts"
import { among, bits, choiceLimit, type Draw, frequenciesOf, weighted } from "../../engine/walk/scenarios.ts"
import { nextFlush, unflushed } from "../../worlds/log/disk.ts"
import { declarations, type Event, isDeclared, nameOf, type Packet, type Server, takesInputs, type World } from "../../worlds/log/world.ts"

type Tag = Event["_tag"]

/** The relative frequencies of the events of one server. */
const usual: Readonly<Record<Tag, number>> = {
  Receive: 20,
  Duplicate: 0.3,
  Lose: 0.5,
  Break: 0.05,
  Cut: 0,
  Heal: 0,
  Propose: 0.1,
  Compact: 0.6,
  Flush: 4,
  Timeout: 0.5,
  Elapse: 1,
  PowerLoss: 0.02,
  Reboot: 0.1,
  Start: 1,
  Read: 0.15,
  Transfer: 0.02,
  Reconfigure: 0.04,
  FailDisk: 0.05,
  RepairDisk: 1,
  LoseDisk: 0.03,
  Failover: 0,
}

export const tags = Object.keys(usual) as readonly Tag[]

const factors: Readonly<Record<string, fc.Arbitrary<number>>> = {
  Receive: fc.constant(1),
  Timeout: among(0.1, 1, 1, 3, 20),
  Elapse: among(0, 0, 1, 1),
  Reboot: among(0, 0.3, 1, 3, 10),
}

/** The relative frequencies of events at a server that has just changed. Usually, the next message would almost always come first. */
const aimed = {
  ...usual,
  Receive: 1,
  Duplicate: 0.3,
  Lose: 0.3,
  Break: 0.3,
  Propose: 2,
  Compact: 1,
  Flush: 1,
  Timeout: 1,
  Elapse: 0,
  PowerLoss: 0.2,
  Reboot: 0.8,
  Read: 2,
  Transfer: 0.7,
  Reconfigure: 1,
  FailDisk: 0.3,
  LoseDisk: 0.1,
}

/** The conditions of one stretch. `aim` is the probability that the event after a change has the frequencies `afterChange`. `side` and `slowDisks` are sets of servers, as bits. */
export const conditions = fc.record({
  frequencies: frequenciesOf(usual, (tag) => factors[tag]),
  partition: among("none", "none", "none", "leader", "leader", "focus", "sides", "one way", "links"),
  side: bits,
  slowDisks: fc.oneof(fc.constant(0), bits),
  reordering: among(0, 0.1, 0.7),
  aim: among<number>(0, 0.1, 0.3, 0.8),
  afterChange: frequenciesOf(aimed, () => among(0, 1, 1, 4)),
})

export type Conditions = typeof conditions extends fc.Arbitrary<infer Value> ? Value : never

const has = (set: number, member: number): boolean => ((set >> (member % 31)) & 1) === 1

export const leaderIn = ({ leaders }: World): ServerId | undefined => leaders.at(-1)?.leader

/** The server that most commands of a stretch name. */
export const focusOf = ({ side }: Conditions, { servers }: World): ServerId => 1 + (side % servers.length)

const isCut = ({ partition, side }: Conditions, isolated: ServerId | undefined, { from, to }: Packet): boolean => {
  switch (partition) {
    case "none":
      return false
    case "leader":
    case "focus":
      return (from === isolated) !== (to === isolated)
    case "sides":
      return has(side, from) !== has(side, to)
    case "one way":
      return has(side, from) && !has(side, to)
    case "links":
      return from !== to && has(side, from * to + from + to)
  }
}

/** The server that has written to a file in the last event. */
export const writerIn = ({ effects }: World): ServerId | undefined =>
  effects.find((effect) => "output" in effect && "data" in effect.output)?.server

/** The factor for the frequency of an event; 0 if it is impossible. */
const factorOf = (world: World, server: Server, tag: Tag, hasPackets: boolean): number => {
  const { id, process, disk, failure } = server
  if (process === undefined) return Number(tag === "Start" && failure === undefined)
  const ready = Number(takesInputs(server))
  switch (tag) {
    case "Receive":
      return hasPackets ? ready : 0
    case "Duplicate":
    case "Lose":
      return hasPackets && !world.part.declared.needsOrderedLinks ? ready : 0
    case "Read":
      // A deposed leader is the likeliest server to reply with stale values.
      return ready * (process.epoch === undefined ? 3 : 30)
    case "FailDisk":
      return world.badDisk === undefined ? ready : 0
    case "RepairDisk":
      return world.badDisk === id ? ready : 0
    case "LoseDisk":
      return Number(world.lostDisk === undefined && world.committed.length > 0)
    case "Propose":
    case "Transfer":
    case "Reconfigure":
      return ready * (process.epoch === undefined ? 1 : world.leaders.at(-1)?.leader === id ? 30 : 5)
    case "Compact":
      return process.delivered.length > 0 ? ready : 0
    case "Flush":
      return Number(nextFlush(disk) !== undefined)
    case "Timeout":
    case "Elapse":
      return process.timers.length > 0 ? ready : 0
    case "Break":
      return 1
    case "PowerLoss":
    case "Reboot":
      // Most faults of storage show only if the power fails during a write, or right after it.
      return writerIn(world) === id || unflushed(disk).length > 0 ? 10 : 1
    case "Start":
    case "Cut":
    case "Heal":
    case "Failover":
      return 0
  }
}

/** Each optional event occurs in half of the runs, so that it does not crowd out the others. */
export const occursIn = (world: World, tag: Tag): boolean =>
  isDeclared(world, tag) &&
  (declarations[tag] === undefined || tag === "RepairDisk" || has(new Random(world.constants.variant).bits(), tags.indexOf(tag)))

/** Adds or removes the named server, and sometimes others. At least two remain. */
const otherVoters = ({ servers, part, wanted }: World, { voters }: Server, named: ServerId, random: Random): readonly ServerId[] => {
  const all = part.declared.stopsRemovedServers ? wanted : servers.map(({ id }) => id)
  const changed = (1 << named) | (random.chance(0.3) ? random.bits() : 0)
  const others = all.filter((id) => voters.includes(id) !== has(changed, id))
  return others.length < 2 ? all : others
}

export const drawIn =
  (given: Conditions) =>
  (first: World): Draw<World, Event> => {
    const focus = focusOf(given, first)
    const isolated = given.partition === "focus" ? focus : leaderIn(first)
    const occurring = tags.filter((tag) => occursIn(first, tag))
    const candidates = first.servers.flatMap((_, at) => occurring.map((tag) => ({ at, tag })))
    return (choice, world) => {
      const arriving = world.servers.map(({ id }) => world.packets.filter((packet) => packet.to === id && !isCut(given, isolated, packet)))
      const random = new Random(Math.floor(choice * choiceLimit))
      const factor = (at: number, tag: Tag): number => factorOf(world, world.servers[at]!, tag, arriving[at]!.length > 0)
      const target = world.changed !== undefined && random.chance(given.aim) ? world.changed - 1 : undefined
      const chosen = weighted(choice, candidates, ({ at, tag }) =>
        target === undefined
          ? given.frequencies[tag] * factor(at, tag)
          : at === target
            ? given.afterChange[tag] * Math.sign(factor(at, tag))
            : 0,
      )
      if (chosen === undefined) return undefined
      const any = <T>(list: readonly T[]): T => list[Math.floor(random.fraction() * list.length)]!
      const named = (): ServerId => (random.chance(0.7) ? focus : any(world.servers).id)
      const { at, tag: _tag } = chosen
      const server = at + 1
      const disk = has(given.slowDisks, server) && ({ hasSlowDisk: true } as const)
      switch (_tag) {
        case "Receive":
        case "Duplicate":
        case "Lose": {
          const some = any(arriving[at]!)
          const overtakes = !world.part.declared.needsOrderedLinks && some.from !== server && random.chance(given.reordering)
          return { _tag, ...nameOf(world, overtakes ? some : arriving[at]!.find(({ from }) => from === some.from)!), ...disk }
        }
        case "Break":
        case "Cut":
        case "Heal":
          return { _tag, server, from: any(world.servers).id }
        case "PowerLoss":
        case "Reboot":
          return { _tag, server, seed: random.chance(0.3) ? 0 : random.bits(), ...disk }
        case "Transfer":
          return { _tag, server, leader: named(), ...disk }
        case "Reconfigure":
          return { _tag, server, voters: otherVoters(world, world.servers[at]!, named(), random), ...disk }
        case "Elapse":
          return { _tag, ms: 10_000, ...disk }
        case "Failover":
          return undefined
        default:
          return { _tag, server, ...disk }
      }
    }
  }

export const calm = {
  ...usual,
  Receive: 200,
  Flush: 200,
  Duplicate: 0,
  Lose: 0,
  Break: 0,
  Timeout: 0,
  PowerLoss: 0,
  Reboot: 0,
  FailDisk: 0,
  LoseDisk: 0,
}
