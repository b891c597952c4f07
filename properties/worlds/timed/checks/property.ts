/**
 * The form of the properties of runs with a clock. spec/properties.md has their guarantees. They judge by a module of the specification,
 * or by the faults, disks and outputs of the run. A copy of a decision would share its errors.
 */
import type { Output, State, Step } from "../../../../src/protocol/server/state.ts"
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

/** True if all statements hold. The report quotes the first one that does not. */
export const allHold = (course: Course, statements: Readonly<Record<string, boolean>>): boolean => {
  for (const statement in statements)
    if (!statements[statement]) {
      course.remark = `this statement is false: ${statement}`
      return false
    }
  return true
}

/** The outputs of a step with this tag. */
export const outputsOf = <Tag extends Output["_tag"]>({ outputs }: Pick<Step, "outputs">, tag: Tag) =>
  outputs.filter((output): output is Extract<Output, { _tag: Tag }> => output._tag === tag)

/** The packets that a step sends on the quorum port. */
export const packetsOf = (step: Pick<Step, "outputs">) =>
  outputsOf(step, "Zab").flatMap(({ output }) => (output._tag === "Send" ? output : []))

/** A leader's record of a learner; undefined if it is not connected. */
export const learnerOf = ({ zab }: State, id: number) => zab.learners[zab.settings.ensemble.positions.get(id) ?? -1]
