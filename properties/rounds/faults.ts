/**
 * Faults of servers and their links that work with real processes and in the simulation. The random choices come from a seed. The start of a
 * fault returns a function that ends it.
 */
import { existsSync, readdirSync, statSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../src/base/random.ts"
import { logsIn } from "../../src/store/storage/directory.ts"
import { type Ensemble, type LinkState, type Member, noFaults, type Proxy } from "./ensemble.ts"
import { changeMembers } from "./members.ts"

/** The facts by which the simulation draws and selects faults. */
export type Traits = {
  /** The relative frequency; 2 by default. */
  readonly weight?: number
  /** The victim: one server, whatever its role is, the links between servers, or those of clients. */
  readonly hits?: "server" | "links" | "clients"
  /** The worst effect, if it is less than the end of a process: a delay that can end a role, or a harmless one that must not. */
  readonly effect?: "delay" | "harmless"
}

/** The weight of faults of the leader, and of power losses. Only these reveal what was not synced. */
export const frequent = 4

const ofClients = { weight: 1, hits: "clients", effect: "harmless" } as const

const traits = {
  "kill the leader": { weight: frequent },
  "kill another": { hits: "server" },
  "kill a majority": {},
  "stop one": { hits: "server" },
  "power loss of one": { weight: frequent, hits: "server" },
  "power loss of all": { weight: frequent },
  "pause the leader": { weight: frequent, effect: "delay" },
  "pause another": { hits: "server", effect: "delay" },
  "full disk": { hits: "server" },
  "isolate the leader": { weight: frequent, hits: "links", effect: "delay" },
  "isolate another": { hits: "links", effect: "delay" },
  "break a connection": { hits: "links", effect: "delay" },
  "one-way link": { hits: "links", effect: "delay" },
  "slow links": { hits: "links", effect: "harmless" },
  "cut clients off": ofClients,
  "slow clients": ofClients,
  "deaf clients": ofClients,
  "silent clients": ofClients,
} satisfies Readonly<Record<string, Traits>>

/** The kinds of faults for an ensemble whose members do not change. */
export const faultKinds = Object.keys(traits) as readonly (keyof typeof traits)[]
export type FaultKind = (typeof faultKinds)[number] | "change a member"

const traitsOf = (kind: FaultKind): Traits => (kind === "change a member" ? {} : traits[kind])

/** The faults of an ensemble that is reconfigured. Reconfigurations are the most frequent ones. */
export const changingKinds: readonly FaultKind[] = [
  ...Array.from({ length: 6 }, (): FaultKind => "change a member"),
  ...faultKinds.filter((kind) => traitsOf(kind).hits !== "links"),
]

export type FaultsOptions<Of extends Ensemble = Ensemble> = {
  readonly random: Random
  readonly ensemble: Of
  readonly clientGroups: number
  /** Returns the id of the current leader, or undefined if no leader is known. */
  readonly leader: () => Promise<number | undefined>
  /** Adds to a counter of the report. */
  readonly count: (name: string, by?: number) => void
  /** Reports a server whose exit code does not fit the fault. */
  readonly endedWrongly: (what: string) => void
}

export type EndFault = () => Promise<void> | void

type Started = EndFault | undefined | Promise<EndFault | undefined>

/** A fault with its name in the report. `start` returns undefined if it is not possible at the moment. */
export type Fault<Of extends Ensemble = Ensemble> = Traits & {
  readonly name: string
  readonly start: (options: FaultsOptions<Of>) => Started
}

/** The end of a fault that ends by itself. */
export const noEnd: EndFault = () => undefined

/** The ends of the processes that a fault has stopped. If another fault affects such a server at the same time, the exit code does not show its effect. */
const stopped = new WeakSet<Promise<unknown>>()

/** Stops a server as part of a fault, and returns its exit code. */
export const stop = ({ process }: Member): ReturnType<Member["process"]["stop"]> => {
  stopped.add(process.ended())
  return process.stop()
}

/** The servers that another fault can kill at any moment, also while they stop. */
export const threatened = new WeakSet<Member>()

/** The time in which a server must end by itself after a fault, in ms. */
const endMaxMs = 3000

/** Restarts a server that may have ended because of a fault. Kills it first if it still runs. `disk` describes a faulty disk, for the report. */
export const restart = async (
  victim: Member,
  { count, endedWrongly }: Pick<FaultsOptions, "count" | "endedWrongly">,
  disk?: string,
): Promise<void> => {
  const ended = victim.process.ended()
  const code = await Promise.race([ended, sleep(endMaxMs, "runs" as const)])
  if (code === "runs") await victim.process.kill()
  else if (disk !== undefined && !stopped.has(ended)) {
    const what = `ended with ${code} on a ${disk} disk`
    count(what)
    if (!["3", "SIGKILL"].includes(String(code))) endedWrongly(what)
  }
  victim.process.start()
}

/** The pairs `[from, to]` of a server and every other server, in both directions. */
const pairsOf = ({ members }: Ensemble, one: number): readonly (readonly [number, number])[] =>
  members.flatMap(({ id }): readonly (readonly [number, number])[] =>
    id === one
      ? []
      : [
          [one, id],
          [id, one],
        ],
  )

const newestLogBytes = (folder: string): number => {
  const newest = existsSync(folder) ? logsIn(readdirSync(folder)).at(-1) : undefined
  return newest === undefined ? 0 : statSync(join(folder, newest.name)).size
}

const startFault = async (kind: FaultKind, options: FaultsOptions): Promise<EndFault | undefined> => {
  const { random, ensemble, clientGroups, leader, count } = options
  const { members } = ensemble
  const pick = (from: readonly Member[]): Member | undefined => from[random.between(0, from.length - 1)]
  const leading = await leader()
  const alive = members.filter(({ process }) => process.isRunning())
  const leaderOf = (): Member | undefined => alive.find(({ id }) => id === leading)
  const other = (): Member | undefined => pick(alive.filter(({ id }) => id !== leading))

  const killed = async (victims: readonly Member[], losesPower: boolean): Promise<EndFault | undefined> => {
    if (victims.length === 0) return undefined
    await Promise.all(victims.map((member) => member.process.kill()))
    if (losesPower)
      for (const member of victims.filter(({ isOurs }) => isOurs)) count("bytes that a power loss could take", member.losePower(random))
    return () => {
      for (const { process } of victims) if (!process.isRunning()) process.start()
    }
  }
  const paused = (victim: Member | undefined): EndFault | undefined => {
    if (victim === undefined) return undefined
    victim.process.pause()
    return victim.process.resume
  }
  const isolated = (victim: Member | undefined): EndFault | undefined => {
    if (victim === undefined) return undefined
    const pairs = pairsOf(ensemble, victim.id)
    for (const [from, to] of pairs) ensemble.setLink(from, to, { forward: false, backward: false, refuses: random.chance(0.5), delayMs: 0 })
    const breaks = random.chance(0.5)
    return () => {
      for (const [from, to] of pairs) {
        if (breaks) ensemble.cut(from, to)
        ensemble.setLink(from, to, noFaults)
      }
    }
  }
  /** The links of a group of clients, to one server or to all. */
  const links = (): readonly Proxy[] => {
    const all = ensemble.clientProxies(random.between(0, clientGroups - 1))
    const [link] = all.slice(random.between(0, all.length - 1))
    return link === undefined || random.chance(0.5) ? all : [link]
  }
  const disturbClients = (state: LinkState): EndFault => {
    const changed = links()
    for (const link of changed) link.set(state)
    return () => {
      for (const link of changed) link.set(noFaults)
    }
  }
  const twoOf = (): readonly [number, number] => {
    const one = random.between(1, members.length)
    return [one, ((one + random.between(0, members.length - 2)) % members.length) + 1]
  }
  const one = (member: Member | undefined): readonly Member[] => (member === undefined ? [] : [member])

  const starts: Readonly<Record<FaultKind, () => Started>> = {
    // An Apache leader refuses some changes of two members, and a removed server of Apache ZooKeeper does not start again.
    "change a member": () => changeMembers(options, members.every(({ isOurs }) => isOurs) ? {} : { most: 1, removes: false }),
    "kill the leader": () => killed(one(leaderOf()), false),
    "kill another": () => killed(one(other()), false),
    "kill a majority": () => killed(alive.slice(0, Math.floor(members.length / 2) + 1), false),
    "stop one": async () => {
      const victim = pick(alive.filter(({ process }) => process.isLoaded()))
      if (victim === undefined) return undefined
      const code = await stop(victim)
      const wasKilled = String(code) === "SIGKILL" && threatened.has(victim)
      if (victim.isOurs) count(wasKilled ? "killed while it stopped" : `stopped with ${code}`)
      if (victim.isOurs && !wasKilled && code !== 0 && code !== 3) options.endedWrongly(`stopped with ${code}`)
      return victim.process.start
    },
    "power loss of one": () => killed(one(pick(alive)), true),
    "power loss of all": () => killed(alive, true),
    "pause the leader": () => paused(leaderOf()),
    "pause another": () => paused(other()),
    "full disk": () => {
      const victim = pick(alive.filter(({ isOurs }) => isOurs))
      if (victim === undefined) return undefined
      const bytes = Math.max(512, newestLogBytes(victim.logFolder ?? victim.folder) - 65_536 + random.between(0, 70_000))
      // The server continues if it has not written anything beyond the limit.
      return victim.process.limitFiles(bytes) ? () => restart(victim, options, "full") : undefined
    },
    "isolate the leader": () => isolated(leaderOf()),
    "isolate another": () => isolated(other()),
    "break a connection": () => {
      ensemble.cut(...twoOf())
      return noEnd
    },
    "one-way link": () => {
      const [from, to] = twoOf()
      // Packets from the first server never reach the second one, whichever of them has opened the connection.
      ensemble.setLink(from, to, { ...noFaults, forward: false })
      ensemble.setLink(to, from, { ...noFaults, backward: false })
      return () => {
        ensemble.setLink(from, to, noFaults)
        ensemble.setLink(to, from, noFaults)
      }
    },
    "slow links": () => {
      const delayMs = random.between(5, 150)
      for (const from of members) for (const to of members) if (from !== to) ensemble.setLink(from.id, to.id, { ...noFaults, delayMs })
      return ensemble.endLinkFaults
    },
    "cut clients off": () => {
      for (const link of links()) link.cut()
      return noEnd
    },
    "slow clients": () => disturbClients({ ...noFaults, delayMs: random.between(5, 150) }),
    // Requests are executed, but no replies arrive.
    "deaf clients": () => disturbClients({ ...noFaults, backward: false }),
    "silent clients": () => disturbClients({ forward: false, backward: false, refuses: random.chance(0.5), delayMs: 0 }),
  }
  return starts[kind]()
}

/** The faults of these kinds. */
export const faultsOf = (kinds: readonly FaultKind[]): readonly Fault[] =>
  kinds.map((kind) => ({ ...traitsOf(kind), name: kind, start: (options) => startFault(kind, options) }))
