/** Keeps the order of a session's requests while a creation waits for the access control list that it inherits. */
import type { Operation, Request } from "../request/request.ts"
import type { Acl } from "../store/tree/acl.ts"
import { aclFor, type Inherited, type Need } from "./inheritance.ts"
import { parentOf } from "./protocol/path.ts"
import { isRepeatable, type Outcome } from "./protocol/requests.ts"
import type { Session } from "./protocol/session-types.ts"

/** True for a creation that has no list yet. */
export const inherits = (part: Operation | Request): boolean => "acl" in part && part.acl === null

/** Marks a request whose missing lists are inherited. `fail` gets the reason why the part with this index cannot inherit. */
type Inheriting = { readonly needs: Need | undefined; readonly fail: (error: unknown, index: number) => void }

/** Sends requests in the order of the calls. */
export type RequestOrder = {
  /** Like `Session.ask`. */
  readonly ask: (request: Request, settle: (outcome: Outcome) => void, inheriting?: Inheriting) => () => boolean
  /** Runs an action after all earlier requests were passed to the session. */
  readonly inTurn: (action: () => void) => void
  /** True while requests are held back. */
  readonly isHolding: () => boolean
}

/** A held request or action. `parent` is the first node whose list it needs. */
type Step = { readonly parent?: string | undefined; readonly run: () => Promise<void> | void }

const partsOf = (request: Request): readonly (Operation | Request)[] => ("operations" in request ? request.operations : [request])

const withParts = (request: Request, parts: readonly (Operation | Request)[]): Request =>
  ("operations" in request ? { ...request, operations: parts } : parts[0]) as Request

/** The application can change its bytes while the request is held. */
const copyOf = (request: Request): Request =>
  withParts(
    request,
    partsOf(request).map((part) =>
      "path" in part && "data" in part && part.data !== null ? { ...part, data: new Uint8Array(part.data) } : part,
    ),
  )

/** `read` must bypass the held requests. `expiries` counts the client's expired sessions. */
export const requestOrderOf = (session: Session, read: (parent: string) => Promise<Inherited>, expiries: () => number): RequestOrder => {
  const held: Step[] = []
  let isHolding = false
  /** The lists for the present batch of steps. All of them were read after the batch's last call, so its creations can share them. */
  const lists = new Map<string, Promise<Inherited>>()
  const listBelow = (parent: string): Promise<Inherited> => {
    const list = lists.get(parent) ?? read(parent)
    lists.set(parent, list)
    return list
  }

  const runAll = async (): Promise<void> => {
    isHolding = true
    while (held.length > 0) {
      const batch = held.splice(0)
      // The steps report a failed read, unless they are withdrawn.
      for (const { parent } of batch) if (parent !== undefined) listBelow(parent).catch(() => undefined)
      for (const { run } of batch) {
        const running = run()
        if (running !== undefined) await running
      }
      lists.clear()
    }
    isHolding = false
  }

  /** Adds the missing lists. A part inherits without a read if its transaction creates the parent. Undefined after a failure. */
  const withAcls = async (request: Request, { needs, fail }: Inheriting): Promise<Request | undefined> => {
    const created = new Map<string, readonly Acl[]>()
    const parts = [...partsOf(request)]
    for (const [index, part] of parts.entries()) {
      if (!("acl" in part)) continue
      const parent = parentOf(part.path)
      try {
        const acl = part.acl ?? created.get(parent) ?? aclFor(await listBelow(parent), needs)
        created.set(part.path, acl)
        parts[index] = { ...part, acl }
      } catch (error) {
        fail(error, index)
        return undefined
      }
    }
    return withParts(request, parts)
  }

  const hold: RequestOrder["ask"] = (request, settle, inheriting) => {
    const before = expiries()
    let isWithdrawn = false
    let withdraw = (): boolean => (isWithdrawn = true)
    const send = (complete: Request | undefined): void => {
      if (isWithdrawn || complete === undefined) return
      withdraw = () => false
      // Like any unsent change, this one may rely on the expired session.
      if (expiries() !== before && !isRepeatable(complete)) return settle({ _tag: "over", ending: "expired", sent: false })
      for (const part of partsOf(complete)) if ("acl" in part || part._tag === "delete") lists.delete(part.path)
      withdraw = session.ask(complete, settle)
    }
    const first = inheriting && partsOf(request).find(inherits)
    held.push({
      parent: first && "path" in first ? parentOf(first.path) : undefined,
      run: () => (inheriting === undefined || isWithdrawn ? send(request) : withAcls(request, inheriting).then(send)),
    })
    if (!isHolding) void runAll()
    return () => withdraw()
  }

  return {
    ask: (request, settle, inheriting) =>
      isHolding || inheriting !== undefined ? hold(copyOf(request), settle, inheriting) : session.ask(request, settle),
    inTurn: (action) => {
      const run = (): void => {
        // A login can change the lists that the client sees.
        lists.clear()
        action()
      }
      if (isHolding) held.push({ run })
      else action()
    },
    isHolding: () => isHolding,
  }
}
