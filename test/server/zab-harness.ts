/** One server with a real quorum port and real files. The test decides its elections. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { afterEach } from "vitest"
import { majority } from "../../src/base/ensemble.ts"
import { times } from "../../src/protocol/zookeeper/election/election.ts"
import { type ConnectionEvent, type EndingReason, endingReasons } from "../../src/server/quorum-port/connection.ts"
import type { Connections, ConnectionsOptions } from "../../src/server/quorum-port/connections.ts"
import { type Driver, driverOf } from "../../src/protocol/server/executor.ts"
import { openTimers } from "../../src/server/inputs/timers.ts"
import type { ClientTraffic } from "../../src/server/replication/client-traffic.ts"
import { openZabHost } from "../../src/server/replication/zab-host.ts"
import { server as protocolServer } from "../../src/protocol/server/server.ts"
import type { State } from "../../src/protocol/server/state.ts"
import type { Txn } from "../../src/protocol/zookeeper/zab/packet.ts"
import { layerOf, nodeLayer } from "../../src/server/system/services.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { says, voteFor } from "../protocol/zookeeper/election/conversation.ts"
import { roleSettings } from "../protocol/server/role-settings.ts"
import { newFolder, openIn, type Opened } from "./disk/folder.ts"
import { journal } from "./election-port/journal.ts"

const { start, step } = protocolServer

const closers: (() => Promise<void>)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

export const limits = { initLimitMs: 60_000, syncLimitMs: 60_000, idleMs: 10_000, bindAttempts: 1, connectAttempts: 1 }

/** The tests have no clients. */
const nobody: ClientTraffic = {
  orderNothing: () => undefined,
  forwarded: () => undefined,
  learnerLeft: () => undefined,
  touched: () => undefined,
  polled: () => undefined,
  isHolding: () => false,
  committing: () => undefined,
  applying: () => undefined,
  revalidate: (_learner, _session, answer) => answer(false, { epoch: 7, counter: 7 }),
  takeTouched: () => [],
  revalidated: () => undefined,
  synced: () => undefined,
}

export type ZabServer = {
  readonly dataDir: string
  readonly database: Opened
  readonly connections: Connections
  readonly state: () => State
  readonly feed: Driver["feed"]
  /** Lets server 1 lead, or follow server 2 or 3, through notifications of the other two. */
  readonly elect: (leader: number) => void
  /** Waits until a condition holds, which is evaluated after every step and every event of the port. Rejects after a disk error or a defect. */
  readonly until: (holds: (state: State) => boolean) => Promise<void>
  readonly events: readonly ConnectionEvent[]
  readonly delivered: readonly Txn[]
  /** The reasons for which roles ended. */
  readonly lost: readonly string[]
  /** The number of ended connections for each reason that has occurred. */
  readonly ended: () => Readonly<Partial<Record<EndingReason, number>>>
  readonly close: () => Promise<void>
}

/** Starts server 1 of three. `ports` are the quorum ports of the other two. */
export const zabServer = async (
  ports: readonly [number, number] = [1, 1],
  given: Partial<ConnectionsOptions["settings"]> & { readonly tickTimeMs?: number; readonly clients?: Partial<ClientTraffic> } = {},
  dataDir = newFolder(),
): Promise<ZabServer> => {
  const { tickTimeMs = 60_000, clients, ...settings } = given
  const happened = journal<undefined>()
  const events: ConnectionEvent[] = []
  const delivered: Txn[] = []
  const lost: string[] = []
  const ensemble = majority([1, 2, 3])
  const common = { ensemble, self: 1, configuration: "version=0" }
  const database = await openIn(dataDir, {
    done: (done) => driver.feed(done),
    failed: (reason) => happened.fail(new Error(`the disk has failed: ${reason}`)),
  })
  const scope = Scope.makeUnsafe()
  const driver = driverOf({
    server: { start, step },
    settings: {
      election: { ...common, ...times },
      zab: { ...common, windowSize: 500, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff },
      role: { ...roleSettings, initLimitMs: settings.initLimitMs ?? roleSettings.initLimitMs, longestPauseMs: 0 },
    },
    recovered: database.recovered,
    host: () => ({
      ...zab.host,
      // The test decides the elections.
      setTimer: (timer, ...lengths) => (timer === "election" ? undefined : timers.setTimer(timer, ...lengths)),
      stopTimer: timers.stopTimer,
    }),
    onStep: ({ outputs }) => {
      for (const output of outputs) if (output._tag === "RoleEnds") lost.push(output.why.replace(/^lost its \w+:? ?/, ""))
      zab.stepped()
      happened.add(undefined)
    },
    onDefect: (defect) => happened.fail(defect),
  })
  const withoutChance = layerOf({ ...nodeSystem, randomness: { ...nodeSystem.randomness, fraction: () => 0 } })
  const timers = Effect.runSync(openTimers(driver.feed).pipe(Scope.provide(scope), Effect.provide(withoutChance)))
  const zab = await Effect.runPromise(
    Scope.provide(
      openZabHost({
        self: 1,
        members: [0, ...ports].map((quorumPort, index) => ({ id: index + 1, host: "127.0.0.1", quorumPort })),
        settings: { ...limits, ...settings },
        tickTimeMs,
        database,
        state: driver.state,
        feed: driver.feed,
        on: (event) => {
          events.push(event)
          happened.add(undefined)
        },
        delivered: (txn) => void delivered.push(txn),
        clients: { ...nobody, ...clients },
      }).pipe(Effect.provide(nodeLayer)),
      scope,
    ),
  )
  let closed = false
  const close = async (): Promise<void> => {
    if (closed) return
    closed = true
    driver.stop()
    zab.stop()
    await Effect.runPromise(Scope.close(scope, Exit.void))
    await database.close()
  }
  closers.push(close)
  driver.start()
  return {
    dataDir,
    database,
    connections: zab.connections,
    state: driver.state,
    feed: driver.feed,
    elect: (leader) => {
      const { clock } = driver.state().election
      for (const from of [2, 3])
        driver.feed({
          _tag: "Notified",
          notification: {
            _tag: "Received",
            from,
            notification: says(from === leader ? "LEADING" : "FOLLOWING", voteFor(leader), leader === 1 ? clock : clock + 1),
          },
        })
    },
    until: (holds) => happened.until(() => holds(driver.state())),
    events,
    delivered,
    lost,
    ended: () =>
      Object.fromEntries(
        endingReasons.flatMap((reason) => {
          const count = zab.connections.counters.ended[reason]
          return count > 0 ? [[reason, count]] : []
        }),
      ),
    close,
  }
}

export const isLooking = ({ zab }: State): boolean => zab.role === "LOOKING"
export const serves = ({ zab }: State): boolean => zab.phase === "BROADCAST"
