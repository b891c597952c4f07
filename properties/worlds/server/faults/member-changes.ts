/** The faults of the condition `changes`: the members change while servers wait for a quorum, or before they need one to replace their leader. */
import { setTimeout as sleep } from "node:timers/promises"
import { statusOf } from "../../../../src/audit/live/clients/status.ts"
import { type Client, connect } from "../../../../src/client/index.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type FaultsOptions, noEnd } from "../../../rounds/faults.ts"
import type { Violation } from "../checks/properties.ts"
import type { SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import type { TimeLimits } from "../settings.ts"
import { someOf } from "../shape.ts"
import { seconds } from "../troubles.ts"
import { calmMs, serveAll } from "./failover.ts"
import type { SimulatedFault } from "./faults.ts"
import { until } from "./growth.ts"
import { violation } from "../../../engine/violation.ts"

type Options = FaultsOptions<SimulatedEnsemble>
type Members = readonly SimulatedMember[]

/** The time without faults before a leader freezes, in ms. Servers forget half of an earlier delay in it. */
const quietMs = 30_000

const idsOf = (members: Members): string => members.map(({ id }) => id).join()

/** Asks for these participants. Returns true if they are committed. */
const reconfigure = (operator: Client, { lineOf }: SimulatedEnsemble, voters: Members): Promise<boolean> => {
  const newMembers = voters.map(({ id }) => lineOf(id, "participant")).join()
  return operator.ask({ _tag: "reconfig", joiningServers: null, leavingServers: null, newMembers, curConfigId: -1n }).then(
    () => true,
    () => false,
  )
}

/** Creates the faults, with the checks `HealthyServersAnswer` and `FailOverIsBrief`. */
export const memberChanges = ({ world }: Simulation, { tickMs, syncLimitMs }: TimeLimits) => {
  const wrong: Violation[] = []
  const found = ({ note }: SimulatedEnsemble, what: Violation): void => {
    if (wrong.length === 0) wrong.push(what)
    note(what)
  }

  const clientOf = (port: number): Promise<Client | undefined> =>
    connect(`127.0.0.1:${port}`, { sessionTimeoutMs: 2 * tickMs, connectTimeoutMs: tickMs }).catch(() => undefined)

  /** A fault that first gives the present leader this number of random followers. */
  const fault = (
    name: string,
    followerCounts: readonly number[],
    play: (leader: SimulatedMember, followers: Members, operator: Client, options: Options) => Promise<void>,
  ): SimulatedFault => ({
    name,
    start: async (options) => {
      const { random, ensemble } = options
      await until(() => serveAll(ensemble.members))
      const leader = ensemble.members[((await options.leader()) ?? 0) - 1]
      const operator = leader && (await clientOf(leader.clientPort))
      if (leader === undefined || operator === undefined) return undefined
      const others = ensemble.members.filter((one) => one !== leader)
      const followers = someOf(random, others, pick(random, followerCounts))
      ensemble.note(`server ${leader.id} gets a request to replace the participants, with the followers ${idsOf(followers)}`, {
        servers: [leader.id],
      })
      const isChanged = await reconfigure(operator, ensemble, [leader, ...followers])
      if (isChanged) await play(leader, followers, operator, options)
      await operator.close({ timeoutMs: 0 })
      return isChanged ? noEnd : undefined
    },
  })

  const checkAnswers = async (ensemble: SimulatedEnsemble, { id, clientPort }: SimulatedMember): Promise<void> => {
    const [before, askedAt] = [await statusOf(clientPort), world.now()]
    if (before === undefined) return
    const client = await clientOf(clientPort)
    // By then, the server needs a lease that is newer than the session.
    await sleep(tickMs)
    const answer = await Promise.race([client?.exists("/").catch(() => undefined), sleep(tickMs / 2)])
    await client?.close({ timeoutMs: 0 })
    if (answer !== undefined || (await statusOf(clientPort)) === undefined) return
    found(
      ensemble,
      violation(
        "HealthyServersAnswer",
        `server ${id} calls itself ${before.mode} at ${seconds(askedAt)}, and answers no read of a new client`,
        { servers: [id] },
      ),
    )
  }

  // Half of the voters are frozen, so the leader has no quorum until one of them leaves, or another server joins.
  const besideFrozen = fault("change beside frozen followers", [1, 3], async (leader, followers, operator, { random, ensemble }) => {
    const frozen = followers.slice(0, (followers.length + 1) / 2)
    const spare = ensemble.members.filter((one) => one !== leader && !followers.includes(one))
    const after = spare.length > 0 && random.chance(0.5) ? [...followers, pick(random, spare)] : followers.slice(1)
    for (const { process } of frozen) process.pause()
    // The next probe of the leader begins a confirmation.
    await sleep(random.between(tickMs / 4, tickMs / 2))
    ensemble.note(`servers ${idsOf(frozen)} are frozen, and the followers become ${idsOf(after)}`)
    void reconfigure(operator, ensemble, [leader, ...after])
    // A leader without a quorum has resigned by then.
    await sleep(syncLimitMs + 2 * tickMs)
    await Promise.all(ensemble.members.filter((one) => !frozen.includes(one)).map((one) => checkAnswers(ensemble, one)))
    for (const { process } of frozen) process.resume()
  })

  let frozenLeaders = 0
  const frozenLeader = fault("freeze the leader after a change", [2, 2, 3, 4], async (leader, followers, _, { ensemble }) => {
    const removed = ensemble.members.filter((one) => one !== leader && !followers.includes(one))
    const changedAt = world.now()
    for (const { process } of removed) await process.kill()
    // After two silent leaders in a row, the third gets more time, unless a calm period has ended the backoff.
    await sleep(frozenLeaders >= 2 ? calmMs : quietMs)
    frozenLeaders += 1
    const cutOff = ensemble.events.find(({ atMs, _tag }) => atMs > changedAt && _tag === "CutOff")
    if (cutOff !== undefined)
      found(
        ensemble,
        violation("HealthyServersAnswer", `server ${cutOff.server} takes itself for cut off at ${seconds(cutOff.atMs)}, without a fault`, {
          servers: [cutOff.server],
        }),
      )
    const [beganAt, firstEvent] = [world.now(), ensemble.events.length]
    leader.process.pause()
    // Earlier delays lengthen the limit of silence. Without a quorum that agrees, the followers would wait for syncLimit.
    const replacedMs = syncLimitMs / 2
    await sleep(replacedMs)
    if (!ensemble.events.slice(firstEvent).some(({ _tag }) => _tag === "Established"))
      found(
        ensemble,
        violation("FailOverIsBrief", `after "freeze" of server ${leader.id} at ${seconds(beganAt)}, no epoch begins in ${replacedMs} ms`, {
          servers: [leader.id],
        }),
      )
    await sleep(syncLimitMs)
    leader.process.resume()
    for (const { process } of removed) process.start()
  })

  return { scripts: [besideFrozen, besideFrozen, frozenLeader], wrong: (): readonly Violation[] => wrong }
}
