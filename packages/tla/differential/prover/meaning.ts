/** Evaluates the prover's formulas in a finite instance. It shares no code with the prover. An element is its text in TLA+. */
import { dataText, shapeOf } from "../../src/formats/data-text.ts"
import type { Formula } from "../../src/prove/logic.ts"
import type { Constants, Type } from "../../src/prove/types.ts"
import { membershipIn, orderOf, zeroOf, type Value } from "../../src/prove/value.ts"
import type { PlainData } from "../../src/value/plain.ts"

const setText = (elements: readonly string[]): string => `{${elements.toSorted().join(", ")}}`
const functionText = (pairs: readonly (readonly [string, string])[]): string =>
  `(${pairs
    .map((pair) => pair.join(" :> "))
    .toSorted()
    .join(" @@ ")})`

/** A text that is the same for equal values. */
export const canonical = (data: PlainData): string => {
  const shape = shapeOf(data)
  if (shape.kind === "set") return setText(shape.items.map(canonical))
  return shape.kind === "function" ? functionText(shape.pairs.map(([key, value]) => [canonical(key), canonical(value)])) : dataText(data)
}

const itemsOf = (data: PlainData | undefined): readonly PlainData[] | null => {
  const shape = shapeOf(data ?? 0)
  return shape.kind === "set" ? shape.items : null
}

/** The value of each function of the logic, by its name and arguments. */
export type Table = Map<string, string>

const keyOf = (name: string, args: readonly string[]): string => [name, ...args].join("|")
const isTrue = (text: string): boolean => text === "TRUE"
const truthText = (holds: boolean): string => (holds ? "TRUE" : "FALSE")

/** Values for the sorts and for the functions of the logic. */
export class Meaning {
  readonly #sorts = new Map<string, readonly string[]>([["Bool", ["FALSE", "TRUE"]]])
  readonly table: Table = new Map()
  /** The constants whose values do not have the type that the prover has read. */
  readonly mistyped: readonly string[]

  constructor({ sorts, signatures }: Constants, values: ReadonlyMap<string, PlainData>) {
    for (const sort of sorts.keys()) this.#sorts.set(sort, (itemsOf(values.get(sort)) ?? []).map(canonical))
    const wrongSorts = [...sorts].filter(([sort, { isOrdered, hasZero, elements }]) => {
      const items = itemsOf(values.get(sort)) ?? []
      this.table.set(zeroOf(sort).name, "0")
      for (const a of items) {
        for (const b of items)
          this.table.set(
            keyOf(orderOf(sort), [canonical(a), canonical(b)]),
            truthText(typeof a === "number" && typeof b === "number" && a <= b),
          )
        for (const one of elements === null ? [] : this.elements(elements))
          this.table.set(keyOf(membershipIn(sort), [one, canonical(a)]), truthText(itemsOf(a)?.map(canonical).includes(one) === true))
      }
      return (hasZero && !items.includes(0)) || (isOrdered && items.some((item) => typeof item !== "number"))
    })
    const wrongOthers = [...signatures].filter(([name, { args, range }]) => {
      const type = args.reduceRight<Type>((result, domain) => ({ kind: "function", domain, range: result }), range)
      return !this.define(name, type, values.get(name) ?? "")
    })
    this.mistyped = [...wrongSorts, ...wrongOthers].map(([name]) => name)
  }

  elements(sort: string): readonly string[] {
    return this.#sorts.get(sort) ?? []
  }

  /** Gives a value to a constant or a variable. Returns false if the value does not have this type. */
  define(name: string, type: Type, data: PlainData): boolean {
    if (type.kind === "function") {
      const shape = shapeOf(data)
      const pairs = shape.kind === "function" ? shape.pairs : []
      const hasDomain = setText(pairs.map(([key]) => canonical(key))) === setText(this.elements(type.domain))
      return hasDomain && pairs.every(([key, value]) => this.define(keyOf(name, [canonical(key)]), type.range, value))
    }
    if (type.kind === "set") {
      const items = itemsOf(data)?.map(canonical)
      for (const one of this.elements(type.element)) this.table.set(keyOf(name, [one]), truthText(items?.includes(one) === true))
      return items?.every((item) => this.elements(type.element).includes(item)) === true
    }
    this.table.set(name, canonical(data))
    return this.elements(type.kind === "truth" ? "Bool" : type.sort).includes(canonical(data))
  }

  /** The places in the table for a name of this type, with their sorts. */
  points(name: string, type: Type): readonly { readonly name: string; readonly sort: string }[] {
    if (type.kind === "function") return this.elements(type.domain).flatMap((key) => this.points(keyOf(name, [key]), type.range))
    if (type.kind === "set") return this.elements(type.element).map((one) => ({ name: keyOf(name, [one]), sort: "Bool" }))
    return [{ name, sort: type.kind === "truth" ? "Bool" : type.sort }]
  }

  /** True if `test` is true for some values of these names. */
  some([first, ...rest]: readonly { readonly name: string; readonly sort: string }[], test: () => boolean): boolean {
    if (first === undefined) return test()
    const outer = this.table.get(first.name)
    const isFound = this.elements(first.sort).some((one) => this.table.set(first.name, one) !== undefined && this.some(rest, test))
    if (outer === undefined) this.table.delete(first.name)
    else this.table.set(first.name, outer)
    return isFound
  }

  holds(formula: Formula): boolean {
    return isTrue(this.#evaluate(formula))
  }

  #evaluate(formula: Formula): string {
    switch (formula.kind) {
      case "true":
      case "false":
        return truthText(formula.kind === "true")
      case "call": {
        const key = keyOf(
          formula.name,
          formula.args.map((arg) => this.#evaluate(arg)),
        )
        return this.table.get(key) ?? unknown(key)
      }
      case "not":
        return truthText(!this.holds(formula.body))
      case "and":
        return truthText(formula.items.every((item) => this.holds(item)))
      case "or":
        return truthText(formula.items.some((item) => this.holds(item)))
      case "equal":
        return truthText(this.#evaluate(formula.left) === this.#evaluate(formula.right))
      case "implies":
        return truthText(!this.holds(formula.left) || this.holds(formula.right))
      case "if":
        return this.#evaluate(this.holds(formula.condition) ? formula.whenTrue : formula.whenFalse)
      case "marked":
        return this.#evaluate(formula.body)
      case "all":
        return truthText(!this.some(formula.variables, () => !this.holds(formula.body)))
      case "some":
        return truthText(this.some(formula.variables, () => this.holds(formula.body)))
    }
  }

  /** Translates a value completely. The result computes its text, in the form of `canonical`, for the current table. */
  reader(value: Value): () => string {
    const termFor = (sort: string, one: string): Formula => {
      this.table.set(`= ${one}`, one)
      return { kind: "call", name: `= ${one}`, args: [], sort }
    }
    if (value.kind === "function") {
      const pairs = this.elements(value.domain).map((key) => [key, this.reader(value.at(termFor(value.domain, key)))] as const)
      return () => functionText(pairs.map(([key, read]) => [key, read()]))
    }
    if (value.kind !== "set") return () => this.#evaluate(value.kind === "truth" ? value.formula : value.term)
    const sort = value.element ?? ""
    const tests = this.elements(sort).map((one) => [one, value.has(termFor(sort, one))] as const)
    return () => setText(tests.flatMap(([one, test]) => (this.holds(test) ? [one] : [])))
  }
}

const unknown = (key: string): never => {
  throw new Error(`the translation uses ${key}, which has no value`)
}
