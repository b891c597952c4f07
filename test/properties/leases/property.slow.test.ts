/** The specification allows the generated runs of the servers, and refuses those of mutants. The tests of mutants search, so that they cannot get stale. */
import { readFileSync } from "node:fs"
import { afterAll, expect, it } from "vitest"
import { readFindings } from "../../../properties/engine/corpus.ts"
import { openJudge } from "../../../properties/campaigns/leases/judge.ts"
import type { Finding } from "../../../properties/campaigns/leases/property.ts"
import { edited } from "../../../properties/worlds/mutants/edit.ts"
import { leasesMutants } from "../../../properties/worlds/mutants/leases.ts"
import { correct, expectAllowed } from "./search.ts"

afterAll(correct.close)

it("allows the runs of the servers, and a seed repeats its run", () => expectAllowed(5, ["the replies are compared with the log"]))

it.each(readFindings<Finding>("leases"))("allows the run $file of the corpus", async ({ finding: { scenario } }) => {
  const judge = await openJudge(undefined)
  expect((await judge(scenario, await correct.call("play", scenario)))?.explain()).toBeUndefined()
})

it("has mutants whose passages are in the source", () => {
  for (const edit of Object.values(leasesMutants).flatMap(({ edits }) => edits))
    expect(() => edited(edit, readFileSync(`src/${edit.file}`, "utf8"))).not.toThrow()
})
