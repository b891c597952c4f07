/** The failures of the benchmark `failover`. */
import type { ServerProcess } from "../../properties/rounds/ensemble.ts"

/** The roles before the failure. The followers are sorted by their ids. */
export type Roles = { readonly leader: number; readonly followers: readonly number[] }

/** The means with which a row causes its failure. */
export type Controls = Roles & {
  readonly processOf: (id: number) => ServerProcess
  /** Drops the packets from one server to another where `isDropped` returns true. */
  readonly drop: (isDropped: (from: number, to: number) => boolean) => void
  /** Drops the packets between a server and all clients. */
  readonly dropClients: (id: number) => void
  /** Waits until all clients write again, or until the time limit of a fault. */
  readonly hold: () => Promise<void>
  /** Ends the faults of the network, resumes and starts all servers, and waits until they serve and all clients write. */
  readonly repair: () => Promise<void>
}

export type Row = {
  readonly about: string
  /** The number of servers; 3 by default. */
  readonly servers?: number
  /** True for faults of the network. The other rows have no proxies, so that a dead server refuses connections. */
  readonly hasProxies?: boolean
  /** The servers that fail; the leader by default. */
  readonly failing?: (roles: Roles) => readonly number[]
  readonly run: (controls: Controls) => Promise<void>
}

/** Causes a fault, holds it, and repairs it. */
const once =
  (cause: (controls: Controls) => unknown) =>
  async (controls: Controls): Promise<void> => {
    await cause(controls)
    await controls.hold()
    await controls.repair()
  }

const firstFollower = ({ followers }: Roles): readonly number[] => followers.slice(0, 1)

/** Five servers, of which only one follower reaches the others. */
const star = (which: "first" | "last"): Row => ({
  about: `five servers; only the links of the follower with the ${which === "first" ? "lowest" : "highest"} id work`,
  servers: 5,
  hasProxies: true,
  run: once(({ followers, drop }) => {
    const center = followers.at(which === "first" ? 0 : -1)
    drop((from, to) => from !== center && to !== center)
  }),
})

export const rows = {
  kill: { about: "the leader gets SIGKILL", run: once(({ leader, processOf }) => processOf(leader).kill()) },
  "disk-full": {
    about: "the leader cannot write its files",
    run: async ({ leader, processOf, hold, repair }) => {
      if (!processOf(leader).limitFiles(0)) throw new Error("this row needs the command prlimit of Linux")
      await hold()
      // The limit ends only with the process.
      await processOf(leader).kill()
      await repair()
    },
  },
  restart: {
    about: "the leader gets SIGTERM, and starts again as soon as it has ended",
    run: ({ leader, processOf, repair }) => processOf(leader).stop().then(repair),
  },
  rolling: {
    about: "all servers restart one after the other, the leader last",
    failing: ({ leader, followers }) => [...followers, leader],
    run: async ({ leader, followers, processOf, repair }) => {
      for (const id of [...followers, leader]) {
        await processOf(id).stop()
        await repair()
      }
    },
  },
  vanish: {
    about: "the leader exchanges no packets with servers or clients",
    hasProxies: true,
    run: once(({ leader, drop, dropClients }) => {
      drop((from, to) => from === leader || to === leader)
      dropClients(leader)
    }),
  },
  freeze: { about: "the leader gets SIGSTOP", run: once(({ leader, processOf }) => processOf(leader).pause()) },
  mute: {
    about: "the leader's packets reach no other server",
    hasProxies: true,
    run: once(({ leader, drop }) => drop((from) => from === leader)),
  },
  deaf: {
    about: "the packets of the other servers do not reach the leader",
    hasProxies: true,
    run: once(({ leader, drop }) => drop((_, to) => to === leader)),
  },
  "one-link": {
    about: "the leader and one follower exchange no packets",
    hasProxies: true,
    failing: firstFollower,
    run: once(({ leader, followers: [follower], drop }) => drop((...ends) => ends.every((id) => id === leader || id === follower))),
  },
  flap: {
    about: "one follower exchanges no packets with the other servers, three times",
    hasProxies: true,
    failing: firstFollower,
    run: async ({ followers: [follower], drop, hold, repair }) => {
      for (let time = 0; time < 3; time += 1) {
        drop((from, to) => from === follower || to === follower)
        await hold()
        await repair()
      }
    },
  },
  "star-first": star("first"),
  "star-last": star("last"),
} satisfies Readonly<Record<string, Row>>

export type RowName = keyof typeof rows

export const rowNames = Object.keys(rows) as readonly RowName[]

/** One line for each row, for the help text. */
export const rowsText = (): string => rowNames.map((name) => `    ${name}: ${rows[name].about}`).join("\n")
