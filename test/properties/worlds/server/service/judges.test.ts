// The checks of the campaign `service` on histories that were written by hand: a correct one, and for each property an incorrect one.
import { describe, expect, it } from "vitest"
import type { Zxid } from "../../../../../src/base/zxid.ts"
import { errorCode } from "../../../../../src/request/error-code.ts"
import { type Entry, type EventName, type History, numberOf, type Sent } from "../../../../../src/audit/live/clients/history.ts"
import { answerTo, askedOf } from "../../../../../src/audit/live/clients/recorder.ts"
import type { Reply } from "../../../../../src/request/reply.ts"
import type { Request } from "../../../../../src/request/request.ts"
import { openAcl } from "../../../../../src/store/tree/acl.ts"
import type { Txn, TxnRecord } from "../../../../../src/store/tree/txn.ts"
import { judge } from "../../../../../src/audit/live/judging/verdict.ts"
import type { Guarantee } from "../../../../../src/audit/live/judging/violation.ts"
import { ofService } from "../../../../../properties/worlds/server/checks/properties.ts"
import { pointsIn } from "../../../../../properties/worlds/server/service/coverage-points.ts"

/** A request, a reply or another observation of a client, in the order of the run. */
type Fact =
  | { readonly client: number; readonly asked: Sent }
  | { readonly client: number; readonly answered: number; readonly entry: (sent: Sent) => Entry }
  | { readonly client: number; readonly isLost?: true; readonly entry?: Entry }

type Run = { readonly facts: readonly Fact[]; readonly records: readonly TxnRecord[]; readonly identities?: readonly string[] }

const session = 7n
const at = (counter: number, epoch = 1): Zxid => ({ epoch, counter })
const nothing = new Uint8Array(0)

const asked = (id: number, request: Request, client = 0, xid = id): Fact => ({ client, asked: { session, id, xid, request } })
const committed = (counter: number, txn: Txn, cxid = 0): TxnRecord => ({
  header: { clientId: session, cxid, zxid: at(counter), time: 5n },
  txn,
  digest: null,
  rest: nothing,
})
/** `floor` is the newest zxid that any client had received before the request. */
const answered = (id: number, counter: number, reply?: Reply, err = 0, client = 0, floor = 0, more: object = {}): Fact => ({
  client,
  answered: id,
  entry: (sent) => ({
    ...answerTo(askedOf(sent.request), { zxid: at(counter), err }, reply, {
      floor: floor === 0 ? 0 : numberOf(at(floor)),
      sentMs: 0,
      receivedMs: 0,
    }),
    sent,
    reply,
    ...more,
  }),
})
const told = (event: EventName, path: string): Fact => ({ client: 0, entry: { _tag: "told", event, path } })
const opened: Entry = { _tag: "opened", session: "0x7", timeoutMs: 6000, server: 1 }
const connected: Fact = { client: 0, entry: opened }
const lost: Fact = { client: 0, isLost: true }
/** A server without a quorum. */
const readOnly = { isReadOnly: true }
const refused = (silentMs: number): Fact => ({ client: 0, entry: { _tag: "expired", silentMs } })

/** The histories of the clients. */
const historiesOf = ({ facts, identities = [] }: Pick<Run, "facts" | "identities">): readonly History[] =>
  [...new Set(facts.map(({ client }) => client))].map((number) => {
    let waiting: readonly Sent[] = []
    const lose = (): Entry => {
      const sent = waiting
      waiting = []
      return { _tag: "lost", unanswered: sent.map(({ request }) => askedOf(request)), sentMs: sent.map(() => 0), sent }
    }
    const entries = facts.flatMap((fact): readonly Entry[] => {
      if (fact.client !== number) return []
      if ("asked" in fact) {
        waiting = [...waiting, fact.asked]
        return []
      }
      if (!("answered" in fact)) return fact.isLost === true ? [lose()] : fact.entry === undefined ? [] : [fact.entry]
      const sent = waiting.find(({ id }) => id === fact.answered)
      waiting = waiting.filter((one) => one !== sent)
      return sent === undefined ? [] : [fact.entry(sent)]
    })
    return { client: `client ${number}`, identities, entries: [...entries, lose()] }
  })

const create: Request = { _tag: "create", path: "/a", data: nothing, acl: openAcl, flags: 0, ttl: -1n }
const created: Txn = { _tag: "create", path: "/a", data: nothing, acl: openAcl, ephemeral: false, parentCVersion: 1 }
const change: Request = { _tag: "setData", path: "/a", data: nothing, version: -1 }
const changed: Extract<Txn, { readonly _tag: "setData" }> = { _tag: "setData", path: "/a", data: nothing, version: 1 }
const exists: Request = { _tag: "exists", path: "/a", watch: true }
const sync: Request = { _tag: "sync", path: "/a" }
const synced: Reply = { _tag: "sync", path: "/a" }
const began = committed(1, { _tag: "createSession", timeOut: 6000 })
const ended: Txn = { _tag: "closeSession", paths: [] }
const stat = {
  czxid: at(2),
  mzxid: at(2),
  pzxid: at(2),
  ctime: 5n,
  mtime: 5n,
  ephemeralOwner: 0n,
  version: 0,
  cversion: 0,
  aversion: 0,
  dataLength: 0,
  numChildren: 0,
}
const done: Reply = { _tag: "create", path: "/a" }

/** A client waits for a node, creates it, and sees it. */
const right: Run = {
  facts: [
    connected,
    asked(1, exists),
    answered(1, 1, undefined, errorCode.noNode),
    asked(2, create),
    told("created", "/a"),
    answered(2, 2, done),
    asked(3, sync),
    answered(3, 2, synced),
  ],
  records: [began, committed(2, created, 2)],
}

const restore: Request = {
  _tag: "setWatches",
  relativeZxid: at(1),
  data: [],
  exist: ["/a"],
  child: [],
  persistent: [],
  persistentRecursive: [],
}

/** A client waits for a node, and loses its connection. Another client creates the node. */
const returning = (...events: readonly Fact[]): Run => ({
  facts: [
    asked(9, create, 1),
    connected,
    asked(1, exists),
    answered(1, 1, undefined, errorCode.noNode),
    lost,
    connected,
    asked(2, restore),
    ...events,
    answered(2, 2, { _tag: "setWatches" }),
  ],
  records: [began, committed(2, created, 9)],
})

/** The correct run, followed by more facts of its clients. */
const then = (...facts: readonly Fact[]): Run => ({ ...right, facts: [...right.facts, ...facts] })

const wrong: Readonly<Partial<Record<Guarantee, Run>>> = {
  ZxidsNeverDecrease: then(asked(4, sync), answered(4, 1, synced)),
  ValidReplies: then({ client: 0, entry: { _tag: "wrong", what: "got an invalid frame" } }),
  ReadsInOrder: then(asked(4, { ...exists, watch: false }), answered(4, 2, undefined, errorCode.noNode)),
  ConditionsHold: { facts: [asked(1, create)], records: [began, committed(2, { _tag: "error", err: errorCode.nodeExists }, 1)] },
  WrittenOnce: {
    facts: [...right.facts, asked(4, change)],
    records: [...right.records, committed(3, changed, 4), committed(4, { ...changed, version: 2 }, 4)],
  },
  WritesInOrder: {
    facts: [asked(1, create), asked(2, { ...create, path: "/b" })],
    records: [began, committed(2, { ...created, path: "/b" }, 2), committed(3, created, 1)],
  },
  WatchBeforeState: {
    ...right,
    facts: [
      ...right.facts.filter((fact) => !("entry" in fact && typeof fact.entry === "object" && fact.entry._tag === "told")),
      told("created", "/a"),
    ],
  },
  WatchesNotLost: returning(),
  WatchesInOrder: {
    facts: [
      ...right.facts,
      asked(4, exists),
      answered(4, 2, { _tag: "exists", stat }),
      asked(5, { ...exists, path: "/b" }),
      answered(5, 2, undefined, errorCode.noNode),
      told("created", "/b"),
      told("deleted", "/a"),
    ],
    records: [...right.records, committed(3, { _tag: "delete", path: "/a" }), committed(4, { ...created, path: "/b" })],
  },
  WatchesNotRepeated: then(told("created", "/a")),
  LinearizableWrites: then(asked(4, create), answered(4, 2, done, 0, 0, 2)),
  ReadsAfterSync: then(asked(4, sync, 1), answered(4, 1, synced, 0, 1, 2)),
  EphemeralsEndWithSession: { facts: [asked(1, create)], records: [began, committed(2, ended), committed(3, created, 1)] },
  SessionsEndInTime: then(refused(1000)),
  SessionContinues: then(lost, { client: 0, entry: { ...opened, session: "0x8" } }),
}

const violated = (run: Run, transactions: readonly TxnRecord[] | "incomplete" = run.records): readonly string[] => [
  ...new Set(judge(historiesOf(run), undefined, { transactions, silenceMs: 2600 }).violations.map(({ guarantee }) => guarantee)),
]

describe("a message", () => {
  const later = (request: Request, txn: Txn): Run => ({
    facts: [...right.facts, asked(4, request)],
    records: [...right.records, committed(3, txn, 4)],
  })
  const nodeText = "/a has version 0 of 0x100000002"

  it.each([
    [
      later({ ...change, version: 5 }, changed),
      `transaction 0x100000003 (setData /a to version 1), for the request "setData /a if version 5" of client 0, must have failed with badVersion; before it, ${nodeText}`,
    ],
    [
      later(change, { _tag: "error", err: errorCode.noNode }),
      `transaction 0x100000003 (error noNode), for the request "setData /a" of client 0, must have succeeded; before it, ${nodeText}`,
    ],
    [
      later({ ...create, path: "/b" }, { ...created, path: "/c" }),
      'transaction 0x100000003 (create /c), for the request "create /b" of client 0, has the wrong effect: it changes /c, but must change /b; before it, /b does not exist',
    ],
    [
      later(create, created),
      `transaction 0x100000003 (create /a), for the request "create /a" of client 0, must have failed with nodeExists; before it, ${nodeText}`,
    ],
    [wrong.ReadsInOrder!, `client 0 got noNode instead of success, for "exists /a" at zxid 0x100000002; then, ${nodeText}`],
    [
      then(asked(4, { ...exists, watch: false }), answered(4, 2, { _tag: "exists", stat: { ...stat, cversion: 3 } })),
      `client 0 got a reply whose stat.cversion is 3 instead of 0, for "exists /a" at zxid 0x100000002; then, ${nodeText}`,
    ],
  ])("has the disputed request, its client, and the state that decides about it (%#)", (run, what) => {
    const { violations } = judge(historiesOf(run), undefined, { transactions: run.records })
    expect(violations).toContainEqual(expect.objectContaining({ what, evidence: [{ client: "client 0", index: expect.any(Number) }] }))
  })
})

describe("the checks", () => {
  it("accept the zxid -1 only for a ping, and no other old zxid", () => {
    const replied = (request: Request, zxid: number) => violated(then(asked(4, request), answered(4, 0, undefined, 0, 0, 0, { zxid })))
    expect(replied({ _tag: "ping" }, -1)).toEqual([])
    expect(replied({ _tag: "ping" }, numberOf(at(1)))).toContain("ZxidsNeverDecrease")
    expect(replied(sync, -1)).toContain("ZxidsNeverDecrease")
  })

  it("accept correct runs", () => {
    expect(violated(right)).toEqual([])
    expect(violated(then(refused(6000)))).toEqual([])
    expect(violated(then(asked(4, { _tag: "closeSession" }), lost, refused(10)))).toEqual([])
    expect(violated(returning(told("created", "/a")))).toEqual([])
  })

  it("have an incorrect run for each property", () => {
    expect([...Object.keys(wrong), "AcknowledgedIsKept"].toSorted()).toEqual(Object.keys(ofService).toSorted())
  })

  it.each(Object.entries(wrong))("find the violation of %s", (name, run) => {
    expect(violated(run)).toContain(name)
  })

  it("find an event without a watch", () => {
    expect(violated({ facts: [told("created", "/a")], records: [began] })).toEqual(["WatchesNotRepeated"])
  })

  it("distinguish requests with the same number on different connections", () => {
    const facts = [asked(1, { ...create, path: "/lost" }, 0, 1), lost, asked(2, create, 0, 1), answered(2, 2, done)]
    expect(violated({ facts, records: [began, committed(2, created, 1)] })).toEqual([])
    expect(violated({ facts, records: [began, committed(2, created, 1), committed(3, { ...created, path: "/lost" }, 1)] })).toEqual([
      "WritesInOrder",
    ])
  })
})

describe("a server without a quorum", () => {
  const joined = (readOnlyServer: "accepted" | "refused"): Fact => ({ client: 0, entry: { ...opened, readOnly: readOnlyServer } as Entry })

  it("may refuse writes, and answer reads with transactions that are not committed", () => {
    const facts = [
      joined("accepted"),
      asked(4, create),
      answered(4, 2, undefined, errorCode.notReadOnly, 0, 0, readOnly),
      asked(5, { ...exists, watch: false }),
      answered(5, 9, undefined, errorCode.noNode, 0, 0, readOnly),
    ]
    expect(violated(then(...facts))).toEqual([])
  })

  it("leaves its clients their watches", () => {
    const facts = [
      joined("accepted"),
      asked(1, exists),
      answered(1, 1, undefined, errorCode.noNode, 0, 0, readOnly),
      lost,
      { client: 0, entry: { ...opened, session: "0x8" } as Entry },
      asked(2, restore),
      told("created", "/a"),
      answered(2, 2, { _tag: "setWatches" }),
    ]
    expect(violated({ facts: [asked(9, create, 1), ...facts], records: [began, committed(2, created, 9)] })).toEqual([])
  })

  it("must serve only clients that accept it, and only such a server may refuse writes", () => {
    expect(violated(then(joined("refused")))).toEqual(["ValidReplies"])
    expect(violated(then(asked(4, create), answered(4, 2, undefined, errorCode.notReadOnly)))).toEqual(["ValidReplies"])
  })
})

describe("watches that a client registers again with several requests", () => {
  const accepted: Reply = { _tag: "setWatches" }
  /** The first request has other paths, and the second one the node that was created meanwhile. */
  const divided = (firstZxid: number, ...rest: readonly Fact[]): Run => ({
    ...returning(),
    facts: [
      ...returning().facts.slice(0, -2),
      asked(2, { ...restore, exist: [] }),
      asked(3, restore),
      answered(2, firstZxid, accepted),
      ...rest,
    ],
  })

  it("have their events before the last reply", () => {
    for (const firstZxid of [1, 2]) expect(violated(divided(firstZxid, told("created", "/a"), answered(3, 2, accepted)))).toEqual([])
    expect(violated(divided(2, answered(3, 2, accepted)))).toEqual(["WatchesNotLost"])
  })

  it("need no events if the connection ends before the last reply", () => {
    expect(violated(divided(2, lost))).toEqual([])
  })
})

describe("containers and TTL nodes", () => {
  const ttl = 10n
  const timed: Request = { ...create, _tag: "createTTL", flags: 5, ttl }
  const removedAt = (time: bigint): TxnRecord => {
    const { header, ...rest } = committed(3, { _tag: "deleteContainer", path: "/a" })
    return { header: { ...header, clientId: 0n, time }, ...rest }
  }

  it("are removed by the leader, but not too early", () => {
    const records = [began, committed(2, { ...created, _tag: "createTTL", ttl }, 1)]
    expect(violated({ facts: [asked(1, timed)], records: [...records, removedAt(16n)] })).toEqual([])
    expect(violated({ facts: [asked(1, timed)], records: [...records, removedAt(15n)] })).toEqual(["ConditionsHold"])
    expect(violated({ facts: [asked(1, create)], records: [began, committed(2, created, 1), removedAt(16n)] })).toEqual(["ConditionsHold"])
  })
})

describe("access control lists", () => {
  const acl = [{ perms: 1, scheme: "digest", id: "ann:x" }]
  const hidden = committed(2, { ...created, acl }, 1)
  const read: Request = { _tag: "getACL", path: "/a" }
  const readBy = (identities: readonly string[]): Run => ({
    facts: [asked(1, { ...create, acl }), answered(1, 2, done), asked(2, read), answered(2, 2, undefined, errorCode.noAuth)],
    records: [began, hidden],
    identities,
  })

  it("decide which requests must fail", () => {
    expect(violated(readBy([]))).toEqual([])
    expect(violated(readBy(["ann:x"]))).toEqual(["ReadsInOrder"])
    expect(violated(readBy(["super"]))).toEqual(["ReadsInOrder"])
  })

  it("decide who gets watch events", () => {
    const changes = (...events: readonly Fact[]): Run => ({
      facts: [asked(1, exists), answered(1, 1, undefined, errorCode.noNode), asked(2, { ...create, acl }), ...events, answered(2, 2, done)],
      records: [began, committed(2, { ...created, acl }, 2)],
    })
    expect(violated(changes())).toEqual([])
    expect(violated(changes(told("created", "/a")))).toContain("WatchesNotRepeated")
  })

  it("hide a deletion, which the client learns after a reconnection", () => {
    const run = (...events: readonly Fact[]): Run => ({
      facts: [
        asked(1, create),
        answered(1, 2, done),
        asked(2, exists),
        answered(2, 2, { _tag: "exists", stat }),
        asked(3, { _tag: "setACL", path: "/a", acl, version: -1 }),
        answered(3, 3, { _tag: "setACL", stat: { ...stat, aversion: 1 } }),
        asked(4, { _tag: "delete", path: "/a", version: -1 }),
        answered(4, 4, { _tag: "delete" }),
        lost,
        connected,
        asked(5, restore),
        ...events,
        answered(5, 4, { _tag: "setWatches" }),
      ],
      records: [
        began,
        committed(2, created, 1),
        committed(3, { _tag: "setACL", path: "/a", acl, version: 1 }, 3),
        committed(4, { _tag: "delete", path: "/a" }, 4),
      ],
    })
    expect(violated(run(told("deleted", "/a")))).toEqual([])
    expect(violated(run(told("dataChanged", "/a")))).toEqual(["WatchesNotRepeated"])
  })

  it("can have the identities of a client in any order", () => {
    const ids = ["ann:x", "bob:x"].map((id) => ({ perms: 31, scheme: "digest", id }))
    const facts = [asked(1, { ...create, acl: [{ perms: 31, scheme: "auth", id: "" }] }), answered(1, 2, done)]
    for (const stored of [ids, ids.toReversed()])
      expect(violated({ facts, records: [began, committed(2, { ...created, acl: stored }, 1)], identities: ["ann:x", "bob:x"] })).toEqual(
        [],
      )
  })
})

it("ignores the transactions of other clients, which use other nodes", () => {
  const { header, ...rest } = committed(3, { ...created, path: "/zookeeper/quota/a" }, 1)
  expect(violated({ ...right, records: [...right.records, { header: { ...header, clientId: 8n }, ...rest }] })).toEqual([])
})

it("assigns a transaction to the request that can have caused it", () => {
  const remove = (path: string): Request => ({ _tag: "delete", path, version: -1 })
  const facts = [
    asked(1, create),
    answered(1, 2, done),
    asked(2, { ...create, path: "/a/x" }),
    answered(2, 3, { _tag: "create", path: "/a/x" }),
    // The leader refuses this deletion, because the node has a child. The client does not receive the reply.
    asked(3, remove("/a"), 0, 1),
    lost,
    asked(4, remove("/a/x"), 0, 1),
  ]
  const records = [
    began,
    committed(2, created, 1),
    committed(3, { ...created, path: "/a/x" }, 2),
    committed(4, { _tag: "error", err: errorCode.notEmpty }, 1),
    committed(5, { _tag: "delete", path: "/a/x" }, 1),
  ]
  expect(violated({ facts, records })).toEqual([])
})

describe("a reply that needs no transaction, in a local session", () => {
  const replies: Readonly<Record<string, readonly [Request, Fact]>> = {
    "the refusal of an ephemeral node": [{ ...create, path: "/b", flags: 1 }, answered(2, 2, undefined, errorCode.ephemeralOnLocalSession)],
    "the end of the session": [{ _tag: "closeSession" }, answered(2, 2, { _tag: "closeSession" })],
  }

  it.each(Object.entries(replies))("is not compared with the transaction of an earlier request: %s", (_, [request, reply]) => {
    // The client has lost the reply to its first request, and begins again with the same number. The server reports its last transaction.
    const facts = [asked(1, create, 0, 1), lost, asked(2, request, 0, 1), reply]
    expect(violated({ facts, records: [committed(2, created, 1)] })).toEqual([])
    expect(violated({ facts, records: [began, committed(2, created, 1)] })).toContain("ConditionsHold")
  })
})

it("checks what it can without the transactions", () => {
  expect(violated(wrong.ReadsAfterSync ?? right, "incomplete")).toEqual(["ReadsAfterSync"])
  expect(violated(right, "incomplete")).toEqual([])
})

it("counts the coverage points of a run", () => {
  expect(pointsIn(historiesOf(right), [...right.records, committed(3, ended)])).toEqual({
    "event in time": 1,
    "session expired": 1,
  })
})

describe("a read-only server with a deletion that is never committed", () => {
  const joined: Fact = { client: 0, entry: { ...opened, readOnly: "accepted" } }
  const run = (...events: readonly Fact[]): Run => ({
    facts: [
      { client: 1, entry: opened },
      asked(1, create, 1),
      answered(1, 2, done, 0, 1),
      joined,
      asked(2, exists),
      answered(2, 3, undefined, errorCode.noNode, 0, 0, readOnly),
      lost,
      joined,
      asked(3, restore),
      answered(3, 3, { _tag: "setWatches" }, 0, 0, 0, readOnly),
      lost,
      connected,
      asked(4, restore),
      ...events,
      answered(4, 2, { _tag: "setWatches" }),
    ],
    records: [began, committed(2, created, 1)],
  })

  it("keeps a watch for the node, whose event a server with a leader sends once", () => {
    const event = told("created", "/a")
    expect(violated(run(event))).not.toContain("WatchesNotRepeated")
    expect(violated(run(event, event))).toContain("WatchesNotRepeated")
  })
})
