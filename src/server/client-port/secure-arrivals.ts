/**
 * Performs the TLS handshake of new connections, and verifies client certificates. (Apache: NettyServerCnxnFactory.CertificateVerifier.)
 */
import type { X509Certificate } from "node:crypto"
import type { Socket } from "node:net"
import type { SecureContext, Server, TlsOptions, TLSSocket } from "node:tls"
import type { System } from "../system/system.ts"
import { type Counters, newCounters, type Reason } from "./connections.ts"
import { deadlinesOf } from "./limits.ts"
import type { CheckClientNames } from "../tls/client-names.ts"
import type { Renewals } from "../tls/renewal.ts"
import type { RevocationCheck } from "../tls/revocation.ts"

/** The reason in a few words. The message of an OpenSSL error also contains a thread, a source file and a line break. */
export const handshakeFailure = (error: Error): string =>
  "reason" in error && typeof error.reason === "string" ? error.reason : error.message

/**
 * The first byte of a TLS handshake. A client without TLS begins with another byte. A connect request begins with its length, whose first
 * byte is 0. A four-letter word begins with a letter.
 */
const handshakeRecord = 0x16

export type SecureOptions = {
  readonly system: System
  /** Keys and trusted certificates. */
  readonly tls: TlsOptions
  /** Reports new keys and certificates. */
  readonly renewals?: Renewals | undefined
  /** Checks that the certificates of clients are not revoked; null without a check. */
  readonly checkRevocation?: RevocationCheck | null
  /** Checks the names in the certificates of clients; null if any name is accepted. */
  readonly checkNames?: CheckClientNames | null
  /** The time limit for the handshake. */
  readonly handshakeTimeoutMs: number
  /** The time limit for the first byte if the port also accepts connections without TLS. */
  readonly detectionTimeoutMs: number
  /**
   * Called after the handshake. The certificate is verified; undefined if the client has sent none. `accepted` is the socket that was
   * passed to `arrived`; undefined if it is already closed.
   */
  readonly secured: (socket: TLSSocket, certificate: X509Certificate | undefined, accepted: Socket | undefined) => void
  /** Called when a trusted certificate has arrived, and the checks of its names or revocation begin. They can take long. */
  readonly checking?: (socket: TLSSocket) => void
  /** Called for a client without TLS, with its first bytes; null if the port requires TLS. */
  readonly plain: ((socket: Socket, first: Buffer) => void) | null
  /** Closes a connection whose handshake has failed. */
  readonly refuse: (socket: Socket, reason: Reason, why: string) => void
  readonly counters?: Pick<Counters, "handshakes">
  /** Calls a function in the next turn of the event loop. */
  readonly nextTurn?: (work: () => void) => void
}

export type SecureArrivals = {
  /** Handles a new connection. */
  readonly arrived: (socket: Socket) => void
  /** Closes all connections whose handshake is incomplete. */
  readonly close: () => void
}

/** Identifies a connection by the client's address and port, because a TLS socket has no reference to the original socket. */
const originOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`

/** Describes why a certificate is not trusted. Node.js gives only a code, such as CERT_HAS_EXPIRED. */
const refusalOf = ({ authorizationError }: TLSSocket): string =>
  `the certificate is not accepted: ${String(authorizationError).toLowerCase().replaceAll("_", " ")}`

/**
 * Applies the option `allowPartialTrustChain`, which the servers of Node.js accept but ignore. No public function reaches their context. If a release
 * renames it, only chains that end in a trusted root are accepted.
 */
const allowPartialChains = (server: Server, { allowPartialTrustChain }: TlsOptions): void => {
  const shared = Reflect.get(server, "_sharedCreds") as SecureContext | undefined
  const context = shared?.context as { readonly setAllowPartialTrustChain?: () => void } | undefined
  if (allowPartialTrustChain === true) context?.setAllowPartialTrustChain?.()
}

/** Creates the handler of new connections. */
export const secureArrivals = ({
  system,
  tls,
  renewals,
  checkRevocation = null,
  checkNames = null,
  handshakeTimeoutMs,
  detectionTimeoutMs,
  secured,
  checking,
  plain,
  refuse,
  counters = newCounters(),
  nextTurn = system.clock.setImmediate,
}: SecureOptions): SecureArrivals => {
  /** The connections whose handshake is incomplete, by origin. */
  const pending = new Map<string, Socket>()
  const forget = (origin: string): void => {
    if (pending.delete(origin)) counters.handshakes -= 1
  }
  // This server does not listen on a port. It gets its connections from `beginNext`.
  // Node.js would close a connection without a trusted certificate itself, and not report the reason.
  const handshakes = system.network.createTlsServer({ ...tls, rejectUnauthorized: false, handshakeTimeout: handshakeTimeoutMs })
  allowPartialChains(handshakes, tls)
  renewals?.((renewed) => {
    handshakes.setSecureContext(renewed)
    allowPartialChains(handshakes, renewed)
  })
  /**
   * Certificates with those of their issuers, which only the checks after the handshake need. Some releases of Node.js 24 and 26 drop the issuers before they
   * report the connection. The first key of a handshake is the only sign of it before that.
   */
  const chains = new WeakMap<TLSSocket, X509Certificate | undefined>()
  const hasChecks = checkNames !== null || checkRevocation !== null
  if (hasChecks)
    handshakes.on("keylog", (_line, socket) => {
      if (chains.has(socket)) return
      chains.set(socket, undefined)
      socket.prependOnceListener("secure", () => chains.set(socket, socket.getPeerX509Certificate()))
    })
  handshakes.on("tlsClientError", (error, socket) => refuse(socket, "tls_handshake", handshakeFailure(error)))
  handshakes.on("secureConnection", (socket) => {
    const origin = originOf(socket)
    const accepted = pending.get(origin)
    forget(origin)
    const certificate = chains.get(socket) ?? socket.getPeerX509Certificate()
    if (certificate !== undefined && !socket.authorized) return refuse(socket, "certificate", refusalOf(socket))
    if (certificate === undefined && tls.rejectUnauthorized === true) return refuse(socket, "certificate", "has sent no certificate")
    if (certificate === undefined || !hasChecks) return secured(socket, certificate, accepted)
    checking?.(socket)
    // Until the check has ended, nothing reads from the socket.
    const ignore = (): void => undefined
    socket.on("error", ignore)
    const address = (socket.remoteAddress ?? "").replace(/^::ffff:(?=\d+\.)/i, "")
    const check = async (): Promise<readonly [Reason, string] | undefined> => {
      const revoked = await checkRevocation?.(certificate)
      if (revoked !== undefined) return ["certificate", revoked]
      const wrong = await checkNames?.(certificate, address, () => !socket.destroyed)
      return wrong === undefined ? undefined : ["certificate_name", wrong]
    }
    const checked = check().catch((error: unknown): readonly [Reason, string] => ["certificate", String(error)])
    void checked.then((refusal) => {
      if (socket.destroyed) return
      socket.off("error", ignore)
      if (refusal === undefined) secured(socket, certificate, accepted)
      else refuse(socket, ...refusal)
    })
  })
  const silent = deadlinesOf<Socket>(
    plain === null ? handshakeTimeoutMs : detectionTimeoutMs,
    (socket) => refuse(socket, "tls_handshake", "received nothing"),
    system.clock,
  )

  /** The connections whose handshake can begin. */
  const waiting = new Set<Socket>()
  /**
   * Starts only one handshake in each turn of the event loop, so that requests are processed in between. A handshake takes as long as a
   * thousand requests, and after a failover, all clients connect at the same time.
   */
  const beginNext = (): void => {
    const [socket] = waiting
    if (socket === undefined) return
    waiting.delete(socket)
    handshakes.emit("connection", socket)
    if (waiting.size > 0) nextTurn(beginNext)
  }

  /** Waits for the first byte, which shows whether the client uses TLS. */
  const detect = (socket: Socket): void => {
    silent.add(socket)
    socket.once("readable", () => {
      silent.remove(socket)
      const first: Buffer | null = socket.read()
      if (first === null) return void socket.destroy()
      if (first[0] !== handshakeRecord) {
        forget(originOf(socket))
        return plain === null ? refuse(socket, "tls_handshake", "the other side does not use TLS") : plain(socket, first)
      }
      socket.unshift(first)
      waiting.add(socket)
      if (waiting.size === 1) nextTurn(beginNext)
    })
  }

  return {
    arrived: (socket) => {
      const origin = originOf(socket)
      forget(origin)
      pending.set(origin, socket)
      counters.handshakes += 1
      socket.on("error", () => undefined)
      socket.once("close", () => {
        forget(origin)
        silent.remove(socket)
        waiting.delete(socket)
      })
      detect(socket)
    },
    close: () => {
      silent.stop()
      for (const socket of pending.values()) socket.destroy()
    },
  }
}
