/** A trial raises an ordinary load on new servers until they fail. It has its own process and network, so nothing remains of a failed load. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { text } from "node:stream/consumers"
import { fileURLToPath } from "node:url"
import type { Program } from "../../../../src/testing/programs.ts"
import { containedNode } from "./container.ts"
import { ordinaryLoads, type OrdinaryName } from "./ordinary-loads.ts"

export type Trial = {
  readonly load: OrdinaryName
  readonly program: Program
  readonly size: 1 | 3
  readonly memoryMib: number
  /** In rising order. */
  readonly amounts: readonly number[]
}

export type TrialResult = {
  /** The largest amount that was served, or 0. */
  readonly served: number
  /** The highest memory of a server before the first amount, and up to the served one. */
  readonly baseMib: number
  readonly peakMib: number
  /** The first amount that was not served. */
  readonly failure?: { readonly amount: number; readonly reason: string; readonly peakMib: number }
}

/** A key with its certificate for the loads with TLS. The package does not have it. */
export const pem = fileURLToPath(new URL("../../../../test/server/client-port/fixtures/server.pem", import.meta.url))

const trialProgram = fileURLToPath(new URL("trial-program.ts", import.meta.url))

/** @throws an error if the servers do not start */
export const runTrial = async (trial: Trial): Promise<TrialResult> => {
  const child = spawn("unshare", [...containedNode(trial.memoryMib, ordinaryLoads[trial.load]), trialProgram, JSON.stringify(trial)])
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")])
  if (child.exitCode !== 0) throw new Error(`the load ${trial.load} could not run: ${errors.trim() || child.signalCode}`)
  return JSON.parse(output) as TrialResult
}
