// Maps the generated program to the specification. Each call that can fail is on a separate JavaScript line that begins with a mark (a
// comment with a number), so that
// the JavaScript stack of an error leads to the TLA+ text. This costs nothing at run time.
import type { EvaluationFrame, SourceLocation } from "../error.ts"
import type { Expr, Source } from "../syntax/ast.ts"
import { sourceText } from "../syntax/print.ts"

type Mark = { readonly at: SourceLocation; readonly source: Source | null; readonly expr: Expr; readonly definition: string | null }

/** The number of lines that `new Function` adds before the body: `(function anonymous(…` and `) {`. */
const headerLines = 2

/** The marks of one program. */
export class Marks {
  readonly #marks: Mark[] = []
  #lineMarks: (Mark | undefined)[] = []
  readonly scriptName: string
  static #scripts = 0

  constructor() {
    this.scriptName = `tla-program-${Marks.#scripts++}.js`
  }

  /**
   * Returns the beginning of a new JavaScript line that belongs to `expr`: a line break and a mark. Do not put it directly after `return`,
   * because a line break there ends the statement.
   */
  at(expr: Expr, source: Source | null, definition: string | null): string {
    this.#marks.push({ at: expr.at, source, expr, definition })
    return `\n/*@${this.#marks.length - 1}*/`
  }

  /** Finds the line of each mark in the final text of the program. */
  indexLines(text: string): void {
    this.#lineMarks = text.split("\n").map((line) => {
      const match = /\/\*@(\d+)\*\//.exec(line)
      return match?.[1] === undefined ? undefined : this.#marks[Number(match[1])]
    })
  }

  /** The expressions that were being evaluated when `error` was thrown, innermost first. */
  frames(error: Error): readonly EvaluationFrame[] {
    const frames: EvaluationFrame[] = []
    for (const match of (error.stack ?? "").matchAll(/([\w.-]+\.js):(\d+):\d+/g)) {
      if (match[1] !== this.scriptName) continue
      const mark = this.#lineMarks[Number(match[2]) - 1 - headerLines]
      if (mark === undefined || frames.at(-1)?.at === mark.at) continue
      frames.push({ at: mark.at, text: mark.source === null ? "" : sourceText(mark.expr, mark.source), definition: mark.definition })
    }
    return frames
  }
}
