/** The mutants of complete servers by the changed part of `src`, with their stored results. */
import type { SourceMutants } from "../../worlds/mutants/edit.ts"
import { leasesMutants } from "../../worlds/mutants/leases.ts"
import { membersMutants } from "../../worlds/mutants/members.ts"
import { recipesMutants } from "../../worlds/mutants/recipes.ts"
import { readResults, type Results } from "../../engine/mutants/results.ts"
import { runtimeMutants } from "../../worlds/mutants/runtime.ts"
import { serviceMutants } from "../../worlds/mutants/service.ts"
import type { Listing } from "../../engine/report/listing.ts"
import type { CampaignName, Condition } from "../../worlds/server/campaigns.ts"

/** The stored result of a mutant. */
export type Kill = {
  /** The description of the first problem. */
  readonly what: string
  /** The number of runs until the first problem, and their processor time in seconds. */
  readonly runs: number
  readonly seconds: number
  /** The campaign that has found the mutant. */
  readonly campaign: CampaignName
  /** The shortened run, for `--replay`, and its simulated time in seconds. */
  readonly replay: string
  readonly simulatedSeconds: number
}

export type Kills = Results<Kill>

/** The mutants of a part of the code. */
export type Family = {
  readonly mutants: SourceMutants
  /** The changed code, for the help text. */
  readonly about: string
  /** The campaigns that search for the mutants, in turn. */
  readonly campaigns: readonly [CampaignName, ...(readonly CampaignName[])]
  /** The conditions of all runs. If undefined, the runs have the usual ones. */
  readonly conditions?: readonly Condition[]
  /** The file with the stored results. */
  readonly file: string
}

/** All families by name. The clients of the campaigns `server` and `service` find different faults of the server process. */
export const families = {
  server: { mutants: runtimeMutants, about: "src/server", campaigns: ["server", "service"], file: "runtime.json" },
  service: { mutants: serviceMutants, about: "src/service", campaigns: ["service"], file: "service.json" },
  members: { mutants: membersMutants, about: "the reconfiguration", campaigns: ["members"], file: "members.json" },
  recipes: { mutants: recipesMutants, about: "src/client", campaigns: ["server"], conditions: ["recipes"], file: "recipes.json" },
} as const satisfies Readonly<Record<string, Family>>

export type FamilyName = keyof typeof families

export const familyNames = Object.keys(families) as readonly FamilyName[]

/** The names of the mutants that a campaign accepts. */
export const mutantNamesOf = (campaign: CampaignName): readonly string[] => {
  const [runtime, service] = [Object.keys(runtimeMutants), Object.keys({ ...serviceMutants, ...leasesMutants })]
  if (campaign === "members") return Object.keys(membersMutants)
  if (campaign === "service") return [...service, ...runtime]
  return [...runtime, ...service, ...(campaign === "server" ? Object.keys(recipesMutants) : [])]
}

/** Reads the stored results. */
export const readKills = (family: FamilyName): Kills => readResults(families[family].file)

/**
 * Shortens the description of a problem for a list: removes the client's name and everything after the name of the property, or after the first colon or semicolon, and
 * writes "a transaction" instead of each zxid.
 */
const kindOf = (what: string): string =>
  what
    .replace(/^c\d+: /, "")
    .replaceAll(/(?:transaction )?0x[0-9a-f]+/g, "a transaction")
    .split(/[:;]\s/)[0] ?? what

export const mutantTable = (family: FamilyName, kills: Kills): Listing => ({
  about: `Changes of ${families[family].about}, with the campaigns of complete servers`,
  titles: ["source", "first problem", "shortest run"],
  rows: Object.entries(families[family].mutants).map(([name, { edits, description, refusedBy }]) => {
    const kill = kills[name]
    const found =
      kill === undefined
        ? [refusedBy === undefined ? "not found" : `${refusedBy}, in the runs of state machines with a clock`]
        : [`${kindOf(kill.what)}, after ${kill.seconds} s`, `${kill.simulatedSeconds} s, ${kill.campaign} --replay ${kill.replay}`]
    return [name, description, `src/${edits[0]?.file}`, ...found]
  }),
})
