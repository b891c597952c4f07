/**
 * Generates the history of a perfect server: clients with watches send requests at the same time, and some lose their connection before the
 * reply.
 */
import type { Answered, Asked, Change, Entry, Node, Sight } from "../../../src/audit/live/clients/history.ts"
import type { Recorded } from "../../../src/audit/live/judging/evidence.ts"
import { Random } from "../../../src/base/random.ts"
import { errorCode } from "../../../src/request/error-code.ts"

export type GeneratedOptions = { readonly clients: number; readonly operations: number; readonly seed: number }

type Client = {
  readonly name: string
  readonly session: string
  readonly entries: Entry[]
  /** The watched paths, as in "data /a" or "child /a". */
  readonly watches: Set<string>
  /** The times of the next request: when it is sent, takes effect and is answered. */
  sentMs: number
  doneMs: number
  receivedMs: number
}

/** The first zxid of epoch 1. */
const epochBegin = 2 ** 32
const registers = 8
const tasks = 6

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/"))

/** Returns the history and the final tree. */
export const generateHistory = ({ clients: count, operations, seed }: GeneratedOptions): Recorded => {
  const random = new Random(seed)
  const nodes = new Map<string, Node>()
  let zxid = epochBegin
  let written = 0
  let queued = 0
  const clients = Array.from({ length: count }, (_, index): Client => {
    const session = `0x${(index + 1).toString(16)}`
    const entries: Entry[] = [{ _tag: "opened", session, timeoutMs: 4000, atMs: 0 }]
    return { name: `c${index + 1}`, session, entries, watches: new Set(), sentMs: 0, doneMs: 0, receivedMs: 0 }
  })

  const tell = (table: string, path: string, event: "created" | "deleted" | "dataChanged" | "childrenChanged", atMs: number): void => {
    for (const { watches, entries } of clients) if (watches.delete(`${table} ${path}`)) entries.push({ _tag: "told", event, path, atMs })
  }
  /** Applies a change. Returns the result, or an error code. */
  const apply = (change: Change, { session, doneMs }: Client): Sight | number => {
    const node = nodes.get(change.path)
    if (change._tag === "create") {
      const path = change.isSequential ? `${change.path}${String(queued).padStart(10, "0")}` : change.path
      if (nodes.has(path)) return errorCode.nodeExists
      zxid += 1
      if (change.isSequential) queued += 1
      const made = { data: change.data, czxid: zxid, mzxid: zxid, version: 0, owner: change.isEphemeral ? session : "" }
      nodes.set(path, made)
      tell("data", path, "created", doneMs)
      tell("child", parentOf(path), "childrenChanged", doneMs)
      return { path, node: made }
    }
    if (node === undefined) return errorCode.noNode
    if (change.version !== undefined && change.version !== node.version) return errorCode.badVersion
    zxid += 1
    if (change._tag === "set") {
      const changed = { ...node, data: change.data, mzxid: zxid, version: node.version + 1 }
      nodes.set(change.path, changed)
      tell("data", change.path, "dataChanged", doneMs)
      return { path: change.path, node: changed }
    }
    nodes.delete(change.path)
    tell("data", change.path, "deleted", doneMs)
    tell("child", parentOf(change.path), "childrenChanged", doneMs)
    return { path: change.path, node: null }
  }

  const data = (): string => `d${(written += 1)}`
  const request = (client: Client): Asked => {
    const register = `/registers/${random.between(0, registers - 1)}`
    const task = `/tasks/${random.between(0, tasks - 1)}`
    const watch = random.chance(0.5)
    const change = (one: Change): Asked => ({ _tag: "change", changes: [one] })
    switch (random.between(0, 9)) {
      case 0:
      case 1:
        return change({ _tag: "set", path: register, data: data() })
      case 2: {
        const version = (nodes.get(register)?.version ?? 0) - random.between(0, 1)
        return change({ _tag: "set", path: register, data: data(), version })
      }
      case 3:
        return change({ _tag: "create", path: "/queue/n-", data: data(), isSequential: true, isEphemeral: false })
      case 4:
        return change({ _tag: "create", path: task, data: data(), isSequential: false, isEphemeral: random.chance(0.3) })
      case 5:
        return change({ _tag: "delete", path: task })
      case 6:
        return { _tag: "children", path: "/tasks", watch }
      case 7:
        return { _tag: "exists", path: task, watch }
      case 8:
        return client.entries.length % 3 === 0 ? { _tag: "sync" } : { _tag: "data", path: register, watch }
      default:
        return { _tag: "data", path: register, watch }
    }
  }

  const answer = (client: Client, asked: Asked): void => {
    const { entries, watches, sentMs, receivedMs } = client
    const reply = (err: number, sights: readonly Sight[], names?: readonly string[]): void => {
      const answered: Answered = { _tag: "answered", asked, zxid, err, floor: 0, sights, sentMs, receivedMs, ...(names && { names }) }
      entries.push(answered)
    }
    if (asked._tag === "change") {
      const [change] = asked.changes
      const result = change === undefined ? 0 : apply(change, client)
      // A refused request has a transaction, too.
      if (typeof result === "number") zxid += 1
      return typeof result === "number" ? reply(result, []) : reply(0, [result])
    }
    if (!("watch" in asked)) return reply(0, [])
    if (asked._tag === "children") {
      const names = [...nodes.keys()].filter((path) => parentOf(path) === asked.path).map((path) => path.slice(asked.path.length + 1))
      reply(0, [], names)
    } else {
      const node = nodes.get(asked.path) ?? null
      reply(node === null ? errorCode.noNode : 0, [
        { path: asked.path, node: node && asked._tag === "exists" ? { ...node, data: undefined } : node },
      ])
    }
    if (asked.watch) watches.add(`${asked._tag === "children" ? "child" : "data"} ${asked.path}`)
  }

  const [first] = clients
  if (first !== undefined)
    for (let index = 0; index < registers; index += 1)
      answer(first, {
        _tag: "change",
        changes: [{ _tag: "create", path: `/registers/${index}`, data: data(), isSequential: false, isEphemeral: false }],
      })
  const plan = (client: Client): void => {
    client.sentMs = client.receivedMs + random.between(1, 40) / 10
    client.doneMs = client.sentMs + random.between(1, 20) / 10
    client.receivedMs = client.doneMs + random.between(1, 20) / 10
  }
  for (const client of clients) plan(client)
  for (let done = 0; done < operations; done += 1) {
    const client = clients.reduce((one, other) => (other.doneMs < one.doneMs ? other : one))
    const asked = request(client)
    if (asked._tag === "change" && random.chance(0.01)) {
      // The connection is lost, and the request was executed or not. The client connects again, and renews its watches.
      const [change] = asked.changes
      const { entries, sentMs, doneMs: atMs, session } = client
      entries.push({ _tag: "lost", unanswered: [asked], sentMs: [sentMs], atMs })
      const told = entries.length
      if (change !== undefined && random.chance(0.5)) apply(change, client)
      entries.splice(told, 0, { _tag: "opened", session, timeoutMs: 4000, atMs })
      answer(client, { _tag: "watches", followed: [] })
    } else answer(client, asked)
    plan(client)
  }
  return withFloors(
    clients.map(({ name, entries }) => ({ client: name, entries })),
    { zxid, nodes, sessions: new Set(clients.map(({ session }) => session)) },
  )
}

/** Adds the newest zxid that any client had received before each request. */
const withFloors = (histories: Recorded["histories"], last: NonNullable<Recorded["last"]>): Recorded => {
  const replies = histories
    .flatMap(({ entries }) => entries.filter((entry) => entry._tag === "answered"))
    .toSorted((one, other) => one.receivedMs - other.receivedMs)
  let newest = 0
  const floors = replies.map(({ zxid }) => (newest = Math.max(newest, zxid)))
  const floorAt = (ms: number): number => {
    let [low, high] = [0, replies.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((replies[middle]?.receivedMs ?? 0) < ms) low = middle + 1
      else high = middle
    }
    return floors[low - 1] ?? 0
  }
  return {
    histories: histories.map(({ client, entries }) => ({
      client,
      entries: entries.map((entry) => (entry._tag === "answered" ? { ...entry, floor: floorAt(entry.sentMs) } : entry)),
    })),
    last,
    living: last.sessions,
  }
}
