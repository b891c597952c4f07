/** Finds a short part of a history that still shows a violation. */
import { partsToOmit } from "../../base/delta-debugging.ts"
import type { Asked, Entry } from "./clients/history.ts"
import type { Recorded } from "./judging/evidence.ts"
import { judge, type Judgement, type JudgeOptions, type Violation } from "./judging/verdict.ts"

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
  for (let size = Math.max(1, left.length >> 1), before = Number.POSITIVE_INFINITY; left.length < before; size = 1) {
    before = left.length
    for (const [begin, end] of partsToOmit(() => left.length, size)) {
      const fewer = left.filter((unit, at) => at < begin || at >= end || isNeeded(unit))
      if (fewer.length < left.length && isEnough(fewer)) left = fewer
    }
  }
  return left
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
