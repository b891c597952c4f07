/** An extension that concerns only time cannot get past those that guard data. */
import { expect, expectTypeOf, it } from "vitest"
import type { Step as HandOver } from "../../../src/protocol/extensions/handover/state.ts"
import type { Step as Heartbeats } from "../../../src/protocol/extensions/heartbeats/state.ts"
import type { Step as QuickElection } from "../../../src/protocol/extensions/quick-election/quick-election.ts"
import { possiblyNew } from "../../../src/protocol/extensions/repair/shortage.ts"
import { rules } from "../../../src/protocol/server/rules.ts"
import { createZab, machineOf, proposalOf } from "../../../src/protocol/server/server.ts"
import type { State } from "../../../src/protocol/server/state.ts"
import { leading, looking } from "./leading.ts"

type Step = HandOver & Heartbeats & QuickElection

const { step: take } = machineOf(rules, createZab(rules.zab), (step, act: (step: Step) => void) => act(step))

it("its step has neither the peer's steps nor the fields of others", () => {
  expectTypeOf<Step>().not.toHaveProperty("peer")
  expectTypeOf<Step>().not.toHaveProperty("outputs")
  expectTypeOf<Step["state"]>().not.toHaveProperty("repair")
  expectTypeOf<Heartbeats["state"]>().not.toExtend<Parameters<Heartbeats["set"]>[0]>()
})

it.each<[string, Partial<State>, boolean, string]>([
  ["an intact server", {}, true, "LEADING"],
  ["no server that it has not nominated", {}, false, "LOOKING"],
  ["no server that may have lost its files, and has no quorum", { repair: possiblyNew(undefined) }, true, "LOOKING"],
  ["no server that has not asked for standalone members", { founding: { ...looking.founding, isActive: true } }, true, "LOOKING"],
])("it appoints %s", (_, fields, nominates, role) => {
  const { state } = take({ ...looking, ...fields }, (step) => {
    if (nominates) step.nominate(1, true)
    step.appoint(1)
  })
  expect(state.zab.role).toBe(role)
})

it("it cannot continue the writes that it has paused", () => {
  const resigning = take(leading, (step) => step.resignSoon("a test")).state
  const states = [leading, resigning, take(resigning, (step) => step.stay()).state]
  expect(states.map((state) => proposalOf(state, () => "a write") !== undefined)).toEqual([true, false, false])
})
