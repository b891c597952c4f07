/** `npm run campaign -- memory`: three servers in small containers, with loads that fit and loads that exceed the limits. */
import { combinedVerdict, exitCodes, type Verdict } from "../../../../src/base/verdict.ts"
import { conclusionOf } from "../../../engine/judgement.ts"
import { spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { requestFrame } from "../../../../src/testing/frames.ts"
import { loopback } from "../../../../src/testing/ports.ts"
import { ownProgram } from "../../../../src/testing/programs.ts"
import { tryToOpenSession } from "../tools/connection.ts"
import { connect } from "../../../../src/client/index.ts"
import { errorCode } from "../../../../src/request/error-code.ts"
import { missingKerberos } from "../tools/kdc.ts"
import { integer, jsonFlag, runCommand, someOf, UsageError } from "../../../engine/options.ts"
import { findingLine } from "../../../engine/report/log-line.ts"
import { containedNode, mebibyte } from "./container.ts"
import { healthyClient } from "./healthy-client.ts"
import { isTurnedAway, largePath, largeValue, type Load, type LoadName, loads } from "./loads.ts"
import { ordinaryLoads, type OrdinaryName, ordinaryNames } from "./ordinary-loads.ts"
import { type Server, type Setup, startServers } from "./servers.ts"
import { pem, runTrial } from "./trial.ts"

const containerMib = 384

/** The longest wait for the limits of a stage, and for the servers after it. */
const waitMsMax = 90_000

/** The amounts of ordinary loads that the servers must serve together. */
const fitting: Readonly<Record<OrdinaryName, number>> = {
  tree: 60_000,
  values: 30_000,
  queue: 48_000,
  idle: 3 * 2500,
  "idle-tls": 3 * 1000,
  "readers-link": 200,
  "readers-tls": 3 * 200,
  batches: 3 * 500,
  "batches-tls": 3 * 300,
  uploads: 3 * 30,
  registry: 240,
  returning: 2400,
}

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

const smallWrite = requestFrame(1, { _tag: "setData", path: "/", data: null, version: -1 })

/** True if a new client of the server can write. */
const takesWrite = async (server: Server): Promise<boolean> => {
  const session = await tryToOpenSession(server.ports.client).catch(() => undefined)
  if (session === undefined) return false
  session.send(smallWrite)
  return new Promise<boolean>((resolve) => {
    session.onAnswer = (_xid, code) => resolve(code === errorCode.ok)
    session.onEnd = () => resolve(false)
  }).finally(session.close)
}

/** Starts a client that writes a little beside the loads. Returns the function that ends it. */
const startBystander = (server: Server, onLoss: (reason: string) => void): Promise<() => void> =>
  new Promise((resolve) => {
    const client = healthyClient({
      onLoss: (reason) => {
        onLoss(reason)
        resolve(() => undefined)
      },
    })
    const run = async (): Promise<never> => {
      await client.connect(server.ports.client)
      for (resolve(client.disconnect); ; await pause(250)) await client.call(smallWrite)
    }
    void run()
  })

const playStages = async (servers: readonly Server[], stages: readonly Stage[], seconds: number) => {
  const wrong = new Set<string>()
  const gaps: string[] = []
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
  const watching = steady.map(async ({ metric, readMetrics }) => {
    for (; !over.signal.aborted; await pause(250)) {
      const askedAtMs = performance.now()
      await readMetrics()
      mntrMs = Math.max(mntrMs, Math.ceil(performance.now() - askedAtMs))
      countedMib = Math.max(countedMib, Math.ceil(metric("memory_counted_bytes") / mebibyte))
    }
  })

  // A server without a leader may close its clients.
  const keeping = all.some(({ endsLead }) => endsLead) ? [] : steady
  const ends = await Promise.all(
    keeping.map((server) => startBystander(server, (reason) => wrong.add(`server ${server.id}, beside the loads: ${reason}`))),
  )
  const drive = async (name: LoadName): Promise<void> => {
    const load: Load = loads[name]
    const notes = new Map<number | string, number>()
    const noteAt = (server: Server) => (seen: number | string) => {
      notes.set(seen, (notes.get(seen) ?? 0) + 1)
      if (seen === "closed" && load.isHealthy === true && keeping.includes(server))
        wrong.add(`server ${server.id} has closed a client of ${name} that kept sending and reading`)
    }
    for (const server of targetsOf(load)) ends.push(load.start(server, noteAt(server)))
    const isFull = reached.map((earlier): Load => loads[earlier]).some(({ fillsMemory }) => fillsMemory)
    const isReached = (server: Server): boolean => load.isReached(server, notes) || (isFull && isTurnedAway(server, notes))
    if (await waitFor(() => servers.some(isReached))) reached.push(name)
    else gaps.push(`the load ${name} has not reached its limit`)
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
  return { peakMib: servers.map(({ peakMib }) => peakMib()), countedMib, mntrMs, reached, wrong: [...wrong], gaps }
}

/** Plays one row with a new ensemble. */
const playRow = async (stages: readonly Stage[], setup: Setup, seconds: number) => {
  const dataDir = mkdtempSync(join(tmpdir(), "zoocheck-memory-"))
  const { servers, stop } = await startServers(dataDir, setup)
  const measuring = setInterval(() => servers.map(({ peakMib }) => peakMib()), 100)
  try {
    const client = await connect(servers.map((server) => `${loopback}:${server.ports.client}`).join(","))
    await client.create(largePath, largeValue)
    await client.close()
    return await playStages(servers, stages, seconds)
  } finally {
    clearInterval(measuring)
    await stop()
    rmSync(dataDir, { recursive: true })
  }
}

/** The text of a row's line, and its fields for `--json`. */
type Report = {
  readonly text: string
  readonly wrong?: readonly string[]
  readonly gaps?: readonly string[]
  readonly [field: string]: unknown
}

const skippedFor = (reason: string): Report => ({ text: "skipped", skipped: reason, gaps: [reason] })

const reportExcess = async (row: string, seconds: number): Promise<Report> => {
  const setup = setups[row] ?? {}
  const missing = setup.hasKerberos === true ? missingKerberos() : undefined
  if (missing !== undefined) return skippedFor(missing)
  const report = await playRow(rows[row] ?? [], setup, seconds)
  const text = `peaks of ${report.peakMib.join(", ")} MiB; counted up to ${report.countedMib} MiB; mntr within ${report.mntrMs} ms; limits reached: ${report.reached.length}`
  return { ...report, text }
}

const reportOrdinary = async (load: OrdinaryName): Promise<Report> => {
  const { unit, mbit, hasTls } = ordinaryLoads[load]
  if (hasTls === true && !existsSync(pem)) return skippedFor("only a clone of the repository has the certificate")
  const amount = fitting[load]
  try {
    // Three servers would share the slow link with their clients.
    const size = mbit === undefined ? 3 : 1
    const { failure, ...served } = await runTrial({ load, program: ownProgram, size, memoryMib: containerMib, amounts: [amount] })
    const { peakMib } = failure ?? served
    return { text: `peak of ${peakMib} MiB; ${amount} ${unit}`, peakMib: [peakMib], amount, wrong: failure ? [failure.reason] : [] }
  } catch (error) {
    if (error instanceof UsageError) return skippedFor(error.message)
    throw error
  }
}

const rowNames = [...ordinaryNames, ...Object.keys(rows)]

const command = {
  usage: "npm run campaign -- memory [options]",
  about: `Tells three servers that their containers have ${containerMib} MiB. They must serve ordinary loads without an error. Then clients
exceed the limits, one by one and together. The campaign fails if a server closes a client that keeps sending and reading, needs more
memory, ends, or looks for a leader.`,
  options: {
    row: someOf("loads", rowNames, "all"),
    seconds: integer("time for which a load continues at its limit", 1, 5),
    json: jsonFlag,
  },
  notes: `Needs Linux with user namespaces, and 13,000 open files. The ordinary loads need iproute2, and the rows with tickets a KDC of MIT Kerberos.
Exit codes: 0 no violation; 1 a violation; 2 a row is skipped, a load does not reach its limit, or invalid usage.`,
}

export const memory = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ row: names = rowNames, seconds, json }) => {
    if (process.constrainedMemory() !== containerMib * mebibyte)
      return spawnSync("unshare", [...containedNode(containerMib), ...process.argv.slice(1)], { stdio: "inherit" }).status ?? 2
    const verdicts: Verdict[] = []
    for (const row of names) {
      const ordinary = ordinaryNames.find((name) => name === row)
      const { text, ...report } = await (ordinary ? reportOrdinary(ordinary) : reportExcess(row, seconds))
      const { wrong = [], gaps = [] } = report
      const conclusion = conclusionOf(wrong.length, gaps)
      const lines = [`${row.padEnd(15)} ${text}`, ...wrong.map((what) => findingLine(`WRONG: ${what}`)), ...conclusion.lines]
      process.stdout.write(`${json ? JSON.stringify({ row, ...report, ...conclusion.json }) : lines.join("\n")}\n`)
      verdicts.push(conclusion.verdict)
    }
    return exitCodes[combinedVerdict(verdicts)]
  })
