/** Opens the AdminServer and the endpoint for Prometheus, if they are enabled. (Apache: JettyAdminServer, UnifiedConnectionFactory.) */
import type { X509Certificate } from "node:crypto"
import type { Socket } from "node:net"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { type Address, formatAddress } from "../../wire/address.ts"
import { secureArrivals } from "../client-port/secure-arrivals.ts"
import { openTls } from "../tls/port-tls.ts"
import type { TlsError } from "../tls/security.ts"
import type { TlsPrefix } from "../config/keys.ts"
import type { HttpSettings } from "../config/service-settings.ts"
import { formatIp } from "../../platform/host-addresses.ts"
import { type Log, logRejections } from "../log/log.ts"
import { readSystem, type Services } from "../system/services.ts"
import type { BackupCommands } from "./backup-commands.ts"
import { type Callers, callersOf } from "./callers.ts"
import type { IsClientCertificate } from "./client-certificates.ts"
import {
  awaitedCommandNames,
  commandNames,
  hasPublicPart,
  measuresFolders,
  refusalPieces,
  runAwaitedCommand,
  runCommand,
  wordOf,
} from "./commands.ts"
import { observeCollections } from "./vm-metrics.ts"
import { type HttpAnswer, type HttpPortError, type HttpRequest, type HttpSecurity, notFound, openHttpPort } from "./http-port.ts"
import { unknownAddress } from "./local-requests.ts"
import { prometheusText } from "./prometheus.ts"
import { diskFailure, type ServerStatus } from "./server-status.ts"

/** Limit for connections whose handshake is incomplete. Above it, the oldest one is closed. */
const pendingMax = 64

/** Reads the keys. Returns undefined without TLS. */
const httpSecurityOf: (
  settings: Pick<HttpSettings, "secure" | "idleTimeoutMs">,
  prefix: TlsPrefix,
  log: Log,
  isClient?: IsClientCertificate,
) => Effect.Effect<HttpSecurity | undefined, TlsError, Services | Scope.Scope> = Effect.fnUntraced(function* (
  { secure, idleTimeoutMs },
  prefix,
  log,
  isClient,
) {
  if (secure === null) return undefined
  const system = yield* readSystem
  const tls = yield* openTls(secure.tls, prefix, log)
  const refused = logRejections(log, "AdminServer")
  return (add) => {
    const pending = new Set<Socket>()
    const ofClients = new WeakSet<X509Certificate>()
    const arrivals = secureArrivals({
      system,
      ...tls,
      // Other callers stay connected without an identity, because probes and monitoring need none.
      checkNames:
        isClient === undefined
          ? null
          : async (certificate, address, isWaiting) => {
              if (await isClient(certificate, address, isWaiting)) ofClients.add(certificate)
              return undefined
            },
      handshakeTimeoutMs: idleTimeoutMs,
      detectionTimeoutMs: secure.tls.detectionTimeoutMs,
      secured: (socket, certificate, accepted) => {
        if (accepted !== undefined) pending.delete(accepted)
        add(socket, certificate !== undefined && ofClients.has(certificate) ? certificate : undefined)
      },
      plain: secure.acceptsPlain
        ? (socket, first) => {
            pending.delete(socket)
            socket.unshift(first)
            add(socket)
          }
        : null,
      refuse: (socket, reason, why) => {
        refused(reason, why, formatIp(socket.remoteAddress ?? ""))
        socket.destroy()
      },
    })
    return {
      ...arrivals,
      arrived: (socket) => {
        const [oldest] = pending
        if (oldest !== undefined && pending.size >= pendingMax) oldest.destroy()
        pending.add(socket)
        socket.once("close", () => void pending.delete(socket))
        arrivals.arrived(socket)
      },
    }
  }
})

const listText = (path: string, names: readonly string[]): string =>
  names.map((name) => `<a href="${path}/${name}">${name}</a>\n<br/>\n`).join("")

const decoded = (part: string): string | undefined => {
  try {
    return decodeURIComponent(part)
  } catch {
    return undefined
  }
}

/**
 * The words of the commands that change the server. A page of another origin can send a GET request, but it can neither read the answer
 * nor add the header Authorization, which backups need.
 */
const changingWords: ReadonlySet<string> = new Set(["crst", "srst", "stmk"])

const callerFor = (word: string, request: HttpRequest): HttpRequest =>
  request.isCrossOrigin === true && changingWords.has(word) ? { ...request, address: unknownAddress } : request

/** The names of this machine, and those that the configuration gives to this server. */
const ownNamesOf = ({ system, config }: ServerStatus): readonly string[] => {
  const { administration, clientPort } = config.settings.service
  const machine = system.machine.hostName()
  const addresses = [config.own, config.own?.client, clientPort.plain, clientPort.secure, administration.http, administration.prometheus]
  return [machine, machine.replace(/\..*/, ""), ...addresses.flatMap((address) => address?.host ?? [])]
}

/**
 * Creates the handler of requests. `commandUrl`, such as `/commands`, returns the list of commands, and `/commands/NAME` runs a command. If
 * one of ZooKeeper's commands fails, the status is still 200, and the JSON contains the error. A caller without the right gets 403.
 * Probes only look at the status, so `ruok` has 503 while the disk hangs.
 */
const adminAnswers = (
  status: ServerStatus,
  commandUrl: string,
  backups: BackupCommands | null,
  { wordRefusal, readRights }: Callers,
): ((url: URL, request: HttpRequest) => HttpAnswer | Promise<HttpAnswer>) => {
  const path = commandUrl.replace(/\/+$/, "")
  const names = [...commandNames, ...awaitedCommandNames, ...(backups === null ? [] : ["restore", "snapshot"])].toSorted()
  const headers = { "Content-Type": "application/json" }
  return ({ pathname, searchParams }, request) => {
    if (pathname === path || pathname === `${path}/`)
      return { status: 200, body: listText(path, names), headers: { "Content-Type": "text/html; charset=utf-8" } }
    if (!pathname.startsWith(`${path}/`)) return notFound
    const name = decoded(pathname.slice(path.length + 1))
    if (name === undefined) return notFound
    const backup = backups?.run(name, searchParams, request)
    if (backup !== undefined) return backup
    const word = wordOf(name)
    const refusal = word === undefined ? undefined : wordRefusal(word, callerFor(word, request))
    if (refusal !== undefined && !hasPublicPart(name)) return { status: 403, body: refusalPieces(name, refusal), headers }
    const awaited = runAwaitedCommand(name, status)
    if (awaited !== undefined) return awaited.then((answer) => ({ ...answer, headers }))
    const code = name === "ruok" && diskFailure(status) !== undefined ? 503 : 200
    const answer = { status: code, body: runCommand(name, searchParams, status, refusal !== undefined, readRights(request)), headers }
    // The command runs when its body is read.
    return (measuresFolders(name) ? status.disk.measure()?.then(() => answer) : undefined) ?? answer
  }
}

/** The addresses on which the endpoints listen; null for an endpoint that is not open. Of two ports for metrics, this is the one with TLS. */
export type Administration = { readonly admin: Address | null; readonly metrics: Address | null }

/** The default port of the AdminServer. */
const defaultPort = 8080

const metricsIdleTimeoutMs = 30_000

/** The content type of `prometheusText`. */
const prometheusType = "text/plain; version=0.0.4; charset=utf-8"

/**
 * True if the server starts without the AdminServer when the port is in use. As in ZooKeeper, a member of an ensemble always starts,
 * because the ensemble may need it for a quorum. A standalone server of ZooKeeper does not start in this case. A standalone server of
 * zoocheck starts if the port is the default, 8080, because other programs often use that port.
 */
const startsWithoutAdminServer = ({ ensemble, isMember }: ServerStatus, port: number): boolean =>
  ensemble !== null || isMember === true || port === defaultPort

/** The longest backup that can be restored, in bytes. */
const backupBytesMax = 2 ** 30

const openAdminServer = Effect.fnUntraced(function* (
  status: ServerStatus,
  log: Log,
  backups: BackupCommands | null,
  isClient: IsClientCertificate | undefined,
  callers: Callers,
): Effect.fn.Return<Address | null, HttpPortError | TlsError, Services | Scope.Scope> {
  const { administration, clientPort } = status.config.settings.service
  const { http } = administration
  if (http === null) return null
  const { port, path, idleTimeoutMs } = http
  const host = http.host ?? (clientPort.plain ?? clientPort.secure)?.host ?? "127.0.0.1"
  const secure = yield* httpSecurityOf(http, "ssl.quorum.", log, isClient)
  const nameIn = ({ pathname }: URL): string => pathname.split("/").at(-1) ?? ""
  return yield* openHttpPort({
    key: "admin.serverPort",
    address: { host, port },
    otherwise: "admin.enableServer=false",
    idleTimeoutMs,
    ownNames: () => ownNamesOf(status),
    answer: adminAnswers(status, path, backups, callers),
    ...(secure === undefined ? {} : { secure }),
    ...(backups === null ? {} : { post: { bytesMax: backupBytesMax, refusal: (url, request) => backups.refusal(nameIn(url), request) } }),
  }).pipe(
    Effect.tap((address) =>
      Effect.sync(() => {
        // Tests with Testcontainers wait for ZooKeeper's words.
        log("INFO", `Started AdminServer on address ${address.host}, port ${address.port} and command URL ${path}`, "AdminServer")
        log("INFO", `the AdminServer answers at http${secure === undefined ? "" : "s"}://${formatAddress(address)}${path}`, "AdminServer")
      }),
    ),
    Effect.catch((error) => {
      if (!startsWithoutAdminServer(status, port)) return Effect.fail(error)
      log("WARN", `starting without the AdminServer: ${error.message}`, "AdminServer")
      return Effect.succeed(null)
    }),
  )
})

const openMetrics = Effect.fnUntraced(function* (
  status: ServerStatus,
  log: Log,
  isClient: IsClientCertificate | undefined,
  { readRights }: Callers,
): Effect.fn.Return<Address | null, HttpPortError | TlsError, Services | Scope.Scope> {
  const { prometheus } = status.config.settings.service.administration
  if (prometheus === null) return null
  const { host, port: plainPort, secure: https, processInfo } = prometheus
  if (processInfo) observeCollections()
  const open = Effect.fnUntraced(function* (key: HttpPortError["key"], port: number, security: HttpSettings["secure"]) {
    const secure = yield* httpSecurityOf({ secure: security, idleTimeoutMs: metricsIdleTimeoutMs }, "metricsProvider.ssl.", log, isClient)
    const address = yield* openHttpPort({
      key,
      address: { host, port },
      otherwise: "remove metricsProvider.className",
      idleTimeoutMs: metricsIdleTimeoutMs,
      ownNames: () => ownNamesOf(status),
      // Passwords do not count here, or outsiders could test them at this port.
      answer: ({ pathname }, request) =>
        pathname === "/metrics"
          ? {
              status: 200,
              body: prometheusText(status, processInfo, readRights({ ...request, authorization: undefined })),
              headers: { "Content-Type": prometheusType },
            }
          : notFound,
      ...(secure === undefined ? {} : { secure }),
    })
    log("INFO", `metrics for Prometheus are at http${secure === undefined ? "" : "s"}://${formatAddress(address)}/metrics`, "AdminServer")
    return address
  })
  const acceptsPlain = plainPort === https?.port
  const plain = plainPort === null || acceptsPlain ? null : yield* open("metricsProvider.httpPort", plainPort, null)
  return https === null ? plain : yield* open("metricsProvider.httpsPort", https.port, { tls: https.tls, acceptsPlain })
})

/**
 * Opens both endpoints until the scope closes. Fails if the port for metrics is in use. If the port of the AdminServer is in use,
 * `startsWithoutAdminServer` decides if the server starts.
 */
export const openAdministration = Effect.fnUntraced(function* (
  status: ServerStatus,
  log: Log,
  backups: BackupCommands | null = null,
  isClient?: IsClientCertificate,
  callers: Callers = callersOf(status),
): Effect.fn.Return<Administration, HttpPortError | TlsError, Services | Scope.Scope> {
  const admin = yield* openAdminServer(status, log, backups, isClient, callers)
  const metrics = yield* openMetrics(status, log, isClient, callers)
  return { admin, metrics }
})
