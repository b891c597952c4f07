/** Gives servers the commands of timing extensions at random moments. */
import * as fc from "fast-check"
import { expect } from "vitest"
import { anySafety } from "../../../../properties/engine/conformance.ts"
import { runScenario } from "../../../../properties/engine/walk/walk.ts"
import { machineWalk, untimedScenarios } from "../../../../properties/campaigns/machine/walk.ts"
import { partOf } from "../../../../properties/worlds/machine/world.ts"
import type { Commands } from "../../../../src/protocol/extensions/border.ts"
import type { Draft } from "../../../../src/protocol/server/draft.ts"
import { take } from "../../../../src/protocol/server/order.ts"
import { rules } from "../../../../src/protocol/server/rules.ts"
import { createZab, machineOf } from "../../../../src/protocol/server/server.ts"
import type { Input } from "../../../../src/protocol/server/state.ts"

/** `other` is never the server itself. */
export type Give = (step: Draft, any: number, other: number) => void

export const commands: Record<Exclude<keyof Commands, "record">, Give> = {
  endRole: (step) => step.endRole("Test", "a test"),
  newRound: (step) => step.newRound(),
  nominate: (step, any, other) => step.nominate(any, any !== other),
  appoint: (step, any, other) => {
    if (other % 2 === 0) step.nominate(any, true)
    step.appoint(any)
  },
  nameSuccessor: (step, any) => step.nameSuccessor(any),
  pauseWrites: (step) => step.pauseWrites(),
  resignSoon: (step) => step.resignSoon("a test"),
  withdraw: (step) => step.withdraw(),
  stay: (step) => step.stay(),
  greet: (step, _, other) => step.greet(other),
  setElectionTimer: (step) => step.setElectionTimer(1),
  resetVoteInterval: (step) => step.resetVoteInterval(),
  tell: (step, any, other) => step.tell(other, "HandOver", any),
  note: (step, any, other) => step.note(other, { isAnswered: any === other, isCallDue: true }),
}

/** Plays runs with these commands. Returns the number of runs that have committed in a later epoch than their first. */
export const check = async (kind: keyof typeof untimedScenarios, given: Record<string, Give>, numRuns: number): Promise<number> => {
  const call = fc.record({ name: fc.constantFrom(...Object.keys(given)), pause: fc.nat(60), any: fc.nat(11), other: fc.nat(11) })
  let committing = 0
  const property = fc.asyncProperty(untimedScenarios[kind], fc.array(call, { maxLength: 40, size: "max" }), async (scenario, calls) => {
    const due = calls.flatMap((one) => [...Array.from({ length: one.pause }, () => undefined), one])
    const machine = machineOf(rules, createZab(rules.zab), (step, input: Input) => {
      take(step, input)
      const next = due.shift()
      if (next === undefined) return
      const { ensemble, self } = step.state.zab.settings
      const ids = ensemble.members.map(({ id }) => id)
      const others = ids.filter((id) => id !== self)
      if (others.length > 0) given[next.name]!(step, ids[next.any % ids.length]!, others[next.other % others.length]!)
    })
    const beginning: typeof machineWalk.beginning = (constants, options) => {
      const world = machineWalk.beginning(constants, options)
      return { ...world, stage: { ...world.stage, machine } }
    }
    let epochs = 0
    let last
    const options = { only: anySafety, mutant: undefined, validate: 0 }
    const { violated } = await runScenario({ ...machineWalk, beginning }, options, scenario, ({ after, action }) => {
      last = action
      epochs = new Set(partOf(after, after.stage.layout.ghosts).committed.map(({ zxid }) => zxid.epoch)).size
    })
    expect(violated, `after ${last}`).toBeUndefined()
    if (epochs > 1) committing += 1
  })
  await fc.assert(property, { seed: 1, numRuns, endOnFailure: true })
  return committing
}
