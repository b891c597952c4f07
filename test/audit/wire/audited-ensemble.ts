/** Runs an ensemble of three servers behind the proxy of `zoocheck audit wire`, and kills its leaders. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { startWireAudit, type WireAudit, type WireAuditOptions, type WireEvent, type WireResult } from "../../../src/audit/wire/audit.ts"
import { connect } from "../../../src/client/index.ts"
import { type LocalServer, servingLeader, until } from "../../../src/testing/launcher.ts"
import type { Installation } from "../../../src/testing/programs.ts"
import { testLauncher } from "../../apache/ensemble-files.ts"
import { apacheOptions, zoocheckOptions } from "../../apache/server-process.ts"
import { freePortsInRow } from "../../../properties/campaigns/processes/real/ports.ts"

export type Kind = "zoocheck" | "Apache"

export type AuditedEnsemble = {
  readonly audit: WireAudit
  readonly events: readonly WireEvent[]
  /** Waits until all running servers serve clients, and returns the id of the leader. */
  readonly leader: () => Promise<number>
  /** Writes nodes through each running server. */
  readonly write: (count: number) => Promise<void>
  readonly kill: (id: number) => Promise<void>
  readonly start: (id: number) => void
  /** Stops the servers, then the audit. */
  readonly close: () => Promise<WireResult>
}

/** Time limit for an election. It only ends a failed run, and measures nothing. */
const timeoutMs = 120_000
const pollIntervalMs = 50

/** Starts servers with the ids 1, 2, … */
export const auditedEnsemble = async (
  kinds: readonly Kind[],
  apache: Installation | undefined,
  { observers = [], ...options }: { readonly observers?: readonly number[] } & Partial<WireAuditOptions> = {},
): Promise<AuditedEnsemble> => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-wire-"))
  const ids = kinds.map((_, index) => index + 1)
  const { servers, server, killAll } = await testLauncher(folder, ids, { observers, more: ["tickTime=500", "maxSessionTimeout=60000"] })
  const events: WireEvent[] = []
  const audit = await startWireAudit({
    files: servers.map(({ config }) => config),
    folder: join(folder, "new"),
    host: undefined,
    port: await freePortsInRow(2 * ids.length),
    onEvent: (event) => void events.push(event),
    ...options,
  })
  const running = new Set<number>()
  const portOf = (id: number): number => server(id).clientPort
  const start = (id: number): void => {
    const isOurs = kinds[id - 1] === "zoocheck"
    if (!isOurs && apache === undefined) throw new Error("Apache ZooKeeper is missing")
    const launching = isOurs || apache === undefined ? zoocheckOptions(id, join(folder, `trace-${id}.ndjson`)) : apacheOptions(apache, id)
    server(id).start({ ...launching, config: audit.files.get(id) })
    running.add(id)
  }
  for (const id of ids) start(id)
  const needed = (): readonly LocalServer[] => [...running].map(server)
  const leader = (): Promise<number> =>
    until({ goal: "a leader", withinMs: timeoutMs, needed, intervalMs: pollIntervalMs }, () => servingLeader(needed()))
  let written = 0
  return {
    audit,
    events,
    leader,
    start,
    write: async (count) => {
      for (const id of running) {
        // A client leaves a follower on which its write waits for two thirds of this time, and a fault holds packets for seconds.
        const client = await connect(`127.0.0.1:${portOf(id)}`, { sessionTimeoutMs: 60_000, connectTimeoutMs: timeoutMs })
        const writes = Array.from({ length: count }, () => client.create(`/n${(written += 1)}`, "data"))
        await Promise.all(writes)
        await client.close()
      }
    },
    kill: async (id) => {
      running.delete(id)
      await server(id).kill()
    },
    close: async () => {
      await killAll()
      const result = await audit.close()
      rmSync(folder, { recursive: true, force: true })
      return result
    },
  }
}
