/**
 * The stored runs of campaigns with scenarios. A change of the code can change the timing of a run, so that it passes without testing anything.
 * So each names its witness, tries other timings if it misses it, and fails without it.
 */
import { isObject } from "effect/Predicate"
import * as Schema from "effect/Schema"
import { createHash } from "node:crypto"
import { type Kept, readFindings, writeFinding } from "../corpus.ts"
import { type ExemptionName, exemptions } from "../exemptions.ts"
import { UsageError } from "../options.ts"
import { validated } from "../validation.ts"
import { textOf } from "../violation.ts"
import type { AnyCampaign, Played } from "./definition.ts"
import { type Player, type Tested, withPlayer } from "./player.ts"

export type Witness =
  /** The run reaches all these coverage points. */
  | { readonly reaches: readonly string[] }
  /** The run violates the property with the mutant, which restores the bug. */
  | { readonly mutant: string; readonly property: string }
  /** The run violates the property if the exemption does not apply. */
  | { readonly without: ExemptionName; readonly property: string }

/** A witness whose property may be any. */
export type Wanted = Witness | { readonly mutant: string; readonly property?: undefined }

/** Validates the witness of a file. @throws UsageError if it is invalid */
export const readWitness = (given: unknown): Witness => {
  const has = (key: string): boolean => isObject(given) && key in given
  const property = Schema.String
  if (has("reaches")) return validated(Schema.Struct({ reaches: Schema.Array(Schema.String) }), given, "witness")
  if (has("mutant")) return validated(Schema.Struct({ mutant: Schema.String, property }), given, "witness")
  if (!has("without")) throw new UsageError('witness must be an object with "reaches", "mutant" or "without"')
  return validated(
    Schema.Struct({ without: Schema.Literals(Object.keys(exemptions) as readonly ExemptionName[]), property }),
    given,
    "witness",
  )
}

export type StoredRun = {
  readonly campaign: string
  /** The bug, or the first violation. */
  readonly about: string
  readonly witness: Witness
  /** The effort of the search that has found it: the number of runs, and their CPU time. */
  readonly search?: { readonly runs: number; readonly seconds: number }
  readonly scenario: unknown
}

export const folderOf = ({ folder }: AnyCampaign): string => folder

export const storedRunsOf = (campaign: AnyCampaign): readonly Kept<StoredRun>[] =>
  readFindings<StoredRun>(folderOf(campaign)).filter(({ finding }) => finding.campaign === campaign.name)

/** JSON with one line for each field of the scenario, and for each element of its lists. */
const textOfRun = ({ scenario, ...head }: StoredRun): string => {
  const valueText = (value: unknown): string =>
    Array.isArray(value) && value.length > 0
      ? `[\n${value.map((one) => `      ${JSON.stringify(one)}`).join(",\n")}\n    ]`
      : JSON.stringify(value)
  const fields = (object: object, indent: string, text: (value: unknown) => string): string =>
    Object.entries(object)
      .flatMap(([key, value]) => (value === undefined ? [] : `${indent}${JSON.stringify(key)}: ${text(value)}`))
      .join(",\n")
  const isRecord = typeof scenario === "object" && scenario !== null && !Array.isArray(scenario)
  const body = isRecord ? `{\n${fields(scenario, "    ", valueText)}\n  }` : JSON.stringify(scenario)
  return `{\n${fields(head, "  ", JSON.stringify)},\n  "scenario": ${body}\n}\n`
}

/** Writes a run to the corpus, and returns the path of its file. */
export const storeRun = (campaign: AnyCampaign, file: string, run: StoredRun): string =>
  writeFinding(`${folderOf(campaign)}/${file}`, textOfRun(run))

/** The file name for a new finding. */
export const fileOfFinding = (scenario: unknown, property: string, mutant = "protocol"): string =>
  `${mutant}-${property}-${createHash("sha256").update(JSON.stringify(scenario)).digest("hex").slice(0, 8)}.json`

/** The code with which a run must fail to show its witness. Undefined for coverage points. */
export const testedFor = (witness: Wanted): Tested | undefined =>
  "reaches" in witness ? undefined : { ...witness, only: witness.property }

export const missingIn = (points: readonly string[], { reached }: Pick<Played, "reached">): readonly string[] =>
  points.filter((point) => (reached[point] ?? 0) === 0)

/** The parts of its witness that a scenario misses. `player` has the code that the witness names. */
const missedBy = async (player: Player, witness: Witness, scenario: unknown, reached: Played["reached"]): Promise<readonly string[]> => {
  if ("reaches" in witness) return missingIn(witness.reaches, { reached }).map((point) => `the run does not reach "${point}"`)
  const { violations } = await player.play(scenario)
  if (violations.some(({ property }) => property === witness.property)) return []
  const change = "mutant" in witness ? `with the mutant ${witness.mutant}` : `without the exemption ${witness.without}`
  return [`the run does not violate ${witness.property} ${change}`, ...violations.map(textOf)]
}

/** With this number of timings, a case fails once in 850 changes if a tenth of all timings reaches its witness. */
export const usualAttempts = 64

export type Replayed = {
  /** The violations of the unchanged code. */
  readonly violations: readonly string[]
  /** The parts of the witness that the stored timing misses, if no other timing reaches it either. */
  readonly missed: readonly string[]
  /** The number of tried timings, and the scenario with the last one. */
  readonly attempts: number
  readonly scenario: unknown
}

/**
 * Replays a stored run: with its own timing, and then with a fixed series of others until one reaches the witness. `correct` has the unchanged
 * code, which must pass the first and the last timing, and those that it plays for coverage points.
 */
export const replayStored = (campaign: AnyCampaign, correct: Player, run: StoredRun, attemptsMax = usualAttempts): Promise<Replayed> =>
  withPlayer(campaign, testedFor(run.witness) ?? {}, async (changed) => {
    const { witness } = run
    let scenario = run.scenario
    let missedFirst: readonly string[] | undefined
    if ("reaches" in witness && witness.reaches.length === 0)
      return { violations: [], missed: ["the run has no witness"], attempts: 0, scenario }
    for (let attempts = 1; ; attempts += 1) {
      const unchanged = attempts === 1 || "reaches" in witness ? await correct.play(scenario) : undefined
      const missed = (unchanged?.violations.length ?? 0) > 0 ? [] : await missedBy(changed, witness, scenario, unchanged?.reached ?? {})
      if (missed.length === 0) {
        const { violations } = unchanged ?? (await correct.play(scenario))
        return { violations: violations.map(textOf), missed, attempts, scenario }
      }
      missedFirst ??= missed
      if (campaign.reseeded === undefined || attempts >= attemptsMax) return { violations: [], missed: missedFirst, attempts, scenario }
      scenario = campaign.reseeded(run.scenario, attempts)
    }
  })
