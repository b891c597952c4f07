import { expect, it } from "vitest"
import { bounds, settingOf } from "../../../../properties/worlds/machine/bounds.ts"
import { serverChecks } from "../../../../properties/worlds/machine/invariants.ts"
import { Packing } from "../../../../properties/worlds/machine/packing.ts"
import { comingToRest } from "../../../../properties/worlds/machine/running.ts"
import { first, protocol, type Rules, stageOf } from "../../../../properties/worlds/machine/world.ts"
import type { Server } from "../../../../src/protocol/server/state.ts"
import { standing } from "../../../../src/protocol/zookeeper/election/election.ts"

/** Each learner loses its leader at NEWLEADER. */
const around = ({ start, step }: Server): Server => ({
  start,
  step: (state, input) =>
    input._tag === "Received" && input.packet._tag === "NEWLEADER"
      ? step(state, { _tag: "ConnectionLost", other: input.from, why: "closed", isReplaced: false })
      : step(state, input),
})

/** Runs such servers up to the limit of rounds. Returns the violations if they have these rules from there on. */
const violatedWith = (rules: Rules) => {
  const packing = new Packing(stageOf(settingOf(bounds.start), rules))
  const beginning = first(stageOf(settingOf(bounds.start), { ...protocol, around }))
  const last = comingToRest(beginning, (one, other) => packing.pack(one).join() === packing.pack(other).join()).at(-1)!
  return serverChecks(packing).violatedAtRest!(packing.pack(last), 0)
}

it("ServesAtRest refuses a livelock that the limit of rounds has stopped", () => {
  expect(violatedWith({ ...protocol, around })).toEqual(["ServesAtRest"])
})

it("ServesAtRest refuses notifications without end", () => {
  const echoing = (server: Server): Server => ({
    start: server.start,
    step: (state, input) => {
      const result = around(server).step(state, input)
      if (input._tag !== "Notified") return result
      const output = { _tag: "Send", to: input.notification.from, notification: standing(result.state.election) } as const
      return { ...result, outputs: [...result.outputs, { _tag: "Election", output }] }
    },
  })
  expect(violatedWith({ ...protocol, around: echoing })).toEqual(["ServesAtRest"])
})

it("it accepts the same state if the servers go on to serve", () => {
  expect(violatedWith(protocol)).toEqual([])
})
