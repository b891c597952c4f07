/**
 * Formats metrics for Prometheus. As in ZooKeeper, names have no prefix, and counters do not end in `_total`. These rules do not apply to
 * the metrics of the process. (Apache: PrometheusMetricsProvider.)
 */
import type { System } from "../system/system.ts"
import type { MayRead } from "./callers.ts"
import { fileDescriptors } from "./environment.ts"
import type { ServerStatus } from "./server-status.ts"
import { measurementsOf } from "./measurements.ts"
import { descriptions, gauges, isDistribution, quantiles } from "../log/metrics.ts"
import { vmMetrics } from "./vm-metrics.ts"

type Kind = "gauge" | "counter" | "summary"

/** One value of a metric. `suffix` is the text after the name of the metric: `_count`, `_sum`, a label in braces, or nothing. */
type Sample = readonly [suffix: string, value: number]

const escaped = (label: string): string => label.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")

const labelled = (values: ReadonlyMap<string, number>): readonly Sample[] =>
  Array.from(values, ([key, value]) => [`{key="${escaped(key)}"}`, value])

const metricText = (kind: Kind, name: string, help: string, samples: readonly Sample[]): string =>
  [`# HELP ${name} ${help}\n# TYPE ${name} ${kind}\n`, ...samples.map(([suffix, value]) => `${name}${suffix} ${value}\n`)].join("")

const metric = (kind: Kind, name: keyof typeof descriptions, samples: readonly Sample[]): string =>
  metricText(kind, name, descriptions[name], samples)

/** The metrics of the process. Those that begin with `process_` have the standard names of Prometheus client libraries. */
const processText = (system: System): string => {
  const cpu = process.cpuUsage()
  const { rss } = process.memoryUsage()
  const { used_heap_size: used, heap_size_limit: max } = system.machine.heap()
  const descriptors = fileDescriptors(system.files)
  const startedAtSeconds = Math.round(system.clock.wallMs() / 1000 - process.uptime())
  return [
    metricText("counter", "process_cpu_seconds_total", "Processor time, in seconds.", [["", (cpu.user + cpu.system) / 1_000_000]]),
    metricText("gauge", "process_start_time_seconds", "The start time of the process, in seconds since 1970.", [["", startedAtSeconds]]),
    metricText("gauge", "process_resident_memory_bytes", "The physical memory that the process uses, in bytes.", [["", rss]]),
    ...(descriptors === undefined
      ? []
      : [
          metricText("gauge", "process_open_fds", gauges.open_file_descriptor_count, [["", descriptors.open]]),
          metricText("gauge", "process_max_fds", gauges.max_file_descriptor_count, [["", descriptors.max]]),
        ]),
    metricText("gauge", "nodejs_heap_size_used_bytes", "The memory of JavaScript objects, in bytes.", [["", used]]),
    ...vmMetrics(system).map(([kind, name, help, samples]) => metricText(kind, name, help, samples)),
    metricText("gauge", "nodejs_heap_size_limit_bytes", "The limit for the memory of JavaScript objects, in bytes.", [["", max]]),
  ].join("")
}

/** Formats all metrics. Includes the metrics of the process if `withProcess` is true. */
export const prometheusText = (status: ServerStatus, withProcess: boolean, mayRead: MayRead): string => {
  const measured = measurementsOf(status, mayRead)
  return [
    ...measured.gauges.map(([name, value]) => metric("gauge", name, [["", typeof value === "object" ? value.value : value]])),
    ...measured.keyedGauges.map(([name, values]) => metric("gauge", name, labelled(values))),
    ...measured.counters.map(([name, value]) => metric("counter", name, [["", value]])),
    metric("counter", "connection_closed_count", labelled(measured.closed)),
    metric("counter", "quota_exceeded_error_per_namespace", labelled(measured.quotaErrors)),
    ...measured.summaries.map(([name, summary]) => {
      const shares = isDistribution(name) ? [0.5, 0.9, 0.99] : [0.5]
      const values = quantiles(summary, shares)
      return metric("summary", name, [
        // Without measurements, a quantile is NaN.
        ...shares.map((share, index): Sample => [`{quantile="${share}"}`, summary.count === 0 ? Number.NaN : (values[index] ?? 0)]),
        ["_count", summary.count],
        ["_sum", summary.total],
      ])
    }),
    ...measured.traffic.map(([name, children]) => {
      const samples = Array.from(children, ([key, { sizes }]): readonly Sample[] => [
        [`_count{key="${escaped(key)}"}`, sizes.count],
        [`_sum{key="${escaped(key)}"}`, sizes.total],
      ])
      return metric("summary", name, samples.flat())
    }),
    withProcess ? processText(status.system) : "",
  ].join("")
}
