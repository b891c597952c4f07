// Tests changes of the members: the configurations that may follow each other, and the quorums during a change.
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type Ensemble,
  ensembleOf,
  isQuorum,
  isVoter,
  majority,
  quorumsMeet,
  weightOf,
  withGuest,
  withRoles,
} from "../../src/base/ensemble.ts"
import { ensembles } from "./arbitrary-ensembles.ts"

const ids = [1, 2, 3, 4, 5, 6, 7]
const sets = Array.from({ length: 2 ** ids.length }, (_, bits) => ids.filter((id) => (bits >> (id - 1)) & 1))

const decides = (ensemble: Ensemble, set: readonly number[]): boolean =>
  isQuorum(ensemble, (position) => set.includes(ensemble.members[position]?.id ?? 0))

const someIds = fc.subarray(ids, { minLength: 1 })

describe("quorumsMeet", () => {
  it("is true if every quorum of one configuration has a server in common with every quorum of the other", () => {
    fc.assert(
      fc.property(someIds, someIds, fc.subarray(ids), (before, after, observers) => {
        const one = majority(before)
        const other = majority(
          after,
          observers.filter((id) => !after.includes(id)),
        )
        // If two quorums have no server in common, one of them is part of the complement of the other.
        const meet = sets.every(
          (set) =>
            !decides(one, set) ||
            !decides(
              other,
              ids.filter((id) => !set.includes(id)),
            ),
        )
        expect(quorumsMeet(one, other)).toBe(meet)
        expect(quorumsMeet(other, one)).toBe(meet)
      }),
      { numRuns: 300 },
    )
  })

  it("is true if one participant is added or removed, and false if one of three is replaced", () => {
    for (let size = 1; size < 7; size += 1) expect(quorumsMeet(majority(ids.slice(0, size)), majority(ids.slice(0, size + 1)))).toBe(true)
    expect(quorumsMeet(majority([1, 2, 3]), majority([1, 2, 4]))).toBe(false)
  })

  it("is true for different groups or weights only if all quorums have a server in common", () => {
    fc.assert(
      fc.property(ensembles, ensembles, (one, other) => {
        expect(quorumsMeet(one, one)).toBe(true)
        if (quorumsMeet(one, other))
          for (const set of [one, other].flatMap(({ members }) => [members.map(({ id }) => id)]))
            expect(
              decides(one, set) &&
                decides(
                  other,
                  ids.concat(8, 9).filter((id) => !set.includes(id)),
                ),
            ).toBe(false)
      }),
    )
  })
})

describe("an ensemble with changed roles", () => {
  it("has the same quorums as before", () => {
    const roles = fc.array(fc.tuple(fc.constantFrom(...ids), fc.constantFrom("participant" as const, "observer" as const)))
    fc.assert(
      fc.property(ensembles, roles, (ensemble, played) => {
        const playing = withRoles(ensemble, new Map(played))
        for (const set of sets) expect(decides(playing, set)).toBe(decides(ensemble, set))
        for (const [id, role] of new Map(played)) expect(isVoter(playing, id)).toBe(role === "participant")
        expect(playing.members.map(({ id }) => id)).toEqual(playing.members.map(({ id }) => id).toSorted((a, b) => a - b))
      }),
    )
  })

  it("is the same object if no role has changed", () => {
    const three = majority([1, 2, 3], [4])
    expect(withRoles(three, new Map([[1, "participant"] as const, [4, "observer"] as const]))).toBe(three)
  })

  it("can have a guest, whose vote only counts for following a leader", () => {
    const three = majority([1, 2, 3])
    const stranger = withGuest(three, 9, "participant")
    const member = withGuest(three, 1, "participant")
    for (const [visited, id] of [
      [stranger, 9],
      [member, 1],
    ] as const)
      expect([isVoter(visited, id), weightOf(visited, id), visited.guest]).toEqual([true, 0, id])
    expect([decides(stranger, [9, 2]), decides(stranger, [2, 3])]).toEqual([false, true])
    expect([decides(member, [1]), decides(member, [2])]).toEqual([false, true])
    expect(decides(withGuest(majority([1]), 1, "participant"), [])).toBe(false)
  })

  it("counts the group of a guest that is its only member", () => {
    const groups = ensembleOf([1, 2, 3].map((id) => ({ id, role: "participant", weight: 1, group: id })))
    const visited = withGuest(groups, 1, "participant")
    expect([decides(visited, [1]), decides(visited, [2])]).toEqual([false, true])
  })
})
