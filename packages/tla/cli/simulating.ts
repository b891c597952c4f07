/** Checks random behaviours of a specification, and shows the progress. */
import { counted } from "../src/plural.ts"
import type { Spec } from "../src/spec.ts"
import type { SimulationProgress, SimulationResult } from "../src/simulation/simulation.ts"
import { interruptible } from "./interruptible.ts"
import type { CheckArguments } from "./options.ts"
import { writeBehaviour } from "./output/behaviour-file.ts"
import { grouped, timeText } from "./output/clock.ts"
import { openFile } from "./output/files.ts"
import { codes, type Printer } from "./output/message.ts"

/** The time between two updates of the last line of a terminal, and between two lines elsewhere, in milliseconds. */
const statusMs = 100
const lineMs = 60_000

/** One line with the counts of a simulation, in TLC's form. */
export const simulationText = ({ states, behaviours, meanLength, variance }: SimulationProgress): string =>
  `Progress: ${states} states checked, ${behaviours} traces generated (trace length: mean=${Math.round(meanLength)}, var(x)=${Math.round(variance)}, sd=${Math.round(Math.sqrt(variance))})`

/** A simulation, and facts that its result does not contain. */
export type SimulationRun = {
  readonly result: SimulationResult
  readonly isInterrupted: boolean
  readonly hasInitialStates: boolean
  readonly initialCount: number
}

/** Checks random behaviours until a limit is reached or a property is violated. */
export const simulateStates = (spec: Spec, given: CheckArguments, seed: string, printer: Printer): SimulationRun => {
  let hasInitialStates = false
  let initialCount = 0
  let last: SimulationProgress = { states: 0, behaviours: 0, meanLength: 0, variance: 0, seconds: 0 }
  let nextLineMs = lineMs
  const userFile = given.userFile === null ? null : openFile(given.userFile)
  const { behaviours, behaviourFile, maxSeconds, depth } = given
  const run = interruptible(() =>
    spec.simulate({
      seed,
      mode: given.simulation ?? "simulate",
      depth,
      nowMs: () => performance.now(),
      progressEveryMs: statusMs,
      onProgress: (progress) => {
        last = progress
        printer.status(
          `${grouped(progress.behaviours)} behaviours, ${grouped(progress.states)} states, mean length ${Math.round(progress.meanLength)}`,
        )
        if (progress.seconds * 1000 < nextLineMs) return
        nextLineMs += lineMs
        if (!printer.hasStatus) printer.message(codes.simulationProgress, simulationText(progress))
      },
      onPrint: (text) => (userFile === null ? printer.line(text) : userFile.write(`${text}\n`)),
      onInitialStates: (count) => {
        hasInitialStates = true
        initialCount = count
        const text = `Finished computing initial states: ${counted(count, "distinct state")} generated at ${timeText()}.`
        printer.message(codes.initialStates, text)
      },
      ...(behaviours === null ? {} : { maxBehaviours: behaviours }),
      ...(maxSeconds === null ? {} : { maxSeconds }),
      ...(behaviourFile === null ? {} : { onBehaviour: (trace, index) => writeBehaviour(behaviourFile, index, trace) }),
    }),
  )
  printer.status("")
  userFile?.end()
  const interrupted: SimulationResult = {
    ...last,
    outcome: { _tag: "NotFinished", reason: "interrupted, without an error in the behaviours that were checked" },
    trace: [],
    loopsTo: null,
    loopStep: null,
    warnings: [],
  }
  return { result: run.isInterrupted ? interrupted : run.value, isInterrupted: run.isInterrupted, hasInitialStates, initialCount }
}
