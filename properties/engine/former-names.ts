/** Names that properties had in earlier versions. Command lines and stored runs can still contain them. */
import { listIn, type Option } from "./options.ts"

const presentNames: ReadonlyMap<string, string> = new Map([
  ["CommittedAgree", "PrefixAgreement"],
  ["RecoveryIsMemory", "RecoveryIsPrefixInMemory"],
  // These judged single timers and lines of the log. The present ones judge their effects.
  ["WaitsOnlyForVotes", "FailOverIsBrief"],
  ["CallsAreDue", "RecoveryIsBrief"],
  ["PausesHaveGrounds", "RecoveryIsBrief"],
  ["FirstElectionAsks", "HistoryStays"],
  ["RefusalIsLoggedOnce", "RefusalsAreLogged"],
])

export const presentNameOf = (property: string): string => presentNames.get(property) ?? property

/** Lets an option with names of properties accept the former names. */
export const withFormerNames = <T>(option: Option<T>): Option<T> => ({
  ...option,
  read: (values, name) =>
    option.read(
      values.map((value) => listIn([value]).map(presentNameOf).join(",")),
      name,
    ),
})
