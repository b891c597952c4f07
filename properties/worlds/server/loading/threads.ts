/** Starts threads in which functions of Node.js are simulated. */
import { type Functions, startThreads, type Threads } from "../../../engine/threads.ts"
import type { Counting, ThreadData } from "./thread.ts"

/** The file that each thread executes first. In an installed package, this file is a part of the bundle. */
const thread = new URL("thread.ts", import.meta.url)

/**
 * Starts threads that load `program`, a module whose function `functionsOf` returns the functions that can be called in the threads.
 */
export const simulationThreads = <Program extends Functions>(
  program: URL,
  count: number,
  mutant?: ThreadData["mutant"],
  isCounted = false,
): Threads<Program & Counting> => startThreads(thread, count, { program: program.href, mutant, isCounted } satisfies ThreadData)

/** The simulator of a campaign. */
export const simulatorOf =
  <Program extends Functions>(program: URL) =>
  (mutant: ThreadData["mutant"], isCounted = false): Threads<Program & Counting> =>
    simulationThreads<Program>(program, 1, mutant, isCounted)
