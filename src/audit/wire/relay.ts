/** Forwards a connection between two servers, and passes its bytes to the checks. */
import { type Socket } from "node:net"
import { open, quorumAttempts, withProxyAddress } from "../../testing/proxy/calls.ts"
import type { Address } from "../../wire/address.ts"
import type { Faults } from "./faults.ts"
import { type Lane, laneOf } from "./lane.ts"
import type { ObservedConnection } from "./observed-connection.ts"

type RelayOptions = {
  readonly caller: Socket
  /** The addresses of the called server. The first one that accepts is used. */
  readonly targets: readonly Address[]
  readonly observed: ObservedConnection
  /**
   * The address of the proxy for the election port of a server. The called server may answer on a new connection to the address in the
   * handshake, so this address replaces that of the calling server. Undefined on quorum ports, which have no handshake.
   */
  readonly electionAddressOf: ((id: number) => Address | undefined) | undefined
  /** The faults to provoke, with the lanes to which they apply; undefined for none. */
  readonly disturbance: Disturbance | undefined
}

/** Faults, and all directions of connections that must be flushed when a fault ends. */
export type Disturbance = { readonly faults: Faults; readonly lanes: Set<Lane> }

/** Writes bytes, and stops reading from the other side while the buffer is full. */
const write = (bytes: Uint8Array, from: Socket, to: Socket): void => {
  if (to.write(bytes) || from.isPaused()) return
  from.pause()
  to.once("drain", () => from.resume())
}

/** Starts to forward a connection. Returns a function that closes it. */
export const relay = ({ caller, targets, observed, electionAddressOf, disturbance }: RelayOptions): (() => void) => {
  let called: Socket | undefined
  let opening: Socket | undefined
  let isClosed = false
  const ownLanes: Lane[] = []
  const close = (): void => {
    if (isClosed) return
    isClosed = true
    observed.closed()
    for (const lane of ownLanes) disturbance?.lanes.delete(lane)
    // The other side first receives the bytes that were sent before the end.
    for (const socket of [caller, called]) socket?.destroySoon()
    if (called === undefined) opening?.destroy()
  }
  caller.on("error", close)
  caller.on("close", close)

  /** Forwards one direction. `first` are bytes that were received before. */
  const forward = (from: Socket, to: Socket, first: Uint8Array): void => {
    const isCaller = from === caller
    if (disturbance === undefined) {
      const push = (bytes: Uint8Array): void => {
        // The receiver is gone. The specification would refuse packets after the end of their connection.
        if (isClosed) return
        // The receiver works while the bytes are checked. They are still read before its answer.
        write(bytes, from, to)
        observed.read(isCaller, bytes, Date.now())
      }
      if (first.length > 0) push(first)
      from.on("data", push)
      from.on("end", () => to.end())
      return
    }
    const lane = laneOf({
      faults: disturbance.faults,
      read: (bytes, gate) => observed.read(isCaller, bytes, Date.now(), gate),
      write: (bytes) => write(bytes, from, to),
      finish: () => to.end(),
      close,
      losesMessages: electionAddressOf !== undefined,
    })
    disturbance.lanes.add(lane)
    ownLanes.push(lane)
    if (first.length > 0) lane.push(first)
    from.on("data", (bytes: Uint8Array) => {
      if (!isClosed) lane.push(bytes)
    })
    from.on("end", lane.end)
  }

  const start = async (first: Uint8Array): Promise<void> => {
    const early = [first]
    const keep = (bytes: Uint8Array): void => void early.push(bytes)
    const isQuorum = electionAddressOf === undefined
    // A learner that gives up must not reach its leader later. On election ports, a server may close the connection after its handshake.
    if (isQuorum) caller.on("data", keep).on("end", close)
    else caller.pause()
    called = await open(
      targets,
      isQuorum ? quorumAttempts : 1,
      () => !isClosed,
      (socket) => {
        opening = socket
      },
    )
    if (called === undefined || isClosed) {
      called?.destroy()
      return close()
    }
    called.on("error", close)
    called.on("close", close)
    caller.off("data", keep).off("end", close)
    forward(caller, called, Buffer.concat(early))
    forward(called, caller, new Uint8Array(0))
    caller.resume()
  }

  if (electionAddressOf === undefined) void start(new Uint8Array(0))
  else {
    let received = Buffer.alloc(0)
    const read = (bytes: Buffer): void => {
      received = Buffer.concat([received, bytes])
      const first = withProxyAddress(received, electionAddressOf)
      if (first === undefined) return
      caller.off("data", read).off("end", close)
      void start(first)
    }
    caller.on("data", read).on("end", close)
  }
  return () => {
    close()
    // A server that does not read would keep the connection open.
    for (const socket of [caller, called]) socket?.destroy()
  }
}
