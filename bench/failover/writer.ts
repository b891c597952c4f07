/** A client that keeps creating nodes, and records the effects of a failure. */
import { setTimeout as sleep } from "node:timers/promises"
import { type Client, connect } from "../../src/client/index.ts"

/** The parent of all nodes of the writers. */
export const root = "/failover"

/** The time between an answer and the next write. */
const intervalMs = 10

/** The effects of a failure on one or several clients. */
export type Effects = {
  /** The longest time between two successful writes. */
  readonly pauseMs: number
  readonly disconnected: number
  readonly failed: number
  readonly expired: number
}

export type Writer = {
  /** The names of the nodes whose creation has succeeded. */
  readonly written: readonly string[]
  /** The epochs of these nodes. */
  readonly epochs: ReadonlySet<bigint>
  /** The time, by `performance.now()`, at which the last successful write was sent. */
  readonly wroteAtMs: () => number
  /** The time at which the last interruption ended: an error, a lost connection, or a wait of more than a second. */
  readonly steadySinceMs: () => number
  /** The id of the server to which the writer is connected. */
  readonly server: () => number
  /** Forgets the effects so far. */
  readonly reset: () => void
  readonly effects: () => Effects
  readonly stop: () => Promise<void>
}

type WriterOptions = {
  readonly name: string
  /** The client ports of all servers, and that of the server on which the writer begins. */
  readonly ports: readonly number[]
  readonly firstPort: number
  readonly sessionTimeoutMs: number
  readonly log: (line: string) => void
}

/** Opens sessions until one is on the wanted server, because a client chooses its server at random. */
const connectAt = async ({ ports, firstPort, sessionTimeoutMs }: WriterOptions): Promise<Client> => {
  const connectString = ports.map((port) => `127.0.0.1:${port}`).join(",")
  for (let attempt = 0; attempt < 200; attempt += 1) {
    const client = await connect(connectString, { sessionTimeoutMs, renewSession: true, connectTimeoutMs: 60_000 })
    if (client.session.server?.port === firstPort) return client
    await client.close()
  }
  throw new Error(`the server on port ${firstPort} accepts no session`)
}

/** Connects, and writes until `stop`. A failed write is not repeated, and an expired session is replaced by a new one. */
export const startWriter = async (options: WriterOptions): Promise<Writer> => {
  const { name, ports, log } = options
  const client = await connectAt(options)
  const written: string[] = []
  const epochs = new Set<bigint>()
  const none = { pauseMs: 0, disconnected: 0, failed: 0, expired: 0 }
  let effects = { ...none }
  let answeredAtMs = performance.now()
  let wroteAtMs = 0
  let steadySinceMs = answeredAtMs
  let isInterrupted = false
  let isConnected = true
  let isStopped = false

  const server = (): number => ports.indexOf(client.session.server?.port ?? 0) + 1
  const forget = client.onState((state) => {
    log(state === "connected" ? `connected to server ${server()}` : state)
    if (isConnected && state !== "connected") effects.disconnected += 1
    if (state === "expired") effects.expired += 1
    isConnected = state === "connected"
    isInterrupted = true
  })
  const write = async (node: string): Promise<void> => {
    const sentAtMs = performance.now()
    const { stat } = await client.create(`${root}/${node}`)
    const now = performance.now()
    const pauseMs = now - answeredAtMs
    if (pauseMs > 200) log(`pause of ${Math.round(pauseMs)} ms`)
    if (isInterrupted || pauseMs > 1000) steadySinceMs = now
    isInterrupted = false
    effects.pauseMs = Math.max(effects.pauseMs, pauseMs)
    answeredAtMs = now
    wroteAtMs = sentAtMs
    written.push(node)
    epochs.add(stat.czxid >> 32n)
  }
  const keepWriting = async (): Promise<void> => {
    for (let number = 0; ; number += 1) {
      await sleep(intervalMs)
      if (isStopped) return
      await write(`${name}-${number}`).catch((error: unknown) => {
        log(String(error))
        effects.failed += 1
        isInterrupted = true
      })
    }
  }
  const writing = keepWriting()
  return {
    written,
    epochs,
    wroteAtMs: () => wroteAtMs,
    steadySinceMs: () => (isInterrupted ? Number.POSITIVE_INFINITY : steadySinceMs),
    server,
    reset: () => {
      effects = { ...none }
      answeredAtMs = performance.now()
    },
    effects: () => ({ ...effects, pauseMs: Math.max(effects.pauseMs, performance.now() - answeredAtMs) }),
    stop: async () => {
      isStopped = true
      forget()
      await client.close({ timeoutMs: 1000 })
      await writing
    },
  }
}
