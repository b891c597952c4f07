/**
 * A derived configuration has only its differences from another one. TLC has no such feature, so all engines get the complete text.
 *
 *     EXTENDS ../models/sync.cfg       the base, which is not derived itself
 *     CONSTANTS                        each assignment replaces the base's for this name, or is added
 *       Refuses <- NeverRefuses
 *     WITHOUT AcksAreSent SYMMETRY     removes checks, constants or whole sections of the base
 *
 * Any other section replaces the section with the same keyword. As in TLC, a keyword can be anywhere in a line, but on the line of
 * WITHOUT it names a section to remove.
 */
import { readFileSync } from "node:fs"
import { dirname, resolve } from "node:path"

/** The entries after each keyword: assignments for constants, and words otherwise. The words before the first keyword have the key "". */
type Sections = Map<string, readonly string[]>

const keywords =
  /^(?:EXTENDS|WITHOUT|SPECIFICATION|INIT|NEXT|CONSTANTS?|INVARIANTS?|PROPERTY|PROPERTIES|(?:ACTION_)?CONSTRAINTS?|SYMMETRY|VIEW|ALIAS|POSTCONDITIONS?|CHECK_DEADLOCK)$/

/** Matches an assignment to a constant, a word, or a line break. */
const entryPattern = /[\w!]+\s*(?:=|<-)\s*(?:\[\s*\w+\s*\]\s*)?(?:\{(?:"(?:\\.|[^"\\])*"|[^"=<])*\}|"(?:\\.|[^"\\])*"|\S+)|\S+|\n/g

const synonyms: ReadonlyMap<string, string> = new Map([
  ["CONSTANT", "CONSTANTS"],
  ["INVARIANT", "INVARIANTS"],
  ["PROPERTY", "PROPERTIES"],
  ["CONSTRAINTS", "CONSTRAINT"],
  ["ACTION_CONSTRAINTS", "ACTION_CONSTRAINT"],
  ["POSTCONDITIONS", "POSTCONDITION"],
])

export const withoutComments = (configuration: string): string => configuration.replaceAll(/\\\*.*|\(\*[^]*?\*\)/g, "")

const sectionsOf = (configuration: string): Sections => {
  const sections: Sections = new Map()
  let keyword = ""
  let isRemoving = false
  for (const word of withoutComments(configuration).match(entryPattern) ?? []) {
    const entry = synonyms.get(word) ?? word
    if (entry === "\n") isRemoving = false
    else if (keywords.test(entry) && !isRemoving) {
      keyword = entry
      isRemoving = keyword === "WITHOUT"
      sections.set(keyword, sections.get(keyword) ?? [])
    } else sections.set(keyword, [...(sections.get(keyword) ?? []), entry])
  }
  return sections
}

const readText = (file: string): string => readFileSync(file, "utf8")

const nameOf = (entry: string): string => entry.replace(/\W.*/s, "")

/**
 * The complete text of a derived configuration; undefined for an ordinary one.
 *
 * @throws Error if a file is unreadable, or if the differences do not fit the base
 */
export const derivedConfiguration = (file: string, read = readText): string | undefined => {
  const { EXTENDS: bases, WITHOUT: removed = [], CONSTANTS: constants = [], ...replaced } = Object.fromEntries(sectionsOf(read(file)))
  if (bases === undefined) return undefined
  const [base] = bases
  if (base === undefined || bases.length > 1) throw new Error("EXTENDS needs the path of one configuration")
  const sections = sectionsOf(read(resolve(dirname(file), base)))
  if (sections.has("EXTENDS")) throw new Error(`${base} is derived itself`)
  const [stray] = replaced[""] ?? sections.get("") ?? []
  if (stray !== undefined) throw new Error(`${"" in replaced ? "the file" : base} begins with ${stray}, which is no keyword`)
  const known = new Set([...sections].flat(2).map(nameOf))
  const unknown = removed.filter((name) => !known.has(name))
  if (unknown.length > 0) throw new Error(`WITHOUT: ${base} has no ${unknown.join(", ")}`)
  // `WITHOUT A INVARIANT B` looks as if it kept B.
  const unclear = removed.find((keyword, at) => sections.get(keyword)?.some((entry) => nameOf(entry) === nameOf(removed[at + 1] ?? "")))
  if (unclear !== undefined) throw new Error(`WITHOUT removes all of ${unclear}; to begin this section instead, put it on a new line`)

  for (const [keyword, entries] of sections)
    sections.set(keyword, removed.includes(keyword) ? [] : entries.filter((entry) => !removed.includes(nameOf(entry))))
  const lastByName = new Map([...(sections.get("CONSTANTS") ?? []), ...constants].map((line) => [nameOf(line), line]))
  return Object.entries({ ...Object.fromEntries(sections), CONSTANTS: [...lastByName.values()], ...replaced })
    .flatMap(([keyword, entries]) => (entries.length === 0 ? [] : [`${[keyword, ...entries].join("\n  ")}\n`]))
    .join("\n")
}

/** The complete text of any configuration. */
export const configurationText = (file: string, read = readText): string => derivedConfiguration(file, read) ?? read(file)

/** The file of a configuration, and that of its base. */
export const configurationFiles = (file: string): readonly string[] => [
  file,
  ...(sectionsOf(readText(file)).get("EXTENDS") ?? []).map((base) => resolve(dirname(file), base)),
]

/** The entries of a complete configuration that bound its model, or merge its states. */
export const boundsIn = (configuration: string): readonly string[] =>
  [...sectionsOf(configuration)].flatMap(([keyword, entries]) => (/CONSTANT|CONSTRAINT|SYMMETRY|VIEW/.test(keyword) ? entries : []))

/** The invariants and properties that a configuration checks. */
export const checkedBy = (file: string): readonly string[] => {
  const sections = sectionsOf(configurationText(file))
  return ["INVARIANTS", "PROPERTIES"].flatMap((keyword) => sections.get(keyword) ?? [])
}

/** True if no state can violate a complete configuration. `isConstant` is true for a formula that refers to no variable. */
export const checksNothing = (configuration: string, isConstant: (name: string) => boolean): boolean => {
  const sections = sectionsOf(configuration)
  const names = ["INVARIANTS", "PROPERTIES", "POSTCONDITION"].flatMap((keyword) => sections.get(keyword) ?? [])
  return sections.get("CHECK_DEADLOCK")?.[0] === "FALSE" && names.every(isConstant)
}
