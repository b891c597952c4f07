/** The mutants of full servers by the changed part of `src`, and the runs that search for them. */
import { testsOfMutants } from "../../worlds/server/mutants/direct-tests.ts"
import type { SourceMutant, SourceMutants } from "../../worlds/server/mutants/edit.ts"
import { leasesMutants } from "../../worlds/server/mutants/leases.ts"
import { membersMutants } from "../../worlds/server/mutants/members.ts"
import { recipesMutants } from "../../worlds/server/mutants/recipes.ts"
import { runtimeMutants } from "../../worlds/server/mutants/runtime.ts"
import { serviceMutants } from "../../worlds/server/mutants/service.ts"
import { boundsOfMutants } from "../../worlds/service/mutants.ts"
import type { Listing } from "../../engine/report/listing.ts"
import { type CampaignName, type Condition, conditionsOf } from "../../worlds/server/campaigns.ts"
import type { AnyCampaign } from "../../engine/scenarios/definition.ts"
import { folderOf, storedRunsOf } from "../../engine/scenarios/stored.ts"
import type { Source } from "../../engine/scenarios/witness-search.ts"
import { conditionsIn, type Scenario } from "../../worlds/server/scenario.ts"
import { campaign as leases } from "../leases/campaign.ts"
import { scenarios as leasesScenarios } from "../leases/scenarios.ts"
import { serverCampaigns } from "./campaign.ts"
import { scenariosOf } from "./scenarios.ts"

/** The mutants of a part of the code. */
export type Family = {
  readonly mutants: SourceMutants
  /** The changed code, for the help text. */
  readonly about: string
  /** The campaigns that search for the mutants, in turn. */
  readonly campaigns: readonly [CampaignName, ...(readonly CampaignName[])]
  /** The conditions of all runs. If undefined, the runs have the usual ones. */
  readonly conditions?: readonly Condition[]
}

/** All families by name. The clients of the campaigns `server` and `service` find different faults of the server process. */
export const families = {
  server: { mutants: runtimeMutants, about: "src/server", campaigns: ["server", "service"] },
  service: { mutants: { ...serviceMutants, ...leasesMutants }, about: "src/service", campaigns: ["service"] },
  members: { mutants: membersMutants, about: "the reconfiguration", campaigns: ["members"] },
  recipes: { mutants: recipesMutants, about: "src/client", campaigns: ["server"], conditions: ["recipes"] },
} as const satisfies Readonly<Record<string, Family>>

export type FamilyName = keyof typeof families

export const familyNames = Object.keys(families) as readonly FamilyName[]

/** The mutants that the full-server simulation can find. */
export const searchedMutantsOf = (family: FamilyName): readonly string[] =>
  Object.entries<SourceMutant>(families[family].mutants).flatMap(([name, { refusedBy }]) => (refusedBy === undefined ? name : []))

/** The test file or the exploration that fails with a mutant, whatever the timing of the servers is. */
const otherCheckOf = (name: string): string | undefined => {
  if (testsOfMutants.has(name)) return testsOfMutants.get(name)
  return boundsOfMutants.has(name) ? `npm run explore -- service --mutant ${name}` : undefined
}

/** The mutants that need a stored run, because no other check finds them. */
export const storedMutantsOf = (family: FamilyName): readonly string[] =>
  searchedMutantsOf(family).filter((name) => otherCheckOf(name) === undefined)

export const fileOfMutant = (name: string): string => `mutant-${name}.json`

/** The runs that search for a mutant. */
export const sourcesFor = (name: FamilyName, mutant: string): readonly Source[] => {
  if (mutant in leasesMutants) return [{ campaign: leases, scenarios: leasesScenarios }]
  const family: Family = families[name]
  const needed = family.mutants[mutant]?.conditions ?? family.conditions
  const possible = family.campaigns.filter((one) => (needed ?? []).every((condition) => conditionsOf(one).includes(condition)))
  // Most mutants need no condition, and such runs are faster.
  return (needed === undefined ? [[], undefined] : [needed]).flatMap((conditions) =>
    possible.map((one) => ({ campaign: serverCampaigns[one], scenarios: scenariosOf(one, conditions) })),
  )
}

/** New runs like a stored one. A shrunk run has only the conditions that it needs. */
export const sourcesLike = (campaign: AnyCampaign, stored: unknown): readonly Source[] => {
  const scenario = stored as Scenario
  if (campaign === leases) return [{ campaign, scenarios: leasesScenarios }]
  return campaign.name in serverCampaigns ? [{ campaign, scenarios: scenariosOf(scenario.campaign, conditionsIn(scenario)) }] : []
}

export const mutantTable = (family: FamilyName): Listing => {
  const stored = [...Object.values(serverCampaigns), leases].flatMap((campaign) =>
    storedRunsOf(campaign).map((kept) => ({ ...kept, folder: folderOf(campaign) })),
  )
  const foundBy = (name: string, refusedBy: string | undefined): readonly string[] => {
    const kept = stored.find(({ finding: { witness } }) => "mutant" in witness && witness.mutant === name)
    if (refusedBy !== undefined) return [`${refusedBy}, in the runs of state machines with a clock`]
    if (kept === undefined) return [otherCheckOf(name) ?? "not found"]
    const { campaign, witness, search } = kept.finding
    const property = "property" in witness ? witness.property : ""
    return [
      `${property}${search === undefined ? "" : `, after ${search.seconds} s`}`,
      `${campaign} --replay properties/corpus/${kept.folder}/${kept.file}`,
    ]
  }
  return {
    about: `Changes of ${families[family].about}, with the full-server campaigns`,
    titles: ["source", "first problem", "shortest run"],
    rows: Object.entries<SourceMutant>(families[family].mutants).map(([name, { edits, description, refusedBy }]) => [
      name,
      description,
      `src/${edits[0]?.file}`,
      ...foundBy(name, refusedBy),
    ]),
  }
}
