/** Runs an ensemble of three servers behind the proxy of `zoocheck audit wire`, and kills its leaders. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { startWireAudit, type WireAudit, type WireAuditOptions, type WireEvent, type WireResult } from "../../../src/audit/wire/audit.ts"
import { connect } from "../../../src/client/index.ts"
import { writeEnsembleFiles } from "../../apache/ensemble-files.ts"
import { fourLetters } from "../../apache/four-letter-words.ts"
import type { Installation } from "../../../properties/campaigns/processes/tools/installation.ts"
import { type ServerProcess, startApache, startZoocheck } from "../../apache/server-process.ts"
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
  const places = await writeEnsembleFiles(folder, ids, { observers, more: ["tickTime=500", "maxSessionTimeout=60000"] })
  const events: WireEvent[] = []
  const audit = await startWireAudit({
    files: [...places.values()].map(({ config }) => config),
    folder: join(folder, "new"),
    host: undefined,
    port: await freePortsInRow(2 * ids.length),
    onEvent: (event) => void events.push(event),
    ...options,
  })
  const running = new Map<number, ServerProcess>()
  const portOf = (id: number): number => places.get(id)?.clientPort ?? 0
  const start = (id: number): void => {
    const files = { id, config: audit.files.get(id) ?? "" }
    const isOurs = kinds[id - 1] === "zoocheck"
    if (!isOurs && apache === undefined) throw new Error("Apache ZooKeeper is missing")
    running.set(
      id,
      isOurs || apache === undefined
        ? startZoocheck({ ...places.get(id)!, ...files }, join(folder, `trace-${id}.ndjson`))
        : startApache(apache, files),
    )
  }
  for (const id of ids) start(id)
  const outputs = (): string =>
    [...running.values()].map(({ name, output }) => `--- ${name}\n${output().split("\n").slice(-20).join("\n")}`).join("\n")
  const leader = async (): Promise<number> => {
    const deadline = Date.now() + timeoutMs
    while (Date.now() < deadline) {
      const modes = await Promise.all(
        [...running.keys()].map(async (id) => [id, /^Mode: (\w+)$/m.exec((await fourLetters(portOf(id), "srvr")) ?? "")?.[1]] as const),
      )
      const found = modes.find(([, mode]) => mode === "leader")?.[0]
      if (found !== undefined && modes.every(([, mode]) => mode !== undefined)) return found
      await sleep(pollIntervalMs)
    }
    throw new Error(`no leader within ${timeoutMs} ms\n${outputs()}`)
  }
  let written = 0
  return {
    audit,
    events,
    leader,
    start,
    write: async (count) => {
      for (const id of running.keys()) {
        // A client leaves a follower on which its write waits for two thirds of this time, and a fault holds packets for seconds.
        const client = await connect(`127.0.0.1:${portOf(id)}`, { sessionTimeoutMs: 60_000, connectTimeoutMs: timeoutMs })
        const writes = Array.from({ length: count }, () => client.create(`/n${(written += 1)}`, "data"))
        await Promise.all(writes)
        await client.close()
      }
    },
    kill: async (id) => {
      const server = running.get(id)
      running.delete(id)
      await server?.end("SIGKILL")
    },
    close: async () => {
      await Promise.all([...running.values()].map((server) => server.end("SIGKILL")))
      const result = await audit.close()
      rmSync(folder, { recursive: true, force: true })
      return result
    },
  }
}
