/** Clients that keep writing, reading or watching, and record the effects of a failure. */
import { startWriter } from "../../properties/campaigns/processes/tools/writer.ts"
import { type Client, connect } from "../../src/client/index.ts"

/** The parent of all nodes of the writers. */
export const root = "/failover"

/** A writer creates nodes, and a reader reads their parent. A watcher gets an event for each new node, and sends only pings. */
export const clientKinds = ["writer", "reader", "watcher"] as const

export type ClientPlan = {
  readonly kind: (typeof clientKinds)[number]
  readonly sessionTimeoutMs: number
  /** The time between an answer and the next request. */
  readonly intervalMs: number
}

/** The effects of a failure on one or several clients. */
export type Effects = {
  /** The longest time between two successful requests, or two events. */
  readonly pauseMs: number
  readonly disconnected: number
  readonly failed: number
  readonly expired: number
}

export type MeasuredClient = {
  readonly kind: ClientPlan["kind"]
  readonly sessionTimeoutMs: number
  /** The names of the nodes whose creation has succeeded. */
  readonly written: () => readonly string[]
  /** The epochs of these nodes. */
  readonly epochs: ReadonlySet<bigint>
  /** The time, by `performance.now()`, at which the last successful request was sent, or the last event arrived. */
  readonly workedAtMs: () => number
  /** The time at which the last interruption ended: an error, a lost connection, or a wait of more than a second. */
  readonly steadySinceMs: () => number
  /** The id of the server to which the client is connected. */
  readonly server: () => number
  /** Forgets the effects so far. */
  readonly reset: () => void
  readonly effects: () => Effects
  readonly stop: () => Promise<void>
}

type ClientOptions = ClientPlan & {
  readonly name: string
  /** The client ports of all servers, and that of the server on which the client begins. */
  readonly ports: readonly number[]
  readonly firstPort: number
  readonly log: (line: string) => void
}

/** Opens sessions until one is on the wanted server, because a client chooses its server at random. */
const connectAt = async ({ ports, firstPort, sessionTimeoutMs }: ClientOptions): Promise<Client> => {
  const connectString = ports.map((port) => `127.0.0.1:${port}`).join(",")
  for (let attempt = 0; attempt < 200; attempt += 1) {
    const client = await connect(connectString, { sessionTimeoutMs, renewSession: true, connectTimeoutMs: 60_000 })
    if (client.session.server?.port === firstPort) return client
    await client.close()
  }
  throw new Error(`the server on port ${firstPort} accepts no session`)
}

/** Connects, and works until `stop`. A failed request is not repeated, and an expired session is replaced by a new one. */
export const startClient = async (options: ClientOptions): Promise<MeasuredClient> => {
  const { kind, intervalMs, name, ports, log } = options
  const client = await connectAt(options)
  const epochs = new Set<bigint>()
  const none = { pauseMs: 0, disconnected: 0, failed: 0, expired: 0 }
  let effects = { ...none }
  let answeredAtMs = performance.now()
  let workedAtMs = 0
  let steadySinceMs = answeredAtMs
  let isInterrupted = false
  let isConnected = true

  const server = (): number => ports.indexOf(client.session.server?.port ?? 0) + 1
  const forget = client.onState((state) => {
    log(state === "connected" ? `connected to server ${server()}` : state)
    if (isConnected && state !== "connected") effects.disconnected += 1
    if (state === "expired") effects.expired += 1
    isConnected = state === "connected"
    isInterrupted = true
  })
  const succeed = (sentAtMs: number): void => {
    const now = performance.now()
    const pauseMs = now - answeredAtMs
    if (pauseMs > 200) log(`pause of ${Math.round(pauseMs)} ms`)
    if (isInterrupted || pauseMs > 1000) steadySinceMs = now
    isInterrupted = false
    effects.pauseMs = Math.max(effects.pauseMs, pauseMs)
    answeredAtMs = now
    workedAtMs = sentAtMs
  }
  const nodeOf = (number: number): string => `${name}-${number}`
  const request = async (number: number): Promise<void> => {
    const sentAtMs = performance.now()
    if (kind === "reader") await client.getData(root)
    else epochs.add((await client.create(`${root}/${nodeOf(number)}`)).stat.czxid >> 32n)
    succeed(sentAtMs)
  }
  const onFailure = (error: unknown): boolean => {
    log(String(error))
    effects.failed += 1
    isInterrupted = true
    return true
  }
  if (kind === "watcher") await client.watch(root, () => succeed(performance.now()))
  const requests = kind === "watcher" ? undefined : startWriter({ write: request, pauseMs: intervalMs, onFailure })
  return {
    kind,
    sessionTimeoutMs: options.sessionTimeoutMs,
    written: () => (kind === "writer" ? (requests?.acknowledged.map(nodeOf) ?? []) : []),
    epochs,
    workedAtMs: () => workedAtMs,
    steadySinceMs: () => (isInterrupted ? Number.POSITIVE_INFINITY : steadySinceMs),
    server,
    reset: () => {
      effects = { ...none }
      answeredAtMs = performance.now()
    },
    effects: () => ({ ...effects, pauseMs: Math.max(effects.pauseMs, performance.now() - answeredAtMs) }),
    stop: async () => {
      const stopped = requests?.stop()
      forget()
      await client.close({ timeoutMs: 1000 })
      await stopped
    },
  }
}
