/** The bounds of the exploration, with the names and the constants of models. A test compares both. */
import { ensembleOf, type Member } from "../../../../src/base/ensemble.ts"
import type { Disk, Rules } from "../world/quorum-peer.ts"
import { dark, type Faults, type Position, type Setting, stageOf, type World } from "../world/world.ts"
import { applyEvent } from "../world/step.ts"

/** The initial disks have the same names as in module MCElection. */
const disk = (currentEpoch: number, acceptedEpoch: number, epoch: number, counter: number): Disk => ({
  currentEpoch,
  acceptedEpoch,
  lastZxid: { epoch, counter },
})

/** For each name, a function that returns the disk of the server with this id. */
const disks = {
  FreshDisks: () => disk(0, 0, 0, 0),
  /** Servers 1 and 2 have established epoch 2 without server 3, which alone has logged zxid (1, 2). */
  LaggingDisks: (id: number) => (id === 3 ? disk(1, 1, 1, 2) : disk(2, 2, 1, 1)),
  /** Server 1 has the latest epoch, server 2 the longest log. */
  MixedDisks: (id: number) => (id === 1 ? disk(2, 2, 1, 1) : id === 2 ? disk(1, 2, 1, 2) : disk(1, 1, 1, 1)),
  /** The server with the greatest id has the longest log. */
  ThreeIsAhead: (id: number) => disk(1, 1, 1, id === 3 ? 2 : 1),
} as const

const noFaults: Faults = { crash: 0, cut: 0, loss: 0 }
const oneCrash: Faults = { crash: 1, cut: 0, loss: 0 }
const oneCut: Faults = { crash: 0, cut: 1, loss: 0 }

/** The constants of a run. `Setting` explains the fields that both types have. */
export type Bound = Omit<Setting, "ensemble" | "disks" | "rules" | "repeatsSteadily"> & {
  readonly servers: number
  /** The id of the first observer. All servers with greater ids are observers, too. */
  readonly firstObserver?: number
  /** The weights of the servers, in the order of their ids. The default is 1. */
  readonly weights?: readonly number[]
  readonly groups?: readonly number[]
  readonly disks: keyof typeof disks
  /** The ids of servers that are down at the start. */
  readonly late: readonly number[]
  /** True if the model includes the liveness property Settles. */
  readonly live?: boolean
}

/** Three voters with empty disks, one election round, no established epoch, no faults, and timers that can fire at any time. */
const plain: Bound = {
  servers: 3,
  disks: "FreshDisks",
  late: [],
  maxRound: 1,
  maxEpoch: 0,
  budget: noFaults,
  sendModes: "replace",
  remembersLast: false,
  timely: false,
  history: false,
}

const mixed: Bound = { ...plain, disks: "MixedDisks" }
const twoRounds: Bound = { ...plain, maxRound: 2 }
const timely: Bound = { ...plain, timely: true }
const crash: Bound = { ...timely, maxRound: 2, maxEpoch: 1, budget: oneCrash }
const staleVotes: Bound = { ...timely, maxEpoch: 2, budget: oneCrash }
const weightless = { weights: [1, 1, 0], groups: [1, 2, 3], disks: "ThreeIsAhead" } as const

const bounds = {
  "three-servers": plain,
  "send-queues": { ...timely, sendModes: "either" },
  "send-queues-untimely": { ...plain, sendModes: "either" },
  established: { ...plain, maxEpoch: 1 },
  "mixed-disks": { ...mixed, maxEpoch: 3 },
  "lagging-disks": { ...plain, disks: "LaggingDisks", maxEpoch: 3 },
  "late-starter": { ...plain, late: [3], maxEpoch: 1, remembersLast: true },
  crash,
  "crash-repeats": { ...crash, remembersLast: true },
  "crash-untimely": { ...plain, budget: oneCrash, remembersLast: true },
  loss: { ...timely, maxRound: 2, budget: { crash: 0, cut: 0, loss: 2 } },
  cut: { ...timely, maxRound: 2, maxEpoch: 1, budget: oneCut, remembersLast: true },
  "cut-two-terms": { ...timely, maxRound: 2, maxEpoch: 2, budget: oneCut },
  observer: { ...plain, firstObserver: 3, maxEpoch: 1 },
  weighted: { ...plain, ...weightless, maxEpoch: 2 },
  heavy: { ...mixed, weights: [1, 3, 1], maxEpoch: 3 },
  "two-rounds": twoRounds,
  history: { ...crash, maxEpoch: 0, remembersLast: true, history: true },
  live: { ...timely, maxRound: 2, maxEpoch: 1, live: true },
  "live-mixed": { ...mixed, timely: true, live: true },
  "mutant-vote-order-not-total-election": mixed,
  "mutant-zxid-before-epoch": { ...plain, disks: "LaggingDisks" },
  "mutant-ignore-round": twoRounds,
  "mutant-stale-vote-epoch": staleVotes,
  "mutant-same-round-again": { ...plain, history: true },
  "mutant-count-observers": { ...mixed, servers: 4, firstObserver: 4 },
  "mutant-marker-early": twoRounds,
  "mutant-weightless-leads": { ...plain, ...weightless },
  "mutant-no-leader-check": plain,
  "mutant-no-finalize-wait": plain,
  "mutant-adopt-equal-vote": mixed,
} as const satisfies Readonly<Record<string, Bound>>

export type BoundName = keyof typeof bounds

export const boundNames = Object.keys(bounds) as readonly BoundName[]

export const boundNamed = (name: BoundName): Bound => bounds[name]

const membersOf = ({ servers, firstObserver, weights, groups }: Bound): readonly Member[] =>
  Array.from({ length: servers }, (_, position): Member => {
    const id = position + 1
    if (firstObserver !== undefined && id >= firstObserver) return { id, role: "observer", weight: 0, group: 0 }
    return { id, role: "participant", weight: weights?.[position] ?? 1, group: groups?.[position] ?? 1 }
  })

export const settingOf = (bound: Bound, rules: Rules): Setting => ({
  ...bound,
  ensemble: ensembleOf(membersOf(bound)),
  disks: Array.from({ length: bound.servers }, (_, position) => disks[bound.disks](position + 1)),
  rules,
  repeatsSteadily: rules.subject !== undefined,
})

/** All servers that are not late have started, and their notifications are undelivered. (Spec: Init, HistoryInit.) */
export const firstWorld = (bound: Bound, rules: Rules): World => {
  let world = dark(stageOf(settingOf(bound, rules)))
  for (let server: Position = 0; server < bound.servers; server++)
    if (!bound.late.includes(server + 1)) world = applyEvent(world, { _tag: "Start", server }).world
  return world
}
