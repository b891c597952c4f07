/** The role in which the server serves clients. */

/** The server's role towards clients. */
export type Mode = "standalone" | "leader" | "follower" | "observer" | "read-only"

export type Role = {
  /** Undefined while no clients are served. */
  mode: Mode | undefined
  /** The epoch of the current or last role; 0 on a standalone server. */
  epoch: number
}

/** True if this server orders transactions itself. */
export const ordersTransactions = ({ mode }: Role): boolean => mode === "leader" || mode === "standalone"
