/** The edits since a commit, and the parts of each that a check must reach. */
import { existsSync, readFileSync, statSync } from "node:fs"
import { basename, dirname, join } from "node:path"
import { moduleCode } from "../../packages/tla/report/module-code.ts"
import { textAt } from "../../src/cli/check-model/git.ts"
import { filesChangedSince, filesContaining } from "./git.ts"
import { differOnlyInComments, probed, type Target } from "./probes.ts"

export type Edit = {
  readonly file: string
  /**
   * `prose` is a page of the manual or a comment. `types` needs only the compiler, like a deleted module. `data` counts as checked if a check reads
   * it. `unmeasured` is everything else, such as a shell script or the configuration of a tool.
   */
  readonly kind: "prose" | "types" | "code" | "specification" | "data" | "unmeasured"
  /** The texts of the file; empty if it does not exist. */
  readonly before: string
  readonly after: string
  readonly targets: readonly Target[]
  /** The text that tells which checks are near. */
  readonly context: string
  /** The source with probes, and the former one with probes in the removed code. */
  readonly source?: string
  readonly formerSource?: string
  /** The reason why no check can decide about the edit. */
  readonly problem?: string
}

/** Columns stay, because they group the items of a list. */
const withoutComments = (text: string): string => moduleCode(text).replaceAll(/\s*\n/g, "\n").trim()

const isProgram = (file: string): boolean =>
  /^(?:bin\/|\.|[^/]+$)|\.(?:sh|java|go|py|rs|c|[mc]?js|ya?ml|toml|mod|sum|service)$|(?:Dockerfile|package\.json|tsconfig.*\.json)$/.test(
    file,
  )

/** `after` is undefined for a deleted file. */
export const editOf = (file: string, before: string, after: string | undefined): Edit => {
  const edit = { file, before, after: after ?? "", targets: [], context: "" }
  const read = after === undefined ? [] : [{ line: 0, text: "no passing check has read this file", probes: [file] }]
  if (file.endsWith(".md") || file === "LICENSE" || /^docs\/.*\.(?:svg|png)$/.test(file)) return { ...edit, kind: "prose" }
  if (/^spec\/.*\.(?:tla|cfg)$/.test(file))
    return withoutComments(before) === withoutComments(edit.after)
      ? { ...edit, kind: "prose" }
      : { ...edit, kind: "specification", targets: read }
  if (!file.endsWith(".ts"))
    return isProgram(file)
      ? { ...edit, kind: "unmeasured", problem: "this command cannot measure which checks use such a file; run npm run check" }
      : { ...edit, kind: "data", targets: read }
  if (after === undefined) return { ...edit, kind: "types" }
  try {
    const code = probed(file, before, after)
    if (code !== undefined) return { ...edit, ...code, kind: "code" }
    return { ...edit, kind: differOnlyInComments(before, after) ? "prose" : "types" }
  } catch (error) {
    return { ...edit, kind: "unmeasured", problem: `invalid syntax: ${(error as Error).message.split("\n")[0]}` }
  }
}

/** The files among `texts` that have the path of a module. The compiler sees only imports, and no program of a thread or process. */
export const usersOf = (module: string, texts: ReadonlyMap<string, string>): readonly string[] =>
  [...texts].flatMap(([file, text]) => {
    const paths = file.endsWith(".md") ? [] : (text.match(/[\w./-]+\.ts\b/g) ?? [])
    return paths.some((path) => join(dirname(file), path) === module || `/${path}`.endsWith(`/${module}`)) ? file : []
  })

const deletionOf = (root: string, file: string, before: string): Edit => {
  const naming = file.endsWith(".ts") ? filesContaining(root, basename(file)) : []
  const [user] = usersOf(file, new Map(naming.map((one) => [one, readFileSync(join(root, one), "utf8")])))
  return { ...editOf(file, before, undefined), ...(user !== undefined && { problem: `the file is deleted, but ${user} still names it` }) }
}

/** The edits in later commits, in the working tree, and in untracked files. */
export const editsSince = (root: string, commit: string): readonly Edit[] =>
  filesChangedSince(root, commit)
    .filter((file) => statSync(join(root, file), { throwIfNoEntry: false })?.isDirectory() !== true)
    .map((file) => {
      const before = textAt(root, commit, file) ?? ""
      return existsSync(join(root, file)) ? editOf(file, before, readFileSync(join(root, file), "utf8")) : deletionOf(root, file, before)
    })
