// The error type of the TLA+ engine: the mistake, its location in the text, and the remedy.

/** A range of text. Lines and columns begin with 1; the end is exclusive. */
export type SourceLocation = {
  readonly file: string
  readonly line: number
  readonly column: number
  readonly endLine: number
  readonly endColumn: number
}

/**
 * The kind of a mistake. `syntax`: the text cannot be parsed. `semantic`: names, arities or levels are wrong. `evaluation`: an
 * expression has no value. `config`: the configuration file is wrong. `limit`: the state graph has more states than allowed.
 */
export type TlaErrorKind = "syntax" | "semantic" | "evaluation" | "config" | "limit"

/** An expression that was being evaluated when an error occurred. */
export type EvaluationFrame = { readonly at: SourceLocation; readonly text: string; readonly definition: string | null }

/** An error in a specification or its configuration. */
export class TlaError extends Error {
  override readonly name = "TlaError"
  readonly kind: TlaErrorKind
  readonly at: SourceLocation | null
  /** The remedy, if it is known. */
  readonly hint: string | null
  /** The expressions that were being evaluated, innermost first. */
  frames: readonly EvaluationFrame[] = []
  /** The state in which an evaluation failed, with one `variable = value` line for each variable. */
  stateText: string | null = null
  /** The message without location and hint. */
  readonly detail: string

  constructor(kind: TlaErrorKind, detail: string, at: SourceLocation | null, hint: string | null = null) {
    super(at === null ? detail : `${formatLocation(at)}: ${detail}`)
    this.kind = kind
    this.detail = detail
    this.at = at
    this.hint = hint
  }

  /** The complete message: location, description, hint, nested expressions, state. */
  format(): string {
    const lines = [this.message]
    if (this.hint !== null) lines.push(`  ${this.hint}`)
    for (const frame of this.frames) {
      const owner = frame.definition === null ? "" : ` (in ${frame.definition})`
      lines.push(`  while evaluating ${formatLocation(frame.at)}${owner}: ${frame.text}`)
    }
    if (this.stateText !== null) lines.push("  in the state", ...this.stateText.split("\n").map((line) => `    ${line}`))
    return lines.join("\n")
  }
}

/** `file:line:column`, which editors and terminals turn into a link. */
export const formatLocation = (at: SourceLocation): string => `${at.file}:${at.line}:${at.column}`
