/** Runs the solver z3, which is not a part of the package. */
import { setTimeout } from "node:timers/promises"
import type { Question, Solver } from "../src/prove/solver.ts"

/** The running solver. `stop` ends its threads, which would keep Node.js running. */
export type RunningSolver = { readonly solve: Solver; readonly stop: () => Promise<void> }

/** The error for a missing package. */
export class MissingSolver extends Error {
  override readonly name = "MissingSolver"
  constructor() {
    super("the prover needs the package z3-solver: npm install z3-solver@5.2.0")
  }
}

/** The options of a proof: the solver uses formulas with quantifiers only as their patterns say. */
const proofOptions = { auto_config: "false", "smt.mbqi": "false", "smt.qi.eager_threshold": "3" }

/** The functions of the WebAssembly module, which have no types. */
type Emscripten = {
  readonly HEAPU32: Uint32Array
  readonly _malloc: (length: number) => number
  readonly _free: (address: number) => void
  readonly _async_Z3_eval_smtlib2_string: (context: unknown, text: number) => void
  readonly async_call: (run: () => void) => Promise<string>
  readonly PThread: { readonly runningWorkers: readonly unknown[]; readonly terminateAllThreads: () => void }
}

/**
 * Runs a text in SMT-LIB. `Z3.eval_smtlib2_string` cannot be used: it frees the text when it returns, but another thread still reads it.
 */
const evaluate = async (module: Emscripten, context: unknown, text: string): Promise<string> => {
  const bytes = Buffer.from(`${text}\0`)
  const address = module._malloc(bytes.length)
  try {
    new Uint8Array(module.HEAPU32.buffer).set(bytes, address)
    return await module.async_call(() => module._async_Z3_eval_smtlib2_string(context, address))
  } finally {
    module._free(address)
  }
}

/** Loads the solver. */
export const startSolver = async (): Promise<RunningSolver> => {
  const { init } = await import("z3-solver").catch(() => {
    throw new MissingSolver()
  })
  // On a busy machine, the module would report that it is still loading.
  const { Z3, em } = await init({ printErr: () => undefined })
  const module = em as Emscripten
  const solve = async ({ text, steps, hasPatterns }: Question): Promise<readonly string[]> => {
    // The solver ignores options in the text.
    Z3.global_param_reset_all()
    for (const [name, value] of Object.entries(hasPatterns ? proofOptions : {})) Z3.global_param_set(name, value)
    Z3.global_param_set("rlimit", String(steps))
    const config = Z3.mk_config()
    const context = Z3.mk_context(config)
    Z3.del_config(config)
    try {
      return (await evaluate(module, context, text)).trim().split("\n")
    } finally {
      Z3.del_context(context)
    }
  }
  const stop = async (): Promise<void> => {
    while (module.PThread.runningWorkers.length > 0) await setTimeout(1)
    module.PThread.terminateAllThreads()
  }
  return { solve, stop }
}
