/** Records a simulated disk between any two of its changes. A crash is possible at each of these moments. */
import type { File, Folder } from "../server/system/disk.ts"
import { hasChanged, type Image, photographer } from "./images.ts"

export type Write = { readonly folder: string; readonly name: string; readonly offset: number; readonly bytes: Uint8Array }

/** A change of the disk. Only writes have `write`, and only syncs of files have `synced`. */
type Change = { readonly text: string; readonly write?: Write; readonly synced?: Pick<Write, "folder" | "name"> }

/**
 * Called after each change, with the number of the change, its description, and the disk before it. It may change the disk again.
 */
export type Changed = (number: number, change: Change, before: Image) => void

export type Moment<Situation> = {
  readonly image: Image
  /** The situation of the server immediately before the next change. */
  readonly situation: Situation
  /** The change that follows; undefined after the last one. */
  readonly next: Change | undefined
}

const changeOfFile = (folder: string, name: string, before: File, now: File): Change => {
  const last = now.changes.length > before.changes.length ? now.changes.at(-1) : undefined
  if (last === undefined) return { text: `sync ${name}`, synced: { folder, name } }
  if (last._tag === "Size") return { text: `truncate ${name} to ${last.size} bytes` }
  const { offset, bytes } = last
  return { text: `write ${bytes.length} bytes at ${offset} of ${name}`, write: { folder, name, offset, bytes } }
}

const changeOfNames = (folder: string, before: Folder, now: Folder): Change => {
  const last = now.changes.length > before.changes.length ? now.changes.at(-1) : undefined
  const [name, node] = last?.[0] ?? ["", undefined]
  const other = last?.[1]?.[0]
  if (last === undefined) return { text: `sync the ${folder} directory` }
  if (other !== undefined) return { text: `rename ${name} to ${other}` }
  return { text: `${node === undefined ? "unlink" : "create"} ${name}` }
}

/** The change since an image was made; undefined if there was none. */
const changeSince = (image: Image, root: Folder): Change | undefined => {
  for (const [folder, now] of root.written) {
    const before = image.written.get(folder)
    if (now._tag === "File" || before?._tag !== "Folder") continue
    if (now.changes.length !== before.changes.length) return changeOfNames(folder, before, now)
    for (const [name, file] of now.written) {
      const known = before.written.get(name)
      if (file._tag === "File" && known?._tag === "File" && hasChanged(known, file)) return changeOfFile(folder, name, known, file)
    }
  }
  return undefined
}

/** Records the disk with this root folder. `situationOf` describes the server at a moment. */
export const recorderOf = <Situation>(root: Folder, situationOf: () => Situation, changed: Changed = () => undefined) => {
  const photograph = photographer()
  const moments: Moment<Situation>[] = []
  let image = photograph(root)
  let situation = situationOf()
  return {
    /** Must be called before and after everything that can change the disk. */
    observe: (): void => {
      const next = changeSince(image, root)
      if (next !== undefined) {
        moments.push({ image, situation, next })
        changed(moments.length - 1, next, image)
        image = photograph(root)
      }
      situation = situationOf()
    },
    moments: (): readonly Moment<Situation>[] => [...moments, { image, situation, next: undefined }],
  }
}
