// Parses the text of a file into a module, as strictly as SANY, the parser of the TLA+ tools.
import { TlaError } from "../error.ts"
import type { Module, Source } from "./ast.ts"
import { makeBulletCheck } from "./bullets.ts"
import { checkModule } from "./check.ts"
import { explainParseError } from "./diagnosis.ts"
import { readExpr } from "./expressions.ts"
import { findModuleText } from "./module-text.ts"
import { loadedGrammar, parseText } from "./grammar.ts"
import { checkNesting } from "./nesting.ts"
import { readArgument } from "./operations.ts"
import { makeReader } from "./reader.ts"
import { makeText } from "./text.ts"
import type { Token } from "./tokens.ts"
import { readModule, readUnits } from "./units.ts"

/**
 * Writes the words `Nat`, `Int` and `Real` in small letters. The grammar has special tokens for these sets, but modules can define them, and
 * records can have fields with these names. Messages and the syntax tree get the names from the original text.
 */
const withPlainNames = (code: string, tokens: readonly Token[]): string => {
  const pieces: string[] = []
  let done = 0
  for (const { kind, text, start, end } of tokens) {
    if (kind !== "word" || !/^(?:Nat|Int|Real)$/.test(text)) continue
    pieces.push(code.slice(done, start), text.toLowerCase())
    done = end
  }
  pieces.push(code.slice(done))
  return pieces.join("")
}

/**
 * Parses the first module of a file. Inner modules become units, and the text around the module is ignored. `initGrammar` must
 * have been called.
 *
 * @throws TlaError of kind `syntax` with the location of the first mistake
 */
export const parseModule = async (source: Source): Promise<Module> => {
  const parser = await loadedGrammar()
  const text = makeText(source)
  const { start, end, tokens, code } = findModuleText(text)
  checkNesting(text, tokens)
  const cst = parseText(parser, withPlainNames(code, tokens))
  if (cst.kind === "deep") {
    const at = text.locate(cst.start, cst.end)
    throw new TlaError("syntax", "an expression is nested too deeply here", at, "break it into definitions")
  }
  if (cst.kind === "error") throw explainParseError(text, tokens, cst.error)
  const tokenEnds = new Map(tokens.map((token) => [token.start, token.end]))
  const reader = makeReader({ text, code, tokenEnds, leftOfBullet: makeBulletCheck(code, tokens) }, (self) => ({
    expr: (node) => readExpr(self, node),
    argument: (node) => readArgument(self, node),
    units: (nodes) => readUnits(self, nodes, source),
  }))
  const node = cst.root.children.find((child) => child.type === "module")
  if (node === undefined) return reader.fail({ start, end }, "no module could be read here")
  const module = readModule(reader, node, source)
  checkModule(module)
  return module
}
