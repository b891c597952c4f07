/**
 * The common interface of the engines embedded, tlc and docker. An engine checks one model, reports its progress, and returns a
 * `RunResult`.
 */
import type { Effect } from "effect/Effect"
import type { Model } from "../check-model/manifest.ts"
import type { Step } from "../check-model/trace.ts"
import type { Cause } from "../../../packages/tla/src/index.ts"

/** The names of the engines on the command line. */
export const engineNames = ["embedded", "tlc", "docker"] as const
export type EngineName = (typeof engineNames)[number]

/** Limits of a search; null for none. A search that reaches a limit is "not finished", never a pass. */
export type Limits = {
  /** Distinct states. */
  readonly maxStates: number | null
  readonly maxSeconds: number | null
  /** Memory of one engine process or thread. */
  readonly maxMemoryMiB: number
}

/** One model to be checked by one engine. */
export type Job = {
  readonly model: Model
  readonly engine: EngineName
  /** Absolute path of the folder with the manifest and the specifications. */
  readonly specDirectory: string
  readonly limits: Limits
  /** True if the result should have the cause of a violation. */
  readonly isExplained?: boolean
}

/** The counts of a running search, defined as in TLC. */
export type Progress = {
  readonly generated: number
  readonly distinct: number
  readonly queue: number
  readonly depth: number
}

/**
 * The verdict of a run:
 * - `holds`: the search is complete and found no violation
 * - `violated`: the run found a violation; `trace` has the counterexample, if there is one
 * - `not finished`: the search reached a limit
 * - `error`: the model could not be evaluated
 * - `not checked`: the model is not assigned to this engine
 */
export type Verdict = "holds" | "violated" | "not finished" | "error" | "not checked"

/** The result of one engine for one model. */
export type RunResult = {
  readonly verdict: Verdict
  /**
   * The violated invariant or property, `Deadlock` or `Assumption`. Null if there is no violation, or if the engine does not name the
   * violated property.
   */
  readonly property: string | null
  /** The reason for a verdict other than `holds`, such as an error message or the reached limit. */
  readonly detail: string | null
  readonly distinct: number
  readonly generated: number
  /** Levels of the state graph; for a violation, number of states in the counterexample. */
  readonly diameter: number
  readonly seconds: number
  readonly warnings: readonly string[]
  readonly trace: readonly Step[]
  /** The part of the violated formula that is false, if it was asked for and the engine can find it. */
  readonly cause?: Cause | null
}

/** `Ready` if the engine can run on this machine; otherwise `Missing`, with instructions for its installation. */
export type Readiness = { readonly _tag: "Ready"; readonly description: string } | { readonly _tag: "Missing"; readonly install: string }

export type Engine = {
  readonly name: EngineName
  readonly readiness: Readiness
  /** Returns the command that `--dry-run` prints, even if the engine is not installed. */
  readonly commandLine: (job: Job) => string
  readonly run: (job: Job, onProgress: (progress: Progress) => void) => Effect<RunResult>
}

/** The result of a job whose search did not run or has no counts. */
export const withoutSearch = (verdict: "error" | "not checked" | "not finished", detail: string): RunResult => ({
  verdict,
  property: null,
  detail,
  distinct: 0,
  generated: 0,
  diameter: 0,
  seconds: 0,
  warnings: [],
  trace: [],
})
