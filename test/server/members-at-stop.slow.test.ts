import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { open } from "../../src/server/server.ts"
import { layerOf } from "../../src/server/system/services.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { configurations, folder } from "./running.ts"

it("a server that is stopped finishes writing its members", async () => {
  const config = {
    ...(await configurations({ participants: [1], lines: ["reconfigEnabled=true"] })).get(1)!,
    file: join(folder(), "zoo.cfg"),
  }
  writeFileSync(config.file, "reconfigEnabled=true\n")
  const isWriting = Deferred.makeUnsafe<void>()
  const { promises } = nodeSystem.files
  const rename: typeof promises.rename = async (from, to) => {
    if (String(to).endsWith("zoo.cfg.bak")) {
      Deferred.doneUnsafe(isWriting, Effect.void)
      await sleep(100)
    }
    return promises.rename(from, to)
  }
  const system = { ...nodeSystem, files: { ...nodeSystem.files, promises: { ...promises, rename } } }

  const running = open({ config, log: () => undefined, traceFile: null }).pipe(Effect.andThen(Deferred.await(isWriting)))
  await Effect.runPromise(Effect.scoped(running).pipe(Effect.provide(layerOf(system))))
  expect(readFileSync(config.file, "utf8")).toContain("dynamicConfigFile=")
})
