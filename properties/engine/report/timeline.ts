/** The diagram of a full-server simulation, whose steps are log lines, packets and requests. */
import type { Story } from "../../../src/cli/report/story.ts"
import { plainText } from "../../../src/cli/report/words.ts"

/** `place` is `server N` or a client, and empty for an event of the simulation. */
export type TimedEvent = {
  readonly atMs: number
  readonly place: string
  readonly text: string
  readonly weight: number
  readonly notes?: readonly string[] | undefined
}

export const isFault = ({ place, text }: Pick<TimedEvent, "place" | "text">): boolean => place === "" && text.startsWith("fault ")

/** All clients share one lane. */
export const timelineStory = (events: readonly TimedEvent[]): Story => {
  const nameOf = (place: string): string => /^server (\d+)$/.exec(place)?.[1] ?? (place === "" ? "" : "C")
  const lanes = [...new Set(events.map(({ place }) => nameOf(place)))].filter((name) => name !== "").toSorted()
  const lanesOf = (name = ""): readonly number[] => (lanes.includes(name) ? [lanes.indexOf(name)] : [])
  const rows = events.map((event) => {
    const { atMs, place, weight, notes } = event
    const text = plainText(event.text.replace(/^INFO /, ""))
    const own = lanesOf(isFault(event) ? /server (\d+)/.exec(text)?.[1] : nameOf(place))
    const [, role] = /^([A-Z]+ING) leader=/.exec(text) ?? []
    return {
      label: `${(atMs / 1000).toFixed(3)} s`,
      action: "",
      lanes: own,
      from: lanesOf(/^gets .* from server (\d+)/.exec(text)?.[1])[0],
      isFault: isFault(event),
      text: nameOf(place) === "C" ? `${place}: ${text}` : text,
      roles: role === undefined ? [] : own.map((lane) => [lane, role] as const),
      notes: notes?.map(plainText),
      weight,
    }
  })
  return {
    lanes,
    unit: "time",
    start: [],
    rows,
    terms: [
      [/ C$/m, "C: the clients"],
      [/⇒/, "request ⇒ reply, at the time of the reply"],
    ],
  }
}
