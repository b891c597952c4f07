/** The tools that show and compare the number of nodes and the size of the data in the subtrees of snapshots. */
import { basename } from "node:path"
import { findText, nextBelow, pathTextAt } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { Console } from "./console.ts"
import { type Option, parseOptions } from "./options.ts"
import { childrenAt, fileProblem, loadSnapshot } from "./snapshot.ts"
import { invalidInvocation, ToolFailure, unexpectedError } from "./tool.ts"

type SubtreeTotals = {
  /** The number of descendants of the node in a row. */
  readonly descendantsAt: (row: number) => number
  /** The size of the data of the node and its descendants, in bytes. */
  readonly bytesAt: (row: number) => number
  /** The rows of each level of the tree. The first level contains only the root. */
  readonly levels: readonly (readonly number[])[]
}

/** Computes the totals of all nodes. */
const subtreeTotals = (tree: Tree): SubtreeTotals => {
  const { rows, used } = tree.table
  const descendants = new Float64Array(used / Row.width)
  const bytes = new Float64Array(used / Row.width)
  const depths = new Int32Array(used / Row.width)
  const levels: number[][] = []
  const order: number[] = []
  for (let row = tree.root; row !== Row.none; row = nextBelow(rows, tree.root, row)) {
    const parent = rows[row + Row.parent] as number
    const depth = parent === Row.none ? 0 : (depths[parent / Row.width] as number) + 1
    depths[row / Row.width] = depth
    bytes[row / Row.width] = Math.max(rows[row + Row.dataLength] as number, 0)
    ;(levels[depth] ??= []).push(row)
    order.push(row)
  }
  // In `order`, children come after their parents. This loop runs backwards, so the totals of a node are complete before they are added to
  // the totals of its parent.
  for (let index = order.length - 1; index > 0; index -= 1) {
    const at = (order[index] as number) / Row.width
    const parent = (rows[(order[index] as number) + Row.parent] as number) / Row.width
    descendants[parent] = (descendants[parent] as number) + (descendants[at] as number) + 1
    bytes[parent] = (bytes[parent] as number) + (bytes[at] as number)
  }
  return {
    descendantsAt: (row) => descendants[row / Row.width] as number,
    bytesAt: (row) => bytes[row / Row.width] as number,
    levels,
  }
}

const summaryUsage = `usage: zkSnapshotRecursiveSummaryToolkit.sh SNAPSHOT PATH DEPTH
Prints the number of descendants of a node, and the size of the data in its subtree. Repeats this for each descendant with children.
  DEPTH  number of levels that are printed below PATH; 0 for all
`

/**
 * Prints a node and its descendants, except those without children. `levelMax` is the number of levels below the first node; 0 for all.
 */
const printSummary = (tree: Tree, { out }: Console, first: { readonly row: number; readonly path: string }, levelMax: number): void => {
  const { rows } = tree.table
  const { descendantsAt, bytesAt } = subtreeTotals(tree)
  const print = (row: number, path: string, level: number): void => {
    if (rows[row + Row.childCount] === 0 || (levelMax !== 0 && level > levelMax)) return
    const indent = "--".repeat(level)
    out(`${indent} ${path}\n${indent}   children: ${descendantsAt(row)}\n${indent}   data: ${bytesAt(row)}\n`)
    for (const child of childrenAt(tree, row)) print(child.row, pathTextAt(tree, child.row), level + 1)
  }
  print(first.row, first.path, 0)
  out("\n")
}

/**
 * Runs `zkSnapshotRecursiveSummaryToolkit.sh`: prints the number of descendants of each node, and the size of the data in its subtree.
 * Returns the exit code. (Apache: SnapshotRecursiveSummary.)
 */
export const runSnapshotSummary = async (args: readonly string[], console: Console): Promise<number> => {
  const [file = "", path = "", depth = ""] = args
  if (args.length !== 3 || !/^[+-]?\d+$/.test(depth)) {
    console.err(summaryUsage)
    return invalidInvocation
  }
  const problem = fileProblem(file)
  if (problem !== undefined) throw new ToolFailure(unexpectedError, problem)
  const { tree } = await loadSnapshot(file, console)
  const row = findText(tree, path)
  if (row === Row.none) throw new ToolFailure(unexpectedError, `${file} has no node ${path}`)
  printSummary(tree, console, { row, path }, Number(depth))
  return 0
}

const options: readonly Option[] = [
  { short: "l", long: "left", hasValue: true, isRequired: true },
  { short: "r", long: "right", hasValue: true, isRequired: true },
  { short: "b", long: "bytes", hasValue: true, isRequired: true },
  { short: "n", long: "nodes", hasValue: true, isRequired: true },
  { short: "d", long: "debug" },
  { short: "i", long: "interactive" },
]

const comparerUsage = `usage: zkSnapshotComparer.sh -l SNAPSHOT -r SNAPSHOT -b BYTES -n NODES [-d] [-i]
Compares the trees in two snapshots, level by level.
  -l, --left         the first snapshot
  -r, --right        the second snapshot
  -b, --bytes        print nodes whose subtrees differ by more than this number of bytes
  -n, --nodes        print nodes whose subtrees differ by more than this number of nodes
  -d, --debug        print every comparison, and nodes with smaller differences
  -i, --interactive  ask for the level or node to compare
`

/** A tree with its totals. */
type Side = SubtreeTotals & { readonly tree: Tree }

type Settings = { readonly bytes: number; readonly nodes: number; readonly isDebugging: boolean; readonly isInteractive: boolean }

const secondsSince = (beginMs: number): string => ((performance.now() - beginMs) / 1000).toFixed(6)

const loadSide = async (path: string, console: Console): Promise<Side> => {
  const problem = fileProblem(path)
  if (problem !== undefined) throw new ToolFailure(unexpectedError, problem)
  const loadingMs = performance.now()
  const { tree } = await loadSnapshot(path, console)
  console.out(`Deserialized snapshot in ${basename(path)} in ${secondsSince(loadingMs)} seconds\n`)
  const countingMs = performance.now()
  const totals = subtreeTotals(tree)
  console.out(`Processed data tree in ${secondsSince(countingMs)} seconds\n`)
  return { tree, ...totals }
}

const overview = ({ tree, bytesAt, levels }: Side): string =>
  [
    `Node count: ${tree.table.count}`,
    `Total size: ${bytesAt(tree.root)}`,
    `Max depth: ${levels.length}`,
    ...levels.map((rows, level) => `Count of nodes at depth ${level}: ${rows.length}`),
    "\n",
  ].join("\n")

/** A node on one side. The path of the root is empty. */
type Compared = { readonly path: string; readonly bytes: number; readonly nodes: number }

const comparedAt = ({ tree, bytesAt, descendantsAt }: Side, row: number): Compared => ({
  path: row === tree.root ? "" : pathTextAt(tree, row),
  bytes: bytesAt(row),
  nodes: descendantsAt(row),
})

/** The nodes in these rows, sorted by path. */
const sorted = (side: Side, rows: readonly number[]): readonly Compared[] =>
  rows.map((row) => comparedAt(side, row)).sort((a, b) => (a.path < b.path ? -1 : 1))

/** Compares two sorted lists, and prints the differences that exceed the thresholds. */
const compare = (left: readonly Compared[], right: readonly Compared[], settings: Settings, { out }: Console): void => {
  const { bytes: bytesMax, nodes: nodesMax, isDebugging, isInteractive } = settings
  const printsAll = isDebugging || isInteractive
  const printOne = (side: "left" | "right", { path, bytes, nodes }: Compared): void => {
    if (bytes > bytesMax || nodes > nodesMax)
      out(`Node ${path} found only in ${side} tree. Descendant size: ${bytes}. Descendant count: ${nodes}\n`)
    else if (printsAll) out(`Filtered ${side} node ${path} of size ${bytes}\n`)
  }
  const printBoth = (one: Compared, other: Compared): void => {
    const [bytes, nodes] = [other.bytes - one.bytes, other.nodes - one.nodes]
    if (Math.abs(bytes) > bytesMax || Math.abs(nodes) > nodesMax)
      out(`Node ${one.path} found in both trees. Delta: ${bytes} bytes, ${nodes} descendants\n`)
    else if (printsAll) out(`Filtered node ${one.path} of left size ${one.bytes}, right size ${other.bytes}\n`)
  }
  const debug = (text: string): void => {
    if (isDebugging) out(`${text}\n`)
  }

  for (let [l, r] = [0, 0]; l < left.length || r < right.length;) {
    const [one, other] = [left[l], right[r]]
    if (one !== undefined && other !== undefined) debug(`Comparing ${one.path} to ${other.path}`)
    const order = one === undefined ? 1 : other === undefined ? -1 : one.path < other.path ? -1 : one.path > other.path ? 1 : 0
    if (one !== undefined && other !== undefined) debug(order < 0 ? "left is less" : order > 0 ? "right is less" : "same")
    if (order === 0) printBoth(one as Compared, other as Compared)
    else if (order < 0) printOne("left", one as Compared)
    else printOne("right", other as Compared)
    if (order <= 0) l += 1
    if (order >= 0) r += 1
  }
}

const compareLevel = (left: Side, right: Side, level: number, settings: Settings, console: Console): void => {
  console.out(`Analysis for depth ${level}\n`)
  compare(sorted(left, left.levels[level] ?? []), sorted(right, right.levels[level] ?? []), settings, console)
}

/** The children of a node; undefined if the node does not exist. */
const childrenOf = (side: Side, path: string): readonly Compared[] | undefined => {
  // In Apache's tool, the path of the root is empty, so `/` finds no node.
  const row = path === "/" ? Row.none : findText(side.tree, path)
  return row === Row.none
    ? undefined
    : sorted(
        side,
        childrenAt(side.tree, row).map((child) => child.row),
      )
}

const compareChildren = (left: Side, right: Side, path: string, settings: Settings, console: Console): void => {
  const [one, other] = [childrenOf(left, path), childrenOf(right, path)]
  if (one === undefined && other === undefined) console.out(`Path ${path} is neither found in left tree nor right tree.\n`)
  else compare(one ?? [], other ?? [], settings, console)
}

const question = (level: number): string =>
  `Current depth is ${level}
- Press enter to move to print current depth layer;
- Type a number to jump to and print all nodes at a given depth;
- Enter an ABSOLUTE path to print the immediate subtree of a node. Path must start with '/'.
`

/** Asks for levels and nodes until the user presses Enter at the last level. */
const compareInteractively = (left: Side, right: Side, levels: number, settings: Settings, console: Console, thresholds: string): void => {
  const { out, readLine } = console
  for (let level = 0; level < levels;) {
    out(question(level))
    const answer = readLine()
    if (answer === undefined) throw new ToolFailure(unexpectedError, "the input ended before Enter was pressed at the last level")
    out(thresholds)
    if (answer === "") {
      compareLevel(left, right, level, settings, console)
      level += 1
    } else if (answer.startsWith("/")) {
      out(`Analysis for node ${answer}\n`)
      compareChildren(left, right, answer, settings, console)
    } else if (/^[+-]?\d{1,9}$/.test(answer)) {
      if (Number(answer) < 0 || Number(answer) >= levels) {
        out(`Depth must be in range [0, ${levels - 1}]\n`)
        continue
      }
      level = Number(answer)
      compareLevel(left, right, level, settings, console)
    } else
      out(`Input ${answer} is not valid. Depth must be in range [0, ${levels - 1}]. Path must be an absolute path which starts with '/'.\n`)
    out("\n")
  }
}

/** Runs `zkSnapshotComparer.sh`: compares the trees in two snapshots. Returns the exit code. (Apache: SnapshotComparer.) */
export const runSnapshotComparer = async (args: readonly string[], console: Console): Promise<number> => {
  const { out, err } = console
  const given = parseOptions(options, args)
  if (typeof given === "string") {
    err(`${given}\n`)
    out(comparerUsage)
    return invalidInvocation
  }
  const valueOf = (short: string): string => given.options.get(short) ?? ""
  const limitOf = (short: string): number => {
    if (/^[+-]?\d{1,10}$/.test(valueOf(short))) return Number(valueOf(short))
    throw new ToolFailure(unexpectedError, `-${short} must be a whole number, not ${JSON.stringify(valueOf(short))}`)
  }
  const settings = { bytes: limitOf("b"), nodes: limitOf("n"), isDebugging: given.options.has("d"), isInteractive: given.options.has("i") }
  out("Successfully parsed options!\n")
  const left = await loadSide(valueOf("l"), console)
  const right = await loadSide(valueOf("r"), console)
  out(overview(left))
  out(overview(right))

  const levels = Math.max(left.levels.length, right.levels.length)
  const thresholds = `Printing analysis for nodes difference larger than ${settings.bytes} bytes or node count difference larger than ${settings.nodes}.\n`
  if (settings.isInteractive) compareInteractively(left, right, levels, settings, console, thresholds)
  else {
    out(thresholds)
    for (let level = 0; level < levels; level += 1) compareLevel(left, right, level, settings, console)
  }
  out("All layers compared.\n")
  return 0
}
