/** Compares a state graph of server state machines with that of the specification. */
import { expect } from "vitest"
import { compare } from "../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../properties/commands/explore/drift/text.ts"
import { type MachineModel, machineSides } from "../../../../properties/commands/explore/drift/machine.ts"
import { modelNamed } from "../../../../src/cli/spec/files.ts"

export type Row = [model: MachineModel, action: string]

export const expectEqualGraphs = async (model: MachineModel, action: string): Promise<void> => {
  let distinct = 0
  const { drift, actions } = compare(await machineSides(model, undefined, () => void distinct++))
  expect(driftText(drift)).toBe("")
  expect(actions).toContain(action)
  // The model must be the one that the manifest has checked.
  expect(distinct).toBe(modelNamed(model).expected.distinct)
}
