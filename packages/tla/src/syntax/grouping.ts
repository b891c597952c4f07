// Groups operands and operators by the precedence of the operators, and refuses expressions that need parentheses. The grammar accepts
// such expressions, and groups them arbitrarily.
import type { Expr } from "./ast.ts"
import { MINUS, NEGATION, operatorNamed, rangeText } from "./operators.ts"
import type { OperatorSymbol } from "./operators.ts"
import type { Reader } from "./reader.ts"

/** An operator symbol with its position in the text. */
export type OperatorItem = { readonly symbol: OperatorSymbol; readonly start: number; readonly end: number }

/** An operand or an operator, with its position in the text. */
export type Item = { readonly operand: Expr; readonly start: number; readonly end: number } | OperatorItem

type NaryKind = "product" | "and" | "or"
/**
 * `extendable` is set for `a /\ b`, `a \/ b` and `a \X b` without parentheses, because another operand can be added to them. It is null
 * for all other operands.
 */
type Operand = { readonly expr: Expr; readonly start: number; readonly end: number; readonly extendable: NaryKind | null }
/** The operands and operators that are not grouped yet. */
type Stacks = { readonly reader: Reader; readonly operands: Operand[]; readonly operators: OperatorItem[] }

/** Groups a sequence of operands and operators, which the grammar has already accepted. */
export const groupOperators = (reader: Reader, items: readonly Item[]): Expr => {
  const stacks: Stacks = { reader, operands: [], operators: [] }
  let previous: OperatorItem | null = null
  for (const item of items) {
    if (!("symbol" in item)) {
      checkLabel(reader, previous, item.operand)
      stacks.operands.push({ expr: item.operand, start: item.start, end: item.end, extendable: null })
      previous = null
      continue
    }
    if (item.symbol.fixity === "prefix") checkNegation(reader, previous, item)
    else reduceBefore(stacks, item)
    stacks.operators.push(item)
    previous = item.symbol.fixity === "postfix" ? null : item
    if (item.symbol.fixity === "postfix") reduce(stacks)
  }
  while (stacks.operators.length > 0) reduce(stacks)
  return popped(stacks.operands).expr
}

const popped = <T>(stack: T[]): T => {
  const top = stack.pop()
  if (top === undefined) throw new Error("the grammar gave an operator without operand")
  return top
}

/**
 * Refuses `2 * -3` and `a ^ -b`, which need parentheses, because unary minus binds weaker than the operator before it. Other
 * prefix operators are allowed there.
 */
const checkNegation = (reader: Reader, before: OperatorItem | null, item: OperatorItem): void => {
  if (item.symbol === NEGATION && before !== null && before.symbol.low > NEGATION.high) refuse(reader, before, item)
}

/** Refuses `a * l :: b + c`, which would be grouped differently without the label. */
const checkLabel = (reader: Reader, before: OperatorItem | null, operand: Expr): void => {
  if (before === null || operand.kind !== "label") return
  const symbol = outermostSymbol(operand.body)
  if (symbol === undefined || before.symbol.high < symbol.low) return
  const where = reader.lineAndColumn(before)
  reader.fail(
    before,
    `the expression with the label ${operand.name} contains ${symbol.name}, which does not bind tighter than ${spelling(before.symbol)} at ${where}`,
    "put parentheses around the labelled expression",
  )
}

const outermostSymbol = (expr: Expr): OperatorSymbol | undefined => {
  if (expr.kind === "product") return operatorNamed("\\X", "infix")
  if (expr.kind === "and" || expr.kind === "or")
    return expr.bulleted ? undefined : operatorNamed(expr.kind === "and" ? "/\\" : "\\/", "infix")
  if (expr.kind !== "apply" || (expr.fixity !== "infix" && expr.fixity !== "postfix")) return undefined
  return operatorNamed(expr.name, expr.fixity)
}

const reduceBefore = (stacks: Stacks, right: OperatorItem): void => {
  for (let left = stacks.operators.at(-1); left !== undefined; left = stacks.operators.at(-1)) {
    const binds = left.symbol.low > right.symbol.high || (left.symbol === right.symbol && left.symbol.leftAssociative)
    if (!binds) {
      if (left.symbol.high >= right.symbol.low) refuse(stacks.reader, left, right)
      return
    }
    reduce(stacks)
  }
}

const reduce = (stacks: Stacks): void => {
  const operator = popped(stacks.operators)
  const last = popped(stacks.operands)
  const { fixity } = operator.symbol
  if (fixity === "infix") stacks.operands.push(applyInfix(stacks.reader, popped(stacks.operands), operator, last))
  else if (fixity === "prefix") stacks.operands.push(apply(stacks.reader, operator, [last], operator.start, last.end))
  else stacks.operands.push(apply(stacks.reader, operator, [last], last.start, operator.end))
}

const apply = (reader: Reader, { symbol, ...span }: OperatorItem, operands: readonly Operand[], start: number, end: number): Operand => {
  const args = operands.map((operand) => operand.expr)
  const at = reader.locate(start, end)
  const expr: Expr = {
    kind: "apply",
    at,
    name: symbol.name,
    path: [],
    args,
    fixity: symbol.fixity,
    nameAt: reader.at(span),
  }
  return { expr, start, end, extendable: null }
}

const NARY: ReadonlyMap<string, NaryKind> = new Map([
  ["\\X", "product"],
  ["/\\", "and"],
  ["\\/", "or"],
])

const applyInfix = (reader: Reader, left: Operand, operator: OperatorItem, right: Operand): Operand => {
  const { start } = left
  const { end } = right
  const kind = NARY.get(operator.symbol.name)
  if (kind === undefined) return apply(reader, operator, [left, right], start, end)
  const at = reader.locate(start, end)
  const parts = [...partsOf(left, kind), right.expr]
  return {
    expr: kind === "product" ? { kind, at, factors: parts } : { kind, at, items: parts, bulleted: false },
    start,
    end,
    extendable: kind,
  }
}

/** The parts of the left operand of an n-ary operator. An operand in parentheses is one part: `(A \X B) \X C` is a set of pairs. */
const partsOf = ({ expr, extendable }: Operand, kind: NaryKind): readonly Expr[] => {
  if (extendable !== kind) return [expr]
  if (expr.kind === "product") return expr.factors
  return expr.kind === "and" || expr.kind === "or" ? expr.items : [expr]
}

const refuse = (reader: Reader, left: OperatorItem, right: OperatorItem): never => {
  const [first, second] = [spelling(left.symbol), spelling(right.symbol)]
  if (left.symbol === right.symbol) {
    return reader.fail(
      right,
      `${first} is used at ${reader.lineAndColumn(left)} and again here, but it is not associative`,
      `write (a ${first} b) ${first} c or a ${first} (b ${first} c)`,
    )
  }
  const ranges = `precedence ${rangeText(left.symbol)} and ${rangeText(right.symbol)}`
  return reader.fail(
    right,
    `${second} conflicts with ${first} at ${reader.lineAndColumn(left)}: neither binds tighter (${ranges})`,
    "put parentheses around one of the two operations",
  )
}

const spelling = (symbol: OperatorSymbol): string => (symbol === NEGATION ? `unary ${MINUS.name}` : symbol.name)
