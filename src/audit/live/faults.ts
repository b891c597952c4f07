/** Causes faults in a running ensemble one after the other, and ends each of them. */
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../base/random.ts"
import { commandFor, type Fault, type Target } from "./fault-commands.ts"
import { runShell } from "./shell.ts"

export type DisturbanceOptions = {
  readonly faults: readonly Fault[]
  readonly targets: readonly Target[]
  readonly random: Random
  /** Returns the current leader; undefined if it is unknown. */
  readonly leader: () => Promise<Target | undefined>
  /** True if a server replies to clients. */
  readonly serves: (target: Target) => Promise<boolean>
  /** The maximum duration of a fault. */
  readonly longestMs: number
  /** The maximum time between two faults. */
  readonly pauseMs: number
  /** The time between two attempts to end a fault. */
  readonly retryMs?: number
  /** The maximum time between the end of a command that kills or suspends a server and its last reply. */
  readonly stopsWithinMs?: number
  /** Ends the present fault, and starts no further one. */
  readonly signal: AbortSignal
  /** Reports the beginning of a fault, and its end. */
  readonly report: (line: string) => void
}

/** The time limit of a command. */
const commandMaxMs = 60_000
const attemptsMax = 5
const defaultRetryMs = 2000
/** Faults after which the server still replies to clients. */
const replyingFaults: ReadonlySet<string> = new Set(["partition", "delay"])
const defaultStopsWithinMs = 10_000
const pollMs = 100
/** The time without a reply after which a server counts as stopped. */
const silentMs = 1000

/** Waits, at most until the signal. */
const waitFor = (ms: number, signal: AbortSignal): Promise<unknown> => sleep(ms, undefined, { signal }).catch(() => undefined)

/** Runs the command that ends a fault, several times if it fails. `state` describes the fault. Returns the problem if it fails each time. */
const endFault = async ({ name, end }: Fault, target: Target, retryMs: number, state = "has not ended"): Promise<string | undefined> => {
  if (end === undefined) return undefined
  const command = commandFor(end, target)
  for (let attempt = 1; ; attempt += 1) {
    const failure = await runShell(command, commandMaxMs)
    if (failure === undefined) return undefined
    if (attempt === attemptsMax)
      return `the fault "${name}" of server ${target.id} ${state}, because \`${command}\` fails: ${failure}; run it by hand`
    await sleep(retryMs)
  }
}

/**
 * Waits until a server stops replying. Returns false if it still replies some time after the end of the command, or at the signal. Commands
 * such as `kubectl delete --wait=false` end before the server stops, and one that restarts the server can end after its return.
 */
const stopsReplying = async (
  target: Target,
  command: Promise<string | undefined>,
  { serves, signal, stopsWithinMs = defaultStopsWithinMs }: DisturbanceOptions,
): Promise<boolean> => {
  let until = Number.POSITIVE_INFINITY
  void command.then((failure) => (until = performance.now() + (failure === undefined ? stopsWithinMs : 0)))
  for (;;) {
    const isLast = performance.now() >= until || (signal.aborted && Number.isFinite(until))
    if (!(await Promise.race([serves(target), sleep(silentMs, false, { ref: false })]))) return true
    if (isLast) return false
    await sleep(pollMs)
  }
}

/**
 * Waits until all servers reply. If a server has lost its data, for example because its pod has no persistent volume, and another one fails
 * before the first has copied the data again, the ensemble can lose everything.
 */
const untilAllServe = async ({ targets, serves, signal }: DisturbanceOptions): Promise<void> => {
  while (!signal.aborted && (await Promise.all(targets.map(serves))).includes(false)) await waitFor(pollMs, signal)
}

/** The faults of a run. */
export type Disturbance = {
  /** The number of faults by name, without those whose server has kept replying. */
  readonly counts: ReadonlyMap<string, number>
  /** The reason if the faults have stopped early, because one of them cannot be started at the first attempt on a server, or cannot be ended. */
  readonly problem?: string
}

/** Causes faults until the signal, or until one of their commands does not work. */
export const disturb = async (options: DisturbanceOptions): Promise<Disturbance> => {
  const { faults, targets, random, leader, serves, longestMs, pauseMs, retryMs = defaultRetryMs, signal, report } = options
  const counts = new Map<string, number>()
  /** The faults that have worked before, each with its server. */
  const effective = new Set<string>()
  while (!signal.aborted) {
    await waitFor(random.between(0, pauseMs), signal)
    await untilAllServe(options)
    const fault = faults[random.between(0, faults.length - 1)]
    // The leader is as frequent as all other servers together.
    const target = (random.chance(0.5) ? await leader() : undefined) ?? targets[random.between(0, targets.length - 1)]
    if (signal.aborted || fault === undefined || target === undefined) break
    const { name } = fault
    const command = commandFor(fault.begin, target)
    const key = `${name} server ${target.id}`
    report(key)
    const running = runShell(command, commandMaxMs)
    // A command that stops no server tests nothing. One proof is enough, so that later faults can be short. But without a command for its
    // end, only the server shows that a fault is under way.
    const mustStop = !replyingFaults.has(name) && (fault.end === undefined || !effective.has(key))
    const hasBegun = !mustStop || (await stopsReplying(target, running, options))
    const failure = (await running) ?? (hasBegun ? undefined : "the server still replies")
    if (failure === undefined) {
      effective.add(key)
      // Half of the faults are short, so that the servers do not notice them or have just noticed them.
      await waitFor(random.chance(0.5) ? random.between(0, longestMs / 5) : random.between(0, longestMs), signal)
      counts.set(name, (counts.get(name) ?? 0) + 1)
      const problem = await endFault(fault, target, retryMs)
      if (problem !== undefined) return { counts, problem }
      continue
    }
    // A command that has failed may have started its fault.
    const problem = await endFault(fault, target, retryMs, `may have begun although \`${command}\` failed (${failure}), and has not ended`)
    if (problem !== undefined) return { counts, problem }
    // The command had too little time to take effect.
    if (signal.aborted && (await running) === undefined) break
    // A command can also fail because the server is just starting, for example because a process is not running.
    if (effective.has(key) || !(await serves(target))) report(`${key} has failed: ${failure}`)
    else return { counts, problem: `the fault "${name}" cannot be started, because \`${command}\` fails: ${failure}` }
  }
  return { counts }
}
