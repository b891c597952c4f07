/**
 * One leader, prefix agreement and recovery, as ordinary fast-check properties. Three servers run the production code of Zab on simulated disks
 * and links, and the formulas of spec/zab/SyncProperties.tla judge each step. `npm run campaign` does the same on a larger scale.
 */
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { zabWalk } from "../properties/campaigns/zab/walk.ts"
import { loadInvariants } from "../properties/worlds/zab/checks/invariants.ts"
import { placesOf } from "../properties/worlds/zab/report/words.ts"
import { candidates, take } from "../properties/worlds/zab/world/enabled.ts"
import type { Event } from "../properties/worlds/zab/world/step.ts"
import { noFaults, type World } from "../properties/worlds/zab/world/world.ts"
import { majority } from "../src/base/ensemble.ts"

/** Lets packets and disk tasks proceed for some steps, while one server may be slow. `order` selects among the possible steps. */
type Run = { readonly _tag: "Run"; readonly steps: number; readonly order: number; readonly slow: number | null }
type Command = Event | Run

const server = fc.nat(2)
const run = fc.record({ _tag: fc.constant("Run"), steps: fc.nat(40), order: fc.nat(5), slow: fc.option(server) })
const command: fc.Arbitrary<Command> = fc.oneof(
  { weight: 3, arbitrary: run },
  { weight: 2, arbitrary: fc.record({ _tag: fc.constant("Propose"), server }) },
  fc.record({ _tag: fc.constantFrom("Lead", "Crash", "LeaveOffice", "LeaveLeader"), server }),
  fc.record({ _tag: fc.constant("PowerLoss"), server, survive: fc.nat(1) }),
  fc.record({ _tag: fc.constant("Follow"), server, leader: server }),
)

const routineStep = (world: World, { order, slow }: Run): Event | undefined => {
  const isLed = world.servers.some(({ peer }) => peer?.role === "LEADING")
  const possible = candidates(world, noFaults).filter(
    (event) => placesOf(event)[0] !== slow && event._tag !== "LeaveOffice" && !(event._tag === "Lead" && isLed),
  )
  return possible[order % possible.length]
}

/** The states after each step. A command that is impossible in its state is skipped, so that fast-check can omit any other. */
function* statesOf(first: World, commands: readonly Command[]): Generator<World> {
  let world = first
  for (const next of commands)
    for (let left = next._tag === "Run" ? next.steps : 1; left > 0; left--) {
      const event = next._tag === "Run" ? routineStep(world, next) : next
      const after = event && take(world, event)
      if (after === undefined) break
      yield (world = after)
    }
}

const judgeFrom = await loadInvariants()
const ensemble = { members: majority([1, 2, 3]).members, windowSize: 2, splitFlush: true, commitThread: false, history: 1 }

/** The invariants with these names hold after each step. A mutant is the code with one injected bug. */
const always = (invariants: readonly string[], mutant?: string) => {
  const first = zabWalk.beginning(ensemble, { mutant })
  return fc.property(fc.array(command, { maxLength: 60, size: "max" }), (commands) => {
    const judge = judgeFrom(first, invariants)
    for (const world of statesOf(first, commands)) expect(judge.state(world)).toEqual([])
  })
}

const oneLeader = ["OneLeaderPerEpoch"]
const prefixAgreement = ["PrefixAgreement"]
/** After any crash, a server starts with the history on its disk, and every quorum still has the committed transactions. */
const recovery = ["Restartable", "RecoveryIsPrefixInMemory", "CommittedIsDurable"]

test("no epoch has two leaders", () => fc.assert(always(oneLeader)))

test("the committed transactions of all servers are prefixes of one history", () => fc.assert(always(prefixAgreement)))

test("servers recover the committed transactions", () => fc.assert(always(recovery)))

test.each([
  ["EpochFromLog", oneLeader],
  ["HeaderAdvances", prefixAgreement],
  ["AckBeforeFlush", recovery],
])("fast-check finds the bug %s, and shrinks it to a few commands", (mutant, invariants) => {
  const { counterexample } = fc.check(always(invariants, mutant), { seed: 1, numRuns: 2000 })
  expect(counterexample?.[0].length).toBeLessThan(15)
})
