/** Faults of a fixed length, which can overlap. The short rows and the drawn schedules consist of them. */
import { setTimeout as sleep } from "node:timers/promises"
import type { Controls, Roles, Row } from "./measurement.ts"

/** The affected server, and the other end of an affected link. */
type Target = { readonly id: number; readonly peer: number }

type Kind = {
  readonly about: (server: string, peer: string) => string
  readonly affectsAll?: true
  /** True for the lost packets between servers. */
  readonly drops?: (target: Target, from: number, to: number) => boolean
  readonly dropsClients?: true
  readonly stallsDisk?: true
  readonly begin?: (controls: Controls, target: Target) => unknown
  readonly end?: (controls: Controls, target: Target) => void
}

const allPackets: Kind["drops"] = ({ id }, from, to) => from === id || to === id
const linkPackets: Kind["drops"] = ({ id, peer }, ...ends) => ends.includes(id) && ends.includes(peer)
const start: Kind["end"] = ({ processOf }, { id }) => processOf(id).start()

const kinds = {
  network: { about: () => "no packets pass", affectsAll: true, drops: () => true, dropsClients: true },
  vanish: { about: (server) => `${server} exchanges no packets`, drops: allPackets, dropsClients: true },
  isolate: { about: (server) => `${server} exchanges packets only with clients`, drops: allPackets },
  mute: { about: (server) => `no server hears ${server}`, drops: ({ id }, from) => from === id },
  deaf: { about: (server) => `${server} hears no server`, drops: ({ id }, _, to) => to === id },
  link: { about: (server, peer) => `${server} and ${peer} exchange no packets`, drops: linkPackets },
  reset: {
    about: (server, peer) => `${server} and ${peer} lose their connections, and exchange no packets`,
    drops: linkPackets,
    begin: ({ cut }, { id, peer }) => cut(id, peer),
  },
  pause: {
    about: (server) => `${server} is paused`,
    begin: ({ processOf }, { id }) => processOf(id).pause(),
    end: ({ processOf }, { id }) => processOf(id).resume(),
  },
  kill: { about: (server) => `${server} gets SIGKILL, and is down`, begin: ({ processOf }, { id }) => processOf(id).kill(), end: start },
  restart: { about: (server) => `${server} gets SIGTERM, and is down`, begin: ({ processOf }, { id }) => processOf(id).stop(), end: start },
  disk: { about: (server) => `the disk of ${server} stalls`, stallsDisk: true },
  disks: { about: () => "all disks stall", affectsAll: true, stallsDisk: true },
} satisfies Readonly<Record<string, Kind>>

export const kindNames = Object.keys(kinds) as readonly (keyof typeof kinds)[]

export type Disturbance = {
  readonly kind: keyof typeof kinds
  /** 0 for the leader, and from 1 for the followers. Ids would not be comparable, because the programs elect different leaders. */
  readonly rank: number
  readonly afterMs?: number
  readonly forMs: number
}

const kindOf = ({ kind }: Disturbance): Kind => kinds[kind]
const peerRank = (rank: number): number => (rank === 0 ? 1 : 0)
const nameOf = (rank: number): string => (rank === 0 ? "the leader" : `follower ${rank}`)
const idsOf = ({ leader, followers }: Roles): readonly number[] => [leader, ...followers]

const targetOf = ({ rank }: Disturbance, roles: Roles): Target => ({ id: idsOf(roles)[rank] ?? 0, peer: idsOf(roles)[peerRank(rank)] ?? 0 })

const affectedBy = (one: Disturbance, roles: Roles): readonly number[] =>
  kindOf(one).affectsAll ? idsOf(roles) : [targetOf(one, roles).id]

/** The servers that lose contact with a quorum or with their leader. Of a single link, that is the follower. */
const cutBy = (one: Disturbance, roles: Roles): readonly number[] => {
  const { drops } = kindOf(one)
  if (drops === undefined) return []
  return drops === linkPackets && one.rank === 0 ? [targetOf(one, roles).peer] : affectedBy(one, roles)
}

const textOf = ({ kind, rank, afterMs = 0, forMs }: Disturbance): string =>
  `${afterMs === 0 ? "" : `after ${afterMs / 1000} s, `}${kinds[kind].about(nameOf(rank), nameOf(peerRank(rank)))} for ${forMs / 1000} s`

const play = async (disturbances: readonly Disturbance[], controls: Controls): Promise<void> => {
  const active = new Set<Disturbance>()
  // Two disturbances can affect the same link or disk, so its state follows from all active ones.
  const update = (): void => {
    const has = (effect: "dropsClients" | "stallsDisk") => (id: number) =>
      [...active].some((one) => kindOf(one)[effect] === true && affectedBy(one, controls).includes(id))
    controls.drop((from, to) => [...active].some((one) => kindOf(one).drops?.(targetOf(one, controls), from, to) === true))
    controls.dropClients(has("dropsClients"))
    controls.stallDisks(has("stallsDisk"))
  }
  await Promise.all(
    disturbances.map(async (one) => {
      await sleep(one.afterMs ?? 0)
      active.add(one)
      update()
      await kindOf(one).begin?.(controls, targetOf(one, controls))
      await sleep(one.forMs)
      active.delete(one)
      update()
      kindOf(one).end?.(controls, targetOf(one, controls))
    }),
  )
  await controls.repair()
}

/** The row that causes these disturbances, and waits until the ensemble has recovered. */
export const rowOf = (...disturbances: readonly Disturbance[]): Row => ({
  about: disturbances.map(textOf).join("; "),
  hasProxies: disturbances.some((one) => kindOf(one).drops !== undefined),
  stallsDisks: disturbances.some((one) => kindOf(one).stallsDisk === true),
  failing: (roles) => disturbances.flatMap((one) => affectedBy(one, roles)),
  cutMsOf: (roles, id) => Math.max(0, ...disturbances.filter((one) => cutBy(one, roles).includes(id)).map(({ forMs }) => forMs)),
  run: (controls) => play(disturbances, controls),
})
