/**
 * The beginning of a run with the condition `standalone`: one server serves the clients alone, and then becomes an ensemble with the others,
 * as docs/members.md describes it. In some runs, an ensemble first shrinks to this server. The clients keep their sessions and watches, so
 * all their checks also cover the answers of the standalone server.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { statusOf } from "../../../../src/audit/live/clients/status.ts"
import { pick } from "../../../engine/ensembles.ts"
import type { Stage, StageSteps } from "../../../rounds/round.ts"
import { hasLogged } from "../checks/log.ts"
import type { Violation } from "../checks/properties.ts"
import { filesOf, type Repairs } from "../checks/repairs.ts"
import type { SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import type { ServerEvent } from "../events.ts"
import { someOf } from "../shape.ts"
import { faultsAmong, isOfOneServer, type SimulatedFault } from "./faults.ts"
import { violation } from "../../../engine/violation.ts"

type Steps = StageSteps<SimulatedEnsemble>

/** The time limit for each step for which an operator waits, in ms. */
const stepMaxMs = 60_000

/** The longest time for which an operator leaves a server down. */
const absentMaxMs = 10_000

/** Waits until the condition holds. Returns false after the time limit. */
export const until = async (isMet: () => boolean | Promise<boolean>): Promise<boolean> => {
  for (const untilMs = performance.now() + stepMaxMs; performance.now() < untilMs; await sleep(100)) if (await isMet()) return true
  return false
}

/** True if a server has had such an event since its last start. */
export const hasHad = ({ events }: SimulatedEnsemble, { id, process }: SimulatedMember, tag: ServerEvent["_tag"]): boolean =>
  events.some(({ server, atMs, _tag }) => server === id && atMs >= process.startedAtMs() && _tag === tag)

const zxidOf = async ({ clientPort }: SimulatedMember): Promise<number> => (await statusOf(clientPort))?.zxid ?? 0

/** Starts the servers in a random order, within this time. */
const startWithin = async ({ random }: Steps, members: readonly SimulatedMember[], withinMs: number): Promise<void> => {
  for (const { process } of someOf(random, members, members.length)) {
    process.start()
    await sleep(random.skewed(0, withinMs / members.length))
  }
}

/** Lets the whole ensemble work, and stops it. Returns the leader, which stops last. */
const shrink = async ({ ensemble, leader, work, count }: Steps): Promise<SimulatedMember | undefined> => {
  const { members } = ensemble
  for (const { process } of members) process.start()
  if (!(await until(() => members.every((member) => hasHad(ensemble, member, "Established"))))) return undefined
  await work()
  const leading = await leader()
  const kept = members.find(({ id }) => id === leading)
  for (const member of members) if (member !== kept) await member.process.stop()
  await kept?.process.stop()
  count("ensembles shrunk to one server")
  return kept
}

export type GrowthOptions = {
  readonly participants: number
  /** True if an ensemble shrinks to the standalone server first. */
  readonly shrinks: boolean
  readonly faults: readonly SimulatedFault[]
  readonly repairs: () => Repairs
  /** Called when the former ensemble has ended. */
  readonly beginAgain: () => void
}

/** Creates the beginning of a run. */
export const growthOf = ({ world, tree }: Simulation, { participants, shrinks, faults, repairs, beginAgain }: GrowthOptions) => {
  let alone: { readonly kept: SimulatedMember; readonly ensemble: SimulatedEnsemble; read: number } | undefined
  const ofServers = faults.filter(isOfOneServer)
  const ofClients = faults.filter(({ hits }) => hits === "clients")
  // New servers forget the standalone one when they restart. So an operator can continue without a server that is lost for good.
  const withoutRestart = ofServers.filter(({ effect }) => effect !== undefined)

  /** The standalone server, or undefined once an epoch is established. */
  const aloneNow = (): SimulatedMember | undefined => {
    for (; alone !== undefined && alone.read < alone.ensemble.events.length; alone.read += 1)
      if (alone.ensemble.events[alone.read]?._tag === "Established") {
        alone = undefined
        break
      }
    return alone?.kept
  }

  const opening: Stage<SimulatedEnsemble, Violation> = async (steps) => {
    const { random, ensemble, work, count } = steps
    const { members, note } = ensemble
    const kept = shrinks ? await shrink(steps) : pick(random, members.slice(0, participants))
    if (kept === undefined) return [violation("Converges", `the servers have no common leader after ${stepMaxMs / 1000} s without faults`)]
    beginAgain()
    const others = members.filter((member) => member !== kept)
    const wrong: Violation[] = []
    /** Lets clients work and faults occur, up to `most` times. */
    const disturb = async (most: number, possible: readonly SimulatedFault[], victims: readonly SimulatedMember[]): Promise<void> => {
      for (let left = random.between(0, most); left > 0; left -= 1) {
        await work()
        await steps.disturb([...faultsAmong(possible, async () => victims), ...ofClients])
      }
    }
    const file = `/${kept.machine.host}/zoo.cfg`
    const asMember = tree.text(file)
    const lines = asMember.split("\n").filter((line) => !/^(?:server\.|standaloneEnabled|peerType)/.test(line))
    tree.replace(file, [`clientPort=${kept.clientPort}`, ...lines].join("\n"), world.now())
    note(`server ${kept.id} starts in standalone mode`, { servers: [kept.id] })
    alone = { kept, ensemble, read: ensemble.events.length }
    kept.process.start()
    await until(() => hasHad(ensemble, kept, "ClientPortOpened"))
    const first = await zxidOf(kept)
    await disturb(2, ofServers, [kept])
    // Each client begins with a transaction, unless its session is local. Without a new transaction, no server has to wait.
    await work()
    const isNewer = await until(async () => (await zxidOf(kept)) > first)

    // The manual guarantees that servers with their former data wait as well.
    const emptied = shrinks ? others.filter(() => random.chance(0.6)) : others
    for (const member of shrinks ? emptied : []) {
      const { folder, machine } = member
      repairs().loses(member, filesOf(tree, member))
      tree.rename(folder, `${folder}.old`)
      tree.syncAll(machine.host)
    }
    const becomeMember = async (): Promise<void> => {
      note(`server ${kept.id} gets the lines of all members`, { servers: [kept.id] })
      tree.replace(file, asMember, world.now())
      if (kept.process.isLoaded() && random.chance(0.7)) await kept.process.stop()
      else await kept.process.kill()
    }

    if (!isNewer || (emptied.length === others.length && random.chance(0.25))) {
      count("standalone servers started together with new ones")
      await becomeMember()
      await startWithin(steps, members, absentMaxMs)
      return wrong
    }
    count("standalone servers awaited by new ones")
    await startWithin(steps, others, absentMaxMs)
    await disturb(1, ofServers, others)
    const voters = others.filter(({ id }) => id <= participants)
    // Emptied servers beside one with its former data are under repair. If they prevent a quorum, they report the standalone server as missing.
    const silent = (): SimulatedMember | undefined => {
      const intact = voters.filter((member) => !hasHad(ensemble, member, "RepairBegun"))
      // Half of the voters are enough if an emptied server fills their quorum. With heartbeats, it does so only after their wait.
      const isFilled =
        voters.some((member) => hasHad(ensemble, member, "FillsQuorum")) ||
        (2 * intact.length === participants && intact.some((member) => hasLogged(ensemble, member, "standaloneAwaited")))
      return 2 * intact.length > participants || isFilled
        ? intact.find((member) => !hasLogged(ensemble, member, "standaloneAwaited"))
        : voters.find(
            (member) => !intact.includes(member) && !hasLogged(ensemble, member, "serverMissing", { subject: `server ${kept.id} ` }),
          )
    }
    if (!(await until(() => aloneNow() === undefined || silent() === undefined)))
      wrong.push(
        violation(
          "NewServersWait",
          `server ${silent()?.id} does not report the standalone server ${kept.id} within ${stepMaxMs / 1000} s`,
          { servers: [silent()?.id ?? kept.id, kept.id] },
        ),
      )
    // From now on, the new servers have only old answers of the standalone server, which continues to write, fails, or stays away.
    await disturb(1, ofServers, [kept])
    await disturb(1, withoutRestart, others)
    await becomeMember()
    await sleep(random.chance(0.5) ? 0 : random.between(0, absentMaxMs))
    if (aloneNow() === undefined)
      wrong.push(
        violation("NewServersWait", `the new servers have established an epoch without server ${kept.id} and its data`, {
          servers: [kept.id],
        }),
      )
    kept.process.start()
    if (random.chance(0.3)) {
      count("standalone servers killed in their first election")
      while (!hasHad(ensemble, kept, "Started") && kept.process.isRunning()) await sleep(5)
      await sleep(random.skewed(0, 500))
      note(`server ${kept.id} is killed`, { servers: [kept.id] })
      await kept.process.kill()
      await sleep(random.between(0, absentMaxMs))
      kept.process.start()
    }
    // Until the first epoch, a restart of the new servers could still make them forget the standalone one.
    await until(() => aloneNow() === undefined)
    return wrong
  }
  return opening
}
