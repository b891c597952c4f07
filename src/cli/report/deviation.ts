/** The first difference between a run with a mutant and the same run without it. Every report marks this difference in the words of this file. */
import type { Difference, Step } from "../../../packages/viewer/run.ts"
import { type Story, withNotes } from "./story.ts"

/** The behaviour without the mutant. */
export type Deviation =
  /** The step has other values. */
  | { readonly _tag: "Values"; readonly values: readonly Difference[] }
  /** Other events occur. `place` says which part of the step they replace. */
  | { readonly _tag: "Events"; readonly events: string; readonly place?: string }
  /** The step occurs at another time. */
  | { readonly _tag: "Time"; readonly time: string }
  /** The step does not occur, because of this false condition if it is known. */
  | { readonly _tag: "NoStep"; readonly condition?: string | undefined }
  /** Further steps are possible afterwards. */
  | { readonly _tag: "Further"; readonly steps: readonly string[] }
  /** The state is the same, but these properties hold in it, because the mutant changes a definition that they use. */
  | { readonly _tag: "Holds"; readonly properties: readonly string[] }

/** A deviation with the index of its step, which is -1 if the runs already begin differently. */
export type DeviatingStep = Deviation & { readonly step: number }

const valuesMax = 3

export const deviationNotes = (deviation: Deviation): readonly string[] => {
  switch (deviation._tag) {
    case "Values":
      return deviation.values.slice(0, valuesMax).map(({ what, here, correct }) => `${what} is ${here}; correct would be ${correct}`)
    case "Events":
      return [`correct would be${deviation.place === undefined ? "" : `, ${deviation.place}`}: ${deviation.events}`]
    case "Time":
      return [`correct would be the same at ${deviation.time}`]
    case "NoStep":
      return [`correct would be not to take this step${deviation.condition === undefined ? "" : `: ${deviation.condition}`}`]
    case "Further":
      return [`correct would be that ${deviation.steps.join(", ")} can follow`]
    case "Holds":
      return [`correct would be that this state satisfies ${deviation.properties.join(", ")}, whose meaning the mutant changes`]
  }
}

const prefixOf = ({ step }: DeviatingStep): string => (step < 0 ? "before this step, " : "")

/** Marks the step in a diagram. */
export const withDeviation = (story: Story, deviation: DeviatingStep | undefined): Story =>
  deviation === undefined
    ? story
    : withNotes(
        story,
        Math.max(0, deviation.step),
        deviationNotes(deviation).map((note) => prefixOf(deviation) + note),
      )

/** Marks the step on a page, which can show only different values. */
export const stepsWithDeviation = (steps: readonly Step[], deviation: DeviatingStep | undefined): readonly Step[] => {
  if (deviation?._tag !== "Values") return steps
  const differences = deviation.values.map((one) => ({ ...one, what: prefixOf(deviation) + one.what }))
  return steps.map((step, at) => (at === Math.max(0, deviation.step) ? { kind: "difference", ...step, differences } : step))
}
