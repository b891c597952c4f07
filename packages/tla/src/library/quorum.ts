// The module Quorum of the TLA+ community.
import * as rt from "../value/runtime.ts"
import { FilteredSet, type Value } from "../value/value.ts"
import { moduleOf, unary } from "./operator.ts"

/** The sets of quorums: any two quorums have a common element, and each larger set is a quorum, too. */
const quorumSystems = (set: Value): Value => {
  const all = rt.asSet(rt.powerSet(set))
  return new FilteredSet(rt.asSet(rt.powerSet(all)), (system) => {
    const quorums = rt.elements(system)
    return (
      quorums.length > 0 &&
      quorums.every((a) => quorums.every((b) => rt.elements(rt.intersection(a, b)).length > 0)) &&
      quorums.every((quorum) => all.elements().every((larger) => !rt.subseteq(quorum, larger) || rt.member(larger, system)))
    )
  })
}

export const quorum = moduleOf([], [unary("QuorumSystem", quorumSystems)])
