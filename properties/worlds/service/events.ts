/** The events that are possible in a world, and their effects. */
import { violation } from "../../engine/violation.ts"
import { zxidText } from "../../engine/report/zxid-text.ts"
import { call } from "./calls.ts"
import * as Clients from "./clients.ts"
import type { Histories } from "./histories.ts"
import type { Packet } from "./messages.ts"
import type { Action, Choice, Pace, Part, Scenario } from "./script.ts"
import { copyOf, type Draft, emptyWorld, memberOf, type World } from "./world.ts"
import * as Zab from "./zab.ts"

export type Event =
  | { readonly _tag: "Script"; readonly script: number; readonly actions: readonly Action[] }
  | { readonly _tag: "Flush"; readonly server: number }
  | { readonly _tag: "ReceiveAtLeader" | "ReceiveAtLearner"; readonly link: number }
  /** All parts become prompt, and all servers follow one leader. This comes last. */
  | { readonly _tag: "Heal" }

const disks = [0, 1, 2, 3, 4].map((id): Part => `disk ${id}`)
const directions = disks.map((_, from) => disks.map((__, to): Part => `${from}>${to}`))

const paceOf = ({ slow, stalled }: World, part: Part): Pace =>
  slow.includes(part) ? "slow" : stalled.includes(part) ? "stalled" : "prompt"

/** The events of disks and links with this pace. Disks come first, because notices need a flush before the commit. */
const work = (world: World, pace: Pace): readonly Event[] => {
  const events: Event[] = []
  for (const { id, log, flushed } of world.members)
    if (flushed < log.length && paceOf(world, disks[id]!) === pace) events.push({ _tag: "Flush", server: id })
  for (let link = 0; link < world.links.length; link++) {
    const { leader, learner, toLeader, toLearner } = world.links[link]!
    if (toLearner.length > 0 && paceOf(world, directions[leader]![learner]!) === pace) events.push({ _tag: "ReceiveAtLearner", link })
    if (toLeader.length === 0) continue
    const isOutdated = Zab.isOutdated(memberOf(world, leader), toLeader[0]!)
    if ((isOutdated ? "prompt" : paceOf(world, directions[learner]![leader]!)) === pace) events.push({ _tag: "ReceiveAtLeader", link })
  }
  return events
}

const awaitsSession = (world: World, action: Action | undefined): boolean => {
  if (action?._tag !== "Send" && action?._tag !== "Disconnect") return false
  const { acceptedAt, ending } = Clients.connectionNamed(world, action.connection)?.observed ?? {}
  return acceptedAt === undefined && ending === undefined
}

export const eventsIn = (world: World, { scripts }: Scenario): readonly Event[] => {
  if (world.isHealed) return []
  const scripted = scripts.flatMap((steps, script) =>
    (steps[world.positions[script]!] ?? []).flatMap((actions): Event[] =>
      awaitsSession(world, actions[0]) ? [] : [{ _tag: "Script", script, actions }],
    ),
  )
  const events = [...scripted, ...work(world, "slow")]
  return events.length > 0 ? events : [{ _tag: "Heal" }]
}

/** Lets the servers read their sockets, and the prompt parts work. */
const settle = (draft: Draft): void => {
  const { world } = draft
  for (let left = 1000; draft.violation === undefined; left--) {
    if (left === 0) draft.violation = violation("RequestsAreAnswered", "The servers exchange packets without end.")
    const connection = world.connections.find(({ isPaused, unread }) => !isPaused && unread.length > 0)
    const server = connection && memberOf(world, connection.server)
    const [event] = server === undefined ? work(world, "prompt") : []
    if (server !== undefined) call(draft, server, Clients.read(connection!, server))
    else if (event !== undefined) perform(draft, event)
    else return
  }
}

const act = (draft: Draft, action: Action): void => {
  const { world } = draft
  switch (action._tag) {
    case "Connect":
      return call(draft, memberOf(world, action.server), Clients.connect(draft, action.connection, action.server, action.timeoutMs))
    case "Send":
      if (!awaitsSession(world, action)) Clients.send(draft, Clients.connectionNamed(world, action.connection)!, action.request)
      return
    case "Disconnect": {
      const connection = Clients.connectionNamed(world, action.connection)!
      if (connection.observed.ending !== undefined) return
      Clients.close(draft, connection, "client")
      return call(draft, memberOf(world, connection.server), action)
    }
    case "EndRole":
      return Zab.endRole(draft, memberOf(world, action.server))
    case "Rejoin":
    case "GetSnapshot":
      return Zab.rejoin(draft, memberOf(world, action.server), action._tag === "GetSnapshot")
    case "Restart":
      // The wall clock at the start tells the processes of a server apart.
      world.nowMs += 1
      return Zab.restart(draft, memberOf(world, action.server))
    case "Review":
      Clients.stopOverdueWaits(draft, memberOf(world, action.server))
      return call(draft, memberOf(world, action.server), { _tag: "Review" })
    case "Tick":
    case "Turn":
      return call(draft, memberOf(world, action.server), { _tag: action._tag })
    case "Ping":
      return Zab.pingLearners(draft, memberOf(world, action.server))
    case "Elect":
      return Zab.elect(draft, action.quorum)
    case "FailElection":
      return Zab.failElection(draft, action.quorum)
    case "SetPace":
      for (const pace of ["slow", "stalled"] as const)
        world[pace] = [
          ...world[pace].filter((part) => !action.parts.includes(part)),
          ...(action.pace === pace ? action.parts : []),
        ].toSorted()
      return
    case "PassTime":
      world.nowMs += action.ms
  }
}

const actionText = (action: Action): string => {
  const { _tag, ...fields } = action
  if (_tag === "Send")
    return `${action.connection} sends ${action.request._tag}${"path" in action.request ? ` ${action.request.path}` : ""}`
  return `${_tag}(${Object.values(fields).flat().join(", ")})`
}

/** The requests in a row arrive together. */
const play = (draft: Draft, actions: readonly Action[]): void => {
  for (const [at, action] of actions.entries()) {
    draft.note?.(actionText(action))
    act(draft, action)
    if (action._tag !== "Send" || actions[at + 1]?._tag !== "Send") settle(draft)
  }
}

const playFirst = (draft: Draft, choices: readonly Choice[]): void => {
  for (const [actions = []] of choices) play(draft, actions)
}

const heal = (draft: Draft): void => {
  const { world, scenario } = draft
  const staying = scenario.sentAway?.find((name) => Clients.connectionNamed(world, name)?.observed.ending === undefined)
  if (staying !== undefined) draft.violation = violation("ClientsMoveInTime", `The connection ${staying} stays on a server in trouble.`)
  Object.assign(world, { slow: [], stalled: [], isHealed: true })
  settle(draft)
  if (memberOf(world, world.leader).leader === 0 || memberOf(world, world.leader).epoch < world.epoch)
    play(draft, [{ _tag: "Elect", quorum: [2, 3] }])
  for (const { id, leader, epoch } of world.members) if (leader === 0 || epoch < world.epoch) play(draft, [{ _tag: "Rejoin", server: id }])
  // The timers renew the leases.
  for (const server of new Set(world.connections.map((connection) => connection.server))) play(draft, [{ _tag: "Review", server }])
  playFirst(draft, scenario.ending ?? [])
}

const perform = (draft: Draft, event: Event): void => {
  const { world } = draft
  switch (event._tag) {
    case "Script":
      world.positions = world.positions.with(event.script, world.positions[event.script]! + 1)
      return play(draft, event.actions)
    case "Flush":
      return Zab.flush(draft, memberOf(world, event.server))
    case "ReceiveAtLeader":
      return Zab.receiveAtLeader(draft, world.links[event.link]!)
    case "ReceiveAtLearner":
      return Zab.receiveAtLearner(draft, world.links[event.link]!)
    case "Heal":
      return heal(draft)
  }
}

/** Changes the world of a draft by an event, and by all that follows at once. */
const take = (draft: Draft, event: Event): void => {
  perform(draft, event)
  settle(draft)
}

/** Starts the servers of an empty world, and plays the setup. */
const begin = (draft: Draft): void => {
  const { members } = draft.world
  for (const member of members) Zab.restart(draft, member)
  play(draft, [{ _tag: "Elect", quorum: [1, 2] }, ...members.slice(2).map(({ id }) => ({ _tag: "Rejoin", server: id }) as const)])
  playFirst(draft, draft.scenario.setup)
}

/** The world after a step. A violation ends its run, also if it is not checked. */
export type Reached = Pick<Draft, "world" | "violation">

/** Returns a function that takes a step in a scenario. Without a world, it plays the setup. */
export const stepperOf =
  (scenario: Scenario, histories: Histories, count: Draft["count"], note?: Draft["note"]) =>
  (from?: World, event?: Event): Reached => {
    const world = from === undefined ? emptyWorld(scenario) : copyOf(from)
    const draft: Draft = { world, scenario, histories, count, note, violation: undefined }
    if (event === undefined) begin(draft)
    else take(draft, event)
    return draft
  }

const packetText = (packet: Packet): string => {
  if ("txn" in packet) return `${packet._tag} ${zxidText(packet.txn.zxid)}`
  if ("zxid" in packet) return `${packet._tag} ${zxidText(packet.zxid)}`
  return "purpose" in packet ? `${packet._tag} (${packet.purpose})` : packet._tag
}

/** The name of an event, the server that takes it, and the packet that it receives. */
export const describe = (world: World, event: Event): { readonly action: string; readonly server?: number; readonly text?: string } => {
  if (event._tag === "Heal") return { action: "Heal" }
  if (event._tag === "Flush") return { action: "Flush", server: event.server }
  if (event._tag === "Script") {
    const action = event.actions[0]!
    const server = "server" in action ? action.server : "connection" in action && Clients.connectionNamed(world, action.connection)!.server
    return { action: action._tag, ...(server !== false && { server }) }
  }
  const { leader, learner, toLeader, toLearner } = world.links[event.link]!
  const [from, server, [packet]] = event._tag === "ReceiveAtLeader" ? [learner, leader, toLeader] : [leader, learner, toLearner]
  return { action: "Receive", server, text: `${packetText(packet!)} from ${from}` }
}
