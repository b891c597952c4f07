/** Disks that lose their files, and the limits within which a repair protects the ensemble. (Spec: module RepairCore.) */
import { isQuorum, meetsEveryQuorum, votersOf } from "../../../src/base/ensemble.ts"
import type { Loss } from "../../../src/protocol/extensions/repair/state.ts"
import type { State } from "../../../src/protocol/server/state.ts"
import { lastZxidOf } from "../../../src/protocol/zookeeper/zab/state.ts"
import type { Reader } from "../../engine/explorer/cached.ts"
import { type Disk, durableOf, historyOf } from "../zab/world/world.ts"
import type { Position, Server, Stage } from "./world.ts"

/** The parts of a server that outlast its process. */
export type Files = Pick<Server, "disk" | "loss" | "isLost" | "forgotten" | "identity" | "inFiles">

/** The verdict of the next start, and the epoch files that it finds. Until the loss is cleared, new epochs are only in memory. */
export type PendingLoss = { readonly verdict: Loss; readonly epochs?: Pick<Disk, "accepted" | "current"> }

export const withoutEpochs: PendingLoss = { verdict: "possible" }

const withLog = (disk: Disk, log: Disk["log"]): Disk => ({ ...disk, snap: [], log, flushed: log.length })

/** The kinds of losses. The field `other` of the event `LoseDisk` is a position in this list. */
export const losses: readonly { readonly text: string; readonly of: (disk: Disk) => Pick<Files, "disk" | "loss"> }[] = [
  { text: "all files are gone", of: (disk) => ({ disk: withLog(disk, []), loss: withoutEpochs }) },
  { text: "a backup replaces the files", of: (disk) => ({ disk: withLog(disk, durableOf(disk).slice(0, -1)), loss: withoutEpochs }) },
  { text: "the epoch files are gone", of: (disk) => ({ disk, loss: withoutEpochs }) },
  { text: "the files are damaged", of: (disk) => ({ disk: withLog(disk, []), loss: { verdict: "certain" } }) },
  {
    text: "the logs are gone",
    of: (disk) => ({
      disk: { ...disk, log: [], flushed: 0 },
      loss: { verdict: "certain", epochs: { accepted: disk.accepted, current: disk.current } },
    }),
  },
]

/** The files after the end of a process. Without epoch files, a start takes the epoch of the last transaction, and no identity. */
export const filesOf = ({ disk, loss, isLost, forgotten, identity, inFiles }: Files): Files => {
  const kept = { ...(isLost && { isLost }), ...(inFiles && { inFiles }) }
  if (loss === undefined) return { disk, ...kept, ...(forgotten === undefined ? {} : { forgotten }), ...(identity && { identity }) }
  const { epoch } = lastZxidOf(historyOf(disk))
  return {
    disk: { ...disk, accepted: epoch, current: epoch, ...loss.epochs },
    loss,
    ...kept,
    forgotten: Math.max(forgotten ?? 0, disk.accepted),
  }
}

/** The facts by which the properties know that a server has lost its files. */
export const lossOf = ({ forgotten = 0, disk }: Server): Pick<Files, "isLost" | "forgotten"> => ({
  isLost: true,
  forgotten: Math.max(forgotten, disk.accepted),
})

/** The files after a loss of this kind. */
export const afterLoss = (server: Server, kind: number): Files => ({ ...losses[kind]!.of(filesOf(server).disk), ...lossOf(server) })

export const isIntact = ({ loss }: Server): boolean => loss === undefined
export const isLost = (server: Server): boolean => server.isLost === true

/** True if the intact servers are a quorum, also without the server `except`. */
export const hasIntactQuorum = (reader: Reader, { ensemble, layout }: Stage, except?: Position): boolean =>
  isQuorum(ensemble, (at) => at !== except && reader.read(layout.server(at), isIntact))

/** True if the intact servers need no repair of the others to continue: they are a quorum, or lost servers can fill theirs. */
export const canContinue = (reader: Reader, stage: Stage): boolean => {
  const { ensemble, layout, identities, handOverAt } = stage
  const has = (id: number): boolean => reader.read(layout.server(ensemble.positions.get(id) ?? -1), isIntact)
  // Handovers are reconfigurations here, with which nobody fills a quorum.
  return identities && handOverAt === undefined ? meetsEveryQuorum(ensemble, has) : hasIntactQuorum(reader, stage)
}

/** True if the last notification of another server shows that the ensemble has had a leader. */
const hasHeardOfHistory = ({ peers }: State): boolean => Object.values(peers).some(({ last }) => (last?.peerEpoch ?? 0) > 0)

/** The reason why a lost server takes part in an epoch without a repair; undefined for all other servers. */
const reasonToCount = ({ isLost: hasLost, peer }: Server): "seemsNew" | "stoppedWaiting" | undefined => {
  if (hasLost !== true || peer === undefined || peer.zab.role === "LOOKING") return undefined
  if (peer.repair === undefined) return hasHeardOfHistory(peer) ? "stoppedWaiting" : "seemsNew"
  return peer.repair._tag === "Unproven" && peer.repair.atLeast !== undefined ? "stoppedWaiting" : undefined
}

const votersKnownBy = ({ peer }: Server): readonly number[] => (peer === undefined ? [] : votersOf(peer.election.settings.ensemble))

/**
 * The known limit by which a lost server takes part in an epoch; undefined within the proof. A run without a clock ends in such a state.
 *
 * - The server seems to found an ensemble: it promises an epoch before it has heard of any history. All its voters must have lost theirs,
 *   beside Apache's servers a quorum. Or the run must have begun with a new ensemble, whose first votes can still arrive.
 * - The intact servers are no quorum, and the server has stopped waiting because nobody is missing.
 *
 * The operator's command is no event of a run.
 */
export const limitOfRepair = (reader: Reader, stage: Stage, hasApache = false): "DataGivenUp" | "EmptiedSeemsNew" | undefined => {
  const { ensemble, layout, initialEpoch, count } = stage
  const lacksFiles = (at: Position): boolean => !reader.read(layout.server(at), isIntact)
  let seemsNew = false
  for (let at = 0; at < count; at++) {
    const reason = reader.read(layout.server(at), reasonToCount)
    if (reason === "stoppedWaiting" && !hasIntactQuorum(reader, stage)) return "DataGivenUp"
    if (reason !== "seemsNew") continue
    if (reader.read(layout.server(at), votersKnownBy).every((id) => lacksFiles(ensemble.positions.get(id) ?? -1))) return "DataGivenUp"
    seemsNew = true
  }
  if (!seemsNew) return undefined
  if (hasApache && isQuorum(ensemble, lacksFiles)) return "DataGivenUp"
  return initialEpoch === 0 ? "EmptiedSeemsNew" : undefined
}
