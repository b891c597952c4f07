/**
 * Converts the packets of a run to the events that module WireTrace of the specification reads. An event also contains facts that only later
 * packets show, such as the last transaction that a server reports next. So the search need not try every possible state of its disk.
 */
import { type Ensemble, isQuorum, type ServerId } from "../../base/ensemble.ts"
import { epochOf, numberOf } from "../live/clients/history.ts"
import type { ObservedRun, Passed, RunConnection } from "./observed-run.ts"
import { type Disk, diskIn, type Facts, type Survey, surveyOf, unknown, unknownDisk } from "./run-survey.ts"
import { isMarker } from "./zxids.ts"

/** A value of a record. */
type Data = number | boolean | string | readonly Data[] | { readonly [field: string]: Data }

/** An event of the specification. */
type RunEvent = {
  readonly record: { readonly [field: string]: Data }
  /** The position of its packet in the run. */
  readonly index: number
  /** The positions of later packets that show the disks in this event. */
  readonly shownBy: readonly number[]
}

/** The constants and the events of the specification. Servers have their positions in the ensemble as ids, beginning with 1. */
export type SpecifiedRun = {
  readonly constants: { readonly [name: string]: Data }
  readonly events: readonly RunEvent[]
}

/** The largest counter and the number of epochs in a trace (Spec: LargeCounterLimit; numbers have 32 bits). */
const counterLimit = 2 ** 20
const epochsMax = 2000

/** The number of proposals after which the specification forgets common transactions. */
const forgetInterval = 32

/** The types of events in which servers can change their role, or catch up with their log. */
const eventsWithDisks = new Set(["FOLLOWERINFO", "CLOSE", "FORGET"])

/** The events of a run, or the reason why the specification cannot describe it. */
export const specifiedRun = ({ passed }: ObservedRun, ensemble: Ensemble): SpecifiedRun | string => {
  const { members, positions, voters } = ensemble
  const alone = voters.find((position) => isQuorum(ensemble, (one) => one === position))
  if (alone !== undefined) return `server ${members[alone]?.id} is a quorum by itself, so it can lead without sending packets`
  const survey = surveyOf(passed)
  const { reports, zxids, epochs, firstTerm, unanswered } = survey
  const firstEpoch = Math.min(...epochs)
  if (Math.max(...epochs) - firstEpoch >= epochsMax) return `the packets belong to more than ${epochsMax.toLocaleString("en-US")} epochs`
  if ([...zxids].some((zxid) => epochOf(zxid) >= firstTerm && zxid % 2 ** 32 >= counterLimit))
    return `an epoch has more than ${counterLimit.toLocaleString("en-US")} transactions`

  const epochIn = (epoch: number): number => Math.max(0, epoch - firstEpoch)
  const old = [...zxids].filter((zxid) => zxid > 0 && epochOf(zxid) < firstTerm).toSorted((a, b) => a - b)
  const places = new Map(old.map((zxid, place) => [zxid, place + 1]))
  const zxidIn = (zxid: number): number => (zxid === 0 ? 0 : (places.get(zxid) ?? epochIn(epochOf(zxid)) * counterLimit + (zxid % 2 ** 32)))
  const serverIn = (id: ServerId): number => (positions.get(id) ?? unknown) + 1
  const setOf = (servers: Iterable<ServerId> = []): Data => ({ "#set": [...servers].map(serverIn) })
  const diskOf = (server: ServerId, index: number, shown: number[] = []): Disk => {
    const { accepted, current, last, shownBy } = diskIn(reports.get(server), index)
    shown.push(...shownBy)
    return {
      accepted: accepted === unknown ? unknown : epochIn(accepted),
      current: current === unknown ? unknown : epochIn(current),
      last: last === unknown ? unknown : zxidIn(last),
    }
  }
  const initialDisk = members.map(({ id }) => {
    const shown = reports.get(id) ?? []
    // A server that leads first can have promised every earlier epoch. The last one allows most.
    const accepted = shown.flatMap((report) =>
      report._tag === "Accepted" ? report.accepted : report._tag === "Proposes" ? report.epoch - 1 : [],
    )
    const current = shown.flatMap((report) => (report._tag === "History" && report.current !== unknown ? report.current : []))
    const [last, lowest] = [diskOf(id, 0).last, Math.min(...(accepted.length === 0 ? [firstEpoch] : accepted))]
    return {
      accepted: epochIn(lowest),
      current: epochIn(current[0] ?? lowest),
      history: last <= 0 ? [] : [{ zxid: last, by: 0 }],
    }
  })

  const events: RunEvent[] = []
  const proposals = new Map<ServerId, number>()
  for (const { one, index, at, connection: known, roles } of inOrder(passed, survey)) {
    const { connection, packet } = one
    const { leader, learner } = connection
    if (learner === undefined || !positions.has(learner) || !positions.has(leader)) continue
    const add = (type: string, more: RunEvent["record"] = {}): void => {
      const shownBy: number[] = []
      const diskNow = (id: ServerId): Disk => (id === leader || id === learner ? diskOf(id, at, shownBy) : unknownDisk)
      const shown = eventsWithDisks.has(type) ? { disk: members.map(({ id }) => diskNow(id)) } : {}
      events.push({ record: { type, leader: serverIn(leader), learner: serverIn(learner), ...shown, ...more }, index, shownBy })
    }
    // The receiver does not read packets of an earlier role.
    if (at >= roles.learner.end || (packet !== undefined && at >= roles.leader.end)) continue
    switch (packet?._tag) {
      case undefined:
        add("CLOSE")
        break
      case "FOLLOWERINFO":
      case "OBSERVERINFO":
        add("FOLLOWERINFO", {
          epoch: epochIn(packet.acceptedEpoch),
          term: epochIn(roles.leader.term),
          unanswered: setOf(unanswered.get(index)),
        })
        break
      case "LEADERINFO":
        add("LEADERINFO", { epoch: epochIn(packet.epoch), unanswered: setOf(unanswered.get(index)) })
        break
      case "NEWLEADER":
        add("NEWLEADER", { epoch: epochIn(packet.epoch) })
        break
      case "ACKEPOCH":
        add("ACKEPOCH", { rejoins: packet.epoch < 0, epoch: epochIn(packet.epoch), zxid: zxidIn(numberOf(packet.lastZxid)) })
        break
      case "DIFF":
      case "TRUNC":
      case "SNAP": {
        const start = packet._tag === "DIFF" ? known.reported : numberOf(packet.zxid)
        add("SYNC", { zxid: zxidIn(start), initial: known.initial === undefined ? unknown : zxidIn(known.initial) })
        break
      }
      case "PROPOSAL":
      case "INFORM": {
        add("PROPOSAL", { zxid: zxidIn(numberOf(packet.txn.zxid)), informs: packet._tag === "INFORM" })
        const count = (proposals.get(leader) ?? 0) + 1
        proposals.set(leader, count)
        if (count % forgetInterval === 0) add("FORGET")
        break
      }
      case "COMMIT":
      case "ACK":
        add(packet._tag, { zxid: zxidIn(numberOf(packet.zxid)) })
        break
      case "UPTODATE":
        add("UPTODATE")
        break
      default:
    }
  }
  const votes = voters.flatMap((position) => members[position] ?? [])
  return {
    constants: {
      Server: { "#set": members.map(({ id }) => serverIn(id)) },
      Voter: { "#set": votes.map(({ id }) => serverIn(id)) },
      Weight: { "#fn": votes.map(({ id, weight }) => [serverIn(id), weight]) },
      Group: { "#fn": votes.map(({ id, group }) => [serverIn(id), group]) },
      InitialDisk: initialDisk,
      OldMarkers: { "#set": old.filter(isMarker).map(zxidIn) },
    },
    events,
  }
}

/** The value of `Role.term` for a server that follows. */
const follows = -1

/** The time in which a server leads one term, or follows on one connection. `end` is the position of the packet that begins its next role. */
type Role = { readonly term: number; end: number }

/** A packet with its place in the run. */
type Placed = {
  readonly one: Passed
  readonly index: number
  /** The position at which the packet takes effect. */
  readonly at: number
  readonly connection: Facts
  readonly roles: { readonly learner: Role; readonly leader: Role }
}

/**
 * Orders the packets so that each one passes while its sender still has the role in which it has sent the packet. Packets can arrive after the
 * first packet of the next role, because that is on another connection.
 */
const inOrder = (passed: readonly Passed[], { facts }: Survey): readonly Placed[] => {
  const now = new Map<ServerId, Role>()
  const roles = new Map<RunConnection, Placed["roles"]>()
  const begins = (server: ServerId, term: number, index: number): Role => {
    const before = now.get(server)
    if (before !== undefined) before.end = index
    const role = { term, end: Number.POSITIVE_INFINITY }
    now.set(server, role)
    return role
  }
  for (const [index, { connection, packet }] of passed.entries()) {
    const { leader, learner } = connection
    if (learner === undefined || (packet?._tag !== "FOLLOWERINFO" && packet?._tag !== "OBSERVERINFO")) continue
    const role = begins(learner, follows, index)
    const term = facts.get(connection)?.term
    // Without LEADERINFO, the connection changes nothing but the roles.
    if (term === undefined) continue
    const known = now.get(leader)
    roles.set(connection, { learner: role, leader: known?.term === term ? known : begins(leader, term, index) })
  }
  return passed
    .flatMap((one, index) => {
      const [connection, both] = [facts.get(one.connection), roles.get(one.connection)]
      if (connection === undefined || both === undefined) return []
      const isLate = one.packet !== undefined && both[one.side].end <= index
      return [{ one, index, at: isLate ? both[one.side].end - 0.5 : index, connection, roles: both }]
    })
    .sort((a, b) => a.at - b.at)
}
