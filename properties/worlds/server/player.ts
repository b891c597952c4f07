/** Plays simulated runs in a thread of its own, because a simulation replaces functions of Node.js for the whole thread. */
import { type GivenName, violationsOf } from "./checks/properties.ts"
import { simulationThreads } from "./loading/threads.ts"
import { failedOutcome, type Outcome, type Plan } from "./plan.ts"
import type { Runs } from "./runs.ts"

/** The real time without a sign of life after which a run counts as endless, in ms. */
const endlessMs = 120_000

export type Player = {
  readonly play: (plan: Plan) => Promise<Outcome>
  /** The processor time of all runs so far, in ms. Unlike the real time, it does not depend on other programs. */
  readonly processorMs: () => number
  readonly close: () => void
}

/**
 * Starts a thread that plays runs. If `mutant` is defined, all simulated servers have this seeded fault. If `property` is defined, only its
 * violations are reported.
 */
export const playerOf = (mutant: string | undefined, property?: GivenName): Player => {
  const start = () => simulationThreads<Runs>(new URL("runs.ts", import.meta.url), 1, mutant)
  let thread = start()
  let formerMs = 0
  return {
    processorMs: () => formerMs + thread.processorMs(),
    play: async (plan) => {
      const begunAtMs = performance.now()
      const signs = new Int32Array(new SharedArrayBuffer(4))
      let seen = -1
      let timer: NodeJS.Timeout | undefined
      // A run can take long if other programs keep the machine busy.
      const endless = new Promise<never>((_, reject) => {
        timer = setInterval(() => {
          if (signs[0] === seen) reject(new Error(`the simulation has stopped for ${endlessMs / 1000} s of real time`))
          seen = signs[0] ?? 0
        }, endlessMs)
      })
      try {
        const outcome = await Promise.race([thread.call("play", { plan, signs }), endless])
        return property === undefined ? outcome : { ...outcome, wrong: violationsOf(property, outcome.wrong) }
      } catch (error) {
        // The result has only the message. The stack shows the place of an error in the simulation itself.
        console.error(error)
        // The processor time of the failed run is unknown, so its real time counts instead. Otherwise, a search with a limit of processor
        // time might never end if every thread fails at its start.
        formerMs += thread.processorMs() + (performance.now() - begunAtMs)
        void thread.close()
        thread = start()
        return failedOutcome(String(error))
      } finally {
        clearInterval(timer)
      }
    },
    close: () => void thread.close(),
  }
}
