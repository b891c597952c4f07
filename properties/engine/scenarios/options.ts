/** The command line of campaigns with scenarios. */
import * as Schema from "effect/Schema"
import { type CampaignOptions, campaignOptionsIn, commonOptions, type Description } from "../campaign.ts"
import { isRunFile, OtherRun, storedIn } from "../corpus.ts"
import { exitCodeNotes } from "../judgement.ts"
import { integer, mutantOption, readOptions, secondsOf, shellWord, text, UsageError } from "../options.ts"
import { pathOption } from "../replay.ts"
import { validated } from "../validation.ts"
import type { AnyCampaign, Configured } from "./definition.ts"
import { readWitness, type Wanted } from "./stored.ts"

/** A generated run, or a scenario that is known without fast-check. */
export type Replay = { readonly given: string } & (
  | { readonly seed: number; readonly path: string }
  | { readonly scenario: unknown; readonly witness?: Wanted | undefined; readonly stored?: object }
)

export type ScenarioOptions = CampaignOptions & {
  readonly own: Configured
  readonly givenSeed: number | undefined
  readonly runs: number
  readonly replay: Replay | undefined
}

const engineOptions = (campaign: AnyCampaign) => {
  const { properties, mutants, limits } = campaign
  const { property, ...common } = commonOptions(limits.threads, properties ?? [])
  return {
    ...common,
    ...(limits.seed !== undefined && { seed: integer("seed of the random choices", 0, limits.seed) }),
    runs: integer("limit of generated runs. Without --seconds and --minutes, it replaces the limit of time", 1, undefined),
    ...(properties !== undefined && { property }),
    ...(mutants !== undefined && { mutant: mutantOption("injects a bug", mutants) }),
    replay: text("RUN", "repeats one run: a file, or a seed; the report of a violation contains the complete command"),
    path: pathOption,
  }
}

export const descriptionOf = (campaign: AnyCampaign): Description => ({
  name: campaign.name,
  about: campaign.about,
  options: { ...engineOptions(campaign), ...campaign.options },
  notes: `${campaign.notes === undefined ? "" : `${campaign.notes}\n\n`}${exitCodeNotes}`,
})

const head = Schema.Struct({
  campaign: Schema.optionalKey(Schema.String),
  scenario: Schema.optionalKey(Schema.Unknown),
  witness: Schema.optionalKey(Schema.Unknown),
  // Earlier versions had no witness.
  mutant: Schema.optional(Schema.NullOr(Schema.String)),
})

const storedReplay = (campaign: AnyCampaign, file: string, own: Configured) =>
  storedIn(file, (stored) => {
    const { campaign: name = campaign.name, ...run } = validated(head, stored)
    if (name !== campaign.name) throw new OtherRun(`is a run of another campaign; use npm run campaign -- ${name}`)
    const scenario = run.scenario === undefined ? own.former(stored) : campaign.read(run.scenario)
    if (scenario === undefined) throw new OtherRun(`does not contain a run of the campaign ${name}`)
    const former = run.mutant == null ? undefined : { mutant: run.mutant }
    const witness: Wanted | undefined = run.witness === undefined ? former : readWitness(run.witness)
    const mutant = witness !== undefined && "mutant" in witness ? witness.mutant : former?.mutant
    return { given: file, stored, scenario, witness, mutant }
  })

/** False if `--mutant` or `--property` asks another question than the witness does. */
const applies = (witness: Wanted, mutant: string | undefined, only: string | undefined): boolean =>
  "reaches" in witness ||
  (mutant === ("mutant" in witness ? witness.mutant : undefined) && (only === undefined || only === witness.property))

export const readScenarioOptions = (campaign: AnyCampaign, args: readonly string[]): ScenarioOptions => {
  const { limits } = campaign
  const common = engineOptions(campaign)
  const values = readOptions(args, { ...common, ...campaign.options })
  const own = campaign.configured(args, common)
  const { runs = Number.POSITIVE_INFINITY } = values
  const seconds = secondsOf(values, Number.isFinite(runs) ? Number.POSITIVE_INFINITY : undefined)
  const options = {
    ...campaignOptionsIn({
      ...values,
      property: values.property,
      seed: values.seed ?? (values.mutant === undefined ? undefined : limits.mutantSeed),
    }),
    mutant: values.mutant,
    seconds,
    awaitsDecision: (values.seconds ?? values.minutes ?? values.runs) === undefined,
    own,
    givenSeed: values.seed,
    runs,
  }
  const { replay: given, path } = values
  if (path !== undefined && !/^\d{1,15}$/.test(given ?? "")) throw new UsageError("--path needs the seed of the run: add --replay SEED")
  if (given === undefined) return { ...options, replay: undefined }
  // Each seed has one run.
  if (/^\d{1,15}$/.test(given)) return { ...options, replay: { given, seed: Number(given), path: path ?? "0" } }
  const scenario = own.former(given) ?? own.directed(options)[given]
  if (scenario !== undefined) return { ...options, replay: { given, scenario } }
  if (!isRunFile(given))
    throw new UsageError(`--replay needs a file, or a run from the report of a violation, not ${JSON.stringify(given)}`)
  const [ignored] = ownArguments(campaign, own)
  const { mutant, witness, ...replay } = storedReplay(campaign, given, own)
  if (ignored !== undefined && "scenario" in replay.stored)
    throw new UsageError(`--replay: ${given} describes the whole run, so ${ignored} would have no effect; omit it`)
  const isKnown = campaign.mutants?.some((name) => name === mutant) === true
  if (mutant !== undefined && options.mutant === undefined && !isKnown)
    throw new UsageError(`--replay: ${given} names the mutant ${JSON.stringify(mutant)}, which the campaign ${campaign.name} does not have`)
  const tested = options.mutant ?? mutant
  return { ...options, mutant: tested, replay: witness && applies(witness, tested, options.only) ? { ...replay, witness } : replay }
}

/** The campaign's own options that differ from their defaults, as a command line has them. An empty list is `none`. */
export const ownArguments = (campaign: AnyCampaign, own: Configured): readonly string[] =>
  Object.entries(readOptions([], campaign.options)).flatMap(([name, usual]) => {
    const value = own.values[name]
    if (value === usual || name === "property") return []
    return value === true ? `--${name}` : `--${name} ${shellWord(String(value) || "none")}`
  })
