/** A leader that is cut off with some of its learners. */
import { setTimeout as sleep } from "node:timers/promises"
import { type LinkState, noFaults } from "../../../rounds/ensemble.ts"
import type { ConditionDefinition } from "../condition.ts"
import type { SimulatedFault } from "../faults/faults.ts"
import { defaultTickMs, someOf } from "../shape.ts"

/** The time for an election and some writes of the next leader, in ms. */
const zoneCutMinMs = 2000

/** A fault that cuts off the leader together with some learners. They still hear their leader, while a quorum of the others replaces it. */
const zoneCut = (participants: number): SimulatedFault => ({
  name: "cut off the leader's zone",
  start: async ({ random, leader, ensemble: { members, setLink } }) => {
    const leading = await leader()
    if (leading === undefined) return undefined
    const others = members.map(({ id }) => id).filter((id) => id !== leading)
    const quorum = someOf(
      random,
      others.filter((id) => id <= participants),
      Math.floor(participants / 2) + 1,
    )
    const setLinks = (state: LinkState): void => {
      for (const { id } of members.filter((one) => !quorum.includes(one.id)))
        for (const other of quorum) {
          setLink(id, other, state)
          setLink(other, id, state)
        }
    }
    setLinks({ ...noFaults, forward: false, backward: false })
    await sleep(zoneCutMinMs)
    return () => setLinks(noFaults)
  },
})

export const zones = {
  about: "the leader is cut off together with a follower or an observer, while some clients only call sync, or only open sessions",
  campaigns: ["service"],
  share: 0.03,
  // The others limit the faults, or have times for a short tick.
  tolerates: ["acknowledgements", "acl", "tls", "amounts", "losses", "counters"],
  shape: ({ participants, observers }) => ({
    hasZones: true,
    // With fewer than five voters, the other side needs all followers for its quorum.
    observers: participants < 5 ? 1 : observers,
    // The former leader's role and the leases must outlast the election.
    tickTimeMs: defaultTickMs,
    timeoutsMs: [7000, 7800],
    clients: 12,
    pauseMs: 20,
  }),
  open: ({ shape }) => ({ frequentFaults: () => [zoneCut(shape.participants)] }),
} satisfies ConditionDefinition
