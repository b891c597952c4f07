/** Plays a simulated run: puts together the servers, clients, faults and checks that its shape (shape.ts) asks for. */
import { nodeTransport, type Transport } from "../../src/client/transport.ts"
import { changingKinds, faultKinds, faultsOf } from "../rounds/faults.ts"
import { playRound, type Round } from "../rounds/round.ts"
import { type ClientProcesses, recipePopulation } from "./recipes/population.ts"
import { servicePopulation } from "./service/population.ts"
import { populate, type Population } from "../../src/audit/live/clients/population.ts"
import { Random } from "../../src/base/random.ts"
import { apacheAcknowledgements } from "./faults/acknowledgements.ts"
import { administrationLines, operatorOf } from "./faults/administration.ts"
import { aimsOf } from "./faults/aims.ts"
import { isTroubled } from "./troubles.ts"
import { claimsOf } from "./checks/claims.ts"
import { clientSizesOf, serverSizesOf, setSocketBytes } from "./system/constants.ts"
import { compareWithCore, keepFailOverTraces } from "./checks/core-steps.ts"
import { credentialsOf } from "./faults/credentials.ts"
import {
  folderOf,
  hostOf,
  isBetweenServers,
  isElectionPort,
  isQuorumPort,
  openSimulated,
  routeIn,
  type SimulatedEnsemble,
} from "./ensemble.ts"
import { disturbanceFaults } from "./faults/disturbances.ts"
import { failOverFaults, handOverFault } from "./faults/fail-over.ts"
import { advanceClocks, alone, drawFaults, lateData, longFaults, type SimulatedFault, simulatedFaults, zoneCut } from "./faults/faults.ts"
import { drawDisk } from "./system/disk-sizes.ts"
import { phases } from "./system/event-queue.ts"
import { fileTree } from "./system/file-tree.ts"
import { growthOf } from "./faults/growth.ts"
import { hangFaults } from "./faults/hangs.ts"
import type { EnterWorld } from "./system/install.ts"
import { durabilityOf } from "./checks/durability.ts"
import { endlessProblem, leaderProblems, notificationCount, refusalProblems, silenceProblems } from "./checks/judging.ts"
import { kerberosOf } from "./faults/kerberos.ts"
import { checkLimits } from "./checks/limits.ts"
import { loseOf, lossFaults } from "./faults/losses.ts"
import { memberChanges } from "./faults/member-changes.ts"
import { memberFault } from "./faults/member-faults.ts"
import { minorityFaults } from "./faults/minority-faults.ts"
import { answerCostMs, neighbourFaults } from "./faults/neighbours.ts"
import { nameOf, simulatedNames } from "./system/names.ts"
import { addressChanges, rowsOfSuccessors, rowsWithoutNames } from "./faults/outside.ts"
import { containerBytesOf, overloadFaults } from "./faults/overload.ts"
import { speedOf } from "./system/speeds.ts"
import { idOf, networkOf } from "./system/network.ts"
import { playOperator } from "./operator/run.ts"
import { operatorAnswers } from "./checks/operator-answers.ts"
import { packetLog } from "./packet-log.ts"
import { failedOutcome, type Outcome } from "./plan.ts"
import { stalledFollowers, stopProblems, writeProbe } from "./checks/progress.ts"
import { quorumTraffic } from "./checks/quorum-traffic.ts"
import { falseAlarms, flippedByte } from "./faults/scrubbing.ts"
import { type Repairs, repairsOf } from "./checks/repairs.ts"
import { stabilityProblems, synchronizationProblems } from "./checks/stability.ts"
import { tlsChange } from "./faults/tls-change.ts"
import { visitorHost } from "./faults/visits.ts"
import { wireChecks } from "./checks/wire-checks.ts"
import { timeLimitsOf } from "./settings.ts"
import { flipName, shapeOf } from "./shape.ts"
import { sessionFaults } from "./faults/sessions.ts"
import { shortagesOf } from "./faults/shortages.ts"
import { simulatedSystem } from "./system/services.ts"
import { beginRun, lineOf, type PlayedRun } from "./running.ts"

export type Runs = { readonly play: (run: PlayedRun) => Promise<Outcome> }

/** The simulated time after which a run is given up. The long faults of a single cycle can fill the usual time. */
const endlessMsOf = (hangsLong: boolean): number => (hangsLong ? 3_600_000 : 1_200_000)

/**
 * The time after the end of a fault in which it can still have effects, in ticks. Late data arrives for up to three ticks, and a server needs up to
 * `syncLimit` and one more tick to notice that a connection delivers nothing.
 */
const afterEffectTicks = 10

/** The time in which a fault can end a role, in ticks. After the effects of the fault, a learner can pause before it leaves its role. */
const roleEffectTicks = afterEffectTicks + 5

/** With slow links, each link between two servers has a random minimum latency up to this limit, in ms. */
const latencyMaxMs = 60

/** The confirmation of a learner's lease takes four packets, one after the other. This is their longest time with a margin, in ms. */
const slowConfirmationMs = 5 * latencyMaxMs

const play = async (enterWorld: EnterWorld, { plan, signs }: PlayedRun, phase?: (hasFaults: boolean) => void): Promise<Outcome> => {
  const { seed, seconds, leftOut, skipsSyncs } = plan
  let ensemble: SimulatedEnsemble | undefined
  let repairs: Repairs | undefined
  let round: Round | undefined
  let population: Population | undefined
  const {
    hasRecipes = false,
    serviceClients,
    limits,
    slowLinks = false,
    hasLongFaults = false,
    hasHangs = false,
    hangsLong = false,
    hasFailOvers = false,
    hasSessionFaults = false,
    distancesMs,
    hasNeighbours = false,
    hasOverload = false,
    hasNames = false,
    hasMemberChanges = false,
    certainFault,
    tickTimeMs,
    firstCounter,
    apacheLearners,
    tls,
    constants,
    standalone,
    changesCredentials = false,
    hasKerberos = false,
    sparesQuorum = false,
    hasOperator = false,
    hasLosses = false,
    hasShortages = false,
    hasAims = false,
    hasZones = false,
    hasLogDir = false,
    ...shape
  } = shapeOf(plan)
  setSocketBytes(constants)
  const clientSizes = clientSizesOf(constants)
  const transport = (): Transport => nodeTransport(undefined, { sizes: clientSizes })
  const { world, runUntil } = beginRun(seed, signs, () => ensemble?.members ?? [])
  // ZabCore has no steps for a member that writes in standalone mode, or whose files an operator removes.
  const wrongSteps = standalone === "shrunk" ? () => [] : compareWithCore(world, seed, { ...shape, hasLosses })
  const failOverTraces = plan.tracesFailOver === true ? keepFailOverTraces(world) : undefined
  const tree = fileTree()
  const durability = durabilityOf(tree, (path) => ensemble?.members.find(({ folder }) => folder === path)?.logFolder ?? path)
  const traffic = quorumTraffic({
    durability,
    folderOf,
    // The participants at the time of a write are known only if they never change.
    participants: (): readonly string[] | undefined => {
      const single = growth?.alone()
      if (single !== undefined) return [single.folder]
      return shape.reconfigures ? undefined : ensemble?.members.slice(0, shape.participants).map(({ folder }) => folder)
    },
    repairs: () => repairs,
    found: (what) => ensemble?.note(what),
  })
  const notifications = notificationCount()
  const packets = wireChecks({
    ...shape,
    reconfigures: shape.reconfigures || standalone === "shrunk",
    skipsFlushes: skipsSyncs,
    acknowledgesEarly: apacheLearners !== undefined,
    firstCounter,
    isUnderRepair: (id) => repairs?.isUnderRepair(id) === true,
  })
  const latencies = new Random(seed * 10_000 + 2)
  const recorded = plan.isRecorded === true ? packetLog(world.now, () => ensemble?.entries.length ?? 0) : undefined
  const early: string[] = []
  const translate =
    apacheLearners &&
    apacheAcknowledgements({
      random: new Random(seed * 10_000 + 5),
      now: world.now,
      // Apache's servers have no repair.
      isLikeApache: (host) => apacheLearners.some((id) => host === hostOf(id) && repairs?.isUnderRepair(id) !== true),
      found: (what) => void early.push(`a packet breaks the rule packet-legal: ${what}`),
    })
  const timeLimits = timeLimitsOf(shape.settings, tickTimeMs)
  const participants = shape.reconfigures || standalone !== undefined ? undefined : shape.participants
  const hasLocalSessions = shape.settings.includes("localSessionsEnabled=true")
  const hasLeases = !shape.settings.includes("keepConnections=false")
  let lastingFaults = 0
  let lastFaultAtMs = 0
  const isCalmSince = (atMs: number): boolean => {
    const fromMs = atMs - roleEffectTicks * tickTimeMs
    const ids = ensemble?.members.map(({ id }) => id) ?? []
    return lastingFaults === 0 && lastFaultAtMs < fromMs && !isTroubled(ensemble?.troubles.all ?? [], ids, fromMs, world.now())
  }
  const claims = claimsOf(world, { ...timeLimits, participants, hasLocalSessions, hasLeases, isCalmSince, ensemble: () => ensemble })
  const probe = hasHangs && participants !== undefined ? writeProbe(world, timeLimits, participants) : undefined
  const followers = stalledFollowers(world, timeLimits)
  const aims = hasAims ? aimsOf(world, { tickTimeMs, isUnderRepair: (id) => repairs?.isUnderRepair(id) === true }) : undefined
  const network = networkOf(world, routeIn(world.machineAt), {
    sent: (endpoint, bytes, sendLater) => {
      if (endpoint.local.address === visitorHost || endpoint.remote.address === visitorHost) return bytes
      claims.sent(endpoint, bytes)
      operator?.sent(endpoint, bytes)
      if (hasNeighbours && endpoint.remote.address === "clients") world.block(answerCostMs(bytes.length))
      if (isElectionPort(endpoint)) {
        notifications.sent(world.now())
        packets.notified(endpoint, bytes)
      }
      if (!isQuorumPort(endpoint)) return bytes
      const passed = translate?.(endpoint, bytes, sendLater) ?? bytes
      packets.sent(endpoint, passed, (packet, end) => {
        traffic.sent(endpoint, packet)
        followers.sent(endpoint, packet)
        claims.packetSent(endpoint, packet)
        aims?.sent(endpoint, packet)
        recorded?.sent(endpoint, packet, end)
      })
      return passed
    },
    arrived: (from, bytes) => (isQuorumPort(from) ? recorded?.arrived(from, bytes) : undefined),
    read: claims.read,
    latencyMsOf: (link) => {
      if (!isBetweenServers(link)) return 0
      return slowLinks ? latencies.skewed(0, latencyMaxMs) : Math.max(...link.split("-").map((host) => distancesMs?.[idOf(host) - 1] ?? 0))
    },
  })
  const scene = enterWorld(world, tree, network)
  const simulation = { world, tree, network }
  const kinds =
    shape.reconfigures && !hasLosses ? [...changingKinds, ...faultKinds.filter((kind) => !changingKinds.includes(kind))] : faultKinds
  const faults: readonly SimulatedFault[] = [
    ...faultsOf(kinds),
    ...simulatedFaults(simulation, tickTimeMs),
    handOverFault,
    ...(hasLongFaults ? longFaults : []),
    ...(apacheLearners === undefined ? [] : [lateData(tickTimeMs)]),
    ...(certainFault === flipName ? [flippedByte(simulation)] : []),
    ...(shape.membersAtFirst === undefined ? [] : [memberFault(tree, shape.membersAtFirst)]),
  ]
  const growth = standalone && growthOf(simulation, { participants: shape.participants, shrinks: standalone === "shrunk", faults })
  // With a high first counter, an epoch can end during a check, and the server would not answer.
  const checkedLimits = firstCounter === undefined ? limits : undefined
  const servesAlways = firstCounter === undefined && limits?.leaderServes !== false
  const credentials = changesCredentials ? credentialsOf(simulation, { random: new Random(seed * 10_000 + 9100), servesAlways }) : undefined
  const kerberos = hasKerberos
    ? kerberosOf(simulation, { random: new Random(seed * 10_000 + 9150), servesAlways, hasTls: tls !== undefined })
    : undefined
  const names = hasNames ? simulatedNames(simulation) : undefined
  const withoutNames = simulatedSystem(scene, serverSizesOf(constants, firstCounter), kerberos?.gss)
  const system = names?.within(withoutNames) ?? withoutNames
  const checkServers = async (): Promise<readonly string[]> => {
    if (ensemble === undefined) return []
    const problems =
      checkedLimits === undefined ? [] : await checkLimits(world, ensemble.members, checkedLimits, slowLinks ? slowConfirmationMs : 0)
    await (credentials ?? kerberos)?.check(ensemble)
    return problems
  }
  const hangs = hasHangs ? hangFaults(simulation, { tickTimeMs, areLong: hangsLong, others: faults }) : []
  const drawn = sparesQuorum
    ? minorityFaults([...faults, ...hangs], shape.participants, tickTimeMs)
    : [...drawFaults(new Random(seed), faults, shape.faultKinds), ...faults.filter(({ name }) => name === certainFault), ...hangs]
  const rows = names ? rowsWithoutNames(names) : kerberos && rowsOfSuccessors(kerberos.silenceKdc)
  const failOvers = hasFailOvers ? failOverFaults(simulation, shape.participants, tickTimeMs, rows) : undefined
  const moves = names && addressChanges(simulation, names)
  const changes = hasMemberChanges ? memberChanges(simulation, timeLimits) : undefined
  const scenes = hasSessionFaults
    ? sessionFaults(simulation, tickTimeMs)
    : hasNeighbours
      ? neighbourFaults(simulation, tickTimeMs)
      : hasOverload
        ? overloadFaults(simulation, tickTimeMs, shape.requestLimits ?? [])
        : distancesMs && disturbanceFaults(simulation, { ...shape, tickTimeMs, distancesMs })
  const lose = loseOf(simulation, durability, () => repairs!)
  const losses = hasLosses && !sparesQuorum ? lossFaults({ ...shape, lose, repairs: () => repairs!, tickTimeMs, others: faults }) : []
  const shortages = hasShortages ? shortagesOf(simulation, { ...shape, lose, continues: packets.acceptLostCommits }) : undefined
  // An epoch with a high first counter can end at any time.
  const answers = operatorAnswers(world, {
    random: new Random(seed * 10_000 + 9250),
    isUnderRepair: (id) => repairs?.isUnderRepair(id) === true,
    tree,
    durability,
    participants,
    isCalmSince: (atMs) => firstCounter === undefined && isCalmSince(atMs),
  })
  const operator = hasOperator ? operatorOf(new Random(seed * 10_000 + 9200), answers.ask) : undefined
  const unaimed = [
    ...((failOvers ?? scenes ?? changes)?.faults ?? drawn),
    ...(moves?.faults ?? []),
    // Files are lost, or bytes flip, between two fail-overs.
    ...(hasFailOvers
      ? [...losses, ...faults].filter(({ name }) => name === "lose files" || name === flipName).flatMap((one) => [alone(one), alone(one)])
      : losses),
    // With many other kinds of faults, losses would be rare.
    ...(drawn.length > 10 && !hasFailOvers ? [...losses, ...losses] : []),
    ...(tls === "switched on" ? [tlsChange()] : []),
    ...(hasFailOvers ? [] : ((credentials ?? kerberos)?.faults ?? [])),
  ]
  // Each kind of aimed fault is as frequent as all other faults together.
  const aimed = aims === undefined ? [] : [aims.fault(faults, losses), ...(operator === undefined ? [] : [operator.pausedBackup])]
  const undamaged = () => ensemble?.members.filter(({ id }) => repairs?.wasDamaged(id) !== true) ?? []
  const clientMachine = world.machineAt("clients")
  const processes: ClientProcesses = {
    start: (run) => {
      const started = world.spawn(clientMachine, run)
      return () => world.end(started)
    },
    pause: (ms, readsFirst) => {
      const paused = world.current()
      if (paused === undefined) return
      world.pause(paused)
      world.schedule(undefined, ms, phases.timer, () => world.resume(paused, readsFirst))
    },
  }
  world.spawn(clientMachine, () => {
    const played = playRound({
      ...shape,
      seed,
      seconds,
      firstCounter,
      hasLeases,
      leftOut: new Set(leftOut),
      skipsFlushes: skipsSyncs,
      open: async (options) => {
        const settings = [...shape.settings, ...(hasOperator ? administrationLines : []), `tickTime=${tickTimeMs}`]
        ensemble = openSimulated(simulation, {
          ...options,
          system,
          settings,
          requestLimits: shape.requestLimits,
          membersAtFirst: shape.membersAtFirst,
          configuredHost: names && nameOf,
          tls,
          hasLogDir,
        })
        for (const { id, machine } of ensemble.members)
          machine.speed = speedOf(seed, id, !hasOverload ? "usual" : id > shape.participants ? "scarce observer" : "scarce voter")
        for (const { id, machine } of ensemble.members) drawDisk(tree.diskOf(machine.host), seed, id, hasOverload)
        if (hasOverload) for (const { id, machine } of ensemble.members) machine.memoryBytes = containerBytesOf(seed, id)
        repairs = repairsOf(tree, ensemble, {
          keepsQuorum: !hasShortages && standalone === undefined && (hasLosses || !shape.reconfigures),
          removesFiles: standalone === "shrunk",
          restores: hasOperator,
        })
        credentials?.install(ensemble)
        kerberos?.install(ensemble)
        void operator?.begin(ensemble)
        const opened = ensemble
        if (probe !== undefined) world.spawn(world.machineAt("probe"), () => void probe.run(opened))
        return ensemble
      },
      opening: growth?.opening ?? (serviceClients && shortages?.opening),
      closing: shortages?.closing ?? operator?.closing(drawn),
      startClients: (options) => populate({ ...options, transport }),
      ...(hasRecipes && { startClients: (options) => recipePopulation({ ...options, transport, processes, conditions: plan.conditions }) }),
      ...(serviceClients && {
        startClients: (options) => servicePopulation({ ...options, ...serviceClients, hasZones, sizes: clientSizes, undamaged }),
      }),
      ...((checkedLimits ?? credentials ?? kerberos) && { checkServers }),
      faults: [...unaimed, ...unaimed.flatMap(() => aimed), ...(hasZones ? unaimed.map(() => zoneCut(shape.participants)) : [])],
      acknowledged: (zxid) => {
        traffic.acknowledged(zxid)
        answers.acknowledged(zxid)
      },
      afterEffectMs: afterEffectTicks * tickTimeMs,
      beforeRemoval: ({ members }) => advanceClocks(members.map(({ machine }) => machine)),
      noted: (line) => {
        phase?.(true)
        ensemble?.note(line)
        lastingFaults += line.startsWith("end of ") ? -1 : 1
        lastFaultAtMs = world.now()
        probe?.setActive(lastingFaults > 0)
      },
      started: (clients) => (population = clients),
      report: () => phase?.(false),
    })
    void played.then((result) => {
      round = result
    })
  })
  // Servers that answer each other endlessly would keep this thread busy for minutes.
  await runUntil(() => round !== undefined || notifications.isExceeded() || world.now() > endlessMsOf(hangsLong))
  const { counts = new Map<string, number>(), kept: _, ...ofClients } = round ?? {}
  const log = ensemble?.entries ?? []
  const wrong = [
    ...traffic.wrong(),
    ...early,
    ...notifications.wrong(),
    ...claims.wrong(),
    ...followers.wrong(),
    ...(repairs?.wrong() ?? []),
    ...(probe?.wrong() ?? []),
    ...(failOvers?.wrong() ?? []),
    ...(scenes?.wrong() ?? []),
    ...((moves ?? changes)?.wrong ?? []),
    ...(ensemble?.blockingCalls.slice(0, 1) ?? []),
    ...stopProblems(log, ensemble?.troubles.all ?? [], timeLimits),
    ...leaderProblems(log),
    ...silenceProblems(log),
    ...synchronizationProblems(log, ensemble?.troubles.all ?? []),
    ...refusalProblems(log, shape.requestLimits),
    ...falseAlarms(log),
    ...((credentials ?? kerberos)?.wrong ?? []),
    ...(operator?.wrong ?? []),
    ...answers.wrong,
    ...stabilityProblems(log, ensemble?.troubles.all ?? [], {
      servers: ensemble?.members.map(({ id }) => id) ?? [],
      participants: shape.reconfigures ? undefined : shape.participants,
      effectMs: roleEffectTicks * tickTimeMs,
    }),
    ...(round?.wrong ?? (notifications.isExceeded() ? [] : [endlessProblem(log, endlessMsOf(hangsLong) / 1000)])),
    ...packets.wrong,
    ...wrongSteps(),
  ]
  return {
    ...failedOutcome(""),
    ...ofClients,
    wrong,
    counts: Object.fromEntries([...counts, ...(repairs?.counts ?? [])]),
    faults: log.filter(({ text }) => text.startsWith("fault ")).length,
    fingerprint: world.fingerprint(),
    steps: world.events(),
    simulatedMs: Math.round(world.now()),
    log: wrong.length === 0 && recorded === undefined ? [] : log.map(lineOf),
    ...(failOverTraces === undefined ? {} : { failOverTraces: failOverTraces() }),
    ...(recorded === undefined ? {} : { packets: recorded.events, histories: population?.histories() ?? [] }),
  }
}

/** Creates the functions of a thread. `phase` is called when faults begin or end, and when the servers agree again. */
export const functionsOf = (enterWorld: EnterWorld, phase?: (hasFaults: boolean) => void): Runs => ({
  play: (run) => (run.plan.conditions?.includes("operator") === true ? playOperator : play)(enterWorld, run, phase),
})
