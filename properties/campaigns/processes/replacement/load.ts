/** Clients that write continuously, and record the time of each acknowledgement. */
import { setTimeout as pause } from "node:timers/promises"
import { type Client, connect, ConnectionLoss, type ConnectOptions, NodeExists, SessionExpired } from "../../../../src/client/index.ts"
import { openAcl } from "../../../../src/store/tree/acl.ts"
import { startWriter } from "../tools/writer.ts"

const writers = 8

export const folderOf = (writer: number): string => `/load/${writer}`

/** The ephemeral node of a writer, which must disappear on all servers when its session ends. */
export const ephemeralOf = (writer: number): string => `/load-session-${writer}`

const ephemeral = 1

/** Starts the clients. Each client creates the nodes 0, 1, 2, … below its own parent node. */
export const startLoad = async (connectString: string, login: Pick<ConnectOptions, "sasl">) => {
  let lastMs = performance.now()
  let longestMs = 0
  const acknowledged = (): void => {
    const now = performance.now()
    longestMs = Math.max(longestMs, now - lastMs)
    lastMs = now
  }
  const open = (): Promise<Client> => connect(connectString, { ...login, connectTimeoutMs: 120_000, renewSession: true })
  const create = async (client: Client, path: string, flags = 0): Promise<void> => {
    for (;;)
      try {
        // ZooKeeper 3.4 does not know the request create2, which `client.create` sends.
        await client.ask({ _tag: "create", path, data: new Uint8Array(0), acl: openAcl, flags, ttl: -1n })
        return
      } catch (error) {
        if (error instanceof NodeExists) return
        // After a loss, the request may have been executed or not.
        if (!(error instanceof ConnectionLoss || error instanceof SessionExpired)) throw error
        await pause(5)
      }
  }
  const first = await open()
  await create(first, "/load")
  const begin = async (number: number) => {
    const client = number === 0 ? first : await open()
    await create(client, folderOf(number))
    await create(client, ephemeralOf(number), ephemeral)
    const write = (node: number): Promise<void> => create(client, `${folderOf(number)}/${node}`).then(acknowledged)
    return { client, writer: startWriter({ write, pauseMs: 5 }) }
  }
  const starting = Array.from({ length: writers }, (_, number) => begin(number))
  // `stop` reports failures. Without these handlers, a failure before `stop` would end the process.
  for (const one of starting) one.catch(() => undefined)
  const end = async (started: ReturnType<typeof begin>): Promise<number> => {
    const { client, writer } = await started
    await writer.stop()
    await client.close()
    return writer.acknowledged.length
  }
  return {
    /** Stops the clients and returns the number of nodes that each has written. */
    stop: (): Promise<readonly number[]> => Promise.all(starting.map(end)),
    /** The longest time without an acknowledged write since the last call, in milliseconds. */
    longestPause: (): number => {
      acknowledged()
      const longest = longestMs
      longestMs = 0
      return longest
    },
  }
}
