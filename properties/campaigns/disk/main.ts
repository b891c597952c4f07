/** `npm run campaign -- disk`: crashes the database of a server at every change of its disk, damages its files, and checks its recovery. */
import type { CampaignResult } from "../../engine/campaign.ts"
import type { Threads } from "../../engine/threads.ts"
import type { SourceMutant, SourceMutants } from "../../worlds/mutants/edit.ts"
import { readResults, runMutants, type Searched } from "../../engine/mutants/results.ts"
import { runtimeMutants } from "../../worlds/mutants/runtime.ts"
import { storageMutants } from "../../worlds/mutants/storage.ts"
import { issuesText } from "../../engine/report/listing.ts"
import type { Listing } from "../../engine/report/listing.ts"
import { exclude, flag, integer, jsonFlag, mutantOption, randomSeed, runCommand, say } from "../../engine/options.ts"
import { count } from "../../engine/report/table.ts"
import { simulationThreads } from "../../worlds/server/loading/threads.ts"
import type { Failure, Tried } from "../../worlds/disk/crashes.ts"
import { type Damaged, damages, type Tests } from "../../worlds/disk/damage.ts"
import { type Operation, operationText, randomScript, type ScriptName, scripts } from "../../worlds/disk/script.ts"

export const scriptNames = Object.keys(scripts) as readonly ScriptName[]

/** Distance in bytes between the bits that are flipped, one at a time, after fixed and after random sequences. */
const strideUsual = 3
const strideRandom = 13

/** Starts threads that test the server, or a mutant of it. */
export const testers = (threads: number, mutant?: string): Threads<Tests> =>
  simulationThreads(new URL("../../worlds/disk/damage.ts", import.meta.url), threads, mutant)

/**
 * The mutants that this campaign tests: those of the storage, and those of the server process that concern files, unless only a hang or
 * an operator shows them. Its sequences are too short to start the flush thread, and its disks have no size.
 */
const diskMutants: SourceMutants = {
  ...storageMutants,
  ...Object.fromEntries(
    Object.entries(runtimeMutants).filter(
      ([name, { edits, conditions }]) =>
        name !== "PartialFlush" &&
        name !== "PrecautionFillsDisk" &&
        !conditions?.some((one) => one === "hangs" || one === "administration") &&
        edits.every(({ file }) => file.startsWith("server/disk/")),
    ),
  ),
}

export const diskMutantNames: readonly string[] = Object.keys(diskMutants)

/** One name for each mutant. `FoldersUnsynced` is another name of `NoDirectorySync`. */
export const distinctMutantNames: readonly string[] = diskMutantNames.filter((name) => name !== "FoldersUnsynced")

/** The mutant with this name. @throws RangeError if there is none */
export const diskMutantNamed = (name: string): SourceMutant => {
  const mutant = diskMutants[name]
  if (mutant === undefined) throw new RangeError(`there is no mutant ${name}`)
  return mutant
}

/** The kinds of tests for a sequence of operations, the fastest first. */
const kinds = ["one crash", "damage", "two crashes"] as const
type Kind = (typeof kinds)[number]

/** A test of one sequence: a fixed one, or a random one from the seed. */
export type Test = { readonly kind: Kind; readonly script: ScriptName | "random"; readonly seed: number }

type Kill = Test & Failure

const operationsOf = ({ script, seed }: Test): readonly Operation[] => (script === "random" ? randomScript(seed) : scripts[script])

export const run = (threads: Threads<Tests>, test: Test): Promise<Tried | Damaged> => {
  const { kind, script, seed } = test
  const operations = operationsOf(test)
  return kind === "damage"
    ? threads.call("damage", { script: operations, seed, stride: script === "random" ? strideRandom : strideUsual })
    : threads.call("crashes", { script: operations, crashes: kind === "one crash" ? 1 : 2, seed })
}

/** The violation in the result of a test. */
const killIn = (test: Test, { failure }: Tried | Damaged): Kill | undefined => failure && { ...test, ...failure }

const titleOf = ({ script, kind }: Test): string => `${script === "random" ? "a random sequence" : script}, ${kind}`

/** The command that repeats a violation. The fixed sequences and the first random ones always run, and every seed has its own. */
const repeatCommandOf = ({ seed }: Test): string => `npm run campaign -- disk --seed ${seed} --seconds 1`

const killText = (kill: Kill): readonly string[] => [
  `VIOLATED: ${kill.property} in ${titleOf(kill)}, seed ${kill.seed}`,
  `  repeat with: ${repeatCommandOf(kill)}`,
  `  operations: ${operationsOf(kill).map(operationText).join(", ")}`,
  ...[...kill.causes, kill.what].map((line) => `  ${line}`),
]

/** All tests of the fixed sequences with a seed. */
const fixedTests = (seed: number): readonly Test[] => kinds.flatMap((kind) => scriptNames.map((script): Test => ({ kind, script, seed })))

/** The number of seeds with which a mutant is tested. The order in which log and snapshot are written depends on the seed. */
const seedsMax = 8

const testsFor = (name: string, seed: number): readonly Test[] => {
  const { kind: wanted = "one crash" } = diskMutantNamed(name)
  const seeds = Array.from({ length: seedsMax }, (_, index) => seed + index)
  return seeds.flatMap((one) => fixedTests(one).filter(({ kind }) => kind === wanted))
}

/** The first of these tests in which a mutant violates a property. Undefined if there is none. */
export const killOf = async (name: string, tests: readonly Test[]): Promise<Kill | undefined> => {
  const threads = testers(1, name)
  try {
    for (const test of tests) {
      const kill = killIn(test, await run(threads, test))
      if (kill !== undefined) return kill
    }
    return undefined
  } finally {
    await threads.close()
  }
}

/** The mutants with the first case that finds each of them. Apache ZooKeeper 3.8.0 has some of these faults, although no issue reports them. */
export const diskMutantTable = (kills: Readonly<Record<string, Kill>>): Listing => ({
  about: "The storage, with the campaign disk",
  titles: ["reported as", "violated property"],
  rows: distinctMutantNames.map((name) => {
    const { issues = [], isInApache, description } = diskMutantNamed(name)
    const { property, kind, script } = kills[name] ?? {}
    const known = isInApache ? "a fault of version 3.8.0 without an issue" : issuesText(issues)
    return [name, description, known, property === undefined ? "not found" : `${property}, in the sequence ${script} with ${kind}`]
  }),
})

const command = {
  usage: "npm run campaign -- disk [options]",
  about: `Runs the database of a server on simulated disks. First, in fixed sequences of operations, the server crashes once or twice at every
possible point, its files are damaged, and its disk reports errors. Random sequences follow until the time is over.`,
  options: {
    seconds: integer("time limit; the fixed sequences and 8 random ones always run", 1, 30),
    seed: integer("seed of the random choices (default: random, and printed; 1 with --mutant or --record)", 0, undefined),
    threads: integer("number of threads", 1, 2),
    mutant: mutantOption("runs a server with a seeded fault, and shows the first case that finds it", diskMutantNames),
    json: jsonFlag,
    record: flag("tests the mutant of --mutant, or all mutants, and stores the results, which npm run campaign -- faults prints"),
  },
  notes: "Exit codes: 0 no property is violated, or with --record every mutant is found; 1 otherwise; 2 invalid usage.",
}

/** The stored results. */
const killsFile = "storage.json"

/** The stored results: the first case that finds each mutant. */
export const storedKills = (): Readonly<Record<string, Kill>> => readResults<Kill>(killsFile) as Record<string, Kill>

const resultText = (test: Test, result: Tried | Damaged): string => {
  if ("points" in result) return `${titleOf(test)}: ${count(result.points)} crash points, ${count(result.images)} disk images`
  const numbers = damages.map((kind) => {
    const { all, refused, unseen } = result.tried[kind]
    return `${kind} ${all} (${refused} refused${unseen === 0 ? "" : `, ${unseen} undetectable`})`
  })
  return `${titleOf(test)}: ${numbers.join(", ")}`
}

/** Random sequences whose seed is a multiple of this number have two crashes. All others have one. */
const twoCrashesEvery = 8

/** Number of random sequences that always run, even if the fixed ones have taken all the time. One of them has two crashes. */
const randomMin = twoCrashesEvery

/** The tests of the fixed sequences, and then of random ones with ascending seeds, until the time is over. */
function* testsFrom(first: number, untilMs: number): Generator<Test, void, undefined> {
  yield* fixedTests(first)
  for (let seed = first; seed < first + randomMin || performance.now() < untilMs; seed += 1) {
    yield { kind: seed % twoCrashesEvery === 0 ? "two crashes" : "one crash", script: "random", seed }
    yield { kind: "damage", script: "random", seed }
  }
}

const campaign = async (seconds: number, seed: number, threadCount: number, json: boolean): Promise<number> => {
  const tests = testsFrom(seed, performance.now() + seconds * 1000)
  const tell = json ? (): void => undefined : say
  tell(`disk, seed ${seed}, ${seconds} s, ${threadCount} threads`)
  const threads = testers(threadCount)
  const random = { runs: 0, images: 0 }
  let violation: Kill | undefined
  const search = async (): Promise<void> => {
    // All searches share the tests. The first one that ends its loop also ends those of the others.
    for (const test of tests) {
      const result = await run(threads, test)
      violation ??= killIn(test, result)
      if (violation !== undefined) break
      if (test.script !== "random") tell(resultText(test, result))
      else if ("images" in result) random.images += result.images
      else random.runs += 1
    }
  }
  await Promise.all(Array.from({ length: threadCount }, search)).finally(threads.close)
  const summary = `${count(random.runs)} random sequences from seed ${seed}, ${count(random.images)} disk images`
  if (json) {
    const violations = violation === undefined ? [] : [{ ...violation, again: repeatCommandOf(violation) }]
    const processorSeconds = threads.processorMs() / 1000
    say(JSON.stringify({ campaign: "disk", seed, summary, processorSeconds, violations } satisfies CampaignResult, undefined, 2))
  }
  for (const line of violation === undefined ? [summary] : killText(violation)) tell(line)
  tell(`${violation === undefined ? "no" : "a"} property is violated (seed ${seed})`)
  return violation === undefined ? 0 : 1
}

const findMutant = async (name: string, seed: number): Promise<Searched<Kill>> => {
  const result = await killOf(name, testsFor(name, seed))
  const lines = result === undefined ? [`survives (seed ${seed})`] : [diskMutantNamed(name).description, ...killText(result)]
  return { result, text: `${name}: ${lines.join("\n")}`, isExpected: result !== undefined }
}

export const disk = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async (values) => {
    exclude(values, "json", "mutant")
    exclude(values, "json", "record")
    const { seconds, seed, threads, mutant, record, json } = values
    if (!record && mutant === undefined) return campaign(seconds, seed ?? randomSeed(), threads, json)
    const names = mutant === undefined ? distinctMutantNames : [mutant]
    const code = await runMutants(names, (name) => findMutant(name, seed ?? 1), record ? killsFile : undefined)
    // Without --record, a found mutant is a violation as in any campaign.
    return record ? code : 1 - code
  })
