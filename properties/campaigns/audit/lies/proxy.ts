/** A TCP proxy between clients and a server that tells lies. It works between processes and in simulations. */
import { type AddressInfo, connect, createServer, type Socket } from "node:net"
import { lengthBytes } from "../../../../src/client/protocol/requests.ts"
import { type Conversation, conversationOf, type Sides } from "./conversation.ts"
import type { Answer, Instead, Liar, Lie, Told } from "./lie.ts"
import { memoryOf } from "./memory.ts"

type Address = { readonly host: string; readonly port: number }

/** Frames longer than this are commands of four letters. */
const frameBytesMax = 0x2000_0000

/** Returns a function that divides bytes into frames. A four-letter word is one frame. */
const framesOf = (take: (frame: Uint8Array) => void): ((bytes: Uint8Array) => void) => {
  let pending = Buffer.alloc(0)
  return (bytes) => {
    pending = Buffer.concat([pending, bytes])
    while (pending.length >= lengthBytes) {
      const length = pending.readInt32BE(0)
      const end = length > frameBytesMax ? lengthBytes : lengthBytes + length
      if (pending.length < end) return
      const frame = new Uint8Array(pending.subarray(0, end))
      pending = pending.subarray(end)
      take(frame)
    }
  }
}

const isCommand = (frame: Uint8Array): boolean => frame.length === lengthBytes

/**
 * Opens a proxy for each server. All of them tell one lie together. `ports` are the ports to use; 0 lets the system choose one. `disturb`
 * can change the delivery of frames.
 */
export const openLyingProxies = async (
  servers: readonly Address[],
  lie: Lie | undefined,
  ports: readonly number[] = [],
  disturb: (sides: Sides) => Sides = (sides) => sides,
) => {
  let hasLied = false
  const memory = memoryOf()
  const lied = (...messages: readonly (Answer | Told)[]): Instead => {
    hasLied = true
    return messages
  }
  const liar: Liar = lie?.(memory, lied) ?? {}
  const sockets = new Set<Socket>()
  const serve = (client: Socket, server: Socket): void => {
    let conversation: Conversation | undefined
    const begin = (): Conversation =>
      conversationOf(
        () => (hasLied && liar.continues !== true ? {} : liar),
        memory,
        disturb({
          toServer: (frame) => void server.write(frame),
          toClient: (frame) => void client.write(frame),
          close: () => {
            client.destroy()
            server.destroy()
          },
          hangUp: () => {
            client.end()
            server.end()
          },
        }),
      )
    const fromServer = framesOf((frame) => conversation?.fromServer(frame))
    const fromClient = framesOf((frame) => {
      if (conversation === undefined && isCommand(frame)) return void server.write(frame)
      conversation ??= begin()
      return conversation.fromClient(frame)
    })
    client.on("data", fromClient)
    server.on("data", (bytes) => {
      if (conversation === undefined) client.write(bytes)
      else fromServer(bytes)
    })
    for (const [socket, other] of [
      [client, server],
      [server, client],
    ] as const) {
      sockets.add(socket)
      socket.on("error", () => undefined)
      socket.on("close", () => {
        sockets.delete(socket)
        if (socket === server || conversation?.left() !== true) other.end()
      })
    }
  }
  const listeners = await Promise.all(
    servers.map(async ({ host, port }, index) => {
      const listener = createServer({ noDelay: true }, (client) => serve(client, connect({ host, port, noDelay: true })))
      await new Promise<void>((resolve) => void listener.listen({ port: ports[index] ?? 0, host: "127.0.0.1" }, resolve))
      return listener
    }),
  )
  return {
    /** The ports of the proxies, in the order of the servers. */
    ports: listeners.map((listener) => (listener.address() as AddressInfo).port),
    /** True after the lie was told. */
    hasLied: (): boolean => hasLied,
    close: async (): Promise<void> => {
      for (const socket of sockets) socket.destroy()
      await Promise.all(listeners.map((listener) => new Promise((resolve) => void listener.close(resolve))))
    },
  }
}
