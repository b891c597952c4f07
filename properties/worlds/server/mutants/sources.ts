/** All mutants that change passages of the sources. */
import type { SourceMutants } from "./edit.ts"
import { leasesMutants } from "./leases.ts"
import { membersMutants } from "./members.ts"
import { recipesMutants } from "./recipes.ts"
import { runtimeMutants } from "./runtime.ts"
import { serviceMutants } from "./service.ts"
import { storageMutants } from "./storage.ts"
import type { CampaignName } from "../campaigns.ts"

/** The mutants of the simulated server and of its clients, by name. */
export const sourceMutants: SourceMutants = {
  ...leasesMutants,
  ...serviceMutants,
  ...membersMutants,
  ...recipesMutants,
  ...runtimeMutants,
  ...storageMutants,
}

/** The names of the mutants that a campaign accepts. */
export const mutantNamesOf = (campaign: CampaignName): readonly string[] => {
  const [runtime, service] = [Object.keys(runtimeMutants), Object.keys({ ...serviceMutants, ...leasesMutants })]
  if (campaign === "members") return Object.keys(membersMutants)
  if (campaign === "service") return [...service, ...runtime]
  return [...runtime, ...service, ...(campaign === "server" ? Object.keys(recipesMutants) : [])]
}
