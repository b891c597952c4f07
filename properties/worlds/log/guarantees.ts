/** Checks the safety of a replicated log by the formulas of the module LogOutcomes. progress.ts checks its liveness. */
import { loadFiles, type PlainState, type Spec } from "../../../packages/tla/src/index.ts"
import { specFolder, specSearchPath } from "../../../src/cli/spec/files.ts"
import { causeIn } from "../../../src/cli/spec/cause.ts"
import { SubjectError } from "../../engine/subject/subject-error.ts"
import type { Judge } from "../../engine/walk/walk.ts"
import type { World } from "./world.ts"

export const guarantees = ["OneLeaderPerEpoch", "PrefixAgreement", "RecoveryIsPrefix", "Linearizable", "AtMostOnce", "Progress"] as const

/** A compiled specification never frees its values, so it is replaced after this number of uses. */
const usesPerCompilation = 200

let compiled: Spec | undefined
let uses = 0

const specification = async (): Promise<Spec> => {
  const folder = `${specFolder}traces/`
  compiled ??= await loadFiles({ module: `${folder}LogOutcomes.tla`, config: `${folder}log-outcomes.cfg`, searchPath: specSearchPath() })
  if (++uses % usesPerCompilation === 0) compiled = compiled.withConstants({})
  return compiled
}

const abstraction = ({ leaders, committed, servers, effects }: World): PlainState => ({
  initial: leaders,
  committed,
  running: servers.map(({ process }) => process !== undefined),
  delivered: servers.map(({ process }) => process?.delivered ?? []),
  recovered: servers.map(({ recovered }) => recovered),
  replies: effects.flatMap((effect) => ("reply" in effect ? [effect.reply] : [])),
})

/** Only replies and these outputs can make a formula false. */
const reports: ReadonlySet<string> = new Set(["Lead", "Deliver", "Restore", "Fail"])

export const judges = async ({ name, part }: World, only: string | undefined): Promise<() => Judge<World>> => {
  if (only === "AtMostOnce" && !part.declared.deliversOnce)
    throw new SubjectError(name, "--property AtMostOnce needs the declaration deliversOnce")
  const { inspector } = await specification()
  const inspections = inspector.inspections.filter(
    ({ check }) => check === (only ?? check) && (check !== "AtMostOnce" || part.declared.deliversOnce),
  )
  return () => {
    let isFirst = true
    return (world) => {
      if (!isFirst && !world.effects.some((effect) => "reply" in effect || ("output" in effect && reports.has(effect.output._tag))))
        return undefined
      isFirst = false
      const state = abstraction(world)
      return inspections.find((one) => !inspector.inspect(one, (variable) => state[inspector.variables[variable]!]!).holds)?.check
    }
  }
}

export const causeOf = async (property: string, _before: World, after: World) =>
  property === "Progress" ? null : causeIn(await specification(), property, [abstraction(after)])
