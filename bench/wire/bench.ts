/** The benchmark `wire`: the throughput of writes with and without the proxy of `zoocheck audit wire`. */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { cpus, loadavg, tmpdir } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { freePortsInRow } from "../../properties/campaigns/processes/real/ports.ts"
import { type ClusterOptions, cpuOf, startMixed } from "../../properties/campaigns/processes/tools/cluster.ts"
import { measure, prepare } from "../service/load.ts"
import { comparedApache, type Product, zoocheck } from "../../properties/campaigns/processes/tools/product.ts"
import { median } from "../statistics.ts"

export type WireBench = { readonly rounds: number; readonly requests: number; readonly json: boolean }

const servers = 3

/** The minimum share of the throughput that must remain. */
const target = 0.8

type Started = { readonly files: Readonly<Record<string, string>> }

/** Starts the proxy as a process, and returns the configurations for the servers. */
const withProxy = async (
  folder: string,
  started: (child: ChildProcess) => void,
  configs: readonly string[],
): Promise<readonly string[]> => {
  const port = await freePortsInRow(2 * servers)
  const options = ["--to", folder, "--port", String(port), "--accept", "ack-early", "--json"]
  const child = spawn(zoocheck.command, ["audit", "wire", ...configs, ...options], { stdio: ["ignore", "pipe", "inherit"] })
  started(child)
  const [line] = (await once(createInterface({ input: child.stdout }), "line")) as [string]
  const { files } = JSON.parse(line) as Started
  return configs.map((_, index) => files[index + 1] ?? "")
}

/** Writes per second, and processor time for each write in µs. */
type Figures = { readonly perSecond: number; readonly ofServers: number; readonly ofProxy: number }

/** Measures an ensemble. */
const figuresOf = async (product: Product, isAudited: boolean, requests: number): Promise<Figures> => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-bench-wire-"))
  let proxy: ChildProcess | undefined
  const reconfigure: ClusterOptions["reconfigure"] = isAudited
    ? (configs) => withProxy(folder, (child) => void (proxy = child), configs)
    : undefined
  const products = Array.from({ length: servers }, () => product)
  const cluster = await startMixed(products, { reconfigure })
  try {
    await prepare(cluster)
    await measure(cluster, "set", Math.ceil(requests / 2))
    const proxyCpu = (): number => (proxy?.pid === undefined ? 0 : cpuOf(proxy.pid))
    const before = proxyCpu()
    const { perSecond, cpuMicroseconds } = await measure(cluster, "set", requests)
    return { perSecond, ofServers: cpuMicroseconds, ofProxy: ((proxyCpu() - before) / requests) * 1e6 }
  } finally {
    proxy?.kill("SIGINT")
    const [code] = proxy === undefined ? [0] : ((await once(proxy, "exit")) as [number])
    await cluster.stop()
    rmSync(folder, { recursive: true, force: true })
    if (code !== 0) process.stderr.write(`the audit has ended with exit code ${code}\n`)
  }
}

/** Runs the benchmark. A missed target is marked "no" and does not fail the benchmark, because the machine may be busy. */
export const benchWire = async ({ rounds, requests, json }: WireBench): Promise<number> => {
  const other = comparedApache()
  const products = typeof other === "string" ? [zoocheck] : [zoocheck, other]
  const rows: {
    readonly name: string
    readonly direct: number
    readonly audited: number
    readonly ratio: number
    readonly ofServers: number
    readonly ofProxy: number
  }[] = []
  for (const product of products) {
    const figures = { direct: [] as Figures[], audited: [] as Figures[] }
    for (let round = 0; round < rounds; round += 1) {
      // The order alternates, so that neither is always measured first.
      for (const isAudited of round % 2 === 0 ? [false, true] : [true, false]) {
        process.stderr.write(`${product.name}, round ${round + 1} of ${rounds}: ${isAudited ? "with" : "without"} the proxy\n`)
        figures[isAudited ? "audited" : "direct"].push(await figuresOf(product, isAudited, requests))
      }
    }
    const { direct, audited } = figures
    const of = (field: keyof Figures, measured: readonly Figures[]): number => median(measured.map((one) => one[field]))
    rows.push({
      name: product.name,
      direct: of("perSecond", direct),
      audited: of("perSecond", audited),
      ratio: median(audited.map(({ perSecond }, round) => perSecond / (direct[round]?.perSecond ?? Number.NaN))),
      ofServers: of("ofServers", audited),
      ofProxy: of("ofProxy", audited),
    })
  }
  const machine = `${cpus()[0]?.model ?? "unknown processor"}, ${cpus().length} cores, load ${(loadavg()[0] ?? 0).toFixed(1)}, Node ${process.versions.node}, ${rounds} rounds`
  if (json) {
    process.stdout.write(`${JSON.stringify({ machine, target, figures: rows })}\n`)
    return 0
  }
  const shown = (value: number): string => Math.round(value).toLocaleString("en-US")
  const lines = rows.map(
    ({ name, direct, audited, ratio, ofServers, ofProxy }) =>
      `| ${name} | ${shown(direct)}/s | ${shown(audited)}/s | ${ratio.toFixed(2)} | ≥ ${target} | ${ratio >= target ? "yes" : "no"} | ${shown(ofServers)} µs | ${shown(ofProxy)} µs |`,
  )
  const head = [
    "| writes of three servers | without proxy | with proxy | ratio | target | met | processor time of a write: servers | proxy |",
    "|---|---|---|---|---|---|---|---|",
  ]
  process.stdout.write(`${[...head, ...lines, "", machine].join("\n")}\n`)
  return 0
}
