/** Reports about simulated runs lead to the cause of a violation. */
import { expect, it } from "vitest"
import { causesOf } from "../../../../properties/campaigns/server/causes.ts"
import type { RecordedRun } from "../../../../properties/campaigns/server/moments.ts"
import { violation } from "../../../../properties/engine/violation.ts"
import type { PacketEvent } from "../../../../properties/worlds/server/packet-log.ts"

/** A packet from server 1 to server 2, which arrives 1 ms later. */
const packet = (
  atMs: number,
  type: string,
  zxid: number,
  transaction?: Pick<PacketEvent, "content" | "paths" | "sessions">,
): readonly PacketEvent[] => {
  const sent = { atMs, logged: 0, from: 1, to: 2, text: `${type} 0x${zxid.toString(16)}`, packet: type, zxids: [zxid], ...transaction }
  return [sent, { ...sent, atMs: atMs + 1, sentAs: 0 }]
}

const claim = violation("AdvertisedIsDurable", "a claim is wrong", { zxids: [0x101] })

const run: RecordedRun = {
  wrong: [],
  records: [
    { atMs: 5, server: 1, level: "INFO", text: "epoch 1 is established" },
    { atMs: 15, server: undefined, text: claim.message, violation: claim },
  ],
  packets: [
    ...packet(10, "PROPOSAL", 0x101, { content: "session 0xa1: create /a/b", sessions: ["0xa1"], paths: ["/a/b"] }),
    ...packet(20, "COMMIT", 0x101),
    ...packet(30, "PROPOSAL", 0x102, { content: "session 0xb2: delete /a/bc", sessions: ["0xb2"], paths: ["/a/bc"] }),
  ],
  histories: [
    { client: "c1", entries: [{ _tag: "told", event: "created", path: "/a/b", atMs: 25 }] },
    { client: "c2", entries: [{ _tag: "opened", session: "0xb2", timeoutMs: 4000, atMs: 7 }] },
  ],
}

it("shows the last event of each server and client with the node of a violation, and none with a similar node", () => {
  expect(causesOf({ ...run, wrong: [violation("CachesCatchUp", "a cache is stale", { clients: ["c1"], paths: ["/a/b"] })] })).toEqual([
    "the last events with /a/b:",
    "   0.020 s  server 1: sends COMMIT 0x101 to server 2 (session 0xa1: create /a/b)",
    "   0.021 s  server 2: gets COMMIT 0x101 from server 1 (session 0xa1: create /a/b)",
    "   0.025 s  c1: event: created /a/b",
  ])
})

it("shows the session of a client if the violation concerns nothing else, whatever its message says", () => {
  expect(causesOf({ ...run, wrong: [violation("RecipesFinish", "it waits for the lock /a/b of c1", { clients: ["c2"] })] })).toEqual([
    "the last events with 0xb2:",
    "   0.007 s  c2: session 0xb2 with a timeout of 4000 ms",
    "   0.030 s  server 1: sends PROPOSAL 0x102 to server 2 (session 0xb2: delete /a/bc)",
    "   0.031 s  server 2: gets PROPOSAL 0x102 from server 1 (session 0xb2: delete /a/bc)",
  ])
})

it("leaves out the events after a violation that was found at once", () => {
  const lines = causesOf({ ...run, wrong: [claim] })
  expect(lines.map((line) => line.slice(0, 10))).toEqual(["the last e", "   0.010 s", "   0.011 s"])
})

it("shows the first event that a mutant changes", () => {
  const correct = { ...run, packets: run.packets?.filter(({ text }) => !text.startsWith("COMMIT")) ?? [] }
  const lines = causesOf(run, correct)
  const after = (title: string): string | undefined => lines[lines.indexOf(title) + 1]
  expect(after("with the fault, it continues:")).toContain("0.020 s  server 1: sends COMMIT 0x101")
  expect(after("without the mutant:")).toContain("0.025 s  c1: event")
  expect(causesOf(run, run)).toEqual(["the run without the mutant has the same packets, replies and logs"])
})
