/** The places of lanes and steps on the page, in pixels. */
import { type Run, standing } from "../run.ts"

export const rowHeight = 30
const characterWidth = 6.4
const [narrowest, widest] = [86, 260]
/** The longest description that is shown beside a lane. */
export const standingMax = 34

/** The middle of the row of a step. The first row is the initial state, step -1. */
export const rowY = (step: number): number => (step + 1.5) * rowHeight

/** Cuts a long text. */
export const shortened = (text: string, length: number): string => (text.length > length ? `${text.slice(0, length - 1)}…` : text)

export type Layout = {
  /** The width of the column with the names of the steps. */
  readonly actionWidth: number
  /** The left edge of each lane, and the right edge of the last one. The column of the actions is not included. */
  readonly edges: readonly number[]
  readonly lineOf: (lane: number) => number
}

/** Gives each lane the width that its descriptions need, and distributes the rest of the available width equally. */
export const layoutOf = ({ lanes, initial, steps }: Run, available: number): Layout => {
  const lengths = lanes.map(({ name }) => name.length)
  for (const { changes } of [{ changes: initial }, ...steps]) {
    for (const [lane, variable, { length }] of changes) {
      if (variable === standing && lane >= 0) lengths[lane] = Math.max(lengths[lane] ?? 0, Math.min(length, standingMax))
    }
  }
  // In a narrow window, a long name is cut, so that more than one lane is visible.
  const actionWidth = available < 600 ? 130 : 210
  const needed = lengths.map((length) => Math.min(widest, Math.max(narrowest, 34 + length * characterWidth)))
  const rest = Math.max(0, available - actionWidth - needed.reduce((sum, width) => sum + width, 0)) / Math.max(1, lanes.length)
  const edges = [0]
  for (const width of needed) edges.push((edges.at(-1) ?? 0) + width + Math.min(rest, 90))
  return { actionWidth, edges, lineOf: (lane) => (edges[lane] ?? 0) + 16 }
}
