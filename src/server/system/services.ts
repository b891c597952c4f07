/**
 * The *services* are everything that a server needs from outside. A part that is an Effect requires them in its type. A plain function gets
 * their values as an argument. Neither has a default, so a program that forgets a service does not compile.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { budgetOf, sizesWithin } from "./budget.ts"
import { nodeSystem, type System } from "./system.ts"

/** Files and folders, and their locks. */
export class Files extends Context.Service<Files, System["files"]>()("zoocheck/Files") {}
/** TCP, TLS, the name service and Kerberos. */
export class Network extends Context.Service<Network, System["network"]>()("zoocheck/Network") {}
/** Clocks and timers for plain callbacks. `Effect.sleep` uses Effect's own `Clock` instead. */
export class SystemClock extends Context.Service<SystemClock, System["clock"]>()("zoocheck/SystemClock") {}
/** Random pauses, intervals and nonces. */
export class Randomness extends Context.Service<Randomness, System["randomness"]>()("zoocheck/Randomness") {}
/** The names of host and user, the memory, and signals. */
export class Machine extends Context.Service<Machine, System["machine"]>()("zoocheck/Machine") {}
/** The sizes of buffers and blocks, also those of the store. A simulated run has too little data to fill the real buffers. */
export class Sizes extends Context.Service<Sizes, System["sizes"]>()("zoocheck/Sizes") {}

export type Services = Files | Network | SystemClock | Randomness | Machine | Sizes

/** Provides these values as services. */
export const layerOf = ({ files, network, clock, randomness, machine, sizes }: System): Layer.Layer<Services> =>
  Layer.succeedContext(
    Context.make(Files, files).pipe(
      Context.add(Network, network),
      Context.add(SystemClock, clock),
      Context.add(Randomness, randomness),
      Context.add(Machine, machine),
      Context.add(Sizes, sizes),
    ),
  )

/** The services of a real process. The simulation has its own (properties/worlds/server/system/layer.ts). */
export const nodeLayer: Layer.Layer<Services> = layerOf(nodeSystem)

/** Reads the sizes, and lowers them to the machine's memory budget. */
export const readSizes: Effect.Effect<System["sizes"], never, Machine | Sizes> = Effect.gen(function* () {
  return sizesWithin(budgetOf(yield* Machine), yield* Sizes)
})

/** Reads all services when a part opens, so that the code for each request calls plain functions, and takes no steps of Effect. */
export const readSystem: Effect.Effect<System, never, Services> = Effect.all({
  files: Files,
  network: Network,
  clock: SystemClock,
  randomness: Randomness,
  machine: Machine,
  sizes: readSizes,
})
