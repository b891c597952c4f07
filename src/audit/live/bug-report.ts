/** Writes a folder for each violated guarantee, with everything that a bug report needs. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { parentOf } from "../../client/protocol/path.ts"
import type { Answered, Asked, Change, Entry, History, Node } from "./clients/history.ts"
import { askedText, explain, nodeText, replyText } from "./explanation.ts"
import { saveHistory } from "./history-file.ts"
import type { LastTree, Recorded } from "./judging/evidence.ts"
import { judge, type Judgement, type JudgeOptions, type Violation } from "./judging/verdict.ts"
import { firstOfEach, promises } from "./judging/violation.ts"
import { checkedPage } from "./report.ts"
import { judgedHistory } from "./saved-history.ts"

const readme = (lines: readonly string[], { guarantee }: Violation, hasProgram: boolean): string =>
  [
    `# ${lines[0]}`,
    "",
    `ZooKeeper's documentation promises this in ${promises[guarantee]}`,
    "",
    "```text",
    ...lines.slice(1),
    "```",
    "",
    "`page.html` shows the same requests. This command checks them again:",
    "",
    "```sh",
    "npx zoocheck audit live --check history.ndjson",
    "```",
    ...(hasProgram
      ? [
          "",
          "The requests do not overlap. This program sends them again, and prints each reply with the recorded one. It needs the package `zoocheck`:",
          "",
          "```sh",
          "node program.mjs HOST:PORT",
          "```",
        ]
      : []),
    "",
  ].join("\n")

/** Writes the evidence for the first violation of each guarantee. Returns the folders. */
export const writeEvidence = async (
  folder: string,
  recorded: Recorded,
  judgement: Judgement,
  options: JudgeOptions = {},
): Promise<readonly string[]> => {
  const written: string[] = []
  for (const violation of firstOfEach(judgement.violations)) {
    const own = join(folder, violation.guarantee)
    mkdirSync(own, { recursive: true })
    const short = reduce(violation.shown ?? recorded, judgement, violation, options)
    const found = judge(short.histories, short.last, { ...options, living: short.living })
    const same = found.violations.find(({ guarantee, what }) => guarantee === violation.guarantee && what === violation.what)
    // The page and the texts are about this violation, although it can have others as its consequence.
    const shown = same ?? found.violations.find(({ guarantee }) => guarantee === violation.guarantee) ?? violation
    const program = programFor(shown, short.histories, short.last)
    await saveHistory(join(own, "history.ndjson"), short)
    writeFileSync(join(own, "README.md"), readme(explain(shown, short.histories, { last: short.last }), shown, program !== undefined))
    writeFileSync(join(own, "page.html"), checkedPage(judgedHistory(short, { violations: [shown], undecided: [] })))
    if (program !== undefined) writeFileSync(join(own, "program.mjs"), program)
    written.push(own)
  }
  return written
}

// Finds a short part of a history that still shows a violation.

/** An entry, with its client and its place in the complete history. */
type Unit = { readonly client: string; readonly index: number; readonly entry: Entry }

/** The limit of each search for an order without zxids. */
const steps = 200_000

const pathsIn = (asked: Asked): readonly string[] =>
  asked._tag === "change" ? asked.changes.map(({ path }) => path) : "path" in asked ? [asked.path] : []

const dataIn = (asked: Asked): readonly string[] =>
  asked._tag === "change" ? asked.changes.flatMap((change) => ("data" in change ? [change.data] : [])) : []

/** All paths that an entry names. */
const pathsOf = (entry: Entry): readonly string[] => {
  if (entry._tag === "answered") {
    const { asked, sights, names = [] } = entry
    const children = "path" in asked ? names.map((name) => `${asked.path === "/" ? "" : asked.path}/${name}`) : []
    return [...pathsIn(asked), ...sights.map(({ path }) => path), ...children]
  }
  if (entry._tag === "told") return [entry.path]
  return entry._tag === "lost" ? entry.unanswered.flatMap(pathsIn) : entry._tag === "unclear" ? pathsIn(entry.asked) : []
}

/** A history with these entries. The final tree has only the nodes that they or the description of the violation name. */
const historyOf = (units: readonly Unit[], { last, living }: Recorded, what: string): Recorded => {
  const entries = new Map<string, Entry[]>()
  const named = new Set<string>()
  /** The data of writes without a reply, whose nodes can have any number. */
  const unanswered = new Set<string>()
  const sessions = new Set<string>()
  for (const { client, entry } of units) {
    const some = entries.get(client)
    if (some === undefined) entries.set(client, [entry])
    else some.push(entry)
    for (const path of pathsOf(entry)) named.add(path)
    if (entry._tag === "lost") for (const data of entry.unanswered.flatMap(dataIn)) unanswered.add(data)
    if (entry._tag === "opened") sessions.add(entry.session)
  }
  const ofClients = (some: ReadonlySet<string>): ReadonlySet<string> => new Set([...some].filter((session) => sessions.has(session)))
  return {
    histories: Array.from(entries, ([client, some]) => ({ client, entries: some })),
    last: last && {
      zxid: last.zxid,
      nodes: new Map(
        [...last.nodes].filter(([path, { data = "" }]) => named.has(path) || unanswered.has(data) || what.includes(`${path} `)),
      ),
      sessions: ofClients(last.sessions),
    },
    living: living && ofClients(living),
  }
}

/** Identifies a violation. The requests without an order depend on the part of the history. */
const textOf = ({ guarantee, what }: Violation): string => `${guarantee} ${what.replace(/: no order of .*/, "")}`

/** The entries that explain other entries. */
type Causes = {
  /** The request that has written these data, and the requests that can have created or deleted this path. */
  readonly writers: ReadonlyMap<string, readonly Unit[]>
  readonly openings: ReadonlyMap<string, Unit>
  /** The changes by their zxid. */
  readonly changes: ReadonlyMap<number, Unit>
}

const causesOf = (all: readonly Unit[]): Causes => {
  const writers = new Map<string, Unit[]>()
  const openings = new Map<string, Unit>()
  const changes = new Map<number, Unit>()
  const write = (key: string, unit: Unit): void => {
    const some = writers.get(key)
    if (some === undefined) writers.set(key, [unit])
    else if (some.at(-1) !== unit) some.push(unit)
  }
  for (const unit of all) {
    const { entry } = unit
    if (entry._tag === "opened" && !openings.has(entry.session)) openings.set(entry.session, unit)
    if (entry._tag === "answered" && entry.asked._tag === "change" && entry.err === 0) changes.set(entry.zxid, unit)
    const asked = entry._tag === "answered" || entry._tag === "unclear" ? [entry.asked] : entry._tag === "lost" ? entry.unanswered : []
    for (const one of asked)
      for (const change of one._tag === "change" ? one.changes : []) {
        if ("data" in change) write(JSON.stringify(change.data), unit)
        if (change._tag === "create" || change._tag === "delete") write(change.path, unit)
      }
    if (entry._tag === "answered" && entry.asked._tag === "change") for (const { path } of entry.sights) write(path, unit)
  }
  return { writers, openings, changes }
}

/** The entries without which this one looks like a violation itself. */
const contextOf = (unit: Unit, { writers, openings, changes }: Causes, all: readonly Unit[]): readonly Unit[] => {
  const { client, index, entry } = unit
  const ofClient = (matches: (other: Entry) => boolean): readonly Unit[] =>
    all.findLast((other) => other.client === client && other.index < index && matches(other.entry)) === undefined
      ? []
      : [all.findLast((other) => other.client === client && other.index < index && matches(other.entry)) as Unit]
  const setsLastingWatch = (other: Entry): boolean =>
    other._tag === "answered" && (other.asked._tag === "follow" || other.asked._tag === "persist" || other.asked._tag === "watches")
  const session = [...(entry._tag === "opened" ? [] : ofClient(({ _tag }) => _tag === "opened")), ...ofClient(setsLastingWatch)]
  if (entry._tag === "told")
    return [
      ...session,
      ...ofClient((other) => other._tag === "answered" && "watch" in other.asked && other.asked.watch && other.asked.path === entry.path),
    ]
  if (entry._tag !== "answered") return session
  const { asked, sights, names = [] } = entry
  const nodes = sights.flatMap(({ node }) => node ?? [])
  return [
    ...session,
    ...sights.flatMap(({ path }) => writers.get(path) ?? []),
    ...nodes.flatMap(({ data, owner, czxid, mzxid }) => [
      ...(data === undefined ? [] : (writers.get(JSON.stringify(data)) ?? [])),
      ...[openings.get(owner), changes.get(czxid), changes.get(mzxid)].flatMap((one) => one ?? []),
    ]),
    ...names.flatMap((name) => writers.get(`${"path" in asked ? asked.path : ""}/${name}`) ?? []),
  ]
}

/** Removes smaller and smaller groups of entries, until no single one can be removed. */
const shorten = (
  units: readonly Unit[],
  isNeeded: (unit: Unit) => boolean,
  isEnough: (units: readonly Unit[]) => boolean,
): readonly Unit[] => {
  let left = units
  for (let size = Math.max(1, left.length >> 1); ;) {
    const before = left.length
    for (let end = left.length; end > 0; end -= size) {
      const fewer = left.filter((unit, at) => at < end - size || at >= end || isNeeded(unit))
      if (fewer.length < left.length && isEnough(fewer)) left = fewer
    }
    if (size > 1) size >>= 1
    else if (left.length === before) return left
  }
}

/** The maximum number of times that explaining entries are added. */
const roundsMax = 4
/** If a part is longer, a shorter one is preferred that has other violations, too, because it lacks their explanation. */
const linesMax = 20
/** Longer parts are not shortened, because their checks take too much time. */
const shortenedMax = 2000

/**
 * Returns a short part that still has the violation. If possible, it has no other violations than the complete history, so it also contains
 * everything that a reader needs to check it.
 */
export const reduce = (recorded: Recorded, { violations }: Judgement, violation: Violation, options: JudgeOptions = {}): Recorded => {
  const known = new Set(violations.map(textOf))
  const wanted = textOf(violation)
  const evidence = new Set(violation.evidence.map(({ client, index }) => `${client} ${index}`))
  const isEvidence = ({ client, index }: Unit): boolean => evidence.has(`${client} ${index}`)
  const all = recorded.histories.flatMap(({ client, entries }) => entries.map((entry, index): Unit => ({ client, index, entry })))
  const causes = causesOf(all)
  const frames: readonly Recorded[] = [{ ...recorded, last: undefined, living: undefined }, { ...recorded, living: undefined }, recorded]
  const foundIn = (part: Recorded): readonly string[] =>
    judge(part.histories, part.last, { ...options, steps, living: part.living }).violations.map(textOf)

  const partOf = (units: readonly Unit[], frame: Recorded): Recorded => historyOf(units, frame, violation.what)
  const shortened = (units: readonly Unit[], frame: Recorded, isPure: boolean): Recorded => {
    const isEnough = (some: readonly Unit[]): boolean => {
      const found = foundIn(partOf(some, frame))
      return found.includes(wanted) && (!isPure || found.every((text) => known.has(text)))
    }
    return partOf(units.length > shortenedMax ? units : shorten(units, isEvidence, isEnough), frame)
  }

  /** The first part that has the violation, but also others because of missing entries. */
  let impure: readonly [units: readonly Unit[], frame: Recorded] | undefined
  /** Returns the shortened part if it has no other violations. */
  const attempt = (units: readonly Unit[]): Recorded | undefined => {
    for (const frame of frames) {
      const found = foundIn(partOf(units, frame))
      if (!found.includes(wanted)) continue
      impure ??= [units, frame]
      if (found.every((text) => known.has(text))) return shortened(units, frame, true)
    }
    return undefined
  }
  const atEnd = recorded.last?.nodes.get(violation.atEnd ?? "")?.data
  const chosen = new Set([...all.filter(isEvidence), ...(atEnd === undefined ? [] : (causes.writers.get(JSON.stringify(atEnd)) ?? []))])
  let pure: Recorded | undefined
  for (let round = 0; round <= roundsMax && pure === undefined; round += 1) {
    const units = all.filter((unit) => chosen.has(unit))
    pure = attempt(units)
    for (const unit of units) for (const one of contextOf(unit, causes, all)) chosen.add(one)
  }
  const paths = new Set(all.filter(isEvidence).flatMap(({ entry }) => pathsOf(entry)))
  const isBasic = (unit: Unit): boolean => unit.entry._tag === "opened" || chosen.has(unit)
  pure ??= attempt(all.filter((unit) => isBasic(unit) || pathsOf(unit.entry).some((path) => paths.has(path))))
  // The writes of all clients show for how long the leader was active, which matters for the end of sessions.
  pure ??= attempt(all.filter((unit) => isBasic(unit) || (unit.entry._tag === "answered" && unit.entry.asked._tag === "change")))
  if (impure === undefined || (pure !== undefined && linesOf(pure) <= linesMax)) return pure ?? recorded
  const short = shortened(...impure, false)
  return pure === undefined || linesOf(short) < linesOf(pure) ? short : pure
}

/** The number of lines of a history file, including the first and the last one. */
export const linesOf = ({ histories, last, living }: Recorded): number =>
  2 +
  histories.reduce((sum, { entries }) => sum + entries.length, 0) +
  (last === undefined ? 0 : 1 + last.nodes.size) +
  (living === undefined ? 0 : 1)

// Writes a short program that sends the requests of a history to a server again.

type Request = Answered & { readonly client: string }

/** The maximum number of lines of a program. */
const programLinesMax = 30
const literal = JSON.stringify

/** The call of the client for a change in a transaction or alone. */
const callOfChange = (change: Change): string => {
  const version = "version" in change && change.version !== undefined ? `, version: ${change.version}` : ""
  const name = change._tag === "set" ? "setData" : change._tag
  return `{ _tag: ${literal(name)}, path: ${literal(change.path)}${"data" in change ? `, data: ${literal(change.data)}` : ""}${version} }`
}

const callOf = (asked: Asked): string | undefined => {
  if (asked._tag === "sync") return 'sync("/")'
  const watch = "watch" in asked && asked.watch ? ", { watch: console.log }" : ""
  if (asked._tag === "data") return `getData(${literal(asked.path)}${watch})`
  if (asked._tag === "exists") return `exists(${literal(asked.path)}${watch})`
  if (asked._tag === "children") return `getChildren(${literal(asked.path)}${watch})`
  const [change, ...others] = asked._tag === "change" ? asked.changes : []
  if (asked._tag !== "change" || change === undefined) return undefined
  if (others.length > 0 || change._tag === "check") return `multi([${asked.changes.map(callOfChange).join(", ")}])`
  if (change._tag === "create") {
    if (change.mayVanish === true) return undefined
    return `create(${literal(change.path)}, ${literal(change.data)}, { ephemeral: ${change.isEphemeral}, sequential: ${change.isSequential} })`
  }
  const version = change.version === undefined ? "" : `, { version: ${change.version} }`
  return change._tag === "set"
    ? `setData(${literal(change.path)}, ${literal(change.data)}${version})`
    : `delete(${literal(change.path)}${version})`
}

/** The number of changes of each node before the first request that describes it; undefined if the node did not exist. */
const initialNodes = (requests: readonly Request[]): ReadonlyMap<string, number | undefined> => {
  const nodes = new Map<string, number | undefined>()
  const note = (path: string, node: Node | null, { asked }: Request): void => {
    if (nodes.has(path)) return
    const change = asked._tag === "change" ? asked.changes.find((one) => one.path === path) : undefined
    const isCreated = asked._tag === "change" && asked.changes.some((one) => one._tag === "create" && path.startsWith(one.path))
    if (change?._tag === "delete") nodes.set(path, 0)
    else if (isCreated || node === null) nodes.set(path, undefined)
    else nodes.set(path, node.version - (change?._tag === "set" ? 1 : 0))
  }
  for (const request of requests) for (const { path, node } of request.sights) note(path, node, request)
  for (const path of [
    ...nodes.keys(),
    ...requests.flatMap(({ asked }) => (asked._tag === "change" ? asked.changes.map((one) => one.path) : [])),
  ])
    if (parentOf(path) !== "/" && !nodes.has(parentOf(path))) nodes.set(parentOf(path), 0)
  return nodes
}

/** A read of the node whose state in the final tree is part of the contradiction. */
const lastRead = (path: string | undefined, last: LastTree | undefined): readonly string[] =>
  path === undefined || last === undefined
    ? []
    : [`await show(first.getData(root + ${literal(path)}), ${literal(`at the end: ${nodeText(last.nodes.get(path) ?? null)}`)})`]

/**
 * Returns the program. Undefined if the violation can depend on timing, because requests overlap or a connection was lost, or if a program
 * would be too long.
 */
export const programFor = (
  { guarantee, what, atEnd }: Violation,
  histories: readonly History[],
  last: LastTree | undefined,
): string | undefined => {
  const requests: Request[] = []
  for (const { client, entries } of histories)
    for (const entry of entries)
      if (entry._tag === "answered") requests.push({ ...entry, client })
      else if (entry._tag !== "opened" && entry._tag !== "told") return undefined
  requests.sort((one, other) => one.sentMs - other.sentMs)
  const overlap = requests.some(({ receivedMs }, index) => receivedMs > (requests[index + 1]?.sentMs ?? Number.POSITIVE_INFINITY))
  const calls = requests.map(({ asked }) => callOf(asked))
  if (overlap || requests.length === 0 || calls.includes(undefined)) return undefined
  const clients = [...new Set(requests.map(({ client }) => client))]
  const existing = [...initialNodes(requests)].flatMap(([path, version]) => (version === undefined ? [] : [[path, version] as const]))
  existing.sort(([one], [other]) => one.length - other.length)
  const lines = [
    `// ${guarantee}: ${what}`,
    "// Usage: node program.mjs HOST:PORT",
    'import { connect } from "zoocheck/client"',
    'const hosts = process.argv[2] ?? "127.0.0.1:2181"',
    // eslint-disable-next-line no-template-curly-in-string
    "const root = `/evidence-${Date.now()}`",
    "const first = await connect(hosts)",
    "await first.create(root)",
    `const [${clients.join(", ")}] = await Promise.all([${clients.map(() => "connect(hosts + root)").join(", ")}])`,
    ...(existing.length === 0
      ? []
      : [
          `for (const [path, changes] of ${literal(existing)}) {`,
          '  await first.create(root + path, "", { parents: true })',
          '  for (let count = 0; count < changes; count += 1) await first.setData(root + path, "")',
          "}",
        ]),
    "const text = (reply) => (reply?.data === undefined ? reply : { ...reply, data: String(reply.data) })",
    "const show = async (reply, recorded) => console.log(text(await reply.catch(String)), `\\n  recorded: ${recorded}`)",
    ...requests.map(
      (request, index) => `await show(${request.client}.${calls[index]}, ${literal(`${askedText(request.asked)}: ${replyText(request)}`)})`,
    ),
    ...lastRead(atEnd, last),
    `await Promise.all([first, ${clients.join(", ")}].map((client) => client.close()))`,
  ]
  return lines.length > programLinesMax ? undefined : `${lines.join("\n")}\n`
}
