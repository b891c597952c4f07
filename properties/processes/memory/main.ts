/** `npm run campaign -- memory`: three servers in small containers, whose clients exceed the limits. */
import { spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { ask } from "../../../src/audit/live/clients/status.ts"
import { connect } from "../../../src/client/index.ts"
import { ensemble } from "../../../src/testing/index.ts"
import { integer, jsonFlag, runCommand, someOf, UsageError } from "../../options.ts"
import { largePath, largeValue, type Load, loads, startClients } from "./loads.ts"

const mebibyte = 2 ** 20
const containerMib = 384

/** A stage lasts until its limits are reached, but at most this long. */
const stageMsMax = 120_000

/** Loads that run at the same time. */
type Stage = readonly Load[]

// Idle connections would lock the other clients out. The tree's limits would refuse their sessions.
const together = Object.values<Load>(loads).filter(
  (load) => ![loads.connections, loads.lists, loads["small-lists"], loads.nodes].some((one) => one === load),
)
const withoutSign = ({ clients, use }: Load): Load => ({ clients, use })

const rows: Readonly<Record<string, readonly Stage[]>> = {
  ...Object.fromEntries(Object.entries(loads).map(([name, load]) => [name, [[load]]])),
  together: [together.map(withoutSign)],
  "full-tree": [[loads.nodes], Object.values(loads).map(withoutSign)],
}

/** The highest resident memory of a process, without the files that the system can read again. */
const peakMibOf = (pid: string): number => {
  const status = readFileSync(`/proc/${pid}/status`, "latin1")
  const kibOf = (name: string): number => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1])
  return Math.ceil((kibOf("VmHWM") - kibOf("RssFile")) / 1024)
}

/** Plays one row with a new ensemble. */
const playRow = async (stages: readonly Stage[], seconds: number) => {
  const dataDir = mkdtempSync(join(tmpdir(), "zoocheck-memory-"))
  const running = await ensemble(3, {
    config: { dataDir, tickTime: 2000, initLimit: 10, syncLimit: 5, maxClientCnxns: 0, forceSync: "yes" },
  })
  const servers = running.servers.map(({ id, connectString }) => ({
    id,
    port: Number(connectString.split(":").at(-1)),
    pid: readFileSync(join(dataDir, `server-${id}`, "version-2", "zoocheck.pid"), "utf8").split("\n")[0] ?? "",
    metrics: new Map<string, number>(),
  }))
  const wrong = new Set<string>()
  let countedMib = 0

  /** Returns false if a server has not answered. */
  const readMetrics = async (): Promise<boolean> => {
    const answers = await Promise.all(servers.map(({ port }) => ask(port, "mntr", 10_000)))
    for (const [at, { id, metrics }] of servers.entries()) {
      for (const [, name = "", value] of (answers[at] ?? "").matchAll(/^zk_(\w+)\t(\d+)$/gm)) metrics.set(name, Number(value))
      const counted = metrics.get("memory_counted_bytes") ?? 0
      countedMib = Math.max(countedMib, Math.ceil(counted / mebibyte))
      if (counted > (metrics.get("memory_budget_bytes") ?? 0)) wrong.add(`server ${id} has counted more than its budget`)
    }
    return answers.every((answer) => answer.startsWith("zk_"))
  }

  const playStage = async (stage: Stage): Promise<void> => {
    const codes = new Set<number>()
    const ends = stage.flatMap(({ clients, use }) =>
      servers.map(({ port }) => startClients(port, clients, (session) => use(session, (code) => void codes.add(code)))),
    )
    const isReached = ({ sign }: Load): boolean =>
      typeof sign === "string"
        ? servers.some(({ metrics }) => metrics.has(`${sign}_connection_closed_count`))
        : sign === undefined || codes.has(sign)
    const waitFor = async (isOver: () => boolean, ms: number): Promise<void> => {
      for (const endMs = performance.now() + ms; !isOver() && performance.now() < endMs; await pause(250)) await readMetrics()
    }
    await waitFor(() => stage.every(isReached), stageMsMax)
    await waitFor(() => false, 1000 * seconds)
    for (const end of ends) end()
    await waitFor(() => false, 2000)
    if (!(await readMetrics())) wrong.add("a server does not serve after the load")
    if (!stage.every(isReached)) wrong.add("the load has not reached its limit")
  }

  try {
    const client = await connect(running.connectString)
    await client.create(largePath, largeValue)
    await client.close()
    await readMetrics()
    const looked = servers.map(({ metrics }) => metrics.get("looking_count"))
    for (const stage of stages) await playStage(stage)
    const peakMib = servers.map(({ id, pid, metrics }, at) => {
      if (metrics.get("looking_count") !== looked[at]) wrong.add(`server ${id} has looked for a leader`)
      const peak = existsSync(`/proc/${pid}`) ? peakMibOf(pid) : 0
      if (peak === 0) wrong.add(`server ${id} has ended`)
      if (peak > containerMib) wrong.add(`server ${id} has exceeded its memory`)
      return peak
    })
    return { peakMib, countedMib, wrong: [...wrong] }
  } finally {
    await running.stop()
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
fails if a server needs more memory, ends, or looks for a leader, or if a single load does not reach its limit.`,
  options: {
    row: someOf("loads", Object.keys(rows), "all"),
    seconds: integer("time for which a load continues at its limit", 1, 20),
    json: jsonFlag,
  },
  notes: `Needs Linux with user namespaces, and 13,000 open files.
Exit codes: 0 no violation; 1 a violation; 2 invalid usage.`,
}

export const memory = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ row: names = Object.keys(rows), seconds, json }) => {
    if (process.constrainedMemory() !== containerMib * mebibyte) return repeatWithLimit()
    let code = 0
    for (const row of names) {
      const report = await playRow(rows[row] ?? [], seconds)
      const figures = `${row.padEnd(13)} peaks of ${report.peakMib.join(", ")} MiB; counted up to ${report.countedMib} MiB`
      const text = [figures, ...report.wrong.map((what) => `WRONG: ${what}`)].join("\n")
      process.stdout.write(`${json ? JSON.stringify({ row, ...report }) : text}\n`)
      if (report.wrong.length > 0) code = 1
    }
    return code
  })
