/** Violations of the protocol between servers. */

/** A rule: its guarantee, and the property of the specification from which it follows; see spec/properties.md. */
type Rule = { readonly guarantee: string; readonly property: string }

/** The rules that the packets between servers must obey. */
export const wireRules = {
  "packet-readable": { guarantee: "every packet has the format of its type", property: "PacketsAreLegal" },
  "packet-legal": {
    guarantee:
      "a server sends only packets that are possible in the current phase of the connection, and a leader sends no transaction of a later epoch",
    property: "PacketsAreLegal",
  },
  "epoch-decreases": { guarantee: "a server never reports a lower epoch than before", property: "EpochsNeverRegress" },
  "epoch-accepted": {
    guarantee: "a learner promises as new only an epoch above the one that it reported on this connection, and never a lower one",
    property: "EpochFilesSane",
  },
  "epoch-history": {
    guarantee:
      "a server that reports the epoch of a leader also has the history with which this leader began. A learner keeps nothing else before the transactions of that epoch",
    property: "SynchronizedHoldsInitial",
  },
  "epoch-quorum": { guarantee: "a leader goes on to the next phase only after a quorum has answered", property: "EstablishedIsAdopted" },
  "one-leader": { guarantee: "an epoch has one leader", property: "OneLeaderPerEpoch" },
  "committed-kept": {
    guarantee:
      "a new leader has all transactions that were committed, or logged by a quorum. A synchronization includes the leader's own commits",
    property: "LeaderIsComplete",
  },
  "logged-kept": { guarantee: "a server keeps what it has acknowledged", property: "AdvertisedIsDurable" },
  "proposal-gap": { guarantee: "transactions arrive without gaps", property: "NoGaps" },
  "proposal-known": {
    guarantee: "a leader sends no transaction of an earlier epoch that it has neither proposed nor received",
    property: "Integrity",
  },
  "content-equal": { guarantee: "a transaction has the same content on all connections", property: "EqualZxidEqualTree" },
  "commit-order": { guarantee: "a leader commits the oldest proposal first", property: "PacketsAreLegal" },
  "commit-quorum": { guarantee: "a leader commits a transaction only after a quorum has acknowledged it", property: "CommittedIsDurable" },
  "ack-early": {
    guarantee: "a learner acknowledges NEWLEADER before any transaction; Apache ZooKeeper 3.8.0 violates this (ZOOKEEPER-4685)",
    property: "PacketsAreLegal",
  },
  "ack-known": { guarantee: "a learner acknowledges only what it has received", property: "AckIsSound" },
  "repair-quorum": {
    guarantee: "a server under repair does not lead, and acknowledges proposals only after the commit of a new one",
    property: "CommittedIsDurable",
  },
  "answer-requested": { guarantee: "a leader answers only requests that the learner has sent", property: "PacketsAreLegal" },
} as const satisfies Readonly<Record<string, Rule>>

/** The name of a rule. */
export type WireRule = keyof typeof wireRules

/** A broken rule. `what` is a sentence about the packet that breaks it. */
export type Problem = { readonly rule: WireRule; readonly what: string }

/** A problem with the packet that shows it. */
export type WireViolation = Problem & {
  /** The packet with its most important fields, such as `ACK 0x100000003`. */
  readonly packet: string
  /** The names of the sender and the receiver, such as `server 1`. */
  readonly from: string
  readonly to: string
  /** The phase of the connection, and the last step that the sender knows. */
  readonly phase: string
  readonly timeMs: number
  /** The last packets on this connection before the violation, oldest first. */
  readonly before: readonly string[]
}

/** Constructor of a problem. */
export const problem = (rule: WireRule, what: string): Problem => ({ rule, what })

/** Constructor of problems that returns undefined for accepted rules, so that the checks after it continue. */
export const problemExcept =
  (accepts: ReadonlySet<WireRule> = new Set()) =>
  (rule: WireRule, what: string): Problem | undefined =>
    accepts.has(rule) ? undefined : problem(rule, what)
