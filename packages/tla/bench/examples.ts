/** Compares `zoocheck tla` with TLC as whole processes: on public specifications with one worker, and on own ones with several. */
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { median } from "../../../bench/statistics.ts"
import { run } from "./process.ts"
import { findTlc, type Tlc } from "./tlc.ts"
import { examples } from "./example-models.ts"
import { benchModels, largeModels } from "./models.ts"

type Options = { readonly models: readonly string[]; readonly rounds: number; readonly json: boolean }

/** A check that both programs run in the folder `cwd`, with the same `args`. `properties` are options of Java. */
type Check = { readonly name: string; readonly cwd: string; readonly properties: readonly string[]; readonly args: readonly string[] }

/** The medians of one checker. Times are in seconds. `counts` are the numbers of generated and distinct states. */
type Times = { readonly wall: number; readonly processor: number | null; readonly counts: string }

type Row = { readonly model: string; readonly zoocheck: Times; readonly tlc: Times }

const command = fileURLToPath(new URL("../../../bin/zoocheck", import.meta.url))

/** Both checkers print the counts in this form. */
const countsPattern = /([\d,]+) states generated(?: \([^)]*\))?, ([\d,]+) distinct states found/g

const measure = async (program: string, args: readonly string[], cwd: string): Promise<Times> => {
  let output = ""
  const { code, wall, processor, stderr } = await run(program, args, (text) => (output += text), cwd)
  const [, generated, distinct] = [...output.matchAll(countsPattern)].at(-1) ?? []
  if (code !== 0 || generated === undefined || distinct === undefined)
    throw new Error(`${program} ${args.join(" ")} ended with exit code ${code}\n${output.slice(-1000)}${stderr.slice(-1000)}`)
  return { wall, processor, counts: `${generated} generated, ${distinct} distinct` }
}

const measureTlc = async ({ java, jar }: Tlc, { cwd, properties, args }: Check): Promise<Times> => {
  const scratch = mkdtempSync(join(tmpdir(), "zoocheck-bench-"))
  try {
    return await measure(java, ["-XX:+UseParallelGC", ...properties, "-cp", jar, "tlc2.TLC", "-metadir", scratch, ...args], cwd)
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

const medians = (runs: readonly Times[]): Times => {
  const processor = runs.flatMap((each) => each.processor ?? [])
  return {
    wall: median(runs.map(({ wall }) => wall)),
    processor: processor.length === runs.length ? median(processor) : null,
    counts: [...new Set(runs.map(({ counts }) => counts))].join("; "),
  }
}

/** Runs the checkers in turn, so that other work on the machine affects both equally. */
const compare = async (check: Check, tlc: Tlc, rounds: number): Promise<Row> => {
  const { name, cwd, properties, args } = check
  const runs: { readonly zoocheck: Times; readonly tlc: Times }[] = []
  for (let round = 1; round <= rounds; round++) {
    process.stderr.write(`${name}, round ${round} of ${rounds}\n`)
    runs.push({
      zoocheck: await measure(command, ["tla", ...properties, ...args], cwd),
      tlc: await measureTlc(tlc, check),
    })
  }
  return { model: name, zoocheck: medians(runs.map((each) => each.zoocheck)), tlc: medians(runs.map((each) => each.tlc)) }
}

const seconds = (value: number | null): string => (value === null ? "-" : value.toFixed(2))
const ratio = (a: number | null, b: number | null): string => (a === null || b === null ? "-" : (a / b).toFixed(1))

const tableOf = (rows: readonly Row[]): string => {
  const lines = rows.map(({ model, zoocheck, tlc }) => [
    model,
    seconds(zoocheck.wall),
    seconds(tlc.wall),
    ratio(tlc.wall, zoocheck.wall),
    seconds(zoocheck.processor),
    seconds(tlc.processor),
    ratio(tlc.processor, zoocheck.processor),
    zoocheck.counts === tlc.counts ? zoocheck.counts : `${zoocheck.counts}; in TLC ${tlc.counts}`,
  ])
  const header = ["model", "zoocheck s", "TLC s", "ratio", "zoocheck cpu s", "TLC cpu s", "ratio", "states"]
  return [header, header.map(() => "---"), ...lines].map((cells) => `| ${cells.join(" | ")} |\n`).join("")
}

/** Runs the benchmark, and prints a table. Returns the exit code: 0, 1 if the checkers find different states, or 2 if TLC is missing. */
const compareAll = async (checks: readonly Check[], options: Options): Promise<number> => {
  const tlc = findTlc()
  if ("missing" in tlc) {
    process.stderr.write(`${tlc.missing}\n`)
    return 2
  }
  const rows: Row[] = []
  for (const check of checks) rows.push(await compare(check, tlc, options.rounds))
  process.stdout.write(options.json ? `${JSON.stringify(rows)}\n` : tableOf(rows))
  return rows.every(({ zoocheck, tlc: other }) => zoocheck.counts === other.counts) ? 0 : 1
}

/** The benchmark `examples`. `folder` contains the specifications. */
export const benchExamples = (options: Options & { readonly folder: string }): Promise<number> => {
  const checks = examples.flatMap(({ name, folder, module }): readonly Check[] => {
    const cwd = join(options.folder, folder)
    if (!options.models.includes(name)) return []
    if (existsSync(join(cwd, `${name}.cfg`))) return [{ name, cwd, properties: [], args: ["-config", `${name}.cfg`, module] }]
    process.stderr.write(`${name}: not in ${options.folder}\n`)
    return []
  })
  return compareAll(checks, options)
}

/** The benchmark `workers`: each model with one worker, and with this number. */
export const benchWorkers = (options: Options & { readonly workers: number }): Promise<number> => {
  const checks = [...benchModels, ...largeModels]
    .filter(({ name }) => options.models.includes(name))
    .flatMap(({ name, module, config, searchPath }) =>
      [...new Set([1, options.workers])].map((workers) => ({
        name: `${name}, -workers ${workers}`,
        cwd: dirname(module),
        properties: searchPath.length === 0 ? [] : [`-DTLA-Library=${searchPath.join(delimiter)}`],
        args: ["-workers", String(workers), "-checkpoint", "0", "-config", config, module],
      })),
    )
  return compareAll(checks, options)
}
