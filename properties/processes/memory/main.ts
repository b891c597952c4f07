/** `npm run campaign -- memory`: three servers in small containers, whose clients exceed the limits. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { frameOf, tryToOpenSession } from "../../../bench/service/connection.ts"
import { connect } from "../../../src/client/index.ts"
import { errorCode } from "../../../src/store/request/error-code.ts"
import { loopback } from "../../../src/testing/local-layout.ts"
import { missingKerberos } from "../../../test/kerberos/kdc.ts"
import { integer, jsonFlag, runCommand, someOf, UsageError } from "../../options.ts"
import { largePath, largeValue, type Load, type LoadName, loads } from "./loads.ts"
import { type Server, type Setup, startServers } from "./servers.ts"

const mebibyte = 2 ** 20
const containerMib = 384

/** The longest wait for the limits of a stage, and for the servers after it. */
const waitMsMax = 90_000

/** Loads that run at the same time. */
type Stage = readonly LoadName[]

const ports: Stage = ["admin-port", "metrics-port", "headers", "quorum-port", "election-port", "election-strangers", "quorum-strangers"]
/** Clients that keep reconnecting delay all new connections, so they come last. */
const together: readonly Stage[] = [
  ports,
  ["answers", "watches", "long-watches"],
  ["writes"],
  ["further-writes"],
  ["identities", "sasl"],
  ["unread", "incomplete"],
]
const alone: Stage = [
  "writes",
  "one-writer",
  "small-writes",
  "growing-writes",
  "recent",
  "slow-reader",
  "multi-read",
  "paced-writes",
  "waiting-reads",
  "unread",
  "incomplete",
  "answers",
  "watches",
  "long-watches",
  "huge-watches",
  "identities",
  "connections",
  "lists",
  "small-lists",
  "nodes",
]

/** Each stage begins when the one before has reached its limits, and adds its loads to those that run. */
const rows: Readonly<Record<string, readonly Stage[]>> = {
  ...Object.fromEntries(alone.map((name) => [name, [[name]]])),
  refusals: [["own-identities", "sasl", "list-entries", "transaction", "ephemerals"]],
  tickets: [["ticket-size"], ["tickets"]],
  "large-tickets": [["large-tickets"]],
  ports: [ports],
  "paused-follower": [["writes"], ["paused-follower"]],
  "follower-disk": [["writes"], ["follower-disk"]],
  "leader-disk": [["writes"], ["leader-disk"]],
  "two-followers": [["medium-writes"], ["paused-followers"]],
  "hung-disk": [["writes"], ["hung-disk"]],
  together,
  "full-tree": [["nodes"], ...together],
  // Under all loads, a slow machine accepts too few connections to reach their limit.
  "full-port": [["nodes"], ["long-watches"], ["connections"]],
}

const setups: Readonly<Record<string, Setup>> = {
  // With the default, the limit for an answer comes first.
  "multi-read": { config: { "multiRead.maxResponseBytes": 8 * mebibyte } },
  tickets: { hasKerberos: true },
  "large-tickets": { hasKerberos: true },
  // The queues must be full before the leader gives up its silent followers.
  "two-followers": { size: 5, config: { syncLimit: 30 } },
}

const waitFor = async (isOver: () => boolean | Promise<boolean>): Promise<boolean> => {
  for (const endMs = performance.now() + waitMsMax; performance.now() < endMs; await pause(100)) if (await isOver()) return true
  return false
}

/** True if a new client of the server can write. */
const takesWrite = async (server: Server): Promise<boolean> => {
  const session = await tryToOpenSession(server.ports.client).catch(() => undefined)
  if (session === undefined) return false
  session.send(frameOf(1, { _tag: "setData", path: "/", data: null, version: -1 }))
  return new Promise<boolean>((resolve) => {
    session.onAnswer = (_xid, code) => resolve(code === errorCode.ok)
    session.onEnd = () => resolve(false)
  }).finally(session.close)
}

const playStages = async (servers: readonly Server[], stages: readonly Stage[], seconds: number) => {
  const wrong = new Set<string>()
  const reached: LoadName[] = []
  const followers = servers.filter(({ isLeader }) => !isLeader).slice(0, servers.length >> 1)
  const targetsOf = ({ only }: Load) =>
    servers.filter((server) => only === undefined || (only === "leader" ? server.isLeader : followers.includes(server)))
  const all = stages.flat().map((name): Load => loads[name])
  const steady = servers.filter((server) => !followers.includes(server) || all.every(({ only }) => only !== "followers"))
  await Promise.all(servers.map((server) => server.readMetrics()))
  const looked = steady.map(({ metric }) => metric("looking_count"))

  let [countedMib, mntrMs] = [0, 0]
  const over = new AbortController()
  const watching = steady.map(async ({ id, metric, readMetrics }) => {
    for (; !over.signal.aborted; await pause(250)) {
      const askedAtMs = performance.now()
      await readMetrics()
      mntrMs = Math.max(mntrMs, Math.ceil(performance.now() - askedAtMs))
      countedMib = Math.max(countedMib, Math.ceil(metric("memory_counted_bytes") / mebibyte))
      if (metric("memory_counted_bytes") > metric("memory_budget_bytes")) wrong.add(`server ${id} has counted more than its budget`)
    }
  })

  const ends: (() => void)[] = []
  const drive = async (name: LoadName): Promise<void> => {
    const load: Load = loads[name]
    const notes = new Set<number | string>()
    for (const server of targetsOf(load)) ends.push(load.start(server, (seen) => void notes.add(seen)))
    if (await waitFor(() => servers.some((server) => load.isReached(server, notes)))) reached.push(name)
    else wrong.add(`the load ${name} has not reached its limit`)
  }
  for (const stage of stages) await Promise.all(stage.map(drive))
  await pause(1000 * seconds)
  for (const end of ends) end()
  over.abort()
  await Promise.all(watching)

  // Access control lists that have filled the memory for sessions keep new clients out.
  const takesSessions = !reached.includes("small-lists")
  for (const server of servers) {
    const serves = async (): Promise<boolean> => (!takesSessions || (await takesWrite(server))) && server.readMetrics()
    if (server.peakMib() === 0) wrong.add(`server ${server.id} has ended`)
    else if (!(await waitFor(serves))) wrong.add(`server ${server.id} does not serve after the load`)
  }
  for (const { id, peakMib } of servers) if (peakMib() > containerMib) wrong.add(`server ${id} has exceeded its memory`)
  for (const [at, { id, metric, log }] of steady.entries())
    if (metric("looking_count") !== looked[at] && !all.some(({ endsLead }) => endsLead))
      wrong.add(`server ${id} has looked for a leader: ${/(?:lost its|resigned).*/.exec(log())?.[0] ?? ""}`)
  return { peakMib: servers.map(({ peakMib }) => peakMib()), countedMib, mntrMs, reached, wrong: [...wrong] }
}

/** Plays one row with a new ensemble. */
const playRow = async (stages: readonly Stage[], setup: Setup, seconds: number) => {
  const dataDir = mkdtempSync(join(tmpdir(), "zoocheck-memory-"))
  const { servers, stop } = await startServers(dataDir, setup)
  try {
    const client = await connect(servers.map((server) => `${loopback}:${server.ports.client}`).join(","))
    await client.create(largePath, largeValue)
    await client.close()
    return await playStages(servers, stages, seconds)
  } finally {
    await stop()
    rmSync(dataDir, { recursive: true })
  }
}

/** Shows the limit in the files that Node.js reads, for both versions of cgroups. Nothing enforces it, so an excess can be measured. */
const showLimit = `own=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)
mount -t tmpfs none /sys/fs/cgroup
mkdir -p /sys/fs/cgroup/memory "$own"
for file in /sys/fs/cgroup/memory/memory.limit_in_bytes /sys/fs/cgroup/memory/memory.soft_limit_in_bytes "$own/memory.max" "$own/memory.high"; do
  echo ${containerMib * mebibyte} >"$file"
done
exec "$@"`

/** Runs this command again in a mount namespace with the limit. The clients keep a large heap. */
const repeatWithLimit = (): number => {
  const node = [
    "--map-root-user",
    "--mount",
    "sh",
    "-ec",
    showLimit,
    "sh",
    process.execPath,
    "--max-old-space-size=2048",
    "--max-semi-space-size=64",
  ]
  const shown = spawnSync("unshare", [...node, "-p", "String(process.constrainedMemory())"], { encoding: "utf8" })
  if (Number(shown.stdout) !== containerMib * mebibyte)
    throw new UsageError("this campaign needs Linux, and the permission to run `unshare --map-root-user --mount`")
  return spawnSync("unshare", [...node, ...process.argv.slice(1)], { stdio: "inherit" }).status ?? 2
}

const command = {
  usage: "npm run campaign -- memory [options]",
  about: `Tells three servers that their containers have ${containerMib} MiB, and lets clients exceed the limits, one by one and together. The campaign
fails if a server needs more memory, ends, or looks for a leader, or if a load does not reach its limit.`,
  options: {
    row: someOf("loads", Object.keys(rows), "all"),
    seconds: integer("time for which a load continues at its limit", 1, 5),
    json: jsonFlag,
  },
  notes: `Needs Linux with user namespaces, and 13,000 open files. The rows with tickets need a KDC of MIT Kerberos.
Exit codes: 0 no violation; 1 a violation; 2 invalid usage.`,
}

export const memory = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ row: names = Object.keys(rows), seconds, json }) => {
    if (process.constrainedMemory() !== containerMib * mebibyte) return repeatWithLimit()
    let code = 0
    for (const row of names) {
      const setup = setups[row] ?? {}
      const skipped = setup.hasKerberos === true ? missingKerberos() : undefined
      if (skipped !== undefined) {
        process.stdout.write(`${json ? JSON.stringify({ row, skipped }) : `${row.padEnd(15)} skipped: ${skipped}`}\n`)
        continue
      }
      const report = await playRow(rows[row] ?? [], setup, seconds)
      const figures = `${row.padEnd(15)} peaks of ${report.peakMib.join(", ")} MiB; counted up to ${report.countedMib} MiB; mntr within ${report.mntrMs} ms; limits reached: ${report.reached.length}`
      const text = [figures, ...report.wrong.map((what) => `WRONG: ${what}`)].join("\n")
      process.stdout.write(`${json ? JSON.stringify({ row, ...report }) : text}\n`)
      if (report.wrong.length > 0) code = 1
    }
    return code
  })
