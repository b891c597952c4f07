/** A reconfig request can need several transactions. It is answered after the last one, in the order of its session's requests. */
import { describe, expect, it } from "vitest"
import type { ReconfigRequest } from "../../src/request/prepare/draft.ts"
import { errorCode } from "../../src/request/error-code.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { stateAt } from "../../src/store/tree/node-state.ts"
import { type Alone, alone, revalidate, settings, type Talk } from "./alone.ts"
import { decodeTxn } from "../../src/store/tree/txn-codec.ts"
import { isMalformed } from "../../src/wire/jute.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const reconfig: ReconfigRequest = { _tag: "reconfig", joiningServers: null, leavingServers: "3", newMembers: null, curConfigId: -1n }
const create = (path: string) => ({ _tag: "create", path, data: null, acl: openAcl, flags: 0, ttl: -1n }) as const

/** A leader that needs this number of transactions for a reconfiguration, or refuses it after them. */
const leaderWith = (steps: number, refusal?: number, applied?: (bytes: Uint8Array) => void): Alone => {
  let left = steps
  const reconfigure = () => {
    left -= 1
    const text = Buffer.from(`${left} left`)
    return left > 0 ? { step: text } : (refusal ?? text)
  }
  const prepare = { ...settings.prepare, reconfigure, skipAcl: true }
  return alone({ mode: "leader", holds: true, settings: { prepare }, ...(applied === undefined ? {} : { applied }) })
}

const join = ({ connect, flush }: Alone): Talk & { readonly sessionId: bigint } => {
  const client = connect()
  client.say(connecting({ timeOut: 4000 }))
  flush()
  return { ...client, sessionId: begun(client).sessionId }
}

const createdAt = ({ tree }: Alone, path: string): number => stateAt(tree, path)?.czxidLow ?? expect.fail(`there is no ${path}`)

describe("a reconfig request", () => {
  it.each([1, 2, 5])("is answered once, after %i transactions, in the order of its session's requests", (steps) => {
    const leader = leaderWith(steps)
    const [client, other] = [join(leader), join(leader)]
    client.say(asking(1, create("/before")))
    client.say(asking(2, reconfig))
    client.say(asking(3, create("/behind")))
    client.say(asking(4, { _tag: "getData", path: "/behind", watch: false }))
    other.say(asking(2, create("/other")))
    leader.flush()
    expect(answered(client).map(({ xid, err }) => [xid, err])).toEqual([1, 2, 3, 4].map((xid) => [xid, errorCode.ok]))
    expect(answered(other).map(({ xid }) => xid)).toEqual([2])
    // No other session waits for the request.
    expect(createdAt(leader, "/other") < createdAt(leader, "/behind")).toBe(true)
    expect(leader.service.status.outstanding()).toBe(0)
  })

  it("is answered with an error if it cannot be completed", () => {
    const leader = leaderWith(3, errorCode.newConfigNoQuorum)
    const client = join(leader)
    client.say(asking(1, reconfig))
    client.say(asking(2, create("/behind")))
    leader.flush()
    expect(answered(client).map(({ err }) => err)).toEqual([errorCode.newConfigNoQuorum, errorCode.ok])
  })

  it("is completed after the end of its session", () => {
    const leader = leaderWith(3)
    const client = join(leader)
    client.say(asking(1, reconfig))
    client.leave()
    for (let times = 0; times < 5; times += 1) leader.pass(2000)
    leader.flush()
    expect(stateAt(leader.tree, "/zookeeper/config")?.dataLength).toBe("0 left".length)
    expect([leader.tree.sessions.size, leader.service.status.outstanding()]).toEqual([0, 0])
  })

  it.each([0, 1, 7])("leaves no unanswered write on the old server if its session moves, with the xid %i", (xid) => {
    const learner: Alone = alone({
      mode: "follower",
      leader: {
        forward: (request) => leader.service.forwarded(2, request),
        revalidate: (session) =>
          leader.service.revalidate(2, session, (isValid, proposed) => learner.service.revalidated(session.sessionId, isValid, proposed)),
      },
    })
    const leader = leaderWith(3, undefined, learner.apply)
    const client = learner.connect()
    client.say(connecting())
    leader.flush()
    const { sessionId } = begun(client)
    client.say(asking(xid, reconfig))
    client.say(asking(xid + 1, create("/behind")))
    client.leave()
    expect(revalidate(leader.service, 3, { sessionId, timeoutMs: 4000 })).toBe(true)
    leader.flush()
    expect([learner, leader].map(({ tree }) => stateAt(tree, "/zookeeper/config")?.dataLength)).toEqual([6, 6])
    expect(stateAt(leader.tree, "/behind")).toBeUndefined()
    expect(learner.service.status.outstanding()).toBe(0)

    const returned = learner.connect()
    returned.say(connecting({ sessionId }))
    expect(begun(returned).sessionId).toBe(sessionId)
    returned.say(asking(xid, create("/again")))
    returned.say(asking(xid + 1, create("/behind")))
    leader.flush()
    expect(answered(returned).map(({ err }) => err)).toEqual([errorCode.ok, errorCode.ok])
  })

  it("has no reply on the server to which its session has moved", () => {
    const transactions: Uint8Array[] = []
    const leader = leaderWith(3, undefined, (bytes) => void transactions.push(bytes))
    const client = join(leader)
    client.say(asking(5, reconfig))
    client.say(asking(6, create("/behind")))
    const { sessionId } = client
    expect(revalidate(leader.service, 3, { sessionId, timeoutMs: 4000 })).toBe(true)
    leader.flush()
    const headers = transactions.slice(1).map((bytes) => {
      const txn = decodeTxn(bytes)
      if (isMalformed(txn)) throw new Error(txn.what)
      return [txn.header.clientId, txn.header.cxid, txn.txn._tag === "error" ? txn.txn.err : txn.txn._tag]
    })
    // The client repeats requests that were not answered.
    expect(headers).toEqual([
      [0n, 0, "reconfig"],
      [0n, 0, "reconfig"],
      [0n, -1, "reconfig"],
      [sessionId, 5, errorCode.sessionMoved],
      [sessionId, 6, errorCode.sessionMoved],
    ])
  })

  it("is discarded when the leader stops", () => {
    const leader = leaderWith(3)
    join(leader).say(asking(1, reconfig))
    leader.service.stop()
    leader.service.serve("leader", 1)
    const client = join(leader)
    client.say(asking(2, create("/after")))
    leader.flush()
    expect(answered(client).map(({ xid }) => xid)).toEqual([2])
  })
})
