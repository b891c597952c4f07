/** The sets of situations that `npm run explore -- failover` goes through. */
import type { Bound } from "./enumeration.ts"
import { type Mark, statesOf } from "./situation.ts"

/** The marks of `count` servers, of which the last ones have these marks. */
const servers = (count: number, ...marks: readonly Mark[]): Bound["marks"] => [
  ...Array.from<undefined>({ length: count - marks.length }),
  ...marks,
]

const restart = { start: "restart", states: statesOf.restart } as const
const failure = { start: "failure", states: statesOf.failure } as const
const first = { start: "first", states: statesOf.first } as const
const change = { start: "restart", states: statesOf.change.filter((state) => state !== "relisted") } as const
const byRestarts = { start: "restart", states: ["current", "down", "relisted"] } as const

/** The states that change the quorums. */
const absent = ["current", "down", "promised", "emptied"] as const

/** The bounds that `npm run explore` runs without arguments. */
export const quickBounds = {
  "restart-2": { ...restart, marks: servers(2), isDisturbed: true },
  "restart-3": { ...restart, marks: servers(3) },
  "restart-4-one": { ...restart, marks: servers(4), unusualMax: 1 },
  "restart-4-linked": { ...restart, marks: servers(4), states: [...absent, "hung"], cutsMax: 0 },
  "restart-5-emptied": { ...restart, marks: servers(5), states: ["current", "emptied"], unusualMax: 1 },
  "failure-3": { ...failure, marks: servers(3, "leader") },
  "failure-4-one": { ...failure, marks: servers(4, "leader"), unusualMax: 1 },
  "first-3": { ...first, marks: servers(3), isDisturbed: true },
  "removal-2": { ...change, marks: servers(2, "removed") },
  "addition-2": { ...change, marks: servers(2, "added") },
  "removal-3": { ...change, marks: servers(3, "removed") },
  "removal-4-linked": { ...change, marks: servers(4, "removed"), cutsMax: 0 },
  "addition-3": { ...change, marks: servers(3, "added") },
  "relisted-addition": { ...byRestarts, marks: servers(4, "added"), cutsMax: 0 },
  "relisted-removal": { ...byRestarts, marks: servers(4, "removed"), cutsMax: 0 },
  "observer-3-one": { ...restart, marks: servers(4, "observer"), unusualMax: 1, cutsMax: 1 },
  "apache-3-one": { ...failure, marks: servers(3, "leader", "apache"), unusualMax: 1 },
  "ports-3-first": { ...first, marks: servers(3), isMuted: true },
  "ports-3-one": { ...restart, marks: servers(3), unusualMax: 1, isMuted: true },
  "disturbed-3-one": { ...restart, marks: servers(3), states: absent, unusualMax: 1, cutsMax: 1, isDisturbed: true },
} as const satisfies Readonly<Record<string, Bound>>

/** The nightly tests run these. */
export const largeBounds = {
  "restart-4": { ...restart, marks: servers(4) },
  "restart-5-two": { ...restart, marks: servers(5), unusualMax: 2 },
  "restart-5-linked": { ...restart, marks: servers(5), cutsMax: 0 },
  "restart-6-links": { ...restart, marks: servers(6), states: ["current", "down"], unusualMax: 1 },
  "failure-4": { ...failure, marks: servers(4, "leader") },
  "failure-5-one": { ...failure, marks: servers(5, "leader"), unusualMax: 1 },
  "first-4": { ...first, marks: servers(4), isDisturbed: true },
  "removal-4": { ...change, marks: servers(4, "removed"), cutsMax: 1 },
  "addition-4": { ...change, marks: servers(4, "added"), cutsMax: 1 },
  "apache-3": { ...restart, marks: servers(3, "apache"), unusualMax: 2 },
  "ports-5": { ...failure, marks: servers(5, "leader"), unusualMax: 1, cutsMax: 3, isMuted: true },
  "disturbed-3": { ...failure, marks: servers(3, "leader"), unusualMax: 2, cutsMax: 1, isDisturbed: true },
  "disturbed-4": { ...restart, marks: servers(4), states: absent, unusualMax: 2, cutsMax: 1, isDisturbed: true },
  "disturbed-5": { ...restart, marks: servers(5), states: absent, unusualMax: 3, cutsMax: 0, isDisturbed: true },
  "disturbed-removal": { ...change, marks: servers(4, "removed"), unusualMax: 2, cutsMax: 0, isDisturbed: true, orders: 4 },
} as const satisfies Readonly<Record<string, Bound>>

export const bounds: Readonly<Record<string, Bound>> = { ...quickBounds, ...largeBounds }
