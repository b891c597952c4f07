/**
 * Counters of the service and its connections, shown by srvr, stat, cons and mntr.
 * (Apache: ServerStats, ServerCnxn.) Times are in milliseconds; wall-clock times count from 1970.
 */
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import { permission } from "../../request/prepare/access.ts"
import { opCode } from "../../request/request.ts"
import type { ParsedAcl } from "../../store/tree/acl-cache.ts"
import type { Applied } from "../../store/tree/apply.ts"
import { txnType } from "../../store/tree/txn.ts"
import { type Body, emptyBody, locateSub } from "../../store/tree/txn-layout.ts"
import * as Jute from "../../wire/jute.ts"

/** Response times. `count` is the number of responses; `min` is 0 before the first response. */
export type Latency = {
  min: number
  max: number
  total: number
  count: number
  last: number
  /**
   * A ring buffer of the latest response times, for percentiles. Response number n is at n modulo
   * the length. Undefined where no percentiles are needed.
   */
  readonly recent: Float64Array | undefined
}

/**
 * A child of the root: its name as bytes, and the sizes of the reads or changes of the nodes there.
 * `sizes` covers the nodes that everybody may read. The others are counted by their ACL, because
 * the client port hides their sizes and versions.
 */
type ChildTraffic = {
  readonly name: Uint8Array
  readonly sizes: Latency
  readonly restricted: { acl: ParsedAcl; readonly sizes: Latency }[]
}

/**
 * The sizes of reads or changes by child of the root. `byHash` has the last used child for each
 * hash of a name.
 */
type Traffic = {
  readonly childrenMax: number
  readonly byName: Map<string, ChildTraffic>
  readonly byHash: (ChildTraffic | undefined)[]
}

/** The statistics of one client connection. */
export type ConnectionStats = {
  readonly address: string
  readonly port: number
  /** The wall-clock time of the connection's start. */
  readonly establishedAtMs: number
  /** 0 before the session is known. */
  session: bigint
  timeoutMs: number
  received: number
  sent: number
  /** The number of unanswered requests. */
  outstanding: number
  /** The last operation as cons shows it, such as GETD; NA before the first. */
  lastOperation: string
  lastCxid: number
  /** The high and low halves of the zxid in the last response. */
  lastZxidHigh: number
  lastZxidLow: number
  /** The wall-clock time of the last response. */
  lastResponseAtMs: number
  readonly latency: Latency
}

/** Counters since the server's start, or since they were last reset. */
export type Counters = {
  received: number
  sent: number
  readonly latency: Latency
  /** Latency of reads and of writes, for metrics. */
  readonly readLatency: Latency
  readonly updateLatency: Latency
  /** The number of closed connections for each reason. */
  readonly closed: Map<string, number>
  /**
   * The number of requests that exceeded a quota while this server led, by the first name of their
   * path.
   */
  readonly quotaErrors: Map<string, number>
  readonly readTraffic: Traffic
  readonly writeTraffic: Traffic
  requests: number
  /** The number of requests to create or resume a session. */
  connectRequests: number
  /** The number of those that resume a session. */
  resumeRequests: number
  /** The number of resumed sessions about which learners asked this server. */
  revalidations: number
  sessionsExpired: number
  bytesReceived: number
  bytesSent: number
  authFailed: number
  /** The sizes of the transactions that this server proposed; -1 before the first. */
  lastProposalBytes: number
  minProposalBytes: number
  maxProposalBytes: number
  /** The sizes of the frames sent to clients, without the length prefix; -1 before the first. */
  lastResponseBytes: number
  minResponseBytes: number
  maxResponseBytes: number
}

/**
 * Creates an empty record of response times. It keeps the latest `recentMax` response times for
 * percentiles.
 */
export const noLatency = (recentMax = 0): Latency => ({
  min: 0,
  max: 0,
  total: 0,
  count: 0,
  last: 0,
  recent: recentMax === 0 ? undefined : new Float64Array(recentMax),
})

/** Records a response time. */
export const countLatency = (latency: Latency, tookMs: number): void => {
  if (latency.recent !== undefined) latency.recent[latency.count % latency.recent.length] = tookMs
  latency.last = tookMs
  latency.min = latency.count === 0 ? tookMs : Math.min(latency.min, tookMs)
  latency.max = Math.max(latency.max, tookMs)
  latency.total += tookMs
  latency.count += 1
}

/** Resets a record of response times. */
const resetLatency = (latency: Latency): void => void Object.assign(latency, { ...noLatency(), recent: latency.recent })

/** Records the size of a frame sent to a client, without the length prefix. */
export const countResponse = (counters: Counters, bytes: number): void => {
  counters.lastResponseBytes = bytes
  if (bytes < counters.minResponseBytes || counters.minResponseBytes === -1) counters.minResponseBytes = bytes
  if (bytes > counters.maxResponseBytes) counters.maxResponseBytes = bytes
}

/** The number of different hashes of names; a power of two. */
const hashes = 256

const noTraffic = (childrenMax: number): Traffic => ({
  childrenMax,
  byName: new Map(),
  byHash: Array.from({ length: hashes }, () => undefined),
})

/** Creates the counters of a server that has not received anything yet. */
export const noCounters = ({ latenciesMax, countedChildrenMax } = usualSizes.service): Counters => ({
  received: 0,
  sent: 0,
  latency: noLatency(),
  readLatency: noLatency(latenciesMax),
  updateLatency: noLatency(latenciesMax),
  closed: new Map(),
  quotaErrors: new Map(),
  readTraffic: noTraffic(countedChildrenMax),
  writeTraffic: noTraffic(countedChildrenMax),
  requests: 0,
  connectRequests: 0,
  resumeRequests: 0,
  revalidations: 0,
  sessionsExpired: 0,
  bytesReceived: 0,
  bytesSent: 0,
  authFailed: 0,
  lastProposalBytes: -1,
  minProposalBytes: -1,
  maxProposalBytes: -1,
  lastResponseBytes: -1,
  minResponseBytes: -1,
  maxResponseBytes: -1,
})

/** Resets all counters except the numbers of closed connections, and the sizes by child of the root. */
export const resetCounters = (counters: Counters, sizes: Sizes["service"]): void => {
  const { closed, quotaErrors, latency, readLatency, updateLatency, readTraffic, writeTraffic } = counters
  for (const name of quotaErrors.keys()) quotaErrors.set(name, 0)
  for (const one of [latency, readLatency, updateLatency]) resetLatency(one)
  Object.assign(counters, noCounters(sizes), {
    closed,
    quotaErrors,
    latency,
    readLatency,
    updateLatency,
    readTraffic,
    writeTraffic,
  })
}

/**
 * Children with longer names are not counted. A name stays in memory after its node is deleted, and
 * `mntr` repeats it in ten lines.
 */
const nameBytesMax = 255

const slash = 0x2f

const isAt = ({ name }: ChildTraffic, bytes: Uint8Array, from: number, to: number): boolean => {
  if (name.length !== to - from) return false
  for (let at = 0; at < name.length; at += 1) if (name[at] !== bytes[from + at]) return false
  return true
}

/** Limits of the ACLs that a child keeps, because they stay in memory after their nodes are deleted. */
const keptAcls = { countMax: 4, entriesMax: 8, idLengthMax: 128 }

/** Stands for all ACLs beyond these limits. It permits nothing, so only operators see their traffic. */
const otherAcls: ParsedAcl = { list: null, worldPerms: 0 }

const isSameAcl = ({ list: one }: ParsedAcl, { list: other }: ParsedAcl): boolean =>
  one?.length === other?.length &&
  (one ?? []).every(
    ({ perms, scheme, id }, at) => id === other?.[at]?.id && scheme === other[at].scheme && perms === other[at].perms,
  )

const isSmall = ({ list }: ParsedAcl): boolean =>
  list !== null && list.length <= keptAcls.entriesMax && list.every(({ id }) => id.length <= keptAcls.idLengthMax)

const restrictedSizes = (child: ChildTraffic, acl: ParsedAcl): Latency => {
  const { restricted } = child
  for (const group of restricted) if (group.acl === acl) return group.sizes
  // The tree parses a list again if no node has used it for a while.
  for (const group of restricted)
    if (group.acl !== otherAcls && isSameAcl(group.acl, acl)) {
      group.acl = acl
      return group.sizes
    }
  if (acl !== otherAcls && (restricted.length >= keptAcls.countMax || !isSmall(acl)))
    return restrictedSizes(child, otherAcls)
  const sizes = noLatency()
  restricted.push({ acl, sizes })
  return sizes
}

/** Adds up a child's traffic at the nodes that a caller could read when they were accessed. */
export const readableSizes = ({ sizes, restricted }: ChildTraffic, mayRead: (acl: ParsedAcl) => boolean): Latency => {
  const sum = { ...sizes }
  for (const { acl, sizes: more } of restricted) {
    if (!mayRead(acl)) continue
    sum.min = sum.count === 0 ? more.min : Math.min(sum.min, more.min)
    sum.max = Math.max(sum.max, more.max)
    sum.total += more.total
    sum.count += more.count
  }
  return sum
}

/**
 * Counts an access to the path in these bytes. The root itself does not count.
 * (Apache: DataTree.updateReadStat, updateWriteStat.)
 */
export const countTraffic = (
  traffic: Traffic,
  bytes: Uint8Array,
  from: number,
  to: number,
  size: number,
  acl: ParsedAcl,
): void => {
  let end = from + 1
  let hash = 0
  for (; end < to && bytes[end] !== slash; end += 1) hash = (31 * hash + (bytes[end] as number)) & (hashes - 1)
  if (end <= from + 1 || end - (from + 1) > nameBytesMax) return
  // Decoding the name is slow, and applications use few children, so most accesses find theirs by
  // the hash.
  let child = traffic.byHash[hash]
  if (child === undefined || !isAt(child, bytes, from + 1, end)) {
    const name = Jute.textOf(bytes, from + 1, end)
    if (typeof name !== "string") return
    child = traffic.byName.get(name)
    if (child === undefined) {
      if (traffic.byName.size >= traffic.childrenMax) return
      child = { name: bytes.slice(from + 1, end), sizes: noLatency(), restricted: [] }
      traffic.byName.set(name, child)
    }
    traffic.byHash[hash] = child
  }
  countLatency((acl.worldPerms & permission.read) === 0 ? restrictedSizes(child, acl) : child.sizes, size + to - from)
}

/** Counts an operation if it has made the change at `index`. Returns the index of the next change. */
const countChange = (traffic: Traffic, { bytes, changes, changeCount }: Applied, index: number, body: Body): number => {
  const { type, pathFrom, pathTo, dataFrom, dataTo } = body
  const change = index < changeCount ? changes[index] : undefined
  if (change?.pathFrom !== pathFrom) return index
  switch (type) {
    case txnType.create:
    case txnType.create2:
    case txnType.createContainer:
    case txnType.createTTL:
    case txnType.setData:
      countTraffic(traffic, bytes, pathFrom, pathTo, dataFrom === -1 ? 0 : dataTo - dataFrom, change.acl)
      return index + 1
    case txnType.delete:
    case txnType.deleteContainer:
      countTraffic(traffic, bytes, pathFrom, pathTo, 0, change.acl)
      return index + 1
    default:
      return index
  }
}

const part = emptyBody()

/** Counts the changes of a transaction. */
export const countChanges = (traffic: Traffic, applied: Applied): void => {
  const { body, failed } = applied.txn
  if (body.type !== txnType.multi) return void countChange(traffic, applied, 0, body)
  if (failed) return
  const reader = Jute.readerOf(applied.bytes, body.listFrom)
  for (let left = body.listCount, index = 0; left > 0; left -= 1) {
    locateSub(reader, part)
    index = countChange(traffic, applied, index, part)
  }
}

/** The names of operations in the output of cons and stat. (Apache: Request.op2String, shortened.) */
export const shortNames: Readonly<Record<number, string>> = {
  [opCode.create]: "CREA",
  [opCode.create2]: "CRE2",
  [opCode.createTTL]: "CRET",
  [opCode.createContainer]: "CREC",
  [opCode.delete]: "DELE",
  [opCode.exists]: "EXIS",
  [opCode.getData]: "GETD",
  [opCode.setData]: "SETD",
  [opCode.sync]: "SYNC",
  [opCode.ping]: "PING",
  [opCode.getChildren]: "GETC",
  [opCode.getChildren2]: "GETC",
  [opCode.getAllChildrenNumber]: "GETACN",
  [opCode.getEphemerals]: "GETE",
  [opCode.getACL]: "GETA",
  [opCode.setACL]: "SETA",
  [opCode.multi]: "MULT",
  [opCode.multiRead]: "MLTR",
  [opCode.reconfig]: "RECO",
  [opCode.setWatches]: "SETW",
  [opCode.setWatches2]: "STW2",
  [opCode.addWatch]: "ADDW",
  [opCode.checkWatches]: "CHKW",
  [opCode.removeWatches]: "REMW",
  [opCode.whoAmI]: "HOMI",
  [opCode.closeSession]: "CLOS",
}

/** Resets the counters of a connection. */
export const resetConnection = (stats: ConnectionStats): void => {
  stats.received = 0
  stats.sent = 0
  stats.lastOperation = "NA"
  stats.lastCxid = -1
  stats.lastZxidHigh = -1
  stats.lastZxidLow = -1
  stats.lastResponseAtMs = 0
  resetLatency(stats.latency)
}
