/** The edit that `--changed` examines: its lines, and the models as they were before it. */
import { existsSync, readFileSync, realpathSync } from "node:fs"
import { basename, join, relative } from "node:path"
import type { ChangedLines } from "../../../packages/tla/report/changed-expressions.ts"
import { moduleCode } from "../../../packages/tla/report/module-code.ts"
import { changedLines } from "../changed-lines.ts"
import type { Job } from "../engines/engine.ts"
import { configurationText } from "../spec/configuration.ts"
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
}

/** `chosen` are the models that will be checked. @throws Error if Git fails */
export const editSince = (commit: string, directory: string, changes: Changes, chosen: readonly Model[]): Edit => {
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
  const formerJob = (job: Job): Job | undefined => {
    try {
      const configText = configurationText(join(folder, job.model.config), read)
      return { ...job, configText, moduleTexts, changedLines: {}, isGraphOnly: true, isExplained: false }
    } catch {
      return undefined
    }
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
  return { commit, lines: byModule(ranges), unloaded, formerJob }
}
