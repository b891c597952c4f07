/**
 * All mutants that server state machines can run: those of servers, and those of the election and of Zab, whose own simulations run them as well.
 *
 * Server state machines do not reveal all of them, at least not in 360,000 steps:
 *
 * - VoteOrderNotTotal, ZxidBeforeEpoch, WeightlessLeads, IgnoreRound, SameRoundAgain and NoLeaderCheck violate only promises of the election itself,
 *   which the campaign `elections` checks. Zab tolerates the wrong leaders: a leader refuses learners with newer histories, and serves only with a quorum.
 * - SnapLabelAhead and SnapSkipsQueue need a thread that applies commits later. Only Apache's servers have one. The campaign `zab` finds them.
 * - RejoinersCount, SnapKeepsLogTail and EpochBeforeHistory need a rare succession of leaders. The campaign `zab` reaches it sooner, because it lets any
 *   server lead whose history is the newest in some quorum.
 */
import { type RepairRules, repairRules } from "../../../../src/protocol/extensions/repair/state.ts"
import type { Input } from "../../../../src/protocol/server/state.ts"
import { isEstablished } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { rules as electionWorld, type Rules as ElectionWorldRules } from "../../elections/world/quorum-peer.ts"
import type { Rules } from "../world.ts"
import * as Zab from "../../zab/world/world.ts"
import { earlyCommitMutants } from "./early-commit.ts"
import { mutantNamed, mutantNames } from "../../elections/mutants/election.ts"
import { serverMutantNamed, serverMutantNames } from "./server.ts"
import { zabMutantNamed, zabMutantNames } from "../../zab/mutants/zab.ts"

/** Gives the faults of a simulated election to server state machines. */
const withElection = (rules: Rules, { election, raisedEpoch, processedWhenElected }: ElectionWorldRules): Rules => ({
  ...rules,
  server: { ...rules.server, election, raisedEpoch },
  around: (machine) => ({
    ...machine,
    step: (state, input) => {
      const result = machine.step(state, input)
      const { zab } = result.state
      if (processedWhenElected === electionWorld.processedWhenElected || state.zab.role === "LEADING" || zab.role !== "LEADING")
        return result
      const disk = { currentEpoch: zab.currentEpoch, acceptedEpoch: zab.acceptedEpoch, lastZxid: zab.lastLogged }
      return { ...result, state: { ...result.state, zab: { ...zab, processed: processedWhenElected(zab.processed, disk) } } }
    },
  }),
})

/**
 * Some mutants have a task that only flushes the log. A server has no input for its result, so the result passes through the server as this
 * input.
 */
const flushed = { _tag: "Logged", zxids: [] } as const

/** Gives the faults of simulated servers of Zab to server state machines. */
const withZab = (rules: Rules, { zab, disk, around }: Zab.Rules): Rules => ({
  ...rules,
  disk,
  around: ({ start, step }) => ({ start, step: (state, input) => step(state, (input._tag as string) === "Flushed" ? flushed : input) }),
  aroundZab: (machine) => {
    const step = around(machine)
    return (state, input) => step(state, input === flushed ? { _tag: "Flushed" } : input)
  },
  server: {
    ...rules.server,
    zab,
    mayLeave: disk.drains ? rules.server.mayLeave : () => true,
    finishedTaskCount: (input) => (input === flushed ? 1 : rules.server.finishedTaskCount(input)),
  },
})

/**
 * The mutants of the repair after a loss of files. Module RepairCore has the same faults; see repair-core.ts. The third one is ForgetsPromise there,
 * which is also the name of a mutant in server.ts.
 */
export const repairMutants: Readonly<Record<string, { readonly description: string; readonly replaced: Partial<RepairRules> }>> = {
  LostVotes: { description: "a server that has lost its files votes at once", replaced: { lossOf: () => undefined } },
  ReturnsEarly: {
    description: "a server under repair returns as soon as it follows an established leader, before it has the data",
    replaced: { mayReturn: ({ epoch }) => epoch !== 0 },
  },
  ForgetsPromiseInRepair: {
    description: "a server under repair returns as soon as an established leader has synchronized it, without a fresh commit",
    replaced: { mayReturn: isEstablished },
  },
}

export const repairMutantNames: readonly string[] = Object.keys(repairMutants)

/** True for a mutant that behaves correctly until a server loses its files. */
export const isRepairMutant = (name: string | undefined): boolean => name !== undefined && repairMutantNames.includes(name)

/** The mutants that misread an input. They need a standalone server or a backup. */
export const inputMutants: Readonly<
  Record<string, { readonly description: string; readonly breaks: string; readonly read: (input: Input) => Input }>
> = {
  StandaloneIgnored: {
    description: "new servers ignore the answer of a standalone member",
    breaks: "MayTakeRole",
    read: (input) => (input._tag === "StandaloneFound" ? { ...input, zxids: {} } : input),
  },
  NodesSeemRestored: {
    description: "an empty server takes each tree with nodes for a backup, also one of its own ensemble",
    breaks: "MayStartAnew",
    read: (input) =>
      input._tag === "Notified" && input.isEmpty === true && input.origin?.isEmpty === false
        ? { ...input, origin: { ...input.origin, restored: input.origin.restored ?? input.notification.notification } }
        : input,
  },
}

const misreading =
  (read: (input: Input) => Input) =>
  (rules: Rules): Rules => ({ ...rules, around: (machine) => ({ ...machine, step: (state, input) => machine.step(state, read(input)) }) })

const decorations: ReadonlyMap<string, (rules: Rules) => Rules> = new Map([
  ...serverMutantNames.map((name) => [name, serverMutantNamed(name).decorate] as const),
  ...Object.entries(repairMutants).map(
    ([name, { replaced }]) =>
      [name, (rules: Rules) => ({ ...rules, server: { ...rules.server, repair: { ...repairRules, ...replaced } } })] as const,
  ),
  ...Object.entries(inputMutants).map(([name, { read }]) => [name, misreading(read)] as const),
  ...Object.entries(earlyCommitMutants).map(
    ([name, { around }]) =>
      [name, (rules: Rules): Rules => ({ ...rules, around: ({ start, step }) => ({ start, step: around(step) }) })] as const,
  ),
  // NoFinalizeWait changes the connections, and not the state machine.
  ...mutantNames
    .filter((name) => name !== "NoFinalizeWait")
    .map((name) => [name, (rules: Rules) => withElection(rules, mutantNamed(name).decorate(electionWorld))] as const),
  ...zabMutantNames.map((name) => {
    // The election has a mutant with the same name.
    const own = name === "CountObservers" ? "CountObserversInZab" : name
    return [own, (rules: Rules) => withZab(rules, zabMutantNamed(name).decorate(Zab.protocol))] as const
  }),
])

export const machineMutantNames: readonly string[] = [...decorations.keys()]

/** The rules of servers with this fault. */
export const decorated = (rules: Rules, name: string): Rules => {
  const decorate = decorations.get(name)
  if (decorate === undefined) throw new RangeError(`there is no mutant ${name}`)
  return decorate(rules)
}
