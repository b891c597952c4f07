/** Each implementation can start with the data directory of the other one, even after a kill, and in both directions. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { describe, expect, it, type TestContext } from "vitest"
import { logsIn } from "../../src/store/storage/directory.ts"
import { scanLog } from "../../src/store/storage/log-scan.ts"
import { deep, isDeep, isRepetition } from "../deep.ts"
import type { Client, ClientNode } from "./client.ts"
import { clientsFor } from "./client.ts"
import { comparable, recovered } from "./data-directory.ts"
import { ensembleOf } from "./ensemble.ts"
import { fourLetters } from "./four-letter-words.ts"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { endAll } from "./remains.ts"
import { startApache } from "./server-process.ts"
import { apacheFor, kept, newFolder } from "./servers.ts"
import type { ServerProcess } from "./server-process.ts"
import { workload } from "./workload.ts"
import { writeHistoryOf } from "./writes.ts"

/** A standalone server of Apache with a data directory. */
type Alone = { readonly port: number; readonly server: ServerProcess; readonly client: () => Promise<Client> }

const pollIntervalMs = 200

const startAlone = async (context: TestContext, dataDir: string, properties: readonly string[] = []): Promise<Alone> => {
  const apache = apacheFor(context)
  const clients = clientsFor(context)
  const [port = 0] = await freePorts(1)
  const folder = newFolder()
  const config = join(folder, "zoo.cfg")
  const lines = ["tickTime=2000", `dataDir=${dataDir}`, `clientPort=${port}`, "clientPortAddress=127.0.0.1", "admin.enableServer=false"]
  writeFileSync(
    config,
    [...lines, "4lw.commands.whitelist=*", "extendedTypesEnabled=true", "maxSessionTimeout=3600000", "preAllocSize=64", ""].join("\n"),
  )
  const place = { id: 1, folder, config, dataDir, quorumPort: 0, electionPort: 0, clientPort: port }
  const server = kept(place, startApache(apache, place, properties)).process
  while ((await fourLetters(port, "ruok")) !== "imok") {
    if (server.ended() !== null) expect.fail(`Apache does not start on ${dataDir}:\n${server.output()}`)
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

const copyOf = (dataDir: string): string => {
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
const startedWithApache = async (context: TestContext, dataDir: string): Promise<readonly ClientNode[]> => {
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

/** Truncates the newest log in the middle of its last entry, like a power loss. */
const tear = (dataDir: string): void => {
  const folder = join(dataDir, "version-2")
  const { name } = logsIn(readdirSync(folder)).at(-1) ?? expect.fail("there is no log")
  const bytes = new Uint8Array(readFileSync(join(folder, name)))
  let last = 0
  const { offset } = scanLog(bytes, (_high, _low, from) => {
    last = from
    return true
  })
  truncateSync(join(folder, name), Math.floor((last + offset) / 2))
}

describe("a data directory of zoocheck", () => {
  it.skipIf(isRepetition)(
    "can be used by Apache's server after a kill, with an incomplete last entry, and after SNAP",
    { timeout: 900_000 },
    async (context) => {
      const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "zoocheck", 3: "zoocheck" })
      const history = writeHistoryOf(ensemble)
      await history.write(await ensemble.untilServing("a leader"), 30)
      const replaced = 1
      await ensemble.kill(replaced)
      rmSync(join(ensemble.place(replaced).dataDir, "version-2"), { recursive: true })
      ensemble.start(replaced)
      const leader = await ensemble.untilServing("all serve")
      await history.write(leader, 10)
      await history.check("before the end")
      const stream = await history.stream(leader)
      await ensemble.until("some writes are acknowledged", async () => (await stream.count()) >= 5)
      await ensemble.kill(...ensemble.running())
      await stream.end()

      // A write is committed when two servers have logged it.
      const copies = new Map<string, number>()
      for (const id of [1, 2, 3]) {
        const { dataDir } = ensemble.place(id)
        const found = recovered(dataDir)
        // One of the others is damaged below, and then started.
        if (isDeep || id === replaced) expect(await startedWithApache(context, dataDir)).toEqual(found.nodes)
        for (const { path, data } of found.nodes)
          if (Buffer.from(history.texts.get(path) ?? "\n").toString("base64") === data) copies.set(path, (copies.get(path) ?? 0) + 1)
      }
      expect([...history.texts.keys()].filter((path) => (copies.get(path) ?? 0) < 2)).toEqual([])
      expect(readdirSync(join(ensemble.place(replaced).dataDir, "version-2")).some((name) => /^snapshot\.[1-9a-f]/.test(name))).toBe(true)

      const torn = copyOf(ensemble.place(2).dataDir)
      const whole = recovered(torn)
      tear(torn)
      const found = recovered(torn)
      expect(found.nodes.length).toBe(whole.nodes.length - 1)
      expect(found.notes.join()).toMatch(/being written when the server crashed/)
      expect(await startedWithApache(context, torn)).toEqual(found.nodes)
    },
  )
})

/** The compression methods of Apache's snapshots. Unit tests read recorded snapshots of all kinds. */
const compressions = ["", ...deep("gz", "snappy")]
const frequentSnapshots = "zookeeper.snapCount=40"

describe("a data directory of Apache's server", () => {
  for (const compression of compressions)
    it(
      `can be used by zoocheck and again by Apache, with ${compression === "" ? "uncompressed snapshots" : `snapshots compressed with ${compression}`}`,
      { timeout: 900_000 },
      async (context) => {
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
        expect(found.nodes.filter(({ path }) => !path.startsWith("/while-") && path !== "/")).toEqual(
          seen.filter(({ path }) => path !== "/"),
        )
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
          expect(one.nodes.filter(({ path }) => path !== "/" && !path.startsWith("/w1-"))).toEqual(
            found.nodes.filter(({ path }) => path !== "/"),
          )
        }
        for (const id of [1, ...deep(2)]) expect(await startedWithApache(context, ensemble.place(id).dataDir)).toEqual(all[0]?.nodes)
      },
    )
})
