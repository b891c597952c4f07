/**
 * Changes of the leader while something outside of the ensemble fails: the name service with the condition `names`, and the KDC or a firewall with
 * the condition `successors`.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { pick } from "../../../engine/ensembles.ts"
import { noFaults } from "../../../rounds/ensemble.ts"
import { type EndFault, type FaultsOptions, noEnd, stop } from "../../../rounds/faults.ts"
import type { Violation } from "../checks/properties.ts"
import type { SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import type { SimulatedNames } from "../system/names.ts"
import { seconds } from "../troubles.ts"
import { askToHandOver, failOverRows, type Row, type Rows, serveAll } from "./failover.ts"
import type { SimulatedFault } from "./faults.ts"
import { until } from "./growth.ts"
import { violation } from "../../../engine/violation.ts"

/** The time that a silent name service may add to a failover, in ms: a server waits for the names of the former leader and of the next one. */
const lookupsMs = 200

/** The failures of a leader, each while the name service refuses or is silent. */
export const rowsWithoutNames = ({ state }: SimulatedNames): Rows =>
  Object.fromEntries(
    (["kill", "restart", "handover", "vanish"] as const).map((name): [string, Row] => {
      const row: Row = failOverRows[name]
      const start: Row["start"] = async (victim, leader, options) => {
        state.service = pick(options.random, ["refuses", "silent"] as const)
        options.ensemble.note(`the name service ${state.service === "silent" ? "is silent" : "refuses"}`)
        const end = await row.start(victim, leader, options)
        return async () => {
          state.service = "answers"
          await end()
          await sleep(learnedMs)
        }
      }
      return [`${name} without names`, { ...row, pauseMs: row.pauseMs + lookupsMs, start }]
    }),
  )

/** The time in which servers use an address that the name service has, in ms. An attempt with the old one can take `cnxTimeout`. */
const foundMs = 12_000

/** The time after which all servers have asked a working name service for an address that they have not needed yet, in ms. */
const learnedMs = 20_000

/** Creates the fault in which a server returns with another address, and the check `NewAddressIsFound`. */
export const addressChanges = ({ world }: Simulation, { state, move }: SimulatedNames) => {
  const wrong: Violation[] = []
  const start: SimulatedFault["start"] = async ({ random, ensemble, leader }) => {
    const { members, troubles } = ensemble
    await until(() => serveAll(members))
    const leading = await leader()
    // The follower with the highest id wins the next election.
    const moved = random.chance(0.5) ? pick(random, members) : members.findLast(({ id }) => id !== leading)!
    troubles.set([], "names", true)
    await moved.process.kill()
    const publish = move(moved.id)
    state.formerHost = pick(random, ["silent", "silent", "refuses"] as const)
    state.delayMs = pick(random, [1, 1, 500])
    ensemble.note(`server ${moved.id} has a new address; the old one ${state.formerHost}, and a lookup takes ${state.delayMs} ms`, {
      servers: [moved.id],
    })
    moved.process.start()
    await sleep(random.between(0, 4000))
    const killed = members.find(({ id }) => id === leading && id !== moved.id && random.chance(0.6))
    await killed?.process.kill()
    await sleep(random.between(0, 3000))
    publish()
    ensemble.note("the name service has the new address")
    const publishedAt = world.now()
    await until(() => serveAll(members.filter((one) => one !== killed)))
    if (world.now() - publishedAt > foundMs && wrong.length === 0) {
      wrong.push(
        violation(
          "NewAddressIsFound",
          `the name of server ${moved.id} is right from ${seconds(publishedAt)} on, but not all servers serve`,
          { servers: [moved.id] },
        ),
      )
      ensemble.note(wrong[0]!)
    }
    state.delayMs = 1
    killed?.process.start()
    await sleep(learnedMs)
    troubles.set([], "names", false)
    return noEnd
  }
  /** A rolling update on Kubernetes: a follower has returned with an address that the others do not get yet, and now the leader stops. */
  const rollingUpdate: Row = {
    ...failOverRows.restart,
    prepare: async (leader, { random, ensemble }) => {
      const others = ensemble.members.filter((one) => one !== leader)
      // Kubernetes replaces the highest id first, which is also the leader's first choice.
      const moved = random.chance(0.3) ? pick(random, others) : others.at(-1)!
      ensemble.troubles.set([], "names", true)
      await stop(moved)
      const publish = move(moved.id)
      state.unpublished = pick(random, ["stale", "missing"] as const)
      ensemble.note(`server ${moved.id} has a new address, and its name is ${state.unpublished}`, { servers: [moved.id] })
      moved.process.start()
      await sleep(foundMs)
      if (!(await serveAll([moved])) && wrong.length === 0) {
        const what = `server ${moved.id} reaches all others from its new address, but does not serve`
        wrong.push(violation("NewAddressIsFound", what, { servers: [moved.id] }))
        ensemble.note(wrong[0]!)
      }
      return async () => {
        publish()
        await sleep(learnedMs)
        ensemble.troubles.set([], "names", false)
      }
    },
  }
  const fault = { name: "new address", start }
  return { faults: [fault, fault], rows: { "restart beside a new address": rollingUpdate }, wrong: wrong as readonly Violation[] }
}

type Obstruct = (successor: SimulatedMember, options: FaultsOptions<SimulatedEnsemble>) => EndFault

/** A handover that must change nothing, because of an obstacle that the open connections do not show. */
const refused = (obstruct: Obstruct): Row => ({
  victim: "leader",
  pauseMs: 200,
  elections: 0,
  own: "stays",
  line: "successorUnreachable",
  start: (leader, _, options) => {
    // Servers 1 to 3 are always participants.
    const successor = pick(
      options.random,
      options.ensemble.members.slice(0, 3).filter((one) => one !== leader),
    )
    const end = obstruct(successor, options)
    askToHandOver(leader, options, successor.id)
    return end
  },
})

/** Handovers with and without obstacles. `silenceKdc` lets all tickets expire, and returns the function that lets the KDC answer again. */
export const rowsOfSuccessors = (silenceKdc: () => EndFault): Rows => ({
  handover: failOverRows["handover"],
  "handover without a KDC": refused(silenceKdc),
  "handover behind a firewall": refused((successor, { random, ensemble }) => {
    const { id } = pick(
      random,
      ensemble.members.filter((one) => one !== successor),
    )
    ensemble.note(`server ${id} cannot open connections to server ${successor.id}`, { servers: [id, successor.id] })
    ensemble.setLink(id, successor.id, { ...noFaults, refuses: true })
    return () => ensemble.setLink(id, successor.id, noFaults)
  }),
})
