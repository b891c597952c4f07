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

export const pathOption = option("PATH", "fast-check's path of the run of --replay, such as 17:0:3", (given) => {
  if (given === undefined || /^\d{1,5}(?::\d{1,5})*$/.test(given)) return given
  throw new UsageError(`--path must be numbers with colons between them, as in the report of a violation, not ${JSON.stringify(given)}`)
})

/** A campaign takes many runs from one seed, so another one could pass in place of the violating run. @throws UsageError if one option is missing */
export const requireSeedWithPath = (replay: unknown, path: string | undefined): void => {
  if (path !== undefined && typeof replay !== "number") throw new UsageError("--path needs the seed of the run: add --replay SEED")
  if (path === undefined && typeof replay === "number")
    throw new UsageError(`--replay ${replay} needs --path, because a seed has many runs; use the complete command from the report`)
}
