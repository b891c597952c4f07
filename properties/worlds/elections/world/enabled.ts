/** The possible events in a state: the guards of the specification's actions. */
import { acceptable, lostLeader, lostQuorum, mayEstablish, mayJoin } from "./terms.ts"
import { isCut, isUp, pairBit, type Position, wireOf, type World } from "./world.ts"
import { type Event, applyEvent } from "./step.ts"

const waits = (world: World, position: Position): boolean => world.servers[position]?.peer?.election.waiting === true

const awaitsTimer = ({ servers }: World, position: Position): boolean =>
  servers[position]?.hasTimer === true && servers[position].peer?.election.state === "LOOKING"

const drained = (world: World, to: Position): boolean => {
  for (let from = 0; from < world.stage.count; from++) if (wireOf(world, from, to).length > 0 && !isCut(world, from, to)) return false
  return true
}

/** True if there are no undelivered messages, and no server waits for a better vote. (Spec: Quiet.) */
const quiet = (world: World): boolean => world.servers.every((_, position) => drained(world, position) && !waits(world, position))

/** True if the oldest message of a link can be received. (Spec: Arrived, and Polls for a mutant that receives nothing while it waits for a better vote.) */
const mayDeliver = (world: World, from: Position, to: Position): boolean =>
  wireOf(world, from, to).length > 0 && isUp(world, to) && !isCut(world, from, to) && (world.stage.rules.polls || !waits(world, to))

const roundsLeft = (world: World, position: Position): boolean => {
  const { rules, maxRound } = world.stage
  return rules.election.nextRound(world.servers[position]?.peer?.election.clock ?? 0) <= maxRound
}

/** The action that can end the role of a server, if its timer fires. (Spec: LeaveLeader, LeaveOffice.) */
export const mayLeave = (world: World, position: Position): "LeaveLeader" | "LeaveOffice" | undefined => {
  if (!roundsLeft(world, position)) return undefined
  if (lostLeader(world, position)) return "LeaveLeader"
  return lostQuorum(world, position) ? "LeaveOffice" : undefined
}

const subsets = (bits: number): readonly number[] => {
  const found: number[] = []
  for (let subset = bits; ; subset = (subset - 1) & bits) {
    found.push(subset)
    if (subset === 0) return found
  }
}

const faultsIn = (world: World, events: Event[]): void => {
  const { stage, faults } = world
  const { budget, count } = stage
  for (let a = 0; a < count; a++) {
    if (isUp(world, a) && faults.crash < budget.crash) events.push({ _tag: "Crash", server: a })
    for (let b = 0; b < count; b++) {
      if (faults.loss < budget.loss && wireOf(world, a, b).length > 0) events.push({ _tag: "Lose", from: a, to: b })
      if (a >= b) continue
      if ((world.cut & pairBit(a, b)) !== 0) events.push({ _tag: "Heal", a, b })
      else if (faults.cut < budget.cut) events.push({ _tag: "Cut", a, b })
    }
  }
}

const rolesIn = (world: World, position: Position, timerMayEnd: boolean, events: Event[]): void => {
  const peer = world.servers[position]?.peer
  if (peer === undefined) {
    events.push({ _tag: "Start", server: position })
    return
  }
  if (peer.election.state === "LOOKING") return
  if (peer.election.state === "LEADING" && peer.synced === 0) {
    for (const followers of subsets(acceptable(world, position)))
      if (mayEstablish(world, position, followers)) events.push({ _tag: "Establish", leader: position, followers })
  } else if (mayJoin(world, position)) events.push({ _tag: "Join", server: position })
  const leaving = timerMayEnd ? mayLeave(world, position) : undefined
  if (leaving !== undefined) events.push({ _tag: leaving, server: position, replaces: always(world) })
}

const everybody = -1

/** The receivers for whom a message always replaces an undelivered one. */
const always = (world: World): number => (world.stage.sendModes === "replace" ? everybody : 0)

/** They depend only on which links are empty or cut, which servers run, and which wait for a better vote. */
export const deliveries = (world: World): Event[] => {
  const events: Event[] = []
  const { count } = world.stage
  for (let to = 0; to < count; to++)
    for (let from = 0; from < count; from++)
      if (mayDeliver(world, from, to)) events.push({ _tag: "Deliver", from, to, replaces: always(world) })
  return events
}

/**
 * All other possible events. Of these events, only timers and losses depend on undelivered messages. `timely` restricts the timers: a
 * server can end its wait for a better vote only if no message is on its way to this server, and all other timers can fire only if `quiet`
 * returns true. Adds them to `events`.
 */
export const otherEvents = (world: World, events: Event[] = []): readonly Event[] => {
  const { count, timely } = world.stage
  const timerMayEnd = !timely || quiet(world)
  for (let server = 0; server < count; server++) {
    if (awaitsTimer(world, server)) {
      const mayEnd = waits(world, server) ? !timely || drained(world, server) : timerMayEnd
      if (mayEnd) events.push({ _tag: "TimerEnds", server, replaces: always(world) })
    }
    rolesIn(world, server, timerMayEnd, events)
  }
  faultsIn(world, events)
  return events
}

/** All possible events, in a fixed order. With `sendModes` "either", `variantsOf` adds those in which a message replaces another one. */
export const enabled = (world: World): readonly Event[] => otherEvents(world, deliveries(world))

/** The receivers, as bits, that have an undelivered message of `sender`, which a new one could replace. */
const undelivered = (world: World, sender: Position): number => {
  let bits = 0
  for (let to = 0; to < world.stage.count; to++)
    if (wireOf(world, sender, to).length > 0 && isUp(world, to) && !isCut(world, sender, to)) bits |= 1 << to
  return bits
}

/** All variants of an event: for each receiver with an undelivered message, the new one follows or replaces it. */
export const variantsOf = (world: World, event: Event): readonly Event[] => {
  if (world.stage.sendModes !== "either" || !("replaces" in event)) return [event]
  const sender = event._tag === "Deliver" ? event.to : event.server
  return subsets(undelivered(world, sender)).map((replaces) => ({ ...event, replaces }))
}

/** True if the specification allows an event in this state. */
const mayHappen = (world: World, event: Event): boolean => {
  switch (event._tag) {
    case "Deliver":
      return mayDeliver(world, event.from, event.to)
    case "TimerEnds":
      return awaitsTimer(world, event.server)
    case "LeaveLeader":
    case "LeaveOffice":
      return mayLeave(world, event.server) === event._tag
    case "Establish":
      return mayEstablish(world, event.leader, event.followers)
    case "Join":
      return mayJoin(world, event.server)
    case "Start":
    case "Crash":
      return isUp(world, event.server) === (event._tag === "Crash")
    case "Cut":
    case "Heal":
      return isCut(world, event.a, event.b) === (event._tag === "Heal")
    case "Lose":
      return wireOf(world, event.from, event.to).length > 0
  }
}

/** The state after an event; undefined if the event is impossible or changes nothing. */
export const take = (world: World, event: Event): World | undefined => {
  const { world: after } = mayHappen(world, event) ? applyEvent(world, event) : { world }
  return after === world ? undefined : after
}
