/** Converts states and steps of module Election to the format of traces. */
import { format } from "../../src/base/zxid.ts"
import type { PlainData, PlainState } from "../../packages/tla/src/index.ts"
import type { TracedNotification, TracedServer, TracedTable } from "../../src/protocol/trace/event.ts"
import type { Renaming } from "./counters.ts"
import type { Explainer } from "./diagnosis.ts"

export const textOf = (value: PlainData | undefined): string => (typeof value === "string" ? value : "")

/** A record of the specification. */
export type Fields = { readonly [key: string]: PlainData }

/** The value of a function of the specification at `key`. A function with the domain 1..n is a list. */
export const at = (value: PlainData | undefined, key: number): PlainData | undefined => {
  if (Array.isArray(value)) return (value as readonly PlainData[])[key - 1]
  const pairs = typeof value === "object" && "#fn" in value ? (value["#fn"] as readonly (readonly [PlainData, PlainData])[]) : []
  return pairs.find(([name]) => name === key)?.[1]
}

/** The undelivered messages from one server to another, in the specification's variable with all connections. */
export const messagesOf = (connections: PlainData | undefined, from: number, to: number): readonly PlainData[] => {
  const messages = at(at(connections, from), to)
  return Array.isArray(messages) ? (messages as readonly PlainData[]) : []
}

export const electionExplainer = (servers: readonly number[], renamed: Renaming): Explainer => {
  const zxidOf = (value: PlainData | undefined): string => format(renamed.zxid(Number(value)))
  const notificationOf = (value: PlainData): TracedNotification => {
    const { state, leader, zxid, epoch, round } = value as Fields
    return { state: textOf(state), leader: Number(leader), zxid: zxidOf(zxid), electionEpoch: Number(round), peerEpoch: Number(epoch) }
  }
  const tableOf = (value: PlainData | undefined): TracedTable => {
    const heard = servers.flatMap((id) => {
      const entry = at(value, id)
      return entry === undefined || (entry as Fields)["state"] === "UNHEARD" ? [] : [[id, notificationOf(entry)] as const]
    })
    return Object.fromEntries(heard)
  }
  const serverIn = (state: PlainState, id: number): TracedServer => {
    const of = (name: string): PlainData | undefined => at(state[name], id)
    const { leader, zxid, epoch } = of("vote") as Fields
    return {
      state: textOf(of("state")),
      clock: Number(of("clock")),
      vote: { leader: Number(leader), zxid: zxidOf(zxid), peerEpoch: Number(epoch) },
      waiting: of("waiting") === true,
      received: tableOf(of("received")),
      outside: tableOf(of("outside")),
      synced: Number(of("synced")),
      currentEpoch: Number(of("epoch")),
      lastZxid: zxidOf(of("zxid")),
      processed: zxidOf(of("processed")),
    }
  }
  const messagesIn: Explainer["messagesIn"] = (state, from, to) => messagesOf(state["wire"], from, to).map(notificationOf)

  const taken: Explainer["taken"] = ({ action, parameters }, before, after) => {
    // The parameters are a sender `s` and a receiver `d`, or a follower `f` and its leader `l`.
    const { s, d, f, l } = Object.fromEntries(parameters.map(({ name, value }) => [name, Number(value)]))
    if (action === "Cut" || action === "Heal") return { server: s ?? 0, other: d ?? null, fields: {} }
    const server = d ?? f ?? l ?? s ?? 0
    const other = (d === undefined ? (f === undefined ? undefined : l) : s) ?? null
    if (action === "Crash" || action === "Lose") return { server, other, fields: { from: other ?? undefined } }
    const memory = serverIn(after, server)
    if (action === "Establish" || action === "Join")
      return { server, other, fields: { from: undefined, sent: undefined, after: memory, ...(other === null ? {} : { leader: other }) } }
    const sent = servers.flatMap((id) => {
      const [old, now] = [messagesIn(before, server, id), messagesIn(after, server, id)]
      return now.length > 0 && JSON.stringify(old) !== JSON.stringify(now) ? [[id, now.at(-1)] as const] : []
    })
    const [notification] = other === null ? [] : messagesIn(before, other, server)
    const from = notification === undefined ? undefined : other
    return { server, other, fields: { from, notification, sent: Object.fromEntries(sent), after: memory } }
  }
  return { module: "ElectionMutants", config: "election", serverIn, messagesIn, taken }
}
