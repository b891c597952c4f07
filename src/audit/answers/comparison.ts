/** Finds the first difference between the answers of a server and those of the reference. */
import type { Answer, Fields, Notification } from "./answers.ts"

const statFields = "czxid mzxid pzxid ctime mtime version cversion aversion ephemeralOwner dataLength numChildren".split(" ")

/** The fields that can be ignored, because a wrong value in them has no effect on later answers. */
export const ignorableFields: readonly string[] = ["zxid", "event.zxid", ...statFields.map((name) => `stat.${name}`)]

/** A difference in the answer to the step with the index `at`. `field` is the first field that differs, or `events`. */
export type Difference = { readonly at: number; readonly field: string; readonly here: string; readonly expected: string }

const withoutPart = (name: string): string => name.replace(/^part \d+ /, "")

const fieldDifference = (here: Fields, expected: Fields, ignored: ReadonlySet<string>): Omit<Difference, "at"> | undefined => {
  const all = Object.keys({ ...expected, ...here }).filter((name) => here[name] !== expected[name] && !ignored.has(withoutPart(name)))
  // Other fields differ as a consequence of a different result.
  const results = all.filter((name) => withoutPart(name) === "result")
  const names = results[0] === "result" ? ["result"] : results.length > 0 ? results : all
  const textOf = (fields: Fields): string =>
    names.map((name) => (name === "result" ? fields[name] : `${name} = ${fields[name] ?? "nothing"}`)).join(", ")
  return names[0] === undefined ? undefined : { field: withoutPart(names[0]), here: textOf(here), expected: textOf(expected) }
}

/** Describes a watch event. */
export const eventText = ({ client, text }: Notification): string => `client ${client} receives ${text}`

/** Sorts the events of each change, because they have no defined order. The reference's events show where a change ends. */
const sorted = (events: readonly Notification[], expected: readonly Notification[]): readonly Notification[] => {
  const changeAt = (index: number): number => {
    const { client, zxid } = expected[index] ?? {}
    return zxid === undefined ? expected.length : expected.findIndex((one) => one.client === client && one.zxid === zxid)
  }
  return events
    .map((event, index) => ({ event, change: changeAt(index) }))
    .toSorted((one, other) => one.change - other.change || eventText(one.event).localeCompare(eventText(other.event), "en"))
    .map(({ event }) => event)
}

const eventDifference = (
  here: readonly Notification[],
  expected: readonly Notification[],
  ignored: ReadonlySet<string>,
): Omit<Difference, "at"> | undefined => {
  const differing = (field: string, describe: (event: Notification) => string): Omit<Difference, "at"> | undefined => {
    const [one = "", other = ""] = [here, expected].map((events) => sorted(events, expected).map(describe).join(", ") || "no watch event")
    return one === other || ignored.has(field) ? undefined : { field, here: one, expected: other }
  }
  return differing("events", eventText) ?? differing("event.zxid", (event) => `${eventText(event)} with zxid = ${event.zxid}`)
}

/** The first difference outside the ignored fields; undefined if there is none. */
export const firstDifference = (
  here: readonly Answer[],
  expected: readonly Answer[],
  ignored: ReadonlySet<string>,
): Difference | undefined => {
  for (const [at, right] of expected.entries()) {
    const { fields, events } = here[at] ?? { fields: {}, events: [] }
    const found = fieldDifference(fields, right.fields, ignored) ?? eventDifference(events, right.events, ignored)
    if (found !== undefined) return { at, ...found }
  }
  return undefined
}
