/**
 * Tells the operator that too few intact servers exist for a quorum, and takes the decision to continue without the missing ones. That decision
 * can lose acknowledged writes. So it arrives as a file in dataDir, and nobody can send it over the network.
 */
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { shortageText } from "../../../protocol/extensions/repair/texts.ts"
import { viewOf } from "../../../protocol/server/facts.ts"
import { continueFile } from "../../config/data-folders.ts"
import type { Inbox } from "../../inputs/inbox.ts"
import type { Log } from "../../log/log.ts"
import { Files, SystemClock } from "../../system/services.ts"

/** The pause between two equal warnings, in ms. */
const warnEveryMs = 60_000

export type ShortageOptions = {
  readonly dataDir: string
  /** False for an intact server, which never waits for its own repair. */
  readonly hasLoss: boolean
  readonly inbox: Inbox
  readonly log: Log
}

/** Returns the function that carries out `AwaitIntact`. */
export const openShortage = Effect.fnUntraced(function* ({ dataDir, hasLoss, inbox, log }: ShortageOptions) {
  const files = yield* Files
  const clock = yield* SystemClock
  const file = join(dataDir, continueFile)
  // A command that was killed leaves its file, which is no decision about the next shortage.
  if (hasLoss) yield* Effect.promise(() => files.promises.rm(file, { force: true }).catch(() => undefined))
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

  return (): void => {
    const text = shortageText(viewOf(inbox.state()))
    const atMs = clock.now()
    if (text !== undefined && (warned?.text !== text || atMs - warned.atMs >= warnEveryMs)) {
      warned = { text, atMs }
      log("WARN", text)
    }
    if (!isLooking) void lookForFile()
  }
})
