/** Counts the situations in a history that can violate each guarantee. A guarantee with too few of them is undecided. */
import { errorCode } from "../../request/error-code.ts"
import type { Answered, History } from "./clients/history.ts"
import type { Guarantee } from "./judging/violation.ts"

/** The situations, with the number that a run needs. Sessions end far less often than clients send requests. */
const needed = {
  sessions: 2,
  "reconnections after an expiry": 1,
  "ended sessions": 3,
  "expired or abandoned sessions": 1,
  replies: 100,
  reads: 50,
  "reads with a stat": 50,
  writes: 50,
  "writes with a wrong version": 3,
  "sequential nodes": 10,
  multis: 10,
  syncs: 10,
  "watch events": 20,
  "checked operations": 100,
} as const

type Situation = keyof typeof needed

/** The number of situations by their names. */
export type Exercise = Readonly<Record<string, number>>

const situations: Readonly<Record<Guarantee, Situation>> = {
  SessionIdsUnique: "sessions",
  SessionContinues: "reconnections after an expiry",
  ValidReplies: "replies",
  SequenceNumbersUnique: "sequential nodes",
  MultiIsAtomic: "multis",
  WrittenOnce: "writes",
  ConditionsHold: "writes with a wrong version",
  VersionsCount: "writes",
  ReadsReturnWrites: "reads",
  ZxidsNeverDecrease: "replies",
  ReadsAfterSync: "syncs",
  WritesInOrder: "writes",
  LinearizableWrites: "checked operations",
  EphemeralsEndWithSession: "ended sessions",
  SessionsEndInTime: "expired or abandoned sessions",
  AcknowledgedIsKept: "checked operations",
  ReadsInOrder: "reads",
  SameTree: "reads",
  StatsAreExact: "reads with a stat",
  WatchBeforeState: "watch events",
  WatchesNotLost: "watch events",
  WatchesNotRepeated: "watch events",
  WatchesInOrder: "watch events",
}

const situationsIn = ({ asked, err, sights }: Answered): Partial<Record<Situation, boolean>> => {
  const changes = asked._tag === "change" ? asked.changes : []
  const isDone = err === errorCode.ok
  const isRead = "watch" in asked
  return {
    replies: true,
    "checked operations": isRead || changes.length > 0,
    reads: isRead,
    "reads with a stat": isRead && sights.some(({ node }) => node?.details !== undefined),
    writes: isDone && changes.length > 0,
    "writes with a wrong version": err === errorCode.badVersion,
    "sequential nodes": isDone && changes.some((change) => change._tag === "create" && change.isSequential),
    multis: changes.length > 1,
    syncs: isDone && asked._tag === "sync",
    "ended sessions": isDone && asked._tag === "close",
  }
}

/** Counts the situations in the histories of all clients. */
export const exerciseOf = (histories: readonly History[]): Exercise => {
  const counts: Record<string, number> = {}
  const add = (...names: readonly string[]): void => {
    for (const name of names) counts[name] = (counts[name] ?? 0) + 1
  }
  for (const { entries } of histories) {
    let hasSession = false
    for (const entry of entries) {
      if (entry._tag === "answered") add(...Object.entries(situationsIn(entry)).flatMap(([name, occurs]) => (occurs ? [name] : [])))
      else if (entry._tag === "told") add("watch events")
      else if (entry._tag === "opened" && !hasSession) add("sessions")
      else if (entry._tag === "expired") add("reconnections after an expiry", "ended sessions", "expired or abandoned sessions")
      else if (entry._tag === "silent" && entry.atMs === undefined) add("ended sessions", "expired or abandoned sessions")
      if (entry._tag === "opened" || entry._tag === "expired") hasSession = entry._tag === "opened"
    }
  }
  return counts
}

/** The situations that exercise a guarantee: their name, their number in a run, and the number that the run needs. */
export const extentOf = (guarantee: Guarantee, exercise: Exercise) => {
  const of = situations[guarantee]
  return { of, count: exercise[of] ?? 0, needed: needed[of] }
}

const allGuarantees = Object.keys(situations) as readonly Guarantee[]

/** A history of Jepsen has no sessions, zxids or watches, so only these guarantees apply to it. */
export const notForJepsen = allGuarantees.filter((name) => situations[name] !== "checked operations")

/** The guarantees that do not apply to servers without these features. */
export const inapplicableWithout = (features: readonly string[]): readonly Guarantee[] =>
  allGuarantees.filter((name) => features.includes(situations[name]))

/** The guarantees that a run has exercised too little, apart from the `excused` ones. */
export const hardlyExercised = (exercise: Exercise, excused: readonly string[]): readonly Guarantee[] =>
  allGuarantees.filter((name) => {
    const extent = extentOf(name, exercise)
    return extent.count < extent.needed && !excused.includes(name)
  })
