/** Subjects that are JavaScript modules: the state machines of src/, also with mutants. */
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { type MutantName, mutantNamed } from "../../../properties/worlds/elections/mutants/election.ts"
import { type ServerMutantName, serverMutantNamed } from "../../../properties/worlds/machine/mutants/server.ts"
import { type ZabMutantName, zabMutantNamed } from "../../../properties/worlds/zab/mutants/zab.ts"
import * as ElectionWorld from "../../../properties/worlds/elections/world/world.ts"
import * as ServerWorld from "../../../properties/worlds/machine/world.ts"
import { type Machine, withCommitThread } from "../../../properties/worlds/zab/world/machine.ts"
import { protocol } from "../../../properties/worlds/zab/world/world.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import { createServer, type Input as ServerInput, type State as AdaptedState } from "../../../src/protocol/adapter.ts"
import { createZab } from "../../../src/protocol/server/server.ts"
import type { Input, Output, Server, State as ServerState, StepResult } from "../../../src/protocol/server/state.ts"
import type { Answer, ElectionPart, FollowerPart, PartName, ServerPart, VisibleServer, ZabPart } from "../../../src/protocol/subject.ts"
import * as Election from "../../../src/protocol/zookeeper/election/election.ts"
import { initial, type State } from "../../../src/protocol/zookeeper/zab/state.ts"

/** The state machine of a mutant, or the correct one. */
const machineOf = (mutant: ZabMutantName | undefined): Machine => {
  const { around, zab } = mutant === undefined ? protocol : zabMutantNamed(mutant).decorate(protocol)
  return around(createZab(zab) as Machine)
}

export const zabPart = (mutant?: ZabMutantName, appliesLater = false): ZabPart<State> => {
  const machine = appliesLater ? withCommitThread(machineOf(mutant)) : machineOf(mutant)
  return {
    start: (settings, recovered) => ({ state: initial(settings, recovered), outputs: [] }),
    step: machine,
    appliesLater,
    supportsObservers: true,
    supportsWeights: true,
  }
}

export const followerPart = (mutant?: ZabMutantName): FollowerPart<State> => ({
  start: (settings, recovered) => ({ state: { ...initial(settings, recovered), barred: recovered.barred }, outputs: [] }),
  step: machineOf(mutant) as FollowerPart<State>["step"],
  supportsObservers: true,
})

/** A follower that fails if it gets a packet after it has refused one, which ends the connection. */
export const strictFollowerPart = (): FollowerPart<State & { readonly hasRefused?: boolean }> => {
  const part = followerPart()
  return {
    ...part,
    step: (state, input) => {
      if (state.hasRefused === true && input._tag === "Received") throw new Error("the connection has ended")
      const { state: after, outputs } = part.step(state, input)
      return { state: outputs.some(({ _tag }) => _tag === "Violation") ? { ...after, hasRefused: true } : after, outputs }
    },
  }
}

/** The server state machine, or a mutant of it. If `hides` is true, the state shows only the required fields. */
export const serverPart = (mutant?: ServerMutantName, hides = false): ServerPart => {
  const { around, server } = mutant === undefined ? ServerWorld.protocol : serverMutantNamed(mutant).decorate(ServerWorld.protocol)
  const machine = around(createServer(server) as unknown as Server)
  // Mutants see the end of a connection as a process reports it.
  const step = (state: ServerState, input: ServerInput): StepResult =>
    machine.step(
      state,
      input._tag === "LeaderLost"
        ? { _tag: "ConnectionLost", other: state.zab.leader, why: "closed", isReplaced: false }
        : (input as Input),
    )
  const answer = ({ state, outputs }: Pick<StepResult, "state" | "outputs">): Answer<VisibleServer, Output> => {
    const { state: role, clock, vote } = state.election
    const hidden: VisibleServer & { readonly complete: ServerState } = { election: { state: role, clock, vote }, complete: state }
    return { state: hides ? hidden : (state as AdaptedState), outputs }
  }
  return {
    start: (settings, recovered) => answer(machine.start(settings, recovered)),
    step: (state, input) => answer(step("complete" in state ? (state.complete as ServerState) : (state as unknown as ServerState), input)),
    supportsObservers: true,
  }
}

type ElectionMemory = Election.State & {
  /** The zxid that a new leader claims before its epoch is established. Only one mutant claims another one than that of its disk. */
  readonly claimed: Zxid | undefined
  readonly unread: readonly Election.Input[]
}

/** The election, or a mutant of it. */
export const electionPart = (mutant?: MutantName): ElectionPart<ElectionMemory> => {
  const rules = mutant === undefined ? ElectionWorld.protocol : mutantNamed(mutant).decorate(ElectionWorld.protocol)
  const elect = Election.createElection(rules.election)
  const take = (state: ElectionMemory, input: Election.Input): Answer<ElectionMemory, Election.Output> => {
    const { state: after, outputs } = elect(state, input)
    return { state: { ...after, claimed: state.claimed, unread: state.unread }, outputs }
  }
  const step = (state: ElectionMemory, input: Election.Input): Answer<ElectionMemory, Election.Output> => {
    if (input._tag === "LookForLeader") return take({ ...state, claimed: undefined }, { ...input, zxid: state.claimed ?? input.zxid })
    if (input._tag === "EpochRaised")
      return take({ ...state, claimed: undefined }, { ...input, peerEpoch: rules.raisedEpoch(state.vote.peerEpoch, input.peerEpoch) })
    if (input._tag === "Received" && state.waiting && !rules.polls)
      return { state: { ...state, unread: [...state.unread, input] }, outputs: [] }
    const result = take({ ...state, unread: [] }, input)
    const { epoch, counter } = state.own.zxid
    const disk = { currentEpoch: state.own.peerEpoch, acceptedEpoch: state.own.peerEpoch, lastZxid: state.own.zxid }
    const claimed = rules.processedWhenElected(state.own.zxid, disk)
    const isElected = state.state === "LOOKING" && result.state.state === "LEADING"
    const claims = isElected && (claimed.epoch !== epoch || claimed.counter !== counter)
    // Notifications that have waited are read now.
    return state.unread.reduce<Answer<ElectionMemory, Election.Output>>(
      (sum, one) => {
        const next = step(sum.state, one)
        return { state: next.state, outputs: [...sum.outputs, ...next.outputs] }
      },
      claims ? { ...result, state: { ...result.state, claimed } } : result,
    )
  }
  return {
    start: (settings) => ({ state: { ...Election.initial(settings), claimed: undefined, unread: [] }, outputs: [] }),
    step,
    supportsObservers: true,
    supportsWeights: true,
  }
}

/** Writes a module that exports a part, and returns its path. `call` is a call of a function in this file. */
export const moduleWith = (part: PartName, call: string): string => {
  const file = join(mkdtempSync(join(tmpdir(), "zoocheck-module-")), "subject.mjs")
  const here = fileURLToPath(import.meta.url)
  writeFileSync(
    file,
    `import { electionPart, followerPart, serverPart, strictFollowerPart, zabPart } from ${JSON.stringify(here)}\nexport const ${part} = ${call}\n`,
  )
  return file
}
