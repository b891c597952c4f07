/** `npm run campaign -- elections`: random runs of elections, checked by the specification. */
import { exitCodeNotes } from "../../engine/judgement.ts"
import { validateOption } from "../../engine/conformance.ts"
import { walkCommand, walkOptions, walkOptionsIn } from "../../engine/walk/command.ts"
import { serversMax } from "../../engine/walk/scenarios.ts"
import { integer, option, readOptions as read, text, UsageError } from "../../engine/options.ts"
import { electionIn, uncheckedIn } from "../../worlds/elections/implementation.ts"
import { missingIn } from "./coverage-points.ts"
import { electionFormat } from "./stored.ts"
import { electionWalk } from "./walk.ts"

const serversIn = (given: string): { readonly minServers: number; readonly maxServers: number } => {
  const [, low, high] = /^([1-7])(?:-([1-7]))?$/.exec(given) ?? []
  if (low === undefined)
    throw new UsageError(`--servers must be a number from 1 to ${serversMax} or a range like 3-5, not ${JSON.stringify(given)}`)
  const [minServers, maxServers] = [Number(low), Number(high ?? low)]
  if (minServers > maxServers) throw new UsageError(`--servers ${given}: the first number must not be greater than the second`)
  return { minServers, maxServers }
}

/** One of this number of runs is validated. Elections have fewer runs in the same time than the other walks. */
const usualShare = 100

const options = {
  ...walkOptions(electionFormat),
  validate: validateOption(usualShare),
  threads: integer("number of threads", 1, 1),
  trace: text("DIR", "writes traces of all validated runs and of the violation to DIR, as NDJSON"),
  servers: option(
    "MIN-MAX",
    `number of servers of an ensemble, including observers (default: 1-${serversMax})`,
    (given = `1-${serversMax}`) => serversIn(given),
  ),
  courses: integer("number of runs with each ensemble (default: 48; with --subject 8, because it has fewer runs)", 1, undefined),
}

export const readOptions = (args: readonly string[]) => {
  const { servers, courses, validate, ...values } = read(args, options)
  const share = validate ?? (values.subject === undefined ? usualShare : undefined)
  return { ...walkOptionsIn({ ...values, validate: share }), ...servers, courses: courses ?? (values.subject === undefined ? 48 : 8) }
}

export const elections = walkCommand(electionWalk, {
  name: "elections",
  about: `Runs elections with random events and faults, and checks every state, every step and the end of every run against the specification.
The property safety stands for all except the liveness properties.`,
  options,
  notes: exitCodeNotes,
  read: readOptions,
  program: new URL("worker.ts", import.meta.url),
  uncheckedIn: (subject) => uncheckedIn(electionIn(subject)),
  // Another design may never reach the other points.
  missingIn: (tally, given) =>
    missingIn(tally, given).filter(({ name }) => given.subject === undefined || ["Establish", "leader with followers"].includes(name)),
})
