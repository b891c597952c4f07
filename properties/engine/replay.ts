/** Repetition of the runs of campaigns: by their seed, or from a file with a violating run. */
import { option, shellWord, UsageError } from "./options.ts"
import type { Origin } from "./falsify.ts"

/** The tested implementation: the protocol, a mutant, or the module of `--subject`. */
export type Tested = { readonly mutant: string | undefined; readonly subject?: string | undefined }

/** The command that repeats a run. */
export const replayCommandOf = (campaign: string, replay: Origin | string, { mutant, subject }: Tested, only?: string): string =>
  [
    `npm run campaign -- ${campaign} --replay ${typeof replay === "string" ? shellWord(replay) : `${replay.seed} --path ${replay.path}`}`,
    ...(mutant === undefined ? [] : [`--mutant ${mutant}`]),
    ...(subject === undefined ? [] : [`--subject ${shellWord(subject)}`]),
    ...(only === undefined ? [] : [`--property ${only}`]),
  ].join(" ")

export const pathOption = option(
  "PATH",
  "fast-check's path of the run of --replay, such as 17:0:3; without it, all runs of the seed are repeated",
  (given) => {
    if (given === undefined || /^\d{1,5}(?::\d{1,5})*$/.test(given)) return given
    throw new UsageError(`--path must be numbers with colons between them, as in the report of a violation, not ${JSON.stringify(given)}`)
  },
)

/** @throws UsageError for a path without its seed */
export const requireSeedWithPath = (replay: unknown, path: string | undefined): void => {
  if (path !== undefined && typeof replay !== "number") throw new UsageError("--path needs the seed of the run: add --replay SEED")
}
