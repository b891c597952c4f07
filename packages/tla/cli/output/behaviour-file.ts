/** Writes random behaviours as modules (`-simulate file=PREFIX`), with one definition for each state, as TLC does. */
import { basename } from "node:path"
import type { TraceStep } from "../../src/explore/result.ts"
import { writeWhole } from "./files.ts"
import { headingOf, stateText } from "./trace-text.ts"

const plain = { strong: (text: string) => text, width: Number.POSITIVE_INFINITY }

/** Writes the behaviour with this number to `PREFIX_0_NUMBER`. */
export const writeBehaviour = (prefix: string, index: number, trace: readonly TraceStep[]): void => {
  const file = `${prefix}_0_${index}`
  const states = trace.map((step, number) => {
    const state = [...step.state].map(([name, { text }]) => [name, text] as const)
    return `\\* ${headingOf(step)}\nSTATE_${number + 1} ==\n${stateText(state, plain)}\n\n`
  })
  writeWhole(
    file,
    `---------------- MODULE ${basename(file)} -----------------\n${states.join("\n")}\n=================================================\n`,
  )
}
