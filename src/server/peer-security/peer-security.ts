/**
 * Secures the connections between servers: with TLS, where both sides send a certificate, and with a login by SASL. (Apache: QuorumX509Util,
 * UnifiedServerSocket, ZKTrustManager, QuorumAuth.)
 */
import { isIP, type Socket } from "node:net"
import type { ConnectionOptions, TlsOptions, TLSSocket } from "node:tls"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Network } from "../../platform/network.ts"
import { handshakeFailure, type SecureArrivals, secureArrivals } from "../client-port/secure-arrivals.ts"
import type { System } from "../system/system.ts"
import { type CheckClientNames, clientNamesCheck, nameServiceFor } from "../tls/client-names.ts"
import { openTls, type PortTls } from "../tls/port-tls.ts"
import type { TlsError } from "../tls/security.ts"
import type { AcceptedLogins } from "../config/login-keys.ts"
import type { PeerTlsSettings } from "../config/tls-keys.ts"
import { formatIp, withoutFinalDot } from "../../platform/host-addresses.ts"
import type { Log } from "../log/log.ts"
import { readSystem, type Services } from "../system/services.ts"
import { acceptLogin, type LoggedIn, logIn, type OwnLogin } from "./login.ts"

type TlsOfPeers = {
  /** Keys and trusted certificates, for accepted connections. */
  readonly server: PortTls
  /** The same for connections that this server opens; null if it opens them without TLS (`sslQuorum=false`). */
  readonly client: PortTls | null
  /** True if connections without TLS are accepted, too (`portUnification`). */
  readonly acceptsPlain: boolean
  /** The name that the certificate of another server must have: its address, or also its host name. Undefined if any name is accepted. */
  readonly names: { readonly ofServers: "address" | "host" | undefined; readonly ofCallers: "address" | "host" | undefined }
  /**
   * The hosts in the `server.N` lines. A caller whose certificate names one of them is this server, although its address can have another name, as in
   * Kubernetes.
   */
  readonly members?: () => readonly string[]
  /** The time limit for the first bytes of a connection, if it can be one without TLS. */
  readonly detectionTimeoutMs: number
}

export type PeerLogins = {
  /** The logins that this server accepts. */
  readonly logins: AcceptedLogins | null
  /** The login of this server. */
  readonly own: OwnLogin | null
}

/** The parts that are configured; null for the others. */
type PeerSecurityOptions = PeerLogins & { readonly tls: TlsOfPeers | null }

/** Called once: with the secured socket, or with the reason why the handshake has failed. */
type Secured = (result: TLSSocket | string) => void

type Acceptance = {
  readonly handshakeTimeoutMs: number
  /** Limit for connections whose handshake is incomplete. Above it, the oldest one is closed. */
  readonly pendingMax: number
  /** True if callers log in directly after the TLS handshake. On the election port, they introduce themselves first. */
  readonly beginsWithLogin: boolean
  /** Called for a connection that can be used. No data has been read from it. */
  readonly accepted: (socket: Socket) => void
  /** Called for a connection that was closed, with the reason. */
  readonly refused: (remote: string, why: string) => void
}

export type PeerSecurity = {
  /** Returns the function that handles new connections of a port, and one that closes those whose handshake is incomplete. */
  readonly accept: (options: Acceptance) => { readonly arrived: (socket: Socket) => void; readonly close: () => void }
  /** Performs the handshake on a new connection to `host`. Null if this server opens connections without TLS. */
  readonly dial: ((socket: Socket, host: string, secured: Secured) => void) | null
  /** Logs in on a new connection to `host`. Null if this server does not log in. */
  readonly logIn: ((socket: Socket, host: string, timeoutMs: number, done: LoggedIn) => void) | null
  /** The logins that this server accepts; null if others cannot log in. */
  readonly logins: AcceptedLogins | null
}

const remoteOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress ?? "unknown"}:${remotePort ?? "?"}`

const ignore = (): void => undefined

/** The check for the certificate of a server that was called by its name or address. */
const serverNamesCheck = (host: string, names: "address" | "host", network: Network): CheckClientNames =>
  clientNamesCheck(isIP(host) === 0 ? null : nameServiceFor(names, network), () => [host])

/** The options that also apply to outgoing connections. */
const clientOptions = ({
  key,
  cert,
  ca,
  ciphers,
  minVersion,
  maxVersion,
  secureOptions,
  allowPartialTrustChain,
}: TlsOptions): ConnectionOptions =>
  Object.fromEntries(
    Object.entries({ key, cert, ca, ciphers, minVersion, maxVersion, secureOptions, allowPartialTrustChain }).filter(
      ([, value]) => value !== undefined,
    ),
  )

const dialer = (network: Network, { tls, renewals, checkRevocation }: PortTls, names: "address" | "host" | undefined) => {
  let client = clientOptions(tls)
  renewals?.((renewed) => {
    client = clientOptions(renewed)
  })
  return (raw: Socket, host: string, secured: Secured): void => {
    // Without a name, the other server would not know which certificate to send if it had several. An address is not allowed as a name.
    const socket = network.connectTls({
      ...client,
      socket: raw,
      ...(isIP(host) === 0 ? { servername: withoutFinalDot(host) } : {}),
      checkServerIdentity: () => undefined,
    })
    let isDone = false
    const done = (result: TLSSocket | string): void => {
      if (isDone) return
      isDone = true
      if (typeof result === "string") socket.destroy()
      secured(result)
    }
    socket.on("error", (error) => done(`TLS handshake: ${handshakeFailure(error)}`))
    socket.once("close", () => done("the connection was closed during the TLS handshake"))
    socket.once("secureConnect", () => {
      const certificate = socket.getPeerX509Certificate()
      if (names === undefined && checkRevocation === null) return done(socket)
      if (certificate === undefined) return done("the other server has sent no certificate")
      const check = async (): Promise<string | undefined> => {
        const revoked = await checkRevocation?.(certificate)
        if (revoked !== undefined || names === undefined) return revoked
        return serverNamesCheck(host, names, network)(certificate, formatIp(socket.remoteAddress ?? host), () => !socket.destroyed)
      }
      check().then(
        (wrong) => done(wrong ?? socket),
        (error: unknown) => done(String(error)),
      )
    })
  }
}

/** Calls `accepted` for each connection after its TLS handshake, and for those without TLS if they are allowed. */
const acceptTls = (
  { server, acceptsPlain, names, members, detectionTimeoutMs }: TlsOfPeers,
  handshakeTimeoutMs: number,
  { accepted, checking }: Readonly<Record<"accepted" | "checking", (socket: Socket) => void>>,
  refuse: (remote: string, why: string) => void,
  system: System,
): SecureArrivals =>
  secureArrivals({
    system,
    ...server,
    checkNames: names.ofCallers === undefined ? null : clientNamesCheck(nameServiceFor(names.ofCallers, system.network), members),
    handshakeTimeoutMs,
    detectionTimeoutMs,
    secured: accepted,
    checking,
    plain: acceptsPlain
      ? (socket, first) => {
          socket.pause()
          socket.unshift(first)
          accepted(socket)
        }
      : null,
    refuse: (socket, reason, why) => {
      const remote = remoteOf(socket)
      socket.destroy()
      refuse(remote, reason === "tls_handshake" ? `TLS handshake: ${why}` : why)
    },
  })

/** Creates the security of all connections between servers. */
export const peerSecurityOf = ({ tls, logins, own }: PeerSecurityOptions, system: System): PeerSecurity => ({
  dial: tls === null || tls.client === null ? null : dialer(system.network, tls.client, tls.names.ofServers),
  logIn:
    own === null
      ? null
      : (socket, host, timeoutMs, done) => logIn(socket, typeof own === "function" ? own(host) : own, timeoutMs, done, system),
  logins,
  accept: ({ handshakeTimeoutMs, pendingMax, beginsWithLogin, accepted, refused }) => {
    /** The connections that cannot be used yet, by the address of the caller, which a TLS socket shares with the original socket. */
    const pending = new Map<string, Socket>()
    /** Closes a connection and reports the reason, unless this has already happened. */
    const refuse = (remote: string, why: string): void => {
      const socket = pending.get(remote)
      if (socket === undefined) return
      pending.delete(remote)
      socket.destroy()
      refused(remote, why)
    }
    const finish = (socket: Socket, remote: string): void => {
      if (pending.delete(remote)) accepted(socket)
      else socket.destroy()
    }
    const secured = (socket: Socket): void => {
      const remote = remoteOf(socket)
      if (logins === null || !beginsWithLogin) return finish(socket, remote)
      acceptLogin(socket, logins, handshakeTimeoutMs, (wrong) => (wrong === null ? finish(socket, remote) : refuse(remote, wrong)), system)
    }
    /** The callers that have done their part, and wait for this server's check of their certificates. */
    const waiting = new WeakSet<Socket>()
    const checking = (socket: Socket): void => {
      const original = pending.get(remoteOf(socket))
      if (original !== undefined && (logins === null || !beginsWithLogin)) waiting.add(original)
    }
    const arrivals = tls === null ? null : acceptTls(tls, handshakeTimeoutMs, { accepted: secured, checking }, refuse, system)
    return {
      arrived: (socket) => {
        const [oldest] = pending.keys()
        if (oldest !== undefined && pending.size >= pendingMax)
          refuse(oldest, `${pendingMax} newer connections have not completed their handshake either`)
        const remote = remoteOf(socket)
        pending.set(remote, socket)
        socket.once("close", () => {
          if (pending.get(remote) !== socket) return
          // Monitoring programs connect and send nothing. A server gives up its call if this one has called it meanwhile.
          if (socket.bytesRead === 0 || waiting.has(socket)) pending.delete(remote)
          else refuse(remote, "the caller has closed the connection during the TLS handshake or the SASL login")
        })
        socket.on("error", ignore)
        if (arrivals === null) secured(socket)
        else arrivals.arrived(socket)
      },
      close: () => {
        arrivals?.close()
        for (const socket of pending.values()) socket.destroy()
      },
    }
  },
})

const readPeerTls = Effect.fnUntraced(function* (
  { isCalling, acceptsPlain, tls, outgoing }: PeerTlsSettings,
  members: () => readonly string[],
  log: Log,
): Effect.fn.Return<TlsOfPeers, TlsError, Services | Scope.Scope> {
  const server = yield* openTls(tls, "ssl.quorum.", log)
  const client = !isCalling ? null : outgoing === undefined ? server : yield* openTls({ ...tls, ...outgoing }, "ssl.quorum.", log)
  const names = { ofServers: tls.serverNames, ofCallers: tls.clientNames }
  return { server, client, acceptsPlain, names, members, detectionTimeoutMs: tls.detectionTimeoutMs }
})

/** Returns null if the servers use neither TLS nor SASL. `members` returns the hosts in the `server.N` lines. */
export const openPeerSecurity = Effect.fnUntraced(function* (
  peerTls: PeerTlsSettings | null,
  logins: PeerLogins | null,
  members: () => readonly string[],
  log: Log,
): Effect.fn.Return<PeerSecurity | null, TlsError, Services | Scope.Scope> {
  if (peerTls === null && logins === null) return null
  const tls = peerTls === null ? null : yield* readPeerTls(peerTls, members, log)
  return peerSecurityOf({ tls, logins: null, own: null, ...logins }, yield* readSystem)
})
