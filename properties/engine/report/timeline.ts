/** The diagram of a full-server simulation, whose steps are log lines, packets and requests. */
import type { Story } from "../../../src/cli/report/story.ts"
import { plainText } from "../../../src/cli/report/words.ts"

/** An event of a server, of a client, or else of the simulation. The server of a fault is its victim. */
export type TimedEvent = {
  readonly atMs: number
  readonly server?: number | undefined
  readonly client?: string | undefined
  /** The sender of a received packet. */
  readonly from?: number | undefined
  /** The role that the server takes. */
  readonly role?: string | undefined
  readonly isFault?: boolean
  readonly text: string
  readonly weight: number
  readonly notes?: readonly string[] | undefined
}

/** All clients share one lane. */
const laneNameOf = ({ server, client }: TimedEvent): string | undefined => (client === undefined ? server?.toString() : "C")

export const timelineStory = (events: readonly TimedEvent[]): Story => {
  const lanes = [...new Set(events.flatMap((event) => laneNameOf(event) ?? []))].toSorted()
  const lanesOf = (name = ""): readonly number[] => (lanes.includes(name) ? [lanes.indexOf(name)] : [])
  const rows = events.map((event) => {
    const { atMs, client, from, role, isFault = false, weight, notes } = event
    const [text, own] = [plainText(event.text), lanesOf(laneNameOf(event))]
    return {
      label: `${(atMs / 1000).toFixed(3)} s`,
      action: "",
      lanes: own,
      from: lanesOf(from?.toString())[0],
      isFault,
      text: client === undefined ? text : `${client}: ${text}`,
      roles: role === undefined ? [] : own.map((lane) => [lane, role] as const),
      notes: notes?.map(plainText),
      weight,
    }
  })
  return {
    lanes,
    unit: "time",
    isTimed: true,
    start: [],
    rows,
    terms: [
      [/ C$/m, "C: the clients"],
      [/⇒/, "request ⇒ reply, at the time of the reply"],
    ],
  }
}
