/** Parses the command lines of Apache's tools. (Apache: org.apache.commons.cli.DefaultParser.) */

/** An option, such as `-l` or `--left`. */
export type Option = { readonly short: string; readonly long: string; readonly hasValue?: boolean; readonly isRequired?: boolean }

type Arguments = {
  /** The given options: their short names, and their values. An option that takes no value has an empty text. */
  readonly options: ReadonlyMap<string, string>
  readonly words: readonly string[]
}

/** Returns the option with the long name `name`. If there is none, returns all options whose long names begin with `name`. */
const longNamed = (known: readonly Option[], name: string): readonly Option[] => {
  const exact = known.find(({ long }) => long === name)
  return exact === undefined ? known.filter(({ long }) => long.startsWith(name)) : [exact]
}

/** The options in one word, such as `-rv`, `--left=FILE` or `-lFILE`. A value is present if the word contains it. */
type OptionsInWord = readonly { readonly option: Option; readonly value?: string }[]

/** Finds the options in a word that begins with a hyphen. Returns an error message if the word is wrong. */
const optionsIn = (known: readonly Option[], word: string): OptionsInWord | string => {
  const [, hyphens = "", name = "", value] = /^(--?)([^=]*)(?:=([^]*))?$/.exec(word) ?? []
  const unknown = `unknown option ${word}`
  const withValue = (option: Option): OptionsInWord | string => {
    if (value === undefined) return [{ option }]
    return option.hasValue === true ? [{ option, value }] : unknown
  }
  const short = hyphens === "-" ? known.find((option) => option.short === name) : undefined
  if (short !== undefined) return withValue(short)
  const named = name.length > 1 || hyphens === "--" ? longNamed(known, name) : []
  if (named.length > 1) return `${word} is ambiguous: it can mean ${named.map(({ long }) => `--${long}`).join(" or ")}`
  if (named[0] !== undefined) return withValue(named[0])
  if (hyphens === "--") return unknown

  const found: { option: Option; value?: string }[] = []
  for (let at = 1; at < word.length; at += 1) {
    const option = known.find((one) => one.short === word[at])
    if (option === undefined) return unknown
    if (option.hasValue === true && at + 1 < word.length) return [...found, { option, value: word.slice(at + 1) }]
    found.push({ option })
  }
  return found
}

/** Separates options from other words. Returns an error message if the command line is wrong. */
export const parseOptions = (known: readonly Option[], all: readonly string[]): Arguments | string => {
  const options = new Map<string, string>()
  const words: string[] = []
  const isOption = (word: string): boolean => /^-./.test(word) && typeof optionsIn(known, word) !== "string"
  for (let at = 0; at < all.length; at += 1) {
    const word = all[at] ?? ""
    if (word === "--") {
      words.push(...all.slice(at + 1))
      break
    }
    if (!/^-./.test(word)) {
      words.push(word)
      continue
    }
    const found = optionsIn(known, word)
    if (typeof found === "string") return found
    for (const { option, value } of found) {
      let given = value
      if (given === undefined && option.hasValue === true) {
        given = all[(at += 1)]
        if (given === undefined || isOption(given)) return `-${option.short} needs a value`
      }
      // If an option is repeated, its first value is used.
      if (!options.has(option.short)) options.set(option.short, given ?? "")
    }
  }
  const missing = known.filter(({ short, isRequired }) => isRequired === true && !options.has(short))
  return missing.length === 0 ? { options, words } : `missing: ${missing.map(({ short, long }) => `-${short} (--${long})`).join(", ")}`
}
