/** Reads the keys of the ports for metrics. (Apache: PrometheusMetricsProvider.) */
import { shown } from "../../base/printable.ts"
import { requireSwitch } from "./key-checks.ts"
import type { PrometheusSettings } from "./service-settings.ts"
import { flag, listeningHost, type Parsed, port, type SettingsReader, value, withWarning } from "./settings-reader.ts"
import { readMetricsTls } from "./tls-keys.ts"

const prometheusClass = "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider"
const defaultMetricsClass = "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider"

const portOrNone = (text: string): Parsed<number | null> => (text === "-1" ? value(null) : port(text))

/** Returns null if the server has no port for metrics. */
export const readPrometheus = (reading: SettingsReader): PrometheusSettings | null => {
  const { get } = reading
  const provider = get(
    "metricsProvider.className",
    (text) =>
      text === prometheusClass || text === defaultMetricsClass
        ? value(text)
        : withWarning(
            defaultMetricsClass,
            `${shown(text)} is a Java class, which cannot be loaded here; write ${prometheusClass}, or remove the line`,
          ),
    defaultMetricsClass,
  )
  if (provider !== prometheusClass) return null
  requireSwitch(reading, "metricsProvider.ssl.", ["metricsProvider.httpsPort"], "add this key, with -1 if the metrics need no TLS")
  const securePort = get("metricsProvider.httpsPort", portOrNone, null)
  return {
    host: get("metricsProvider.httpHost", listeningHost, "0.0.0.0"),
    // Files for ZooKeeper 3.9 rely on its default, which 3.10 no longer has.
    port: get("metricsProvider.httpPort", portOrNone, securePort === null ? 7000 : null),
    secure: securePort === null ? null : { port: securePort, tls: readMetricsTls(reading) },
    processInfo: get("metricsProvider.exportJvmInfo", flag(true), true),
  }
}
