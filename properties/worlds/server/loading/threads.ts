/** Starts threads in which functions of Node.js are simulated. */
import { type Functions, startThreads, type Threads } from "../../../engine/threads.ts"
import type { ThreadData } from "./thread.ts"

/** The file that each thread executes first. In an installed package, this file is a part of the bundle. */
const thread = new URL("thread.ts", import.meta.url)

/**
 * Starts threads that load `program`, a module whose function `functionsOf` returns the functions that can be called in the threads.
 * `mutant` is the name of a seeded fault of the server.
 */
export const simulationThreads = <Program extends Functions>(program: URL, count: number, mutant?: string): Threads<Program> =>
  startThreads(thread, count, { program: program.href, mutant } satisfies ThreadData)
