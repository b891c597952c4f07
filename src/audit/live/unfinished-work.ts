/** Finds requests of the workload that servers never execute. Without them, a history says little about the guarantees. */
import { nounFor } from "../../base/plural.ts"
import { refusalOf } from "../../client/failure.ts"
import { errorCode } from "../../request/error-code.ts"
import type { Answered, Asked, Entry, History } from "./clients/history.ts"

/** The errors that the workload causes, and those of servers that are busy. */
const usualErrors: ReadonlySet<number> = new Set([
  errorCode.ok,
  errorCode.noNode,
  errorCode.badVersion,
  errorCode.nodeExists,
  errorCode.notEmpty,
  errorCode.sessionExpired,
  errorCode.sessionMoved,
  errorCode.requestTimeout,
  errorCode.throttledOp,
])

/** The minimum number of lost requests of a kind. Clients can lose fewer by chance. */
const lostMin = 10

const pathOf = (asked: Asked): string | undefined =>
  "path" in asked ? asked.path : asked._tag === "change" ? asked.changes[0]?.path : undefined

const kindOf = (asked: Asked): string =>
  asked._tag !== "change" ? asked._tag : asked.changes.length > 1 ? "multi" : (asked.changes[0]?._tag ?? "")

/** The reason if no client could create its ephemeral node, which each of them does first. */
const idleness = (answers: readonly Answered[]): string | undefined => {
  let refusal: string | undefined
  for (const { asked, err } of answers) {
    if (asked._tag !== "change" || !asked.changes.some((change) => change._tag === "create" && change.isEphemeral && change.isSequential))
      continue
    if (err === 0) return undefined
    refusal = refusalOf(err, "create", pathOf(asked)).message
  }
  return `no client could begin its work${refusal === undefined ? "" : `: ${refusal}`}`
}

/** The requests of an entry that have no result. Pings do not count: busy clients only send them to silent servers. */
const unansweredIn = (entry: Entry): readonly Asked[] =>
  entry._tag === "lost" ? entry.unanswered.filter(({ _tag }) => _tag !== "ping") : entry._tag === "unclear" ? [entry.asked] : []

/** Returns the reasons why not all guarantees were checked. */
export const unfinishedWork = (histories: readonly History[]): readonly string[] => {
  const answers: Answered[] = []
  const lost = new Map<string, number>()
  for (const { entries } of histories)
    for (const entry of entries)
      if (entry._tag === "answered") answers.push(entry)
      else for (const asked of unansweredIn(entry)) lost.set(kindOf(asked), (lost.get(kindOf(asked)) ?? 0) + 1)
  const idle = idleness(answers)
  if (idle !== undefined) return [idle]
  for (const { asked } of answers) lost.delete(kindOf(asked))
  /** The number of refusals by their error, and the first request. */
  const refused = new Map<number, { readonly first: Asked; readonly count: number }>()
  for (const { asked, err } of answers) {
    const { first, count } = refused.get(err) ?? { first: asked, count: 0 }
    if (!usualErrors.has(err)) refused.set(err, { first, count: count + 1 })
  }
  return [
    ...Array.from(
      refused,
      ([err, { first, count }]) =>
        `servers have refused ${count} ${nounFor(count, "valid request")}: ${refusalOf(err, kindOf(first), pathOf(first)).message}`,
    ),
    ...Array.from(lost).flatMap(([kind, count]) =>
      count < lostMin ? [] : [`none of the ${count} requests of the kind ${kind} had a reply`],
    ),
  ]
}
