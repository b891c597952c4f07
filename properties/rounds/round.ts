/**
 * Runs one ensemble of real or simulated servers. Phases with faults and clients alternate with phases in which the ensemble must converge.
 * At the end, the histories of the clients and the disks of the servers are checked.
 */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { Random } from "../../src/base/random.ts"
import { type History, zxidText } from "../../src/audit/live/clients/history.ts"
import { populate, type Population, type PopulationOptions, type Totals } from "../../src/audit/live/clients/population.ts"
import { type Status, statusOf } from "../../src/audit/live/clients/status.ts"
import type { Ensemble, EnsembleOptions, OtherProgram } from "./ensemble.ts"
import { changingKinds, type EndFault, type Fault, faultKinds, faultsOf, type FaultsOptions } from "./faults.ts"
import { haveLoggedTheSame, lastTree } from "./disks.ts"
import { type Violation, violation } from "../engine/violation.ts"
import { leaderInLog, summarizeLog, type Summary } from "./log.ts"
import { drawCycle, drawGroup, groupsOf, type ScheduledFault } from "./schedule.ts"
import { namedIn } from "./named.ts"

type Divergence = Violation<"Converges" | "EqualZxidEqualTree">

/** The clients of a round. `pause` returns the violation if one of them still waits after the time limit. */
export type Clients = Omit<Population, "pause"> & { readonly pause: (timeoutMs: number) => Promise<Violation | undefined> }

/** Starts clients that use `src/client`. */
export const usualClients = (options: PopulationOptions): Clients => {
  const clients = populate(options)
  const pause = async (timeoutMs: number): Promise<Violation | undefined> => {
    const waiting = await clients.pause(timeoutMs)
    return waiting === undefined ? undefined : violation("EverybodyIsServed", waiting, namedIn(waiting, clients.histories()))
  }
  const verdict: Clients["verdict"] = (members, last) => {
    const { wrong, ...rest } = clients.verdict(members, last)
    return {
      ...rest,
      wrong: wrong.map(({ property, message, ...place }) =>
        violation(property, message, { ...namedIn(message, clients.histories()), ...place }),
      ),
    }
  }
  return { ...clients, pause, verdict }
}

/** The steps of a round that a stage can use. */
export type StageSteps<Of extends Ensemble> = FaultsOptions<Of> & {
  /** Lets the clients work. */
  readonly work: () => Promise<void>
  /** Starts and ends one or two of these faults. */
  readonly disturb: (faults: readonly Fault<Of>[]) => Promise<void>
  /** Waits until all servers have the same tree. Returns an error after the time limit. */
  readonly untilConverged: () => Promise<Divergence | undefined>
}

/** A special beginning or end of a round. It starts the servers itself, and returns the problems. */
export type Stage<Of extends Ensemble, Problem = Violation> = (steps: StageSteps<Of>) => Promise<readonly Problem[]>

export type RoundOptions<Of extends Ensemble = Ensemble> = {
  readonly participants: number
  readonly observers: number
  readonly clients: number
  /** The faults. Without it, the round draws cycles for `seconds`, and at least `cyclesMin`. */
  readonly schedule?: readonly ScheduledFault[]
  readonly seconds?: number
  readonly cyclesMin?: number
  readonly seed: number
  readonly faults?: readonly Fault<Of>[]
  /** Starts the clients. By default, they use the client of `src/client`. */
  readonly startClients?: (options: PopulationOptions) => Clients
  readonly open: (options: EnsembleOptions) => Promise<Of>
  /** Runs first, while the clients already run. By default, all servers start at once. */
  readonly opening?: Stage<Of> | undefined
  /** Runs last, without clients, if their histories and the disks are right. */
  readonly closing?: Stage<Of> | undefined
  /** Finds the leader for faults. By default, its log shows it, which only works for servers that run zoocheck. */
  readonly leader?: (ensemble: Ensemble) => Promise<number | undefined>
  /** Counts the events of the servers at the end. By default, their logs show them. */
  readonly summarize?: (ensemble: Of, count: FaultsOptions["count"]) => Summary
  /** The average pause of a client between two actions is this time multiplied by `clients`, in milliseconds. */
  readonly pauseMs?: number
  /** The limits of session timeouts. */
  readonly timeoutsMs?: readonly [number, number]
  /** The interval at which servers are asked for their state until they agree. */
  readonly pollIntervalMs?: number
  /** Called for each acknowledged change with its zxid. */
  readonly acknowledged?: (zxid: number) => void
  /** Called at the beginning and at the end of a fault. `begun` is undefined at the end. */
  readonly noted?: (line: string, number: number, begun?: Fault<Of>) => void
  /** True for simulated disks that report a flush without doing it. The campaign must detect this. */
  readonly skipsFlushes?: boolean
  /** The programs of servers that do not run zoocheck, by server id. */
  readonly others?: ReadonlyMap<number, OtherProgram> | undefined
  /** False if the servers have `keepConnections=false`. */
  readonly hasLeases?: boolean
  /** True if members are added and removed. In this case, links between servers have no faults. */
  readonly reconfigures?: boolean
  /** The counter of the first transaction in each epoch, if simulated servers do not begin with 1. */
  readonly firstCounter?: number | undefined
  readonly faultMaxMs?: number
  /**
   * The time after the end of a fault in which it can still have effects. For example, servers have the same tree, but one of them has not yet written
   * everything to its slow disk, or has not noticed yet that it is cut off from its leader.
   */
  readonly afterEffectMs?: number
  /** The time for which the servers can still remove nodes after all other changes. */
  readonly removalMs?: number
  /** Called when this time begins. */
  readonly beforeRemoval?: (ensemble: Of) => void
  /** True if servers check only a few such nodes in each tick. The round then waits until none was removed during `removalMs`. */
  readonly removesSlowly?: boolean
  /** Checks the servers each time they have converged after faults. Returns the problems. */
  readonly checkServers?: () => Promise<readonly Violation[]>
  /** The time limit for the ensemble to converge after the faults. */
  readonly convergenceTimeoutMs?: number
  readonly report: (line: string) => void
}

export type Round = Totals & {
  readonly epochs: number
  readonly counts: ReadonlyMap<string, number>
  /** The errors found. Empty if the run passes. */
  readonly wrong: readonly Violation[]
  /** The folder with logs, disks and histories, if there is an error. */
  readonly kept: string | undefined
}

/** The number of groups of clients. Each group has its own links to the servers. */
const clientGroups = 4
/** The maximum time for the work of clients before the next fault. */
const workMaxMs = 4000
/** Longer than the 2 seconds after which servers give up a silent leader or learner. */
const faultDefaultMaxMs = 6000
const convergenceDefaultTimeoutMs = 90_000
const pollDefaultIntervalMs = 100
const diskPollIntervalMs = 500

const modes: ReadonlySet<string> = new Set(["leader", "follower", "observer"])

const isMarker = (zxid: number): boolean => zxid % 2 ** 32 === 0

/**
 * True if servers have the same transactions, including the newest one that a client has seen. In a new epoch without transactions, a leader running
 * Apache ZooKeeper reports the first zxid of the epoch, and its followers do not.
 */
const haveSameTransactions = (zxids: readonly number[], newest: number): boolean => {
  const last = zxids.filter((zxid) => !isMarker(zxid))
  const [common = Math.max(...zxids)] = last
  return common >= newest && last.every((zxid) => zxid === common) && zxids.every((zxid) => zxid >= common || isMarker(common))
}

/** Waits until all servers have the same tree and, with `living`, only these sessions. Returns an error after the time limit. */
const converge = async (
  ensemble: Ensemble,
  population: Clients,
  convergenceTimeoutMs: number,
  pollIntervalMs: number,
  living?: Population["living"],
): Promise<Divergence | undefined> => {
  const until = Date.now() + convergenceTimeoutMs
  let statuses: readonly (Status | undefined)[] = []
  let sessions: number | undefined
  const isOurs = ensemble.members.every((member) => member.isOurs)
  const agree = (): boolean => {
    const [first] = statuses
    const zxids = statuses.map((one) => one?.zxid ?? 0)
    return (
      first !== undefined &&
      (sessions === undefined || first.sessions === sessions) &&
      // A former leader needs some time to notice that its followers have left it.
      statuses.filter((one) => one?.mode === "leader").length === 1 &&
      statuses.every((one) => one !== undefined && modes.has(one.mode) && one.nodes === first.nodes) &&
      (isOurs
        ? statuses.every((one) => one?.zxid === first.zxid) && first.zxid >= population.newest()
        : haveSameTransactions(zxids, population.newest()))
    )
  }
  while (Date.now() < until && ensemble.unexpectedEnds.length === 0) {
    // A server of Apache ZooKeeper can end when it loses its role.
    for (const { isOurs: isZoocheck, process } of ensemble.members) if (!isZoocheck) process.start()
    sessions = (await living?.())?.size
    statuses = await Promise.all(ensemble.members.map(({ clientPort }) => statusOf(clientPort)))
    // A log of Apache ZooKeeper can contain a transaction twice. The server then counts a digest mismatch, so this check skips servers of
    // Apache ZooKeeper.
    const differing = statuses.findIndex((one, index) => ensemble.members[index]?.isOurs === true && (one?.differing ?? 0) > 0)
    if (differing !== -1)
      return violation("EqualZxidEqualTree", `server ${differing + 1} has another tree than its leader`, { servers: [differing + 1] })
    if (agree()) return undefined
    await sleep(pollIntervalMs)
  }
  // The caller reports servers that have ended by themselves.
  if (ensemble.unexpectedEnds.length > 0) return undefined
  const text = statuses.map((one, index) => {
    const said = one === undefined ? "no answer" : `${one.mode} ${zxidText(one.zxid)} ${one.nodes} nodes, ${one.sessions} sessions`
    return `server ${index + 1}: ${said}`
  })
  const wanted = sessions === undefined ? "" : `, or do not have ${sessions} sessions`
  return violation(
    "Converges",
    `after ${convergenceTimeoutMs / 1000} s the servers still differ, or miss transaction ${zxidText(population.newest())}${wanted}: ${text.join("; ")}`,
    { servers: ensemble.members.map(({ id }) => id), zxids: [population.newest(), ...statuses.flatMap((one) => one?.zxid ?? [])] },
  )
}

const errorsMax = 25

/** Writes the history of each client to a file, with one line for each entry. */
const keep = (folder: string, histories: readonly History[]): void => {
  const place = join(folder, "histories")
  mkdirSync(place)
  const lineOf = (entry: unknown): string =>
    `${JSON.stringify(entry, (_, part: unknown) => (typeof part === "bigint" ? String(part) : part))}\n`
  for (const { client, entries } of histories) writeFileSync(join(place, `${client}.ndjson`), entries.map(lineOf).join(""))
}

export const playRound = async <Of extends Ensemble>({
  participants,
  observers,
  clients,
  schedule,
  seconds = 0,
  cyclesMin = 1,
  seed,
  reconfigures = false,
  faults = faultsOf(reconfigures ? changingKinds : faultKinds),
  open,
  opening,
  closing,
  leader = async (ensemble) => leaderInLog(ensemble),
  summarize = summarizeLog,
  startClients = usualClients,
  firstCounter,
  pauseMs,
  timeoutsMs,
  pollIntervalMs = pollDefaultIntervalMs,
  acknowledged,
  noted = () => undefined,
  skipsFlushes = false,
  others,
  hasLeases = true,
  faultMaxMs = faultDefaultMaxMs,
  afterEffectMs = 0,
  removalMs = 0,
  beforeRemoval,
  removesSlowly = false,
  checkServers,
  convergenceTimeoutMs = convergenceDefaultTimeoutMs,
  report,
}: RoundOptions<Of>): Promise<Round> => {
  const random = new Random(seed)
  const ensemble = await open({ participants, observers, skipsFlushes, others, clientGroups, reconfigures })
  const counts = new Map<string, number>()
  const count = (name: string, by = 1): void => void counts.set(name, (counts.get(name) ?? 0) + by)
  const wrong: Violation[] = []
  const wrongEnds: Violation[] = []
  const endedWrongly = (what: string): void => void wrongEnds.push(violation("ServersKeepRunning", `a server ${what}`))
  const unexpectedEnds = (): readonly Violation[] =>
    ensemble.unexpectedEnds.map((what) => violation("ServersKeepRunning", what, namedIn(what)))
  if (opening === undefined) for (const { process } of ensemble.members) process.start()
  const connectString = (client: number): string =>
    ensemble
      .clientProxies(client % clientGroups)
      .map(({ port }) => `127.0.0.1:${port}`)
      .join(",")
  const isStrict = hasLeases && ensemble.members.every(({ isOurs }) => isOurs)
  const population = startClients({ count: clients, seed, connectString, pauseMs, timeoutsMs, acknowledged, isStrict })
  /** Lets the clients work for some time, so that there are transactions to lose. */
  const work = async (own = random): Promise<void> => {
    const until = Date.now() + workMaxMs
    const enough = population.answers() + own.between(10, 50) * clients
    while (population.answers() < enough && Date.now() < until) await sleep(10)
  }
  const untilConverged = (living?: Population["living"]): Promise<Divergence | undefined> =>
    converge(ensemble, population, convergenceTimeoutMs, pollIntervalMs, living)
  /** False if a server has ended, or if clients or servers have not come to rest within the time limit. */
  let isSettled = true
  const settle = async (): Promise<void> => {
    let problem = (await population.pause(convergenceTimeoutMs)) ?? (await untilConverged())
    if (problem === undefined && checkServers !== undefined) {
      await sleep(afterEffectMs)
      problem = await untilConverged()
    }
    isSettled = problem === undefined && ensemble.unexpectedEnds.length === 0
    if (problem !== undefined) wrong.push(problem)
    wrong.push(...unexpectedEnds())
    if (wrong.length === 0 && checkServers !== undefined) wrong.push(...(await checkServers()))
    population.resume()
  }
  const options = { random, ensemble, clientGroups, leader: () => leader(ensemble), count, endedWrongly }
  let number = 0
  /** Starts a fault, and returns its end. */
  const begin = async ({ name, seed: ownSeed }: ScheduledFault, possible: readonly Fault<Of>[]): Promise<EndFault | undefined> => {
    const [own, ownNumber] = [new Random(ownSeed), ++number]
    // The variants of a fault for different victims have the same name.
    const variants = possible.filter((one) => one.name === name)
    const fault = variants[own.between(0, variants.length - 1)]
    if (fault === undefined) throw new RangeError(`this run has no fault "${name}"`)
    noted(`fault ${ownNumber}: ${name}`, ownNumber, fault)
    const endFault = await fault.start({ ...options, random: own })
    if (endFault === undefined) {
      noted(`end of fault ${ownNumber} (it could not start)`, ownNumber)
      return undefined
    }
    count(name)
    return async () => {
      await endFault()
      // The fault includes the restart of its victim, so checks that need a time without faults must wait for it.
      noted(`end of fault ${ownNumber}`, ownNumber)
    }
  }
  const play = async (some: readonly ScheduledFault[], possible = faults): Promise<void> => {
    for (const group of groupsOf(some)) {
      const [{ seed: ownSeed, begins, ms, pauseMs: afterMs, thenConverges }] = group
      if (begins === "after work") await work(new Random(ownSeed + 1))
      const endings: (EndFault | undefined)[] = []
      for (const fault of group) endings.push(await begin(fault, possible))
      await sleep(ms)
      for (const endFault of endings) await endFault?.()
      await sleep(afterMs)
      if (!thenConverges) continue
      await settle()
      report(`${population.answers().toLocaleString("en-US")} answers and events, last leader ${leaderInLog(ensemble) ?? "none"}`)
      if (wrong.length > 0) return
    }
  }
  const namesOf = (some: readonly Fault<Of>[]): readonly string[] => some.map(({ name }) => name)
  const disturb = (possible: readonly Fault<Of>[]): Promise<void> =>
    play(drawGroup(random, namesOf(possible), faultMaxMs, { begins: "at once", thenConverges: false }), possible)
  const nodeCount = async (): Promise<number> => (await statusOf(ensemble.members[0]?.clientPort ?? 0))?.nodes ?? 0
  /** Waits until only the sessions of active clients are left. Then it kills all servers, and checks disks and histories. */
  const end = async (): Promise<void> => {
    // After another problem, too, the servers must come to rest. Otherwise their trees would differ without a reason.
    let problem = isSettled ? await population.pause(convergenceTimeoutMs) : undefined
    if (isSettled && problem === undefined) {
      await sleep(afterEffectMs)
      problem = await untilConverged(population.living)
      if (removalMs > 0) beforeRemoval?.(ensemble)
      for (let isRemoving = removalMs > 0; isRemoving && problem === undefined;) {
        const before = removesSlowly ? await nodeCount() : 0
        await sleep(removalMs)
        problem = await untilConverged(population.living)
        isRemoving = removesSlowly && (await nodeCount()) < before
      }
      // Learners apply a committed transaction without waiting for their own log, so a killed one may lack the last transactions of its tree.
      const until = Date.now() + (problem === undefined && ensemble.unexpectedEnds.length === 0 ? convergenceTimeoutMs : 0)
      while (Date.now() < until && !haveLoggedTheSame(ensemble.members, firstCounter)) await sleep(diskPollIntervalMs)
    }
    if (wrong.length === 0) wrong.push(...unexpectedEnds())
    if (problem !== undefined) wrong.push(problem)
    await Promise.all(ensemble.members.map(({ process }) => process.kill()))
    await population.stop()
    const { last, wrong: ofDisks } = lastTree(ensemble.members, firstCounter)
    const verdict = last && population.verdict(ensemble.members, last)
    for (const [name, times] of Object.entries(verdict?.seen ?? {})) count(name, times)
    wrong.push(...ofDisks, ...(verdict?.wrong ?? []))
  }

  let isFinished = false
  let epochs = 0
  try {
    const steps = { ...options, work, disturb, untilConverged }
    if (opening !== undefined) wrong.push(...(await opening(steps)))
    const deadline = Date.now() + seconds * 1000
    await settle()
    if (schedule === undefined)
      for (let cycles = 0; (cycles < cyclesMin || Date.now() < deadline) && wrong.length === 0; cycles += 1) {
        await play(drawCycle(random, namesOf(faults), faultMaxMs))
        if (faults.length === 0) await work().then(settle)
      }
    else if (wrong.length === 0) {
      await (schedule.length === 0 ? work() : play(schedule))
      if (wrong.length === 0 && groupsOf(schedule).at(-1)?.[0].thenConverges !== true) await settle()
    }
    await end()
    if (closing !== undefined && wrong.length === 0) wrong.push(...(await closing(steps)), ...unexpectedEnds())
    const summary = summarize(ensemble, count)
    ;({ epochs } = summary)
    // A restart or a snapshot resets the metric that `converge` reads.
    if (summary.differing !== undefined && wrong.length === 0)
      wrong.push(
        violation("EqualZxidEqualTree", `server ${summary.differing} has another tree than its leader`, { servers: [summary.differing] }),
      )
    wrong.push(...wrongEnds)
    isFinished = true
  } finally {
    await population.stop()
    const isKept = !isFinished || wrong.length > 0
    if (isKept) keep(ensemble.folder, population.histories())
    await ensemble.close(isKept)
    if (!isFinished) report(`logs, disks and histories are in ${ensemble.folder}`)
  }
  return {
    ...population.totals(),
    epochs,
    counts,
    wrong: wrong.slice(0, errorsMax),
    kept: wrong.length > 0 ? ensemble.folder : undefined,
  }
}
