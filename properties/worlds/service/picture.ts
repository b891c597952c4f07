/** Converts a run to the steps of a report. */
import type { Change } from "../../../packages/viewer/run.ts"
import { conditionLines } from "../../../src/cli/report/evidence.ts"
import type { Run } from "../../engine/explorer/command.ts"
import { zxidText } from "../../engine/report/zxid-text.ts"
import type { Replayed, Step } from "./exploration.ts"
import { type World, zxidAt } from "./world.ts"

const valuesOf = ({ members }: World): readonly Change[] =>
  members.flatMap(({ id, leader, log, delivered }): readonly Change[] => [
    [id - 1, "leader", leader === 0 ? "none" : String(leader)],
    [id - 1, "delivered", zxidText(zxidAt(log, delivered))],
  ])

const detailOf = ({ text, notes }: Step): string => [text ?? [], notes].flat().join("; ")

export const runOf = ({ scenario, steps, verdict }: Replayed): Run => ({
  lines: steps.map((step) => `${step.action}: ${detailOf(step)}`),
  about: [verdict?.message || [], `Scenario: ${scenario.about}`].flat().join(" "),
  trace: steps.map((step) => ({ action: step.action, event: detailOf(step) })),
  causeOf: async () => verdict?.cause?.(),
  objection: async () => conditionLines(verdict?.conditions?.() ?? []),
  picture: () => ({
    lanes: steps[0]!.world.members.map(({ id }) => ({ name: `server ${id}` })),
    initial: [],
    messages: [],
    steps: steps.map((step, at) => {
      const before = at === 0 ? [] : valuesOf(steps[at - 1]!.world)
      return {
        action: step.action,
        detail: detailOf(step),
        lanes: step.server === undefined ? [] : [step.server - 1],
        changes: valuesOf(step.world).filter(([, , value], index) => before[index]?.[2] !== value),
        ...(at === steps.length - 1 && { kind: "violation" }),
      }
    }),
  }),
})
