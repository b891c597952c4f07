/** Clients that send requests at fixed intervals, as applications do, instead of as many as possible. */
import type { Cluster } from "../../properties/campaigns/processes/tools/cluster.ts"
import { openSession, openSessions, type Session } from "../../properties/campaigns/processes/tools/connection.ts"
import { requestFrame, pingXid } from "../../src/testing/frames.ts"
import { loads } from "./load.ts"

/** The time between two turns in which sessions send, in ms. */
const stepMs = 2

/**
 * Sends a request at fixed intervals from each session until `end` resolves. A request that waits does not delay the later ones, so each of
 * them notices a pause of the servers. Returns the times until the answers, in ms.
 */
const sendSteadily = async (
  sessions: readonly Session[],
  frameFor: (client: number) => Uint8Array,
  intervalMs: number,
  end: Promise<unknown>,
): Promise<readonly number[]> => {
  const times: number[] = []
  const steps = intervalMs / stepMs
  let hasEnded = false
  const waiting = sessions.map((): number[] => [])
  const answered = new Promise<void>((resolve, reject) => {
    let unanswered = 0
    let step = 0
    for (const [client, session] of sessions.entries()) {
      session.onAnswer = (_xid, err) => {
        if (err !== 0) return reject(new Error(`error ${err}`))
        times.push(performance.now() - (waiting[client]?.shift() ?? Number.NaN))
        unanswered -= 1
        if (hasEnded && unanswered === 0) resolve()
      }
      session.onEnd = () => reject(new Error("a server closed the connection of a client"))
    }
    // Only some of the sessions send in each step, so that the requests are spread over the interval.
    const timer = setInterval(() => {
      if (hasEnded) {
        clearInterval(timer)
        return unanswered === 0 ? resolve() : undefined
      }
      for (let client = step % steps; client < sessions.length; client += steps) {
        waiting[client]?.push(performance.now())
        unanswered += 1
        sessions[client]?.send(frameFor(client))
      }
      step += 1
    }, stepMs)
    end.then(
      () => void (hasEnded = true),
      (error: Error) => {
        clearInterval(timer)
        reject(error)
      },
    )
  })
  try {
    await answered
  } finally {
    hasEnded = true
    for (const session of sessions) session.close()
  }
  return times
}

/** Fifty writes a second from each of ten sessions on these servers. */
export const steadyWrites = async (ports: readonly number[], end: Promise<unknown>): Promise<readonly number[]> => {
  const sessions = await Promise.all(Array.from({ length: 10 }, (_, client) => openSession(ports[client % ports.length] as number)))
  return sendSteadily(sessions, (client) => requestFrame(1, loads.set(client, 0)), 20, end)
}

/** Figures of sessions that only ping. */
export type Pings = {
  readonly residentMiB: number
  /** Processor time of all servers in a second, in ms. */
  readonly processorMs: number
  readonly times: readonly number[]
}

/** Opens sessions on all servers. Each pings every ten seconds, which is a third of its timeout. */
export const pings = async (cluster: Cluster, count: number, seconds: number): Promise<Pings> => {
  const { ports } = cluster
  const perServer = ports.map((port, index) => openSessions(port, Math.floor((count + index) / ports.length)))
  const sessions = (await Promise.all(perServer)).flat()
  const frame = requestFrame(pingXid, { _tag: "ping" })
  const cpu = cluster.cpuSeconds()
  const end = new Promise<{ readonly residentMiB: number; readonly processorMs: number }>((resolve) => {
    const measure = () => resolve({ residentMiB: cluster.residentMiB(), processorMs: ((cluster.cpuSeconds() - cpu) / seconds) * 1000 })
    setTimeout(measure, seconds * 1000)
  })
  const times = await sendSteadily(sessions, () => frame, 10_000, end)
  return { ...(await end), times }
}
