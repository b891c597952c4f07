/** Repeats a request whose reply was lost, and keeps the knowledge that an earlier attempt may have made a change. */
import { ConnectionLoss } from "./error.ts"
import { type ClientError, detailOf, isClientError, withDetails } from "./failure.ts"

/** True if the connection was lost between a request and its reply. */
export const isReplyLost = (error: unknown): error is ConnectionLoss => error instanceof ConnectionLoss && error.sent

/** True for the error of a change that the servers may have made. */
export const mayBeDone = (error: unknown): error is ClientError => isClientError(error) && error.mayBeDone

/**
 * Wraps an attempt that is repeated. If an earlier attempt may have made a change, a later error says so, too. Otherwise an
 * application would believe that nothing was done, because the last attempt was not even sent.
 */
export const notingChanges = <A>(attempt: () => Promise<A>): (() => Promise<A>) => {
  let isUnknown = false
  return async () => {
    try {
      return await attempt()
    } catch (error) {
      isUnknown ||= mayBeDone(error)
      if (!isUnknown || !isClientError(error) || error.mayBeDone) throw error
      const detail = [detailOf(error), "an earlier attempt may have made the change"].filter(Boolean).join("; ")
      throw withDetails(error, { mayBeDone: true, detail })
    }
  }
}

/**
 * Repeats an idempotent request as long as the connection is lost before its reply.
 * @throws ConnectionLoss if there was no connection for the whole session timeout
 */
export const retryOnLoss = <A>(attempt: () => Promise<A>): Promise<A> => repeatIf(isReplyLost, notingChanges(attempt))

/** Repeats an attempt as long as it fails with an expected error. Calls `remedy` before each repetition. */
export const repeatIf = async <A>(
  isExpected: (error: unknown) => boolean,
  attempt: () => Promise<A>,
  remedy?: () => Promise<unknown>,
): Promise<A> => {
  while (true) {
    try {
      return await attempt()
    } catch (error) {
      if (!isExpected(error)) throw error
    }
    if (remedy !== undefined) await remedy()
  }
}
