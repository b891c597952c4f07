/** Separates the code of a module from its comments, so that two versions can be compared. */
import { tokenize } from "../src/syntax/tokens.ts"

/** The text of a module or a configuration, with spaces in place of its comments. */
export const moduleCode = (text: string): string =>
  tokenize(text, 0).comments.reduce(
    (code, { start, end }) => code.slice(0, start) + code.slice(start, end).replaceAll(/[^\n]/g, " ") + code.slice(end),
    text,
  )
