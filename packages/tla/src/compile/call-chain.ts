// Lets an analysis of definitions follow their calls, also through recursion.

/** The calls that an analysis is following. A result that was found inside of a cycle of calls can be incomplete. */
export class CallChain<T> {
  /** The definitions that are being analysed, with their positions in the chain. */
  readonly #open = new Map<T, number>()
  /** The first position on which the current result depends. */
  #dependsOn = Infinity

  /** True if `definition` is being analysed. The caller then uses a preliminary result for it. */
  isOpen(definition: T): boolean {
    const position = this.#open.get(definition)
    if (position === undefined) return false
    this.#dependsOn = Math.min(this.#dependsOn, position)
    return true
  }

  /** Analyses `definition`. The result is final, and can be stored, unless it depends on a caller that is still being analysed. */
  follow<R>(definition: T, analyse: () => R): { readonly result: R; readonly isFinal: boolean } {
    const outer = this.#dependsOn
    this.#dependsOn = Infinity
    const own = this.#open.size
    this.#open.set(definition, own)
    try {
      const result = analyse()
      const isFinal = this.#dependsOn >= own
      this.#dependsOn = isFinal ? outer : Math.min(this.#dependsOn, outer)
      return { result, isFinal }
    } finally {
      this.#open.delete(definition)
    }
  }
}
