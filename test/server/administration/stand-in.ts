/** Simulated servers in the state of those in test/golden/operations-samples, so that their answers can be compared. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll } from "vitest"
import { zero } from "../../../src/base/zxid.ts"
import { times } from "../../../src/protocol/zookeeper/election/election.ts"
import { runCommand } from "../../../src/server/administration/commands.ts"
import type { ServerStatus } from "../../../src/server/administration/server-status.ts"
import { fourLetterWord } from "../../../src/server/administration/four-letter-words.ts"
import { serverStats } from "../../../src/server/administration/server-stats.ts"
import { newCounters } from "../../../src/server/client-port/connections.ts"
import type { ServerConfig, StandaloneConfig } from "../../../src/server/config/load.ts"
import { withClientAddress } from "../../../src/server/config/load.ts"
import { configurationText } from "../../../src/server/config/membership.ts"
import { parseZooCfg } from "../../../src/server/config/zoo-cfg.ts"
import { fileWaits } from "../../../src/server/disk/file-waits.ts"
import type { Connection } from "../../../src/server/quorum-port/connection.ts"
import { server as protocolServer } from "../../../src/protocol/server/server.ts"
import type { State } from "../../../src/protocol/server/state.ts"
import { usualServerSizes } from "../../../src/server/system/sizes.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import type { Mode } from "../../../src/service/role.ts"
import { type ConnectionStats, noCounters, noLatency } from "../../../src/service/statistics/counters.ts"
import type { ServiceStatus } from "../../../src/service/status.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { roleSettings } from "../../protocol/server/role-settings.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { poolWith } from "../../store/pools.ts"

const { start } = protocolServer

/** The session in the samples that owns `/e`. */
export const owner = 0x100002d4ff60000n

/** Creates a folder that is removed after the tests of the file. */
export const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "administration-"))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** The tree in the samples: a persistent and an ephemeral node. */
const sampleTree = (epoch: number): Tree => {
  const tree = emptyTree()
  const created = { data: Uint8Array.of(1), acl: openAcl, _tag: "create" } as const
  const txns: readonly Txn[] = [
    { _tag: "createSession", timeOut: 30_000 },
    { ...created, path: "/q", ephemeral: false, parentCVersion: 1 },
    { ...created, path: "/e", ephemeral: true, parentCVersion: 2 },
  ]
  for (const [index, txn] of txns.entries()) {
    const header = { clientId: owner, cxid: index, zxid: { epoch, counter: index + 1 }, time: 1n }
    applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
  }
  return tree
}

/** A connection without a session, like that of a four-letter word. */
export const connection = (given: Partial<ConnectionStats>): ConnectionStats => ({
  address: "127.0.0.1",
  port: 50_000,
  establishedAtMs: 0,
  session: 0n,
  timeoutMs: 0,
  received: 1,
  sent: 0,
  outstanding: 0,
  lastOperation: "NA",
  lastCxid: -1,
  lastZxidHigh: -1,
  lastZxidLow: -1,
  lastResponseAtMs: 0,
  latency: noLatency(),
  ...given,
})

const members = [
  "initLimit=10",
  "syncLimit=5",
  "server.1=127.0.0.1:42611:42621",
  "server.2=127.0.0.1:42612:42622",
  "server.3=127.0.0.1:42613:42623",
  "server.4=127.0.0.1:42614:42624:observer",
]

/** The configuration of server `id` of the ensemble, or of a standalone server for 0, with additional lines. */
export const configOf = (id: number, dataDir: string, lines: readonly string[] = []): ServerConfig | StandaloneConfig => {
  const usual = [
    "tickTime=2000",
    `dataDir=${dataDir}`,
    `clientPort=${41_610 + id}`,
    ...(lines.some((line) => line.startsWith("clientPortAddress=")) ? [] : ["clientPortAddress=127.0.0.1"]),
    "4lw.commands.whitelist=*",
  ]
  const text = [...usual, ...(id === 0 ? [] : members), ...lines].join("\n")
  const { config: settings, problems } = parseZooCfg("zoo.cfg", text)
  if (settings === undefined) throw new Error(problems.map(({ key, wrong }) => `${key}: ${wrong}`).join("\n"))
  const own = settings.servers.find((server) => server.id === id)
  const served = { file: "zoo.cfg", warnings: [], settings: { ...settings, service: withClientAddress(settings, own) } }
  return own === undefined ? { ...served, own: null } : { ...served, own }
}

/** The state of a member of the samples' ensemble in an established epoch. */
const stateOf = ({ settings, own }: ServerConfig, mode: Mode | undefined, epoch: number): State => {
  const { ensemble } = settings
  const configuration = configurationText(settings)
  const common = { ensemble, self: own.id, configuration }
  const { state } = start(
    {
      election: { ...common, ...times },
      zab: { ...common, windowSize: 500, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff },
      role: roleSettings,
    },
    { acceptedEpoch: 0, currentEpoch: 0, lastZxid: zero, base: zero, window: [] },
  )
  if (mode === undefined || mode === "read-only") return state
  const isLeader = mode === "leader"
  const told = { epoch: 1, counter: 3 }
  return {
    ...state,
    election: { ...state.election, state: isLeader ? "LEADING" : mode === "observer" ? "OBSERVING" : "FOLLOWING" },
    zab: {
      ...state.zab,
      role: isLeader ? "LEADING" : "FOLLOWING",
      phase: "BROADCAST",
      leader: isLeader ? 0 : 3,
      epoch,
      learners: isLeader
        ? ensemble.members.map(({ id }) => (id === own.id ? undefined : { progress: "SERVING", told }))
        : state.zab.learners,
    },
  }
}

/** The connection between the observer and the leader in the samples. */
const observer = {
  remote: () => "127.0.0.1:48454",
  queued: () => 0,
  traffic: () => ({ establishedAtMs: 1_795_383_878_037, packetsReceived: 1, packetsSent: 5, requests: 0 }),
} as Partial<Connection> as Connection

export type StandIn = Omit<ServerStatus, "service"> & { readonly service: ServiceStatus; readonly asked: string[] }

export type Given = {
  readonly mode?: Mode | undefined
  /** 0 for a standalone server. */
  readonly id?: number
  /** The established epoch. The transactions are of epoch 1. */
  readonly epoch?: number
  readonly connections?: readonly ConnectionStats[]
  readonly service?: Partial<ServiceStatus>
  readonly lines?: readonly string[]
  readonly elapsedMs?: number
}

/** The time at which the samples of the ensemble were recorded. */
const wallMs = Date.UTC(2026, 10, 22, 21, 44, 38)

/** Creates a simulated server. `asked` lists the requests to reset counters. */
export const standIn = (given: Given): StandIn => {
  const { id = 0, connections = [], service = {}, lines = [], elapsedMs = 2_970_000 } = given
  const mode = "mode" in given ? given.mode : "standalone"
  const dataDir = newFolder()
  const sizes = { data: 66_189, log: 66_189, newestSnapshot: { zxid: zero, writtenAtMs: wallMs } }
  const config = configOf(id, dataDir, lines)
  const tree = sampleTree(id === 0 ? 0 : 1)
  const state = config.own === null ? undefined : stateOf(config, mode, given.epoch ?? 1)
  const asked: string[] = []
  return {
    system: nodeSystem,
    config,
    configurationText: null,
    clientPort: newCounters,
    pool: poolWith(),
    replica: () => ({ tree, differing: { count: 0, first: undefined } }),
    ensemble:
      state === undefined
        ? null
        : {
            state: () => state,
            connections: { with: (peer) => (peer === 4 ? observer : undefined) },
            earlyCommits: () => ({ timing: undefined, delayedReads: 0, timeouts: 0 }),
            okToStop: () => Promise.resolve({ verdict: "not yet", reason: "wait for server 2" }),
          },
    stats: serverStats({ wallMs: () => wallMs, elapsedMs: () => elapsedMs }, usualServerSizes),
    disk: { ...fileWaits(), measure: () => undefined, sizes: () => sizes, freeBytes: (folder) => (folder === "data" ? 5e9 : 7e9) },
    load: () => Promise.resolve({ ms: 2000, sessions: [], paths: [{ path: "/q", requests: 1, bytes: 90, ms: 0 }] }),
    asked,
    service: {
      mode: () => mode,
      counters: noCounters(),
      connections: () => connections,
      outstanding: () => 0,
      sessionBuckets: () => (mode === "leader" || mode === "standalone" ? [{ expiresAtMs: 3_002_000, sessions: [owner] }] : []),
      localSessionBuckets: () => [],
      sessions: () => tree.sessions,
      localSessions: () => 0,
      pendingSyncs: () => 0,
      watches: () => ({ connections: 0, paths: 0, watches: 0, childWatches: 0 }),
      watchesBySession: () => new Map(),
      watchesByPath: () => new Map(),
      resetCounters: () => void asked.push("counters"),
      resetConnections: () => void asked.push("connections"),
      ...service,
    },
  }
}

const whole = (text: string | Iterable<string>): string => (typeof text === "string" ? text : Array.from(text).join(""))

/** The complete answer to a four-letter word. */
export const wordText = (word: string, status: ServerStatus, rest?: Uint8Array): string | undefined => {
  const answer = fourLetterWord(word, status, rest)
  return answer === undefined ? undefined : whole(answer as string | Iterable<string>)
}

/** The complete answer of the AdminServer to a command, which can have parameters after `?`. */
export const commandText = (command: string, status: ServerStatus): string => {
  const url = new URL(command, "http://server/")
  return whole(runCommand(url.pathname.slice(1), url.searchParams, status, false, () => true))
}
