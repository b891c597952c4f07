/** The loop of all commands that search for mutants, and the files with their results. */
import { combinedVerdict, exitCodes, type Verdict } from "../../../src/base/verdict.ts"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { say } from "../options.ts"

/** The results of one kind of search, by mutant. */
export type Results<Result, Name extends string = string> = { readonly [name in Name]?: Result }

/** The end of the search for one mutant. Without a `result`, the mutant has none in the file. Without `isExpected`, the search is undecided. */
export type Searched<Result> = { readonly result?: Result | undefined; readonly text: string; readonly isExpected?: boolean }

const urlOf = (file: string): URL => new URL(`../../corpus/mutants/${file}`, import.meta.url)

/** Reads a file in properties/corpus/mutants. There is none before the first search. */
export const readResults = <Result, Name extends string = string>(file: string): Results<Result, Name> =>
  JSON.parse(existsSync(urlOf(file)) ? readFileSync(urlOf(file), "utf8") : "{}") as Results<Result, Name>

/** Each mutant has one line, so that a change shows the mutants that it concerns. */
const store = (file: string, name: string, result: unknown): void => {
  const entries = Object.entries({ ...readResults(file), [name]: result }).filter(([, one]) => one !== undefined)
  writeFileSync(urlOf(file), `{\n${entries.map(([key, one]) => `  "${key}": ${JSON.stringify(one)}`).join(",\n")}\n}\n`)
}

/**
 * Searches for each mutant, and returns the exit code. With a `file`, each result is stored at once, so that an interrupted command
 * loses none.
 */
export const runMutants = async <Name extends string>(
  names: readonly Name[],
  search: (name: Name) => Promise<Searched<unknown>>,
  file: string | undefined,
): Promise<number> => {
  const verdicts: Verdict[] = []
  for (const name of names) {
    const { result, text, isExpected } = await search(name)
    say(text)
    verdicts.push(isExpected === undefined ? "undecided" : isExpected ? "holds" : "violated")
    if (file !== undefined) store(file, name, result)
  }
  return exitCodes[combinedVerdict(verdicts)]
}
