/** Audits a healthy ensemble whose clients connect to proxies. The sessions that read the final tree use other ports. */
import { closeSessions, openSession } from "../../../../src/audit/live/access.ts"
import type { Client } from "../../../../src/client/client.ts"
import { ConnectionLoss, NodeExists } from "../../../../src/client/error.ts"
import { playRound, type Round, type RoundOptions } from "../../../../src/audit/live/round.ts"

export type ProxiedRound = Pick<
  RoundOptions,
  "seed" | "seconds" | "entriesMax" | "rate" | "sessionTimeoutsMs" | "silenceMs" | "features"
> & {
  readonly host: string
  /** The ports for the clients, and for the sessions that read the final tree, in the order of the servers. */
  readonly clientPorts: readonly number[]
  readonly readerPorts: readonly number[]
  /** The parent of all nodes. It must not exist. */
  readonly root: string
}

/** Real servers are slow if the machine is busy. */
const timeoutMs = 60_000

/** Creates the parent of all nodes. A server that is busy can lose connections. */
const createRoot = async (client: Client, root: string): Promise<void> => {
  for (;;)
    try {
      await client.create(root)
      return
    } catch (error) {
      if (error instanceof NodeExists) return
      if (!(error instanceof ConnectionLoss)) throw error
    }
}

/** Plays the round. */
export const playProxied = async ({ host, clientPorts, readerPorts, ...options }: ProxiedRound): Promise<Round> => {
  const access = { tls: undefined, digests: [] }
  const { signal } = new AbortController()
  const sessions = await Promise.all(
    readerPorts.map(async (port, index) => ({
      name: `${host}:${clientPorts[index]}`,
      client: await openSession(`${host}:${port}`, access, timeoutMs, signal),
    })),
  )
  if (sessions[0] !== undefined) await createRoot(sessions[0].client, options.root)
  const round = await playRound({
    ...options,
    servers: sessions,
    targets: [],
    clients: 10,
    timeoutMs,
    access,
    faults: [],
    faultMaxMs: 0,
    faultPauseMs: 0,
    signal,
    progress: () => undefined,
    report: () => undefined,
  })
  await closeSessions(sessions)
  return round
}
