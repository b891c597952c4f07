/** The values of a server's services (see src/server/server.ts) as one plain record, from which each part takes what it needs. */
import { type Clock, nodeClock } from "../../platform/clock.ts"
import { type Files, nodeFiles } from "../../platform/files.ts"
import { type Machine, nodeMachine } from "../../platform/machine.ts"
import { type Network, nodeNetwork } from "../../platform/network.ts"
import { nodeRandomness, type Randomness } from "../../platform/randomness.ts"
import { type ServerSizes, usualServerSizes } from "./sizes.ts"

export type System = {
  readonly files: Files
  readonly network: Network
  readonly clock: Clock
  readonly randomness: Randomness
  readonly machine: Machine
  readonly sizes: ServerSizes
}

/** The default of the parts that commands, the audit and tests also use without a server. A server always passes its own system. */
export const nodeSystem: System = {
  files: nodeFiles,
  network: nodeNetwork,
  clock: nodeClock,
  randomness: nodeRandomness,
  machine: nodeMachine,
  sizes: usualServerSizes,
}
