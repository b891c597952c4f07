/**
 * The file operations for which a server waits. A disk that hangs reports no error, so only their age shows it. Ages are counted in whole
 * intervals, so that a pause of the process does not look like a hanging disk.
 */

/** The interval at which `tick` must be called, in ms. */
export const waitIntervalMs = 1000

/** An operation stalls after this time, in ms. The log and `srvr` then name it, and nothing waits for the disk that can do without it. */
const stallsAfterMs = 3000

/** The disk counts as hanging after this time, in ms. Health checks then fail. */
export const hangsAfterMs = 10_000

/** A slow disk writes this many bytes per millisecond. */
export const diskBytesPerMs = 10_000

/** An operation such as `fdatasync`, and the time for which it is overdue, in ms. */
export type FileWait = { readonly operation: string; readonly path: string; readonly ms: number }

export type FileWaits = {
  /** Records an operation until it ends, and adds the path to its error. It is overdue once a slow disk would have written `bytes`. */
  readonly during: <A>(operation: string, path: string, result: Promise<A>, bytes?: number) => Promise<A>
  /** The time for which the oldest operation is overdue, in ms; 0 if there is none. */
  readonly longestMs: () => number
  /** The oldest operation, if it stalls. */
  readonly stall: () => FileWait | undefined
  /** Resolves with the result, or with undefined as soon as any operation stalls. The work itself continues. */
  readonly unlessStalled: <A>(result: Promise<A>) => Promise<A | undefined>
  /** Ages the operations. */
  readonly tick: () => void
}

/** Describes a stall for an operator. */
export const stallText = ({ operation, path, ms }: FileWait): string =>
  `${operation} of ${path} has not returned for ${Math.floor(ms / 1000)} s`

/** Creates a record without operations. */
export const fileWaits = (): FileWaits => {
  const waits = new Set<{ readonly operation: string; readonly path: string; ms: number }>()
  const impatient = new Set<() => void>()

  const oldest = (): FileWait | undefined => {
    let found: FileWait | undefined
    for (const wait of waits) if (found === undefined || wait.ms > found.ms) found = wait
    return found
  }
  const longestMs = (): number => Math.max(0, oldest()?.ms ?? 0)
  const stall = (): FileWait | undefined => (longestMs() >= stallsAfterMs ? oldest() : undefined)

  return {
    during: async (operation, path, result, bytes = 0) => {
      // The first tick can follow at once, so it does not count.
      const wait = { operation, path, ms: -waitIntervalMs * (1 + Math.floor(bytes / diskBytesPerMs / waitIntervalMs)) }
      waits.add(wait)
      try {
        return await result
      } catch (error) {
        // The errors of calls with a descriptor name no file.
        if (error instanceof Error && "code" in error) (error as NodeJS.ErrnoException).path ??= path
        throw error
      } finally {
        waits.delete(wait)
      }
    },
    longestMs,
    stall,
    unlessStalled: (result) =>
      new Promise((resolve, reject) => {
        const giveUp = (): void => resolve(undefined)
        impatient.add(giveUp)
        void result.then(resolve, reject).finally(() => impatient.delete(giveUp))
      }),
    tick: () => {
      for (const wait of waits) wait.ms += waitIntervalMs
      if (stall() === undefined) return
      for (const giveUp of impatient) giveUp()
      impatient.clear()
    },
  }
}
