/** Lists the conditions in the guards of data, each with the edit that takes it out. */
import { readdirSync, readFileSync } from "node:fs"
import { type ESTree, parseSync, Visitor } from "rolldown/utils"
import type { Edit } from "../../../properties/engine/mutants/loader.ts"

/** `name` has no line number, so that it survives edits elsewhere in the file. */
export type Weakening = { readonly name: string; readonly edit: Required<Edit> }

const extensions = new URL("../../../src/protocol/extensions/", import.meta.url)

const guards = ["bootstrap", "identity", "repair"]

/** The expression inside of parentheses and negations. */
const inner = (node: ESTree.Expression): ESTree.Expression => {
  if (node.type === "ParenthesizedExpression") return inner(node.expression)
  return node.type === "UnaryExpression" && node.operator === "!" ? inner(node.argument) : node
}

const isCompound = (node: ESTree.Expression): boolean => {
  const own = inner(node)
  return own.type === "LogicalExpression" && own.operator !== "??"
}

/** An operand becomes the value with which it has no effect. A condition that stands alone becomes true, and false. */
const constantsIn = (file: string, source: string) => {
  const found: (readonly [node: ESTree.Span, value: boolean])[] = []
  const alone = (node: ESTree.Expression, values = [true, false]): void => {
    if (!isCompound(node)) found.push(...values.map((value) => [node, value] as const))
  }
  const { program } = parseSync(file, source)
  new Visitor({
    LogicalExpression: ({ operator, left, right }) => {
      // In `...(a && { b })`, the object is no condition.
      const operands = right.type === "ObjectExpression" ? [left] : [left, right]
      if (operator !== "??") for (const operand of operands) alone(operand, [operator === "&&"])
    },
    IfStatement: ({ test }) => alone(test),
    ConditionalExpression: ({ test }) => alone(test),
    CallExpression: ({ callee, arguments: [test] }) => {
      const selects = /\.(?:filter|find|some|every)$/.test(source.slice(callee.start, callee.end))
      if (selects && test?.type === "ArrowFunctionExpression" && test.body.type !== "BlockStatement") alone(test.body, [true])
    },
    ArrowFunctionExpression: ({ returnType, body }) => {
      if (returnType?.typeAnnotation.type !== "TSBooleanKeyword") return
      const last = body.type === "BlockStatement" ? body.body.at(-1) : undefined
      const result = body.type === "BlockStatement" ? (last?.type === "ReturnStatement" ? last.argument : null) : body
      if (result !== null && result.type !== "Literal") alone(result)
    },
  }).visit(program)
  return found.toSorted(([one], [other]) => one.start - other.start || other.end - one.end)
}

const weakeningsOf = (file: string): readonly Weakening[] => {
  const source = readFileSync(new URL(file, extensions), "utf8")
  const counts = new Map<string, number>()
  return constantsIn(file, source).map(([{ start, end }, value]) => {
    const from = source.slice(start, end)
    const owner = [...source.slice(0, start).matchAll(/^(?:export )?const (\w+)/gm)].at(-1)![1]
    const text = `${file} ${owner}: ${from.replaceAll(/\s+/g, " ").replaceAll('"', "'").slice(0, 70)} ⇒ ${value}`
    const count = (counts.get(text) ?? 0) + 1
    counts.set(text, count)
    return {
      name: count === 1 ? text : `${text} (${count})`,
      edit: { file: `protocol/extensions/${file}`, from, at: start, to: `${value}` },
    }
  })
}

export const weakenings = (): readonly Weakening[] =>
  guards.flatMap((folder) =>
    readdirSync(new URL(folder, extensions))
      .filter((name) => name !== "texts.ts")
      .toSorted()
      .flatMap((name) => weakeningsOf(`${folder}/${name}`)),
  )
