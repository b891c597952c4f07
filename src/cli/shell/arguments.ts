/** Splits a line into words, and words into flags and arguments, like zkCli. */

/** A word, or text in quotation marks. A quotation mark that is not closed is ignored. */
const wordPattern = /"([^"]*)"|'([^']*)'|([^\s"']\S*)/g

/** Splits a line into words. */
export const splitWords = (line: string): readonly string[] =>
  Array.from(line.matchAll(wordPattern), ([, double, single, plain]) => double ?? single ?? plain ?? "")

/** The flags of a command. A colon after a name means that the flag has a value. */
export type FlagNames = readonly string[]

export type Arguments = {
  /**
   * The flags with their values. A flag that takes no value has an empty string as its value. The values of a repeated flag are joined by
   * commas.
   */
  readonly flags: ReadonlyMap<string, string>
  /** The arguments without flags. */
  readonly words: readonly string[]
}

/**
 * Separates the flags from the other words. Several flags can be joined, as in `-sw`, and a value can follow its flag directly, as in `-v3` or
 * `-v=3`. Words after `--` are never flags. Returns an error message if a flag is wrong. (Apache: DefaultParser of commons-cli.)
 */
export const parseArguments = (names: FlagNames, all: readonly string[]): Arguments | string => {
  const flags = new Map<string, string>()
  const words: string[] = []
  const setValue = (name: string, value: string): void => {
    const before = flags.get(name)
    flags.set(name, before === undefined ? value : `${before},${value}`)
  }
  for (let at = 0; at < all.length; at += 1) {
    const word = all[at] ?? ""
    if (word === "--") return { flags, words: [...words, ...all.slice(at + 1)] }
    if (!/^-./.test(word)) {
      words.push(word)
      continue
    }
    // The flags in this word, and the value that follows the last one.
    const [, name = "", given] = /^-([^=]+)(?:=(.*))?$/s.exec(word) ?? []
    const isWhole = names.includes(name) || names.includes(`${name}:`)
    const letters = isWhole ? [name] : name.split("")
    for (const [index, letter] of letters.entries()) {
      if (names.includes(letter) && (given === undefined || index < letters.length - 1)) {
        flags.set(letter, "")
        continue
      }
      if (!names.includes(`${letter}:`)) return `unknown flag ${word}; if it is not a flag, write -- before it`
      const rest = isWhole ? "" : name.slice(index + 1)
      const value = rest === "" ? (given ?? all[(at += 1)]) : `${rest}${given === undefined ? "" : `=${given}`}`
      if (value === undefined) return `-${letter} needs a value`
      setValue(letter, value)
      break
    }
  }
  return { flags, words }
}
