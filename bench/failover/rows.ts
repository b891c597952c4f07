/** The failures of the benchmark `failover`. */
import { rowOf } from "./disturbances.ts"
import type { Controls, Roles, Row } from "./measurement.ts"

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
  "network-blip": rowOf({ kind: "network", rank: 0, forMs: 1400 }),
  "leader-blip": rowOf({ kind: "vanish", rank: 0, forMs: 1400 }),
  "follower-blip": rowOf({ kind: "vanish", rank: 1, forMs: 1400 }),
  "leader-pause": rowOf({ kind: "pause", rank: 0, forMs: 1500 }),
  "follower-pause": rowOf({ kind: "pause", rank: 1, forMs: 1500 }),
  "all-disks-stall": rowOf({ kind: "disks", rank: 0, forMs: 2000 }),
  kill: { about: "the leader gets SIGKILL", run: once(({ leader, processOf }) => processOf(leader).kill()) },
  "two-leaders": {
    about: "five servers; the leader gets SIGKILL, and so does the next one as soon as it leads",
    servers: 5,
    run: once(async ({ leader, processOf, nextLeader, countAsFailing }) => {
      await processOf(leader).kill()
      const next = await nextLeader()
      countAsFailing(next)
      await processOf(next).kill()
    }),
  },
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
      dropClients((id) => id === leader)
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
