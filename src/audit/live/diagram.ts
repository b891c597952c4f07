/** Draws requests of several clients as text. Clients are columns, and time runs down. */

/** A request with its reply, or an event. */
export type Shown = {
  readonly client: string
  /** The time of the request, or of the event. */
  readonly from: number
  /** The time of the reply. Undefined for an event, infinite for a request without a reply. */
  readonly to: number | undefined
  readonly request: string
  readonly reply: string
}

/** A text in a column, at a time. */
type Point = { readonly at: number; readonly client: string; readonly mark: string; readonly text: string; readonly isBusyAfter: boolean }

const textMax = 60
const gap = 3

/** Divides a text into lines of at most `textMax` characters, if its words allow it. */
const wrapped = (text: string): readonly string[] => {
  const lines: string[] = []
  let line = ""
  for (const word of text.split(" ")) {
    if (line !== "" && line.length + word.length >= textMax) {
      lines.push(line)
      line = ""
    }
    line += line === "" ? word : ` ${word}`
  }
  return [...lines, line]
}

const pointsOf = ({ client, from, to, request, reply }: Shown): readonly Point[] => {
  if (to === undefined) return [{ at: from, client, mark: "●", text: request, isBusyAfter: false }]
  return [
    { at: from, client, mark: "┌", text: request, isBusyAfter: true },
    { at: to, client, mark: "└", text: reply, isBusyAfter: false },
  ]
}

const timeText = (ms: number): string => (ms === Number.POSITIVE_INFINITY ? "" : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`)

/** Returns the lines of the diagram. Times begin with the first request; they are left out if all are equal. */
export const diagram = (shown: readonly Shown[], unit: (time: number) => string = timeText): readonly string[] => {
  const points = shown.flatMap(pointsOf).toSorted((one, other) => one.at - other.at || 0)
  const begin = points[0]?.at ?? 0
  const times = points.map(({ at }) => (points.some((other) => other.at !== begin) ? unit(at - begin) : ""))
  const hasTimes = times.some((time) => time !== "")
  const left = Math.max(...times.map((time) => time.length), 0) + (hasTimes ? gap : 0)
  const clients = [...new Set(points.map(({ client }) => client))]
  const widths = clients.map((name) => {
    const texts = points.filter(({ client }) => client === name).flatMap(({ text }) => wrapped(text))
    return Math.max(name.length, ...texts.map((text) => text.length + 2)) + gap
  })
  const busy = new Set<string>()
  const row = (time: string, cells: readonly string[]): string =>
    (
      time.padStart(left - (hasTimes ? gap : 0)).padEnd(left) + cells.map((cell, index) => cell.padEnd(widths[index] ?? 0)).join("")
    ).trimEnd()
  const idle = (client: string): string => (busy.has(client) ? "│" : "·")
  const lines = [row("", clients)]
  for (const [index, { client, mark, text, isBusyAfter }] of points.entries()) {
    for (const [at, part] of wrapped(text).entries()) {
      const own = at === 0 ? mark : isBusyAfter ? "│" : " "
      lines.push(
        row(
          at === 0 ? (times[index] ?? "") : "",
          clients.map((name) => (name === client ? `${own} ${part}` : idle(name))),
        ),
      )
    }
    if (isBusyAfter) busy.add(client)
    else busy.delete(client)
  }
  return lines
}
