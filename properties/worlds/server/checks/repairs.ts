/**
 * Follows the repairs of servers, and checks the property `DamagedFilesStay`. Only a server that reports its repair is released from
 * its promises. So a server that overlooks a loss violates the usual properties.
 */
import { logsIn, snapshotsIn } from "../../../../src/store/storage/directory.ts"
import type { SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import { bytesOf, type File } from "../system/disk.ts"
import type { FileTree } from "../system/file-tree.ts"
import type { Voters } from "../voters.ts"
import type { Violation } from "./properties.ts"
import { countJudged } from "../../../engine/exemptions.ts"
import { violation } from "../../../engine/violation.ts"
import { reportsIoError } from "../../../engine/recovery-notes.ts"

/** A file of a server, with its folder and its name. */
export type OwnFile = { readonly folder: string; readonly name: string; readonly file: File }

/** The files in the folders version-2 of a server. */
export const filesOf = (tree: FileTree, { folder: data, logFolder }: SimulatedMember): readonly OwnFile[] =>
  [...new Set([data, logFolder])].flatMap((folder) => {
    const node = tree.find(folder)
    return node?._tag === "Folder" ? [...node.written].flatMap(([name, file]) => (file._tag === "File" ? { folder, name, file } : [])) : []
  })

export const isLog = ({ name }: OwnFile): boolean => logsIn([name]).length > 0
export const isSnapshot = ({ name }: OwnFile): boolean => snapshotsIn([name]).length > 0

export type Repairs = ReturnType<typeof repairsOf>

/** Begins to follow an ensemble. */
export const repairsOf = (tree: FileTree, ensemble: SimulatedEnsemble, voters: Voters) => {
  const underRepair = new Set<number>()
  /** The servers that have led or followed as intact ones, and whose files had no fault since. */
  const intact = new Set<number>()
  /** The servers that have stopped waiting for a quorum of intact ones, and have not followed an established epoch since. */
  const possiblyNew = new Set<number>()
  /** The servers that have lost files, or have replaced damaged ones. */
  const damaged = new Set<number>()
  const epochs = new Set<number>()
  /** The files in which a byte has flipped, and the servers that have lost files. */
  const [flipped, victims] = [new Set<string>(), new Set<number>()]
  /** The files that each server has promised to keep, with their content. */
  const kept = new Map(ensemble.members.map(({ id }) => [id, new Map<File, { readonly name: string; readonly bytes: Buffer }>()]))
  const wrong: Violation[] = []

  /** True from the time at which the intact servers are no quorum, until all servers are intact. */
  let hasShortage = false
  const noteShortage = (id: number): void => {
    const all = voters.usedBy(id)
    countJudged("ShortagesWait")
    hasShortage ||= 2 * all.filter((one) => intact.has(one)).length <= all.length
  }
  const setUnderRepair = (id: number, isActive: boolean): void => {
    if (isActive) underRepair.add(id)
    else underRepair.delete(id)
    ensemble.troubles.set([id], "repair", isActive)
  }
  /** Checks the kept files. If a crash has interrupted their move, the others can be a valid state, which the next start may use. */
  const checkKept = (member: SimulatedMember): void => {
    const files = kept.get(member.id)!
    const present = files.size === 0 ? [] : filesOf(tree, member)
    for (const [file, { name, bytes }] of files) {
      countJudged("DamagedFilesStay")
      const now = present.find((one) => one.file === file)
      if (wrong.length === 0 && (now === undefined || !bytes.equals(bytesOf(file))))
        wrong.push(
          violation("DamagedFilesStay", `server ${member.id} has refused its files, and then deleted or changed ${name}`, {
            servers: [member.id],
          }),
        )
      if (now === undefined || now.name === name || tree.findDurable(`${now.folder}/${now.name}`) !== file) files.delete(file)
    }
  }

  ensemble.listeners.add({
    started: (member) => {
      setUnderRepair(member.id, false)
      checkKept(member)
    },
    happened: (member, event) => {
      const { id } = member
      // A moved server restarts within its process, and the disk can complete its repair after its last step.
      if (event._tag === "Started") setUnderRepair(id, false)
      else if (event._tag === "StartedStandalone") hasShortage = true
      else if (event._tag === "UsesVoters" && voters.changedAtMs() >= 0) noteShortage(id)
      else if (event._tag === "DamageFound") {
        damaged.add(id)
        if (!flipped.has(event.path) && !victims.has(id) && !reportsIoError(event.what))
          wrong.push(
            violation("NoFalseAlarm", `server ${id} reports damage in intact files: ${event.path}: ${event.what}`, { servers: [id] }),
          )
      } else if (event._tag === "RepairBegun") {
        setUnderRepair(id, true)
        if (intact.delete(id))
          wrong.push(violation("CrashIsNoLoss", `server ${id} begins a repair, although no fault has taken its files`, { servers: [id] }))
      } else if (event._tag === "RepairCompleted") setUnderRepair(id, false)
      else if (event._tag === "RepairAbandoned") {
        setUnderRepair(id, false)
        possiblyNew.add(id)
        if (!hasShortage)
          wrong.push(
            violation("ShortagesWait", `server ${id} votes before its repair, although only a minority has lost files`, { servers: [id] }),
          )
      } else if (event._tag === "FilesRefused")
        for (const { name, file } of filesOf(tree, member).filter((one) => isLog(one) || isSnapshot(one)))
          kept.get(id)!.set(file, { name, bytes: Buffer.from(bytesOf(file)) })
      if (underRepair.has(id)) return
      if (event._tag === "Established") epochs.add(event.epoch)
      else if (event._tag !== "RepairCompleted") return
      intact.add(id)
      possiblyNew.delete(id)
      if (intact.size === ensemble.members.length) hasShortage = false
    },
  })

  return {
    isUnderRepair: (id: number): boolean => underRepair.has(id),
    isPossiblyNew: (id: number): boolean => possiblyNew.has(id),
    wasDamaged: (id: number): boolean => damaged.has(id),
    isIntact: (id: number): boolean => intact.has(id),
    /** True if a server that is not under repair has reported this epoch as established. */
    isEstablished: (epoch: number): boolean => epochs.has(epoch),
    /** Must be called before a fault removes or changes these files of a stopped server. */
    loses: (member: SimulatedMember, files: readonly OwnFile[]): void => {
      intact.delete(member.id)
      damaged.add(member.id)
      victims.add(member.id)
      noteShortage(member.id)
      checkKept(member)
      for (const { file } of files) kept.get(member.id)!.delete(file)
    },
    /** Must be called before an operator continues without an intact server. */
    continues: (): void => void (hasShortage = true),
    /** Must be called when a byte of a file flips. */
    flips: (path: string): void => void flipped.add(path),
    wrong: (): readonly Violation[] => {
      for (const member of ensemble.members) checkKept(member)
      return wrong
    },
  }
}
