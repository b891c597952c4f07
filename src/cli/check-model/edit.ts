/** The edit that `--changed` examines: its lines, and the models as they were before it. */
import { existsSync, readFileSync, realpathSync } from "node:fs"
import { basename, join, relative } from "node:path"
import type { ChangedLines } from "../../../packages/tla/report/changed-expressions.ts"
import { moduleCode } from "../../../packages/tla/report/module-code.ts"
import { changedLines } from "../changed-lines.ts"
import type { Job } from "../engines/engine.ts"
import { boundsIn, configurationText, withoutComments } from "../spec/configuration.ts"
import { modulesOf } from "../spec/dependencies.ts"
import type { Changes } from "./changes.ts"
import type { Unevaluated } from "./effect.ts"
import { textAt } from "./git.ts"
import type { Model } from "./manifest.ts"

export type Edit = {
  readonly commit: string
  readonly lines: ChangedLines
  /** The changed lines of the modules and configurations that no chosen model uses. */
  readonly unloaded: readonly Unevaluated[]
  /** The job that searches the state graph of the commit; undefined if the commit lacks the model. */
  readonly formerJob: (job: Job) => Job | undefined
  /** True if the edit changes more than comments in the files of a model. */
  readonly changesCode: (model: Model) => boolean
  /** True if the edit changes a constant, a constraint, the symmetry or the view of a model that the commit has. */
  readonly changesBounds: (model: Model) => boolean
}

/** The bounds of a configuration, with the definitions that they name, such as that of `Budget <- OneCrash`, and without their layout. */
const boundsText = (configuration: string, modules: readonly string[]): string => {
  // The root module is the first one, and its definitions take precedence.
  const definitions = modules.toReversed().flatMap((text) => withoutComments(text).split(/^(?=\S)/m))
  const byName = new Map(definitions.map((text) => [/^(\w+)\s*==/.exec(text)?.[1], text]))
  const parts = new Set(boundsIn(configuration))
  for (const part of parts) for (const [word] of part.matchAll(/\w+/g)) parts.add(byName.get(word) ?? "")
  return Array.from(parts, (part) => part.replaceAll(/\s/g, ""))
    .sort()
    .join("\n")
}

/** `chosen` are the models that will be checked. @throws Error if Git fails */
export const editSince = (
  commit: string,
  directory: string,
  library: readonly string[],
  changes: Changes,
  chosen: readonly Model[],
): Edit => {
  const paths = [...changes.used, ...changes.unused]
  const folder = realpathSync(directory)
  const former = new Map(paths.map((path) => [path, textAt(folder, commit, path)]))
  const ranges = new Map(
    paths
      .filter((path) => existsSync(join(folder, path)))
      .map((path) => [path, changedLines(moduleCode(former.get(path) ?? ""), moduleCode(readFileSync(join(folder, path), "utf8")))]),
  )
  const byModule = <T>(byPath: ReadonlyMap<string, T | undefined>): Record<string, T> =>
    Object.fromEntries(
      [...byPath].flatMap(([path, value]) => (path.endsWith(".tla") && value !== undefined ? [[basename(path, ".tla"), value]] : [])),
    )
  const moduleTexts = byModule(former)
  const read = (file: string): string => {
    const path = relative(folder, file)
    const text = former.has(path) ? former.get(path) : readFileSync(file, "utf8")
    if (text === undefined) throw new Error(`${path} is new`)
    return text
  }
  const formerConfiguration = ({ config }: Model): string | undefined => {
    try {
      return configurationText(join(folder, config), read)
    } catch {
      return undefined
    }
  }
  const formerJob = (job: Job): Job | undefined => {
    const configText = formerConfiguration(job.model)
    return configText === undefined
      ? undefined
      : { ...job, configText, moduleTexts, changedLines: {}, isGraphOnly: true, isExplained: false }
  }
  const searchPath = library.map((one) => join(folder, one))
  const changesBounds = (model: Model): boolean => {
    const before = formerConfiguration(model)
    if (before === undefined) return false
    const modules = modulesOf(join(folder, model.spec), searchPath)
    const formerModules = Array.from(modules, ([name, text]) => moduleTexts[name] ?? text)
    return boundsText(before, formerModules) !== boundsText(configurationText(join(folder, model.config)), [...modules.values()])
  }
  const loaded = new Set(chosen.flatMap(changes.usedBy))
  const unloaded = [...ranges]
    .filter(([path]) => !loaded.has(path))
    .flatMap(([path, some]) =>
      some.map(({ first }) => ({
        file: relative(process.cwd(), join(directory, path)),
        line: first,
        column: 1,
        text: "(no checked model uses this file)",
      })),
    )
  const changesCode = (model: Model): boolean => changes.usedBy(model).some((path) => ranges.get(path)?.length !== 0)
  return { commit, lines: byModule(ranges), unloaded, formerJob, changesCode, changesBounds }
}
