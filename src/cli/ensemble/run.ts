/** Runs an ensemble on this machine until it is interrupted, and stops all its servers at the end. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { deferred } from "../../base/deferred.ts"
import { askWord } from "../../server/administration/word-client.ts"
import { type Owned, takeFolder } from "../../server/disk/folder-owner.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { loopback } from "../../testing/ports.ts"
import type { EnsembleDisplay, EnsembleEvent } from "./display.ts"
import { reuseError, type ServerLayout, writeLayout } from "./layout.ts"
import { type Member, type MemberExit, memberOf } from "./member.ts"
import { type Recording, recordingOf } from "./recording.ts"
import { initialStatus, parseStatus, type ServerStatus, updateStatus } from "./status.ts"
import { type ServerCommand, serveView } from "./view.ts"

type EnsembleOptions = {
  readonly size: number
  /** A folder that is kept; null for a temporary one. */
  readonly data: string | null
  /** The first port for clients. */
  readonly port: number
  /** Interval at which the leader is killed; null for never. */
  readonly killLeaderEveryMs: number | null
  /** The port of the page that shows the ensemble; null for none. */
  readonly viewPort: number | null
}

/**
 * Intervals at which the servers are asked for their status. Without a leader the interval is short, to measure the failover precisely.
 */
const pollIntervalMs = 500
const pollIntervalWithoutLeaderMs = 25
const statusTimeoutMs = 1000

/** Time until a killed or stopped server is restarted. */
const restartDelayMs = 2000

const failedCode = 1
const refusedCode = 2

/** The currentEpoch in a server's data directory; 0 before the first election. */
const epochOf = ({ folder }: ServerLayout): number => {
  try {
    return Number(readFileSync(join(folder, "data/version-2/currentEpoch"), "latin1"))
  } catch {
    return 0
  }
}

const readStatus = async (layout: ServerLayout): Promise<ServerStatus> => {
  const answer = await askWord("srvr", { host: loopback, port: layout.clientPort }, statusTimeoutMs, nodeSystem).catch(() => "")
  return parseStatus(answer, epochOf(layout))
}

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** Locks the named folder, or creates a temporary one, which is removed at the end. Fails with an error message. */
const openFolder = (named: string | null): Effect.Effect<string, string, Scope.Scope> => {
  if (named === null)
    return Effect.acquireRelease(
      Effect.sync(() => mkdtempSync(join(tmpdir(), "zoocheck-ensemble-"))),
      (folder) => Effect.sync(() => rmSync(folder, { recursive: true, force: true })),
    )
  const folder = resolve(named)
  const take = Effect.try({
    try: () => takeFolder(folder, { renewed: () => undefined, lost: () => undefined }, nodeSystem),
    catch: (error) => `${folder}: cannot be used: ${textOf(error)}; choose another folder`,
  })
  const owned = Effect.flatMap(take, (taken): Effect.Effect<Owned, string> => {
    if (taken._tag === "Owned") return Effect.succeed(taken)
    const process = taken.owner === undefined ? "" : `, process ${taken.owner.pid}`
    return Effect.fail(`${folder}: used by a running ensemble${process}; stop it, or choose another folder`)
  })
  return Effect.as(
    Effect.acquireRelease(owned, ({ release }) => Effect.sync(release)),
    folder,
  )
}

/** The file to which a server appends its steps, for the page. */
const traceIn = ({ folder }: ServerLayout): string => join(folder, "steps.ndjson")

type Supervisor = {
  /** Resolves with the reason when a server fails. */
  readonly failed: Promise<string>
  /** Stops all servers. */
  readonly close: () => Promise<void>
  /** Executes a command of the page. */
  readonly command: (server: number, command: ServerCommand) => void
}

/** Starts all servers, polls their status, restarts those that were killed or stopped, and kills the leader at the given interval. */
const supervise = (
  layouts: readonly ServerLayout[],
  display: EnsembleDisplay,
  killLeaderEveryMs: number | null,
  recording: Recording | null,
): Supervisor => {
  const failed = deferred<string>()
  const since = performance.now()
  const elapsedMs = (): number => performance.now() - since
  const down = new Set<number>()
  const timers = new Set<NodeJS.Timeout>()
  let status = initialStatus(layouts.length)
  let closed = false
  let wake = (): void => undefined

  const after = (ms: number, action: () => void): void => {
    const timer = setTimeout(() => {
      timers.delete(timer)
      action()
    }, ms)
    timers.add(timer)
  }
  /**
   * Updates the status. `cause` is the event that led to this update, if there is one. It is reported before the events that follow from
   * the new status.
   */
  const update = (servers: readonly ServerStatus[], cause?: EnsembleEvent): void => {
    const current = servers.map((server, index): ServerStatus => (down.has(index + 1) ? { _tag: "Down" } : server))
    const next = updateStatus(status, current, elapsedMs())
    status = next.status
    if (cause !== undefined) display.report(cause, status, elapsedMs())
    // The event "lost" is redundant for a killed leader, because "killed" was reported already.
    for (const event of next.events) if (event.event !== "lost" || !down.has(event.server)) display.report(event, status, elapsedMs())
    display.draw(status, elapsedMs())
    recording?.update(status.servers)
  }
  const markDown = (id: number, event: "killed" | "ended"): void => {
    if (down.has(id)) return
    down.add(id)
    recording?.add({ action: "Crash", server: id })
    update(status.servers, { event, server: id })
    wake()
  }
  const onExit = (id: number, { how, reason }: MemberExit): void => {
    if (closed) return
    if (how === "failed") return failed.resolve(`server ${id} has ended:\n${reason}`)
    markDown(id, how === "killed" ? "killed" : "ended")
    after(restartDelayMs, () => {
      down.delete(id)
      members[id - 1]?.start()
      display.report({ event: "started", server: id }, status, elapsedMs())
    })
  }
  const members: readonly Member[] = layouts.map((layout) =>
    memberOf(layout, (exit) => onExit(layout.id, exit), recording === null ? undefined : traceIn(layout)),
  )
  for (const member of members) member.start()

  const poll = async (): Promise<void> => {
    for (;;) {
      const servers = await Promise.all(layouts.map(readStatus))
      if (closed) return
      update(servers)
      await new Promise<void>((continuePolling) => {
        wake = continuePolling
        after(status.leader === null ? pollIntervalWithoutLeaderMs : pollIntervalMs, continuePolling)
      })
    }
  }
  void poll()

  const killLeader = (everyMs: number): void =>
    after(everyMs, () => {
      // Kill the leader only while all servers serve. An ensemble of three has no quorum if two servers are down.
      const { leader } = status
      if (leader !== null && status.servers.every(({ _tag }) => _tag === "Serves")) {
        members[leader - 1]?.kill()
        markDown(leader, "killed")
      }
      killLeader(everyMs)
    })
  if (killLeaderEveryMs !== null) killLeader(killLeaderEveryMs)

  return {
    failed: failed.promise,
    command: (server, command) => {
      const member = members[server - 1]
      if (command === "pause") member?.pause()
      else if (command === "resume") member?.resume()
      else if (command === "restart") member?.shutDown()
      else member?.kill()
    },
    close: async () => {
      closed = true
      for (const timer of timers) clearTimeout(timer)
      wake()
      await Promise.all(members.map(({ stop }) => stop()))
      display.close()
    },
  }
}

/** Writes the configurations below a folder. Fails with an error message. */
const layoutsIn = (folder: string, { size, port }: EnsembleOptions): Effect.Effect<readonly ServerLayout[], string> =>
  Effect.tryPromise({ try: () => writeLayout(folder, size, port), catch: textOf })

/** Runs an ensemble until it is interrupted. If it cannot run, prints the reason and returns the exit code. */
export const runEnsemble = (options: EnsembleOptions, display: EnsembleDisplay, err: (text: string) => void): Effect.Effect<number> =>
  Effect.scoped(
    Effect.gen(function* () {
      const { size, data, killLeaderEveryMs } = options
      const unusable = data === null ? null : reuseError(data, size)
      if (unusable !== null) return yield* Effect.fail(unusable)
      const folder = yield* openFolder(data)
      const layouts = yield* layoutsIn(folder, options)
      const first = layouts[0]?.clientPort ?? options.port
      if (first !== options.port) err(`port ${options.port} cannot be used; the first port for clients is ${first}\n`)
      display.begin(layouts, folder, data !== null)
      const { viewPort } = options
      const recording = viewPort === null ? null : recordingOf(layouts.map(traceIn))
      if (recording !== null) for (const layout of layouts) rmSync(traceIn(layout), { force: true })
      const { failed, command } = yield* Effect.acquireRelease(
        Effect.sync(() => supervise(layouts, display, killLeaderEveryMs, recording)),
        ({ close }) => Effect.promise(close),
      )
      if (viewPort !== null && recording !== null) {
        yield* Effect.acquireRelease(
          Effect.tryPromise({
            try: () => serveView({ port: viewPort, recording, command }),
            catch: (error) => `--view-port ${viewPort}: ${textOf(error)}; choose another port`,
          }),
          (server) => Effect.sync(() => server.closeAllConnections()).pipe(Effect.andThen(Effect.sync(() => server.close()))),
        )
        err(`view: http://${loopback}:${viewPort}/\n`)
      }
      return yield* Effect.promise(() => failed)
    }),
  ).pipe(
    // The reason is printed after the display has erased its lines. Otherwise, the display would erase the reason as well.
    Effect.map((reason) => {
      err(reason)
      return failedCode
    }),
    Effect.catch((reason) =>
      Effect.sync(() => {
        err(`${reason}\n`)
        return refusedCode
      }),
    ),
  )
