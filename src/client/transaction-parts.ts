/** Operations and results of the transactions that the client builds itself. */
import { errorCode } from "../request/error-code.ts"
import type { OperationResult } from "../request/reply.ts"
import type { Operation } from "../request/request.ts"
import type { Acl } from "../store/tree/acl.ts"

/** Matches every version of a node. */
export const anyVersion = -1

/** True for parts that failed only because another part did. Their code is 0 before the failed part, and runtimeInconsistency after it. */
const isConsequence = (err: number): boolean => err === errorCode.ok || err === errorCode.runtimeInconsistency

/** The part that made the transaction fail, and its error code; undefined if the transaction succeeded. */
export const failedPart = (results: readonly OperationResult[]): { readonly index: number; readonly err: number } | undefined => {
  const errors = results.flatMap((result, index) => (result._tag === "error" ? [{ index, err: result.err }] : []))
  return errors.find(({ err }) => !isConsequence(err)) ?? errors[0]
}

export const plainNode = (path: string, acl: readonly Acl[]): Operation => ({
  _tag: "create",
  path,
  data: new Uint8Array(0),
  acl,
  flags: 0,
  ttl: -1n,
})

/**
 * Operations that create a node, delete it, and then fail on purpose, because the last one checks the deleted node. A transaction that ends
 * with these operations changes nothing, but its result shows if the client has the permissions to create and delete nodes there.
 */
export const trialAt = (path: string, acl: readonly Acl[]): readonly [Operation, Operation, Operation] => [
  plainNode(path, acl),
  { _tag: "delete", path, version: anyVersion },
  { _tag: "check", path, version: anyVersion },
]
