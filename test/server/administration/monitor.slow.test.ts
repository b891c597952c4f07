/** Compares the metrics in `mntr`, `monitor` and /metrics with those of Apache ZooKeeper 3.8.0: names, order and format. */
import { spawnSync } from "node:child_process"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { counterNames, descriptions, gauges, measure, summaryNames } from "../../../src/server/log/metrics.ts"
import { prometheusText } from "../../../src/server/administration/prometheus.ts"
import type { Mode } from "../../../src/service/role.ts"
import { isLineOf, ownMetrics } from "./metric-names.ts"
import { sample } from "./samples.ts"
import { creating, leaderWith } from "../../request/prepare/leader.ts"
import { commandText, newFolder, type StandIn, standIn, wordText } from "./stand-in.ts"
import { skipWithout } from "../../needs.ts"

/** A server that has a value for every metric. */
const server = (id: number, mode: Mode): StandIn => {
  const status = standIn({ id, mode })
  for (const name of counterNames) status.stats.metrics.counter(name).value += 1
  for (const name of summaryNames) for (const value of [1, 2, 5]) measure(status.stats.metrics.summary(name), value)
  status.service.counters.closed.set("session_expired", 2)
  return status
}

const linesOf = (text: string): readonly (readonly [name: string, value: string])[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line) => {
      const [name = "", value = "", ...more] = line.split("\t")
      expect(more, line).toEqual([])
      return [name, value]
    })

/** The format of a value. */
const formatOf = (value: string): string => {
  if (/^-?\d+$/.test(value)) return "whole"
  return /^-?\d+\.\d+$/.test(value) ? "with a point" : "text"
}

const cases = [
  ["leader", 3, "leader"],
  ["follower", 1, "follower"],
  ["observer", 4, "observer"],
  ["standalone", 0, "standalone"],
] as const

describe("mntr", () => {
  it.each(cases)("has ZooKeeper's names, order and formats on a %s", (role, id, mode) => {
    const apache = new Map(linesOf(sample(`${role} 4lw mntr`)))
    const ours = linesOf(wordText("mntr", server(id, mode)) ?? "").filter(([name]) => !ownMetrics.some((own) => isLineOf(own, name)))
    const names = new Set(ours.map(([name]) => name))
    expect(ours.map(([name, value]) => [name, formatOf(value)])).toEqual(
      Array.from(apache)
        .filter(([name]) => names.has(name))
        .map(([name, value]) => [name, formatOf(value)]),
    )
    expect(names.size).toBeGreaterThan(80)
  })

  it("has all of ZooKeeper's gauges except those of TLS and connection throttling", () => {
    const ofApache = linesOf(sample("leader 4lw mntr")).map(([name]) => name.replace("zk_", ""))
    // The gauges come before the first counter.
    const all = ofApache.slice(ofApache.indexOf("peer_state") + 1, ofApache.indexOf("proposal_count"))
    expect(all.filter((name) => !(name in gauges))).toEqual([
      "non_mtls_remote_conn_count",
      "connection_drop_probability",
      "non_mtls_local_conn_count",
    ])
  })

  it("has the quotas of each child of the root", () => {
    const status = standIn({ mode: "leader" })
    const leader = leaderWith({ enforceQuota: true }, status.service.counters.quotaErrors)
    const create = (path: string, text: string): void => {
      leader.ask(creating(path, { data: Buffer.from(text) }))
      leader.apply()
    }
    for (const path of ["/a", "/b", "/b/c", "/b/d"]) create(path, "xx")
    for (const [path, limits] of [
      ["/a", "count=9,bytes=-1=;countHardLimit=2"],
      ["/b/c", "count=5,bytes=-1"],
      ["/b/d", "count=-1,bytes=7=;byteHardLimit=4"],
    ] as const) {
      const parts = path.split("/").slice(1)
      for (const [at] of parts.entries()) create(`/zookeeper/quota/${parts.slice(0, at + 1).join("/")}`, "")
      create(`/zookeeper/quota${path}/zookeeper_limits`, limits)
    }
    for (const path of ["/a/1", "/a/2", "/a/3"]) create(path, "")
    const measured = { ...status, replica: () => ({ ...status.replica(), tree: leader.tree }) }
    // The same commands gave these lines on a server of Apache ZooKeeper 3.8.0.
    expect(linesOf(wordText("mntr", measured) ?? "").filter(([name]) => name.includes("quota"))).toEqual([
      ["zk_a_quota_count_limit_per_namespace", "2"],
      ["zk_b_quota_count_limit_per_namespace", "4"],
      ["zk_a_quota_bytes_limit_per_namespace", "-1"],
      ["zk_b_quota_bytes_limit_per_namespace", "3"],
      ["zk_a_quota_count_usage_per_namespace", "2"],
      ["zk_b_quota_count_usage_per_namespace", "2"],
      ["zk_a_quota_bytes_usage_per_namespace", "2"],
      ["zk_b_quota_bytes_usage_per_namespace", "4"],
      ["zk_a_quota_exceeded_error_per_namespace", "2"],
    ])
    expect(JSON.parse(commandText("mntr", measured))).toMatchObject({ b_quota_count_limit_per_namespace: 4 })
    const text = prometheusText(measured, false, () => true)
    expect(text).toContain('\nquota_bytes_usage_per_namespace{key="b"} 4\n')
    expect(text).toContain('\nquota_exceeded_error_per_namespace{key="a"} 2\n')
  })

  it("counts the connections that the throttle refuses as rejected, like ZooKeeper", () => {
    const status = standIn({})
    status.service.counters.closed.set("connection_throttled", 3)
    expect(wordText("mntr", status)).toContain("\nzk_connection_rejected\t3\n")
  })

  it("matches the regular expression of Telegraf in every line", () => {
    for (const line of (wordText("mntr", server(3, "leader")) ?? "").trimEnd().split("\n")) expect(line).toMatch(/^zk_(\w+)\s+([\w.-]+)/)
  })

  // Zabbix's template asks every server for these fields, and marks an item as broken if its field is missing.
  it("has zeros for events that have not happened, but no size of the quorum on a standalone server", () => {
    const values = new Map(linesOf(wordText("mntr", standIn({})) ?? ""))
    const events = ["looking", "commit", "diff", "snap", "revalidate", "connection_revalidate"].map((name) => `zk_${name}_count`)
    for (const name of [...events, "zk_cnt_election_time", "zk_cnt_snapshottime"]) expect(values.get(name), name).toBe("0")
    expect(values.has("zk_quorum_size")).toBe(false)
  })

  it("has the same values as the AdminServer's monitor", () => {
    const status = server(3, "leader")
    const answer = JSON.parse(commandText("mntr", status)) as Record<string, unknown>
    const { command, error, ...values } = answer
    expect({ command, error }).toEqual({ command: "monitor", error: null })
    const stable = (name: string): boolean => !name.endsWith("open_file_descriptor_count")
    const lines = linesOf(wordText("mntr", status) ?? "").filter(([name]) => stable(name))
    expect(Object.entries(values).flatMap(([name, value]) => (stable(name) ? [[`zk_${name}`, value]] : []))).toEqual(
      lines.map(([name, value]) => [name, formatOf(value) === "text" ? value : Number(value)]),
    )
  })
})

describe("the answer for Prometheus", () => {
  const text = prometheusText(server(3, "leader"), true, () => true)
  const lines = text.trimEnd().split("\n")

  it("has a valid format in every line", () => {
    for (const line of lines)
      expect(line).toMatch(/^(?:# HELP \w+ .+|# TYPE \w+ (?:gauge|counter|summary)|\w+(?:\{\w+="[^"]*"\})? (?:-?[\d.]+(?:e[+-]\d+)?|NaN))$/)
    expect(text.endsWith("\n")).toBe(true)
  })

  it("has each metric once, with ZooKeeper's name", () => {
    const names = lines.flatMap((line) => /^# TYPE (\w+)/.exec(line)?.[1] ?? [])
    expect(new Set(names).size).toBe(names.length)
    expect(Object.keys(descriptions).filter((name) => !names.includes(name))).toEqual([])
  })

  it("has quantiles, count and sum of a summary", () => {
    expect(text).toContain(['fsynctime{quantile="0.5"} 2', "fsynctime_count 3", "fsynctime_sum 8"].join("\n"))
    expect(text).toContain(
      'quorum_ack_latency{quantile="0.5"} 2\nquorum_ack_latency{quantile="0.9"} 5\nquorum_ack_latency{quantile="0.99"} 5\n',
    )
    expect(text).toContain('readlatency{quantile="0.5"} NaN\n')
  })

  it("has the number of closed connections for each reason", () => {
    expect(text).toContain('\nconnection_closed_count{key="session_expired"} 2\n')
  })

  it("has metrics of the process only if they are configured", () => {
    expect(text).toContain("\nprocess_cpu_seconds_total ")
    expect(prometheusText(server(3, "leader"), false, () => true)).not.toContain("process_")
  })
})

describe("examples/alerts.yaml", () => {
  const file = fileURLToPath(new URL("../../../examples/alerts.yaml", import.meta.url))

  it("uses only metrics that a leader exports", () => {
    const expressions = readFileSync(file, "utf8").match(/(?<=expr: ).*/g) ?? []
    const words = new Set(expressions.join(" ").match(/\b[a-z]\w*/g))
    const exported = prometheusText(server(3, "leader"), false, () => true)
    const others = [...words].filter((word) => !exported.includes(`\n${word} `))
    expect(others.toSorted()).toEqual(["absent", "and", "by", "count", "increase", "job", "on", "or", "unless", "up", "zookeeper"])
  })

  /** A server that Prometheus scrapes. A member has begun an election. */
  const target = (given: Parameters<typeof standIn>[0], change: (status: StandIn) => unknown = () => undefined): StandIn => {
    const status = standIn(given)
    if (given.id !== undefined) status.stats.metrics.counter("looking_count").value += 1
    change(status)
    return status
  }
  const wrongDigest = ({ stats }: StandIn) => (stats.wrongDigestSince = { epoch: 0, counter: 1 })
  const damage = ({ stats }: StandIn) => (stats.metrics.counter("scrub_damaged_files_count").value += 1)
  const folder = newFolder()

  it.for([
    ["a healthy ensemble", [target({ id: 3, mode: "leader" }), target({ id: 1, mode: "follower" })], []],
    ["a standalone server", [target({})], []],
    ["the last target of an ensemble", [target({ id: 1, mode: undefined })], ["NoLeader"]],
    ["the same in read-only mode", [target({ id: 1, mode: "read-only" })], ["NoLeader"]],
    ["no target", [], ["NoTargets"]],
    ["a wrong digest since the start", [target({}, wrongDigest)], ["WrongDigest"]],
    ["damage before the first scrape", [target({}, damage)], ["DamagedFiles"]],
  ] as const)("has the right alerts for %s", ([, targets, alerts], context) => {
    const series = targets.flatMap((status, at) =>
      [...`up 1\n${prometheusText(status, false, () => true)}`.matchAll(/^(\w+) (\S+)$/gm)].map(([, name, value]) => ({
        series: `${name}{job="zookeeper",instance="zk${at}"}`,
        values: `${value}x10`,
      })),
    )
    const expected = alerts.map((name) => ({ labels: `{alertname="ZooKeeper${name}"}`, value: 1 }))
    const query = { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: "4m", exp_samples: expected }
    const test = join(folder, "test.json")
    writeFileSync(
      test,
      JSON.stringify({ rule_files: [file], tests: [{ interval: "1m", input_series: series, promql_expr_test: [query] }] }),
    )
    const { error, status, stdout, stderr } = spawnSync("promtool", ["test", "rules", test], { encoding: "utf8" })
    if (error !== undefined) skipWithout(context, "promtool")
    expect(status, stdout + stderr).toBe(0)
  })

  it("is accepted by promtool", (context) => {
    const { error, status, stderr } = spawnSync("promtool", ["check", "rules", file], { encoding: "utf8" })
    if (error !== undefined) skipWithout(context, "promtool")
    expect(status, stderr).toBe(0)
  })
})
