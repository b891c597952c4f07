/** Sessions and plain connections that return when a server has closed them. */
import { connect, type Socket } from "node:net"
import { setTimeout as pause } from "node:timers/promises"
import { loopback } from "../../../../src/testing/ports.ts"
import { type Session, tryToOpenSession } from "../tools/connection.ts"

const reconnectMs = 1000

/** A client that gives up early would never get to offer its load to a busy server. */
const connectMs = 30_000

type Client = Pick<Session, "close" | "onEnd">

type OnFailure = (failure: "not opened" | "closed") => void

const keepOpen = <C extends Client>(
  count: number,
  openOne: () => Promise<C>,
  use: (client: C) => void,
  onFailure?: OnFailure,
): (() => void) => {
  const open = new Set<C>()
  const over = new AbortController()
  const run = async (index: number): Promise<void> => {
    for (await pause(2 * index); !over.signal.aborted; await pause(reconnectMs)) {
      const client = await openOne().catch(() => undefined)
      if (client === undefined) {
        onFailure?.("not opened")
        continue
      }
      if (over.signal.aborted) return client.close()
      open.add(client)
      use(client)
      await new Promise<void>((ended) => void (client.onEnd = ended))
      open.delete(client)
      if (!over.signal.aborted) onFailure?.("closed")
    }
  }
  for (let index = 0; index < count; index += 1) void run(index)
  return () => {
    over.abort()
    for (const client of open) client.close()
  }
}

/** Returns the function that ends the sessions. */
export const startSessions = (port: number, count: number, use: (session: Session) => void, onFailure?: OnFailure): (() => void) =>
  keepOpen(count, () => tryToOpenSession(port, connectMs, connectMs), use, onFailure)

/** Returns the function that ends the connections. */
export const startConnections = (port: number, count: number, use: (socket: Socket) => void): (() => void) => {
  const openOne = async (): Promise<Client & { readonly socket: Socket }> => {
    const socket = connect(port, loopback).on("error", () => undefined)
    const client = { socket, close: () => void socket.destroy(), onEnd: () => undefined }
    socket.once("close", () => client.onEnd()).resume()
    return client
  }
  return keepOpen(count, openOne, ({ socket }) => use(socket))
}
