// Writes the complete translation of an algorithm: variables, initial states, actions, the next-state relation and the specification.
import { TlaError } from "../error.ts"
import { ActionWriter, resolved, self, valueLines } from "./actions.ts"
import type { Self, Variables } from "./actions.ts"
import type { Algorithm, LabelFairness, Procedure, Process, Statement, Variable } from "./algorithm.ts"
import { branchesOf } from "./algorithm.ts"
import { expressionOf, isOnly, joined, linesOf } from "./expression.ts"
import { beside, bullets, closed, hang, wrapped } from "./lines.ts"
import type { Lines } from "./lines.ts"
import { Steps } from "./steps.ts"
import type { Action } from "./steps.ts"

/** Fairness of the whole algorithm, from the line `PlusCal options (…)` or the command line. */
export type FairnessOption = "" | "nof" | "wf" | "sf" | "wfNext"

export type TranslationOptions = {
  readonly fairness: FairnessOption
  /** False to leave out the steps that prevent a deadlock after the end of the algorithm. */
  readonly terminates: boolean
}

const jumps = (statements: readonly Statement[]): readonly string[] =>
  statements.flatMap((statement) => [
    ...(statement.kind === "goto" ? [statement.target] : []),
    ...(statement.kind === "call" && statement.after?.kind === "goto" ? [statement.after.target] : []),
    ...branchesOf(statement).flatMap(jumps),
  ])

const hasInnerLabel = (statements: readonly Statement[]): boolean =>
  statements.some((statement) => statement.label !== null || branchesOf(statement).some(hasInnerLabel))

/** The body of `while TRUE`, if the process does nothing else. */
const endlessLoop = (body: readonly Statement[]): readonly Statement[] | null => {
  const [first, ...others] = body
  return others.length === 0 && first?.kind === "while" && first.test.length === 1 && isOnly(first.test, "TRUE") ? first.body : null
}

/** The parts of the translation that depend on the form of the whole algorithm. */
const formOf = ({ processes, procedures, body }: Algorithm): { readonly usesPc: boolean; readonly ends: boolean } => {
  const parts = [...processes, ...procedures]
  const bodies = processes.length > 0 ? processes.map((process) => process.body) : [body]
  const targets = [body, ...parts.map((part) => part.body)].flatMap(jumps)
  const loops = bodies.map(endlessLoop)
  const hasModifier = parts.some(({ labels }) => labels.strong.length + labels.unfair.length > 0)
  return {
    usesPc: procedures.length > 0 || targets.length > 0 || hasModifier || loops.some((loop) => loop === null || hasInnerLabel(loop)),
    ends: targets.includes("Done") || loops.every((loop) => loop === null),
  }
}

/** The translation of one algorithm, whose macros are expanded, and whose names and labels are final. */
class Translation {
  readonly #algorithm: Algorithm
  readonly #options: TranslationOptions
  readonly #form: { readonly usesPc: boolean; readonly ends: boolean }
  readonly #variables: Variables
  readonly #steps: Steps
  readonly #hasProcesses: boolean

  constructor(algorithm: Algorithm, options: TranslationOptions) {
    const { procedures, processes } = algorithm
    this.#algorithm = algorithm
    this.#options = options
    this.#form = formOf(algorithm)
    this.#hasProcesses = processes.length > 0
    this.#steps = new Steps(algorithm, this.#form.usesPc)
    const perProcess = [
      ...procedures.flatMap(({ parameters, variables }) => [...parameters, ...variables]),
      ...processes.flatMap(({ relation, variables }) => (relation === "=" ? [] : variables)),
    ]
    this.#variables = {
      all: [...this.#globalNames(), ...this.#localNames()],
      perProcess: new Set(this.#hasProcesses ? perProcess.map(({ name }) => name) : []),
    }
    if (this.#variables.all.length === 0) throw new TlaError("syntax", "the algorithm has no variables", algorithm.at)
  }

  #globalNames(): readonly string[] {
    const { variables, procedures } = this.#algorithm
    return [...(this.#form.usesPc ? ["pc"] : []), ...variables.map(({ name }) => name), ...(procedures.length > 0 ? ["stack"] : [])]
  }

  #localNames(): readonly string[] {
    const { procedures, processes } = this.#algorithm
    const locals = [
      ...procedures.flatMap(({ parameters, variables }) => [...parameters, ...variables]),
      ...processes.flatMap((each) => each.variables),
    ]
    return locals.map(({ name }) => name)
  }

  lines(): Lines {
    const { procedures, processes, body, usesDefaultValue } = this.#algorithm
    const procedureParts = procedures.map((procedure) => this.#part(procedure, this.#hasProcesses ? self : null, "Error", procedure))
    const processParts = processes.map((process) => this.#part(process, process.relation === "=" ? process.id : self, "Done", null))
    const bodyName = this.#form.usesPc ? null : "Next"
    const steps = this.#steps.actions(body, "Done", null)
    const paragraphs: readonly Lines[] = [
      ...(usesDefaultValue ? [["CONSTANT defaultInitValue"]] : []),
      ...this.#declarations(),
      wrapped("vars == << ", this.#variables.all, ", ", " >>"),
      ...(this.#hasProcesses ? [this.#processSet()] : []),
      this.#initial(),
      ...[...procedureParts, ...processParts].flat(),
      ...this.#actions(steps, null, bodyName),
      ...this.#next(steps),
      this.#specification(),
      ...this.#termination(),
    ]
    return paragraphs.flatMap((lines, index) => (index === 0 ? lines : ["", ...lines]))
  }

  #declarations(): readonly Lines[] {
    const { definitions } = this.#algorithm
    const declare = (names: readonly string[]): readonly Lines[] =>
      names.length === 0 ? [] : [wrapped(names.length > 1 ? "VARIABLES " : "VARIABLE ", names, ", ")]
    if (definitions.length === 0) return declare(this.#variables.all)
    return [...declare(this.#globalNames()), linesOf(definitions), ...declare(this.#localNames())]
  }

  #processSet(): Lines {
    const sets = this.#algorithm.processes.map(({ relation, id }) =>
      relation === "=" ? closed(hang("{", linesOf(id)), "}") : closed(hang("(", linesOf(id)), ")"),
    )
    const [first = [], ...others] = sets
    return others.reduce<Lines>((lines, set) => beside(closed(lines, " \\cup "), set), hang("ProcSet == ", first))
  }

  #initial(): Lines {
    const { variables, procedures, processes } = this.#algorithm
    const initial = ({ name, relation, value }: Variable): Lines => hang(`${name} ${relation} `, valueLines(value))
    const forAll = ({ name, value }: Variable): Lines =>
      closed(hang(`${name} = [self \\in ProcSet |-> `, linesOf(resolved(value, this.#variables, self))), "]")
    const ofProcedures = procedures.flatMap((procedure) => [...procedure.parameters, ...procedure.variables])
    return hang(
      "Init == ",
      bullets("/\\", [
        ...variables.map(initial),
        ...ofProcedures.map(this.#hasProcesses ? forAll : initial),
        ...processes.flatMap((process) => process.variables.map((variable) => this.#initialOfProcess(process, variable))),
        ...(procedures.length === 0 ? [] : [[this.#hasProcesses ? "stack = [self \\in ProcSet |-> << >>]" : "stack = << >>"]]),
        ...(this.#form.usesPc ? [this.#initialPc()] : []),
      ]),
    )
  }

  #initialOfProcess(process: Process, { name, relation, value }: Variable): Lines {
    if (process.relation === "=") return hang(`${name} ${relation} `, linesOf(value))
    const id = linesOf(process.id)
    if (relation === "=") {
      return closed(beside(closed(hang(`${name} = [self \\in `, id), " |-> "), linesOf(resolved(value, this.#variables, self))), "]")
    }
    const any = joined(
      expressionOf(["CHOOSE", "self", "\\in"].map((text) => ({ kind: "word", text }))),
      joined(process.id, expressionOf([":", "TRUE"].map((text) => ({ kind: "word", text }))), 1),
      1,
    )
    return closed(beside(closed(hang(`${name} \\in [`, id), " -> "), linesOf(resolved(value, this.#variables, any))), "]")
  }

  #initialPc(): Lines {
    const { processes, body } = this.#algorithm
    const first = (statements: readonly Statement[]): string => `"${statements[0]?.label ?? "Done"}"`
    const [only] = processes
    if (only === undefined) return [`pc = ${first(body)}`]
    if (processes.length === 1) return [`pc = [self \\in ProcSet |-> ${first(only.body)}]`]
    const cases = processes.map((process) => closed(hang(`self ${process.relation} `, linesOf(process.id)), ` -> ${first(process.body)}`))
    const lines = cases.flatMap((each, index) => hang(index === 0 ? "CASE " : "  [] ", each))
    return closed(hang("pc = [self \\in ProcSet |-> ", lines), "]")
  }

  /** The actions of a procedure or a process, and the definition that combines them. */
  #part(part: Procedure | Process, by: Self, next: string, procedure: Procedure | null): readonly Lines[] {
    const actions = this.#steps.actions(part.body, next, procedure)
    const argument = by === self ? "(self)" : ""
    if (!this.#form.usesPc) return this.#actions(actions, by, part.name)
    const names = actions.map(({ label }) => label + argument)
    return [...this.#actions(actions, by, null), wrapped(`${part.name}${argument} == `, names, " \\/ ")]
  }

  #actions(actions: readonly Action[], by: Self, name: string | null): readonly Lines[] {
    const writer = new ActionWriter(this.#variables, by)
    return actions.map((action) => writer.action((name ?? action.label) + (by === self ? "(self)" : ""), action))
  }

  #next(body: readonly Action[]): readonly Lines[] {
    const { procedures, processes } = this.#algorithm
    if (!this.#form.usesPc && !this.#hasProcesses) return []
    const stops = this.#form.ends && this.#options.terminates
    const single = this.#hasProcesses
      ? processes.filter(({ relation }) => relation === "=")
      : [...procedures, ...body.map(({ label }) => ({ name: label }))]
    const inSets = processes.filter(({ relation }) => relation !== "=")
    const names = single.map(({ name }) => name)
    const steps: readonly Lines[] = [
      ...(names.length === 0 ? [] : [wrapped("", names, " \\/ ", "", 60)]),
      ...(this.#hasProcesses && procedures.length > 0
        ? [
            closed(
              wrapped(
                "(\\E self \\in ProcSet: ",
                procedures.map(({ name }) => `${name}(self)`),
                " \\/ ",
                "",
                60,
              ),
              ")",
            ),
          ]
        : []),
      ...inSets.map(({ name, id }) => closed(hang("(\\E self \\in ", linesOf(id)), `: ${name}(self))`)),
      ...(stops ? [["Terminating"]] : []),
    ]
    const [first = [], ...others] = steps
    const terminating = this.#hasProcesses
      ? hang("Terminating == ", bullets("/\\", [['\\A self \\in ProcSet: pc[self] = "Done"'], ["UNCHANGED vars"]]))
      : ['Terminating == pc = "Done" /\\ UNCHANGED vars']
    return [
      ...(stops ? [["\\* Steps after the end, so that the end is not a deadlock.", ...terminating]] : []),
      [...hang("Next == ", first), ...others.flatMap((lines) => hang("           \\/ ", lines))],
    ]
  }

  #specification(): Lines {
    const { isFair, processes } = this.#algorithm
    const { fairness } = this.#options
    const isFairAsWhole = isFair || fairness === "wfNext" || (!this.#hasProcesses && (fairness === "wf" || fairness === "sf"))
    const conjuncts: readonly Lines[] = [
      ...(isFairAsWhole ? [["WF_vars(Next)"]] : []),
      ...processes.flatMap((process) => this.#fairnessOf(process)),
    ]
    if (fairness === "nof" || conjuncts.length === 0) return ["Spec == Init /\\ [][Next]_vars"]
    return hang("Spec == ", bullets("/\\", [["Init /\\ [][Next]_vars"], ...conjuncts]))
  }

  #fairnessOf(process: Process): readonly Lines[] {
    const { fairness: option } = this.#options
    const fairness = process.fairness !== "none" ? process.fairness : option === "wf" ? "weak" : option === "sf" ? "strong" : "none"
    if (fairness === "none") return []
    const operator = fairness === "weak" ? "WF_vars" : "SF_vars"
    const id = linesOf(process.id)
    const isSet = process.relation !== "="
    const needsName = !isSet && id.length > 1
    const by = isSet || needsName ? "self" : (id[0] ?? "")
    const formulas = (action: string, labels: LabelFairness, argument: string): readonly string[] => {
      const quoted = labels.unfair.map((label) => `"${label}"`)
      const [only] = quoted
      const except = only === undefined ? "" : `(pc[${by}] ${quoted.length === 1 ? `# ${only}` : `\\notin {${quoted.join(", ")}}`}) /\\ `
      const strong = fairness === "weak" ? labels.strong.map((label) => `SF_vars(${label}${argument})`) : []
      return [`${operator}(${except}${action}${argument})`, ...strong]
    }
    const all = [
      ...formulas(process.name, process.labels, isSet ? "(self)" : ""),
      ...this.#called(process).flatMap((procedure) => formulas(procedure.name, procedure.labels, `(${by})`)),
    ]
    const [only = ""] = all
    const body: Lines =
      all.length === 1
        ? [only]
        : bullets(
            "/\\",
            all.map((formula) => [formula]),
          )
    if (needsName) return [[...hang("LET self == ", id), ...hang("IN ", body)]]
    return [isSet ? beside(closed(hang("\\A self \\in ", id), " : "), body) : body]
  }

  /** The procedures that a process can call, also through other procedures. */
  #called(process: Process): readonly Procedure[] {
    const { procedures } = this.#algorithm
    const callsIn = (statements: readonly Statement[]): readonly string[] =>
      statements.flatMap((statement) => [
        ...(statement.kind === "call" ? [statement.procedure] : []),
        ...branchesOf(statement).flatMap(callsIn),
      ])
    const found = new Set(callsIn(process.body))
    for (const name of found) {
      for (const inner of callsIn(procedures.find((procedure) => procedure.name === name)?.body ?? [])) found.add(inner)
    }
    return [...found].flatMap((name) => procedures.filter((procedure) => procedure.name === name))
  }

  #termination(): readonly Lines[] {
    if (!this.#form.usesPc || !this.#form.ends) return []
    return [[`Termination == <>(${this.#hasProcesses ? "\\A self \\in ProcSet: pc[self]" : "pc"} = "Done")`]]
  }
}

/** The definitions for an algorithm, as lines of a module. */
export const definitionsFor = (algorithm: Algorithm, options: TranslationOptions): Lines => new Translation(algorithm, options).lines()
