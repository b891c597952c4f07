// Finds the statements that need a label, because a step of the algorithm must begin there, and labels them.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Algorithm, Procedure, Statement } from "./algorithm.ts"
import { branchesOf, withBranches } from "./algorithm.ts"

export type AddedLabel = { readonly name: string; readonly at: SourceLocation }

const labelsIn = (statements: readonly Statement[]): readonly string[] =>
  statements.flatMap((statement) => [...(statement.label === null ? [] : [statement.label]), ...branchesOf(statement).flatMap(labelsIn)])

const intersects = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean => [...a].some((name) => b.has(name))

/** The result for a list of statements. */
type Labeled = {
  readonly statements: readonly Statement[]
  /** The variables that are assigned since the last label. A step can assign each variable only once. */
  readonly assigned: ReadonlySet<string>
  /** True if the statement after this list needs a label. */
  readonly endsStep: boolean
}

class Labeler {
  readonly added: AddedLabel[] = []
  readonly #root: string
  readonly #used: ReadonlySet<string>
  readonly #procedureVariables: readonly string[]
  #next = 1

  constructor(algorithm: Algorithm, root: string) {
    this.#root = root
    const bodies = [algorithm.body, ...[...algorithm.procedures, ...algorithm.processes].map(({ body }) => body)]
    this.#used = new Set(bodies.flatMap(labelsIn))
    this.#procedureVariables = algorithm.procedures.flatMap(({ parameters, variables }) =>
      [...parameters, ...variables].map(({ name }) => name),
    )
  }

  /** Labels the statements of a procedure, a process or a sequential algorithm. */
  body(statements: readonly Statement[], procedure: Procedure | null): readonly Statement[] {
    return this.#sequence(statements, { needsLabel: true, assigned: new Set(), inWith: false, procedure }).statements
  }

  #sequence(
    statements: readonly Statement[],
    start: {
      readonly needsLabel: boolean
      readonly assigned: ReadonlySet<string>
      readonly inWith: boolean
      readonly procedure: Procedure | null
    },
  ): Labeled {
    const { inWith, procedure } = start
    let { assigned, needsLabel } = start
    let hasLabel = false
    const labeled = statements.map((original) => {
      let statement = original
      const label = (): void => {
        statement = this.#labeled(statement)
        hasLabel = true
        assigned = new Set()
      }
      if (statement.label !== null) {
        if (inWith) throw new TlaError("syntax", "a label inside of 'with' is not allowed", statement.at, "The body of 'with' is one step.")
        label()
      }
      if (needsLabel || statement.kind === "while") {
        if (inWith) throw new TlaError("syntax", "this statement needs a label, but it is inside of 'with'", statement.at)
        label()
      }
      needsLabel = false
      if (branchesOf(statement).length > 0) {
        const before = assigned
        let after = new Set(statement.kind === "with" ? [] : assigned)
        statement = withBranches(statement, (body) => {
          const inner = this.#sequence(body, {
            needsLabel: false,
            assigned: statement.kind === "with" && !inWith ? new Set() : before,
            inWith: inWith || statement.kind === "with",
            procedure,
          })
          after = new Set([...after, ...inner.assigned])
          needsLabel ||= inner.endsStep
          return inner.statements
        })
        if (statement.kind === "while") {
          needsLabel = false
          after = new Set()
        } else if (statement.kind === "with" && !inWith) {
          if (intersects(before, after)) label()
          else after = new Set([...before, ...after])
        }
        assigned = after
        return statement
      }
      const own = this.#assignedBy(statement, procedure)
      if (intersects(assigned, own)) {
        if (inWith)
          throw new TlaError("syntax", "the body of 'with' assigns a variable twice", statement.at, "The body of 'with' is one step.")
        label()
      }
      assigned = new Set([...assigned, ...own])
      needsLabel = statement.kind === "goto" || statement.kind === "call" || statement.kind === "return"
      return statement
    })
    return { statements: labeled, assigned, endsStep: hasLabel || needsLabel }
  }

  #labeled(statement: Statement): Statement {
    if (statement.label !== null) return statement
    let name = `${this.#root}${this.#next++}`
    while (this.#used.has(name)) name = `${this.#root}${this.#next++}`
    this.added.push({ name, at: statement.at })
    return { ...statement, label: name }
  }

  #assignedBy(statement: Statement, procedure: Procedure | null): ReadonlySet<string> {
    if (statement.kind === "assign") return new Set(statement.parts.map(({ name }) => name))
    if (statement.kind !== "call" && statement.kind !== "return") return new Set()
    const restores = statement.kind === "return" || statement.after?.kind === "return" || statement.procedure === procedure?.name
    return new Set(["stack", ...(restores ? this.#procedureVariables : [])])
  }
}

/** Labels all statements that need a label. Generated names begin with `root`. */
export const addLabels = (algorithm: Algorithm, root: string): { readonly algorithm: Algorithm; readonly added: readonly AddedLabel[] } => {
  const labeler = new Labeler(algorithm, root)
  const processes = algorithm.processes.map((process) => ({ ...process, body: labeler.body(process.body, null) }))
  const procedures = algorithm.procedures.map((procedure) => ({ ...procedure, body: labeler.body(procedure.body, procedure) }))
  const body = labeler.body(algorithm.body, null)
  return { algorithm: { ...algorithm, processes, procedures, body }, added: labeler.added }
}
