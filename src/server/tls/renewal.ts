/**
 * Reads keys, certificates and revocation lists again when their files change. Open connections continue. (Apache: X509Util.enableCertFileReloading,
 * FileChangeWatcher.)
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Files } from "../../platform/files.ts"
import type { TlsPrefix } from "../config/keys.ts"
import type { TlsSettings } from "../config/service-settings.ts"
import type { Log } from "../log/log.ts"
import { readSystem, type Services } from "../system/services.ts"
import { loadPkcs12 } from "./key-store.ts"
import { readTls, type ServerTls } from "./security.ts"

/** Calls the listener with the new options each time the files have changed. */
export type Renewals = (listener: (tls: ServerTls) => void) => void

/** The files are compared by size and time. This also works if a file is a symbolic link to another one, as in Kubernetes. */
const intervalMs = 5000

/** The sizes and times of the files; empty for a missing file, which may be about to be replaced. */
const stateOf = async (paths: readonly string[], files: Files): Promise<string> => {
  const states: string[] = []
  for (const path of paths)
    states.push(
      await files.promises.stat(path).then(
        ({ mtimeMs, size, ino }) => `${mtimeMs} ${size} ${ino}`,
        () => "",
      ),
    )
  return states.join()
}

/**
 * The last check of each server, by its log. The checks for all ports of a server take turns. So a hanging volume occupies only one of the
 * threads that Node.js has for files.
 */
const lastChecks = new WeakMap<Log, Promise<void>>()

/**
 * Watches the files until the scope closes. If they cannot be used, the server logs the reason, keeps the former keys, and tries again. Returns
 * undefined if that is not configured. Must be called before the files are read for the first time, or a change in between is never noticed.
 */
export const openRenewals = (
  settings: TlsSettings,
  prefix: TlsPrefix,
  log: Log,
  everyMs = intervalMs,
): Effect.Effect<Renewals | undefined, never, Services | Scope.Scope> =>
  Effect.gen(function* () {
    if (!settings.renews) return undefined
    const system = yield* readSystem
    const files = [settings.keys, settings.trusted].filter((file) => file !== null)
    const paths = files.map(({ path }) => path)
    // A Java key store can be replaced by a PKCS#12 file. Loading its reader only then would block the running server.
    if (files.some(({ format }) => format !== "PEM")) yield* Effect.promise(loadPkcs12)
    const listeners: ((tls: ServerTls) => void)[] = []
    let known = yield* Effect.promise(() => stateOf(paths, system.files))
    const run = Effect.runPromiseWith(yield* Effect.context<Services>())
    let latest: ServerTls | undefined
    let warning = ""
    const check = async (): Promise<void> => {
      const now = await stateOf(paths, system.files)
      if (now === known) return
      const read = await run(Effect.result(readTls(settings, prefix)))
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
    /** The number of intervals since the last check began; undefined if it has ended. */
    let intervals: number | undefined
    const timer = system.clock.setInterval(() => {
      if (intervals !== undefined) {
        intervals += 1
        if (intervals === Math.ceil(intervalMs / everyMs))
          log("WARN", `the former keys and certificates remain in use while a volume hangs: ${paths.join(", ")}`, "Tls")
        return
      }
      intervals = 0
      const checked = (lastChecks.get(log) ?? Promise.resolve()).then(check, check)
      lastChecks.set(log, checked)
      void checked.finally(() => void (intervals = undefined))
    }, everyMs)
    timer.unref()
    yield* Effect.addFinalizer(() => Effect.sync(() => system.clock.clearInterval(timer)))
    return (listener) => {
      listeners.push(listener)
      // A port can open long after the files were read, for example if its address was in use.
      if (latest !== undefined) listener(latest)
    }
  })
