/** The borders between the engine, the campaigns and the checks. test/repository/imports.test.ts has those of the imports. */
import { readdirSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"

const filesIn = (...folders: readonly string[]): readonly string[] =>
  folders.flatMap((folder) =>
    readdirSync(`properties/${folder}`, { recursive: true, encoding: "utf8" }).flatMap((file) =>
      file.endsWith(".ts") ? `${folder}/${file}` : [],
    ),
  )

/** Mutants quote the sources. */
const simulations = filesIn("campaigns", "worlds", "rounds", "traces").filter((file) => !file.includes("/mutants/"))

const codeOf = (file: string): string => readFileSync(`properties/${file}`, "utf8").replaceAll(/\/\*[^]*?\*\/|^\s*\/\/.*$/gm, "")

const matching = (files: readonly string[], pattern: RegExp): readonly string[] =>
  files.filter((file) => pattern.test(codeOf(file))).toSorted()

const engineWork =
  /\bconsole\.|\bprocess\.std(?:out|err)\.write|(?<![.\w])(?:say|writeFinding|keepRun|storeRun|runCommand|runWithHelp|readWords|parseArgs|startThreads|registerHooks)[(<]|new Worker\(/

it("no simulated campaign prints, runs a command line, starts threads or writes the corpus", () => {
  // These run real processes, or compare tools.
  const others = /^campaigns\/(?:processes|tla)\/|\/real\.ts$/
  expect(
    matching(
      simulations.filter((file) => !others.test(file)),
      engineWork,
    ),
  ).toEqual([
    // The simulator that the engine starts.
    "worlds/server/loading/threads.ts",
  ])
  expect(matching(["engine/campaign.ts", "engine/search.ts"], engineWork)).toHaveLength(2)
})

it("campaigns are definitions or walks, except the one that combines several walks", () => {
  expect(matching(simulations, /\bcampaignCommand\b/)).toEqual(["campaigns/invariants/main.ts"])
})

/** A search in a message, or in a line, a note or an entry of a log. The words for these are the same in all checks. */
const parsing =
  /\b(?:message|what|line|note|entry\.text)\.(?:includes|startsWith|endsWith|match|matchAll|indexOf|search)\(|\.(?:test|exec)\((?:\w+\.)*(?:message|what|note)\)|\b(?:log|ensemble\.entries)(?:\[|\.(?:find|filter|some|every|flatMap|join)\w*\(|\.slice\(\w*\)\.)/

it("no check and no shrinker searches in a log line or a message", () => {
  const judges = [
    ...filesIn(
      "engine/scenarios",
      "rounds",
      "worlds/disk",
      ...["checks", "conditions", "faults", "operator", "recipes", "service"].map((name) => `worlds/server/${name}`),
    ),
    "engine/shrinking.ts",
    "engine/recovery-notes.ts",
    "worlds/server/runs.ts",
    "worlds/server/parts.ts",
    "campaigns/server/scenarios.ts",
    "campaigns/leases/judge.ts",
    "campaigns/leases/report.ts",
    "campaigns/leases/coverage-points.ts",
  ]
  expect(matching(judges, parsing)).toEqual([
    // The first and the last check what the log tells an operator. Real processes report their events only in their logs.
    "engine/recovery-notes.ts",
    "rounds/log.ts",
    // Its results only select the events of a report.
    "rounds/named.ts",
    "worlds/server/checks/log.ts",
  ])
})

/** A regular expression or a search that is applied to a text. */
const searching =
  /\bRegExp\b|\.(?:test|exec|match|matchAll|search|replace|replaceAll)\(|\b(?:message|text|line|place)\.(?:includes|startsWith|endsWith|indexOf|split)\(/

it("the reports of full-server simulations get their facts as data", () => {
  const reports = [
    ...["moments", "causes", "story", "troubles", "pages", "campaign"].map((name) => `campaigns/server/${name}.ts`),
    "campaigns/leases/report.ts",
    "campaigns/disk/report.ts",
    "engine/report/log-page.ts",
    "engine/report/timeline.ts",
  ]
  expect(matching(reports, searching)).toEqual([])
  expect(matching(["rounds/named.ts", "worlds/server/checks/log.ts"], searching)).toHaveLength(2)
  // These get only a text from `src`: a message of the audit, a line of a log or of a trace, or the error that has ended a server.
  expect(matching(simulations, /(?:rounds|\.)\/named\.ts"/)).toEqual([
    "rounds/round.ts",
    "worlds/server/checks/core-steps.ts",
    "worlds/server/checks/log.ts",
    "worlds/server/checks/wire-checks.ts",
    "worlds/server/service/verdict.ts",
  ])
})
