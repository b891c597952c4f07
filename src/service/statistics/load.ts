/**
 * Counts requests, bytes and time by session and by path, for `zoocheck top`. A counter exists only
 * while an operator measures, so requests cost nothing more at other times.
 *
 * Memory and report stay small, because lines with a small share are merged into more general ones:
 * `/app/a/lock` into `/app/a/*` and then into `/app/*`, and a session into those with its address
 * and identity. The sums stay, so a crowd of small clients shows as one large line.
 */
import type { Sizes } from "../../base/sizes.ts"
import { userOf } from "../../request/prepare/access.ts"
import { opCode } from "../../request/request.ts"
import type { Applied } from "../../store/tree/apply.ts"
import { txnType } from "../../store/tree/txn.ts"
import { emptyBody, locateSub } from "../../store/tree/txn-layout.ts"
import * as Jute from "../../wire/jute.ts"
import type { Connection } from "../connection.ts"
import type { ConnectionStats, Counters } from "./counters.ts"

/**
 * `bytes` are received and sent ones. `ms` is the time in which the service has handled requests,
 * and has written answers and events.
 */
export type Usage = { requests: number; bytes: number; ms: number }

/**
 * `path` ends with `/*` for the nodes below a parent that have no line of their own. It is empty
 * for requests without a path, such as pings.
 */
export type PathUsage = Usage & { readonly path: string }

/**
 * The sessions that have all the fields that are not null. `count` is their number, and `path` one
 * that they have used last.
 */
export type SessionUsage = Usage & {
  readonly session: string | null
  readonly address: string | null
  identity: string | null
  count: number
  path: string
}

export type Load = { readonly sessions: readonly SessionUsage[]; readonly paths: readonly PathUsage[] }

/**
 * A line stays apart if it has more than this share of the requests, the bytes or the time. So a
 * report has at most 151 lines of a kind.
 */
const shareMin = 0.02

const add = (to: Usage, { requests, bytes, ms }: Usage): void => {
  to.requests += requests
  to.bytes += bytes
  to.ms += ms
}

/** The sum of lines. */
export const totalOf = (lines: Iterable<Usage>): Usage => {
  const total = { requests: 0, bytes: 0, ms: 0 }
  for (const line of lines) add(total, line)
  return total
}

/**
 * The order of a kind of lines. `parentOf` returns a copy of a line under the next more general
 * name, whose depth is one less.
 */
type Hierarchy<Line> = {
  readonly keyOf: (line: Line) => string
  readonly depthOf: (line: Line) => number
  readonly parentOf: (line: Line) => Line
  readonly add: (to: Line, line: Line) => void
}

const merged = <Line extends Usage>(lines: readonly Line[], hierarchy: Hierarchy<Line>): Line[] => {
  const total = totalOf(lines)
  const isBusy = ({ requests, bytes, ms }: Usage): boolean =>
    requests > shareMin * total.requests || bytes > shareMin * total.bytes || ms > shareMin * total.ms
  const levels: (Map<string, Line> | undefined)[] = []
  const put = (line: Line, depth: number): void => {
    const [level, key] = [(levels[depth] ??= new Map<string, Line>()), hierarchy.keyOf(line)]
    const known = level.get(key)
    if (known === undefined) level.set(key, { ...line })
    else hierarchy.add(known, line)
  }
  for (const line of lines) put(line, hierarchy.depthOf(line))
  const kept: Line[] = []
  for (let depth = levels.length - 1; depth >= 0; depth -= 1)
    for (const line of levels[depth]?.values() ?? [])
      if (depth === 0 || isBusy(line)) kept.push(line)
      else put(hierarchy.parentOf(line), depth - 1)
  return kept
}

const withoutStar = (path: string): string => (path.endsWith("/*") ? path.slice(0, -2) : path)

/** Adds up lines with the same path, and merges those with a small share. */
export const mergedPaths = (lines: readonly PathUsage[]): PathUsage[] =>
  merged(lines, {
    keyOf: ({ path }) => path,
    depthOf: ({ path }) => withoutStar(path).split("/").length - 1,
    parentOf: (line) => ({ ...line, path: `${line.path.slice(0, withoutStar(line.path).lastIndexOf("/"))}/*` }),
    add,
  })

/** Adds up lines about the same sessions, and merges those with a small share. */
export const mergedSessions = (lines: readonly SessionUsage[]): SessionUsage[] =>
  merged(lines, {
    keyOf: ({ session, address, identity }) => `${session} ${address} ${identity}`,
    depthOf: ({ session, address, identity }) =>
      Number(session !== null) + Number(address !== null) + Number(identity !== null),
    parentOf: (line) => {
      if (line.session !== null) return { ...line, session: null }
      return line.address === null ? { ...line, identity: null } : { ...line, address: null }
    },
    add: (to, line) => {
      if (line.bytes * to.count > to.bytes * line.count) to.path = line.path
      if (to.session === null) to.count += line.count
      add(to, line)
    },
  })

/** Longer and deeper paths count for their parent, and longer identities are cut. */
const nameLengthMax = 200
const depthMax = 8

const slash = 0x2f
const partHeaderBytes = 9

/**
 * The offset of the path in the body of a request, by operation. A multi counts for the path of its
 * first part.
 */
const pathOffsets = new Map<number, number>([
  ...(
    [
      ...(["create", "create2", "createContainer", "createTTL", "delete", "setData", "setACL", "sync"] as const),
      ...([
        "exists",
        "getData",
        "getACL",
        "getChildren",
        "getChildren2",
        "getAllChildrenNumber",
        "getEphemerals",
      ] as const),
      ...(["addWatch", "checkWatches", "removeWatches"] as const),
    ] as const
  ).map((name) => [opCode[name], 0] as const),
  [opCode.multi, partHeaderBytes],
  [opCode.multiRead, partHeaderBytes],
])

const intAt = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0)

/** The name of the line for the path in these bytes. */
const nameAt = (bytes: Uint8Array, from: number, to: number): string => {
  if (to <= from || bytes[from] !== slash) return ""
  let [depth, lastSlash, at] = [0, from, from]
  for (; at < to && at - from < nameLengthMax && depth <= depthMax; at += 1) {
    if (bytes[at] !== slash) continue
    depth += 1
    lastSlash = at
  }
  const text = Jute.textOf(bytes, from, at < to ? lastSlash : to)
  if (typeof text !== "string") return ""
  return at < to ? `${text}/*` : text
}

/** The name for the request whose body is between `body` and `end`. The request can be malformed. */
const nameInRequest = (bytes: Uint8Array, type: number, body: number, end: number): string => {
  const offset = pathOffsets.get(type)
  if (offset === undefined) return ""
  const from = body + offset + 4
  return nameAt(bytes, from, Math.min(from + intAt(bytes, from - 4), end))
}

const part = emptyBody()

const nameInChange = ({ bytes, txn: { body } }: Applied): string => {
  const hasParts = body.type === txnType.multi && body.listCount > 0
  if (hasParts) locateSub(Jute.readerOf(bytes, body.listFrom), part)
  const { type, pathFrom, pathTo } = hasParts ? part : body
  // Errors and sessions have negative types.
  return type > 0 && type !== txnType.multi ? nameAt(bytes, pathFrom, pathTo) : ""
}

/** The first names under which a client has logged in, without the hashes of passwords. */
const identityOf = ({ identities }: Connection): string =>
  identities
    .slice(0, 4)
    .flatMap((identity) =>
      identity.scheme === "ip"
        ? []
        : `${identity.scheme}:${identity.isSecret ? "" : userOf(identity).slice(0, nameLengthMax)}`,
    )
    .join(" ")

/** The lines of a measurement. `record` adds to those of a path, and of a connection's session. */
const tablesOf = (linesMax: number) => {
  let paths = new Map<string, PathUsage>()
  /**
   * The sessions since the last merge, and those before it. The keys keep no closed connection
   * alive.
   */
  const sessions = new Map<ConnectionStats, SessionUsage>()
  let formerSessions: readonly SessionUsage[] = []

  const pathLines = (): PathUsage[] => mergedPaths([...paths.values()])
  const sessionLines = (): SessionUsage[] => mergedSessions([...formerSessions, ...sessions.values()])

  const record = (path: string, connection: Connection | undefined, usage: Usage): void => {
    const ofPath = paths.get(path)
    if (ofPath === undefined) paths.set(path, { path, ...usage })
    else add(ofPath, usage)
    if (paths.size >= linesMax) paths = new Map(pathLines().map((line) => [line.path, line]))
    if (connection === undefined) return
    const { stats } = connection
    const identity = identityOf(connection)
    const known = sessions.get(stats)
    if (known === undefined) {
      const session = `0x${BigInt.asUintN(64, connection.session).toString(16)}`
      sessions.set(stats, { session, address: stats.address, identity, count: 1, path, ...usage })
    } else {
      add(known, usage)
      known.identity = identity
      if (path !== "") known.path = path
    }
    if (sessions.size < linesMax) return
    formerSessions = sessionLines()
    sessions.clear()
  }
  return { record, result: (): Load => ({ sessions: sessionLines(), paths: pathLines() }) }
}

/** At most this many small requests count for the path and the session of one of them. */
const strideMax = 64

/**
 * Selects the work that is recorded, because finding its lines takes longer than a small request.
 * Large and slow work is always recorded. After `loadExactMax` small ones, only a sample is, and
 * each gets the usage of those before it. The function returns the usage to record, if any.
 */
const samplerOf = ({ loadExactMax, loadLargeBytesMin }: Sizes["service"]) => {
  let [seen, left, random, keptRequests, keptBytes] = [0, 1, 1, 0, 0]
  return (requests: number, bytes: number, ms: number): Usage | undefined => {
    if (ms > 0 || bytes >= loadLargeBytesMin) return { requests, bytes, ms }
    keptRequests += requests
    keptBytes += bytes
    seen += 1
    left -= 1
    if (left > 0) return undefined
    // The stride is random, because a fixed one could always hit the same request of a client's
    // loop.
    random = (random * 16_807) % 0x7fff_ffff
    left = 1 + (random % Math.min(strideMax, Math.ceil(seen / loadExactMax)))
    const usage = { requests: keptRequests, bytes: keptBytes, ms }
    keptRequests = 0
    keptBytes = 0
    return usage
  }
}

/** Counts the time and the sent bytes of one piece of work after the other. */
export type LoadCounter = {
  /** Calls `handle` for a new request. The reader is at its header. */
  readonly countRequest: (
    connection: Connection,
    reader: Jute.Reader,
    handle: (connection: Connection, reader: Jute.Reader) => void,
  ) => void
  /**
   * Ends the present work, and counts for a request that has waited, until `end`. The reader is at
   * its body.
   */
  readonly beginAnswer: (connection: Connection, type: number, reader: Jute.Reader) => void
  /**
   * Calls `send` for the events and the answer that a transaction causes. They count only for its
   * path.
   */
  readonly countChange: (applied: Applied, send: (applied: Applied) => void) => void
  readonly end: () => void
  readonly result: () => Load
}

const headerBytes = 8
const lengthBytes = 4

/**
 * Creates a counter. The clock counts whole milliseconds: a request that takes a hundredth of one
 * sees it advance once in a hundred times, so the sums are right.
 */
export const loadCounterOf = (elapsedMs: () => number, counters: Counters, sizes: Sizes["service"]): LoadCounter => {
  const { record, result } = tablesOf(sizes.loadLinesMax)
  const [sampleRequest, sampleChange] = [samplerOf(sizes), samplerOf(sizes)]
  /**
   * The present work is a change, or the request of a connection, whose body is in `bytes` between
   * `from` and `to`.
   */
  let change: Applied | undefined
  let client: Connection | undefined
  let bytes: Uint8Array = new Uint8Array(0)
  let [type, from, to, requests, answersBefore, beganMs, bytesBefore] = [0, 0, 0, 0, 0, 0, 0]

  /**
   * Reading the clock takes as long as a small request. So a new one uses the readings for its
   * session's renewal, and for its latency.
   */
  const tookMs = (): number => {
    if (client === undefined || requests === 0) return elapsedMs() - beganMs
    const { latency } = client.stats
    return latency.count > answersBefore ? latency.last : elapsedMs() - client.heardAtMs
  }

  const end = (): void => {
    if (change === undefined && client === undefined) return
    const usage = (change === undefined ? sampleRequest : sampleChange)(
      requests,
      counters.bytesSent - bytesBefore,
      tookMs(),
    )
    if (usage !== undefined)
      record(change === undefined ? nameInRequest(bytes, type, from, to) : nameInChange(change), client, usage)
    change = undefined
    client = undefined
  }

  const begin = (): void => {
    end()
    requests = 0
    beganMs = elapsedMs()
    bytesBefore = counters.bytesSent
  }

  return {
    countRequest: (connection, reader, handle) => {
      client = connection
      bytes = reader.bytes
      type = intAt(bytes, reader.at + 4)
      from = reader.at + headerBytes
      to = reader.end
      requests = 1
      answersBefore = connection.stats.latency.count
      bytesBefore = counters.bytesSent - (lengthBytes + to - reader.at)
      handle(connection, reader)
      end()
    },
    beginAnswer: (connection, operation, reader) => {
      begin()
      client = connection
      bytes = reader.bytes
      type = operation
      from = reader.at
      to = reader.end
    },
    countChange: (applied, send) => {
      begin()
      change = applied
      send(applied)
      end()
    },
    end,
    result,
  }
}
