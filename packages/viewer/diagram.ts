/**
 * Prints a run as a space-time diagram. Time runs down, and every server has a column. An arrow shows that a message is received or lost.
 * If an event changes servers, the next line has their new states.
 */

/** True if an arrow between two columns has room for a label. */
export const fitsArrow = (from: number, to: number, label: string): boolean => label.length + 2 <= Math.abs(from - to) - 3

/** A line of text, with functions that write at a column. */
class Canvas {
  readonly #cells: string[]

  constructor(width: number) {
    this.#cells = Array.from({ length: width }, () => " ")
  }

  put(at: number, text: string): void {
    for (const [offset, mark] of Array.from(text).entries()) if (at + offset < this.#cells.length) this.#cells[at + offset] = mark
  }

  /** Fills the space between two columns. */
  fill(one: number, other: number, mark: string): void {
    for (let at = Math.min(one, other) + 1; at < Math.max(one, other); at++) this.#cells[at] = mark
  }

  /** Draws an arrow between two columns. The label is omitted if there is no room for it. */
  arrow(from: number, to: number, line: string, label: string, head = from < to ? "►" : "◄"): void {
    this.fill(from, to, line)
    if (label !== "" && fitsArrow(from, to, label)) this.put(from < to ? from + 2 : from - 3 - label.length, ` ${label} `)
    this.put(from, from < to ? "├" : "┤")
    this.put(from < to ? to - 1 : to + 1, head)
  }

  text(): string {
    return this.#cells.join("").trimEnd()
  }
}

type Step<World> = { readonly before: World; readonly action: string; readonly after: World }

/** The parts of a diagram that depend on the protocol. */
type Drawing<World, Taken extends Step<World>> = {
  readonly idsOf: (world: World) => readonly string[]
  /** A short description of a server's state. */
  readonly standingOf: (world: World, position: number) => string
  /** The mark of a server that takes no part in an event. */
  readonly lifelineOf: (world: World, position: number) => string
  /** Draws an event. `columns` are the columns of the servers. */
  readonly draw: (canvas: Canvas, columns: readonly number[], step: Taken) => void
  /** The widths of the names of the actions, and of the widest column. */
  readonly actionWidth: number
  readonly columnMax: number
  readonly width: number
}

const columnMin = 12

/** Returns a function that draws a run. The lines are wider than `width` if this is too narrow for all servers. */
export const diagramOf =
  <World, Taken extends Step<World>>({
    idsOf,
    standingOf,
    lifelineOf,
    draw,
    actionWidth,
    columnMax,
    width: usual,
  }: Drawing<World, Taken>) =>
  (initial: World, steps: readonly Taken[], width = usual): readonly string[] => {
    const ids = idsOf(initial)
    const numbers = String(steps.length).length + 2
    const left = numbers + actionWidth + 1
    const column = Math.max(columnMin, Math.min(columnMax, Math.floor((width - left) / ids.length)))
    const columns = ids.map((_, position) => left + position * column)
    const lineOf = (paint: (canvas: Canvas) => void): string => {
      const canvas = new Canvas(left + ids.length * column)
      paint(canvas)
      return canvas.text()
    }
    const lifelines = (canvas: Canvas, world: World): void => {
      for (const [position, at] of columns.entries()) canvas.put(at, lifelineOf(world, position))
    }
    const standings = (world: World, positions: readonly number[]): string =>
      lineOf((canvas) => {
        lifelines(canvas, world)
        for (const position of positions) canvas.put((columns[position] ?? 0) + 2, standingOf(world, position).slice(0, column - 3))
      })
    const title = lineOf((canvas) => {
      for (const [position, at] of columns.entries()) canvas.put(at, ids[position] ?? "")
    })
    const lines = [title, standings(initial, [...ids.keys()])]
    for (const [index, step] of steps.entries()) {
      lines.push(
        lineOf((canvas) => {
          lifelines(canvas, step.after)
          canvas.put(0, `${String(index + 1).padStart(numbers - 2)}  ${step.action}`)
          draw(canvas, columns, step)
        }),
      )
      const changed = [...ids.keys()].filter((position) => standingOf(step.before, position) !== standingOf(step.after, position))
      if (changed.length > 0) lines.push(standings(step.after, changed))
    }
    return lines
  }
