/**
 * A process with a client port whose service answers every frame with 16 bytes. The process sends its port number to its parent. It answers
 * each message of the parent with its processor time.
 */
import * as Effect from "effect/Effect"
import { open } from "../../src/server/client-port/client-port.ts"
import { defaultServiceSettings } from "../../src/server/config/service-settings.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import { nodeMachine } from "../../src/platform/machine.ts"
import { budgetOf } from "../../src/server/system/budget.ts"
import { noCost } from "../../src/service/requests/cost.ts"
import { poolOf } from "../../src/store/tree/pool.ts"

const answer = Uint8Array.from({ length: 20 }, (_, index) => (index === 3 ? 16 : 0))

const program = Effect.gen(function* () {
  const { plain } = yield* open({
    settings: { ...defaultServiceSettings(2000).clientPort, plain: { host: "127.0.0.1", port: 0 }, connectionsPerAddressMax: 0 },
    security: null,
    pool: poolOf(budgetOf(nodeMachine).pool),
    outstandingMax: 1000,
    refused: () => undefined,
    serving: {
      accept: (line) => ({ frame: () => line.send(answer), costOf: () => noCost, heard: () => undefined, ended: () => undefined }),
      fourLetterWord: () => undefined,
    },
  }).pipe(Effect.provide(nodeLayer))
  process.on("message", () => void process.send?.(process.cpuUsage()))
  process.send?.(plain?.port)
  return yield* Effect.never
})

process.once("disconnect", () => process.exit())
await Effect.runPromise(Effect.scoped(program))
