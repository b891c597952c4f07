/**
 * Within a bound, complete servers with the settings and inputs of a process take the steps of module CompositionRounds: both have the same
 * initial state, the same states, and the same steps between them, with the same action names and parameters. A step of the code is an action,
 * together with the urgent steps that follow it in the specification. The same holds for ZooKeeper's peer alone, and module Peer.
 */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import type { ServerMutantName } from "../../../../../properties/mutants/server.ts"
import { abstraction } from "../../../../../properties/protocol/machine/abstraction.ts"
import { type BoundName, boundNamed } from "../../../../../properties/protocol/machine/bounds.ts"
import type { Event } from "../../../../../properties/protocol/machine/events.ts"
import { beginningIn } from "../../../../../properties/protocol/machine/exploration.ts"
import { Packing } from "../../../../../properties/protocol/machine/packing.ts"
import { after, possible } from "../../../../../properties/protocol/machine/running.ts"
import { partOf, type World } from "../../../../../properties/protocol/machine/world.ts"
import { type Oracle } from "../../../../../packages/tla/src/index.ts"
import { deep, isSlow, quick, slow } from "../../../../deep.ts"
import { missing } from "../../zab/explorer/spec-graph.ts"
import { loadModelNamed } from "../../../../../src/cli/spec/load.ts"
import { specFolder } from "../../../../../src/cli/spec/files.ts"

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

/** States by their values in the specification, and steps as `from action(parameters) to`. Steps that change nothing are omitted. */
type Graph = { readonly first: string; readonly states: ReadonlySet<string>; readonly edges: ReadonlySet<string> }

const isUrgent = ({ action }: { readonly action: string }): boolean => action === "RoundsReleasesVote" || action.endsWith("LooksAnew")

/** The graph of the specification between the states without an urgent step, and the number of all its states. */
const specGraph = (oracle: Oracle): Graph & { readonly distinct: number } => {
  const { states, edges } = oracle.graph(1_000_000)
  const keys = states.map((state) => oracle.key(state).join(" "))
  const urgent = new Map(edges.filter(isUrgent).map(({ from, to }) => [from, to]))
  // An urgent step must be the only step of its state, because otherwise the others would be lost here.
  expect(edges.filter(({ from, to }) => urgent.has(from) && urgent.get(from) !== to)).toEqual([])
  const endOf = (state: number): number => (urgent.has(state) ? endOf(urgent.get(state) ?? -1) : state)
  const steps = edges.filter((edge) => !isUrgent(edge) && edge.from !== endOf(edge.to))
  return {
    first: keys[0] ?? "",
    distinct: states.length,
    states: new Set(keys.filter((_, state) => !urgent.has(state))),
    edges: new Set(
      steps.map(
        ({ from, to, action, parameters }) =>
          `${keys[from]} ${action.replace(/^(?:Rounds|Peer)/, "")}(${parameters.map(({ value }) => value).join(", ")}) ${keys[endOf(to)]}`,
      ),
    ),
  }
}

const codeGraph = (bound: BoundName, oracle: Oracle, isPlain: boolean, mutant?: ServerMutantName): Graph => {
  const { delays } = boundNamed(bound)
  const first = beginningIn({ ...boundNamed(bound), isPlain }, mutant)
  const packing = new Packing(first.stage)
  const known = new Map<string, string>()
  const open: World[] = []
  const keyOf = (world: World): string => {
    const row = packing.pack(world).join()
    let key = known.get(row)
    if (key === undefined) {
      known.set(row, (key = oracle.key(oracle.state(abstraction(world))).join(" ")))
      open.push(world)
    }
    return key
  }
  const firstKey = keyOf(first)
  const edges = new Set<string>()
  for (let world = open.pop(); world !== undefined; world = open.pop()) {
    const from = keyOf(world)
    const events = possible(world)
    const next = delays ? undefined : events.find(({ _tag }) => _tag === "Notify")
    for (const event of next === undefined ? events : [next]) {
      const step = after(world, event)
      const to = keyOf(step.world)
      const isLeader = partOf(world, first.stage.layout.server(event.server)).peer?.zab.role === "LEADING"
      if (to !== from) edges.add(`${from} ${stepName(event, step.action, isLeader)} ${to}`)
    }
  }
  return { first: firstKey, states: new Set(known.values()), edges }
}

type Model = { readonly model: string; readonly expected: { readonly distinct: number } }

/** The graphs of a bound and of its model. The model must be the one that the manifest has checked. */
const graphsOf = async (bound: BoundName, model: string, mutant?: ServerMutantName): Promise<{ code: Graph; spec: Graph }> => {
  const isPlain = model.startsWith("peer-")
  const { oracle } = await loadModelNamed(model, isPlain ? "MCPeer" : "MCCompositionRounds")
  const spec = specGraph(oracle)
  const { models } = JSON.parse(readFileSync(`${specFolder}manifest.json`, "utf8")) as { readonly models: readonly Model[] }
  expect.soft(spec.distinct).toBe(models.find((one) => one.model === model)?.expected.distinct)
  return { code: codeGraph(bound, oracle, isPlain, mutant), spec }
}

/** Some states and steps of a graph that the other one lacks. */
const onlyIn = (one: Graph, other: Graph): readonly string[] => [
  ...(one.first === other.first ? [] : ["the first state"]),
  ...missing(one.states, other.states),
  ...missing(one.edges, other.edges),
]

const actionsIn = ({ edges }: Graph): ReadonlySet<string | undefined> => new Set([...edges].map((edge) => /(\w+)\(/.exec(edge)?.[1]))

// The largest graphs of the deep suite take several minutes of processor time.
describe("the state graph of complete servers", { timeout: 3_600_000 }, () => {
  it.each<[BoundName, string, string]>([
    ...quick<[BoundName, string, string]>(
      ["pair-crash-delays", "peer-crash", "Broadcasts"],
      ["pair-crash-delays", "servers-crash", "Stop"],
      ["pair-power", "servers-power", "LosePower"],
    ),
    ...slow<[BoundName, string, string]>(
      ["pair-rounds-delays", "servers-rounds", "LosesPeer"],
      ["pair-read-only", "servers-read-only", "ServesReaders"],
      ["two-txns", "servers-two-txns", "Broadcasts"],
      ["early-end-crash", "servers-early-end", "HoldsVote"],
      ["observer", "peer-observer", "AnswerObserver"],
      ["isolated", "peer-isolated", "Reunite"],
      ["observer", "servers-observer", "AnswerObserver"],
      ["isolated", "servers-isolated", "Reunite"],
      ...deep<[BoundName, string, string]>(
        ["start-delays", "servers", "HoldsVote"],
        ["pair-losses-delays", "servers-losses", "LosePower"],
        ["write-leave", "servers-leave", "Leave"],
        ["old-leader", "servers-old-leader", "Separate"],
      ),
    ),
  ])("with the bound %s is equal to that of the model %s, and has the action %s", async (bound, model, action) => {
    const { code, spec } = await graphsOf(bound, model)
    expect({ onlyInSpec: onlyIn(spec, code), onlyInCode: onlyIn(code, spec) }).toEqual({ onlyInSpec: [], onlyInCode: [] })
    expect(actionsIn(code)).toContain(action)
  })

  // The specification lets a leader choose between ResignsFor and LeaderReads. The code decides by the history that the learner has reported.
  it.skipIf(isSlow)("with the bound promised is a part of that of the model servers-promised", async () => {
    const { code, spec } = await graphsOf("promised", "servers-promised")
    expect(onlyIn(code, spec)).toEqual([])
    expect(actionsIn(code)).toContain("ResignsFor")
    expect(onlyIn(spec, code)).not.toEqual([])
  })

  it.skipIf(isSlow)("has steps that the specification lacks if servers serve until their disks are idle", async () => {
    const { code, spec } = await graphsOf("pair-read-only", "servers-read-only", "ServesUntilDiskIsIdle")
    expect(onlyIn(code, spec)).not.toEqual([])
  })
})
