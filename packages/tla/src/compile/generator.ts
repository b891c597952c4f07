// The code generator for expressions. A TLA+ expression becomes a JavaScript expression, and statements that must run before it. The
// statements are added to a block. Code that must only run on demand gets a separate block.
//
// Expressions contain expressions, so code generation is mutually recursive. This module imports the modules for single constructs.
// They call it through the `Generator` that they receive, because an import would be a cycle.
import type { SourceLocation } from "../error.ts"
import { TlaError } from "../error.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Argument, Expr, ExprOf, Source } from "../syntax/ast.ts"
import type { Value } from "../value/runtime.ts"
import { Block, anyCode, booleanCode, appendBlock, numberCode } from "./block.ts"
import type { Code } from "./block.ts"
import { applyArgument, applyReference, bindLetDefinitions, nameCode } from "./calls.ts"
import { exceptCode, fieldCode, functionApplicationCode, functionLiteralCode, recordCode, recordSetCode } from "./functions.ts"
import { type Environment, previous, type CodeScope } from "./environment.ts"
import { hoistedCode } from "./hoisting.ts"
import { chooseCode, quantifierCode, setFilterCode, setMapCode } from "./loops.ts"
import { Marks } from "./marks.ts"
import { builtinOperatorCode } from "./operators.ts"
import type { Operand } from "./operands.ts"
import type { Probes } from "./probes.ts"
import type { Linker } from "./references.ts"
import type { LibraryContext } from "../library/library.ts"
import type { StoredUpdate } from "../value/update-cache.ts"
import type { ValueTable } from "../value/value-table.ts"
import type { ActionCall } from "./action-trail.ts"
import type { StrictnessAnalysis } from "./strictness.ts"
import type { UsageAnalysis } from "./usage.ts"

/** Generators for expressions that search for a successor. The implementation is in `successor-tests.ts`. */
export type SuccessorTests = {
  /** `ENABLED A` */
  readonly enabled: (generator: Generator, action: Expr, env: Environment, block: Block) => Code
  /** `A \cdot B`, if both states are known. */
  readonly composition: (generator: Generator, first: Expr, second: Expr, env: Environment, block: Block) => Code
}

/** Generates the code of one program. Contains the analyses of the specification, the constants, and the code that exists so far. */
export class Generator {
  readonly linker: Linker
  readonly usage: UsageAnalysis
  readonly strictness: StrictnessAnalysis
  readonly valueTable: ValueTable
  readonly context: LibraryContext
  readonly marks = new Marks()
  /** Values and functions that the program refers to as `k0`, `k1`, …. */
  readonly constants: unknown[] = []
  /** The positions of declared constants in `constants`. */
  readonly constantPositions = new Map<object, number>()
  readonly #hoisted = new Map<Expr, Map<number, Code>>()
  readonly #strings = new Set<string>()
  readonly #constantNames = new Map<unknown, string>()
  readonly top: CodeScope
  readonly tests: SuccessorTests
  /** The name prefixes of the JavaScript variables for states that ENABLED and \cdot build. */
  readonly extraFamilies: string[] = []
  /** The names of the functions that contain a loop, or call such a function. */
  readonly costlyFunctions = new Set<string>()
  /** The names of the functions whose last result is stored together with the number of its state. */
  readonly storedPerState = new Set<string>()
  /** Called for an EXCEPT with a key that the function does not have. Reports a warning; as in TLC, the function stays unchanged. */
  readonly missingKey: (at: SourceLocation, key: Value) => void
  /**
   * True if the program requests the value of a variable at its first read, so that reads can be observed. Such a program cannot generate
   * states.
   */
  readonly suppliesVariables: boolean
  /** Replaces a value of a function that becomes part of a state. */
  readonly storedUpdate: StoredUpdate
  /** Values of declared constants. */
  readonly constantValues: ReadonlyMap<object, Value>
  /** If defined, the program records its named actions here, and does not split them into subactions. */
  trail: ActionCall[] | undefined
  /** If defined, the program records which of the observed expressions it evaluates. */
  probes: Probes | undefined
  #fresh = 0
  #owner: DefinitionSymbol | null = null

  constructor(parts: {
    readonly linker: Linker
    readonly usage: UsageAnalysis
    readonly strictness: StrictnessAnalysis
    readonly valueTable: ValueTable
    readonly context: LibraryContext
    readonly top: CodeScope
    readonly tests: SuccessorTests
    readonly missingKey: (at: SourceLocation, key: Value) => void
    readonly suppliesVariables: boolean
    readonly storedUpdate: StoredUpdate
    readonly constantValues: ReadonlyMap<object, Value>
  }) {
    this.linker = parts.linker
    this.usage = parts.usage
    this.strictness = parts.strictness
    this.valueTable = parts.valueTable
    this.context = parts.context
    this.top = parts.top
    this.tests = parts.tests
    this.missingKey = parts.missingKey
    this.suppliesVariables = parts.suppliesVariables
    this.storedUpdate = parts.storedUpdate
    this.constantValues = parts.constantValues
  }

  /** A unique JavaScript name that begins with `hint`, so that the program is readable. */
  fresh(hint: string): string {
    // Names of TLA+ can start with a digit.
    return `${hint.replace(/[^A-Za-z0-9_]|^(?=\d)/g, "_")}$${this.#fresh++}`
  }

  /** A new family of JavaScript variables, for one state (see `Mode`). */
  newFamily(hint: string): string {
    const family = this.fresh(hint)
    this.extraFamilies.push(family)
    return family
  }

  /** Passes a value or function to the program as a constant. Returns the name of the constant. */
  constant(value: unknown): string {
    const known = this.#constantNames.get(value)
    if (known !== undefined) return known
    const name = `k${this.constants.length}`
    this.constants.push(value)
    this.#constantNames.set(value, name)
    return name
  }

  /** Passes the value of a declared constant to the program, separately from equal values, so that it can be exchanged later. */
  declaredConstant(symbol: object, value: unknown): string {
    const position = this.constantPositions.get(symbol) ?? this.constants.push(value) - 1
    this.constantPositions.set(symbol, position)
    return `k${position}`
  }

  stringConstant(text: string): string {
    const name = this.constant(this.valueTable.string(text))
    this.#strings.add(name)
    return name
  }

  /** True if the JavaScript expression is a string constant. */
  isString(js: string): boolean {
    return this.#strings.has(js)
  }

  /** Returns a line break and a mark, so that errors on the new JavaScript line lead to `expr` (see `Marks`). */
  mark(expr: Expr): string {
    return this.marks.at(expr, this.source, this.#owner?.name ?? null)
  }

  get source(): Source | null {
    return this.#owner?.module.source ?? null
  }

  /** The definition whose body is being generated. */
  get owner(): DefinitionSymbol | null {
    return this.#owner
  }

  /** Runs `generate`, which generates code of the definition `owner`. Errors at run time then contain its name. */
  inside<T>(owner: DefinitionSymbol | null, generate: () => T): T {
    const current = this.#owner
    this.#owner = owner
    try {
      return generate()
    } finally {
      this.#owner = current
    }
  }

  /** Generates `expr` as a JavaScript boolean. Any other value is an evaluation error at run time. */
  boolean(expr: Expr, env: Environment, block: Block): string {
    const code = this.expression(expr, env, block)
    return code.type === "boolean" ? code.js : `${this.mark(expr)}rt.bool(${code.js})`
  }

  /** Generates the value of `expr`. */
  value(expr: Expr, env: Environment, block: Block): string {
    return this.expression(expr, env, block).js
  }

  /** True if early evaluation of `expr` is not observable: it is cheap and cannot fail in any state. */
  isSafe(expr: Expr, env: Environment): boolean {
    if (env.assigned !== null && env.mode.building === env.mode.current) return false
    const node = withoutParentheses(expr)
    switch (node.kind) {
      case "number":
      case "string":
      case "boolean":
        return true
      case "name": {
        const symbol = this.linker.resolution.reference(node)?.symbol
        if (symbol === undefined) return false
        const local = env.lookup(symbol)
        if (local !== null) return local.kind === "value"
        return symbol.kind !== "definition" && symbol.kind !== "fact" && symbol.kind !== "parameter"
      }
      case "tuple":
        return node.elements.every((element) => this.isSafe(element, env))
      case "record":
        return node.fields.every((field) => this.isSafe(field.value, env))
      case "setEnumeration":
        // With several elements, building the set can fail, because elements of different kinds cannot be compared.
        return node.elements.length <= 1 && node.elements.every((element) => this.isSafe(element, env))
      default:
        return false
    }
  }

  /** Generates `expr`. Adds statements to `block`. The returned JavaScript expression is valid after these statements. */
  expression(expr: Expr, given: Environment, block: Block): Code {
    const code = hoistedCode(this, expr, given) ?? this.plainExpression(expr, given, block)
    const probe = this.probes?.of(expr)
    return probe === undefined ? code : { js: `(${this.constant(probe)}.hasRun = true, ${code.js})`, type: code.type }
  }

  /**
   * Records the evaluation of an action, if it is observed. Call the result after the action's code. That code contains all later
   * conjuncts, so the action occurs in a step exactly if a state has been created meanwhile.
   */
  probe(action: Expr, env: Environment, block: Block): (() => void) | undefined {
    if (this.probes === undefined) return undefined
    const probe = this.probes.of(action)
    if (probe !== undefined) block.push(`${this.constant(probe)}.hasRun = true;`)
    if (env.mode.enabledIn !== undefined || this.usage.of(action, env).next === 0n) return undefined
    const [before, part] = [this.fresh("created"), this.constant(this.probes.ofPart(action))]
    block.push(`const ${before} = nextState;`)
    return () => block.push(`if (nextState !== ${before}) ${part}.isTaken = true;`)
  }

  /** Applies an operator that was passed as an argument. */
  applied(expr: Expr, argument: Argument, env: Environment, operands: readonly Operand[], use: Environment, block: Block): Code {
    return applyArgument(this, expr, argument, env, operands, use, block)
  }

  /** The generated function for a hoisted expression (see `hoisting.ts`). Each instance of a module, identified by `frame`, has its own. */
  hoisted(expr: Expr, frame: number): Code | undefined {
    return this.#hoisted.get(expr)?.get(frame)
  }

  setHoisted(expr: Expr, frame: number, code: Code): void {
    const names = this.#hoisted.get(expr) ?? new Map<number, Code>()
    this.#hoisted.set(expr, names.set(frame, code))
  }

  /** Generates `expr` here, even if it is the same in every state and could be hoisted. */
  plainExpression(expr: Expr, given: Environment, block: Block): Code {
    const env = given.eager && !passesOnEager(expr) ? given.withEager(false) : given
    switch (expr.kind) {
      case "number":
        return numberCode(expr.value < 0 ? `(${expr.value})` : String(expr.value))
      case "string":
        return anyCode(this.stringConstant(expr.value))
      case "boolean":
        return booleanCode(String(expr.value))
      case "name":
        return nameCode(this, expr, env, block)
      case "apply":
        return this.linker.resolution.reference(expr) === null
          ? builtinOperatorCode(this, expr, env, block)
          : applyReference(this, expr, env, block)
      case "and":
      case "or":
        return this.#junction(expr.kind, expr.items, env, block)
      case "quantifier":
        return quantifierCode(this, expr, env, block)
      case "choose":
        return chooseCode(this, expr, env, block)
      case "setEnumeration":
        return this.#setEnumeration(expr, env, block)
      case "setFilter":
        return setFilterCode(this, expr, env, block)
      case "setMap":
        return setMapCode(this, expr, env, block)
      case "functionLiteral":
        return functionLiteralCode(this, expr, env, block, env.eager)
      case "functionSet":
        return anyCode(`${this.mark(expr)}rt.functionSet(${this.values([expr.domain, expr.range], env, block)})`)
      case "functionApplication":
        return functionApplicationCode(this, expr, env, block)
      case "record":
        return recordCode(this, expr, env, block)
      case "recordSet":
        return recordSetCode(this, expr, env, block)
      case "field":
        return fieldCode(this, expr, env, block)
      case "tuple":
        return anyCode(expr.elements.length === 0 ? "rt.emptyTuple" : `rt.makeTuple([${this.values(expr.elements, env, block)}])`)
      case "product":
        return anyCode(`${this.mark(expr)}rt.product([${this.values(expr.factors, env, block)}])`)
      case "except":
        return exceptCode(this, expr, env, block)
      case "previous": {
        const local = env.lookup(previous)
        if (local?.kind !== "value") throw new TlaError("semantic", "@ is used outside of an EXCEPT", expr.at)
        return anyCode(local.js)
      }
      case "if":
        return this.conditional(
          this.boolean(expr.condition, env.withEager(false), block),
          (b) => this.expression(expr.then, env, b),
          (b) => this.expression(expr.else, env, b),
          block,
        )
      case "case":
        return this.#case(expr, env, block)
      case "let":
        return this.expression(expr.body, bindLetDefinitions(this, expr, env, block), block)
      case "actionSubscript":
        return this.#actionSubscript(expr, env, block)
      case "parentheses":
      case "label":
        return this.expression(expr.body, env, block)
      case "temporalQuantifier":
      case "fairness":
        throw new TlaError(
          "semantic",
          "a temporal formula is used where a value or an action is expected",
          expr.at,
          "Temporal formulas belong under PROPERTY (or in the SPECIFICATION).",
        )
    }
  }

  /** Generates several values, separated by commas. */
  values(exprs: readonly Expr[], env: Environment, block: Block): string {
    return exprs.map((expr) => this.value(expr, env, block)).join(", ")
  }

  #junction(kind: "and" | "or", items: readonly Expr[], env: Environment, block: Block): Code {
    const [first, ...rest] = items
    if (first === undefined) return booleanCode(String(kind === "and"))
    const left = this.boolean(first, env, block)
    if (rest.length === 0) return booleanCode(left)
    const inner = new Block()
    const right = this.#junction(kind, rest, env, inner)
    if (inner.isEmpty) return booleanCode(`(${left} ${kind === "and" ? "&&" : "||"} ${right.js})`)
    const result = this.fresh("j")
    block.push(`let ${result} = ${left};`, `if (${kind === "and" ? "" : "!"}${result}) {`)
    appendBlock(block, inner)
    block.push(`${result} = ${right.js};`, "}")
    return booleanCode(result)
  }

  /** Generates `condition ? then : otherwise`. The statements of a branch run only if it is taken. */
  conditional(condition: string, then: (block: Block) => Code, otherwise: (block: Block) => Code, block: Block): Code {
    const [thenBlock, elseBlock] = [new Block(), new Block()]
    const [thenCode, elseCode] = [then(thenBlock), otherwise(elseBlock)]
    const type = thenCode.type === elseCode.type ? thenCode.type : "any"
    if (thenBlock.isEmpty && elseBlock.isEmpty) return { js: `(${condition} ? ${thenCode.js} : ${elseCode.js})`, type }
    const result = this.fresh("c")
    block.push(`let ${result};`, `if (${condition}) {`)
    appendBlock(block, thenBlock)
    block.push(`${result} = ${thenCode.js};`, "} else {")
    appendBlock(block, elseBlock)
    block.push(`${result} = ${elseCode.js};`, "}")
    return { js: result, type }
  }

  #case(expr: ExprOf<"case">, env: Environment, block: Block): Code {
    const arm = (index: number, b: Block): Code => {
      const next = expr.arms[index]
      if (next === undefined) return expr.other === null ? anyCode(`${this.mark(expr)}rt.noCase()`) : this.expression(expr.other, env, b)
      return this.conditional(
        this.boolean(next.condition, env.withEager(false), b),
        (then) => this.expression(next.value, env, then),
        (otherwise) => arm(index + 1, otherwise),
        b,
      )
    }
    return arm(0, block)
  }

  #setEnumeration(expr: ExprOf<"setEnumeration">, env: Environment, block: Block): Code {
    if (expr.elements.length === 0) return anyCode("rt.emptySet")
    return anyCode(`${expr.elements.length === 1 ? "" : this.mark(expr)}rt.makeSet([${this.values(expr.elements, env, block)}])`)
  }

  #actionSubscript(expr: ExprOf<"actionSubscript">, env: Environment, block: Block): Code {
    const changed = (b: Block): Code => {
      const primed = env.primed()
      if (primed === null) throw new TlaError("semantic", "an action is used where only the current state is known", expr.at)
      return booleanCode(`!${this.mark(expr)}rt.eq(${this.value(expr.subscript, env, b)}, ${this.value(expr.subscript, primed, b)})`)
    }
    const action = (b: Block): Code => booleanCode(this.boolean(expr.action, env, b))
    return expr.stutter
      ? this.conditional(changed(block).js, action, () => booleanCode("true"), block)
      : this.conditional(changed(block).js, action, () => booleanCode("false"), block)
  }
}

/** True if `eager` also applies to the subexpressions of `expr`. */
const passesOnEager = (expr: Expr): boolean => {
  switch (expr.kind) {
    case "parentheses":
    case "label":
    case "if":
    case "case":
    case "let":
    case "tuple":
    case "record":
    case "setEnumeration":
    case "except":
    case "functionLiteral":
    case "name":
      return true
    case "apply":
      return expr.name !== "'" && expr.name !== "ENABLED"
    default:
      return false
  }
}
