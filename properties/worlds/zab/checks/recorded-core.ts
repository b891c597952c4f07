/**
 * Compares the recorded steps of one server with module ZabCore. Each action there belongs to one server, and its conditions are about the disk of
 * this server and about facts, which never become false. So one server can be compared alone: a received packet counts as a fact, and a sent packet
 * must be true. If all servers pass, their ensemble takes only steps of ZabCore. A history is known by its last zxid.
 *
 * The steps of a leader are also compared with the conditions that module ReconfigurationCore adds, and those of a server under repair with
 * module RepairCore.
 */
import { type Ensemble, ensembleOf, isQuorum, meetsEveryQuorum } from "../../../../src/base/ensemble.ts"
import type { Loss } from "../../../../src/protocol/extensions/repair/state.ts"
import type {
  EarlyCommitEvent,
  RepairEvent,
  TracedMember,
  TracedZabPacket,
  TracedZabServer,
  ZabEvent,
} from "../../../../src/protocol/trace/event.ts"
import type { CoreRule } from "./core.ts"
import { areNear } from "./near.ts"
import type { ChangeRule, Configurations, RepairRule } from "../../../traces/zab/changes.ts"

type Step = Extract<ZabEvent, { readonly after: unknown }>
type Start = Extract<ZabEvent, { readonly disk: unknown }>
type Rule = CoreRule | ChangeRule | RepairRule
type Broken = Rule | undefined

const zxidIn = ({ zxid = "0" }: TracedZabPacket): bigint => BigInt(zxid)
const epochOf = (zxid: bigint): number => Number(zxid >> 32n)
const isMarker = (zxid: bigint): boolean => (zxid & 0xffff_ffffn) === 0n
const later = (one: bigint, other: bigint): bigint => (one > other ? one : other)
const acknowledgesProposal = (packet: TracedZabPacket): boolean => packet.type === "ACK" && !isMarker(zxidIn(packet))
const beginsSync = ({ type }: TracedZabPacket): boolean => type === "DIFF" || type === "TRUNC" || type === "SNAP"

/** The disk of the server. `logged` is the end of its history, and `early` its last early commit. */
type Disk = { accepted: number; current: number; logged: bigint; early: bigint }

/** The conditions of ZabCore for a server in a role. Each function is called before the disk changes. */
type Role = {
  readonly hear: (from: number, packet: TracedZabPacket) => void
  readonly promise: (epoch: number) => void
  /** Before the action `Start`, any part of the outstanding disk tasks can be done. */
  readonly write: (logged: bigint, action: string) => Broken
  readonly adopt: (epoch: number) => Broken
  /** Compares the sent packets and the shown history. */
  readonly act: (step: Step) => Broken
  /** (Spec: Announce and CommitEarly in module ZabCore.) */
  readonly early: (event: EarlyCommitEvent) => Broken
  /**
   * Only for a learner: true if it has logged a committed transaction that was proposed after it connected, or has taken the epoch whose quorum it
   * has filled. (Spec: Return, ReturnAsFiller.)
   */
  readonly mayReturn?: () => boolean
}

const wrongWrite = ({ logged: old }: Disk, logged: bigint): CoreRule => (logged < old ? "KeepsWhatCounts" : "WritesForItsLeader")

const looking = (disk: Disk): Role => ({
  hear: () => undefined,
  promise: () => undefined,
  write: (logged) => wrongWrite(disk, logged),
  adopt: () => "AdoptsWithPromises",
  act: () => undefined,
  early: () => "CommitsWithQuorum",
})

/** (Spec: AcceptEpoch, TakeHistory, TakeEpoch, Log, Deliver.) */
const learning = (disk: Disk): Role => {
  let epoch = 0
  let hasPromised = false
  let isAdopted = false
  let isFiller = false
  let reported = disk.logged
  /** The leader's history is known from `base` to `heard`. The initial history ends with `initial`. */
  let known: { readonly base: bigint; heard: bigint; initial: bigint; committed: bigint } | undefined
  /** True until the disk has lost what the leader's history lacks. */
  let differs = true
  /** The last transaction before UPTODATE. The leader sends UPTODATE as an answer, so it has proposed later ones after this process started. */
  let freshAfter: bigint | undefined
  let notice = 0n
  const hasInitial = (): boolean => known !== undefined && !differs && disk.logged >= known.initial
  const send = (packet: TracedZabPacket): Broken => {
    const zxid = zxidIn(packet)
    if (packet.type === "ACKEPOCH") {
      reported = zxid
      // The leader can count the report as an acknowledgement.
      if (epochOf(zxid) === epoch && !isMarker(zxid) && zxid > disk.logged) return "CommitsWithQuorum"
      if (packet.epoch === -1) return undefined
      if (!hasPromised) return "PromisesLaterEpoch"
      return (packet.epoch ?? 0) < disk.current || zxid < disk.logged ? "AdoptsWithPromises" : undefined
    }
    if (packet.type !== "ACK") return undefined
    if (disk.current !== epoch || !hasInitial()) return "AdoptsWithHistory"
    return !isMarker(zxid) && zxid > disk.logged ? "CommitsWithQuorum" : undefined
  }
  return {
    hear: (_, packet) => {
      const { type } = packet
      if (type === "LEADERINFO") [epoch, isFiller] = [packet.epoch ?? 0, packet.fills === true]
      else if (type === "NEWLEADER") isAdopted = packet.epoch === epoch
      else if (beginsSync(packet)) {
        const base = type === "DIFF" ? reported : zxidIn(packet)
        known = { base, heard: base, initial: base, committed: base }
        differs = base !== disk.logged
      } else if (known !== undefined) {
        const zxid = type === "UPTODATE" ? known.initial : zxidIn(packet)
        if (type !== "PROPOSAL") known.committed = later(known.committed, zxid)
        if (type === "PROPOSAL" || type === "INFORM") known.heard = later(known.heard, zxid)
        if (epochOf(zxid) < epoch) known.initial = later(known.initial, zxid)
        if (type === "UPTODATE") freshAfter = known.heard
      }
    },
    promise: (promised) => void (hasPromised = promised === epoch),
    write: (logged, action) => {
      if (known === undefined || disk.accepted !== epoch) return wrongWrite(disk, logged)
      if (logged < disk.early && epochOf(disk.early) === epoch) return "KeepsWhatCounts"
      // A truncation removes one file after the other.
      const isOnTheWay = differs && action === "Start" && logged < disk.logged
      if (logged < (differs ? known.base : disk.logged)) return wrongWrite(disk, logged)
      if ((differs && action === "Flush") || (!isOnTheWay && logged > known.heard)) return "WritesForItsLeader"
      differs = false
      return undefined
    },
    adopt: (adopted) => (!isAdopted || adopted !== epoch ? "AdoptsWithPromises" : hasInitial() ? undefined : "AdoptsWithHistory"),
    act: ({ sent = {}, after }) =>
      firstBroken(Object.values(sent).flat(), send) ??
      (after.phase === "BROADCAST" && BigInt(after.processed) > (known?.committed ?? 0n) ? "ShowsCommitted" : undefined),
    early: ({ action, zxid: text }) => {
      const zxid = BigInt(text)
      if (action === "HearNotice") return void (notice = zxid)
      const isOnBothDisks = zxid <= notice && zxid <= disk.logged && disk.current === epoch
      if (action !== "CommitEarly" || !isOnBothDisks) return "CommitsWithQuorum"
      disk.early = zxid
      return undefined
    },
    mayReturn: () =>
      disk.current === epoch &&
      (isFiller ? hasInitial() : freshAfter !== undefined && disk.logged > freshAfter && (known?.committed ?? 0n) > freshAfter),
  }
}

/**
 * `present` returns the members with which the server counts quorums. They stand for the last configuration in its history while that is unknown.
 * (Spec: ChooseEpoch, AdoptEpoch, Rejoin, Establish, Propose, Reconfigure, Commit, CommitNoticed.)
 */
const leading = (disk: Disk, self: number, present: () => Ensemble, configurations: Configurations | undefined): Role => {
  let epoch = 0
  let againstAdoption: Broken = "AdoptsWithPromises"
  /** The last configuration in the leader's log, and the last change that this leader has proposed. */
  let voters = configurations?.of(disk.logged)
  let changed = 0n
  let isEstablished = false
  const initial = disk.logged
  let committed = initial
  let proposed = initial
  const promised = new Set<number>()
  /** The learners that have offered to fill the quorum before the choice of the epoch, and those that have answered afterwards. */
  const [offers, fillers] = [new Set<number>(), new Set<number>()]
  let hasChosen = false
  const reported = new Map<number, bigint>()
  /** The learners that have acknowledged the initial history at any time, and those that have since their last synchronization. */
  const [synchronized, counted] = [new Set<number>(), new Set<number>()]
  const acked = new Map<number, bigint>()
  /** The last notice to each learner. */
  const announced = new Map<number, bigint>()
  /** The learners that have reported intact files on their last connection. */
  const intact = new Set<number>()

  /** The broken rule if these servers are no quorum of the last configuration. */
  const withoutQuorum = (rule: CoreRule, has: (id: number) => boolean, hasSelf: boolean): Broken => {
    const isQuorumOf = (ensemble: Ensemble): boolean =>
      isQuorum(ensemble, (at) => (ensemble.members[at]!.id === self ? hasSelf : has(ensemble.members[at]!.id)))
    if (isQuorumOf(voters ?? present())) return undefined
    return isQuorumOf(present()) ? "CountsLastConfiguration" : rule
  }
  /** The broken rule if a filler counts, although this leader and these learners do not meet every quorum. (Spec: DoAdoptEpoch, ReturnAsFiller.) */
  const withoutWitnesses = (learners: ReadonlySet<number>): Broken =>
    meetsEveryQuorum(voters ?? present(), (id) => id === self || learners.has(id)) ? undefined : "LostCountsForNothing"
  const reconfigure = (zxid: bigint, after: Ensemble): Broken => {
    if (!isEstablished || changed > committed) return "ChangesAfterCommit"
    if (!areNear(voters ?? present(), after)) return "ChangesKeepQuorums"
    voters = after
    changed = zxid
    configurations?.add(zxid, after)
    return undefined
  }
  /** The learner's history must become a beginning of the leader's log that contains the initial history. */
  const synchronize = (to: number, header: TracedZabPacket, packets: readonly TracedZabPacket[], { window }: Step): Broken => {
    if (offers.delete(to) && withoutWitnesses(synchronized) !== undefined) return "LostCountsForNothing"
    counted.delete(to)
    acked.delete(to)
    const own = reported.get(to) ?? 0n
    const base = header.type === "DIFF" ? own : zxidIn(header)
    // The learner may have committed early. If it hides its history to get a snapshot, its own trace shows what it removes.
    if (base < (announced.get(to) ?? 0n) && base < own) return "KeepsWhatCounts"
    // Apache's learners can report the beginning of an epoch, which does not name their last transaction.
    if (header.type === "DIFF" && isMarker(base) && base !== 0n) return undefined
    if (base > committed) return "ShowsCommitted"
    const sent = packets.flatMap((packet) => (packet.type === "PROPOSAL" && zxidIn(packet) > base ? [zxidIn(packet)] : []))
    if ((sent.at(-1) ?? base) < initial) return "AdoptsWithHistory"
    const recent = window?.map((zxid) => BigInt(zxid))
    if (recent === undefined || header.type === "SNAP") return undefined
    if (header.type === "TRUNC" && base < own && recent.includes(own)) return "KeepsWhatCounts"
    const isInLog = base === committed || recent.includes(base)
    return isInLog && recent.filter((zxid) => zxid > base).every((zxid, at) => sent[at] === zxid) ? undefined : "WritesForItsLeader"
  }
  const send = (to: number, packet: TracedZabPacket, { action }: Step): Broken => {
    const { type } = packet
    if (packet.fills === true && !offers.has(to)) return "LostCountsForNothing"
    if (type === "LEADERINFO") return packet.epoch === epoch ? undefined : "PromisesLaterEpoch"
    if (type === "NEWLEADER") return packet.epoch === epoch && disk.current === epoch ? undefined : "AdoptsWithPromises"
    if (type === "UPTODATE") return isEstablished ? undefined : "CommitsWithQuorum"
    if (type === "COMMIT" || type === "INFORM") return zxidIn(packet) > committed ? "CommitsWithQuorum" : undefined
    if (type !== "PROPOSAL" || action !== "Propose") return undefined
    return epochOf(zxidIn(packet)) === epoch && zxidIn(packet) > proposed ? undefined : "ProposesInItsEpoch"
  }
  const commit = ({ action, from = self, after: { phase, processed } }: Step): Broken => {
    if (phase !== "BROADCAST") return undefined
    const early = isEstablished ? undefined : withoutQuorum("CommitsWithQuorum", (id) => synchronized.has(id), disk.current === epoch)
    if (early !== undefined) return early
    isEstablished = true
    const zxid = BigInt(processed)
    const has = (id: number): boolean => counted.has(id) && (acked.get(id) ?? 0n) >= zxid
    if (zxid <= committed) return undefined
    committed = zxid
    if (action === "CommitNoticed") {
      if (!intact.has(from)) return "LostCountsForNothing"
      return zxid <= (announced.get(from) ?? 0n) && zxid <= (reported.get(from) ?? 0n) ? undefined : "CommitsWithQuorum"
    }
    return withoutQuorum("CommitsWithQuorum", has, disk.logged >= zxid)
  }
  return {
    hear: (from, packet) => {
      const zxid = zxidIn(packet)
      if (packet.intact === true) intact.add(from)
      else if (packet.type === "FOLLOWERINFO" || packet.type === "OBSERVERINFO") intact.delete(from)
      if (packet.type === "FOLLOWERINFO") {
        if (packet.fills === true && !hasChosen) offers.add(from)
        else offers.delete(from)
      } else if (packet.type === "ACKEPOCH") {
        reported.set(from, zxid)
        if (offers.has(from)) fillers.add(from)
        const { epoch: current = -1 } = packet
        if (current !== -1 && (current < disk.current || (current === disk.current && zxid <= disk.logged))) promised.add(from)
      } else if (packet.type === "ACK" && !isMarker(zxid)) acked.set(from, later(acked.get(from) ?? 0n, zxid))
      else if (packet.type === "ACK" && epochOf(zxid) === epoch) for (const learners of [synchronized, counted]) learners.add(from)
    },
    promise: (chosen) => void (epoch = chosen),
    write: (logged) =>
      logged < disk.logged || disk.current !== epoch
        ? wrongWrite(disk, logged)
        : epochOf(logged) === epoch
          ? undefined
          : "ProposesInItsEpoch",
    adopt: (adopted) => {
      if (adopted !== epoch || epochOf(initial) >= epoch) return "AdoptsWithPromises"
      if (configurations !== undefined && voters === undefined) return "WritesForItsLeader"
      if (voters !== undefined) configurations?.add(BigInt(epoch) << 32n, voters)
      return againstAdoption
    },
    early: ({ learner = self, zxid: text }) => {
      const zxid = BigInt(text)
      announced.set(learner, zxid)
      if (changed > committed) return "ChangesAfterCommit"
      return withoutQuorum("CommitsWithQuorum", (id) => id === learner && counted.has(id), isEstablished && disk.logged >= zxid)
    },
    act: (step) => {
      // The members can change while the epoch is written.
      againstAdoption &&=
        withoutQuorum("AdoptsWithPromises", (id) => promised.has(id) || fillers.has(id), epoch !== 0) ?? withoutWitnesses(promised)
      hasChosen = step.after.epoch !== 0
      const receivers = Object.entries(step.sent ?? {})
      const broken =
        (step.change && reconfigure(BigInt(step.change.zxid), membersOf(step.change.members))) ??
        commit(step) ??
        firstBroken(receivers, ([to, packets]) =>
          firstBroken(packets, (packet) =>
            beginsSync(packet) ? synchronize(Number(to), packet, packets, step) : send(Number(to), packet, step),
          ),
        )
      if (step.action === "Propose") proposed = later(proposed, zxidIn(receivers[0]?.[1][0] ?? { type: "" }))
      return broken
    },
  }
}

const firstBroken = <T>(items: readonly T[], brokenBy: (item: T) => Broken): Broken => {
  for (const item of items) {
    const rule = brokenBy(item)
    if (rule !== undefined) return rule
  }
  return undefined
}

/** Files can omit the weight and the group. */
const membersOf = (members: readonly (Pick<TracedMember, "id" | "role"> & Partial<TracedMember>)[]): Ensemble =>
  ensembleOf(members.map(({ id, role, weight = 1, group = 0 }) => ({ id, role, weight, group })))

/**
 * The broken rule if a server under repair does something that can count for a quorum. Its answers in discovery and synchronization count for
 * nothing if the epoch is established, and the leader judges those of a filler. (Spec: the steps of module RepairCore that need `\notin lost`.)
 */
const countsWhileLost = ({ action, packet, established, sent = {} }: Step): Broken =>
  action === "Lead" ||
  (action === "HearLeaderInfo" && established !== packet?.epoch && packet?.fills !== true) ||
  Object.values(sent).some((packets) => packets.some((one) => acknowledgesProposal(one) || one.intact === true))
    ? "LostCountsForNothing"
    : undefined

/**
 * Follows the trace of one server, which begins with `Start`. The result for each event is the first rule that it breaks. The servers of an ensemble
 * can share `configurations`, if their events are compared in the order in which they happen.
 */
export const coreOfServer = (configurations?: Configurations): ((event: ZabEvent) => Broken) => {
  let ensemble: Ensemble | undefined
  const disk: Disk = { accepted: 0, current: 0, logged: 0n, early: 0n }
  let role = looking(disk)
  /** The loss of a server under repair. Undefined for a server that may be new, because the first promise of a new server counts. */
  let repair: Loss | undefined
  /** True if the operator lets the server under repair continue without the missing servers. */
  let hasReportedLoss = false
  let isReleased = false
  /** The server before its loss. Its files can come back, such as a volume that was not mounted. */
  let beforeLoss: { readonly disk: Disk; readonly role: Role } | undefined

  const store = (files: Pick<TracedZabServer, "acceptedEpoch" | "currentEpoch" | "logged">, action: string): Broken => {
    const { acceptedEpoch, currentEpoch } = files
    const logged = BigInt(files.logged)
    if (acceptedEpoch < disk.accepted) return "PromisesLaterEpoch"
    if (acceptedEpoch > disk.accepted) role.promise(acceptedEpoch)
    disk.accepted = acceptedEpoch
    const written = logged === disk.logged ? undefined : role.write(logged, action)
    disk.logged = logged
    const adopted =
      currentEpoch === disk.current ? undefined : currentEpoch === acceptedEpoch ? role.adopt(currentEpoch) : "AdoptsWithPromises"
    disk.current = currentEpoch
    return written ?? adopted
  }

  const endRepair = (): void => {
    repair = undefined
    isReleased = false
    beforeLoss = undefined
  }

  /** Compares the files at a start without a loss. A server under repair may have cleared its loss just before it stopped. */
  const restart = (files: Start["disk"]): Broken => {
    // Copied files are repaired without a loss. They get no records meanwhile, so the others ignore them again after the start.
    if (repair === undefined || !hasReportedLoss) return store(files, "Start")
    const hasFiles = store(files, "Start") === undefined && (isReleased || role.mayReturn?.() === true)
    if (hasFiles) return undefined
    if (beforeLoss === undefined) return "ReturnsAfterFreshCommit"
    Object.assign(disk, beforeLoss.disk)
    ;({ role } = beforeLoss)
    return store(files, "Start") && "ReturnsAfterFreshCommit"
  }

  /** (Spec: LoseDisk, if the start reports a loss.) */
  const start = ({ disk: files, loss }: Start, isFirst: boolean): Broken => {
    const broken = isFirst || loss !== undefined ? undefined : restart(files)
    if (loss === undefined) endRepair()
    else if (!isFirst) beforeLoss ??= { disk: { ...disk }, role }
    if (loss !== undefined) disk.early = 0n
    repair = loss === "certain" ? loss : undefined
    hasReportedLoss = loss !== undefined
    isReleased = false
    Object.assign(disk, { accepted: files.acceptedEpoch, current: files.currentEpoch, logged: BigInt(files.logged) })
    role = looking(disk)
    return broken
  }

  /** `StopWaiting` and `SkipEpochs` are the exits for an ensemble without a quorum of intact servers, which the proof does not cover. */
  const changeRepair = (event: RepairEvent): Broken => {
    switch (event.action) {
      case "BeginRepair":
        repair ??= "possible"
        return undefined
      case "SkipEpochs":
        isReleased = true
        return undefined
      case "StopWaiting": {
        const mayStop = repair === "possible" || isReleased
        endRepair()
        return mayStop ? undefined : "LostCountsForNothing"
      }
      case "Return": {
        if (role.mayReturn?.() !== true) return "ReturnsAfterFreshCommit"
        endRepair()
        const acknowledged = Object.values(event.sent).flat()
        return acknowledged.some((packet) => acknowledgesProposal(packet) && zxidIn(packet) > disk.logged) ? "CommitsWithQuorum" : undefined
      }
    }
  }

  return (event) => {
    if ("members" in event) {
      const isFirst = ensemble === undefined
      ensemble = membersOf(event.members)
      return "disk" in event ? start(event, isFirst) : undefined
    }
    if ("zxid" in event) return repair !== undefined && event.action === "CommitEarly" ? "LostCountsForNothing" : role.early(event)
    if (!("after" in event)) return changeRepair(event)
    if (repair === undefined && event.action === "WriteAcceptedEpoch") beforeLoss = undefined
    const { action, server, from, packet, after } = event
    if (action === "Follow") role = learning(disk)
    else if (action === "Lead") role = leading(disk, server, () => ensemble!, configurations)
    if (from !== undefined && packet !== undefined) role.hear(from, packet)
    const broken = (repair && countsWhileLost(event)) ?? store(after, action) ?? role.act(event)
    if (after.role === "LOOKING") role = looking(disk)
    return broken
  }
}

const withoutSends: ReadonlySet<string | undefined> = new Set([
  "BeginRepair",
  "StopWaiting",
  "SkipEpochs",
  "Announce",
  "HearNotice",
  "CommitEarly",
])

const isComplete = (event: Partial<Step>): boolean =>
  "members" in event ||
  (event.action === "Return" ? event.sent !== undefined : withoutSends.has(event.action)) ||
  (event.sent !== undefined &&
    Object.values(event.sent).every((packets) => packets.every((packet) => Object.keys(packet).length > 1 || packet.type === "UPTODATE")) &&
    ["acceptedEpoch", "currentEpoch", "logged", "role", "phase", "processed"].every((field) => field in (event.after ?? {})))

/** The first of these valid lines that breaks a rule. Servers record all fields. The comparison ends at a line that lacks one. */
export const wrongStepIn = (
  lines: Iterable<{ readonly line: number; readonly text: string }>,
): { readonly line: number; readonly text: string; readonly rule: Rule; readonly events: number } | undefined => {
  const brokenBy = coreOfServer()
  let events = 0
  for (const { line, text } of lines) {
    const event = JSON.parse(text) as ZabEvent
    if (!isComplete(event) || (events === 0 && event.action !== "Start")) return undefined
    const rule = brokenBy(event)
    if (rule !== undefined) return { line, text, rule, events }
    events += 1
  }
  return undefined
}
