// Compiles actions into code that generates successor states. The code is in continuation-passing style: the code of each conjunct
// contains the code of the conjuncts after it. The compiler knows which variables are assigned at each point, so the generated
// program never has to undo an assignment.
import { TlaError } from "../error.ts"
import type { Expr, ExprOf } from "../syntax/ast.ts"
import { withTrail } from "./action-trail.ts"
import { Block, appendBlock } from "./block.ts"
import { bindLetDefinitions } from "./calls.ts"
import type { AssignedSet, Continuation } from "./continuation.ts"
import { inlined } from "./definitions.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"
import { loopOver } from "./loops.ts"
import { bindOperand, variableName } from "./operands.ts"
import type { Operand } from "./operands.ts"
import type { Target } from "./references.ts"
import { branchesInTlc } from "./branching.ts"
import { functionActionCode, functionText } from "./function-actions.ts"
import { definitionOf } from "./meaning.ts"
import { isCallable, recursiveActionCode, takesAction } from "./recursive-actions.ts"
import { unchangedCode } from "./unchanged.ts"

/**
 * Generates `expr` as an action. `env.assigned` contains the variables that already have a value. `next` generates the code that runs
 * whenever `expr` is satisfied.
 */
export const actionCode = (g: Generator, expr: Expr, env: Environment, block: Block, next: Continuation): void => {
  const endProbe = g.probe(expr, env, block)
  plainActionCode(g, expr, env, block, next)
  endProbe?.()
}

const plainActionCode = (g: Generator, expr: Expr, env: Environment, block: Block, next: Continuation): void => {
  const assigned = assignedOf(env)
  // Once all variables are assigned, TLC evaluates the remaining conjuncts as conditions. It does not generate several successors for them.
  const isComplete = env.mode.enabledIn === undefined && assigned.size === g.linker.variableCount
  if (isComplete || (!constructs(g, expr, env) && !branchesInTlc(g, expr, env))) return guardCode(g, expr, env, block, next)
  switch (expr.kind) {
    case "parentheses":
    case "label":
      return actionCode(g, expr.body, env, block, next)
    case "and":
      return conjunctionCode(g, expr.items, env, block, next)
    case "or":
      return branches(g, block, next, (shared) => {
        for (const item of expr.items) scoped(block, (b) => actionCode(g, item, env, b, shared))
      })
    case "if":
      return branches(g, block, next, (shared) => {
        block.push(`if (${g.boolean(expr.condition, env, block)}) {`)
        actionCode(g, expr.then, env, block.nested(), shared)
        block.push("} else {")
        actionCode(g, expr.else, env, block.nested(), shared)
        block.push("}")
      })
    case "case":
      return branches(g, block, next, (shared) => caseCode(g, expr, 0, env, block, shared))
    case "let":
      return scoped(block, (b) => actionCode(g, expr.body, bindLetDefinitions(g, expr, env, b), b, next))
    case "quantifier":
      if (expr.quantifier === "forall") return universalCode(g, expr, env, block, next)
      return scoped(block, (b) => loopOver(g, expr.bounds, env, b, (bound, inner) => actionCode(g, expr.body, bound, inner, next)))
    case "actionSubscript":
      return subscriptCode(g, expr, env, block, next)
    case "name":
    case "apply":
      return referenceAction(g, expr, env, assigned, block, next)
    case "functionApplication": {
      const text = functionText(g, expr.function, env)
      if (text === null) return guardCode(g, expr, env, block, next)
      return functionActionCode(g, expr, text, env, assigned, block, outside(g, next), actionCode)
    }
    default:
      return guardCode(g, expr, env, block, next)
  }
}

const assignedOf = (env: Environment): AssignedSet => {
  if (env.assigned === null || env.assigned === "checked")
    throw new Error("an action needs an environment in which variables can be assigned")
  return env.assigned
}

/** True if `expr` can assign variables of the state that is being built. */
const constructs = (g: Generator, expr: Expr, env: Environment): boolean => {
  const usage = g.usage.of(expr, env)
  return (env.mode.building === env.mode.next && usage.next !== 0n) || (env.mode.building === env.mode.current && usage.current !== 0n)
}

const guardCode = (g: Generator, expr: Expr, env: Environment, block: Block, next: Continuation): void => {
  const condition = g.boolean(expr, env, block)
  block.push(`if (${condition}) {`)
  next.run(assignedOf(env), block.nested())
  block.push("}")
}

const scoped = (block: Block, generate: (block: Block) => void): void => {
  block.push("{")
  generate(block.nested())
  block.push("}")
}

const conjunctionCode = (g: Generator, items: readonly Expr[], env: Environment, block: Block, next: Continuation): void => {
  const [first, ...rest] = items
  if (first === undefined) return next.run(assignedOf(env), block)
  if (rest.length === 0) return actionCode(g, first, env, block, next)
  actionCode(g, first, env, block, {
    run: (assigned, b) => conjunctionCode(g, rest, env.withAssigned(assigned), b, next),
    isShort: false,
  })
}

/**
 * Generates several branches with the same continuation. A long continuation becomes a local JavaScript function that the branches
 * call: one function for each set of variables that can be assigned at the end of a branch.
 */
const branches = (g: Generator, block: Block, next: Continuation, generate: (shared: Continuation) => void): void => {
  if (next.isShort) return generate(next)
  const home = block.nested()
  const functions = new Map<string, string>()
  generate({
    isShort: true,
    run: (assigned, b) => {
      const key = [...assigned].sort((x, y) => x - y).join(",")
      let name = functions.get(key)
      if (name === undefined) {
        name = g.fresh("rest")
        functions.set(key, name)
        home.push(`function ${name}() {`)
        next.run(assigned, home.nested())
        home.push("}")
      }
      b.push(`${name}();`)
    },
  })
}

const caseCode = (g: Generator, expr: ExprOf<"case">, index: number, env: Environment, block: Block, next: Continuation): void => {
  const arm = expr.arms[index]
  if (arm === undefined) {
    if (expr.other !== null) return actionCode(g, expr.other, env, block, next)
    block.push(`${g.mark(expr)}rt.noCase();`)
    return
  }
  block.push(`if (${g.boolean(arm.condition, env, block)}) {`)
  actionCode(g, arm.value, env, block.nested(), next)
  block.push("} else {")
  caseCode(g, expr, index + 1, env, block.nested(), next)
  block.push("}")
}

/** `[A]_v` is `A \/ v' = v`, `<<A>>_v` is `A /\ v' /= v`. */
const subscriptCode = (g: Generator, expr: ExprOf<"actionSubscript">, env: Environment, block: Block, next: Continuation): void => {
  if (!expr.stutter) {
    return actionCode(g, expr.action, env, block, {
      isShort: false,
      run: (assigned, b) => {
        const inner = env.withAssigned(assigned)
        const primed = inner.primed()
        if (primed === null) throw new TlaError("semantic", "an action is used where only the current state is known", expr.at)
        b.push(`if (!${g.mark(expr)}rt.eq(${g.value(expr.subscript, inner, b)}, ${g.value(expr.subscript, primed, b)})) {`)
        next.run(assigned, b.nested())
        b.push("}")
      },
    })
  }
  branches(g, block, next, (shared) => {
    scoped(block, (b) => actionCode(g, expr.action, env, b, shared))
    scoped(block, (b) => unchangedCode(g, expr, expr.subscript, env, assignedOf(env), b, shared))
  })
}

/**
 * `\A x \in S : A` is the conjunction of A for all elements of S. The generated code evaluates A for one element after the other. A
 * variable keeps the first value that A assigns to it. For all later elements, A must be true with this value.
 */
const universalCode = (g: Generator, expr: ExprOf<"quantifier">, env: Environment, block: Block, next: Continuation): void => {
  const elements = g.fresh("all")
  const names: string[] = []
  const collect = new Block()
  loopOver(g, expr.bounds, env, collect, (bound, b) => {
    const values = expr.bounds
      .flatMap((each) => g.linker.resolution.bound(each))
      .map((symbol) => {
        const local = bound.lookup(symbol)
        return local?.kind === "value" ? local.js : ""
      })
    if (names.length === 0) names.push(...values)
    b.push(`${elements}.push([${values.join(", ")}]);`)
  })
  block.push("{", `const ${elements} = [];`)
  appendBlock(block, collect)
  const home = block.nested()
  const stages = new Map<string, string>()
  const symbols = expr.bounds.flatMap((each) => g.linker.resolution.bound(each))
  const stage = (assigned: AssignedSet): string => {
    const key = [...assigned].sort((x, y) => x - y).join(",")
    const known = stages.get(key)
    if (known !== undefined) return known
    const [name, index] = [g.fresh("each"), g.fresh("n")]
    stages.set(key, name)
    const body = new Block()
    const bound = symbols.reduce((result, symbol, i) => result.bindValue(symbol, `${elements}[${index}][${i}]`), env.withAssigned(assigned))
    actionCode(g, expr.body, bound, body, { isShort: true, run: (after, b) => b.push(`${stage(after)}(${index} + 1);`) })
    home.push(`function ${name}(${index}) {`, `if (${index} === ${elements}.length) {`)
    next.run(assigned, home.nested())
    home.push("} else {")
    appendBlock(home, body)
    home.push("} }")
    return name
  }
  block.push(`${stage(assignedOf(env))}(0);`, "}")
}

const referenceAction = (
  g: Generator,
  expr: ExprOf<"name" | "apply">,
  env: Environment,
  assigned: AssignedSet,
  block: Block,
  next: Continuation,
): void => {
  const reference = g.linker.resolution.reference(expr)
  if (reference !== null) {
    const operands = expr.kind === "name" ? [] : expr.args.map((argument): Operand => ({ kind: "argument", argument, env }))
    return targetAction(g, expr, g.linker.target(reference, env), operands, env, block, next)
  }
  if (expr.kind === "name") return guardCode(g, expr, env, block, next)
  const [left, right] = expr.args
  if (left === undefined || left.kind === "lambda") return guardCode(g, expr, env, block, next)
  if (expr.name === "UNCHANGED") return unchangedCode(g, expr, left, env, assigned, block, next)
  if (right === undefined || right.kind === "lambda") return guardCode(g, expr, env, block, next)
  if (expr.name === "\\cdot") return compositionCode(g, left, right, env, assigned, block, next)
  if (expr.name === "=>") {
    return branches(g, block, next, (shared) => {
      block.push(`if (${g.boolean(left, env, block)}) {`)
      actionCode(g, right, env, block.nested(), shared)
      block.push("} else {")
      shared.run(assigned, block.nested())
      block.push("}")
    })
  }
  if (expr.name === "=" || expr.name === "\\in" || expr.name === "\\subseteq") {
    const index = assignable(g, left, env)
    if (index !== null && !assigned.has(index)) return assignmentCode(g, expr, index, right, env, block, next)
  }
  guardCode(g, expr, env, block, next)
}

/** `A \cdot B`: generates an intermediate state with A, and the new state from this state with B. */
const compositionCode = (
  g: Generator,
  first: Expr,
  second: Expr,
  env: Environment,
  assigned: AssignedSet,
  block: Block,
  next: Continuation,
): void => {
  const family = g.newFamily("between")
  // Like TLC, keeps the variables that already have a value in the new state.
  for (const index of assigned) block.push(`${variableName(family, index)} = ${variableName(env.mode.current, index)};`)
  actionCode(g, first, env.withMode({ ...env.mode, next: family, building: family }), block, {
    isShort: false,
    run: (between, b) => {
      // Like TLC, counts these states, but not those inside of another composition or an ENABLED.
      if (env.mode.current === "v" && env.mode.building === "n") b.push(`${g.constant(g.context.countBetween)}();`)
      const inner = env.withMode({ ...env.mode, current: family })
      checkComplete(g, second, inner, between, b)
      actionCode(g, second, inner, b, next)
    },
  })
}

/** Generates an error if the second action of `A \cdot B` reads a variable to which the first one gives no value. */
export const checkComplete = (g: Generator, second: Expr, env: Environment, assigned: AssignedSet, block: Block): void => {
  const { current } = g.usage.of(second, env)
  for (const [symbol, index] of g.linker.variables) {
    if ((current & (1n << BigInt(index))) === 0n || assigned.has(index)) continue
    block.push(`${g.mark(second)}rt.unassignedBetween(${JSON.stringify(symbol.name)});`)
  }
}

const assignmentCode = (
  g: Generator,
  expr: ExprOf<"apply">,
  index: number,
  right: Expr,
  env: Environment,
  block: Block,
  next: Continuation,
): void => {
  const slot = variableName(env.mode.building ?? "", index)
  const after = new Set([...assignedOf(env), index])
  if (expr.name === "=") {
    block.push(`${slot} = ${g.value(right, env.withEager(true), block)};`)
    if (g.probes === undefined || env.mode.enabledIn !== undefined || env.mode.building !== "n" || env.mode.current !== "v")
      return next.run(after, block)
    // A later UNCHANGED leaves only the steps in which the assignment has no effect.
    const [before, part] = [g.fresh("created"), g.constant(g.probes.ofAssignment(expr))]
    block.push(
      `const ${before} = !${part}.hasEffect && valueTable.encode(${slot}) !== valueTable.encode(${variableName("v", index)}) ? nextState : -1;`,
    )
    next.run(after, block.nested())
    return block.push(`if (${before} >= 0 && nextState !== ${before}) ${part}.hasEffect = true;`)
  }
  const [elements, i] = [g.fresh("E"), g.fresh("i")]
  const set = expr.name === "\\in" ? g.value(right, env, block) : `rt.powerSet(${g.value(right, env, block)})`
  block.push(`const ${elements} = ${g.mark(right)}rt.elements(${set});`)
  block.push(`for (let ${i} = 0; ${i} < ${elements}.length; ${i}++) { ${slot} = ${elements}[${i}];`)
  next.run(after, block.nested())
  block.push("}")
}

/**
 * The index of the variable that `expr = …`, `expr \in …` or `expr \subseteq …` assigns. `expr` must be `x'`, or `x` in an initial
 * predicate, or a name that is defined as such an expression. Null for any other expression.
 */
const assignable = (g: Generator, expr: Expr, env: Environment): number | null => {
  if (env.mode.building === env.mode.current) return variableOf(g, expr, env)
  if (env.mode.building !== env.mode.next) return null
  const { node, env: inner } = definitionOf(g, expr, env)
  const operand = node.kind === "apply" && node.name === "'" ? node.args[0] : undefined
  return operand === undefined || operand.kind === "lambda" ? null : variableOf(g, operand, inner.primed() ?? inner)
}

const variableOf = (g: Generator, expr: Expr, env: Environment): number | null => {
  const { target } = definitionOf(g, expr, env)
  return target?.kind === "variable" ? target.index : null
}

const targetAction = (
  g: Generator,
  expr: Expr,
  target: Target,
  operands: readonly Operand[],
  env: Environment,
  block: Block,
  next: Continuation,
): void => {
  if (target.kind === "definition" && target.symbol.recursive && target.symbol.body?.kind === "expression") {
    const { symbol, env: home } = target
    // If the body assigns no variables, the use of the operator is a condition.
    const assigns = constructs(g, target.symbol.body.expr, home) || takesAction(g, symbol, operands)
    if (!assigns && !(isCallable(g, symbol, operands) && branchesInTlc(g, target.symbol.body.expr, home)))
      return guardCode(g, expr, env, block, next)
    return recursiveActionCode(g, expr, symbol, home, operands, assignedOf(env), block, outside(g, next), actionCode)
  }
  if (target.kind === "definition" && target.symbol.body?.kind === "expression") {
    const { symbol } = target
    const { body } = target.symbol
    return scoped(block, (b) =>
      inlined(g, symbol, expr, () => {
        const strict = g.strictness.ofDefinition(symbol)
        const primed = g.usage.primesParameter(symbol)
        const inner = symbol.params.reduce((result, param, i) => {
          const operand = operands[i]
          return bindOperand(g, result, param, operand, b, strict.has(param), primed || mayBranch(g, operand))
        }, target.env)
        actionCode(g, body.expr, inner.withAssigned(assignedOf(env)), b, withTrail(g, symbol, operands, env, outside(g, next)))
      }),
    )
  }
  if (target.kind === "local") {
    const { local } = target
    if (local.kind === "name" || local.kind === "need") return actionCode(g, local.expr, local.env.usedIn(env), block, next)
    if (local.kind === "operatorArgument" && local.argument.kind === "lambda") {
      const params = g.linker.resolution.lambda(local.argument)
      const { body } = local.argument
      return scoped(block, (b) => {
        const inner = params.reduce((result, param, i) => bindOperand(g, result, param, operands[i], b, false, true), local.env.usedIn(env))
        actionCode(g, body, inner, b, next)
      })
    }
    if (local.kind === "operatorArgument" && local.argument.kind === "name") {
      const reference = g.linker.resolution.reference(local.argument)
      if (reference !== null) return targetAction(g, expr, g.linker.target(reference, local.env.usedIn(env)), operands, env, block, next)
    }
    if (local.kind === "reference")
      return targetAction(g, expr, g.linker.target(local.reference, local.env.usedIn(env)), operands, env, block, next)
    if (local.kind === "operatorArgument") {
      const condition = g.applied(expr, local.argument, local.env.usedIn(env), operands, env, block)
      block.push(`if (${condition.type === "boolean" ? condition.js : `${g.mark(expr)}rt.bool(${condition.js})`}) {`)
      next.run(assignedOf(env), block.nested())
      block.push("}")
      return
    }
  }
  guardCode(g, expr, env, block, next)
}

/** True if an argument is a condition for which TLC generates several successors. The code of such an argument is repeated at each use. */
const mayBranch = (g: Generator, operand: Operand | undefined): boolean =>
  operand?.kind === "argument" && operand.argument.kind !== "lambda" && branchesInTlc(g, operand.argument, operand.env)

/**
 * Wraps the continuation of an inlined definition, so that errors in the continuation name the calling definition, not the inlined one.
 */
const outside = (g: Generator, next: Continuation): Continuation => {
  const owner = g.owner
  return { isShort: next.isShort, run: (assigned, block) => g.inside(owner, () => next.run(assigned, block)) }
}
