/** Names the servers and the values that violate a property which has no formula in the specification. */
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { briefText } from "../../engine/report/brief-text.ts"
import { readingsOf } from "../../engine/report/readings.ts"
import { ofServers, servesAtRest } from "../../worlds/machine/invariants.ts"
import { readerOf } from "../../worlds/machine/running.ts"
import { timersOf } from "../../worlds/machine/view.ts"
import { serverText } from "../../worlds/machine/words.ts"
import { serversOf } from "../../worlds/machine/abstraction.ts"
import { type Server, type World } from "../../worlds/machine/world.ts"
import { asZabWorld, zabWorldAfter } from "../../worlds/machine/zab-state.ts"
import { CoreRun, isRule } from "../../worlds/zab/checks/core.ts"

const idOf = ({ stage }: World, at: number): number | undefined => stage.ensemble.members[at]?.id

/** The names of the timers that are set. */
const ofSingleServer = (holds: (server: Server) => boolean, world: World): readonly string[] =>
  serversOf(world).flatMap((server, at) => {
    if (holds(server)) return []
    const name = `server ${idOf(world, at)}`
    const readings = readingsOf((watch) => holds(watch(server)), new Map([[server, name]]))
    return `Violated by ${name}, with ${readings.map(({ text }) => text).join(", ")}`
  })

/** The servers that do not serve with the leader, and what could still wake them. */
const ofRest = (world: World): readonly string[] => {
  const waiting = serversOf(world).flatMap((server, at) => {
    if (servesAtRest(readerOf(world.parts), world.stage, (one) => one === at)) return []
    const work = `timers=${briefText(timersOf(server))}, diskQueue=${briefText(server.todo)}`
    return `  server ${idOf(world, at)}: ${serverText(server)}; ${work}`
  })
  return waiting.length === 0 ? [] : ["These servers do not serve with a leader:", ...waiting]
}

/** The server that breaks a rule of the proof, and the facts from before its step by which the rule decides. */
const ofRule = (worlds: readonly World[]): readonly string[] => {
  const [before, after] = [worlds.at(-2), worlds.at(-1)]
  if (before === undefined || after === undefined) return []
  let zab = asZabWorld(worlds[0]!)
  const core = new CoreRun(zab)
  for (let at = 1; at < worlds.length - 1; at++) core.broken((zab = zabWorldAfter(worlds[at - 1]!, zab, worlds[at]!)))
  const next = zabWorldAfter(before, zab, after)
  const at = next.servers.findIndex(
    (one, position) => one !== zab.servers[position] && core.brokenBy(position, zab.servers[position]!, one),
  )
  if (at === -1) return []
  const [was, is] = [serversOf(before)[at]!, serversOf(after)[at]!]
  const upTo = (log: readonly Txn[], length: number): string => (length <= 0 ? "nothing" : briefText(log[length - 1]))
  const byServer = (log: readonly Txn[], lengths: readonly number[]): string =>
    lengths.flatMap((length, position) => (length < 0 ? [] : `${upTo(log, length)} (server ${idOf(after, position)})`)).join(", ") || "none"
  const epochs = [...core.epochs].filter(([number]) => [was.disk.current, is.disk.current, is.peer?.zab.epoch].includes(number))
  return [
    `Violated by server ${idOf(after, at)} in the last step:`,
    `  before: ${serverText(was)}`,
    `  after: ${serverText(is)}`,
    ...epochs.map(([number, { leader, log, acked, noticed, committed }]) => {
      const notices = noticed.some((length) => length >= 0) ? `; notices up to ${byServer(log, noticed)}` : ""
      const history = `leader ${idOf(after, leader ?? -1) ?? "none"}, history ${briefText(log)}, committed up to ${upTo(log, committed)}`
      return `  epoch ${number}: ${history}; flushed in this epoch: ${byServer(log, acked)}${notices}`
    }),
  ]
}

/** `worlds` has all states of a run that violates the property with its last step. */
export const violatorsIn = (property: string, worlds: readonly World[]): readonly string[] => {
  const last = worlds.at(-1)!
  if (Object.hasOwn(ofServers, property)) return ofSingleServer(ofServers[property as keyof typeof ofServers], last)
  if (property === "ServesAtRest") return ofRest(last)
  return isRule(property) ? ofRule(worlds) : []
}
