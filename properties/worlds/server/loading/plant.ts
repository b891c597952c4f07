/** Plants a mutant in the source files of the server while Node.js loads them. The files on the disk stay unchanged. */
import * as nodeModule from "node:module"
import { type Edit, edited, type SourceMutants } from "../../mutants/edit.ts"
import { leasesMutants } from "../../mutants/leases.ts"
import { membersMutants } from "../../mutants/members.ts"
import { recipesMutants } from "../../mutants/recipes.ts"
import { runtimeMutants } from "../../mutants/runtime.ts"
import { serviceMutants } from "../../mutants/service.ts"
import { storageMutants } from "../../mutants/storage.ts"

/** The mutants of the simulated server and of its clients, by name. */
export const sourceMutants: SourceMutants = {
  ...leasesMutants,
  ...serviceMutants,
  ...membersMutants,
  ...recipesMutants,
  ...runtimeMutants,
  ...storageMutants,
}

/** The source of a file with the edits of a mutant. `file` is relative to `src`. */
export const planted = (file: string, source: string, edits: readonly Edit[]): string =>
  edits.filter((edit) => edit.file === file).reduce((changed, edit) => edited(edit, changed), source)

type Loaded = { readonly format?: string; readonly source?: unknown }
type Load = (url: string, context: object, nextLoad: (url: string, context: object) => Loaded) => Loaded

/** Node.js has this function since version 22.15. The installed type definitions are for an older version, and do not contain it. */
const registerHooks = Reflect.get(nodeModule, "registerHooks") as (hooks: { readonly load: Load }) => void

/** Plants the mutant with this name, if there is one. Must run before the server is imported. */
export const plant = (name: string | undefined): void => {
  if (name === undefined) return
  const mutant = sourceMutants[name]
  if (mutant === undefined) throw new RangeError(`there is no mutant ${name}`)
  const sources = new URL("../../../../src/", import.meta.url).href
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context)
      if (!url.startsWith(sources)) return loaded
      return { ...loaded, source: planted(url.slice(sources.length), String(loaded.source), mutant.edits) }
    },
  })
}
