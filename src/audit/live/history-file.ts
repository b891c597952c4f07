/**
 * Saves the histories of clients to a file, and reads them again. Each line is a JSON object. The first one names the format, and the last one
 * has the number of lines, so that a truncated file is detected. docs/audit-live.md describes the format.
 */
import { createReadStream, createWriteStream } from "node:fs"
import { Readable } from "node:stream"
import { pipeline } from "node:stream/promises"
import { TextDecoder } from "node:util"
import { counted } from "../../base/plural.ts"
import { errorCode } from "../../request/error-code.ts"
import { NotAudited } from "../not-audited.ts"
import type { Entry, Node } from "./clients/history.ts"
import type { Recorded } from "./judging/evidence.ts"

/** The encodings that a byte-order mark can name. */
const marks = [
  { encoding: "utf-16le", bytes: [0xff, 0xfe] },
  { encoding: "utf-16be", bytes: [0xfe, 0xff] },
] as const

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/**
 * Yields the lines of a file without their ends. The encoding is UTF-8, or UTF-16 with a byte-order mark.
 * @throws NotAudited if the file cannot be read
 */
export async function* linesOf(path: string): AsyncGenerator<string> {
  let decoder: TextDecoder | undefined
  let rest = ""
  try {
    for await (const piece of createReadStream(path) as AsyncIterable<Uint8Array>) {
      const found = marks.find(({ bytes }) => bytes.every((byte, index) => piece[index] === byte))
      decoder ??= new TextDecoder(found?.encoding ?? "utf-8")
      const lines = (rest + decoder.decode(piece, { stream: true })).split(/\r?\n/)
      rest = lines.pop() ?? ""
      yield* lines
    }
  } catch (error) {
    throw new NotAudited(`cannot read ${path}: ${messageOf(error)}`)
  }
  if (rest !== "") yield rest
}

const formatName = "zoocheck-history"
const version = 1
/** Lines are written in pieces of about this length. */
const pieceLength = 65_536

function* objectsOf({ histories, last, living }: Recorded): Generator<object> {
  yield { format: formatName, version }
  for (const { client, entries } of histories) for (const entry of entries) yield { client, ...entry }
  if (last !== undefined) {
    yield { _tag: "tree", zxid: last.zxid, sessions: [...last.sessions] }
    for (const [path, node] of last.nodes) yield { _tag: "node", path, ...node }
  }
  if (living !== undefined) yield { _tag: "living", sessions: [...living] }
}

function* piecesOf(recorded: Recorded): Generator<string> {
  let lines = 0
  let piece = ""
  for (const one of objectsOf(recorded)) {
    piece += `${JSON.stringify(one)}\n`
    lines += 1
    if (piece.length < pieceLength) continue
    yield piece
    piece = ""
  }
  yield `${piece}${JSON.stringify({ _tag: "end", lines: lines + 1 })}\n`
}

/** Writes a history file. */
export const saveHistory = (path: string, recorded: Recorded): Promise<void> =>
  pipeline(Readable.from(piecesOf(recorded)), createWriteStream(path))

type Line =
  | (Entry & { readonly client: string })
  | { readonly _tag: "tree"; readonly zxid: number; readonly sessions: readonly string[] }
  | ({ readonly _tag: "node"; readonly path: string } & Node)
  | { readonly _tag: "living"; readonly sessions: readonly string[] }
  | { readonly _tag: "end"; readonly lines: number }

const parse = (line: string): unknown => {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}

/** True if the first line of a file is that of a history file, also of another version. */
export const isHistory = (firstLine: string): boolean => {
  const header = parse(firstLine)
  return typeof header === "object" && header !== null && "format" in header && header.format === formatName
}

/** Checks the version in the first line. @throws NotAudited */
const checkHeader = (path: string, line: string): void => {
  const header = parse(line) as { readonly version?: unknown }
  if (header.version !== version)
    throw new NotAudited(
      `${path} has version ${JSON.stringify(header.version)} of the history format, but this release of zoocheck reads only version ${version}`,
    )
}

/** The data that the requests of an entry write. */
const writtenIn = (entry: Entry): readonly string[] =>
  (entry._tag === "lost" ? entry.unanswered : "asked" in entry ? [entry.asked] : []).flatMap((asked) =>
    asked._tag === "change" ? asked.changes.flatMap((change) => ("data" in change ? [change.data] : [])) : [],
  )

/** Reads a history from the lines of a file. @throws NotAudited if the history is invalid or incomplete */
export const readHistory = async (path: string, lines: AsyncIterable<string>): Promise<Recorded> => {
  // Building the schema takes time, and all commands of the audit load this module.
  const { lineProblem } = await import("./history-lines.ts")
  const histories = new Map<string, Entry[]>()
  const nodes = new Map<string, Node>()
  const written = new Set<string>()
  let tree: Extract<Line, { readonly _tag: "tree" }> | undefined
  let living: ReadonlySet<string> | undefined
  let [number, count, expected] = [0, 0, 0]
  /** The last line so far, if it is no JSON. This is only an error in the middle of a file; at the end, the file is truncated. */
  let isCut = false
  for await (const text of lines) {
    number += 1
    if (text.trim() === "") continue
    if (isCut) throw new NotAudited(`${path}:${number - 1}: this line is no JSON object`)
    if (expected > 0) throw new NotAudited(`${path}:${number}: the history continues after its last line`)
    count += 1
    if (count === 1) {
      checkHeader(path, text)
      continue
    }
    const line = parse(text) as Line | undefined
    isCut = line === undefined
    if (line === undefined) continue
    const problem = lineProblem(line)
    if (problem !== undefined) throw new NotAudited(`${path}:${number}: ${problem}`)
    if (line._tag === "end") expected = line.lines
    else if (line._tag === "tree") tree = line
    else if (line._tag === "living") living = new Set(line.sessions)
    else if (line._tag === "node") {
      const { _tag, path: node, ...state } = line
      nodes.set(node, state)
    } else {
      const { client, ...entry } = line
      // The checks identify a write by its data, so a second write would hide the first one.
      for (const data of writtenIn(entry)) {
        if (written.has(data))
          throw new NotAudited(`${path}:${number}: the data ${JSON.stringify(data)} is written twice; every write must have unique data`)
        written.add(data)
      }
      const entries = histories.get(client)
      if (entries === undefined) histories.set(client, [entry])
      else entries.push(entry)
    }
  }
  if (isCut) throw new NotAudited(`${path}:${number}: the last line is no complete JSON object. Copy the file again`)
  if (expected === 0)
    throw new NotAudited(`${path} is truncated after line ${number}: the last line must have "_tag":"end". Copy the file again`)
  if (expected !== count) throw new NotAudited(`${path} has ${count} lines instead of ${expected}. Copy the file again`)
  return {
    histories: Array.from(histories, ([client, entries]) => ({ client, entries })),
    last: tree && { zxid: tree.zxid, nodes, sessions: new Set(tree.sessions) },
    living,
  }
}

/** True for the reply to a read that does not say what the client has read. */
const lacksResult = (entry: Entry): boolean => {
  if (entry._tag !== "answered" || !("watch" in entry.asked)) return false
  const { asked, err, names, sights } = entry
  if (err !== errorCode.ok) return err === errorCode.noNode && sights.length === 0
  if (asked._tag === "children") return names === undefined
  return !sights.some(({ node }) => asked._tag === "exists" || node?.data !== undefined)
}

/** Describes the optional parts that a file lacks, although a check needs them. */
export const omissionsIn = ({ histories, last, living }: Recorded): readonly string[] => {
  const entries = histories.flatMap((history) => history.entries)
  const reads = entries.filter(lacksResult).length
  const nodes = [...(last?.nodes.values() ?? [])].filter(({ data }) => data === undefined).length
  const expiries = entries.filter((entry) => entry._tag === "expired")
  // Single expiries have no time if the machine of the clients was suspended.
  const isUntimed = expiries.length > 0 && expiries.every(({ atMs, silentMs }) => (atMs ?? silentMs) === undefined)
  return [
    // Without a final tree, the judgement already has a gap.
    ...(last !== undefined && living === undefined ? ['the line "living" is missing, so a session can outlive its client unnoticed'] : []),
    ...(isUntimed ? ['no line "expired" has atMs, so a session can end too early unnoticed'] : []),
    ...(reads > 0 ? [`the result (sights, data or names) is missing in ${counted(reads, "read")}`] : []),
    ...(nodes > 0 ? [`the data is missing in ${counted(nodes, "node")} of the final tree`] : []),
  ]
}
