/** The fast raw client, for measurements and loads. It sends encoded requests, and keeps only the beginning of each answer. */
import { connect as connectPlain, type Socket } from "node:net"
import { connect as connectSecurely, type ConnectionOptions } from "node:tls"
import { type ConnectResponse, readConnectResponse } from "../../../../src/request/connect.ts"
import { handshakeFrame, requestFrame } from "../../../../src/testing/frames.ts"
import { isMalformed, readerOf } from "../../../../src/wire/jute.ts"

/** An open session. */
export type Session = {
  readonly send: (bytes: Uint8Array) => void
  /** Called for each answer and watch event, with its xid and error code. Its length field is in `bytes` at `from`. */
  onAnswer: (xid: number, err: number, bytes: Buffer, from: number) => void
  /** Called when the connection ends. */
  onEnd: () => void
  readonly stopReading: () => void
  readonly close: () => void
}

/** The ports with TLS, and the options of their clients. */
const securePorts = new Map<number, ConnectionOptions>()

/** Lets all later connections to a port use TLS. */
export const useTls = (port: number, options: ConnectionOptions): void => void securePorts.set(port, options)

const connect = (port: number): Socket => {
  const options = securePorts.get(port)
  const target = { host: "127.0.0.1", port }
  if (options === undefined) return connectPlain({ ...target, noDelay: true })
  return connectSecurely({ ...target, ...options }).setNoDelay(true)
}

const lengthBytes = 4
/** The part of a frame that is never skipped. It contains the header of an answer, and the whole answer to a connect request. */
const headBytes = 48

/**
 * Combines all requests of one turn of the event loop into one write. A system call for each would make the client slower than the server.
 */
const sender = (socket: Socket): ((bytes: Uint8Array) => void) => {
  let waiting: Uint8Array[] = []
  const flush = (): void => {
    socket.write(waiting.length === 1 ? (waiting[0] as Uint8Array) : Buffer.concat(waiting))
    waiting = []
  }
  return (bytes) => {
    if (waiting.push(bytes) === 1) queueMicrotask(flush)
  }
}

/** Calls `take` for each complete frame, with the position of its header. The body of a long frame is skipped, so that this client stays quick. */
const readFrames = (socket: Socket, take: (bytes: Buffer, from: number) => void): void => {
  let rest: Buffer = Buffer.alloc(0)
  /** The bytes that the frame in `rest` lacks. */
  let missing = 0
  socket.on("data", (piece) => {
    const isInBody = rest.length >= headBytes
    const bytes = rest.length === 0 || isInBody ? piece : Buffer.concat([rest, piece])
    let at = isInBody ? missing : 0
    if (at > bytes.length) return void (missing -= bytes.length)
    if (isInBody) take(rest, 0)
    while (bytes.length - at >= lengthBytes) {
      const end = at + lengthBytes + bytes.readInt32BE(at)
      missing = end - bytes.length
      if (missing > 0) break
      take(bytes, at)
      at = end
    }
    rest = bytes.subarray(at)
  })
}

/** Sends a connect request on a new socket. `onHandshake` gets the response, or undefined if the server rejects the session. */
export const beginSession = (
  socket: Socket,
  handshake: Uint8Array,
  onHandshake: (response: ConnectResponse | undefined) => void,
): Session => {
  const session: Session = {
    send: sender(socket),
    onAnswer: () => undefined,
    onEnd: () => undefined,
    stopReading: () => void socket.pause(),
    close: () => void socket.destroy(),
  }
  let isOpen = false
  socket.on("error", () => undefined).once("close", () => session.onEnd())
  readFrames(socket, (bytes, from) => {
    if (isOpen) return session.onAnswer(bytes.readInt32BE(from + lengthBytes), bytes.readInt32BE(from + 2 * lengthBytes + 8), bytes, from)
    isOpen = true
    const response = readConnectResponse(readerOf(bytes, from + lengthBytes, from + lengthBytes + bytes.readInt32BE(from)))
    onHandshake(isMalformed(response) || response.timeOut <= 0 || response.sessionId === 0n ? undefined : response)
  })
  socket.write(handshake)
  return session
}

const newSession = handshakeFrame()

/** Time limit for the answer to a connect request. Shortly after its start, Apache's server sometimes does not answer. */
const sessionTimeoutMs = 2000
/** The same for a connection with TLS. On a busy machine, many handshakes at once take several seconds. */
const secureSessionTimeoutMs = 20_000

/** Tries once to open a session. @throws an error if the server does not open it, or does not answer in time */
export const tryToOpenSession = (port: number, answerMs = sessionTimeoutMs, answerMsMax = sessionTimeoutMs): Promise<Session> =>
  new Promise((resolve, reject) => {
    const socket = connect(port)
    let isOpen = false
    const session = beginSession(socket, newSession, (response) => {
      isOpen = true
      if (response === undefined) reject(new Error(`port ${port} rejected the session`))
      else resolve(session)
    })
    socket.setTimeout(
      securePorts.has(port) ? secureSessionTimeoutMs : Math.min(answerMs, answerMsMax),
      () => void (isOpen || socket.destroy()),
    )
    socket.once("close", () => reject(new Error(`port ${port} closed the connection or did not answer`)))
  })

const attempts = 10

/** Opens a session, with several attempts, because a busy ensemble can lose its leader for a moment. @throws the error of the last attempt */
export const openSession = async (port: number): Promise<Session> => {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await tryToOpenSession(port)
    } catch (error) {
      if (attempt === attempts) throw error
      await new Promise((resolve) => void setTimeout(resolve, 100 * attempt))
    }
  }
}

/** Time limit for closing a session. Apache's server sometimes does not answer closeSession if it is the only request of the session. */
const closeTimeoutMs = 2000

/** Closes a session, and waits for the server to close the connection. */
export const closeSession = (session: Session): Promise<void> =>
  new Promise((resolve) => {
    const timer = setTimeout(session.close, closeTimeoutMs)
    session.onEnd = () => {
      clearTimeout(timer)
      resolve()
    }
    session.send(requestFrame(1, { _tag: "closeSession" }))
  })

/** Less than 50, the number of connections that can wait for Apache's server. The connections above that number take a second longer. */
const openingMax = 20

/**
 * Opens sessions, several at a time. The sessions send no pings, so if they were opened one after the other and the disk was slow, the first
 * ones could expire before the last one is open.
 */
export const openSessions = async (port: number, count: number): Promise<readonly Session[]> => {
  const sessions: Session[] = []
  while (sessions.length < count) {
    const opening = Array.from({ length: Math.min(openingMax, count - sessions.length) }, () => openSession(port))
    sessions.push(...(await Promise.all(opening)))
  }
  return sessions
}

/** Sends a four-letter word, and returns the answer. Empty if the server does not answer. */
export const sendWord = (port: number, word: string): Promise<string> =>
  new Promise((resolve) => {
    let text = ""
    const socket = connect(port)
    socket.write(word)
    socket.setEncoding("utf8").on("data", (piece: string) => void (text += piece))
    socket.on("error", () => undefined).once("close", () => resolve(text))
  })
