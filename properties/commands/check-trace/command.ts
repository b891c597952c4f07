/** `npm run check:trace`: checks if the specification allows recorded traces. */
import { combinedVerdict, exitCodes, type Verdict as Outcome } from "../../../src/base/verdict.ts"
import { tlcEngine } from "../../../src/cli/engines/tlc.ts"
import { TlaError } from "../../../packages/tla/src/index.ts"
import { flag, helpOf, integer, readWords, runWithHelp, shellWord, someOf, UsageError } from "../../engine/options.ts"
import { diagnose } from "../../traces/diagnosis.ts"
import { checkEmbedded } from "../../traces/embedded.ts"
import { openFailOverTrace } from "../../traces/failover.ts"
import { linesOf, readBytes, TraceError } from "../../traces/lines.ts"
import type { Recorded, TraceFile } from "../../traces/reading.ts"
import { openSessionTrace } from "../../traces/sessions/trace-file.ts"
import { checkTlc } from "../../traces/tlc.ts"
import { openTrace } from "../../traces/trace-file.ts"
import { tracePage } from "./page.ts"
import { uncomparedCores } from "../../worlds/zab/checks/compared.ts"
import { wrongStepIn } from "../../worlds/zab/checks/recorded-core.ts"
import { openServerTrace } from "../../traces/zab/server-trace.ts"
import { openZabTrace } from "../../traces/zab/trace-file.ts"
import { type Verdict, verdictOf, verdictText } from "../../traces/verdict.ts"
import { styleOf } from "../../../src/cli/report/layout.ts"
import { rejectionLines } from "./report.ts"

const engineNames = ["embedded", "tlc"] as const

const options = {
  engine: someOf("engines that check the traces", engineNames, "embedded"),
  missing: integer("accepts up to N unrecorded steps before each event; needs a trace of all servers", 0, 0, 99),
  json: flag("prints one JSON object for each file and engine"),
  html: flag("prints one HTML page for a browser; needs a single file and engine"),
  verbose: flag("prints all events before a rejected one, and all steps that the specification allows instead"),
}

const help = helpOf({
  usage: "npm run check:trace -- [options] FILE…",
  about: "Checks if the specification allows the recorded events of each trace. spec/traces/README.md describes the format.",
  options,
  notes:
    "Exit codes: 0 all traces are allowed; 1 some are rejected; 2 some could not be checked or have no steps, the engines disagree, or invalid usage.",
})

type EngineName = Verdict["engine"]

const optionsIn = (args: readonly string[]) => {
  const { values, words: files } = readWords(args, options)
  const engines = [...new Set(values.engine ?? ["embedded" as const])]
  if (files.length === 0) throw new UsageError("the file name of a trace is missing")
  if (values.html && (values.json || files.length > 1 || engines.length > 1))
    throw new UsageError("--html prints one page, so it needs a single file and engine, and excludes --json")
  return { ...values, engines, files }
}

/** The result of an engine, without the parts that are the same for all results. */
type Result = Pick<Verdict, "verdict"> & Partial<Verdict>

const refused = (reason: string): Result => ({ verdict: "not checked", reason })

const withEmbedded = async (trace: TraceFile, missing: number): Promise<Result> => {
  const outcome = await checkEmbedded(trace, missing)
  if (outcome._tag === "Allowed") return { verdict: "allowed", events: outcome.events }
  const { line, text } = outcome.event
  if (outcome._tag === "TooMany") {
    const remedy =
      trace.protocol === "election" ? "record more fields, such as 'replaces', or reduce --missing" : "record more fields of each step"
    return refused(`more than ${outcome.states - 1} states are possible up to line ${line}; ${remedy}`)
  }
  const diagnosis = await diagnose(trace, outcome.event, outcome.states)
  return { verdict: "rejected", events: outcome.events, line, event: text, diagnosis }
}

/** The events before the first invalid line, which can follow a rejected event. */
const validLinesOf = function* (trace: TraceFile): Generator<Recorded> {
  try {
    yield* trace.events()
  } catch (error) {
    if (!(error instanceof TraceError)) throw error
  }
}

/** Compares the trace of Zab on one server also with module ZabCore. The earlier of both objections decides. */
const withCore = (trace: TraceFile, result: Result): Result => {
  if (trace.protocol !== "zab" || trace.observed === null || result.verdict === "not checked") return result
  const [gap] = uncomparedCores()
  if (gap !== undefined) return result.verdict === "allowed" ? refused(gap) : result
  /** The line at which the comparison has ended early. */
  let end: number | undefined
  const lines = function* (): Generator<Recorded> {
    for (const recorded of validLinesOf(trace)) {
      end = recorded.line
      yield recorded
    }
    end = undefined
  }
  const wrong = wrongStepIn(lines())
  if (wrong === undefined) {
    if (end === undefined || result.verdict !== "allowed") return result
    return refused(
      `the rules of the proofs are not checked from line ${end} on; begin with Start, and record 'sent' and all fields of 'after'`,
    )
  }
  const { line, rule, events, text } = wrong
  const isFirst = line < (result.line ?? Number.POSITIVE_INFINITY)
  return { ...(isFirst ? { verdict: "rejected", events, line, event: text } : result), core: { line, rule } }
}

const withTlc = async (trace: TraceFile, missing: number): Promise<Result> => {
  if (trace.protocol !== "election")
    return refused(`only the embedded engine can check traces of ${titles[trace.protocol]}; use --engine embedded`)
  const engine = tlcEngine(process.env)
  if (engine.readiness._tag === "Missing") return refused(engine.readiness.install)
  const outcome = await checkTlc(engine, trace, missing)
  if (outcome._tag === "Failed") return refused(outcome.reason)
  if (outcome._tag === "Allowed") return { verdict: "allowed", events: outcome.events }
  const event = outcome.events === null ? undefined : [...trace.events()][outcome.events]
  return { verdict: "rejected", events: outcome.events, line: event?.line ?? null, event: event?.text ?? null }
}

const titles = { election: "elections", zab: "Zab", sessions: "sessions", failover: "leases and holds" } as const

/** Opens a trace of the protocol that its header names. */
const open = (file: string): TraceFile => {
  const bytes = readBytes(file)
  const header = linesOf(bytes).next().value?.text ?? ""
  const [, protocol] = /"protocol"\s*:\s*"(zab|sessions|failover)"/.exec(header) ?? []
  if (protocol === "failover") return openFailOverTrace(file, bytes)
  if (protocol === "zab" && header.includes('"observed"')) return openServerTrace(file, bytes)
  return (protocol === "zab" ? openZabTrace : protocol === "sessions" ? openSessionTrace : openTrace)(file, bytes)
}

const ofEnvironment = new Set(["Start", "Crash", "PowerLoss", "Cut", "Heal", "Lose"])

const hasStep = (trace: TraceFile): boolean => {
  for (const { text } of trace.events())
    if (!ofEnvironment.has((JSON.parse(text) as { readonly action?: string }).action ?? "")) return true
  return false
}

const check = async (file: string, engine: EngineName, missing: number): Promise<Result> => {
  const trace = open(file)
  if (missing > 0 && trace.protocol !== "election")
    throw new TraceError(file, 1, `--missing only works for traces of elections, but this is a trace of ${titles[trace.protocol]}`)
  if (missing > 0 && trace.observed !== null)
    throw new TraceError(file, 1, "--missing needs a closed trace, which contains the steps of all servers")
  const result = engine === "tlc" ? await withTlc(trace, missing) : withCore(trace, await withEmbedded(trace, missing))
  return result.verdict === "allowed" && !hasStep(trace)
    ? refused(`${file}: the servers only start or fail, and take no step of the protocol`)
    : result
}

/** Checks a file with all engines. An unreadable file is reported once. */
const checkFile = async (file: string, engines: readonly EngineName[], missing: number): Promise<readonly Verdict[]> => {
  const verdicts: Verdict[] = []
  let isReadable = true
  for (const engine of engines) {
    if (!isReadable) break
    const since = performance.now()
    const result = await check(file, engine, missing).catch((error: unknown): Result => {
      isReadable = false
      if (error instanceof TraceError) return refused(error.message)
      if (error instanceof TlaError) return refused(error.format())
      throw error
    })
    verdicts.push(verdictOf({ file, engine, ...result, seconds: (performance.now() - since) / 1000 }))
  }
  return verdicts
}

const disagreementIn = (verdicts: readonly Verdict[]): string | undefined => {
  const [one, other] = verdicts.filter(({ verdict }) => verdict !== "not checked")
  if (one === undefined || other === undefined) return undefined
  if (one.verdict === other.verdict && (one.line === other.line || one.line === null || other.line === null)) return undefined
  return `${one.file}: the engines disagree: ${one.engine} says ${one.verdict}, ${other.engine} says ${other.verdict}; please report this`
}

const commandOf = ({ file, engine }: Verdict, missing: number): string =>
  `npm run check:trace -- ${shellWord(file)}${engine === "embedded" ? "" : ` --engine ${engine}`}${missing === 0 ? "" : ` --missing ${missing}`}`

const outcomes = { allowed: "holds", rejected: "violated", "not checked": "undecided" } as const

/** Checks all files, and returns the exit code. */
const run = async (
  { engines, missing, json, html, verbose, files }: ReturnType<typeof optionsIn>,
  write: Write,
  complain: Write,
): Promise<number> => {
  const all: Outcome[] = []
  for (const file of files) {
    const verdicts = await checkFile(file, engines, missing)
    for (const verdict of verdicts) {
      if (html && verdict.verdict !== "not checked") write(tracePage(verdict))
      else if (json) write(JSON.stringify({ ...verdict, verdict: outcomes[verdict.verdict] }))
      else if (verdict.line !== null) write(rejectionLines(verdict, commandOf(verdict, missing), styleOf({ verbose })).join("\n"))
      else for (const line of verdictText(verdict)) (verdict.verdict === "not checked" ? complain : write)(line)
    }
    const disagreement = disagreementIn(verdicts)
    if (disagreement !== undefined) complain(disagreement)
    all.push(disagreement === undefined ? combinedVerdict(verdicts.map(({ verdict }) => outcomes[verdict])) : "undecided")
  }
  return exitCodes[combinedVerdict(all)]
}

type Write = (line: string) => void

/** Runs the command, and returns its exit code. `write` and `complain` print lines of results and of errors. */
export const runCheckTrace = (args: readonly string[], write: Write, complain: Write): Promise<number> =>
  runWithHelp(args, help, () => run(optionsIn(args), write, complain), { log: write, error: complain })
