/**
 * `npm run mutants -- generated`: measures the properties of fast-check with mutants that Stryker generates from the protocol or the service.
 * There is no target rate, because a check that merely duplicated the code would raise it.
 */
import { readdirSync, readFileSync } from "node:fs"
import { Worker } from "node:worker_threads"
import { Instrumenter } from "@stryker-mutator/instrumenter"
import { parseSync } from "rolldown/utils"
import { Random } from "../../../src/base/random.ts"
import { resourceLimits } from "../../engine/threads.ts"
import {
  integer,
  jsonFlag,
  known,
  listIn,
  oneOf,
  randomSeed,
  runCommand,
  say,
  seedOption,
  text as textOption,
  UsageError,
} from "../../engine/options.ts"
import { countByKind } from "./check-kinds.ts"
import { type Edit, edited } from "../../engine/mutants/loader.ts"
import { processCpuMs } from "../../engine/processor-time.ts"

/** A changed passage of a source file. `start` and `end` are offsets, and `file` is relative to the project. */
export type Mutant = {
  readonly file: string
  readonly line: number
  readonly start: number
  readonly end: number
  readonly replacement: string
}

/** The change of the source. */
const editOf = ({ file, start, end, replacement }: Mutant): Edit => {
  const source = sourceOf(file)
  // A statement that begins with a parenthesis would continue the one before it.
  const isStatement = /[\w)\]}"`]\s*\n\s*$/.test(source.slice(0, start).replaceAll(/^\s*\/\/.*$/gm, "")) && replacement.startsWith("(")
  const edit = { file: file.replace(/^src\//, ""), from: source.slice(start, end), at: start, to: replacement }
  const statement = { ...edit, to: `;${replacement}` }
  return isStatement && parses(statement, source) ? statement : edit
}

const parses = (edit: Edit, source: string): boolean => parseSync(edit.file, edited(edit, source)).errors.length === 0

/** The arguments of a thread. */
export type Trial = { readonly edits: readonly Edit[]; readonly seed: number }

/** The messages of a thread: the end of a run, and the name of a violated property. */
export type Message = { readonly violated?: string }

const project = new URL("../../../", import.meta.url)

/** The code from which mutants are drawn, with the campaign and the thread that search for them. */
const parts = {
  protocol: { folder: "src/protocol", campaign: "invariants", thread: "generated-thread.ts" },
  service: { folder: "src/service", campaign: "leases", thread: "generated-leases.ts" },
}

type Part = keyof typeof parts

const sourceOf = (file: string): string => readFileSync(new URL(file, project), "utf8")

/** Stryker's names for the changes of conditions and operators. The others change texts, literals, calls and whole blocks. */
const kinds: ReadonlySet<string> = new Set([
  "ConditionalExpression",
  "EqualityOperator",
  "LogicalOperator",
  "BooleanLiteral",
  "ArithmeticOperator",
  "AssignmentOperator",
  "UnaryOperator",
  "UpdateOperator",
])

/** Stryker's logger, which has a function for each level. */
const silent = new Proxy({}, { get: () => () => false }) as ConstructorParameters<typeof Instrumenter>[0]

/** All such mutants of these files. */
export const mutantsOf = async (files: readonly string[]): Promise<readonly Mutant[]> => {
  const sources = new Map(files.map((name) => [name, sourceOf(name)]))
  const { mutants } = await new Instrumenter(silent).instrument(
    [...sources].map(([name, content]) => ({ name, content, mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [] },
  )
  return mutants
    .filter(({ mutatorName }) => kinds.has(mutatorName))
    .map(({ fileName: file, location, replacement }) => {
      const lines = sources.get(file)!.split("\n")
      const offsetOf = ({ line, column }: typeof location.start): number =>
        lines.slice(0, line).reduce((sum, { length }) => sum + length + 1, column)
      const isCase = /^(?:case\b|default:)/.test(replacement)
      return {
        file,
        line: location.start.line + 1,
        start: offsetOf(location.start),
        end: offsetOf(location.end),
        replacement: isCase ? replacement : `(${replacement})`,
      }
    })
    .toSorted((one, other) => one.file.localeCompare(other.file, "en") || one.start - other.start)
}

const sampleOf = (all: readonly Mutant[], seed: number, count: number): readonly Mutant[] => {
  const [random, rest] = [new Random(seed), [...all]]
  return Array.from({ length: Math.min(count, all.length) }, () => rest.splice(random.between(0, rest.length - 1), 1)[0]!)
}

/** The CPU time of one run after which the mutant counts as an endless loop. */
const hangSeconds = 10

const processorSeconds = (): number => processCpuMs() / 1000

/** `found` is the violated property, or the way in which the code has ended the search; undefined if the mutant survives. */
export type Result = { readonly found: string | undefined; readonly seconds: number }

/** Runs the properties with a mutant, or with the unchanged code. The time is that of the whole process, including compilation and garbage collection. */
export const tryMutant = async (mutant: Mutant | undefined, seed: number, seconds: number, part: Part = "protocol"): Promise<Result> => {
  const begun = processorSeconds()
  const worker = new Worker(new URL(parts[part].thread, import.meta.url), {
    workerData: { edits: mutant === undefined ? [] : [editOf(mutant)], seed } satisfies Trial,
    resourceLimits,
  })
  let [lastRun, timer] = [begun, undefined as NodeJS.Timeout | undefined]
  const found = await new Promise<string | undefined>((resolve, reject) => {
    worker.on("message", ({ violated }: Message) => (violated === undefined ? (lastRun = processorSeconds()) : resolve(violated)))
    worker.on("error", (error: Error) =>
      error.name === "SyntaxError" ? reject(error) : resolve(`${error.name}: ${error.message.split("\n")[0]}`),
    )
    timer = setInterval(() => {
      if (lastRun > begun && processorSeconds() - lastRun > hangSeconds) resolve("a run does not end")
      else if (processorSeconds() - begun > seconds) resolve(undefined)
    }, 100)
  })
  const used = processorSeconds() - begun
  clearInterval(timer)
  await worker.terminate()
  return { found, seconds: Math.round(10 * used) / 10 }
}

const brief = (code: string): string => {
  const line = code.replaceAll(/\s+/g, " ")
  return line.length > 90 ? `${line.slice(0, 89)}…` : line
}

const mutantText = ({ file, line, start, end, replacement }: Mutant): string =>
  `${file}:${line}  ${brief(sourceOf(file).slice(start, end))}  ⇒  ${brief(replacement.replace(/^\((.*)\)$/s, "$1"))}`

const command = {
  usage: "npm run mutants -- generated [options]",
  about: `Draws mutants from all changes of conditions and operators in src/protocol. The properties of npm run campaign -- invariants then search for
each of them, without the property of the storage and without any unit test. Prints the share that they find, and the survivors.
With --part service, the mutants are from src/service, and npm run campaign -- leases searches for them.`,
  options: {
    seed: seedOption,
    part: oneOf("the mutated code", Object.keys(parts) as Part[], "protocol"),
    files: textOption("NAMES", "draws only from these files or subfolders of the part, separated by commas"),
    count: integer("number of mutants", 1, 100),
    seconds: integer("limit of the CPU time for each mutant", 1, 30),
    only: integer("tries only the mutant with this number", 1, undefined),
    from: integer("begins with the mutant with this number", 1, 1),
    json: jsonFlag,
  },
  notes: "Exit codes: 0 measured; 1 the unchanged code violates a property; 2 invalid usage.",
}

export const generatedCommand = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ seed = randomSeed(), part, files, count, seconds, only, from, json }) => {
    const { folder, campaign } = parts[part]
    const present = readdirSync(new URL(folder, project), { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".ts"))
      .map((name) => name.replaceAll("\\", "/"))
    const filesOf = (name: string): readonly string[] => {
      const inside = present.filter((file) => file.startsWith(`${name}/`))
      return inside.length > 0 ? inside : [known("--files", name, present)]
    }
    // Only full servers run src/protocol/flow, so the campaign could find none of its mutants.
    const names = files === undefined ? present.filter((name) => !name.startsWith("flow/")) : listIn([files]).flatMap(filesOf)
    const all = await mutantsOf(names.map((name) => `${folder}/${name}`))
    const numbered = sampleOf(all, seed, count).map((mutant, at) => ({ number: at + 1, mutant }))
    const chosen = numbered.filter(({ number }) => (only === undefined ? number >= from : number === only))
    if (chosen.length === 0) throw new UsageError(`--from and --only must be at most --count, which is ${count}`)
    if (!json) say(`${chosen.length} of ${all.length} mutants, seed ${seed}, at most ${seconds} s of CPU time for each`)
    // A violation of the unchanged code would count for each mutant. It gets more time, because mutants can make runs shorter.
    const control = await tryMutant(undefined, seed, 1.5 * seconds, part)
    if (control.found !== undefined) {
      console.error(`the unchanged code fails with this seed: ${control.found}; npm run campaign -- ${campaign} shows such violations`)
      return 1
    }
    const results = []
    const skipped: number[] = []
    for (const { number, mutant } of chosen) {
      if (!parses(editOf(mutant), sourceOf(mutant.file))) {
        skipped.push(number)
        if (!json) say(`${String(number).padStart(4)} skipped, because it does not parse: ${mutantText(mutant)}`)
        continue
      }
      const result = { number, text: mutantText(mutant), ...(await tryMutant(mutant, seed, seconds, part)) }
      results.push(result)
      if (!json)
        say(`${String(number).padStart(4)} ${result.seconds.toFixed(1).padStart(5)} s  ${result.found ?? "SURVIVES"}  ${result.text}`)
    }
    const survivors = results.filter(({ found }) => found === undefined)
    const found = results.length - survivors.length
    const foundBy = part === "protocol" ? countByKind(results.flatMap((result) => result.found ?? [])) : undefined
    if (json) say(JSON.stringify({ seed, seconds, all: all.length, found, foundBy, results, skipped }, undefined, 2))
    else {
      if (survivors.length > 0)
        say(["", "survivors:", ...survivors.map(({ number, text }) => `${String(number).padStart(4)}  ${text}`)].join("\n"))
      say(`\nthe properties find ${found} of ${results.length} mutants (seed ${seed})`)
      for (const [kind, number] of Object.entries(foundBy ?? {})) say(`${String(number).padStart(4)}  ${kind}`)
    }
    return 0
  })
