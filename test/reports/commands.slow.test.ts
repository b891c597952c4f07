// The reports of all commands, for stored runs and shortest counterexamples, so that no generator changes them. `vitest run -u` renews the files.
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import type { Run } from "../../packages/viewer/run.ts"

const programs = {
  campaign: "properties/commands/campaign/main.ts",
  explore: "properties/commands/explore/main.ts",
  "check:trace": "properties/commands/check-trace/main.ts",
  "check:model": "src/cli/check-model/main.ts",
}

const outputOf = (command: string): string => {
  const [name, ...args] = command.split(" ")
  const cwd = fileURLToPath(new URL("../..", import.meta.url))
  const { stdout, stderr } = spawnSync(process.execPath, [programs[name as keyof typeof programs], ...args], { cwd, encoding: "utf8" })
  return stdout || stderr
}

/** Omits progress lines, durations, and the line numbers of modules. */
const reportOf = (command: string): string => {
  const output = outputOf(command)
  return (/^VIOLATED[^]*^Repeat with.*\n/m.exec(output)?.[0] ?? output).replaceAll(/(?<=\.tla):\d+|\s+\([\d.]+\s+s,\s+embedded\)/g, "")
}

const stored = (campaign: string): string => `campaign ${campaign} --replay test/reports/runs/${campaign}.json`
const model = (name: string): string => `check:model --engine embedded --workers 1 --model ${name}`

it.each([
  ["campaign-folded", stored("invariants")],
  ["campaign-rule", stored("zab")],
  ["campaign-liveness", stored("elections")],
  ["campaign-machine", stored("machine")],
  ["campaign-disk", "campaign disk --replay epochs/one-crash/1 --mutant AckBeforeFlush --seed 1"],
  ["exploration", "explore elections --mutant MarkerEarly"],
  ["trace", "check:trace test/reports/runs/rejected.ndjson"],
  ["model-invariant", model("mutant-reconfig-any-change")],
  ["model-liveness", model("mutant-partition-no-appointment")],
  ["model-refinement", model("mutant-sync-refines-zab-epoch-before-history")],
])("%s", async (name, command) => {
  const report = reportOf(command)
  expect(report.split("\n").length).toBeLessThanOrEqual(80)
  await expect(report).toMatchFileSnapshot(`snapshots/${name}.txt`)
})

// The times in these runs change with the server's code, so they have no snapshots.
it.each([
  [
    "server --replay properties/corpus/server/mutant-LogUnsynced.json",
    /correct would be: .*file: the sync of [^]*sends ACK \d+\.\d+ to server[^]*! AdvertisedIsDurable is violated here/,
  ],
  [
    "leases --replay properties/corpus/leases/mutant-WriteMadeTwice.json",
    /in Forward: `.*client\.unsent.*` is false[^]*Forward session.*\n.*! the specification does not allow/,
  ],
  [
    "service --replay properties/corpus/server/mutant-VersionIgnored.json",
    /transaction (\d+\.\d+) \([^]*of (client [\d.]+),[^]*badVersion[^]*PROPOSAL \1 [^]*\2: .* ⇒ done by zxid \1[^]*! ConditionsHold is violated here/,
  ],
  [
    "service --replay properties/corpus/server/mutant-LostSyncHidesWrite.json",
    /setData \/\S+ with version \d+ of session 0x\w+ gets badVersion instead of ok/,
  ],
])("campaign %s", (args, step) => {
  const output = outputOf(`campaign ${args}`)
  expect(output).toMatch(/^\nVIOLATED: .*\n {2}Property: [^]*\nLegend: [^]*\nRepeat with: .*\n$/)
  expect(output).toMatch(step)
  expect(output.split("\n").length).toBeLessThanOrEqual(80)
})

it("prints each line of the violation in the README", () => {
  const readme = readFileSync(new URL("../../README.md", import.meta.url), "utf8")
  const [, command = "", excerpt = ""] = /^\$ npx zoocheck (explore .*)\n([^`]*)```/m.exec(readme) ?? []
  expect(excerpt).toMatch(/ 9 {2}HearDiff .*\n.*! server 3: processed is 1\.2; correct would be 1\.1\n/)
  const report = reportOf(command)
  for (const line of excerpt.split("\n")) expect(report).toContain(line.replace(/ *…$/, ""))
})

it.each([
  ["machine --mutant StandaloneIgnored", /AskStandalone .*\n.*! server \d: nominee.isChecked is true; correct would be false\n/],
  [
    "service --mutant WriteNotRepeated",
    /in HearClient: `.*client\.unsent.*` is false[^]*! server 2: the reaction to Serve is \[…, .*; correct would be \[…, sends REQUEST/,
  ],
])("explore %s marks the first wrong step", (args, step) => {
  expect(reportOf(`explore ${args}`)).toMatch(step)
})

/** The data of a page. */
const runIn = (page: string): Run => JSON.parse(/id="run">(.*)<\/script>/.exec(page)?.[1] ?? "") as Run

it("marks the first wrong step on the page of an exploration", () => {
  expect(runIn(outputOf("explore zab --mutant HeaderAdvances --html")).steps[8]?.differences).toEqual([
    { what: "server 3: processed", here: "1.2", correct: "1.1" },
  ])
})

it.each([
  ["disk --bound removal --mutant TruncateOldestFirst", { verdict: "violated", properties: ["Restartable"] }, ["Restartable"]],
  ["disk --bound new-server", { verdict: "holds", bounds: [{ bound: "disk --bound new-server" }] }, []],
  ["drift elections --bound weighted --mutant StaleVoteEpoch", { verdict: "different" }, ["Next"]],
])("explore %s prints JSON and a page", (args, json, violated) => {
  expect(JSON.parse(outputOf(`explore ${args} --json`))).toMatchObject(json)
  const { violations, command } = runIn(outputOf(`explore ${args} --html`))
  expect([violations.map(({ property }) => property), command]).toEqual([violated, `npm run explore -- ${args}`])
})

it.each(["", " failover", " disk", " drift"])("explore%s knows both formats, and takes only one", (name) => {
  expect(outputOf(`explore${name} --json --html`)).toMatch(/^--json and --html exclude each other/)
})

it("prints the log of a campaign that has no other result as JSON", () => {
  expect(JSON.parse(outputOf("campaign sets --runs 3 --seed 1 --json"))).toMatchObject({ campaign: "sets", exitCode: 0, properties: [] })
})

it("shows the end of a long value, and a mutant that changes no step", () => {
  expect(reportOf(model("mutant-recovery-replay-fatal"))).toMatch(
    /image = [^]*label\s+1\.1[^]*REPLAY_FAILED[^]*! correct would be that this state satisfies Restartable/,
  )
})

it("shows the definitions of a LET whose body is false", () => {
  expect(reportOf(model("mutant-sync-window-skips-sync"))).toMatch(/Formula NoGaps .*: LET ends == /)
})

it("prints one violation for several threads, and the statistics only with --verbose", () => {
  const command = "campaign zab --mutant LeaderEpochLate --threads 2 --seed 1 --no-keep"
  const output = outputOf(command)
  expect(output.match(/VIOLATED|is violated; shrinking|steps were validated|CPU time/g)).toEqual(["is violated; shrinking", "VIOLATED"])
  expect(outputOf(`${command} --verbose`)).toMatch(/CPU time[^]*VIOLATED[^⋮]*\nRepeat with: .*\n$/)
})
