/** The settings of test ensembles, which both implementations read. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import type { Settings } from "../../src/testing/ensemble-files.ts"
import { createLauncher, type Launcher, type LocalServer } from "../../src/testing/launcher.ts"
import { assignPorts, loopback } from "../../src/testing/ports.ts"

/** Additional lines of zoo.cfg, and the ids of the observers. */
export type Layout = { readonly more?: readonly string[]; readonly observers?: readonly number[] }

/** Converts lines `key=value`. */
export const settingsIn = (lines: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(lines.map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]))

/** The limits are long, so that servers on a busy machine keep their roles. With local sessions, a client that only reads causes no transaction. */
const shared = {
  clientPortAddress: loopback,
  tickTime: 2000,
  initLimit: 60,
  syncLimit: 50,
  "admin.enableServer": false,
  "4lw.commands.whitelist": "*",
  localSessionsEnabled: true,
  localSessionsUpgradingEnabled: true,
  extendedTypesEnabled: true,
  maxSessionTimeout: 3_600_000,
  // Apache's servers need not flush their logs, because the tests kill servers but simulate no power loss.
  forceSync: "no",
  // Logs grow by 64 KB instead of 64 MB, because the tests read them often.
  preAllocSize: 64,
}

/** Writes the files of servers with these ids. */
export const testLauncher = async (folder: string, ids: readonly number[], { more = [], observers = [] }: Layout = {}): Promise<Launcher> =>
  createLauncher({
    folder,
    ports: await assignPorts(ids, freePorts),
    settings: ({ id }) => ({ ...shared, ...settingsIn(more), ...(observers.includes(id) && { peerType: "observer" }) }),
    observers,
  })

/** Lets these new servers found their ensemble without the other voters. A test can thus choose the first leader. */
export const declareNew = (servers: readonly { readonly dataDir: string }[]): void => {
  for (const { dataDir } of servers) {
    mkdirSync(dataDir, { recursive: true })
    writeFileSync(join(dataDir, "initialize"), "")
  }
}

/** The servers of `testLauncher`, by their ids. */
export const testServers = async (folder: string, ids: readonly number[], layout?: Layout): Promise<ReadonlyMap<number, LocalServer>> =>
  new Map((await testLauncher(folder, ids, layout)).servers.map((server) => [server.id, server]))

/** Writes the files of one server that has only these settings. Unless `isStandalone` is false, it has no `server.1` line. */
export const singleServer = async (folder: string, settings: Settings, isStandalone = true): Promise<LocalServer> =>
  createLauncher({
    folder,
    ports: await assignPorts([1], freePorts),
    settings: () => ({ clientPortAddress: loopback, "admin.enableServer": false, ...settings }),
    isStandalone,
  }).server(1)
