/** Validates the lines of a history file. docs/audit-live.md describes the format. */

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

export const read = record({ path: anyText, watch: flag })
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
export const lineProblem: Check = tagged({
  ...entryChecks,
  tree: record({ zxid: whole, sessions: listOf(anyText) }),
  node: record({ path: anyText, ...nodeFields }, { data: anyText, details }),
  living: record({ sessions: listOf(anyText) }),
  end: record({ lines: whole }),
})
