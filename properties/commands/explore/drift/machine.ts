/** Server state machines beside module CompositionRounds, and ZooKeeper's peer alone beside module Peer. */
import type { NativeState, Oracle, Successor } from "../../../../packages/tla/src/index.ts"
import { loadModelNamed } from "../../../../src/cli/spec/load.ts"
import type { ServerMutantName } from "../../../worlds/machine/mutants/server.ts"
import { abstraction } from "../../../worlds/machine/abstraction.ts"
import { type BoundName, boundNamed } from "../../../worlds/machine/bounds.ts"
import type { Event } from "../../../worlds/machine/events.ts"
import { beginningIn } from "../../../worlds/machine/exploration.ts"
import { Packing } from "../../../worlds/machine/packing.ts"
import { after, possible } from "../../../worlds/machine/running.ts"
import { partOf, type World } from "../../../worlds/machine/world.ts"
import type { Sides } from "./compare.ts"

/** The bound with the constants of each model. */
const bounds = {
  "peer-crash": "pair-crash-delays",
  "servers-crash": "pair-crash-delays",
  "servers-power": "pair-power",
  "servers-rounds": "pair-rounds-delays",
  "servers-read-only": "pair-read-only",
  "servers-two-txns": "two-txns",
  "servers-early-end": "early-end-crash",
  "peer-observer": "observer",
  "peer-isolated": "isolated",
  "servers-observer": "observer",
  "servers-isolated": "isolated",
  servers: "start-delays",
  "servers-losses": "pair-losses-delays",
  "servers-leave": "write-leave",
  "servers-old-leader": "old-leader",
  // This model has steps that the code never takes.
  "servers-promised": "promised",
} as const satisfies Readonly<Record<string, BoundName>>

export type MachineModel = keyof typeof bounds

export const machineModels = Object.keys(bounds) as readonly MachineModel[]

/** The action of the specification for a step of the code, with its parameters. */
const stepName = ({ _tag, server, other }: Event, action: string, isLeader: boolean): string => {
  const [own, its] = [server + 1, other + 1]
  switch (_tag) {
    case "Notify":
      // A vote that waits causes no action of the election.
      return `${action.startsWith("Hear") ? "HearVote" : action === "Notify" ? "HoldsVote" : action}(${own}, ${its})`
    case "LosePeer":
      return `LosesPeer(${own}, ${its})`
    case "TimerEnds":
      return `${other === 1 ? "ServesReaders" : action}(${own})`
    case "Connect":
      return `Connect(${its}, ${own})`
    case "Deliver":
      if (!isLeader) return `LearnerReads(${own})`
      return `${action === "LeaveOffice" || action === "Deliver" ? "ResignsFor" : "LeaderReads"}(${own}, ${its})`
    case "LoseLearner":
      return `Forgets(${own}, ${its})`
    case "Disk":
    case "Flush":
      return `Writes(${own})`
    case "Propose":
      return `Broadcasts(${own})`
    case "Crash":
      return `Stop(${own})`
    case "PowerLoss":
      return `LosePower(${own})`
    case "Cut":
      return `Separate(${own}, ${its})`
    case "Heal":
      return `Reunite(${own}, ${its})`
    case "LeaderLost":
    case "QuorumLost":
    case "HalfTick":
      return `Leave(${own})`
    default:
      return `${action}(${own})`
  }
}

const isUrgent = ({ action }: Successor): boolean => action === "RoundsReleasesVote" || action.endsWith("LooksAnew")

/** A step of the code is an action together with the urgent steps that follow it. `onState` is called once for each state. */
const withUrgentSteps = (oracle: Oracle, onState: () => void): ((state: NativeState) => readonly Successor[]) => {
  const known = new Map<string, readonly Successor[]>()
  const stepsFrom = (state: NativeState): readonly Successor[] => {
    const key = oracle.key(state).join()
    if (!known.has(key)) {
      known.set(key, oracle.successors(state))
      onState()
    }
    return known.get(key) ?? []
  }
  const endOf = (state: NativeState): NativeState => {
    const steps = stepsFrom(state)
    const urgent = steps.find(isUrgent)
    if (urgent === undefined) return state
    const rival = steps.find((step) => !oracle.equal(step.state, urgent.state))
    if (rival !== undefined) throw new Error(`the specification allows ${rival.action} before the urgent step ${urgent.action}`)
    return endOf(urgent.state)
  }
  return (state) =>
    stepsFrom(state).map((step) => ({ ...step, action: step.action.replace(/^(?:Rounds|Peer)/, ""), state: endOf(step.state) }))
}

/** `onState` counts the states of the model, also those before an urgent step. */
export const machineSides = async (model: MachineModel, mutant?: ServerMutantName, onState = (): void => {}): Promise<Sides<World>> => {
  const isPlain = model.startsWith("peer-")
  const { oracle } = await loadModelNamed(model, isPlain ? "MCPeer" : "MCCompositionRounds")
  const bound = boundNamed(bounds[model])
  const first = beginningIn({ ...bound, isPlain }, mutant)
  const packing = new Packing(first.stage)
  return {
    oracle,
    first,
    abstraction,
    ignoresStuttering: true,
    successors: withUrgentSteps(oracle, onState),
    keyOf: (world) => packing.pack(world).join(),
    steps: (before) => {
      const events = possible(before)
      const next = bound.delays ? undefined : events.find(({ _tag }) => _tag === "Notify")
      return (next === undefined ? events : [next]).map((event) => {
        const { world, action } = after(before, event)
        const isLeader = partOf(before, first.stage.layout.server(event.server)).peer?.zab.role === "LEADING"
        return { name: stepName(event, action, isLeader), world }
      })
    },
  }
}
