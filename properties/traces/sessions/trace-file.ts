/**
 * Reads traces of sessions: a header, and one event for each step of the TLA+ module Sessions. An event has the name of the step's action, and
 * values in ZooKeeper's format, such as zxids like `0x100000003`. spec/traces/README.md describes the format. The specification has positions in the
 * log instead of zxids.
 */
import * as Zxid from "../../../src/base/zxid.ts"
import type { PlainData } from "../../../packages/tla/src/index.ts"
import * as Read from "../fields.ts"
import { type EventReader, type Header, headerFields, traceFrom, type TraceFile } from "../reading.ts"

/** A packet from a server to a client: a reply, a watch event, or the end of the connection. */
export type TracedPacket = { readonly type: string; readonly zxid?: string }

/** A transaction of the leader. `paths` are the created or deleted ephemeral nodes. */
export type TracedTxn = { readonly zxid: string; readonly type: string; readonly client: string; readonly paths: readonly string[] }

/** The parts of a server's tree that concern sessions. */
export type TracedTree = {
  readonly zxid?: string
  readonly sessions?: readonly string[]
  /** The owners of the existing ephemeral nodes, by path. */
  readonly owner?: { readonly [path: string]: string }
  /** The pzxid of the parent of all ephemeral nodes: the last transaction that has changed its children. */
  readonly pzxid?: string
}

/** The actions, with the fields that they need. */
const steps = {
  Ask: ["client", "op", "paths"],
  Read: ["client"],
  Watch: ["client"],
  ReadBehind: ["client"],
  Sync: ["client"],
  Hear: ["client"],
  Break: ["client"],
  Expire: ["client"],
  Begin: ["client", "server"],
  Connect: ["client", "server"],
  LearnEnd: ["client", "server"],
  TurnAway: ["client", "server"],
  Order: ["server", "txn"],
  AnswerSync: ["server"],
  Apply: ["server"],
  FailOver: ["server", "last"],
} as const satisfies Readonly<Record<string, readonly string[]>>

export type TraceEvent = {
  readonly n?: number
  readonly action: string
  readonly client?: string
  readonly server?: number
  /** The request of a client: create, delete or close. */
  readonly op?: string
  readonly paths?: readonly string[]
  readonly zxid?: string
  readonly packet?: TracedPacket
  /** The packets that servers have sent in this step, by client. */
  readonly sent?: { readonly [client: string]: readonly TracedPacket[] }
  readonly txn?: TracedTxn
  readonly after?: TracedTree
  /** The last transaction of a new leader. */
  readonly last?: string
  /** The reason why a server has closed a connection. Only for people who read the trace: the check ignores it. */
  readonly reason?: string
}

export type TraceHeader = {
  readonly trace: string
  readonly protocol: "sessions"
  readonly servers: readonly number[]
  readonly leader: number
  /** The names of the clients, which have no session at the start, and the paths of the ephemeral nodes that they can create. */
  readonly clients: readonly string[]
  readonly nodes: readonly string[]
  readonly seed?: string
}

/** The servers, clients and paths of a trace. */
type Cast = Pick<TraceHeader, "servers" | "clients" | "nodes">

/** A position that no log reaches. It stands for a removed transaction. */
const nowhere = Read.largest

/** The name that stands for the absence of a client or server; the constant Nobody of the specification. */
const nobody = ""

const writes = ["create", "delete", "close"] as const
const txnTypes = [...writes, "begin", "error"] as const
const bare: ReadonlySet<string> = new Set(["event", "end", "begin"])
const packetTypes = [...txnTypes, "read", "synced", "setWatches", "event", "end"] as const

const required = new Map<string, readonly string[]>(Object.entries(steps))
const optional = ["n", "reason", "sent", "after", "zxid", "packet", "txn"]
const fieldsOf = new Map([...required].map(([action, fields]) => [action, new Set(["action", ...fields, ...optional])] as const))
const packetKeys = new Set(["type", "zxid"])

const setOf =
  (names: readonly string[]): Read.Reading =>
  (key, value) => ({ "#set": Read.listOf(Read.among(...names))(key, value) })

/** Reads the events of a trace in order. A transaction must come before other uses of its zxid. */
const eventReader = ({ servers, clients, nodes }: Cast): EventReader => {
  /** The zxids of the log. */
  const log: Zxid.Zxid[] = []
  /** The zxids that a failover has removed. */
  const lost = new Set<string>()

  /**
   * The position of a zxid in the log, beginning with 1. A zxid with the counter 0 belongs to no transaction: it gets the position of the
   * last transaction before it, or 0.
   */
  const place = (key: string, value: unknown): number => {
    const zxid = Read.zxidIn(key, value)
    if (zxid.counter === 0) return log.findLastIndex((one) => Zxid.compare(one, zxid) < 0) + 1
    const at = log.findLastIndex((one) => Zxid.equal(one, zxid))
    // A later use of a removed zxid is an error, which the specification must report.
    if (at === -1 && lost.has(Zxid.format(zxid))) return nowhere
    return at === -1 ? Read.wrong(key, "the zxid of a transaction in the log is expected", value) : at + 1
  }

  const packet: Read.Reading = (key, value) => {
    const { type, zxid } = Read.objectIn(key, value, packetKeys)
    const name = Read.among(...packetTypes)(`${key}.type`, type)
    return bare.has(name) ? { type: name } : { type: name, zxid: place(`${key}.zxid`, zxid) }
  }

  const readings: Read.Readings = {
    client: Read.among(...clients),
    server: (key, value) => String(Read.among(...servers)(key, value)),
    op: Read.among(...writes),
    paths: setOf(nodes),
    txn: Read.recordOf(
      {
        zxid: (key, value) => {
          const zxid = Read.zxidIn(key, value)
          const last = log.at(-1)
          if (last !== undefined && Zxid.compare(last, zxid) >= 0) Read.wrong(key, `a zxid after ${Zxid.format(last)} is expected`, value)
          return log.push(zxid)
        },
        type: Read.among(...txnTypes),
        client: Read.among(...clients),
        paths: setOf(nodes),
      },
      { isComplete: true },
    ),
    // Removes the log after the last transaction of a new leader.
    last: [
      "kept",
      (key, value) => {
        const kept = place(key, value)
        for (const zxid of log.splice(kept)) lost.add(Zxid.format(zxid))
        return kept
      },
    ],
    zxid: place,
    packet,
    after: Read.recordOf({
      zxid: place,
      pzxid: place,
      sessions: setOf(clients),
      owner: [
        "owner",
        (key, value) => {
          const owners = Read.objectIn(key, value, new Set(nodes))
          const ownerOf = (path: string): string =>
            owners[path] === undefined ? nobody : Read.among(...clients)(`${key}.${path}`, owners[path])
          return { "#fn": nodes.map((path): [PlainData, PlainData] => [path, ownerOf(path)]) }
        },
      ],
    }),
    sent: Read.tableOf(clients, Read.listOf(packet)),
  }

  return (value) => {
    const { action, fields } = Read.actionIn(value, fieldsOf)
    return { action, ...Read.convertedIn(fields, readings, required.get(action)) }
  }
}

const namesIn = (key: string, value: unknown): readonly string[] => {
  const names = Read.listIn(key, value).map((name) =>
    typeof name === "string" && name !== nobody ? name : Read.wrong(key, "a list of names is expected", name),
  )
  return new Set(names).size === names.length ? names : Read.wrong(key, "each name may occur only once", value)
}

const set = (names: readonly string[]): PlainData => ({ "#set": names })

const everything = {
  Nobody: nobody,
  Begun: set([]),
  Asks: set(["create", "delete", "close", "read", "readBehind", "watch", "sync"]),
  MaxWrites: Read.largest,
  MaxExpired: Read.largest,
  Faults: set(["break", "fail"]),
  Grains: set(["lines", "moves"]),
}

const headerIn = (value: unknown): Header & { readonly cast: Cast } => {
  const fields = headerFields(value, "sessions", ["servers", "leader", "clients", "nodes", "seed"])
  const servers = Read.listIn("servers", fields["servers"]).map((id) => Read.wholeIn("servers", id))
  const leader = Read.wholeIn("leader", fields["leader"])
  if (!servers.includes(leader)) Read.wrong("leader", "one of the servers is expected", leader)
  const cast = { servers, clients: namesIn("clients", fields["clients"]), nodes: namesIn("nodes", fields["nodes"]) }
  const constants = {
    ...everything,
    Server: set(servers.map(String)),
    Client: set(cast.clients),
    Path: set(cast.nodes),
    FirstLeader: String(leader),
  }
  return { protocol: "sessions", specification: ["SessionsTrace", "sessions-trace", 5_000], servers, observed: null, constants, cast }
}

/** Opens a trace of sessions. @throws TraceError if the file or its header is invalid */
export const openSessionTrace = (file: string, bytes?: Uint8Array): TraceFile =>
  traceFrom(file, bytes, headerIn, ({ cast }) => eventReader(cast))
