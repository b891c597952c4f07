/** `npm run campaign -- replacement`: replaces the servers of a running ensemble of Apache ZooKeeper by zoocheck, and back. */
import { conclusionOf } from "../../../engine/judgement.ts"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { zxidText } from "../../../../src/audit/live/clients/history.ts"
import { statusOf } from "../../../../src/audit/live/clients/status.ts"
import { connect } from "../../../../src/client/index.ts"
import type { Installation } from "../../../../src/testing/programs.ts"
import { apacheReleases, findApache, findLaterApache } from "../tools/installation.ts"
import { linesOf, missingKerberos, securedEnsemble, startKdc } from "../tools/kdc.ts"
import { flag, integer, jsonFlag, oneOf, runCommand, UsageError } from "../../../engine/options.ts"
import type { OtherProgram } from "../../../rounds/ensemble.ts"
import { requestChange } from "../../../rounds/members.ts"
import { apacheProgram, openEnsemble } from "../real/ensemble.ts"
import { exitOnSignals } from "../signals.ts"
import { ephemeralOf, folderOf, startLoad } from "./load.ts"

type Kind = "Apache" | "zoocheck"

/** `restarts` starts the new program with the files of the old one. `reconfiguration` adds a server and removes the old one. */
export const ways = ["restarts", "reconfiguration"] as const
type Way = (typeof ways)[number]

type Replacement = {
  readonly way: Way
  readonly from: Kind
  readonly to: Kind
  /** The longest time without an acknowledged write in each round, in milliseconds. */
  readonly pausesMs: readonly number[]
}

/** The replacements in order. The first one is the comparison for the others. */
const order: readonly (readonly [from: Kind, to: Kind])[] = [
  ["Apache", "Apache"],
  ["Apache", "zoocheck"],
  ["zoocheck", "Apache"],
]

const ensembleSize = 3

/** The usual settings, from ZooKeeper's defaults and its sample configuration, instead of those of the other campaigns. */
const settings = { tickTime: 2000, snapCount: 100_000, preAllocSize: 65_536, standaloneEnabled: false }

/** Servers of ZooKeeper 3.4 that have never written a snapshot have none. */
const settingsFor34 = { ...settings, "snapshot.trust.empty": true }

/**
 * The pause before a follower tries to connect to its leader again. It tries five times. With the default of 100 ms, it can give up before a
 * leader on a busy machine accepts connections. That leader then waits for followers until initLimit is over.
 */
const retryPause = "zookeeper.leaderConnectDelayDuringRetryMs=1000"

/** The time limit of `untilSame`, which only ends a failed run. */
const sameMaxMs = 300_000

/** The life of the clients' tickets. It is short, so that they need new ones during a run. */
const ticketLifetime = "10 seconds"

/** Starts a KDC, and returns the settings with which clients and servers must log in. */
const openKerberos = async () => {
  const kdc = await startKdc()
  process.once("exit", kdc.stop)
  const [principal, serverPrincipal] = ["load", "zookeeper/localhost"]
  const sasl = {
    mechanism: "GSSAPI",
    principal,
    keytab: kdc.add(principal, "-maxlife", ticketLifetime),
    serverPrincipal,
    config: kdc.config,
  } as const
  return { ...securedEnsemble(kdc), sasl, stop: kdc.stop }
}

type Kerberos = Awaited<ReturnType<typeof openKerberos>>

type Servers = Awaited<ReturnType<typeof openServers>>

/** Prepares servers with the ids 1 to `count`, whose files both programs can use. */
const openServers = async (count: number, apache: Installation, isVersion34: boolean, kerberos: Kerberos | undefined) => {
  const others = new Map<number, OtherProgram>()
  const options = {
    participants: count,
    observers: 0,
    clientGroups: 0,
    skipsFlushes: false,
    reconfigures: !isVersion34 && kerberos === undefined,
    others,
  }
  const all = { ...(isVersion34 ? settingsFor34 : settings), ...kerberos?.settings }
  const ensemble = await openEnsemble(options, { settings: all, recordsFlushes: false, isDirect: true })
  const running = new Set<number>()
  const processOf = (id: number) => ensemble.members[id - 1]?.process
  const zxidsOf = (ids: readonly number[]): Promise<readonly number[]> =>
    Promise.all(ids.map(async (id) => (await statusOf(ensemble.members[id - 1]?.clientPort ?? 0))?.zxid ?? 0))
  return {
    ...ensemble,
    login: kerberos === undefined ? {} : { sasl: kerberos.sasl },
    /** The text of all servers' zoo.cfg. */
    configurations: (): string => ensemble.members.map(({ folder }) => readFileSync(join(folder, "../../zoo.cfg"), "utf8")).join(""),
    running: (): readonly number[] => [...running],
    /**
     * Waits until all running servers serve clients, and have every transaction that one of them had by then. Returns the id of the leader. A
     * follower of Apache ZooKeeper already serves clients while it logs and applies thousands of transactions.
     */
    untilSame: async (): Promise<number> => {
      const ids = [...running]
      const leader = await ensemble.untilServing(ids)
      const newest = Math.max(...(await zxidsOf(ids)))
      for (const deadline = Date.now() + sameMaxMs; ; await sleep(100)) {
        const zxids = await zxidsOf(ids)
        if (zxids.every((zxid) => zxid >= newest)) return leader
        if (Date.now() < deadline) continue
        throw new Error(`servers ${ids.join(", ")} are at ${zxids.map(zxidText).join(", ")}, and not at ${zxidText(newest)}`)
      }
    },
    addressOf: (id: number): string => `127.0.0.1:${ensemble.members[id - 1]?.clientPort}`,
    start: (id: number, kind: Kind): void => {
      if (kind === "Apache") others.set(id, apacheProgram(apache, retryPause, ...linesOf(kerberos?.properties ?? {})))
      else others.delete(id)
      running.add(id)
      processOf(id)?.start()
    },
    stop: async (id: number): Promise<void> => {
      running.delete(id)
      await processOf(id)?.stop()
    },
  }
}

/** The running servers, with the leader last, so that the leader changes only once. Each change of the leader interrupts writes. */
const followersFirst = async (servers: Servers): Promise<readonly number[]> => {
  const leader = await servers.untilSame()
  return [...servers.running().filter((id) => id !== leader), leader]
}

/** Stops the next server as soon as all serve clients, as tools for rolling restarts do. So the leader stops while its followers are behind. */
const restartAll = async (servers: Servers, to: Kind): Promise<void> => {
  for (const id of await followersFirst(servers)) {
    await servers.stop(id)
    servers.start(id, to)
    await servers.untilServing(servers.running())
  }
  await servers.untilSame()
}

/** The time limit for a change of the members. If the leader has left, an election comes first, which can take long on a busy machine. */
const reconfigureMaxMs = 120_000

/** Adds or removes a member. If the leader is removed, the connection can end before the answer arrives. The request is then repeated. */
const reconfigure = async (servers: Servers, change: Parameters<typeof requestChange>[1]): Promise<void> => {
  const result = await requestChange(servers, change, true, reconfigureMaxMs)
  if (result !== "done") throw new Error(`the members cannot be changed: ${result}`)
}

/** Replaces each member by a new server, which has the next id. */
const exchangeAll = async (servers: Servers, to: Kind): Promise<void> => {
  for (const old of await followersFirst(servers)) {
    const next = Math.max(...servers.running()) + 1
    servers.configure(next, [...servers.running(), next])
    servers.start(next, to)
    await servers.untilSame()
    await reconfigure(servers, { add: servers.lineOf(next, "participant") })
    await reconfigure(servers, { remove: String(old) })
    await servers.stop(old)
    await servers.untilSame()
  }
}

/** The number of differences that a server has at the end. */
type End = { readonly way: Way; readonly server: number; readonly missing: number }

/** Lists the nodes that are missing on a server although their creation was acknowledged, and the ephemeral nodes whose session has ended. */
const missingOn = async (servers: Servers, id: number, counts: readonly number[]): Promise<readonly string[]> => {
  const client = await connect(servers.addressOf(id), { ...servers.login, connectTimeoutMs: 120_000 })
  await client.sync("/load")
  const missing: string[] = []
  for (const [writer, count] of counts.entries()) {
    const found = new Set((await client.getChildren(folderOf(writer))).children)
    for (let node = 0; node < count; node += 1)
      if (!found.has(String(node))) missing.push(`server ${id} has no ${folderOf(writer)}/${node}`)
  }
  const left = new Set((await client.getChildren("/")).children)
  for (const writer of counts.keys())
    if (left.has(ephemeralOf(writer).slice(1))) missing.push(`server ${id} still has ${ephemeralOf(writer)}, whose session has ended`)
  await client.close()
  return missing
}

type ReplacementOptions = {
  readonly apache: Installation
  /** True for ZooKeeper 3.4, which can only be replaced by restarts. */
  readonly isVersion34?: boolean
  /** The KDC with which clients and servers log in. Only restarts are possible then. */
  readonly kerberos?: Kerberos | undefined
  readonly ways: readonly Way[]
  readonly rounds: number
  readonly say: (line: string) => void
}

/** Replaces all servers in each way and direction, `rounds` times. */
export const replaceServers = async ({ apache, isVersion34 = false, kerberos, ways: wanted, rounds, say }: ReplacementOptions) => {
  const replacements: Replacement[] = []
  const missing: string[] = []
  const ends: End[] = []
  let acknowledged = 0
  for (const way of wanted) {
    const exchanges = way === "restarts" ? 0 : rounds * order.length * ensembleSize
    const servers = await openServers(ensembleSize + exchanges, apache, isVersion34, kerberos)
    let keeps = true
    try {
      const first = Array.from({ length: ensembleSize }, (_, index) => index + 1)
      for (const id of first) servers.configure(id, first)
      const configurations = servers.configurations()
      for (const id of first) servers.start(id, "Apache")
      await servers.untilServing(first)
      const load = await startLoad(servers.members.map(({ id }) => servers.addressOf(id)).join(","), servers.login)
      const pauses = order.map((): number[] => [])
      for (let round = 0; round < rounds; round += 1)
        for (const [index, [from, to]] of order.entries()) {
          load.longestPause()
          await (way === "restarts" ? restartAll : exchangeAll)(servers, to)
          const pauseMs = load.longestPause()
          pauses[index]?.push(pauseMs)
          say(`${way}: ${from} to ${to}, longest pause ${Math.round(pauseMs)} ms`)
        }
      const counts = await load.stop()
      acknowledged += counts.reduce((sum, count) => sum + count, 0)
      for (const server of servers.running()) {
        const found = await missingOn(servers, server, counts)
        ends.push({ way, server, missing: found.length })
        missing.push(...found)
      }
      if (kerberos !== undefined && servers.configurations() !== configurations) throw new Error("a server has changed its zoo.cfg")
      keeps = missing.length > 0
      for (const [index, [from, to]] of order.entries()) replacements.push({ way, from, to, pausesMs: pauses[index] ?? [] })
    } finally {
      await servers.close(keeps)
      if (keeps) say(`the logs and the files of all servers are in ${servers.folder}`)
    }
  }
  return { replacements, acknowledged, ends, missing }
}

const command = {
  usage: "npm run campaign -- replacement [options]",
  about: `Replaces the three servers of a running ensemble one by one while clients write: Apache ZooKeeper by zoocheck, zoocheck by Apache ZooKeeper,
and, for comparison, Apache ZooKeeper by Apache ZooKeeper. At the end, every acknowledged write must be on every server. The command prints
the longest pause of each replacement: the longest time without an acknowledged write.

  restarts          the new server starts with the files of the old one; the next one stops as soon as all serve clients
  reconfiguration   a new server joins, and the old one leaves; each step waits until all servers have the same transactions`,
  options: {
    way: oneOf("the way of each replacement (default: both ways in turn)", ways),
    release: oneOf(
      "the release of Apache ZooKeeper, which `npm run setup:apache` installs; 3.4 can only be replaced by restarts (default: Debian's 3.8.0)",
      [...apacheReleases.keys()],
    ),
    kerberos: flag("clients and servers must log in with Kerberos, at a temporary KDC of MIT Kerberos; only with restarts"),
    rounds: integer("runs everything N times, and prints the median of the longest pauses", 1, 1, 100),
    json: jsonFlag,
  },
  notes:
    "Exit codes: 0 no acknowledged write is missing; 1 some are missing, or a server failed; 2 no write was acknowledged, invalid usage, or Apache ZooKeeper is missing.",
}

const medianOf = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0

const lineOf = ({ way, from, to, pausesMs }: Replacement, all: readonly Replacement[]): string => {
  const median = medianOf(pausesMs)
  const peer = medianOf(all.find((one) => one.way === way && one.from === one.to)?.pausesMs ?? [])
  const ratio = from === to ? "" : `, ${(median / peer).toFixed(2)} times that of Apache to Apache`
  return `${way.padEnd(16)} ${`${from} to ${to}`.padEnd(20)} longest pause ${(median / 1000).toFixed(2)} s${ratio}`
}

const endOf = (way: Way, ends: readonly End[]): string => {
  const counts = ends.filter((end) => end.way === way).map(({ server, missing }) => `${missing} on server ${server}`)
  return `${way.padEnd(16)} missing at the end: ${counts.join(", ")}`
}

const textOf = ({ replacements, acknowledged, ends, missing }: Awaited<ReturnType<typeof replaceServers>>): string =>
  [
    ...replacements.map((one) => lineOf(one, replacements)),
    ...[...new Set(ends.map(({ way }) => way))].map((way) => endOf(way, ends)),
    `${acknowledged.toLocaleString("en-US")} writes acknowledged, ${missing.length === 0 ? "all of them on every server" : `${missing.length} missing`}`,
    ...missing.slice(0, 20),
  ].join("\n")

export const replacement = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ way, release, kerberos: hasKerberos, rounds, json }) => {
    const isVersion34 = release?.startsWith("3.4.") === true
    const apache = release === undefined ? findApache() : findLaterApache(release)
    if (typeof apache === "string") throw new UsageError(apache)
    if (hasKerberos && (way === "reconfiguration" || isVersion34))
      throw new UsageError("--kerberos needs restarts, and release 3.5 or later")
    const missing = hasKerberos ? missingKerberos() : undefined
    if (missing !== undefined) throw new UsageError(missing)
    exitOnSignals()
    const kerberos = hasKerberos ? await openKerberos() : undefined
    const report = await replaceServers({
      ways: isVersion34 || hasKerberos ? ["restarts"] : way === undefined ? ways : [way],
      rounds,
      apache,
      isVersion34,
      kerberos,
      say: (line) => void process.stderr.write(`${line}\n`),
    }).finally(kerberos?.stop)
    const conclusion = conclusionOf(report.missing.length, report.acknowledged === 0 ? ["no write was acknowledged"] : [])
    process.stdout.write(`${json ? JSON.stringify({ ...conclusion.json, ...report }) : [textOf(report), ...conclusion.lines].join("\n")}\n`)
    return conclusion.exitCode
  })
