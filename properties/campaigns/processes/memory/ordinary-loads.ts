/** Loads of healthy clients that can grow on running servers. `campaign memory` demands one amount, and `bench capacity` finds the largest. */
import { setTimeout as pause } from "node:timers/promises"
import { errorCode } from "../../../../src/request/error-code.ts"
import { requestFrame } from "../../../../src/testing/frames.ts"
import { type Answer, errorName, type HealthyClient } from "./healthy-client.ts"

/** The servers under a load. They are numbered from 0, and of three servers, this one is a follower. */
export type Site = {
  readonly size: number
  /** The client port of a server. Higher numbers wrap around. */
  readonly portOf: (server: number) => number
  readonly open: (server: number, timeoutMs?: number) => Promise<HealthyClient>
  /** Stops server 0, and starts it again after `meanwhile`. Resolves when it serves. */
  readonly withoutFollower: (meanwhile: () => Promise<unknown>) => Promise<void>
}

/** A load is not served. The message is the reason. */
export class NotServed extends Error {}

/** Raises the load to this amount, and resolves when that is served. @throws NotServed */
type Grow = (amount: number) => Promise<void>

export type OrdinaryLoad = {
  /** The things that the amount counts. */
  readonly unit: string
  readonly hasTls?: boolean
  readonly mbit?: number
  readonly stopsFollower?: boolean
  /** `writer` is a client of the leader. */
  readonly prepare: (site: Site, writer: HealthyClient) => Promise<Grow>
}

const succeeded = async (what: string, call: Promise<Answer>): Promise<Answer> => {
  const answer = await call
  if (answer.code !== errorCode.ok) throw new NotServed(`${what} fails with ${errorName(answer.code)}`)
  return answer
}

const acl = [{ perms: 31, scheme: "world", id: "anyone" }]
const filling = Buffer.alloc(1_000_000, 1)
const creation = (path: string, bytes = 0, flags = 0) =>
  ({ _tag: "create", path, data: filling.subarray(0, bytes), acl, flags, ttl: -1n }) as const
const writeOf = (path: string, bytes: number) => requestFrame(1, { _tag: "setData", path, data: filling.subarray(0, bytes), version: -1 })
const create = (client: HealthyClient, path: string) => succeeded("a creation", client.call(requestFrame(1, creation(path))))
const write = (client: HealthyClient, frame: Uint8Array) => succeeded("a write", client.call(frame))
const remove = (client: HealthyClient, path: string) =>
  succeeded("a deletion", client.call(requestFrame(1, { _tag: "delete", path, version: -1 })))
const smallRead = requestFrame(1, { _tag: "exists", path: "/", watch: false })

/** Runs `each` for the numbers from `from` to below `to`, several at a time. */
const forRange = async (from: number, to: number, each: (index: number) => Promise<unknown>, atOnce = 40): Promise<void> => {
  let next = from
  const work = async (): Promise<void> => {
    while (next < to) await each(next++)
  }
  await Promise.all(Array.from({ length: atOnce }, work))
}

/** Apache's server keeps this many transactions in memory, whatever their size. */
const keptTransactions = 500
/** Larger ones would fill that server with transactions instead of nodes. */
const multiBytes = 8500

const growingTree = (writer: HealthyClient, pathOf: (index: number) => string, bytes: number): Grow => {
  const each = Math.max(1, Math.floor(multiBytes / (bytes + pathOf(0).length)))
  let count = 0
  return async (amount) => {
    await forRange(0, (amount - count) / each, async () => {
      const operations = Array.from({ length: Math.min(each, amount - count) }, () => creation(pathOf(count++), bytes))
      const { first } = await succeeded("a creation", writer.call(requestFrame(1, { _tag: "multi", operations })))
      if (first === -1) throw new NotServed("a creation is refused")
    })
  }
}

/** With more TLS handshakes at a time, a JVM that has just started can miss its own time limit for them. */
const openingMax = 8

/** Spreads clients over all servers. Each one has just got an answer on return, so that all have their full timeout for the load. */
const growingClients = (site: Site): ((amount: number) => Promise<readonly HealthyClient[]>) => {
  const clients: HealthyClient[] = []
  return async (amount) => {
    await forRange(clients.length, amount, async (index) => clients.push(await site.open(index)), openingMax)
    await forRange(0, amount, (index) => succeeded("a read", (clients[index] as HealthyClient).call(smallRead)))
    return clients
  }
}

/** A new client takes and releases a lock. @throws NotServed */
export const takeLock = async (site: Site, server: number): Promise<void> => {
  const ephemeral = 1
  const client = await site.open(server)
  await succeeded("a lock", client.call(requestFrame(1, creation("/lock", 0, ephemeral))))
  await remove(client, "/lock")
  client.disconnect()
}

const treeOf = (bytes: number, size: string): OrdinaryLoad => ({
  unit: `nodes of ${size}`,
  prepare: async (_site, writer) => growingTree(writer, (index) => `/part-${index}`, bytes),
})

const childOf = (index: number): string => `/queue/${String(index).padStart(500, "0")}`

const queue: OrdinaryLoad = {
  unit: "children with names of 500 bytes, which a client lists",
  prepare: async (site, writer) => {
    await create(writer, "/queue")
    const grow = growingTree(writer, childOf, 0)
    return async (amount) => {
      await grow(amount)
      for (let server = 0; server < site.size; server += 1) {
        const client = await site.open(server)
        const { first } = await succeeded("the list", client.call(requestFrame(1, { _tag: "getChildren", path: "/queue", watch: false })))
        if (first !== amount) throw new NotServed(`the list has ${first} children`)
        client.disconnect()
      }
      await remove(writer, childOf(0))
      await create(writer, childOf(0))
    }
  },
}

const idle: OrdinaryLoad = {
  unit: "idle clients beside a tree of 40 MiB",
  prepare: async (site, writer) => {
    await growingTree(writer, (index) => `/node-${index}`, 10_300)(4000)
    let count = 0
    return (amount) => forRange(count, amount, () => site.open(count++), openingMax)
  },
}

const readers: OrdinaryLoad = {
  unit: "watchers that read 500 KB after a change",
  prepare: async (site, writer) => {
    const [path, bytes] = ["/state", 500_000]
    const [watch, read] = [requestFrame(1, { _tag: "exists", path, watch: true }), requestFrame(1, { _tag: "getData", path, watch: true })]
    await create(writer, path)
    const grow = growingClients(site)
    return async (amount) => {
      const clients = await grow(amount)
      await Promise.all(clients.map((client) => succeeded("a watch", client.call(watch))))
      const reading = clients.map(async (client) => {
        await client.nextEvent()
        const { first } = await succeeded("a read", client.call(read))
        if (first !== bytes) throw new NotServed(`a value has ${first} bytes`)
      })
      await Promise.all([...reading, write(writer, writeOf(path, bytes))])
    }
  },
}

const batches: OrdinaryLoad = {
  unit: "clients that send 40 writes of 3 KB at once",
  prepare: async (site, writer) => {
    await create(writer, "/value")
    const [grow, frame] = [growingClients(site), writeOf("/value", 3000)]
    return async (amount) => {
      const clients = await grow(amount)
      await Promise.all(clients.flatMap((client) => Array.from({ length: 40 }, () => write(client, frame))))
    }
  },
}

const uploads: OrdinaryLoad = {
  unit: "uploads of 1 MB in 7 s, beside a writer with a timeout of 6 s",
  prepare: async (site, writer) => {
    await create(writer, "/value")
    const grow = growingClients(site)
    const [slow, quick, small] = [writeOf("/value", 1_000_000), writeOf("/value", 900_000), writeOf("/value", 0)]
    return async (amount) => {
      const clients = await grow(amount)
      const over = new AbortController()
      const uploading = Promise.all(clients.map((client) => succeeded("an upload", client.callSlowly(slow, 7000))))
      const writing = forRange(0, site.size, async (server) => {
        const near = await site.open(server, 6000)
        for (; !over.signal.aborted; await pause(1000)) await write(near, quick)
        near.disconnect()
      })
      await Promise.all([uploading.finally(() => over.abort()), writing])
      // Otherwise these uploads would count against the next amount.
      await forRange(0, keptTransactions, () => write(writer, small))
    }
  },
}

const serviceOf = (index: number): string => `/services/com.example.shop.api.StockService${String(index).padStart(5, "0")}-providers`

const registry: OrdinaryLoad = {
  unit: "clients with 2,000 watches, while a follower stops and returns",
  stopsFollower: true,
  prepare: async (site, writer) => {
    const paths = Array.from({ length: 2000 }, (_, index) => serviceOf(index))
    await create(writer, "/services")
    await growingTree(writer, serviceOf, 14)(paths.length)
    const clients: HealthyClient[] = []
    let changes = 0
    return async (amount) => {
      const { zxid: relativeZxid } = await write(writer, writeOf("/services", 0))
      // The Java client also splits its watches.
      const frames = [paths.slice(0, 1500), paths.slice(1500)].map((data) =>
        requestFrame(-8, { _tag: "setWatches", relativeZxid, data, exist: [], child: [], persistent: [], persistentRecursive: [] }),
      )
      const watch = (client: HealthyClient) => Promise.all(frames.map((frame) => succeeded("a watch", client.call(frame))))
      const moving: HealthyClient[] = []
      await forRange(clients.length, amount, async (index) => {
        const client = await site.open(index)
        clients.push(client)
        if (index % site.size === 0) moving.push(client)
        await watch(client)
      })
      const move = async (client: HealthyClient, index: number): Promise<void> => {
        await pause((1000 * index) / moving.length)
        await client.connect(site.portOf(1 + (index % 2)))
        await watch(client)
      }
      for (const client of moving) client.disconnect()
      await site.withoutFollower(() => Promise.all(moving.map(move)))
      await Promise.all([...clients.map((client) => client.nextEvent()), write(writer, writeOf(serviceOf(changes++), 14))])
    }
  },
}

const returning: OrdinaryLoad = {
  unit: "nodes of 64 KB, while a follower stops, misses 35 MiB and returns",
  stopsFollower: true,
  prepare: async (site, writer) => {
    const bytes = 64_000
    const grow = growingTree(writer, (index) => `/node-${index}`, bytes)
    return async (amount) => {
      await grow(amount)
      // A write through the follower shows that it has the whole tree.
      await takeLock(site, 0)
      await site.withoutFollower(() => forRange(0, 574, (index) => write(writer, writeOf(`/node-${index % amount}`, bytes))))
    }
  },
}

const withTls = (load: OrdinaryLoad): OrdinaryLoad => ({ ...load, unit: `${load.unit}, with TLS`, hasTls: true })

const all = {
  tree: treeOf(2000, "2 KB"),
  values: treeOf(8192, "8 KiB"),
  queue,
  idle,
  "idle-tls": withTls(idle),
  "readers-link": { ...readers, unit: `${readers.unit}, at 100 Mbit/s`, mbit: 100 },
  "readers-tls": withTls(readers),
  batches,
  "batches-tls": withTls(batches),
  uploads,
  registry,
  returning,
}

export type OrdinaryName = keyof typeof all
export const ordinaryLoads: Readonly<Record<OrdinaryName, OrdinaryLoad>> = all
export const ordinaryNames = Object.keys(all) as readonly OrdinaryName[]
