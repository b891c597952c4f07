/** Reads the command line of the check. */
import { suggestion } from "../src/resolve/nearest.ts"
import { noArguments, type CheckArguments } from "./options.ts"
import { optionTable, UsageError, type Option, type Words } from "./option-table.ts"

const byName = new Map<string, Option>(optionTable.flatMap((option) => option.names.map((name) => [name.toLowerCase(), option] as const)))

/** Splits `-name=value` into its parts. The value of an option can also be the next word. */
const partsOf = (word: string): { readonly name: string; readonly value: string | null } => {
  const found = /^--?([^=]+)(?:=(.*))?$/s.exec(word)
  return { name: found?.[1] ?? word, value: found?.[2] ?? null }
}

/**
 * Reads the words after `zoocheck tla`. Accepts the options before and after the file.
 *
 * @throws UsageError if an option is unknown or lacks its value
 */
export const readArguments = (given: readonly string[]): CheckArguments => {
  const draft = noArguments()
  const words = [...given]
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (!word.startsWith("-") || word === "-") {
      if (draft.module !== null) throw new UsageError(`two specifications are given: ${draft.module} and ${word}`)
      draft.module = word
      continue
    }
    const { name, value } = partsOf(word)
    const option = byName.get(name.toLowerCase())
    if (option === undefined) {
      // The command line of Java can contain further properties of TLC.
      if (/^D[\w.]+$/.test(name)) continue
      const known = optionTable.flatMap(({ names }) => names)
      const near = suggestion(name, known)
      throw new UsageError(`unknown option ${word}${near === null ? "" : `; did you mean -${near}?`}`)
    }
    if (value !== null) words.unshift(value)
    const rest: Words = {
      take: (what) => {
        const next = words.shift()
        if (next === undefined) throw new UsageError(`-${name} needs ${what}`)
        return next
      },
      takeIf: (pattern) => (words[0] !== undefined && pattern.test(words[0]) ? (words.shift() ?? null) : null),
    }
    const before = words.length
    option.read(draft, rest, name)
    if (value !== null && words.length === before) throw new UsageError(`-${name} takes no value`)
  }
  if (draft.recover !== null && (draft.dump !== null || draft.simulation !== null))
    throw new UsageError("-recover cannot be combined with -dump or -simulate, because a checkpoint has no list of all steps")
  return draft
}
