/**
 * The record of the last commit. After a restart, nothing else tells committed transactions from an uncommitted tail. It needs no sync,
 * because an outdated record proves less, but nothing wrong. It is overwritten in place, because a file that changes its name would make a
 * copy of the running server's folder fail. (Spec: Record in module Discarding.)
 *
 * It also says whether the tree is an unconfirmed copy, which must not become a witness by a restart; see src/protocol/extensions/digests.
 */
import { join } from "node:path"
import { crc32 } from "node:zlib"
import * as Effect from "effect/Effect"
import * as Zxid from "../../../base/zxid.ts"
import { privateMode } from "../../../platform/files.ts"
import { type KnownCommit, lastCommitOf } from "../../../protocol/extensions/repair/state.ts"
import type { Recovered } from "../../../protocol/server/state.ts"
import type { Inbox } from "../../inputs/inbox.ts"
import { Files, SystemClock } from "../../system/services.ts"

const name = "last-commit"

const copyMark = " copy"

/** The pause between two renewals, in ms. */
const renewEveryMs = 1000

/** A hung disk must not keep the process. */
const closingMs = 2000

/** All texts have the same length, so that each one covers the former one. */
const textOf = (commit: KnownCommit | undefined, isCopy = false): string => {
  const fields = commit === undefined ? "" : `${Zxid.format(commit.zxid)} ${commit.epoch} ${commit.leader}${isCopy ? copyMark : ""}`
  return `${`${fields} ${crc32(fields)}`.padEnd(63)}\n`
}

/** A server with a loss may have other data than the record is about. A power loss can leave a log that ends before the commit. */
const commitIn = (text: string, { loss, lastZxid }: Recovered): KnownCommit | undefined => {
  const [digits = "", epoch, leader] = text.split(" ")
  const zxid = Zxid.parse(digits)
  const commit = zxid && { zxid, epoch: Number(epoch), leader: Number(leader) }
  if (commit === undefined || textOf(commit, text.includes(copyMark)) !== text || loss !== undefined) return undefined
  return Zxid.compare(commit.zxid, lastZxid) <= 0 ? commit : { ...commit, zxid: lastZxid }
}

/** Reads the record, and keeps it current until the scope closes. `renew` must be called in each new epoch, whose history can lack the commit. */
export const openCommitRecord = Effect.fnUntraced(function* (folder: string, recovered: Recovered, inbox: Inbox) {
  const { promises } = yield* Files
  const clock = yield* SystemClock
  const file = join(folder, name)
  // The record is only a precaution. The log and the snapshots report a failing disk.
  let written = yield* Effect.promise(() => promises.readFile(file, "utf8").catch(() => textOf(undefined)))
  written = written.slice(0, textOf(undefined).length)
  const recorded = { knownCommit: commitIn(written, recovered), hasCopiedTree: written.includes(copyMark) }

  const renew = async (): Promise<void> => {
    const text = inbox.hasStarted() ? textOf(lastCommitOf(inbox.state()), inbox.state().copyAgreesWith !== undefined) : written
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
