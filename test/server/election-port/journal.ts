/** A list of events for which tests can wait, so that they need no sleep. */

export type Journal<A> = {
  readonly entries: readonly A[]
  readonly add: (entry: A) => void
  /** Resolves when the condition holds, immediately or after a later entry. */
  readonly until: (holds: (entries: readonly A[]) => boolean) => Promise<void>
  /** Rejects all current and later calls of `until` whose condition does not hold. */
  readonly fail: (reason: unknown) => void
}

/** Creates an empty journal. */
export const journal = <A>(): Journal<A> => {
  const entries: A[] = []
  let waiting: {
    readonly holds: (entries: readonly A[]) => boolean
    readonly resolve: () => void
    readonly reject: (reason: unknown) => void
  }[] = []
  let failed: { readonly reason: unknown } | undefined
  return {
    entries,
    add: (entry) => {
      entries.push(entry)
      const ready = waiting.filter(({ holds }) => holds(entries))
      waiting = waiting.filter((one) => !ready.includes(one))
      for (const { resolve } of ready) resolve()
    },
    until: (holds) =>
      holds(entries)
        ? Promise.resolve()
        : new Promise((resolve, reject) => {
            if (failed === undefined) waiting.push({ holds, resolve, reject })
            else reject(failed.reason)
          }),
    fail: (reason) => {
      failed ??= { reason }
      for (const { reject } of waiting.splice(0)) reject(reason)
    },
  }
}
