/** Runs the sessions of one run on one server. */
import { connect } from "node:net"
import { zero } from "../../base/zxid.ts"
import { lengthBytes, requestFrames } from "../../client/protocol/requests.ts"
import { readConnectResponse } from "../../request/connect.ts"
import { readReplyHeader } from "../../request/reply.ts"
import type { Request } from "../../request/request.ts"
import { openAcl } from "../../tree/acl.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import * as Jute from "../../wire/jute.ts"
import { type Answer, answerOf, type Origin } from "./answers.ts"
import { below, sessionCount, type Step } from "./cases.ts"

type Player = {
  /** Sends the requests of a step, and returns all replies and watch events that the sessions receive because of them. */
  readonly play: (step: Step) => Promise<readonly Answer[]>
  /** Closes the sessions, so that none expires during a later run. */
  readonly end: () => Promise<void>
}

const pingXid = -2

const present = (connection: Connection | undefined, address: Address): Connection => {
  if (connection === undefined) throw new Error(`${formatAddress(address)} refuses the session`)
  return connection
}

/** Sorts successive watch events of a session. */
const inOrder = (said: readonly Answer[]): readonly Answer[] => {
  const sorted: Answer[] = []
  for (const answer of said) {
    let at = sorted.length
    while (answer.isEvent && at > 0 && isBehind(sorted[at - 1] as Answer, answer)) at -= 1
    sorted.splice(at, 0, answer)
  }
  return sorted
}

const isBehind = (one: Answer, other: Answer): boolean => one.isEvent && one.to === other.to && one.said > other.said

/** Opens the sessions, and creates the root node of the run. @throws Error if the server refuses, or does not reply within `silenceMs` */
export const playerAt = async (address: Address, root: string, silenceMs?: number): Promise<Player> => {
  const connections: Connection[] = []
  for (let session = 0; session < sessionCount; session += 1)
    connections.push(present(await connectionTo(address, undefined, silenceMs), address))
  const first = connections[0] as Connection
  first.ask(0, [{ _tag: "create", path: root, data: null, acl: openAcl, flags: 0, ttl: -1n }])
  const [answer = new Uint8Array()] = (await first.heard(0)).frames
  const header = readReplyHeader(Jute.readerOf(answer))
  if (Jute.isMalformed(header) || header.err !== 0) throw new Error(`${formatAddress(address)} does not create ${root}`)
  const sessions = connections.map(({ sessionId }) => sessionId)
  const of: Origin = { began: header.zxid, sessions }
  const asked = new Map<number, Request>()
  let next = 1

  /** Everything that a session receives up to the reply with this xid, or until its connection is closed. */
  const hear = async (session: number, xid?: number): Promise<readonly Answer[]> => {
    const connection = connections[session] as Connection
    const { frames, isOpen } = await connection.heard(xid)
    const said = frames.map((bytes) => answerOf(bytes, session, asked, of))
    if (isOpen) return said
    const again = (await connectionTo(address, connection, silenceMs)) ?? (await connectionTo(address, undefined, silenceMs))
    connections[session] = present(again, address)
    if (again?.sessionId !== connection.sessionId) sessions.push(connections[session].sessionId)
    const what = again?.sessionId === connection.sessionId ? "connection" : "session"
    return [...said, { to: session, isEvent: false, request: undefined, err: 0, said: `the end of the ${what}` }]
  }

  const play: Player["play"] = async ({ session, requests }) => {
    const moved = requests.map((request) => below(root, request))
    for (const [index, request] of moved.entries()) asked.set(next + index, request)
    const last = next + moved.length - 1
    connections[session]?.ask(next, moved)
    next = last + 1
    const isLast = requests.at(-1)?._tag === "closeSession"
    const said = [...(await hear(session, isLast ? undefined : last))]
    // Pings all sessions. After the reply to the ping, a session receives nothing more that this step has caused.
    for (const other of connections.keys()) {
      connections[other]?.ask(pingXid, [{ _tag: "ping" }])
      said.push(...(await hear(other, pingXid)))
    }
    // The ephemeral nodes of a session are deleted in no particular order, so the watch events for these deletions are sorted.
    return isLast ? inOrder(said) : said
  }
  const end: Player["end"] = async () => {
    const close = async (connection: Connection): Promise<void> => {
      connection.ask(next, [{ _tag: "closeSession" }])
      // Some servers leave the connection open after the reply.
      await connection.heard(next).finally(connection.close)
    }
    await Promise.all(connections.map(close))
  }
  return { play, end }
}

// A minimal client that sends given requests, and returns all received frames.

/** A session id and its password. */
type Identity = { readonly sessionId: bigint; readonly passwd: Uint8Array }

type Connection = Identity & {
  /** Sends requests together. Their xids start at `xid`. */
  readonly ask: (xid: number, requests: readonly Request[]) => void
  /** Returns the frames since the last call when they contain the reply with this xid, or the connection is closed. */
  readonly heard: (xid?: number) => Promise<{ readonly frames: readonly Uint8Array[]; readonly isOpen: boolean }>
  /** Closes the connection. */
  readonly close: () => void
}

/** The usual time limit for each reply. */
const usualSilenceMs = 20_000
const sessionTimeoutMs = 30_000

/** Opens or resumes a session. Returns undefined if the server refuses the session. @throws Error if there is no reply in time */
export const connectionTo = async (address: Address, session?: Identity, silenceMs = usualSilenceMs): Promise<Connection | undefined> => {
  const encode = requestFrames(Number.POSITIVE_INFINITY)
  const socket = connect({ ...address, noDelay: true })
  let frames: Uint8Array[] = []
  let rest = Buffer.alloc(0)
  let isOpen = true
  let failure = ""
  let changed: () => void = () => undefined
  socket.on("connect", () => {
    const { sessionId, passwd } = session ?? { sessionId: 0n, passwd: new Uint8Array(16) }
    const request = { protocolVersion: 0, lastZxidSeen: zero, timeOut: sessionTimeoutMs, sessionId, passwd, readOnly: false }
    socket.write(encode.connect(request).slice())
  })
  socket.on("data", (bytes) => {
    rest = Buffer.concat([rest, bytes])
    while (rest.length >= lengthBytes && rest.length >= lengthBytes + rest.readInt32BE(0)) {
      const end = lengthBytes + Math.max(0, rest.readInt32BE(0))
      frames.push(new Uint8Array(rest.subarray(lengthBytes, end)))
      rest = rest.subarray(end)
    }
    changed()
  })
  socket.on("error", ({ message }) => void (failure = message))
  socket.on("close", () => {
    isOpen = false
    changed()
  })
  const until = (isDone: () => boolean): Promise<void> =>
    new Promise((resolve, reject) => {
      const fail = (): void => {
        socket.destroy()
        reject(new Error(`${formatAddress(address)} has not answered within ${silenceMs / 1000} s`))
      }
      const timer = setTimeout(fail, silenceMs)
      changed = () => {
        if (isOpen && !isDone()) return
        clearTimeout(timer)
        changed = () => undefined
        resolve()
      }
      changed()
    })
  await until(() => frames.length > 0)
  const [first] = frames.splice(0, 1)
  if (first === undefined && failure !== "") throw new Error(`${formatAddress(address)}: ${failure}`)
  const response = first && readConnectResponse(Jute.readerOf(first))
  if (response === undefined || Jute.isMalformed(response) || response.sessionId === 0n) {
    socket.destroy()
    return undefined
  }
  return {
    sessionId: response.sessionId,
    passwd: response.passwd,
    ask: (xid, requests) =>
      void socket.write(Buffer.concat(requests.map((request, index) => encode.request(xid + index, request).slice()))),
    heard: async (xid) => {
      await until(() => xid !== undefined && frames.some((bytes) => bytes.length >= 4 && new DataView(bytes.buffer).getInt32(0) === xid))
      const taken = frames
      frames = []
      return { frames: taken, isOpen }
    },
    close: () => void socket.destroy(),
  }
}
