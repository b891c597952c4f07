/** Names the server and the values that violate a property in a run with a clock. */
import { briefText } from "../../../engine/report/brief-text.ts"
import { type Reading, readingIn, readingLines, readingsOf } from "../../../engine/report/readings.ts"
import type { Step } from "../../../engine/walk/walk.ts"
import { loadContract } from "../../../worlds/timed/contract.ts"
import type { Event } from "../../../worlds/timed/events.ts"
import { type Moment, processAt, serverAt, type World } from "../../../worlds/timed/world.ts"
import { violatorsIn } from "../../machine/violators.ts"
import { type Culprit, momentJudge } from "./judge.ts"
import { momentsOf, timeOf } from "./report.ts"

/** The objects in which a server has its state. */
const partsOf = (world: World, at: number): readonly unknown[] => [serverAt(world, at), serverAt(world, at).peer, processAt(world, at)]

const ownersIn = (world: World, suffix: string): readonly (readonly [unknown, string])[] =>
  world.stage.ensemble.members.flatMap(({ id }, at) => partsOf(world, at).map((part) => [part ?? {}, `server ${id}${suffix}`] as const))

const originsMax = 3

/** The last steps that have written the values of a state. The diagram has only the variables of the protocol, and hides heartbeats. */
const originLines = (readings: readonly Reading[], world: World, moments: readonly Moment[]): readonly string[] => {
  const written = new Map<number, readonly Reading[]>()
  for (const reading of readings)
    for (const at of world.stage.ensemble.members.keys()) {
      const place = partsOf(world, at).indexOf(reading.part)
      if (place === -1) continue
      const index = moments.findLastIndex(({ before }) => readingIn(partsOf(before, at)[place], reading.keys) !== reading.text)
      if (index !== -1) written.set(index, [...(written.get(index) ?? []), reading])
    }
  const last = [...written].toSorted(([one], [other]) => one - other).slice(-originsMax)
  return last.map(([index, its]) => {
    const { after, taken, action } = moments[index]!
    const input = taken.findLast(({ state }) => its[0]!.owner === `server ${state.zab.settings.self}`)?.input
    const cause = input === undefined ? action : briefText(input)
    return `  ${its[0]!.owner} has set ${its.map(({ text }) => text).join(", ")} at ${timeOf(after).trim()}, on ${cause}`
  })
}

/** `moments` ends with the violating one. */
const culpritLines = ({ holds, step, output }: Culprit, moments: readonly Moment[]): readonly string[] => {
  const { before, after } = moments.at(-1)!
  const time = timeOf(after).trim()
  if (step === undefined) {
    const readings = readingsOf(holds, new Map(ownersIn(before, "")))
    const values = [...readingLines(readings), ...originLines(readings, before, moments.slice(0, -1))]
    return [`Violated at ${time}, while no step is due${values.length === 0 ? "." : ", with these values:"}`, ...values]
  }
  const server = `server ${step.state.zab.settings.self}`
  const owners = new Map([...ownersIn(before, " before the step"), ...ownersIn(after, ""), [step.state, server]])
  if (step.before !== undefined) owners.set(step.before, `${server} before the step`)
  return [
    `Violated by ${server} at ${time}, with these values:`,
    `  input: ${step.input === undefined ? "its start" : briefText(step.input)}`,
    output === undefined ? `  outputs: ${briefText(step.outputs)}` : `  output: ${briefText(output)}`,
    ...readingLines(readingsOf(holds, owners)),
  ]
}

export const violatorsOf = async (property: string, first: World, steps: readonly Step<World, Event>[]): Promise<readonly string[]> => {
  const { judge, culprit } = momentJudge(await loadContract(), first, property)
  const moments = momentsOf(steps)
  const at = moments.findIndex((moment) => judge(moment) !== undefined)
  if (at === -1) return []
  const [found, run] = [culprit(), moments.slice(0, at + 1)]
  return found ? culpritLines(found, run) : violatorsIn(property, [first, ...run.map(({ after }) => after)])
}
