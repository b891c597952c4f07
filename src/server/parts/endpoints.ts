/** Opens the client ports and the AdminServer, and starts the regular removal of old snapshots and the check of the files. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { textReaderOf } from "../../platform/small-files.ts"
import type { Service } from "../../service/service.ts"
import { formatAddress } from "../../wire/address.ts"
import { openAdministration } from "../administration/administration.ts"
import { backupCommandsOf } from "../administration/backup-commands.ts"
import { backupsOf } from "../administration/backups.ts"
import { callersOf } from "../administration/callers.ts"
import { clientCertificateCheck } from "../administration/client-certificates.ts"
import { fourLetterWord } from "../administration/four-letter-words.ts"
import type { HttpPortError } from "../administration/http-port.ts"
import { loadMeterOf } from "../administration/load-report.ts"
import { watchMemory } from "../administration/memory-warning.ts"
import { isServing, type ServerStatus } from "../administration/server-status.ts"
import { identitiesOf } from "../client-port/authentication.ts"
import * as ClientPort from "../client-port/client-port.ts"
import type { ClientPortError } from "../client-port/client-port.ts"
import type { ServiceSettings } from "../config/service-settings.ts"
import { openAutopurge } from "../disk/autopurge.ts"
import type { Database } from "../disk/database.ts"
import { watchDiskSpace } from "../disk/disk-space.ts"
import { folderMeter } from "../disk/folder-sizes.ts"
import { foldersOf } from "../disk/folders.ts"
import { openScrubbing } from "../disk/scrubbing.ts"
import { clientLogOf } from "../log/client-log.ts"
import type { Log } from "../log/log.ts"
import { budgetOf, budgetText } from "../system/budget.ts"
import { readSystem, type Services } from "../system/services.ts"
import type { System } from "../system/system.ts"
import { clientNamesCheck, nameServiceFor } from "../tls/client-names.ts"
import { openTls } from "../tls/port-tls.ts"
import type { TlsError } from "../tls/security.ts"

/** A port cannot be opened, or its TLS keys cannot be read. The message is one line that begins with the configuration key. */
export type EndpointError = ClientPortError | HttpPortError | TlsError

export type EndpointOptions = {
  readonly status: Omit<ServerStatus, "system" | "service" | "configurationText" | "clientPort" | "disk" | "load">
  readonly service: Service
  readonly database: Database
  readonly log: Log
}

/** The text of zoo.cfg, which the AdminServer shows; null if the file cannot be read any more. */
const configurationText = (file: string, system: System): string | null => {
  const found = textReaderOf(system)(file)
  return typeof found === "string" ? found : null
}

const securityOf = Effect.fnUntraced(function* ({ clientPort, tls, authentication }: ServiceSettings, log: Log) {
  if (clientPort.secure === null && !clientPort.tlsOnPlainPort) return null
  const system = yield* readSystem
  return {
    ...(yield* openTls(tls, "ssl.", log)),
    settings: tls,
    checkNames: tls.clientNames === undefined ? null : clientNamesCheck(nameServiceFor(tls.clientNames, system.network)),
    identify: (certificate) => identitiesOf(certificate, authentication),
  } satisfies ClientPort.Security
})

/** Keeps the ports open and the care of the files active until the scope closes. */
export const openEndpoints = Effect.fnUntraced(function* ({
  status: given,
  service,
  database,
  log,
}: EndpointOptions): Effect.fn.Return<ClientPort.ClientPort, EndpointError, Services | Scope.Scope> {
  const system = yield* readSystem
  const { service: settings, dataDir, dataLogDir, scrubIntervalMs } = given.config.settings
  // Undefined until both client ports are open. A four-letter word can arrive at the first port before the second one is open.
  let counters: ClientPort.ClientPort["counters"] | undefined
  const folders = foldersOf(dataDir, dataLogDir)
  const meter = folderMeter(folders, database.waits, system.files)
  const space = yield* watchDiskSpace({ folders, configFile: given.config.file, log })
  const status: ServerStatus = {
    ...given,
    system,
    get ensemble() {
      return given.ensemble
    },
    service: service.status,
    clientPort: () => counters,
    load: loadMeterOf(service, system.clock),
    disk: { ...database.waits, ...meter, ...space },
    configurationText: configurationText(given.config.file, system),
  }
  log("INFO", budgetText(budgetOf(system.machine, settings.clientPort.frameBytesMax)), "Process")
  yield* watchMemory(given.pool, log)
  const security = yield* securityOf(settings, log)
  const port = yield* ClientPort.open({
    settings: settings.clientPort,
    pool: given.pool,
    outstandingMax: settings.requests.outstandingMax,
    security,
    refused: clientLogOf(log, system.clock).closed,
    serving: { accept: service.accept, fourLetterWord: (word, { identities }, rest) => fourLetterWord(word, status, rest, identities) },
  })
  counters = port.counters
  // Tests with Testcontainers wait for ZooKeeper's words.
  for (const address of [port.plain, port.secure])
    if (address !== null) log("INFO", `binding to port ${address.host}/${formatAddress(address)}`, "Clients")
  log("INFO", `ZooKeeper audit is ${given.config.settings.log.audit === null ? "disabled" : "enabled"}.`, "Clients")
  const unified = settings.clientPort.tlsOnPlainPort ? " with and without TLS" : ""
  if (port.plain !== null)
    log("INFO", `clients are served${unified} at ${formatAddress(port.plain)}`, "Clients", { _tag: "ClientPortOpened" })
  if (port.secure !== null)
    log("INFO", `clients are served with TLS at ${formatAddress(port.secure)}`, "Clients", { _tag: "SecurePortOpened" })
  const callers = callersOf(status, port)
  const backups = backupCommandsOf({
    backups: backupsOf(database, service, 2 * settings.clientPort.frameBytesMax, system, (text) => log("WARN", text)),
    settings: settings.administration.http?.backups ?? { snapshot: false, restore: false, intervalMs: 0 },
    callers,
    isServing: () => isServing(status),
    isReadOnly: () => service.status.mode() === "read-only",
    elapsedMs: given.stats.clocks.elapsedMs,
    note: (text) => log("INFO", text),
  })
  yield* openAdministration(status, log, backups, clientCertificateCheck(security, system.clock), callers)
  yield* openAutopurge(settings.purge, database, log)
  yield* openScrubbing({
    files: database.scrubbed,
    intervalMs: scrubIntervalMs,
    isActive: () => isServing(status) && service.status.mode() !== "read-only" && status.ensemble?.state().repair === undefined,
    metrics: given.stats.metrics,
    log: (level, text, event) => log(level, text, "Database", event),
  })
  return port
})
