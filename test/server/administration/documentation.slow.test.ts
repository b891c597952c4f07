/** docs/operations.md lists all four-letter words and commands, and ZooKeeper's metrics that zoocheck lacks. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { awaitedCommandNames, commandNames } from "../../../src/server/administration/commands.ts"
import { counters, distributions, gauges, summaries, trafficSummaries } from "../../../src/server/log/metrics.ts"
import { samples } from "./samples.ts"

const page = readFileSync(new URL("../../../docs/operations.md", import.meta.url), "utf8")
const [supported = "", absent = ""] = page.split("### Missing metrics")
const namedIn = (text: string): ReadonlySet<string> => new Set(Array.from(text.matchAll(/`(\w+)`/g), ([, name = ""]) => name))

/** The metrics in the recorded answers. A summary has several lines, and the metrics of a set have a prefix for each of its members. */
const metricsOfApache = (): ReadonlySet<string> => {
  const lines = new Set(
    Array.from(samples).flatMap(([name, text]) =>
      name.endsWith(" 4lw mntr") ? Array.from(text.matchAll(/^zk_(.+)\t/gm), ([, one = ""]) => one) : [],
    ),
  )
  const names = Array.from(lines, (line) => {
    const [, name] = /^(?:avg|min|max|cnt|sum|p\d+)_(.+)$/.exec(line) ?? []
    const metric = name !== undefined && lines.has(`cnt_${name}`) ? name : line
    return metric.replace(/^.+_((?:read|write)_per_namespace|learner_handler_qp_\w+)$/, "$1")
  })
  return new Set(names.filter((name) => !["version", "server_state", "peer_state"].includes(name)))
}

it("docs/operations.md lists every four-letter word and every command", () => {
  const words = Array.from(samples.keys()).flatMap((name) => / 4lw (\w+)$/.exec(name)?.[1] ?? [])
  expect([...words, ...commandNames, ...awaitedCommandNames].filter((name) => !namedIn(supported).has(name))).toEqual([])
})

it("docs/operations.md lists every metric of ZooKeeper that is missing", () => {
  const ours = Object.keys({ ...gauges, ...counters, ...summaries, ...distributions, ...trafficSummaries })
  const missing = Array.from(metricsOfApache()).filter((name) => !ours.includes(name))
  expect(missing.length).toBeGreaterThan(50)
  expect(Array.from(namedIn(absent.split("### ")[0] ?? "")).sort()).toEqual(missing.sort())
})

it("docs/operations.md quotes the help texts of the metrics", () => {
  const texts: Readonly<Record<string, string>> = { ...gauges, ...counters, ...summaries, ...distributions, ...trafficSummaries }
  const shown = Array.from(page.matchAll(/^# HELP (\w+) (.*)$/gm), ([, name = "", text]) => [name, text])
  expect(shown.length).toBeGreaterThan(0)
  expect(shown).toEqual(shown.map(([name = ""]) => [name, texts[name]]))
})
