/** `npm run campaign -- applications`: tests applications that use ZooKeeper, and kills the leader of their servers. */
import { conclusionOf } from "../../../engine/judgement.ts"
import { mkdirSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { flag, integer, runCommand, say, someOf, text } from "../../../engine/options.ts"
import { type Application, Unavailable } from "./application.ts"
import { aiozk, curator, goZooKeeper, hadoop, kazoo, rustClient } from "./clients.ts"
import { type Faults, play } from "./play.ts"
import { bookkeeper, hbase, kafka, patroni, solr } from "./servers.ts"

const applications = [kafka, hbase, solr, bookkeeper, hadoop, patroni, curator, kazoo, goZooKeeper, aiozk, rustClient] as const

const commandOf = (all: readonly Application[]) => ({
  usage: "npm run campaign -- applications [options]",
  about: `Runs applications that use ZooKeeper, one after the other, each with three new zoocheck servers. While an application works, the
leader is killed and restarted. The application must continue, and no acknowledged data may be missing at the end.`,
  options: {
    only: someOf(
      "runs only these applications",
      all.map(({ name }) => name),
    ),
    list: flag("lists the applications, with their versions and their tasks"),
    kills: integer("number of times that the leader is killed", 1, 2),
    disconnect: flag("sets keepConnections=false, so that each election disconnects all clients, as with Apache ZooKeeper"),
    logs: text("FOLDER", "keeps the output of all programs in this folder (default: kept only after a failure)"),
    seconds: integer("time limit for each application, without its download", 1, 600, 999_999),
  },
  notes: `The applications are downloaded with Maven, pip, Go and Cargo, and kept in the user's cache folder. An application is skipped if it cannot be
downloaded or needs a program that is not installed. The reason is printed.
Exit codes: 0 all applications have passed; 1 one has failed; 2 one was skipped, or invalid usage.`,
})

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

type Outcome = "passed" | "failed" | "skipped"

const runOne = async (
  application: Application,
  faults: Faults,
  logs: string,
  withinMs: number,
  interrupted: AbortSignal,
): Promise<Outcome> => {
  const title = `${application.name} ${application.version}`
  const log = join(logs, `${application.name}.log`)
  try {
    const software = await application.fetch(`${application.name}-${application.version}`, interrupted)
    const timeIsOver = new AbortController()
    const limit = setTimeout(() => timeIsOver.abort(new Error(`timeout after ${withinMs / 1000} s`)), withinMs)
    const signal = AbortSignal.any([interrupted, timeIsOver.signal])
    const { steps, longestMs } = await play(application, software, faults, log, signal).finally(() => clearTimeout(limit))
    say(`ok       ${title}: ${steps} steps, the longest took ${(longestMs / 1000).toFixed(1)} s`)
    return "passed"
  } catch (error) {
    if (interrupted.aborted) throw error
    if (error instanceof Unavailable) {
      say(`skipped  ${title}: ${error.message}`)
      return "skipped"
    }
    say(`FAILED   ${title}: ${messageOf(error)}; see ${log}`)
    return "failed"
  }
}

/** Runs applications one after the other, and returns the exit code. Keeps the output of their programs after a failure. */
const runAll = async (
  wanted: readonly Application[],
  faults: Faults,
  logs: string,
  withinMs: number,
  interrupted: AbortSignal,
): Promise<number> => {
  const outcomes: Outcome[] = []
  for (const application of wanted) outcomes.push(await runOne(application, faults, logs, withinMs, interrupted))
  const count = (outcome: Outcome): number => outcomes.filter((one) => one === outcome).length
  say(`${count("passed")} passed, ${count("failed")} failed, ${count("skipped")} skipped`)
  const skipped = wanted.flatMap(({ name }, at) => (outcomes[at] === "skipped" ? [`${name} was skipped; --only selects the others`] : []))
  const { lines, exitCode } = conclusionOf(count("failed"), skipped)
  lines.forEach(say)
  return exitCode
}

export const runApplications = (args: readonly string[], all: readonly Application[] = applications): Promise<number> =>
  runCommand(args, commandOf(all), async (options) => {
    const wanted = options.only?.flatMap((name) => all.filter((one) => one.name === name)) ?? all
    if (options.list) {
      for (const { name, version, step } of wanted) say(`${name.padEnd(14)} ${version.padEnd(14)} ${step}`)
      return 0
    }
    const interruption = new AbortController()
    const interrupt = (): void => interruption.abort()
    const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const
    // The first signal stops all programs and the campaign. The second one ends this process at once.
    for (const signal of signals) process.once(signal, interrupt)
    const isKept = options.logs !== undefined
    const logs = options.logs === undefined ? mkdtempSync(join(tmpdir(), "zoocheck-applications-")) : resolve(options.logs)
    if (isKept) mkdirSync(logs, { recursive: true })
    let code = 0
    try {
      const faults = { kills: options.kills, settings: options.disconnect ? { keepConnections: false } : {} }
      code = await runAll(wanted, faults, logs, options.seconds * 1000, interruption.signal)
      return code
    } catch (error) {
      if (!interruption.signal.aborted) throw error
      process.stderr.write("interrupted; all programs were stopped\n")
      return 130
    } finally {
      if (code !== 1 && !isKept) rmSync(logs, { recursive: true, force: true })
      for (const signal of signals) process.off(signal, interrupt)
    }
  })
