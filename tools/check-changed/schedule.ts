/** Runs the checks of a plan until the first violation, and gives the verdict. */
import { type Verdict, verdictOf } from "../../src/base/verdict.ts"
import { type Check, commandOf } from "./checks.ts"
import type { Edit } from "./edits.ts"
import type { Judged } from "./judge.ts"
import { type Plan, testsOf } from "./plan.ts"

export type Done = { readonly check: Check; readonly judged: Judged; readonly seconds: number }

export type Result = {
  readonly verdict: Verdict
  readonly done: readonly Done[]
  /** The parts of the edit that no passing check has reached, and the checks that have decided nothing. */
  readonly gaps: readonly string[]
  readonly notRun: readonly Check[]
}

export type Observer = {
  readonly onDone: (done: Done) => void
  /** Called every second. */
  readonly onProgress: (running: readonly Check[], secondsLeft: number) => void
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0)
const secondsOf = (checks: readonly Check[]): number => sum(checks.map(({ seconds }) => seconds))

const unreached = (edits: readonly Edit[], reached: ReadonlySet<string>): readonly string[] => [
  ...new Set(
    edits.flatMap(({ file, targets }) =>
      targets
        .filter(({ probes }) => !probes.some((probe) => reached.has(probe)))
        .map(({ line, text }) => `${file}${line === 0 ? "" : `:${line}`}: ${text}`),
    ),
  ),
]

/** Aborts `stop` at the first violation. If the caller aborts it, the result is undecided. */
export const runPlan = async (
  plan: Plan,
  edits: readonly Edit[],
  judge: (check: Check) => Promise<Judged>,
  { threads, stop, onDone, onProgress }: Observer & { readonly threads: number; readonly stop: AbortController },
): Promise<Result> => {
  const [required, reserve] = [[...plan.required], [...plan.reserve]]
  const done: Done[] = []
  const reached = new Set<string>()
  const running = new Map<Check, number>()
  const secondsSince = (began: number): number => (performance.now() - began) / 1000
  /** Nearness is only a guess. If most of the selected checks have not reached the edited code, further ones take their place. */
  const needsMore = (): boolean => {
    const reaching = done.filter(({ judged }) => judged.reached.length > 0).map(({ check }) => check)
    const isThin = edits.some(({ kind }) => kind === "code") && secondsOf(reaching) < secondsOf(plan.required) / 4
    return isThin || unreached(edits, reached).length > 0
  }
  const next = (): Check | undefined =>
    stop.signal.aborted ? undefined : (required.shift() ?? (needsMore() ? reserve.shift() : undefined))

  const work = async (take: () => Check | undefined): Promise<void> => {
    for (let check = take(); check !== undefined; check = take()) {
      const began = performance.now()
      running.set(check, began)
      const judged = await judge(check)
      running.delete(check)
      if (stop.signal.aborted) return void required.unshift(check)
      done.push({ check, judged, seconds: secondsSince(began) })
      onDone(done.at(-1)!)
      for (const probe of judged.reached) reached.add(probe)
      if (judged.unfinished.length > 0) required.unshift(testsOf(judged.unfinished))
      if (judged.uncounted.length > 0) reserve.unshift(testsOf(judged.uncounted))
      if (judged.verdict === "violated") stop.abort()
    }
  }
  const secondsLeft = (): number => {
    // The first minute of estimates keeps a few short checks from deciding the pace.
    const pace = (60 + sum(done.map(({ seconds }) => seconds))) / (60 + sum(done.map(({ check }) => check.seconds)))
    const waiting = required.length > 0 || !needsMore() ? required : reserve
    const begun = [...running].map(([check, began]) => Math.max(1, pace * check.seconds - secondsSince(began)))
    return Math.max((sum(begun) + pace * secondsOf(waiting)) / threads, ...begun)
  }
  const ticker = setInterval(() => onProgress([...running.keys()], secondsLeft()), 1000)
  const opening = plan.opening === undefined ? [] : [plan.opening]
  await work(() => opening.shift())
  await Promise.all(Array.from({ length: threads }, () => work(next)))
  clearInterval(ticker)

  const violations = done.filter(({ judged }) => judged.verdict === "violated").length
  const gaps = [
    ...(edits.length === 0 ? ["no file has changed; --since COMMIT compares with an earlier commit"] : []),
    ...(stop.signal.aborted ? ["the command was interrupted"] : []),
    ...edits.flatMap(({ file, problem }) => (problem === undefined ? [] : `${file}: ${problem}`)),
    ...plan.gaps,
    ...unreached(edits, reached),
    ...done.flatMap(({ check, judged }) => (judged.verdict === "undecided" ? `${commandOf(check)} has decided nothing` : [])),
    ...(edits.length > 0 && done.length === 0 && !stop.signal.aborted ? ["no check concerns the edit"] : []),
  ]
  return {
    verdict: verdictOf({ violations, gaps }),
    done,
    gaps: violations > 0 ? [] : gaps,
    notRun: [...required, ...reserve, ...plan.distant],
  }
}
