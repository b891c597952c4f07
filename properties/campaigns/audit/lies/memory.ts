/** The messages that clients have received, so that a lie can contradict them. */
import { compare, type Zxid, zero } from "../../../../src/base/zxid.ts"
import { errorCode } from "../../../../src/request/error-code.ts"
import type { ClientStat, OperationResult, Reply } from "../../../../src/request/reply.ts"
import type { Operation, Request } from "../../../../src/request/request.ts"
import type { Answer, Connection } from "./lie.ts"

/** A request, and the answer that its client has received. */
export type Exchange = { readonly request: Request; readonly answer: Answer; readonly connection: Connection }

/** The state of a path after the transaction `at`. `stat` is null if there was no node. */
export type Seen = { readonly path: string; readonly at: Zxid; readonly stat: ClientStat | null; readonly isChange: boolean }

export type Memory = ReturnType<typeof memoryOf>

const seenBy = (request: Request | Operation, { zxid: at, err }: Answer, reply: Reply | OperationResult | undefined): readonly Seen[] => {
  const isChange = !("watch" in request)
  if (!("path" in request)) return []
  const { _tag, path } = request
  if (err === errorCode.noNode && !isChange) return [{ path, at, stat: null, isChange }]
  if (err !== 0) return []
  if (_tag === "delete") return [{ path, at, stat: null, isChange }]
  return reply !== undefined && "stat" in reply ? [{ path: "path" in reply ? reply.path : path, at, stat: reply.stat, isChange }] : []
}

const seenIn = (request: Request, answer: Answer): readonly Seen[] => {
  if (request._tag !== "multi") return seenBy(request, answer, answer.reply)
  const results = answer.reply?._tag === "multi" ? answer.reply.results : []
  if (results.some(({ _tag }) => _tag === "error")) return []
  return request.operations.flatMap((operation, index) => seenBy(operation, answer, results[index]))
}

export const memoryOf = () => {
  /** The newest zxid of each session, and of all together, with the key undefined. */
  const newest = new Map<bigint | undefined, Zxid>()
  const exchanges: Exchange[] = []
  const states: Seen[] = []
  return {
    /** The newest zxid that any client has received, or the clients of this session. */
    newest: (session?: bigint): Zxid => newest.get(session) ?? zero,
    /** All exchanges and states in the order of their arrival. */
    exchanges: exchanges as readonly Exchange[],
    states: states as readonly Seen[],
    /** The states of a path. */
    seen: (path: string): readonly Seen[] => states.filter((one) => one.path === path),
    add: (request: Request, answer: Answer, connection: Connection): void => {
      for (const key of [undefined, connection.session()])
        if (compare(answer.zxid, newest.get(key) ?? zero) > 0) newest.set(key, answer.zxid)
      exchanges.push({ request, answer, connection })
      states.push(...seenIn(request, answer))
    },
  }
}
