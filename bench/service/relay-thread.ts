/** A thread that forwards TCP connections with a fixed delay. The timers of Node.js alone are too coarse for a millisecond. */
import { once } from "node:events"
import { type AddressInfo, connect, createServer, type Socket } from "node:net"
import { parentPort, workerData } from "node:worker_threads"
import { loopback } from "../../src/testing/ports.ts"

const { targets, delayMs } = workerData as { readonly targets: readonly number[]; readonly delayMs: number }

/** The writes of all connections, in the order in which they are due. */
const queue: { readonly dueMs: number; readonly run: () => void }[] = []
const neverSet = new Int32Array(new SharedArrayBuffer(4))

/** The thread reads no socket while it sleeps, so this is the largest error of a delay. */
const sleepMs = 0.1
const timerErrorMs = 2

const pump = (): void => {
  while (queue[0] !== undefined && queue[0].dueMs <= performance.now()) queue.shift()?.run()
  if (queue[0] === undefined) return
  const leftMs = queue[0].dueMs - performance.now()
  if (leftMs > timerErrorMs) return void setTimeout(pump, leftMs - timerErrorMs)
  Atomics.wait(neverSet, 0, 0, Math.min(leftMs, sleepMs))
  setImmediate(pump)
}

const later = (run: () => void): void => {
  if (queue.push({ dueMs: performance.now() + delayMs, run }) === 1) setImmediate(pump)
}

const forward = (from: Socket, to: Socket): void => {
  from.on("data", (bytes) => later(() => void to.write(bytes)))
  from.on("error", () => undefined).on("close", () => later(() => void to.destroy()))
}

const listen = async (port: number): Promise<number> => {
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: loopback, port, noDelay: true })
    forward(near, far)
    forward(far, near)
  })
  await once(server.listen(0, loopback), "listening")
  return (server.address() as AddressInfo).port
}

parentPort?.postMessage(await Promise.all(targets.map(listen)))
