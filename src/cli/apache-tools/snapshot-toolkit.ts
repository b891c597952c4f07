/** Prints the nodes and sessions in a snapshot. (Apache: SnapshotFormatter.) */
import * as Zxid from "../../base/zxid.ts"
import { znodeOf, type Znode } from "../../store/tree/content.ts"
import { countsOf } from "../../store/tree/reading.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { dateText } from "../java-date.ts"
import type { Console } from "./console.ts"
import { inJavaOrder, longHash } from "./java-order.ts"
import { childrenAt, fileProblem, loadSnapshot } from "./snapshot.ts"
import { invalidInvocation, ToolFailure } from "./tool.ts"

const usage = `usage: zkSnapShotToolkit.sh [-d | -json] SNAPSHOT
Prints the nodes and sessions in a snapshot.
  -d     print the data of the nodes in base64, not only its length
  -json  print the tree for the program ncdu, with the sizes of the data
`

/** Formats a number as 0x and at least 14 hexadecimal digits. */
const hex = (number: bigint): string => `0x${BigInt.asUintN(64, number).toString(16).padStart(14, "0")}`

const numberOf = ({ epoch, counter }: Zxid.Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

const statText = ({ stat }: Znode): string =>
  `  cZxid = ${hex(numberOf(stat.czxid))}
  ctime = ${dateText(new Date(Number(stat.ctime)))}
  mZxid = ${hex(numberOf(stat.mzxid))}
  mtime = ${dateText(new Date(Number(stat.mtime)))}
  pZxid = ${hex(numberOf(stat.pzxid))}
  cversion = ${stat.cversion}
  dataVersion = ${stat.version}
  aclVersion = ${stat.aversion}
  ephemeralOwner = ${hex(stat.ephemeralOwner)}
`

const later = (a: Zxid.Zxid, b: Zxid.Zxid): Zxid.Zxid => (Zxid.compare(a, b) < 0 ? b : a)

/** Prints all nodes, each parent before its children. Returns the highest zxid in the stats of the nodes. */
const printNodes = (tree: Tree, { out }: Console, hasData: boolean): Zxid.Zxid => {
  out(`ZNode Details (count=${countsOf(tree).znodes}):\n`)
  let last = Zxid.uninitialized
  const waiting = [tree.root]
  for (let row = waiting.pop(); row !== undefined; row = waiting.pop()) {
    const node = znodeOf(tree, row)
    const { path, data, stat } = node
    const dataLine = hasData ? `data = ${Buffer.from(data ?? []).toString("base64")}` : `dataLength = ${data?.length ?? 0}`
    out(`----\n${path}\n${statText(node)}  ${dataLine}\n`)
    last = later(last, later(stat.mzxid, stat.pzxid))
    for (const child of childrenAt(tree, row).toReversed()) waiting.push(child.row)
  }
  out("----\n")
  return last
}

/** The initial capacity of Apache's HashMap of sessions. */
const sessionCapacity = 16

const printSessions = ({ sessions, ephemerals }: Tree, { out }: Console): void => {
  out("Session Details (sid, timeout, ephemeralCount):\n")
  for (const [id, timeout] of inJavaOrder([...sessions], sessionCapacity, ([session]) => longHash(session)))
    out(`${hex(id)}, ${timeout}, ${ephemerals.get(id)?.size ?? 0}\n`)
}

/** Prints the tree in ncdu's format, with the sizes of the data: https://dev.yorhel.nl/ncdu/jsonfmt. */
const printJson = (tree: Tree, { out }: Console): void => {
  let inode = 1000
  out(`[1,0,{"progname":"SnapshotFormatter.java","progver":"0.01","timestamp":${Date.now()}}`)
  // Nodes to print, and the ends of lists of children. A recursive function could exceed the size of the stack in a deep tree.
  const waiting: ({ readonly row: number; readonly name: string } | "]")[] = [{ row: tree.root, name: "/" }]
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (next === "]") {
      out("]")
      continue
    }
    inode += 1
    const bytes = znodeOf(tree, next.row).data?.length ?? 0
    const text = JSON.stringify({ name: next.name, asize: bytes, dsize: bytes, dev: 0, ino: inode })
    const children = childrenAt(tree, next.row)
    out(children.length === 0 ? `,${text}` : `,[${text}`)
    if (children.length > 0) waiting.push("]")
    for (const child of children.toReversed()) waiting.push(child)
  }
  out("]")
}

/** Runs the command line of `zkSnapShotToolkit.sh`. Returns the exit code. */
export const runSnapshotToolkit = async (args: readonly string[], console: Console): Promise<number> => {
  const first = args.findIndex((word) => word !== "-d" && word !== "-json")
  const path = args[first]
  if (path === undefined || path.startsWith("-") || first !== args.length - 1) {
    console.err(usage)
    return invalidInvocation
  }
  const problem = fileProblem(path)
  if (problem !== undefined) throw new ToolFailure(invalidInvocation, problem)
  const [hasData, isJson] = [args.includes("-d"), args.includes("-json")]
  if (hasData && isJson) throw new ToolFailure(invalidInvocation, "-d and -json exclude each other")
  const { tree, label } = await loadSnapshot(path, console)
  if (isJson) {
    printJson(tree, console)
    return 0
  }
  const last = printNodes(tree, console, hasData)
  printSessions(tree, console)
  console.out(`----\nLast zxid: ${Zxid.format(later(label, last))}\n`)
  return 0
}
