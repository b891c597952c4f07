/** Names of earlier versions. Command lines and regression cases can still contain them, and `--json` keeps writing them for scripts. */
import { isObject } from "effect/Predicate"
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

/** Gives the name of a fault or a coverage point its present spelling. */
export const presentSpellingOf = (name: string): string => name.replaceAll("fail-over", "failover").replaceAll("hand-over", "handover")

export const presentNameOf = (property: string): string => presentNames.get(property) ?? presentSpellingOf(property)

/** Lets an option with a list of names accept the former names. */
export const withFormerNames = <T>(option: Option<T>): Option<T> => ({
  ...option,
  read: (values, name) =>
    option.read(
      values.map((value) => listIn([value]).map(presentNameOf).join(",")),
      name,
    ),
})

/** The faults and coverage points that were released with a hyphen. */
const hyphenated = /^failover(?:$|: )|^(?:an? |stop or )?handover\b|part in a handover$|answered after a failover$/

const releasedSpellingOf = (name: string): string =>
  hyphenated.test(name) ? name.replaceAll("failover", "fail-over").replaceAll("handover", "hand-over") : name

/** Scripts search the table of `bench -- campaigns` for this spelling. */
export const releasedUnit = "fail-overs"

const releasedKinds: Readonly<Record<string, string>> = { "coverage point": "sometimes", guarantee: "promise" }

const withReleasedKind = <One extends object>(one: One): One =>
  "kind" in one && typeof one.kind === "string" ? { ...one, kind: releasedKinds[one.kind] ?? one.kind } : one

type Result = {
  readonly campaign: string
  readonly violations: readonly object[]
  readonly missing: readonly (string | object)[]
}

/** A campaign's result with the keys and values that scripts compare. */
export const withReleasedNames = (result: Result): object => {
  const pointsKey = result.campaign === "log" ? "situations" : "sometimes"
  const fields = Object.entries(result).map(([key, value]: [string, unknown]) => [
    key === "points" ? pointsKey : key,
    ["points", "reached", "counts"].includes(key) && isObject(value)
      ? Object.fromEntries(Object.entries(value).map(([name, times]) => [releasedSpellingOf(name), times]))
      : value,
  ])
  return {
    ...Object.fromEntries(fields),
    violations: result.violations.map(withReleasedKind),
    missing: result.missing.map((one) => (typeof one === "string" ? releasedSpellingOf(one) : withReleasedKind(one))),
  }
}
