/**
 * The situations in which a campaign does not judge a property, because docs/limits.md tells users that it does not hold there. A check asks
 * `isExempt`, so that the report counts each use. test/properties/engine/exemptions.test.ts fails for an exemption that its stored run does not need.
 */
import { count } from "./report/table.ts"

export type Exemption = {
  readonly reason: string
  /** The anchor of a section of docs/limits.md, and words of the line there. */
  readonly limit: readonly [anchor: string, words: string]
  /** A file in properties/corpus. Its run passes, but violates a property without this exemption. */
  readonly run: string
}

export const exemptions = {
  // State machines
  DataGivenUp: {
    reason: "Too few intact servers have continued, so the history can lack commits. It begins again when all servers serve",
    limit: ["acknowledged-writes-can-be-lost", "A majority of the voters loses its files"],
    run: "timed/exempt-DataGivenUp.json",
  },
  BackupRestored: {
    reason: "The servers give up their history for a backup. It begins again when all servers serve",
    limit: ["acknowledged-writes-can-be-lost", "You restore a backup"],
    run: "timed/exempt-BackupRestored.json",
  },
  EmptiedSeemsNew: {
    reason: "A server that is emptied during the first election of its ensemble skips its repair. The history begins again as above",
    limit: ["acknowledged-writes-can-be-lost", "during the very first election"],
    run: "timed/exempt-EmptiedSeemsNew.json",
  },
  TooFewIntact: {
    reason: "No leader is due while each quorum needs a server under repair, and a write is at risk",
    limit: ["the-service-can-pause", "One server of three is under repair, and another is down"],
    run: "timed/exempt-TooFewIntact.json",
  },
  PartialPartition: {
    reason: "No leader is due while each server that reaches a quorum needs a newer history than its own for it",
    limit: ["the-service-can-pause", "A server with a newer history cannot"],
    run: "timed/exempt-PartialPartition.json",
  },
  ChangeInProgress: {
    reason:
      "While running servers have different members in their logs, no leader is due during a fault, and it can take 66 s longer afterwards",
    limit: ["the-service-can-pause", "A fault during a membership change"],
    run: "timed/exempt-ChangeInProgress.json",
  },
  ChangeNeedsFailed: {
    reason: "A change with several steps need not complete if one of them counts on a follower that has just failed",
    limit: ["the-service-can-pause", "can stop halfway"],
    run: "timed/exempt-ChangeNeedsFailed.json",
  },
  VoterAddedEarly: {
    reason: "Runs omit a loss of files while an added voter has never followed a leader, because both servers would be under repair",
    limit: ["the-service-can-pause", "A voter that is added before it has the data"],
    run: "timed/exempt-VoterAddedEarly.json",
  },
  FarLaterEpoch: {
    reason: "A server need not follow if its epoch is far ahead of the leader's",
    limit: ["the-service-can-pause", "stays outside"],
    run: "timed/exempt-FarLaterEpoch.json",
  },
  RepeatedRound: {
    reason: "LeaderIsMaximal does not hold for a server that wins with the votes from its first time in the same round",
    limit: ["the-service-can-pause", "An outdated vote can elect"],
    run: "elections/protocol-LeaderIsMaximal-0bb8f547.json",
  },
  RemovedWithId: {
    reason: "Runs omit a change of members after which only removed servers would know the id",
    limit: ["the-service-can-pause", "can keep another ensemble ID"],
    run: "timed/exempt-RemovedWithId.json",
  },
  FirstWritesSeemBackup: {
    reason:
      "The uncommitted first writes on a server under repair look like a backup. It may refuse an empty leader, and the others may start anew",
    limit: ["the-service-can-pause", "for a restored backup"],
    run: "timed/exempt-FirstWritesSeemBackup.json",
  },
  BesideApache: {
    reason:
      "Apache's servers send no heartbeats, so only the limit of Progress applies, and only to a quorum whose servers all reach each other, and no voter without a quorum",
    limit: ["mixed-ensembles", "Failover is slower"],
    run: "timed/exempt-BesideApache.json",
  },
  NoIdBesideApache: {
    reason: "An ensemble with one of Apache's servers need not have an id",
    limit: ["mixed-ensembles", "Wrong volumes are not detected"],
    run: "timed/exempt-NoIdBesideApache.json",
  },
  // Full servers
  OperatorContinues: {
    reason: "after `zkServer.sh continue` at the end of a run, a leader may lack committed transactions",
    limit: ["acknowledged-writes-can-be-lost", "without the server that has the newest data"],
    run: "server/exempt-OperatorContinues.json",
  },
  VotesInPartition: {
    reason: "with `keepConnections=false`, a server that reaches too few of more than three voters can win every election",
    limit: ["the-service-can-pause", "With `keepConnections=false`, a partial partition"],
    run: "server/exempt-VotesInPartition.json",
  },
  UnheardClient: {
    reason: "a session ends a timeout after its last request, although its client has received something since",
    limit: ["a-lock-can-have-two-holders", "own packets are lost, while it still gets events"],
    run: "server/exempt-UnheardClient.json",
  },
  DistantServer: {
    reason: "a very distant server needs so long to join a leader that it sends away clients with short timeouts",
    limit: ["the-service-can-pause", "if its server is 150 ms from the leader"],
    run: "server/exempt-DistantServer.json",
  },
} as const satisfies Readonly<Record<string, Exemption>>

export type ExemptionName = keyof typeof exemptions

/** The limits of single checks, each with the thing that the report counts. The server keeps its guarantees there, and all other checks go on. */
export type Omission =
  /** Packets after the first change of members. The wire rules know only fixed quorums, so CommittedIsDurable and ReconfigurationCore judge them. */
  | "WireQuorumsAfterChange"
  /** Packets with the older epoch or history of an observer under repair. It has no vote with which it could announce its loss. */
  | "WireOfEmptiedObserver"
  /** Runs without LimitsHold, because their epochs have too few zxids for its requests. */
  | "LimitsInShortEpochs"
  /** Properties that a mixed run leaves out, because they need limited faults. */
  | "MixedFaults"
  /** Replies in the campaign `leases`, if snapshots have replaced the beginning of the log on all servers. */
  | "RepliesWithoutLog"

/** The reasons why a campaign does not validate a step against the specification. No default feature is one. */
export type Skip =
  /** The run is not chosen, to save time, or because of `--mutant` or `--property`. */
  | "NotSampled"
  /** Steps of the clock and of the other servers, because a run with a clock traces only one, to save time. */
  | "OtherServers"
  /** Only Zab is validated after a membership change or an appointment by the caller, because a trace of elections has no step for them. */
  | "ElectionTraceEnded"
  /** The epochs after a second `continue` are too high for the specification. */
  | "EpochLimit"
  /** The inputs and outputs of another implementation of a server show only its steps of Zab. */
  | "OutsideZab"
  /** The rest of a run, from a step that the specification does not allow. */
  | "AfterDifference"
  /** An operator's procedures start the servers with ordinary commands, without traces. */
  | "OperatorRuns"

const tables = ["judged", "exempt", "omitted", "traced"] as const

/** The number of steps that each guarantee has judged, the uses of each exemption and omission, and the validated and skipped steps. */
export type Coverage = Readonly<Record<(typeof tables)[number], Record<string, number>>>

export const noCoverage = (): Coverage => ({ judged: {}, exempt: {}, omitted: {}, traced: {} })

/** A thread plays one run at a time, so all its checks share these. */
let counted = noCoverage()
let withdrawn: string | undefined

const add = (table: Record<string, number>, name: string, steps: number): void => void (table[name] = (table[name] ?? 0) + steps)

export const countJudged = (guarantee: string, steps = 1): void => add(counted.judged, guarantee, steps)

export const countOmitted = (name: Omission, times = 1): void => {
  if (times > 0) add(counted.omitted, name, times)
}

export const countTraced = (name: "Validated" | Skip, steps: number): void => {
  if (steps > 0) add(counted.traced, name, steps)
}

/** Counts a step in the situation of an exemption, so it is the last part of a condition. False only within `withoutExemption`. */
export const isExempt = (name: ExemptionName): boolean => {
  if (name === withdrawn) return false
  add(counted.exempt, name, 1)
  return true
}

/** Plays runs in this thread as if an exemption did not exist. */
export const withoutExemption = async <Result>(name: ExemptionName, play: () => Promise<Result>): Promise<Result> => {
  withdrawn = name
  try {
    return await play()
  } finally {
    withdrawn = undefined
  }
}

/** Returns the counts of this thread since the last call. */
export const takeCoverage = (): Coverage => {
  const taken = counted
  counted = noCoverage()
  return taken
}

/** Adds the counts of another thread to `sum`, by default to those of this thread. */
export const addCoverage = (more: Coverage, sum = counted): void => {
  for (const table of tables) for (const [name, steps] of Object.entries(more[table])) add(sum[table], name, steps)
}

const listOf = (table: Record<string, number>): string =>
  Object.keys(table)
    .toSorted()
    .map((name) => `${name} ${count(table[name]!)}`)
    .join(", ")

/** The line of a report; none for a campaign that counts nothing. */
export const coverageLines = ({ judged, exempt, omitted }: Coverage): readonly string[] => {
  const [guarantees, exempted, omissions] = [listOf(judged), listOf(exempt), listOf(omitted)]
  if (guarantees === "") return exempted === "" ? [] : [`exempt steps: ${exempted}`]
  return [`judged steps: ${guarantees}; exempt: ${exempted === "" ? "none" : exempted}${omissions === "" ? "" : `; omitted: ${omissions}`}`]
}

/** The share of the steps that lie in validated traces, and the reasons for the others. Undefined for a campaign without traces. */
export const validationIn = ({ traced }: Coverage) => {
  const { Validated: validated = 0, ...skipped } = traced
  const steps = Object.values(traced).reduce((sum, more) => sum + more, 0)
  return steps === 0 ? undefined : { steps, validated, share: validated / steps, skipped }
}

/** The same as a line of a report. */
export const validationLines = (coverage: Coverage): readonly string[] => {
  const validation = validationIn(coverage)
  if (validation === undefined) return []
  const { steps, validated, skipped } = validation
  // Rounding down keeps 100 % for campaigns that skip nothing.
  const percent = Math.floor((1000 * validated) / steps) / 10
  const rest = validated === steps ? "" : `; the rest: ${listOf(skipped)}`
  return [`${count(validated)} of ${count(steps)} steps were validated against the specification (${percent} %)${rest}`]
}
