/** The audited servers as the target of conversations: sockets, TLS and logins. */
import { setTimeout as sleep } from "node:timers/promises"
import { loginWith, type SaslOptions } from "../../client/connect.ts"
import { kerberosLoginWith } from "../../client/kerberos.ts"
import { lengthBytes } from "../../client/protocol/requests.ts"
import type { Login, LoginAnswer } from "../../client/protocol/session-types.ts"
import { openSocket } from "../../client/transport.ts"
import { errorCode } from "../../request/error-code.ts"
import type { Address } from "../../wire/address.ts"
import type { Access } from "../live/access.ts"
import { Broken, closedText, type Connection, digestLogin, type Line, silentText, type Target } from "./connection.ts"

/** The longest frame that a conversation can cause, with a margin. Other programs than ZooKeeper send text, which looks like a greater length. */
const frameBytesMax = 2 ** 24

const dial = async (address: Address, { tls }: Access, timeoutMs: number, connected: (family: string) => void): Promise<Line> => {
  const socket = openSocket(address, tls)
  let received: Buffer = Buffer.alloc(0)
  let isOpen = false
  let end: string | undefined
  let changed = (): void => undefined
  socket.on(tls === undefined ? "connect" : "secureConnect", () => {
    isOpen = true
    connected(socket.remoteFamily ?? "")
    changed()
  })
  socket.on("data", (bytes: Buffer) => {
    received = received.length === 0 ? bytes : Buffer.concat([received, bytes])
    changed()
  })
  socket.on("error", ({ message }) => void (end ??= isOpen ? closedText : message))
  socket.on("close", () => {
    end ??= closedText
    changed()
  })
  const until = async (isDone: () => boolean): Promise<void> => {
    const timer = setTimeout(() => {
      end ??= silentText
      socket.destroy()
    }, timeoutMs)
    while (!isDone() && !socket.closed) await new Promise<void>((resolve) => void (changed = resolve))
    clearTimeout(timer)
    if (!isDone()) throw new Broken(end ?? closedText)
  }
  await until(() => isOpen)
  return {
    send: (frames) => void socket.write(Buffer.concat(frames)),
    next: async () => {
      await until(() => received.length >= lengthBytes)
      const length = received.readUInt32BE(0)
      if (length > frameBytesMax) throw new Broken(`a frame with the invalid length ${length}`)
      await until(() => received.length >= lengthBytes + length)
      const frame = new Uint8Array(received.subarray(lengthBytes, lengthBytes + length))
      received = received.subarray(lengthBytes + length)
      return frame
    },
    close: () => void socket.destroy(),
  }
}

/** Exchanges the tokens of a login by SASL. @throws Broken if it fails */
const logIn = async (connection: Connection, login: Login): Promise<void> => {
  for (let token: Uint8Array | null = null; ;) {
    const next = login.answer(token)
    let answer: LoginAnswer = typeof next === "function" ? await new Promise<LoginAnswer>(next) : next
    if (answer === undefined) return
    if (answer instanceof Uint8Array) {
      const { body } = await connection.ask({ _tag: "sasl", token: answer })
      if (body?._tag === "sasl") {
        token = body.token
        continue
      }
      answer = login.refused()
    }
    throw new Broken(typeof answer === "string" ? answer : answer.retry)
  }
}

/** The servers at these addresses. `timeoutMs` is the time limit for each reply. `usesIpv6` is true after a connection with IPv6. */
export const networkTarget = (
  servers: readonly Address[],
  access: Access,
  timeoutMs: number,
): Target & { readonly usesIpv6: () => boolean } => {
  const { sasl, digests } = access
  const nowMs = (): number => performance.now()
  const begin =
    sasl && ("mechanism" in sasl && sasl.mechanism === "GSSAPI" ? kerberosLoginWith(sasl, 0, nowMs) : loginWith(sasl as SaslOptions))
  const families = new Set<string>()
  return {
    serverCount: servers.length,
    dial: (server) => dial(servers[server] as Address, access, timeoutMs, (family) => void families.add(family)),
    login: async (connection, server) => {
      if (begin !== undefined) await logIn(connection, begin(servers[server] as Address))
      for (const digest of digests)
        if ((await connection.ask(digestLogin(digest))).err !== errorCode.ok) throw new Broken("the server refuses the login of --auth")
    },
    nowMs,
    sleep,
    usesIpv6: () => families.has("IPv6"),
  }
}
