/** Service discovery. (Curator: ServiceDiscovery, ServiceCache and ServiceProvider, with the same paths and the same JSON.) */
import { randomUUID } from "node:crypto"
import type { Options } from "../ask.ts"
import type { Client } from "../client.ts"
import { clockOf } from "../clock.ts"
import { BadArguments } from "../error.ts"
import { childOf, pathProblem } from "../protocol/path.ts"
import { retryOnLoss } from "../repeat.ts"
import { type Cache, childrenCache } from "./cache.ts"
import { group } from "./group.ts"
import { persistentNode, type PersistentNodeOptions } from "./persistent-node.ts"
import { childrenOf } from "./retry.ts"

/** An instance of a service, with the fields of the JSON in its node. */
export type ServiceInstance<Payload = unknown> = {
  readonly name: string
  /** Unique among the instances of a service. */
  readonly id: string
  readonly address: string
  readonly port?: number | null
  readonly sslPort?: number | null
  /** Any value that can be converted to JSON. */
  readonly payload?: Payload | null
  /** Time of the registration, in ms since 1970. */
  readonly registrationTimeUTC: number
  readonly serviceType: "DYNAMIC" | "STATIC" | "PERMANENT" | "DYNAMIC_SEQUENTIAL"
  readonly uriSpec?: unknown
  readonly enabled?: boolean
}

/** An instance to register. The default `id` is random. */
export type NewInstance<Payload = unknown> = Pick<
  ServiceInstance<Payload>,
  "name" | "address" | "port" | "sslPort" | "payload" | "enabled"
> & {
  readonly id?: string
}

/** A registered instance. */
export type Registration<Payload = unknown> = AsyncDisposable & {
  readonly instance: ServiceInstance<Payload>
  /** Changes fields of the registered instance, and writes them to its node, where other clients read them. */
  readonly update: (change: Partial<Omit<NewInstance<Payload>, "id" | "name">>, options?: Options) => Promise<void>
  /** Removes the instance. */
  readonly release: (options?: Options) => Promise<void>
}

/** Options of a provider. */
export type ProviderOptions = Options & {
  /** Selects the next instance: one after the other (the default), a random one, or the same one as long as it exists and works. */
  readonly strategy?: "round-robin" | "random" | "sticky"
  /** Number of reported failures after which an instance is skipped. The default is 2. */
  readonly failuresMax?: number
  /** Time in ms after which a failure is forgotten. The default is 30 s. */
  readonly downMs?: number
}

/** Reads the instances of a service, keeps them up to date, and selects one for each request. */
export type Provider<Payload = unknown> = AsyncDisposable & {
  readonly instances: readonly ServiceInstance<Payload>[]
  /** Selects an instance; undefined if there is none. Skips instances with too many failures, unless all instances have too many. */
  readonly next: () => ServiceInstance<Payload> | undefined
  /** Reports that a request to an instance has failed. */
  readonly failed: (instance: Pick<ServiceInstance<Payload>, "id">) => void
  /** Calls the listener when an instance is added, changed or removed. Returns a function that removes the listener. */
  readonly onChange: (listener: () => void) => () => void
  readonly close: () => Promise<void>
}

/** The services below a node. */
export type Discovery<Payload = unknown> = {
  /**
   * Registers an instance until it is released or the client is closed. With `renewSession`, it is registered again after an
   * expired session.
   */
  readonly register: (
    instance: NewInstance<Payload>,
    options?: Pick<PersistentNodeOptions, "acl" | "signal">,
  ) => Promise<Registration<Payload>>
  /** Reads the names of all services. */
  readonly names: (options?: Options) => Promise<readonly string[]>
  /** Reads the present instances of a service. */
  readonly instances: (name: string, options?: Options) => Promise<readonly ServiceInstance<Payload>[]>
  /** Creates a provider, which follows the instances of a service. */
  readonly provider: (name: string, options?: ProviderOptions) => Promise<Provider<Payload>>
}

/** Options of the service discovery. */
export type DiscoveryOptions = {
  /**
   * The name of the payload's Java class, such as `com.example.Details`. Set it if programs with Curator read the same services: the payloads in the
   * nodes then have this type, and Curator can read them. Without it, Curator fails to read all instances of a service with an object as the payload.
   */
  readonly payloadClass?: string
}

/** Converts instances to the data of their nodes and back. */
type Format<Payload> = {
  readonly write: (instance: ServiceInstance<Payload>) => string
  /** Undefined if the data is not an instance, or a disabled one. */
  readonly read: (data: Buffer) => ServiceInstance<Payload> | undefined
}

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

const formatOf = <Payload>({ payloadClass }: DiscoveryOptions): Format<Payload> => {
  // Curator stores the class of an object in the property @class. It stores any other value as an array: the class and the value.
  const typed = (payload: unknown): unknown => {
    if (payloadClass === undefined || payload === null || payload === undefined) return payload
    const value: unknown = JSON.parse(JSON.stringify(payload))
    return isObject(value) && !Array.isArray(value) ? { "@class": payloadClass, ...value } : [payloadClass, value]
  }
  const untyped = (payload: unknown): unknown => {
    if (payloadClass === undefined || !isObject(payload)) return payload
    if (Array.isArray(payload)) return payload.length === 2 && typeof payload[0] === "string" ? payload[1] : payload
    const { "@class": _, ...fields } = payload as { readonly "@class"?: unknown }
    return fields
  }
  return {
    write: (instance) => JSON.stringify({ ...instance, payload: typed(instance.payload) }),
    read: (data) => {
      try {
        const found: unknown = JSON.parse(data.toString())
        const instance = found as ServiceInstance<Payload>
        if (!isObject(found) || !("id" in found && "name" in found) || instance.enabled === false) return undefined
        return "payload" in found ? { ...instance, payload: untyped(found.payload) as Payload } : instance
      } catch {
        return undefined
      }
    },
  }
}

const providerOf = <Payload>(
  client: Client,
  cache: Cache,
  { read }: Format<Payload>,
  { strategy = "round-robin", failuresMax = 2, downMs = 30_000 }: ProviderOptions,
): Provider<Payload> => {
  const { elapsedMs, random } = clockOf(client)
  const failures = new Map<string, number[]>()
  let current: readonly ServiceInstance<Payload>[] | undefined
  let turn = 0
  let last: string | undefined

  cache.onChange(() => (current = undefined))
  const instances = (): readonly ServiceInstance<Payload>[] =>
    (current ??= [...cache.nodes.values()].flatMap(({ data }) => read(data) ?? []).toSorted((a, b) => (a.id < b.id ? -1 : 1)))
  const works = ({ id }: ServiceInstance): boolean => {
    const recent = (failures.get(id) ?? []).filter((atMs) => elapsedMs() - atMs < downMs)
    if (recent.length === 0) failures.delete(id)
    return recent.length < failuresMax
  }
  return {
    get instances() {
      return instances()
    },
    next: () => {
      const all = instances()
      const working = all.filter(works)
      const choice = working.length > 0 ? working : all
      const same = strategy === "sticky" ? choice.find(({ id }) => id === last) : undefined
      turn += 1
      const found = same ?? choice[strategy === "round-robin" ? turn % choice.length : Math.floor(random() * choice.length)]
      last = found?.id
      return found
    },
    failed: ({ id }) => void failures.set(id, [...(failures.get(id) ?? []), elapsedMs()].slice(-failuresMax)),
    onChange: (listener) => cache.onChange(() => listener()),
    close: cache.close,
    [Symbol.asyncDispose]: cache.close,
  }
}

/** Creates the service discovery for the services below the node at `path`. */
export const discovery = <Payload = unknown>(client: Client, path: string, discoveryOptions: DiscoveryOptions = {}): Discovery<Payload> => {
  const format = formatOf<Payload>(discoveryOptions)
  return {
    register: async ({ id = randomUUID(), ...given }, options = {}) => {
      const node = childOf(childOf(path, given.name), id)
      if (pathProblem(node) !== undefined || given.name.includes("/") || id.includes("/"))
        throw new BadArguments({
          operation: "register",
          path: node,
          detail: "the name of a service and the id of an instance must be valid node names",
        })
      let instance: ServiceInstance<Payload> = {
        port: null,
        sslPort: null,
        payload: null,
        enabled: true,
        ...given,
        id,
        // Fields that Curator's clients expect.
        registrationTimeUTC: Date.now(),
        serviceType: "DYNAMIC",
        uriSpec: null,
      }
      const { setData, release } = await persistentNode(client, node, format.write(instance), { ...options, replace: true })
      return {
        get instance() {
          return instance
        },
        update: async (change, updating) => {
          instance = { ...instance, ...change }
          await setData(format.write(instance), updating)
        },
        release,
        [Symbol.asyncDispose]: () => release(),
      }
    },
    names: (options = {}) => retryOnLoss(() => childrenOf(client, path, options)),
    instances: async (name, options = {}) => {
      const members = await group(client, childOf(path, name)).members(options)
      return [...members.values()].flatMap((data) => format.read(data) ?? [])
    },
    provider: async (name, options = {}) => providerOf(client, await childrenCache(client, childOf(path, name), options), format, options),
  }
}
