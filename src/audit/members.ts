/** Finds the members of an ensemble, including those whose files were not audited. */
import { type Ensemble, isQuorumOf } from "../base/ensemble.ts"
import { noId } from "../protocol/extensions/messages.ts"
import { identityIn } from "../store/storage/identity-record.ts"
import type { Facts } from "./facts.ts"

/** The audited servers, and the ensemble that their configuration names. */
export type Audited = Pick<Facts, "servers" | "ids" | "ensemble">

/** True if a configuration or the tree of a server names the members of the ensemble. */
export const areMembersKnown = ({ servers }: Audited): boolean =>
  servers.some(({ source, facts: { state } }) => source.configuration?.ensemble !== undefined || state?.membership !== undefined)

/** The newest members in the trees of the servers. */
export const storedMembers = ({ servers }: Audited): Ensemble | undefined =>
  servers.flatMap(({ facts: { state } }) => state?.membership ?? []).toSorted((a, b) => Number(b.version - a.version))[0]?.ensemble

/** True if `myid` names each server. */
export const areIdsKnown = ({ servers }: Audited): boolean => servers.every(({ source: { id } }) => id !== undefined)

/** The members that a configuration or the tree names, but whose files were not audited. */
export const absentMembers = (facts: Audited): { readonly ensemble: Ensemble; readonly ids: readonly number[] } => {
  const { ids, ensemble } = facts
  const absentFrom = ({ members }: Ensemble): readonly number[] => members.flatMap(({ id }) => (ids.includes(id) ? [] : [id]))
  const known = absentFrom(ensemble).length > 0 ? ensemble : (storedMembers(facts) ?? ensemble)
  return { ensemble: known, ids: areIdsKnown(facts) ? absentFrom(known) : [] }
}

/** All members, including those whose files were not audited. */
export const allMembers = (facts: Audited): Ensemble => {
  const { ensemble, ids } = absentMembers(facts)
  return ids.length > 0 ? ensemble : facts.ensemble
}

/** True if these servers are a quorum. */
export const areQuorum = (ensemble: Ensemble, voters: readonly number[]): boolean => isQuorumOf(ensemble, (id) => voters.includes(id))

/**
 * The ensemble of most servers with data, and the ids of the other ensembles by the positions of their servers. A server that has always been empty
 * starts anew instead.
 */
export const ensemblesOf = ({ servers }: Audited): { readonly own: number; readonly others: ReadonlyMap<number, number> } => {
  const known = servers.flatMap(({ facts: { names, state, loss } }, position) => {
    const { id } = identityIn(names.data.names, loss)
    return id === noId || state?.isEmpty === true ? [] : [[position, id] as const]
  })
  const countOf = (id: number): number => known.filter(([, other]) => other === id).length
  const own = known.map(([, id]) => id).toSorted((one, other) => countOf(other) - countOf(one))[0] ?? noId
  return { own, others: new Map(known.filter(([, id]) => id !== own)) }
}
