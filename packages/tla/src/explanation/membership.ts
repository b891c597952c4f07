// Finds the part of a value that prevents it from being an element of a set, such as `log[2].term` for `log \in Seq([term: Nat])`.
import { forced, toText } from "../value/runtime.ts"
import { FunctionLike, FunctionSet, PowerSet, ProductSet, RecordSet, SequenceSet, SetValue, StringValue } from "../value/value.ts"
import type { Value } from "../value/value.ts"

/** A part of a value that is not in its set. `text` names it, such as `log[2].term` or `an element of log[2]`. */
export type Outsider = { readonly text: string; readonly value: Value; readonly set: SetValue }

const stepTo = (key: Value): string => (key instanceof StringValue && /^[A-Za-z]\w*$/.test(key.text) ? `.${key.text}` : `[${toText(key)}]`)

/** The sets for the parts of a function, by their keys. Null if the function has another domain than the elements of `set`. */
const partSets = (value: FunctionLike, set: SetValue): readonly SetValue[] | null => {
  const { domain, values } = value.force()
  if (set instanceof FunctionSet) {
    const { from, to } = set
    return from.isFinite && from.size === values.length && domain.keys.every((key) => from.has(key)) ? values.map(() => to) : null
  }
  if (set instanceof RecordSet) {
    const { fields, parts } = set
    if (fields.keys.length !== values.length) return null
    const sets = domain.keys.map((key) => parts[fields.indexOf(key)])
    return sets.includes(undefined) ? null : sets.filter((part) => part !== undefined)
  }
  if (set instanceof ProductSet) return domain.isSequence && values.length === set.parts.length ? set.parts : null
  return set instanceof SequenceSet && domain.isSequence ? values.map(() => set.range) : null
}

/** An element of the first set that is not in the second. */
export const strayElement = (text: string, value: SetValue, set: SetValue): Outsider | null => {
  const element = value.isFinite ? value.elements().find((each) => !set.has(each)) : undefined
  return element === undefined ? null : { text: `an element of ${text}`, value: element, set }
}

/** The innermost part of `value` that is not in its set. `value` must not be an element of `set`, and `text` is its name. */
export const outsiderOf = (text: string, value: Value, set: SetValue): Outsider => {
  const whole = { text, value, set }
  if (set instanceof PowerSet && value instanceof SetValue) return strayElement(text, value, set.base) ?? whole
  if (!(value instanceof FunctionLike)) return whole
  const sets = partSets(value, set)
  if (sets === null) return whole
  const { domain, values } = forced(value)
  const index = values.findIndex((part, i) => sets[i]?.has(part) === false)
  const [key, part, partSet] = [domain.keys[index], values[index], sets[index]]
  return key === undefined || part === undefined || partSet === undefined ? whole : outsiderOf(`${text}${stepTo(key)}`, part, partSet)
}
