/** The operator's commands for the files of a server: copy, remove and search them. They take no time, and no power loss undoes them. */
import { posix } from "node:path"
import { logsIn, snapshotsIn } from "../../../../src/store/storage/directory.ts"
import { bytesOf } from "../system/disk.ts"
import type { Server, Site } from "./site.ts"

/** A file in dataDir or dataLogDir. `path` begins below the server's home, so it fits every server. */
export type Copy = { readonly path: string; readonly name: string; readonly bytes: Buffer; readonly modifiedAtMs: number }

const isInPlace = ({ path }: Copy): boolean => posix.basename(posix.dirname(path)) === "version-2"
const isLog = (file: Copy): boolean => isInPlace(file) && logsIn([file.name]).length > 0
const isSnapshot = (file: Copy): boolean => isInPlace(file) && snapshotsIn([file.name]).length > 0

/** True for the files from which a server loads its tree. */
export const isHistory = (file: Copy): boolean => isLog(file) || isSnapshot(file)

/** The files that an operator copies or removes. */
export const selections = {
  "the snapshots and logs": isHistory,
  "Apache's files": (file: Copy): boolean => isHistory(file) || (isInPlace(file) && file.name.endsWith("Epoch")),
  "the whole volume": ({ name }: Copy): boolean => name !== "myid",
} as const

export type Selection = keyof typeof selections

/** Copies the files of a server, with their times. The oldest comes first. */
export const filesOf = ({ tree }: Site, { home }: Server): readonly Copy[] => {
  const below = (path: string): readonly (Copy & { readonly number: number })[] => {
    const node = tree.find(`${home}/${path}`)
    if (node === undefined) return []
    if (node._tag === "Folder") return [...node.written.keys()].flatMap((name) => below(`${path}/${name}`))
    return [{ path, name: posix.basename(path), bytes: Buffer.from(bytesOf(node)), modifiedAtMs: node.modifiedAtMs, number: node.number }]
  }
  return ["data", "datalog"].flatMap(below).toSorted((one, other) => one.modifiedAtMs - other.modifiedAtMs || one.number - other.number)
}

const remove = ({ tree }: Site, { home, machine }: Server, files: readonly Copy[]): void => {
  for (const { path } of files) tree.remove(`${home}/${path}`, "unlink")
  const prune = (path: string): void => {
    const node = tree.find(path)
    if (node?._tag !== "Folder") return
    for (const name of Array.from(node.written.keys())) prune(`${path}/${name}`)
    if (node.written.size === 0) tree.remove(path, "rmdir")
  }
  for (const folder of ["data", "datalog"]) prune(`${home}/${folder}`)
  tree.syncAll(machine.host)
}

/** Removes files of a stopped server. */
export const clear = (site: Site, server: Server, selection: Selection): void =>
  remove(site, server, filesOf(site, server).filter(selections[selection]))

/** Writes files into the folders of a stopped server, as `cp -p` does. */
export const put = ({ tree }: Site, { home, machine }: Server, files: readonly Copy[]): void => {
  const make = (folder: string): void => {
    if (tree.find(folder) !== undefined) return
    make(posix.dirname(folder))
    tree.makeFolder(folder)
  }
  for (const { path, bytes, modifiedAtMs } of files) {
    make(posix.dirname(`${home}/${path}`))
    tree.replace(`${home}/${path}`, bytes, modifiedAtMs)
  }
  tree.syncAll(machine.host)
}

/** Removes all logs and snapshots of a server except the three newest of each, as a widespread cron job does. Returns the removed files. */
export const keepThree = (site: Site, server: Server): readonly Copy[] => {
  const files = filesOf(site, server)
  const old = [isLog, isSnapshot].flatMap((isOfKind) => files.filter(isOfKind).slice(0, -3))
  for (const { path } of old) site.tree.remove(`${server.home}/${path}`, "unlink")
  return old
}

/** The path of the node that a write creates. */
export const nodeOf = (installation: string, number: number): string => `/${installation}-${String(number).padStart(5, "0")}`

/** The nodes that occur in these files. The search does not use the server's decoders, so it also works for files that no server can load. */
export const nodesIn = (files: readonly Copy[]): ReadonlySet<string> =>
  new Set(files.flatMap(({ bytes }) => bytes.toString("latin1").match(/\/[a-z]+\d*-\d{5}/g) ?? []))
