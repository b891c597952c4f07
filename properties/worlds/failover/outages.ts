/** The reasons for which an ensemble may wait. `limit` has words of the row in docs/limits.md that tells users so. */
import { exemptions } from "../../engine/exemptions.ts"

export const outages = {
  NoQuorum: { text: "no server reaches a quorum", limit: "a candidate must reach a quorum" },
  TooFewIntact: { text: "each quorum needs a server that has lost its files", limit: exemptions.TooFewIntact.limit[1] },
  PartialPartition: {
    text: "a partial partition hides a newer history, or divides a new ensemble",
    limit: exemptions.PartialPartition.limit[1],
  },
  ChangeInProgress: { text: "a fault has interrupted a membership change", limit: exemptions.ChangeInProgress.limit[1] },
  BesideApache: { text: "a partial partition divides servers without heartbeats", limit: exemptions.BesideApache.limit[1] },
  HungInElection: { text: "an election needs a disk that hangs, until initLimit", limit: "disk hangs during an election" },
} as const satisfies Readonly<Record<string, { readonly text: string; readonly limit: string }>>

export type Outage = keyof typeof outages
