/** Early and late ACKs. */
import { pick } from "../../../engine/ensembles.ts"
import { noEnd } from "../../../rounds/faults.ts"
import { hostOf } from "../addresses.ts"
import type { Violation } from "../checks/properties.ts"
import type { ConditionDefinition } from "../condition.ts"
import type { SimulatedMember } from "../ensemble.ts"
import { apacheAcknowledgements } from "../faults/acknowledgements.ts"
import type { SimulatedFault } from "../faults/faults.ts"
import { violation } from "../../../engine/violation.ts"

const lateDataName = "late data of a follower"

/** A fault in which a follower reconnects to its leader before the last data of its former connection has arrived. */
const lateData = (tickTimeMs: number): SimulatedFault => ({
  name: lateDataName,
  start: async ({ random, leader, ensemble }) => {
    const leading = await leader()
    const follower: SimulatedMember | undefined = pick(
      random,
      ensemble.members.filter(({ id, process }) => id !== leading && process.isRunning()),
    )
    if (leading === undefined || follower === undefined) return undefined
    const lateMs = random.between(5, 3 * tickTimeMs)
    ensemble.note(`data from server ${follower.id} to server ${leading} is ${lateMs} ms late`, { servers: [follower.id, leading] })
    ensemble.resetLate(follower.id, leading, { lateMs, resetAfterMs: random.between(0, lateMs / 2), isStalled: random.chance(0.5) })
    return noEnd
  },
})

export const acknowledgements = {
  about: "some learners acknowledge in the order of Apache's, and some ACKs arrive after the learner has reconnected",
  campaigns: ["server", "service", "soak", "members"],
  share: 0.2,
  shape: ({ certainFault = lateDataName }) => ({ acknowledgesEarly: true, certainFault }),
  open: ({ simulation, shape, randomOf, isUnderRepair }) => {
    const random = randomOf(4, 2)
    const learners = Array.from({ length: shape.participants }, (_, index) => index + 1).filter(() => random.chance(0.7))
    const wrong: Violation[] = []
    return {
      usualFaults: [lateData(shape.tickTimeMs)],
      translate: apacheAcknowledgements({
        random: randomOf(5),
        now: simulation.world.now,
        // Apache's servers have no repair.
        isLikeApache: (host) => learners.some((id) => host === hostOf(id) && !isUnderRepair(id)),
        found: (what) => void wrong.push(violation("PacketsAreLegal", `a packet breaks the rule packet-legal: ${what}`)),
      }),
      wrong: () => wrong,
    }
  },
} satisfies ConditionDefinition
