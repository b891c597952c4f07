/** `npm run explore -- drift`: finds the first step in which code and specification differ. */
import { mutantNames } from "../../../worlds/elections/mutants/election.ts"
import { serverMutantNames } from "../../../worlds/machine/mutants/server.ts"
import { zabMutantNames } from "../../../worlds/zab/mutants/zab.ts"
import {
  exclude,
  flag,
  helpOf,
  htmlFlag,
  integer,
  jsonFlag,
  known,
  listIn,
  readWords,
  runWithHelp,
  say,
  text,
  UsageError,
} from "../../../engine/options.ts"
import { boundNames as zabBounds } from "../../../worlds/zab/explorer/bounds.ts"
import { count } from "../../../engine/report/table.ts"
import { outputOf } from "../output.ts"
import { compare, type Comparison, type Sides } from "./compare.ts"
import { electionBounds, electionSides } from "./elections.ts"
import { machineModels, machineSides } from "./machine.ts"
import { driftText } from "./text.ts"
import { zabSides } from "./zab.ts"
import { styleOf } from "../../../../src/cli/report/layout.ts"

/** A part of the code. `usual` are small bounds with different kinds of steps. */
const partOf = <B extends string, M extends string, World>(
  sidesOf: (bound: B, mutant?: M) => Promise<Sides<World>>,
  bounds: readonly B[],
  mutants: readonly M[],
  usual: readonly NoInfer<B>[],
) => ({
  usual,
  /** @throws UsageError for an unknown name, before any search begins */
  prepare: (bound: string, mutant: string | undefined): ((maxStates: number) => Promise<Comparison>) => {
    const names = [known("--bound", bound, bounds), mutant === undefined ? undefined : known("--mutant", mutant, mutants)] as const
    return async (maxStates) => compare(await sidesOf(...names), maxStates)
  },
})

const parts = {
  zab: partOf(zabSides, zabBounds, zabMutantNames, [
    "sync-observer",
    "sync-five-commit",
    "sync-any-leader",
    "sync-snap",
    "sync-ahead",
    "sync-power",
  ]),
  elections: partOf(electionSides, electionBounds, mutantNames, ["weighted", "send-queues"]),
  machine: partOf(
    machineSides,
    machineModels.filter((model) => model !== "servers-promised"),
    serverMutantNames,
    ["peer-crash", "servers-crash", "servers-power", "servers-read-only"],
  ),
}

const partNames = Object.keys(parts) as readonly (keyof typeof parts)[]

const options = {
  bound: text("NAMES", "the bounds of one part, separated by commas, instead of its usual ones"),
  mutant: text("NAME", "injects a bug into the code of one part; npm run campaign -- faults lists them"),
  "max-states": integer("limit of distinct states for each bound", 1, 300_000),
  verbose: flag("prints all steps before a difference"),
  json: { ...jsonFlag, help: "prints one JSON object for each bound instead of text" },
  html: htmlFlag,
}

const help = helpOf({
  usage: `npm run explore -- drift [${partNames.join("|")}] [options]`,
  about: `Compares every step of the code with the specification, within small bounds. Prints the shortest run to a step that differs, and
both results. The usual bounds are:

${partNames.map((name) => `  ${name.padEnd(11)}${parts[name].usual.join(", ")}`).join("\n")}`,
  options,
  notes: "Exit codes: 0 the state graphs are equal; 1 a step differs; 2 undecided, or invalid usage.",
})

const run = async (args: readonly string[]): Promise<number> => {
  const { values, words } = readWords(args, options)
  const { mutant, json, html } = values
  exclude(values, "json", "html")
  const { print, end } = outputOf(["drift", ...args], { json: false, html })
  if ((values.bound ?? mutant) !== undefined && words.length !== 1)
    throw new UsageError(`--bound and --mutant need the name of one part: ${partNames.join(", ")}`)
  const searches = (words.length === 0 ? partNames : words.map((word) => known("part", word, partNames))).flatMap((part) =>
    (values.bound === undefined ? parts[part].usual : listIn([values.bound])).map((bound) => ({
      part,
      bound,
      search: parts[part].prepare(bound, mutant),
    })),
  )
  for (const { part, bound, search } of searches) {
    const { states, steps, drift, isDecided } = await search(values["max-states"])
    const verdict = drift !== undefined ? "different" : isDecided ? "equal" : "undecided"
    const again = `npm run explore -- drift ${part} --bound ${bound}${mutant === undefined ? "" : ` --mutant ${mutant}`}`
    const texts = {
      equal: `equal in ${count(states)} states and ${count(steps)} steps`,
      different: `code and specification differ\n\n${driftText(drift, { command: again, mutant }, styleOf(values))}`,
      undecided: `undecided: there are more than ${count(states)} states (--max-states)`,
    }
    if (json) say(JSON.stringify({ part, bound, verdict, states, steps, drift: drift ?? null }))
    else print(`${part} ${bound}: ${texts[verdict]}`, drift && { violated: "Next" })
    if (verdict !== "equal") return end(verdict === "different" ? "violated" : "undecided")
  }
  if (!json) print("Code and specification take the same steps in these bounds.")
  return end("holds")
}

/** Runs the command, and returns its exit code. */
export const driftCommand = (args: readonly string[]): Promise<number> => runWithHelp(args, help, () => run(args))
