/** Converts states and steps of modules Synchronization and ServerView to the format of traces. */
import * as Zxid from "../../../src/base/zxid.ts"
import type { PlainData, PlainState } from "../../../packages/tla/src/index.ts"
import type { TracedZabServer } from "../../../src/protocol/trace/event.ts"
import type { Explainer } from "../diagnosis.ts"
import { leaderReceipts } from "./event.ts"
import { at, type Fields, messagesOf, textOf } from "../spec-event.ts"

/** Converts a number of the specification, which has the epoch and the counter of a zxid. */
type ZxidOf = (number: number) => Zxid.Zxid

const counterLimit = 16
const zxidIn: ZxidOf = (number) => ({ epoch: Math.floor(number / counterLimit), counter: number % counterLimit })
const zxidOf = (number: PlainData | undefined): string => Zxid.format(zxidIn(Number(number)))

const txnsIn = (history: PlainData | undefined): readonly Fields[] => (Array.isArray(history) ? (history as readonly Fields[]) : [])

const lastOf = (history: readonly Fields[]): PlainData => history.at(-1)?.["zxid"] ?? 0

const zxidsOf = (history: PlainData | undefined): readonly string[] => txnsIn(history).map(({ zxid }) => zxidOf(zxid))

/** The history that a server recovers from a snapshot and a log. (Spec: Recovered.) */
const recovered = (base: readonly Fields[], entries: readonly Fields[]): readonly Fields[] => [
  ...base,
  ...entries.filter(({ zxid }) => Number(zxid) > Number(lastOf(base))),
]

/** Returns a function that converts packets. Transactions have no proposer in the specification of one server. */
const packetsWith =
  (zxidAt: ZxidOf) =>
  (packet: PlainData): object => {
    const { type: name, epoch, zxid, txn, rejoins, history } = packet as Fields
    const type = textOf(name)
    const formatted = (number: PlainData | undefined): string => Zxid.format(zxidAt(Number(number)))
    const traced = (one: Fields) => ({ zxid: formatted(one["zxid"]), ...(one["by"] === undefined ? {} : { by: Number(one["by"]) }) })
    if (type === "NEWLEADER") return { type, epoch: zxidAt(Number(zxid)).epoch }
    if (txn !== undefined) return { type, ...traced(txn as Fields) }
    return {
      type,
      ...(epoch === undefined ? {} : { epoch: rejoins === true ? -1 : Number(epoch) }),
      ...(zxid === undefined ? {} : { zxid: formatted(zxid) }),
      ...(history === undefined ? {} : { history: txnsIn(history).map(traced) }),
    }
  }

/** A server with all fields that a trace can contain. */
const serverOf = (state: PlainState, server: number, servers: readonly number[]): object => {
  const own = (name: string): PlainData | undefined => at(state[name], server)
  const snap = txnsIn(own("snap"))
  const log = txnsIn(own("log"))
  const learners = servers.flatMap((id) => {
    const place = at(own("at"), id)
    if (place === "NONE") return []
    const told = at(own("told"), id)
    return [[String(id), { place: textOf(place), told: place === "INFO" ? Number(told) : zxidOf(told) }] as const]
  })
  return {
    acceptedEpoch: Number(own("accepted")),
    currentEpoch: Number(own("current")),
    logged: zxidOf(lastOf(recovered(snap, log))),
    durable: zxidOf(lastOf(recovered(snap, log.slice(0, Number(own("flushed")))))),
    role: textOf(own("role")),
    phase: textOf(own("phase")),
    leader: Number(own("leader")),
    epoch: Number(own("epoch")),
    mode: textOf(own("mode")),
    barred: Number(own("barred")),
    processed: zxidOf(own("processed")),
    applied: txnsIn(own("tree")).length,
    window: zxidsOf(own("window")),
    pending: zxidsOf(own("pending")),
    queue: zxidsOf(own("commitQueue")),
    tasks: txnsIn(own("todo")).length,
    learners: Object.fromEntries(learners),
  }
}

/** Actions of a leader for one of its learners. Their parameters are the leader and the learner. */
const ofLeaders: ReadonlySet<string> = new Set(leaderReceipts)

/** The field of an event with the other server of an action; undefined if the action concerns only one server. */
const fieldOfOther = (action: string): "leader" | "learner" | "from" | undefined =>
  action === "Follow" ? "leader" : action === "LoseLearner" ? "learner" : ofLeaders.has(action) ? "from" : undefined

/** An explainer for a module of Zab, whose states `serverIn` converts. */
const explainerWith = (
  about: Pick<Explainer, "module" | "config" | "serverIn">,
  servers: readonly number[],
  zxidAt: ZxidOf = zxidIn,
): Explainer => {
  const packetOf = packetsWith(zxidAt)
  const messagesIn: Explainer["messagesIn"] = (state, from, to) => messagesOf(state["channel"], from, to).map(packetOf)
  return {
    ...about,
    messagesIn,
    taken: ({ action, parameters }, before, after) => {
      const [server = 0, second = 0] = parameters.map(({ value }) => Number(value))
      const name = fieldOfOther(action)
      const sent = servers.flatMap((to) => {
        const packets = messagesIn(after, server, to).slice(messagesIn(before, server, to).length)
        return packets.length === 0 ? [] : [[to, packets] as const]
      })
      const [packet] = name === "from" ? messagesIn(before, second, server) : []
      const isOfTwo = name !== undefined || action === "Cut" || action === "Heal"
      const fields = {
        ...(name === undefined ? {} : { [name]: second }),
        ...(packet === undefined ? {} : { packet }),
        sent: Object.fromEntries(sent),
        after: about.serverIn(after, server),
      }
      return { server, other: isOfTwo ? second : null, fields }
    },
  }
}

export const zabExplainer = (servers: readonly number[]): Explainer =>
  explainerWith({ module: "Synchronization", config: "sync", serverIn: (state, id) => serverOf(state, id, servers) }, servers)

/** Explains the trace of one server. `zxidAt` converts the zxids of module ServerView. */
export const serverExplainer = (servers: readonly number[], zxidAt: ZxidOf): Explainer => {
  const formatted = (number: PlainData | undefined): string => Zxid.format(zxidAt(Number(number)))
  const serverIn = (state: PlainState, id: number): TracedZabServer => {
    const own = (name: string): PlainData | undefined => at(state[name], id)
    const durable = [...txnsIn(own("snap")), ...txnsIn(own("log")).slice(0, Number(own("flushed")))]
    return {
      acceptedEpoch: Number(own("accepted")),
      currentEpoch: Number(own("current")),
      logged: formatted(lastOf(durable)),
      role: textOf(own("role")),
      phase: textOf(own("phase")),
      epoch: Number(own("epoch")),
      mode: textOf(own("mode")),
      processed: formatted(own("processed")),
      pending: txnsIn(own("pending")).length,
      queue: txnsIn(own("commitQueue")).length,
    }
  }
  return explainerWith({ module: "ServerView", config: "server", serverIn }, servers, zxidAt)
}
