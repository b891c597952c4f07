/** Checks encoded states, called rows, by the formulas of the specification. */
import type { RowChecks } from "../../../engine/explorer/state-space.ts"
import type { FormulaJudge } from "../../../engine/formula-judge.ts"

const none: readonly string[] = []

export const checksOf = <World, Server>(
  judge: FormulaJudge<World, Server>,
  unpack: (rows: Int32Array, offset: number) => World,
): Required<Omit<RowChecks, "violatedAtRest">> => {
  const violated: RowChecks["violated"] = (rows, offset) => (judge.has("state") ? judge.state(unpack(rows, offset)) : none)
  return {
    violated,
    violatedAfter: (_, rows, offset) => violated(rows, offset),
    violatedByStep: (_, rows, offset, before, at) => (judge.has("step") ? judge.step(unpack(before, at), unpack(rows, offset)) : none),
  }
}
