/** A server whose state machine contradicts itself. The mutant counts a finished disk task at each input. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { expect, it, vi } from "@effect/vitest"
import { startServer } from "../../src/cli/zk-server/start.ts"
import { rules } from "../../src/protocol/server/rules.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import { singleServer } from "../apache/ensemble-files.ts"
import { newFolder } from "./disk/folder.ts"

it.live("a failed assertion ends the server with one line, before it writes the epoch of that step", () =>
  Effect.gen(function* () {
    vi.spyOn(rules, "finishedTaskCount").mockReturnValue(1)
    const settings = { standaloneEnabled: false, tickTime: 2000, initLimit: 10, syncLimit: 5 }
    const { config, dataDir } = yield* Effect.promise(() => singleServer(newFolder(), settings, false))
    const errors: string[] = []
    const started = startServer({ config, trace: null }, { out: () => undefined, err: (text) => void errors.push(text) }, {})
    expect(yield* Effect.provide(started, nodeLayer)).toBe(1)
    expect(errors).toEqual([
      "the server stops to protect its data, because this assertion has failed: the disk finishes only tasks that it was given; " +
        "start it again, and report this bug of zoocheck\n",
    ])
    expect(readFileSync(join(dataDir, "version-2", "acceptedEpoch"), "utf8")).toBe("0")
  }),
)
