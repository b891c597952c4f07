/**
 * Asks TLC again for the results that tests without Java compare, and stores them. Run it with:
 *
 * node packages/tla/differential/record.ts semantics|pinned|expressions|generated
 */
import { readFileSync, readdirSync, writeFileSync } from "node:fs"
import * as fc from "fast-check"
import { type Outcome, outcomeOf } from "./comparison.ts"
import { expression } from "./generator/place.ts"
import { prelude } from "./generator/prelude.ts"
import { print } from "./generator/print.ts"
import { type ExpressionTable, frontOf, readHandwritten } from "./handwritten.ts"
import { searchOwn } from "./own-evaluator.ts"
import { refuteLasso } from "./replay.ts"
import { type SmallSpec, filesOf, textOf } from "./small-spec.ts"
import { type ExpressionAnswer, TlcOracle, findTlc } from "./tlc-oracle.ts"
import { canonical } from "./value.ts"

const tests = new URL("../test/", import.meta.url)
const read = (file: string): string => readFileSync(new URL(file, tests), "utf8")
const filesIn = (folder: string, ending: string): readonly string[] =>
  readdirSync(new URL(folder, tests))
    .filter((name) => name.endsWith(ending))
    .toSorted()
const write = (file: string, text: string): void => {
  writeFileSync(new URL(file, tests), text)
  console.log(`stored packages/tla/test/${file}`)
}

await using oracle = new TlcOracle(findTlc())

const resultOf = async (modules: ReadonlyMap<string, string>, root: string, config: string): Promise<[Outcome | undefined, string]> => {
  const answer = await oracle.specification(modules, root, config)
  const outcome = outcomeOf(answer)
  return [outcome, outcome === undefined ? ["refused", ...answer.output.messages.map(({ text }) => text)].join("\n") : textOf(outcome)]
}

/** Prints the small specifications whose stored result is another one, because their tables are written by hand. */
const semantics = async (): Promise<void> => {
  let count = 0
  for (const file of filesIn("engine/semantics", ".ts")) {
    const { rows } = (await import(new URL(`engine/semantics/${file}`, tests).href)) as { rows: readonly SmallSpec[] }
    count += rows.length
    for (const row of rows) {
      const [modules, config] = filesOf(row)
      const [outcome, text] = await resultOf(modules, "M", config)
      if (text.split("\n")[0] !== row.tlc) console.log(`${file}: ${row.name}\n  stored ${row.tlc}\n  TLC ${text}`)
      if (outcome?.verdict !== "liveness") continue
      const difference = await refuteLasso(oracle, modules, "M", config, await searchOwn(modules, "M", config))
      if (difference !== undefined) console.log(`${file}: ${row.name}\n  ${difference}`)
    }
  }
  console.log(`${count} specifications`)
}

/** `Module.cfg` and `Module-variant.cfg` are configurations of `Module.tla`. */
const pinned = async (): Promise<void> => {
  const modules = new Map(filesIn("pinned", ".tla").map((name) => [name.slice(0, -4), read(`pinned/${name}`)]))
  const results: Record<string, string> = {}
  for (const file of filesIn("pinned", ".cfg")) {
    const name = file.slice(0, -4)
    const [outcome, text] = await resultOf(modules, name.split("-")[0]!, read(`pinned/${file}`))
    if (outcome === undefined) throw new Error(`${name}: ${text}`)
    // TLC names the violated part of a refinement, and not the PROPERTY of the configuration.
    results[name] = name === "RefinementInit-violated" ? textOf({ ...outcome, name: "" }) : text
  }
  write("pinned/expected.json", `${JSON.stringify(results, undefined, 2)}\n`)
}

/** TLC needs the jar of the community modules, and takes it from the folder of tla2tools.jar. */
const expressions = async (): Promise<void> => {
  const valueOf = (answer: ExpressionAnswer): string => {
    if (answer._tag === "Value") return canonical(answer.data)
    // Without the libraries of the community modules, some of their Java code fails with these errors.
    if (answer._tag === "Error" && !/NoClassDefFoundError|ClassNotFound/.test(answer.message)) return "error"
    throw new Error(`no answer: ${answer._tag === "Error" ? answer.message : answer.reason}`)
  }
  for (const name of filesIn("expressions", ".json")) {
    const table = JSON.parse(read(`expressions/${name}`)) as ExpressionTable
    const bodies = Object.keys(table.values)
    const answers = await oracle.expressions(frontOf(table), bodies)
    const values = Object.fromEntries(bodies.map((body, i) => [body, valueOf(answers[i]!)]))
    write(`expressions/${name}`, `${JSON.stringify({ ...table, values }, undefined, 2)}\n`)
  }
}

/** The number of stored expressions, and their greatest lengths and those of their values. Only the campaign tests longer ones. */
const [wanted, longestText, longestValue] = [3000, 170, 200]

/** Stores the answers for the expressions in handwritten.tla, and for generated ones. */
const generated = async (): Promise<void> => {
  const lineOf = (question: object, answer: ExpressionAnswer): readonly string[] => {
    if (answer._tag === "Skipped") return []
    if (answer._tag === "Error") return [JSON.stringify({ ...question, error: answer.message.split("\n")[0]!.slice(0, 100) })]
    return [JSON.stringify({ ...question, ...(answer.exceptOnMissing ? { exceptOnMissing: true } : {}), value: answer.data })]
  }
  const { helpers, expressions: named } = readHandwritten(read("differential/handwritten.tla"))
  const texts = named.map(({ text }) => text)
  const lines = (await oracle.expressions(`${prelude}\n${helpers}`, texts)).flatMap((answer, index) => lineOf(named[index]!, answer))
  if (lines.length < named.length) throw new Error("TLC did not answer all hand-written expressions")
  for (let seed = 20_261; lines.length < wanted; seed++) {
    const bodies = fc.sample(expression(), { seed, numRuns: 1000 }).map((node) => print(node))
    const chosen = [...new Set(bodies)].filter((body) => body.length > 12 && body.length <= longestText)
    const answered = (await oracle.expressions(prelude, chosen)).flatMap((answer, index) => lineOf({ text: chosen[index] }, answer))
    lines.push(...answered.filter((line) => line.length <= longestText + longestValue))
  }
  write("differential/expressions.ndjson", `${lines.slice(0, wanted).join("\n")}\n`)
}

const tables = { semantics, pinned, expressions, generated }
const [name = ""] = process.argv.slice(2)
if (!(name in tables)) throw new Error(`the name of a table is expected: ${Object.keys(tables).join(", ")}`)
await tables[name as keyof typeof tables]()
