/** Reads traces of Zab: converts the header and the events to constants and records of module SyncTrace. */
import * as Read from "../fields.ts"
import { type EventReader, type Header, headerFields, membersIn, traceFrom, type TraceFile } from "../reading.ts"
import { packetReading } from "./packets.ts"
import { learnerReceipts, leaderReceipts, otherSteps, ownSteps } from "./event.ts"
import { zabExplainer } from "./spec-state.ts"

/** Transaction counters must be below this limit, because the specification encodes the epoch and the counter of a zxid in one number. */
const counterLimit = 16

/** The number that represents a zxid in the specification. */
const zxid = (key: string, value: unknown): number => {
  const read = Read.zxidIn(key, value)
  if (read.counter >= counterLimit)
    Read.wrong(key, `the specification supports up to ${counterLimit - 1} transactions in an epoch, so check a trace with fewer`, value)
  return read.epoch < 0 ? 0 : counterLimit * read.epoch + read.counter
}

const epoch = (key: string, value: unknown): number => Read.wholeIn(key, value, Read.largestEpoch)
const zxids = Read.listOf(zxid)
const historyOf = (servers: readonly number[]): Read.Reading =>
  Read.listOf(Read.recordOf({ zxid, by: Read.serverOf(servers) }, { isComplete: true }))

const base = ["n", "at", "action"]
const ofSteps = [...base, "server", "after"]
const fieldsOf: ReadonlyMap<string, ReadonlySet<string>> = new Map<string, ReadonlySet<string>>([
  ...[...learnerReceipts, ...leaderReceipts].map((action) => [action, new Set([...ofSteps, "from", "packet", "sent"])] as const),
  ...ownSteps.map((action) => [action, new Set([...ofSteps, "sent"])] as const),
  ...Object.entries(otherSteps).map(
    ([action, keys]) => [action, new Set<string>([...(keys[0] === "server" ? ofSteps : base), ...keys])] as const,
  ),
])

const eventReader = (servers: readonly number[]): EventReader => {
  const server = Read.serverOf(servers)
  const learner = Read.recordOf({
    place: Read.among("CONNECTED", "INFO", "ACKEPOCH", "REJOINED", "SYNCING", "SYNCED", "SERVING"),
    told: (key, value) => (typeof value === "number" ? epoch : zxid)(key, value),
  })
  const after = Read.recordOf({
    acceptedEpoch: ["accepted", epoch],
    currentEpoch: ["current", epoch],
    logged: zxid,
    durable: zxid,
    role: Read.among("LOOKING", "LEADING", "FOLLOWING", "REFUSED"),
    phase: Read.among("NONE", "DISCOVERY", "SYNCHRONIZATION", "BROADCAST"),
    leader: (key, value) => (value === 0 ? 0 : server(key, value)),
    epoch,
    mode: Read.among("NONE", "DIFF", "TRUNC", "SNAP", "LOG"),
    barred: epoch,
    processed: zxid,
    applied: Read.wholeIn,
    window: zxids,
    pending: zxids,
    queue: zxids,
    tasks: Read.wholeIn,
    learners: Read.tableOf(servers, learner),
  })

  const packet = packetReading({ epoch, zxid, by: server, history: historyOf(servers) }, counterLimit, false)
  const contents: Read.Readings = {
    server,
    from: server,
    leader: server,
    learner: server,
    survive: Read.wholeIn,
    packet,
    sent: Read.tableOf(servers, Read.listOf(packet)),
    after,
  }
  return (value) => {
    const { action, fields } = Read.actionIn(value, fieldsOf)
    if (action !== "Cut" && action !== "Heal")
      return { action, ...Read.convertedIn(fields, contents, action === "LoseLearner" ? ["server", "learner"] : ["server"]) }
    const [one, other] = Read.pairIn(fields, server)
    return { action, server: one, other }
  }
}

const headerIn = (value: unknown): Header => {
  const keys = ["members", "history", "epoch", "window", "splitFlush", "commitThread", "seed", "mutant"]
  const { members, history, epoch: initialEpoch, window, splitFlush, commitThread } = headerFields(value, "zab", keys)
  const { servers, constants } = membersIn(members)
  return {
    protocol: "zab",
    specification: ["SyncTrace", "sync-trace", 5_000],
    servers,
    observed: null,
    constants: {
      ...constants,
      WindowSize: Read.wholeIn("window", window),
      InitialHistory: historyOf(servers)("history", history),
      InitialEpoch: epoch("epoch", initialEpoch),
      MaxEpoch: Read.largestEpoch,
      MaxTxns: Read.largest,
      Budget: { crash: Read.largest, power: Read.largest, cut: Read.largest, leave: Read.largest },
      SplitFlush: Read.booleanIn("splitFlush", splitFlush),
      CommitThread: Read.booleanIn("commitThread", commitThread),
      Eager: { "#set": [] },
    },
    explainer: zabExplainer(servers),
  }
}

/** Opens a trace of Zab. @throws TraceError if the file or its header is invalid */
export const openZabTrace = (file: string, bytes?: Uint8Array): TraceFile =>
  traceFrom(file, bytes, headerIn, ({ servers }) => eventReader(servers))
