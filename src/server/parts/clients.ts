/** Runs the service for clients (src/service): derives its settings from the configuration, and gives it clocks and a timer. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { errorCode } from "../../request/error-code.ts"
import type { Audit } from "../../service/dependencies.ts"
import { auditLine } from "../../service/requests/auditing.ts"
import type { Settings } from "../../service/dependencies.ts"
import { type ExtendedDependencies, type ExtendedService, extendedServiceOf } from "../../service/extensions/extended-service.ts"
import { probesPerTimeout } from "../../service/extensions/leases/probing.ts"
import { findText } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import { dataView, type Tree } from "../../store/tree/tree.ts"
import { defaultLimits } from "../../wire/quorum-packet.ts"
import type { Clocks } from "../administration/server-stats.ts"
import type { Clock } from "../../platform/clock.ts"
import type { LogSettings } from "../config/log-keys.ts"
import { accessSettingsOf } from "../client-port/authentication.ts"
import type { ServiceSettings } from "../config/service-settings.ts"
import { auditPart, type Log, warnOnce } from "../log/log.ts"
import { budgetOf } from "../system/budget.ts"
import { Machine, readSizes, type Sizes, SystemClock } from "../system/services.ts"
import type { System } from "../system/system.ts"
import { clientLogOf } from "../log/client-log.ts"
import { poolOf } from "../../store/tree/pool.ts"

/** The server id that a standalone server puts into its session ids. */
export const standaloneId = 1

/** The clocks of the service and of the statistics. */
export const clocksOf = ({ wallMs, originMs, read }: Clock): Clocks => ({ wallMs, elapsedMs: () => Math.floor(originMs + read()) })

/**
 * Limit for the identities with which one client has authenticated, in bytes. It is enough for about a thousand identities. Learners send
 * these identities with each request, and a leader disconnects a learner that sends more.
 */
export const identityBytesMax = defaultLimits.authinfoBytesMax

/** Reads the data of the node `/key` in the current tree, for the authentication scheme `key`. */
export const keyNodeIn = (tree: () => Tree) => (): Uint8Array | null => {
  const row = findText(tree(), "/key")
  return row === Row.none ? null : (dataView(tree(), row) ?? new Uint8Array(0))
}

/** Refuses every `reconfig` request, because a standalone server has no ensemble. */
export const refuseReconfig: Settings["prepare"]["reconfigure"] = () => errorCode.unimplemented

/** Explains the usual reason for NoAuth after a login with Kerberos. */
const logShortNames = (log: Log): ((id: string, listed: string) => void) => {
  const warn = warnOnce(log)
  return (id, listed) => {
    const keys = Object.entries({ Host: "/", Realm: "@" }).filter(([, sign]) => id.includes(sign) && !listed.includes(sign))
    const lines = keys.map(([part]) => `kerberos.remove${part}FromPrincipal=true`).join(" and ")
    warn(`NoAuth for the client ${id}, because the access control list has ${listed}; if both are the same user, set ${lines}`)
  }
}

/** Derives the service's settings from the configuration. `reconfigure` is undefined unless `reconfigEnabled` is set. */
export const serviceSettingsOf = (
  settings: ServiceSettings,
  tickTimeMs: number,
  reconfigure: Settings["prepare"]["reconfigure"],
  log: Log,
  serverId: number,
  { clock, machine }: System,
): Settings => {
  const { sessions, requests, authentication, containers, clientPort } = settings
  const budget = budgetOf(machine, clientPort.frameBytesMax)
  const { expired, refused } = clientLogOf(log, clock)
  return {
    serverId,
    tickTimeMs,
    minSessionTimeoutMs: sessions.minTimeoutMs,
    maxSessionTimeoutMs: sessions.maxTimeoutMs,
    localSessions: sessions.localEnabled,
    localSessionsUpgrade: sessions.localUpgrading,
    requiredSchemes: authentication.requiredSchemes,
    lengthMax: 2 * clientPort.frameBytesMax,
    multiRead: requests.multiRead,
    identityBytesMax,
    containers,
    throttle: sessions.throttle,
    ttlOf353Enabled: requests.ttlEnabled && requests.ttlOf353Enabled,
    expired,
    prepare: {
      ...accessSettingsOf(settings),
      nearlyAdmitted: authentication.kerberos === null ? undefined : logShortNames(log),
      extendedTypesEnabled: requests.ttlEnabled,
      enforceQuota: requests.quotaEnforced,
      reconfigure,
      closeSessionTxnEnabled: requests.closeSessionTxnEnabled,
      digestEnabled: true,
      txnBytesMax: 2 * clientPort.frameBytesMax,
      limits: budget.tree,
      pool: poolOf(budget.pool),
      refused,
    },
  }
}

type ServiceOptions = {
  readonly settings: Settings
  /** The value of the key `leaderServes`. If it is false, the server accepts no clients while it leads. */
  readonly leaderServes: boolean
  readonly dependencies: Omit<ExtendedDependencies, "wallClockMs" | "elapsedMs">
  /** Replaces `extendedServiceOf` while the service is traced. */
  readonly create?: typeof extendedServiceOf | undefined
}

/**
 * Calls `tick` at each multiple of the tick time, because sessions expire at these times. Returns the function that ends the calls.
 *
 * Skips one tick after the process or the machine was suspended. The requests that clients have sent
 * meanwhile are still unread, so this tick would expire the sessions of live clients. A session lasts at least two ticks by default, and its client pings
 * after a third of that. So a pause that can end a session delays a tick by more than a quarter.
 */
export const startTicks = (tick: () => void, tickTimeMs: number, clock: Clock): (() => void) => {
  const { elapsedMs } = clocksOf(clock)
  let timer: NodeJS.Timeout | undefined
  let isSkipped = false
  const schedule = (): void => {
    const nowMs = elapsedMs()
    // After a pause, the server needs time to read the requests.
    const dueMs = (Math.floor(nowMs / tickTimeMs + (isSkipped ? 0.75 : 0)) + 1) * tickTimeMs
    timer = clock.setTimeout(() => {
      isSkipped = !isSkipped && elapsedMs() - dueMs > tickTimeMs / 4
      schedule()
      if (!isSkipped) tick()
    }, dueMs - nowMs)
  }
  schedule()
  return () => clock.clearTimeout(timer)
}

/** The shortest interval between two probes, in ms. */
const reviewMinMs = 10

const reviewMsOf = ({ minSessionTimeoutMs, tickTimeMs }: Settings): number =>
  Math.max(Math.min(minSessionTimeoutMs / probesPerTimeout, tickTimeMs / 2), reviewMinMs)

/** Creates the service, and calls its `tick` regularly until the scope closes. */
export const openService = Effect.fnUntraced(function* ({
  settings,
  leaderServes,
  dependencies,
  create = extendedServiceOf,
}: ServiceOptions): Effect.fn.Return<ExtendedService, never, SystemClock | Machine | Sizes | Scope.Scope> {
  const clock = yield* SystemClock
  const sizes = yield* readSizes
  const clocks = clocksOf(clock)
  const nextTurn = (work: () => void): void => void clock.setImmediate(work)
  const service = create(settings, { ...dependencies, nextTurn, wallClockMs: clocks.wallMs, elapsedMs: clocks.elapsedMs }, sizes.store)
  const { checkIntervalMs } = settings.containers
  yield* Effect.acquireRelease(
    Effect.sync(() => ({
      endTicks: startTicks(service.tick, settings.tickTimeMs, clock),
      // After a pause of this process, the leader's answers may still be unread. So the event loop reads the sockets first.
      reviewing: clock.setInterval(() => clock.setImmediate(service.review), reviewMsOf(settings)),
      checking: checkIntervalMs < settings.tickTimeMs ? clock.setInterval(service.checkContainers, checkIntervalMs) : undefined,
    })),
    ({ endTicks, reviewing, checking }) =>
      Effect.sync(() => {
        endTicks()
        clock.clearInterval(reviewing)
        if (checking !== undefined) clock.clearInterval(checking)
        service.stop()
      }),
  )
  return {
    ...service,
    accept: (transport) => (!leaderServes && service.status.mode() === "leader" ? undefined : service.accept(transport)),
  }
})

/** The time for which a stopped learner waits for the results of its clients' requests, and the pause between two looks, in ms. */
const answersWithinMs = 1000
const answersEveryMs = 5

/** Waits until the service has answered the requests that it has read, or until no answer can come. */
export const answerAccepted = Effect.fnUntraced(function* (service: ExtendedService, mayAnswer: () => boolean) {
  for (let leftMs = answersWithinMs; leftMs > 0 && mayAnswer() && service.owesAnswers(); leftMs -= answersEveryMs)
    yield* Effect.sleep(answersEveryMs)
})

/** Records the start of the server, and its end when the scope closes. Returns undefined if the audit log is disabled. (Apache: ZKAuditProvider.) */
export const openAuditLog = (settings: LogSettings["audit"], log: Log): Effect.Effect<Audit | undefined, never, Machine | Scope.Scope> =>
  Effect.gen(function* () {
    if (settings === null) return undefined
    const machine = yield* Machine
    const user = machine.userName() ?? String(process.getuid?.() ?? "")
    const line: Audit["line"] = (text, isFailure) => log(isFailure ? "ERROR" : "INFO", text, auditPart)
    line(auditLine({ user, operation: "serverStart" }, "success"), false)
    yield* Effect.addFinalizer(() => Effect.sync(() => line(auditLine({ user, operation: "serverStop" }, "invoked"), false)))
    return { line, serverUser: user }
  })
