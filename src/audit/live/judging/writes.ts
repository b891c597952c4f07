/** Checks the writes of clients: their order, their conditions and their effects. */
import { parentOf } from "../../../client/protocol/path.ts"
import { errorCode } from "../../../store/request/error-code.ts"
import { type Answered, type Asked, type Change, type Entry, type History, type Node, zxidText } from "../clients/history.ts"
import { firstIndex, type Known, unsure, withoutNumber, type Write } from "./evidence.ts"
import type { Sighting, Stories } from "./nodes.ts"
import { type Place, type Violation, violation } from "./violation.ts"

// Checks that the writes of a client take effect in the order of its requests, including those without a reply.

/** A request without a reply that has taken effect. */
type LateWrite = { readonly what: string; readonly zxid: number; readonly place: Place }

/** Returns the errors. `madeBy` finds the requests without a reply that have taken effect, in their order. */
export const writeOrderProblems = (
  { client, entries }: History,
  madeBy: (lost: Extract<Entry, { readonly _tag: "lost" }>, place: Place) => readonly LateWrite[],
): readonly Violation[] => {
  const wrong: Violation[] = []
  let newest: (LateWrite & { readonly isAnswered: boolean }) | undefined
  for (const [index, entry] of entries.entries()) {
    const place = { client, index }
    const isAnswered = entry._tag === "answered"
    const made =
      isAnswered && entry.asked._tag === "change" && entry.err === 0
        ? [{ what: entry.asked.changes.map(({ path }) => path).join(", "), zxid: entry.zxid, place }]
        : entry._tag === "lost"
          ? madeBy(entry, place)
          : []
    for (const write of made) {
      // Another check compares the zxids of replies with each other.
      const isWrong = newest !== undefined && write.zxid < newest.zxid && !(isAnswered && newest.isAnswered)
      if (newest !== undefined && isWrong) {
        const what = `${client}: ${write.what} was written by ${zxidText(write.zxid)}, although an earlier request for ${newest.what} was executed later, by ${zxidText(newest.zxid)}`
        wrong.push(violation("WritesInOrder", what, newest.place, write.place))
      }
      if (newest === undefined || isWrong || write.zxid > newest.zxid) newest = { ...write, isAnswered }
    }
  }
  return wrong
}

// Checks that a write with a condition succeeds exactly if the condition is true: the expected version of a node, or that the node exists or
// does not exist. The zxid of a refusal identifies the state that it describes, like that of a read.

/** The last known state of a path before or at a zxid, and the next one. */
export const statesAround = (
  { sightings }: Pick<Stories, "sightings">,
  path: string,
  zxid: number,
): readonly [before: Sighting | undefined, after: Sighting | undefined] => {
  const some = sightings.get(path) ?? []
  const next = firstIndex(some, ({ at }) => at > zxid)
  return [some[next - 1], some[next]]
}

/** The node at a path after a transaction. Undefined if it is not known for certain. */
const nodeAt = ({ unsureCreations, deletions, last }: Known, stories: Stories, path: string, zxid: number): Node | null | undefined => {
  const [before, after] = statesAround(stories, path, zxid)
  const isUnsure = unsureCreations.has(path) || unsureCreations.has(withoutNumber(path))
  // Without an earlier reply, only the final tree shows that the node did not exist, because nobody has deleted it.
  if (before === undefined && last !== undefined && !after?.node && !isUnsure && !deletions.has(path)) return null
  if (before === undefined || after === undefined) return undefined
  const [was, is] = [before.node, after.node]
  if (was === null || is === null) return was === is && !isUnsure ? null : undefined
  return was.czxid === is.czxid && was.mzxid === is.mzxid && was.version === is.version ? was : undefined
}

/** The reason why a refusal is wrong. */
const refusalProblem = (known: Known, stories: Stories, change: Change, err: number, zxid: number): string | undefined => {
  const { _tag, path } = change
  if (_tag === "create") {
    const parent = parentOf(path)
    if (err === errorCode.noNode && parent !== "/" && nodeAt(known, stories, parent, zxid)) return `${parent} existed`
    if (err !== errorCode.nodeExists) return undefined
    if (change.isSequential) return known.numbered.has(path) ? undefined : "a sequential node gets a number that no other node has"
    return nodeAt(known, stories, path, zxid) === null ? `${path} did not exist` : undefined
  }
  if (err !== errorCode.noNode && err !== errorCode.badVersion) return undefined
  const node = nodeAt(known, stories, path, zxid)
  if (node === undefined) return undefined
  if (err === errorCode.noNode) return node === null ? undefined : `${path} existed`
  if (node === null) return `${path} did not exist`
  return change.version === undefined || change.version === node.version ? `${path} had version ${node.version}` : undefined
}

/** The version that a node had before the transaction, if it was not the expected one. */
const wrongVersion = (known: Known, stories: Stories, change: Change, { zxid, asked, sights }: Answered): number | undefined => {
  if (change._tag === "create" || change.version === undefined) return undefined
  const { path, version } = change
  const isRepeated = asked._tag === "change" && asked.changes.filter((other) => other.path === path).length > 1
  if (isRepeated) return undefined
  if (change._tag === "set") {
    const result = sights.find((sight) => sight.path === path)?.node?.version
    return result === undefined || result === version + 1 ? undefined : result - 1
  }
  // A new node with the same path has version 0 again.
  if (known.unsureCreations.has(path) || known.unsureDeletions.has(path)) return undefined
  const before = statesAround(stories, path, zxid - 1)[0]?.node?.version
  if (before === undefined || before === version) return undefined
  return before > version || !known.unsureSets.has(path) ? before : undefined
}

/** Returns the errors in the replies to conditional writes. */
export const conditionProblems = (histories: readonly History[], known: Known, stories: Stories): readonly Violation[] => {
  const wrong: Violation[] = []
  const check = (entry: Answered, place: Place): void => {
    const { asked, err, zxid } = entry
    if (asked._tag !== "change") return
    const [first] = asked.changes
    // The reply to a refused multi does not tell which of its conditions is false.
    if (err !== 0 && (first === undefined || asked.changes.length > 1)) return
    if (err !== 0 && first !== undefined) {
      const problem = refusalProblem(known, stories, first, err, zxid)
      if (problem === undefined) return
      const [before, after] = statesAround(stories, first.path, zxid)
      const what = `${place.client}: the ${first._tag} of ${first.path} was refused with error ${err} at ${zxidText(zxid)}, but ${problem}`
      wrong.push(violation("ConditionsHold", what, before?.place, place, after?.place))
      return
    }
    for (const change of asked.changes) {
      const version = wrongVersion(known, stories, change, entry)
      if (version === undefined || !("version" in change)) continue
      const what = `${place.client}: the ${change._tag} of ${change.path} by ${zxidText(zxid)} expected version ${change.version} and succeeded, but the node had version ${version}`
      wrong.push(violation("ConditionsHold", what, statesAround(stories, change.path, zxid - 1)[0]?.place, place))
    }
  }
  for (const { client, entries } of histories)
    for (const [index, entry] of entries.entries()) if (entry._tag === "answered") check(entry, { client, index })
  return wrong
}

// Checks that each write was made completely and only once, or not at all, and that writes were made in order. This includes writes without
// a reply.

/** The maximum number of writes that show a wrong version. */
const evidenceMax = 3

/**
 * Checks that the version of a node is possible, if some setData requests have no reply. Skips deleted nodes. nodes.ts checks nodes without
 * such requests, change by change.
 */
const versionProblems = ({ writes, deletions, last }: Known): readonly Violation[] => {
  if (last === undefined) return []
  const sets = new Map<string, { sure: number; unsure: number; readonly places: Place[] }>()
  for (const { change, zxid, place } of writes.values()) {
    if (change._tag !== "set" || zxid === undefined) continue
    const count = sets.get(change.path) ?? { sure: 0, unsure: 0, places: [] }
    count[zxid === unsure ? "unsure" : "sure"] += 1
    count.places.push(place)
    sets.set(change.path, count)
  }
  return Array.from(sets, ([path, count]) => {
    const version = last.nodes.get(path)?.version
    if (
      version === undefined ||
      count.unsure === 0 ||
      deletions.has(path) ||
      (version >= count.sure && version <= count.sure + count.unsure)
    )
      return []
    return [
      violation(
        "VersionsCount",
        `${path} has version ${version}, but its data was set ${count.sure} times, and possibly ${count.unsure} times more`,
        ...count.places.slice(-evidenceMax),
      ),
    ]
  }).flat()
}

/** True if a write creates a node that no client deletes. If this write was made, the final tree must contain the node. */
const isLasting = ({ deletions }: Known, { change }: Write): boolean =>
  change._tag === "create" && !change.isEphemeral && change.mayVanish !== true && !deletions.has(change.path)

/**
 * True if a creation can only be refused because the node exists. Other reasons are a missing parent, and other parts of the same multi.
 * `before` is a transaction before the request.
 */
const isAllowed = ({ last, deletions }: Known, { change, asked }: Write, before: number): boolean => {
  const parent = parentOf(change.path)
  const parentZxid = last?.nodes.get(parent)?.czxid ?? Number.POSITIVE_INFINITY
  const hasParent = parent === "/" || (!deletions.has(parent) && parentZxid <= before)
  return hasParent && asked._tag === "change" && asked.changes.length === 1
}

/** True if the write was made, or refused because another node with its path exists. */
const isThere = ({ last }: Known, { change, zxid }: Write): boolean =>
  (zxid !== unsure && zxid !== undefined) || (!("isSequential" in change && change.isSequential) && last?.nodes.has(change.path) === true)

const writesOf = ({ writes }: Known, asked: Asked): readonly Write[] =>
  asked._tag === "change" ? asked.changes.flatMap((change) => ("data" in change ? (writes.get(change.data) ?? []) : [])) : []

/**
 * Finds missing writes. Requests of a connection are executed in order, so if a request was executed, all earlier requests must have been
 * executed, too. If one part of a multi was executed, all its parts must have been executed.
 */
const gapProblems = (known: Known, { client, entries }: History): readonly Violation[] => {
  const wrong: Violation[] = []
  if (known.last === undefined) return wrong
  /** The newest transaction before all requests without a reply. Servers answer pings independently of the order of requests. */
  let before = 0
  for (const [index, entry] of entries.entries()) {
    if (entry._tag === "answered" && entry.asked._tag !== "ping") before = Math.max(before, entry.zxid)
    if (entry._tag !== "lost") continue
    const asked = entry.unanswered.map((one) => writesOf(known, one))
    const lastDone = asked.findLastIndex((parts) => parts.some(({ zxid }) => zxid !== unsure))
    for (const [at, parts] of asked.slice(0, lastDone + 1).entries())
      for (const write of parts)
        if (isLasting(known, write) && !isThere(known, write) && (at === lastDone || isAllowed(known, write, before)))
          wrong.push(
            violation(
              at === lastDone ? "MultiIsAtomic" : "WritesInOrder",
              `${client}: ${write.change.path} with data ${write.change.data} is missing, although a change of the same or a later request was made`,
              { client, index },
            ),
          )
  }
  return wrong
}

/** Finds contradictions between the known parts of a multi without a reply. */
const partProblems = (known: Known, stories: Stories, { client, entries }: History): readonly Violation[] => {
  const wrong: Violation[] = []
  for (const [index, entry] of entries.entries()) {
    if (entry._tag !== "lost") continue
    for (const asked of entry.unanswered) {
      const parts = writesOf(known, asked)
      const done = parts.find(({ zxid }) => zxid !== unsure && zxid !== undefined)
      if (done?.zxid === undefined || parts.length < 2) continue
      const by = `${done.change.path} with data ${done.change.data} was written by ${zxidText(done.zxid)}`
      for (const { change, zxid } of parts) {
        const [before, after] = statesAround(stories, change.path, done.zxid - 1)
        const isUnchanged = before?.node && before.node.mzxid === after?.node?.mzxid && after.at >= done.zxid
        if (zxid !== unsure && zxid !== undefined && zxid !== done.zxid)
          wrong.push(
            violation(
              "MultiIsAtomic",
              `${client}: ${by}, but ${change.path} with data ${change.data} of the same multi by ${zxidText(zxid)}`,
              { client, index },
            ),
          )
        else if (zxid === unsure && change._tag === "set" && isUnchanged)
          wrong.push(
            violation(
              "MultiIsAtomic",
              `${client}: ${by}, but the same multi has not set ${change.path} to ${change.data}`,
              { client, index },
              after.place,
            ),
          )
      }
    }
  }
  return wrong
}

/** The writes of a lost connection that replies show. */
const shownIn =
  (known: Known) =>
  ({ unanswered }: Extract<Entry, { readonly _tag: "lost" }>): readonly LateWrite[] =>
    unanswered.flatMap((asked) => {
      const { zxid, change, place } = writesOf(known, asked).find((write) => write.zxid !== unsure && write.zxid !== undefined) ?? {}
      return zxid === undefined || place === undefined ? [] : [{ what: change?.path ?? "", zxid, place }]
    })

/** Checks that sequence numbers increase with the zxids of their nodes. */
const numberProblems = ({ lives }: Stories): readonly Violation[] => {
  const numbered = new Map<string, { readonly number: number; readonly czxid: number; readonly first: Place | undefined }[]>()
  for (const [path, some] of lives) {
    const [, prefix, digits] = /^(.*)(\d{10})$/.exec(path) ?? []
    if (prefix === undefined) continue
    const numbers = numbered.get(prefix) ?? []
    numbered.set(prefix, numbers)
    // If replies contradict each other, a node can have several lifetimes with the same zxid.
    const creations = new Map(some.toReversed().map((life) => [life.czxid, life.first]))
    for (const [czxid, first] of creations) numbers.push({ number: Number(digits), czxid, first })
  }
  return Array.from(numbered, ([prefix, numbers]) => {
    numbers.sort((one, other) => one.czxid - other.czxid)
    return numbers.flatMap(({ number, czxid, first }, index) => {
      const before = numbers[index - 1]
      if (before === undefined || before.number < number) return []
      return [
        violation(
          "SequenceNumbersUnique",
          `${prefix}… got number ${number} by ${zxidText(czxid)}, after number ${before.number} by ${zxidText(before.czxid)}`,
          before.first,
          first,
        ),
      ]
    })
  }).flat()
}

/** Returns the errors of all writes. `storiesOf` must be called first, because it finds results of writes without a reply. */
export const writeProblems = (histories: readonly History[], known: Known, stories: Stories): readonly Violation[] => [
  ...versionProblems(known),
  ...histories.flatMap((history) => [
    ...gapProblems(known, history),
    ...partProblems(known, stories, history),
    ...writeOrderProblems(history, shownIn(known)),
  ]),
  ...numberProblems(stories),
]
