/** The names to which a generated expression can refer. */
import type { signatures } from "./prelude.ts"
import type { Domain, Type } from "./type.ts"

/** A variable, a call such as `r(n - 1)`, or the `@` of EXCEPT. `within` is the fixed domain that contains its value. */
type Term = { readonly text: string; readonly type: Type; readonly within?: Domain | undefined }

export type Scope = {
  readonly terms: readonly Term[]
  /** The operators that are defined in an enclosing LET. */
  readonly operators: typeof signatures
  /** All names that must not be bound again. */
  readonly names: ReadonlySet<string>
  /**
   * True if the generated expression may cause an evaluation error. It is false, for example, where TLC can evaluate the expression in a
   * different order than the project's evaluator, or not at all, because an error would then not be comparable.
   */
  readonly mayFail: boolean
}

export const emptyScope: Scope = { terms: [], operators: [], names: new Set(), mayFail: true }

/** Names for variables. They include the parameter names of `prelude.ts`, so a wrong substitution of arguments is found. */
const usual = ["a", "b", "x", "y", "n", "s", "f", "z", "g", "p", "c", "m", "k", "t", "u", "v", "w"]

/** Returns the first unused name. TLA+ does not allow a name to be bound again within its scope. */
export const fresh = ({ names }: Scope, preferred: readonly string[] = usual): string => {
  const free = preferred.find((name) => !names.has(name))
  if (free !== undefined) return free
  let number = 1
  while (names.has(`v${number}`)) number++
  return `v${number}`
}

export const reserving = (scope: Scope, ...names: readonly string[]): Scope => ({ ...scope, names: new Set([...scope.names, ...names]) })

export const withTerm = (scope: Scope, text: string, type: Type, within?: Domain): Scope => ({
  ...scope,
  terms: [...scope.terms, { text, type, within }],
})

export const withVariable = (scope: Scope, name: string, type: Type, within?: Domain): Scope =>
  withTerm(reserving(scope, name), name, type, within)

/** Binds a new variable for each of these types. Returns their names, and the scope that contains them. */
export const bind = <const Types extends readonly Type[]>(
  scope: Scope,
  ...types: Types
): readonly [names: { readonly [index in keyof Types]: string }, inner: Scope] => {
  let inner = scope
  const names = types.map((type) => {
    const name = fresh(inner)
    inner = withVariable(inner, name, type)
    return name
  })
  return [names as { [index in keyof Types]: string }, inner]
}

/** The scope for a part in which the `@` of an enclosing EXCEPT cannot be used. */
export const withoutAt = (scope: Scope): Scope => ({ ...scope, terms: scope.terms.filter(({ text }) => text !== "@") })

export const safe = (scope: Scope): Scope => ({ ...scope, mayFail: false })
