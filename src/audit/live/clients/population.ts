/**
 * Runs a number of clients. Each client sends requests for some time, and sometimes changes its server. Then it closes its session, or
 * disappears without closing it, and another client takes its place.
 */
import type { Violation } from "../judging/violation.ts"
import { setTimeout as sleep } from "node:timers/promises"
import type { Client } from "../../../client/client.ts"
import { unlessAborted } from "../../../client/clock.ts"
import { clientAt, type LoginOptions } from "../../../client/connect.ts"
import { isOver } from "../../../client/protocol/session-types.ts"
import { nodeTransport, type Transport } from "../../../client/transport.ts"
import { Random } from "../../../base/random.ts"
import type { LastTree } from "../judging/evidence.ts"
import { judge } from "../judging/verdict.ts"
import type { Asked, History } from "./history.ts"
import { pausesOf } from "./pauses.ts"
import { type Common, type Recording, recordingOf, sessionText } from "./recorder.ts"
import { actionsWith, type Feature, takeAction, watchQueue, createFolders, createMember, usualFeatures, type Worker } from "./workload.ts"

export type PopulationOptions = {
  /** The number of clients at the same time. */
  readonly count: number
  readonly seed: number
  /** The chroot in all connect strings. It is removed from recorded paths. */
  readonly chroot?: string | undefined
  /** The connect string of a client. `index` is from 0 to `count` - 1. A new client has the index of the client that it replaces. */
  readonly connectString: (index: number) => string
  /**
   * The average pause of a client between two actions is this time multiplied by `count`, in milliseconds. With the default, all clients
   * together perform at most 500 actions per second on average.
   */
  readonly pauseMs?: number | undefined
  /** The time before a client that could not begin its work is replaced. The default is 0. */
  readonly retryMs?: number | undefined
  /** The limits of session timeouts. */
  readonly timeoutsMs?: readonly [number, number] | undefined
  /**
   * The session timeout of the client with the index 0, if there are others. It always closes its session, because the end of a run waits for
   * the expiry of all open ones. The default is that of the other clients.
   */
  readonly longTimeoutMs?: number | undefined
  /** Called for each acknowledged change with its zxid. */
  readonly acknowledged?: ((zxid: number) => void) | undefined
  /** The time for which a session can exist after its timeout. Suspended clients sometimes continue only after this time. */
  readonly toleranceMs?: number | undefined
  /** True if all servers run zoocheck with `keepConnections=true`, so that `verdict` applies none of the exceptions for Apache ZooKeeper. */
  readonly isStrict?: boolean | undefined
  /** Creates the connections of a client. The default has no TLS. */
  readonly transport?: (() => Transport) | undefined
  /** Called with each new client, before its first request. */
  readonly prepare?: ((client: Client) => void) | undefined
  /** The login of the clients by SASL; undefined without one. */
  readonly sasl?: LoginOptions | undefined
  /** Actions that not every server supports. The default is that of all releases of ZooKeeper. */
  readonly features?: readonly Feature[] | undefined
  /** False if the servers do not support persistent watches. */
  readonly followsQueue?: boolean | undefined
}

/**
 * The number of replies and watch events. `acknowledged`, `refused` and `unknown` count requests for changes by their results, and `expired` the sessions that
 * have expired.
 */
export type Totals = {
  readonly answers: number
  readonly acknowledged: number
  readonly refused: number
  readonly unknown: number
  readonly events: number
  readonly sessions: number
  readonly expired: number
}

export type Population = {
  /** The histories of all clients, including former ones. */
  readonly histories: () => readonly History[]
  readonly totals: () => Totals
  /** The newest zxid that any client has received. */
  readonly newest: () => number
  /** The number of entries in all histories. */
  readonly answers: () => number
  /**
   * Waits for all outstanding requests. The clients send no further ones until `resume`, but keep their sessions. Returns a description of a client that still
   * waits after the time limit.
   */
  readonly pause: (timeoutMs: number) => Promise<string | undefined>
  readonly resume: () => void
  /**
   * Must be called during a pause. Each client sends a sync. Returns the sessions that are still active; undefined if the clients have
   * sessions that servers do not count. With `repeating`, clients whose connection is lost send the sync again until this signal. Without
   * it, they count as inactive.
   */
  readonly living: (repeating?: AbortSignal) => Promise<ReadonlySet<string> | undefined>
  /** Stops all clients. Their sessions remain until they expire, unless `closeWithinMs` gives the clients time to close them. */
  readonly stop: (closeWithinMs?: number) => Promise<void>
  /**
   * Checks everything that the clients have received. `last` is the final tree of all servers. `seen` counts situations that the run has
   * reached.
   */
  readonly verdict: (
    members: readonly { readonly folder: string }[],
    last: LastTree,
  ) => {
    readonly wrong: readonly ({ readonly property: string; readonly message: string } & Partial<Pick<Violation, "evidence" | "atEnd">>)[]
    readonly seen?: Readonly<Record<string, number>>
  }
}

export type RecordedPopulation = Population & {
  /** The histories up to now. Outstanding requests count as unanswered. */
  readonly present: () => readonly History[]
}

/** The default limits of session timeouts. Sessions with a short timeout expire during some pauses of a server. */
const defaultTimeoutsMs = [3000, 8000] as const
/** The share of clients that watch the queue recursively. */
const queueWatchersShare = 0.08
/** The maximum number of actions of a client. */
const actionsMax = 300
const defaultPauseMs = 2
/** The time between two attempts to find out if a session is active. */
const retrySyncMs = 100
/** Each client is suspended once in this number of session timeouts, on average. */
const timeoutsBetweenFreezes = 10
const defaultToleranceMs = 12_000

type RunningClient = Pick<Recording, "oldest" | "present" | "freeze"> & {
  readonly history: History
  readonly worker: Worker
  readonly kill: () => void
  isIdle: boolean
}

/** Describes a request, as part of an error message. */
const askedText = (asked: Asked): string => {
  const paths = asked._tag === "change" ? asked.changes.map(({ _tag, path }) => `${_tag} ${path}`) : [asked._tag]
  return `${paths.join(", ")}${"path" in asked ? ` ${asked.path}` : ""}`
}

const waitingText = ({ history: { client }, oldest, worker }: RunningClient, ms: number): string => {
  const asked = oldest()
  const what = asked === undefined ? `a connection (${worker.client.state})` : `the answer to ${askedText(asked)}`
  return `${client} still waits for ${what} after ${ms} ms without faults`
}

/**
 * True if the client replies that it has its session. With `repeating`, repeats a request without a reply until this signal, because the
 * session can outlive a connection. @throws the reason of this signal
 */
const isActive = async ({ client, signal }: Worker, hasSync: boolean, repeating: AbortSignal | undefined): Promise<boolean> => {
  for (;;)
    try {
      await (hasSync ? client.sync("/", { signal }) : client.exists("/members", { signal }))
      return true
    } catch {
      if (isOver(client.state) || signal.aborted || repeating === undefined) return false
      repeating.throwIfAborted()
      await sleep(retrySyncMs)
    }
}

/** Counts the replies and watch events of all clients. */
export const countHistories = (histories: readonly History[]): Totals => {
  const total = { answers: 0, acknowledged: 0, refused: 0, unknown: 0, events: 0, sessions: 0, expired: 0 }
  for (const { entries } of histories) {
    const opened = new Set<string>()
    for (const entry of entries) {
      if (entry._tag === "opened") opened.add(entry.session)
      else if (entry._tag === "told") total.events += 1
      else if (entry._tag === "expired") total.expired += 1
      else if (entry._tag === "lost") total.unknown += entry.unanswered.filter(({ _tag }) => _tag === "change").length
      else if (entry._tag === "unclear") total.unknown += Number(entry.asked._tag === "change")
      else if (entry._tag === "answered") {
        total.answers += 1
        if (entry.asked._tag === "change") total[entry.err === 0 ? "acknowledged" : "refused"] += 1
      }
    }
    total.sessions += opened.size
  }
  return total
}

const verdictOf = ({ violations, undecided }: ReturnType<typeof judge>): ReturnType<Population["verdict"]> => ({
  wrong: violations.map(({ guarantee, what, evidence, atEnd }) => ({
    property: guarantee,
    message: what,
    evidence,
    ...(atEnd !== undefined && { atEnd }),
  })),
  ...(undecided.length > 0 && { seen: { "undecided searches for an order": undecided.length } }),
})

/** Starts the clients. */
export const populate = ({
  count,
  seed,
  chroot,
  connectString,
  pauseMs = defaultPauseMs,
  retryMs = 0,
  timeoutsMs = defaultTimeoutsMs,
  longTimeoutMs,
  isStrict,
  toleranceMs = defaultToleranceMs,
  acknowledged,
  transport = () => nodeTransport(undefined),
  prepare,
  sasl,
  features = usualFeatures,
  followsQueue = true,
}: PopulationOptions): RecordedPopulation => {
  const common: Common = { newest: 0, acknowledged, chroot }
  const actions = actionsWith(features)
  const clients: RunningClient[] = []
  const present = new Map<number, RunningClient>()
  let created = 0
  let hasFolders = false
  const pauses = pausesOf()
  const { isStopped, waitFor, resume } = pauses

  const longTimeoutFor = (index: number): number | undefined => (index === 0 && count > 1 ? longTimeoutMs : undefined)
  const createClient = (index: number): RunningClient => {
    created += 1
    const name = `c${created}`
    const random = new Random(seed * 10_000 + created)
    const recording = recordingOf(transport(), common)
    const sessionTimeoutMs = longTimeoutFor(index) ?? random.between(...timeoutsMs)
    const client = clientAt(recording.place, connectString(index), { sessionTimeoutMs, ...(sasl === undefined ? {} : { sasl }) })
    prepare?.(client)
    const ending = new AbortController()
    let written = 0
    const data = (): string => {
      written += 1
      return `${name}.${written}`
    }
    const worker = { client, random, data, signal: ending.signal, move: recording.move, names: [] }
    const kill = (): void => {
      present.delete(index)
      recording.die()
      ending.abort()
    }
    const { entries, oldest, present: presentEntries, freeze } = recording
    const running: RunningClient = {
      history: { client: name, entries },
      oldest,
      present: presentEntries,
      freeze,
      worker,
      kill,
      isIdle: false,
    }
    clients.push(running)
    present.set(index, running)
    return running
  }

  /** Suspends a client sometimes, for so short a time that its session continues, or for so long that the session must end. */
  const freezeSometimes = async ({ worker: { client, random, signal }, freeze }: RunningClient): Promise<void> => {
    const { timeoutMs } = client.session
    if (!random.chance((pauseMs * count) / (timeoutsBetweenFreezes * timeoutMs))) return
    const thaw = freeze()
    await waitFor(random.chance(0.5) ? random.between(0, timeoutMs) : timeoutMs + random.between(toleranceMs, 1.5 * toleranceMs), signal)
    thaw()
  }

  const runClient = async (running: RunningClient, isLong: boolean): Promise<void> => {
    const { worker, kill } = running
    const { client, random, signal } = worker
    let hasBegun = false
    try {
      if (!hasFolders) await createFolders(worker, features)
      hasFolders = true
      await createMember(worker)
      hasBegun = true
      if (random.chance(queueWatchersShare) && followsQueue) await watchQueue(worker)
      for (let left = random.between(1, actionsMax); left > 0 && !isOver(client.state) && !isStopped(); left -= 1) {
        await pauses.waitForEnd(running)
        await takeAction(worker, actions)
        if (!isLong) await freezeSometimes(running)
        await waitFor(random.between(0, 2 * pauseMs * count), signal)
      }
      // Sometimes, a request is outstanding when the session ends. This request creates an ephemeral node, which must not remain after the
      // session.
      if (random.chance(0.5)) void createMember(worker).catch(() => undefined)
      if (random.chance(0.5) && !isStopped()) await unlessAborted(signal, client.close())
    } catch {
      // A client that cannot connect is replaced by another one.
    }
    if (isLong && !isStopped()) await unlessAborted(signal, client.close()).catch(() => undefined)
    // If the servers refuse the first node of each client, they must not get a new session at once each time.
    if (!hasBegun && retryMs > 0) await waitFor(retryMs, signal)
    // A client that has not closed its session disappears now. The session remains until it expires.
    if (!isStopped()) kill()
  }
  const runClients = async (index: number): Promise<void> => {
    while (!isStopped()) {
      await pauses.waitForEnd()
      if (!isStopped()) await runClient(createClient(index), longTimeoutFor(index) !== undefined)
    }
  }
  const loops = Array.from({ length: count }, (_, index) => runClients(index))

  const histories = (): readonly History[] => clients.map(({ history }) => history)
  /** The sessions that `living` has returned last. Undefined if it was not called. */
  let living: ReadonlySet<string> | undefined
  return {
    histories,
    present: () => clients.map(({ history: { client }, present: entriesOf }) => ({ client, entries: entriesOf() })),
    totals: () => countHistories(histories()),
    verdict: (_, last) => verdictOf(judge(histories(), last, { living, linearizableSync: isStrict, hasLeases: isStrict })),
    newest: () => common.newest,
    answers: () => clients.reduce((sum, { history }) => sum + history.entries.length, 0),
    pause: async (timeoutMs) => {
      pauses.pause()
      const until = performance.now() + timeoutMs
      while (pauses.idle() < count && !isStopped()) {
        await sleep(10)
        if (performance.now() <= until) continue
        const waiting = [...present.values()].find(({ isIdle }) => !isIdle)
        return waiting === undefined ? undefined : waitingText(waiting, timeoutMs)
      }
      return undefined
    },
    resume,
    living: async (repeating) => {
      const sessions = await Promise.all(
        [...present.values()].map(async ({ worker }) =>
          (await isActive(worker, features.includes("syncs"), repeating)) ? [sessionText(worker.client.session.id)] : [],
        ),
      )
      living = new Set(sessions.flat())
      return living
    },
    stop: async (closeWithinMs) => {
      pauses.stop()
      if (closeWithinMs !== undefined) {
        // The clients begin to close before the end of a pause, so that they send no further requests.
        const closing = [...present.values()].map(({ worker: { client } }) => client.close({ timeoutMs: closeWithinMs }))
        resume()
        await Promise.all(closing)
      }
      resume()
      for (const { kill } of present.values()) kill()
      await Promise.all(loops)
    },
  }
}
