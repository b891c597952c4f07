/** The schema of the lines of a history file. docs/audit-live.md describes the format. */
import * as Schema from "effect/Schema"
import { createCheck, expecting } from "../../platform/mismatch.ts"

const { Array: List, Boolean: flag, Number: time, optional, String: text, Struct, TaggedUnion } = Schema
const whole = Schema.Number.check(expecting("a whole number", Number.isSafeInteger))

const condition = { version: optional(whole) }
const change = TaggedUnion({
  create: { path: text, data: text, isSequential: flag, isEphemeral: flag, mayVanish: optional(flag) },
  set: { path: text, data: text, ...condition },
  delete: { path: text, ...condition },
  check: { path: text, ...condition },
})

const read = { path: text, watch: flag }
const asked = TaggedUnion({
  change: { changes: List(change) },
  data: read,
  exists: read,
  children: read,
  follow: { path: text },
  persist: { path: text },
  watches: { followed: List(text), persisted: optional(List(text)) },
  sync: {},
  ping: {},
  close: {},
  other: {},
})

const details = Struct({ dataLength: whole, ctime: whole, mtime: whole, numChildren: whole, cversion: whole, pzxid: whole })
const node = { czxid: whole, mzxid: whole, version: whole, owner: text, data: optional(text), details: optional(details) }
const timed = { atMs: optional(time) }

/** A line after the first one. */
const line = TaggedUnion({
  opened: { client: text, session: text, timeoutMs: time, ...timed },
  answered: {
    client: text,
    asked,
    zxid: whole,
    err: whole,
    floor: whole,
    sights: List(Struct({ path: text, node: Schema.NullOr(Struct(node)) })),
    sentMs: time,
    receivedMs: time,
    names: optional(List(text)),
  },
  told: { client: text, event: Schema.Literals(["created", "deleted", "dataChanged", "childrenChanged"]), path: text, ...timed },
  lost: { client: text, unanswered: List(asked), sentMs: List(time), ...timed },
  unclear: { client: text, asked, sentMs: time, ...timed },
  expired: { client: text, ...timed },
  silent: { client: text, sinceMs: time, ...timed },
  wrong: { client: text, what: text },
  tree: { zxid: whole, sessions: List(text) },
  node: { path: text, ...node },
  living: { sessions: List(text) },
  end: { lines: whole },
})

const checkLine = createCheck(line)

/** Describes the first problem of a line, as in "asked.path must be a string". Undefined if the line is valid. */
export const lineProblem = (value: unknown): string | undefined => {
  const mismatch = checkLine(value)
  if (mismatch === undefined) {
    const valid = value as typeof line.Type
    return valid._tag === "lost" && valid.unanswered.length !== valid.sentMs.length ? "sentMs must be as long as unanswered" : undefined
  }
  const name = mismatch.path.join(".") || "the line"
  if (mismatch.value === undefined) return `${name} is missing; it must be ${mismatch.expected}`
  return `${name} must be ${mismatch.expected}${mismatch.path.at(-1) === "_tag" ? `, not ${JSON.stringify(mismatch.value)}` : ""}`
}
