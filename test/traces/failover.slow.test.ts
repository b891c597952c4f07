/** Traces tie failure detection and handover to module PartitionsContract. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import type { Edit } from "../../properties/engine/mutants/loader.ts"
import { runCheckTrace } from "../../properties/commands/check-trace/command.ts"

const ignore = (): void => {}

const actionsIn = (text: string): readonly string[] => [...new Set(text.match(/(?<="action":")\w+/g))]

/** The exit code of `check:trace` for the simulated run, the recorded actions, and the rejected ones. */
const checked = async (...edits: readonly Edit[]) => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-failover-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  execFileSync(process.execPath, [join(import.meta.dirname, "failover-run.ts"), folder, ...edits.map((edit) => JSON.stringify(edit))])
  const files = [1, 2, 3].map((id) => join(folder, `${id}.ndjson`))
  const lines: string[] = []
  const print = (line: string): void => void lines.push(line)
  const code = await runCheckTrace(["--json", ...files], print, print)
  return {
    code,
    recorded: actionsIn(files.map((file) => readFileSync(file, "utf8")).join("")),
    rejected: actionsIn(lines.map((line) => (JSON.parse(line) as { event: string | null }).event).join("")),
  }
}

it("the specification allows a run with a cut, a handover, a silent leader and a kill", async () => {
  const { code, recorded, rejected } = await checked()
  expect([code, rejected]).toEqual([0, []])
  expect(recorded).toEqual(expect.arrayContaining(["Report", "LeaveRole", "HandOver", "HearHandOver", "Appoint", "Crash"]))
})

it("the specification allows the trace that version 0.4.0 has written of this run", async () => {
  const file = join(import.meta.dirname, "traces/failover-0.4.0.ndjson")
  expect(await runCheckTrace([file], ignore, ignore)).toBe(0)
})

it.each([
  [
    "a server leads before a quorum has chosen it",
    "Appoint",
    "extensions/heartbeats/choice.ts",
    'other?.state === "LOOKING" && other.choice === id',
    "true",
  ],
  [
    "a follower leaves a silent leader without a quorum that agrees",
    "LeaveRole",
    "extensions/heartbeats/reach.ts",
    "({ hasPreVoteQuorum }) => hasPreVoteQuorum",
    "() => true",
  ],
  ["a link counts as broken after three beats", "Report", "extensions/heartbeats/times.ts", "silenceMinMs = 700", "silenceMinMs = 500"],
  [
    "a leader names a successor that lacks its last write",
    "HandOver",
    "extensions/handover/successor.ts",
    " && !participantsBehind(view.state).includes(id)",
    "",
  ],
  ["the servers follow another server than the successor", "Appoint", "zookeeper/peer/steps.ts", "leader: end.successor", "leader: 2"],
] as const)("it rejects the run if %s", async (_, action, file, from, to) => {
  expect(await checked({ file: `protocol/${file}`, from, to })).toMatchObject({ code: 1, rejected: [action] })
})
