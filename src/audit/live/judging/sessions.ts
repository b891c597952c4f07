/** Checks that ephemeral nodes exist exactly as long as their session, and sessions as long as their client. (I16 in spec/properties.md.) */
import { type Entry, type History, zxidText } from "../clients/history.ts"
import { type Known } from "./evidence.ts"
import type { Expiry } from "./expiry.ts"
import type { Stories } from "./nodes.ts"
import { type Place, type Violation, violation } from "./violation.ts"

/** Finds session ids that several clients have received. */
const idProblems = (histories: readonly History[], { sessions }: Known): readonly Violation[] => {
  const wrong: Violation[] = []
  for (const { client, entries } of histories) {
    const own = new Set<string>()
    for (const [index, entry] of entries.entries()) {
      if (entry._tag !== "opened" || own.has(entry.session)) continue
      own.add(entry.session)
      const first = sessions.get(entry.session)
      if (first !== undefined && first.client !== client)
        wrong.push(
          violation("SessionIdsUnique", `${client} and ${first.client} have both received session ${entry.session}`, first.opened, {
            client,
            index,
          }),
        )
    }
  }
  return wrong
}

/** Finds clients that have asked for their session, and received another one. A session of a read-only server exists only there. */
export const replacedSessions = ({ client, entries }: History): readonly Violation[] => {
  const wrong: Violation[] = []
  let former: { readonly session: string; readonly place: Place } | undefined
  for (const [index, entry] of entries.entries()) {
    if (entry._tag === "expired" || (entry._tag === "answered" && entry.asked._tag === "close")) former = undefined
    if (entry._tag !== "opened") continue
    const place = { client, index }
    if (former !== undefined && former.session !== entry.session) {
      const what = `${client}: asked to continue session ${former.session}, and received session ${entry.session} instead of the reply that it has expired`
      wrong.push(violation("SessionContinues", what, former.place, place))
    }
    former = entry.readOnly === undefined ? { session: entry.session, place } : undefined
  }
  return wrong
}

/** The time for which the client was silent before it learned that its session has ended; undefined if it is not known. */
const silenceBefore = ({ silentMs, atMs }: Extract<Entry, { readonly _tag: "expired" }>, sentMs: number | undefined): number | undefined =>
  silentMs ?? (atMs === undefined || sentMs === undefined ? undefined : atMs - sentMs)

/** The rules for the early end of a session; see `JudgeOptions`. */
type Tolerance = { readonly silenceMs: number; readonly hasLeases: boolean }

/** Finds created nodes that belong to another session than that of their client, and sessions that have ended too early. */
export const ownProblems = ({ client, entries }: History, { silenceMs, hasLeases }: Tolerance): readonly Violation[] => {
  const wrong: Violation[] = []
  let opened: Extract<Entry, { readonly _tag: "opened" }> | undefined
  let isClosing = false
  /** The last answered request. The server has received it after `sentMs`. */
  let last: { readonly sentMs: number; readonly place: Place } | undefined
  /**
   * The end of the last silence that was long enough to end the session. A learner answers the returning client for up to `silenceMs`, while
   * its leader does not know of the return yet.
   */
  let returnedMs = Number.NEGATIVE_INFINITY
  for (const [index, entry] of entries.entries()) {
    const place = { client, index }
    if (entry._tag === "opened") {
      if (opened?.session !== entry.session) [last, returnedMs] = [undefined, Number.NEGATIVE_INFINITY]
      opened = entry
    } else if (entry._tag === "lost") isClosing ||= entry.unanswered.some(({ _tag }) => _tag === "close")
    else if (entry._tag === "expired" && opened !== undefined && !isClosing) {
      const silentMs = silenceBefore(entry, last?.sentMs)
      const hasJustReturned = last !== undefined && last.sentMs <= returnedMs + silenceMs
      const leastMs = Math.max(hasJustReturned ? 0 : opened.timeoutMs - silenceMs, hasLeases ? Math.floor((2 * opened.timeoutMs) / 3) : 0)
      if (silentMs !== undefined && silentMs < leastMs)
        wrong.push(
          violation(
            "SessionsEndInTime",
            `${client}: session ${opened.session} has ended although its client was silent for at most ${Math.ceil(silentMs)} ms; its timeout is ${opened.timeoutMs} ms`,
            last?.place,
            place,
          ),
        )
    } else if (entry._tag === "answered") {
      if (last !== undefined && opened !== undefined && entry.receivedMs - last.sentMs >= opened.timeoutMs - silenceMs)
        returnedMs = entry.receivedMs
      last = { sentMs: entry.sentMs, place }
      const { asked, err, sights } = entry
      if (asked._tag === "close") isClosing = true
      if (asked._tag !== "change" || err !== 0 || opened === undefined) continue
      for (const change of asked.changes) {
        if (change._tag !== "create") continue
        const owner = sights.find(({ node }) => node?.data === change.data)?.node?.owner
        const expected = change.isEphemeral ? opened.session : ""
        if (owner !== undefined && owner !== expected && change.mayVanish !== true)
          wrong.push(
            violation(
              "EphemeralsEndWithSession",
              `${client}: ${change.path} belongs to ${owner === "" ? "no session" : `session ${owner}`}, but was created ${change.isEphemeral ? `as an ephemeral node of session ${expected}` : "as a persistent node"}`,
              place,
            ),
          )
      }
    }
  }
  return wrong
}

/**
 * Returns the errors of sessions. `living` has the sessions of the clients that were active at the end; undefined if they are not known.
 */
export const sessionProblems = (
  histories: readonly History[],
  known: Known,
  { lives }: Stories,
  { living, expiry, ...tolerance }: Tolerance & { readonly living: ReadonlySet<string> | undefined; readonly expiry: Expiry },
): readonly Violation[] => {
  const { last, sessions } = known
  const wrong: Violation[] = [
    ...idProblems(histories, known),
    ...histories.flatMap((history) => [...replacedSessions(history), ...ownProblems(history, tolerance)]),
    ...expiry.wrong,
  ]
  for (const { path, owner, czxid, until, first, latest } of [...lives.values()].flat()) {
    if (owner !== "" && !sessions.has(owner))
      wrong.push(
        violation("ValidReplies", `${path}, created by ${zxidText(czxid)}, belongs to session ${owner}, which no client has had`, first),
      )
    const [why, end] = expiry.endBefore(owner, until) ?? []
    if (why !== undefined)
      wrong.push(violation("EphemeralsEndWithSession", `${path} existed at ${zxidText(until)}, ${why}`, first, end, latest))
  }
  if (last === undefined) return wrong
  for (const [path, { owner }] of last.nodes)
    if (owner !== "" && !last.sessions.has(owner))
      wrong.push(
        violation(
          "EphemeralsEndWithSession",
          `${path} exists at the end, but its session ${owner} does not`,
          lives.get(path)?.at(-1)?.first,
          sessions.get(owner)?.closed,
        ),
      )
  if (living === undefined) return wrong
  for (const session of new Set([...last.sessions, ...living])) {
    const isOpen = last.sessions.has(session)
    if (isOpen === living.has(session)) continue
    const { client = "", opened } = sessions.get(session) ?? {}
    const what = `session ${session} ${isOpen ? "exists" : "does not exist"} at the end, but its client ${client} ${isOpen ? "does not" : "does"}`
    wrong.push(violation("SessionsEndInTime", what, opened))
  }
  return wrong
}
