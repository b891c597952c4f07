/**
 * An HTTP port for administration. Limits the number of connections, their idle time, the size of requests and the unsent data, so that
 * HTTP clients cannot slow down the server. (Apache: Jetty in JettyAdminServer.)
 */
import type { X509Certificate } from "node:crypto"
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from "node:http"
import type { AddressInfo, Socket } from "node:net"
import type { Duplex } from "node:stream"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { type Address, formatAddress, isWildcard, isLoopback } from "../../wire/address.ts"
import { bindFailure } from "../../platform/bind-failure.ts"
import { deadlinesOf } from "../client-port/limits.ts"
import type { SecureArrivals } from "../client-port/secure-arrivals.ts"
import { formatIp } from "../../platform/host-addresses.ts"
import { jobOf, type TimeSlices, timeSlicesOf } from "../../platform/time-slices.ts"
import { readSystem, type Services } from "../system/services.ts"
import type { ServerSizes } from "../system/sizes.ts"
import type { System } from "../system/system.ts"
import { callerAddress, localAddresses, mayBeCrossOrigin, namesOtherHost } from "./local-requests.ts"
import { type PacedConnection, pacedConnection } from "./paced-connection.ts"

/** An HTTP response. */
export type HttpAnswer = {
  readonly status: number
  /** The text, complete or in small pieces. */
  readonly body: string | Iterable<string>
  /** Binary data, which replaces the text. */
  readonly bytes?: Iterable<Uint8Array>
  readonly headers?: Readonly<Record<string, string>>
}

/** Creates a plain-text response. */
const plainText = (status: number, body: string, headers: HttpAnswer["headers"] = {}): HttpAnswer => ({
  status,
  body: body === "" ? "" : `${body}\n`,
  headers: { "Content-Type": "text/plain; charset=utf-8", ...headers },
})

/** Creates the response to a request that has failed. */
const failure = (error: unknown): HttpAnswer =>
  plainText(500, `The request has failed: ${error instanceof Error ? error.message : String(error)}`)

const sendWhole = (response: ServerResponse, { status, headers }: HttpAnswer, text: string): void => {
  response.writeHead(status, { "Content-Length": Buffer.byteLength(text), ...headers })
  response.end(text)
}

/** Sends binary data in its parts. Waits whenever the client reads more slowly. */
const sendBytes = (response: ServerResponse, { status, headers }: HttpAnswer, bytes: Iterable<Uint8Array>, slices: TimeSlices): void => {
  const parts = bytes[Symbol.iterator]()
  response.writeHead(status, headers)
  const sendParts = (): boolean => {
    for (let part = parts.next(); ; part = parts.next()) {
      if (part.done === true) {
        response.end()
        return false
      }
      if (!response.write(part.value)) return false
      if (slices.isOver()) return true
    }
  }
  const sending = jobOf(() => {
    try {
      return sendParts()
    } catch {
      // The tree of a backup was replaced, or has changed too much. The client must not take the first parts for the whole file.
      response.destroy()
      return false
    }
  })
  response.on("drain", () => slices.later(sending))
  response.once("close", () => {
    slices.cancel(sending)
    parts.return?.()
  })
  slices.later(sending)
}

/** Sends a response. A long one is created in pieces while the client reads it, and other events are handled between them. */
const sendAnswer = (response: ServerResponse, answer: HttpAnswer, slices: TimeSlices, sizes: ServerSizes): void => {
  const { body, bytes } = answer
  if (bytes !== undefined) return sendBytes(response, answer, bytes, slices)
  if (typeof body === "string") return sendWhole(response, answer, body)
  const pieces = body[Symbol.iterator]()
  let text = ""
  /**
   * Creates the next piece, and sends a block if it is full. Returns false if the response is complete, or if the next piece must wait
   * until the client has read more.
   */
  const sendNext = (): boolean => {
    const { done, value } = pieces.next()
    if (done === true) {
      if (response.headersSent) response.end(text)
      else sendWhole(response, answer, text)
      return false
    }
    text += value
    if (text.length < sizes.httpBlockLength) return true
    if (!response.headersSent) response.writeHead(answer.status, answer.headers)
    const block = text
    text = ""
    return response.write(block)
  }
  const sending = jobOf(() => {
    try {
      while (sendNext()) if (slices.isOver()) return true
    } catch (error) {
      if (response.headersSent) response.destroy()
      else sendAnswer(response, failure(error), slices, sizes)
    }
    return false
  })
  response.on("drain", () => slices.later(sending))
  response.once("close", () => {
    slices.cancel(sending)
    pieces.return?.()
  })
  slices.later(sending)
}

/** The server cannot listen on a port for administration. (Apache exits with code 4 in standalone mode.) */
export class HttpPortError extends Data.TaggedError("HttpPortError")<{
  /** The configuration key of the port. */
  readonly key: "admin.serverPort" | "metricsProvider.httpPort" | "metricsProvider.httpsPort"
  readonly address: Address
  /** The system's error code, such as EADDRINUSE. */
  readonly code: string
  readonly wrong: string
  readonly right: string
}> {
  override get message(): string {
    return `${this.key}: ${this.wrong}; ${this.right}`
  }
}

/** The part of a request that is not in its URL. */
export type HttpRequest = {
  readonly method: "GET" | "POST"
  /** The header Authorization. */
  readonly authorization: string | undefined
  /** The client's IP address; 0.0.0.0 if a proxy on this machine has forwarded the request, or may have, because it names another host. */
  readonly address: string
  /** True if a web page of another origin may have sent the request through a browser on this machine. */
  readonly isCrossOrigin?: boolean
  /** True if such a page may have sent it by DNS rebinding. The page can then set most headers, and read the answer. */
  readonly mayBeRebound?: boolean
  /** The caller's certificate, if the client port would accept it too. */
  readonly certificate: X509Certificate | undefined
  /** The body in the parts in which it has arrived. Joining a gigabyte would block the server. */
  readonly body: readonly Uint8Array[]
}

type PostOptions = {
  /** The longest body, in bytes. */
  readonly bytesMax: number
  /** Called before a body is received. Returns the answer if the request is refused. */
  readonly refusal: (url: URL, request: HttpRequest) => HttpAnswer | undefined
}

/** Handles new connections, and passes those on that can be used. */
export type HttpSecurity = (add: (socket: Socket, certificate?: X509Certificate) => void) => SecureArrivals

export type HttpPortOptions = {
  readonly key: HttpPortError["key"]
  /** Port 0 selects a free port. */
  readonly address: Address
  /** The change in the configuration that disables the port. The error message mentions it. */
  readonly otherwise: string
  /** The time limit for receiving a request. Also the longest time for which a client may stop reading its response. */
  readonly idleTimeoutMs: number
  /** Handles a request. The path of the URL may be any text. */
  readonly answer: (url: URL, request: HttpRequest) => HttpAnswer | Promise<HttpAnswer>
  /** The host names under which local callers reach the port, apart from `localhost`. */
  readonly ownNames?: () => readonly string[]
  /** Accepts POST requests. Without it, only GET and HEAD requests are answered. */
  readonly post?: PostOptions
  /** Performs the TLS handshake of new connections; undefined without TLS. */
  readonly secure?: HttpSecurity
  /** Shares the processing time between all responses. */
  readonly slices?: TimeSlices
}

/**
 * The maximum number of connections. If a new connection would exceed it, the server closes the connection that has been idle for the
 * longest time. If no connection is idle, the server closes the one with the oldest request.
 */
const connectionsMax = 64
const headerBytesMax = 8192

const readOnlyMethods = "GET, HEAD, OPTIONS"

/** The response for unknown paths. */
export const notFound: HttpAnswer = plainText(404, "There is nothing here.")

/** Returns the answer to a request that needs no further processing, or its URL. */
const parsed = ({ method, url }: IncomingMessage, acceptsPost: boolean): HttpAnswer | URL => {
  const allowed = acceptsPost ? `${readOnlyMethods}, POST` : readOnlyMethods
  if (method === "OPTIONS") return plainText(200, "", { Allow: allowed })
  // TRACE would return the request's headers, which may contain credentials.
  if (method === "TRACE") return plainText(403, "")
  if (method !== "GET" && method !== "HEAD" && !(method === "POST" && acceptsPost))
    return plainText(405, `Only ${allowed} are answered.`, { Allow: allowed })
  return URL.parse(url ?? "", "http://server") ?? plainText(400, "The URL is invalid.")
}

const attempt = (answer: () => HttpAnswer | Promise<HttpAnswer>): HttpAnswer | Promise<HttpAnswer> => {
  try {
    return answer()
  } catch (error) {
    return failure(error)
  }
}

/** Receives the body of a request. Calls `received` with undefined if it is too long. */
const receiveBody = (request: IncomingMessage, bytesMax: number, received: (body: readonly Uint8Array[] | undefined) => void): void => {
  let parts: Buffer[] = []
  let length = 0
  request.on("data", (part: Buffer) => {
    length += part.length
    if (length <= bytesMax) return void parts.push(part)
    if (parts.length > 0) received(undefined)
    parts = []
  })
  request.once("end", () => {
    if (length <= bytesMax) received(parts)
  })
}

/** A connection. `isBusy` is true while a request is being answered. */
type Connection = PacedConnection & { isBusy: boolean; readonly socket: Socket; readonly certificate: X509Certificate | undefined }

/** A header for answers to requests whose body is not read. */
export const closing = { Connection: "close" } as const

/** Stands for a request whose body may be received. */
const accepted: HttpAnswer = plainText(100, "")

/** Handles HTTP on the connections of a port. */
const httpConnections = (
  { clock, sizes }: System,
  { idleTimeoutMs, answer, post, ownNames = () => [], slices = timeSlicesOf({ clock, turnMs: 5 }) }: HttpPortOptions,
) => {
  /** The connections in the order of their last request. */
  const connections = new Map<Duplex, Connection>()
  // The time limit is for the complete request. A client that sends it byte by byte gets no more time.
  const silent = deadlinesOf<Duplex>(idleTimeoutMs, (stream) => void stream.destroy(), clock)

  /** Answers a request. Calls `awaitsBody` before it receives a body. */
  const handle = (request: IncomingMessage, response: ServerResponse, awaitsBody: () => void): void => {
    const stream: Duplex = request.socket
    const connection = connections.get(stream)
    if (connection === undefined) return
    silent.remove(stream)
    connections.delete(stream)
    connections.set(stream, connection)
    connection.isBusy = true
    response.once("close", () => {
      connection.isBusy = false
      if (!stream.destroyed) silent.add(stream)
      connection.answered()
    })
    const { socket, certificate } = connection
    const send = (answered: HttpAnswer | Promise<HttpAnswer>): void => {
      connection.asked()
      if (!(answered instanceof Promise)) return sendAnswer(response, answered, slices, sizes)
      // The client waits, and nothing is sent until the answer is ready.
      socket.setTimeout(0)
      void answered.catch(failure).then((later) => {
        socket.setTimeout(idleTimeoutMs)
        sendAnswer(response, later, slices, sizes)
      })
    }
    const url = parsed(request, post !== undefined)
    if (!(url instanceof URL)) return send(url)
    const { authorization } = request.headers
    const peer = formatIp(socket.remoteAddress ?? "")
    const given = {
      authorization,
      address: callerAddress(peer, request.headers, ownNames),
      isCrossOrigin: isLoopback(peer) && mayBeCrossOrigin(request.headers),
      mayBeRebound: localAddresses.has(peer) && namesOtherHost(request.headers, ownNames),
      certificate,
      body: [],
    } as const
    if (request.method !== "POST" || post === undefined) return send(attempt(() => answer(url, { ...given, method: "GET" })))
    const refusal = attempt(() => post.refusal(url, { ...given, method: "POST" }) ?? accepted)
    if (refusal !== accepted) return send(refusal)
    const tooLong = plainText(413, `The request is longer than ${post.bytesMax} bytes.`, closing)
    if (Number(request.headers["content-length"] ?? 0) > post.bytesMax) return send(tooLong)
    awaitsBody()
    receiveBody(request, post.bytesMax, (body) =>
      send(body === undefined ? tooLong : attempt(() => answer(url, { ...given, method: "POST", body }))),
    )
  }

  // This server does not listen on a port. It gets its connections from `add`.
  const server = createHttpServer({ maxHeaderSize: headerBytesMax }, (request, response) => handle(request, response, () => undefined))
  // Without this handler, Node.js would ask for the body before the request is checked. A refused client would still be sending when the
  // connection closes, and could lose the answer.
  server.on("checkContinue", (request: IncomingMessage, response: ServerResponse) =>
    handle(request, response, () => response.writeContinue()),
  )

  const closeIdleConnection = (): void => {
    if (connections.size < connectionsMax) return
    const [first] = connections
    const idle = Array.from(connections).find(([, { isBusy }]) => !isBusy) ?? first
    idle?.[0].destroy()
  }

  return {
    add: (socket: Socket, certificate?: X509Certificate): void => {
      closeIdleConnection()
      // Closes a connection whose client does not read its response.
      socket.setTimeout(idleTimeoutMs, () => socket.destroy())
      const paced = pacedConnection(socket, slices, sizes)
      const { stream } = paced
      connections.set(stream, { ...paced, isBusy: false, socket, certificate })
      silent.add(stream)
      stream.once("close", () => {
        connections.delete(stream)
        silent.remove(stream)
      })
      server.emit("connection", stream)
    },
    close: (): void => {
      for (const stream of connections.keys()) stream.destroy()
      silent.stop()
    },
  }
}

/** Opens the port until the scope closes. All connections then end. Returns the address on which the port listens. */
export const openHttpPort = Effect.fnUntraced(function* (
  options: HttpPortOptions,
): Effect.fn.Return<Address, HttpPortError, Services | Scope.Scope> {
  const system = yield* readSystem
  const { key, address, otherwise } = options
  const listen = Effect.callback<{ readonly port: number; readonly close: Effect.Effect<void> }, HttpPortError>((resume) => {
    const connections = httpConnections(system, options)
    const arrivals = options.secure?.(connections.add)
    const server = system.network.createServer(
      { allowHalfOpen: true, noDelay: true },
      arrivals?.arrived ?? ((socket) => connections.add(socket)),
    )
    const close = Effect.callback<void>((closed) => {
      server.close(() => closed(Effect.void))
      arrivals?.close()
      connections.close()
    })
    const failed = (cause: NodeJS.ErrnoException): void => {
      const code = cause.code ?? cause.message
      const [why] = bindFailure("client", code) ?? [cause.message]
      const wrong = `cannot listen on ${formatAddress(address)}: ${why} (${code})`
      resume(Effect.fail(new HttpPortError({ key, address, code, wrong, right: `write another ${key}, or ${otherwise}` })))
    }
    server.once("error", failed)
    const { host, port } = address
    // Without a host, Node listens on every IPv4 and IPv6 address, as Java does for 0.0.0.0.
    server.listen({ port, ...(isWildcard(host) ? {} : { host }) }, () => {
      server.off("error", failed)
      // Ignores errors when the system cannot accept a connection, for example because too many files are open.
      server.on("error", () => undefined)
      resume(Effect.succeed({ port: (server.address() as AddressInfo).port, close }))
    })
    return close
  })
  const { port } = yield* Effect.acquireRelease(listen, ({ close }) => close, { interruptible: true })
  return { host: address.host, port }
})
