/**
 * The entry point `zoocheck/protocol`: the state machines that the servers run, and the types of
 * other implementations that campaigns and explorations can test. All functions are pure.
 * docs/protocol.md explains how to run them.
 */
import type { ConfigurationReader } from "./zookeeper/reconfiguration/membership.ts"
import type { Server } from "./adapter.ts"

export {
  type Ensemble,
  ensembleOf,
  isQuorum,
  isVoter,
  majority,
  type Member,
  nobody,
  type ServerId,
} from "../base/ensemble.ts"
export { compare as compareZxids, type Zxid } from "../base/zxid.ts"

export { createElection, initial as initialElection, times as electionTimes } from "./zookeeper/election/election.ts"
export type {
  Action as ElectionAction,
  Input as ElectionInput,
  Output as ElectionOutput,
  Settings as ElectionSettings,
  State as ElectionState,
  StepResult as ElectionStep,
} from "./zookeeper/election/election.ts"
export type { Notification, ServerState as ElectionRole, Vote } from "./zookeeper/election/notification.ts"
export type { Rules as ElectionRules } from "./zookeeper/election/rules.ts"

export { initial as initialZab } from "./zookeeper/zab/state.ts"
export type {
  Action as ZabAction,
  Input as StrictZabInput,
  Output as ZabOutput,
  Recovered,
  Settings as ZabSettings,
  State as ZabState,
  StepResult as ZabStep,
} from "./zookeeper/zab/state.ts"
export type { DiskResult, DiskTask } from "./zookeeper/zab/disk-task.ts"
export type { LeaderPacket, LearnerPacket, Packet, Txn } from "./zookeeper/zab/packet.ts"
export type { Rules as ZabRules } from "./zookeeper/zab/rules.ts"
export { createZab } from "./server/server.ts"
export type { Zab } from "./zookeeper/zab/zab.ts"

export { emptyDisk, peerSettings } from "./defaults.ts"
export { createPeer } from "./guarded-peer.ts"
export { createPeer as createPlainPeer, type Peer } from "./zookeeper/peer/peer.ts"
export type {
  Input as PeerInput,
  Output as PeerOutput,
  Settings as PeerSettings,
  State as PeerState,
  StepResult as PeerStep,
} from "./zookeeper/peer/state.ts"

export { pauses as rolePauses } from "./zookeeper/peer/roles.ts"
export { type Rules, rules } from "./server/rules.ts"
export type { Action as ServerAction } from "./zookeeper/peer/state.ts"
export { createServer } from "./adapter.ts"
export type {
  ExportedZabInput as ZabInput,
  Input as ServerInput,
  MachineState,
  RoleSettings,
  Server,
  Settings as ServerSettings,
  State as ServerState,
  StepResult as ServerStep,
} from "./adapter.ts"

export type {
  FullLogOutput,
  LogInput,
  LogLineOutput,
  LogOutput,
  LogRecovered,
  LogRequest,
  LogSettings,
} from "./log-part.ts"
export { partNames } from "./subject.ts"
export type {
  Answer,
  Declared,
  ElectionPart,
  FollowerInput,
  FollowerOutput,
  FollowerPart,
  FollowerRecovered,
  FullLogPart,
  LogPart,
  Part,
  PartName,
  ServerOutput,
  ServerPart,
  Subject,
  VisibleElection,
  VisibleServer,
  ZabPart,
  ZabPartInput,
  ZabPartOutput,
} from "./subject.ts"

/**
 * Returns the server, with this `reader` in its settings.
 * @deprecated `createServer` alone creates a server state machine. Put `reader` into its settings.
 */
export const createMember = (server: Server, reader?: ConfigurationReader): Server =>
  reader === undefined
    ? server
    : { ...server, start: (settings, recovered) => server.start({ ...settings, reader }, recovered) }
