/** Locks the data folders, so that no second server uses them. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { FilesRefused } from "./recovered-files.ts"
import type { Folders } from "./file-steps.ts"
import { type Owned, ownerText, type Taken, takeFolders } from "./folder-owner.ts"
import type { Log } from "../log/log.ts"
import { readSystem, type Services } from "../system/services.ts"

/** Time to wait until another server releases its lock. A supervisor may start a server while the previous one is still shutting down. */
const waitSeconds = 5
const retryMs = 50

/** The folders cannot be locked. The cause is `FilesRefused` if another server has locked one of them, otherwise the system's error. */
export class NotOwned extends Data.TaggedError("NotOwned")<{ readonly cause: unknown }> {}

/** Locks the folders until the scope closes. Calls `lost` if the lock is lost while the server runs. */
export const ownFolders = Effect.fnUntraced(function* (
  folders: Folders,
  log: Log,
  lost: (why: string) => void,
): Effect.fn.Return<void, NotOwned, Services | Scope.Scope> {
  const system = yield* readSystem
  const take = Effect.try({
    try: (): Owned | Taken =>
      takeFolders(
        [folders.data, folders.log],
        {
          renewed: (file) =>
            log(
              "WARN",
              `${file} was removed and has been created again; leave it there, because it keeps a second server out of the folder`,
            ),
          lost,
        },
        system,
      ),
    catch: (cause) => new NotOwned({ cause }),
  })
  // Only the pauses can be interrupted. An interruption between `take` and `addFinalizer` would leave the folders locked.
  yield* Effect.uninterruptibleMask((restore) =>
    Effect.gen(function* () {
      let result = yield* take
      for (let leftMs = waitSeconds * 1000; result._tag === "Taken"; leftMs -= retryMs) {
        const { folder } = result
        const user = ownerText(result)
        if (leftMs <= 0)
          return yield* new NotOwned({
            cause: new FilesRefused(
              `${folder}: ${user} uses this folder; stop that server, or give this one a dataDir and a dataLogDir of its own`,
            ),
          })
        if (leftMs === waitSeconds * 1000) log("WARN", `${folder}: ${user} uses this folder; waiting ${waitSeconds} seconds for it to end`)
        yield* restore(Effect.sleep(retryMs))
        result = yield* take
      }
      const { release, unprotected } = result
      yield* Effect.addFinalizer(() => Effect.sync(release))
      if (unprotected !== undefined) log("WARN", `${unprotected}; a second server would not be noticed, so make sure that there is none`)
    }),
  )
})
