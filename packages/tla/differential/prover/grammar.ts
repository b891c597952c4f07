/** Writes random expressions and actions: everything that the prover accepts, and one kind of near miss in each module. */
import type { Type } from "../../src/prove/types.ts"
import { Choices, type Plan } from "../plan.ts"

/** Constructs at the edge of the prover's fragment. The prover may refuse them, but must not misread them. */
export const nearMisses = [
  "subset-domain",
  "operator-argument",
  "comma",
  "previous-in-let",
  "conditional-type",
  "partial-type",
  "other-theorem",
  "contradiction",
  "same-name",
  "same-letter",
  "instance",
  "wrong-type",
  "other-construct",
] as const

export type NearMiss = (typeof nearMisses)[number]

const sorts = ["Server", "Slot", "Quorum"]
export const truth: Type = { kind: "truth" }
export const elementOf = (sort: string): Type => ({ kind: "element", sort })
export const setOf = (element: string): Type => ({ kind: "set", element })
export const functionOf = (domain: string, range: Type): Type => ({ kind: "function", domain, range })
export const server = elementOf("Server")
const grid = functionOf("Server", functionOf("Server", truth))

/** The types of variables, parameters and compared values. */
export const types: readonly Type[] = [
  truth,
  server,
  setOf("Server"),
  functionOf("Server", truth),
  functionOf("Server", server),
  functionOf("Slot", setOf("Server")),
  functionOf("Quorum", elementOf("Slot")),
  grid,
  elementOf("Slot"),
  elementOf("Quorum"),
  setOf("Slot"),
  setOf("Quorum"),
]

/** The set of all values of a type, in TLA+. */
export const typeText = (type: Type): string => {
  if (type.kind === "function") return `[${type.domain} -> ${typeText(type.range)}]`
  return type.kind === "truth" ? "BOOLEAN" : type.kind === "set" ? `(SUBSET ${type.element})` : type.sort
}

/** A name with a value, or an operator if it has `params`. `isPrimed` is true if it cannot be used inside of `(…)'`. */
export type Name = { readonly text: string; readonly type: Type; readonly params?: readonly Type[]; readonly isPrimed?: boolean }

export const constants: readonly Name[] = [
  { text: "Flag", type: truth },
  { text: "Leader", type: server },
  { text: "Main", type: elementOf("Quorum") },
  { text: "Voter", type: setOf("Server") },
  { text: "Home", type: functionOf("Server", server) },
  { text: "Rank", type: elementOf("Slot"), params: [server] },
  { text: "Peers", type: setOf("Server"), params: [server] },
  { text: "Via", type: server, params: [server, server] },
]

/** The place of an expression. */
export type Place = {
  /** The variables that have a value. */
  readonly variables: readonly Name[]
  /** Bound names, parameters, definitions of a LET, `@`, and primed variables. */
  readonly names: readonly Name[]
  /** Numbers the next bound name. Each definition begins with 0, so names repeat as often as TLA+ allows. */
  readonly depth: number
  /** True if all variables have a next value. */
  readonly canPrime: boolean
}

/** The place of a definition's body. */
export const topLevel = (variables: readonly Name[], canPrime = false): Place => ({ variables, names: [], depth: 0, canPrime })

const unprimed = (place: Place): Place => ({ ...place, names: place.names.filter(({ isPrimed }) => isPrimed !== true), canPrime: false })
const withName = (place: Place, name: Name): Place => ({
  ...place,
  names: [...place.names.filter(({ text }) => text !== name.text), name],
  depth: place.depth + 1,
})
const declare = (place: Place, type: Type): readonly [string, Place] => {
  const text = `n${place.depth}`
  return [text, withName(place, { text, type })]
}
/** Declares parameters. Returns their list, and the place of the body. */
const declareAll = (place: Place, params: readonly Type[]): readonly [string, Place] => [
  listed(params.map((_, index) => `n${place.depth + index}`)),
  params.reduce((inner, type) => declare(inner, type)[1], place),
]
const listed = (items: readonly string[]): string => (items.length === 0 ? "" : `(${items.join(", ")})`)
const isSame = (a: Type, b: Type): boolean => typeText(a) === typeText(b)

type Rule = () => string

/** Writes the expressions of one module, and collects the definitions that they use. */
export class Writer {
  readonly #nearMiss: NearMiss | null
  readonly #isEverywhere: boolean
  readonly #reusable: { readonly name: Name; readonly variables: readonly Name[] }[] = []
  /** The definitions of the root module, and those of the module that it extends. */
  readonly definitions: string[] = []
  readonly baseDefinitions: string[] = []

  /** Without `isEverywhere`, only `miss` writes the near miss. The prover then accepts the rest of the module. */
  constructor(nearMiss: NearMiss | null, isEverywhere = false) {
    this.#isEverywhere = isEverywhere
    this.#nearMiss = nearMiss
  }

  /** An expression of this type. */
  expression(type: Type, place: Place, plan: Plan): string {
    const choices = new Choices(plan)
    if (choices.isLeaf) return this.#leaf(type, place, choices)
    const misses = this.#isEverywhere ? this.#misses(type, place, choices) : []
    const rules =
      misses.length > 0 && choices.below(4) === 1
        ? misses
        : choices.below(5) < 3
          ? this.#ofType(type, place, choices)
          : this.#ofAnyType(type, place, choices)
    return `(${choices.pick(rules)()})`
  }

  /** An expression of one of these types that is the near miss itself. Null if the near miss is no expression. */
  miss(among: readonly Type[], place: Place, plan: Plan): string | null {
    const choices = new Choices(plan)
    const rules = among.flatMap((type) => this.#misses(type, place, choices))
    return rules.length === 0 ? null : choices.pick(rules)()
  }

  #names(type: Type, place: Place): readonly Name[] {
    const defined = this.#reusable.flatMap(({ name, variables }) =>
      variables.every((each) => place.variables.includes(each)) ? [name] : [],
    )
    // Local names and variables are the interesting ones, so they count several times.
    const local = [...place.names, ...place.names, ...place.variables]
    return [...constants, ...defined, ...local, ...local].filter((name) => isSame(name.type, type))
  }

  #leaf(type: Type, place: Place, choices: Choices): string {
    const names = this.#names(type, place).flatMap(({ text, params = [] }) => (params.length === 0 ? [text] : []))
    const element = (sort: string): string => this.#leaf(elementOf(sort), place, choices)
    if (type.kind === "element") return choices.pick(type.sort === "Slot" ? ["0", `Rank(${element("Server")})`, ...names] : names)
    if (type.kind === "truth")
      return choices.pick([
        "TRUE",
        "FALSE",
        `(${element("Server")} = ${element("Server")})`,
        `(${element("Server")} \\in ${this.#leaf(setOf("Server"), place, choices)})`,
        ...names,
      ])
    if (type.kind === "set") return choices.pick([type.element, `{${element(type.element)}}`, ...names])
    const [name, inner] = declare(place, elementOf(type.domain))
    return choices.pick([`[${name} \\in ${type.domain} |-> ${this.#leaf(type.range, inner, choices)}]`, ...names])
  }

  /** A set, where an element of `Quorum` is one, too. */
  #set(sort: string, place: Place, choices: Choices): string {
    return this.expression(sort === "Server" && choices.below(4) === 1 ? elementOf("Quorum") : setOf(sort), place, choices.part())
  }

  /** One or two bound names with their sets, and the place of the body. */
  #bounds(place: Place, choices: Choices): readonly [string, Place] {
    const sort = choices.pick(["Server", ...sorts])
    const [first, inner] = declare(place, elementOf(sort))
    const set = choices.below(2) === 0 ? sort : this.#set(sort, place, choices)
    const form = choices.below(6)
    if (form < 4) return [`${first} \\in ${set}`, inner]
    const other = form === 4 ? sort : choices.pick(sorts)
    const [second, both] = declare(inner, elementOf(other))
    return [
      form === 4 ? `${first}, ${second} \\in ${set}` : `${first} \\in ${set}, ${second} \\in ${this.#leaf(setOf(other), place, choices)}`,
      both,
    ]
  }

  #ofType(type: Type, place: Place, choices: Choices): readonly Rule[] {
    const any = (of: Type, at = place): string => this.expression(of, at, choices.part())
    const binary = (of: Type, operators: readonly string[]): string => `${any(of)} ${choices.pick(operators)} ${any(of)}`
    const sort = type.kind === "set" ? type.element : choices.pick(["Server", ...sorts])
    const set = (): string => (choices.below(12) === 1 ? "{}" : this.#set(sort, place, choices))
    const other = choices.pick(types)
    const quantified: Rule = () => {
      const [bounds, inner] = this.#bounds(place, choices)
      return `${choices.pick(["\\A", "\\E"])} ${bounds} : ${any(truth, inner)}`
    }
    switch (type.kind) {
      case "truth":
        return [
          () => binary(truth, ["/\\", "\\/", "=>", "<=>", "\\equiv"]),
          () => binary(truth, ["/\\", "\\/", "=>"]),
          () => `~${any(truth)}`,
          quantified,
          quantified,
          () => binary(other, ["=", "#", "/="]),
          () => binary(elementOf("Slot"), ["<", "<=", "=<", ">", ">=", "\\geq"]),
          () => `${any(elementOf(sort))} ${choices.pick(["\\in", "\\notin"])} ${set()}`,
          () =>
            choices.below(4) === 1
              ? `${any(other)} ${choices.pick(["\\in", "\\notin"])} ${typeText(other)}`
              : `${set()} \\subseteq ${set()}`,
        ]
      case "element":
        return this.#ofAnyType(type, place, choices)
      case "set":
        return [
          () => `${set()} ${choices.pick(["\\cup", "\\cap", "\\"])} ${set()}`,
          () => (choices.below(4) === 1 ? "{}" : `{${any(elementOf(sort))}, ${any(elementOf(sort))}}`),
          () => {
            const [name, inner] = declare(place, elementOf(sort))
            return `{${name} \\in ${set()} : ${any(truth, inner)}}`
          },
          () => {
            const [bounds, inner] = this.#bounds(place, choices)
            return `{${any(elementOf(sort), inner)} : ${bounds}}`
          },
        ]
      case "function": {
        const update = (): string => {
          const isDeep = type.range.kind === "function" && choices.below(2) === 0
          const [second, range] =
            isDeep && type.range.kind === "function"
              ? [`[${this.#leaf(elementOf(type.range.domain), place, choices)}]`, type.range.range]
              : ["", type.range]
          const value = any(range, withName(place, { text: "@", type: range, isPrimed: place.canPrime }))
          return `![${any(elementOf(type.domain))}]${second} = ${value}`
        }
        const [name, inner] = declare(place, elementOf(type.domain))
        return [
          () => `[${name} \\in ${type.domain} |-> ${any(type.range, inner)}]`,
          () => `[${any(type)} EXCEPT ${update()}]`,
          () => `[${any(type)} EXCEPT ${update()}, ${update()}]`,
        ]
      }
    }
  }

  #ofAnyType(type: Type, place: Place, choices: Choices): readonly Rule[] {
    const any = (of: Type, at = place): string => this.expression(of, at, choices.part())
    const operators = this.#names(type, place).filter(({ params = [] }) => params.length > 0)
    const domain = choices.pick(["Server", ...sorts])
    const call: Rule = () => {
      const { text, params = [] } = choices.pick(operators)
      return `${text}${listed(params.map((param) => any(param)))}`
    }
    const primed: Rule = () => `${any(type, unprimed(place))}'`
    const defined: Rule = () => {
      const params = this.#params(choices)
      // Either the definition or its arguments can have primes.
      const canPrime = place.canPrime && choices.below(2) === 0
      const [list, inner] = declareAll(topLevel(place.variables, canPrime), params)
      const text = this.#define(list, any(type, inner))
      if (!canPrime) this.#reusable.push({ name: { text, type, params }, variables: place.variables })
      return `${text}${listed(params.map((param) => any(param, canPrime ? unprimed(place) : place)))}`
    }
    return [
      () => `IF ${any(truth)} THEN ${any(type)} ELSE ${any(type)}`,
      () => `CASE ${any(truth)} -> ${any(type)} [] ${any(truth)} -> ${any(type)} [] OTHER -> ${any(type)}`,
      () => `${any(functionOf(domain, type))}[${any(elementOf(domain))}]`,
      () => this.#let(choices.pick([type, server]), place, choices, (inner) => any(type, inner)),
      defined,
      ...(operators.length > 0 ? [call, call] : []),
      ...(place.canPrime ? [primed, primed, primed] : []),
    ]
  }

  #params(choices: Choices): readonly Type[] {
    return Array.from({ length: choices.below(3) }, () => choices.pick([server, choices.pick(types)]))
  }

  #define(params: string, body: string): string {
    const name = `Op${this.definitions.length}`
    this.definitions.push(`${name}${params} == ${body}`)
    return name
  }

  #let(type: Type, place: Place, choices: Choices, body: (inner: Place) => string): string {
    const text = `n${place.depth}`
    const params = choices.below(2) === 0 ? [] : this.#params(choices)
    // The body has no primes of its own if arguments can have them.
    const isPrimed = params.length === 0 && choices.below(2) === 0
    const [list, inner] = declareAll({ ...(isPrimed ? place : unprimed(place)), depth: place.depth + 1 }, params)
    const definition = this.expression(type, inner, choices.part())
    return `LET ${text}${list} == ${definition} IN ${body(withName(place, { text, type, params, isPrimed }))}`
  }

  /** The rules for the near miss of this module. */
  #misses(type: Type, place: Place, choices: Choices): readonly Rule[] {
    const any = (of: Type, at = place): string => this.expression(of, at, choices.part())
    const [name, inner] = declare(place, server)
    const only = (of: Type, ...rules: readonly Rule[]): readonly Rule[] => (isSame(of, type) ? rules : [])
    const flags = functionOf("Server", truth)
    switch (this.#nearMiss) {
      case "subset-domain": {
        const subset = (): string => choices.pick(["Voter", "Voter", "Voter", `Peers(${any(server)})`, "Main", any(setOf("Server"))])
        return [
          ...(type.kind === "function" && type.domain === "Server"
            ? [() => `[${name} \\in ${subset()} |-> ${any(type.range, inner)}]`]
            : []),
          ...only(
            truth,
            () => `${any(flags)} \\in [${subset()} -> BOOLEAN]`,
            () => `${any(setOf("Server"))} \\in SUBSET ${subset()}`,
          ),
        ]
      }
      case "operator-argument":
        return only(server, () => {
          const operator = choices.pick(["Via", "Via", `LAMBDA ${name}, unused${name} : ${any(server, unprimed(inner))}`])
          return `${this.#define("(F(_, _), a, b)", "F(b, a)")}(${operator}, ${any(server)}, ${any(server)})`
        })
      case "comma":
        return [
          ...only(grid, () => `[${any(grid)} EXCEPT ![${any(server)}, ${any(server)}] = ${any(truth)}]`),
          ...only(grid, () => `[${name}, other \\in Server |-> ${name} = other]`),
          ...only(truth, () => `${any(grid)}[${any(server)}, ${any(server)}]`),
        ]
      case "previous-in-let":
        if (type.kind !== "function") return []
        return [
          () => {
            const [key, old] = [this.#leaf(elementOf(type.domain), place, choices), `n${place.depth}`]
            const nested = `[${any(type, { ...place, depth: place.depth + 1 })} EXCEPT ![Key${old}] = ${old}][Key${old}]`
            return `LET Key${old} == ${key} IN [${any(type, { ...place, depth: place.depth + 1 })} EXCEPT ![Key${old}] = LET ${old} == @ IN ${nested}]`
          },
        ]
      case "same-name":
        return only(truth, () => {
          const [list, body] = declareAll(topLevel(place.variables), [server, server])
          // The extended module cannot use the definitions of this writer.
          const inBase = new Writer(null)
          const twin = `Twin${this.baseDefinitions.length}`
          const definition = (): string => `${twin}(n0) == \\A n1 \\in Server : ${inBase.#leaf(truth, body, choices)}`
          this.baseDefinitions.push(`LOCAL ${definition()}\nHidden${twin}${list} == ${twin}(n0)`)
          this.definitions.push(definition())
          return `\\A ${name} \\in Server : Hidden${twin}(${name}, ${name}) ${choices.pick(["=>", "/\\", "<=>"])} ${twin}(${name})`
        })
      case "instance":
        return only(truth, () => `${choices.pick(["Named!IsLeader", "IsLeader", "Given(Leader)!IsLeader"])}(${any(server)})`)
      case "wrong-type":
        return [
          () => any(choices.pick(types)),
          ...only(
            truth,
            () => `${any(server)} <=> ${any(server)}`,
            () => `${any(server)} <= ${any(server)}`,
          ),
        ]
      case "other-construct":
        return [
          () => `CASE ${any(truth)} -> ${any(type)}`,
          () => `<<${any(type)}>>[1]`,
          () => `LET Table${name}[${name} \\in Voter] == ${any(type, inner)} IN Table${name}[Leader]`,
          () =>
            `${this.#define("", `IF Flag THEN ${any(type, topLevel(place.variables))} ELSE ${any(type, topLevel(place.variables))}`)}!3`,
          ...only(server, () => `CHOOSE ${name} \\in Server : ${any(truth, inner)}`),
          ...only(
            truth,
            () => `\\E <<${name}>> \\in Server : TRUE`,
            () => `${any(elementOf("Slot"))} = 1`,
          ),
          ...only(
            setOf("Server"),
            () => `DOMAIN ${any(flags)}`,
            () => `UNION ${any(setOf("Quorum"))}`,
          ),
        ]
      default:
        return []
    }
  }

  /** A formula that gives values to the variables in `open`: in the next state if `isAction` is true, and otherwise in the first one. */
  assignments(open: readonly Name[], isAction: boolean, place: Place, plan: Plan): string {
    const choices = new Choices(plan)
    const any = (of: Type, at = place): string => this.expression(of, at, choices.part())
    const same = (at = place): string => this.assignments(open, isAction, at, choices.part())
    const [first, ...others] = open
    if (first === undefined) {
      const kept = `UNCHANGED ${choices.pick(place.variables).text}`
      return choices.isLeaf
        ? isAction && choices.below(8) === 1
          ? kept
          : "TRUE"
        : this.expression(truth, { ...place, canPrime: isAction }, plan)
    }
    const assign: Rule = () => {
      const { text, type } = first
      const target = isAction ? `${text}'` : text
      const assignment = choices.pick<Rule>([
        () => `${target} = ${any(type)}`,
        () => `${target} = ${any(type)}`,
        () => `${target} \\in ${type.kind === "element" ? this.#set(type.sort, place, choices) : typeText(type)}`,
        ...(isAction ? [() => choices.pick([`UNCHANGED ${text}`, `UNCHANGED <<${text}>>`])] : []),
      ])()
      const after = isAction
        ? withName(place, { text: target, type, isPrimed: true })
        : { ...place, variables: [...place.variables, first] }
      return `${assignment} /\\ ${this.assignments(others, isAction, after, choices.part())}`
    }
    const compound: readonly Rule[] = [
      () => `${any(truth)} /\\ ${same()}`,
      () => `${same()} \\/ ${same()}`,
      () => `IF ${any(truth)} THEN ${same()} ELSE ${same()}`,
      () => this.#let(choices.pick(types), place, choices, same),
      () => {
        const [bounds, inner] = this.#bounds(place, choices)
        return `\\E ${bounds} : ${same(inner)}`
      },
      () => {
        const params = this.#params(choices)
        const [list, inner] = declareAll(topLevel(place.variables), params)
        return `${this.#define(list, same(inner))}${listed(params.map((param) => any(param, unprimed(place))))}`
      },
    ]
    return `(${(choices.isLeaf || choices.below(2) === 0 ? assign : choices.pick(compound))()})`
  }
}
