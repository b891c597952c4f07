/** Finds the first call to which a mutant of the service reacts differently. The service hides its state, so its outputs are compared. */
import type { DeviatingStep } from "../../../src/cli/report/deviation.ts"
import { briefText } from "../../engine/report/brief-text.ts"
import { type BoundName, bounds } from "./bounds.ts"
import { eventsIn, stepperOf } from "./events.ts"
import { type Histories, historiesOf } from "./histories.ts"
import type { Input, Output } from "./messages.ts"
import type { Rules } from "./rules.ts"

const inputText = (input: Input): string => {
  if (input._tag === "Received") return `${input.packet._tag} from ${input.from}`
  if (input._tag === "Request") return `${input.request._tag} of ${input.connection}`
  return "connection" in input ? `${input._tag}(${input.connection})` : input._tag
}

const outputText = (output: Output): string => {
  switch (output._tag) {
    case "Send":
      return `sends ${output.packet._tag === "REQUEST" ? `REQUEST (xid ${output.packet.request.cxid})` : briefText(output.packet)} to ${output.to ?? "its leader"}`
    case "Proposed":
      return `proposes ${output.txn.record.txn._tag} ${briefText(output.txn)}`
    case "Frame":
      return `sends a frame ${briefText(output.header)} to ${output.connection}`
    case "Greeted":
      return `${output.session === 0n ? "refuses" : "accepts"} ${output.connection}`
    case "Paused":
      return `${output.isPaused ? "pauses" : "resumes"} ${output.connection}`
    case "Closed":
      return `closes ${output.connection} (${output.reason})`
    default:
      return briefText(output)
  }
}

export type Path = { readonly bound: BoundName; readonly path: readonly number[] }

/** The outputs of one call of a service, in the step with this index. */
type Reaction = { readonly step: number; readonly what: string; readonly outputs: readonly string[] }

const unchecked: Rules = { initial: { values: [], next: new Map() }, follow: (state) => ({ state }) }

/** The reactions of the service that this thread has loaded. They end early if the path is impossible for it. */
export const reactionsOf = async ({ bound, path: [index = 0, ...codes] }: Path): Promise<readonly Reaction[]> => {
  const scenario = bounds[bound].scenarios[index]!
  const histories = historiesOf(scenario, unchecked)
  const reactions: Reaction[] = []
  let step = 0
  const recording: Histories = (id, before, call) => {
    const history = histories(id, before, call)
    const texts = history.outputs.filter(({ _tag }) => _tag !== "Counted").map(outputText)
    const outputs = history.violation === undefined ? texts : ["throws an exception"]
    reactions.push({ step, what: `server ${id}: the reaction to ${inputText(call.input)}`, outputs })
    return history
  }
  const take = stepperOf(scenario, recording, () => undefined)
  let { world } = take()
  for (const code of codes) {
    const event = eventsIn(world, scenario)[code]
    if (event === undefined) break
    step += 1
    world = take(world, event).world
  }
  return reactions
}

export const deviationOf = async (path: Path, correct: readonly Reaction[]): Promise<DeviatingStep | undefined> => {
  for (const [at, { step, what, outputs }] of (await reactionsOf(path)).entries()) {
    const other = correct[at]?.outputs ?? outputs
    if (other.join() === outputs.join()) continue
    // A report clips long notes, so the outputs that both have at first are left out.
    const same = [...outputs, undefined].findIndex((text, index) => text !== other[index])
    const listed = (texts: readonly string[]): string => `[${[...(same === 0 ? [] : ["…"]), ...texts.slice(same)].join(", ")}]`
    return { _tag: "Values", step, values: [{ what, here: listed(outputs), correct: listed(other) }] }
  }
  return undefined
}
