/**
 * Plays a run with the condition `operator`. The other runs check one history with fixed servers, which restores and further ensembles do not
 * have. So this run has its own servers, clients and checks.
 */
import { Random } from "../../../../src/base/random.ts"
import { pick } from "../../../engine/ensembles.ts"
import { isElectionPort } from "../addresses.ts"
import { conditionNamed } from "../campaigns.ts"
import { notificationCount } from "../checks/judging.ts"
import { emptyOutcome, type Outcome } from "../outcome.ts"
import { beginRun, logOf, type PlayedRun } from "../running.ts"
import { drawSettings, linesOf } from "../settings.ts"
import { serverSizesOf, setSocketBytes } from "../system/constants.ts"
import { fileTree } from "../system/file-tree.ts"
import type { EnterWorld } from "../system/install.ts"
import { networkOf } from "../system/network.ts"
import { simulatedSystem } from "../system/services.ts"
import { checksOf, Violated } from "./checks.ts"
import { procedures } from "./procedures.ts"
import { routeAmong, type Server, siteOf } from "./site.ts"
import { type Operator, workAndBackUp } from "./steps.ts"
import { countTraced, takeCoverage } from "../../../engine/exemptions.ts"
import { type Violation, violation } from "../../../engine/violation.ts"
import { conditionsIn, environmentOf } from "../scenario.ts"
import { eventCountsIn } from "../events.ts"
import { takePoints } from "../points.ts"

/** The simulated time after which a run is given up, in ms. */
const endlessMs = 3_600_000

/** The default of snapCount lets a quiet ensemble run without snapshots. */
const choices = { preAllocSize: [0, 1, 16], snapCount: [20, 200, 100_000, 100_000] }

export const playOperator = async (
  enterWorld: EnterWorld,
  { scenario, signs, isRecorded }: PlayedRun,
  phase?: (hasFaults: boolean) => void,
): Promise<Outcome> => {
  const { seed, shapeSeed, skipsSyncs = false, tickTimeMs = 2000 } = scenario
  setSocketBytes()
  const servers = (): readonly Server[] => site.servers
  const { world, runUntil } = beginRun(seed, signs, servers)
  const tree = fileTree()
  const notifications = notificationCount()
  const network = networkOf(world, routeAmong(world.machineAt, servers), {
    sent: (endpoint, bytes) => {
      if (isElectionPort(endpoint)) notifications.sent(world.now())
      return bytes
    },
  })
  const system = simulatedSystem(enterWorld(world, tree, network), serverSizesOf())
  const random = new Random(shapeSeed * 10_000)
  const settings = linesOf(drawSettings(random, choices))
  const site = siteOf(
    { world, tree, network, environment: environmentOf(scenario) },
    { system, tickTimeMs, settings, hasLogDir: random.chance(0.3), skipsSyncs },
  )
  const sizes = [3, 4, 5].filter((voters) => conditionsIn(scenario).some((name) => conditionNamed(name).voters === voters))
  const size = pick(random, sizes.length > 0 ? sizes : [3, 3, 3, 3, 4, 5])
  const checks = checksOf(site)
  const counts: Record<string, number> = {}
  const count = (name: string): void => void (counts[name] = (counts[name] ?? 0) + 1)
  const wrong: Violation[] = []
  let [faults, doing, isOver] = [0, "start the ensemble", false]

  const operate = async (): Promise<void> => {
    const operator: Operator = { site, checks, random, main: site.install(size), backups: [], count }
    for (const { process } of operator.main.members) process.start()
    await workAndBackUp(operator)
    for (const { name, seed: ownSeed } of scenario.faults) {
      const own = { ...operator, random: new Random(ownSeed) }
      doing = name
      faults += 1
      site.note(`fault ${faults}: ${name}`, { fault: "begins" })
      phase?.(true)
      await procedures[name]!(own)
      phase?.(false)
      await workAndBackUp(own)
      site.note(`end of fault ${faults}`, { fault: "ends" })
      count(name)
    }
  }
  world.spawn(world.machineAt("operator"), () => {
    void operate().then(
      () => (isOver = true),
      (error: unknown) => {
        if (!(error instanceof Violated)) throw error
        wrong.push(error.violation)
      },
    )
  })
  await runUntil(() => isOver || wrong.length + site.wrong.length > 0 || notifications.isExceeded() || world.now() > endlessMs)
  wrong.push(...site.wrong, ...notifications.wrong())
  if (!isOver && wrong.length === 0)
    wrong.push(violation("EverybodyIsServed", `the operator still waits for a server after ${endlessMs / 1000} s`))
  countTraced("OperatorRuns", world.events())
  return {
    ...emptyOutcome(),
    ...checks.totals,
    coverage: takeCoverage(),
    wrong: wrong.map((one) => ({ atMs: world.now(), ...one, message: `${one.message} (procedure: ${doing})` })),
    counts: { ...counts, ...takePoints(), ...eventCountsIn(site.servers.flatMap(({ events }) => events)) },
    faults,
    fingerprint: world.fingerprint(),
    steps: world.events(),
    simulatedMs: Math.round(world.now()),
    ...logOf(site.entries, wrong.length > 0, isRecorded),
  }
}
