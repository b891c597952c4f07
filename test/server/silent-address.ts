/** An address at which connections open late or never, as over a slow link or through a firewall: the queue of its listener is full. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { connect, type Socket } from "node:net"
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises"

/**
 * A program that listens, and accepts the first connections after a time. It connects them to the same port of 127.0.0.1, if `relays` is true.
 */
const program = `
const [host, port, ms, relays] = process.argv.slice(1)
const { connect, createServer } = require("node:net")
const relay = (socket) => {
  const other = connect(port, "127.0.0.1", () => socket.pipe(other).pipe(socket))
  for (const [one, two] of [[socket, other], [other, socket]]) one.on("error", () => two.destroy()).on("close", () => two.destroy())
}
createServer((socket) => (relays === "true" ? relay(socket) : undefined)).listen({ host, port: Number(port), backlog: 1 }, () => {
  require("node:fs").writeSync(1, "listening")
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(ms))
})`

const fullAfterMs = 300

/** Makes an address silent for a time, or for ever. Returns a function that releases it. */
export const silenceAddress = async (
  host: string,
  port: number,
  { forMs = Number.POSITIVE_INFINITY, relays = false } = {},
): Promise<() => Promise<void>> => {
  const settings = [host, String(port), String(forMs), String(relays)]
  const listener = spawn(process.execPath, ["-e", program, ...settings], { stdio: ["ignore", "pipe", "inherit"] })
  await once(listener.stdout, "data")
  const sockets: Socket[] = []
  for (let isOpen = true; isOpen;) {
    const socket = connect({ host, port }).on("error", () => undefined)
    sockets.push(socket)
    // After a stall of this process, the timer comes before the event of the socket.
    isOpen = await Promise.race([
      once(socket, "connect").then(() => true),
      pause(fullAfterMs)
        .then(() => nextTurn())
        .then(() => !socket.connecting),
    ])
  }
  return async () => {
    for (const socket of sockets) socket.destroy()
    listener.kill("SIGKILL")
    await once(listener, "exit")
  }
}
