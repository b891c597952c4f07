/**
 * The situations in which a campaign does not judge a property, because docs/limits.md tells users that it does not hold there. A check asks
 * `isExempt`, so that the report counts each use. test/properties/exemptions.test.ts fails for an exemption that its stored run does not need.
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
  // Complete servers
  OperatorContinues: {
    reason: "after `zkServer.sh continue` at the end of a run, a leader may lack committed transactions",
    limit: ["acknowledged-writes-can-be-lost", "without the server that has the newest data"],
    run: "server/exempt-OperatorContinues.json",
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

/** The number of steps that each promise has judged, and in which each exemption has applied. */
export type Coverage = { readonly judged: Record<string, number>; readonly exempt: Record<string, number> }

export const noCoverage = (): Coverage => ({ judged: {}, exempt: {} })

/** A thread plays one run at a time, so all its checks share these. */
let counted = noCoverage()
let withdrawn: string | undefined

const add = (table: Record<string, number>, name: string, steps: number): void => void (table[name] = (table[name] ?? 0) + steps)

export const countJudged = (promise: string, steps = 1): void => add(counted.judged, promise, steps)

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
  for (const table of ["judged", "exempt"] as const) for (const [name, steps] of Object.entries(more[table])) add(sum[table], name, steps)
}

const listOf = (table: Record<string, number>): string =>
  Object.keys(table)
    .toSorted()
    .map((name) => `${name} ${count(table[name]!)}`)
    .join(", ")

/** The line of a report; none for a campaign that counts nothing. */
export const coverageLines = ({ judged, exempt }: Coverage): readonly string[] => {
  const [promises, exempted] = [listOf(judged), listOf(exempt)]
  if (promises === "") return exempted === "" ? [] : [`exempt steps: ${exempted}`]
  return [`judged steps: ${promises}; exempt: ${exempted === "" ? "none" : exempted}`]
}
