/** Searches the states of a specification, and shows the progress. */
import type { CheckOptions, CheckProgress, CheckResult } from "../src/explore/result.ts"
import { counted } from "../src/plural.ts"
import type { Spec } from "../src/spec.ts"
import { checkpointFolder, hasCheckpoint, type CheckpointMessages } from "./checkpoint-folder.ts"
import { interruptible } from "./interruptible.ts"
import { fullMemory, limitMemory } from "./memory.ts"
import type { CheckArguments } from "./options.ts"
import { grouped, timeText } from "./output/clock.ts"
import { dumpWriter } from "./output/dump.ts"
import { openFile } from "./output/files.ts"
import { codes, severities, type Printer } from "./output/message.ts"
import { progressText } from "./output/report.ts"
import { stateFile } from "./state-file.ts"
import { searchThreads } from "./threads/starting.ts"

/** The time between two updates of the last line of a terminal, and between two lines elsewhere, in milliseconds. */
const statusMs = 100
const lineMs = 60_000

/** Other threads are started after this time, in seconds. Shorter searches would only become slower. */
const threadsAfter = 1

/** A search, and facts that its result does not contain. */
export type SearchRun = {
  readonly result: CheckResult
  readonly isInterrupted: boolean
  /** The folder of a checkpoint with which the search can continue. */
  readonly folder: string | null
  /** True once all initial states are known. */
  readonly hasInitialStates: boolean
}

const statusText = ({ distinct, queue, depth, seconds }: CheckProgress): string =>
  `${grouped(distinct)} states, ${grouped(queue)} in the queue, depth ${depth}, ${grouped(distinct / Math.max(seconds, 0.001))} states/s`

/** Searches all states. */
export const searchStates = (spec: Spec, asked: CheckArguments, printer: Printer): SearchRun => {
  // A script can always pass -recover, also before the first checkpoint.
  const startsAgain = asked.recover !== null && !hasCheckpoint(asked.recover)
  if (startsAgain)
    printer.message(codes.general, `-recover: ${asked.recover} contains no checkpoint, so the search starts again`, severities.warning)
  const given = startsAgain ? { ...asked, recover: null } : asked
  limitMemory(given.memoryMiB)
  let hasInitialStates = given.recover !== null
  let nextLineMs = lineMs
  const userFile = given.userFile === null ? null : openFile(given.userFile)
  const messages: CheckpointMessages = {
    onSaved: (folder) => printer.message(codes.checkpoint, `Checkpointing completed at (${timeText()}): -recover ${folder}`),
    onFailed: (reason) =>
      printer.message(
        codes.general,
        `${reason}. The search continues without a new checkpoint. -metadir FOLDER selects another folder`,
        severities.warning,
      ),
  }
  const dump = given.dump === null ? null : dumpWriter(given.dump)
  // With these options, the search reports single steps, in the order in which one thread finds them.
  const threads = given.workers === 1 || given.continues || dump !== null ? null : searchThreads(spec, given.workers - 1, given.memoryMiB)
  const checkpoints = given.checkpointMinutes === 0 && given.recover === null ? null : checkpointFolder(spec, given, messages)
  if (given.recover !== null) printer.message(codes.recovery, `Starting recovery from checkpoint ${given.recover}`)
  const options: CheckOptions = {
    nowMs: () => performance.now(),
    fullMemory,
    overflow: stateFile(given.stateFolder),
    progressEveryMs: statusMs,
    onProgress: (progress) => {
      printer.status(statusText(progress))
      if (progress.seconds >= threadsAfter) threads?.start()
      if (progress.seconds * 1000 < nextLineMs) return
      nextLineMs = progress.seconds * 1000 + lineMs
      if (!printer.hasStatus) printer.message(codes.progress, progressText(progress))
    },
    onPrint: (text) => (userFile === null ? printer.line(text) : userFile.write(`${text}\n`)),
    onInitialStates: (distinct) => {
      hasInitialStates = true
      const text = `Finished computing initial states: ${counted(distinct, "distinct state")} generated at ${timeText()}.`
      printer.message(codes.initialStates, text)
    },
    ...(given.maxSeconds === null ? {} : { maxSeconds: given.maxSeconds }),
    // The violations are printed at the end, with their counterexamples.
    ...(given.continues ? { onViolated: () => undefined } : {}),
    ...(dump === null ? {} : { onTransition: dump.onTransition }),
    ...(threads === null ? {} : { helpers: threads }),
    ...(checkpoints === null ? {} : { checkpoints }),
  }
  const search = spec.search(options)
  const run = interruptible(() => search.run())
  printer.status("")
  userFile?.end()
  dump?.end()
  const result = run.isInterrupted ? search.interrupted() : run.value
  const folder = checkpoints?.end(result.outcome._tag !== "NotFinished") ?? null
  return { result, folder, isInterrupted: run.isInterrupted, hasInitialStates }
}
