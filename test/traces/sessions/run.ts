/** Random runs of the real service with a few clients, and their traces. */
import * as Zxid from "../../../src/base/zxid.ts"
import { traceFormat } from "../../../src/protocol/trace/event.ts"
import { lastZxid } from "../../../src/store/tree/apply.ts"
import { ephemeralPathsOf } from "../../../src/store/tree/reading.ts"
import * as Row from "../../../src/store/tree/row.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { isMalformed } from "../../../src/wire/jute.ts"
import { Random } from "../../../src/base/random.ts"
import { ask, begin, type Client, connect, disconnect, hear, look, newClient } from "./clients.ts"
import type { TracedTree, TracedTxn, TraceEvent, TraceHeader } from "../../../properties/traces/sessions/trace-file.ts"
import { type Entry, type Servers, serversOf } from "./servers.ts"

const nodes = ["/a", "/b"] as const

/** Options of a run. Each run has two servers and five clients. */
export type RunOptions = {
  readonly steps?: number
  /** True if clients restart their request numbers on each connection. */
  readonly numberAnew?: boolean
}

type Run = { readonly servers: Servers; readonly clients: readonly Client[] }

/** Executes a possible step. Returns its event, or undefined if the step has no effect. */
type Step = () => TraceEvent | undefined

const nameOf = ({ clients }: Run, session: bigint): string =>
  clients.find(({ given }) => given === session)?.name ?? `unknown session ${session}`

const pathsOf = (txn: Txn): readonly string[] => {
  if (txn._tag === "closeSession") return txn.paths ?? []
  return "path" in txn && typeof txn.path === "string" ? [txn.path] : []
}

const typeNames: Readonly<Record<string, string>> = { createSession: "begin", closeSession: "close" }

const tracedTxn = (run: Run, { bytes }: Entry): TracedTxn => {
  const record = decodeTxn(bytes)
  if (isMalformed(record)) throw new Error(`a transaction cannot be read: ${record.what}`)
  const { header, txn } = record
  const type = typeNames[txn._tag] ?? txn._tag
  return { zxid: Zxid.format(header.zxid), type, client: nameOf(run, header.clientId), paths: pathsOf(txn) }
}

/** The parts of a server's tree that the specification has. */
const tracedTree = (run: Run, tree: Tree): TracedTree => {
  const { rows } = tree.table
  const at = tree.root + Row.pzxid
  const owned = Array.from(tree.ephemerals.keys()).flatMap((session) =>
    ephemeralPathsOf(tree, session).map((path) => [path, nameOf(run, session)] as const),
  )
  return {
    zxid: Zxid.format(lastZxid(tree)),
    sessions: Array.from(tree.sessions.keys(), (session) => nameOf(run, session)),
    owner: Object.fromEntries(owned),
    pzxid: Zxid.format({ epoch: rows[at] as number, counter: (rows[at + 1] as number) >>> 0 }),
  }
}

const idOf = (server: number): number => server + 1

const canAsk = ({ phase, at, waiting, line }: Client): boolean =>
  phase === "OPEN" &&
  at !== undefined &&
  Array.from(waiting.values()).every((op) => op !== "close") &&
  line.every(({ packet }) => packet.type !== "end")

/** Sends the last request of a client, which closes its session. */
const close = ({ servers }: Run, client: Client): TraceEvent => {
  ask(servers, client, { op: "close" })
  return { action: "Ask", client: client.name, op: "close", paths: [] }
}

/** The possible requests of a connected client. */
const askingSteps = ({ servers, clients }: Run, client: Client): readonly Step[] => {
  const { name, waiting, line } = client
  const ops = Array.from(waiting.values())
  if (!canAsk(client)) return []
  const steps: Step[] = nodes.flatMap((path) =>
    (["create", "delete"] as const).map((op) => () => {
      ask(servers, client, { op, path })
      return { action: "Ask", client: name, op, paths: [path] }
    }),
  )
  const read = (op: "read" | "watch", action: string) => (): TraceEvent => {
    const zxid = look(servers, client, op)
    return { action, client: name, ...(zxid === undefined ? {} : { zxid }) }
  }
  const send = (op: "read" | "sync", event: TraceEvent) => (): TraceEvent => {
    ask(servers, client, { op })
    return event
  }
  if (ops.length > 0) return ops.at(-1) === "read" ? steps : [...steps, send("read", { action: "ReadBehind", client: name })]
  if (line.length > 0) return steps
  steps.push(read("read", "Read"), send("sync", { action: "Sync", client: name }))
  return clients.some(({ isWatching }) => isWatching) ? steps : [...steps, read("watch", "Watch")]
}

/** The possible connections and disconnections of a client. */
const movingSteps = ({ servers }: Run, client: Client, count: number): readonly Step[] => {
  const { name, phase, at, session } = client
  if (phase === "OVER" && at === undefined) return []
  if (at !== undefined)
    return [
      () => {
        disconnect(client)
        return { action: "Break", client: name }
      },
    ]
  return Array.from({ length: count }, (_, server): Step => {
    if (phase === "NEW")
      return () => {
        begin(servers, client, server)
        return { action: "Begin", client: name, server: idOf(server) }
      }
    // A server asks the leader whether a session is valid only after it has forwarded all earlier requests of this session. So while such a
    // request waits on this server, the client cannot resume its session there.
    if (servers.waiting(server).some((one) => one.session === session?.sessionId)) return () => undefined
    return () => ({ action: connect(servers, client, server), client: name, server: idOf(server) })
  })
}

const serverSteps = (run: Run, server: number): readonly Step[] => {
  const { servers } = run
  const steps: Step[] = []
  const [oldest] = servers.waiting(server)
  if (oldest !== undefined)
    steps.push(() => {
      servers.order(server)
      if (oldest.isSync) return { action: "AnswerSync", server: idOf(server) }
      return { action: "Order", server: idOf(server), txn: tracedTxn(run, servers.log.at(-1)!) }
    })
  const most = server === servers.leader() ? servers.log.length : servers.applied(servers.leader())
  if (servers.applied(server) < most)
    steps.push(() => {
      servers.apply(server)
      return { action: "Apply", server: idOf(server), after: tracedTree(run, servers.tree(server)) }
    })
  return steps
}

const expire = (run: Run, client: Client): TraceEvent | undefined => {
  const { servers } = run
  const { length } = servers.log
  if (client.given !== undefined) servers.expire(client.given)
  const entry = servers.log[length]
  return entry === undefined ? undefined : { action: "Expire", client: client.name, txn: tracedTxn(run, entry) }
}

const failOver = (run: Run, random: Random, count: number): TraceEvent => {
  const { servers, clients } = run
  const kept = random.between(servers.applied(servers.leader()), servers.log.length)
  const leader = random.between(0, count - 1)
  servers.failOver(leader, kept)
  for (const client of clients) if (client.at !== undefined) disconnect(client)
  const last = Zxid.format(servers.log.at(-1)?.zxid ?? Zxid.zero)
  return { action: "FailOver", server: idOf(leader), last, after: tracedTree(run, servers.tree(leader)) }
}

/** The trace of a random run: a header, and the events. */
export const traceOfRun = (seed: number, { steps = 200, numberAnew = true }: RunOptions = {}): readonly [TraceHeader, ...TraceEvent[]] => {
  const random = new Random(seed)
  const count = 2
  const clients = ["c1", "c2", "c3", "c4", "c5"].map((name) => newClient(name, numberAnew))
  const run: Run = { servers: serversOf(count), clients }
  const pick = <T>(from: readonly T[]): T | undefined => from[random.between(0, from.length - 1)]
  const kinds: readonly (readonly [chance: number, steps: () => readonly Step[]])[] = [
    [30, () => clients.flatMap((client) => askingSteps(run, client))],
    [
      30,
      () =>
        clients
          .filter(({ line }) => line.length > 0)
          .map((client) => () => ({ action: "Hear", client: client.name, packet: hear(client) })),
    ],
    [60, () => Array.from(clients, (_, server) => (server < count ? serverSteps(run, server) : [])).flat()],
    [12, () => clients.filter(({ at }) => at === undefined).flatMap((client) => movingSteps(run, client, count))],
    [4, () => clients.filter(({ at }) => at !== undefined).flatMap((client) => movingSteps(run, client, count))],
    [1, () => clients.filter(canAsk).map((client) => () => close(run, client))],
    [1, () => clients.map((client) => () => expire(run, client))],
    [1, () => [() => failOver(run, random, count)]],
  ]
  const drawn = kinds.flatMap(([chance, of]) => Array.from({ length: chance }, () => of))
  const events: TraceEvent[] = []
  for (let step = 0; step < steps; step++) {
    const before = clients.map(({ line }) => line.length)
    const event = pick(pick(drawn)?.() ?? [])?.()
    if (event === undefined) continue
    const news = clients.map(({ name, line }, index) => [name, line.slice(before[index]).map(({ packet }) => packet)] as const)
    const sent = Object.fromEntries(news.filter(([, packets]) => packets.length > 0))
    events.push({ n: events.length + 1, ...event, ...(event.action === "Hear" ? {} : { sent }) })
    for (const client of clients) {
      if (!client.isDropped) continue
      disconnect(client)
      events.push({ n: events.length + 1, action: "Break", client: client.name, reason: "session_moved" })
    }
  }
  const names = clients.map(({ name }) => name)
  return [{ trace: traceFormat, protocol: "sessions", servers: [1, 2], leader: 1, clients: names, nodes, seed: String(seed) }, ...events]
}

export const textOf = (lines: readonly unknown[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join("")
