/**
 * The voters before a membership change by restarts. A server with the former list also follows a
 * leader with the new one, and can lead afterwards, with the former quorums. So each server records
 * the former voters until that is impossible, and no filler bypasses their quorums meanwhile. Under
 * a leader with the former list, the same record has the new voters as soon as a server hears of them.
 */
import { type Ensemble, type ServerId, votersOf } from "../../../base/ensemble.ts"
import { isInitial, newest } from "../../zookeeper/reconfiguration/membership.ts"
import { isEstablished } from "../../zookeeper/zab/state.ts"
import { changesWeights } from "../messages.ts"
import { peerOf } from "../peers.ts"
import { listOf } from "./last-voters.ts"
import { filesOf, isForeign } from "./origins.ts"
import type { Identity, List, State, View } from "./state.ts"

type Voters = readonly ServerId[]

const areSame = (one: Voters, other: Voters): boolean => one.join() === other.join()

const areSameLists = (one: List, other: List): boolean =>
  areSame(one.voters, other.voters) && one.weights === other.weights

/** The list in the configuration of a server; empty if it is unknown. */
const listedBy = ({ identity, election, reader }: State, id: ServerId): List => {
  if (id === election.settings.self) return listOf(election.settings.ensemble)
  const text = identity?.configurations[id]
  const configuration = text === undefined ? undefined : reader?.inText(text)
  return configuration === undefined ? { voters: [] } : listOf(configuration.ensemble)
}

/**
 * The voters of a leader, and those that an uncommitted reconfiguration removes. The others can
 * discard that change and go on with them, so a server under repair must still miss them.
 */
export const listToRecord = (
  { members, zab }: State,
  identity: Identity,
  { ensemble, version }: { readonly ensemble: Ensemble; readonly version?: bigint },
): List => {
  const list = listOf(ensemble)
  if (members === undefined || isInitial({ version: version ?? members.last.version })) return list
  const committed = isEstablished(zab) ? votersOf(newest(members.inFiles, members.inTree).ensemble) : identity.voters
  return { ...list, voters: [...new Set([...list.voters, ...committed])].toSorted((one, other) => one - other) }
}

/**
 * The former voters that a server records beside those of its leader. A server without records
 * takes them from the notifications of the others. (Spec: FormerBeside in module Shortage.)
 */
export const formerBeside = (state: State, identity: Identity, list: List): Voters | undefined => {
  // A reconfiguration ends the former quorums by itself.
  if (state.members !== undefined) return undefined
  if (areSameLists(list, identity)) return identity.former
  const { voters, weights } = list
  const servers = [state.election.settings.self, ...voters]
  const lists = [identity, ...servers.map((id) => listedBy(state, id))].filter((one) => one.voters.length > 0)
  const records = [identity, ...servers.map((id) => identity.origins[id])]
  if (lists.some((one) => one.weights !== weights) || records.some(changesWeights)) return voters
  const seen = servers.flatMap((id) => {
    const origin = identity.origins[id]
    return [origin?.former ?? [], origin?.voters ?? [], listedBy(state, id).voters]
  })
  return [identity.former ?? [], identity.voters, ...seen].find((one) => one.length > 0 && !areSame(one, voters))
}

/**
 * The voters in the lines of a server, if they differ from those of this server's leader. That server can
 * lead with them while this server is away. (Spec: HeardLists in module Shortage.)
 */
export const heardVoters = (state: State, identity: Identity): Voters | undefined => {
  if (state.members !== undefined || identity.voters.length === 0) return undefined
  for (const id of [state.election.settings.self, ...Object.keys(identity.configurations).map(Number)]) {
    const list = listedBy(state, id)
    if (list.voters.includes(id) && !areSameLists(list, identity) && !isForeign(state, identity.origins[id]?.id))
      return list.voters
  }
  return undefined
}

/**
 * The remaining former voters that are not known to have restarted with the new list, or that have
 * been in a later epoch. The server must be in an established epoch.
 */
export const unchangedVoters = (view: View, { voters, weights, former = [], origins }: Identity): Voters => {
  const { state } = view
  const hasChanged = (id: ServerId): boolean => {
    if (!areSameLists(listedBy(state, id), { voters, weights })) return false
    if (id === state.election.settings.self) return filesOf(view) === "intact"
    const { last } = peerOf(state.peers, id)
    return (
      (origins[id]?.files ?? "intact") === "intact" && last !== undefined && last.peerEpoch <= state.zab.currentEpoch
    )
  }
  return former.filter((id) => voters.includes(id) && !hasChanged(id))
}

/** True if the former voters can commit nothing that this server lacks. (Spec: MayForget in module Shortage.) */
export const mayForgetFormer = (view: View, identity: Identity): boolean => unchangedVoters(view, identity).length === 0
