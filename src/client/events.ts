/** Delivers events to the application: to listeners, or through a queue to an async iterator. */
import { fifoOf } from "./protocol/fifo.ts"
import { sizesOf } from "./sizes.ts"

/**
 * Wraps a listener of the application, so that its errors do not disturb the session. They become uncaught exceptions, like
 * errors in Node.js event listeners.
 */
export const listenerOf =
  <A>(listener: (value: A) => void): ((value: A) => void) =>
  (value) => {
    try {
      listener(value)
    } catch (error) {
      queueMicrotask(() => {
        throw error
      })
    }
  }

/** Functions for the writer, and the iterator for the reader. */
export type EventQueue<A> = {
  readonly push: (event: A) => void
  /** Ends the queue. The iterator still returns the queued events, and then throws the error. */
  readonly fail: (error: unknown) => void
  /** Ends the queue. The iterator still returns the queued events. */
  readonly end: () => void
  /** Ends the queue and discards the queued events as soon as the signal is aborted. The iterator throws the reason. */
  readonly abortOn: (signal: AbortSignal | undefined) => void
  /** Iterates over the events. Leaving the loop, or `return`, ends the queue at once. */
  readonly events: AsyncGenerator<A, never>
}

type Reader<A> = { readonly resolve: (result: IteratorResult<A, never>) => void; readonly reject: (error: unknown) => void }

/**
 * Creates a queue for a client that contains the events `current`. `overflow` replaces the queued events when there are too many. `ended` is called
 * once, when the queue ends.
 */
export const eventQueue = <A>(client: object, overflow: A, ended: () => void, current: readonly A[] = []): EventQueue<A> => {
  const end = { done: true, value: undefined } as unknown as IteratorResult<A, never>
  const { queuedEventsMax } = sizesOf(client)
  const readers: Reader<A>[] = []
  const events = fifoOf<A>()
  events.putFirst(current)
  let failure: { readonly error: unknown } | undefined
  let isOver = false
  let forgetSignal = (): void => undefined

  /** Ends the queue. Of several pending `next()` calls, the first one throws the error, and the others report the end. */
  const finish = (reason: typeof failure): void => {
    if (isOver) return
    isOver = true
    const [first, ...others] = readers.splice(0)
    if (reason === undefined || first === undefined) {
      failure = reason
      first?.resolve(end)
    } else first.reject(reason.error)
    for (const { resolve } of others) resolve(end)
    forgetSignal()
    ended()
  }
  const next = async (): Promise<IteratorResult<A, never>> => {
    if (events.length() > 0) return { done: false, value: events.shift() as A }
    if (failure !== undefined) {
      const { error } = failure
      failure = undefined
      throw error
    }
    return isOver ? end : new Promise((resolve, reject) => readers.push({ resolve, reject }))
  }
  const stop = async (): Promise<IteratorResult<A, never>> => {
    events.takeAll()
    failure = undefined
    finish(undefined)
    return end
  }
  const generator: AsyncGenerator<A, never> = {
    next,
    return: stop,
    throw: async (error) => {
      await stop()
      throw error
    },
    [Symbol.asyncIterator]: () => generator,
    [Symbol.asyncDispose]: async () => void (await stop()),
  }
  return {
    push: (event) => {
      if (isOver) return
      const reader = readers.shift()
      if (reader !== undefined) return reader.resolve({ done: false, value: event })
      if (events.length() >= queuedEventsMax + current.length) {
        events.takeAll()
        events.push(overflow)
      }
      events.push(event)
    },
    fail: (error) => finish({ error }),
    end: () => finish(undefined),
    abortOn: (signal) => {
      const abort = (): void => {
        events.takeAll()
        finish({ error: signal?.reason })
      }
      if (signal?.aborted === true) return abort()
      signal?.addEventListener("abort", abort, { once: true })
      forgetSignal = () => signal?.removeEventListener("abort", abort)
    },
    events: generator,
  }
}
