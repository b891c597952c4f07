/** The command of a campaign with scenarios: its search, its replay, and its part of the report. */
import { setImmediate as nextTurn } from "node:timers/promises"
import { campaignCommand, wantedViolation } from "../campaign.ts"
import { countersOf } from "../counters.ts"
import type { Origin } from "../falsify.ts"
import { countFeatures } from "../features.ts"
import { replayCommandOf } from "../replay.ts"
import { runSeedOf } from "../run-seed.ts"
import type { Find } from "../search.ts"
import { textOf } from "../violation.ts"
import { closeCode, openCode } from "./code.ts"
import { type AnyCampaign, checkPointOf, type Explanation, type Played, type Totals } from "./definition.ts"
import { descriptionOf, ownArguments, readScenarioOptions, type Replay, type ScenarioOptions } from "./options.ts"
import { type Player, untilAborted, withPlayer } from "./player.ts"
import { type Failure, playSeed, scenarioAt } from "./runs.ts"
import { fileOfFinding, missingIn, storeRun, testedFor, usualAttempts, type Wanted } from "./stored.ts"
import { plainText } from "../../../src/cli/report/words.ts"

const counters = countersOf(["runs", "steps", "cpuMs"], [], { amounts: [] as readonly string[], reached: [] as readonly string[] })

type Tally = ReturnType<typeof counters.empty>

/** `origin` is fast-check's, or the argument of `--replay`. */
type Finding = Failure & { readonly mutant: string | undefined; readonly origin: Origin | string; readonly explanation: Explanation }

/** A run, and the parts of its witness that it misses. */
type Attempt = { readonly played: Failure | Omit<Failure, "property">; readonly missing: readonly string[] }

const totalsOf = ({ runs, cpuMs, amounts, reached }: Tally): Totals => ({ runs, processorSeconds: cpuMs / 1000, amounts, reached })

const noPicture = { lanes: [], initial: [], steps: [], messages: [] }

const messagesMax = 3

/** The first violations of a run, beginning with those of its property. One bug often violates several properties, and each is a hint. */
const valuesOf = (property: string, { violations }: Played): readonly string[] => {
  const own = [...new Set(violations.flatMap((one) => (one.property === property ? one.message : [])))]
  const others = [...new Set(violations.flatMap((one) => (one.property === property ? [] : `Also ${textOf(one)}`)))]
  const shown = [...own.slice(0, messagesMax), ...others.slice(0, messagesMax - 1)]
  const more = own.length + others.length - shown.length
  return more === 0 ? shown : [...shown, `… and ${more} more`]
}

const commandOf = (campaign: AnyCampaign) => {
  const { attempts, runsMin } = campaign.limits
  const notes: string[] = []
  /** The violating or the replayed run. */
  let last: Omit<Failure, "property"> | undefined
  let explanationJson: object | undefined
  let [next, isViolated] = [0, false]

  const add = (tally: Tally, { amounts = {}, reached, features, notes: more = [] }: Played): void => {
    counters.add(tally, { runs: 1, steps: amounts["steps"] ?? 0, cpuMs: 0, amounts, reached })
    countFeatures(features ?? Object.keys(reached))
    notes.push(...more)
  }
  const testedIn = ({ own, mutant, only }: ScenarioOptions) => ({ own, mutant, only })

  /** The command that repeats a run. */
  const againOf = (options: ScenarioOptions, origin: Finding["origin"]): string => {
    const isDirected = typeof origin === "string" && Object.hasOwn(options.own.directed(options), origin)
    const command = replayCommandOf(campaign.name, origin, options, options.only)
    return [command, ...(isDirected ? [`--seed ${options.seed}`] : []), ...ownArguments(campaign, options.own)].join(" ")
  }

  /** The player of the run must still be open. */
  const explained = async ({ mutant }: ScenarioOptions, failure: Failure, origin: Finding["origin"]): Promise<Finding> => {
    const { scenario, result } = (last = failure)
    const correct = openCode()
    try {
      const explanation = await result.explain?.(mutant === undefined ? undefined : correct)
      explanationJson = explanation?.json
      return { ...failure, mutant, origin, explanation: explanation ?? { lines: [`scenario: ${JSON.stringify(scenario)}`] } }
    } finally {
      await closeCode(correct)
    }
  }

  const playKnown = async (player: Player, scenario: unknown, tally: () => Tally): Promise<Failure | Omit<Failure, "property">> => {
    const result = await player.play(scenario)
    add(tally(), result)
    const [first] = result.violations
    return first === undefined ? { scenario, result } : { scenario, result, property: first.property }
  }

  /** All threads take their runs from one series. Only the first that finds a violation shrinks it. */
  const find: Find<ScenarioOptions, Tally, Finding> = ({ options, tally, isOver, violated, givenUp }) =>
    withPlayer(campaign, testedIn(options), async (patient) => {
      const player = untilAborted(patient, givenUp)
      const directed = Object.entries(options.own.directed(options))
      const scenarios = options.own.scenarios(options)
      const claims = ({ property, result }: Failure, origin: Finding["origin"]): boolean => {
        if (isViolated) return false
        // Shrinking can take minutes, and an error in the simulation itself is usually clear without it.
        const errors = result.hasThrown === true ? result.violations : []
        violated(
          property,
          againOf(options, origin),
          errors.map(({ message }) => `  ${message.split("\n")[0]}`),
        )
        return (isViolated = true)
      }
      // Without a simulator, nothing else would let the event loop deliver Ctrl+C.
      for (; !isOver(); await nextTurn()) {
        const number = next++ - directed.length
        if (number < 0) {
          const [name, scenario] = directed.at(number)!
          const run = await playKnown(player, scenario, tally)
          if ("property" in run && claims(run, name)) return explained(options, run, name)
          continue
        }
        if (scenarios === undefined || number >= options.runs) break
        const seed = runSeedOf(options.seed, number)
        const played = (result: Played): void => add(tally(), result)
        const found = await playSeed(player, {
          seed,
          scenarios,
          attempts,
          played,
          claims: (failure) => claims(failure, { seed, path: "0" }),
        })
        if (found !== undefined) return explained(options, found, { seed, path: found.path })
      }
      return undefined
    }).catch((error: unknown) => {
      if (givenUp?.aborted !== true || error !== givenUp.reason) throw error
      return undefined
    })

  /** Another version has another timing, with which the stored seed can miss its witness. So this tries other timings, until one has it. */
  const playStored = (options: ScenarioOptions, player: Player, stored: unknown, witness: Wanted, tally: Tally) =>
    withPlayer(campaign, { own: options.own, ...testedFor(witness) }, async (changed) => {
      const attempt = async (scenario: unknown): Promise<Attempt> => {
        const played = await playKnown(player, scenario, () => tally)
        if ("property" in played) return { played, missing: [] }
        if ("reaches" in witness) return { played, missing: missingIn(witness.reaches, played.result) }
        // With a mutant, `player` already has the code of the witness.
        const fails = "without" in witness && (await changed.play(scenario)).violations.length > 0
        return { played, missing: fails ? [] : [wantedViolation(witness)] }
      }
      const first = await attempt(stored)
      const { reseeded } = campaign
      if (first.missing.length === 0 || reseeded === undefined) return first
      console.error(`--replay: the stored timing misses its witness. Trying up to ${usualAttempts - 1} other timings`)
      for (let seed = 1; seed < usualAttempts; seed += 1) {
        const other = await attempt(reseeded(stored, seed))
        if (other.missing.length === 0) return other
      }
      return first
    })

  const replay = (options: ScenarioOptions, run: Replay, tally: Tally) =>
    withPlayer(campaign, testedIn(options), async (player) => {
      const scenario = "scenario" in run ? run.scenario : await scenarioAt(options.own.scenarios(options), run)
      const witness = "scenario" in run ? run.witness : undefined
      const { played, missing }: Attempt =
        witness === undefined
          ? { played: await playKnown(player, scenario, () => tally), missing: [] }
          : await playStored(options, player, scenario, witness, tally)
      last = played
      const origin = "scenario" in run ? run.given : run
      const finding = "property" in played ? await explained(options, played, origin) : undefined
      const { picture } = options.html && finding === undefined ? ((await played.result.explain?.(undefined)) ?? {}) : {}
      const { only, own } = options
      const isChecked = only === undefined || !own.required().includes(checkPointOf(only)) || checkPointOf(only) in played.result.reached
      return { run: run.given, finding, picture, missing, ...(!isChecked && { gaps: [`the run does not check ${only}`] }) }
    })

  return campaignCommand<ScenarioOptions, Tally, Finding>({
    ...descriptionOf(campaign),
    read: (args) => {
      const options = readScenarioOptions(campaign, args)
      // Refuses options with which no search could pass.
      if (options.replay === undefined || "seed" in options.replay) options.own.required()
      return options
    },
    program: find,
    counters,
    neededRunsOf: (options) =>
      Object.keys(options.own.directed(options)).length + (options.own.scenarios(options) === undefined ? 0 : runsMin),
    passed: "no violation",
    missingIn: ({ reached }, { own }) => own.required().filter((point) => (reached[point] ?? 0) === 0),
    instead: (options) => options.own.instead(options),
    replay: (options, tally) => options.replay && replay(options, options.replay, tally),
    keep: ({ scenario, result, property, mutant }) => {
      const { witness: reaches = Object.keys(result.reached) } = result
      if (reaches === null) return undefined
      const witness = mutant === undefined ? { reaches } : { mutant, property }
      const about = textOf(result.violations.find((one) => one.property === property)!)
      return storeRun(campaign, fileOfFinding(scenario, property, mutant), { campaign: campaign.name, about, witness, scenario })
    },
    violationOf: ({ property, origin, scenario, result, explanation }, options) => {
      const { lines, sentence, values = [], diagram } = explanation
      const what = [...new Set(result.violations.map(textOf))]
      return {
        again: againOf(options, origin),
        seed: typeof origin === "string" ? options.seed : origin.seed,
        about: what,
        lines: [
          ...lines,
          ...(diagram?.rows ?? []).map(({ label, lanes, action, text }) =>
            [label, ...lanes.map((lane) => diagram?.lanes[lane]), action, text].join("  "),
          ),
        ],
        report: {
          sentence,
          values: [...(options.verbose === true ? what : valuesOf(property, result)).map(plainText), ...values],
          about: lines,
          diagram,
        },
        explanation: values,
        picture: explanation.picture ?? (() => noPicture),
        json: { scenario, ...result.details },
        entries: result.violations.map((one) => ({ property: one.property, what: textOf(one) })),
      }
    },
    summaryOf: (tally, _, { replay: run }) => {
      const totals = totalsOf(tally)
      const points = Object.entries({
        ...Object.fromEntries(Object.keys(campaign.expected).map((point) => [point, 0])),
        ...tally.reached,
      })
      const rows = points
        .toSorted(([one], [other]) => (one < other ? -1 : 1))
        .map(([point, times]) => [point, times, campaign.expected[point] ?? ""] as const)
      return {
        lines: [...campaign.summary(totals), ...notes],
        tables: rows.length === 0 ? {} : { "coverage points": rows },
        json: {
          runs: tally.runs,
          ...tally.amounts,
          reached: tally.reached,
          ...explanationJson,
          ...campaign.json(totals),
          ...last?.result.json?.(run && (("stored" in run ? run.stored : undefined) ?? run.given)),
        },
      }
    },
  })
}

/** Runs a campaign with these arguments, and returns the exit code. */
export const runScenarios = (campaign: AnyCampaign, args: readonly string[]): Promise<number> =>
  commandOf(campaign)(args).finally(campaign.close)
