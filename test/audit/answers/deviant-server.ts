/** Runs `zoocheck` with the deviation that ZOOCHECK_DEVIATION names. The files on the disk stay unchanged. */
import * as nodeModule from "node:module"
import { deviations } from "../../../properties/mutants/answers.ts"
import { edited } from "../../../properties/mutants/edit.ts"

type Loaded = { readonly source?: unknown }
type Load = (url: string, context: object, nextLoad: (url: string, context: object) => Loaded) => Loaded

/** The installed type definitions are for an older version of Node.js, and do not contain this function. */
const registerHooks = Reflect.get(nodeModule, "registerHooks") as (hooks: { readonly load: Load }) => void

const deviation = deviations[process.env["ZOOCHECK_DEVIATION"] ?? ""]
if (deviation === undefined) throw new RangeError("ZOOCHECK_DEVIATION names no deviation")
const sources = new URL("../../../src/", import.meta.url).href

registerHooks({
  load: (url, context, nextLoad) => {
    const loaded = nextLoad(url, context)
    const edits = deviation.edits.filter(({ file }) => url === sources + file)
    return edits.length === 0 ? loaded : { ...loaded, source: edits.reduce((source, edit) => edited(edit, source), String(loaded.source)) }
  },
})

await import("../../../src/cli/zoocheck/main.ts")
