/** Compares the project's TLA+ evaluator with TLC on random texts, and shortens the texts that show a difference. */
import * as fc from "fast-check"
import type { Finding } from "./corpus.ts"
import type { Compared, Subject } from "./subjects.ts"
import type { TlcOracle } from "./tlc-oracle.ts"

export type Tally = {
  readonly operators: Map<string, number>
  values: number
  errors: number
  skipped: number
  readonly findings: Finding[]
}

/** Counts the operators and keywords of a text. */
const countOperators = (text: string, counts: Map<string, number>): void => {
  for (const [operator] of text.replaceAll(/"[^"]*"/g, "").matchAll(/<<|>>|\\\w+|\b[A-Z][A-Za-z]+|[^\w\s()[\]{},]+/g))
    counts.set(operator, (counts.get(operator) ?? 0) + 1)
}

/** Compares `count` random texts, up to `findingsMax` differences. The batch that begins with text `i` has the seed `seed + i`. */
export const compareRandom = async <Value, Answer>(
  subject: Subject<Value, Answer>,
  oracle: TlcOracle,
  count: number,
  seed: number,
  findingsMax: number,
  progress: (done: number, tally: Tally) => void,
): Promise<Tally> => {
  const tally: Tally = { operators: new Map(), values: 0, errors: 0, skipped: 0, findings: [] }
  for (let done = 0; done < count && tally.findings.length < findingsMax;) {
    const batchSeed = seed + done
    const values = fc.sample(subject.values(), { seed: batchSeed, numRuns: Math.min(subject.batch, count - done) })
    for (const [index, result] of (await subject.compare(oracle, values)).entries()) {
      const value = values[index]!
      const { text, features } = subject.contentOf(value)
      countOperators(text, tally.operators)
      for (const feature of features) tally.operators.set(feature, (tally.operators.get(feature) ?? 0) + 1)
      tally[result === undefined ? "skipped" : subject.isError(result.tlc) ? "errors" : "values"]++
      if (result?.difference === undefined || tally.findings.length >= findingsMax) continue
      const { value: simplest, tlc, difference } = await shortest(subject, oracle, value, result)
      tally.findings.push({ ...subject.questionOf(simplest), tlc, seed: batchSeed, index, difference } as Finding)
    }
    done += values.length
    progress(done, tally)
  }
  return tally
}

/**
 * Lets fast-check look for a simpler value that shows a difference of the same kind. Otherwise fast-check could find another, unrelated
 * difference.
 */
const shortest = async <Value, Answer>(
  { compare, kindOf, shrinksMax, values }: Subject<Value, Answer>,
  oracle: TlcOracle,
  found: Value,
  first: Compared<Answer>,
): Promise<{ readonly value: Value; readonly tlc: Answer; readonly difference: string }> => {
  let best = { value: found, tlc: first.tlc, difference: first.difference! }
  const kind = kindOf(best.difference)
  let asked = -1
  const agrees = async (value: Value): Promise<boolean> => {
    // fast-check begins with the value that was found.
    if (asked++ < 0) return false
    const [result] = asked > shrinksMax ? [] : await compare(oracle, [value])
    if (result?.difference === undefined || kindOf(result.difference) !== kind) return true
    best = { value, tlc: result.tlc, difference: result.difference }
    return false
  }
  await fc.check(fc.asyncProperty(values(), agrees), { examples: [[found]], numRuns: 1 })
  return best
}
