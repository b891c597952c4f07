/** The faults of the condition `minority`. They spare the leader and a quorum of its followers, so the first leader must stay for the whole run. */
import { setTimeout as sleep } from "node:timers/promises"
import { pick } from "../../../engine/ensembles.ts"
import { type LinkState, noFaults } from "../../../rounds/ensemble.ts"
import { type EndFault, type FaultsOptions, noEnd } from "../../../rounds/faults.ts"
import type { SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import { faultsAmong, isOfOneServer, type SimulatedFault } from "./faults.ts"

type Options = FaultsOptions<SimulatedEnsemble>

const blocked: LinkState = { forward: false, backward: false, refuses: false, delayMs: 0 }

/** Creates the faults from the usual ones. The servers with ids up to `participants` vote. */
export const minorityFaults = (usual: readonly SimulatedFault[], participants: number, tickTimeMs: number): readonly SimulatedFault[] => {
  /** The observers, and as many followers as the leader can lose. They are the same ones as long as the leader stays. */
  const victimsIn = async ({ ensemble: { members }, leader }: Options): Promise<readonly SimulatedMember[]> => {
    const leading = await leader()
    const followers = members.slice(0, participants).filter(({ id }) => id !== leading)
    return [...followers.slice(0, Math.floor((participants - 1) / 2)), ...members.slice(participants)]
  }
  /** A fault of the links between a victim and the leader, or all other servers. */
  const ofLinks = (
    name: string,
    start: (victim: number, others: readonly number[], options: Options) => Promise<EndFault> | EndFault,
  ): SimulatedFault => ({
    name,
    start: async (options) => {
      const { random, ensemble, leader } = options
      const [{ id: victim }, leading] = [pick(random, await victimsIn(options)), await leader()]
      const isAlone = random.chance(0.5)
      const others = ensemble.members.map(({ id }) => id).filter((id) => id !== victim && (isAlone || id === leading))
      return start(victim, others, options)
    },
  })
  return [
    ...faultsAmong(usual.filter(isOfOneServer), victimsIn),
    ...usual.filter(({ effect }) => effect === "harmless"),
    ofLinks("isolate a learner", async (victim, others, { random, ensemble: { setLink } }) => {
      const set = (toOthers: LinkState, fromOthers: LinkState): void => {
        for (const other of others) {
          setLink(victim, other, toOthers)
          setLink(other, victim, fromOthers)
        }
      }
      // A learner that hears nothing, but is heard, sends votes of ever later rounds to the others.
      if (random.chance(0.5)) set({ ...noFaults, backward: false }, { ...noFaults, forward: false })
      else set(blocked, blocked)
      await sleep(random.between(0, 15 * tickTimeMs))
      return () => set(noFaults, noFaults)
    }),
    ofLinks("break the connections of a learner again and again", async (victim, others, { random, ensemble }) => {
      for (let left = random.between(1, 8); left > 0; left -= 1) {
        for (const other of others) ensemble.cut(victim, other)
        await sleep(random.skewed(1, 2 * tickTimeMs))
      }
      return noEnd
    }),
    ofLinks("stall the connections of a learner", (victim, others, { ensemble }) => {
      for (const other of others) ensemble.stall(victim, other)
      return noEnd
    }),
    {
      // The time limits of the discovery and the synchronization are over after initLimit, and must have no effect then.
      name: "long time without faults",
      start: async ({ random }) => {
        await sleep(random.between(10, 25) * tickTimeMs)
        return noEnd
      },
    },
  ]
}
