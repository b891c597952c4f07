/** The options of `npm run campaign -- invariants`. */
import { type CampaignOptions, campaignOptionsIn, commonOptions } from "../../campaign/campaign.ts"
import { pathOption } from "../../campaign/walk/command.ts"
import type { InvariantName } from "../../invariants.ts"
import { machineMutantNames } from "../../mutants/machine.ts"
import { integer, oneOf, readOptions, UsageError } from "../../options.ts"
import { diskMutantNames } from "../../store/disk/main.ts"
import { invariantNames } from "./search.ts"

export type Options = CampaignOptions & {
  /** The checked properties. */
  readonly names: readonly InvariantName[]
  readonly replay: number | undefined
  readonly path: string | undefined
}

export const options = {
  ...commonOptions(2, invariantNames),
  mutant: oneOf("adds a seeded fault of the state machine, or for recovery one of the storage; npm run campaign -- faults describes them", [
    ...new Set([...machineMutantNames, ...diskMutantNames]),
  ]),
  replay: integer("repeats a run with this seed; the report of a violation contains the complete command", 0, undefined),
  path: pathOption,
}

const mutantsOf = (name: InvariantName): readonly string[] => (name === "RecoveryIsPrefix" ? diskMutantNames : machineMutantNames)

/** Reads the command line. @throws UsageError if it is invalid */
export const optionsIn = (args: readonly string[]): Options => {
  const { mutant, replay, path, ...values } = readOptions(args, options)
  const { property } = values
  if (path !== undefined && replay === undefined) throw new UsageError("--path needs the seed of the run: add --replay SEED")
  if (replay !== undefined && property === undefined) throw new UsageError("--replay needs the property of the run: add --property NAME")
  const affected = invariantNames.filter((name) => mutant === undefined || mutantsOf(name).includes(mutant))
  const names = affected.filter((name) => property === undefined || name === property)
  if (names.length === 0)
    throw new UsageError(`the mutant ${mutant} changes no code that ${property} tests; use --property ${affected.join(" or ")}`)
  return { ...campaignOptionsIn(values), mutant, replay, path, names }
}
