/** Decides whether a failed check shows a fault of the edit. */
import type { Verdict } from "../../src/base/verdict.ts"
import { type Conditions, type Failure, idOf, type Outcome, silenceSeconds } from "./attempt.ts"
import { type Check, commandOf } from "./checks.ts"
import type { Edit } from "./edits.ts"
import { isProduct, testsOf } from "./plan.ts"
import { formerPrefix } from "./probes.ts"

/** Runs a check on the edited files with or without probes, on the files before the edit, or on the edited tests with the former code. */
export type Run = (
  check: Check,
  files: "probed" | "edited" | "former" | "reverted",
  stopsAt?: Conditions["stopsAt"],
) => Promise<Outcome & Reached>

/** The IDs of the probes that have run. */
export type Reached = { readonly reached: readonly string[] }

export type Judged = Reached & {
  readonly verdict: Verdict
  /** The command that shows a violation or a gap, and its report. */
  readonly command: string
  readonly report: string
  /** The failures that are no faults of the edit, with the reasons. */
  readonly excused: readonly string[]
  /** The test files that must run again, and those that need it only for their coverage. */
  readonly unfinished: readonly string[]
  readonly uncounted: readonly string[]
}

/** True if a test has a string that an edit has removed from the specification, as tests do that inject a bug into a module. */
const quotesRemovedText = (test: string, edits: readonly Edit[]): boolean =>
  [...test.matchAll(/"((?:[^"\\\n]|\\.){8,})"|`([^`]{8,})`/g)]
    .flatMap(([, quoted, raw = quoted ?? ""]) => [raw, raw.replaceAll("\\n", "\n").replaceAll(/\\(.)/g, "$1")])
    .some((text) => edits.some(({ kind, before, after }) => kind === "specification" && before.includes(text) && !after.includes(text)))

const isEdited = ({ file }: Failure, edits: readonly Edit[]): boolean => edits.some((edit) => edit.file === file && edit.kind === "code")

/** True if a test has only noticed that its copy of the former text is outdated. A correct edit causes such failures too. */
const isOutdatedRecord = (failure: Failure, edits: readonly Edit[], testSource: string): boolean =>
  !isEdited(failure, edits) && (failure.message.includes("must contain this passage once") || quotesRemovedText(testSource, edits))

/** True if a test seems to compare a record of the former behaviour. Its failure can be a fault, or the effect of a correct edit. */
const mayBeOutdated = (failure: Failure, edits: readonly Edit[]): boolean => {
  const { file, name, message } = failure
  if (isEdited(failure, edits)) return false
  if (/^Snapshot .* mismatched/.test(message)) return true
  // If a check was edited, a mutant that survives is the very fault to look for.
  const areChecksEdited = edits.some((edit) => edit.kind === "code" && !isProduct(edit.file) && !edit.file.endsWith(".test.ts"))
  return (
    !areChecksEdited &&
    /^test\/(?:properties|spec|reports)\//.test(file) &&
    /\bmutants?\b|witness|coverage point|\breach(?:es)?\b|\bstates\b/i.test(`${name} ${message.split("\n")[0]}`)
  )
}

const renewalAdvice =
  "These failures show a fault or an outdated record. If the new behaviour is intended, renew the record, and check again."

/** True if the repository records that the check passed before the edit. */
const isRecorded = ({ kind }: Check): boolean => kind === "models" || kind === "proof" || kind === "cores"

const firstLines = (text: string, count: number): string => text.split("\n").slice(0, count).join("\n")

export const judgeWith = (run: Run, edits: readonly Edit[], sourceOf: (file: string) => string) => {
  const excusedIds = new Set<string>()
  const nothing = { report: "", reached: [], excused: [], unfinished: [], uncounted: [] }
  const isRecord = (failure: Failure): boolean => isOutdatedRecord(failure, edits, sourceOf(failure.file))
  const isOpen = (failure: Failure): boolean => !excusedIds.has(idOf(failure)) && !isRecord(failure)
  const isSuspect = (failure: Failure): boolean => isOpen(failure) && !mayBeOutdated(failure, edits)

  /** The reason why a failed test says nothing about the edit; undefined if the edit has caused the failure. */
  const excuseFor = async (failure: Failure, hangs: boolean): Promise<string | undefined> => {
    const check = testsOf([failure.file])
    const isSame = (test: Failure): boolean => idOf(test) === idOf(failure)
    const [again, former] = await Promise.all([
      hangs ? undefined : run(check, "edited", isSame),
      isEdited(failure, edits) ? undefined : run(check, "former", isSame),
    ])
    if (again !== undefined && !again.failures.some((test) => isSame(test) || isSuspect(test))) return "has passed when it was repeated"
    if (former === undefined) return undefined
    // A test that the edit has added through a table has no former result.
    if (former.verdict === "undecided" || former.failures.some((test) => isSame(test) || test.name === ""))
      return "also fails without the edit"
    return hangs && former.seconds > silenceSeconds(check) / 3 ? "is too slow on this machine" : undefined
  }

  const judgeTests = async (check: Check & { readonly kind: "tests" }): Promise<Judged> => {
    const outcome = await run(check, "probed", (test, hasFailed) => hasFailed && isSuspect(test))
    const { failures, ended, reached } = outcome
    const judged = { ...nothing, command: commandOf(check) }
    if (outcome.verdict === "undecided") return { ...judged, verdict: "undecided", report: outcome.output }
    if (outcome.verdict === "holds") return { ...judged, verdict: "holds", reached }

    const suspect = failures.find(isSuspect)
    const excuse = suspect && (await excuseFor(suspect, outcome.hangs))
    if (suspect !== undefined && excuse === undefined) {
      const report = `${idOf(suspect)}\n${firstLines(suspect.message, 40)}`
      return { ...judged, verdict: "violated", command: commandOf(testsOf([suspect.file])), report }
    }
    const excuses = new Map<string, string>()
    if (suspect !== undefined && excuse !== undefined) excuses.set(idOf(suspect), excuse)
    for (const failure of failures.filter((one) => !excusedIds.has(idOf(one)) && isRecord(one)))
      excuses.set(idOf(failure), "has a record of the former text, which may need renewal")
    // One failure that the edit has caused is enough, so the others are not repeated.
    const doubts: string[] = []
    for (const failure of failures.filter((one) => isOpen(one) && !isSuspect(one))) {
      const reason = doubts.length === 0 ? await excuseFor(failure, false) : undefined
      if (reason === undefined) doubts.push(`${idOf(failure)}: ${firstLines(failure.message, 1).slice(0, 200)}`)
      else excuses.set(idOf(failure), reason)
    }
    for (const id of excuses.keys()) excusedIds.add(id)
    const failed = failures.map(({ file }) => file)
    const broken = failures.filter(({ name }) => name === "").map(({ file }) => file)
    return {
      ...judged,
      ...(doubts.length === 0 ? { verdict: "holds" } : { verdict: "undecided", report: [...doubts, renewalAdvice].join("\n") }),
      excused: [...excuses].map(([id, reason]) => `${id}: ${reason}`),
      // The probes of one process cannot be told apart, so the files without failures count only if they run again.
      unfinished: check.files.filter((file) => !ended.includes(file) && !broken.includes(file) && failures.length > 0),
      uncounted: ended.filter((file) => !failed.includes(file)),
    }
  }

  const judgeCommand = async (check: Check): Promise<Judged> => {
    // Models and proofs measure their own coverage, but the probes tell which files they have read.
    const outcome = await run(check, check.kind === "types" ? "edited" : "probed")
    const judged = { ...nothing, command: commandOf(outcome.replay ?? check), report: outcome.output }
    if (outcome.verdict === "holds") return { ...judged, verdict: "holds", reached: outcome.reached }
    // A type error is no fault in behaviour, but the edit is not finished.
    if (outcome.verdict === "undecided" || check.kind === "types") return { ...judged, verdict: "undecided" }
    if (isRecorded(check)) return { ...judged, verdict: "violated" }

    const [again, former] = await Promise.all([outcome.replay && run(outcome.replay, "edited"), run(outcome.replay ?? check, "former")])
    const report = again?.verdict === "violated" ? again.output : outcome.output
    if (outcome.hangs && former.seconds > silenceSeconds(check) / 3) return { ...judged, verdict: "undecided" }
    return former.verdict === "violated"
      ? { ...judged, verdict: "undecided", report: `It also fails without the edit.\n${firstLines(report, 6)}` }
      : { ...judged, verdict: "violated", report }
  }

  const removed = new Set(
    edits.flatMap(({ targets }) => targets.flatMap(({ probes }) => probes)).filter((id) => id.startsWith(formerPrefix)),
  )

  return async (check: Check): Promise<Judged> => {
    const judged = await (check.kind === "tests" ? judgeTests(check) : judgeCommand(check))
    if (removed.size === 0 || judged.reached.length === 0 || isRecorded(check)) return judged
    // A check that passes with the edit covers the removed code that it would have run.
    const { reached } = await run(check, "reverted")
    return { ...judged, reached: [...judged.reached, ...reached.filter((id) => removed.delete(id))] }
  }
}
