/** Compares the traces of single servers with module ZabCore. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { loadFormulas } from "../../../properties/worlds/machine/specification.ts"
import { judgeFrom } from "../../../properties/campaigns/machine/walk.ts"
import { runCheckTrace } from "../../../properties/commands/check-trace/command.ts"
import { wrongStepIn } from "../../../properties/worlds/zab/checks/recorded-core.ts"
import { openServerTrace } from "../../../properties/traces/zab/server-trace.ts"
import { repairRules } from "../../../properties/traces/zab/changes.ts"
import { coreRules } from "../../../properties/worlds/zab/checks/core.ts"
import { zabHeader } from "../../../src/protocol/trace/zab-steps.ts"
import { recordedIn } from "../../properties/worlds/machine/recorded.ts"
import { findings, serverRun } from "../../properties/worlds/machine/runs.ts"
import { textOf } from "../traces.ts"

const tracesOf = (...run: Parameters<typeof recordedIn>) =>
  [...recordedIn(...run)].map(([server, { zab }]) => ({
    server,
    trace: openServerTrace("zab.ndjson", new TextEncoder().encode(textOf(zab))),
  }))

/** The traces of a random run of server state machines, which continues after a violation. */
const tracesIn = async (seed: number, mutant?: string) => tracesOf(await serverRun(seed, { mutant, only: "none" }), mutant)

/** The first trace with a step that breaks a rule, or this rule. */
const firstWrong = async (runs: number, mutant?: string, rule?: string) => {
  for (let seed = 1; seed <= runs; seed++)
    for (const { server, trace } of await tracesIn(seed, mutant)) {
      const wrong = wrongStepIn(trace.events())
      if (wrong !== undefined && wrong.rule === (rule ?? wrong.rule))
        return { ...wrong, server, lines: Array.from(trace.events(), ({ text }) => text) }
    }
  return undefined
}

it("allows the runs of the protocol", async () => {
  expect(await firstWrong(25)).toBeUndefined()
})

it.each([
  ["LeaderEpochLate", "PromisesLaterEpoch"],
  ["CountObserversInZab", "CommitsWithQuorum"],
  ["EpochAtUptodate", "AdoptsWithHistory"],
  ["EpochBeforeHistory", "AdoptsWithHistory"],
  ["AckBeforeLog", "AdoptsWithHistory"],
])("finds that the mutant %s breaks the rule %s", async (mutant, rule) => {
  expect((await firstWrong(100, mutant, rule))?.rule).toBe(rule)
})

it("finds a wrong step of one server in each stored run in which the ensemble leaves the proved modules", async () => {
  const formulas = await loadFormulas()
  // These change the input or the state of Zab outside of its steps, where no recorder sees it.
  const unrecorded = ["EarlyInformDropped", "ImpossibleTruncationSkipped", "ResumesOffice"]
  const wrong = findings.readCorpus().filter(({ finding }) => {
    if (finding.constants.begun || finding.mutant === undefined || unrecorded.includes(finding.mutant)) return false
    const { first, steps } = findings.runOf(finding)
    const judge = judgeFrom(formulas, first, [...coreRules, ...repairRules])
    return steps.some(({ after }) => judge(after) !== undefined)
  })
  expect(wrong.length).toBeGreaterThan(5)
  const missed = wrong.filter(({ finding }) => tracesOf(finding, finding.mutant).every(({ trace }) => !wrongStepIn(trace.events())))
  expect(missed.map(({ file }) => file)).toEqual([])
})

/** A follower in epoch 2 that has logged and acknowledged one proposal, and these further steps: action, packet, and changes of the state. */
const follower = (...more: readonly (readonly [string, object | undefined, object])[]): readonly string[] => {
  const members = [1, 2, 3].map((id) => ({ id, role: "participant" }))
  const disk = { acceptedEpoch: 1, currentEpoch: 1, logged: "0x100000001" }
  let after: object = { ...disk, role: "FOLLOWING", phase: "DISCOVERY", processed: disk.logged }
  const steps: typeof more = [
    ["Follow", undefined, {}],
    ["HearLeaderInfo", { type: "LEADERINFO", epoch: 2 }, {}],
    ["WriteAcceptedEpoch", undefined, { acceptedEpoch: 2 }],
    ["HearDiff", { type: "DIFF", zxid: disk.logged }, {}],
    ["HearNewLeader", { type: "NEWLEADER", epoch: 2 }, {}],
    ["WriteCurrentEpoch", undefined, { currentEpoch: 2 }],
    ["HearUptodate", { type: "UPTODATE" }, { phase: "BROADCAST" }],
    ["HearProposal", { type: "PROPOSAL", zxid: "0x200000001" }, {}],
    ["Flush", undefined, { logged: "0x200000001" }],
    ...more,
  ]
  const events = steps.map(([action, packet, changes]) => {
    after = { ...after, ...changes }
    return action === "Start" ? { action, server: 1, members, disk: after } : { action, server: 1, from: 2, packet, sent: {}, after }
  })
  return [{ action: "Start", server: 1, members, disk }, ...events].map((event) => JSON.stringify(event))
}

it.each([
  ["keeps its disk in a restart", "Start", {}, undefined],
  ["loses a flushed transaction in a restart", "Start", { logged: "0x100000001" }, "KeepsWhatCounts"],
  ["loses its promise in a restart", "Start", { acceptedEpoch: 1 }, "PromisesLaterEpoch"],
  ["logs a transaction that it has not received", "Flush", { logged: "0x200000002" }, "WritesForItsLeader"],
  ["shows a proposal before its commit", "Flush", { processed: "0x200000001" }, "ShowsCommitted"],
])("judges a follower that %s", (_, action, changes, rule) => {
  const wrong = wrongStepIn(follower([action, undefined, changes]).map((text, line) => ({ line, text })))
  expect(wrong && [wrong.line, wrong.rule]).toEqual(rule && [10, rule])
})

it("check-trace names the rule", async () => {
  const { server, lines, line } = (await firstWrong(100, "EpochAtUptodate"))!
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-core-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, "zab.ndjson")
  writeFileSync(file, `${[JSON.stringify(zabHeader(server)), ...lines].join("\n")}\n`)
  const printed: string[] = []
  const print = (text: string): void => void printed.push(text)
  expect(await runCheckTrace([file], print, print)).toBe(1)
  expect(printed.at(-1)).toContain(`  line ${line} breaks the rule AdoptsWithHistory of the proved module ZabCore`)
})

it("check-trace is undecided if an event lacks a field that the rules need", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-core-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, "zab.ndjson")
  const start = {
    server: 1,
    action: "Start",
    members: [
      { id: 1, role: "participant" },
      { id: 2, role: "participant" },
      { id: 3, role: "participant" },
    ],
    disk: { acceptedEpoch: 1, currentEpoch: 1, logged: "0x100000001", base: "0x0" },
  }
  writeFileSync(file, [zabHeader(1), start, { action: "Lead", server: 1 }].map((line) => `${JSON.stringify(line)}\n`).join(""))
  const printed: string[] = []
  const print = (text: string): void => void printed.push(text)
  expect([await runCheckTrace([file], print, print), printed.join()]).toEqual([2, expect.stringContaining("not checked from line 3 on")])
})
