/** Records how each state was reached first, and reconstructs the path to a state. */
import { refBits } from "./expansion.ts"

/** The log of one level, by thread: for each found state, the state from which it was found, and the event. */
export type LevelLog = readonly { readonly parents: Int32Array; readonly codes: Int32Array }[]

/** The logs of all levels. */
export class History {
  readonly #levels: LevelLog[] = []

  add(level: LevelLog): void {
    this.#levels.push(level)
  }

  /** The events that lead to the state `ref` of a level. Level 0 has only the initial state. */
  pathTo(level: number, ref: number): readonly number[] {
    const path: number[] = []
    let at = ref
    for (let depth = level; depth > 0; depth--) {
      const log = this.#levels[depth - 1]?.[at >> refBits]
      const place = at & (2 ** refBits - 1)
      const code = log?.codes[place]
      const parent = log?.parents[place]
      if (code === undefined || parent === undefined) throw new RangeError(`level ${depth} has no state ${at}`)
      path.push(code)
      at = parent
    }
    return path.reverse()
  }
}
