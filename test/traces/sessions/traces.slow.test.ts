// Tests traces of sessions: correct runs are allowed, wrong ones are rejected at the wrong event, and the real service produces correct
// ones.
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { runCheckTrace } from "../../../properties/commands/check-trace/command.ts"
import { TraceError } from "../../../properties/traces/lines.ts"
import { checkEmbedded, type Outcome } from "../../../properties/traces/embedded.ts"
import { openSessionTrace } from "../../../properties/traces/sessions/trace-file.ts"
import { textOf, traceOfRun } from "./run.ts"

const check = async (lines: readonly unknown[]): Promise<Outcome> =>
  checkEmbedded(openSessionTrace("t.ndjson", new TextEncoder().encode(textOf(lines))))

const header = { trace: "zoocheck/1", protocol: "sessions", servers: [1, 2], leader: 1, clients: ["c1", "c2"], nodes: ["/a", "/b"] }
const first = "0x100000001"
const second = "0x100000002"

/**
 * A client begins a session with server 2, sets a watch, creates a node, and sends a read without waiting for the reply. Then server 1
 * becomes the leader, and the client connects to it.
 */
const good = [
  { action: "Begin", client: "c1", server: 2 },
  { action: "Order", server: 2, txn: { zxid: first, type: "begin", client: "c1", paths: [] } },
  { action: "Apply", server: 1, sent: {}, after: { sessions: ["c1"] } },
  { action: "Apply", server: 2, sent: { c1: [{ type: "begin" }] } },
  { action: "Hear", client: "c1", packet: { type: "begin" } },
  { action: "Watch", client: "c1", zxid: first },
  { action: "Ask", client: "c1", op: "create", paths: ["/a"] },
  { action: "ReadBehind", client: "c1", sent: {} },
  { action: "Order", server: 2, txn: { zxid: second, type: "create", client: "c1", paths: ["/a"] } },
  { action: "Apply", server: 1, sent: {}, after: { owner: { "/a": "c1" }, pzxid: second } },
  { action: "Apply", server: 2, sent: { c1: [{ type: "event" }, { type: "create", zxid: second }, { type: "read", zxid: second }] } },
  { action: "Hear", client: "c1", packet: { type: "event" } },
  { action: "FailOver", server: 1, last: second },
  { action: "Connect", client: "c1", server: 1, sent: {} },
  { action: "Read", client: "c1", zxid: second },
]

const withEvent = (index: number, event: object): readonly unknown[] => [header, ...good.with(index, { ...good[index]!, ...event })]

describe("a trace of sessions", () => {
  it("is allowed if it is correct", async () => {
    expect(await check([header, ...good])).toEqual({ _tag: "Allowed", events: good.length })
  })

  it.each([
    [
      "the watch event arrives after the reply",
      10,
      { sent: { c1: [{ type: "create", zxid: second }, { type: "event" }, { type: "read", zxid: second }] } },
    ],
    [
      "the watch event is missing",
      10,
      {
        sent: {
          c1: [
            { type: "create", zxid: second },
            { type: "read", zxid: second },
          ],
        },
      },
    ],
    [
      "a read after a write returns the old state",
      10,
      { sent: { c1: [{ type: "event" }, { type: "create", zxid: second }, { type: "read", zxid: first }] } },
    ],
    ["a read is answered before the write", 7, { sent: { c1: [{ type: "read", zxid: first }] } }],
    ["a node has another owner on a server", 9, { after: { owner: { "/b": "c1" } } }],
    ["a learner applies a transaction before the leader", 2, { server: 2 }],
    ["a transaction belongs to another client", 8, { txn: { zxid: second, type: "create", client: "c2", paths: ["/a"] } }],
    ["a failover loses an applied transaction", 12, { last: first }],
    ["a server refuses a client that has seen no newer transaction", 13, { action: "TurnAway" }],
  ] as const)("is rejected if %s", async (_, index, event) => {
    expect(await check(withEvent(index, event))).toMatchObject({ _tag: "Rejected", events: index })
  })

  it.each([
    ["an unknown leader", [{ ...header, leader: 3 }, good[0]], "t.ndjson:1: 'leader' is 3: one of the servers"],
    ["only a header", [header], "t.ndjson:1: the trace ends with its header"],
    [
      "an unknown action",
      [header, { action: "Win", client: "c1" }],
      `t.ndjson:2: 'action' is "Win": one of these actions is expected: Ask`,
    ],
    ["an unknown client", [header, { action: "Break", client: "c9" }], `t.ndjson:2: 'client' is "c9": one of c1, c2`],
    ["a zxid without a transaction", [header, good[0], { action: "Read", client: "c1", zxid: second }], "t.ndjson:3: 'zxid'"],
    ["an unknown field", [header, { action: "Break", client: "c1", why: 1 }], "t.ndjson:2: 'why' is not a field of Break"],
  ] as const)("is refused with %s", async (_, lines, message) => {
    await expect(check(lines)).rejects.toThrow(TraceError)
    await expect(check(lines)).rejects.toThrow(message)
  })

  it("is recognized by npm run check:trace", async () => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-session-trace-"))
    try {
      const file = join(folder, "run.ndjson")
      const said: string[] = []
      const run = (lines: readonly unknown[]): Promise<number> => {
        writeFileSync(file, textOf(lines))
        const say = (line: string): void => void said.push(line.replaceAll(file, "run.ndjson"))
        return runCheckTrace([file], say, say)
      }
      expect(await run([header, ...good])).toBe(0)
      expect(await run(withEvent(2, { server: 2 }))).toBe(1)
      expect(said[0]).toMatch(/^run\.ndjson: allowed, 15 events in /)
      expect(said[1]).toContain("run.ndjson:4: rejected, the specification does not allow this event after the 2 events before it")
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  })
})

const moduleUrl = (path: string): string => JSON.stringify(new URL(path, import.meta.url))

/** The trace of a run in another process, which loads the service with a mutant. */
const withMutant = (name: string, seed: number): readonly unknown[] => {
  const program = `import { plant } from ${moduleUrl("../../../properties/engine/mutants/loader.ts")}
import { sourceMutants } from ${moduleUrl("../../../properties/worlds/server/mutants/sources.ts")}
plant(sourceMutants.${name}.edits)
const { traceOfRun } = await import(${moduleUrl("run.ts")})
console.log(JSON.stringify(traceOfRun(${seed})))`
  const options = ["--disable-warning=ExperimentalWarning", "--input-type=module", "--eval", program]
  return JSON.parse(execFileSync(process.execPath, options, { encoding: "utf8" })) as readonly unknown[]
}

describe("the service for clients", () => {
  const seeds = Array.from({ length: 12 }, (_, index) => index + 1)

  it.each([true, false])(
    "takes only steps that the specification allows, with clients that restart their request numbers: %s",
    async (numberAnew) => {
      const outcomes = await Promise.all(seeds.map((seed) => check(traceOfRun(seed, { numberAnew }))))
      expect(outcomes.map(({ _tag }) => _tag)).toEqual(seeds.map(() => "Allowed"))
    },
  )

  it("does not close connections because of late errors if clients continue their request numbers", () => {
    const reasons = seeds.flatMap((seed) =>
      traceOfRun(seed, { numberAnew: false }).flatMap((line) => ("reason" in line ? [line.reason] : [])),
    )
    expect(reasons).toEqual([])
  })

  it.each([
    ["WatchAfterReply", 2],
    ["WatchesOnlyRegistered", 12],
    ["MovedSessionNotRefused", 3],
    ["ClosingAcceptsCreate", 18],
    ["SyncAnsweredEarly", 3],
  ] as const)("with the mutant %s takes a forbidden step, with seed %i", async (name, seed) => {
    expect(await check(traceOfRun(seed))).toMatchObject({ _tag: "Allowed" })
    expect(await check(withMutant(name, seed))).toMatchObject({ _tag: "Rejected" })
  })
})
