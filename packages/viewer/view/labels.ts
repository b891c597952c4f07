/** Places the texts of messages on their arrows, so that they cover neither each other nor the descriptions of lanes. */
import { type Message } from "../run.ts"
import { type Layout, rowHeight, rowY, shortened } from "./layout.ts"

type Point = { readonly x: number; readonly y: number }

type Box = { readonly left: number; readonly right: number; readonly top: number; readonly bottom: number }

/** The ends of an arrow. A message that does not arrive ends on the way. */
export const endsOf = ({ from, to, sent, ended, isLost }: Message, layout: Layout, steps: number): readonly [start: Point, end: Point] => {
  const isPending = ended === null
  const share = isLost || isPending ? 0.6 : 1
  const start = { x: layout.lineOf(from), y: rowY(sent) }
  return [
    start,
    {
      x: start.x + (layout.lineOf(to) - start.x) * share,
      y: isPending ? rowY(steps - 0.6) : start.y + (rowY(ended) - start.y) * share,
    },
  ]
}

const labelMax = 44
const labelCharacterWidth = 6
const [above, below] = [13, 1]

/** The places on an arrow where its text can stand, in the order of preference. Near the receiver, there are the fewest other arrows. */
const shares = [0.7, 0.55, 0.4, 0.8, 0.3, 0.62, 0.48, 0.88, 0.2]

const textOf = ({ text, label = text }: Message): string => shortened(label, labelMax)

/** The boxes that are already used, by the rows that they touch. */
class Boxes {
  readonly #rows = new Map<number, Box[]>()

  static #rowsOf({ top, bottom }: Box): readonly number[] {
    const first = Math.floor(top / rowHeight)
    return Array.from({ length: Math.floor(bottom / rowHeight) - first + 1 }, (_, index) => first + index)
  }

  isFree(box: Box): boolean {
    return Boxes.#rowsOf(box).every((row) =>
      (this.#rows.get(row) ?? []).every(
        ({ left, right, top, bottom }) => box.right < left || right < box.left || box.bottom < top || bottom < box.top,
      ),
    )
  }

  add(box: Box): void {
    for (const row of Boxes.#rowsOf(box)) {
      const known = this.#rows.get(row)
      if (known === undefined) this.#rows.set(row, [box])
      else known.push(box)
    }
  }
}

/** The text of a message, and its middle. Without a free place, it is only shown for the selected step. */
export type Label = Point & { readonly text: string; readonly isFree: boolean }

/** The labels of all messages. `standings` are the descriptions beside the lanes, by row. */
export const labelsOf = (
  messages: readonly Message[],
  layout: Layout,
  steps: number,
  standings: readonly (readonly { readonly lane: number; readonly text: string }[])[],
): ReadonlyMap<Message, Label> => {
  const boxes = new Boxes()
  for (const [row, texts] of standings.entries()) {
    for (const { lane, text } of texts) {
      const left = layout.lineOf(lane)
      boxes.add({ left, right: left + 12 + text.length * labelCharacterWidth, top: rowY(row - 1) - 7, bottom: rowY(row - 1) + 6 })
    }
  }
  const placed = messages.map((message): readonly [Message, Label] => {
    const [start, end] = endsOf(message, layout, steps)
    const text = textOf(message)
    const half = (text.length * labelCharacterWidth) / 2
    const at = (share: number): Point => ({ x: start.x + (end.x - start.x) * share, y: start.y + (end.y - start.y) * share - 3 })
    const boxAt = ({ x, y }: Point): Box => ({ left: x - half, right: x + half, top: y - above, bottom: y + below })
    const place = shares.map(at).find((point) => boxes.isFree(boxAt(point)))
    if (place !== undefined) boxes.add(boxAt(place))
    return [message, { ...(place ?? at(0.7)), text, isFree: place !== undefined }]
  })
  return new Map(placed)
}
