/** The wait of a read for a noticed transaction: its order, its end, and its limits. */
import { describe, expect, it } from "vitest"
import { usualSizes } from "../../src/base/sizes.ts"
import { lastZxid } from "../../src/store/tree/apply.ts"
import { settings, type Talk } from "./alone.ts"
import { create, get, leader, set, withTree } from "./noticing-leader.ts"
import { answered, asking } from "./talking.ts"

const noWatches = { data: [], exist: [], child: [], persistent: [], persistentRecursive: [] }

const xidsAt = (talk: Talk) => answered(talk).map(({ xid }) => xid)

describe("the end of a session", () => {
  const unlisted = { settings: { prepare: { ...settings.prepare, closeSessionTxnEnabled: false } } }

  it.each([
    ["lists its nodes", undefined],
    ["does not list its nodes", unlisted],
  ])("that %s removes a node that is only noticed itself", (_, options) => {
    const { open, reader, announce, commit } = withTree(options)
    const owner = open()
    owner.say(asking(1, create("/lock", 1)))
    owner.say(asking(2, { _tag: "closeSession" }))
    announce()
    reader.say(asking(1, get("/lock")))
    commit()
    expect(answered(reader)).toEqual([])
    commit()
    expect(answered(reader).map(({ err }) => err)).toEqual([-101])
  })

  it("that does not list its nodes delays reads only if it has some", () => {
    const { open, reader, announce, notice } = withTree(unlisted)
    open().say(asking(1, { _tag: "closeSession" }))
    announce()
    reader.say(asking(1, get("/a/writer")))
    notice({ _tag: "closeSession" })
    reader.say(asking(2, get("/a/writer")))
    expect(xidsAt(reader)).toEqual([1])
  })

  it("ends its connection before a later read is answered", () => {
    const { client, session, service, announce, flush } = leader()
    service.forwarded(1, { sessionId: session.sessionId, cxid: 0, opcode: -11, request: new Uint8Array(), authinfo: null })
    announce()
    client.say(asking(1, get("/zookeeper")))
    flush()
    expect([answered(client), client.closed()]).toEqual([[], "session_expired"])
  })
})

it("answers a read at the commit of its notice, however many writes follow", () => {
  const { reader, notice, commit } = withTree()
  notice(set("/a"))
  reader.say(asking(1, get("/a")))
  reader.say(asking(2, get("/ab")))
  notice(set("/a"))
  reader.say(asking(3, get("/a")))
  notice(set("/a"))
  expect(
    [1, 2, 3].map(() => {
      commit()
      return xidsAt(reader)
    }),
  ).toEqual([[1, 2], [3], []])
})

it("does not wait for a proposal without a notice", () => {
  const { reader, writer, notice } = withTree()
  notice(set("/ab"))
  writer.say(asking(1, set("/a")))
  reader.say(asking(1, get("/a")))
  expect(xidsAt(reader)).toEqual([1])
})

it("proposes the write behind a waiting read at once, and answers both in order", () => {
  const { reader, notice, outstanding, flush, tree } = withTree()
  const { counter } = lastZxid(tree)
  notice(set("/a"))
  reader.say(asking(1, get("/a")))
  reader.say(asking(2, set("/a")))
  expect(outstanding).toHaveLength(2)
  flush()
  expect(answered(reader).map(({ xid, zxid }) => [xid, zxid.counter - counter])).toEqual([
    [1, 1],
    [2, 2],
  ])
})

it.each([
  [12_000, 500],
  [2000, 400],
])("with a session timeout of %i ms, stops waiting after %i ms, until the overdue commits arrive", (timeOut, limitMs) => {
  const { open, notice, pass, flush, service } = withTree({ settings: { minSessionTimeoutMs: 2000 } })
  const reader = open(timeOut)
  const after = (ms: number) => {
    pass(ms)
    service.review()
    return xidsAt(reader)
  }
  notice(set("/a"))
  reader.say(asking(1, get("/a")))
  expect([after(limitMs - 1), after(1)]).toEqual([[], [1]])
  notice(set("/a"))
  reader.say(asking(2, get("/a")))
  expect(xidsAt(reader)).toEqual([2])
  flush()
  notice(set("/a"))
  reader.say(asking(3, get("/a")))
  expect([xidsAt(reader), service.earlyCommits()]).toEqual([[], { timing: undefined, delayedReads: 2, timeouts: 1 }])
})

it.each([
  ["keeps", 1],
  ["loses", 0],
])("answers a held read from the next history, which %s the transaction", (_, added) => {
  const { reader, writer, notice, suspend, pass, flush, outstanding, confirm, service, tree } = withTree()
  const { counter } = lastZxid(tree)
  notice(set("/a"))
  reader.say(asking(1, get("/a")))
  writer.leave()
  suspend()
  pass(600)
  service.review()
  if (added > 0) flush()
  outstanding.length = 0
  expect(answered(reader)).toEqual([])
  service.serve("leader", 1)
  confirm()
  expect(answered(reader).map(({ xid, zxid }) => [xid, zxid.counter - counter])).toEqual([[1, added]])
})

describe("a small index", () => {
  const small = { sizes: { ...usualSizes, service: { ...usualSizes.service, noticedChangesMax: 12 } } }

  it("stays exact under a stream of writes to ever new nodes", () => {
    const { reader, notice, commit } = withTree(small)
    notice(create("/n0"))
    for (let number = 1; number < 50; number += 1) {
      notice(create(`/n${number}`))
      reader.say(asking(1, get("/a")))
      reader.say(asking(2, get(`/n${number - 1}`)))
      expect(xidsAt(reader)).toEqual([1])
      commit()
      expect(answered(reader).map(({ err }) => err)).toEqual([0])
    }
  })

  it("lets all reads but setWatches wait for more changes than it can hold", () => {
    const { reader, notice, flush, tree } = withTree(small)
    notice({ _tag: "multi", operations: Array.from({ length: 20 }, (_, number) => create(`/n${number}`)) })
    reader.say(asking(-8, { _tag: "setWatches", ...noWatches, relativeZxid: lastZxid(tree) }))
    reader.say(asking(1, get("/n19")))
    expect(xidsAt(reader)).toEqual([-8])
    flush()
    expect(answered(reader).map(({ err }) => err)).toEqual([0])
  })
})

it("admits waiting reads by the size of the noticed data", () => {
  const { open, notice } = withTree({ admission: { roomBytes: () => 2_000_000 } })
  const readers = Array.from({ length: 10 }, () => open())
  notice(set("/a", new Uint8Array(500_000)))
  // The write takes a quarter of the memory, and a sixth stays spare.
  expect(readers.filter((reader) => reader.offer(asking(1, get("/a"))))).toHaveLength(2)
})

describe("more answers than a turn of the event loop may make", () => {
  /** Seven readers wait for 750 KB each, so a portion ends after three. */
  const withHerd = () => {
    const turns: (() => void)[] = []
    const server = withTree({ nextTurn: (work) => void turns.push(work) })
    const readers = Array.from({ length: 7 }, () => server.open())
    const change = () => server.notice(set("/a", new Uint8Array(250_000)))
    const part = { _tag: "getData", path: "/a", watch: false } as const
    change()
    server.flush()
    change()
    for (const reader of readers) reader.say(asking(1, { _tag: "multiRead", operations: [part, part, part] }))
    const takeTurn = () => turns.splice(0).forEach((work) => work())
    return { ...server, readers, takeTurn, turns, change }
  }

  it("follow in the next turns, and wait for no later write", () => {
    const { readers, commit, change, takeTurn, turns } = withHerd()
    const served = () => readers.flatMap((reader, number) => xidsAt(reader).map(() => number))
    change()
    const portions = [commit, takeTurn, takeTurn].map((step) => {
      step()
      return served()
    })
    expect([portions, turns]).toEqual([[[0, 1, 2], [3, 4, 5], [6]], []])
  })

  it.each(["before", "after"])("do not show a write that their client sends %s the commit", (moment) => {
    const { readers, commit, flush, takeTurn, tree } = withHerd()
    const { counter } = lastZxid(tree)
    if (moment === "after") commit()
    readers[4]!.say(asking(2, set("/a")))
    flush()
    takeTurn()
    expect(answered(readers[4]!).map(({ zxid }) => zxid.counter - counter)).toEqual([1, 2])
  })

  it("count with their real size, and across the transactions of a turn", () => {
    const { readers, reader, writer, notice, flush, takeTurn } = withHerd()
    notice(set("/ab"))
    reader.say(asking(1, get("/ab")))
    writer.say(asking(1, set("/a", new Uint8Array(500_000))))
    const counts = [flush, takeTurn, takeTurn, takeTurn].map((step) => {
      step()
      return [...readers, reader].flatMap(xidsAt).length
    })
    expect(counts).toEqual([3, 2, 2, 1])
  })

  it("also follow in turns when the wait is given up", () => {
    const { readers, pass, service, takeTurn } = withHerd()
    pass(500)
    const counts = [service.review, takeTurn, takeTurn].map((step) => {
      step()
      return readers.flatMap(xidsAt).length
    })
    expect(counts).toEqual([3, 3, 1])
  })
})

it("restores watches at once, and sends the event of a noticed change at its commit", () => {
  const { reader, writer, notice, flush, tree } = withTree()
  const lists = { ...noWatches, relativeZxid: lastZxid(tree) }
  writer.say(asking(1, set("/ab")))
  flush()
  notice(set("/a"))
  reader.say(asking(-8, { _tag: "setWatches", ...lists, data: ["/a", "/ab"] }))
  reader.say(asking(1, get("/a")))
  expect(xidsAt(reader)).toEqual([-1, -8])
  flush()
  expect(xidsAt(reader)).toEqual([-1, 1])
})
