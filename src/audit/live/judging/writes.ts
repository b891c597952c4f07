/**
 * Checks that each write was made completely and only once, or not at all, and that writes were made in order. This includes writes
 * without a reply.
 */
import { parentOf } from "../../../client/protocol/path.ts"
import { type Asked, type Entry, type History, zxidText } from "../clients/history.ts"
import { type Known, unsure, type Write } from "./evidence.ts"
import type { Stories } from "./nodes.ts"
import { type Place, type Violation, violation } from "./violation.ts"
import { statesAround } from "./write-conditions.ts"
import { type LateWrite, writeOrderProblems } from "./write-order.ts"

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
