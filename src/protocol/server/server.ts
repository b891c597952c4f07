/**
 * The server state machine, a pure function: ZooKeeper's peer with all extensions. Processes run
 * this one. order.ts joins the parts. (Spec: module CompositionRounds.)
 */
import type { Zxid } from "../../base/zxid.ts"
import { bootstrapOf } from "../extensions/bootstrap/bootstrap.ts"
import { identityAtStart } from "../extensions/identity/state.ts"
import { atStart, repairRules } from "../extensions/repair/state.ts"
import { noStalls } from "../extensions/stalls/stalls.ts"
import { createElection } from "../zookeeper/election/election.ts"
import * as Peer from "../zookeeper/peer/peer.ts"
import { acceptsWrites } from "../zookeeper/peer/roles.ts"
import { nextZxid } from "../zookeeper/zab/leader.ts"
import type { Rules as ZabRules } from "../zookeeper/zab/rules.ts"
import { createZab as createPlainZab, type Zab } from "../zookeeper/zab/zab.ts"
import { Draft, type Parts } from "./draft.ts"
import { complete, hooks, take, zabHooks } from "./order.ts"
import { type Rules, rules as protocol } from "./rules.ts"
import type { Input, Recovered, Server, Settings, State, StepResult } from "./state.ts"

/** The state of a server that has read its disk, before its first election round. */
export const initial = (settings: Settings, recovered: Recovered): State => {
  const peer = Peer.initial(settings, recovered)
  // Each step copies the state. V8 would store the fields after a spread in a second object.
  return {
    election: peer.election,
    zab: peer.zab,
    unfinishedTasks: peer.unfinishedTasks,
    rolePhase: peer.rolePhase,
    isAppointed: peer.isAppointed,
    next: peer.next,
    members: peer.members,
    reader: peer.reader,
    held: peer.held,
    isReadOnly: peer.isReadOnly,
    end: { ...peer.end, settings: settings.role },
    peers: {},
    hasPausedWrites: false,
    nominee: undefined,
    repair: undefined,
    knownCommit: recovered.knownCommit,
    identity: recovered.identity && identityAtStart(recovered.identity, recovered.loss === undefined),
    founding: bootstrapOf(settings.role.asksStandalone, recovered.isInitialized),
    confirmation: undefined,
    hasServed: false,
    earlyCommit: undefined,
    heartbeats: undefined,
    pacing: undefined,
    stop: "none",
    handOver: undefined,
    synchronizedLast: [],
    unasked: [],
    stalls: noStalls,
  }
}

/** Creates the reducer of Zab for a set of rules, with the parts that the extensions have in it. */
export const createZab = (rules: ZabRules): Zab => createPlainZab(rules, zabHooks(rules))

const resultOf = ({ state, outputs, action, moves }: Draft): StepResult => ({ state, outputs, action, moves })

/** Creates a state machine in which `handle` takes each input. */
export const machineOf = <Given>(
  rules: Rules,
  zab: Zab,
  handle: (step: Draft, input: Given) => void,
): Server<Given> => {
  const election = createElection(rules.election)
  const parts: Parts = { rules, repairRules: rules.repair ?? repairRules, election, zab, hooks }
  return {
    start: (settings, recovered) => {
      const step = new Draft(parts, initial(settings, recovered))
      step.set({ repair: atStart(parts.repairRules.lossOf(recovered.loss)) })
      if (recovered.hasCopiedTree === true) step.set({ copyAgreesWith: [] })
      Peer.start(step)
      return resultOf(step)
    },
    step: (state, input) => {
      const step = new Draft(parts, state)
      handle(step, input)
      complete(step, state)
      return resultOf(step)
    },
  }
}

/** Creates the state machine for a set of rules. `zab` is the part between two elections. */
export const createServer = (rules: Rules, zab: Zab = createZab(rules.zab)): Server => machineOf(rules, zab, take)

/** The state machine of the protocol. */
export const server: Server = createServer(protocol)

/**
 * The input that proposes a transaction; undefined if this server cannot propose anything. A
 * transaction depends on its zxid, so `make` gets it. `make` is not called if the epoch has no zxid
 * left. The leader then resigns.
 */
export const proposalOf = (state: State, make: (zxid: Zxid) => unknown): Input | undefined => {
  if (!acceptsWrites(state) || state.hasPausedWrites) return undefined
  const zxid = nextZxid(protocol.zab, state.zab)
  return { _tag: "Propose", payload: zxid === undefined ? undefined : make(zxid) }
}
