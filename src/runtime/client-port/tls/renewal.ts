/**
 * Reads keys, certificates and revocation lists again when their files change. Open connections continue. (Apache: X509Util.enableCertFileReloading,
 * FileChangeWatcher.)
 */
import { stat } from "node:fs/promises"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { TlsPrefix } from "../../config/keys.ts"
import type { TlsSettings } from "../../config/service-settings.ts"
import type { Log } from "../../server/log.ts"
import { readTls, type ServerTls } from "./security.ts"

/** Calls the listener with the new options each time the files have changed. */
export type Renewals = (listener: (tls: ServerTls) => void) => void

/** The files are compared by size and time. This also works if a file is a symbolic link to another one, as in Kubernetes. */
const intervalMs = 5000

/** The sizes and times of the files; empty for a missing file, which may be about to be replaced. */
const stateOf = async (paths: readonly string[]): Promise<string> => {
  const states = await Promise.all(
    paths.map((path) =>
      stat(path).then(
        ({ mtimeMs, size, ino }) => `${mtimeMs} ${size} ${ino}`,
        () => "",
      ),
    ),
  )
  return states.join()
}

/**
 * Watches the files until the scope closes. If they cannot be used, the server logs the reason, keeps the former keys, and tries again. Returns
 * undefined if that is not configured. Must be called before the files are read for the first time, or a change in between is never noticed.
 */
export const openRenewals = (
  settings: TlsSettings,
  prefix: TlsPrefix,
  log: Log,
  everyMs = intervalMs,
): Effect.Effect<Renewals | undefined, never, Scope.Scope> =>
  Effect.gen(function* () {
    if (!settings.renews) return undefined
    const paths = [settings.keys, settings.trusted].flatMap((file) => (file === null ? [] : [file.path]))
    const listeners: ((tls: ServerTls) => void)[] = []
    let known = yield* Effect.promise(() => stateOf(paths))
    let latest: ServerTls | undefined
    let warning = ""
    const check = async (): Promise<void> => {
      const now = await stateOf(paths)
      if (now === known) return
      const read = await Effect.runPromise(Effect.result(readTls(settings, prefix)))
      if (read._tag === "Success") {
        known = now
        latest = read.success
        warning = ""
        for (const listener of listeners) listener(read.success)
        return log("INFO", `new connections use the keys and certificates that were changed: ${paths.join(", ")}`, "Tls")
      }
      if (read.failure.message !== warning) log("WARN", `the former keys and certificates remain in use: ${read.failure.message}`, "Tls")
      warning = read.failure.message
    }
    let isChecking = false
    const timer = setInterval(() => {
      if (isChecking) return
      isChecking = true
      void check().finally(() => void (isChecking = false))
    }, everyMs)
    timer.unref()
    yield* Effect.addFinalizer(() => Effect.sync(() => clearInterval(timer)))
    return (listener) => {
      listeners.push(listener)
      // A port can open long after the files were read, for example if its address was in use.
      if (latest !== undefined) listener(latest)
    }
  })
