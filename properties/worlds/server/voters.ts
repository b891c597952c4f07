/** Follows the voters that each server uses. ReconfigurationCore judges these configurations (checks/core-steps.ts), so other checks can rely on them. */
import type { Observed } from "./events.ts"

export type Voters = ReturnType<typeof followVoters>

/** `first` has the voters at the beginning. */
export const followVoters = (first: readonly number[]) => {
  const used = new Map<number, readonly number[]>()
  const leaders = new Map<number, number>()
  let committed = { version: -1n, voters: first }
  let changedAtMs = Number.NEGATIVE_INFINITY
  const usedBy = (id: number): readonly number[] => used.get(id) ?? first
  const use = ({ server, atMs }: Observed, voters: readonly number[]): void => {
    if (usedBy(server).join() !== voters.join()) changedAtMs = atMs
    used.set(server, voters)
  }
  return {
    happened: (event: Observed): void => {
      if (event._tag === "UsesVoters") use(event, event.voters)
      if (event._tag === "StartedStandalone") use(event, [event.server])
      if (event._tag === "Established" && !leaders.has(event.epoch)) leaders.set(event.epoch, event.server)
      if (event._tag === "MembersCommitted" && event.version > committed.version)
        committed = { version: event.version, voters: event.voters.toSorted((one, other) => one - other) }
    },
    usedBy,
    /** The voters that the leader of an epoch uses now. */
    ofEpoch: (epoch: number): readonly number[] => usedBy(leaders.get(epoch) ?? 0),
    /** The committed voters; undefined if one of them uses others, or a change was in progress since this time. */
    since: (atMs: number): readonly number[] | undefined => {
      const { voters } = committed
      return changedAtMs <= atMs && voters.every((id) => usedBy(id).join() === voters.join()) ? voters : undefined
    },
    changedAtMs: (): number => changedAtMs,
  }
}
