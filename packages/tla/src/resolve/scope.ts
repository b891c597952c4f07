// Scopes: the names that are valid at one point of the text, as a chain of tables beginning with the innermost.
import type { SourceLocation } from "../error.ts"
import { formatLocation, TlaError } from "../error.ts"
import type { Reference, ScopeEntry, Symbol } from "./symbol.ts"

/**
 * The names that are declared in one scope, and a link to the outer scope. TLA+ has no shadowing: a name of an outer scope cannot be
 * declared again with another meaning.
 */
export class Scope {
  readonly #outer: Scope | null
  readonly #entries: Map<string, ScopeEntry>

  constructor(outer: Scope | null, entries: Map<string, ScopeEntry> = new Map()) {
    this.#outer = outer
    this.#entries = entries
  }

  /** The meaning of `name` in this scope, or null. */
  lookup(name: string): ScopeEntry | null {
    return this.#entries.get(name) ?? this.#outer?.lookup(name) ?? null
  }

  /** Declares a name. Refuses a second declaration with another meaning, as SANY does, unless the first one is only a default. */
  declare(name: string, reference: Reference, at: SourceLocation | null, local = false): void {
    const known = this.lookup(name)
    if (known !== null && sameMeaning(known.reference, reference)) return
    if (known !== null && !known.isDefault && at !== null) {
      const where = known.at === null ? "by a standard module" : `at ${formatLocation(known.at)}`
      throw new TlaError(
        "semantic",
        `'${name}' is already declared or defined ${where}`,
        at,
        "Rename one of the two; TLA+ has no shadowing.",
      )
    }
    this.#entries.set(name, { reference, local, at, isDefault: false, isIncluded: false })
  }

  /**
   * Adds a name of a module that is extended, or instantiated without a name. If two such modules define a name, the first definition counts.
   * Returns the entry with the first definition in this case, and null otherwise.
   */
  include(name: string, entry: Omit<ScopeEntry, "isIncluded">): ScopeEntry | null {
    const known = this.lookup(name)
    if (known === null || known.isDefault) {
      this.#entries.set(name, { ...entry, isIncluded: true })
      return null
    }
    // A default never replaces another definition.
    return entry.isDefault || sameMeaning(known.reference, entry.reference) ? null : known
  }

  /** All valid names, for suggestions in messages. */
  names(): Iterable<string> {
    const outer = this.#outer === null ? [] : this.#outer.names()
    return [...this.#entries.keys(), ...outer]
  }
}

/**
 * True if two references lead to the same symbol through the same instances. For example, a module gets the same definition twice if it
 * extends two modules that both extend a third module.
 */
const sameMeaning = (a: Reference, b: Reference): boolean => {
  if (a.symbol.kind === "library" && b.symbol.kind === "library") return a.symbol.operator === b.symbol.operator
  return (
    a.symbol === b.symbol && a.through.length === b.through.length && a.through.every((step, i) => step.instance === b.through[i]?.instance)
  )
}

/** A reference that does not go through an instance. */
export const direct = (symbol: Symbol): Reference => ({ through: [], symbol })
