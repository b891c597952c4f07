/** Sends requests and returns promises of their replies. Adds the chroot to paths, checks arguments, and converts failures to errors. */
import type { OperationResult, Reply, ReplyTo } from "../request/reply.ts"
import type { Request } from "../request/request.ts"
import { BadArguments } from "./error.ts"
import { errorOf, type ErrorContext, operationName } from "./failure.ts"
import type { Need } from "./inheritance.ts"
import { fromServer, pathProblem, toServer } from "./protocol/path.ts"
import { isFailure, type Outcome } from "./protocol/requests.ts"
import type { RequestOrder } from "./request-order.ts"

/** Options of every operation. */
export type Options = {
  /** The operation stops waiting when this signal is aborted. A change that was already sent may still be made. */
  readonly signal?: AbortSignal | undefined
}

/** Options of a request. Only the client's own functions use more than `signal`. */
export type AskOptions = Options & {
  /**
   * Called before the promise is settled, in the order in which replies and watch events arrive. Also called after an abort, unless the
   * request was withdrawn before it was sent.
   */
  readonly onOutcome?: (outcome: Outcome, isAborted: boolean) => void
  /** Like `signal` while the request waits for a connection, but without effect after it was sent. */
  readonly withdrawal?: AbortSignal | undefined
  /** The request to name in error messages, instead of the request that was sent. */
  readonly describedAs?: Request
  /** Makes creations without a list inherit one. If the part with this index cannot inherit, converts the reason to the request's error. */
  readonly inheriting?: ((index: number, reason: unknown) => unknown) | undefined
  /** Refuses to create a node whose inherited list prevents this use. */
  readonly needs?: Need | undefined
}

/** Sends a request and resolves with its reply. @throws a ClientError, or the reason of the signal */
export type Ask = <A extends Request>(request: A, options?: AskOptions) => Promise<ReplyTo<A>>

const isSequential = (request: object): boolean => "flags" in request && [2, 3, 6].includes(Number(request.flags))

/** The path of a request's node with the chroot. A sequential node with the path / is a child of the chroot: its name is the number that the server appends. */
export const toServerNode = (chroot: string, request: { readonly path: string }): string =>
  isSequential(request) ? `${chroot}${request.path}` : toServer(chroot, request.path)

const intFields = ["version", "flags", "mode", "type", "perms"] as const

/** Checks the path that an application has passed to a recipe. @throws BadArguments */
export const checkPath = (operation: string, path: string): void => {
  const wrong = pathProblem(path)
  if (wrong !== undefined) throw new BadArguments({ operation, path, detail: `the path ${JSON.stringify(path)} ${wrong}` })
}

/** The path of a request. For a transaction, the path of its first part. */
const pathOf = (request: object): string | undefined => {
  if ("path" in request) return request.path as string
  const [first] = "operations" in request ? (request.operations as readonly { readonly path: string }[]) : []
  return first?.path
}

/** An invalid field of a request or of one of its parts. */
type Problem = { readonly path: string | undefined; readonly detail: string }

/** Finds an invalid field of a request or of one of its parts; undefined if all are valid. */
const problemOf = (request: object): Problem | undefined => {
  const path = pathOf(request)
  if ("path" in request) {
    // The path of a sequential node may end with /. The number that the server appends is then the node's name.
    const wrong = pathProblem(isSequential(request) ? `${String(path)}0` : (path as string))
    if (wrong !== undefined) return { path, detail: `the path ${JSON.stringify(path)} ${wrong}` }
  }
  for (const field of intFields) {
    const value = (request as Readonly<Record<string, unknown>>)[field]
    if (value !== undefined && (!Number.isInteger(value) || (Number(value) | 0) !== value))
      return { path, detail: `${field} is not a 32-bit integer: ${typeof value === "bigint" ? `${value}n` : JSON.stringify(value)}` }
  }
  const parts = "operations" in request ? request.operations : "acl" in request ? request.acl : null
  for (const part of (parts ?? []) as readonly object[]) {
    const wrong = problemOf(part)
    if (wrong !== undefined) return wrong
  }
  return undefined
}

const withPath = <A extends object>(one: A, path: (path: string) => string): A =>
  "path" in one ? { ...one, path: path(one.path as string) } : one

/** Creates the function that sends the requests of a client. `chroot` is empty, or the path of the node that is the client's root. */
export const askOf = (session: Pick<RequestOrder, "ask">, chroot: string, errorContext: () => ErrorContext): Ask => {
  const toClientPath = (path: string): string => fromServer(chroot, path) ?? path
  const withServerPath = <A extends object>(one: A): A => withPath(one, (path) => toServerNode(chroot, { ...one, path }))
  const toServers = <A extends Request>(request: A): A => {
    if (chroot === "") return request
    const moved = withServerPath(request)
    return "operations" in moved ? { ...moved, operations: moved.operations.map(withServerPath) } : moved
  }
  const toClient = <A extends Reply>(reply: A): A => {
    if (chroot === "") return reply
    if (reply._tag === "getEphemerals") return { ...reply, ephemerals: reply.ephemerals.flatMap((path) => fromServer(chroot, path) ?? []) }
    const moved = withPath(reply, toClientPath)
    return "results" in moved ? { ...moved, results: moved.results.map((one: OperationResult) => withPath(one, toClientPath)) } : moved
  }
  return async (request, { signal, withdrawal, onOutcome, describedAs = request, inheriting, needs } = {}) => {
    const path = pathOf(describedAs)
    const wrong = problemOf(request)
    if (wrong !== undefined) throw new BadArguments({ operation: operationName(request), ...wrong })
    signal?.throwIfAborted()
    withdrawal?.throwIfAborted()
    const outcome = await new Promise<Outcome>((resolve, reject) => {
      let isAborted = false
      const abort = (): void => {
        isAborted = true
        withdraw()
        reject(signal?.reason)
      }
      let withdraw = (): boolean => false
      const abortUnsent = (): void => {
        if (!withdraw()) return
        signal?.removeEventListener("abort", abort)
        reject(withdrawal?.reason)
      }
      signal?.addEventListener("abort", abort, { once: true })
      withdrawal?.addEventListener("abort", abortUnsent, { once: true })
      const finish = (): void => {
        signal?.removeEventListener("abort", abort)
        withdrawal?.removeEventListener("abort", abortUnsent)
      }
      const settle = (found: Outcome): void => {
        finish()
        onOutcome?.(found, isAborted)
        resolve(found)
      }
      const fail = (error: unknown, index: number): void => {
        finish()
        reject(inheriting?.(index, error))
      }
      withdraw = session.ask(toServers(request), settle, inheriting && { needs, fail })
    })
    // The error is created here, so that its stack trace contains the caller.
    if (isFailure(outcome)) throw errorOf(outcome, describedAs, path, errorContext())
    return toClient(outcome) as ReplyTo<typeof request>
  }
}
