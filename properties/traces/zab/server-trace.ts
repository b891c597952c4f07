/** Reads the trace in which one server has recorded its steps of Zab. (Spec: module ServerTrace.) */
import * as Zxid from "../../../src/base/zxid.ts"
import type { PlainData } from "../../../packages/tla/src/index.ts"
import * as Read from "../fields.ts"
import { linesOf, readBytes } from "../lines.ts"
import {
  type EventReader,
  type EventRecord,
  type Header,
  headerFields,
  membersIn,
  type Recorded,
  traceFrom,
  type TraceFile,
} from "../reading.ts"
import { learnerReceipts, leaderReceipts, ownSteps } from "./event.ts"
import { packetReading } from "./packets.ts"
import { serverExplainer } from "./spec-state.ts"

/** Transaction counters and epochs must be below these limits, because the specification encodes both in one number of 31 bits. */
const counterLimit = 2 ** 20
const epochLimit = 2 ** 11 - 1

const epoch: Read.Reading = (key, value) => Read.wholeIn(key, value, epochLimit - 1)

const zxid = (key: string, value: unknown): number => {
  const read = Read.zxidIn(key, value)
  if (read.epoch >= epochLimit || read.counter >= counterLimit)
    Read.wrong(key, `epochs below ${epochLimit} and counters below ${counterLimit} can be checked`, value)
  return counterLimit * read.epoch + read.counter
}

const zxidOf = (number: number): Zxid.Zxid => ({ epoch: Math.floor(number / counterLimit), counter: number % counterLimit })

const plainPacketIn = packetReading({ epoch, zxid }, counterLimit, true)

/** A packet with the field of module FillerSteps. */
const packetIn: Read.Reading = (key, value) => {
  const packet = plainPacketIn(key, value) as EventRecord
  if (packet["type"] !== "FOLLOWERINFO" && packet["type"] !== "LEADERINFO") return packet
  return { ...packet, fills: Read.booleanIn(`${key}.fills`, (value as Read.Fields)["fills"] ?? false) }
}

/** A received packet. The environment sends snapshots that contain only the last transaction. */
const receivedIn: Read.Reading = (key, value) => {
  // A server that refuses a synchronization for another reason than its snapshot records a TRUNC below all zxids.
  const { type, zxid: given } = (value ?? {}) as EventRecord
  if (type === "TRUNC" && given === Zxid.format(Zxid.uninitialized))
    return { ...(packetIn(key, { type, zxid: "0x0" }) as EventRecord), zxid: -1 }
  const packet = packetIn(key, value) as EventRecord
  if (packet["type"] !== "SNAP") return packet
  return { ...packet, history: packet["zxid"] === 0 ? [] : [{ zxid: packet["zxid"]! }] }
}

const after = Read.recordOf({
  acceptedEpoch: ["accepted", epoch],
  currentEpoch: ["current", epoch],
  logged: zxid,
  role: Read.among("LOOKING", "LEADING", "FOLLOWING"),
  phase: Read.among("NONE", "DISCOVERY", "SYNCHRONIZATION", "BROADCAST"),
  epoch,
  mode: Read.among("NONE", "DIFF", "TRUNC", "SNAP", "LOG"),
  processed: zxid,
  pending: Read.wholeIn,
  queue: Read.wholeIn,
})

/** The fields of an event that describe its cause, in addition to `sent` and `after`. All of them are required. */
const causes: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ...[...learnerReceipts, ...leaderReceipts, "EarlyAck", "CommitNoticed"].map((action) => [action, ["from", "packet"]] as const),
  ...ownSteps.filter((action) => action !== "AppendTxn" && action !== "Apply").map((action) => [action, []] as const),
  ["Flush", ["txns"]],
  ["Follow", ["leader"]],
  ["Connect", ["learner"]],
  ["LoseLearner", ["learner"]],
  ["LeaveLeader", []],
  ["LeaveOffice", []],
])

/** The fields that only the comparison with the proved modules reads. */
const forCore: Readonly<Record<string, readonly string[]>> = { Propose: ["change"], HearLeaderInfo: ["established"] }

const base = ["n", "at", "action", "server"]
const fieldsOf: ReadonlyMap<string, ReadonlySet<string>> = new Map<string, ReadonlySet<string>>([
  ["Start", new Set([...base, "members", "disk", "loss"])],
  ["BeginRepair", new Set(base)],
  ["StopWaiting", new Set(base)],
  ["SkipEpochs", new Set([...base, "epoch"])],
  ["Return", new Set([...base, "sent"])],
  ["Announce", new Set([...base, "zxid", "learner"])],
  ["HearNotice", new Set([...base, "zxid"])],
  ["CommitEarly", new Set([...base, "zxid"])],
  ["Configure", new Set([...base, "members"])],
  ...[...causes].map(
    ([action, keys]) =>
      [action, new Set([...base, ...keys, ...(forCore[action] ?? []), "window", "late", "wantTxns", "sent", "after"])] as const,
  ),
])

/** Checks the change in a proposal. Only the comparison with the proved modules reads it. */
const checkChange = Read.recordOf({ zxid, members: (_, value) => membersIn(value).servers }, { isComplete: true })

const disk = Read.recordOf(
  { acceptedEpoch: ["accepted", epoch], currentEpoch: ["current", epoch], logged: zxid, base: zxid },
  { isComplete: true },
)

const eventReader = (servers: readonly number[], self: number): EventReader => {
  const server = Read.serverOf(servers)
  const readings: Readonly<Record<string, Read.Reading>> = {
    from: server,
    leader: server,
    learner: server,
    txns: Read.wholeIn,
    packet: receivedIn,
    window: Read.listOf((key, value) => ({ zxid: zxid(key, value) })),
    late: Read.listOf(server),
    wantTxns: Read.listOf(server),
    sent: Read.tableOf(servers, Read.listOf(packetIn)),
    after,
  }
  return (value) => {
    const { action, fields } = Read.actionIn(value, fieldsOf)
    if (fields["server"] !== self) Read.wrong("server", `the server ${self}, which has recorded the trace, is expected`, fields["server"])
    if (action === "Start") return { action, server: self, ...Read.convertedIn(fields, { disk, loss: Read.lossIn }, ["disk"]) }
    if (action === "SkipEpochs") return { action, server: self, epoch: epoch("epoch", fields["epoch"]) }
    if (action === "Announce") return { action, server: self, zxid: zxid("zxid", fields["zxid"]), to: server("learner", fields["learner"]) }
    if (action === "HearNotice" || action === "CommitEarly") return { action, server: self, zxid: zxid("zxid", fields["zxid"]) }
    if (action === "Return") {
      // The acknowledgements belong to earlier steps of the specification.
      Read.convertedIn(fields, readings)
      return { action, server: self }
    }
    if (fields["established"] !== undefined) epoch("established", fields["established"])
    if (fields["change"] !== undefined) checkChange("change", fields["change"])
    return { action, server: self, ...Read.convertedIn(fields, readings, causes.get(action)) }
  }
}

/** The constants for the members in an event. `servers` has all servers of the trace. */
const constantsOf = (given: unknown, servers: readonly number[]): Header["constants"] => {
  const { members, constants } = membersIn(given)
  const each = (name: "weight" | "group"): PlainData => ({
    "#fn": servers.map((id) => [id, members.find((member) => member.id === id)?.[name] ?? 0]),
  })
  return {
    ...constants,
    Server: { "#set": servers },
    Power: each("weight"),
    Bloc: each("group"),
  }
}

/** The members in a line of the trace; undefined if it has none. */
const membersOf = (text: string): unknown => (text.includes('"members"') ? (JSON.parse(text) as Read.Fields)["members"] : undefined)

const headerIn = (value: unknown, servers: readonly number[], members: unknown): Header => {
  const [self, ...others] = Read.listIn("observed", headerFields(value, "zab", ["observed"])["observed"])
  if (others.length > 0) Read.wrong("observed", "a list with one server is expected", [self, ...others])
  return {
    protocol: "zab",
    specification: ["ServerTrace", "server-trace", 5_000],
    servers,
    observed: Read.serverOf(servers)("observed", self),
    constants: {
      ...constantsOf(members, servers),
      Self: Number(self),
      InitialHistory: [],
      InitialEpoch: 0,
      WindowSize: 0,
      MaxEpoch: epochLimit - 1,
      MaxTxns: Read.largest,
      Budget: { crash: Read.largest, power: Read.largest, cut: Read.largest, leave: Read.largest },
      SplitFlush: true,
      CommitThread: false,
      Eager: { "#set": [] },
    },
    explainer: serverExplainer(servers, zxidOf),
  }
}

/** Opens the trace of one server. @throws TraceError if the file or its header is invalid */
export const openServerTrace = (file: string, bytes: Uint8Array = readBytes(file)): TraceFile => {
  const all: unknown[] = []
  for (const { text } of linesOf(bytes))
    try {
      const members = membersOf(text)
      if (Array.isArray(members)) all.push(members)
    } catch {
      // The line is reported when it is read as an event.
    }
  const ids = all.flatMap((members) => (members as readonly { id?: unknown }[]).map((member) => member?.id))
  const servers = [...new Set(ids)].filter((id): id is number => Number.isInteger(id)).toSorted((a, b) => a - b)
  const trace = traceFrom(
    file,
    bytes,
    (value) => headerIn(value, servers, all[0]),
    (header) => eventReader(servers, Number(header.observed)),
  )
  return {
    ...trace,
    *events(): Generator<Recorded> {
      let { constants } = trace
      for (const event of trace.events()) {
        const members = membersOf(event.text)
        if (members !== undefined) constants = constantsOf(members, servers)
        yield { ...event, constants }
      }
    },
  }
}
