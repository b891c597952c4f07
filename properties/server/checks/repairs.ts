/**
 * Follows the repairs of servers in their logs, and checks the property `DamagedFilesStay`. Only a server that reports its repair is released from
 * its promises. So a server that overlooks a loss violates the usual properties.
 */
import { logsIn, snapshotsIn } from "../../../src/store/storage/directory.ts"
import { bytesOf, type File } from "../system/disk.ts"
import type { SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import type { FileTree } from "../system/file-tree.ts"

/** The lines of a server's log that concern repairs. */
export const repairLines = {
  "repairs begun": / - this server is new or has lost files/,
  "repairs completed": / - has the leader's data/,
  "repairs ended without a quorum of intact servers": / - votes, although the intact servers are no quorum/,
  "starts with damaged files": / files as damaged-N-/,
  "starts without the newest log": / the newest log is missing/,
  "trees saved": / its tree is saved in /,
} as const

const established = / epoch (\d+) is established$/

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

export type RepairsOptions = {
  /** True if the intact servers are a quorum during the whole run. */
  readonly keepsQuorum: boolean
  /** True if an operator removes files without a call of `loses`. */
  readonly removesFiles: boolean
  /** True if an operator restores a backup into the running ensemble. A server that has missed this rightly reports the lost writes. */
  readonly restores: boolean
}

/** Begins to follow an ensemble. */
export const repairsOf = (tree: FileTree, ensemble: SimulatedEnsemble, { keepsQuorum, removesFiles, restores }: RepairsOptions) => {
  const underRepair = new Set<number>()
  /** The servers that have led or followed as intact ones, and whose files had no fault since. */
  const intact = new Set<number>()
  /** The servers that have stopped waiting for a quorum of intact ones, and have not followed an established epoch since. */
  const possiblyNew = new Set<number>()
  /** The servers that have lost files, or have replaced damaged ones. */
  const damaged = new Set<number>()
  const epochs = new Set<number>()
  const counts = new Map<string, number>()
  /** The files that each server has promised to keep, with their content. */
  const kept = new Map(ensemble.members.map(({ id }) => [id, new Map<File, { readonly name: string; readonly bytes: Buffer }>()]))
  const wrong: string[] = []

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
      const now = present.find((one) => one.file === file)
      if (wrong.length === 0 && (now === undefined || !bytes.equals(bytesOf(file))))
        wrong.push(`DamagedFilesStay: server ${member.id} has refused its files, and then deleted or changed ${name}`)
      if (now === undefined || now.name === name || tree.findDurable(`${now.folder}/${now.name}`) !== file) files.delete(file)
    }
  }

  ensemble.listeners.add({
    started: (member) => {
      setUnderRepair(member.id, false)
      checkKept(member)
    },
    logged: (member, line) => {
      const { id } = member
      if (line.includes("; replacing the damaged data ")) damaged.add(id)
      const [event] = Object.entries(repairLines).find(([, pattern]) => pattern.test(line)) ?? []
      if (event !== undefined) counts.set(event, (counts.get(event) ?? 0) + 1)
      if (event === "repairs begun") {
        setUnderRepair(id, true)
        if (intact.delete(id) && !removesFiles)
          wrong.push(`CrashIsNoLoss: server ${id} begins a repair, although no fault has taken its files`)
      } else if (event === "repairs completed") setUnderRepair(id, false)
      else if (event === "repairs ended without a quorum of intact servers") {
        setUnderRepair(id, false)
        possiblyNew.add(id)
        if (keepsQuorum) wrong.push(`ShortagesWait: server ${id} votes before its repair, although only a minority has lost files`)
      } else if (event === "trees saved") {
        if (keepsQuorum && !removesFiles && !restores && line.includes(", which was committed;"))
          wrong.push(`WarnsOfLoss: server ${id} reports lost writes, although a quorum has kept its files: ${line}`)
      } else if (event === "starts with damaged files")
        for (const { name, file } of filesOf(tree, member).filter((one) => isLog(one) || isSnapshot(one)))
          kept.get(id)!.set(file, { name, bytes: Buffer.from(bytesOf(file)) })
      const [, epoch] = established.exec(line) ?? []
      if (underRepair.has(id)) return
      if (epoch !== undefined) epochs.add(Number(epoch))
      if (epoch === undefined && event !== "repairs completed") return
      intact.add(id)
      possiblyNew.delete(id)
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
      checkKept(member)
      for (const { file } of files) kept.get(member.id)!.delete(file)
    },
    counts: counts as ReadonlyMap<string, number>,
    wrong: (): readonly string[] => {
      for (const member of ensemble.members) checkKept(member)
      return wrong
    },
  }
}
