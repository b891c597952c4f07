/**
 * Translates Java's regular expressions and replacements, for the rules of `auth_to_local`. A rule decides a client's
 * identity, so a construct without an exact translation is an error. (Java: Pattern, Matcher.appendReplacement.)
 */

const literal = (code: number): string => `\\u{${code.toString(16)}}`

const not = (set: string): string => `(?:(?!${set})[^])`

/** The sets with a name of one letter. The capital letter is the complement. */
const shortSets: Readonly<Record<string, string>> = {
  d: "[0-9]",
  w: "[a-zA-Z0-9_]",
  s: "[\\t-\\r ]",
  h: "[ \\t\\xa0\\u1680\\u180e\\u2000-\\u200a\\u202f\\u205f\\u3000]",
  v: "[\\n-\\r\\x85\\u2028\\u2029]",
}

/** The sets of POSIX, which have only ASCII characters in Java. */
const posixSets: ReadonlyMap<string, string> = new Map([
  ["Lower", "a-z"],
  ["Upper", "A-Z"],
  ["Alpha", "a-zA-Z"],
  ["Digit", "0-9"],
  ["Alnum", "a-zA-Z0-9"],
  ["XDigit", "0-9a-fA-F"],
  ["Punct", "!-/:-@\\[-`{-~"],
  ["Graph", "!-~"],
  ["Print", " -~"],
  ["Blank", " \\t"],
  ["Space", "\\t-\\r "],
  ["Cntrl", "\\0-\\x1f\\x7f"],
  ["ASCII", "\\0-\\x7f"],
])

const controls: Readonly<Record<string, number>> = { a: 7, t: 9, n: 10, f: 12, r: 13, e: 27 }

/** No character above this one has another case. */
const lastCased = 0x1e943

/** Replaces each `\Q…\E` by escaped characters, as Java does before it parses. */
const withoutQuotes = (source: string): string =>
  source.replaceAll(/\\Q(.*?)(?:\\E|$)|\\./gs, (whole, quoted?: string) =>
    quoted === undefined ? whole : Array.from(quoted, (sign) => `\\x{${sign.codePointAt(0)?.toString(16)}}`).join(""),
  )

/** A translated pattern. Java's group N has the name `gN`, because the translation adds groups of its own. */
export type JavaPattern = { readonly source: string; readonly groups: number; readonly names: ReadonlyMap<string, number> }

/** Translates a pattern to one for the flag `u`. @throws SyntaxError */
export const translatePattern = (given: string): JavaPattern => {
  let rest = withoutQuotes(given)
  let flags = ""
  let groups = 0
  let atomicGroups = 0
  const names = new Map<string, number>()

  /** Consumes the next text if it matches. */
  const take = (pattern: RegExp): RegExpExecArray | null => {
    if (flags.includes("x")) rest = rest.replace(/^(?:[\t-\r ]|#.*)+/, "")
    const found = pattern.exec(rest)
    if (found !== null) rest = rest.slice(found[0].length)
    return found
  }
  const fail = (what: string): never => {
    throw new SyntaxError(what)
  }
  const lineEnd = (): string => (flags.includes("d") ? "\\n" : "[\\n\\r\\x85\\u2028\\u2029]")
  /** JavaScript has no atomic groups, but it never backtracks into a lookahead. */
  const atomic = (inner: string): string => `(?:(?=(?<a${(atomicGroups += 1)}>${inner}))\\k<a${atomicGroups}>)`

  /** Node.js 20 cannot ignore the case in a part of a pattern, so the set gets the other cases. */
  const range = (from: number, to: number): string => {
    if (to < from) fail("a range of characters is reversed")
    const last = flags.includes("i") ? Math.min(to, flags.includes("u") ? lastCased : 0x7f) : -1
    let others = ""
    for (let code = from; code <= last; code += 1) {
      const sign = String.fromCodePoint(code)
      for (const other of [sign.toLowerCase(), sign.toUpperCase()])
        if (other !== sign && other.length === sign.length) others += literal(other.codePointAt(0) as number)
    }
    return `[${literal(from)}-${literal(to)}${others}]`
  }

  const property = (name: string): string => {
    const isCaseless = flags.includes("i")
    const posix = posixSets.get(isCaseless ? name.replace(/^(?:Lower|Upper)$/, "Alpha") : name)
    if (posix !== undefined) return `[${posix}]`
    const [, category, script] =
      /^(?:Is|gc=)?([CLMNPSZ][a-z]?)$|^(?:Is|sc=|script=)(Latin|Greek|Cyrillic|Han|Arabic|Hebrew)$/.exec(name) ?? []
    if (category !== undefined) return `\\p{${isCaseless ? category.replace(/^L[lut]$/, "LC") : category}}`
    if (script !== undefined) return `\\p{sc=${script}}`
    return /^Is(?:Alphabetic|Letter)$/.test(name) ? `\\p{${name.slice(2)}}` : fail(`\\p{${name}} is not supported`)
  }

  /** Reads an escape that stands for a set of characters; undefined if something else follows. */
  const namedSet = (): string | undefined => {
    const [, short, kind, long, letter] = take(/^\\(?:([dwshvDWSHV])|([pP])(?:\{([^}]*)\}|(.)))/) ?? []
    if (short !== undefined) return shortSets[short] ?? not(shortSets[short.toLowerCase()] as string)
    if (kind === undefined) return undefined
    const set = property(long ?? letter ?? "")
    return kind === "p" ? set : not(set)
  }

  /** Reads one character, or its escape. */
  const character = (): number => {
    const [, octal, ...hex] = take(/^\\(?:0([0-3][0-7]{2}|[0-7]{1,2})|x([\da-fA-F]{2})|x\{([\da-fA-F]+)\}|u([\da-fA-F]{4}))/) ?? []
    if (octal !== undefined) return Number.parseInt(octal, 8)
    if (hex.length > 0) return Number.parseInt(hex.join(""), 16)
    const [, control, letter, sign] = take(/^(?:\\c(.)|\\([a-zA-Z\d])|(?:\\|(?!\\))(.))/su) ?? fail("the pattern ends too early")
    if (control !== undefined) return (control.codePointAt(0) as number) ^ 64
    return letter === undefined ? (sign?.codePointAt(0) as number) : (controls[letter] ?? fail(`\\${letter} is not supported`))
  }

  /** Reads the rest of `[…]`. A `]` at its beginning, and a `-` that makes no range, stand for themselves. */
  const bracketSet = (): string => {
    const isNegated = take(/^\^/) !== null
    const intersected: string[] = []
    let members: string[] = []
    while (members.length + intersected.length === 0 || take(/^\]/) === null) {
      if (take(/^&&/) !== null) {
        if (members.length === 0 || /^[&\]]/.test(rest)) fail("&& needs characters on both sides")
        intersected.push(`(?=${members.join("|")})`)
        members = []
        continue
      }
      const set = take(/^\[/) === null ? namedSet() : bracketSet()
      if (set === undefined) {
        const from = character()
        members.push(range(from, take(/^-(?![[\]])/) === null ? from : character()))
      } else members.push(set)
    }
    // The lookahead keeps members that overlap from multiplying the attempts.
    const whole = `(?:${intersected.join("")}(?=${members.join("|")})[^])`
    return isNegated ? not(whole) : whole
  }

  const changeFlags = (added = "", removed = ""): void => {
    if (/[Uc]/.test(added)) fail(`the flags ${added} are not supported`)
    flags = (flags + added).replaceAll(/./g, (flag) => (removed.includes(flag) ? "" : flag))
  }

  /** Reads the rest of `(…)`. Flags last until the end of their group. */
  const group = (): string => {
    const outer = flags
    const [, kind, name, added, removed] =
      take(/^(?:\?(?:(<?[=!]|>)|<([a-zA-Z][a-zA-Z\d]*)>|([cdimsuxU]*)(?:-([cdimsuxU]*))?:)|(?!\?))/) ??
      fail("a group is of an unknown kind")
    changeFlags(added, removed)
    const number = kind === undefined && added === undefined ? (groups += 1) : undefined
    if (name !== undefined) names.set(name, groups)
    const inner = alternatives()
    if (take(/^\)/) === null) fail("a group is not closed")
    flags = outer
    if (kind === ">") return atomic(inner)
    return number === undefined ? `(?:(?${kind ?? ":"}${inner}))` : `(?<g${number}>${inner})`
  }

  const anchor = (sign: string): string => {
    const isMultiline = flags.includes("m")
    if (sign === "^" && isMultiline) return `(?<=^|${lineEnd()})(?!$)`
    if (sign === "$" && isMultiline) return `(?=$|${lineEnd()})`
    if (sign === "^" || sign === "\\A") return "^"
    if (sign === "$" || sign === "\\Z") return `(?=${lineEnd()}?$)`
    return sign === "\\z" ? "$" : sign
  }

  const atom = (): string => {
    if (take(/^\(/) !== null) return group()
    if (take(/^\[/) !== null) return bracketSet()
    if (take(/^\./) !== null) return flags.includes("s") ? "[^]" : not(lineEnd())
    const [sign] = take(/^(?:[$^]|\\[AZzbB])/) ?? []
    if (sign !== undefined) return `(?:${anchor(sign)})`
    if (take(/^[*+?{]/) !== null) fail("a repetition has nothing to repeat")
    const [, number, name] = take(/^\\(?:([1-9])|k<(\w+)>)/) ?? []
    if (number !== undefined || name !== undefined)
      return flags.includes("i") ? fail("(?i) is not supported for a back reference") : `\\k<g${number ?? names.get(name ?? "")}>`
    const set = namedSet()
    if (set !== undefined) return set
    const code = character()
    return range(code, code)
  }

  const alternatives = (): string => {
    let source = ""
    while (take(/^(?=\)|$)/) === null) {
      const changed = take(/^\(\?([cdimsuxU]*)(?:-([cdimsuxU]*))?\)/)
      if (changed !== null) changeFlags(changed[1], changed[2])
      else if (take(/^\|/) === null) {
        const repeated = atom()
        const [, count = "", manner = ""] = take(/^([*+?]|\{\d+(?:,\d*)?\})([?+]?)/) ?? []
        source += manner === "+" ? atomic(repeated + count) : repeated + count + manner
      } else source += "|"
    }
    return source
  }

  const source = alternatives()
  if (rest !== "") fail("a group is closed that is not open")
  return { source, groups, names }
}

/** Translates a replacement, in which `$N` and `${name}` are groups. Undefined if Java fails when it uses this replacement. */
export const translateReplacement = (text: string, { groups, names }: JavaPattern): string | undefined => {
  let isValid = true
  const reference = (number: number | undefined): string => {
    if (number === undefined || number > groups) isValid = false
    return number === 0 ? "$&" : `$<g${number}>`
  }
  const translated = text.replaceAll(/\\(.)|\$(\d+)|\$\{(\w+)\}|[$\\]/gs, (_whole, sign?: string, digits?: string, name?: string) => {
    if (sign !== undefined) return sign === "$" ? "$$" : sign
    if (digits === undefined) return reference(names.get(name ?? ""))
    // A digit belongs to the number only if there is such a group.
    let length = 1
    while (length < digits.length && Number(digits.slice(0, length + 1)) <= groups) length += 1
    return reference(Number(digits.slice(0, length))) + digits.slice(length)
  })
  return isValid ? translated : undefined
}
