/**
 * Finds sessions that exist too long. A session must end when its client has been silent for longer than the timeout. Only the time in
 * which the leader commits transactions counts, because a suspended leader ends no sessions, and a new leader gives each session its whole
 * timeout again.
 */
import { type Entry, epochOf, type History, zxidText } from "../clients/history.ts"
import { firstIndex, type Known } from "./evidence.ts"
import { type Place, type Violation, violation } from "./violation.ts"

/** An acknowledged change, with the time for which the leader was active before it. */
type Commit = { readonly zxid: number; readonly sentMs: number; readonly receivedMs: number; activeMs: number; epochAt: number }

/** The time between two changes in which the leader counts as active. */
const activeGapMs = 1000
const never = Number.POSITIVE_INFINITY

const commitsOf = (histories: readonly History[]): readonly Commit[] => {
  const commits: Commit[] = []
  for (const { entries } of histories)
    for (const entry of entries)
      if (entry._tag === "answered" && entry.asked._tag === "change" && entry.err === 0) {
        const { zxid, sentMs, receivedMs } = entry
        commits.push({ zxid, sentMs, receivedMs, activeMs: 0, epochAt: 0 })
      }
  commits.sort((one, other) => one.receivedMs - other.receivedMs)
  let epoch = 0
  for (const [index, commit] of commits.entries()) {
    const before = commits[index - 1]
    const gapMs = before === undefined ? 0 : commit.receivedMs - before.receivedMs
    commit.activeMs = (before?.activeMs ?? 0) + (gapMs <= activeGapMs ? gapMs : 0)
    commit.epochAt = epochOf(commit.zxid) > epoch ? index : (before?.epochAt ?? 0)
    epoch = Math.max(epoch, epochOf(commit.zxid))
  }
  return commits
}

/** Sessions that must have ended. */
export type Expiry = {
  /** Describes the end of a session if it must have ended at this zxid, with the entry that shows it. */
  readonly endBefore: (session: string, zxid: number) => readonly [why: string, place: Place | undefined] | undefined
  /** Sessions that clients have continued after their end. */
  readonly wrong: readonly Violation[]
}

/** `toleranceMs` is the time for which a session can exist after its timeout. */
export const expiryOf = (histories: readonly History[], { sessions }: Known, toleranceMs: number): Expiry => {
  const commits = commitsOf(histories)
  const bySending = commits.toSorted((one, other) => one.sentMs - other.sentMs)
  /** For each of these changes: the lowest zxid among it and all later ones. */
  const lowest = bySending.map(({ zxid }) => zxid)
  for (let index = lowest.length - 2; index >= 0; index -= 1) lowest[index] = Math.min(lowest[index] as number, lowest[index + 1] as number)

  /** The time at which a session with this timeout has certainly ended, if its client is silent from `sinceMs` on. */
  const latestEndMs = (sinceMs: number, timeoutMs: number): number => {
    let begin = firstIndex(commits, ({ receivedMs }) => receivedMs >= sinceMs)
    for (;;) {
      const from = commits[begin]
      if (from === undefined) return never
      const end = firstIndex(commits, ({ activeMs }) => activeMs > from.activeMs + timeoutMs + toleranceMs)
      const last = commits[end]
      if (last === undefined) return never
      if (last.epochAt <= begin) return last.receivedMs
      begin = last.epochAt
    }
  }

  const ends = new Map<string, { readonly zxid: number; readonly place: Place }>()
  const wrong: Violation[] = []
  for (const { client, entries } of histories) {
    let opened: Extract<Entry, { readonly _tag: "opened" }> | undefined
    for (const [index, entry] of entries.entries()) {
      if (entry._tag === "opened") opened = entry
      if (entry._tag !== "silent" || opened === undefined) continue
      const place = { client, index }
      const endMs = latestEndMs(entry.sinceMs, opened.timeoutMs)
      if (entry.atMs === undefined) {
        const zxid = lowest[firstIndex(bySending, ({ sentMs }) => sentMs >= endMs)]
        if (zxid !== undefined) ends.set(opened.session, { zxid, place })
        continue
      }
      const { atMs } = entry
      // The client first receives what has arrived meanwhile.
      const next = entries.findIndex(
        (other, at) =>
          at > index && (other._tag === "opened" || other._tag === "expired" || (other._tag === "answered" && other.sentMs >= atMs)),
      )
      const continued = entries[next]
      if (endMs < atMs && (continued?._tag === "answered" || (continued?._tag === "opened" && continued.session === opened.session)))
        wrong.push(
          violation(
            "SessionsEndInTime",
            `${client}: session ${opened.session} continues after its client was silent for ${Math.floor(atMs - entry.sinceMs)} ms, but its timeout is ${opened.timeoutMs} ms`,
            place,
            { client, index: next },
          ),
        )
    }
  }
  return {
    endBefore: (session, zxid) => {
      const { endedBy, closed } = sessions.get(session) ?? {}
      const end = ends.get(session)
      if (endedBy === undefined)
        return end === undefined || end.zxid > zxid
          ? undefined
          : [`although the client of its session ${session} had been silent for longer than the timeout`, end.place]
      return endedBy > zxid ? undefined : [`although its session ${session} was closed by ${zxidText(endedBy)}`, closed]
    },
    wrong,
  }
}
