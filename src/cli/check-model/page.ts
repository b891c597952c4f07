/** Formats the outcomes as an HTML page, with one counterexample. */
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { counted } from "../../base/plural.ts"
import { explanationsOf, violationsOf } from "../../page/manual.ts"
import { withCause } from "../spec/cause.ts"
import { pictureOf } from "../spec/story.ts"
import { differencesInVerdict, type Judgement, type Outcome } from "./judge.ts"
import { conclusionOf } from "./report.ts"
import { cellsOf } from "./table.ts"

export type OutcomesPageOptions = {
  /** True if the command line names models. The page then also shows an expected counterexample. */
  readonly isNamed: boolean
  readonly reproduce: (outcome: Pick<Outcome, "model" | "engine">) => string
}

/** Returns the page. It shows the first unexpected counterexample, if there is one. */
export const outcomesPage = (outcomes: readonly Outcome[], judgement: Judgement, { isNamed, reproduce }: OutcomesPageOptions): string => {
  const violated = outcomes.filter(({ result }) => result.verdict === "violated" && result.trace.length > 0)
  const shown =
    violated.find((outcome) => differencesInVerdict(outcome).length > 0) ??
    (isNamed && judgement.verdict === "holds" ? violated[0] : undefined)
  const verdict = [conclusionOf(outcomes, judgement), ...judgement.unexpected, ...judgement.unchecked, ...judgement.gaps]
  const tables = [{ title: counted(outcomes.length, "result"), rows: cellsOf(outcomes) }]
  if (shown === undefined) {
    const run = {
      title: "Model checking",
      summary: verdict,
      violations: judgement.verdict === "violated" ? [{ property: "The manifest" }] : [],
      isUndecided: judgement.verdict === "undecided",
      lanes: [],
      initial: [],
      steps: [],
      messages: [],
      tables,
    }
    return pageOf(run, pageParts())
  }
  const { model, engine, result } = shown
  const { bounds, mutant } = model
  const { cause } = result
  const picture = pictureOf(result.trace)
  return pageOf(
    {
      title: `${model.module}: ${model.model}`,
      summary: [`${bounds}${mutant === null ? "" : `, with the mutant ${mutant}`}.`, ...(outcomes.length > 1 ? verdict : [])],
      violations: violationsOf([result.property ?? "A property"], model.module).map((violation) => withCause(violation, cause)),
      command: reproduce({ model, engine }),
      ...picture,
      explanations: explanationsOf(picture.steps),
      tables,
    },
    pageParts(),
  )
}
