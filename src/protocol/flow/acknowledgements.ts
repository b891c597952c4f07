/**
 * Decides when a leader's state machine gets the ACK of a proposal. An ACK also acknowledges all
 * earlier transactions, so only the last one of each connection is kept.
 *
 *     ACK ──► merged, until the end of ──► withheld, while the ──► state machine
 *             the present event            leader's disk is behind
 *
 * After a flush, a learner acknowledges each transaction separately, and these packets arrive
 * together. Merging lets one step commit them all.
 *
 * Followers commit without their leader's disk. If only that disk is slow, nothing but the withheld
 * ACKs slows the clients down.
 */
export type AcknowledgementsHost<Connection, Ack> = {
  /** The size of the transactions that wait for this server's disk, and its limit. */
  readonly waitingBytes: () => number
  readonly waitingBytesMax: () => number
  /** True for the present connection of a learner in an established epoch. */
  readonly isOfLearner: (connection: Connection) => boolean
  /** Calls `run` at the end of the present event. */
  readonly defer: (run: () => void) => void
  /** Passes an ACK to the state machine. */
  readonly pass: (connection: Connection, ack: Ack) => void
  /** Called when the leader begins to wait for its own disk. */
  readonly waitsForDisk: () => void
}

export type Acknowledgements<Connection, Ack> = {
  readonly received: (connection: Connection, ack: Ack) => void
  /** Must be called before any other packet of the connection is handled. */
  readonly endMerging: (connection: Connection) => void
  /** Must be called after the disk has written transactions. */
  readonly review: () => void
  readonly connectionEnded: (connection: Connection) => void
  readonly roleEnded: () => void
  /** Passes no more ACKs. */
  readonly stop: () => void
}

/** Creates the empty queues. */
export const acknowledgementsOf = <Connection, Ack>(
  host: AcknowledgementsHost<Connection, Ack>,
): Acknowledgements<Connection, Ack> => {
  const merged = new Map<Connection, Ack>()
  const withheld = new Map<Connection, Ack>()
  let isStopped = false

  const isDiskBehind = (): boolean => host.waitingBytes() > host.waitingBytesMax()

  const endMerging = (connection: Connection): void => {
    const ack = merged.get(connection)
    if (ack === undefined || isStopped) return
    merged.delete(connection)
    // An ACK must not overtake a withheld one, even if the disk has just caught up.
    const mustWait = withheld.size > 0 || isDiskBehind()
    if (!mustWait || !host.isOfLearner(connection)) return host.pass(connection, ack)
    if (withheld.size === 0) host.waitsForDisk()
    withheld.set(connection, ack)
  }

  const release = (): void => {
    for (const [connection, ack] of withheld) if (!isStopped) host.pass(connection, ack)
    withheld.clear()
  }

  return {
    received: (connection, ack) => {
      if (!merged.has(connection)) host.defer(() => endMerging(connection))
      merged.set(connection, ack)
    },
    endMerging,
    review: () => {
      if (withheld.size > 0 && !isDiskBehind()) host.defer(release)
    },
    connectionEnded: (connection) => void withheld.delete(connection),
    roleEnded: () => withheld.clear(),
    stop: () => {
      isStopped = true
    },
  }
}
