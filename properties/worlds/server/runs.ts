/** Plays a simulated run: puts together the servers, the standard checks, and the parts that its conditions open. */
import type { PopulationOptions } from "../../../src/audit/live/clients/population.ts"
import type { ClientSizes } from "../../../src/base/sizes.ts"
import { nodeTransport } from "../../../src/client/transport.ts"
import { countTraced, takeCoverage, withoutExemption } from "../../engine/exemptions.ts"
import { type Clients, playRound, type Round, type RoundOptions, usualClients } from "../../rounds/round.ts"
import { isBetweenServers, isQuorumPort, routeIn } from "./addresses.ts"
import { keepFailOverTraces, traceFileIn } from "./checks/core-steps.ts"
import { endlessProblem } from "./checks/judging.ts"
import { warningCounterOf } from "./checks/log.ts"
import type { Violation } from "./checks/properties.ts"
import { afterEffectTicks, standardChecks } from "./checks/standard.ts"
import type { Part, Run } from "./condition.ts"
import { detailsOf } from "./details.ts"
import { drawRun } from "./drawing.ts"
import { openSimulated, type SimulatedEnsemble } from "./ensemble.ts"
import { counterOf, epochsIn, leaderIn } from "./events.ts"
import { advanceClocks } from "./faults/faults.ts"
import { faultListsOf } from "./faults/lists.ts"
import { visitorHost } from "./faults/visits.ts"
import { playOperator } from "./operator/run.ts"
import { packetLog } from "./packet-log.ts"
import { emptyOutcome, type Outcome } from "./outcome.ts"
import { beginRun, logOf, type PlayedRun } from "./running.ts"
import { servicePopulation } from "./service/population.ts"
import { silenceMsOf } from "./service/verdict.ts"
import { shortTickMs } from "./shape.ts"
import { environmentOf } from "./scenario.ts"
import { clientSizesOf, serverSizesOf, setSocketBytes } from "./system/constants.ts"
import { drawDisk } from "./system/disk-sizes.ts"
import { fileTree } from "./system/file-tree.ts"
import type { EnterWorld } from "./system/install.ts"
import { idOf, networkOf } from "./system/network.ts"
import { simulatedSystem } from "./system/services.ts"
import { latencyMaxMs, speedOf } from "./system/speeds.ts"
import type { FaultTime } from "./troubles.ts"
import { Random } from "../../../src/base/random.ts"
import { openParts } from "./parts.ts"
import { reach, takePoints } from "./points.ts"

export type Runs = { readonly play: (run: PlayedRun) => Promise<Outcome> }

/** Starts the clients of the campaign, unless a condition has its own. */
const startClients = (
  { shape, repairs, isMixed }: Pick<Run, "shape" | "repairs" | "isMixed">,
  { members }: SimulatedEnsemble,
  given: PopulationOptions,
  sizes: ClientSizes,
  own: Part["startClients"],
): Clients => {
  const { serviceClients, hasZones = false } = shape
  const options = { ...given, transport: () => nodeTransport(undefined, { sizes }) }
  const undamaged = () => members.filter(({ id }) => !repairs().wasDamaged(id))
  // Other runs with a long tick have leases, which keep the limit of the short one.
  const silenceMs = silenceMsOf(isMixed ? shape.tickTimeMs : shortTickMs)
  if (own !== undefined) return own(options)
  if (serviceClients !== undefined) return servicePopulation({ ...options, ...serviceClients, hasZones, sizes, undamaged, silenceMs })
  return usualClients(options)
}

const summarize: NonNullable<RoundOptions<SimulatedEnsemble>["summarize"]> = ({ events, entries }, count) => {
  for (const name of [...events.map(counterOf), ...entries.map(warningCounterOf)]) if (name !== undefined) count(name)
  return { epochs: epochsIn(events).size, differing: events.find(({ _tag }) => _tag === "WrongDigest")?.server }
}

const play = async (
  enterWorld: EnterWorld,
  { scenario, signs, isRecorded, tracesFailOver }: PlayedRun,
  phase?: (hasFaults: boolean) => void,
): Promise<Outcome> => {
  const { seed, skipsSyncs = false } = scenario
  let ensemble: SimulatedEnsemble | undefined
  let round: Round | undefined
  let population: Clients | undefined
  const run = drawRun(scenario)
  const { shape, isMixed } = run
  setSocketBytes(shape.constants)
  const { world, runUntil } = beginRun(seed, signs, () => ensemble?.members ?? [])
  const tree = fileTree()
  const faults: FaultTime[] = []
  const checks = standardChecks({ world, tree }, scenario, shape, faults)
  const failOverTraces = tracesFailOver === true ? keepFailOverTraces(world) : undefined
  const recorded = isRecorded === true ? packetLog(world.now, () => ensemble?.entries.length ?? 0) : undefined
  const details = isRecorded === true ? detailsOf({ world, tree }) : undefined

  const latencies = new Random(seed * 10_000 + 2)
  const network = networkOf(world, routeIn(world.machineAt), {
    sent: (endpoint, bytes, sendLater): Uint8Array => {
      if (endpoint.local.address === visitorHost || endpoint.remote.address === visitorHost) return bytes
      details?.sent(endpoint, bytes)
      checks.sent(endpoint, bytes)
      for (const part of parts) part.sent?.(endpoint, bytes)
      if (!isQuorumPort(endpoint)) return bytes
      const passed = first("translate")?.(endpoint, bytes, sendLater) ?? bytes
      checks.sentToPeer(endpoint, passed, (packet, end) => {
        for (const part of parts) part.packetSent?.(endpoint, packet)
        recorded?.sent(endpoint, packet, end)
      })
      return passed
    },
    arrived: (from, bytes) => (isQuorumPort(from) ? recorded?.arrived(from, bytes) : undefined),
    read: checks.read,
    closed: details?.closed,
    latencyMsOf: (link) => {
      if (!isBetweenServers(link)) return 0
      if (shape.slowLinks === true) return latencies.skewed(0, latencyMaxMs)
      return Math.max(...link.split("-").map((host) => shape.distancesMs?.[idOf(host) - 1] ?? 0))
    },
  })
  const scene = enterWorld(world, tree, network)
  const simulation = { world, tree, network, environment: environmentOf(scenario) }
  const parts = openParts(run, simulation, checks.facts)
  const first = <Key extends keyof Part>(key: Key): Part[Key] | undefined => parts.find((part) => part[key] !== undefined)?.[key]
  const lists = faultListsOf(run, simulation, parts, scenario.catalog)
  const clientSizes = clientSizesOf(shape.constants)
  const plainSystem = simulatedSystem(scene, serverSizesOf(shape.constants, shape.firstCounter), first("gss"))
  const system = parts.reduce((inner, part) => part.system?.(inner) ?? inner, plainSystem)
  const checkServers = async (): Promise<readonly Violation[]> => {
    const wrong: Violation[] = []
    for (const part of parts) wrong.push(...((await part.checkServers?.(ensemble!)) ?? []))
    return wrong
  }

  world.spawn(world.machineAt("clients"), () => {
    const played = playRound({
      ...shape,
      seed,
      schedule: scenario.faults,
      hasLeases: checks.facts.hasLeases,
      skipsFlushes: skipsSyncs,
      open: async (options) => {
        const settings = [...shape.settings, `tickTime=${shape.tickTimeMs}`]
        const hooks = { configuredHost: first("configuredHost"), stepped: details?.stepped }
        ensemble = openSimulated(simulation, { ...shape, ...options, system, settings, ...hooks })
        details?.install(ensemble)
        for (const { id, machine } of ensemble.members) {
          machine.speed = speedOf(seed, id, "usual")
          drawDisk(tree.diskOf(machine.host), seed, id)
        }
        for (const part of [checks, ...parts]) part.install?.(ensemble)
        return ensemble
      },
      opening: first("opening")?.(lists),
      closing: first("closing")?.(lists),
      startClients: (options) =>
        (population = startClients({ ...run, ...checks.facts }, ensemble!, options, clientSizes, first("startClients"))),
      ...(first("checkServers") && { checkServers }),
      faults: [...lists.all, ...lists.usual.filter(({ name }) => !lists.all.some((one) => one.name === name))],
      leader: async () => leaderIn(ensemble!.events),
      summarize,
      acknowledged: (zxid) => {
        for (const part of [checks, ...parts]) part.acknowledged?.(zxid)
      },
      afterEffectMs: afterEffectTicks * shape.tickTimeMs,
      beforeRemoval: ({ members }) => advanceClocks(members.map(({ machine }) => machine)),
      noted: (line, number, begun) => {
        phase?.(true)
        ensemble?.note(line, { fault: begun === undefined ? "ends" : "begins" })
        if (begun === undefined) faults.findLast((one) => one.number === number)!.untilMs = world.now()
        else faults.push({ number, name: begun.name, fromMs: world.now(), untilMs: Infinity })
      },
      report: () => phase?.(false),
    })
    void played.then((result) => {
      round = result
    })
  })
  const endlessSeconds = shape.isLong === true ? 3600 : 1200
  await runUntil(() => round !== undefined || checks.isFlooded() || world.now() > 1000 * endlessSeconds)

  for (const { entries } of population?.histories() ?? [])
    if (new Set(entries.flatMap((entry) => (entry._tag === "opened" ? entry.session : []))).size > 1) reach("clients with a second session")
  const { counts = [], kept: _, ...ofClients } = round ?? {}
  const wrong = checks.wrong(
    parts.flatMap((part) => part.wrong?.() ?? []),
    round?.wrong ?? (checks.isFlooded() ? [] : [endlessProblem(faults, endlessSeconds)]),
  )
  countTraced(traceFileIn(world) === null ? "NotSampled" : "Validated", world.events())
  return {
    ...emptyOutcome(),
    ...ofClients,
    wrong,
    counts: { ...Object.fromEntries(counts), ...takePoints(), ...(isMixed && { "mixed runs": 1 }) },
    coverage: takeCoverage(),
    faults: faults.length,
    fingerprint: world.fingerprint(),
    steps: world.events(),
    simulatedMs: Math.round(world.now()),
    ...logOf(ensemble?.entries ?? [], wrong.length > 0, isRecorded),
    ...(failOverTraces === undefined ? {} : { failOverTraces: failOverTraces.texts() }),
    ...(recorded === undefined ? {} : { packets: recorded.events, histories: population?.histories() ?? [] }),
    ...(details === undefined ? {} : { details: details.all, troubles: ensemble?.troubles.all ?? [] }),
  }
}

/** Creates the functions of a thread. `phase` is called when faults begin or end, and when the servers agree again. */
export const functionsOf = (enterWorld: EnterWorld, phase?: (hasFaults: boolean) => void): Runs => ({
  play: (run) => {
    const { scenario, without } = run
    const begin = () => ("operator" in scenario.conditions ? playOperator : play)(enterWorld, run, phase)
    return without === undefined ? begin() : withoutExemption(without, begin)
  },
})
