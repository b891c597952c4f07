/** Assembles one history from the logs of several servers: copies each transaction from a server that has it. */
import * as Zxid from "../base/zxid.ts"
import { entriesAfter } from "../store/storage/after-damage.ts"
import { fileInput, type FileReading, type LogName, logsIn, Unreadable } from "../store/storage/directory.ts"
import { inLog } from "../store/storage/file-step.ts"
import { adjacent, entryFrameBytes, isNextInEpoch, zxidOf } from "../store/storage/log-entry.ts"
import { recoveryRules } from "../store/storage/recovery-rules.ts"
import { replay } from "../store/storage/replay.ts"
import { type Replica } from "../store/storage/replica.ts"
import { RecentTxns } from "../store/storage/window.ts"
import type { Server } from "./data-folders.ts"
import { skipsSnapshot } from "./epoch-gaps.ts"
import { areReadableAfter, endsBefore } from "./history-comparison.ts"
import type { LogFacts } from "./log-facts.ts"

/** The last copied transaction, and a function that receives each transaction in order. */
export type Copy = { last: Zxid.Zxid; readonly add: (txn: Uint8Array) => void }

/** A state machine that copies transactions instead of applying them. */
const copying: Pick<Replica<Copy>, "apply"> = {
  apply: (copy, bytes, from, to) => {
    const txn = bytes.subarray(from, to)
    copy.last = zxidOf(txn)
    copy.add(txn)
    return undefined
  },
}

/** Stops where the logs of this server lack what one of its snapshots has. */
const copyingFrom = ({ facts }: Server): typeof copying => {
  const labels = facts.snapshots.flatMap(({ state, label }) => (state === "usable" ? [label] : []))
  return {
    apply: (copy, bytes, from, to) =>
      skipsSnapshot(labels, copy.last, zxidOf(bytes.subarray(from, to)))
        ? "transactions are missing"
        : copying.apply(copy, bytes, from, to),
  }
}

/** The highest zxid that is lower than another one. */
const highestBefore = ({ epoch, counter }: Zxid.Zxid): Zxid.Zxid =>
  counter > Zxid.firstCounter ? { epoch, counter: counter - 1 } : { epoch: epoch - 1, counter: 0xffff_ffff }

/** Logs of a server that can contain the next transactions. They are read up to `until`. */
type LogSource = { readonly server: Server; readonly logs: readonly LogName[]; readonly until: Zxid.Zxid | undefined }

/**
 * Lists the logs that can contain the transactions after `last`, in this order:
 *
 * 1. All logs of the first server. If some are unreadable, the readable ones alone are the next source, up to the first gap.
 * 2. If transactions are missing there, the logs of the other servers, but only up to the next transaction that the first server has. So if
 *    servers have different transactions, those of the first server are used.
 * 3. The logs of the first server, starting with the one that begins directly after `last`. So damage in earlier logs does not stop the copying,
 *    unless they can contain more transactions of the same epoch.
 * 4. The logs of the other servers, without a limit.
 */
const sourcesAfter = (servers: readonly Server[], last: Zxid.Zxid): readonly LogSource[] => {
  const [first, ...others] = servers
  if (first === undefined) return []
  const namesOf = ({ facts }: Server): readonly LogName[] => logsIn(facts.names.log.names)
  /** The readable logs before the first unreadable one that can contain transactions after `last`. Empty if all logs are readable. */
  const withoutUnreadable = (server: Server): readonly LogName[] => {
    const { logs } = server.facts.logs
    const unreadable = new Set(logs.flatMap((log) => (log.unreadable === undefined ? [] : [log.name])))
    const end = logs.findIndex(({ name }, index) => unreadable.has(name) && !endsBefore(last, logs[index + 1]))
    const before = namesOf(server).slice(0, end < 0 ? undefined : end)
    return unreadable.size === 0 ? [] : before.filter(({ name }) => !unreadable.has(name))
  }
  /** The logs, starting with the one that begins directly after `last`. */
  const withoutEarlier = (server: Server): readonly LogName[] => {
    const { logs } = server.facts.logs
    const begin = logs.findIndex(({ label }) => adjacent(last, label))
    const isWhole = begin >= 0 && areReadableAfter(last, logs.slice(0, begin), logs[begin])
    return isWhole ? namesOf(server).slice(begin) : []
  }
  const next = first.facts.logs.segments.find((segment) => Zxid.compare(segment.first, last) > 0)?.first
  return [
    { server: first, logs: namesOf(first), until: undefined },
    { server: first, logs: withoutUnreadable(first), until: undefined },
    ...(next === undefined ? [] : others).flatMap((server) =>
      [namesOf(server), withoutUnreadable(server)].map((logs) => ({ server, logs, until: next && highestBefore(next) })),
    ),
    { server: first, logs: withoutEarlier(first), until: undefined },
    ...others.flatMap((server) =>
      [namesOf(server), withoutUnreadable(server), withoutEarlier(server)].map((logs) => ({ server, logs, until: undefined })),
    ),
  ]
}

/**
 * Continues the copy with the valid transactions after damage in a log. The first transaction after a damaged part must have the next
 * counter of the same epoch. Otherwise, transactions from the damaged part can be missing.
 */
function* copyAfterDamage({ name, end }: LogFacts, copy: Copy): FileReading<void> {
  const input = fileInput(inLog(name))
  /** The offset at which the transaction directly after `copy.last` begins. */
  let next = 0
  try {
    yield* entriesAfter(input, end.offset + 1, (epoch, counter, from, to, bytes) => {
      const zxid = { epoch, counter }
      const order = Zxid.compare(zxid, copy.last)
      if (order < 0) return true
      if (order > 0) {
        if (!(input.offset + from === next ? adjacent : isNextInEpoch)(copy.last, zxid)) return false
        copying.apply(copy, bytes, from, to)
      }
      next = input.offset + to + entryFrameBytes
      return true
    })
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
  }
}

/** Copies the transactions after `copy.last` from one of the servers. */
const copyNext = async (servers: readonly Server[], copy: Copy, pause: () => Promise<void>): Promise<void> => {
  const from = copy.last
  const isCopied = (): boolean => !Zxid.equal(copy.last, from)
  for (const { server, logs, until } of sourcesAfter(servers, from)) {
    const settings = { logs, replica: copyingFrom(server), rules: recoveryRules, recent: new RecentTxns(0) }
    await server.source.read(replay({ ...settings, ...(until === undefined ? {} : { until }) }, copy, from), pause)
    await pause()
    if (isCopied()) return
  }
  for (const { source, facts } of servers)
    for (const log of facts.logs.logs) {
      if (!log.afterDamage.some(({ last }) => Zxid.compare(last, from) > 0)) continue
      await source.read(copyAfterDamage(log, copy), pause)
      await pause()
      if (isCopied()) return
    }
}

/** True for a transaction that was logged after the audit had read the files. */
const isAfterAudit = (servers: readonly Server[], zxid: Zxid.Zxid): boolean =>
  servers
    .flatMap(({ facts: { logs } }) =>
      [logs.segments, logs.logs.map(({ last }) => ({ last: last?.zxid })), logs.logs.flatMap(({ afterDamage }) => afterDamage)].flat(),
    )
    .every(({ last = Zxid.zero }) => Zxid.compare(last, zxid) < 0)

/**
 * Copies the transactions after `copy.last`, until no server has the next one. A running server always gets another one, so the copy also ends
 * when it has passed all that the audit has seen. `pause` is called after each part.
 */
export const copyHistory = async (servers: readonly Server[], copy: Copy, pause: () => Promise<void>): Promise<void> => {
  let from: Zxid.Zxid
  do {
    from = copy.last
    await copyNext(servers, copy, pause)
  } while (!Zxid.equal(from, copy.last) && !isAfterAudit(servers, copy.last))
}
