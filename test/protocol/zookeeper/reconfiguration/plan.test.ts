/** Large changes of the members are split into steps with overlapping quorums. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type Ensemble, ensembleOf, isQuorum, isVoter, majority, type Member, withRoles } from "../../../../src/base/ensemble.ts"
import { type Leading, nextMembers, type ReconfigurationError } from "../../../../src/protocol/zookeeper/reconfiguration/plan.ts"
import { initial } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { ensembles } from "../../../base/arbitrary-ensembles.ts"

const ids = [1, 2, 3, 4, 5, 6, 7, 8, 9]
const zero = { epoch: 0, counter: 0 }

/** The state of a leader with these members and followers. Followers need not be members. */
const leading = (before: Ensemble, self: number, following: readonly number[]): Leading => {
  const guests = following.filter((id) => !before.positions.has(id)).map((id) => [id, "participant"] as const)
  const ensemble = withRoles(before, new Map(guests))
  const settings = { ensemble, self, configuration: "", windowSize: 1, lastCounter: 1, lastEpoch: 1 }
  const state = initial(settings, { acceptedEpoch: 0, currentEpoch: 0, lastZxid: zero, base: zero, window: [] })
  return {
    ...state,
    learners: ensemble.members.map(({ id }) => (following.includes(id) ? { progress: "SERVING", told: zero } : undefined)),
  }
}

/** The configurations that a leader proposes one after the other, or the reason why it proposes none. */
const chain = (
  before: Ensemble,
  after: Ensemble,
  self: number,
  following: readonly number[],
): readonly Ensemble[] | ReconfigurationError => {
  const steps: Ensemble[] = []
  for (let now = before; now !== after && steps.length < 200;) {
    const next = nextMembers(leading(now, self, following), { before: now, after, participantsMin: 1 })
    if (typeof next === "string") return next
    steps.push(next)
    now = next
  }
  return steps
}

const participantsOf = ({ members }: Ensemble): readonly number[] =>
  members.filter(({ role }) => role === "participant").map(({ id }) => id)
const textOf = (steps: readonly Ensemble[] | ReconfigurationError): unknown =>
  typeof steps === "string" ? steps : steps.map((one) => participantsOf(one).join(""))

const decides = (ensemble: Ensemble, has: (id: number) => boolean): boolean =>
  isQuorum(ensemble, (position) => has(ensemble.members[position]?.id ?? -1))

/** True if every quorum of one ensemble overlaps with every quorum of the other. Tries all sets of servers. */
const meet = (one: Ensemble, other: Ensemble): boolean =>
  Array.from({ length: 2 ** ids.length }, (_, bits) => (id: number) => ((bits >> (id - 1)) & 1) === 1).every(
    (has) => !decides(one, has) || !decides(other, (id) => !has(id)),
  )

describe("nextMembers", () => {
  it.each([
    ["replaces a server", [1, 2, 3], [1, 2, 5], [2, 3, 5], ["1235", "125"]],
    ["replaces an unreachable server", [1, 2, 3], [1, 2, 5], [2, 5], ["12", "125"]],
    ["replaces an unreachable server of four", [1, 2, 3, 4], [1, 2, 3, 5], [2, 3, 5], ["1235"]],
    ["extends one server to three", [1], [1, 2, 3], [2, 3], ["12", "123"]],
    ["reduces three servers to one", [1, 2, 3], [1], [2, 3], ["13", "1"]],
    ["replaces all servers, the leader last", [1, 2, 3], [4, 5, 6], [2, 3, 4, 5, 6], ["1234", "123456", "1456", "456"]],
    ["reports a new configuration without a reachable quorum", [1, 2, 3], [1, 4, 5], [2, 3], "no quorum"],
  ] as const)("%s", (_, before, after, following, wanted) => {
    expect(textOf(chain(majority(before), majority(after), 1, following))).toEqual(wanted)
  })

  it("changes observers only in the last step", () => {
    const steps = chain(majority([1, 2, 3], [4, 5]), majority([1, 6, 7], [3, 4]), 1, [2, 3, 4, 5, 6, 7])
    const between = typeof steps === "string" ? [] : steps.slice(0, -1)
    expect(between.length).toBeGreaterThan(0)
    for (const { members } of between) expect(members.filter(({ role }) => role === "observer").map(({ id }) => id)).toEqual([4, 5])
  })

  it("changes nine servers from a simple majority to three groups of three, and back", () => {
    const groups = ensembleOf(ids.map((id): Member => ({ id, role: "participant", weight: 1, group: Math.ceil(id / 3) })))
    for (const [before, after] of [
      [majority(ids), groups],
      [groups, majority(ids)],
    ] as const)
      expect(chain(before, after, 5, ids)).toHaveLength(12)
  })

  const check = (arbitrary: fc.Arbitrary<Ensemble>, numRuns: number): void => {
    fc.assert(
      fc.property(arbitrary, arbitrary, fc.subarray(ids), fc.nat(), (before, after, running, choice) => {
        const self = before.members[before.voters[choice % before.voters.length] ?? 0]?.id ?? 0
        const following = running.filter((id) => id !== self)
        // Observers do not acknowledge proposals.
        const isThere = (id: number): boolean =>
          id === self || (following.includes(id) && (!before.positions.has(id) || isVoter(before, id)))
        fc.pre(decides(before, isThere))
        const steps = chain(before, after, self, following)
        if (!decides(after, isThere)) {
          expect(steps).toBe("no quorum")
          return
        }
        expect(steps).toBeInstanceOf(Array)
        let last = before
        for (const step of steps as readonly Ensemble[]) {
          expect(meet(last, step)).toBe(true)
          expect(decides(step, isThere)).toBe(true)
          expect(step === after || isVoter(step, self)).toBe(true)
          last = step
        }
      }),
      { numRuns },
    )
  }
  it("finds steps with overlapping quorums whenever the leader has a quorum of the new configuration", () => {
    const majorities = fc.tuple(fc.subarray(ids, { minLength: 1 }), fc.subarray(ids)).map(([participants, others]) =>
      majority(
        participants,
        others.filter((id) => !participants.includes(id)),
      ),
    )
    check(majorities, 300)
  })
  it("finds such steps also for groups and weights", () => {
    check(ensembles, 300)
  })

  it("finds such steps for a leader without weight", () => {
    const participant = (id: number, weight: number, group: number): Member => ({ id, role: "participant", weight, group })
    const before = [participant(2, 0, 0), participant(4, 1, 2), participant(5, 0, 0), participant(6, 1, 0), participant(7, 1, 1)]
    const after = [participant(1, 0, 0), participant(2, 1, 1), participant(3, 0, 0), participant(4, 1, 1), participant(6, 1, 1)]
    expect(chain(ensembleOf(before), ensembleOf(after), 2, [4, 7])).toBeInstanceOf(Array)
  })
})
