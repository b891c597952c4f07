/** Sends loads of requests, and measures throughput, processor time, latency, failover, new sessions and watches. */
import { spawn } from "node:child_process"
import type { Socket } from "node:net"
import { createInterface } from "node:readline"
import { fileURLToPath } from "node:url"
import { openAcl } from "../../src/store/tree/acl.ts"
import type { Request } from "../../src/request/request.ts"
import { findComparedApache } from "../../properties/campaigns/processes/tools/compared-apache.ts"
import type { Cluster } from "../../properties/campaigns/processes/tools/cluster.ts"
import {
  closeSession,
  openSession,
  openSessions,
  type Session,
  tryToOpenSession,
} from "../../properties/campaigns/processes/tools/connection.ts"
import { requestFrame, pingXid } from "../../src/testing/frames.ts"

const data = new Uint8Array(100).fill(120)
const largeData = new Uint8Array(100_000).fill(120)

/** Creates a request of a client. Both the clients and the requests of each client are numbered. */
export type RequestFactory = (client: number, number: number) => Request

const create = (path: string): Request => ({ _tag: "create", path, data, acl: openAcl, flags: 0, ttl: -1n })

let created = 0

export type Load = "create" | "set" | "get" | "mix" | "large set"

/** The loads by name. They use the nodes /0 to /9, which `prepare` creates. */
export const loads: Readonly<Record<Load, RequestFactory>> = {
  create: () => create(`/0/n${(created += 1)}`),
  set: (client) => ({ _tag: "setData", path: `/${client % 10}`, data, version: -1 }),
  get: (client, number) => ({ _tag: "getData", path: `/${(client + number) % 10}`, watch: false }),
  mix: (client, number) => loads[number % 10 === 0 ? "set" : "get"](client, number),
  "large set": (client, number) => ({ _tag: "setData", path: `/${(client + number) % 10}`, data: largeData, version: -1 }),
}

/** Sends a request, and returns the time until the answer in ms. @throws an error if the request fails */
export const request = (session: Session, content: Request): Promise<number> =>
  new Promise((resolve, reject) => {
    const frame = requestFrame(1, content)
    const began = performance.now()
    session.onAnswer = (xid, err) => {
      if (err !== 0) reject(new Error(`error ${err}`))
      else if (xid !== pingXid) resolve(performance.now() - began)
    }
    session.onEnd = () => reject(new Error("the connection has ended"))
    session.send(frame)
  })

/** Creates the nodes that the loads use. */
export const prepare = async ({ ports }: Cluster): Promise<void> => {
  const session = await openSession(ports[0] as number)
  for (let node = 0; node < 10; node += 1) await request(session, create(`/${node}`))
  session.close()
}

/** Sends `count` requests, of which `window` are always outstanding. */
export const pipeline = (session: Session, client: number, requestOf: RequestFactory, count: number, window: number): Promise<void> =>
  new Promise((resolve, reject) => {
    if (count === 0) return resolve()
    let sent = 0
    let answered = 0
    const sendNext = (): void => {
      if (sent === count) return
      sent += 1
      session.send(requestFrame(sent, requestOf(client, sent)))
    }
    session.onAnswer = (_xid, err) => {
      if (err !== 0) return reject(new Error(`error ${err}`))
      answered += 1
      if (answered === count) resolve()
      else sendNext()
    }
    session.onEnd = () => reject(new Error("the connection has ended"))
    for (let first = 0; first < window; first += 1) sendNext()
  })

/** Requests per second, and processor time of all servers per request. */
export type Cost = { readonly perSecond: number; readonly cpuMicroseconds: number }

const clients = 8
/** Outstanding requests of each client. */
const outstanding = 100

/** Measures `count` requests of a load, from several clients that are distributed over the servers. */
export const measure = async (cluster: Cluster, load: Load, count: number, window = outstanding): Promise<Cost> => {
  const sessions = await Promise.all(
    Array.from({ length: clients }, (_, client) => openSession(cluster.ports[client % cluster.ports.length] as number)),
  )
  const cpu = cluster.cpuSeconds()
  const began = performance.now()
  // These shares are whole numbers whose sum is `count`.
  const shareOf = (client: number): number => Math.floor((count + client) / clients)
  await Promise.all(sessions.map((session, client) => pipeline(session, client, loads[load], shareOf(client), window)))
  const seconds = (performance.now() - began) / 1000
  const cpuSeconds = cluster.cpuSeconds() - cpu
  for (const session of sessions) session.close()
  return { perSecond: count / seconds, cpuMicroseconds: (cpuSeconds / count) * 1e6 }
}

/** The port of the last learner, or of the only server. Any server can win the election, and a write at the leader is quicker. */
export const learnerOf = async (cluster: Cluster): Promise<number> => {
  const leader = await cluster.leader()
  return cluster.ports.findLast((port) => port !== leader) ?? leader
}

/** The times of sequential writes without other load, in ms. */
export const latenciesAt = async (port: number, count: number, load: Load, pauseMs = 0): Promise<readonly number[]> => {
  const session = await openSession(port)
  const times: number[] = []
  for (let number = 0; number < count; number += 1) {
    times.push(await request(session, loads[load](0, number)))
    if (pauseMs > 0) await new Promise((resolve) => void setTimeout(resolve, pauseMs))
  }
  session.close()
  return times
}

/** The same at a learner. */
export const latencies = async (cluster: Cluster, count: number, load: Load = "set"): Promise<readonly number[]> =>
  latenciesAt(await learnerOf(cluster), count, load)

/** Starts Apache's Java client. It does not keep this process alive, and ends with it. @throws an error if Java or the client is missing */
const startJavaClient = (): ((port: number, count: number) => Promise<readonly number[]>) => {
  const found = findComparedApache()
  if (typeof found === "string") throw new Error(found)
  const source = fileURLToPath(new URL("SingleWrites.java", import.meta.url))
  const flags = ["-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "-cp", found.classPath]
  const child = spawn(found.java, [...flags, source], { stdio: ["pipe", "pipe", "inherit"] })
  const answers = child.stdout as Socket
  for (const part of [child, child.stdin as Socket]) part.unref()
  const lines = createInterface(answers)[Symbol.asyncIterator]()
  return async (port, count) => {
    child.stdin.write(`${port} ${count}\n`)
    answers.ref()
    const line = await lines.next()
    answers.unref()
    if (line.done === true) throw new Error("Apache's client has ended")
    return line.value.trim().split(" ").map(Number)
  }
}

let javaClient: ReturnType<typeof startJavaClient> | undefined

/** Like `latencies`, with Apache's Java client. One process makes all measurements, because a new one would measure its own compilation. */
export const javaLatencies = async (cluster: Cluster, count: number): Promise<readonly number[]> =>
  (javaClient ??= startJavaClient())(await learnerOf(cluster), count)

/** The time from SIGKILL of the leader to the next acknowledged write, in ms. */
export const failOver = async (cluster: Cluster): Promise<number> => {
  const leader = await cluster.leader()
  const others = cluster.ports.filter((port) => port !== leader)
  const began = performance.now()
  cluster.kill(leader)
  for (let attempt = 0; ; attempt += 1) {
    try {
      const session = await tryToOpenSession(others[attempt % others.length] as number)
      await request(session, loads.set(0, attempt))
      session.close()
      return performance.now() - began
    } catch {
      await new Promise((resolve) => void setTimeout(resolve, 2))
    }
  }
}

/** Sessions per second, of which 32 at a time are opened and closed again. The connections are distributed over the servers. */
export const newSessions = async ({ ports }: Pick<Cluster, "ports">, count: number): Promise<number> => {
  let begun = 0
  const openAndClose = async (connection: number): Promise<void> => {
    while (begun < count) {
      begun += 1
      await closeSession(await openSession(ports[connection % ports.length] as number))
    }
  }
  const began = performance.now()
  await Promise.all(Array.from({ length: 32 }, (_, connection) => openAndClose(connection)))
  return (count / (performance.now() - began)) * 1000
}

/** The times from a change of a node until the answer to the writer, and until all sessions that watch the node have received the event, in ms. */
export type FanOut = { readonly answerMs: number; readonly lastEventMs: number }

/** Changes a node several times while sessions on all servers watch it. */
export const fanOut = async ({ ports }: Pick<Cluster, "ports">, watchers: number, changes: number): Promise<readonly FanOut[]> => {
  const perServer = ports.map((port, index) => openSessions(port, Math.floor((watchers + index) / ports.length)))
  const sessions = (await Promise.all(perServer)).flat()
  const writer = await openSession(ports.at(-1) as number)
  const times: FanOut[] = []
  for (let change = 0; change < changes; change += 1) {
    await Promise.all(sessions.map((session) => request(session, { _tag: "getData", path: "/1", watch: true })))
    const began = performance.now()
    const notified = sessions.map(
      (session) =>
        new Promise<void>((resolve, reject) => {
          session.onAnswer = () => resolve()
          session.onEnd = () => reject(new Error("the connection has ended"))
        }),
    )
    const answerMs = await request(writer, loads.set(1, 0))
    await Promise.all(notified)
    times.push({ answerMs, lastEventMs: performance.now() - began })
  }
  for (const session of [...sessions, writer]) session.close()
  return times
}
