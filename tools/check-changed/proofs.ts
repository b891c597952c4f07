/** The edits of a proof that let it say less, although it still succeeds. */
import { moduleCode } from "../../packages/tla/report/module-code.ts"
import { loadGrammar, TlaError } from "../../packages/tla/src/index.ts"
import type { Unit } from "../../packages/tla/src/syntax/ast.ts"
import { parseModule } from "../../packages/tla/src/syntax/parse.ts"
import type { Edit } from "./edits.ts"

/** A unit of a module, without its comments and layout. A theorem lacks its proof. */
type Statement = { readonly kind: Unit["kind"]; readonly name: string | undefined; readonly text: string }

/** A module that is missing or invalid has no statements. The checks that load it report its error. */
const statementsIn = async (text: string): Promise<readonly Statement[]> => {
  await loadGrammar()
  const module = await parseModule({ file: "", text }).catch((error: unknown) => {
    if (!(error instanceof TlaError)) throw error
  })
  const lines = moduleCode(text).split("\n")
  return (module?.units ?? []).map((unit) => {
    const { line, column, endLine, endColumn } = unit.at
    const code = [...lines.slice(line - 1, endLine - 1), lines[endLine - 1]!.slice(0, endColumn - 1)].join("\n").slice(column - 1)
    return { kind: unit.kind, name: "name" in unit ? unit.name?.name : undefined, text: code.replaceAll(/\s+/g, " ") }
  })
}

const statementsOf = async (modules: readonly string[]): Promise<readonly Statement[]> =>
  (await Promise.all(modules.map(statementsIn))).flat()

const textsOf = (statements: readonly Statement[], wanted: Statement["kind"]): readonly string[] =>
  statements.flatMap(({ kind, text }) => (kind === wanted ? text : []))

export const hasTheorem = async (module: string): Promise<boolean> => textsOf(await statementsIn(module), "theorem").length > 0

/** A proof succeeds more easily with fewer theorems or more assumptions. The texts are those of all its modules. */
export const weakenedProof = async (file: string, before: readonly string[], after: readonly string[]): Promise<readonly string[]> => {
  const [former, current] = [await statementsOf(before), await statementsOf(after)]
  const missing = (from: readonly Statement[], to: readonly Statement[], kind: Statement["kind"]): readonly string[] =>
    textsOf(from, kind).filter((one) => !textsOf(to, kind).includes(one))
  return [
    ...missing(former, current, "theorem").map((one) => `${file}: no longer proves ${one}`),
    ...(former.length === 0 ? [] : missing(current, former, "assume")).map((one) => `${file}: now assumes ${one}`),
  ]
}

/**
 * The changed definitions on which the statement of a proof depends. `modules` are its texts before the edit, with the proof first. An
 * inductive invariant is only a means, because one theorem concludes it and the next one assumes it.
 */
export const changedStatements = async ({ file, before, after }: Edit, modules: readonly string[]): Promise<readonly string[]> => {
  const theorems = textsOf(await statementsIn(modules[0] ?? ""), "theorem").filter((text) => text.startsWith("THEOREM"))
  const means = theorems
    .flatMap((text) => /^THEOREM (\w+) =>/.exec(text)?.[1] ?? [])
    .filter((name) => theorems.some((text) => text.endsWith(`=> []${name}`)))
  const definitions = await statementsOf(modules)
  const used = new Set(theorems.flatMap((text) => text.match(/\w+/g) ?? []).filter((word) => !means.includes(word)))
  for (const word of used)
    for (const { text } of definitions.filter(({ name }) => name === word)) for (const [inner] of text.matchAll(/\w+/g)) used.add(inner)
  const kept = new Set((await statementsIn(after)).map(({ text }) => text))
  return (await statementsIn(before)).flatMap(({ kind, name, text }) =>
    kind !== "theorem" && name !== undefined && used.has(name) && !kept.has(text)
      ? `${file}: ${name} is a part of a theorem, which may now say less, and no model compares it`
      : [],
  )
}
