/** Carries out the faults of a scenario. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { handOverFile } from "../../../src/server/config/data-folders.ts"
import { type LinkState, noFaults } from "../../rounds/ensemble.ts"
import { hostOf } from "../../worlds/server/addresses.ts"
import type { SimulatedEnsemble, Simulation } from "../../worlds/server/ensemble.ts"
import type { Endpoint } from "../../worlds/server/system/network.ts"
import type { Fault } from "./scenarios.ts"
import { reach } from "../../worlds/server/points.ts"

export type Surroundings = Simulation & {
  readonly ensemble: SimulatedEnsemble
  readonly voters: number
  /** Both sides of all connections between leaders and learners. */
  readonly quorumEndpoints: ReadonlySet<Endpoint>
}

/** An emptied server has no epoch files, or those of a new server, until its repair ends. */
export const isIntact = ({ folder }: { readonly folder: string }): boolean =>
  existsSync(`${folder}/currentEpoch`) && Number(readFileSync(`${folder}/currentEpoch`, "utf8")) > 0

/** Enough time for a write to reach the logs of all servers. */
const proposingMs = 60

/** The side of a deposed leader. */
const deposedWith = (server: number, leader: number, voters: number): readonly number[] =>
  voters > 3 || server > voters ? [leader, server] : [leader]

/** The effect of a fault, with all its victims. */
export const faultText = ({ kind, direction }: Fault, server: number, leader: number, voters: number): string => {
  const ways = `${{ both: "to and from", in: "to", out: "from" }[direction]} server ${server}`
  const companion = deposedWith(server, leader, voters).some((id) => id !== leader) ? ` and server ${server}` : ""
  const deposed = `the others lose leader ${leader}${companion}, which notice${companion === "" ? "s" : ""} nothing`
  return {
    late: `the packets ${ways} wait, while heartbeats pass`,
    slow: `the links of server ${server} are slow`,
    isolate: `nothing passes ${ways}`,
    depose: deposed,
    "depose in commit": `ACKs are held back, and after ${proposingMs} ms ${deposed}`,
    reset: `the connections of server ${server} to the others are reset`,
    pause: `server ${server} is frozen`,
    hang: `the logs of all servers but ${server} hang`,
    stall: `the log of server ${server} hangs`,
    restart: `server ${server} loses power, and starts again`,
    "lose files": `server ${server} is killed, and starts without its files if the others can spare them`,
    "hand over": `leader ${leader} is asked for a handover`,
  }[kind]
}

/** Lets a fault hit a server, and resolves at its end. `leader` is the newest one. */
export const inject = async (surroundings: Surroundings, { kind, direction, ms }: Fault, server: number, leader: number): Promise<void> => {
  const { world, tree, ensemble, voters, quorumEndpoints } = surroundings
  const { members } = ensemble
  const { process, machine, folder } = members[server - 1]!
  const [blocksIn, blocksOut] = [direction !== "out", direction !== "in"]
  const outside = (side: readonly number[]): readonly number[] => members.map(({ id }) => id).filter((id) => !side.includes(id))
  const setLinks = (side: readonly number[], state: LinkState): void => {
    for (const own of side)
      for (const other of outside(side)) {
        ensemble.setLink(own, other, state)
        ensemble.setLink(other, own, { ...state, forward: state.backward, backward: state.forward })
      }
  }
  const disturb = async (side: readonly number[], state: Partial<LinkState>): Promise<void> => {
    setLinks(side, { ...noFaults, ...state })
    await sleep(ms)
    setLinks(side, noFaults)
  }
  switch (kind) {
    // The packets between leader and learner wait, while heartbeats pass.
    case "late":
      for (const one of quorumEndpoints)
        if ((blocksOut && one.local.address === machine.host) || (blocksIn && one.remote.address === machine.host))
          one.heldUntilMs = Math.max(one.heldUntilMs, world.now() + ms)
      return sleep(ms)
    case "slow":
      return disturb([server], { delayMs: ms / 8 })
    case "isolate":
      return disturb([server], { forward: !blocksOut, backward: !blocksIn })
    // A quorum loses its connections, and so elects at once. The leader notices nothing, nor does the server if the quorum can spare it.
    case "depose":
    case "depose in commit": {
      const side = deposedWith(server, leader, voters)
      // The quorum still logs some proposals. Its ACKs arrive at the end of the fault.
      if (kind === "depose in commit") {
        const hosts = outside(side).map(hostOf)
        for (const one of quorumEndpoints) if (hosts.includes(one.local.address)) one.heldUntilMs = world.now() + proposingMs + ms
        await sleep(proposingMs)
      }
      for (const other of outside(side))
        for (const own of side) ensemble.resetLate(other, own, { lateMs: ms, resetAfterMs: 0, isStalled: true })
      return disturb(side, { forward: false, backward: false, refuses: true })
    }
    case "reset":
      for (const other of outside([server])) ensemble.cut(server, other)
      return undefined
    case "pause":
      process.pause()
      await sleep(ms)
      return process.resume()
    // The logs of all other servers hang, so the leader can commit nothing. In a stall, only this server's log hangs.
    case "hang":
    case "stall":
      for (const other of kind === "hang" ? outside([server]) : [server]) {
        const disk = tree.diskOf(hostOf(other))
        disk.hangs = [...disk.hangs, { calls: /sync/, concerns: /\/log\./, untilMs: world.now() + ms }]
      }
      return sleep(ms)
    case "restart":
      await process.kill()
      tree.losePower(machine.host, world.random)
      await sleep(ms / 4)
      return process.start()
    // The server starts with an empty folder, if a majority is intact without it.
    case "lose files": {
      await process.kill()
      const intact = members.filter((one) => one.id !== server && one.id <= voters && isIntact(one))
      if (members.some((one) => one.id !== server && existsSync(`${one.folder}/currentEpoch`) && !isIntact(one)))
        reach("losses beside an emptied server that has epoch files")
      // The replies are judged by a complete log, so another server must have one.
      const keepsLog = intact.some((one) => existsSync(`${one.folder}/snapshot.0`))
      if (2 * intact.length > voters && keepsLog) for (const name of readdirSync(folder)) tree.remove(`${folder}/${name}`, "unlink")
      tree.syncAll(machine.host)
      await sleep(ms / 4)
      return process.start()
    }
    case "hand over":
      return writeFileSync(`/${hostOf(leader)}/data/${handOverFile}`, "\n")
  }
}
