/** A visitor connects to a port of a server with some certificate and password, and finds out if the server accepts it. */
import { connect as connectSecurely, type ConnectionOptions, type TLSSocket } from "node:tls"
import { connect } from "../../../../src/client/index.ts"
import { askWord } from "../../../../src/server/administration/word-client.ts"
import { logIn } from "../../../../src/server/peer-security/login.ts"
import { nodeSystem } from "../../../../src/server/system/system.ts"
import { electionPort, quorumPort } from "../addresses.ts"
import { type Authority, authorityCertificate, keyStoreOf } from "./certificates.ts"

/** The machine of all visitors. Its links have no faults. */
export const visitorHost = "192.0.2.9"

export const secureClientPort = 2281

export const visitKinds = ["four-letter word", "session", "election port", "quorum port"] as const

export type Visit = {
  readonly kind: (typeof visitKinds)[number]
  /** The authority of the visitor's certificate; undefined if it has none. */
  readonly issuer: Authority | undefined
  /** The only authority that the visitor trusts. */
  readonly trusts: Authority
  /** The login for a session and for the quorum port. */
  readonly login: { readonly username: string; readonly password: string }
}

/** The time limit for a visit, in ms. */
const visitMs = 1000

/** The election port sends nothing. It refuses a caller within this time, and waits longer for its first message, in ms. */
const refusalMs = 200

/** True if the server accepts the visit, and the visitor accepts the server's certificate. Undefined if the visitor cannot tell. */
type Result = boolean | undefined

/** Opens a connection, and calls `secured` after the handshake. */
const withSocket = (tls: ConnectionOptions, secured: (socket: TLSSocket, done: (result: Result) => void) => void): Promise<Result> =>
  new Promise((resolve) => {
    const socket = connectSecurely(tls)
    const done = (result: Result): void => {
      resolve(result)
      socket.destroy()
    }
    setTimeout(done, visitMs, false)
    // A follower closes its quorum port right after a login, which can discard its last answer. The first answer shows that it has accepted TLS.
    let hasAnswered = false
    const ended = (): void => done(hasAnswered ? undefined : false)
    socket.on("error", ended).on("close", ended)
    socket.once("secureConnect", () => {
      secured(socket, done)
      socket.prependOnceListener("data", () => (hasAnswered = true))
    })
  })

/** Visits the server at this address. */
export const isAccepted = async (host: string, { kind, issuer, trusts, login }: Visit): Promise<Result> => {
  const store = issuer === undefined ? undefined : keyStoreOf(visitorHost, issuer)
  const tls = { ca: authorityCertificate(trusts), ...(store !== undefined && { key: store, cert: store }) }
  switch (kind) {
    case "four-letter word":
      return (await askWord("srvr", { host, port: secureClientPort }, visitMs, nodeSystem, tls).catch(() => "")) !== ""
    case "session": {
      const options = { tls, sasl: login, sessionTimeoutMs: 2000, connectTimeoutMs: visitMs }
      const client = await connect(`${host}:${secureClientPort}`, options).catch(() => undefined)
      await client?.close({ timeoutMs: visitMs })
      return client !== undefined
    }
    case "election port":
      return withSocket({ ...tls, host, port: electionPort }, (socket, done) => {
        socket.resume()
        setTimeout(done, refusalMs, true)
      })
    case "quorum port":
      return withSocket({ ...tls, host, port: quorumPort }, (socket, done) =>
        logIn(socket, login, visitMs, (wrong) => done(wrong === null), nodeSystem),
      )
  }
}
