/** Plants a mutant in the sources while Node.js loads them. The files on the disk stay unchanged. */
import * as nodeModule from "node:module"

export type Edit = {
  /** The path of the source file, relative to `src`. */
  readonly file: string
  /** The passage that is replaced. It occurs once, unless `at` gives its offset. */
  readonly from: string
  readonly at?: number
  readonly to: string
}

export type Mutation = { readonly edits: readonly Edit[] }

/** The source with the changed passage. @throws Error if the passage is missing or ambiguous */
export const edited = ({ file, from, at, to }: Edit, source: string): string => {
  if (at !== undefined && source.startsWith(from, at)) return source.slice(0, at) + to + source.slice(at + from.length)
  const pieces = source.split(from)
  if (pieces.length !== 2) throw new Error(`src/${file} must contain this passage once, and has it ${pieces.length - 1} times:\n${from}`)
  return pieces.join(to)
}

/** The source of a file with those of the edits that concern it. */
export const planted = (file: string, source: string, edits: readonly Edit[]): string =>
  edits.filter((edit) => edit.file === file).reduce((changed, edit) => edited(edit, changed), source)

type Loaded = { readonly source?: unknown }
type Load = (url: string, context: object, nextLoad: (url: string, context: object) => Loaded) => Loaded

/** Node.js has this function since version 22.15. The installed type definitions are for an older version. */
const registerHooks = Reflect.get(nodeModule, "registerHooks") as (hooks: { readonly load: Load }) => void

/** False in the built program. Its `import.meta.url` would not tell, because the build replaces that by the place of the source file. */
export const runsFromSources = import.meta.filename.endsWith(".ts")

/** Applies the edits to the modules that this thread imports from now on. */
export const plant = (edits: readonly Edit[]): void => {
  const sources = new URL("../../../src/", import.meta.url)
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context)
      const own = edits.filter(({ file }) => new URL(file, sources).href === url)
      return own.length === 0 ? loaded : { ...loaded, source: planted(own[0]!.file, String(loaded.source), own) }
    },
  })
}
