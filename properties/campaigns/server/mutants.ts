/**
 * `npm run campaign -- mutants server|service|members|recipes`: runs the simulation with each mutant of a part of `src` until a check
 * fails. `mutants renew` replaces the stored runs that no longer fail.
 */
import { leasesMutants } from "../../worlds/mutants/leases.ts"
import { runMutants, type Searched } from "../../engine/mutants/results.ts"
import { decimal, flag, integer, runCommand, someOf } from "../../engine/options.ts"
import { keep, replayOf, shorten } from "./finding.ts"
import { families, type FamilyName, familyNames, type Kill, readKills } from "./mutant-families.ts"
import { plansFor, violationsIn } from "./mutant-search.ts"
import type { Plan } from "../../worlds/server/plan.ts"
import { type Player, playerOf } from "../../worlds/server/player.ts"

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

type Options = {
  readonly mutant: readonly string[] | undefined
  readonly seed: number
  readonly seconds: number
  readonly runs: number
  readonly record: boolean
  /** True to begin with the stored runs. */
  readonly renews: boolean
}

/** Searches for a run that is wrong only with the mutant. */
const search = async (family: FamilyName, name: string, healthy: Healthy, options: Options): Promise<Searched<Kill>> => {
  const stored = options.renews ? readKills(family)[name] : undefined
  const player = playerOf(name)
  const title = name.padEnd(24)
  const elapsed = (): number => Math.round(player.processorMs() / 100) / 10
  // A server that cannot even start fails every run, and takes no processor time.
  const mayPlay = (run: number): boolean => elapsed() < options.seconds && run <= options.runs && healthy.wrong.size < wrongRunsMax
  try {
    for await (const { plan, outcome, runs } of violationsIn(player, plansFor(families[family], name, options.seed, stored), mayPlay)) {
      if (await isWrongAnyway(healthy, plan)) continue
      if (stored !== undefined && runs === 1) return { result: stored, text: `${title} is found by its stored run`, isExpected: true }
      const seconds = elapsed()
      const shorter = await shorten(player, plan, outcome)
      // The shortened run can have a violation that the mutant does not cause.
      const shortest = (await isWrongAnyway(healthy, shorter.plan)) ? { plan, outcome } : shorter
      const [what = ""] = shortest.outcome.wrong
      const [campaign, replay] = [plan.subject ?? "server", replayOf(shortest.plan)]
      const simulatedSeconds = Math.round(shortest.outcome.simulatedMs / 1000)
      return {
        result: { what, runs, seconds, campaign, replay, simulatedSeconds },
        text: `${title} ${seconds} s, run ${runs}, shortened to ${simulatedSeconds} s (${campaign} --replay ${replay}): ${what}`,
        isExpected: true,
      }
    }
    // A longer search needs the conditions of the stored run.
    return { result: stored, text: `${title} survives ${options.seconds} s`, isExpected: false }
  } finally {
    player.close()
  }
}

const namesIn = (family: FamilyName): readonly string[] => Object.keys(families[family].mutants)

const searchAll = async (some: readonly FamilyName[], options: Options): Promise<number> => {
  const healthy: Healthy = { player: playerOf(undefined), wrong: new Set() }
  let code = 0
  try {
    for (const family of some) {
      const names = namesIn(family).filter(
        (name) => options.mutant?.includes(name) ?? families[family].mutants[name]?.refusedBy === undefined,
      )
      code |= await runMutants(names, (name) => search(family, name, healthy, options), options.record ? families[family].file : undefined)
    }
    return healthy.wrong.size === 0 ? code : 1
  } finally {
    healthy.player.close()
  }
}

/** More names would hide the other options in the help. */
const listedMax = 30

const optionsFor = (names: readonly string[], seconds: number) => ({
  mutant: {
    ...someOf("runs only these mutants", names),
    ...(names.length > listedMax && { help: "runs only these mutants, separated by commas; npm run campaign -- faults lists them" }),
  },
  seconds: decimal("processor time for each mutant, in seconds", 0.1, seconds),
  runs: integer("limit of runs for each mutant (default: no limit)", 1, Number.POSITIVE_INFINITY),
  seed: integer("seed of the campaign", 0, 1),
})

const notes =
  "Exit codes: 0 all mutants are found; 1 a mutant survives, or the server violates a property without a mutant; 2 invalid usage."

/** Runs the command for a family, and returns its exit code. */
export const mutantsCommand = (family: FamilyName, args: readonly string[]): Promise<number> => {
  const command = {
    usage: `npm run campaign -- mutants ${family} [options]\nalias: npm run campaign -- ${family}-mutants`,
    about: `Runs the simulated server with each seeded fault of ${families[family].about} until a check fails.`,
    options: {
      ...optionsFor([...namesIn(family), ...(family === "service" ? Object.keys(leasesMutants) : [])], 60),
      record: flag("stores the results, which npm run campaign -- faults prints"),
    },
    notes,
  }
  return runCommand(args, command, async (options) => {
    let code = await searchAll([family], { ...options, renews: false })
    // Released command lines name mutants that now belong to the campaign `leases`.
    for (const name of options.mutant?.filter((one) => one in leasesMutants) ?? []) {
      const { leasesCampaign } = await import("../leases/main.ts")
      if ((await leasesCampaign(["--mutant", name, "--seed", `${options.seed}`, "--seconds", `${Math.ceil(options.seconds)}`])) !== 1)
        code = 1
    }
    return code
  })
}

/** Runs `mutants renew`, and returns its exit code. */
export const renewCommand = (args: readonly string[]): Promise<number> => {
  const command = {
    usage: "npm run campaign -- mutants renew [options]",
    about:
      "Repeats the stored run of each mutant of complete servers. If it is missing or no longer fails, searches and stores another one.",
    options: optionsFor(familyNames.flatMap(namesIn), 600),
    notes,
  }
  return runCommand(args, command, (options) => searchAll(familyNames, { ...options, record: true, renews: true }))
}
