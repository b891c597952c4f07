/**
 * Saves the histories of clients to a file, and reads them again. Each line is a JSON object. The first one names the format, and the last one
 * has the number of lines, so that a truncated file is detected. docs/audit-live.md describes the format.
 */
import { createReadStream, createWriteStream } from "node:fs"
import { Readable } from "node:stream"
import { pipeline } from "node:stream/promises"
import { TextDecoder } from "node:util"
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

/** Reads a history from the lines of a file. @throws NotAudited if the history is invalid or incomplete */
export const readHistory = async (path: string, lines: AsyncIterable<string>): Promise<Recorded> => {
  const histories = new Map<string, Entry[]>()
  const nodes = new Map<string, Node>()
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

// Validates the lines of a history file. docs/audit-live.md describes the format.

/** Returns undefined for a valid value, or else what is wrong, as in "must be a number". */
type Check = (value: unknown) => string | undefined

const isRecord = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null && !Array.isArray(value)

const anyText: Check = (value) => (typeof value === "string" ? undefined : "must be a text")
const flag: Check = (value) => (typeof value === "boolean" ? undefined : "must be true or false")
const time: Check = (value) => (typeof value === "number" ? undefined : "must be a number")
const whole: Check = (value) => (Number.isSafeInteger(value) ? undefined : "must be a whole number")

/** Joins the name of a field and the problem of its value, as in "asked.path must be a text". */
const within = (name: string, problem: string): string => (/^(?:must|is) /.test(problem) ? `${name} ${problem}` : `${name}.${problem}`)

const record =
  (required: Readonly<Record<string, Check>>, optional: Readonly<Record<string, Check>> = {}): Check =>
  (value) => {
    if (!isRecord(value)) return "must be an object"
    for (const name in required) {
      const problem = value[name] === undefined ? "is missing" : required[name]?.(value[name])
      if (problem !== undefined) return within(name, problem)
    }
    for (const name in optional) {
      const problem = value[name] === undefined ? undefined : optional[name]?.(value[name])
      if (problem !== undefined) return within(name, problem)
    }
    return undefined
  }

const listOf =
  (check: Check): Check =>
  (value) => {
    if (!Array.isArray(value)) return "must be a list"
    for (const [index, one] of value.entries()) {
      const problem = check(one)
      if (problem !== undefined) return within(`${index}`, problem)
    }
    return undefined
  }

const orNull =
  (check: Check): Check =>
  (value) =>
    value === null ? undefined : check(value)

/** Selects the check by the field `_tag`. */
const tagged =
  (checks: Readonly<Record<string, Check>>): Check =>
  (value) => {
    if (!isRecord(value)) return "must be an object"
    const { _tag: tag } = value
    const check = typeof tag === "string" && Object.hasOwn(checks, tag) ? checks[tag] : undefined
    return check === undefined ? `_tag must be one of ${Object.keys(checks).join(", ")}, not ${JSON.stringify(tag)}` : check(value)
  }

const condition = { version: whole }
const change = tagged({
  create: record({ path: anyText, data: anyText, isSequential: flag, isEphemeral: flag }, { mayVanish: flag }),
  set: record({ path: anyText, data: anyText }, condition),
  delete: record({ path: anyText }, condition),
  check: record({ path: anyText }, condition),
})

const read = record({ path: anyText, watch: flag })
const any: Check = () => undefined
const asked = tagged({
  change: record({ changes: listOf(change) }),
  data: read,
  exists: read,
  children: read,
  follow: record({ path: anyText }),
  persist: record({ path: anyText }),
  watches: record({ followed: listOf(anyText) }, { persisted: listOf(anyText) }),
  sync: any,
  ping: any,
  close: any,
  other: any,
})

const nodeFields = { czxid: whole, mzxid: whole, version: whole, owner: anyText }
const details = record({ dataLength: whole, ctime: whole, mtime: whole, numChildren: whole, cversion: whole, pzxid: whole })
const event: Check = (value) =>
  value === "created" || value === "deleted" || value === "dataChanged" || value === "childrenChanged"
    ? undefined
    : "must be created, deleted, dataChanged or childrenChanged"
const timed = { atMs: time }

const lost: Check = (value) => {
  const problem = record({ unanswered: listOf(asked), sentMs: listOf(time) }, timed)(value)
  const { unanswered, sentMs } = value as { readonly unanswered: unknown[]; readonly sentMs: unknown[] }
  return problem ?? (unanswered.length === sentMs.length ? undefined : "sentMs must be as long as unanswered")
}

/** The lines with an entry in the history of a client. */
const entryChecks = {
  opened: record({ client: anyText, session: anyText, timeoutMs: time }, timed),
  answered: record(
    {
      client: anyText,
      asked,
      zxid: whole,
      err: whole,
      floor: whole,
      sights: listOf(record({ path: anyText, node: orNull(record(nodeFields, { data: anyText, details })) })),
      sentMs: time,
      receivedMs: time,
    },
    { names: listOf(anyText) },
  ),
  told: record({ client: anyText, event, path: anyText }, timed),
  lost: (value: unknown) => record({ client: anyText })(value) ?? lost(value),
  unclear: record({ client: anyText, asked, sentMs: time }, timed),
  expired: record({ client: anyText }, timed),
  silent: record({ client: anyText, sinceMs: time }, timed),
  wrong: record({ client: anyText, what: anyText }),
}

/** Checks a line after the first one. */
const lineProblem: Check = tagged({
  ...entryChecks,
  tree: record({ zxid: whole, sessions: listOf(anyText) }),
  node: record({ path: anyText, ...nodeFields }, { data: anyText, details }),
  living: record({ sessions: listOf(anyText) }),
  end: record({ lines: whole }),
})
