/** Measures which code of `src` this thread runs. V8 counts only in modules that are loaded later, so this file imports none of them. */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { type BlockCounts, startCounting } from "../../engine/block-counts.ts"
import { codeOf } from "../../engine/source-code.ts"

const root = new URL("../../../", import.meta.url)

/** For each loaded file, by its path from the root: 1 for each character that has run. */
export type Executed = ReadonlyMap<string, Uint8Array>

/** Code that has not run. `text` is its beginning, and `within` the top-level declaration around it. */
export type Gap = {
  readonly file: string
  readonly line: number
  readonly lastLine: number
  readonly within: string
  readonly text: string
}

export const sourceOf = (file: string): string => readFileSync(fileURLToPath(new URL(file, root)), "utf8")

const painted = ({ functions }: BlockCounts[number], length: number): Uint8Array => {
  const ran = new Uint8Array(length)
  // An inner range overrides those around it.
  const ranges = functions.flatMap((one) => one.ranges).toSorted((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset)
  for (const { startOffset, endOffset, count } of ranges) ran.fill(Number(count > 0), startOffset, endOffset)
  return ran
}

export class Coverage {
  readonly #counts = startCounting()
  readonly #total = new Map<string, Uint8Array>()

  /** Adds counts, also those of another thread, and returns the code that they have run. */
  add(scripts: BlockCounts): Executed {
    const executed = new Map<string, Uint8Array>()
    for (const script of scripts) {
      if (!script.url.startsWith(`${root.href}src/`)) continue
      const file = script.url.slice(root.href.length)
      const total = this.#total.get(file) ?? new Uint8Array(sourceOf(file).length)
      const ran = painted(script, total.length)
      for (let at = 0; at < ran.length; at++) total[at]! |= ran[at]!
      this.#total.set(file, total)
      executed.set(file, ran)
    }
    return executed
  }

  /** The code that this thread has run since the last call. */
  take(): Executed {
    return this.add(this.#counts())
  }

  /** The code that has run so far. */
  total(): Executed {
    this.take()
    return this.#total
  }
}

const lineAt = (code: string, offset: number): number => code.slice(0, offset).split("\n").length

/** The code of a file that has not run. V8 also counts the space after a `return` or a loop, which is no code. */
export const gapsIn = (file: string, ran: Uint8Array): readonly Gap[] => {
  const code = codeOf(sourceOf(file))
  const gaps: Gap[] = []
  for (let from = ran.indexOf(0); from >= 0;) {
    const next = ran.indexOf(1, from)
    const piece = code.slice(from, next < 0 ? undefined : next)
    const [first, last] = [from + piece.search(/[^\s})]/), from + piece.trimEnd().length]
    if (/\w/.test(piece)) {
      const [, within = ""] = [...code.slice(0, first).matchAll(/^(?:export )?(?:const|class|function\*?) (\w+)/gm)].at(-1) ?? []
      const text = code.slice(first, last).replaceAll(/\s+/g, " ")
      gaps.push({
        file,
        line: lineAt(code, first),
        lastLine: lineAt(code, last),
        within,
        text: text.length > 80 ? `${text.slice(0, 79)}…` : text,
      })
    }
    from = next < 0 ? -1 : ran.indexOf(0, next)
  }
  return gaps
}

export const gapText = ({ file, line, text }: Gap): string => `${file}:${line}: ${text}`
