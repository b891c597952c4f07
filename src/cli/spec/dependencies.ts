/** Finds the modules that a module needs. It does not parse them, so it is quick, and also works while a module has an error. */
import { existsSync, readFileSync } from "node:fs"
import { basename, dirname, join } from "node:path"

/** The names after EXTENDS and INSTANCE. */
export const modulesUsedIn = (text: string): readonly string[] =>
  [...text.replaceAll(/"(?:[^"\\\n]|\\.)*"|\\\*.*|\(\*[^]*?\*\)/g, " ").matchAll(/\b(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)/g)].flatMap(
    ([, names = ""]) => names.split(/\W+/),
  )

/** The texts of a root module and of all modules below it, by name. The text of a standard module, or of a missing one, is empty. */
export const modulesOf = (root: string, library: readonly string[]): ReadonlyMap<string, string> => {
  const texts = new Map([[basename(root, ".tla"), readFileSync(root, "utf8")]])
  for (const text of texts.values())
    for (const name of modulesUsedIn(text).filter((one) => !texts.has(one))) {
      const file = [dirname(root), ...library].map((folder) => join(folder, `${name}.tla`)).find((one) => existsSync(one))
      texts.set(name, file === undefined ? "" : readFileSync(file, "utf8"))
    }
  return texts
}
