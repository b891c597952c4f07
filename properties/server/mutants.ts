/**
 * `npm run campaign -- mutants server|service|members|recipes`: runs the simulation with each mutant of a part of
 * `src` until a check fails. `--record` stores the results in properties/mutants.
 * A few mutants need another `--seed` or more `--seconds` than the defaults; their stored runs find them at once.
 */
import { writeFileSync } from "node:fs"
import { readResults } from "../campaign/walk/mutants.ts"
import { decimal, flag, integer, runCommand, someOf } from "../options.ts"
import type { Listing } from "../report/listing.ts"
import type { SourceMutants } from "../mutants/edit.ts"
import { membersMutants } from "../mutants/members.ts"
import { recipesMutants } from "../mutants/recipes.ts"
import { runtimeMutants } from "../mutants/runtime.ts"
import { serviceMutants } from "../mutants/service.ts"
import { runSeedOf } from "../campaign/run-seed.ts"
import { keep, replayOf, shorten } from "./finding.ts"
import type { Plan } from "./plan.ts"
import { type Condition, conditionsIn, conditionsOf, runSecondsOf, type CampaignName } from "./campaigns.ts"
import { type Player, playerOf } from "./player.ts"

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

export type Kills = Readonly<Record<string, Kill | undefined>>

/** The mutants of a part of the code. */
type Family = {
  readonly mutants: SourceMutants
  /** The changed code, for the help text. */
  readonly about: string
  /** The campaigns that search for the mutants, in turn. */
  readonly campaigns: readonly [CampaignName, ...(readonly CampaignName[])]
  /** The conditions of all runs. If undefined, the runs have the usual ones. */
  readonly conditions?: readonly Condition[]
  /** The file with the stored results, if it does not have the name of the family. */
  readonly file?: string
}

/** All families by name. The clients of the campaigns `server` and `service` find different faults of the server process. */
export const families = {
  server: { mutants: runtimeMutants, about: "src/server", campaigns: ["server", "service"], file: "runtime" },
  service: { mutants: serviceMutants, about: "src/store/service", campaigns: ["service"] },
  members: { mutants: membersMutants, about: "the reconfiguration", campaigns: ["members"] },
  recipes: { mutants: recipesMutants, about: "src/client", campaigns: ["server"], conditions: ["recipes"] },
} as const satisfies Readonly<Record<string, Family>>

export type FamilyName = keyof typeof families

/** The names of the mutants that a campaign accepts. */
export const mutantNamesOf = (campaign: CampaignName): readonly string[] => {
  const [runtime, service] = [Object.keys(runtimeMutants), Object.keys(serviceMutants)]
  if (campaign === "members") return Object.keys(membersMutants)
  if (campaign === "service") return [...service, ...runtime]
  return [...runtime, ...service, ...(campaign === "server" ? Object.keys(recipesMutants) : [])]
}

const commandFor = (family: FamilyName) => ({
  usage: `npm run campaign -- mutants ${family} [options]\nalias: npm run campaign -- ${family}-mutants`,
  about: `Runs the simulated server with each seeded fault of ${families[family].about} until a check fails.`,
  options: {
    mutant: someOf("runs only these mutants", Object.keys(families[family].mutants)),
    seconds: decimal("processor time for each mutant, in seconds", 0.1, 60),
    runs: integer("limit of runs for each mutant (default: no limit)", 1, Number.POSITIVE_INFINITY),
    seed: integer("seed of the campaign", 0, 1),
    record: flag("stores the results, which npm run campaign -- faults prints"),
  },
  notes: "Exit codes: 0 all mutants are found; 1 a mutant survives, or the server violates a property without a mutant; 2 invalid usage.",
})

/** The file with the stored results. */
const resultsOf = (family: FamilyName): URL => {
  const { file = family }: Family = families[family]
  return new URL(`../mutants/${file}.json`, import.meta.url)
}

/** Reads the stored results. */
export const readKills = (family: FamilyName): Kills => readResults(resultsOf(family)) as Kills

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
  rows: Object.entries(families[family].mutants).map(([name, { edits, description }]) => {
    const kill = kills[name]
    const found =
      kill === undefined
        ? ["not found"]
        : [`${kindOf(kill.what)}, after ${kill.seconds} s`, `${kill.simulatedSeconds} s, ${kill.campaign} --replay ${kill.replay}`]
    return [name, description, `src/${edits[0]?.file}`, ...found]
  }),
})

const store = (family: FamilyName, kills: Kills): void => writeFileSync(resultsOf(family), `${JSON.stringify(kills, undefined, 2)}\n`)

/** A player without a mutant, and the runs that fail even with this player. */
type Healthy = { readonly player: Player; readonly wrong: Set<string> }

/** True if a run fails even without a mutant. Stores each such run in the corpus once. */
const isWrongAnyway = async ({ player, wrong }: Healthy, plan: Plan): Promise<boolean> => {
  const run = `${plan.subject}:${replayOf(plan)}`
  if (wrong.has(run)) return true
  const outcome = await player.play(plan)
  if (outcome.wrong.length === 0) return false
  wrong.add(run)
  const shortest = await shorten(player, plan, outcome)
  const [what = ""] = shortest.outcome.wrong
  const path = keep({ plan: shortest.plan, mutant: undefined, what })
  process.stdout.write(`run ${replayOf(shortest.plan)} has a violation even without the mutant: ${what}\nkept as ${path}\n`)
  return true
}

/** The search ends after this number of runs that fail even without a mutant. */
const wrongRunsMax = 5

/** Searches for a run that is wrong only with the mutant. */
const killOf = async (
  family: FamilyName,
  name: string,
  healthy: Healthy,
  { seed, seconds, runsMax }: { readonly seed: number; readonly seconds: number; readonly runsMax: number },
): Promise<Kill | undefined> => {
  const { campaigns: all, mutants, conditions: usual }: Family = families[family]
  const campaigns = all.filter((one) => (mutants[name]?.conditions ?? []).every((condition) => conditionsOf(one).includes(condition)))
  const player = playerOf(name)
  const elapsed = (): number => Math.round(player.processorMs() / 100) / 10
  try {
    // A server that cannot even start fails every run, and takes no processor time.
    for (let runs = 1; elapsed() < seconds && runs <= runsMax && healthy.wrong.size < wrongRunsMax; runs += 1) {
      const campaign = campaigns[(runs - 1) % campaigns.length] ?? all[0]
      const own = campaign === "server" ? {} : { subject: campaign }
      const number = Math.ceil(runs / campaigns.length)
      const runSeed = runSeedOf(seed, number)
      // Most mutants need no condition, and such runs are faster.
      const conditions = mutants[name]?.conditions ?? usual ?? (number % 2 === 1 ? [] : conditionsIn(campaign, runSeed))
      const plan: Plan = { seed: runSeed, seconds: runSecondsOf(campaign), leftOut: [], skipsSyncs: false, conditions, ...own }
      const outcome = await player.play(plan)
      if (outcome.wrong.length === 0) continue
      if (await isWrongAnyway(healthy, plan)) continue
      const found = { runs, seconds: elapsed() }
      const shorter = await shorten(player, plan, outcome)
      // The shortened run can have a violation that the mutant does not cause.
      const shortest = (await isWrongAnyway(healthy, shorter.plan)) ? { plan, outcome } : shorter
      return {
        what: shortest.outcome.wrong[0] ?? "",
        ...found,
        campaign,
        replay: replayOf(shortest.plan),
        simulatedSeconds: Math.round(shortest.outcome.simulatedMs / 1000),
      }
    }
    return undefined
  } finally {
    player.close()
  }
}

/** Runs the command, and returns its exit code. */
export const mutantsCommand = (family: FamilyName, args: readonly string[]): Promise<number> =>
  runCommand(args, commandFor(family), async (options) => {
    const all = Object.keys(families[family].mutants)
    const kills: Record<string, Kill | undefined> = { ...readKills(family) }
    let survivors = 0
    const healthy: Healthy = { player: playerOf(undefined), wrong: new Set() }
    try {
      for (const name of options.mutant ?? all) {
        const kill = await killOf(family, name, healthy, { ...options, runsMax: options.runs })
        if (kill === undefined) {
          survivors += 1
          delete kills[name]
        } else kills[name] = kill
        const found =
          kill &&
          `${kill.seconds} s, run ${kill.runs}, shortened to ${kill.simulatedSeconds} s (${kill.campaign} --replay ${kill.replay}): ${kill.what}`
        process.stdout.write(`${name.padEnd(24)} ${found ?? `survives ${options.seconds} s`}\n`)
        if (options.record) store(family, kills)
      }
      return survivors === 0 && healthy.wrong.size === 0 ? 0 : 1
    } finally {
      healthy.player.close()
    }
  })
