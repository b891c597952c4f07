/** Starts ensembles whose members change. Each server is a process with the configuration that an operator would write. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { type Client, connect } from "../../src/client/index.ts"
import { askWord } from "../../src/server/administration/word-client.ts"
import { type ServerProcess, serverProcess } from "../../src/testing/server-process.ts"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { nodeSystem } from "../../src/server/system/system.ts"

type Role = "participant" | "observer"

/** A request to change the members, with the options of the shell's `reconfig`. */
export type Change = { readonly add?: string; readonly remove?: string; readonly members?: string; readonly version?: bigint }

export type Growing = {
  /** The `server.N` line for a request. With `place`, it contains the addresses of another server, which does not run. */
  readonly line: (id: number, role?: Role, place?: number) => string
  /** Starts a server. For its first start, it writes these members or lines into the configuration file. */
  readonly start: (id: number, members: readonly (number | string)[]) => Promise<void>
  /** Writes the configuration file for the next start of a server. */
  readonly configure: (id: number, members: readonly (number | string)[]) => void
  readonly kill: (id: number) => Promise<void>
  /** Suspends a server. Its connections stay open. */
  readonly pause: (id: number) => void
  /** The trace of Zab on a server, which each server records. */
  readonly traceFile: (id: number) => string
  /** The mode that the command `srvr` reports, or undefined while the server does not serve clients. */
  readonly modeOf: (id: number) => Promise<string | undefined>
  /** Waits until a server reports this mode. */
  readonly serves: (id: number, mode: string | RegExp) => Promise<void>
  /** Waits until one of these servers leads, and returns its id. */
  readonly leads: (...ids: readonly number[]) => Promise<number>
  /** Connects to one of these servers. */
  readonly client: (...ids: readonly number[]) => Promise<Client>
  /** Requests a change of the members, and returns the new configuration. */
  readonly change: (client: Client, change: Change) => Promise<string>
  readonly configFile: (id: number) => string
  readonly log: (id: number) => string
  readonly stop: () => Promise<void>
}

const host = "127.0.0.1"
const withinMs = 60_000
const lookEveryMs = 25

/** Prepares an ensemble of up to this number of servers, without starting one. */
export const growing = async (most: number, more: readonly string[] = []): Promise<Growing> => {
  const root = mkdtempSync(join(tmpdir(), "zoocheck-growing-"))
  const ports = await freePorts(3 * most)
  const port = (id: number, at: number): number => ports[3 * (id - 1) + at] ?? 0
  const processes = new Map<number, ServerProcess>()
  const clients: Client[] = []
  const folder = (id: number): string => join(root, String(id))
  const configFile = (id: number): string => join(folder(id), "zoo.cfg")
  const traceFile = (id: number): string => join(folder(id), "zab.ndjson")
  const line = (id: number, role: Role = "participant", place = id): string =>
    `server.${id}=${host}:${port(place, 1)}:${port(place, 2)}:${role};${host}:${port(place, 0)}`

  const configure = (id: number, members: readonly (number | string)[]): void => {
    mkdirSync(join(folder(id), "data"), { recursive: true })
    writeFileSync(join(folder(id), "data", "myid"), String(id))
    const lines = [
      "tickTime=500",
      "initLimit=20",
      "syncLimit=10",
      `dataDir=${join(folder(id), "data")}`,
      "reconfigEnabled=true",
      "skipACL=yes",
      "admin.enableServer=false",
      "4lw.commands.whitelist=*",
      ...more,
      ...members.map((member) => (typeof member === "string" ? member : line(member))),
    ]
    writeFileSync(configFile(id), `${lines.join("\n")}\n`)
  }
  const create = (id: number, members: readonly (number | string)[]): ServerProcess => {
    configure(id, members)
    const made = serverProcess(`server ${id}`, configFile(id), folder(id), traceFile(id))
    processes.set(id, made)
    return made
  }
  const modeOf = async (id: number): Promise<string | undefined> => {
    const answer = await askWord("srvr", { host, port: port(id, 0) }, 2000, nodeSystem).catch(() => "")
    return /^Mode: (.*)$/m.exec(answer)?.[1]
  }
  const until = async <A>(ids: readonly number[], what: string, look: () => Promise<A | undefined>): Promise<A> => {
    const deadline = performance.now() + withinMs
    while (true) {
      const found = await look()
      if (found !== undefined) return found
      if (performance.now() > deadline) throw new Error(`not within ${withinMs} ms: ${what}:\n${ids.map(log).join("\n")}`)
      await new Promise((resolve) => void setTimeout(resolve, lookEveryMs))
    }
  }
  const log = (id: number): string => readFileSync(join(folder(id), "log"), "utf8")
  return {
    line,
    configFile,
    log,
    modeOf,
    start: (id, members) => (processes.get(id) ?? create(id, members)).start(),
    configure,
    kill: async (id) => {
      await processes.get(id)?.kill()
      // A socket reports its end some turns of the event loop later. Until then, a client would send its next request there.
      for (let turn = 0; turn < 3; turn += 1) await new Promise((resolve) => void setTimeout(resolve, 1))
    },
    pause: (id) => processes.get(id)?.pause(),
    traceFile,
    serves: async (id, mode) => {
      const isSo = (now: string | undefined): boolean => now !== undefined && (typeof mode === "string" ? now === mode : mode.test(now))
      await until([id], `server ${id} serves as ${String(mode)}`, async () => isSo(await modeOf(id)) || undefined)
    },
    leads: (...ids) =>
      until(ids, `one of ${ids.join()} leads`, async () => {
        const modes = await Promise.all(ids.map(modeOf))
        return ids[modes.indexOf("leader")]
      }),
    client: async (...ids) => {
      const client = await connect(ids.map((id) => `${host}:${port(id, 0)}`).join(","), { connectTimeoutMs: withinMs })
      clients.push(client)
      return client
    },
    change: async (client, { add, remove, members, version = -1n }) => {
      const request = {
        _tag: "reconfig",
        joiningServers: add ?? null,
        leavingServers: remove ?? null,
        newMembers: members ?? null,
        curConfigId: version,
      } as const
      const { data } = await client.ask(request)
      return Buffer.from(data ?? []).toString()
    },
    stop: async () => {
      await Promise.all(clients.map((client) => client.close({ timeoutMs: 0 })))
      await Promise.all([...processes.values()].map((one) => one.kill()))
      rmSync(root, { recursive: true, force: true })
    },
  }
}
