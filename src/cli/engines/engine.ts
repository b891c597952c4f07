/**
 * The common interface of the engines embedded, tlc and docker. An engine checks one model, reports its progress, and returns a
 * `RunResult`.
 */
import type { Effect } from "effect/Effect"
import type { ChangedLines } from "../../../packages/tla/report/changed-expressions.ts"
import type { Progress, RunResult } from "../../../packages/tla/report/run-result.ts"
import type { Model } from "../check-model/manifest.ts"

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
  /** The share of the memory from which `maxMemoryMiB` was computed; undefined if the user has given the limit. */
  readonly memoryShare?: number | undefined
}

/** The lowest limit that a share of the memory gives. */
export const leastMemoryMiB = 512

/** One model to be checked by one engine. */
export type Job = {
  readonly model: Model
  readonly engine: EngineName
  /** Absolute path of the folder with the manifest and the specifications. */
  readonly specDirectory: string
  /** The folders with modules, relative to `specDirectory`. */
  readonly library: readonly string[]
  /** The complete text of the configuration, if it is a derived one. */
  readonly configText?: string | undefined
  /** Texts that replace modules, by name. TLC takes only that of the root module, together with `configText`. */
  readonly moduleTexts?: Readonly<Record<string, string>> | undefined
  /** The lines of an edit. With them, a result of the embedded engine has the key `edit`. */
  readonly changedLines?: ChangedLines | undefined
  /** True if the embedded engine should skip the invariants and properties. */
  readonly isGraphOnly?: boolean
  readonly limits: Limits
  /** True if the result should have the cause of a violation. */
  readonly isExplained?: boolean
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
