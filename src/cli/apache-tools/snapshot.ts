/** Loads a snapshot for the tools. (Apache: SnapStream.getInputStream, FileSnap.deserialize.) */
import { accessSync, constants, statSync } from "node:fs"
import { basename, dirname } from "node:path"
import * as Zxid from "../../base/zxid.ts"
import { readInParts } from "../../server/disk/file-reading.ts"
import { nodeSystem } from "../../server/system/system.ts"
import type { Compression } from "../../store/storage/directory.ts"
import { readSnapshotFile } from "../../store/storage/snapshot-file.ts"
import { pathText } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import { readTree } from "../../store/tree/snapshot-reading.ts"
import { pathView, type Tree } from "../../store/tree/tree.ts"
import type { Console } from "./console.ts"
import { inJavaOrder, textHash } from "./java-order.ts"
import { ToolFailure, unexpectedError } from "./tool.ts"

/** The zxid in the name of a snapshot; -1 if the name contains no zxid. (Apache: Util.getZxidFromName.) */
const labelIn = (name: string): Zxid.Zxid => {
  const [, digits] = /^snapshot\.([0-9a-f]{1,16})(?:\.|$)/i.exec(name) ?? []
  return Zxid.parse(`0x${digits}`) ?? Zxid.uninitialized
}

const compressionOf = (name: string): Compression => {
  const ending = name.split(".").at(-1)?.toLowerCase()
  return name.includes(".") && (ending === "gz" || ending === "snappy") ? ending : "none"
}

/** The reason why a file cannot be read; undefined if it can. */
export const fileProblem = (path: string): string | undefined => {
  try {
    accessSync(path, constants.R_OK)
    return statSync(path).isDirectory() ? `${path} is a folder, not a snapshot` : undefined
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    return `${path}: ${code === "ENOENT" ? "there is no such file" : `the file cannot be read (${code})`}`
  }
}

/**
 * Reads the tree in a snapshot file with any name, compressed or not. A wrong checksum only causes a warning, because Apache's tools do not
 * check it. @throws ToolFailure
 */
export const loadSnapshot = async (
  path: string,
  { err }: Pick<Console, "err">,
): Promise<{ readonly tree: Tree; readonly label: Zxid.Zxid }> => {
  const folder = dirname(path)
  const name = basename(path)
  const label = labelIn(name)
  let tree: Tree | undefined
  const read = await readInParts(
    { data: folder, log: folder },
    readSnapshotFile({ name, zxid: label, compression: compressionOf(name) }, function* (input, at, zxid) {
      const found = yield* readTree(input, at, zxid)
      if (found._tag === "Malformed")
        return { _tag: "Defect", offset: found.offset, what: `the field ${found.field} cannot be read: ${found.what}` }
      tree = found.tree
      return { _tag: "Body", state: found.tree, end: found.end }
    }),
    { system: nodeSystem },
  )
  if (read._tag === "Unusable") {
    const problem = `${path}${read.offset === undefined ? "" : `, offset ${read.offset}`}: ${read.what}`
    if (tree === undefined) throw new ToolFailure(unexpectedError, problem)
    err(`${problem}; servers do not use this snapshot, and its content can be wrong\n`)
  }
  return { tree: tree as Tree, label }
}

/** The name of a node: the last part of its path. */
const nameAt = (tree: Tree, row: number): string => {
  const path = pathView(tree, row)
  return pathText(path.subarray(path.lastIndexOf(0x2f) + 1))
}

/** The initial capacity of Apache's HashSet of a node's children. (Apache: DataNode.addChild.) */
const childCapacity = 8

/** The children of a node, in the order of Apache's tools. */
export const childrenAt = (tree: Tree, row: number): readonly { readonly row: number; readonly name: string }[] => {
  const { rows } = tree.table
  const children: { readonly row: number; readonly name: string }[] = []
  for (let child = rows[row + Row.firstChild] as number; child !== Row.none; child = rows[child + Row.nextSibling] as number)
    children.push({ row: child, name: nameAt(tree, child) })
  // The loop begins with the child that was added last, but `inJavaOrder` needs the children in the order of their insertion.
  return inJavaOrder(children.reverse(), childCapacity, ({ name }) => textHash(name))
}
