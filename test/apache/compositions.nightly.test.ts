/** Ensembles of zoocheck and two releases of Apache ZooKeeper, in all compositions of three servers and some of five. */
import { describe, expect, it } from "vitest"
import { type Ensemble, ensembleOf, type Kind, ledByLast } from "./ensemble.ts"
import { handOver } from "./histories.ts"
import { endAll } from "./remains.ts"
import { type WriteHistory, writeHistoryOf } from "./writes.ts"

/**
 * The kinds of the servers 1, 2 and 3, and the servers that lead after server 3. mixed.slow.test.ts has the compositions of zoocheck and one release.
 *
 * After a handover, the former leader follows the next one. The next leader needs its acknowledgement of NEWLEADER. Under a leader of Apache ZooKeeper, this
 * follower must not be of version 3.8.0, because it can acknowledge a transaction first. The leader then waits in vain until initLimit
 * (ZOOKEEPER-4685).
 */
const three: readonly { readonly kinds: readonly [Kind, Kind, Kind]; readonly next: readonly number[] }[] = [
  { kinds: ["Apache", "zoocheck", "later Apache"], next: [2, 1] },
  { kinds: ["zoocheck", "zoocheck", "later Apache"], next: [2, 1] } as const,
  { kinds: ["zoocheck", "later Apache", "later Apache"], next: [2, 1] } as const,
  { kinds: ["Apache", "later Apache", "later Apache"], next: [2, 1] } as const,
  { kinds: ["Apache", "Apache", "later Apache"], next: [2] } as const,
]

/** The kinds of the servers 1 to 5. The last three lead one after the other. */
const five: readonly (readonly [Kind, Kind, Kind, Kind, Kind])[] = [
  ["Apache", "later Apache", "Apache", "later Apache", "zoocheck"],
  ["zoocheck", "zoocheck", "later Apache", "Apache", "zoocheck"],
  ["Apache", "zoocheck", "zoocheck", "Apache", "later Apache"],
]

const nameOf = (kinds: readonly Kind[]): string => kinds.join(", ")

describe("an ensemble of three servers", () => {
  for (const { kinds, next } of three)
    it(`loses no write when servers of each kind lead (${nameOf(kinds)})`, { timeout: 1_200_000 }, async (context) => {
      const ensemble = await ledByLast(context, { 1: kinds[0], 2: kinds[1], 3: kinds[2] })
      const history = writeHistoryOf(ensemble)
      await history.write(3, 10)
      for (const to of next) {
        await handOver(ensemble, history, to)
        // A follower forwards these writes to the leader.
        await history.write((to % 3) + 1, 5)
      }
      await history.check("all have led")
      await endAll(ensemble)
    })
})

/** Writes through the leader and through the running server with the lowest id. */
const writeBoth = async (ensemble: Ensemble, history: WriteHistory, leader: number): Promise<void> => {
  await history.write(leader, 10)
  await history.write(ensemble.running()[0] ?? leader, 5)
}

describe("an ensemble of five servers", () => {
  for (const kinds of five)
    it(`loses no write when two leaders are killed (${nameOf(kinds)})`, { timeout: 1_200_000 }, async (context) => {
      const numbered = Object.fromEntries(kinds.map((kind, index) => [index + 1, kind]))
      const ensemble = await ensembleOf(context, numbered, { first: [1, 2, 5] })
      const history = writeHistoryOf(ensemble)
      expect(await ensemble.untilServing("three serve")).toBe(5)
      ensemble.start(3, 4)
      await ensemble.untilServing("all serve")
      await writeBoth(ensemble, history, 5)
      for (const next of [4, 3]) {
        await ensemble.untilSame(`all can lead after ${next + 1}`)
        await ensemble.kill(next + 1)
        expect(await ensemble.untilServing(`${next + 1} is killed`)).toBe(next)
        await writeBoth(ensemble, history, next)
      }
      ensemble.start(4, 5)
      expect(await ensemble.untilServing("all are back")).toBe(3)
      await history.check("in the end")
      await endAll(ensemble)
    })
})
