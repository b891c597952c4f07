/** Servers that are stopped and started repeatedly always agree on a leader in the end, and the specification allows their traces. */
import { join } from "node:path"
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { runCheckTrace } from "../../properties/commands/check-trace/command.ts"
import type { ServerId } from "../../src/base/ensemble.ts"
import { ensemble, folder } from "./running.ts"

/** Stops a server, or starts it if it does not run. With `settles`, this happens only after the others have agreed on a leader. */
type Turn = { readonly server: ServerId; readonly settles: boolean }

const participants: readonly ServerId[] = [1, 2, 3]
const observers: readonly ServerId[] = [4]
const allServers = [...participants, ...observers]

const turns: fc.Arbitrary<readonly Turn[]> = fc.array(fc.record({ server: fc.constantFrom(...allServers), settles: fc.boolean() }), {
  minLength: 4,
  maxLength: 10,
})

describe("servers that are stopped and started repeatedly", () => {
  it("agree on a leader while a quorum runs, and take only steps that the specification allows", async () => {
    await fc.assert(
      fc.asyncProperty(turns, async (schedule) => {
        const traceFolder = folder()
        const file = (id: ServerId): string => join(traceFolder, `server-${id}.ndjson`)
        const servers = await ensemble({ participants, observers, lines: ["observer.election.DelayMs=1"] })
        const start = async (id: ServerId): Promise<void> => void (await servers.start(id, file(id)))
        const isQuorum = (): boolean => participants.filter((id) => servers.running.has(id)).length >= 2
        for (const id of allServers) await start(id)
        for (const { server, settles } of schedule) {
          if (settles && isQuorum()) await servers.untilAgreed()
          const running = servers.running.get(server)
          if (running === undefined) await start(server)
          else await running.stop()
        }
        for (const id of allServers) if (!servers.running.has(id)) await start(id)
        await servers.untilAgreed()
        await Promise.all([...servers.running.values()].map(({ stop }) => stop()))
        const output: string[] = []
        const print = (line: string): void => void output.push(line)
        const code = await runCheckTrace(allServers.map(file), print, print)
        expect([code, output.filter((line) => !line.includes(": allowed, "))]).toEqual([0, []])
      }),
      { numRuns: 4, endOnFailure: true },
    )
  })
})
