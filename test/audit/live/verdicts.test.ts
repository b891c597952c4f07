// The verdicts of `zoocheck audit live` for single guarantees: violated, accepted, or undecided after a short run.
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { writeAccepted } from "../../../src/audit/accepted.ts"
import { inapplicableWithout, notForJepsen } from "../../../src/audit/live/exercise.ts"
import { saveHistory } from "../../../src/audit/live/history-file.ts"
import { liveVerdict, summaryOf } from "../../../src/audit/live/report.ts"
import { judgeFile } from "../../../src/audit/live/saved-history.ts"
import { runCheck } from "../../../src/cli/audit/live.ts"
import { newFolder } from "../../apache/servers.ts"
import { generateHistory } from "./generated-history.ts"

/** A history in which a client connects again, and receives this session. */
const historyWith = (session: string): string => {
  const lines = [
    { format: "zoocheck-history", version: 1 },
    { client: "c1", _tag: "opened", session: "0xa", timeoutMs: 40_000, atMs: 1 },
    { client: "c1", _tag: "lost", unanswered: [], sentMs: [], atMs: 2 },
    { client: "c1", _tag: "opened", session, timeoutMs: 40_000, atMs: 3 },
    { _tag: "tree", zxid: 2, sessions: [session] },
    { _tag: "living", sessions: [session] },
    { _tag: "end", lines: 7 },
  ]
  const file = join(newFolder(), "history.ndjson")
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""))
  return file
}

const check = async (session: string, options: Parameters<typeof runCheck>[4] = {}): Promise<readonly [number, string]> => {
  let text = ""
  const outputs = { out: async (some: string) => void (text += some), err: (line: string) => void (text += line) }
  return [await runCheck(historyWith(session), "text", outputs, undefined, options), text]
}

it("reports a session that a server has silently replaced", async () => {
  expect(await check("0xb")).toEqual([1, expect.stringContaining("1 violation of SessionContinues.")])
})

it("names the guarantees that a run has hardly exercised", async () => {
  const [code, text] = await check("0xa")
  expect([code, text]).toEqual([
    2,
    expect.stringContaining("Undecided: no violations, but the run is too short for 23 of the 23 guarantees."),
  ])
  expect(text).toMatch(/^undecided: WatchBeforeState, .*: the run has 0 of 20 necessary watch events$/m)
})

/** Judges a correct history after an edit of its file. */
const judgedWith = async (pattern: RegExp, replacement: string) => {
  const file = join(newFolder(), "history.ndjson")
  await saveHistory(file, generateHistory({ clients: 3, operations: 200, seed: 1 }))
  writeFileSync(file, readFileSync(file, "utf8").replace(pattern, replacement))
  return judgeFile(file)
}

it.each([
  ["nothing", /^$/g, "", undefined],
  ["the line living", /\{"_tag":"living".*/g, '{"client":"other","_tag":"lost","unanswered":[],"sentMs":[]}', '"living"'],
  ["the names of children", /,"names":\[.*?\]/g, "", "the result"],
  ["the data of reads", /("_tag":"data".*"node":\{)"data":"\w+",/g, "$1", "the result"],
  ["the nodes of reads", /("_tag":"exists".*"sights":)\[.*?\]/g, "$1[]", "the result"],
  ["the data of the final tree", /("_tag":"node".*)"data":"\w+",/g, "$1", "of the final tree"],
  ["the time of its expiry", /"_tag":"answered","asked":\{"_tag":"sync".*/, '"_tag":"expired"}', "atMs"],
])("names the gap of a history that lacks %s", async (_, pattern, replacement, gap) => {
  expect((await judgedWith(pattern, replacement)).undecided).toEqual(gap === undefined ? [] : [expect.stringContaining(gap)])
})

it("refuses a history in which two writes have the same data", async () => {
  await expect(judgedWith(/"d2"/g, '"d1"')).rejects.toThrow(/:\d+: the data "d1" is written twice/)
})

it("needs only the guarantees that apply", () => {
  const after = (operations: number) => ({
    violations: [],
    undecided: [],
    exercised: { "checked operations": operations },
    inapplicable: notForJepsen,
  })
  expect([after(99), after(100)].map(liveVerdict)).toEqual(["undecided", "holds"])
  expect(summaryOf(after(100))).toBe("No violations of the 2 guarantees that apply.")
  const servers = [{ id: 1, host: "zk1", port: 2181 }]
  expect(summaryOf({ ...after(100), servers, unnamed: 2 })).toBe("No violations of the 2 guarantees that apply, on 1 of the 3 servers.")
  expect(inapplicableWithout(["multis", "syncs", "ttls"])).toEqual(["MultiIsAtomic", "ReadsAfterSync"])
})

it("accepts violations with a file that it has written", async () => {
  const accepted = join(newFolder(), "accepted.json")
  expect((await check("0xb", { accepted, updateAccepted: true }))[0]).toBe(2)
  expect(await check("0xb", { accepted })).toEqual([2, expect.stringContaining("accepted: SessionContinues: ")])
})

it.each([
  ["SessionContinues", 2],
  ["StatsAreExact", 1],
])("reads a difference of audit answers that accepts %s", async (guarantee, code) => {
  const accepted = join(newFolder(), "accepted.json")
  writeAccepted(accepted, [], [{ id: "sessions/resume", field: "result", guarantees: [guarantee] }], [])
  expect((await check("0xb", { accepted }))[0]).toBe(code)
})
