// Generates actions that can use themselves, as JavaScript functions that call a continuation for each successor.
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Expr } from "../syntax/ast.ts"
import { Block, appendBlock } from "./block.ts"
import type { AssignedSet, Continuation } from "./continuation.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"
import { idOf } from "./identities.ts"

/** `actionCode`, which calls the modules that generate actions of one kind. */
export type ActionGenerator = (g: Generator, expr: Expr, env: Environment, block: Block, next: Continuation) => void

/** An action that becomes a JavaScript function. */
export type CalledAction = {
  readonly name: string
  /** Equal for a use of the action and the uses in its own body, if these can call the same function. */
  readonly key: string
  readonly params: readonly string[]
  /** Generates the arguments of one use. */
  readonly args: (block: Block) => readonly string[]
  readonly body: (block: Block, next: Continuation) => void
}

/**
 * A function that is being generated. `outcomes` are the sets of variables that can have a value when it calls its continuation. It passes
 * the position of the set in this list.
 */
type OpenFunction = { readonly key: string; readonly js: string; readonly outcomes: AssignedSet[] }

const openFunctions = new WeakMap<Generator, OpenFunction[]>()

/** The key of an action that is the body of a definition. The definitions of a LET can use the names around it, so each LET has its own keys. */
export const keyOfDefinition = (symbol: DefinitionSymbol, env: Environment): string =>
  `${idOf(symbol)}|${idOf((symbol.inLet ? env.lookup(symbol) : null) ?? symbol)}`

const keyOf = (assigned: AssignedSet): string => [...assigned].sort((a, b) => a - b).join()

/** Generates one use of `action` at `expr`. The function is declared at this use, except for uses in its own body. */
export const calledActionCode = (
  g: Generator,
  expr: Expr,
  action: CalledAction,
  env: Environment,
  assigned: AssignedSet,
  block: Block,
  next: Continuation,
): void => {
  const { current, next: following, building } = env.mode
  const key = [action.key, env.frame.id, current, following, building, keyOf(assigned)].join("|")
  const open = openFunctions.get(g) ?? []
  openFunctions.set(g, open)
  const call = (target: OpenFunction, b: Block): void => {
    const outcome = g.fresh("outcome")
    b.push(`${g.mark(expr)}${target.js}(${[...action.args(b), `(${outcome}) => {`].join(", ")}`)
    target.outcomes.forEach((after, i) => {
      b.push(`if (${outcome} === ${i}) {`)
      next.run(after, b.nested())
      b.push("}")
    })
    b.push("});")
  }
  const known = open.find((each) => each.key === key)
  if (known !== undefined) return call(known, block)

  const target: OpenFunction = { key, js: g.fresh(action.name), outcomes: [] }
  const done = g.fresh("done")
  let text = new Block()
  let count = -1
  // The code after a recursive call depends on the outcomes of this function, so the body is generated until it has no new ones.
  open.push(target)
  while (count !== target.outcomes.length) {
    count = target.outcomes.length
    text = new Block()
    action.body(text, {
      isShort: true,
      run: (after, b) => {
        const afterKey = keyOf(after)
        const index = target.outcomes.findIndex((each) => keyOf(each) === afterKey)
        b.push(`${done}(${index < 0 ? target.outcomes.push(after) - 1 : index});`)
      },
    })
  }
  open.pop()
  block.push("{", `function ${target.js}(${[...action.params, done].join(", ")}) {`)
  appendBlock(block, text)
  block.push("}")
  call(target, block)
  block.push("}")
}
