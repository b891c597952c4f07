// Traces of correct runs are allowed. Traces with one change are rejected at the wrong event, and invalid files with the position of the
// error.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { runCheckTrace } from "../../../properties/commands/check-trace/command.ts"
import { TraceError } from "../../../properties/traces/lines.ts"
import { check, linesOfRun, type Loose, opened, textOf } from "./traces.ts"

describe("the trace of a run", () => {
  it.each([
    ["elections", 1],
    ["failover", 2],
    ["catch-up", 9],
    ["recovery", 5],
  ] as const)("of %s, seed %i, is allowed", async (about, seed) => {
    const lines = await linesOfRun(seed, about)
    expect(lines.length).toBeGreaterThan(100)
    expect(await check(textOf(lines))).toEqual({ _tag: "Allowed", events: lines.length - 1 })
  })

  it("is allowed without its optional fields", async () => {
    const [header, ...events] = await linesOfRun(3, "catch-up")
    const bare = events.slice(0, 120).map(({ action, server, from, leader, learner, survive, a, b }) => ({
      action,
      server,
      from,
      leader,
      learner,
      survive,
      a,
      b,
    }))
    expect(await check(textOf([header, ...bare]))).toEqual({ _tag: "Allowed", events: bare.length })
  })

  it.each([{}, { epoch: 1 }])("can contain OBSERVERINFO, which is FOLLOWERINFO in the specification: %j", async (fields) => {
    const [header] = await linesOfRun(3, "catch-up")
    const event = { action: "HearFollowerInfo", server: 1, from: 2, packet: { type: "OBSERVERINFO", ...fields } }
    const [read] = [...opened(textOf([header, event])).events()]
    expect(read?.record["packet"]).toEqual({ type: "FOLLOWERINFO", ...fields })
  })
})

const lines = await linesOfRun(9, "catch-up")

const find = (what: (event: Loose) => boolean, from = 1): number => {
  const at = lines.findIndex((line, index) => index >= from && what(line))
  if (at < 0) throw new Error("the run has no such event")
  return at
}

const nested = (event: Loose, ...keys: readonly string[]): Loose => keys.reduce((inner, key) => inner[key] as Loose, event)

const acts =
  (action: string) =>
  (event: Loose): boolean =>
    event["action"] === action

const sends = (event: Loose): boolean => Object.keys(event["sent"] ?? {}).length > 0

/** Changes of a recorded run, one for each type of event. `undefined` removes the event. */
const alterations: readonly (readonly [what: string, which: (event: Loose) => boolean, change: ((event: Loose) => void) | undefined])[] = [
  ["without a promise", acts("WriteAcceptedEpoch"), undefined],
  ["without a connection", acts("Follow"), undefined],
  ["without the receipt of a proposal", acts("HearProposal"), undefined],
  ["without a transaction in the log", acts("AppendTxn"), undefined],
  ["with another action", acts("HearDiff"), (event) => void (event["action"] = "HearUptodate")],
  ["with another server", acts("WriteAcceptedEpoch"), (event) => void (event["server"] = (event["server"] as number) === 1 ? 2 : 1)],
  ["with another sender", acts("HearFollowerInfo"), (event) => void (event["from"] = event["server"])],
  ["with another leader", acts("Follow"), (event) => void (event["leader"] = event["server"])],
  ["with another packet", acts("HearLeaderInfo"), (event) => void (nested(event, "packet")["epoch"] = 77)],
  ["with another proposal", acts("HearProposal"), (event) => void (nested(event, "packet")["zxid"] = "0x4d00000001")],
  ["with another accepted epoch", acts("WriteAcceptedEpoch"), (event) => void (nested(event, "after")["acceptedEpoch"] = 77)],
  ["with another current epoch", acts("WriteCurrentEpoch"), (event) => void (nested(event, "after")["currentEpoch"] = 77)],
  ["with another end of the log", acts("AppendTxn"), (event) => void (nested(event, "after")["logged"] = "0x4d00000001")],
  ["with another durable end", acts("AppendTxn"), (event) => void (nested(event, "after")["durable"] = "0x4d00000001")],
  ["with another role", acts("Lead"), (event) => void (nested(event, "after")["role"] = "LOOKING")],
  ["with another phase", acts("HearUptodate"), (event) => void (nested(event, "after")["phase"] = "SYNCHRONIZATION")],
  ["with another mode", acts("HearNewLeader"), (event) => void (nested(event, "after")["mode"] = "NONE")],
  ["with another processed zxid", acts("HearUptodate"), (event) => void (nested(event, "after")["processed"] = "0x4d00000001")],
  ["with more applied", acts("HearUptodate"), (event) => void (nested(event, "after")["applied"] = 999)],
  ["with another window", acts("HearUptodate"), (event) => void (nested(event, "after")["window"] = ["0x4d00000001"])],
  ["with nothing pending", acts("HearProposal"), (event) => void (nested(event, "after")["pending"] = [])],
  ["with something queued", acts("Lead"), (event) => void (nested(event, "after")["queue"] = ["0x100000001"])],
  ["with another number of tasks", acts("HearNewLeader"), (event) => void (nested(event, "after")["tasks"] = 99)],
  ["with another place of a learner", acts("HearFollowerInfo"), (event) => void (nested(event, "after")["learners"] = {})],
  ["with nothing sent", sends, (event) => void (event["sent"] = {})],
  [
    "with something more sent",
    (event) => sends(event) && acts("Propose")(event),
    (event) => void Object.values(event["sent"] as Record<string, unknown[]>)[0]?.push({ type: "UPTODATE" }),
  ],
]

describe("a changed trace is rejected", () => {
  it.each(alterations)("%s", async (_, which, change) => {
    const at = find(which)
    const changed = structuredClone(lines)
    const event = changed[at]
    if (change === undefined || event === undefined) changed.splice(at, 1)
    else change(event)
    const outcome = await check(textOf(changed))
    expect(outcome._tag).toBe("Rejected")
    // A missing event may be noticed only at a later step that needs it.
    if (outcome._tag === "Rejected" && change !== undefined) expect(outcome.events).toBe(at - 1)
  })
})

const refusals: readonly (readonly [what: string, text: () => string, message: string])[] = [
  ["an empty file", () => "", "t.ndjson:1: the file is empty; the first line of a trace is its header"],
  ["a header alone", () => textOf(lines.slice(0, 1)), "t.ndjson:1: the trace ends with its header"],
  ["no header", () => textOf(lines.slice(1, 5)), `t.ndjson:1: 'trace' is missing: the first line of a trace is its header`],
  [
    "a header without members",
    () => textOf([{ ...lines[0], members: [] }, lines[1]]),
    "t.ndjson:1: 'members' is []: at least one participant with a weight above 0 is expected",
  ],
  ["a window that is no number", () => textOf([{ ...lines[0], window: "5" }, lines[1]]), `t.ndjson:1: 'window' is "5": a whole number`],
  [
    "an unknown field in the header",
    () => textOf([{ ...lines[0], disks: {} }, lines[1]]),
    "t.ndjson:1: 'disks' is not a field of the header",
  ],
  ["no JSON", () => `${textOf(lines.slice(0, 2))}what?\n`, `t.ndjson:3: every line must be a JSON object, but this is "what?"`],
  [
    "an unknown action",
    () => textOf([lines[0], { action: "Win", server: 1 }]),
    `t.ndjson:2: 'action' is "Win": one of these actions is expected`,
  ],
  ["a stranger", () => textOf([lines[0], { action: "Lead", server: 99 }]), "t.ndjson:2: 'server' is 99: one of the members"],
  ["an unknown field", () => textOf([lines[0], { action: "Lead", server: 1, round: 1 }]), "t.ndjson:2: 'round' is not a field of Lead"],
  [
    "a packet that is none",
    () => textOf([lines[0], { action: "HearDiff", server: 1, packet: { type: "HELLO" } }]),
    `t.ndjson:2: 'packet.type' is "HELLO": one of FOLLOWERINFO`,
  ],
  [
    "a counter that the spec does not have",
    () => textOf([lines[0], { action: "Flush", server: 1, after: { logged: "0x100000010" } }]),
    `t.ndjson:2: 'after.logged' is "0x100000010": the specification supports up to 15 transactions in an epoch`,
  ],
  [
    "a cut of one server",
    () => textOf([lines[0], { action: "Cut", a: 1, b: 1 }]),
    "t.ndjson:2: 'b' is 1: a server other than 1 is expected",
  ],
]

describe("an invalid trace file", () => {
  it.each(refusals)("is refused: %s", async (_, text, message) => {
    const error = await check(text()).then(
      () => undefined,
      (thrown: unknown) => thrown,
    )
    expect(error).toBeInstanceOf(TraceError)
    expect((error as TraceError).message).toContain(message)
  })

  it("is read event by event", () => {
    const events = opened(textOf([...lines.slice(0, 3), { action: "Win" }])).events()
    expect(events.next().value).toMatchObject({ line: 2 })
    expect(events.next().value).toMatchObject({ line: 3 })
    expect(() => events.next()).toThrow("t.ndjson:4:")
  })
})

describe("npm run check:trace", () => {
  const said = async (
    text: string,
    ...options: readonly string[]
  ): Promise<{ readonly code: number; readonly lines: readonly string[] }> => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-zab-trace-"))
    try {
      const file = join(folder, "run.ndjson")
      writeFileSync(file, text)
      const out: string[] = []
      const write = (line: string): void => void out.push(line.replaceAll(file, "run.ndjson"))
      const code = await runCheckTrace([...options, file], write, write)
      return { code, lines: out }
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  }

  it("recognizes a trace of Zab by its header, and reports that it is allowed", async () => {
    const {
      code,
      lines: [line = ""],
    } = await said(textOf(lines))
    expect(code).toBe(0)
    expect(line).toMatch(/^run\.ndjson: allowed, \d+ events in /)
  })

  it("reports the first forbidden event, and the allowed steps", async () => {
    const changed = structuredClone(lines)
    const at = find(acts("HearProposal"))
    nested(changed[at] ?? {}, "after")["pending"] = []
    const { code, lines: text } = await said(textOf(changed))
    expect(code).toBe(1)
    expect(text[0]).toContain(
      `run.ndjson:${at + 1}: rejected, the specification does not allow this event after the ${at - 1} events before it`,
    )
    expect(text.join("\n")).toContain("    HearProposal")
    expect(text.some((line) => line.includes("after.pending: specified ["))).toBe(true)
  })

  it("refuses --missing and TLC", async () => {
    expect(await said(textOf(lines), "--missing", "2")).toMatchObject({ code: 2 })
    expect(await said(textOf(lines), "--engine", "tlc")).toMatchObject({ code: 2 })
  })
})
