/** The entry point of `npm run bench`: parses the command line and runs a benchmark. */
import { resolve } from "node:path"
import {
  exclude,
  flag,
  integer,
  jsonFlag,
  known,
  type Options,
  optionLines,
  randomSeed,
  readOptions,
  readWords,
  runWithHelp,
  someOf,
  text,
  UsageError,
  type Values,
} from "../properties/engine/options.ts"
import { benchCapacity, capacityRows, capacityRowsText } from "./capacity/bench.ts"
import { benchClientPort } from "./client-port/bench.ts"
import { benchExamples, benchWorkers } from "../packages/tla/bench/examples.ts"
import { examples } from "../packages/tla/bench/example-models.ts"
import { benchFailover, benchSchedules, failoverServers } from "./failover/bench.ts"
import { rowNames, rowsText } from "./failover/rows.ts"
import { benchRelease, releaseParts } from "./release/bench.ts"
import { versions } from "./release/released.ts"
import { benchService } from "./service/bench.ts"
import { limitsText } from "./service/limits.ts"
import { serviceParts, standardParts } from "./service/rows.ts"
import { benchStorage } from "./storage/bench.ts"
import { measureMutants } from "./tla-mutants.ts"
import { benchTla, parts } from "../packages/tla/bench/bench.ts"
import { benchModels, largeModels } from "../packages/tla/bench/models.ts"
import { withFormerNames } from "../properties/engine/former-names.ts"
import { benchCampaigns } from "./zab/campaign.ts"

const modelNames = benchModels.map((model) => model.name)
const exampleNames = examples.map((example) => example.name)

const roundsOf = (help: string, usual: number) => integer(help, 1, usual)

/** Measurements, of which the median is printed. */
const rounds = roundsOf("measurements, of which the median is printed", 3)

const mib = (help: string, usual: number) => integer(`${help} in MiB`, 1, usual)

const write = flag("replaces the measured figures and their charts in docs/performance.md")

const noTable = "has no effect, because the manual has no table of this benchmark"

type Benchmark = {
  readonly about: string
  /** The word after the name. */
  readonly word?: string
  readonly options: Options
  readonly run: (args: readonly string[]) => number | Promise<number>
}

/** A benchmark. All benchmarks also have the option `--json`. */
const benchmark = <Of extends Options>(
  about: string,
  options: Of,
  run: (values: Values<Of & { readonly json: typeof jsonFlag }>) => number | Promise<number>,
): Benchmark => {
  const all = { ...options, json: jsonFlag }
  return { about, options: all, run: (args) => run(readOptions(args, all)) }
}

const exampleOptions = {
  model: someOf("public specifications", exampleNames, "all"),
  rounds: roundsOf("alternating runs of both checkers, of which the median is printed", 3),
  json: jsonFlag,
}

const benchmarks: Readonly<Record<string, Benchmark>> = {
  tla: benchmark(
    "comparison of the embedded TLA+ engine with TLC",
    {
      model: someOf("models", modelNames, "all"),
      part: someOf("parts", parts, "all"),
      rounds: roundsOf("rounds of the comparison with TLC", 3),
      seed: integer("seed of the random walks", 1, 20_240_601),
    },
    ({ model = modelNames, part = parts, ...values }) => benchTla({ ...values, models: model, parts: part, measureMutants }),
  ),
  workers: benchmark(
    "comparison of `zoocheck tla` with TLC, with one worker and with several",
    {
      model: someOf("models", [...modelNames, ...largeModels.map(({ name }) => name)], "all but the large ones"),
      workers: integer("workers of both checkers", 1, 2),
      rounds,
    },
    ({ model = modelNames, ...values }) => benchWorkers({ ...values, models: model }),
  ),
  examples: {
    about: "comparison of `zoocheck tla` with TLC on public specifications; FOLDER contains those of tlaplus/Examples",
    word: "FOLDER",
    options: exampleOptions,
    run: (args) => {
      const { values, words } = readWords(args, exampleOptions)
      const [folder, ...others] = words
      if (folder === undefined || others.length > 0) throw new UsageError("the benchmark examples needs the folder of the specifications")
      return benchExamples({ folder: resolve(folder), models: values.model ?? exampleNames, rounds: values.rounds, json: values.json })
    },
  },
  storage: benchmark("replay of a log, and load of a snapshot", { mib: mib("size of the log", 256), rounds }, benchStorage),
  campaigns: benchmark(
    "simulated failovers of Zab per hour and thread",
    { runs: integer("runs of each campaign", 1, 1500) },
    benchCampaigns,
  ),
  release: benchmark(
    "comparison of the server and the campaigns with the last two releases",
    {
      release: someOf("releases", versions, "all"),
      part: withFormerNames(someOf("parts", releaseParts, "all")),
      rounds: roundsOf("starts of both versions, which then take short turns", 5),
      requests: integer("requests of each kind in the warm-up, and five times those of a turn", 1, 30_000),
      write: flag(noTable),
    },
    ({ release = versions, part = releaseParts, ...values }) => {
      if (values.write) process.stderr.write(`--write ${noTable}\n`)
      return benchRelease({ ...values, versions: release, parts: part })
    },
  ),
  "client-port": benchmark("small requests on the client port, without the service", { rounds }, benchClientPort),
  service: benchmark(
    `comparison of zoocheck with Apache ZooKeeper. Some parts have large loads, and stop at their time limit:\n${limitsText()}`,
    {
      part: withFormerNames(someOf("parts", serviceParts, standardParts.join(","))),
      rounds: roundsOf("alternating measurements of both servers", 3),
      requests: integer("requests of each kind in each measurement, but 4 N with reads", 1, 50_000),
      percent: integer("size of the large loads in percent", 1, 100, 100),
      profile: flag("also names the functions that ran during pauses of the event loop; makes the servers slower"),
      write,
    },
    ({ part = standardParts, ...values }) => {
      if (values.write && values.percent < 100) throw new UsageError("--write needs complete loads; remove --percent")
      return benchService({ ...values, parts: part })
    },
  ),
  failover: benchmark(
    `pauses and errors of clients when a server or the network fails, with zoocheck and Apache ZooKeeper. The rows are:\n${rowsText()}`,
    {
      row: someOf("rows", rowNames, "all"),
      server: someOf("servers", failoverServers, "both"),
      seed: integer("instead of rows, draws a schedule of disturbances, and names each count in which zoocheck is worse", 0, undefined),
      seeds: integer("number of such schedules, with consecutive seeds from --seed or from a random one", 1, undefined, 10_000),
      rounds: roundsOf("runs of each row, of which the range is printed, or of each schedule", 1),
      hold: integer("seconds for which a fault without a fixed length continues after all clients write again", 0, 3),
      logs: text("FOLDER", "keeps the log of each run, with the events of the clients"),
      write,
    },
    (values) => {
      const { row = rowNames, server = failoverServers, seed, seeds } = values
      if (seed === undefined && seeds === undefined) return benchFailover({ ...values, rows: row, servers: server })
      for (const other of ["row", "server", "write"] as const) exclude(values, seed === undefined ? "seeds" : "seed", other)
      const first = seed ?? randomSeed()
      return benchSchedules({ ...values, seeds: Array.from({ length: seeds ?? 1 }, (_, index) => first + index) })
    },
  ),
  capacity: benchmark(
    `the largest loads that zoocheck and Apache ZooKeeper serve in the same memory. The rows count:\n${capacityRowsText()}`,
    {
      row: someOf("rows", capacityRows, "all"),
      mib: integer("memory of each server in MiB (default: 384, and then 1024)", 256, undefined, 16_384),
      server: someOf("servers", failoverServers, "both"),
      write,
    },
    (values) => {
      exclude(values, "server", "write")
      const { row = capacityRows, server = failoverServers } = values
      return benchCapacity({ ...values, rows: row, servers: server, sizesMib: values.mib === undefined ? [384, 1024] : [values.mib] })
    },
  ),
}

const names = Object.keys(benchmarks)

const help = `npm run bench -- NAME [options]

Runs a benchmark. The names and their options are:

${Object.entries(benchmarks)
  .map(([name, { about, word = "", options }]) => `${`${name} ${word}`.trim()}: ${about}\n${optionLines(options)}`)
  .join("\n\n")}

Exit code 0: measured; 1: the engines differ, a mutant is not found, a write is lost, a schedule or a capacity is worse than
with Apache, or a figure is worse than in an earlier release; 2: nothing could be measured.
`

const args = process.argv.slice(2)

void runWithHelp(args, help, () => {
  // The name may follow the options.
  const name = args.find((arg) => names.includes(arg)) ?? args[0] ?? ""
  if (name === "") throw new UsageError(`the name of the benchmark is missing; choose from ${names.join(", ")}`)
  const at = args.indexOf(name)
  return benchmarks[known("benchmark", name, names)]?.run(args.filter((_, index) => index !== at)) ?? 2
})
  .catch((error: unknown) => {
    console.error(error)
    return 2
  })
  .then((code) => (process.exitCode = code))
