/** Runs the servers of an ensemble in this process, on the loopback interface. They are stopped after each test. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { afterEach, expect } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import type { ServerId } from "../../src/base/ensemble.ts"
import type { Zxid } from "../../src/base/zxid.ts"
import type { RepairTask, State } from "../../src/protocol/server/state.ts"
import type { DiskTask } from "../../src/protocol/zookeeper/zab/disk-task.ts"
import type { ServerConfig } from "../../src/server/config/load.ts"
import { parseZooCfg } from "../../src/server/config/zoo-cfg.ts"
import { openDatabase } from "../../src/server/disk/database.ts"
import { foldersOf } from "../../src/server/disk/folders.ts"
import type { ServerError } from "../../src/server/parts/server-error.ts"
import { open, type Server } from "../../src/server/server.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import { journal } from "./election-port/journal.ts"

const cleanUps: (() => Promise<void> | void)[] = []

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp()
})

/** Creates a folder that is removed after the test. */
export const folder = (): string => {
  const path = mkdtempSync(join(tmpdir(), "zoocheck-server-"))
  cleanUps.push(() => rmSync(path, { recursive: true, force: true }))
  return path
}

/** The existing data of a server: its epochs, and the transactions in its log. */
export type Past = {
  readonly currentEpoch: number
  readonly acceptedEpoch: number
  readonly zxids: readonly Zxid[]
  /** Returns the bytes of a transaction; by default `txnOf`. */
  readonly payloadOf?: (zxid: Zxid) => Uint8Array
}

/** The bytes of a transaction that creates a znode named after its zxid. */
export const txnOf = (zxid: Zxid): Uint8Array =>
  encodeTxn({
    header: { clientId: 0n, cxid: 0, zxid, time: 0n },
    txn: {
      _tag: "create",
      path: `/${zxid.epoch}-${zxid.counter}`,
      data: new Uint8Array(),
      acl: openAcl,
      ephemeral: false,
      parentCVersion: -1,
    },
    digest: null,
    rest: new Uint8Array(),
  })

/** Writes existing data into the folders of a server. */
export const writePast = async (dataDir: string, { currentEpoch, acceptedEpoch, zxids, payloadOf = txnOf }: Past): Promise<void> => {
  const tasks: readonly (DiskTask | RepairTask)[] = [
    { _tag: "ClearLoss" },
    { _tag: "WriteAcceptedEpoch", epoch: acceptedEpoch },
    ...zxids.map((zxid): DiskTask => ({ _tag: "Append", txn: { zxid, payload: payloadOf(zxid) } })),
    { _tag: "WriteCurrentEpoch", epoch: currentEpoch },
  ]
  await new Promise<void>((resolve, reject) => {
    const opened = openDatabase({
      system: nodeSystem,
      folders: foldersOf(dataDir, dataDir),
      windowSize: 1,
      logSettings: { preallocBytes: 0, marks: true },
      failed: reject,
      done: (done) => {
        if (done._tag === "CurrentEpochWritten") void opened.then((database) => setImmediate(() => void database.close().then(resolve)))
      },
    })
    void opened.then((database) => tasks.forEach(database.submit), reject)
  })
}

export type EnsembleSettings = {
  readonly participants: readonly ServerId[]
  readonly observers?: readonly ServerId[]
  /** The existing data. Servers that are not listed have empty disks. */
  readonly pasts?: ReadonlyMap<ServerId, Past>
  /** Additional lines of the configuration. */
  readonly lines?: readonly string[]
  /** Gives each server a client port. */
  readonly hasClientPorts?: boolean
  /** The highest counter of a zxid, after which a leader needs a new epoch. */
  readonly lastCounter?: number
}

/** The configurations of an ensemble on free ports. */
export const configurations = async ({
  participants,
  observers = [],
  pasts = new Map(),
  lines = [],
  hasClientPorts = false,
}: EnsembleSettings): Promise<ReadonlyMap<ServerId, ServerConfig>> => {
  const ids = [...participants, ...observers]
  const ports = await freePorts(3 * ids.length)
  const root = folder()
  const textOf = (dataDir: string, clientPort: number | undefined): string =>
    [
      "tickTime=2000",
      "initLimit=10",
      "syncLimit=5",
      `dataDir=${dataDir}`,
      "standaloneEnabled=false",
      "electionPortBindRetry=1",
      "admin.enableServer=false",
      ...(hasClientPorts ? [`clientPort=${clientPort}`, "clientPortAddress=127.0.0.1", "4lw.commands.whitelist=ruok"] : []),
      ...lines,
      ...ids.map((id, index) => {
        const role = observers.includes(id) ? ":observer" : ""
        return `server.${id}=127.0.0.1:${ports[2 * index]}:${ports[2 * index + 1]}${role}`
      }),
    ].join("\n")
  const configs = new Map<ServerId, ServerConfig>()
  for (const [index, id] of ids.entries()) {
    const dataDir = join(root, String(id))
    const { config: settings, problems } = parseZooCfg("zoo.cfg", textOf(dataDir, ports[2 * ids.length + index]))
    expect(problems).toEqual([])
    const own = settings?.servers.find((server) => server.id === id)
    if (settings === undefined || own === undefined) throw new Error("a configuration without problems has settings")
    const past = pasts.get(id)
    if (past !== undefined) await writePast(dataDir, past)
    configs.set(id, { file: "zoo.cfg", settings, own, warnings: [] })
  }
  return configs
}

/** A running server. */
export type Running = Server & { readonly stop: () => Promise<void> }

/** An ensemble whose servers are started and stopped by a test. */
export type Ensemble = {
  readonly configs: ReadonlyMap<ServerId, ServerConfig>
  readonly start: (id: ServerId, traceFile?: string) => Promise<Running>
  readonly running: ReadonlyMap<ServerId, Running>
  /** The lines in the log of a server, without their times. */
  readonly lines: (id: ServerId) => readonly string[]
  /** Waits until a condition holds, which is evaluated after every step and every line of a log. */
  readonly until: (holds: () => boolean) => Promise<void>
  /** Waits until all running servers follow this leader and are synchronized. */
  readonly untilFollowing: (leader: ServerId) => Promise<void>
  /** Waits until all running servers follow the same leader and are synchronized. */
  readonly untilAgreed: () => Promise<void>
}

/** The error of a start that must fail. */
export const failureOf = async (config: ServerConfig, traceFile: string | null = null): Promise<ServerError> =>
  Effect.runPromise(Effect.flip(Effect.scoped(open({ config, log: () => undefined, traceFile }).pipe(Effect.provide(nodeLayer)))))

/** Creates an ensemble whose servers do not run yet. */
export const ensemble = async (settings: EnsembleSettings): Promise<Ensemble> => {
  const configs = await configurations(settings)
  /** One object for all steps of a server, because a flood of connections causes thousands of them. */
  const steps = new Map<ServerId, { readonly id: ServerId; readonly line: undefined }>()
  const stepOf = (id: ServerId) => steps.get(id) ?? steps.set(id, { id, line: undefined }).get(id) ?? expect.fail("a stored step")
  const happened = journal<{ readonly id: ServerId; readonly line: string | undefined }>()
  const running = new Map<ServerId, Running>()
  const states = new Map<ServerId, State>()
  const until = (holds: () => boolean): Promise<void> => happened.until(holds)

  const start = async (id: ServerId, traceFile?: string): Promise<Running> => {
    const config = configs.get(id)
    if (config === undefined) throw new Error(`server ${id} is not in the ensemble`)
    const scope = Scope.makeUnsafe()
    const stop = async (): Promise<void> => {
      running.delete(id)
      states.delete(id)
      await Effect.runPromise(Scope.close(scope, Exit.void))
    }
    cleanUps.push(stop)
    const server = await Effect.runPromise(
      Scope.provide(
        open({
          config,
          log: (level, text) => happened.add({ id, line: `${level} ${text}` }),
          traceFile: traceFile ?? null,
          ...(settings.lastCounter === undefined ? {} : { lastCounter: settings.lastCounter }),
          onStep: ({ state }) => {
            states.set(id, state)
            happened.add(stepOf(id))
          },
        }).pipe(Effect.provide(nodeLayer)),
        scope,
      ),
    )
    // After a defect of a server, the awaited conditions may never hold.
    Effect.runPromise(server.defect).catch(happened.fail)
    const started = { ...server, stop }
    running.set(id, started)
    return started
  }

  const follows = (id: ServerId, leader: ServerId): boolean => {
    const { state, vote } = states.get(id)?.election ?? {}
    const role = id === leader ? "LEADING" : configs.get(id)?.own.role === "observer" ? "OBSERVING" : "FOLLOWING"
    return state === role && vote?.leader === leader
  }
  const allFollow = (leader: ServerId): boolean => {
    const here = new Set(
      running
        .get(leader)
        ?.state()
        .zab.learners.flatMap((learner, position) =>
          learner?.progress === "SERVING" ? [configs.get(leader)?.settings.ensemble.members[position]?.id] : [],
        ),
    )
    return [...running.keys()].every((id) => follows(id, leader) && (id === leader || here.has(id)))
  }
  return {
    configs,
    start,
    running,
    lines: (id) => happened.entries.flatMap((entry) => (entry.id === id && entry.line !== undefined ? [entry.line] : [])),
    until,
    untilFollowing: (leader) => until(() => allFollow(leader)),
    untilAgreed: () => until(() => [...running.keys()].some(allFollow)),
  }
}
