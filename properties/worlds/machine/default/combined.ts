/**
 * The bounds that combine faults by construction. An opening leads to the moment before a synchronization, a start from lost files or a
 * membership change. One fault of each kind then hits each server at each step. To keep a bound small, only the steps of one server interleave,
 * and only until the fault.
 */
import type { Faults } from "../../zab/world/world.ts"
import type { Tag } from "../events.ts"
import { crashes, cuts, type DefaultBound, first1, heals, leaves, loses, reconfigures, rest, second1, stopped, writes } from "./openings.ts"
import type { Constants, files } from "./world.ts"

/** `free` is the server whose steps interleave. `txns` is the number of writes at any moment before the fault. */
type Way = Partial<DefaultBound> & Required<Pick<Constants, "opening">> & { readonly free: number; readonly txns?: number }

/** Server 2 leads, and commits these writes while server 1 is down. */
const missing = (count: number) => [rest(), crashes(1), rest(1), ...Array.from({ length: count }, () => [writes(2), rest(1)]).flat()]

/** Server 2 is cut off with a write of its own. Server 3 takes over, and commits these writes. */
const deposed = (count: number) => [
  ...cuts([2], [1, 3]),
  writes(2),
  rest(),
  ...Array.from({ length: count }, () => [writes(3), rest()]).flat(),
  heals(1, 2),
  heals(2, 3),
]

/** Server 1 starts late, with a write that the others lack. */
const ahead = { free: 1, logs: { 1: [first1, second1] }, opening: [rest(1)] }

const truncates = { actions: ["HearTrunc"] }

/** Server 1 lacks a write, and is needed for the quorum of a new epoch. */
const founding = { free: 1, voters: 2, logs: { 2: [first1, second1] }, opening: [] }

const synchronizations = {
  "diff-empty": { free: 1, opening: missing(0) },
  diff: { free: 1, opening: missing(1), txns: 1 },
  "diff-founding": founding,
  "diff-log": { free: 1, opening: missing(2), windowSize: 1, readsLogs: true },
  trunc: { ...ahead, ...truncates },
  "trunc-deposed": { ...truncates, free: 2, opening: [rest(), ...deposed(0)] },
  "trunc-epochs": { ...truncates, free: 2, opening: [rest(), ...deposed(1)] },
  "trunc-refused": { ...ahead, snapshots: [1] },
  "trunc-left-out": { ...ahead, ...truncates, promised: { 2: 1001, 3: 1001 }, maxEpoch: 1010 },
  snap: { free: 1, opening: missing(2), windowSize: 1, txns: 1 },
  "snap-founding": { ...founding, actions: ["HearSnap"], history: [], logs: { 2: [first1, second1] }, windowSize: 1 },
  observer: { free: 3, voters: 2, observers: 1, opening: [rest(3), writes(2), rest(3)], txns: 1 },
  "observer-alone": { free: 2, voters: 1, observers: 1, opening: [], txns: 1 },
  late: { free: 1, voters: 2, late: 1, logs: { 2: [first1, second1] }, opening: [] },
  filler: { free: 1, voters: 2, opening: [rest(), loses(1)] },
  "filler-empty": { free: 1, voters: 2, history: [], opening: [rest(), loses(1)] },
  "filler-former": { free: 1, voters: 2, recordedVoters: [2], opening: [loses(1)] },
} as const satisfies Readonly<Record<string, Way>>

const startsWith = (kind: keyof typeof files): Way => ({ free: 1, opening: [rest(), writes(2), rest(), loses(1, kind)] })

const starts = {
  gone: startsWith("gone"),
  older: startsWith("older"),
  "no-epochs": startsWith("noEpochs"),
  damaged: startsWith("damaged"),
  "no-logs": startsWith("noLogs"),
  foreign: { ...startsWith("foreign"), actions: ["RefuseForeign"] },
  copy: startsWith("copy"),
  "same-zxids": startsWith("sameZxids"),
  "without-ids": { free: 1, withId: [], actions: ["Draw"], opening: [rest(1)], allowance: {} },
} as const satisfies Readonly<Record<string, Way>>

/** Server 2 leads three voters, and server 3 four. */
const changeTo = (free: number, spares: number, voters: readonly number[]): Way => ({
  free,
  voters: 4,
  changes: { spares, voters: [voters] },
  opening: [rest(), reconfigures(3 - spares, 0)],
})

/** All servers see that server 4 is added. Then `free` is cut off during these events, and is the only victim of faults when it returns. */
const missesChange = (free: number, events: Way["opening"]): Way => {
  const all = [1, 2, 3, 4]
  const others = all.filter((id) => id !== free)
  const healing = others.map((id) => heals(Math.min(id, free), Math.max(id, free)))
  return {
    free,
    victims: [free],
    voters: 4,
    changes: { spares: 1, voters: [all, [1, 2, 3]] },
    opening: [rest(), reconfigures(2, 0), rest(), ...cuts([free], others), ...events, rest(), ...healing],
  }
}

const changes = {
  add: changeTo(4, 1, [1, 2, 3, 4]),
  "remove-follower": changeTo(4, 0, [1, 2, 3]),
  // With four voters, the handover has too many states.
  "remove-leader": { free: 3, changes: { spares: 0, voters: [[1, 3]] }, opening: [rest(), reconfigures(2, 0)] },
  observer: { free: 4, observers: 1, changes: { spares: 0, voters: [[1, 2, 4]] }, opening: [rest(), reconfigures(2, 0)] },
  "missed-diff": missesChange(1, [reconfigures(2, 1), rest(), writes(2)]),
  "missed-snap": { ...missesChange(1, [reconfigures(2, 1), rest(), writes(2)]), windowSize: 1 },
  truncated: { ...missesChange(2, [reconfigures(2, 1)]), ...truncates },
  // Server 4 waits to be added, and logs the leader's removal. Servers 1 and 3 miss it, cannot reach each other, and do not know server 4.
  "missed-removal": {
    ...changeTo(1, 1, [1, 3]),
    victims: [1],
    opening: [
      rest(),
      reconfigures(2, 0),
      rest(1, 3),
      ...cuts([1], [2, 3]),
      ...cuts([2], [3]),
      leaves(1),
      leaves(3),
      heals(1, 2),
      heals(2, 3),
    ],
  },
  restarts: { free: 3, recordedVoters: [1, 2], actions: ["HearUptodate"], opening: [rest(3)], allowance: {} },
} as const satisfies Readonly<Record<string, Way>>

type Purpose = Pick<DefaultBound, "features" | "actions">

const withFault = ({ free, txns = 0, ...way }: Way, purpose: Purpose): DefaultBound => {
  const { voters, observers } = { ...stopped, ...way }
  const spent = (tag: Tag): number => way.opening.filter(({ _tag }) => _tag === tag).length
  const budget: Faults = { crash: spent("Crash") + 1, power: 1, cut: spent("Cut") + 1, leave: 1, txns: spent("Propose") + txns }
  return {
    ...stopped,
    ...purpose,
    budget,
    // The servers give up data if the intact ones are no quorum, and the invariants do not hold then.
    allowance: { Replace: voters - (way.changes === undefined ? 0 : 1) > 2 ? 1 : 0 },
    files: ["gone"],
    maxFaults: spent("Crash") + spent("Cut") + spent("Replace") + 1,
    maxRound: 4,
    splitFlush: true,
    prompt: Array.from({ length: voters + observers }, (_, at) => at + 1).filter((id) => id !== free),
    ...way,
  }
}

const named = <Prefix extends string, Name extends string>(prefix: Prefix, ways: Readonly<Record<Name, Way>>, purpose: Purpose) =>
  Object.fromEntries(Object.entries<Way>(ways).map(([name, way]) => [`${prefix}-${name}`, withFault(way, purpose)])) as Record<
    `${Prefix}-${Name}`,
    DefaultBound
  >

export const combinedBounds = {
  ...named("join", synchronizations, { features: ["election", "holds", "early commit"], actions: ["HearUptodate"] }),
  ...named("files", starts, { features: ["repair", "identity"] }),
  ...named("change", changes, { features: ["membership change"] }),
}
