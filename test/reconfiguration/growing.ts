/** Starts ensembles whose members change. Each server is a process with the configuration that an operator would write. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { type Client, connect } from "../../src/client/index.ts"
import { memberLine } from "../../src/testing/ensemble-files.ts"
import { createLauncher, until, type Wait } from "../../src/testing/launcher.ts"
import { assignPorts, idsUpTo } from "../../src/testing/ports.ts"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { formatAddress } from "../../src/wire/address.ts"
import { settingsIn } from "../apache/ensemble-files.ts"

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

const withinMs = 60_000

const settings = {
  // The `server.N` lines have the client address.
  clientPort: undefined,
  tickTime: 500,
  initLimit: 20,
  syncLimit: 10,
  reconfigEnabled: true,
  skipACL: "yes",
  "admin.enableServer": false,
  "4lw.commands.whitelist": "*",
}

/** Prepares an ensemble of up to this number of servers, without starting one. */
export const growing = async (most: number, more: readonly string[] = []): Promise<Growing> => {
  const root = mkdtempSync(join(tmpdir(), "zoocheck-growing-"))
  const ports = await assignPorts(idsUpTo(most), freePorts)
  const { server, killAll } = createLauncher({
    folder: root,
    ports,
    settings: () => ({ ...settings, ...settingsIn(more) }),
    isDynamic: true,
  })
  const clients: Client[] = []
  const traceFile = (id: number): string => join(server(id).folder, "zab.ndjson")
  const modeOf = async (id: number): Promise<string | undefined> => (await server(id).status())?.mode
  /** Tests kill servers on purpose, so a wait only needs the other ones. */
  const waitFor = (goal: string, ids: readonly number[]): Wait => ({
    goal,
    withinMs,
    needed: () => ids.map(server).filter(({ process }) => process()?.wasEnded() === false),
  })
  return {
    line: (id, role, place = id) => memberLine({ ...server(place), id }, role),
    configFile: (id) => server(id).config,
    log: (id) => readFileSync(server(id).logFile, "utf8"),
    modeOf,
    start: async (id, members) => {
      const { process, configure, start, logFile } = server(id)
      if (process() === undefined) configure(members)
      const { listening, ended, exitReason } = start({ logFile, traceZab: traceFile(id) })
      if ((await Promise.race([listening, ended])) !== undefined) throw new Error(`server ${id} does not run: ${exitReason()}`)
    },
    configure: (id, members) => server(id).configure(members),
    kill: (id) => server(id).kill(),
    pause: (id) => server(id).process()?.signal("SIGSTOP"),
    traceFile,
    serves: async (id, mode) => {
      const isSo = (now: string | undefined): boolean => now !== undefined && (typeof mode === "string" ? now === mode : mode.test(now))
      await until(waitFor(`server ${id} to serve as ${String(mode)}`, [id]), async () => isSo(await modeOf(id)) || undefined)
    },
    leads: (...ids) =>
      until(waitFor(`one of ${ids.join()} to lead`, ids), async () => ids[(await Promise.all(ids.map(modeOf))).indexOf("leader")]),
    client: async (...ids) => {
      const client = await connect(ids.map((id) => formatAddress(server(id).address)).join(","), { connectTimeoutMs: withinMs })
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
      await killAll()
      rmSync(root, { recursive: true, force: true })
    },
  }
}
