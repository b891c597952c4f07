/** The two kinds of random texts for which TLC and the project's evaluator are compared: expressions and specifications. */
import type * as fc from "fast-check"
import { type Outcome, type OwnAnswer, compareExpression, compareOutcome, outcomeOf } from "./comparison.ts"
import type { Question } from "./corpus.ts"
import { write } from "./generator/module.ts"
import type { Node } from "./generator/node.ts"
import { expression } from "./generator/place.ts"
import { neededPrelude, prelude } from "./generator/prelude.ts"
import { print } from "./generator/print.ts"
import { type SpecificationCase, specification } from "./generator/specification.ts"
import { evaluateAll, outcomeOfOwn, searchOwn } from "./own-evaluator.ts"
import { refuteLasso } from "./replay.ts"
import { type ExpressionAnswer, type TlcOracle, Unparsable } from "./tlc-oracle.ts"

/** TLC's answer for a text, and its difference from the evaluator's answer, if there is one. */
export type Compared<Answer> = { readonly tlc: Answer; readonly difference: string | undefined }

export type Subject<Value, Answer> = {
  readonly values: () => fc.Arbitrary<Value>
  /** The number of values that are generated from one seed, and compared together. */
  readonly batch: number
  /** The results of all values; undefined for a value that TLC refuses, or for which it exceeds its time limit. */
  readonly compare: (oracle: TlcOracle, values: readonly Value[]) => Promise<readonly (Compared<Answer> | undefined)[]>
  readonly isError: (answer: Answer) => boolean
  /** The generated text, and the other features of a value. */
  readonly contentOf: (value: Value) => { readonly text: string; readonly features: readonly string[] }
  /** The kind of a difference. A shortened text must show the same kind. */
  readonly kindOf: (difference: string) => string | undefined
  /** Limit of the texts that are compared to find the shortest one. */
  readonly shrinksMax: number
  readonly questionOf: (value: Value) => Question
}

/** Asks for all expressions at once. If they are refused, the list is divided until the refused expression is found. */
const answersTo = async <Answer>(
  bodies: readonly string[],
  ask: (bodies: readonly string[]) => Promise<readonly Answer[]>,
  refused: (error: Error) => Answer,
): Promise<readonly Answer[]> => {
  try {
    return await ask(bodies)
  } catch (error) {
    const answer = refused(error as Error)
    if (bodies.length === 1) return [answer]
    const middle = bodies.length >> 1
    return [...(await answersTo(bodies.slice(0, middle), ask, refused)), ...(await answersTo(bodies.slice(middle), ask, refused))]
  }
}

export const expressions: Subject<Node, ExpressionAnswer> = {
  values: expression,
  batch: 500,
  compare: async (oracle, nodes) => {
    const bodies = nodes.map((node) => print(node))
    const answers = await answersTo<ExpressionAnswer>(
      bodies,
      (some) => oracle.expressions(prelude, some),
      // TLC's parser refuses a few texts that the grammar of TLA+ allows, and shrunk trees that bind a name twice.
      (error) => {
        if (!(error instanceof Unparsable)) throw error
        return { _tag: "Skipped", reason: "refused" }
      },
    )
    // The evaluator only gets the expressions that TLC could evaluate in time.
    const asked = answers.flatMap((answer, index) => (answer._tag === "Skipped" ? [] : [index]))
    const own = await answersTo<OwnAnswer>(
      asked.map((index) => bodies[index]!),
      (some) => evaluateAll(prelude, some),
      ({ message }) => ({ _tag: "Broken", message }),
    )
    return answers.map((tlc, index) =>
      tlc._tag === "Skipped" ? undefined : { tlc, difference: compareExpression(tlc, own[asked.indexOf(index)]!) },
    )
  },
  isError: ({ _tag }) => _tag === "Error",
  contentOf: (node) => ({ text: print(node), features: [] }),
  kindOf: (difference) => `${difference.startsWith("TLC: error")} ${/ours (is an error|fails)/.test(difference)}`,
  shrinksMax: 2000,
  questionOf: (node) => {
    const body = print(node)
    return { kind: "expression", front: neededPrelude(body), body }
  },
}

/** Placeholder for the definitions from `prelude.ts`. It is replaced by the definitions that the shortened text needs. */
const MARKER = "(* operators *)"

export const specifications: Subject<SpecificationCase, Outcome> = {
  values: specification,
  batch: 1,
  compare: async (oracle, [value]) => {
    const { modules, root, config } = write(value!, prelude)
    const tlc = outcomeOf(await oracle.specification(modules, root, config))
    if (tlc === undefined) return [undefined]
    try {
      const own = await searchOwn(modules, root, config)
      const difference = compareOutcome(tlc, outcomeOfOwn(own))
      // TLC may have found another loop, so it must confirm this one.
      if (difference !== undefined || own.loopsTo === null) return [{ tlc, difference }]
      return [{ tlc, difference: await refuteLasso(oracle, modules, root, config, own) }]
    } catch (error) {
      return [{ tlc, difference: `TLC: ${tlc.verdict}, ours refuses: ${(error as Error).stack ?? String(error)}` }]
    }
  },
  isError: ({ verdict }) => verdict !== "holds",
  contentOf: ({ actions, focus, layout, predicates, temporal, view, symmetry, asFormula }) => {
    const present = Object.entries({ ...predicates, temporal, view, symmetry, asFormula }).filter(
      ([, part]) => part !== undefined && part !== false,
    )
    return {
      text: actions.map(({ body }) => print(body)).join("\n"),
      features: [`focus: ${focus}`, `layout: ${layout}`, ...present.map(([name]) => `feature: ${name}`)],
    }
  },
  kindOf: (difference) => difference.split(":")[0],
  shrinksMax: 120,
  questionOf: (value) => {
    const { modules, root, config } = write(value, MARKER)
    const needed = neededPrelude([...modules.values()].join("\n"))
    const texts = Object.fromEntries([...modules].map(([name, text]) => [name, text.replace(MARKER, needed)]))
    return { kind: "specification", modules: texts, root, config }
  },
}
