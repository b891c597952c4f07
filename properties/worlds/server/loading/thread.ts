/** A thread in which functions of Node.js are simulated. */
import * as nodeModule from "node:module"
import { tmpdir } from "node:os"
import { join, posix } from "node:path"
import { workerData } from "node:worker_threads"
import { type BlockCounts, startCounting } from "../../../engine/block-counts.ts"
import { type Functions, serveCalls } from "../../../engine/threads.ts"
import { openArchive } from "./archive.ts"
import type { EnterWorld } from "../system/install.ts"
import { type Mutation, plant } from "../../../engine/mutants/loader.ts"
import { sourceMutants } from "../mutants/sources.ts"

/** The arguments of the thread. */
export type ThreadData = {
  /** The URL of a module. Its function `functionsOf` returns the functions that can be called in this thread. */
  readonly program: string
  /** The server's mutant, or its name. An installed package has only those with names. */
  readonly mutant: string | Mutation | undefined
  /** True if the thread counts the blocks of code that it runs. */
  readonly isCounted?: boolean
}

/** The function that each thread has besides those of its program. */
export type Counting = { readonly blockCounts: (nothing: undefined) => Promise<BlockCounts> }

type Installation = { readonly install: () => EnterWorld }
type Program = { readonly functionsOf: (enterWorld: EnterWorld) => Functions }

/** Changes the sources of the server first, then replaces the functions, and loads the program with the server last. */
const start = async ({ program, mutant, isCounted = false }: ThreadData): Promise<void> => {
  const counts = isCounted ? startCounting() : () => []
  // Without a cache, half of the time of a short run is compilation. Node.js has this function since version 22.1.
  const enableCompileCache = Reflect.get(nodeModule, "enableCompileCache") as ((folder: string) => void) | undefined
  if (!isCounted) enableCompileCache?.(join(tmpdir(), "zoocheck-compile-cache"))
  // An installed package has no source files. Its archive contains the changed server, also with each mutant.
  const load = program.endsWith(".ts") ? undefined : openArchive(mutant as string | undefined)
  if (load === undefined && mutant !== undefined) {
    const mutation = typeof mutant === "string" ? sourceMutants[mutant] : mutant
    if (mutation === undefined) throw new RangeError(`there is no mutant ${JSON.stringify(mutant)}`)
    plant(mutation.edits)
  }
  // The simulated world needs the real functions of Node.js, so its modules must be loaded before `install` replaces these functions.
  const [installation] = load
    ? [load("properties-worlds-server-system-install"), load("properties-worlds-server-system-world")]
    : await Promise.all([import("../system/install.ts"), import("../system/world.ts")])
  const enterWorld = (installation as Installation).install()
  const { functionsOf } = (load ? load(posix.basename(program, ".js")) : await import(program)) as Program
  // A simulated process that was ended can leave promises that are rejected later.
  process.on("unhandledRejection", () => undefined)
  serveCalls({ ...functionsOf(enterWorld), blockCounts: async () => counts() })
}

void start(workerData as ThreadData)
