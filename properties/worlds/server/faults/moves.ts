/** A reconfiguration gives members other ports. The leader often fails before all have learned of the commit, and the others must go on without it. */
import { setTimeout as sleep } from "node:timers/promises"
import { connect } from "../../../../src/client/index.ts"
import { pick } from "../../../engine/ensembles.ts"
import { violation } from "../../../engine/violation.ts"
import { noEnd } from "../../../rounds/faults.ts"
import { lineAt, placeCount } from "../addresses.ts"
import type { Violation } from "../checks/properties.ts"
import type { Run } from "../condition.ts"
import type { SimulatedMember } from "../ensemble.ts"
import { someOf } from "../shape.ts"
import { seconds } from "../troubles.ts"
import { serveAll } from "./failover.ts"
import type { SimulatedFault } from "./faults.ts"
import { until } from "./growth.ts"
import { setDirections } from "./hangs.ts"

/** The time in which a proposal reaches the disks of the followers, in ms. */
const proposalMs = 100

const openSession = ({ clientPort }: SimulatedMember, tickMs: number) =>
  connect(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 2 * tickMs, connectTimeoutMs: tickMs }).catch(() => undefined)

/** Creates the fault, with the check `QuorumCommits`. The servers for which `mayMove` is false keep their addresses. */
export const moveFaults = ({ simulation: { world }, timeLimits: { tickMs } }: Run, mayMove: (id: number) => boolean = () => true) => {
  const wrong: Violation[] = []
  const places = new Map<number, number>()

  /** A new session needs a commit. */
  const commits = async (members: readonly SimulatedMember[]): Promise<boolean> => {
    const clients = await Promise.all(members.map((member) => openSession(member, tickMs)))
    for (const client of clients) await client?.close({ timeoutMs: 0 })
    return clients.some((client) => client !== undefined)
  }

  const start: SimulatedFault["start"] = async ({ random, ensemble, leader: leaderNow, count }) => {
    const { members, note, troubles } = ensemble
    await until(() => serveAll(members))
    const leader = members[((await leaderNow()) ?? 0) - 1]
    if (leader === undefined) return undefined
    const [operator, writer] = await Promise.all([openSession(leader, tickMs), openSession(leader, tickMs)])
    const followers = members.filter((one) => one !== leader)
    const movable = members.map(({ id }) => id).filter(mayMove)
    const moving = someOf(random, movable, random.between(1, 2))
    for (const id of moving) places.set(id, ((places.get(id) ?? 0) + 1) % placeCount)
    const fails = random.chance(0.8)

    // Without acknowledgements, the leader commits nothing.
    const isHeard = !fails || random.chance(0.3)
    // A follower gets no proposal, the change, or also the write after it. So a moving one is often the only one that can lead.
    const stages = new Map(
      followers.map(({ id }) => [id, fails ? pick(random, moving.includes(id) ? [0, 1, 2, 2, 2] : [0, 1, 1, 1, 2]) : 2]),
    )
    const reach = (stage: number) =>
      setDirections(ensemble, (from, to) => (from === leader.id ? (stages.get(to) ?? 0) >= stage : to !== leader.id || isHeard))
    for (const id of moving) troubles.set([id], "move", true)
    note(`server ${leader.id} gets a request to move the servers ${moving.join()}`, { servers: [leader.id, ...moving] })
    reach(1)
    const joiningServers = moving.map((id) => lineAt(id, "participant", places.get(id))).join()
    operator?.ask({ _tag: "reconfig", joiningServers, leavingServers: null, newMembers: null, curConfigId: -1n }).catch(() => undefined)
    await sleep(isHeard ? random.skewed(0, proposalMs) : proposalMs)
    const heal = reach(2)
    // The deletion fails, but makes the log longer, which decides the election.
    writer?.ask({ _tag: "delete", path: "/missing", version: -1 }).catch(() => undefined)
    await sleep(proposalMs)

    if (fails) {
      note(`server ${leader.id} is killed`, { servers: [leader.id] })
      await leader.process.kill()
      // Data that waits in a link would let the followers catch up.
      for (const { id } of followers) ensemble.stall(id, leader.id)
      for (const { process } of followers.filter(() => random.chance(0.25))) await process.kill().then(process.start)
      count("leaders killed during a move")
    }
    await heal()
    for (const client of [operator, writer]) await client?.close({ timeoutMs: 0 })
    const beganAt = world.now()
    if (!(await until(() => commits(followers))) && wrong.length === 0) {
      const servers = followers.map(({ id }) => id)
      const what = `after a move, the healthy servers ${servers.join(", ")} commit nothing from ${seconds(beganAt)} to ${seconds(world.now())}`
      wrong.push(violation("QuorumCommits", what, { servers }))
      note(wrong[0]!)
    }
    leader.process.start()
    // A moved server serves for a moment before it restarts.
    await until(() => serveAll(members))
    await sleep(tickMs)
    for (const id of moving) troubles.set([id], "move", false)
    return noEnd
  }

  return { scripts: [{ name: "move members", start }], wrong: (): readonly Violation[] => wrong }
}
