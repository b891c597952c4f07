/**
 * The faults of the condition `persistent`. An election does not end them, and heartbeats do not show their cause. Each one lasts until the ensemble
 * works in spite of it, or until `EnsembleRecovers` is violated.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { zero } from "../../../../src/base/zxid.ts"
import { openAcl } from "../../../../src/store/tree/acl.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type EndFault, type FaultsOptions, noEnd } from "../../../rounds/faults.ts"
import { hostOf, quorumPort } from "../addresses.ts"
import { hasLogged, type Sentence, sentences } from "../checks/log.ts"
import type { Violation } from "../checks/properties.ts"
import type { Run } from "../condition.ts"
import type { Listener, SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import { becomes, epochsIn, leaderIn } from "../events.ts"
import { connectFrame, exchange, requestFrame } from "../service/clients/connection.ts"
import { someOf } from "../shape.ts"
import type { Obstacle } from "../system/network.ts"
import { seconds } from "../troubles.ts"
import { calmMs, serveAll } from "./failover.ts"
import type { SimulatedFault } from "./faults.ts"
import { until } from "./growth.ts"
import { violation } from "../../../engine/violation.ts"

type Options = FaultsOptions<SimulatedEnsemble>

/** Writes a value of this size, and returns true if it is acknowledged. The node ends with its session. */
const writes = async ({ clientPort }: SimulatedMember, bytes: number): Promise<boolean> => {
  const create = { _tag: "create", path: "/persistent-", data: new Uint8Array(bytes), acl: openAcl, flags: 3, ttl: -1n } as const
  const frames = [connectFrame(zero, 4000, undefined), requestFrame(1, create), requestFrame(2, { _tag: "closeSession" })]
  return (await exchange(clientPort, frames)).length > 1
}

/** Creates the faults, and their check. */
export const persistentFaults = ({ simulation: { world, network }, shape: { participants }, timeLimits, hasLeases }: Run) => {
  const { syncLimitMs, initLimitMs, tickMs } = timeLimits
  const wrong: Violation[] = []

  const report = ({ note }: SimulatedEnsemble, problem: string): void => {
    if (wrong.length > 0) return
    wrong.push(violation("EnsembleRecovers", problem))
    note(wrong[0]!)
  }

  /** Puts an obstacle before the quorum port at the end of each of these links. */
  const obstruct = (
    { troubles }: SimulatedEnsemble,
    links: readonly (readonly [number, number])[],
    obstacle: Omit<Obstacle, "port">,
  ): EndFault => {
    const set = (isActive: boolean): void => {
      for (const [from, to] of links) {
        troubles.set([from, to], "obstacle", isActive)
        network.obstruct(`${hostOf(from)}-${hostOf(to)}`, isActive ? { ...obstacle, port: quorumPort } : undefined)
      }
    }
    set(true)
    return () => set(false)
  }

  /** Demands an acknowledged write at one of these servers, and a warning if a server has needed several terms. */
  const awaitWrite = async (
    { ensemble, random }: Options,
    servers: readonly SimulatedMember[],
    withinMs: number,
    fault: string,
  ): Promise<void> => {
    const sinceMs = world.now()
    while (!(await writes(pick(random, servers), 0))) {
      if (world.now() - sinceMs > withinMs)
        return report(ensemble, `${fault}, and no write is acknowledged from ${seconds(sinceMs)} to ${seconds(world.now())}`)
      await sleep(tickMs)
    }
    const terms = ({ id }: SimulatedMember): number =>
      ensemble.events.filter((one) => one.server === id && one.atMs >= sinceMs && becomes(one, "LEADING")).length
    if (ensemble.members.some((member) => terms(member) > 2)) demandLine(ensemble, "failsAgain", sinceMs)
  }

  const demandLine = (ensemble: SimulatedEnsemble, sentence: Sentence, sinceMs: number): void => {
    if (!ensemble.members.some((member) => hasLogged(ensemble, member, sentence, { sinceMs })))
      report(ensemble, `no server logs a line with "${sentences[sentence][0]}"`)
  }

  const withLeader = (
    name: string,
    play: (leader: SimulatedMember, followers: readonly SimulatedMember[], options: Options) => Promise<void>,
  ): SimulatedFault => ({
    name,
    start: async (options) => {
      const { members } = options.ensemble
      await until(() => serveAll(members))
      const leader = members[((await options.leader()) ?? 0) - 1]
      if (leader === undefined) return undefined
      await play(
        leader,
        members.slice(0, participants).filter((one) => one !== leader),
        options,
      )
      return noEnd
    },
  })

  /** The links of the leader, and of as many followers as a quorum can spare, still carry heartbeats. */
  const dataLoss = (name: string, obstacleOf: (options: Options) => Omit<Obstacle, "port">) =>
    withLeader(name, async (leader, followers, options) => {
      const { ensemble, random } = options
      const victims = [leader, ...someOf(random, followers, random.between(0, Math.floor((participants - 1) / 2) - 1))]
      const isInbound = random.chance(0.3)
      const links = ensemble.members.flatMap((from) =>
        ensemble.members.flatMap((to) =>
          from !== to && (victims.includes(to) || (!isInbound && victims.includes(from))) ? [[from.id, to.id] as const] : [],
        ),
      )
      const end = obstruct(ensemble, links, obstacleOf(options))
      await writes(leader, 2000)
      // With `keepConnections=false`, no leader gets a handicap, as the known limits say.
      if (!hasLeases) return sleep(initLimitMs).then(end)
      // Each victim can fail twice, and a further term follows earlier failures.
      const withinMs = 2 * syncLimitMs + (2 * victims.length + 1) * (initLimitMs + 2 * tickMs)
      const healthy = followers.filter((one) => !victims.includes(one))
      await awaitWrite(options, healthy, withinMs, `${name} at server ${victims.map(({ id }) => id).join(" and ")}`)
      await sleep(random.between(0, 2 * initLimitMs))
      await end()
    })

  /** The only quorum includes a server that needs more than initLimit for the transactions that it lacks. */
  const slowSynchronization = withLeader("slow synchronization", async (leader, followers, options) => {
    const { ensemble, random } = options
    const [late, ...others] = someOf(random, followers, followers.length) as [SimulatedMember, ...SimulatedMember[]]
    const down = others.slice(0, Math.floor((participants - 1) / 2))
    // The leader sees no progress of the bytes in socket buffers, so the transfer must be far larger than these.
    const [count, bytes] = [20, 25_000]
    await late.process.kill()
    for (let left = count; left > 0; left -= 1) await writes(leader, bytes)
    for (const { process } of down) await process.kill()
    const links = ensemble.members.flatMap((other) => (other === late ? [] : [[late.id, other.id] as const]))
    const end = obstruct(ensemble, links, { bytesPerMs: (count * bytes) / (initLimitMs * (1.1 + 0.5 * random.fraction())) })
    late.process.start()
    // Up to two terms are too short. The writes of the other clients add to the transfer.
    await awaitWrite(options, [leader], 8 * initLimitMs, `server ${late.id} needs more than initLimit for its synchronization`)
    await end()
    for (const { process } of down) process.start()
  })

  /** Each leader pauses once, soon after it has established its epoch. Apache's servers would wait for it. */
  const pausingLeaders = withLeader("pause of every new leader", async (leader, _, { ensemble, random }) => {
    const { events, listeners } = ensemble
    const [pauseMs, afterMs] = [random.between(1000, 0.8 * syncLimitMs), random.skewed(0, 4 * syncLimitMs)]
    const [sinceMs, known] = [world.now(), epochsIn(events).size]
    const due = [leader]
    const listener: Listener = {
      happened: (member, { _tag }) => void (_tag === "Established" && leaderIn(events) === member.id && due.push(member)),
    }
    listeners.add(listener)
    // Three silent leaders raise the limit to syncLimit, but the next leader can have missed one of them during its own pause.
    const epochsMax = 4
    for (let next = due.shift(); next !== undefined && epochsIn(events).size - known <= epochsMax; next = due.shift()) {
      const { process } = next
      await sleep(afterMs)
      process.pause()
      const resumed = sleep(pauseMs).then(process.resume)
      for (const untilMs = world.now() + pauseMs + syncLimitMs; due.length === 0 && world.now() < untilMs;) await sleep(20)
      if (due.length === 0) await resumed
    }
    await sleep(pauseMs)
    listeners.delete(listener)
    const epochs = epochsIn(events).size - known
    if (epochs > epochsMax)
      report(
        ensemble,
        `every new leader pauses for ${pauseMs} ms, and ${epochs} epochs begin from ${seconds(sinceMs)} to ${seconds(world.now())}`,
      )
    else if (epochs > 2) demandLine(ensemble, "backsOff", sinceMs)
    await sleep(random.chance(0.3) ? calmMs : 0)
  })

  return {
    scripts: [
      dataLoss("large packets vanish", ({ random }) => ({ bytesMax: pick(random, [100, 400, 1400]) })),
      dataLoss("a firewall blocks the quorum port", ({ random }) => ({ bytesMax: 0, refuses: random.chance(0.3) })),
      slowSynchronization,
      pausingLeaders,
    ],
    wrong: (): readonly Violation[] => wrong,
  }
}
