/**
 * The two state machines of SASL GSSAPI (RFC 4752). They are the same for clients and between servers.
 *
 *     initiator                        acceptor
 *     ticket                     ──►
 *                                ◄──   reply        only if the initiator wants
 *     empty token                ──►                mutual authentication
 *                                ◄──   offer        signed: no security layer
 *     choice, authorization name ──►                signed
 *                                ◄──   no token
 *
 * This initiator needs no reply, because only a server with the key of the service can sign the offer.
 */
import type { Context, Failure, Gss, Result } from "./gss.ts"

/** The end of a failed login. Another attempt can succeed after "Interrupted", because nobody has judged the credentials. */
export type Unsuccessful = { readonly _tag: "Refused" | "Interrupted"; readonly why: string }

/** A token for the other side, which must answer it. */
type Send = { readonly _tag: "Send"; readonly token: Uint8Array }

export type AcceptorStep = Send | { readonly _tag: "Accepted"; readonly id: string } | Unsuccessful

/** Answers the tokens of one caller. */
export type AcceptorExchange = (token: Uint8Array) => Promise<AcceptorStep>

export type InitiatorStep = Send | { readonly _tag: "Accepted" } | Unsuccessful

/** One login at a server. */
export type InitiatorExchange = {
  /** Answers a token of the server. The first call gets null, and so does the last one. */
  readonly answer: (token: Uint8Array | null) => Promise<InitiatorStep>
  /** Handles the server's refusal of the last token. */
  readonly refused: () => Unsuccessful
}

/** The bit for "no security layer" in the first byte of offer and choice. The next three bytes are a buffer size, which is then 0. */
const noLayer = 1
const withoutLayer = Uint8Array.of(noLayer, 0, 0, 0)

/** The limit for the length of a token. Tickets of Active Directory contain the user's groups, and can be almost as long. */
const tokenBytesMax = 65_536

/** Ends a login for a reason that another attempt would have as well. */
export const refusal = (why: string): Unsuccessful => ({ _tag: "Refused", why })

const signatureFailure = ({ cause, text }: Failure, signer: string): Unsuccessful =>
  cause === "interrupted" ? { _tag: "Interrupted", why: text } : refusal(`${signer} has not proved that it knows the ticket's key: ${text}`)

export type Acceptor = Pick<Gss, "wrap" | "unwrap"> & {
  readonly accept: (token: Uint8Array) => ReturnType<Gss["accept"]>
  readonly explain: (failure: Failure) => Promise<Unsuccessful>
  /** Returns the id of the ticket's principal, or refuses it. */
  readonly identify: (principal: string) => Promise<string | Unsuccessful>
  /** True if the caller must not name anybody else as its authorization name. The name never gives an identity. */
  readonly checksName: boolean
}

type Caller = { readonly context: Context; readonly principal: string; readonly id: string }

/** Begins an exchange on the side that is called. */
export const acceptorExchange = ({ accept, explain, identify, checksName, wrap, unwrap }: Acceptor): AcceptorExchange => {
  /** Undefined while a step runs, and after the end. */
  let next: AcceptorExchange | undefined

  const ticket: AcceptorExchange = async (token) => {
    const accepted = await accept(token)
    if (accepted._tag === "Failed") return explain(accepted)
    const { context, client: principal, reply } = accepted
    const id = await identify(principal)
    if (typeof id !== "string") return id
    if (reply.length === 0) return offer({ context, principal, id })
    next = async (empty) => (empty.length === 0 ? offer({ context, principal, id }) : refusal(`${principal} sends an unexpected token`))
    return { _tag: "Send", token: reply }
  }

  const offer = async (caller: Caller): Promise<AcceptorStep> => {
    const signed = await wrap({ context: caller.context, bytes: withoutLayer })
    if (signed._tag === "Failed") return { _tag: "Interrupted", why: signed.text }
    next = (token) => choice({ ...caller, context: signed.context }, token)
    return { _tag: "Send", token: signed.bytes }
  }

  const choice = async ({ context, principal, id }: Caller, token: Uint8Array): Promise<AcceptorStep> => {
    const chosen = await unwrap({ context, bytes: token })
    if (chosen._tag === "Failed") return signatureFailure(chosen, principal)
    if (chosen.bytes.length < withoutLayer.length || chosen.bytes[0] !== noLayer)
      return refusal(`${principal} wants a security layer of SASL, which ZooKeeper does not have; use TLS`)
    const name = Buffer.from(chosen.bytes.subarray(withoutLayer.length)).toString()
    if (checksName && name !== "" && name !== principal) return refusal(`${principal} wants to act under another name`)
    return { _tag: "Accepted", id }
  }

  next = ticket
  return async (token) => {
    const step = next
    next = undefined
    if (step === undefined) return refusal("the caller sends a token out of turn")
    return token.length > tokenBytesMax ? refusal(`the caller's token is longer than ${tokenBytesMax} bytes`) : step(token)
  }
}

type Ticket = { readonly context: Context; readonly client: string; readonly service: string; readonly isOld: boolean }

export type Initiator = Pick<Gss, "wrap" | "unwrap"> & {
  readonly initiate: () => Result<Ticket & { readonly token: Uint8Array }>
  readonly explain: (failure: Failure) => Promise<Unsuccessful>
  /** Called if the server refuses a ticket. Its key may have changed, so the next login needs a new ticket. */
  readonly dropTicket: () => void
}

/** Begins an exchange on the side that calls. */
export const initiatorExchange = ({ initiate, explain, dropTicket, wrap, unwrap }: Initiator): InitiatorExchange => {
  let next: InitiatorExchange["answer"] | undefined
  let sent: Ticket | undefined

  const refused = (): Unsuccessful => {
    dropTicket()
    const why = `the server refuses the Kerberos ticket of ${sent?.client} for ${sent?.service}; its log has the reason`
    return { _tag: sent?.isOld === true ? "Interrupted" : "Refused", why }
  }

  const choose = async ({ context, client, service }: Ticket, token: Uint8Array): Promise<InitiatorStep> => {
    const offer = await unwrap({ context, bytes: token })
    if (offer._tag === "Failed") return signatureFailure(offer, service)
    if (offer.bytes.length !== withoutLayer.length || ((offer.bytes[0] ?? 0) & noLayer) === 0)
      return refusal(`${service} demands a security layer of SASL, which ZooKeeper does not have`)
    const signed = await wrap({ context: offer.context, bytes: Buffer.concat([withoutLayer, Buffer.from(client)]) })
    if (signed._tag === "Failed") return { _tag: "Interrupted", why: signed.text }
    next = async (last) => (last === null || last.length === 0 ? { _tag: "Accepted" } : refusal(`${service} sends an unexpected token`))
    return { _tag: "Send", token: signed.bytes }
  }

  next = async () => {
    const ticket = await initiate()
    if (ticket._tag === "Failed") return explain(ticket)
    sent = ticket
    // A server without SASL, or one that keeps clients after a failed login, answers without a token.
    next = async (token) => (token === null ? refused() : choose(ticket, token))
    return { _tag: "Send", token: ticket.token }
  }
  return {
    answer: async (token) => {
      const step = next
      next = undefined
      return step === undefined ? refusal("the server sends a token out of turn") : step(token)
    },
    refused,
  }
}
