// The interface to the solver, and the forms of its answers.

/** A program in SMT-LIB for the solver. */
export type Question = {
  readonly text: string
  /** The steps that the solver can take for each `check-sat`. A limit in seconds would make the verdict depend on the machine. */
  readonly steps: number
  /** True if the solver must use the patterns of the formulas. False for a formula without quantifiers. */
  readonly hasPatterns: boolean
}

/** Returns the lines that the solver prints. */
export type Solver = (question: Question) => Promise<readonly string[]>

/** Asks the solver. Throws an error if it does not understand the question, which is a fault of the translation. */
export const ask = async (solver: Solver, question: Question): Promise<readonly string[]> => {
  const lines = await solver(question)
  // Without a solution, there are no values to return.
  const error = lines.find((line) => line.startsWith("(error") && !line.includes("model is not available"))
  if (error !== undefined) throw new Error(`the solver refuses its input: ${error}`)
  return lines
}

/** Reads the answer to `get-value`: the value of each term, in their order. */
export const valuesIn = (answer: string): readonly string[] => {
  const values: string[] = []
  let depth = 0
  let last = ""
  for (const [token] of answer.matchAll(/[()]|\|[^|]*\||[^\s()|]+/g)) {
    if (token === "(") depth += 1
    else if (token !== ")") last = token
    else {
      if (depth === 2) values.push(last.replaceAll("|", "").replace(/^\./, ""))
      depth -= 1
    }
  }
  return values
}
