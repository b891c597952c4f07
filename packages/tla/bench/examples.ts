/** The benchmark `examples`: compares `zoocheck tla` with TLC on public specifications, as whole processes with one worker each. */
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { median } from "../../../bench/statistics.ts"
import { run } from "./process.ts"
import { findTlc, type Tlc } from "./tlc.ts"
import { examples, type Example } from "./example-models.ts"

export type ExamplesOptions = {
  /** The folder with the specifications. */
  readonly folder: string
  readonly models: readonly string[]
  readonly rounds: number
  readonly json: boolean
}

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

const measureTlc = async ({ java, jar }: Tlc, { name, module }: Example, cwd: string): Promise<Times> => {
  const scratch = mkdtempSync(join(tmpdir(), "zoocheck-bench-"))
  const options = ["-workers", "1", "-metadir", scratch, "-config", `${name}.cfg`]
  try {
    return await measure(java, ["-XX:+UseParallelGC", "-cp", jar, "tlc2.TLC", ...options, module], cwd)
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
const compare = async (example: Example, tlc: Tlc, { folder, rounds }: ExamplesOptions): Promise<Row> => {
  const cwd = join(folder, example.folder)
  const runs: { readonly zoocheck: Times; readonly tlc: Times }[] = []
  for (let round = 1; round <= rounds; round++) {
    process.stderr.write(`${example.name}, round ${round} of ${rounds}\n`)
    runs.push({
      zoocheck: await measure(command, ["tla", "-config", `${example.name}.cfg`, example.module], cwd),
      tlc: await measureTlc(tlc, example, cwd),
    })
  }
  return { model: example.name, zoocheck: medians(runs.map((each) => each.zoocheck)), tlc: medians(runs.map((each) => each.tlc)) }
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
export const benchExamples = async (options: ExamplesOptions): Promise<number> => {
  const tlc = findTlc()
  if ("missing" in tlc) {
    process.stderr.write(`${tlc.missing}\n`)
    return 2
  }
  const rows: Row[] = []
  for (const example of examples) {
    if (!options.models.includes(example.name)) continue
    if (existsSync(join(options.folder, example.folder, `${example.name}.cfg`))) rows.push(await compare(example, tlc, options))
    else process.stderr.write(`${example.name}: not in ${options.folder}\n`)
  }
  process.stdout.write(options.json ? `${JSON.stringify(rows)}\n` : tableOf(rows))
  return rows.every(({ zoocheck, tlc: other }) => zoocheck.counts === other.counts) ? 0 : 1
}
