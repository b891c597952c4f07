/** A simulated name service, and servers whose addresses change, as those of pods do in Kubernetes. */
import type { LookupFunction, TcpNetConnectOpts } from "node:net"
import type { System } from "../../../../src/server/system/system.ts"
import { noFaults } from "../../../rounds/ensemble.ts"
import { hostOf } from "../addresses.ts"
import type { Simulation } from "../ensemble.ts"
import { timersOf } from "./timers.ts"

/** The host name of a server. */
export const nameOf = (id: number): string => `zoo${id}.simulated`

/** The time after which the resolver gives up a silent name server, in ms. */
const resolverTimeoutMs = 10_000

/** The machines behind an address that no server has any more. */
const formerHosts = { refuses: "10.255.0.1", silent: "10.255.0.2" }

/** Creates the name service of a run. Faults change `state`. `machineOf` returns the machine of the server with a number. */
export const simulatedNames = ({ world, network }: Simulation, machineOf: (id: number) => string = hostOf) => {
  const { setTimeout } = timersOf(world)
  const state = {
    service: "answers" as "answers" | "refuses" | "silent",
    /** The time for an answer, in ms. */
    delayMs: 1,
    formerHost: "silent" as keyof typeof formerHosts,
    /** The answer for a server whose new address is not published yet. */
    unpublished: "stale" as "stale" | "missing",
  }
  /** The number of moves of each server, and the number that the name service knows of. */
  const moves = new Map<number, number>()
  const published = new Map<number, number>()
  /** The only machine that gets outdated answers about a server. */
  const outdatedOn = new Map<number, string | undefined>()
  /** The servers to which the name service has ever given an address, by that address. */
  const owners = new Map<string, number>()
  const addressOf = (id: number, count = 0): string => `10.${count + 1}.${Math.floor(id / 256)}.${id % 256}`
  const idIn = (name: string): number => Number(/^zoo(\d+)/.exec(name)?.[1])

  const lookup: LookupFunction = (name, _, found) => {
    const { service, delayMs } = state
    const asking = world.current()?.machine.host
    const answer = (): void => {
      if (service !== "answers") return found(new Error(`getaddrinfo EAI_AGAIN ${name}`), [])
      const id = idIn(name)
      // A pod has its own name in /etc/hosts.
      const isCurrent = asking === machineOf(id) || asking !== (outdatedOn.get(id) ?? asking)
      if (!isCurrent && state.unpublished === "missing" && published.get(id) !== moves.get(id))
        return found(new Error(`getaddrinfo ENOTFOUND ${name}`), [])
      const address = addressOf(id, (isCurrent ? moves : published).get(id))
      owners.set(address, id)
      found(null, [{ address, family: 4 }])
    }
    setTimeout(answer, service === "silent" ? resolverTimeoutMs : delayMs)
  }

  /** The machine behind a name or an address. A machine keeps its own address, by which the checks know it. */
  const machineBehind = (host: string): string => {
    if (host === nameOf(idIn(host))) return machineOf(idIn(host))
    const id = owners.get(host)
    if (id === undefined) return host
    if (host === addressOf(id, moves.get(id))) return machineOf(id)
    network.setLink(`${world.current()?.machine.host}-${formerHosts.silent}`, { ...noFaults, forward: false })
    return formerHosts[state.formerHost]
  }

  return {
    state,
    /** Gives a server a new address. Until the returned function is called, the name service does not tell it to `machine`, or to any. */
    move: (id: number, machine?: string): (() => void) => {
      outdatedOn.set(id, machine)
      const count = (moves.get(id) ?? 0) + 1
      moves.set(id, count)
      return () => void published.set(id, count)
    },
    /** Lets the servers use this name service. */
    within: (system: System): System => {
      const connect = (options: TcpNetConnectOpts) => system.network.connect({ ...options, host: machineBehind(options.host ?? "") })
      return { ...system, network: { ...system.network, lookup, connect } }
    },
  }
}

export type SimulatedNames = ReturnType<typeof simulatedNames>
