/**
 * Pins the declarations of the modules that a user's specification can build on (spec/README.md). A new constant or variable breaks each
 * INSTANCE of its module, and so can a removed operator or another order of parameters. If such a change cannot be avoided, add its step to
 * docs/upgrading.md. Then, or after adding an operator, run `npx vitest run test/spec/declarations.test.ts -u`.
 */
import { readFileSync } from "node:fs"
import { dirname, relative } from "node:path"
import { expect, it } from "vitest"
import { loadGrammar } from "../../packages/tla/src/index.ts"
import type { Parameter, Unit } from "../../packages/tla/src/syntax/ast.ts"
import { parseModule } from "../../packages/tla/src/syntax/parse.ts"
import { moduleFiles, specFolder } from "../../src/cli/spec/files.ts"

const isPinned = (file: string): boolean =>
  ["common", "election", "zab"].includes(relative(specFolder, dirname(file))) || file.endsWith("Core.tla")

const withArity = ({ name, arity }: Parameter): string => (arity === 0 ? name : `${name}(${Array(arity).fill("_").join(", ")})`)

/** Has the names of the parameters, because their number does not show a new order. */
const heading = (name: string, params: readonly Parameter[]): string =>
  params.length === 0 ? name : `${name}(${params.map(withArity).join(", ")})`

const declarationsIn = (unit: Unit): readonly string[] => {
  if ("local" in unit && unit.local) return []
  if (unit.kind === "constants") return unit.params.map((constant) => `CONSTANT ${withArity(constant)}`)
  if (unit.kind === "variables") return unit.names.map(({ name }) => `VARIABLE ${name}`)
  if (unit.kind === "operator") return [heading(unit.name.name, unit.params)]
  if (unit.kind === "function") return [`${unit.name.name}[_]`]
  if (unit.kind !== "instance") return []
  return [`${unit.name === null ? "" : `${heading(unit.name.name, unit.params)} == `}INSTANCE ${unit.module.name}`]
}

it("the modules that users build on keep their declarations", async () => {
  await loadGrammar()
  const modules = await Promise.all(
    moduleFiles()
      .filter(isPinned)
      .map((file) => parseModule({ file, text: readFileSync(file, "utf8") })),
  )
  const lines = modules.flatMap((module) =>
    [...module.extends.map(({ name }) => `EXTENDS ${name}`), ...module.units.flatMap(declarationsIn)].map(
      (line) => `${module.name}: ${line}\n`,
    ),
  )
  await expect(lines.toSorted().join("")).toMatchFileSnapshot("declarations.txt")
})
