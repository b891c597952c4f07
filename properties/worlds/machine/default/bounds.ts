/** The bounds of the exploration of the default server. Each has all extensions, and the events that some of them need. */
import { combinedBounds } from "./combined.ts"
import {
  confirms,
  crashes,
  cuts,
  type DefaultBound,
  faults,
  first1,
  heals,
  loses,
  reconfigures,
  rest,
  second1,
  stopped,
  writes,
} from "./openings.ts"

/** Server 2 leads the others; with more servers, server 3 does. */
const serving = { ...stopped, begun: true } as const

const all = [1, 2, 3]

/** The servers send no heartbeats, so they use ZooKeeper's election. */
const byVotes = { keepConnections: false } as const

/** Server 2 has not noticed that it is cut off, and that the others have a new leader. */
const deposed = { ...serving, opening: cuts([2], [1, 3]), paused: [2], fastDisks: all } as const

/** A repair begins with a round of its own. */
const replacesOne = { allowance: { Replace: 1 }, maxRound: 3 } as const

/** The operator gives server 3 other files before the start. */
const replacedAtStart = { ...stopped, ...replacesOne, replacesAtStart: true, victims: [3], fastDisks: all } as const

const growing = { ...stopped, isNew: true, standalone: 1 } as const

const twoLosses = {
  ...replacedAtStart,
  opening: [loses(1)],
  allowance: { Replace: 2 },
  files: ["gone", "older", "damaged"],
} as const

/** Most servers have other files. Only the order of their starts varies, so a bound can have many combinations. */
const mostReplaced = { ...replacedAtStart, features: ["repair"], allowance: { Replace: 3 }, prompt: all } as const

const fillerPair = { ...serving, ...replacesOne, voters: 2, files: ["gone", "older"], budget: faults({ txns: 2 }) } as const

const shrinking = {
  spares: 0,
  voters: [
    [1, 2],
    [1, 3],
  ],
} as const

/** Apache's follower violates the invariants about its own tree whenever it gets a DIFF. */
const outcomes = [
  "OneLeaderPerEpoch",
  "PrefixAgreement",
  "PrimaryIntegrity",
  "LeaderIsComplete",
  "CommittedIsDurable",
  "StandaloneWritesStay",
]

/** Server 1 was the only voter, and the others were observers. The new lines let all vote, so servers 2 and 3 are a quorum without it. */
const promoting = {
  ...stopped,
  features: ["identity"],
  actions: ["HearUptodate"],
  recordedVoters: [1],
  relisted: [2, 3],
  properties: ["OneLeaderPerEpoch", "PrefixAgreement", "LeaderIsComplete"],
  victims: [1],
  prompt: [2, 3],
  maxRound: 3,
} as const

/** Server 1 restarts with the new lines. It can crash at any step, and then returns to the old ones. */
const takingBack = { ...promoting, opening: [rest(), crashes(1), rest(1)], budget: faults({ crash: 2, txns: 2 }) } as const

/** The bounds that `npm run explore` runs without arguments. */
export const quickBounds = {
  ...combinedBounds,
  "notices-return": { ...serving, features: ["early commit"], budget: faults({ leave: 1, txns: 2 }), victims: [1], fastDisks: [3] },
  "notices-power": {
    ...serving,
    ...byVotes,
    features: ["early commit"],
    budget: faults({ power: 1, txns: 1 }),
    splitFlush: true,
    victims: [2],
    fastDisks: all,
  },
  // These two show that nothing is committed early.
  "notices-four": {
    ...serving,
    features: ["early commit"],
    actions: ["HearCommit"],
    voters: 4,
    budget: faults({ txns: 2 }),
    fastDisks: [1, 2],
  },
  "notices-observer": {
    ...serving,
    features: ["early commit"],
    actions: ["HearCommit"],
    observers: 1,
    budget: faults({ txns: 2 }),
    fastDisks: all,
  },
  loss: { ...serving, ...replacesOne, features: ["repair", "identity", "early commit"], files: ["gone", "noEpochs", "noLogs"] },
  "loss-writes": {
    ...serving,
    ...replacesOne,
    features: ["repair", "early commit"],
    files: ["gone", "noEpochs"],
    budget: faults({ txns: 1 }),
    victims: [1],
    fastDisks: all,
  },
  "loss-return": {
    ...serving,
    ...replacesOne,
    features: ["repair", "early commit"],
    files: ["gone"],
    budget: faults({ leave: 1, txns: 1 }),
    victims: [1],
    fastDisks: all,
  },
  "loss-crash": {
    ...serving,
    ...replacesOne,
    features: ["repair"],
    files: ["older", "noLogs"],
    budget: faults({ crash: 1 }),
    victims: [1],
    fastDisks: [2, 3],
  },
  "loss-start": {
    ...replacedAtStart,
    features: ["repair"],
    files: ["gone", "older", "noEpochs", "damaged", "noLogs"],
    history: [first1, second1],
    logs: { 1: [first1] },
  },
  "loss-observer": {
    ...serving,
    features: ["repair"],
    voters: 2,
    observers: 1,
    opening: [loses(3)],
    paused: [3],
    budget: faults({ txns: 2 }),
  },
  "loss-deposed": {
    ...deposed,
    ...replacesOne,
    features: ["repair", "leases"],
    files: ["gone"],
    allowance: { Replace: 1, Confirm: 1 },
    victims: [1],
  },
  "two-losses": { ...twoLosses, features: ["election", "repair"] },
  "two-losses-votes": { ...twoLosses, ...byVotes, features: ["ZooKeeper's election", "repair"] },
  "three-losses": {
    ...mostReplaced,
    opening: [loses(1, "older"), loses(2)],
    history: [first1, second1],
    files: ["gone", "older", "damaged", "noLogs"],
  },
  "restore-or-loss": {
    ...mostReplaced,
    opening: [loses(1, "noEpochs")],
    history: [first1, second1],
    logs: { 2: [first1] },
    files: ["gone", "noEpochs", "damaged"],
    victims: [2, 3],
  },
  // A majority with foreign files can take over, so only the decisions to give up files are judged.
  "empty-beside-two": {
    ...mostReplaced,
    opening: [loses(3, "foreign")],
    allowance: { Replace: 2 },
    history: [],
    files: ["damaged", "foreign", "copy"],
    victims: [2],
    properties: ["MayStartAnew", "MayGiveUp"],
  },
  "filler-pair": { ...fillerPair, features: ["election", "repair", "early commit"] },
  "filler-votes": { ...fillerPair, ...byVotes, features: ["ZooKeeper's election", "repair"] },
  "filler-crash": {
    ...serving,
    ...replacesOne,
    features: ["repair"],
    voters: 2,
    files: ["older"],
    budget: faults({ crash: 1 }),
  },
  "filler-four": {
    ...serving,
    features: ["repair"],
    voters: 4,
    opening: [loses(1), loses(2)],
    paused: [1, 2],
    maxRound: 3,
    fastDisks: [1, 2, 3, 4],
  },
  "lists-crashes": { ...takingBack, budget: faults({ crash: 3 }), victims: [1, 3], prompt: all },
  "lists-back": takingBack,
  "lists-back-votes": { ...takingBack, ...byVotes },
  "new-ensemble": { ...stopped, features: ["election", "identity", "bootstrap"], isNew: true },
  upgrade: { ...stopped, features: ["identity"], withId: [] },
  "one-id": { ...stopped, features: ["identity"], withId: [1] },
  "foreign-files": { ...replacedAtStart, features: ["identity", "repair"], files: ["foreign", "copy", "sameZxids"] },
  "foreign-beside-empty": { ...replacedAtStart, features: ["identity", "repair"], files: ["foreign", "copy", "backup"], logs: { 1: [] } },
  "start-anew": { ...replacedAtStart, features: ["identity", "repair"], files: ["foreign"], history: [] },
  standalone: { ...growing, features: ["bootstrap", "identity", "early commit"], budget: faults({ txns: 2 }), fastDisks: all },
  "standalone-votes": { ...growing, ...byVotes, features: ["ZooKeeper's election", "bootstrap"], fastDisks: all },
  "standalone-apache": {
    ...growing,
    features: ["ZooKeeper's election", "bootstrap", "late learners"],
    actions: ["AskStandalone", "HearSnap"],
    late: 2,
    properties: outcomes,
  },
  "late-pair": {
    ...stopped,
    features: ["ZooKeeper's election", "late learners"],
    voters: 2,
    late: 1,
    logs: { 2: [first1, second1] },
    budget: faults({ leave: 1, txns: 2 }),
  },
  confirmations: {
    ...serving,
    features: ["leases"],
    opening: cuts([1], [2]),
    allowance: { Confirm: 2 },
    budget: faults({ leave: 1 }),
    victims: [3],
    maxRound: 3,
  },
  // The deposed leader still has to read the replies of its former followers.
  "deposed-unread": {
    ...deposed,
    features: ["leases", "early commit"],
    opening: [rest(), confirms(2), writes(2), rest(2), ...deposed.opening],
    fastDisks: [1, 3],
    keepsUnread: true,
    staysCut: true,
    allowance: { Confirm: 2 },
    budget: faults({ txns: 2 }),
  },
  "deposed-leader": { ...deposed, features: ["leases", "early commit"], allowance: { Confirm: 1 }, budget: faults({ txns: 2 }) },
  "deposed-five": {
    ...deposed,
    ...byVotes,
    features: ["leases"],
    voters: 5,
    opening: cuts([1, 3], [2, 4, 5]),
    paused: [1, 3],
    staysCut: true,
    allowance: { Confirm: 2 },
    budget: faults({ txns: 1 }),
    fastDisks: [1, 2, 3, 4, 5],
  },
  "deposed-returns": {
    ...serving,
    features: ["holds", "early commit"],
    opening: [...cuts([2], [1, 3]), writes(2)],
    budget: faults({ txns: 3 }),
    maxRound: 3,
  },
  "member-leaves": {
    ...serving,
    features: ["membership change", "early commit"],
    changes: shrinking,
    allowance: { Reconfigure: 1 },
    budget: faults({ txns: 1 }),
  },
  "member-joins": {
    ...serving,
    features: ["membership change", "early commit", "leases"],
    changes: { spares: 1, voters: [all] },
    allowance: { Reconfigure: 1, Confirm: 1 },
    budget: faults({ txns: 1 }),
    fastDisks: all,
  },
  // Two of three voters are replaced, which takes several steps.
  "member-chain": {
    ...serving,
    features: ["membership change"],
    voters: 5,
    changes: { spares: 2, voters: [[2, 4, 5]] },
    allowance: { Reconfigure: 4 },
    prompt: [1, 2, 3, 4, 5],
    maxRound: 4,
  },
  // The leader fails during its own removal, so the servers elect with different configurations.
  "member-crash": {
    ...serving,
    features: ["election", "membership change"],
    changes: { spares: 0, voters: [[1, 3]] },
    allowance: { Reconfigure: 1 },
    budget: faults({ crash: 1 }),
    victims: [2],
    fastDisks: all,
  },
  // Server 1 misses the changes that replace server 3 by server 4. Then it reaches only that server, whose files have become a copy.
  // On a fast link, server 4 would learn that before it gets a follower.
  "member-copy": {
    ...serving,
    features: ["election", "membership change", "identity"],
    // The changes are part of the opening.
    actions: ["Heartbeat"],
    voters: 4,
    changes: {
      spares: 1,
      voters: [
        [1, 2, 3, 4],
        [1, 2, 4],
      ],
    },
    opening: [
      ...cuts([1], [2, 3, 4]),
      rest(),
      reconfigures(2, 0),
      rest(),
      reconfigures(2, 1),
      rest(),
      ...cuts([2], [3, 4]),
      ...cuts([3], [4]),
      rest(),
      loses(4, "copy"),
      heals(1, 4),
    ],
    paused: [4],
    slowLinks: [
      [1, 4],
      [4, 1],
    ],
    staysCut: true,
    maxRound: 4,
  },
  // Server 3 decides on outdated statuses of server 2, even on those of its former process.
  "statuses-late": {
    ...serving,
    ...replacesOne,
    features: ["election", "repair"],
    slowLinks: [[2, 3]],
    files: ["gone"],
    victims: [2],
    fastDisks: all,
  },
  "statuses-pair": {
    ...stopped,
    ...replacesOne,
    features: ["election", "repair"],
    voters: 2,
    slowLinks: [
      [1, 2],
      [2, 1],
    ],
    files: ["gone"],
    maxRound: 2,
    fastDisks: [1, 2],
  },
  // Four beats without an answer break a link.
  "silent-leader": {
    ...deposed,
    features: ["election"],
    paused: all,
    staysCut: true,
    allowance: { Beat: 4 },
    victims: [3],
  },
  commands: {
    ...serving,
    features: ["timing commands", "early commit"],
    allowance: { Command: 1 },
    budget: faults({ txns: 1 }),
    fastDisks: all,
  },
  "commands-start": {
    ...stopped,
    features: ["timing commands"],
    allowance: { Command: 1 },
    history: [first1, second1],
    logs: { 3: [first1] },
    victims: [3],
    maxRound: 1,
    fastDisks: all,
  },
  "commands-loss": {
    ...stopped,
    features: ["timing commands", "repair"],
    allowance: { Command: 1 },
    opening: [loses(1)],
    victims: [1],
    maxRound: 3,
    fastDisks: all,
  },
  "commands-standalone": { ...growing, features: ["timing commands", "bootstrap"], allowance: { Command: 1 }, maxRound: 1, fastDisks: all },
} as const satisfies Readonly<Record<string, DefaultBound>>

/** The nightly tests run these. */
export const largeBounds = {
  "loss-two-writes": { ...quickBounds["loss-writes"], files: ["gone"], budget: faults({ txns: 2 }) },
  "backup-start": { ...replacedAtStart, features: ["identity", "repair"], files: ["backup"], history: [] },
  "late-crash": {
    ...stopped,
    features: ["late learners"],
    late: 1,
    history: [first1, second1],
    logs: { 1: [first1] },
    budget: faults({ crash: 1 }),
    victims: [3],
    fastDisks: all,
    properties: outcomes,
  },
  together: {
    ...serving,
    features: ["repair", "identity", "early commit", "leases", "membership change", "timing commands"],
    opening: [loses(1)],
    paused: [1],
    changes: { spares: 0, voters: [[2, 3]] },
    allowance: { Command: 1, Confirm: 1, Reconfigure: 1 },
    maxRound: 3,
    victims: [1],
    fastDisks: all,
  },
} as const satisfies Readonly<Record<string, DefaultBound>>

export const defaultBounds = { ...quickBounds, ...largeBounds }

export type DefaultBoundName = keyof typeof defaultBounds

export const defaultBoundNames = Object.keys(defaultBounds) as readonly DefaultBoundName[]

export const isDefaultBoundName = (name: string): name is DefaultBoundName => Object.hasOwn(defaultBounds, name)

/** A bound that reveals each mutant of an extension. */
export const boundsOfMutants: Readonly<Record<string, DefaultBoundName>> = {
  LostVotes: "loss-start",
  ReturnsEarly: "loss",
  ForgetsPromiseInRepair: "loss",
  StandaloneIgnored: "standalone",
  NodesSeemRestored: "foreign-beside-empty",
  CommitsWithoutNotice: "notices-return",
  CommitsBeforeFlush: "notices-return",
  NoticeWithoutQuorum: "notices-four",
  TruncatesEarlyCommit: "notices-return",
  NeedsWholeNotice: "notices-return",
  CommitsUnannounced: "notices-return",
  LostReportCounts: "loss-return",
  LostCommitsEarly: "loss-writes",
}
