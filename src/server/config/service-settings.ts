/**
 * The settings for clients and administration. Each type contains the settings for one part of the server. The defaults are ZooKeeper's.
 */
import type { KerberosSettings } from "../../platform/kerberos/settings.ts"
import { noThrottle, type ThrottleSettings } from "../../service/throttle.ts"
import type { PurgeSettings } from "../disk/autopurge.ts"
import type { Address } from "./server-line.ts"

/** The client ports, and the limits for their connections. */
export type ClientPortSettings = {
  /** The address of the port without TLS; null if there is none. */
  readonly plain: Address | null
  /** True if this port also accepts connections with TLS. */
  readonly tlsOnPlainPort: boolean
  /** The address of the port that requires TLS; null if there is none. */
  readonly secure: Address | null
  /** Limit for connections that wait to be accepted; -1 for the default. */
  readonly listenBacklog: number
  /** True if TCP keep-alive checks idle connections. */
  readonly keepAlive: boolean
  /** Limit for connections from one address; 0 for no limit. */
  readonly connectionsPerAddressMax: number
  /** Limit for all connections; 0 for no limit. */
  readonly connectionsMax: number
  /** The time limit for a new connection to create a session. */
  readonly sessionlessTimeoutMs: number
  /** The maximum size of a request, in bytes (`jute.maxbuffer`). */
  readonly frameBytesMax: number
}

/** A file with keys or certificates. */
export type KeyFile = {
  readonly path: string
  readonly format: "PEM" | "PKCS12" | "JKS"
  readonly password: string
  /** True for a trust store in which the certificate of each private key is trusted, too. */
  readonly trustsKeys?: true
  /** The additional part in the keys of a store for only one direction, as in `ssl.server.trustStore`. */
  readonly side?: "client." | "server."
}

/** The settings of TLS with clients, or with other servers. */
export type TlsSettings = {
  /** The file with the server's private key and certificate; null if it is not set. */
  readonly keys: KeyFile | null
  /** The file with trusted certificates; null if it is not set. */
  readonly trusted: KeyFile | null
  /** The allowed TLS versions, such as TLSv1.2. */
  readonly protocols: readonly string[]
  /** The allowed cipher suites, with their names from the configuration. If the list is empty, the defaults of Node.js apply. */
  readonly cipherSuites: readonly string[]
  /**
   * "none": the server asks for no client certificate. "want": it asks for one, but accepts clients without one. "need": it requires one.
   */
  readonly clientCertificate: "none" | "want" | "need"
  /**
   * The name that a client's certificate must have. "address": the client's IP address. "host": this address, or its host name. Undefined if any
   * name is accepted.
   */
  readonly clientNames: "address" | "host" | undefined
  /** The same for the certificates of servers to which this server connects. */
  readonly serverNames: "address" | "host" | undefined
  /** True if the files are read again when they change. */
  readonly renews: boolean
  /** True if certificates are checked with revocation lists. */
  readonly checksLists: boolean
  /** True if the authorities are asked for the status of certificates (OCSP). */
  readonly asksStatus: boolean
  /** The time limit for the first bytes of a client, if the port also accepts connections without TLS. */
  readonly detectionTimeoutMs: number
}

/** The authentication of clients. */
export type AuthenticationSettings = {
  /** The authentication scheme `digest`. `superDigest` is the digest of the super user; null if there is none. */
  readonly digest: { readonly enabled: boolean; readonly algorithm: string; readonly superDigest: string | null }
  /** The subject of the client certificate that has all permissions; null for none. */
  readonly x509SuperUser: string | null
  /** Users and passwords for SASL DIGEST-MD5; null if SASL is not configured. */
  readonly saslUsers: ReadonlyMap<string, string> | null
  /** The settings of SASL GSSAPI; null without it. */
  readonly kerberos: KerberosSettings | null
  /** The SASL users that have all permissions. */
  readonly saslSuperUsers: readonly string[]
  /** An id that matches every SASL user in access control lists; null for none. */
  readonly anySaslUser: string | null
  /** True if a client may stay connected after its SASL authentication has failed. */
  readonly failedSaslAllowed: boolean
  /** A client must authenticate with one of these schemes before its first request. Empty if that is not required. */
  readonly requiredSchemes: readonly string[]
  /**
   * The names of this ensemble. A client that authenticates with the scheme `ensemble` must send one of them, or an empty name. Null if
   * this scheme is not enabled.
   */
  readonly ensembleNames: readonly string[] | null
  /** True if clients can authenticate with the scheme `key`. */
  readonly keyEnabled: boolean
}

export type SessionSettings = {
  /** The limit for the rate of new connections. */
  readonly throttle: ThrottleSettings
  readonly minTimeoutMs: number
  readonly maxTimeoutMs: number
  /** True if clients get local sessions, which only their own server knows. */
  readonly localEnabled: boolean
  /** True if a local session becomes a global one when it creates an ephemeral node. */
  readonly localUpgrading: boolean
  /** True if a server without a leader serves read-only clients. */
  readonly readOnlyEnabled: boolean
  /** True if a server also accepts clients while it leads. */
  readonly leaderServes: boolean
  /** True if a member keeps its clients during an election, answers them only with a lease, and exchanges heartbeats. */
  readonly keepConnections: boolean
  /** True if a leader lets its followers commit early. It also needs `keepConnections`. */
  readonly earlyCommit: boolean
  /** False if this server issues only the session passwords that Apache's servers accept. */
  readonly secretPasswords: boolean
}

export type RequestSettings = {
  /** Limit for unanswered requests. Above it, the server stops reading from clients that send more. */
  readonly outstandingMax: number
  /** The limits of one multiRead: its operations, and the bytes of data and names in its results. 0 means no limit. */
  readonly multiRead: { readonly operationsMax: number; readonly bytesMax: number }
  /** True if access control lists have no effect. */
  readonly aclSkipped: boolean
  /** True if requests that exceed a hard quota are refused. */
  readonly quotaEnforced: boolean
  /** True if the transaction that closes a session lists its ephemeral nodes. */
  readonly closeSessionTxnEnabled: boolean
  /** True if nodes with a time to live can be created. */
  readonly ttlEnabled: boolean
  /** True if nodes with a time to live in the format of ZooKeeper 3.5.3 expire. */
  readonly ttlOf353Enabled: boolean
}

/** The removal of container nodes and TTL nodes. */
export type ContainerSettings = {
  /** The interval between two searches for nodes to remove. */
  readonly checkIntervalMs: number
  /** The maximum number of nodes that are removed per minute. */
  readonly perMinuteMax: number
  /** A container that has never had a child is removed when its data has not changed for this time; 0 for never. */
  readonly neverUsedMs: number
}

export type HttpSettings = {
  readonly path: string
  readonly idleTimeoutMs: number
  /** TLS; null without it. `acceptsPlain` is true if connections without TLS are accepted, too. */
  readonly secure: { readonly tls: TlsSettings; readonly acceptsPlain: boolean } | null
  /** The commands that read and restore backups, and the shortest time between two calls of one of them. */
  readonly backups: { readonly snapshot: boolean; readonly restore: boolean; readonly intervalMs: number }
}

/** The ports for Prometheus. If both have the same number, that port accepts connections with and without TLS. */
export type PrometheusSettings = {
  readonly host: string
  /** The port without TLS; null if there is none. */
  readonly port: number | null
  /** The port with TLS; null if there is none. */
  readonly secure: { readonly port: number; readonly tls: TlsSettings } | null
  /** True if the metrics of the process are included. */
  readonly processInfo: boolean
}

/** The endpoints for administrators. */
export type AdministrationSettings = {
  /** The enabled four-letter words. */
  readonly fourLetterWords: "all" | ReadonlySet<string>
  /** The AdminServer; null if it is disabled. Its `host` is null for that of the client port, which a `server.N` line can set. */
  readonly http: (HttpSettings & { readonly host: string | null; readonly port: number }) | null
  /** The endpoint for Prometheus; null if it is disabled. */
  readonly prometheus: PrometheusSettings | null
}

/** All settings for clients and administration. */
export type ServiceSettings = {
  readonly clientPort: ClientPortSettings
  readonly tls: TlsSettings
  readonly authentication: AuthenticationSettings
  readonly sessions: SessionSettings
  readonly requests: RequestSettings
  readonly containers: ContainerSettings
  readonly administration: AdministrationSettings
  readonly purge: PurgeSettings
}

/** The default settings, some of which depend on tickTime. No client port is open by default. */
export const defaultServiceSettings = (tickTimeMs: number): ServiceSettings => ({
  clientPort: {
    plain: null,
    tlsOnPlainPort: false,
    secure: null,
    listenBacklog: -1,
    keepAlive: false,
    connectionsPerAddressMax: 60,
    connectionsMax: 0,
    sessionlessTimeoutMs: 10_000,
    frameBytesMax: 0xfffff,
  },
  tls: {
    keys: null,
    trusted: null,
    // Java clients offer only TLS 1.2 before ZooKeeper 3.9.2, and only 1.3 since then.
    protocols: ["TLSv1.2", "TLSv1.3"],
    cipherSuites: [],
    clientCertificate: "need",
    clientNames: undefined,
    serverNames: "address",
    renews: false,
    checksLists: false,
    asksStatus: false,
    detectionTimeoutMs: 5000,
  },
  authentication: {
    digest: { enabled: true, algorithm: "SHA1", superDigest: null },
    x509SuperUser: null,
    saslUsers: null,
    kerberos: null,
    saslSuperUsers: [],
    anySaslUser: null,
    failedSaslAllowed: false,
    requiredSchemes: [],
    ensembleNames: null,
    keyEnabled: false,
  },
  sessions: {
    throttle: noThrottle,
    minTimeoutMs: 2 * tickTimeMs,
    maxTimeoutMs: 20 * tickTimeMs,
    localEnabled: false,
    localUpgrading: false,
    readOnlyEnabled: false,
    leaderServes: true,
    keepConnections: true,
    earlyCommit: true,
    secretPasswords: true,
  },
  requests: {
    outstandingMax: 1000,
    // ZooKeeper allows 1000 operations since 3.9.7. Clients of earlier versions may send more, and the limit of bytes protects the memory.
    multiRead: { operationsMax: 0, bytesMax: 2 ** 26 },
    aclSkipped: false,
    quotaEnforced: false,
    closeSessionTxnEnabled: true,
    ttlEnabled: false,
    ttlOf353Enabled: false,
  },
  containers: { checkIntervalMs: 60_000, perMinuteMax: 10_000, neverUsedMs: 0 },
  administration: {
    fourLetterWords: new Set(["srvr"]),
    http: {
      host: "127.0.0.1",
      port: 8080,
      path: "/commands",
      idleTimeoutMs: 30_000,
      secure: null,
      backups: { snapshot: true, restore: true, intervalMs: 300_000 },
    },
    prometheus: null,
  },
  purge: { retained: 3, intervalMs: 0 },
})
