/** Converts a run of a simulated ensemble to the form in which a page shows it. */
import { Links, type LinksNow } from "../../../packages/viewer/links.ts"
import type { Change, Lane, Message, Run, Step as PageStep } from "../../../packages/viewer/run.ts"

type Step<World> = { readonly before: World; readonly action: string; readonly after: World }

/** The parts of a page that depend on the protocol. */
export type Picture<World, Taken extends Step<World>> = {
  readonly lanesOf: (world: World) => readonly Lane[]
  readonly countOf: (world: World) => number
  /** The values of all variables. Their lanes are indices of `lanesOf`. */
  readonly valuesOf: (world: World) => readonly Change[]
  readonly linksOf: (world: World) => LinksNow<object>
  /** A message in full, and in a few words. */
  readonly messageText: (message: object) => Pick<Message, "text" | "label">
  readonly signs?: Run["signs"]
  /** The lane from which a server sends, and at which it receives. */
  readonly laneOf: (position: number) => number
  readonly stepOf: (step: Taken) => {
    /** The lanes that take part. */
    readonly lanes: readonly number[]
    readonly detail?: string
    readonly time?: string
    readonly isFault: boolean
    /** The link from which this step takes a message to a server. */
    readonly delivers?: number
  }
}

/** Returns a function that converts a run. Its last step violates a property if `isViolated` is true. */
export const runOf =
  <World, Taken extends Step<World>>(picture: Picture<World, Taken>) =>
  (initial: World, steps: readonly Taken[], isViolated: boolean): Pick<Run, "lanes" | "initial" | "steps" | "messages" | "signs"> => {
    const links = new Links<object>(picture.linksOf(initial), { ...picture, processes: picture.countOf(initial) })
    let values = picture.valuesOf(initial)
    const shown = steps.map((step, index): PageStep => {
      // In a replay of another schedule, an event can be impossible.
      const { lanes, detail, time, isFault, delivers } = step.after === step.before ? { lanes: [], isFault: false } : picture.stepOf(step)
      links.changed(index, picture.linksOf(step.after), delivers)
      const known = new Map(values.map(([lane, name, value]) => [`${lane} ${name}`, value]))
      values = picture.valuesOf(step.after)
      return {
        action: step.action,
        lanes,
        changes: values.filter(([lane, name, value]) => known.get(`${lane} ${name}`) !== value),
        // The lane already names the server.
        ...(detail === undefined || /^\d+$/.test(detail) ? {} : { detail }),
        ...(time === undefined ? {} : { time }),
        ...(isViolated && index === steps.length - 1 ? { kind: "violation" } : isFault ? { kind: "fault" } : {}),
      }
    })
    return {
      lanes: picture.lanesOf(initial),
      initial: picture.valuesOf(initial),
      steps: shown,
      messages: links.finish(),
      ...(picture.signs === undefined ? {} : { signs: picture.signs }),
    }
  }
