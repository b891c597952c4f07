/** Loads specifications that tests write as text. */
import { loadGrammar, loadSpec, type Spec } from "../src/index.ts"

/** Loads the module `M` with these definitions, which can use the usual standard modules. */
export const specOf = async (units: string, config: string): Promise<Spec> => {
  await loadGrammar()
  const text = `---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC\n${units}\n====\n`
  return loadSpec({ modules: new Map([["M", text]]), root: "M", config, configName: "M.cfg" })
}
