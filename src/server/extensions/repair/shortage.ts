/**
 * Tells the operator that this server waits for missing servers, and takes the decision to continue without them. That decision
 * can lose acknowledged writes. So it arrives as a file in dataDir, and nobody can send it over the network.
 */
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { type Ensemble, votersOf, weightsOf } from "../../../base/ensemble.ts"
import { shortageText } from "../../../protocol/extensions/repair/texts.ts"
import { viewOf } from "../../../protocol/server/facts.ts"
import type { Step } from "../../../protocol/server/state.ts"
import { missingVotersText } from "../../../protocol/server/waits.ts"
import { continueFile } from "../../config/data-folders.ts"
import type { Database } from "../../disk/database.ts"
import type { Inbox } from "../../inputs/inbox.ts"
import type { Log } from "../../log/log.ts"
import { Files, SystemClock } from "../../system/services.ts"

/** The pause between two equal warnings, in ms. */
const warnEveryMs = 60_000

/** The time for which a missing voter is only taken to be starting, in ms. */
const startingMs = 3000

export type ShortageOptions = {
  readonly dataDir: string
  readonly database: Pick<Database, "identity" | "recovered">
  readonly ensemble: Ensemble
  readonly inbox: Inbox
  readonly log: Log
}

/** Returns the function that carries out `AwaitIntact`, and one that must be called after every step. */
export const openShortage = Effect.fnUntraced(function* ({ dataDir, database, ensemble, inbox, log }: ShortageOptions) {
  const files = yield* Files
  const clock = yield* SystemClock
  const file = join(dataDir, continueFile)
  const { voters, joint = voters, weights, jointWeights = weights } = database.identity
  const hasNewList = [voters, joint].some((list) => list.length > 0 && list.join() !== votersOf(ensemble).join())
  const hasNewWeights = weights !== weightsOf(ensemble) || jointWeights !== weights
  const mayWait = database.recovered.loss !== undefined || hasNewList || hasNewWeights
  // A command that was killed leaves its file, which is no decision about the next shortage.
  if (mayWait) yield* Effect.promise(() => files.promises.rm(file, { force: true }).catch(() => undefined))
  let warned: { readonly text: string; readonly atMs: number } | undefined
  let isLooking = false

  const lookForFile = async (): Promise<void> => {
    isLooking = true
    const isFound = await files.promises.unlink(file).then(
      () => true,
      () => false,
    )
    isLooking = false
    if (!isFound) return
    log("WARN", "continues without the missing data, as an operator has requested")
    inbox.feed({ _tag: "ContinueRequested" })
  }

  const awaitOperator = (text: string | undefined, atMs: number): void => {
    if (text !== undefined && (warned?.text !== text || atMs - warned.atMs >= warnEveryMs)) {
      warned = { text, atMs }
      log("WARN", text)
    }
    if (!isLooking) void lookForFile()
  }

  let missingSinceMs: number | undefined
  return {
    awaitIntact: (): void => awaitOperator(shortageText(viewOf(inbox.state())), clock.now()),
    step: ({ input, state }: Step): void => {
      if (input?._tag !== "HalfTick") return
      const text = missingVotersText(viewOf(state))
      if (text === undefined) return void (missingSinceMs = undefined)
      const atMs = clock.now()
      missingSinceMs ??= atMs
      awaitOperator(atMs - missingSinceMs < startingMs ? undefined : text, atMs)
    },
  }
})
