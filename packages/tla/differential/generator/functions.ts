/** Generates functions, records and tuples: literals, EXCEPT with paths and `@`, and the operators `:>` and `@@`. */
import { joined, leaf, product, tla } from "./node.ts"
import type { Place, Production, Weighted } from "./place.ts"
import { bind, fresh, safe, withoutAt, withVariable } from "./scope.ts"
import type { Type } from "./type.ts"

const literal: Production = (at) => {
  const { type, scope } = at
  if (type._tag === "Tuple" || type._tag === "Record") return product(type, (of) => at.part(of))
  if (type._tag !== "Function") throw new Error("not a function type")
  const { domain, to } = type
  // TLC evaluates all values of a function literal only when the function is compared or stored. For other uses, TLC can miss an error in
  // one of the values. Therefore the literal contains no expression that can fail.
  if (domain.type._tag === "Tuple") {
    const [[a, b], inner] = bind(scope, ...(domain.type.of as readonly [Type, Type]))
    const bounds = at.random.chance(0.5) ? `${a} \\in 1..2, ${b} \\in {"a"}` : `<<${a}, ${b}>> \\in ${domain.text}`
    return at.tla`[${bounds} |-> ${at.part(to, safe(inner))}]`
  }
  const name = fresh(scope)
  return at.tla`[${name} \in ${domain.text} |-> ${at.part(to, safe(withVariable(scope, name, domain.type, domain)))}]`
}

/** A step into a value, such as `[1]` or `.a`, for example in the path of an EXCEPT. */
type Step = { readonly text: string; readonly type: Type }

/** A random step into a value of this type. There is none into a function over model values without a variable in scope. */
export const stepInto = ({ random, scope }: Place, type: Type): Step | undefined => {
  switch (type._tag) {
    case "Tuple": {
      const index = random.integer(0, type.of.length - 1)
      return { text: `[${index + 1}]`, type: type.of[index]! }
    }
    case "Record": {
      const [name, of] = random.pick(type.fields)
      return { text: random.chance(0.3) ? `["${name}"]` : `.${name}`, type: of }
    }
    case "Function": {
      const { domain, to } = type
      const named = scope.terms.filter(({ within }) => within?.text === domain.text)
      if (named.length > 0 && (domain.keys.length === 0 || random.chance(0.5))) return { text: `[${random.pick(named).text}]`, type: to }
      if (domain.keys.length === 0) return undefined
      const key = random.pick(domain.keys)
      return { text: domain.type._tag === "Tuple" && random.chance(0.5) ? `[${key.slice(2, -2)}]` : `[${key}]`, type: to }
    }
    default:
      return undefined
  }
}

const except: Production = (at) => {
  if (stepInto(at, at.type) === undefined) return literal(at)
  const updates = Array.from({ length: at.random.integer(1, 2) }, () => {
    let path = ""
    let type = at.type
    for (let next = stepInto(at, type); next !== undefined; next = at.random.chance(0.5) ? stepInto(at, type) : undefined) {
      path += next.text
      ;({ type } = next)
    }
    return [`!${path} = `, at.part(type, withVariable(withoutAt(at.scope), "@", type))]
  })
  return at.tla`[${at.type} EXCEPT ${joined(updates)}]`
}

const singletons: Production = (at) => {
  const { type } = at
  if (type._tag !== "Function" || type.domain.keys.length === 0) return literal(at)
  const { domain, to } = type
  return domain.keys.map((key) => at.tla`${leaf(domain.type, key)} :> ${to}`).reduce((all, part) => tla(type)`${all} @@ ${part}`)
}

export const functionProductions: Weighted = [
  [4, literal],
  [4, except],
  [1, singletons],
  [1, (at) => (at.type._tag === "Tuple" ? literal(at) : at.tla`${at.type} @@ ${at.type}`)],
  [1, (at) => at.leaf()],
]
