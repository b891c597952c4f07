/** The invariants and step properties of module SyncProperties, with the equivalent functions in code. */
import type { World } from "../world/world.ts"
import { type Change, changeOf } from "./change.ts"
import * as ofEnsembles from "./ensembles.ts"
import * as ofServers from "./servers.ts"

/** Returns true if an invariant holds in a state, provided that it held in the state before. */
export type Twin = (change: Change) => boolean

/** Only the first violated one is reported. So effects, such as lost transactions, come before their causes. */
const ofStates = {
  TypeOK: ofServers.typeOK,
  Restartable: ofServers.restartable,
  OneLeaderPerEpoch: ofEnsembles.oneLeaderPerEpoch,
  PrefixAgreement: ofServers.prefixAgreement,
  LocalPrimaryOrder: ofServers.localPrimaryOrder,
  GlobalPrimaryOrder: ofServers.globalPrimaryOrder,
  PrimaryIntegrity: ofEnsembles.primaryIntegrity,
  InitialHistoriesAgree: ofEnsembles.initialHistoriesAgree,
  CommittedIsDurable: ofEnsembles.committedIsDurable,
  LeaderIsComplete: ofServers.leaderIsComplete,
  Integrity: ofServers.integrity,
  EpochFilesSane: ofEnsembles.epochFilesSane,
  EstablishedIsAdopted: ofEnsembles.establishedIsAdopted,
  AckIsSound: ofEnsembles.ackIsSound,
  SynchronizedHoldsInitial: ofEnsembles.synchronizedHoldsInitial,
  HistoriesAgree: ofEnsembles.historiesAgree,
  AdvertisedIsDurable: ofServers.advertisedIsDurable,
  RecoveryIsPrefixInMemory: ofServers.recoveryIsPrefixInMemory,
  NoGaps: ofServers.noGaps,
  EqualZxidEqualTree: ofEnsembles.equalZxidEqualTree,
  PacketsAreLegal: ofServers.packetsAreLegal,
  TruncationIsPossible: ofServers.truncationIsPossible,
} as const satisfies Readonly<Record<string, Twin>>

const ofSteps = { EpochsNeverRegress: ofEnsembles.epochsNeverRegress } as const satisfies Readonly<Record<string, Twin>>

export const stateNames: readonly string[] = Object.keys(ofStates)
export const stepNames: readonly string[] = Object.keys(ofSteps)

export const twins = { ...ofStates, ...ofSteps }

export type InvariantName = keyof typeof twins

export const invariantNames = Object.keys(twins) as readonly InvariantName[]

const judges = Object.values(twins) as readonly Twin[]

/** The first violated invariant. The state `before` must violate none, because only the changed parts are checked. */
export const firstViolated = (before: World | undefined, world: World): InvariantName | undefined => {
  const change = changeOf(before, world)
  for (let at = 0; at < judges.length; at++) if (!judges[at]!(change)) return invariantNames[at]
  return undefined
}

export const allViolated = (before: World | undefined, world: World): readonly InvariantName[] => {
  const change = changeOf(before, world)
  return invariantNames.filter((name) => !twins[name](change))
}

/** Tells a user who has edited a formula that a check has not read it. */
export const twinsCaveat =
  "The invariants of SyncProperties.tla were checked as TypeScript functions, which ignore edits of that module; npm run check:model checks those."
