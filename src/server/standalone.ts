/** A standalone server: serves clients from its own log, without an ensemble. (Apache: ZooKeeperServerMain.) */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Service } from "../service/service.ts"
import { serverStats } from "./administration/server-stats.ts"
import { watchDigests } from "./administration/wrong-digest.ts"
import { clocksOf, keyNodeIn, openAuditLog, openService, refuseReconfig, serviceSettingsOf, standaloneId } from "./parts/clients.ts"
import type { StandaloneConfig } from "./config/load.ts"
import type { Database } from "./disk/database.ts"
import { type EndpointError, openEndpoints } from "./parts/endpoints.ts"
import { DiskError, openFiles } from "./parts/files.ts"
import type { Log } from "./log/log.ts"
import { type KerberosError, openAuthentication } from "./parts/logins.ts"
import { secretsOf } from "./parts/session-secrets.ts"
import { type StandaloneLog, standaloneLog } from "./parts/standalone-log.ts"
import { readSystem, type Services } from "./system/services.ts"

export type StandaloneServer = {
  readonly database: Database
  readonly service: Service
  /** Never succeeds. Fails when a disk operation fails. The server must then end. */
  readonly defect: Effect.Effect<never, DiskError>
}

/** Starts a standalone server that runs until the scope closes. */
export const openStandalone = Effect.fnUntraced(function* ({
  config,
  log,
}: {
  readonly config: StandaloneConfig
  readonly log: Log
}): Effect.fn.Return<StandaloneServer, DiskError | EndpointError | KerberosError, Services | Scope.Scope> {
  const system = yield* readSystem
  const { settings } = config
  const defect = yield* Deferred.make<never, DiskError>()
  const stats = serverStats(clocksOf(system.clock), system.sizes)
  const database = yield* openFiles(settings, stats, log, {
    alone: true,
    done: (done) => transactions.done(done),
    failed: (error) => Deferred.doneUnsafe(defect, Effect.fail(error)),
  })
  // Later digests come from this tree itself, so they cannot end the report.
  watchDigests(database.state().wrongDigests, stats, log, false)
  const tree = () => database.state().tree
  const transactions: StandaloneLog = standaloneLog(database, (applied) => {
    service.applied(applied)
    stats.applied(tree(), applied)
  })
  const reconfigure = settings.reconfigEnabled ? refuseReconfig : undefined
  const serviceSettings = serviceSettingsOf(settings.service, settings.tickTimeMs, reconfigure, log, standaloneId, system)
  const { pool } = serviceSettings.prepare
  const service: Service = yield* openService({
    settings: serviceSettings,
    leaderServes: true,
    dependencies: {
      tree,
      authentication: yield* openAuthentication(settings, keyNodeIn(tree), log),
      secrets: secretsOf(settings.service.sessions.secretPasswords, system.randomness),
      audit: yield* openAuditLog(settings.log.audit, log),
      propose: transactions.propose,
      forward: () => undefined,
      revalidate: () => undefined,
      answerSync: () => undefined,
    },
  })
  log("INFO", `standalone server, configured by ${config.file}`, "Server", { _tag: "StartedStandalone" })
  service.serve("standalone", 0)
  database.established()
  yield* openEndpoints({ status: { config, replica: database.state, ensemble: null, stats, pool }, service, database, log })
  return { database, service, defect: Deferred.await(defect) }
})
