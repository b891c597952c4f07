/** The names of the properties that simulated runs check. */
import { type Guarantee, guarantees } from "../../../../src/audit/live/judging/violation.ts"
import { known } from "../../../engine/options.ts"
import { type CoreRule, coreRules, isRule } from "../../zab/checks/core.ts"
import { type ChangeRule, changeRules, isChangeRule, type RepairRule, repairRules } from "../../../traces/zab/changes.ts"
import type { CampaignName } from "../campaign-name.ts"
import { properties as ofRecipes } from "../recipes/judging.ts"
import type { Violation as AnyViolation } from "../../../engine/violation.ts"

/** The properties of the full server. */
const general = [
  "AdvertisedIsDurable",
  "PacketsAreLegal",
  "CommittedIsDurable",
  "OneLeaderPerEpoch",
  "FallsSilent",
  "EqualZxidEqualTree",
  "Converges",
  "EverybodyIsServed",
  "Restartable",
  "CrashIsNoLoss",
  "DamagedFilesStay",
  "NewestDataWins",
  "ShortagesWait",
  "DiscardedIsSaved",
  "WarnsOfLoss",
  "LinksStay",
  "LimitsHold",
  "LivingSessionsStay",
  "LeaderStays",
  "ServesOnlyInRole",
  "ServesOnlyWithQuorum",
  "LearnersReleaseClients",
  "PingsWait",
  "LeasesHold",
  "AnswersFitRequests",
  "IdentitiesOfTheirTime",
  "CloseIsAnswered",
  "SessionsCanBePassed",
  "DeadSessionsEnd",
  "ReadsDoNotWait",
  "DisturbancesCostOnlyTime",
  "ClientsMoveInTime",
  "WritesAreFair",
  "LoadOnlySlows",
  "MemoryWithinBudget",
  "MainThreadIsFree",
  "TurnsAreShort",
  "QuorumCommits",
  "StalledFollowersLeave",
  "StopIsBrief",
  "FailOverIsBrief",
  "EnsembleRecovers",
  "HealthyServersAnswer",
  "NewAddressIsFound",
  "NewServersWait",
  "CredentialsApply",
  "TicketsDecide",
  "BackupsAreExact",
  "BackupsAreRestored",
  "ReportsSucceed",
  "OkToStopIsTrue",
  "FullDiskIsAnnounced",
  "NoFalseAlarm",
  "ServersKeepRunning",
] as const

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

/** The properties that only runs with the condition `operator` check. */
export const ofOperator = {
  WritesAreServed: true,
  WritesAreTraceable: true,
  NoForeignNodes: true,
  ServesWhenSafe: true,
  BackupBringsNoMembers: true,
} as const

export type PropertyName =
  | (typeof general)[number]
  | keyof typeof ofOperator
  | keyof typeof ofRecipes
  | Guarantee
  | CoreRule
  | ChangeRule
  | RepairRule

export type Violation = AnyViolation<PropertyName>

const names = [
  ...general,
  ...Object.keys({ ...ofOperator, ...ofRecipes, ...guarantees }),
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

export const presentNames = (name: string): readonly string[] =>
  Object.hasOwn(aliases, name) ? aliases[name as keyof typeof aliases] : [name]

/** The names of the properties that a campaign checks. */
export const propertyNamesOf = (campaign: CampaignName): readonly PropertyName[] =>
  names.filter(
    (name) => isRule(name) || isChangeRule(name) || general.some((one) => one === name) || Object.hasOwn(special[campaign] ?? {}, name),
  )

/** Checks that a campaign has a property with this present or former name. @throws UsageError if there is none */
export const propertyNamed = (campaign: CampaignName, name: string): GivenName => {
  for (const present of presentNames(name)) known("--property", present, propertyNamesOf(campaign))
  return name as GivenName
}

/** Selects the violations of one property, and prints them with the given name. */
export const violationsOf = (only: string, wrong: readonly AnyViolation[]): readonly AnyViolation[] =>
  presentNames(only).flatMap((present) => wrong.flatMap((one) => (one.property === present ? { ...one, property: only } : [])))
