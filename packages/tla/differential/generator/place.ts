/** Generates random expressions recursively: chooses a construct for the required type, and generates its parts in the same way. */
import type * as fc from "fast-check"
import { controlProductions } from "./control.ts"
import { failure } from "./failures.ts"
import { functionProductions } from "./functions.ts"
import { leaf, list, type Node, number, product, shrinks, tla } from "./node.ts"
import { arbitraryOf, type Random } from "./random.ts"
import { bagProductions, booleanProductions, integerProductions, stringProductions } from "./scalars.ts"
import { emptyScope, fresh, type Scope, withVariable } from "./scope.ts"
import { sequenceProductions, setProductions } from "./sets.ts"
import { type Type, literalOf, randomType, sameType } from "./type.ts"

export type Production = (at: Place) => Node

export type Weighted = readonly (readonly [weight: number, production: Production])[]

/** A part of an expression: text, a node, or the type of a part that is generated. */
type Part = Node | Type | string | readonly Part[]

/** Everything that the places of an expression have in common. */
type Shared = {
  readonly random: Random
  /** The share of subexpressions that are replaced by failing ones. */
  readonly failureShare: number
  /**
   * True if the expressions become parts of actions. No condition then applies a function literal to an argument, because TLC 1.7.4 treats
   * a condition `f[x]` as an action if TLC has not evaluated the literal `f` yet.
   */
  readonly inActions: boolean
}

const productions: Readonly<Record<Type["_tag"], Weighted>> = {
  Integer: integerProductions,
  Boolean: booleanProductions,
  String: stringProductions,
  Set: setProductions,
  Sequence: sequenceProductions,
  Bag: bagProductions,
  Tuple: functionProductions,
  Record: functionProductions,
  Function: functionProductions,
  Model: [[1, (at) => at.leaf()]],
  // Operators are only arguments, not expressions.
  Operator: [],
}

/** A place for an expression of a type. `depth` limits the nesting. */
export class Place {
  readonly shared: Shared
  readonly random: Random
  readonly type: Type
  readonly scope: Scope
  readonly depth: number

  constructor(shared: Shared, type: Type, scope: Scope, depth: number) {
    this.shared = shared
    this.random = shared.random
    this.type = type
    this.scope = scope
    this.depth = depth
  }

  make(): Node {
    return { ...this.#make(), names: this.scope.names }
  }

  #make(): Node {
    const { random, scope, type } = this
    if (scope.mayFail && random.chance(this.shared.failureShare)) return failure(this)
    if (this.depth <= 0) return this.leaf()
    const term = random.chance(0.25) ? this.#term() : undefined
    return term ?? random.weighted(random.chance(0.3) ? controlProductions : productions[type._tag])(this)
  }

  /** The same place with another scope. */
  within(scope: Scope): Place {
    return new Place(this.shared, this.type, scope, this.depth)
  }

  part(type: Type, scope = this.scope, depth = this.depth - 1): Node {
    return new Place(this.shared, type, scope, depth).make()
  }

  /** Creates a node of this type from TLA+ text, and generates a part for each inserted type. */
  tla(text: TemplateStringsArray, ...parts: readonly Part[]): Node {
    const made = (part: Part): Node | string | readonly (Node | string)[] => {
      if (typeof part === "string" || "text" in part) return part
      return "_tag" in part ? this.part(part) : part.flatMap(made)
    }
    return tla(this.type)(text, ...parts.map(made))
  }

  several(least: number, most: number, type: Type, depth = this.depth - 1): readonly Node[] {
    return Array.from({ length: this.random.integer(least, most) }, () => this.part(type, this.scope, depth))
  }

  #term(): Node | undefined {
    const fitting = this.scope.terms.filter(({ type }) => sameType(type, this.type))
    return fitting.length === 0 ? undefined : leaf(this.type, this.random.pick(fitting).text)
  }

  /** A variable or a small literal. */
  leaf(): Node {
    const node = (this.random.chance(0.6) ? this.#term() : undefined) ?? this.#literal()
    return { ...node, names: this.scope.names }
  }

  #literal(): Node {
    const { random, scope, type } = this
    const leafOf = (of: Type, inner = scope): Node => new Place(this.shared, of, inner, 0).leaf()
    switch (type._tag) {
      case "Integer":
        return number(random.chance(0.01) ? 2_147_483_647 : random.integer(0, 5))
      case "Boolean":
        return leaf(type, random.pick(["TRUE", "FALSE"]))
      case "String":
        return leaf(type, random.pick(['"a"', '"b"', '"c"', '""', '"x y"']))
      case "Set":
      case "Sequence":
        return list(
          type,
          Array.from({ length: random.integer(0, 3) }, () => leafOf(type.of)),
        )
      case "Tuple":
      case "Record":
        return product(type, leafOf)
      case "Function": {
        const { domain, to } = type
        const name = fresh(scope)
        return this.tla`[${name} \in ${domain.text} |-> ${leafOf(to, withVariable(scope, name, domain.type, domain))}]`
      }
      case "Model":
        // Only variables can refer to model values. Every scope in which a model value is needed contains such a variable.
        return this.#term() ?? leaf(type, literalOf(type))
      default:
        return leaf(type, literalOf(type))
    }
  }
}

/** Closed expressions, which can use the operators in `prelude.ts`. */
export const expression = (): fc.Arbitrary<Node> =>
  arbitraryOf((random) => {
    // About two thirds of the expressions contain no deliberate errors. In the others, about 4 % of the subexpressions are deliberate
    // errors.
    const shared = { random, failureShare: random.chance(0.35) ? 0.04 : 0, inActions: false }
    return new Place(shared, randomType(random, 2), emptyScope, random.integer(2, 5)).make()
  }, shrinks)
