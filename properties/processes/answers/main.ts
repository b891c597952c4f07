/** `npm run campaign -- answers`: sends the same random requests to Apache ZooKeeper and to zoocheck, and compares the replies. */
import * as fc from "fast-check"
import { apache } from "../../../bench/service/product.ts"
import type { Answer } from "../../../src/audit/answers/answers.ts"
import type { Step } from "../../../src/audit/answers/cases.ts"
import { requestText } from "../../../src/audit/answers/comparison.ts"
import { integer, oneOf, randomSeed, runCommand, say, seedOption, text, UsageError } from "../../options.ts"
import { exitOnSignals } from "../signals.ts"
import { type Difference, type Pair, type Role, roles, startPair } from "./pair.ts"
import { arbitrarySteps } from "./requests.ts"

/** The runs that fast-check plays. Without limits, they only end at an unknown difference. */
type Plan = fc.Parameters<[readonly Step[]]> & { readonly seed: number }

/** A difference, with the shortest run that was found for it. */
type Finding = { readonly steps: readonly Step[]; readonly difference: Difference; readonly seed: number; readonly path: string }

/** Plays random runs on both servers, and shortens the first one with an unknown difference, which ends the search. */
export const compare = async (pair: Pair, plan: Plan) => {
  /** The number of runs that ended with a known difference, by its name. */
  const known = new Map<string, number>()
  /** The number of requests with equal replies. */
  let requests = 0
  let difference: Difference | undefined
  let broken: Error | undefined
  const property = fc.asyncProperty(arbitrarySteps, async (steps) => {
    if (broken !== undefined) return true
    const found = await pair.play(steps).catch((error: Error) => new Error(`${error.message}\nafter ${requestText(steps)}`))
    // An error counts as a failure, because fast-check stops at a failure. Otherwise fast-check would start empty runs without a pause
    // until the time limit, and this process could not react to signals.
    if (found instanceof Error) {
      broken = found
      return false
    }
    if (typeof found === "string") known.set(found, (known.get(found) ?? 0) + 1)
    if (typeof found === "object") difference = found
    else requests += steps.reduce((sum, step) => sum + step.requests.length, 0)
    return typeof found !== "object"
  })
  const details = await fc.check(property, { numRuns: Number.MAX_SAFE_INTEGER, ...plan })
  // A server that no longer answers ends the campaign. Nothing further can be compared.
  if (broken !== undefined) throw broken
  const { numRuns, counterexample, counterexamplePath } = details
  const finding: Finding | undefined =
    counterexample === null || difference === undefined
      ? undefined
      : { steps: counterexample[0], difference, seed: plan.seed, path: counterexamplePath ?? "" }
  return { runs: numRuns, requests, known, finding }
}

const command = {
  usage: "npm run campaign -- answers [options]",
  about: `Sends the same random requests to a server of Apache ZooKeeper and to one of zoocheck: three sessions, every operation except
reconfig and sasl, valid and invalid arguments, several requests at once. All replies, stats and events must be equal. At the end,
zoocheck must be able to start with the files of every server.

  alone      both servers are standalone
  follower   a zoocheck server follows a leader that runs Apache ZooKeeper
  leader     a zoocheck server leads; the requests go to a follower that runs Apache ZooKeeper`,
  options: {
    role: oneOf("the servers (default: all roles in turn)", roles),
    seconds: integer("duration of each role", 1, 20),
    seed: seedOption,
    path: text("P", "repeats the run that was reported with this path; needs --role and --seed"),
  },
  notes: `Needs Apache ZooKeeper: version 3.8.0 of Debian's package zookeeper, or the jars in ZOOCHECK_APACHE_CLASSPATH.
Exit codes: 0 no difference; 1 a difference; 2 invalid usage, or Apache ZooKeeper is missing.`,
}

const answerText = (answer: Answer | undefined): string =>
  answer === undefined
    ? "nothing"
    : `to session ${answer.to}: ${answer.request ?? ""} ${answer.err === 0 ? "" : `error ${answer.err} `}${answer.said}`

const report = (role: Role, { steps, difference, seed, path }: Finding): void => {
  say(`DIFFERENCE: --role ${role} --seed ${seed} --path ${path}`)
  for (const { session, requests } of steps) for (const request of requests) say(`  session ${session} asks ${requestText(request)}`)
  say(`  Apache:   ${answerText(difference.apache[difference.at])}`)
  say(`  zoocheck: ${answerText(difference.zoocheck[difference.at])}`)
}

const play = async (role: Role, plan: Plan): Promise<boolean> => {
  const pair = await startPair(role)
  try {
    const { runs, requests, known, finding } = await compare(pair, plan)
    if (finding !== undefined) {
      report(role, finding)
      return false
    }
    say(`${role}: ${runs.toLocaleString("en-US")} runs, ${requests.toLocaleString("en-US")} requests with equal replies`)
    for (const [name, times] of known) say(`  ${times} runs have ended at a known difference: ${name}`)
    if (runs === 0) {
      say("  no run has ended in time, so nothing was compared")
      return false
    }
    const fault = pair.readDisk()
    say(fault === undefined ? "  zoocheck can start with the files of every server, and their digests are correct" : `  WRONG: ${fault}`)
    return fault === undefined
  } finally {
    await pair.stop()
  }
}

export const answers = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async (options) => {
    const { role, seconds, seed = randomSeed(), path } = options
    exitOnSignals()
    const found = apache()
    if (typeof found === "string") throw new UsageError(found)
    if (path !== undefined && (role === undefined || options.seed === undefined)) throw new UsageError("--path needs --role and --seed")
    say(`answers, seed ${seed}`)
    for (const one of role === undefined ? roles : [role])
      if (!(await play(one, path === undefined ? { seed, interruptAfterTimeLimit: 1000 * seconds } : { seed, numRuns: 1, path }))) return 1
    return 0
  })
