/**
 * Logins between servers by SASL, with a password or with Kerberos, before a connection is used. Their packets have no length in front. (Apache:
 * QuorumAuth, QuorumAuthPacket, SaslQuorumAuthServer, SaslQuorumAuthLearner.)
 */
import type { Socket } from "node:net"
import type { Clock } from "../../platform/clock.ts"
import {
  challengeOf,
  isKerberos,
  kerberosRefusal,
  newNonce,
  passwordRefusal,
  realms,
  respondTo,
  verifyResponse,
} from "../../platform/digest-md5.ts"
import type { Randomness } from "../../platform/randomness.ts"
import type { ClientLogin } from "../config/login-config.ts"
import type { AcceptorExchange, InitiatorExchange, InitiatorStep } from "../../platform/kerberos/exchange.ts"
import type { AcceptedLogins } from "../config/login-keys.ts"
import type { System } from "../system/system.ts"

/** The beginning of each packet. No other message between servers begins with it. */
const magic = Uint8Array.of(0x5f, 0x24, 0x35, 0x01, 0x35, 0x01, 0xed, 0xcc)

const statuses = { inProgress: 0, success: 1, failure: -1 } as const

type LoginPacket = { readonly status: number; readonly token: Uint8Array }

const headBytes = magic.length + 8
/** The limit for the length of a token. Most have some hundred bytes, but a Kerberos ticket can list many groups. */
const tokenBytesMax = 65_536

/** Encodes a packet of the exchange. Its token can be absent. */
export const encodeLoginPacket = ({ status, token }: { readonly status: number; readonly token: Uint8Array | null }): Uint8Array => {
  const head = Buffer.alloc(headBytes)
  head.set(magic)
  head.writeInt32BE(status, magic.length)
  head.writeInt32BE(token?.length ?? -1, magic.length + 4)
  return token === null ? head : Buffer.concat([head, token])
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

/** The answer to a packet. The exchange is over if `outcome` is set. */
export type LoginAnswer = {
  readonly reply?: Uint8Array
  /** "accepted", or the reason why the connection must be closed. */
  readonly outcome?: string
}

/** The result of a step: the number of bytes that it has used, and the answer, which can come `later`. */
type LoginStep = LoginAnswer & { readonly taken: number; readonly later?: Promise<LoginAnswer> }

/** Handles the bytes of the other side. It must be called with all unused bytes each time more arrive. */
type Step = (bytes: Uint8Array) => LoginStep

export const accepted = "accepted"

/** Refuses all bytes that arrive while an answer is pending. The other side must wait for each answer, so nothing has to be kept meanwhile. */
const inTurns = (step: Step): Step => {
  let isPending = false
  return (bytes) => {
    if (isPending)
      return bytes.length === 0 ? { taken: 0 } : { taken: 0, outcome: "the other side does not wait for its turn in the SASL login" }
    const { later, ...result } = step(bytes)
    if (later === undefined) return result
    isPending = true
    const answered = (answer: LoginAnswer): LoginAnswer => {
      isPending = false
      return answer
    }
    return { ...result, later: later.then(answered) }
  }
}

const sending = (token: Uint8Array): LoginAnswer => ({ reply: encodeLoginPacket({ status: statuses.inProgress, token }) })
const admitting = (token: Uint8Array | null): LoginAnswer => ({
  reply: encodeLoginPacket({ status: statuses.success, token }),
  outcome: accepted,
})
const refusing = (outcome: string): LoginAnswer => ({
  reply: encodeLoginPacket({ status: statuses.failure, token: new Uint8Array(0) }),
  outcome,
})

/** Creates the function that handles the bytes of one caller. Its first token decides the mechanism. */
export const loginExchange = ({ users, kerberos, isRequired }: AcceptedLogins, randomness: Randomness): Step => {
  let nonce: string | undefined
  let withKerberos: AcceptorExchange | undefined
  return inTurns((bytes) => {
    const packet = takeLoginPacket(bytes)
    if (packet === "incomplete") return { taken: 0 }
    const hasBegun = (nonce ?? withKerberos) !== undefined
    if (packet === "other") {
      if (hasBegun) return { taken: 0, outcome: "the SASL login ended within the exchange" }
      return { taken: 0, outcome: isRequired ? "the caller does not log in, but quorum.auth.serverRequireSasl is true" : accepted }
    }
    const { taken, token } = packet
    if (!hasBegun && isKerberos(token)) {
      if (kerberos === undefined) return { taken, ...refusing(`SASL login: ${kerberosRefusal("QuorumServer")}`) }
      withKerberos = kerberos()
    }
    if (withKerberos !== undefined) {
      const later = withKerberos(Uint8Array.from(token)).then((step) =>
        step._tag === "Send" ? sending(step.token) : step._tag === "Accepted" ? admitting(null) : refusing(`Kerberos: ${step.why}`),
      )
      return { taken, later }
    }
    if (nonce === undefined) {
      if (kerberos !== undefined && users.size === 0) return { taken, ...refusing(`SASL login: ${passwordRefusal}`) }
      nonce = newNonce(randomness)
      return { taken, ...sending(challengeOf(nonce, realms.servers)) }
    }
    const verified = verifyResponse(token, nonce, users, realms.servers)
    return { taken, ...(verified === undefined ? refusing("the SASL login has a wrong user or password") : admitting(verified.proof)) }
  })
}

/** Called once: with null if the connection can be used, or with the reason why it was closed. */
export type LoggedIn = (wrong: string | null) => void

/** One side of an exchange. It gets no bytes at the beginning, so that it can send first. `delay` names the cause if it takes too long. */
type Side = { readonly step: Step; readonly delay?: () => string }

/** Reads from a socket until `step` has an outcome. The socket keeps the bytes after the exchange for its next reader, and is paused. */
const exchange = (socket: Socket, timeoutMs: number, { step, delay }: Side, done: LoggedIn, clock: Clock): void => {
  let pending = Buffer.alloc(0)
  let isOver = false
  const end = (outcome: string): void => {
    isOver = true
    clock.clearTimeout(deadline)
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
  const answer = ({ reply, outcome }: LoginAnswer): void => {
    if (reply !== undefined) socket.write(reply)
    if (outcome !== undefined) end(outcome)
  }
  const received = (bytes: Buffer): void => {
    pending = Buffer.concat([pending, bytes])
    for (;;) {
      const { taken, later, ...now } = step(pending)
      pending = pending.subarray(taken)
      answer(now)
      void later?.then((then) => (isOver || socket.destroyed ? undefined : answer(then)))
      if (now.outcome !== undefined || taken === 0) return
    }
  }
  const closed = (): void => end(`the connection was closed during the SASL login${delay?.() ?? ""}`)
  const deadline = clock.setTimeout(() => end(`the SASL login has taken longer than ${timeoutMs} ms${delay?.() ?? ""}`), timeoutMs)
  socket.on("error", () => undefined)
  socket.once("close", closed)
  socket.on("data", received)
  socket.resume()
  received(pending)
}

/** Creates the steps of a caller, which begins with `first`, and then answers the packets of the called server. */
const callerSteps = (first: () => Omit<LoginStep, "taken">, next: (packet: LoginPacket) => Omit<LoginStep, "taken">): Step => {
  let hasBegun = false
  return inTurns((bytes) => {
    if (!hasBegun) {
      hasBegun = true
      return { taken: 0, ...first() }
    }
    const packet = takeLoginPacket(bytes)
    if (packet === "incomplete") return { taken: 0 }
    if (packet === "other") return { taken: 0, outcome: "the other server does not support the SASL login" }
    return { taken: packet.taken, ...next(packet) }
  })
}

const withPassword = ({ username, password }: ClientLogin, randomness: Randomness): Side => {
  let expected: Uint8Array | undefined
  const next = ({ status, token }: LoginPacket): LoginAnswer => {
    if (status === statuses.failure) return { outcome: `the other server refuses the SASL login of ${username}` }
    if (expected === undefined) {
      const answer = respondTo(token, username, password, randomness, realms.servers)
      if (typeof answer === "string") return { outcome: answer }
      expected = answer.expected
      return sending(answer.response)
    }
    const isProven = status === statuses.success && Buffer.compare(token, expected) === 0
    return { outcome: isProven ? accepted : "the other server does not know the password of the SASL login" }
  }
  return { step: callerSteps(() => sending(new Uint8Array(0)), next) }
}

const withTicket = (login: InitiatorExchange): Side => {
  /** The number of tokens that were sent: the ticket, and then the choice, which follows the proof of the other server. */
  let sent = 0
  const answerOf = (step: InitiatorStep): LoginAnswer => {
    if (step._tag !== "Send") return { outcome: step._tag === "Accepted" ? accepted : `Kerberos: ${step.why}` }
    sent += 1
    return sending(step.token)
  }
  const next = ({ status, token }: LoginPacket): Omit<LoginStep, "taken"> => {
    if (status === statuses.failure) return answerOf(login.refused())
    if (sent === 1 && status === statuses.inProgress) return { later: login.answer(Uint8Array.from(token)).then(answerOf) }
    // The other server may send its first message right after its last packet, so this step must not wait.
    return {
      outcome: sent === 2 && status === statuses.success ? accepted : "the other server has not proved that it knows the ticket's key",
    }
  }
  return {
    step: callerSteps(() => ({ later: login.answer(null).then(answerOf) }), next),
    delay: () => (sent === 0 ? ", while this server was waiting for a ticket from the KDC" : ""),
  }
}

/** The password of this server, or the function that begins its login with Kerberos at a host. */
export type OwnLogin = ClientLogin | ((host: string) => InitiatorExchange)

/** Logs in to the server on the other side. */
export const logIn = (
  socket: Socket,
  own: ClientLogin | InitiatorExchange,
  timeoutMs: number,
  done: LoggedIn,
  { clock, randomness }: System,
): void => exchange(socket, timeoutMs, "password" in own ? withPassword(own, randomness) : withTicket(own), done, clock)

/** Lets the server on the other side log in. */
export const acceptLogin = (
  socket: Socket,
  logins: AcceptedLogins,
  timeoutMs: number,
  done: LoggedIn,
  { clock, randomness }: System,
): void => exchange(socket, timeoutMs, { step: loginExchange(logins, randomness) }, done, clock)
