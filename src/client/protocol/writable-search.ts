/** Lets the client of a read-only server ask one server after the other if it accepts writes. (Apache: ClientCnxn.SendThread.pingRwServer.) */
import type { Address } from "../../wire/address.ts"
import type { HostProvider } from "./host-provider.ts"
import type { SessionDependencies } from "./session-types.ts"

export type WritableSearch = {
  /** Begins the pause before the next check. */
  readonly restart: () => void
  /** The time of the next check. */
  readonly nextMs: () => number
  /** Checks the next server, if the pause is over. */
  readonly wake: (now: number) => void
}

/** The pause between two checks. */
const checkEveryMs = 2000

/** Creates a search that has checked no server yet. */
export const writableSearchOf = (hosts: HostProvider, dependencies: SessionDependencies): WritableSearch => {
  let checkAtMs = 0
  let checkedServers = 0

  return {
    restart: () => {
      checkAtMs = dependencies.elapsedMs() + checkEveryMs
    },
    nextMs: () => checkAtMs,
    wake: (now) => {
      if (now < checkAtMs) return
      checkAtMs = now + checkEveryMs
      checkedServers += 1
      const servers = hosts.servers()
      dependencies.checkWritable(servers[checkedServers % servers.length] as Address)
    },
  }
}
