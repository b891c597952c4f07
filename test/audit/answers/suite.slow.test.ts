// The suite against the reference itself, with simulated time. Some tests change its frames.
import { describe, expect, it } from "vitest"
import { allAreas, cases } from "../../../src/audit/answers/cases.ts"
import { Broken, silentText, type Target } from "../../../src/audit/answers/connection.ts"
import { decoded, encoded } from "../../../src/audit/answers/encoding.ts"
import { featuresOf } from "../../../src/audit/answers/features.ts"
import { generated } from "../../../src/audit/answers/generator.ts"
import { profiles } from "../../../src/audit/answers/profiles.ts"
import { referenceTarget } from "../../../src/audit/answers/reference.ts"
import { acceptedFrom, exitCodeOf } from "../../../src/audit/answers/report.ts"
import { runSuite, type SuiteOptions, type SuiteResult } from "../../../src/audit/answers/suite.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { opCode } from "../../../src/request/request.ts"

const run = (target: Target, given: Partial<SuiteOptions> = {}): Promise<SuiteResult> =>
  runSuite({
    target,
    profile: profiles.zoocheck,
    parent: "/",
    // Conversations at the same time would share the simulated clock.
    areas: allAreas.filter((area) => area !== "expiry"),
    accepted: [],
    seed: 1,
    seconds: Number.POSITIVE_INFINITY,
    conversationsMax: 20,
    stopsEarly: false,
    signal: new AbortController().signal,
    progress: () => undefined,
    ...given,
  })

const differing = ({ rows }: SuiteResult): readonly string[] =>
  rows.flatMap(({ id, verdict }) => (verdict === "supported" ? [] : [`${id} ${verdict}`]))

/** The reference with changed replies. `change` gets the operation and the body of the request. */
const changed = (change: (reply: Buffer, operation: number, request: Buffer) => Buffer): Target => {
  const target = referenceTarget()
  return {
    ...target,
    dial: async (server) => {
      const line = await target.dial(server)
      const sent: Buffer[] = []
      let isFirst = true
      return {
        ...line,
        send: (frames) => {
          sent.push(...frames.map((frame) => Buffer.from(frame)))
          line.send(frames)
        },
        next: async () => {
          const reply = Buffer.from(await line.next())
          if (!isFirst && reply.readInt32BE(0) === -1) return reply
          const request = sent.shift() as Buffer
          const result = isFirst ? reply : change(reply, request.readInt32BE(8), request.subarray(12))
          isFirst = false
          return new Uint8Array(result)
        },
      }
    },
  }
}

const refused = (reply: Buffer, err: number): Buffer => {
  reply.writeInt32BE(err, 12)
  return reply.subarray(0, 16)
}

const withStat: ReadonlySet<number> = new Set([opCode.exists, opCode.getData, opCode.setData])

/** A server that refuses sync, reports a wrong numChildren, and has another error for deleting a parent. */
const threefold = (): Target =>
  changed((reply, operation) => {
    const err = reply.readInt32BE(12)
    if (operation === opCode.sync) return refused(reply, errorCode.systemError)
    if (err === errorCode.notEmpty) return refused(reply, errorCode.badArguments)
    if (err === errorCode.ok && withStat.has(operation)) reply.writeInt32BE(99, reply.length - 12)
    return reply
  })

describe("a correct server", () => {
  it("passes all cases and generated conversations", async () => {
    const result = await run(referenceTarget())
    expect(result).toMatchObject({ skipped: [], generated: { conversations: 20 }, unrepeated: [], left: [], undecided: [] })
    expect([differing(result), result.rows.length]).toEqual([[], cases.length - 3])
  })

  it.each(cases.filter(({ area }) => area === "expiry").map(({ id }) => id))("passes %s", async (id) => {
    expect((await run(referenceTarget(), { caseIds: [id] })).rows).toMatchObject([{ id, verdict: "supported" }])
  })

  it("may have gaps between its zxids, and none in replies to pings", async () => {
    const target = changed((reply, operation) => {
      const offsets =
        reply.readInt32BE(12) === 0 && withStat.has(operation) ? [4, reply.length - 68, reply.length - 60, reply.length - 8] : [4]
      for (const at of offsets) reply.writeBigInt64BE(operation === opCode.ping ? -1n : 2n * reply.readBigInt64BE(at), at)
      return reply
    })
    const caseIds = ["operations/ping", "stats/zxid", "stats/czxid", "stats/mzxid", "stats/pzxid"]
    expect((await run(target, { caseIds })).rows.map(({ verdict }) => verdict)).toEqual(caseIds.map(() => "supported"))
  })
})

describe("a server with several differences", () => {
  it("gets one row for each, and passes when they are accepted, also with another seed", async () => {
    const result = await run(threefold())
    expect(differing(result)).toEqual(["stats/numChildren different", "operations/sync missing", "errors/not-empty different"])
    expect([exitCodeOf(result), result.generated.conversations]).toEqual([1, 20])
    expect(result.rows.find(({ id }) => id === "errors/not-empty")?.finding?.ignored).toEqual([])
    const accepted = acceptedFrom(result)
    expect(exitCodeOf(await run(threefold(), { accepted, seed: 2 }))).toBe(0)
    const caseIds = accepted.map(({ id }) => id)
    expect(exitCodeOf(await run(threefold(), { accepted: accepted.slice(1), caseIds }))).toBe(1)
    expect((await run(referenceTarget(), { accepted, caseIds })).corrected).toEqual(caseIds)
  })

  it("fails if an accepted case gets another wrong result", async () => {
    const answering = (code: number): Target =>
      changed((reply) => (reply.readInt32BE(12) === errorCode.badVersion ? refused(reply, code) : reply))
    const caseIds = ["errors/bad-version"]
    const accepted = acceptedFrom(await run(answering(errorCode.badArguments), { caseIds }))
    const codeWith = async (code: number) => exitCodeOf(await run(answering(code), { accepted, caseIds }))
    expect([await codeWith(errorCode.badArguments), await codeWith(errorCode.noNode)]).toEqual([0, 1])
    const rewritten = accepted.map((one) => ({ ...one, what: "a known bug" }))
    expect(exitCodeOf(await run(answering(errorCode.noNode), { accepted: rewritten, caseIds }))).toBe(1)
  })
})

it("names the request that has no reply", async () => {
  const target = changed((reply, operation) => {
    if (operation === opCode.setData) throw new Broken(silentText)
    return reply
  })
  const { finding } = (await run(target, { caseIds: ["operations/pipeline"] })).rows[0] ?? {}
  expect(finding).toMatchObject({ conversation: [{ request: { _tag: "setData" } }], difference: { at: 0, here: silentText } })
})

it("skips what a profile does not offer", async () => {
  const target = changed((reply, operation) => (operation === opCode.create2 ? refused(reply, errorCode.unimplemented) : reply))
  const result = await run(target, { profile: profiles["3.4"], areas: ["operations"] })
  expect([differing(result), result.skipped.map(({ id }) => id)]).toEqual([[], expect.arrayContaining(["operations/create2"])])
})

it("is undecided if the server stops", async () => {
  const target = referenceTarget()
  let dialed = 0
  const dial: Target["dial"] = (server) => ((dialed += 1) > 20 ? Promise.reject(new Broken("connect ECONNREFUSED")) : target.dial(server))
  const result = await run({ ...target, dial })
  expect([exitCodeOf(result), result.undecided]).toEqual([2, [expect.stringContaining("ECONNREFUSED")]])
})

describe("conversations", () => {
  const some = Array.from({ length: 60 }, (_, index) => generated(1, index, index === 0))

  it("survive their encoding", () => {
    for (const conversation of some) expect(encoded(decoded(encoded(conversation)))).toBe(encoded(conversation))
  })

  it("are generated with each kind of step", () => {
    const kinds = ["multi", "multiRead", "auth", "setACL", "addWatch", "setWatches", "pipeline", "resume", "move", "closeSession", "expire"]
    expect(some.flatMap((conversation) => featuresOf(conversation).flat())).toEqual(expect.arrayContaining(kinds))
  })

  it("of cases have at most ten steps, and different ids", () => {
    expect(cases.filter(({ conversation }) => conversation.length > 10)).toEqual([])
    expect(new Set(cases.map(({ id }) => id)).size).toBe(cases.length)
  })
})
