/**
 * Chooses the thread that syncs the log. The way to a worker thread and back is a large part of a sync on a quick disk. But while the main
 * thread syncs, the server answers nobody. So the main thread only does it for a single small transaction, if the server has little else to do
 * and the disk has been quick. The file operations are the same in both cases.
 */

export type SyncThread = "main" | "worker"

export type SyncThreadChoice = {
  /**
   * Returns the thread for a flush of transactions with this many bytes that begins at `nowMs`. `requests` is the number of all requests that
   * clients have sent to this server; undefined if the server must not block at all.
   */
  readonly choose: (txns: number, bytes: number, requests: number | undefined, nowMs: number) => SyncThread
  /** Must be called with the duration of the flush after each call of `choose`. */
  readonly flushed: (tookMs: number) => void
}

/** A disk is quick if a small flush takes at most this time on average, in ms. */
const quickFlushMs = 1

/**
 * The excess is the time that flushes have taken beyond `quickFlushMs`; quicker ones reduce it. The main thread is used below this excess, in ms. So a disk
 * that once stalls for a second needs more than a thousand quick flushes before it can block the server again.
 */
const excessMaxMs = 20

/** The excess of an unknown disk, and the highest one, which lets a repaired disk become quick again, in ms. */
const firstExcessMs = 60
const excessLimitMs = 60_000

/** The duration of a larger flush says little about the disk. */
const smallFlushBytes = 4096

/** A server has little to do if it got at most this many requests since the last flush, and one more for each ms. */
const fewRequests = 2

/** Creates the choice for a disk whose speed is unknown. */
export const syncThreadChoice = (): SyncThreadChoice => {
  let excessMs = firstExcessMs
  let isSmall = false
  let lastRequests = 0
  let lastMs = 0
  return {
    choose: (txns, bytes, requests, nowMs) => {
      const isIdle = requests !== undefined && requests - lastRequests <= fewRequests + nowMs - lastMs
      lastRequests = requests ?? lastRequests
      lastMs = nowMs
      isSmall = txns === 1 && bytes <= smallFlushBytes
      return isSmall && isIdle && excessMs < excessMaxMs ? "main" : "worker"
    },
    flushed: (tookMs) => {
      if (isSmall) excessMs = Math.min(excessLimitMs, Math.max(0, excessMs + tookMs - quickFlushMs))
    },
  }
}
