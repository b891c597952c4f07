/** The checks that judge every run, whatever its conditions are, and the facts that they share with these. */
import type { WirePacket } from "../../../../src/wire/quorum-packet-contents.ts"
import { folderOf, hostOf, isElectionPort } from "../addresses.ts"
import type { SimulatedEnsemble, Simulation } from "../ensemble.ts"
import type { Observed } from "../events.ts"
import { timeLimitsOf } from "../settings.ts"
import type { Shape } from "../shape.ts"
import type { Endpoint } from "../system/network.ts"
import { type FaultTime, isTroubled } from "../troubles.ts"
import { followVoters } from "../voters.ts"
import { claimsOf } from "./claims.ts"
import { compareWithCore } from "./core-steps.ts"
import { durabilityOf } from "./durability.ts"
import { leaderProblems, notificationCount, refusalProblems, silenceProblems } from "./judging.ts"
import { logProblems } from "./log.ts"
import { stalledFollowers, stopProblems } from "./progress.ts"
import type { Violation } from "./properties.ts"
import { quorumTraffic } from "./quorum-traffic.ts"
import { type Repairs, repairsOf } from "./repairs.ts"
import { stabilityProblems, synchronizationProblems } from "./stability.ts"
import { wireChecks } from "./wire-checks.ts"
import { nameOf } from "../system/names.ts"
import type { Violation as AnyViolation } from "../../../engine/violation.ts"

/**
 * The time after the end of a fault in which it can still have effects, in ticks. Late data arrives for up to three ticks, and a server needs up to
 * `syncLimit` and one more tick to notice that a connection delivers nothing.
 */
export const afterEffectTicks = 10

/** The time in which a fault can end a role, in ticks. After the effects of the fault, a learner can pause before it leaves its role. */
const roleEffectTicks = afterEffectTicks + 5

const foldersOf = (ids: readonly number[]): readonly string[] => ids.map((id) => folderOf(hostOf(id)))

export type Facts = ReturnType<typeof standardChecks>["facts"]

/** `faults` gets the faults of the run as they begin. */
export const standardChecks = (
  { world, tree }: Omit<Simulation, "network">,
  { seed, skipsSyncs = false }: { readonly seed: number; readonly skipsSyncs?: boolean },
  shape: Shape,
  faults: readonly FaultTime[],
) => {
  let ensemble: SimulatedEnsemble | undefined
  let repairs: Repairs | undefined
  /** The server that has run in standalone mode, until an epoch is established. */
  let standalone: number | undefined
  let givenUpAtMs = Infinity
  /** The last time at which an epoch had no zxid left. */
  let exhaustedAtMs = 0
  const { settings, tickTimeMs, firstCounter, acknowledgesEarly = false, membersAtFirst = shape.participants } = shape
  const timeLimits = timeLimitsOf(settings, tickTimeMs)
  const effectMs = roleEffectTicks * tickTimeMs
  const servers = Array.from({ length: shape.participants + shape.observers }, (_, at) => at + 1)
  const firstVoters = servers.slice(0, membersAtFirst)
  const voters = followVoters(firstVoters)
  const isUnderRepair = (id: number): boolean => repairs?.isUnderRepair(id) === true
  const isCalmSince = (atMs: number): boolean => {
    const fromMs = atMs - effectMs
    return (
      fromMs > 0 &&
      faults.every(({ untilMs }) => untilMs < fromMs) &&
      !isTroubled(ensemble?.troubles.all ?? [], servers, fromMs, world.now())
    )
  }

  const steps = compareWithCore(world, seed, shape)
  const durability = durabilityOf(tree, (path) => ensemble?.members.find(({ folder }) => folder === path)?.logFolder ?? path)
  const traffic = quorumTraffic({
    durability,
    // The members in a packet can have names instead of addresses.
    folderOf: (host) => foldersOf(servers.filter((id) => nameOf(id) === host))[0] ?? folderOf(host),
    participants: () => (shape.reconfigures ? undefined : foldersOf(standalone === undefined ? firstVoters : [standalone])),
    usedIn: (epoch) => foldersOf(voters.ofEpoch(epoch)),
    repairs: () => repairs,
    found: (what) => ensemble?.note(what),
  })
  const notifications = notificationCount()
  const packets = wireChecks({
    participants: membersAtFirst,
    skipsFlushes: skipsSyncs,
    acknowledgesEarly,
    firstCounter,
    isUnderRepair,
    isVoter: (id) => voters.usedBy(id).includes(id),
  })
  const hasLeases = !settings.includes("keepConnections=false")
  const hasLocalSessions = settings.includes("localSessionsEnabled=true")
  const claims = claimsOf(world, {
    ...timeLimits,
    hasLocalSessions,
    hasLeases,
    isCalmSince,
    ensemble: () => ensemble,
    slicesEvents: shape.constants?.["service/turnEventsMax"] !== undefined,
  })
  const followers = stalledFollowers(world, timeLimits)

  const happened = (event: Observed): void => {
    if (event._tag === "StartedStandalone") standalone = event.server
    if (event._tag === "Established") standalone = undefined
    if (event._tag === "UsesVoters" && event.isChange) packets.membersChange()
    voters.happened(event)
    claims.happened(event)
  }

  return {
    facts: {
      timeLimits,
      hasLeases,
      durability,
      voters,
      /** Must not be called before the ensemble exists. */
      repairs: (): Repairs => repairs!,
      isUnderRepair,
      hasFaults: (): boolean => faults.some(({ untilMs }) => untilMs === Infinity),
      /** True if no fault, and no end of an epoch's zxids, can have had an effect since this time. */
      isCalmSince: (atMs: number): boolean => exhaustedAtMs < atMs - effectMs && isCalmSince(atMs),
      /** Must be called before an operator gives up acknowledged writes. A server may warn of their loss from then on. */
      givesUpData: (): void => void (givenUpAtMs = world.now()),
      acceptLostCommits: packets.acceptLostCommits,
      /** Must be called when all servers have stopped, and their files become those of a new ensemble. */
      beginAgain: (): void => {
        steps.beginAgain()
        packets.beginAgain()
      },
    },
    install: (opened: SimulatedEnsemble): void => {
      ensemble = opened
      opened.listeners.add({ happened: (_, event) => happened(event) })
      repairs = repairsOf(tree, opened, voters)
    },
    /** Must be called with all bytes that servers and clients send. */
    sent: (endpoint: Endpoint, bytes: Uint8Array): void => {
      claims.sent(endpoint, bytes)
      if (!isElectionPort(endpoint)) return
      notifications.sent(world.now())
      packets.notified(endpoint, bytes)
    },
    /** Must also be called with the bytes between leaders and learners. Passes on each packet, with the position of its end. */
    sentToPeer: (endpoint: Endpoint, bytes: Uint8Array, each: (packet: WirePacket, end: number) => void): void =>
      packets.sent(endpoint, bytes, (packet, end) => {
        if (packet._tag === "PROPOSAL" && packet.txn.zxid.counter === 2 ** 32 - 1) exhaustedAtMs = world.now()
        traffic.sent(endpoint, packet)
        followers.sent(endpoint, packet)
        claims.packetSent(endpoint, packet)
        each(packet, end)
      }),
    read: claims.read,
    acknowledged: traffic.acknowledged,
    /** True if servers answer each other endlessly, which would keep the thread busy for minutes. */
    isFlooded: notifications.isExceeded,
    /** Returns all violations. Causes usually come before their effects, so those of the conditions and the clients have their places. */
    wrong: (ofParts: readonly Violation[], ofRound: readonly AnyViolation[]): readonly AnyViolation[] => {
      const { events, entries, blockingCalls, troubles } = ensemble!
      return [
        ...[traffic, notifications, claims, followers, repairs!].flatMap((check) => check.wrong()),
        ...ofParts,
        ...blockingCalls.slice(0, 1),
        ...stopProblems(events, troubles.all, timeLimits),
        ...leaderProblems(events),
        ...silenceProblems(events, faults, troubles.all),
        ...synchronizationProblems(events, troubles.all),
        ...refusalProblems(events, shape.requestLimits),
        ...logProblems(entries, givenUpAtMs),
        ...stabilityProblems(events, troubles.all, { servers, effectMs }),
        ...ofRound,
        ...packets.wrong,
        ...steps.wrong(),
      ]
    },
  }
}
