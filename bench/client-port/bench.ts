/** The benchmark `client-port`: processor time of small requests in the client port, without the service. */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { connect, type Socket } from "node:net"
import { cpus, loadavg } from "node:os"
import { fileURLToPath } from "node:url"
import { median } from "../statistics.ts"

export type ClientPortBench = { readonly rounds: number; readonly json: boolean }

/** The target: requests per second of processor time. */
const wanted = 100_000

const loads = [
  { connections: 50, outstanding: 1, requests: 100_000 },
  { connections: 50, outstanding: 20, requests: 1_000_000 },
  { connections: 4, outstanding: 250, requests: 4_000_000 },
] as const
type Load = (typeof loads)[number]

const requestBytes = 24
const answerBytes = 20

/** Sends requests over one connection. `outstanding` of them are always unanswered. */
const load = (socket: Socket, outstanding: number, requests: number): Promise<void> =>
  new Promise((resolve, reject) => {
    const batch = Buffer.alloc(requestBytes * outstanding)
    for (let at = 0; at < batch.length; at += requestBytes) batch.writeInt32BE(requestBytes - 4, at)
    let unsent = requests
    let unanswered = requests * answerBytes
    /** Received bytes of an incomplete answer. */
    let part = 0
    const send = (count: number): void => {
      const sent = Math.min(count, unsent)
      unsent -= sent
      if (sent > 0) socket.write(batch.subarray(0, sent * requestBytes))
    }
    socket.on("error", reject)
    socket.on("data", ({ length }) => {
      unanswered -= length
      part += length
      send(Math.floor(part / answerBytes))
      part %= answerBytes
      if (unanswered === 0) resolve()
    })
    send(outstanding)
  })

const secondsOf = async (port: ChildProcess): Promise<number> => {
  port.send("time")
  const [{ user, system }] = (await once(port, "message")) as [NodeJS.CpuUsage]
  return (user + system) / 1e6
}

/** Requests per second of the port's processor time. */
const measure = async ({ connections, outstanding, requests }: Load): Promise<number> => {
  const port = fork(fileURLToPath(new URL("port.ts", import.meta.url)))
  try {
    const [number] = (await once(port, "message")) as [number]
    const sockets = Array.from({ length: connections }, () => connect({ host: "127.0.0.1", port: number, noDelay: true }))
    const before = await secondsOf(port)
    await Promise.all(sockets.map((socket) => load(socket, outstanding, requests / connections)))
    const seconds = (await secondsOf(port)) - before
    for (const socket of sockets) socket.destroy()
    return requests / seconds
  } finally {
    port.kill()
  }
}

/** Runs the benchmark, and prints the rates. A missed target does not fail the benchmark, because the machine may be slow. */
export const benchClientPort = async ({ rounds, json }: ClientPortBench): Promise<number> => {
  const rates: { readonly load: Load; readonly rate: number }[] = []
  for (const each of loads) {
    const measured: number[] = []
    for (let round = 0; round < rounds; round += 1) measured.push(await measure(each))
    rates.push({ load: each, rate: median(measured) })
  }
  const machine = `${cpus()[0]?.model ?? "unknown processor"}, ${cpus().length} cores, load ${(loadavg()[0] ?? 0).toFixed(1)}, Node ${process.versions.node}`
  if (json) {
    const figures = rates.map(({ load: each, rate }) => ({ ...each, requestsPerSecond: rate }))
    process.stdout.write(`${JSON.stringify({ machine, rounds, figures })}\n`)
    return 0
  }
  const count = (value: number): string => Math.round(value).toLocaleString("en-US")
  const lines = [
    "| connections | outstanding requests on each | requests per second of processor time | target |",
    "|---|---|---|---|",
    ...rates.map(
      ({ load: { connections, outstanding }, rate }) =>
        `| ${connections} | ${outstanding} | ${count(rate)} | ${count(wanted)}${rate < wanted ? ", missed" : ""} |`,
    ),
    "",
    machine,
  ]
  process.stdout.write(`${lines.join("\n")}\n`)
  return 0
}
