/** Records the times in which the servers have heard nothing from a client, because a session may end only after such a time. */

/** Silences that ended longer ago than this time, in ms, are ignored: a client learns earlier that its session has ended. */
const recentMs = 15_000

/** Creates the record of a new session. */
export const silenceOf = () => {
  let lastMs: number | undefined
  let gaps: readonly { readonly endedAtMs: number; readonly ms: number }[] = []
  return {
    /** Records that a server has received a request. `sentAtMs` is the time when the client sent it. */
    contact: (sentAtMs: number): void => {
      if (lastMs !== undefined) {
        const gap = { endedAtMs: sentAtMs, ms: sentAtMs - lastMs }
        // A shorter gap before this one can no longer be the longest.
        gaps = [...gaps.filter(({ endedAtMs, ms }) => ms > gap.ms && endedAtMs > sentAtMs - recentMs), gap]
      }
      lastMs = Math.max(lastMs ?? 0, sentAtMs)
    },
    /**
     * The longest recent time without a contact; undefined if there was no contact at all. With leases, each answer shows that the session has
     * survived the earlier silences, so only the last one counts.
     */
    longestMs: (nowMs: number, hasLeases: boolean): number | undefined => {
      if (lastMs === undefined) return undefined
      if (hasLeases) return Math.round(nowMs - lastMs)
      return Math.round(Math.max(nowMs - lastMs, ...gaps.flatMap(({ endedAtMs, ms }) => (endedAtMs > nowMs - recentMs ? [ms] : []))))
    },
  }
}
