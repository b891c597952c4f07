// Determines the order of strings and model values, which decides the value that CHOOSE returns. TLC sorts them in the order in which it
// first reads their text: first the values in the configuration, then all names in the modules, beginning with the root module, then the
// string literals, beginning with the extended modules.
import type { Config, ConfigValue } from "../config.ts"
import { standardWords } from "../library/module-words.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import { wordsOf } from "../syntax/module-words.ts"
import type { ValueTable } from "../value/value-table.ts"
import { readingOrder } from "./reading-order.ts"

/** Registers the strings and names of the specification in TLC's order, before any value is created. */
export const registerTexts = (spec: ResolvedSpec, config: Config, valueTable: ValueTable): void => {
  for (const { value } of config.constants) for (const text of textsOf(value)) valueTable.serial(text)
  const texts = known.get(spec) ?? textsIn(spec)
  known.set(spec, texts)
  for (const text of texts) valueTable.serial(text)
}

const textsOf = (value: ConfigValue): readonly string[] => {
  if (value.kind === "set") return value.elements.flatMap(textsOf)
  if (value.kind === "modelValue") return [value.name]
  return value.kind === "string" ? [value.value] : []
}

/** A cache of the strings and names in each specification, because one specification can be used with many different constants. */
const known = new WeakMap<ResolvedSpec, ReadonlySet<string>>()

const textsIn = (spec: ResolvedSpec): ReadonlySet<string> => {
  const own = new Map([...spec.modules].flatMap(([name, { source }]) => (source.text === "" ? [] : [[name, wordsOf(source)]])))
  const words = readingOrder(spec).flatMap((name) => own.get(name)?.words ?? standardWords.get(name)?.words.split(" ") ?? [])
  return new Set([...words, ...[...own.values()].flatMap(({ strings }) => strings)])
}
