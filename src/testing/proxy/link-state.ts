/** The faults of a link, and the interface of a proxy that causes them. Simulated networks have the same interface. */

/** The state of a link. `forward` is the direction from the client of a connection to its server, `backward` the other one. */
export type LinkState = {
  /** If false, bytes in this direction wait in the proxy. */
  readonly forward: boolean
  readonly backward: boolean
  readonly refuses: boolean
  readonly delayMs: number
}

export const noFaults: LinkState = { forward: true, backward: true, refuses: false, delayMs: 0 }

export type Proxy = {
  readonly port: number
  readonly set: (state: LinkState) => void
  /** Closes all connections. */
  readonly cut: () => void
  readonly close: () => Promise<void>
}
