/**
 * Runs clients and a server in one thread, with simulated time, delays and faults. After a connection has broken, requests that were sent before may still
 * arrive, but replies do not.
 */
import { clientAt } from "../../src/client/connect.ts"
import type { Client, SessionOptions } from "../../src/client/client.ts"
import type { Session } from "../../src/client/protocol/session-types.ts"
import type { Transport } from "../../src/client/transport.ts"
import { nodeRandomness } from "../../src/platform/randomness.ts"
import { authenticationOf, digestOf } from "../../src/server/client-port/authentication.ts"
import { defaultServiceSettings } from "../../src/server/config/service-settings.ts"
import { findText } from "../../src/store/tree/reading.ts"
import { cversion } from "../../src/store/tree/row.ts"
import { alone, settings, type Talk } from "../service/alone.ts"

const tickTimeMs = 500
/** The default session timeout. */
export const sessionTimeoutMs = 3000

/** Limits of the delay in one direction, and of the time until a transaction is committed. */
const delayMaxMs = 20
const commitMaxMs = 30

/** One connection. `sent` contains the server's frames that the client has not received yet. `closeUnused` gets the next reply, and returns the last frame. */
type Connection = {
  talk: Talk | undefined
  isOpen: boolean
  isSilent: boolean
  upMs: number
  downMs: number
  readonly sent: { readonly arrivesMs: number; readonly frame: Uint8Array }[]
  closeUnused?: Parameters<Transport["hangUp"]>[0]
}

export type World = {
  readonly now: () => number
  readonly client: (options?: SessionOptions & { readonly chroot?: string }) => Client
  /** Breaks the connection of a client, or drops all data on it silently, and prevents other connections for a time. */
  readonly disturb: (client: Client, forMs: number, isSilent: boolean) => void
  /** Removes the leader for a time: no client can connect, and no session expires. */
  readonly outage: (forMs: number) => void
  /** Pauses the process of a client: it receives and sends nothing, and its timers fire late. Its clock continues. */
  readonly freeze: (client: Client, forMs: number) => void
  /** Sets the number of the next sequential node below a node. */
  readonly setSequence: (path: string, next: number) => void
  /** The number of connections that the server has closed because the client expects another ensemble. */
  readonly wrongEnsembles: () => number
  /** The number of open sessions. */
  readonly sessions: () => number
  readonly after: (ms: number, action: () => void) => void
  readonly pause: (ms: number) => Promise<void>
  /** Advances the time until a promise is settled. @throws if that takes longer than a limit in ms */
  readonly until: <A>(done: Promise<A>, withinMs?: number) => Promise<A>
}

/** A generator of random numbers in [0, 1). (mulberry32) */
const randomFrom = (seed: number): (() => number) => {
  let state = seed
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }
}

/**
 * Creates a world. If `requiresLogin` is true, the server accepts only clients that log in by SASL as `bob` with the password `secret`. Without
 * `hash`, the id of a digest user is its credentials.
 */
export const worldOf = (seed: number, { requiresLogin = false, hash = "" } = {}): World => {
  const random = randomFrom(seed)
  let now = 0
  let count = 0
  let events: { readonly at: number; readonly order: number; readonly happen: () => void }[] = []
  const at = (ms: number, happen: () => void): void => {
    count += 1
    const event = { at: Math.max(ms, now), order: count, happen }
    const place = events.findIndex((other) => other.at > event.at)
    events.splice(place === -1 ? events.length : place, 0, event)
  }

  let wrongEnsembles = 0
  const authentication = {
    authenticate: (scheme: string, auth: Uint8Array) => {
      const text = Buffer.from(auth).toString()
      if (scheme !== "ensemble") return scheme === "digest" ? [{ scheme, id: hash === "" ? text : digestOf(text, hash) }] : undefined
      wrongEnsembles += 1
      return "wrong ensemble" as const
    },
    sasl: authenticationOf(
      { ...defaultServiceSettings(tickTimeMs).authentication, saslUsers: new Map([["bob", "secret"]]) },
      { randomness: nodeRandomness },
    ).sasl,
  }
  const server = alone({
    holds: true,
    authentication,
    settings: {
      tickTimeMs,
      minSessionTimeoutMs: 2 * tickTimeMs,
      maxSessionTimeoutMs: 60_000,
      prepare: { ...settings.prepare, enforceQuota: true },
      requiredSchemes: requiresLogin ? ["sasl"] : [],
      // Recipes must cope with containers that disappear between two steps.
      containers: { checkIntervalMs: tickTimeMs, perMinuteMax: 1_000_000, neverUsedMs: tickTimeMs },
    },
  })
  let serverMs = 0
  let servesFromMs = 0
  const connections = new Set<{ readonly pump: () => void }>()
  /** Runs an action on the server: sets its clock, and sends its output. */
  const atServer = (happen: () => void): void => {
    if (now >= servesFromMs) server.pass(now - Math.max(serverMs, servesFromMs))
    serverMs = now
    happen()
    for (const { pump } of connections) pump()
  }
  const tick = (): void => {
    atServer(server.flush)
    at(now + tickTimeMs, tick)
  }
  at(tickTimeMs, tick)

  const transportOf = (
    network = { blockedUntilMs: 0, frozenUntilMs: 0 },
  ): { readonly transport: Transport; readonly disturb: (forMs: number, isSilent: boolean) => void } => {
    let session: Session | undefined
    let connection: Connection | undefined
    let wakes = 0
    const later = (from: number): number => Math.max(from, now + random() * delayMaxMs)
    /** Runs an action in the client's process, after a pause of that process has ended. */
    const atClient = (ms: number, happen: () => void): void =>
      at(ms, () => (now < network.frozenUntilMs ? atClient(network.frozenUntilMs, happen) : happen()))

    /** Ends the connection for the client. Its sent requests still arrive. */
    const part = (parted: Connection): void => {
      parted.isOpen = false
      at(later(parted.upMs), () => atServer(() => parted.talk?.leave()))
    }
    const end = (ended: Connection, why: string): void => {
      if (!ended.isOpen) return
      part(ended)
      if (connection === ended) connection = undefined
      session?.ended(why)
    }
    const dial = (): void => {
      if (connection !== undefined) part(connection)
      const dialed: Connection = { talk: undefined, isOpen: true, isSilent: false, upMs: now, downMs: now, sent: [] }
      connection = dialed
      atClient(later(now), () => {
        if (!dialed.isOpen) return
        if (now < network.blockedUntilMs) return end(dialed, "refused")
        atServer(() => {
          dialed.talk = server.connect()
        })
        const receive = ({ frame }: Connection["sent"][number]): void => {
          const farewell = dialed.closeUnused?.(frame.subarray(4))
          delete dialed.closeUnused
          if (farewell !== undefined) at(later(dialed.upMs), () => atServer(() => dialed.talk?.say(farewell)))
          if (dialed.isOpen && !dialed.isSilent) session?.received(frame.subarray(4))
        }
        /** Delivers all frames that have arrived in one turn of the event loop, like a socket that reads them as one chunk. */
        const receiveAll = (): void => {
          while ((dialed.sent[0]?.arrivesMs ?? Number.POSITIVE_INFINITY) <= now) receive(dialed.sent.shift() as Connection["sent"][number])
        }
        const pump = (): void => {
          for (const frame of dialed.talk?.heard() ?? []) {
            dialed.downMs = later(dialed.downMs)
            dialed.sent.push({ arrivesMs: dialed.downMs, frame })
            atClient(dialed.downMs, receiveAll)
          }
          if (dialed.talk?.closed() === undefined) return
          connections.delete(line)
          dialed.downMs = later(dialed.downMs)
          atClient(dialed.downMs, () => (dialed.isSilent ? undefined : end(dialed, "closed")))
        }
        const line = { pump }
        connections.add(line)
        session?.opened()
      })
    }
    const disturb = (forMs: number, isSilent: boolean): void => {
      network.blockedUntilMs = now + forMs
      if (connection === undefined) return
      if (isSilent) connection.isSilent = true
      else end(connection, "cut")
    }
    const transport: Transport = {
      attach: (attached) => void (session = attached),
      elapsedMs: () => now,
      after: (ms, action) => {
        let isWanted = true
        if (ms !== Number.POSITIVE_INFINITY) atClient(now + ms, () => (isWanted ? action() : undefined))
        return () => void (isWanted = false)
      },
      background: () => transportOf(network).transport,
      random,
      dial,
      send: (frame) => {
        const sent = connection
        if (sent === undefined) return
        const bytes = frame.slice()
        sent.upMs = later(Math.max(sent.upMs, network.frozenUntilMs))
        at(sent.upMs, () => {
          if (sent.isSilent) return
          atServer(() => sent.talk?.say(bytes))
          at(now + random() * commitMaxMs, () => atServer(server.flush))
        })
      },
      hangUp: (closeUnused) => {
        if (connection !== undefined && closeUnused !== undefined) Object.assign(connection, { closeUnused, isOpen: false })
        else if (connection !== undefined) part(connection)
        connection = undefined
      },
      wakeAt: (ms) => {
        wakes += 1
        const own = wakes
        if (ms !== Number.POSITIVE_INFINITY) atClient(ms, () => (own === wakes ? session?.wake() : undefined))
      },
      checkWritable: () => undefined,
    }
    return { transport, disturb }
  }

  const disturbing = new Map<Client, (forMs: number, isSilent: boolean) => void>()
  const networks = new Map<Client, { frozenUntilMs: number }>()
  return {
    now: () => now,
    client: ({ chroot = "", ...options } = {}) => {
      const network = { blockedUntilMs: 0, frozenUntilMs: 0 }
      const { transport, disturb } = transportOf(network)
      const client = clientAt(transport, `one:1,two:2,three:3${chroot}`, { sessionTimeoutMs, ...options })
      disturbing.set(client, disturb)
      networks.set(client, network)
      return client
    },
    disturb: (client, forMs, isSilent) => disturbing.get(client)?.(forMs, isSilent),
    outage: (forMs) => {
      atServer(() => undefined)
      servesFromMs = Math.max(servesFromMs, now + forMs)
      for (const disturb of disturbing.values()) disturb(forMs, false)
    },
    freeze: (client, forMs) => void Object.assign(networks.get(client) ?? {}, { frozenUntilMs: now + forMs }),
    setSequence: (path, next) => void (server.tree.table.rows[findText(server.tree, path) + cversion] = next),
    wrongEnsembles: () => wrongEnsembles,
    sessions: () => server.tree.sessions.size,
    after: (ms, action) => at(now + ms, action),
    pause: (ms) => new Promise((resolve) => at(now + ms, resolve)),
    until: async (done, withinMs = 600_000) => {
      const deadline = now + withinMs
      let isDone = false
      const settled = (): void => void (isDone = true)
      done.then(settled, settled)
      while (true) {
        // All pending promises are handled before the time advances.
        await new Promise<void>((resolve) => setImmediate(resolve))
        if (isDone) return done
        const next = events.shift()
        if (next === undefined || next.at > deadline) throw new Error(`not done after ${withinMs} ms`)
        now = next.at
        next.happen()
      }
    },
  }
}

/** Creates a client, and waits until it is connected. */
export const connected = async (world: World, options?: Parameters<World["client"]>[0]): Promise<Client> => {
  const client = world.client(options)
  await world.until(client.sync())
  return client
}

/** Creates a client that begins a new session after its session has expired, and waits until it is connected. */
export const lasting = (world: World): Promise<Client> => connected(world, { renewSession: true })
