/** The options of `npm run campaign -- invariants`. */
import { type CampaignOptions, campaignOptionsIn, commonOptions } from "../../engine/campaign.ts"
import { isRunFile, storedIn } from "../../engine/corpus.ts"
import type { InvariantName } from "../../invariants.ts"
import { machineMutantNames } from "../../worlds/machine/mutants/all.ts"
import { formulaNames } from "../../worlds/machine/specification.ts"
import { mutantOption, oneOf, option, readOptions, seedOption, UsageError } from "../../engine/options.ts"
import { diskMutantNames } from "../disk/mutants.ts"
import { type Finding, invariantNames } from "./search.ts"
import { readFinding } from "./stored.ts"
import { pathOption, requireSeedWithPath } from "../../engine/replay.ts"

export type Options = CampaignOptions & {
  /** The checked properties. */
  readonly names: readonly InvariantName[]
  /** The seed of a run, or a stored run. */
  readonly replay: number | { readonly file: string; readonly stored: Finding } | undefined
  /** The property from whose runs the seed of `replay` comes. */
  readonly of: InvariantName | undefined
  readonly path: string | undefined
}

export const options = {
  ...commonOptions(2, [...new Set([...invariantNames, ...formulaNames])]),
  mutant: mutantOption("injects a bug into the state machine, or for recovery into the storage", [
    ...new Set([...machineMutantNames, ...diskMutantNames]),
  ]),
  replay: option(
    "SEED",
    "repeats the run with this seed, or in this file; the report of a violation contains the complete command",
    (given, name) =>
      given !== undefined && isRunFile(given)
        ? { file: given, stored: storedIn(given, readFinding) }
        : seedOption.read(given === undefined ? [] : [given], name),
  ),
  path: pathOption,
  of: oneOf("the property that has drawn the run of --replay, if the supporting invariants check it, too", invariantNames),
}

const mutantsOf = (name: InvariantName): readonly string[] => (name === "RecoveryIsPrefix" ? diskMutantNames : machineMutantNames)

/** Reads the command line. @throws UsageError if it is invalid */
export const optionsIn = (args: readonly string[]): Options => {
  const { mutant, replay, path, ...values } = readOptions(args, options)
  const { property } = values
  if (typeof replay === "number" && (property ?? values.of) === undefined)
    throw new UsageError("--replay needs the property of the run: add --property NAME")
  requireSeedWithPath(replay, path)
  const affected = invariantNames.filter((name) => mutant === undefined || mutantsOf(name).includes(mutant))
  // The runs of one guarantee serve for all formulas of the ensemble.
  const drawn = invariantNames.find((name) => name === property) ?? "PrefixAgreement"
  const names = affected.filter((name) => property === undefined || name === drawn)
  if (names.length === 0)
    throw new UsageError(`the mutant ${mutant} changes no code that ${property} tests; use --property ${affected.join(" or ")}`)
  return { ...campaignOptionsIn(values), mutant, replay, path, names, of: values.of }
}
