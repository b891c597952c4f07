/** Copies of the folders of a simulated disk at one moment. They share equal files, so only the results of `copyOf` can be changed. */
import { hash } from "node:crypto"
import type { Directories, Directory } from "../../../src/store/storage/directory.ts"
import { bytesOf, type File, type Folder, newFile, type Node } from "../server/system/disk.ts"
import { once } from "../../engine/plain.ts"

/** The root folder of a machine, with a folder for snapshots and one for logs. */
export type Image = Folder

const contentOf = ({ space, size }: File["written"]): File["written"] => ({ space: space.slice(0, size), size })

const copyOfFile = (file: File): File => ({
  ...file,
  written: contentOf(file.written),
  durable: contentOf(file.durable),
  changes: [...file.changes],
})

const copyWith = (root: Folder, copyFile: (file: File) => File): Folder => {
  const copies = new Map<Node, Node>()
  const copied = (node: Node): Node => {
    const copy = copies.get(node) ?? (node._tag === "File" ? copyFile(node) : copyFolder(node))
    copies.set(node, copy)
    return copy
  }
  const names = (all: ReadonlyMap<string, Node>): Map<string, Node> =>
    new Map(Array.from(all, ([name, node]) => [name, copied(node)] as const))
  const copyFolder = ({ written, durable, changes, ...rest }: Folder): Folder => ({
    ...rest,
    written: names(written),
    durable: names(durable),
    changes: changes.map((change) => change.map(([name, node]) => [name, node && copied(node)] as const)),
  })
  return copyFolder(root)
}

export const copyOf = (image: Image): Folder => copyWith(image, copyOfFile)

/** True if a power loss takes nothing from a file. Changes can be missing in the list, because a failed sync removes them. */
const isSettled = once((file: File): boolean => {
  const { changes, durable } = file
  return changes.length === 0 && Buffer.compare(bytesOf(file), durable.space.subarray(0, durable.size)) === 0
})

/** A copy for a power loss. It shares the files that a power loss does not change. */
export const copyForPowerLoss = (image: Image): Folder => copyWith(image, (file) => (isSettled(file) ? file : copyOfFile(file)))

/** Returns a function that copies a disk again and again. Files that have not changed since the last copy are shared. */
export const photographer = (): ((root: Folder) => Image) => {
  const last = new WeakMap<File, File>()
  return (root) =>
    copyWith(root, (file) => {
      const known = last.get(file)
      if (known !== undefined && !hasChanged(known, file)) return known
      const copy = copyOfFile(file)
      last.set(file, copy)
      return copy
    })
}

/** True if a file has changed since it was copied. Every change and every successful sync alters its list of changes. */
export const hasChanged = ({ changes: before }: File, { changes: now }: File): boolean =>
  before.length !== now.length || before.at(-1) !== now.at(-1)

export const digestOfBytes = (bytes: Uint8Array): string => hash("sha1", bytes, "base64")

/** The digest of a file that does not change any more. */
export const digestOf = once((file: File) => digestOfBytes(bytesOf(file)))

const foldersOf = ({ written }: Image): readonly (readonly [string, Folder])[] =>
  Array.from(written).flatMap(([name, node]) => (node._tag === "Folder" ? [[name, node] as const] : []))

export const filesIn = (image: Image) =>
  foldersOf(image).flatMap(([folder, { written }]) =>
    Array.from(written).flatMap(([name, file]) => (file._tag === "File" ? [{ folder, name, file, bytes: bytesOf(file) }] : [])),
  )

/** Identifies everything that a process can read. */
export const contentKey = (image: Image): string =>
  filesIn(image)
    .map(({ folder, name, file }) => `${folder}/${name}:${digestOf(file)}`)
    .toSorted()
    .join(" ")

const pendingKey = once((file: File): string =>
  isSettled(file) ? "" : `${file.changes.length}${hash("sha1", file.durable.space.subarray(0, file.durable.size), "base64")}`,
)

/** Identifies everything that a process can read, and what a power loss can take from it. */
export const imageKey = (image: Image): string => {
  const names = foldersOf(image).map(([, { changes }]) => changes.map((change) => change.map(([name]) => name).join(">")).join(" "))
  const pending = [...names, ...filesIn(image).map(({ file }) => pendingKey(file))]
  return `${contentKey(image)} ${pending.join()}`
}

/** True if a power loss changes the content of no file. It can still remove names. */
export const isDurable = (image: Image): boolean => filesIn(image).every(({ file }) => isSettled(file))

/** The file with this name; undefined if there is none. */
export const fileIn = (image: Image, folder: string, name: string): File | undefined =>
  filesIn(image).find((one) => one.folder === folder && one.name === name)?.file

/** A copy of the image in which one file has these bytes, which are durable. If `bytes` is undefined, the file is missing. */
export const withFile = (image: Image, folder: string, name: string, bytes: Uint8Array | undefined): Image => {
  const changed = copyWith(image, (file) => file)
  const parent = changed.written.get(folder)
  if (parent?._tag !== "Folder") return changed
  const content = (): File["written"] => ({ space: bytes?.slice() ?? new Uint8Array(0), size: bytes?.length ?? 0 })
  const names = new Map(parent.written)
  if (bytes === undefined) names.delete(name)
  else names.set(name, { ...newFile(0o644, 0), written: content(), durable: content() })
  parent.written = names
  return changed
}

/** The folders of a server, as the functions of src/store/storage read them. */
export const directoriesOf = (image: Image): Directories => {
  const directory = (name: string): Directory => {
    const folder = image.written.get(name)
    return {
      names: folder?._tag === "Folder" ? [...folder.written.keys()] : [],
      read: (file) => {
        const found = fileIn(image, name, file)
        return found === undefined ? { unreadable: "ENOENT" } : bytesOf(found)
      },
    }
  }
  return { data: directory("data"), log: directory("log") }
}
