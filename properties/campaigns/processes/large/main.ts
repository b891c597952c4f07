/** `npm run campaign -- large`: restarts an ensemble with a large tree, and synchronizes two servers while clients write. */
import { conclusionOf } from "../../../engine/judgement.ts"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { ask, statusOf } from "../../../../src/audit/live/clients/status.ts"
import { type Client, connect } from "../../../../src/client/index.ts"
import { ensemble } from "../../../../src/testing/index.ts"
import { decimal, jsonFlag, runCommand, say, UsageError } from "../../../engine/options.ts"
import { findingLine } from "../../../engine/report/log-line.ts"
import { startWriters, type Written } from "./writers.ts"

const tickTimeMs = 2000
const syncLimit = 5

const baseBytes = 256 * 1024 * 1024

/** Limit of the peak memory, as a multiple of the tree. */
const memoryRatioMax = 2.5

/** The number of nodes that are created or read at the same time. */
const parallel = 32

/** The session timeout of the writers. It is longer than the restart of all servers. */
const sessionTimeoutMs = 600_000

/** Runs the campaign. At its end, all processes are stopped and all files removed. */
const playLarge = async (treeBytes: number, nodeBytes: number, said: (line: string) => void) => {
  const dataDir = mkdtempSync(join(tmpdir(), "zoocheck-large-"))
  const folderOf = (id: number): string => join(dataDir, `server-${id}`, "version-2")
  const snapshotsOf = (id: number): readonly string[] => readdirSync(folderOf(id)).filter((name) => name.startsWith("snapshot."))
  const acceptedEpochOf = (id: number): string => readFileSync(join(folderOf(id), "acceptedEpoch"), "latin1")
  const steps: { what: string; tookMs: number }[] = []
  const wrong: string[] = []
  /** The peak memory of each server, in bytes. A restart begins a new process, so this is the maximum of several processes. */
  const peaks = new Map<number, number>()
  const measure = (id: number): void => {
    const pid = readFileSync(join(folderOf(id), "zoocheck.pid"), "utf8").split("\n")[0] ?? ""
    const kib = Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "latin1"))?.[1])
    peaks.set(id, Math.max(peaks.get(id) ?? 0, kib * 1024))
  }
  const step = async <A>(what: string, play: () => Promise<A>): Promise<A> => {
    said(`${what} …`)
    const begunMs = performance.now()
    const result = await play()
    steps.push({ what, tookMs: performance.now() - begunMs })
    return result
  }

  const config = {
    dataDir,
    tickTime: tickTimeMs,
    initLimit: 60,
    syncLimit,
    maxSessionTimeout: sessionTimeoutMs,
    forceSync: "yes",
    "jute.maxbuffer": 4 * 1024 * 1024,
  }
  const servers = await ensemble(3, { startWithinMs: 600_000, config })
  const ids = servers.servers.map(({ id }) => id)
  const portOf = (id: number): number => Number(servers.servers[id - 1]?.connectString.split(":").at(-1))
  const kill = async (id: number): Promise<void> => {
    measure(id)
    await servers.kill(id)
  }
  const isOver = new AbortController()
  /** The longest time for an answer to `ruok` by server. */
  const slowest = new Map<number, number>()
  /** Sends `ruok` repeatedly. A server that is down does not answer. */
  const watchOver = async (id: number): Promise<void> => {
    for (; !isOver.signal.aborted; await pause(50)) {
      const begunMs = performance.now()
      const answer = await ask(portOf(id), "ruok", 10 * syncLimit * tickTimeMs)
      if (answer === "imok") slowest.set(id, Math.max(slowest.get(id) ?? 0, performance.now() - begunMs))
    }
  }
  for (const id of ids) void watchOver(id)
  const followers = async (): Promise<readonly number[]> => {
    const leader = await servers.leader()
    return ids.filter((id) => id !== leader)
  }
  const epochOfLeader = async (): Promise<number> => Math.floor(((await statusOf(portOf(await servers.leader())))?.zxid ?? 0) / 2 ** 32)
  const open = (): Promise<Client> => connect(servers.connectString, { sessionTimeoutMs, requestBytesMax: 4 * 1024 * 1024 })
  const nodes = Math.ceil(treeBytes / nodeBytes)
  const pathOf = (node: number): string => `/large/${Math.floor(node / 1000)}/${node}`
  let acknowledged = nodes

  /** Node data that begin with this number. */
  const dataOf = (number: number): Buffer => {
    const data = Buffer.alloc(Math.max(nodeBytes, 8), number % 251)
    data.writeDoubleBE(number)
    return data
  }

  const forAllNodes = async (handle: (node: number) => Promise<unknown>): Promise<void> => {
    let next = 0
    const work = async (): Promise<void> => {
      for (let node = next++; node < nodes; node = next++) await handle(node)
    }
    await Promise.all(Array.from({ length: parallel }, work))
  }

  const fill = async (): Promise<void> => {
    const client = await open()
    await client.create("/large", "")
    for (let folder = 0; folder * 1000 < nodes; folder += 1) await client.create(`/large/${folder}`, "")
    await forAllNodes((node) => client.create(pathOf(node), dataOf(0)))
    await client.close()
  }

  /** Reads every node from every server, and compares it with the last acknowledged write. */
  const verify = async (written: ReadonlyMap<number, Written>): Promise<void> => {
    for (const { id, connectString } of servers.servers) {
      const client = await connect(connectString, { sessionTimeoutMs: 40_000, requestBytesMax: 4 * 1024 * 1024 })
      await client.sync("/large")
      await forAllNodes(async (node) => {
        const found = (await client.getData(pathOf(node))).data.readDoubleBE()
        const { sure, perhaps } = written.get(node) ?? { sure: 0, perhaps: [] }
        if (found !== sure && !perhaps.includes(found))
          wrong.push(`server ${id} has ${found} in ${pathOf(node)}, where ${sure} was acknowledged last`)
      })
      await client.close()
    }
  }

  try {
    await step("create the tree", fill)
    await step("restart all servers after kill -9", async () => {
      for (const id of ids) await kill(id)
      await Promise.all(ids.map(servers.start))
    })
    const writers = await startWriters({ open, nodes, pathOf, dataOf })
    // `srvr` shows a new epoch only after its first transaction.
    await pause(2000)
    const epoch = await epochOfLeader()
    const [empty = 0] = await followers()
    await step(`send a snapshot to follower ${empty}, whose directory is empty`, async () => {
      await kill(empty)
      rmSync(folderOf(empty), { recursive: true })
      await servers.start(empty)
    })
    await pause(1000)
    const now = await epochOfLeader()
    if (now !== epoch) wrong.push(`the leader of epoch ${epoch} lost its quorum while a follower was synchronized; the epoch is ${now}`)

    const diverged = await servers.leader()
    await step(`stop the followers, then kill the leader, server ${diverged}, so that it has uncommitted transactions`, async () => {
      for (const id of await followers()) await kill(id)
      await pause(1000)
      await kill(diverged)
      writers.readOnly()
    })
    await step("restart the two others", () => Promise.all(ids.filter((id) => id !== diverged).map(servers.start)))
    const snapshots = snapshotsOf(diverged)
    // The leader sends a TRUNC only if it has not committed a transaction in the new epoch. Otherwise it would send a snapshot. So the
    // clients write again only after the truncation has begun.
    const epochBefore = acceptedEpochOf(diverged)
    await step(`truncate the log of server ${diverged}, which returns as a follower`, async () => {
      const started = servers.start(diverged)
      while (acceptedEpochOf(diverged) === epochBefore) await Promise.race([pause(20), started])
      await pause(1000)
      writers.resume()
      await started
    })
    if (!snapshotsOf(diverged).some((name) => snapshots.includes(name)))
      wrong.push(`server ${diverged} received a snapshot instead of a truncation`)
    await pause(1000)
    await writers.stop()
    acknowledged += writers.acknowledged()
    await step("read every node from every server", () => verify(writers.written))
    for (const id of ids) measure(id)
  } finally {
    isOver.abort()
    await servers.stop()
    rmSync(dataDir, { recursive: true, force: true })
  }
  /** The peak memory beyond `baseBytes`, as a multiple of the size of the tree, and the longest time for an answer to `ruok`. */
  const reports = ids.map((id) => ({
    id,
    memoryRatio: Math.max(0, (peaks.get(id) ?? 0) - baseBytes) / treeBytes,
    longestMs: slowest.get(id) ?? 0,
  }))
  for (const { id, memoryRatio, longestMs } of reports) {
    if (memoryRatio > memoryRatioMax) wrong.push(`server ${id} needed ${memoryRatio.toFixed(1)} times the size of the tree in memory`)
    if (longestMs > syncLimit * tickTimeMs)
      wrong.push(`server ${id} did not answer for ${Math.round(longestMs)} ms, which is longer than syncLimit`)
  }
  return { nodes, treeBytes, acknowledged, steps, servers: reports, wrong }
}

const command = {
  usage: "npm run campaign -- large [options]",
  about: `Fills an ensemble of three servers with a tree, and restarts it. While clients write, one follower returns with an empty data directory
and gets a snapshot (SNAP), and another returns with transactions that no other server has and truncates its log (TRUNC). The campaign
fails if an acknowledged write is missing at the end, if the leader loses its quorum during the synchronization, or if a server needs too
much memory for the tree or answers ruok too late.`,
  options: {
    gib: decimal("size of the tree in GiB. The three servers together need 4 times as much memory, and 10 times as much disk", 0.001, 0.25),
    bytes: decimal("size of a node's data in bytes", 1, 50_000),
    json: jsonFlag,
  },
  notes: `Needs Linux.
Exit codes: 0 no violation; 1 a violation; 2 no write was acknowledged, or invalid usage.`,
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

const textOf = ({ nodes, treeBytes, steps, servers, acknowledged, wrong }: Awaited<ReturnType<typeof playLarge>>): string =>
  [
    `${nodes.toLocaleString("en-US")} nodes, ${(treeBytes / 2 ** 30).toFixed(2)} GiB; ${acknowledged.toLocaleString("en-US")} writes acknowledged`,
    ...steps.map(({ what, tookMs }) => `${seconds(tookMs).padStart(9)}  ${what}`),
    ...servers.map(
      ({ id, memoryRatio, longestMs }) =>
        `server ${id}: memory up to ${memoryRatio.toFixed(1)} times the size of the tree; slowest reply to ruok after ${seconds(longestMs)}`,
    ),
    ...(wrong.length === 0 ? ["all acknowledged writes are on every server"] : wrong.map((what) => findingLine(`WRONG: ${what}`))),
  ].join("\n")

export const large = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ gib, bytes, json }) => {
    if (process.platform !== "linux") throw new UsageError("this campaign reads the memory of the servers from /proc, so it needs Linux")
    const said = (line: string): void => void (json || process.stderr.write(`${line}\n`))
    const report = await playLarge(gib * 2 ** 30, bytes, said)
    const conclusion = conclusionOf(report.wrong.length, report.acknowledged === 0 ? ["no write was acknowledged"] : [])
    say(json ? JSON.stringify({ ...conclusion.json, ...report }) : [textOf(report), ...conclusion.lines].join("\n"))
    return conclusion.exitCode
  })
