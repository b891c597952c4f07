/**
 * Within a bound, complete servers take exactly the steps of modules Composition and CompositionRounds: both have the same initial state, the same states, and the
 * same steps between them, with the same action names and parameters.
 */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { abstraction } from "../../../../properties/subjects/server/abstraction.ts"
import { type BoundName, boundNamed } from "../../../../properties/subjects/server/bounds.ts"
import type { Event } from "../../../../properties/subjects/server/events.ts"
import { beginningOf } from "../../../../properties/subjects/server/exploration.ts"
import { Packing } from "../../../../properties/subjects/server/packing.ts"
import { after, possible } from "../../../../properties/subjects/server/running.ts"
import { partOf, type World } from "../../../../properties/subjects/server/world.ts"
import { loadFiles, type Oracle } from "../../../../packages/tla/src/index.ts"
import { deep } from "../../../deep.ts"
import { missing } from "../../zab/explorer/spec-graph.ts"

const folder = fileURLToPath(new URL("../../../../spec/", import.meta.url))

/** The action of the specification for a step of the code, with its parameters. */
const stepName = ({ _tag, server, other }: Event, action: string, isLeader: boolean): string => {
  const [own, its] = [server + 1, other + 1]
  switch (_tag) {
    case "Notify":
      return `${action.startsWith("Hear") ? "HearVote" : action}(${own}, ${its})`
    case "Connect":
      return `Connect(${its}, ${own})`
    case "Deliver":
      return isLeader ? `LeaderReads(${own}, ${its})` : `LearnerReads(${own})`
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
type Graph = { readonly states: ReadonlySet<string>; readonly edges: ReadonlySet<string> }

const specGraph = (oracle: Oracle): Graph => {
  const { states, edges } = oracle.graph(1_000_000)
  const keys = states.map((state) => oracle.key(state).join(" "))
  const steps = edges.filter(({ from, to }) => from !== to)
  return {
    states: new Set(keys),
    edges: new Set(
      steps.map(
        ({ from, to, action, parameters }) =>
          `${keys[from]} ${action.replace(/^Rounds/, "")}(${parameters.map(({ value }) => value).join(", ")}) ${keys[to]}`,
      ),
    ),
  }
}

/** The variable that module CompositionRounds adds. */
const leavingIn = (world: World): readonly boolean[] =>
  world.stage.ensemble.members.map((_, at) => partOf(world, world.stage.layout.server(at)).peer?.leaving ?? false)

const codeGraph = (bound: BoundName, oracle: Oracle, hasRounds: boolean): Graph => {
  const { delays } = boundNamed(bound)
  const first = beginningOf({ bound, mutant: undefined, properties: [] })
  const packing = new Packing(first.stage)
  const known = new Map<string, string>()
  const open = [first]
  const keyOf = (world: typeof first): string => {
    const row = packing.pack(world).join()
    let key = known.get(row)
    if (key === undefined) {
      known.set(
        row,
        (key = oracle.key(oracle.state({ ...abstraction(world), ...(hasRounds ? { leaving: leavingIn(world) } : {}) })).join(" ")),
      )
      open.push(world)
    }
    return key
  }
  open.pop()
  keyOf(first)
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
  return { states: new Set(known.values()), edges }
}

type Model = { readonly model: string; readonly expected: { readonly distinct: number } }

describe("the state graph of complete servers", () => {
  it.each<[BoundName, string, "Composition" | "CompositionRounds"]>([
    ["pair-crash-delays", "servers-crash", "Composition"],
    ["pair-rounds-delays", "servers-rounds", "CompositionRounds"],
    ["pair-power", "servers-power", "CompositionRounds"],
    ["two-txns", "servers-two-txns", "CompositionRounds"],
    ["observer", "servers-observer", "CompositionRounds"],
    ["isolated", "servers-isolated", "CompositionRounds"],
    ...deep<[BoundName, string, "Composition" | "CompositionRounds"]>(
      ["start-delays", "servers", "Composition"],
      ["pair-losses-delays", "servers-losses", "CompositionRounds"],
      ["write-leave", "servers-leave", "CompositionRounds"],
      ["old-leader", "servers-old-leader", "CompositionRounds"],
    ),
  ])("is equal to that of the specification with the bound %s", async (bound, model, composition) => {
    const { oracle } = await loadFiles({
      module: `${folder}models/MC${composition}.tla`,
      config: `${folder}models/${model}.cfg`,
      searchPath: [folder],
    })
    const spec = specGraph(oracle)
    const code = codeGraph(bound, oracle, composition === "CompositionRounds")
    expect({ onlyInSpec: missing(spec.states, code.states), onlyInCode: missing(code.states, spec.states) }).toEqual({
      onlyInSpec: [],
      onlyInCode: [],
    })
    expect({ onlyInSpec: missing(spec.edges, code.edges), onlyInCode: missing(code.edges, spec.edges) }).toEqual({
      onlyInSpec: [],
      onlyInCode: [],
    })
    const { models } = JSON.parse(readFileSync(`${folder}manifest.json`, "utf8")) as { readonly models: readonly Model[] }
    expect(code.states.size).toBe(models.find((one) => one.model === model)?.expected.distinct)
  })
})
