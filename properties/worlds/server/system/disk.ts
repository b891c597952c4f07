/**
 * Files and folders in memory, as a disk behind a page cache. The written state is what processes see. The durable state survives every
 * power loss. Changes that are not durable yet can survive completely, partly, or not at all.
 */
import type { Random } from "../../../../src/base/random.ts"
import { sectorBytes } from "../../../../src/store/storage/torn-tail.ts"

/** Writes of up to this size are complete or not done at all when a process is killed. src/store/storage/file-step.ts states this assumption. */
export const indivisibleBytes = 8

/** A change of a file that is not durable yet. */
type Change =
  | { readonly _tag: "Write"; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly _tag: "Size"; readonly size: number }

/** A buffer that can grow. Only the first `size` bytes of `space` are in use. */
type Content = { space: Uint8Array; size: number }

export type File = {
  readonly _tag: "File"
  readonly number: number
  readonly written: Content
  readonly durable: Content
  changes: readonly Change[]
  /**
   * The number of size changes that have become durable. Each one can remove durable bytes, so an index of the file's content is then no
   * longer valid.
   */
  durableCuts: number
  /** The number of changes that have become durable. */
  durableChanges: number
  /** A byte that one process reads inverted. */
  flipped?: { readonly reader: object; readonly at: number }
  mode: number
  modifiedAtMs: number
}

/** Names that change together, such as the two names of a rename. A removed name has no node. */
type NameChange = readonly (readonly [name: string, node: Node | undefined])[]

export type Folder = {
  readonly _tag: "Folder"
  readonly number: number
  written: Map<string, Node>
  durable: Map<string, Node>
  changes: readonly NameChange[]
  /** The durable names that have changed, in order. An index of the folder reads only the new ones. */
  readonly changedDurably: string[]
}

export type Node = File | Folder

let created = 0
const newNumber = (): number => {
  created += 1
  return created
}

/** Creates a file without a name. */
export const newFile = (mode: number, atMs: number): File => ({
  _tag: "File",
  number: newNumber(),
  written: { space: new Uint8Array(0), size: 0 },
  durable: { space: new Uint8Array(0), size: 0 },
  changes: [],
  durableCuts: 0,
  durableChanges: 0,
  mode,
  modifiedAtMs: atMs,
})

/** Creates an empty folder without a name. */
export const newFolder = (): Folder => ({
  _tag: "Folder",
  number: newNumber(),
  written: new Map(),
  durable: new Map(),
  changes: [],
  changedDurably: [],
})

const reserve = (content: Content, bytes: number): void => {
  const grown = new Uint8Array(bytes)
  grown.set(content.space.subarray(0, content.size))
  content.space = grown
}

const setSize = (content: Content, size: number): void => {
  if (size > content.space.length) reserve(content, Math.max(2 * content.space.length, size, sectorBytes))
  if (size < content.size) content.space.fill(0, size, content.size)
  content.size = size
}

const apply = (content: Content, change: Change): void => {
  if (change._tag === "Size") return setSize(content, change.size)
  const end = change.offset + change.bytes.length
  if (end > content.size) setSize(content, end)
  content.space.set(change.bytes, change.offset)
}

const makeDurable = (file: File, changes: readonly Change[]): void => {
  file.durableChanges += changes.length
  const { length } = file.written.space
  if (changes.length > 0 && file.durable.space.length < length) reserve(file.durable, length)
  for (const one of changes) {
    apply(file.durable, one)
    if (one._tag === "Size") file.durableCuts += 1
  }
}

const change = (file: File, one: Change, atMs: number): void => {
  apply(file.written, one)
  file.changes = [...file.changes, one]
  file.modifiedAtMs = atMs
}

/** Writes a copy of the bytes, so the caller may change its buffer afterwards. */
export const write = (file: File, offset: number, bytes: Uint8Array, atMs: number): void =>
  change(file, { _tag: "Write", offset, bytes: new Uint8Array(bytes) }, atMs)

export const truncate = (file: File, size: number, atMs: number): void => change(file, { _tag: "Size", size }, atMs)

/** The bytes that a process reads. They are valid until the next change. */
export const bytesOf = ({ written }: File): Uint8Array => written.space.subarray(0, written.size)

/**
 * Simulates a failed sync as on Linux: the page cache marks the data as written although it is not durable, so a later sync does not write
 * it either.
 */
export const forgetData = (file: File): void => {
  file.changes = file.changes.filter(({ _tag }) => _tag === "Size")
}

const applyNames = (names: Map<string, Node>, changed: NameChange): void => {
  for (const [name, node] of changed) {
    if (node === undefined) names.delete(name)
    else names.set(name, node)
  }
}

const makeNamesDurable = (folder: Folder, changes: readonly NameChange[]): void => {
  for (const changed of changes) {
    applyNames(folder.durable, changed)
    for (const [name] of changed) folder.changedDurably.push(name)
  }
}

/** Changes names in a folder. After a power loss, either all of them are changed or none. */
export const changeNames = (folder: Folder, changed: NameChange): void => {
  applyNames(folder.written, changed)
  folder.changes = [...folder.changes, changed]
}

const syncing = <One, Changed extends { changes: readonly One[] }>(
  node: Changed,
  make: (node: Changed, changes: readonly One[]) => void,
): (() => void) => {
  const { changes } = node
  return () => {
    // An overlapping sync may already have made some of the changes durable.
    const begun = new Set(changes)
    const done = node.changes.filter((one) => begun.has(one))
    make(node, done)
    node.changes = node.changes.filter((one) => !begun.has(one))
  }
}

/** Starts to sync a file, or the names in a folder. The returned function makes everything durable that was written before the start. */
export const beginSync = (node: Node): (() => void) => (node._tag === "File" ? syncing(node, makeDurable) : syncing(node, makeNamesDurable))

/** Makes everything in a folder durable. */
export const syncAll = (node: Node): void => {
  beginSync(node)()
  if (node._tag === "Folder") for (const below of node.written.values()) syncAll(below)
}

/** The parts of a change that can be lost separately. */
const sectorsOf = (one: Change): readonly Change[] => {
  if (one._tag === "Size") return [one]
  const { offset, bytes } = one
  const sectors: Change[] = []
  for (let from = 0; from < bytes.length;) {
    const to = Math.min(bytes.length, from + sectorBytes - ((offset + from) % sectorBytes))
    sectors.push({ _tag: "Write", offset: offset + from, bytes: bytes.subarray(from, to) })
    from = to
  }
  return sectors
}

/** Returns false to remove a change of a file or folder. Only a write has a sector. */
type IsKept = (node: Node, sector?: number) => boolean

const losePowerOfFile = (file: File, isKept: IsKept): number => {
  const parts = file.changes.flatMap(sectorsOf)
  // The system writes whole sectors, so a change survives only together with all earlier changes of the same sector.
  const old = new Set<number>()
  const kept = parts.filter((one) => {
    if (one._tag === "Size") return isKept(file)
    const sector = Math.floor(one.offset / sectorBytes)
    if (!isKept(file, sector)) old.add(sector)
    return !old.has(sector)
  })
  makeDurable(file, kept)
  file.written.space = file.durable.space.slice()
  file.written.size = file.durable.size
  file.changes = []
  return parts.length - kept.length
}

/**
 * Removes changes that are not durable, in a folder and everything in it. `isKept` is called for each change, and returns false to remove
 * it. A write to several sectors counts as several changes. Returns the number of removed changes.
 */
export const loseChanges = (root: Folder, isKept: IsKept): number => {
  const seen = new Set<Node>()
  let lost = 0
  const visit = (node: Node): void => {
    if (seen.has(node)) return
    seen.add(node)
    if (node._tag === "File") {
      lost += losePowerOfFile(node, isKept)
      return
    }
    const kept = node.changes.filter(() => isKept(node))
    lost += node.changes.length - kept.length
    makeNamesDurable(node, kept)
    node.written = new Map(node.durable)
    node.changes = []
    for (const below of node.written.values()) visit(below)
  }
  visit(root)
  return lost
}

/** Simulates a power loss: removes a random part of the changes in a folder that were not synced. Returns the number of lost changes. */
export const losePower = (root: Folder, random: Random): number => {
  // The system writes dirty pages periodically. So often either none or all of the changes have reached the disk.
  const share = [0, 0, 0.5, 0.5, 1][random.between(0, 4)] ?? 0
  return loseChanges(root, () => random.chance(share))
}
