/** Collects the facts that packets show about the epochs, the disks and the leaders of a run. */
import { type ServerId } from "../../base/ensemble.ts"
import { epochOf, numberOf } from "../live/clients/history.ts"
import type { Passed, RunConnection } from "./observed-run.ts"

/** A value that no packet shows. */
export const unknown = -1

/** The content of a disk, as far as packets show it. */
export type Disk = { readonly accepted: number; readonly current: number; readonly last: number }

export const unknownDisk: Disk = { accepted: unknown, current: unknown, last: unknown }

/** The facts about a connection. */
export type Facts = {
  /** The epoch in LEADERINFO. */
  term: number | undefined
  reported: number
  /** The end of the leader's history before its term, as far as the learner has received it; undefined if it is unknown. */
  end: number | undefined
  committedEnd: number
  /** The last committed transaction before NEWLEADER. */
  initial: number | undefined
}

/** A packet that shows a part of a server's disk. */
type Report = { readonly index: number } &
  /** `isNew` is true if the server may have promised the epoch as a leader, without showing it to others. */
  (
    | { readonly _tag: "Accepted"; readonly accepted: number; readonly isNew: boolean }
    | { readonly _tag: "History"; readonly current: number; readonly last: number | undefined }
    /** The server proposes this epoch as a leader. */
    | { readonly _tag: "Proposes"; readonly epoch: number }
    /** The history of a new leader. */
    | { readonly _tag: "Leads"; readonly last: number | undefined }
  )

/** Facts about the whole run. */
export type Survey = {
  readonly facts: ReadonlyMap<RunConnection, Facts>
  readonly reports: ReadonlyMap<ServerId, readonly Report[]>
  readonly zxids: ReadonlySet<number>
  readonly epochs: ReadonlySet<number>
  /** The first epoch that was proposed in the run. */
  readonly firstTerm: number
  /**
   * The learners to which a server has shown no epoch, by the position of the packet with which it shows one again. In the meantime, it may
   * have promised epochs as a leader.
   */
  readonly unanswered: ReadonlyMap<number, ReadonlySet<ServerId>>
}

const termKey = (leader: ServerId, term: number): string => `${leader} ${term}`

/** Reads all packets of a run. */
export const surveyOf = (passed: readonly Passed[]): Survey => {
  const facts = new Map<RunConnection, Facts>()
  const reports = new Map<ServerId, Report[]>()
  const zxids = new Set<number>()
  const epochs = new Set<number>()
  const led = new Set<string>()
  const unanswered = new Map<number, ReadonlySet<ServerId>>()
  const waiting = new Map<ServerId, Set<ServerId>>()
  const answered = new Set(passed.flatMap(({ connection, packet }) => (packet?._tag === "LEADERINFO" ? [connection] : [])))
  let firstTerm = Number.POSITIVE_INFINITY
  const add = (server: ServerId, report: Report): void => {
    const known = reports.get(server)
    if (known === undefined) reports.set(server, [report])
    else known.push(report)
  }
  const showsEpoch = (server: ServerId, index: number): void => {
    unanswered.set(index, waiting.get(server) ?? new Set())
    waiting.delete(server)
  }
  for (const [index, { connection, packet }] of passed.entries()) {
    const { leader, learner } = connection
    if (packet === undefined || learner === undefined) continue
    const known = facts.get(connection) ?? { term: undefined, reported: 0, end: 0, committedEnd: 0, initial: undefined }
    facts.set(connection, known)
    const isEarlier = (zxid: number): boolean => known.term === undefined || epochOf(zxid) < known.term
    const begins = (zxid: number): void => {
      known.end = isEarlier(zxid) ? zxid : undefined
      known.committedEnd = zxid
      zxids.add(zxid)
    }
    switch (packet._tag) {
      case "FOLLOWERINFO":
      case "OBSERVERINFO":
        epochs.add(packet.acceptedEpoch)
        add(learner, { index, _tag: "Accepted", accepted: packet.acceptedEpoch, isNew: waiting.has(learner) })
        if (answered.has(connection)) showsEpoch(learner, index)
        else waiting.set(leader, (waiting.get(leader) ?? new Set()).add(learner))
        break
      case "LEADERINFO":
        known.term = packet.epoch
        firstTerm = Math.min(firstTerm, packet.epoch)
        epochs.add(packet.epoch).add(packet.epoch - 1)
        add(leader, { index, _tag: "Proposes", epoch: packet.epoch })
        showsEpoch(leader, index)
        break
      case "ACKEPOCH": {
        known.reported = numberOf(packet.lastZxid)
        zxids.add(known.reported)
        const rejoins = packet.epoch < 0
        if (!rejoins) epochs.add(packet.epoch)
        const last = rejoins && known.reported === 0 ? undefined : known.reported
        add(learner, { index, _tag: "History", current: packet.epoch, last })
        break
      }
      case "DIFF":
        begins(known.reported)
        break
      case "TRUNC":
      case "SNAP":
        begins(numberOf(packet.zxid))
        break
      case "PROPOSAL":
      case "INFORM": {
        const zxid = numberOf(packet.txn.zxid)
        zxids.add(zxid)
        if (isEarlier(zxid)) known.end = Math.max(known.end ?? 0, zxid)
        if (packet._tag === "INFORM") known.committedEnd = Math.max(known.committedEnd, zxid)
        break
      }
      case "COMMIT":
        known.committedEnd = Math.max(known.committedEnd, numberOf(packet.zxid))
        break
      case "NEWLEADER":
        known.initial = known.committedEnd
        if (!led.has(termKey(leader, packet.epoch))) add(leader, { index, _tag: "Leads", last: known.end })
        led.add(termKey(leader, packet.epoch))
        break
      default:
    }
  }
  return { facts, reports, zxids, epochs, firstTerm, unanswered }
}

/** The disk that a server has when it sends its next packets. Later changes of the disk hide the fields that were not shown before. */
export const diskIn = (reports: readonly Report[] = [], index: number): Disk & { readonly shownBy: readonly number[] } => {
  let accepted: number | undefined
  let current = unknown
  /** The epochs that the server proposes before it reports its disk. It may have adopted one of them. */
  const proposed = new Set<number>()
  const shownBy: number[] = []
  for (const report of reports) {
    if (report.index < index) continue
    shownBy.push(report.index)
    if (report._tag === "Accepted") accepted ??= report.isNew ? unknown : report.accepted
    if (report._tag === "Proposes") {
      proposed.add(report.epoch)
      accepted ??= unknown
    }
    if (report._tag === "History" && !proposed.has(report.current)) current = report.current
    if (report._tag === "History" || report._tag === "Leads")
      return { accepted: accepted ?? unknown, current, last: report.last ?? unknown, shownBy }
  }
  return { accepted: accepted ?? unknown, current, last: unknown, shownBy }
}
