/** The names of the properties that simulated runs check. */
import { type Guarantee, guarantees } from "../../../src/audit/live/judging/violation.ts"
import { properties as ofRecipes } from "../recipes/judging.ts"
import { type CoreRule, coreRules, isRule, type RepairRule, repairRules } from "../../protocol/zab/checks/core.ts"
import { type ChangeRule, changeRules, isChangeRule } from "../../traces/zab/changes.ts"
import { known } from "../../options.ts"
import type { CampaignName } from "../campaigns.ts"

/** The properties of the complete server, and patterns for the messages about their violations. */
const general = {
  AdvertisedIsDurable: /^server \d+ sends /,
  PacketsAreLegal: /^a packet breaks the rule |, because it refuses a packet: /,
  CommittedIsDurable: /^a client was told that /,
  OneLeaderPerEpoch: /have both led epoch/,
  FallsSilent: /notifications in one second$/,
  EqualZxidEqualTree: /has another tree than its leader|^the trees of servers/,
  Converges: /the servers still differ/,
  EverybodyIsServed: /still waits? for/,
  Restartable: /does not start with its files/,
  CrashIsNoLoss: /although no fault has taken its files$/,
  DamagedFilesStay: /has refused its files, and then/,
  NewestDataWins: /and no server was missing$/,
  ShortagesWait: /^server \d+ serves without server /,
  DiscardedIsSaved: /without saving and reporting it$/,
  WarnsOfLoss: /^server \d+ reports lost writes, /,
  LinksStay: /although nothing was faulty$/,
  LimitsHold: /^server \d+ ignores /,
  LivingSessionsStay: /has ended without a fault$/,
  LeaderStays: /^server \d+ (?:stops leading|leaves server|begins \d+ elections)/,
  ServesOnlyInRole: /although its role has ended/,
  ServesOnlyWithQuorum: /has known no leader with a quorum/,
  LearnersReleaseClients: /although it has last heard its leader/,
  PingsWait: /^server \d+ answers a ping/,
  LeasesHold: /although server \d+ has answered its client/,
  AnswersFitRequests: /^a client gets the error code |still gets the answer to a write$/,
  IdentitiesOfTheirTime: /an identity that was added after it$/,
  CloseIsAnswered: /does not answer a closeSession$/,
  SessionsCanBePassed: /^a session passes from server /,
  DeadSessionsEnd: /has died at .* and still has its node/,
  ReadsDoNotWait: /, although it needs no other server$/,
  DisturbancesCostOnlyTime: /^after a disturbance /,
  ClientsMoveInTime: /^after a cut /,
  WritesAreFair: /^among many clients, /,
  LoadOnlySlows: /^under load, /,
  MemoryWithinBudget: /, but its budget is \d+$/,
  MainThreadIsFree: /waits in its main thread/,
  QuorumCommits: /^no write was acknowledged/,
  StalledFollowersLeave: /still follows, but has acknowledged nothing/,
  StopIsBrief: /is stopped, and refuses writes/,
  FailOverIsBrief: /^after "[^"]+" of server \d+ at /,
  HealthyServersAnswer: /^server \d+ calls itself /,
  NewAddressIsFound: /^the name of server \d+ is right /,
  NewServersWait: /^the new servers have established |does not report the standalone server/,
  CredentialsApply: /^a visit of server /,
  TicketsDecide: /^at server \d+, /,
  BackupsAreExact: /^the backup of server /,
  BackupsAreRestored: /^server \d+ does not restore |^after the restore of /,
  ReportsSucceed: /^server \d+ answers \//,
  OkToStopIsTrue: /^server \d+ answers the question of /,
  FullDiskIsAnnounced: /^server \d+ does not warn of the disk /,
  NoFalseAlarm: /^server \d+ reports damage /,
} as const

/** If all transactions are known, these guarantees of `zoocheck audit live` follow from the others. */
const implied: readonly string[] = [
  "SessionIdsUnique",
  "SequenceNumbersUnique",
  "MultiIsAtomic",
  "VersionsCount",
  "ReadsReturnWrites",
  "SameTree",
  "StatsAreExact",
]

/** The guarantees that the clients of the campaign `service` check. */
export const ofService: { readonly [name in Guarantee]?: string } = Object.fromEntries(
  Object.entries(guarantees).filter(([name]) => !implied.includes(name)),
)

/** The properties that only runs with the condition `operator` check. Their messages begin with these names. */
const ofOperator = { WritesAreServed: true, WritesAreTraceable: true, NoForeignNodes: true, ServesWhenSafe: true } as const

export type PropertyName =
  | keyof typeof general
  | keyof typeof ofOperator
  | keyof typeof ofRecipes
  | Guarantee
  | CoreRule
  | ChangeRule
  | RepairRule

const names = [
  ...Object.keys({ ...general, ...ofOperator, ...ofRecipes, ...guarantees }),
  ...coreRules,
  ...changeRules,
  ...repairRules,
] as readonly PropertyName[]

/** The properties that only the clients of one campaign check. */
const special: Partial<Record<CampaignName, object>> = { server: { ...ofOperator, ...ofRecipes, ...guarantees }, service: ofService }

/** Former names, with the properties that they stand for in `--property`. Some names once had a wider meaning. */
const aliases = {
  AnswersInOrder: ["ValidReplies"],
  AnswersAreTrue: ["ReadsInOrder"],
  EventsInTime: ["WatchBeforeState", "WatchesNotLost", "WatchesNotRepeated", "WatchesInOrder"],
  NothingMissed: ["WatchesNotLost"],
  SyncSeesAll: ["ReadsAfterSync"],
  EndedSessionsAreSilent: ["EphemeralsEndWithSession"],
  SessionsGetTheirTime: ["SessionsEndInTime"],
  TreesAreRight: ["AcknowledgedIsKept"],
  TransactionsAreRight: ["ConditionsHold"],
  ReadOnlyServersOnlyRead: ["ValidReplies"],
  WritesInOrder: ["WritesInOrder", "WrittenOnce"],
  CommittedStays: ["AcknowledgedIsKept"],
  StillCommits: ["EverybodyIsServed"],
  SilentSessionsEnd: ["Converges"],
  SessionsEndByOrder: ["SessionsEndInTime"],
  EphemeralsHaveSessions: ["EphemeralsEndWithSession"],
} as const satisfies Readonly<Record<string, readonly PropertyName[]>>

/** A name that a user can give: a present or a former one. */
export type GivenName = PropertyName | keyof typeof aliases

const presentNames = (name: string): readonly string[] => (Object.hasOwn(aliases, name) ? aliases[name as keyof typeof aliases] : [name])

/** The names of the properties that a campaign checks. */
export const propertyNamesOf = (campaign: CampaignName): readonly PropertyName[] =>
  names.filter(
    (name) =>
      isRule(name) || isChangeRule(name) || [general, special[campaign] ?? {}].some((properties) => Object.hasOwn(properties, name)),
  )

/** Checks that a campaign has a property with this present or former name. @throws UsageError if there is none */
export const propertyNamed = (campaign: CampaignName, name: string): GivenName => {
  for (const present of presentNames(name)) known("--property", present, propertyNamesOf(campaign))
  return name as GivenName
}

/**
 * Adds the name of the violated property to each message that does not have it yet. With `only`, returns only messages about this property, with
 * the given name.
 */
export const named = (wrong: readonly string[], only?: GivenName): readonly string[] => {
  const all = wrong.map((line) => {
    if (names.some((name) => line.startsWith(`${name}: `))) return line
    const [name] = Object.entries(general).find(([, pattern]) => pattern.test(line)) ?? []
    return name === undefined ? line : `${name}: ${line}`
  })
  if (only === undefined) return all
  return presentNames(only).flatMap((present) =>
    all.filter((line) => line.startsWith(`${present}: `)).map((line) => `${only}${line.slice(present.length)}`),
  )
}
