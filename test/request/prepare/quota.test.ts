import { describe, expect, it } from "vitest"
import { errorCode } from "../../../src/request/error-code.ts"
import { creating, type Leader, leaderWith } from "./leader.ts"

const text = (value: string): Uint8Array => new Uint8Array(Buffer.from(value))
const data = (length: number): Uint8Array => new Uint8Array(length)

/** A leader with a quota for /app, which has two nodes with 10 bytes. */
const limited = (limits: string, enforceQuota = true): Leader => {
  const leader = leaderWith({ enforceQuota })
  for (const path of ["/zookeeper/quota/app", "/app"]) leader.ask(creating(path))
  leader.ask(creating("/zookeeper/quota/app/zookeeper_limits", { data: text(limits) }))
  leader.ask(creating("/zookeeper/quota/app/zookeeper_stats", { data: data(0) }))
  leader.ask(creating("/app/old", { data: data(10) }))
  leader.apply()
  return leader
}

const refused = { _tag: "error", err: errorCode.quotaExceeded }
const setData = (length: number) => ({ _tag: "setData", path: "/app/old", data: data(length), version: -1 }) as const

describe("an enforced quota", () => {
  it("refuses a node above the limit, and counts outstanding transactions", () => {
    const leader = limited("count=1,bytes=-1=;byteHardLimit=-1;countHardLimit=3")
    expect(leader.ask(creating("/app/a"))._tag).toBe("create")
    expect(leader.ask(creating("/app/b"))).toEqual(refused)
    expect(leader.ask(creating("/application"))._tag).toBe("create")
    expect(leader.ask({ _tag: "delete", path: "/app/a", version: -1 })._tag).toBe("delete")
    expect(leader.ask(creating("/app/b"))._tag).toBe("create")
    leader.apply()
    expect(leader.ask(creating("/app/c"))).toEqual(refused)
  })

  it("refuses a byte above the limit", () => {
    const leader = limited("count=-1,bytes=-1=;byteHardLimit=15;countHardLimit=-1")
    expect(leader.ask(setData(16))).toEqual(refused)
    expect(leader.ask(setData(12))._tag).toBe("setData")
    expect(leader.ask(creating("/app/a", { data: data(4) }))).toEqual(refused)
    expect(leader.ask(creating("/app/a", { data: data(3) }))._tag).toBe("create")
    expect(leader.ask(setData(12))._tag).toBe("setData")
  })

  it("counts neither a failed multi, nor the nodes of a session that is being closed", () => {
    const leader = limited("countHardLimit=4")
    leader.ask({ _tag: "createSession", timeOut: 4000 })
    leader.ask(creating("/app/owned", { flags: 1 }))
    leader.apply()
    leader.ask(creating("/other"))
    leader.ask({ _tag: "multi", operations: [creating("/app/a"), creating("/app/b")] })
    expect(leader.ask(creating("/app/c"))._tag).toBe("create")
    expect(leader.ask(creating("/app/d"))).toEqual(refused)
    leader.ask({ _tag: "closeSession" })
    expect(leader.ask(creating("/app/d"), { session: 7n })._tag).toBe("create")
    expect(leader.ask(creating("/app/e"), { session: 7n })).toEqual(refused)
  })

  it("does not count the nodes of a session whose end was prepared before the first check", () => {
    const leader = limited("countHardLimit=3")
    leader.ask(creating("/app/owned", { flags: 1 }))
    leader.apply()
    leader.ask({ _tag: "closeSession" })
    expect(leader.ask(creating("/app/a"), { session: 7n })._tag).toBe("create")
    expect(leader.ask(creating("/app/b"), { session: 7n })).toEqual(refused)
  })

  it("refuses less data while the usage stays above the limit, as in ZooKeeper", () => {
    const leader = limited("count=-1,bytes=-1=;byteHardLimit=5;countHardLimit=-1")
    expect(leader.ask(setData(6))).toEqual(refused)
    expect(leader.ask(setData(10))._tag).toBe("setData")
    expect(leader.ask(setData(5))._tag).toBe("setData")
  })

  it("ignores soft limits, unknown limits, and all limits without enforceQuota", () => {
    for (const leader of [limited("count=1,bytes=1"), limited("hardLimit=1"), limited("countHardLimit=1", false)])
      expect(leader.ask(creating("/app/a", { data: data(100) }))._tag).toBe("create")
  })
})

describe.each(["zookeeper_limits", "zookeeper_stats"])("the node %s", (name) => {
  const badArguments = { _tag: "error", err: errorCode.badArguments }
  /** The results of a change, and of a creation. */
  const written = (value: Uint8Array | null) => {
    const leader = limited("count=1")
    leader.ask(creating("/zookeeper/quota/new"))
    return [
      leader.ask({ _tag: "setData", path: `/zookeeper/quota/app/${name}`, data: value, version: -1 }),
      leader.ask(creating(`/zookeeper/quota/new/${name}`, { data: value })),
    ]
  }

  it.each(["", "count=5,bytes=-1", "count=-1,bytes=-1=;byteHardLimit=+5;", "a=9223372036854775807"])("accepts %j", (value) => {
    expect(written(text(value)).map(({ _tag }) => _tag)).toEqual(["setData", "create"])
  })

  it.each([
    null,
    "count=none",
    "count 5",
    "count=",
    "count=5\n",
    ",count=5",
    "byteHardLimit=10MB",
    "a=9223372036854775808",
    "a=1,".repeat(65),
  ])("refuses %j", (value) => expect(written(value === null ? null : text(value))).toEqual([badArguments, badArguments]))

  it("is refused directly below /zookeeper/quota, and has any data elsewhere", () => {
    const leader = leaderWith({})
    expect(leader.ask(creating(`/zookeeper/quota/${name}`, { data: text("count=1") }))).toEqual(badArguments)
    expect(leader.ask(creating(`/${name}`, { data: text("words") }))._tag).toBe("create")
  })
})

it("a limit with a plus sign is enforced", () => {
  expect(limited("countHardLimit=+2").ask(creating("/app/a"))).toEqual(refused)
})
