/**
 * The connections of a peer that are open, but not in use. Each becomes the peer's connection when a notification arrives on it; see peer.ts.
 * The *claimant* is a second connection with the peer's id. The *request* is the connection with which the peer has asked for a call.
 */
import type { ServerId } from "../../base/ensemble.ts"
import type { Connection } from "./connection.ts"
import type { PeerDependencies } from "./peer.ts"

export type Claimant = { readonly connection: Connection; readonly openedBy: "us" | "peer" }

export type Candidates = {
  /** Closes the former claimant, and keeps this one. */
  readonly keepClaimant: (next: Claimant) => void
  readonly isClaimant: (connection: Connection) => boolean
  /** Forgets the claimant, and returns it. */
  readonly takeClaimant: () => Claimant | null
  /**
   * Closes the claimant. A server that is asked for a call while its own is under way opens such a connection, so only one from another
   * host is a sign of a duplicate id. The quorum port finds duplicate learners on one host.
   */
  readonly closeClaimant: () => void
  /** Closes the former request, and keeps this one until the time limit for connecting is over. */
  readonly keepRequest: (next: Connection) => void
  readonly request: () => Connection | undefined
  /** Forgets the request, and returns it. */
  readonly takeRequest: () => Connection | undefined
}

/** Creates a peer's candidates, of which there are none yet. `current` returns the connection in use. */
export const candidatesOf = (id: ServerId, { settings, reject }: PeerDependencies, current: () => Connection | null): Candidates => {
  const { clock } = settings.system
  let claimant: Claimant | null = null
  let request: { readonly connection: Connection; readonly expiry: NodeJS.Timeout } | null = null

  const closeClaimant = (): void => {
    if (claimant === null) return
    const { connection: silent, openedBy } = claimant
    claimant = null
    if (openedBy === "us") return silent.close()
    const connection = current()
    if (connection === null || connection.host === silent.host)
      return reject(silent, "ended", `an unused second connection of server ${id}`, id)
    const detail = `the caller sends no notification and claims to be server ${id}, which is connected from ${connection.remote}`
    reject(silent, "duplicate-id", detail, id)
  }

  const takeRequest = (): Connection | undefined => {
    const taken = request
    request = null
    clock.clearTimeout(taken?.expiry)
    return taken?.connection
  }

  return {
    keepClaimant: (next) => {
      closeClaimant()
      claimant = next
    },
    isClaimant: (connection) => claimant?.connection === connection,
    takeClaimant: () => {
      const taken = claimant
      claimant = null
      return taken
    },
    closeClaimant,
    keepRequest: (next) => {
      takeRequest()?.close()
      request = { connection: next, expiry: clock.setTimeout(next.close, settings.connectTimeoutMs) }
    },
    request: () => request?.connection,
    takeRequest,
  }
}
