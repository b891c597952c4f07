/** Seeds faults into the sources that this process loads. The files on the disk stay unchanged. */
import * as nodeModule from "node:module"
import { type Edit, edited } from "../properties/worlds/mutants/edit.ts"

type Loaded = { readonly source?: unknown }
type Load = (url: string, context: object, nextLoad: (url: string, context: object) => Loaded) => Loaded

/** The installed type definitions are for an older version of Node.js, and do not contain this function. */
const registerHooks = Reflect.get(nodeModule, "registerHooks") as (hooks: { readonly load: Load }) => void

const sources = new URL("../src/", import.meta.url).href

/** Applies the edits to the modules that are imported from now on. */
export const loadWithEdits = (all: readonly Edit[]): void =>
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context)
      const edits = all.filter(({ file }) => url === sources + file)
      return edits.length === 0
        ? loaded
        : { ...loaded, source: edits.reduce((source, edit) => edited(edit, source), String(loaded.source)) }
    },
  })
