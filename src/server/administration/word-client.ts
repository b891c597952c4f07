/** Sends a four-letter word to a server's client port. (Apache: FourLetterWordClient.) */
import type { ConnectionOptions } from "node:tls"
import type { Address } from "../config/server-line.ts"
import type { System } from "../system/system.ts"

/**
 * The maximum size of an answer, in bytes. If an answer is longer, the client closes the connection, and returns the part that it has
 * received.
 */
const answerBytesMax = 16 * 1024 * 1024

/** If a host has several addresses, this many get an equal share of the time limit. By default, Node.js gives each 250 ms. */
const addressesTried = 3

/** Replaces a wildcard address, on which a server listens, with the loopback address, to which a client can connect. */
export const reachableAddress = ({ host, port }: Address): Address => {
  if (host === "0.0.0.0") return { host: "127.0.0.1", port }
  return host === "::" ? { host: "::1", port } : { host, port }
}

/**
 * Sends the word, and returns the server's answer; empty if the server closes the connection without an answer. Uses TLS unless `tls` is
 * null. After `timeoutMs`, returns the part of the answer that has arrived, or fails if nothing has arrived.
 */
export const askWord = (
  word: string,
  { host, port }: Address,
  timeoutMs: number,
  { network, clock }: System,
  tls: ConnectionOptions | null = null,
): Promise<string> =>
  new Promise((resolve, reject) => {
    const target = { host, port, autoSelectFamilyAttemptTimeout: Math.ceil(timeoutMs / addressesTried) }
    const socket = tls === null ? network.connect(target) : network.connectTls({ ...tls, ...target })
    const pieces: Buffer[] = []
    let length = 0
    const timer = clock.setTimeout(() => socket.destroy(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs)
    const end = (): void => {
      clock.clearTimeout(timer)
      resolve(Buffer.concat(pieces).toString("utf8"))
    }
    socket
      .on(tls === null ? "connect" : "secureConnect", () => socket.write(word))
      .on("data", (piece) => {
        pieces.push(piece)
        length += piece.length
        if (length > answerBytesMax) socket.destroy()
      })
      .on("error", (error) => {
        clock.clearTimeout(timer)
        // The connection is reset if the server closes it without reading all data. The answer may still be complete.
        if (length > 0) end()
        else reject(error)
      })
      .on("close", end)
  })
