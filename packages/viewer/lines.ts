/** Prints a run as a list: one line for each event, with the new state of the changed servers. */

export type Line = {
  readonly action: string
  /** The simulated time, or an empty text. */
  readonly time?: string
  readonly event: string
  /** The servers whose state has changed, each with its new state. */
  readonly changed: readonly string[]
  readonly note?: string
}

/** The narrowest text beside a long beginning of a line. */
const textWidthMin = 40

/** Breaks the text after `front` between words. Further lines are indented. */
export const wrapped = (front: string, text: string, width: number, indent = front.length): readonly string[] => {
  const [first = "", ...words] = text.split(" ")
  const lines: string[] = []
  let line = front + first
  for (const word of words) {
    const fits = line.length + 1 + word.length <= Math.max(width, indent + textWidthMin)
    if (!fits) lines.push(line)
    line = fits ? `${line} ${word}` : " ".repeat(indent) + word
  }
  return [...lines, line]
}

/** The lines of a run, numbered from 1. Changes that exceed `width` continue in the next line. */
export const linesOf = (steps: readonly Line[], width = Number.POSITIVE_INFINITY): readonly string[] => {
  const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map((text) => text.length))
  const numberWidth = String(steps.length).length
  const actionWidth = widest(steps.map(({ action }) => action))
  const eventWidth = widest(steps.map(({ event }) => event))
  return steps.flatMap(({ action, time = "", event, changed, note = "" }, index) => {
    const front = `${String(index + 1).padStart(numberWidth)}  ${time}${action.padEnd(actionWidth)}${eventWidth === 0 ? "" : "  "}${event.padEnd(eventWidth)}`
    return changed.length === 0 ? `${front}${note}`.trimEnd() : wrapped(`${front}  ⇒ `, `${changed.join(", ")}${note}`.trimEnd(), width)
  })
}
