/** Searches for violations with several threads until the time is over, and shows the progress. */
import { parentPort, threadId, Worker, workerData } from "node:worker_threads"
import { addCoverage, type Coverage, noCoverage, takeCoverage } from "./exemptions.ts"
import { addReached, nothingReached, type Reached, type Saturation, saturationOf, takeReached } from "./features.ts"
import { closeSubject, openSubject } from "./subject/subject.ts"
import { progressOn } from "./report/progress.ts"
import type { Counters } from "./counters.ts"
import { decisionSecondsMax } from "./options.ts"
import { processCpuMs, searchCpuMs } from "./processor-time.ts"
import { resourceLimits } from "./threads.ts"

export type SearchOptions = {
  readonly seed: number
  readonly seconds: number
  /** True to search beyond `seconds` while the result is undecided, up to `decisionSecondsMax`. */
  readonly awaitsDecision?: boolean
  readonly threads: number
  /** True if the standard output has only a JSON object, or only an HTML page. */
  readonly json: boolean
  readonly html?: boolean
  /** The file of another implementation, which each thread opens. */
  readonly subject?: string | undefined
}

/** The search of one thread. It returns the first violation. */
export type Find<Options, Tally, Finding> = (share: Share<Options, Tally> & Notices<Finding>) => Promise<Finding | undefined>

export type Search<Options, Tally, Finding> = {
  readonly about: string
  /** A module that calls `serveSearch` in a thread. Or a search for the main thread, if its runs have threads of their own. */
  readonly program: URL | Find<Options, Tally, Finding>
  readonly options: Options
  readonly counters: Counters<Tally>
  readonly progressLine: (tally: Tally, seconds: number) => string
  /** True if the campaign would pass with these counts. */
  readonly isDecided: (tally: Tally) => boolean
}

export type SearchResult<Tally, Finding> = {
  readonly tally: Tally
  readonly coverage: Coverage
  readonly features: Saturation
  readonly findings: readonly Finding[]
  /** The runs that the threads have noted without ending the search. */
  readonly noted: readonly Finding[]
  readonly seconds: number
  readonly isInterrupted: boolean
}

/** The input of a thread. All threads stop when the first number in `stop` is not 0. */
type Work<Options> = { readonly options: Options; readonly index: number; readonly stop: SharedArrayBuffer }

/** A message from a thread. `tally` and `reached` have the counts since the thread's previous `Progress` message. */
type Message<Tally, Finding> =
  | { readonly _tag: "Progress"; readonly tally: Tally; readonly reached: Reached }
  /** A violation was found. Next, the thread shortens the run. */
  | { readonly _tag: "Violated"; readonly property: string; readonly lines: readonly string[] }
  | { readonly _tag: "Shortening"; readonly line: string }
  | { readonly _tag: "Noted"; readonly finding: Finding }
  | {
      readonly _tag: "Done"
      readonly tally: Tally
      readonly reached: Reached
      readonly coverage: Coverage
      readonly finding: Finding | undefined
    }

/** The time for which an undecided search waits for its last runs, in seconds. */
const graceSeconds = 1

const reportEveryMs = 500

/** Runs until the time is over, a thread has found a violation, or the user presses Ctrl+C. */
export const search = async <Options extends SearchOptions, Tally extends { cpuMs: number }, Finding>(
  campaign: Search<Options, Tally, Finding>,
): Promise<SearchResult<Tally, Finding>> => {
  const { about, program, options, counters, progressLine, isDecided } = campaign
  const stream = options.json || options.html === true ? process.stderr : process.stdout
  const { awaitsDecision = false } = options
  const secondsMax = awaitsDecision ? Math.max(options.seconds, decisionSecondsMax) : options.seconds
  const time = awaitsDecision ? `, ${options.seconds} to ${secondsMax} s` : Number.isFinite(secondsMax) ? `, ${secondsMax} s` : ""
  if (stream === process.stdout) console.log(`${about}, seed ${options.seed}${time}, ${options.threads} threads`)
  const progress = progressOn(stream, options.seconds)
  const begun = performance.now()
  const seconds = (): number => (performance.now() - begun) / 1000
  const tally = counters.empty()
  const coverage = noCoverage()
  const reached = nothingReached()
  // This thread may have played other runs before.
  takeReached()
  const findings: Finding[] = []
  const noted: Finding[] = []
  /** The thread that has reported the first violation. */
  let finder: number | undefined
  const stop = new SharedArrayBuffer(4)
  const stopAll = (): void => void Atomics.store(new Int32Array(stop), 0, 1)
  const givingUp = new AbortController()
  const giveUp = (): void => {
    stopAll()
    if (finder === undefined) givingUp.abort()
  }
  let isInterrupted = false
  const interrupt = (): void => {
    isInterrupted = true
    giveUp()
  }
  process.once("SIGINT", interrupt)
  // A pass needs the end of each run, because an endless run is a violation. Without a pass, long runs need not delay the end.
  // Worker threads have their own clocks, which omit their start.
  const clock = setInterval(() => {
    if (!(program instanceof URL) && seconds() > secondsMax + graceSeconds && !isDecided(tally)) giveUp()
  }, reportEveryMs)
  const ofThreads = { ...options, seconds: secondsMax }
  const run = (index: number): Promise<void> =>
    new Promise((resolve, reject) => {
      const work: Work<Options> = { options: ofThreads, index, stop }
      let isDone = false
      const receive = (message: Message<Tally, Finding>): void => {
        if (message._tag === "Violated") {
          stopAll()
          if ((finder ??= index) !== index) return
          progress.end()
          const title = `${message.property} is violated; shrinking the run`
          return void stream.write(`${[title, ...message.lines].join("\n")}\n`)
        }
        if (message._tag === "Shortening") return progress.show(message.line, seconds())
        if (message._tag === "Noted") return void noted.push(message.finding)
        counters.add(tally, message.tally)
        addReached(reached, message.reached)
        if (awaitsDecision && seconds() > options.seconds && isDecided(tally)) stopAll()
        if (message._tag === "Progress") return progress.show(progressLine(tally, seconds()), seconds())
        addCoverage(message.coverage, coverage)
        if (message.finding !== undefined) findings.splice(index === finder ? 0 : findings.length, 0, message.finding)
        isDone = true
        resolve()
      }
      const fail = (error: Error): void => {
        if (isDone) return
        stopAll()
        reject(error)
      }
      if (!(program instanceof URL))
        return void searchShare(work, receive, counters, program, () => processCpuMs() / options.threads, givingUp.signal).catch(fail)
      const worker = new Worker(program, { workerData: work, resourceLimits })
      worker.on("message", receive)
      worker.on("error", fail)
      worker.on("exit", (code) => fail(new Error(`a thread of the campaign ended with code ${code}, and without a result`)))
    })
  try {
    await Promise.all(Array.from({ length: options.threads }, (_, index) => run(index)))
  } finally {
    process.off("SIGINT", interrupt)
    clearInterval(clock)
    progress.end()
  }
  return { tally, coverage, features: saturationOf(reached), findings, noted, seconds: seconds(), isInterrupted }
}

export type Share<Options, Tally> = {
  readonly options: Options
  /** The numbers of the runs, or of the batches of runs, that this thread executes. They end when the search is over. */
  readonly numbers: Iterable<number>
  readonly tally: () => Tally
  readonly isOver: () => boolean
  /** True after a violation or Ctrl+C, but not because of the time. */
  readonly isStopped: () => boolean
  /** Must be called for a violation, before its run is shortened. The command that repeats the run, and `lines`, are printed at once. */
  readonly violated: (property: string, again: string, lines?: readonly string[]) => void
}

/** Further messages of a thread. */
type Notices<Finding> = {
  /** Shows the progress of shortening. */
  readonly shortening: (line: string) => void
  /** Passes a run to the report, and lets the search continue. */
  readonly note: (finding: Finding) => void
  /** In the main thread: aborts if the results of the runs in progress are no longer needed. */
  readonly givenUp?: AbortSignal | undefined
}

const searchShare = async <Options extends SearchOptions, Tally extends { cpuMs: number }, Finding>(
  { options, index, stop }: Work<Options>,
  report: (message: Message<Tally, Finding>) => void,
  { empty }: Counters<Tally>,
  find: Find<Options, Tally, Finding>,
  cpuMsNow: () => number,
  givenUp?: AbortSignal,
): Promise<void> => {
  let begun = performance.now()
  const stopFlag = new Int32Array(stop)
  const isStopped = (): boolean => Atomics.load(stopFlag, 0) !== 0
  let tally = empty()
  let reportedAt = begun
  let cpuMs = cpuMsNow()
  const measure = (): void => {
    const nowMs = cpuMsNow()
    tally.cpuMs += nowMs - cpuMs
    cpuMs = nowMs
  }
  const isOver = (): boolean => {
    const now = performance.now()
    if (now - reportedAt > reportEveryMs) {
      measure()
      report({ _tag: "Progress", tally, reached: takeReached() })
      tally = empty()
      reportedAt = now
    }
    return now - begun > 1000 * options.seconds || isStopped()
  }
  function* numbers(): Generator<number> {
    for (let number = index; !isOver(); number += options.threads) yield number
  }
  // The attempts to shorten a run do not count.
  let beforeViolation: Coverage | undefined
  const violated = (property: string, again: string, lines: readonly string[] = []): void => {
    beforeViolation ??= takeCoverage()
    report({ _tag: "Violated", property, lines: [`  unshortened run: ${again}`, ...lines] })
  }
  const shortening = (line: string): void => report({ _tag: "Shortening", line })
  const note = (finding: Finding): void => report({ _tag: "Noted", finding })
  if (options.subject !== undefined) await openSubject(options.subject)
  // The program may have to be compiled first. This time does not count, so that there is at least one run.
  begun = performance.now()
  const finding = await find({ options, numbers: numbers(), tally: () => tally, isOver, isStopped, violated, shortening, note, givenUp })
  measure()
  report({ _tag: "Done", tally, reached: takeReached(), coverage: beforeViolation ?? takeCoverage(), finding })
  if (options.subject !== undefined) closeSubject(options.subject)
}

/** Searches in this thread. Does nothing in the main thread. */
export const serveSearch = <Options extends SearchOptions, Tally extends { cpuMs: number }, Finding>(
  counters: Counters<Tally>,
  find: Find<Options, Tally, Finding>,
): void => {
  const port = parentPort
  if (port === null || threadId === 0 || !("stop" in ((workerData as object | undefined) ?? {}))) return
  void searchShare(workerData as Work<Options>, (message) => port.postMessage(message), counters, find, searchCpuMs)
}
