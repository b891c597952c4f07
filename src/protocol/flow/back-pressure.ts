/**
 * Stops reading from a leader that sends faster than this learner's disk writes. Further packets
 * wait in the leader's send queue. Reading continues at half of the limit, so that it does not stop
 * again after each packet.
 */
type Readable = { readonly pause: () => void; readonly resume: () => void }

export type BackPressureHost<Connection> = {
  /** The size of the transactions that wait for this server's disk, and its limit. */
  readonly waitingBytes: () => number
  readonly waitingBytesMax: number
  readonly isOfLeader: (connection: Connection) => boolean
}

export type BackPressure<Connection> = {
  /** Must be called after a packet is handled. */
  readonly received: (connection: Connection) => void
  /** Must be called after the disk has written transactions. */
  readonly review: () => void
  readonly connectionEnded: (connection: Connection) => void
  readonly roleEnded: () => void
}

/** Creates the back-pressure of a server that reads all connections. */
export const backPressureOf = <Connection extends Readable>(
  host: BackPressureHost<Connection>,
): BackPressure<Connection> => {
  let paused: Connection | undefined
  return {
    received: (connection) => {
      if (paused !== undefined || !host.isOfLeader(connection) || host.waitingBytes() < host.waitingBytesMax) return
      paused = connection
      connection.pause()
    },
    review: () => {
      if (paused === undefined || host.waitingBytes() > host.waitingBytesMax / 2) return
      paused.resume()
      paused = undefined
    },
    connectionEnded: (connection) => {
      if (paused === connection) paused = undefined
    },
    roleEnded: () => {
      paused = undefined
    },
  }
}
