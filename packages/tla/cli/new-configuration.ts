/** Suggests a configuration for a module that has none. */
import { TlaError } from "../src/error.ts"
import type { Source } from "../src/syntax/ast.ts"

/** The names in the declarations `CONSTANT …` and `CONSTANTS …`, which can go over several lines. */
const constantsIn = (text: string): readonly string[] =>
  [...text.matchAll(/^\s*CONSTANTS?\s+((?:\w+\s*(?:\([_,\s]*\))?\s*,\s*)*\w+)/gm)].flatMap((found) =>
    (found[1] ?? "").replaceAll(/\([^)]*\)/g, "").split(/\s*,\s*/),
  )

const withoutComments = (text: string): string => text.replaceAll(/\(\*[\s\S]*?\*\)/g, " ").replaceAll(/\\\*.*/g, "")

/** The error for a missing configuration, with lines that fit the module. */
export const configurationFor = (module: Source, path: string): TlaError => {
  const text = withoutComments(module.text)
  const defines = (name: string): boolean => new RegExp(`^\\s*${name}\\s*==`, "m").test(text)
  const lines = [
    ...(defines("Spec") ? ["SPECIFICATION Spec"] : defines("Init") && defines("Next") ? ["INIT Init", "NEXT Next"] : []),
    ...constantsIn(text).map((name) => `CONSTANT ${name} = …`),
    ...(defines("TypeOK") ? ["INVARIANT TypeOK"] : []),
  ]
  const hint =
    lines.length === 0
      ? "Create it, or name another file with -config."
      : `Create it, for example with these lines:\n    ${lines.join("\n    ")}`
  return new TlaError("config", `there is no configuration ${path} for ${module.file}`, null, hint)
}
