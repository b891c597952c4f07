/** Runs all checks over the histories of the clients and the final tree of the servers. */
import type { TxnRecord } from "../../../store/tree/txn.ts"
import type { History } from "../clients/history.ts"
import { committedTree, lastTreeProblem, readOnlyProblems, replyProblems } from "./committed.ts"
import { expiryOf } from "./expiry.ts"
import { allows, perms } from "./model-acl.ts"
import { checkOrder } from "./node-order.ts"
import { eventsOf, shownEvents } from "./watch-events.ts"
import { conditionProblems } from "./write-conditions.ts"
import { writeOrderProblems } from "./write-order.ts"
import { writeProblems } from "./writes.ts"
import { knownFrom, type LastTree } from "./evidence.ts"
import { ownProblems, replacedSessions, sessionProblems } from "./sessions.ts"
import { listingProblems, statProblems, storiesOf } from "./nodes.ts"
import { watchProblems } from "./watches.ts"
import { type Guarantee, guarantees, type Judgement, type Place, type Violation, violation } from "./violation.ts"
import { lostEndProblems, orderProblems } from "./zxid-order.ts"

export type { Guarantee, Judgement, Violation }

const ranks = new Map(Object.keys(guarantees).map((name, rank) => [name as Guarantee, rank]))
const rankOf = ({ guarantee }: Violation): number => ranks.get(guarantee) ?? 0

const placeText = ({ client, index }: Place): string => `${client} ${index}`

export type JudgeOptions = {
  /** The sessions of the clients that were active at the end. If it is undefined, sessions that end too early or too late are not found. */
  readonly living?: ReadonlySet<string> | undefined
  /**
   * The time for which a server can answer the clients of a session although it has no contact to the leader, in milliseconds. A session can end
   * this long before its timeout. With Apache's default configuration, this is `syncLimit` and one more tick, or three times the shortest
   * session timeout that the servers accept. A session can also exist this long after its timeout.
   */
  readonly silenceMs?: number | undefined
  /**
   * All committed transactions. If they are known, each reply and event has exactly one correct content. "incomplete" means that some of them are
   * unknown, so that only the replies to single clients are checked. By default, the checks use what the replies of all clients show.
   */
  readonly transactions?: readonly TxnRecord[] | "incomplete" | undefined
  /** True if a sync must also be current at a deposed leader and its learners. Apache ZooKeeper does not promise this. */
  readonly linearizableSync?: boolean | undefined
  /** True if a session must last for two thirds of its timeout after each answered request, whatever `silenceMs` is. */
  readonly hasLeases?: boolean | undefined
  /** True if the servers have local sessions, whose end is not a transaction. */
  readonly hasLocalSessions?: boolean | undefined
  /** The limit of the search for an order without zxids: the number of operations that it may apply to a state. */
  readonly steps?: number | undefined
}

/** The default of `silenceMs` for a `tickTime` of two seconds. With a longer one, the servers grant longer timeouts. */
const silenceLeastMs = 12_000
const silenceOf = (histories: readonly History[]): number => {
  let shortestMs = Number.POSITIVE_INFINITY
  for (const { entries } of histories)
    for (const entry of entries) if (entry._tag === "opened") shortestMs = Math.min(shortestMs, entry.timeoutMs)
  return Math.max(silenceLeastMs, 3 * shortestMs)
}
const defaultSteps = 100_000_000

/** The violations that the committed transactions show. */
const problemsWith = (
  transactions: readonly TxnRecord[],
  histories: readonly History[],
  last: LastTree | undefined,
): readonly Violation[] => {
  const committed = committedTree(histories, transactions)
  const { tree, indices, changes, zxids, wrong } = committed
  const of = eventsOf(changes)
  const indexAt = (zxid: number): number => indices.get(zxid) ?? [...indices.keys()].findLastIndex((known) => known <= zxid)
  const events = { of, isComplete: () => true, isThere: (path: string, zxid: number) => tree.at(indexAt(zxid))(path) !== undefined }
  const problem = last && lastTreeProblem(committed, last, transactions.at(-1)?.header.time ?? 0n)
  return [
    ...wrong,
    ...histories.flatMap((history) => [
      ...replyProblems(history, committed),
      ...writeOrderProblems(history, ({ sent = [] }, place) =>
        sent.flatMap(({ id, request }) =>
          zxids.has(id) ? [{ what: "path" in request ? request.path : request._tag, zxid: zxids.get(id) ?? 0, place }] : [],
        ),
      ),
      ...watchProblems(history, {
        events,
        mayRead: ({ acl = [] }) => allows(acl, perms.read, history.identities ?? []),
        isHidden: (path, zxid) => {
          const node = tree.at(indexAt(zxid))(path)
          return node !== undefined && !allows(node.acl, perms.read, history.identities ?? [])
        },
        isCommitted: ({ isReadOnly, zxid }) => isReadOnly !== true || indices.has(zxid),
      }),
    ]),
    ...(problem === undefined ? [] : [violation("AcknowledgedIsKept", problem)]),
  ]
}

/**
 * Checks the histories of all clients. `last` is the final tree, read after all clients have stopped and all servers have the same transactions; undefined
 * if it could not be read.
 */
export const judge = (
  histories: readonly History[],
  last: LastTree | undefined,
  {
    living,
    silenceMs = silenceOf(histories),
    steps = defaultSteps,
    transactions,
    hasLocalSessions = false,
    linearizableSync,
    hasLeases = false,
  }: JudgeOptions = {},
): Judgement => {
  if (transactions !== undefined) {
    const violations = [
      ...orderProblems(histories, linearizableSync),
      ...histories.flatMap((history) => [
        ...(hasLocalSessions ? [] : [...replacedSessions(history), ...ownProblems(history, { silenceMs, hasLeases })]),
        ...readOnlyProblems(history),
      ]),
      ...(transactions === "incomplete" ? [] : problemsWith(transactions, histories, last)),
    ]
    return { violations: violations.toSorted((one, other) => rankOf(one) - rankOf(other)), undecided: [] }
  }
  const known = knownFrom(histories, last)
  const stories = storiesOf(histories, known)
  const events = shownEvents(known, stories)
  const causeOf = (zxid: number): Place | undefined => known.causes.get(zxid)
  const expiry = expiryOf(histories, known, silenceMs)
  const violations = [
    ...orderProblems(histories, linearizableSync),
    ...stories.wrong,
    ...statProblems(stories, events),
    ...listingProblems(histories, known, stories, expiry),
    ...writeProblems(histories, known, stories),
    ...conditionProblems(histories, known, stories),
    ...sessionProblems(histories, known, stories, { living, silenceMs, hasLeases, expiry }),
    ...histories.flatMap((history) => watchProblems(history, { events, causeOf })),
  ]
  const order = checkOrder(histories, known, { doubtful: stories.doubtful, steps })
  // Other checks describe the same contradiction in more detail.
  const explained = new Set(violations.flatMap(({ evidence }) => evidence.map(placeText)))
  violations.push(...order.violations.filter(({ evidence }) => !evidence.some((place) => explained.has(placeText(place)))))
  const undecided = [
    ...(last === undefined ? ["the final tree is unknown, so writes can be lost without a trace in the history"] : []),
    ...order.undecided,
  ]
  const sorted = violations.toSorted((one, other) => rankOf(one) - rankOf(other))
  return { violations: [...lostEndProblems(histories, last), ...sorted], undecided }
}
