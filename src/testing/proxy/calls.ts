/** The beginning of a connection through a proxy between two servers: the call to the target, and the handshake of an election port. */
import { connect, type Socket } from "node:net"
import { processClock } from "../../client/clock.ts"
import type { Address } from "../../wire/address.ts"
import { encodeHandshake, handshakeBytesMax, takeHandshake } from "../../wire/handshake.ts"

/**
 * The number of attempts to connect to a quorum port. A learner can call its leader before the leader listens. Without the proxy, the
 * learner repeats the call itself for about 4 seconds. (Apache: Learner.connectToLeader.)
 */
export const quorumAttempts = 40
const attemptIntervalMs = 100
/**
 * The time limit of an attempt. An unreachable machine does not answer, and the system would try for two minutes. Until then, a server would
 * take its election connection for open, and not call again. (Apache: QuorumCnxManager, zookeeper.cnxTimeout.)
 */
const connectTimeoutMs = 5000

/** Fake timers of a test do not stop this clock. */
const clock = processClock()

/** Connects to the first address that accepts. Passes each socket to `opening`, which can destroy it to give up. */
export const open = (
  targets: readonly Address[],
  attempts: number,
  isNeeded: () => boolean,
  opening: (socket: Socket) => void,
): Promise<Socket | undefined> =>
  new Promise((resolve) => {
    const attempt = (number: number): void => {
      const target = targets[number % targets.length]
      if (target === undefined || number === attempts * targets.length || !isNeeded()) return resolve(undefined)
      // If a host has several addresses, three of them get an equal share of the time limit. By default, Node.js gives each 250 ms.
      const socket = connect({
        ...target,
        allowHalfOpen: true,
        noDelay: true,
        autoSelectFamilyAttemptTimeout: Math.ceil(connectTimeoutMs / 3),
      })
      opening(socket)
      const failed = (): void => {
        const isLast = number % targets.length === targets.length - 1
        clock.after(isLast && attempts > 1 ? attemptIntervalMs : 0, () => attempt(number + 1))
      }
      socket.once("error", failed)
      socket.setTimeout(connectTimeoutMs, () => socket.destroy(new Error("no answer")))
      socket.once("connect", () => {
        socket.off("error", failed)
        socket.setTimeout(0).removeAllListeners("timeout")
        resolve(socket)
      })
    }
    attempt(0)
  })

/** Replaces the address in a handshake. Returns undefined while it is incomplete. Returns other bytes unchanged. */
export const withProxyAddress = (bytes: Buffer, addressOf: (id: number) => Address | undefined): Uint8Array | undefined => {
  const taken = takeHandshake(bytes)
  if (taken._tag === "Incomplete" && bytes.length < handshakeBytesMax) return undefined
  if (taken._tag !== "Decoded" || taken.value.layout === "id" || taken.value.sid === "anonymous") return bytes
  const address = addressOf(taken.value.sid)
  return address === undefined
    ? bytes
    : Buffer.concat([encodeHandshake({ ...taken.value, addresses: [address] }), bytes.subarray(taken.taken)])
}
