/** The network of a server, with the name service and Kerberos, and that of Node.js. */
import { lookup, setDefaultResultOrder } from "node:dns"
import { lookup as lookupLater, lookupService } from "node:dns/promises"
import { connect, createServer, type LookupFunction, type Server, type ServerOpts, Socket, type TcpNetConnectOpts } from "node:net"
import {
  connect as connectTls,
  type ConnectionOptions,
  createServer as createTlsServer,
  type TlsOptions,
  type Server as TlsServer,
  type TLSSocket,
} from "node:tls"
import type { Gss } from "./kerberos/gss.ts"
import { gssInProcess } from "./kerberos/system/process.ts"

/** The name service. Its functions reject if it has no answer. */
export type NameService = {
  /** The host name of an address. The owner of an address can give it any name. */
  readonly nameOf: (address: string) => Promise<string>
  readonly addressesOf: (host: string) => Promise<readonly string[]>
}

export type Network = NameService & {
  readonly connect: (options: TcpNetConnectOpts) => Socket
  readonly createServer: (options: ServerOpts, accepted?: (socket: Socket) => void) => Server
  /** Calls the constructor of sockets, whose options for an existing connection have no public type. */
  readonly newSocket: (options: object) => Socket
  readonly connectTls: (options: ConnectionOptions) => TLSSocket
  readonly createTlsServer: (options: TlsOptions) => TlsServer
  readonly lookup: LookupFunction
  /** Selects the kind of address that comes first for a name, in this whole process. A port opens only that address. */
  readonly prefer?: (order: "ipv4first" | "ipv6first" | "verbatim") => void
  /** Asks an authority about revoked certificates. */
  readonly fetch: (address: string, request: RequestInit) => Promise<Response>
  /** Opens the library that talks to the KDC. `config` is the path of krb5.conf. */
  readonly openGss: (config: string | undefined) => Gss
}

export const nodeNetwork: Network = {
  connect: (options) => connect(options),
  createServer: (options, accepted) => createServer(options, accepted),
  newSocket: (options) => new Socket(options),
  connectTls: (options) => connectTls(options),
  createTlsServer: (options) => createTlsServer(options),
  lookup: (host, options, found) => lookup(host, options, found),
  nameOf: async (address) => (await lookupService(address, 0)).hostname,
  addressesOf: async (host) => (await lookupLater(host, { all: true })).map(({ address }) => address),
  prefer: setDefaultResultOrder,
  fetch: (address, request) => fetch(address, request),
  openGss: gssInProcess,
}
