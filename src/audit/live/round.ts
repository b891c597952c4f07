/** One round of an audit: clients and faults for some time, then the final tree and the judgement. */
import { setTimeout as sleep } from "node:timers/promises"
import { Random } from "../../base/random.ts"
import { unlessAborted } from "../../client/clock.ts"
import { NoAuth } from "../../client/error.ts"
import { NotAudited } from "../not-audited.ts"
import { type Access, authenticate, replyTo, type Server, transportOf } from "./access.ts"
import type { History } from "./clients/history.ts"
import { populate, type RecordedPopulation, type Totals } from "./clients/population.ts"
import type { Feature } from "./clients/workload.ts"
import type { Fault, Target } from "./fault-commands.ts"
import { disturb, type Disturbance } from "./faults.ts"
import { type FinalTree, readFinalTree } from "./final-tree.ts"
import type { LastTree } from "./judging/evidence.ts"
import { judgeAside, judgeInThread } from "./judging/thread.ts"
import type { Judgement, Violation } from "./judging/verdict.ts"
import { roleOf } from "./roles.ts"

export type RoundOptions = {
  readonly servers: readonly Server[]
  readonly targets: readonly Target[]
  /** The parent of all nodes of the clients. It must exist. */
  readonly root: string
  readonly seconds: number
  /** Ends the workload early, if it returns true for the seconds so far. */
  readonly isEnough?: ((seconds: number, histories: readonly History[]) => boolean) | undefined
  /** The round also ends when the histories have this number of entries. */
  readonly entriesMax?: number | undefined
  readonly clients: number
  readonly rate: number
  readonly seed: number
  readonly timeoutMs: number
  readonly sessionTimeoutsMs?: readonly [number, number] | undefined
  /** The session timeout of one of the clients. */
  readonly longTimeoutMs?: number | undefined
  /** The time for which a session can end before or after its timeout. See `judge`. */
  readonly silenceMs?: number | undefined
  readonly linearizableSync?: boolean | undefined
  readonly access: Access
  readonly features: readonly Feature[]
  readonly faults: readonly Fault[]
  /** The maximum duration of a fault, and the maximum time until the next one. */
  readonly faultMaxMs: number
  readonly faultPauseMs: number
  /** Ends the work of the clients at the first violation. */
  readonly stopsEarly?: boolean | undefined
  /** The guarantees whose violations end nothing. */
  readonly accepted?: ReadonlySet<string> | undefined
  /** Ends the work of the clients and the present fault. The round then has a result without the final tree. */
  readonly signal: AbortSignal
  /** Ends the check of the history. */
  readonly hurry?: AbortSignal | undefined
  readonly progress: (step: string) => void
  readonly report: (line: string) => void
}

/** The result of a round. */
export type Round = Judgement & {
  /** The duration of the workload. */
  readonly seconds: number
  readonly totals: Totals
  readonly faults: ReadonlyMap<string, number>
  /** The reason if the round has ended early, because a fault could not be started or ended. */
  readonly problem: string | undefined
  readonly histories: readonly History[]
  /** The final tree; undefined if the ensemble did not recover after the faults, or the round was interrupted. */
  readonly last: LastTree | undefined
}

/** Returns the reason if the ensemble could not be audited. After the signal, this is `interruption`. */
const reasonOf =
  (signal: AbortSignal | undefined, interruption: string) =>
  (error: unknown): NotAudited => {
    if (signal?.aborted === true) return new NotAudited(interruption)
    if (error instanceof NotAudited) return error
    throw error
  }

const closingMaxMs = 2000
/** The default maximum number of entries in the histories of a round, which need much memory. */
const defaultEntriesMax = 200_000
/** The time before a client that could not begin its work is replaced. */
const retryMs = 1000
/** The time limit for a reply that shows that a server works. */
const servingMaxMs = 2000

/** The longest session timeout that a server has granted. */
const longestTimeoutMs = (histories: readonly History[]): number => {
  let longest = 0
  for (const { entries } of histories)
    for (const entry of entries) if (entry._tag === "opened") longest = Math.max(longest, entry.timeoutMs)
  return longest
}

/** The time between two checks of the history during the workload. */
const checkPauseMs = 3000

/** Checks the history again and again. Returns the first violation, or undefined after the signal. */
const untilViolation = async (
  population: RecordedPopulation,
  signal: AbortSignal,
  { silenceMs, linearizableSync, accepted }: RoundOptions,
): Promise<Violation | undefined> => {
  while (!signal.aborted) {
    await sleep(checkPauseMs, undefined, { signal }).catch(() => undefined)
    const histories = population.present()
    const judged = await judgeInThread({ histories, last: undefined, living: undefined }, { signal, silenceMs, linearizableSync }).catch(
      () => undefined,
    )
    const found = judged?.violations.find(({ guarantee }) => accepted?.has(guarantee) !== true)
    if (found !== undefined) return found
  }
  return undefined
}

/** Lets the clients work, and causes faults. Returns after all faults have ended. */
const work = async (population: RecordedPopulation, options: RoundOptions): Promise<Pick<Round, "seconds" | "faults" | "problem">> => {
  const {
    servers,
    faults,
    targets,
    access,
    seconds,
    entriesMax = defaultEntriesMax,
    seed,
    faultMaxMs,
    faultPauseMs,
    progress,
    report,
    signal,
  } = options
  const ending = new AbortController()
  const isOver = AbortSignal.any([signal, ending.signal])
  const leader = async (): Promise<Target | undefined> => {
    const roles = await Promise.all(targets.map((target) => roleOf(target, access)))
    return targets[roles.indexOf("leader")]
  }
  /**
   * Asks with the audit's session at this server, because not all servers allow `srvr`. A client that may not read the root gets a reply,
   * too. Without a connection, the request would wait for the next one, and so hide a quick restart.
   */
  const serves = async (target: Target): Promise<boolean> => {
    const client = servers[targets.indexOf(target)]?.client
    if (client?.state !== "connected") return false
    return client.exists("/", { signal: AbortSignal.timeout(servingMaxMs) }).then(
      () => true,
      (error: unknown) => error instanceof NoAuth,
    )
  }
  const disturbance =
    faults.length === 0
      ? Promise.resolve<Disturbance>({ counts: new Map() })
      : disturb({
          faults,
          targets,
          random: new Random(seed),
          leader,
          serves,
          longestMs: faultMaxMs,
          pauseMs: faultPauseMs,
          signal: isOver,
          report,
        })
  // A fault that cannot be started or ended also ends the work of the clients. Its report cannot wait for the end of all checks, because a
  // server may still be down.
  const stopEarly = ({ problem }: Disturbance): void => {
    if (problem === undefined) return
    report(problem)
    ending.abort()
  }
  disturbance.then(stopEarly, () => ending.abort())
  if (options.stopsEarly === true)
    void untilViolation(population, isOver, options).then((found) => {
      if (found === undefined) return
      report(`${found.guarantee} is violated`)
      ending.abort()
    })
  const begunAt = performance.now()
  let passed = 0
  for (; passed < seconds && population.answers() < entriesMax && !isOver.aborted; passed = (performance.now() - begunAt) / 1000) {
    if (options.isEnough?.(passed, population.histories()) === true) break
    const limit = options.isEnough === undefined ? ` of ${Math.ceil(seconds)}` : ""
    progress(`${Math.floor(passed)}${limit} s, ${population.answers().toLocaleString("en-US")} replies and events`)
    await sleep(Math.min(1000, (seconds - passed) * 1000), undefined, { signal: isOver }).catch(() => undefined)
  }
  ending.abort()
  const { counts, problem } = await disturbance
  return { seconds: passed, faults: counts, problem }
}

/** Reads the final tree, while the clients keep their sessions and send nothing else. @throws NotAudited if a server does not answer in time */
const readLast = (population: RecordedPopulation, { servers, root, timeoutMs, signal }: RoundOptions): Promise<FinalTree> =>
  readFinalTree({
    servers,
    root,
    living: async () => {
      const ending = new AbortController()
      const reply = population.living(ending.signal)
      const sessions = await replyTo("the clients: sync", reply, timeoutMs, signal).finally(() => ending.abort())
      return sessions ?? new Set()
    },
    timeoutMs,
    // A new leader gives each session its whole timeout again.
    expiryMaxMs: 2 * longestTimeoutMs(population.histories()) + timeoutMs,
    signal,
  })

/**
 * Waits until the ensemble has recovered from the faults, and reads the final tree.
 * @throws NotAudited if it does not recover, or the reason of the signal
 */
const settle = async (population: RecordedPopulation, options: RoundOptions): Promise<FinalTree> => {
  const { progress, signal } = options
  signal.throwIfAborted()
  progress("waiting for outstanding requests")
  const waiting = await unlessAborted(signal, population.pause(options.timeoutMs))
  if (waiting !== undefined) throw new NotAudited(waiting)
  progress("comparing the servers")
  return readLast(population, options)
}

/** Runs a round, and closes the sessions of its clients. */
export const playRound = async (options: RoundOptions): Promise<Round> => {
  const { servers, root, clients: count, rate, seed, sessionTimeoutsMs, silenceMs, access, features, progress, signal, hurry } = options
  const population = populate({
    count,
    seed,
    chroot: root,
    connectString: () => `${servers.map(({ name }) => name).join(",")}${root}`,
    pauseMs: 1000 / rate,
    retryMs,
    timeoutsMs: sessionTimeoutsMs,
    longTimeoutMs: options.longTimeoutMs,
    toleranceMs: silenceMs,
    transport: () => transportOf(access),
    // An error ends the session of the client. The first sessions of the audit have checked the credentials.
    sasl: access.sasl,
    prepare: (client) => void authenticate(client, access).catch(() => undefined),
    features,
    followsQueue: features.includes("observed"),
  })
  const recorded = (): readonly History[] => population.histories().map(({ client, entries }) => ({ client, entries: [...entries] }))
  try {
    const worked = await work(population, options)
    const settled = await settle(population, options).catch(reasonOf(signal, "the audit was interrupted"))
    const hasRecovered = !(settled instanceof NotAudited)
    const totals = population.totals()
    const beforeEnd = hasRecovered ? recorded() : undefined
    await population.stop(closingMaxMs)
    // Without a final tree, clients may still have outstanding requests. They are recorded as unanswered when the clients stop.
    const histories = beforeEnd ?? recorded()
    progress("checking the history")
    const last = hasRecovered ? settled.last : undefined
    const judged = await judgeAside(
      { histories, last, living: last?.sessions },
      { signal: hurry, silenceMs, linearizableSync: options.linearizableSync },
    ).catch(reasonOf(hurry, "the check of the history was interrupted; --check can check a saved history"))
    const { violations, undecided } = judged instanceof NotAudited ? { violations: [], undecided: [judged.message] } : judged
    return {
      ...worked,
      violations: [...(hasRecovered ? settled.differences : []), ...violations],
      undecided: [...(worked.problem === undefined ? [] : [worked.problem]), ...(hasRecovered ? [] : [settled.message]), ...undecided],
      totals,
      histories,
      last,
    }
  } finally {
    await population.stop(closingMaxMs)
  }
}
