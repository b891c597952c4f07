// JavaScript code that is being generated, as nested blocks of lines.

/** A sequence of lines and nested blocks. A nested block can still be filled when lines after it have already been added. */
export class Block {
  readonly #items: (string | Block)[] = []

  push(...lines: readonly string[]): void {
    this.#items.push(...lines)
  }

  /** Appends an empty block that can be filled later. It is only a part of the text, not a JavaScript scope. */
  nested(): Block {
    const child = new Block()
    this.#items.push(child)
    return child
  }

  get isEmpty(): boolean {
    return this.#items.every((item) => typeof item !== "string" && item.isEmpty)
  }

  toString(): string {
    return this.#items.map(String).join("\n")
  }
}

/** Appends the text of `inner` to `block`. Later changes of `inner` have no effect, so it must be finished. */
export const appendBlock = (block: Block, inner: Block): void => {
  block.nested().push(inner.toString())
}

/** The static type of a JavaScript expression, as far as it is known. */
export type CodeType = "boolean" | "number" | "any"

/** A JavaScript expression that evaluates a TLA+ expression. */
export type Code = { readonly js: string; readonly type: CodeType }

/** A JavaScript expression whose value is a boolean. */
export const booleanCode = (js: string): Code => ({ js, type: "boolean" })
/** A JavaScript expression whose value is an integer. */
export const numberCode = (js: string): Code => ({ js, type: "number" })
/** A JavaScript expression of unknown type. */
export const anyCode = (js: string): Code => ({ js, type: "any" })
