/** Clients that write to random nodes, and record the acknowledged values. */
import { setTimeout as pause } from "node:timers/promises"
import type { Client } from "../../../../src/client/index.ts"

/**
 * `sure` is the last acknowledged value of a node. `perhaps` are the later values whose writes got no answer, so the node may contain any of
 * them: the last one can be lost although an earlier one was applied.
 */
export type Written = { readonly sure: number; readonly perhaps: readonly number[] }

export type WritersOptions = {
  /** Opens a session with a timeout that is longer than the restart of all servers. */
  readonly open: () => Promise<Client>
  readonly nodes: number
  readonly pathOf: (node: number) => string
  readonly dataOf: (value: number) => Uint8Array
}

const writers = 8
const pauseMs = 5

/** Waits until an unanswered write is applied or lost, so that it cannot replace the value of a later write. */
const settle = async (client: Client, path: string): Promise<void> => {
  for (;;)
    try {
      return await client.sync(path)
    } catch {
      await pause(pauseMs)
    }
}

/** Starts the clients. Each client writes to its own nodes. */
export const startWriters = async ({ open, nodes, pathOf, dataOf }: WritersOptions) => {
  const written = new Map<number, Written>()
  const over = new AbortController()
  let acknowledged = 0
  let value = 0
  let isWriting = true

  const write = async (client: Client, node: number): Promise<void> => {
    value += 1
    const number = value
    const { sure, perhaps } = written.get(node) ?? { sure: 0, perhaps: [] }
    written.set(node, { sure, perhaps: [...perhaps, number] })
    try {
      await client.setData(pathOf(node), dataOf(number))
      written.set(node, { sure: number, perhaps: [] })
      acknowledged += 1
    } catch {
      await settle(client, pathOf(node))
    }
  }
  const work = async (client: Client, writer: number): Promise<void> => {
    const own = Math.ceil((nodes - writer) / writers)
    while (!over.signal.aborted) {
      const node = Math.floor(Math.random() * own) * writers + writer
      if (isWriting) await write(client, node)
      else await client.getData(pathOf(node)).catch(() => undefined)
      await pause(pauseMs)
    }
    await client.close()
  }
  const clients = await Promise.all(Array.from({ length: Math.min(writers, nodes) }, open))
  const working = Promise.all(clients.map(work))
  return {
    /** The values of the written nodes. All other nodes still have their first value. */
    written: written as ReadonlyMap<number, Written>,
    acknowledged: (): number => acknowledged,
    /** The clients only read until `resume` is called. They keep their sessions. */
    readOnly: (): void => {
      isWriting = false
    },
    resume: (): void => {
      isWriting = true
    },
    stop: async (): Promise<void> => {
      over.abort()
      await working
    },
  }
}
