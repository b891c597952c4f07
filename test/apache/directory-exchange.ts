/** Starts Apache's server and zoocheck with each other's data directories. */
import { cpSync, mkdirSync, readdirSync, statSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { expect, type TestContext } from "vitest"
import type { Launched } from "../../src/testing/launch.ts"
import type { Client, ClientNode } from "./client.ts"
import { clientsFor } from "./client.ts"
import { comparable, recovered } from "./data-directory.ts"
import { singleServer } from "./ensemble-files.ts"
import { ensembleOf } from "./ensemble.ts"
import { fourLetters } from "./four-letter-words.ts"
import { endAll } from "./remains.ts"
import { startApache } from "./server-process.ts"
import { apacheFor, kept, newFolder } from "./servers.ts"
import { workload } from "./workload.ts"
import { writeHistoryOf } from "./writes.ts"

/** A standalone server of Apache with a data directory. */
type Alone = { readonly port: number; readonly server: Launched; readonly client: () => Promise<Client> }

const pollIntervalMs = 200

const startAlone = async (context: TestContext, dataDir: string, properties: readonly string[] = []): Promise<Alone> => {
  const apache = apacheFor(context)
  const clients = clientsFor(context)
  const place = await singleServer(newFolder(), {
    dataDir,
    tickTime: 2000,
    "4lw.commands.whitelist": "*",
    extendedTypesEnabled: true,
    maxSessionTimeout: 3_600_000,
    preAllocSize: 64,
  })
  const port = place.clientPort
  const server = kept(place, startApache(apache, place, properties)).process
  while ((await fourLetters(port, "ruok")) !== "imok") {
    if (server.outcome() !== null) expect.fail(`Apache does not start on ${dataDir}:\n${server.output()}`)
    await pause(pollIntervalMs)
  }
  return {
    port,
    server,
    client: async () => {
      const client = clients()
      await client.ask("start", { hosts: `127.0.0.1:${port}` })
      return client
    },
  }
}

export const copyOf = (dataDir: string): string => {
  const copy = join(newFolder(), "data")
  cpSync(dataDir, copy, { recursive: true })
  return copy
}

/** Apache's log messages for a tree that does not match its digest. */
const digestError = /mismatch|not covering|does not exist\.|inconsistent/i

/**
 * Starts Apache's server with a copy of the directory, and returns the tree that a client sees. Also writes, kills the server, and checks that
 * zoocheck can recover the result.
 */
export const startedWithApache = async (context: TestContext, dataDir: string): Promise<readonly ClientNode[]> => {
  const copy = copyOf(dataDir)
  const alone = await startAlone(context, copy)
  const client = await alone.client()
  const seen = comparable(await client.dump())
  await client.ask("create", { path: "/back", data: "again" })
  await alone.server.end("SIGKILL")
  client.kill()
  expect(alone.server.output()).not.toMatch(digestError)
  const back = recovered(copy)
  expect(back.differing).toBe(0)
  expect(back.nodes.map(({ path }) => path)).toEqual([...seen.map(({ path }) => path), "/back"].toSorted())
  return seen
}

const frequentSnapshots = "zookeeper.snapCount=40"

export const expectUsableByBoth = async (compression: string, context: TestContext): Promise<void> => {
  const apache = apacheFor(context)
  const clients = clientsFor(context)
  const dataDir = join(newFolder(), "data")
  mkdirSync(dataDir)
  const properties = [frequentSnapshots, `zookeeper.snapshot.compression.method=${compression}`]
  const alone = await startAlone(context, dataDir, properties)
  const [client, passing] = [clients(), clients()]
  await workload(apache, alone.port, client, passing)
  const reader = await alone.client()
  const seen = comparable(await reader.dump())
  const sessions = recovered(dataDir).sessions
  expect(recovered(dataDir).nodes).toEqual(seen)
  await client.ask("begin", { prefix: "/while-" })
  while (((await client.ask("acknowledged"))["count"] as number) < 50) await pause(pollIntervalMs)
  await alone.server.end("SIGKILL")
  const ended = await client.ask("acknowledged")
  client.kill()
  reader.kill()

  const found = recovered(dataDir)
  expect(found.differing).toBe(0)
  expect(found.sessions).toEqual(sessions)
  expect(found.nodes.filter(({ path }) => !path.startsWith("/while-") && path !== "/")).toEqual(seen.filter(({ path }) => path !== "/"))
  expect(found.nodes.length - seen.length).toBeGreaterThanOrEqual(ended["count"] as number)
  const names = readdirSync(join(dataDir, "version-2"))
  expect(
    names.filter((name) => name.startsWith("snapshot.") && statSync(join(dataDir, "version-2", name)).size > 0).length,
  ).toBeGreaterThan(2)
  if (compression !== "") expect(names.some((name) => name.endsWith(`.${compression}`))).toBe(true)
  // Apache's server itself recovers the same tree.
  expect(await startedWithApache(context, dataDir)).toEqual(found.nodes)

  // The rest does not depend on the compression.
  if (compression !== "") return
  // A server of a zoocheck ensemble gets the directory. Then the second and the third one join.
  const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "zoocheck", 3: "zoocheck" }, { first: [] })
  cpSync(join(dataDir, "version-2"), join(ensemble.place(1).dataDir, "version-2"), { recursive: true })
  ensemble.start(1, 2)
  expect(await ensemble.untilServing("the two serve")).toBe(1)
  ensemble.start(3)
  await ensemble.untilServing("all serve")
  const { nodes } = await ensemble.untilSame("all have it")
  expect(nodes).toBe(found.nodes.length + 1)
  await writeHistoryOf(ensemble).write(1, 10)
  const all = await endAll(ensemble)
  for (const one of all) {
    expect(one.sessions).toEqual(found.sessions)
    expect(one.nodes.filter(({ path }) => path !== "/" && !path.startsWith("/w1-"))).toEqual(found.nodes.filter(({ path }) => path !== "/"))
  }
  for (const id of [1, 2]) expect(await startedWithApache(context, ensemble.place(id).dataDir)).toEqual(all[0]?.nodes)
}
