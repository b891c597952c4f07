/** `npm run explore` without arguments: explores the quick bounds of the default server, and lists each feature with its bounds. */
import { setImmediate } from "node:timers/promises"
import { counted } from "../../../src/base/plural.ts"
import { type Exploration, explorationCommand } from "../../engine/explorer/command.ts"
import { count } from "../../engine/report/table.ts"
import { actionNames } from "../../worlds/machine/default/actions.ts"
import { quickBounds } from "../../worlds/machine/default/bounds.ts"
import * as Service from "../../worlds/service/bounds.ts"
import { machineExploration } from "./machine.ts"
import { serviceExploration } from "./service.ts"

/** An exploration with its quick bounds, and the actions that these must take for each feature. */
export type Part = {
  readonly exploration: Exploration<string, string>
  readonly bounds: Readonly<Record<string, { readonly features: readonly string[] }>>
  readonly actions: Readonly<Record<string, readonly string[]>>
}

export const parts: readonly Part[] = [
  { exploration: machineExploration as Part["exploration"], bounds: quickBounds, actions: actionNames },
  {
    exploration: serviceExploration as Part["exploration"],
    bounds: Object.fromEntries(Object.entries(Service.bounds).filter(([, { isQuick }]) => isQuick)),
    actions: Service.requiredActions,
  },
]

/** For each feature, its bounds in each exploration. */
const coverageOf = (some: readonly Part[]): readonly (readonly [feature: string, bounds: readonly (readonly string[])[]])[] =>
  [...new Set(some.flatMap(({ actions }) => Object.keys(actions)))].map((feature) => [
    feature,
    some.map(({ bounds }) => Object.keys(bounds).filter((name) => bounds[name]!.features.includes(feature))),
  ])

const unlimited = { maxStates: Number.POSITIVE_INFINITY, timeoutSeconds: Number.POSITIVE_INFINITY }

const silent = { nowMs: () => performance.now(), pause: setImmediate, report: () => undefined, isInterrupted: () => false }

/** Returns the exit code. */
export const exploreDefaultServer = async (some = parts, print = (line: string): void => console.log(line)): Promise<number> => {
  const problems: string[] = []
  let [states, bounds] = [0, 0]
  for (const part of some) {
    const { exploration, actions } = part
    const taken = new Set<string>()
    for (const bound of Object.keys(part.bounds)) {
      const found = await exploration.explore({ bound, mutant: undefined, properties: undefined }, unlimited, silent, 1)
      if (found.outcome._tag !== "Holds") return explorationCommand({ ...exploration, explore: async () => found }, ["--bound", bound])
      print(
        `${`${exploration.name} --bound ${bound}`.padEnd(38)}${count(found.distinct).padStart(9)} states${found.seconds.toFixed(1).padStart(7)} s`,
      )
      states += found.distinct
      bounds += 1
      for (const action of found.actions.keys()) taken.add(action)
    }
    for (const [feature, own] of Object.entries(actions))
      for (const action of own)
        if (!taken.has(action)) problems.push(`no bound of ${exploration.name} takes the action ${action} of ${feature}`)
  }
  for (const [feature, each] of coverageOf(some)) {
    print(`\n${feature}`)
    for (const [at, names] of each.entries()) if (names.length > 0) print(`  ${some[at]!.exploration.name}: ${names.join(", ")}`)
  }
  for (const { caveat } of some.map(({ exploration }) => exploration)) if (caveat !== undefined) print(`\n${caveat}`)
  print(`\nAll properties hold in the ${count(states)} states of ${counted(bounds, "bound")}.`)
  print(problems.length === 0 ? "Each action of each feature was taken." : `NOT COVERED:\n  ${problems.join("\n  ")}`)
  return problems.length === 0 ? 0 : 1
}
