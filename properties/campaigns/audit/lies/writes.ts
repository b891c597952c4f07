/** Lies about writes. */
import { compare, zero } from "../../../../src/base/zxid.ts"
import { errorCode } from "../../../../src/request/error-code.ts"
import type { OperationResult } from "../../../../src/request/reply.ts"
import type { Operation, Request } from "../../../../src/request/request.ts"
import { newStat } from "../../../../src/audit/live/old-servers.ts"
import {
  acknowledge,
  type Answer,
  type Asked,
  changeAnswer,
  type Connection,
  handleRequest,
  type Lie,
  nothing,
  replaceRequest,
  requestOf,
  violating,
} from "./lie.ts"

const anyVersion = -1
const sequential = 2

const isSet = requestOf("setData", ({ version, path }) => version === anyVersion && path.includes("/registers/"))
/** Matches the creation and the deletion of nodes that no other client creates or deletes. */
const isName = requestOf("create2", ({ path }) => path.includes("/names/"))
const isDeletion = requestOf("delete", ({ path }) => path.includes("/names/"))
const isQueued = requestOf("create2", ({ flags }) => flags === sequential)
const isCheck = ({ _tag }: Operation): boolean => _tag === "check"
/** Matches a multi whose parts all succeed. */
const isPair = requestOf("multi", ({ operations }) => operations.length === 3 && !operations.some(isCheck))

const acknowledgeData = handleRequest(isSet, ({ xid, request }, connection, lied) => {
  let at = zero
  connection.ask(nothing, ({ zxid }) => (at = zxid))
  connection.ask({ _tag: "exists", path: request.path, watch: false }, ({ reply }) => {
    // Another client has set the data in between, so the answer would be impossible.
    if (reply?._tag !== "exists" || compare(reply.stat.mzxid, at) > 0) return connection.close()
    const stat = { ...reply.stat, mzxid: at, version: reply.stat.version + 1, dataLength: request.data?.length ?? 0 }
    connection.say({ xid, zxid: at, err: 0, reply: { _tag: "setData", stat } })
    lied()
  })
})

/** Makes a write twice, and passes on the first answer. */
const makeTwice = (matches: Parameters<typeof handleRequest>[0]): Lie =>
  handleRequest(matches, ({ xid, request }, connection, lied) => {
    connection.ask(request, (answer) => connection.say({ ...answer, xid }))
    connection.ask(request, lied)
  })

/** Makes a write twice, and closes the connection without an answer. */
const repeatUnanswered = handleRequest(isQueued, ({ request }, connection, lied) => {
  connection.ask(request)
  connection.ask(request, () => {
    connection.close()
    lied()
  })
})

const refuseMade = changeAnswer((answer, { request }) =>
  isName(request) && answer.err === 0 ? { ...answer, err: errorCode.nodeExists, reply: undefined } : undefined,
)

/** Sends conditional writes with another version. `isNoticed` is true if clients can notice the answer with this number. */
const changeVersion =
  (change: (version: number) => number, isNoticed: (answer: Answer, version: number, number: number) => boolean): Lie =>
  (_, lied) => {
    let answers = 0
    return {
      asked: ({ xid, request }, connection) => {
        if (request._tag !== "setData" || request.version === anyVersion) return false
        connection.ask({ ...request, version: change(request.version) }, (answer) => {
          connection.say({ ...answer, xid })
          answers += 1
          if (isNoticed(answer, request.version, answers)) lied()
        })
        return true
      },
    }
  }

/** Writes without comparing the version, until the versions differ. */
const ignoreVersion = changeVersion(
  () => anyVersion,
  ({ reply }, version) => reply?._tag === "setData" && reply.stat.version !== version + 1,
)

/** One refusal is not enough: the correct version is certain only if another client reads it later. */
const refuseVersion = changeVersion(
  (version) => version + 1_000_000,
  (_, __, refused) => refused === 5,
)

const denyDeletion = replaceRequest(isDeletion, (request) => ({ ...request, path: `${request.path}.none` }))

const refuseCreation = replaceRequest(isName, (request) => ({ ...request, path: request.path.slice(0, request.path.lastIndexOf("/")) }))

/** Leaves out the last part of a multi. `answer` gets the answer that a complete multi would have. */
const halveMulti = (then: (answer: Answer, connection: Connection) => void): Lie =>
  handleRequest(isPair, ({ xid, request }, connection, lied) => {
    const left = request.operations.at(-1)
    connection.ask({ ...request, operations: request.operations.slice(0, -1) }, (answer) => {
      if (answer.reply?._tag !== "multi" || left?._tag !== "create2") return connection.close()
      const result: OperationResult = { _tag: "create2", path: left.path, stat: newStat(answer.zxid, 0n, left.data?.length) }
      then({ ...answer, xid, reply: { ...answer.reply, results: [...answer.reply.results, result] } }, connection)
      lied()
    })
  })

/** Makes a multi without the check that fails, and answers that it has failed. */
const makeRefusedMulti = replaceRequest(
  requestOf("multi", ({ operations }) => operations.some(isCheck)),
  (request) => ({ ...request, operations: request.operations.filter((operation) => !isCheck(operation)) }),
  ({ operations }) => ({
    _tag: "multi",
    results: operations.map((operation) => ({ _tag: "error", err: isCheck(operation) ? errorCode.noNode : 0 })),
  }),
)

const repeatNumber = changeAnswer((answer, { request }, memory) => {
  if (!isQueued(request) || answer.reply?._tag !== "create2") return undefined
  const earlier = memory.states.findLast(({ path }) => path.startsWith(request.path))
  return earlier && { ...answer, reply: { ...answer.reply, path: earlier.path } }
})

/** Gives a node a number that is too high, so that later nodes have lower numbers. */
const skipNumbers = replaceRequest(isQueued, (request) => ({ ...request, flags: 0, path: `${request.path}0000900000` }))

/** Makes two writes of a client in the wrong order, and closes the connection without an answer. */
const swapWrites: Lie = (_, lied) => {
  let isTold = false
  let held: { readonly first: Asked; readonly connection: Connection } | undefined
  return {
    asked: (asked, connection) => {
      if (isTold) return false
      if (held?.connection === connection) {
        const { first } = held
        held = undefined
        if (isQueued(asked.request)) {
          isTold = true
          connection.ask(asked.request)
          connection.ask(first.request, () => {
            connection.close()
            lied()
          })
          return true
        }
        connection.ask(first.request, (answer) => connection.say({ ...answer, xid: first.xid }))
        return false
      }
      if (held !== undefined || !isQueued(asked.request)) return false
      held = { first: asked, connection }
      // Waits for the next request until a read is answered.
      connection.ask({ _tag: "exists", path: "/", watch: false }, () => {
        if (held?.connection !== connection) return
        held = undefined
        connection.ask(asked.request, (answer) => connection.say({ ...answer, xid: asked.xid }))
      })
      return true
    },
  }
}

/** Makes a write of an earlier connection after a later write of the same client. */
const delayWrite: Lie = (_, lied) => {
  let held: { readonly request: Request; readonly session: bigint } | undefined
  let isMade = false
  return {
    asked: ({ request }, connection) => {
      if (held !== undefined || !isName(request)) return false
      held = { request, session: connection.session() }
      connection.close()
      return true
    },
    answered: (answer, { request }, connection) => {
      if (isMade || held?.session !== connection.session() || answer.err !== 0 || !(isQueued(request) || isSet(request))) return undefined
      isMade = true
      connection.say(answer)
      connection.ask(held.request, lied)
      return []
    },
  }
}

/** Gives a deletion the zxid of a write that another client has made before the request. */
const repeatZxid = changeAnswer((answer, { request, newest }, memory, connection) =>
  isDeletion(request) && answer.err === 0 && compare(newest, memory.newest(connection.session())) > 0
    ? { ...answer, zxid: newest }
    : undefined,
)

export const liesAboutWrites = {
  ...violating("AcknowledgedIsKept", {
    acknowledgeData,
    acknowledgeCreation: acknowledge(isName, ({ path, data }, { zxid }) => ({
      _tag: "create2",
      path,
      stat: newStat(zxid, 0n, data?.length),
    })),
    acknowledgeDeletion: acknowledge(isDeletion, () => ({ _tag: "delete" })),
  }),
  ...violating("WrittenOnce", { setTwice: makeTwice(isSet), createTwice: makeTwice(isQueued), repeatUnanswered, refuseMade }),
  ...violating("ConditionsHold", { ignoreVersion, refuseVersion, denyDeletion, refuseCreation }),
  ...violating("MultiIsAtomic", {
    halveMulti: halveMulti((answer, connection) => connection.say(answer)),
    halveUnanswered: halveMulti((_, connection) => connection.close()),
    makeRefusedMulti,
  }),
  ...violating("SequenceNumbersUnique", { repeatNumber, skipNumbers }),
  ...violating("WritesInOrder", { swapWrites, delayWrite }),
  ...violating("LinearizableWrites", { repeatZxid }),
}
