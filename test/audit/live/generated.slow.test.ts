// The judge accepts the histories of a perfect server, and finds each mistake that is planted into them.
import { describe, expect, it } from "vitest"
import type { Entry, Node } from "../../../src/audit/live/clients/history.ts"
import type { Recorded } from "../../../src/audit/live/judging/evidence.ts"
import { type Guarantee, judge } from "../../../src/audit/live/judging/verdict.ts"
import { Random } from "../../../src/base/random.ts"
import { generateHistory } from "./generated-history.ts"

describe("the history of a perfect server", () => {
  it("has no violation, and leaves nothing undecided", () => {
    for (let seed = 1; seed <= 40; seed += 1) {
      const { histories, last, living } = generateHistory({ clients: 8, operations: 600, seed })
      expect({ seed, ...judge(histories, last, { living }) }).toEqual({ seed, violations: [], undecided: [] })
    }
  })
})

type Answer = Extract<Entry, { readonly _tag: "answered" }>

/** The entries of a client that has received nothing after some point, although the servers have executed its requests. */
const withoutEnd = (entries: readonly Entry[], from: number): readonly Entry[] => {
  const [asked, sentMs]: [Answer["asked"][], number[]] = [[], []]
  const before = entries.slice(0, from)
  const left = entries.slice(from).flatMap((entry): readonly Entry[] => {
    if (entry._tag === "opened") return [entry]
    if (entry._tag === "answered") {
      asked.push(entry.asked)
      sentMs.push(entry.sentMs)
    }
    return entry._tag === "lost"
      ? [{ _tag: "lost", unanswered: [...asked.splice(0), ...entry.unanswered], sentMs: [...sentMs.splice(0), ...entry.sentMs] }]
      : []
  })
  return [...before, ...left, { _tag: "lost", unanswered: asked, sentMs }]
}

it.each([1, 2, 3, 4, 5])("a perfect server is not accused if clients miss its replies, with seed %i", (seed) => {
  const { histories, last, living } = generateHistory({ clients: 8, operations: 600, seed })
  const random = new Random(seed)
  for (let run = 0; run < 10; run += 1) {
    const missed = histories.map(({ client, entries }) => ({
      client,
      entries: random.chance(0.5) ? entries : withoutEnd(entries, random.between(1, entries.length)),
    }))
    for (const tree of [last, undefined]) expect(judge(missed, tree, { living }).violations).toEqual([])
  }
})

/** Changes one entry of a history: the first one after the middle for which `changed` returns other entries. */
const plant = (recorded: Recorded, changed: (entry: Entry, before: readonly Entry[]) => readonly Entry[] | undefined): Recorded => {
  let isDone = false
  const histories = recorded.histories.map(({ client, entries }) => ({
    client,
    entries: entries.flatMap((entry, index) => {
      const other = isDone || index < entries.length / 2 ? undefined : changed(entry, entries.slice(0, index))
      isDone ||= other !== undefined
      return other ?? [entry]
    }),
  }))
  if (!isDone) throw new Error("this history has no place for the mistake")
  return { ...recorded, histories }
}

const isRead = (entry: Entry): entry is Answer => entry._tag === "answered" && entry.asked._tag === "data"

/** Replaces the node in a read. */
const withNode = (entry: Entry, changed: (node: Node) => Node | undefined): readonly Entry[] | undefined => {
  const [sight] = isRead(entry) ? entry.sights : []
  const node = sight?.node ? changed(sight.node) : undefined
  return sight === undefined || node === undefined ? undefined : [{ ...(entry as Answer), sights: [{ ...sight, node }] }]
}

/** A state of the same node that was already replaced. */
const olderState = (entry: Entry, before: readonly Entry[]): readonly Entry[] | undefined =>
  withNode(entry, ({ mzxid }) => {
    const [sight] = isRead(entry) ? entry.sights : []
    const older = before.filter(isRead).find(({ sights }) => sights[0]?.path === sight?.path && (sights[0]?.node?.mzxid ?? mzxid) < mzxid)
    return older?.sights[0]?.node ?? undefined
  })

const mistakes: Readonly<Record<string, readonly [Guarantee, (recorded: Recorded) => Recorded]>> = {
  "a lost event": [
    "WatchesNotLost",
    (recorded) => plant(recorded, (entry) => (entry._tag === "told" && entry.event === "dataChanged" ? [] : undefined)),
  ],
  "a repeated event": [
    "WatchesNotRepeated",
    (recorded) => plant(recorded, (entry) => (entry._tag === "told" ? [entry, entry] : undefined)),
  ],
  "an event of another kind": [
    "WatchesNotRepeated",
    (recorded) =>
      plant(recorded, (entry) => (entry._tag === "told" && entry.event === "dataChanged" ? [{ ...entry, event: "deleted" }] : undefined)),
  ],
  "an outdated read": ["ReadsInOrder", (recorded) => plant(recorded, olderState)],
  "a wrong version": [
    "VersionsCount",
    (recorded) => plant(recorded, (entry) => withNode(entry, (node) => ({ ...node, version: node.version + 1 }))),
  ],
  "data that nobody has written": [
    "ReadsReturnWrites",
    (recorded) => plant(recorded, (entry) => withNode(entry, (node) => ({ ...node, data: "x" }))),
  ],
  "a decreasing zxid": [
    "ZxidsNeverDecrease",
    (recorded) =>
      plant(recorded, (entry) =>
        entry._tag === "answered" && entry.asked._tag === "sync" ? [{ ...entry, zxid: 2 ** 32, floor: 0 }] : undefined,
      ),
  ],
  "an outdated sync": [
    "ReadsAfterSync",
    (recorded) =>
      plant(recorded, (entry) =>
        entry._tag === "answered" && entry.asked._tag === "sync" ? [{ ...entry, floor: entry.zxid + 1 }] : undefined,
      ),
  ],
  "a lost node": [
    "AcknowledgedIsKept",
    ({ last, ...recorded }) => {
      const [lost] = [...(last?.nodes.keys() ?? [])].filter((path) => path.startsWith("/queue/"))
      const nodes = new Map([...(last?.nodes ?? [])].filter(([path]) => path !== lost))
      return { ...recorded, last: last && { ...last, nodes } }
    },
  ],
  "a session id given twice": [
    "SessionIdsUnique",
    ({ histories: [first, second, ...others], ...recorded }) => ({
      ...recorded,
      histories: [
        first,
        second && { ...second, entries: [first?.entries[0], ...second.entries.slice(1)] },
        ...others,
      ] as Recorded["histories"],
    }),
  ],
}

describe("a history with a mistake", () => {
  it.each(Object.entries(mistakes))("is refused: %s", (_, [guarantee, changed]) => {
    for (let seed = 1; seed <= 5; seed += 1) {
      const { histories, last, living } = changed(generateHistory({ clients: 8, operations: 600, seed }))
      const { violations } = judge(histories, last, { living })
      expect([seed, violations[0]?.guarantee, violations[0]?.what]).toEqual([seed, guarantee, expect.any(String)])
    }
  })

  it("is refused without the help of zxids", () => {
    const write = (sentMs: number, zxid: number, version: number): Entry => ({
      _tag: "answered",
      asked: { _tag: "change", changes: [{ _tag: "set", path: "/a", data: `${zxid}` }] },
      zxid,
      err: 0,
      floor: 0,
      sights: [{ path: "/a", node: { data: `${zxid}`, czxid: 1, mzxid: zxid, version, owner: "" } }],
      sentMs,
      receivedMs: sentMs + 1,
    })
    const histories = [
      { client: "a", entries: [write(0, 3, 2)] },
      { client: "b", entries: [write(2, 2, 1)] },
    ]
    const { violations } = judge(histories, undefined)
    expect(violations).toEqual([
      {
        guarantee: "LinearizableWrites",
        what: "/a: no order of 2 requests of a, b explains their results",
        evidence: [
          { client: "a", index: 0 },
          { client: "b", index: 0 },
        ],
      },
    ])
  })
})
