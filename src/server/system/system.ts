/** The values of a server's services (services.ts) as one plain record, from which each plain function takes what it needs. */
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

/** The services of Node.js. Commands, the audit and tests pass them to the parts of a server; no part imports them. */
export const nodeSystem: System = {
  files: nodeFiles,
  network: nodeNetwork,
  clock: nodeClock,
  randomness: nodeRandomness,
  machine: nodeMachine,
  sizes: usualServerSizes,
}
