/** The nodes that the clients of a run know from their replies. Other clients may have changed them since. */
import { errorCode } from "../../../../../src/request/error-code.ts"
import type { OperationResult, Reply } from "../../../../../src/request/reply.ts"
import type { Request } from "../../../../../src/request/request.ts"
import { nameOf, parentOf } from "../../../../../src/client/protocol/path.ts"

export type KnownNode = { readonly version: number; readonly children: readonly string[] }

export type KnownNodes = ReturnType<typeof knownNodes>

export const knownNodes = () => {
  const versions = new Map<string, number>()
  const children = new Map<string, Set<string>>()
  const childrenOf = (path: string): Set<string> => {
    const known = children.get(path) ?? new Set<string>()
    children.set(path, known)
    return known
  }
  const add = (path: string, version: number): void => {
    versions.set(path, version)
    childrenOf(parentOf(path)).add(nameOf(path))
  }
  const remove = (path: string): void => {
    versions.delete(path)
    childrenOf(parentOf(path)).delete(nameOf(path))
  }
  const learnResult = (path: string | undefined, result: Reply | OperationResult): void => {
    if ("path" in result) add(result.path, 0)
    else if (path !== undefined && "stat" in result) add(path, result.stat.version)
    else if (path !== undefined && result._tag === "delete") remove(path)
  }
  return {
    find: (path: string): KnownNode | undefined => {
      const version = versions.get(path)
      return version === undefined ? undefined : { version, children: [...childrenOf(path)] }
    },
    learn: (request: Request, err: number, reply: Reply | undefined): void => {
      const path = "path" in request ? request.path : undefined
      if (err === errorCode.noNode && path !== undefined && request._tag !== "create" && request._tag !== "create2") remove(path)
      if (reply === undefined || reply._tag === "sync") return
      if ("results" in reply && request._tag === "multi")
        for (const [at, result] of reply.results.entries()) learnResult(request.operations[at]?.path, result)
      else learnResult(path, reply)
      if ("children" in reply && path !== undefined) children.set(path, new Set(reply.children))
    },
  }
}
