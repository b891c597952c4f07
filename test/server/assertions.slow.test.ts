/** A server whose state machine contradicts itself. The seeded fault counts a finished disk task at each input. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { expect, it, vi } from "@effect/vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { startServer } from "../../src/cli/zk-server/start.ts"
import { rules } from "../../src/protocol/server/rules.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import { newFolder } from "./disk/folder.ts"

it.live("a failed assertion ends the server with one line, before it writes the epoch of that step", () =>
  Effect.gen(function* () {
    vi.spyOn(rules, "finishedTaskCount").mockReturnValue(1)
    const dataDir = newFolder()
    const [client, quorum, election] = yield* Effect.promise(() => freePorts(3))
    const config = join(dataDir, "zoo.cfg")
    const keys = `standaloneEnabled=false\nadmin.enableServer=false\ntickTime=2000\ninitLimit=10\nsyncLimit=5`
    writeFileSync(config, `dataDir=${dataDir}\n${keys}\nserver.1=127.0.0.1:${quorum}:${election};127.0.0.1:${client}\n`)
    writeFileSync(join(dataDir, "myid"), "1")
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
