/** Suspends a client, as if its process or its machine stood still: it receives and sends nothing, but its connection stays open. */
import type { Transport } from "../../../client/transport.ts"

type Freezable = {
  readonly place: Transport
  /** Suspends the client. The returned function lets it continue with everything that has happened meanwhile. */
  readonly freeze: () => () => void
}

/** Returns a transport with the same connections. */
export const freezable = (place: Transport): Freezable => {
  /** The events since the client was suspended; undefined while it is running. */
  let waiting: (() => void)[] | undefined
  /** The number of connections that the client has opened and closed. It receives nothing more from a former one. */
  let connection = 0
  const later =
    <A extends readonly unknown[]>(handle: (...args: A) => void) =>
    (...args: A): void => {
      if (waiting === undefined) handle(...args)
      else waiting.push(() => handle(...args))
    }
  const ofConnection = <A extends readonly unknown[]>(handle: (...args: A) => void): ((...args: A) => void) => {
    const current = connection
    return later((...args: A) => {
      if (connection === current) handle(...args)
    })
  }
  return {
    place: {
      ...place,
      attach: (session) =>
        place.attach({
          ...session,
          resolved: later(session.resolved),
          opened: () => ofConnection(session.opened)(),
          ended: (...why) => ofConnection(session.ended)(...why),
          // The buffer of the connection is used again for later frames.
          received: (frame) => (waiting === undefined ? session.received(frame) : ofConnection(session.received)(frame.slice())),
          wake: later(session.wake),
          foundWritable: later(session.foundWritable),
        }),
      dial: (address) => {
        connection += 1
        place.dial(address)
      },
      hangUp: (closeUnused) => {
        connection += 1
        place.hangUp(closeUnused)
      },
    },
    freeze: () => {
      waiting ??= []
      return () => {
        const events = waiting ?? []
        waiting = undefined
        for (const handle of events) handle()
      }
    },
  }
}
