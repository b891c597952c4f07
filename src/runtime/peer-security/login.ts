/** Logins between servers by SASL DIGEST-MD5, before a connection is used. */
import type { Socket } from "node:net"
import { challengeOf, isKerberos, kerberosRefusal, newNonce, realms, respondTo, verifyResponse } from "../authentication/digest-md5.ts"
import type { ClientLogin } from "../config/login-config.ts"

// The SASL exchange between servers, for the side that is called. Its packets have no length in front. (Apache: QuorumAuth, QuorumAuthPacket,
// SaslQuorumAuthServer.)

/** The beginning of each packet. No other message between servers begins with it. */
const magic = Uint8Array.of(0x5f, 0x24, 0x35, 0x01, 0x35, 0x01, 0xed, 0xcc)

const statuses = { inProgress: 0, success: 1, failure: -1 } as const

type LoginPacket = { readonly status: number; readonly token: Uint8Array }

const headBytes = magic.length + 8
/** The limit for the length of a token. Those of DIGEST-MD5 have some hundred bytes. */
const tokenBytesMax = 8192

/** Encodes a packet of the exchange. */
export const encodeLoginPacket = ({ status, token }: LoginPacket): Uint8Array => {
  const head = Buffer.alloc(headBytes)
  head.set(magic)
  head.writeInt32BE(status, magic.length)
  head.writeInt32BE(token.length, magic.length + 4)
  return Buffer.concat([head, token])
}

/**
 * Reads the packet at the beginning of the bytes. "incomplete": more bytes must arrive. "other": the bytes are another message, or a packet that is too
 * long.
 */
export const takeLoginPacket = (bytes: Uint8Array): (LoginPacket & { readonly taken: number }) | "incomplete" | "other" => {
  const known = Math.min(bytes.length, magic.length)
  if (Buffer.compare(bytes.subarray(0, known), magic.subarray(0, known)) !== 0) return "other"
  if (bytes.length < headBytes) return "incomplete"
  const head = Buffer.from(bytes.buffer, bytes.byteOffset, headBytes)
  // Java writes an absent token as the length -1.
  const length = Math.max(0, head.readInt32BE(magic.length + 4))
  if (length > tokenBytesMax) return "other"
  if (bytes.length < headBytes + length) return "incomplete"
  return { status: head.readInt32BE(magic.length), token: bytes.slice(headBytes, headBytes + length), taken: headBytes + length }
}

/** The logins that a server accepts from others. */
export type AcceptedLogins = {
  readonly users: ReadonlyMap<string, string>
  /** True if callers must log in (`quorum.auth.serverRequireSasl`). */
  readonly isRequired: boolean
}

/** The result of a step: the number of bytes that it has used, and the answer. The exchange is over if `outcome` is set. */
type LoginStep = {
  readonly taken: number
  readonly reply?: Uint8Array
  /** "accepted", or the reason why the connection must be closed. */
  readonly outcome?: string
}

export const accepted = "accepted"

/** Creates the function that handles the bytes of one caller. It must be called with all unused bytes each time more arrive. */
export const loginExchange = ({ users, isRequired }: AcceptedLogins): ((bytes: Uint8Array) => LoginStep) => {
  let nonce: string | undefined
  return (bytes) => {
    const packet = takeLoginPacket(bytes)
    if (packet === "incomplete") return { taken: 0 }
    if (packet === "other") {
      if (nonce !== undefined) return { taken: 0, outcome: "the SASL login ended within the exchange" }
      return { taken: 0, outcome: isRequired ? "the caller does not log in, but quorum.auth.serverRequireSasl is true" : accepted }
    }
    const { taken, token } = packet
    const answer = (status: number, sent: Uint8Array): Uint8Array => encodeLoginPacket({ status, token: sent })
    if (nonce === undefined) {
      if (isKerberos(token)) return { taken, reply: answer(statuses.failure, new Uint8Array(0)), outcome: `SASL login: ${kerberosRefusal}` }
      nonce = newNonce()
      return { taken, reply: answer(statuses.inProgress, challengeOf(nonce, realms.servers)) }
    }
    const verified = verifyResponse(token, nonce, users, realms.servers)
    if (verified !== undefined) return { taken, reply: answer(statuses.success, verified.proof), outcome: accepted }
    return { taken, reply: answer(statuses.failure, new Uint8Array(0)), outcome: "the SASL login has a wrong user or password" }
  }
}

// Logs in to another server by SASL DIGEST-MD5, and lets others log in, before a connection is used. (Apache: SaslQuorumAuthLearner.)

/** Called once: with null if the connection can be used, or with the reason why it was closed. */
export type LoggedIn = (wrong: string | null) => void

/** Handles all unused bytes. Returns how many it has used, and the outcome if the exchange is over. */
type Step = (bytes: Buffer) => { readonly taken: number; readonly outcome?: string | undefined }

/** Reads from a socket until `step` has an outcome. The socket keeps the bytes after the exchange for its next reader, and is paused. */
const exchange = (socket: Socket, timeoutMs: number, step: Step, done: LoggedIn): void => {
  let pending = Buffer.alloc(0)
  const end = (outcome: string): void => {
    clearTimeout(deadline)
    socket.off("data", received)
    socket.off("close", closed)
    if (outcome !== accepted) {
      socket.destroy()
      return done(outcome)
    }
    socket.pause()
    if (pending.length > 0) socket.unshift(pending)
    done(null)
  }
  const received = (bytes: Buffer): void => {
    pending = Buffer.concat([pending, bytes])
    for (;;) {
      const { taken, outcome } = step(pending)
      pending = pending.subarray(taken)
      if (outcome !== undefined) return end(outcome)
      if (taken === 0) return
    }
  }
  const closed = (): void => end("the connection was closed during the SASL login")
  const deadline = setTimeout(() => end(`the SASL login has taken longer than ${timeoutMs} ms`), timeoutMs)
  socket.on("error", () => undefined)
  socket.once("close", closed)
  socket.on("data", received)
  socket.resume()
}

/** Logs in to the server on the other side. */
export const logIn = (socket: Socket, { username, password }: ClientLogin, timeoutMs: number, done: LoggedIn): void => {
  let expected: Uint8Array | undefined
  const send = (token: Uint8Array): void => void socket.write(encodeLoginPacket({ status: statuses.inProgress, token }))
  send(new Uint8Array(0))
  const step: Step = (bytes) => {
    const packet = takeLoginPacket(bytes)
    if (packet === "incomplete") return { taken: 0 }
    if (packet === "other") return { taken: 0, outcome: "the other server does not support the SASL login" }
    const { taken, status, token } = packet
    if (status === statuses.failure) return { taken, outcome: `the other server refuses the SASL login of ${username}` }
    if (expected === undefined) {
      const answer = respondTo(token, username, password, realms.servers)
      if (typeof answer === "string") return { taken, outcome: answer }
      expected = answer.expected
      send(answer.response)
      return { taken }
    }
    const isProven = status === statuses.success && Buffer.compare(token, expected) === 0
    return { taken, outcome: isProven ? accepted : "the other server does not know the password of the SASL login" }
  }
  exchange(socket, timeoutMs, step, done)
}

/** Lets the server on the other side log in. */
export const acceptLogin = (socket: Socket, logins: AcceptedLogins, timeoutMs: number, done: LoggedIn): void => {
  const next = loginExchange(logins)
  const step: Step = (bytes) => {
    const { taken, reply, outcome } = next(bytes)
    if (reply !== undefined) socket.write(reply)
    return { taken, outcome }
  }
  exchange(socket, timeoutMs, step, done)
}
