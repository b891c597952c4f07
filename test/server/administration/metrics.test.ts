/** The registry of metrics, and the metrics of the protocol between servers. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { serverStats } from "../../../src/server/administration/server-stats.ts"
import { mean, measure, newMetrics, quantiles } from "../../../src/server/log/metrics.ts"
import { prometheusText } from "../../../src/server/administration/prometheus.ts"
import { protocolMetrics } from "../../../src/server/administration/protocol-metrics.ts"
import type { State, Step } from "../../../src/protocol/server/state.ts"
import { usualServerSizes } from "../../../src/server/system/sizes.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { type Applied, applyBytes, digestOf } from "../../../src/store/tree/apply.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { standIn } from "./stand-in.ts"

describe("a summary", () => {
  it("has number, sum, mean, minimum and maximum of all values, and quantiles of the latest ones", () => {
    const recentMax = 1024
    fc.assert(
      fc.property(
        fc.array(fc.nat(1000), { minLength: 1, maxLength: 3000 }),
        fc.double({ min: 0, max: 1, noNaN: true }),
        (values, share) => {
          const summary = newMetrics(usualServerSizes).summary("fsynctime")
          for (const value of values) measure(summary, value)
          const sum = values.reduce((total, value) => total + value, 0)
          expect(summary).toMatchObject({ count: values.length, total: sum, min: Math.min(...values), max: Math.max(...values) })
          expect(mean(summary)).toBe(sum / values.length)
          const latest = values.slice(-recentMax)
          const [value = -1] = quantiles(summary, [share])
          // A quantile is the smallest value that at least this share of the values does not exceed.
          const notAbove = (bound: number): number => latest.filter((one) => one <= bound).length / latest.length
          expect(latest).toContain(value)
          expect(notAbove(value)).toBeGreaterThanOrEqual(share)
          if (value > Math.min(...latest)) expect(notAbove(value - 1)).toBeLessThan(share)
        },
      ),
    )
  })

  it("is 0 everywhere before the first measurement", () => {
    const summary = newMetrics(usualServerSizes).summary("readlatency")
    expect([mean(summary), ...quantiles(summary, [0, 0.5, 1])]).toEqual([0, 0, 0, 0])
  })
})

describe("serverStats", () => {
  const apply = (count: number, from: number, time: number) => {
    const stats = serverStats({ wallMs: () => 5000, elapsedMs: () => 0 }, usualServerSizes)
    const tree = emptyTree()
    const digests: bigint[] = []
    for (let counter = from; counter < from + count; counter += 1) {
      const header = { clientId: 1n, cxid: 1, zxid: { epoch: 1, counter }, time: BigInt(time) }
      const txn = { _tag: "create", path: `/${counter}`, data: null, acl: openAcl, ephemeral: false, parentCVersion: counter } as const
      stats.applied(tree, applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) })) as Applied)
      if (counter % 128 === 0) digests.push(digestOf(tree))
    }
    return { stats, digests }
  }

  it("stores the digest after every 128th transaction, so that servers can be compared", () => {
    const { stats, digests } = apply(300, 100, 4000)
    expect(stats.digests).toEqual([128, 256, 384].map((counter, index) => ({ zxid: { epoch: 1, counter }, value: digests[index] })))
  })

  it("measures the age of applied transactions, unless the clock is behind", () => {
    expect(apply(3, 1, 4000).stats.metrics.summary("propagation_latency")).toMatchObject({ count: 3, total: 3000 })
    expect(apply(3, 1, 6000).stats.metrics.summary("propagation_latency").count).toBe(0)
  })

  it("counts flushes that took more than a second", () => {
    const stats = serverStats({ wallMs: () => 0, elapsedMs: () => 0 }, usualServerSizes)
    for (const tookMs of [3.2, 1500, 1000]) stats.flushed(tookMs, 2)
    expect(stats.slowFlushes).toBe(1)
    expect(stats.metrics.summary("fsynctime")).toMatchObject({ count: 3, total: 2503 })
    expect(stats.metrics.summary("sync_processor_batch_size")).toMatchObject({ count: 3, total: 6 })
  })
})

describe("the protocol between servers", () => {
  const stateOf = (id: number, election: State["election"]["state"], zab: Partial<State["zab"]>): State => {
    const state = standIn({ id, mode: undefined }).ensemble?.state()
    if (state === undefined) throw new Error("the server is not in an ensemble")
    return { ...state, election: { ...state.election, state: election }, zab: { ...state.zab, ...zab } }
  }
  const txn = (counter: number) => ({ zxid: { epoch: 1, counter }, payload: new Uint8Array(0) })

  /** The metrics after these steps, each with its time. */
  const countedIn = (steps: readonly (readonly [atMs: number, state: State, more?: Partial<Step>])[]) => {
    let now = 0
    const stats = serverStats({ wallMs: () => 0, elapsedMs: () => now }, usualServerSizes)
    const count = protocolMetrics(stats)
    let before: State | undefined
    for (const [atMs, state, more] of steps) {
      now = atMs
      count({ before, input: undefined, state, outputs: [], action: "Ignore", ...more })
      before = state
    }
    const counters = Object.fromEntries(
      Array.from(stats.metrics.counters).flatMap(([name, { value }]) => (value === 0 ? [] : [[name, value]])),
    )
    const summaries = Object.fromEntries(
      Array.from(stats.metrics.summaries).flatMap(([name, { count: many, total }]) => (many === 0 ? [] : [[name, [many, total]]])),
    )
    return { ...counters, ...summaries, leadsSinceMs: stats.leadsSinceMs }
  }

  it("has metrics of elections, synchronization and proposals on a leader", () => {
    const looking = stateOf(3, "LOOKING", {})
    const leading = stateOf(3, "LEADING", { role: "LEADING", phase: "DISCOVERY" })
    const established = stateOf(3, "LEADING", { role: "LEADING", phase: "BROADCAST" })
    const zab = (output: Extract<Step["outputs"][number], { _tag: "Zab" }>["output"]) => ({ _tag: "Zab", output }) as const
    const synchronizing = [
      zab({ _tag: "Send", to: 1, packet: { _tag: "DIFF", zxid: txn(0).zxid } }),
      zab({ _tag: "SendSnapshot", to: 2, zxid: txn(0).zxid }),
      zab({ _tag: "Send", to: 4, packet: { _tag: "TRUNC", zxid: txn(0).zxid } }),
    ]
    expect(
      countedIn([
        [100, looking],
        [400, leading],
        [450, leading, { outputs: synchronizing }],
        [500, established],
        [510, established, { outputs: [zab({ _tag: "Proposed", txn: txn(1) }), zab({ _tag: "Proposed", txn: txn(2) })] }],
        [515, established, { outputs: [zab({ _tag: "Deliver", txn: txn(1) })] }],
        [530, established, { outputs: [zab({ _tag: "Deliver", txn: txn(2) })] }],
      ]),
    ).toEqual({
      looking_count: 1,
      election_time: [1, 300],
      unavailable_time: [1, 400],
      leader_unavailable_time: [1, 400],
      diff_count: 2,
      snap_count: 1,
      proposal_count: 2,
      commit_count: 2,
      quorum_ack_latency: [2, 25],
      leadsSinceMs: 500,
    })
  })

  it("has metrics of elections, synchronization and received packets on learners", () => {
    const received = (packet: Extract<NonNullable<Step["input"]>, { _tag: "Received" }>["packet"]): Partial<Step> => ({
      input: { _tag: "Received", from: 3, packet },
    })
    for (const [id, synchronization] of [
      [1, "follower_sync_time"],
      [4, "observer_sync_time"],
    ] as const) {
      const role = id === 4 ? "OBSERVING" : "FOLLOWING"
      const looking = stateOf(id, "LOOKING", {})
      const synchronizing = stateOf(id, role, { role: "FOLLOWING", phase: "SYNCHRONIZATION" })
      const following = stateOf(id, role, { role: "FOLLOWING", phase: "BROADCAST" })
      expect(
        countedIn([
          [0, looking],
          [10, stateOf(id, role, { role: "FOLLOWING", phase: "DISCOVERY" })],
          [15, synchronizing],
          [40, following],
          [50, following, received({ _tag: "PROPOSAL", txn: txn(1) })],
          [51, following, received({ _tag: "COMMIT", zxid: txn(1).zxid })],
          [52, following, received({ _tag: "COMMITANDACTIVATE", zxid: txn(1).zxid, designatedLeader: 1 })],
          [60, looking],
        ]),
      ).toEqual({
        looking_count: 2,
        election_time: [1, 10],
        unavailable_time: [1, 40],
        [synchronization]: [1, 25],
        learner_proposal_received_count: 1,
        learner_commit_received_count: 1,
        leadsSinceMs: undefined,
      })
    }
  })
})

/** The metrics in the panels of the dashboard 10465 for Grafana, and in the alerts of ZooKeeper's documentation. */
const ofDashboard = [
  "quorum_size leader_uptime learners synced_observers commit_count snap_count proposal_count election_time_sum",
  "num_alive_connections outstanding_requests max_latency avg_latency min_latency packets_received packets_sent",
  "global_sessions local_sessions znode_count ephemerals_count approximate_data_size watch_count open_file_descriptor_count",
  "connection_rejected connection_drop_count unrecoverable_error_count digest_mismatches_count fsynctime_sum snapshottime_sum",
  "jvm_threads_current jvm_threads_deadlocked jvm_memory_pool_bytes_used{pool= jvm_gc_collection_seconds_count{gc= jvm_pause_time_ms_sum",
  'jvm_memory_bytes_used{area="heap"} jvm_memory_bytes_max{area="heap"}',
].flatMap((line) => line.split(" "))

it("a leader has data for every panel of the dashboard that ZooKeeper's documentation recommends", () => {
  const status = standIn({ id: 1, mode: "leader" })
  protocolMetrics(status.stats)
  const text = prometheusText(status, true, () => true)
  const isPresent = (name: string): boolean => new RegExp(`^${name.replaceAll(/[{}"=]/g, "\\$&")}[^ ]* \\d`, "m").test(text)
  expect(ofDashboard.filter((name) => !isPresent(name))).toEqual([])
})
