/** Compares a decision of the code with its operator in the specification, on all combinations of small inputs. */
import { expect } from "vitest"
import type { PlainData } from "../../../packages/tla/src/index.ts"
import { loadRules, type Rules } from "../../../properties/worlds/machine/formulas.ts"
import { majority } from "../../../src/base/ensemble.ts"
import { zero } from "../../../src/base/zxid.ts"
import { server } from "../../../src/protocol/server/server.ts"
import type { Input, Recovered, State } from "../../../src/protocol/server/state.ts"
import { roleSettings } from "../../protocol/server/role-settings.ts"
import { settingsOf } from "../../protocol/zookeeper/election/conversation.ts"

/** All records with one of the given values in each field. */
export const combinations = <const Choices extends Readonly<Record<string, readonly unknown[]>>>(choices: Choices) =>
  Object.entries(choices).reduce<readonly object[]>(
    (all, [name, values]) => all.flatMap((some) => values.map((value) => ({ ...some, [name]: value }))),
    [{}],
  ) as readonly { readonly [Name in keyof Choices]: Choices[Name][number] }[]

/** All lists of this length. */
export const listsOf = <T>(values: readonly T[], length: number): readonly (readonly T[])[] =>
  length === 0 ? [[]] : listsOf(values, length - 1).flatMap((some) => values.map((value) => [...some, value]))

/** The arguments of an operator, and the code's `answer` for them. */
export type Case = Readonly<Record<string, PlainData>> & { readonly answer: PlainData }

/** Expects that `formula` has the value `answer` in each case, and that the answers differ. */
export const expectEqual = async (
  module: Pick<Rules<string>, "module" | "unused">,
  formula: string,
  cases: readonly Case[],
): Promise<void> => {
  const objection = await loadRules({ ...module, variables: Object.keys(cases[0]!), formulas: { Agrees: `answer = (${formula})` } })
  for (const one of cases) {
    const found = objection("Agrees", 1, (name) => one[name]!)
    if (found !== undefined) expect.fail(`${found}\n${JSON.stringify(one)}`)
  }
  expect(new Set(cases.map(({ answer }) => JSON.stringify(answer))).size).toBeGreaterThan(1)
}

/** Server 1 of these voters after its start. */
export const started = (voters: readonly number[], files: Partial<Recovered>, asksStandalone = false): State => {
  const ensemble = majority(voters)
  const zab = { ensemble, configuration: "", self: 1, windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff }
  const settings = { election: settingsOf(1, ensemble), zab, role: { ...roleSettings, asksStandalone } }
  return server.start(settings, { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, base: zero, window: [], ...files }).state
}

export const after = (first: State, inputs: readonly Input[]): State =>
  inputs.reduce((state, input) => server.step(state, input).state, first)
