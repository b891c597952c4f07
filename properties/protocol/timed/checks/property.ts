/**
 * The form of the properties of runs with a clock. spec/properties.md has their promises. They judge by the faults and the outputs, so that they do
 * not repeat the decisions that they check.
 */
import type { Output, Step } from "../../../../src/protocol/machine/state.ts"
import type { Course } from "../course.ts"
import type { Moment, Position, World } from "../world.ts"

/** A state in which no step is due. `untilMs` is the time until which it lasts, and `calmMs` the time from the last disturbance until then. */
export type Quiet = { readonly world: World; readonly untilMs: number; readonly calmMs: number; readonly leader: Position | undefined }

/** An output, with the step and the server that it comes from. */
export type Emitted<Tag extends Output["_tag"]> = {
  readonly output: Extract<Output, { _tag: Tag }>
  readonly step: Step
  readonly at: Position
}

export type Property = {
  readonly whenQuiet?: (quiet: Quiet, course: Course) => boolean
  readonly ofStep?: (step: Step, moment: Moment, course: Course) => boolean
  readonly ofOutput?: { readonly [Tag in Output["_tag"]]?: (emitted: Emitted<Tag>, moment: Moment, course: Course) => boolean }
}

export type Properties = Readonly<Record<string, Property>>
