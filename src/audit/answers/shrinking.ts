/** Shrinks conversations. Needs nothing from the generator, so that it also works for cases. */
import * as fc from "fast-check"
import type { Operation, Request } from "../../request/request.ts"
import { openAcl } from "../../store/tree/acl.ts"
import { type Conversation } from "./conversation.ts"
import { encoded } from "./encoding.ts"
import { bytesOf, mode } from "./requests.ts"

/** The variants of a request or of a part of a multi that have one argument less, or a plainer one. */
const plainer = (request: Request | Operation): readonly (Request | Operation)[] => {
  if ("operations" in request) {
    const parts: readonly (Request | Operation)[] = request.operations
    const variants = parts.flatMap((part, index) => [parts.toSpliced(index, 1), ...plainer(part).map((one) => parts.with(index, one))])
    const alone = parts.length === 1 ? parts.filter(({ _tag }) => _tag !== "check") : []
    return [...alone, ...variants.map((operations) => ({ ...request, operations }) as Request)]
  }
  const variants: object[] = []
  if (request._tag === "setWatches")
    for (const list of ["data", "exist", "child", "persistent", "persistentRecursive"] as const)
      variants.push(...request[list].map((_, index) => ({ [list]: request[list].toSpliced(index, 1) })))
  else if ("data" in request) variants.push({ data: bytesOf("1") })
  if ("flags" in request) variants.push({ _tag: "create", flags: 0, ttl: -1n }, ...(request._tag === "create2" ? [{ _tag: "create" }] : []))
  if ("flags" in request && request.flags === mode.ephemeralSequential) variants.push({ flags: mode.ephemeral }, { flags: mode.sequential })
  if ("acl" in request) variants.push({ acl: openAcl })
  if ("version" in request) variants.push({ version: -1 })
  if ("watch" in request) variants.push({ watch: false })
  if (request._tag === "getChildren2") variants.push({ _tag: "getChildren" }, { _tag: "exists" })
  return variants.map((variant) => ({ ...request, ...variant }))
}

/** Conversations with fewer steps, and then those with a plainer step. */
function* simpler(conversation: Conversation): Generator<Conversation> {
  for (let count = conversation.length >> 1; count > 0; count >>= 1)
    for (let at = 0; at < conversation.length; at += count) yield conversation.toSpliced(at, count)
  const text = encoded(conversation)
  for (const [at, step] of conversation.entries()) {
    if ("action" in step) continue
    const steps = [{ ...step, isPipelined: false }, ...plainer(step.request).map((request) => ({ ...step, request: request as Request }))]
    yield* steps.map((one) => conversation.with(at, one)).filter((one) => encoded(one) !== text)
  }
}

/** A given conversation, which fast-check can shrink. */
class Shrinkable extends fc.Arbitrary<Conversation> {
  readonly #first: Conversation
  constructor(first: Conversation) {
    super()
    this.#first = first
  }
  override generate(): fc.Value<Conversation> {
    return new fc.Value(this.#first, undefined)
  }
  override canShrinkWithoutContext(value: unknown): value is Conversation {
    return Array.isArray(value)
  }
  override shrink(conversation: Conversation): fc.Stream<fc.Value<Conversation>> {
    return new fc.Stream(simpler(conversation)).map((one) => new fc.Value(one, undefined))
  }
}

/** Calls `differs` with simpler and simpler conversations. The last one for which it returns true is the result. */
export const shrink = async (conversation: Conversation, differs: (candidate: Conversation) => Promise<boolean>): Promise<void> => {
  let failure: { readonly error: unknown } | undefined
  const holds = async (candidate: Conversation): Promise<boolean> => {
    if (candidate === conversation) return false
    // fast-check would take an error for a difference.
    return failure !== undefined || !(await differs(candidate).catch((error: unknown) => void (failure = { error })))
  }
  await fc.check(fc.asyncProperty(new Shrinkable(conversation), holds), { numRuns: 1, seed: 0 })
  if (failure !== undefined) throw failure.error
}
