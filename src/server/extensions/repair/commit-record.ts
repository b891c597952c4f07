/**
 * Keeps the file `last-commit` current; see src/store/storage/commit-record.ts. It is overwritten in place, because a file that changes its name
 * would make a copy of the running server's folder fail.
 */
import { join } from "node:path"
import * as Effect from "effect/Effect"
import * as Zxid from "../../../base/zxid.ts"
import { privateMode } from "../../../platform/files.ts"
import { type KnownCommit, lastCommitOf } from "../../../protocol/extensions/repair/state.ts"
import type { Recovered, State } from "../../../protocol/server/state.ts"
import { type CommitRecord, commitRecordIn, commitRecordName, commitRecordText, lacksLogged } from "../../../store/storage/commit-record.ts"
import type { Inbox } from "../../inputs/inbox.ts"
import { Files, SystemClock } from "../../system/services.ts"

/** The pause between two renewals, in ms. */
const renewEveryMs = 1000

/** A hung disk must not keep the process. */
const closingMs = 2000

const earlier = (one: Zxid.Zxid, other: Zxid.Zxid): Zxid.Zxid => (Zxid.compare(one, other) <= 0 ? one : other)

/** A server with a loss may have other data than the record is about. A power loss can leave a log that ends before the commit. */
const commitIn = (record: CommitRecord | undefined, { loss, lastZxid }: Recovered): KnownCommit | undefined =>
  record === undefined || loss !== undefined ? undefined : { ...record.commit, zxid: earlier(record.commit.zxid, lastZxid) }

const recordOf = (state: State): CommitRecord | undefined => {
  const commit = lastCommitOf(state)
  return commit && { commit, logged: earlier(commit.zxid, state.zab.lastLogged), isCopy: state.copyAgreesWith !== undefined }
}

/** Reads the record, and keeps it current until the scope closes. `renew` must be called in each new epoch, whose history can lack the commit. */
export const openCommitRecord = Effect.fnUntraced(function* (folder: string, recovered: Recovered, inbox: Inbox) {
  const { promises } = yield* Files
  const clock = yield* SystemClock
  const file = join(folder, commitRecordName)
  // The record is only a precaution. The log and the snapshots report a failing disk.
  let written = yield* Effect.promise(() => promises.readFile(file, "utf8").catch(() => commitRecordText(undefined)))
  written = written.slice(0, commitRecordText(undefined).length)
  const found = commitRecordIn(written)
  const recorded = { knownCommit: commitIn(found, recovered), hasCopiedTree: written.includes(" copy") }
  // Until the repair, nothing else shows the next start that the log has lost its end.
  const showsLoss = ({ repair, zab }: State): boolean => repair !== undefined && lacksLogged(found, zab.lastLogged)

  const renew = async (): Promise<void> => {
    const text = inbox.hasStarted() && !showsLoss(inbox.state()) ? commitRecordText(recordOf(inbox.state())) : written
    if (text === written) return
    const handle = await promises.open(file, "r+").catch(() => promises.open(file, "wx+", privateMode))
    await handle.write(Buffer.from(text), 0, text.length, 0).finally(() => handle.close())
    written = text
  }
  let renewal: Promise<void> | undefined
  const renewOnce = (): Promise<void> =>
    (renewal ??= renew()
      .catch(() => undefined)
      .finally(() => (renewal = undefined)))

  const timer = clock.setInterval(() => void renewOnce(), renewEveryMs)
  yield* Effect.addFinalizer(() => {
    clock.clearInterval(timer)
    // A running renewal has an earlier commit.
    return Effect.promise(() => renewOnce().then(renewOnce)).pipe(Effect.timeoutOption(closingMs))
  })
  return { recorded, renew: () => void renewOnce() }
})
