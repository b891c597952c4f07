/** Measures the speed of other implementations in the simulation: of a JavaScript module, and of a program in another process. */
import { fileURLToPath } from "node:url"
import { closeSubject, openSubject } from "../../properties/engine/subject/subject.ts"
import { median } from "../statistics.ts"
import type { Rate } from "./rate.ts"
import { bare, judged, measured } from "./simulation.ts"

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url))

/** The target for a program, in steps per second of elapsed time. */
const programTarget = 5_000

/** The runs of the program in each round. */
const programRuns = 40

const count = (value: number): string => Math.round(value).toLocaleString("en-US")

/** Compares a module with the same state machine in the protocol. The target is half of its speed. */
const moduleRates = async (rounds: number): Promise<readonly Rate[]> => {
  const file = pathOf("hosted-election.ts")
  await openSubject(file)
  const rates: Rate[] = []
  for (const [what, prepare] of [
    ["without checks", bare],
    ["with all checks", judged],
  ] as const) {
    const [own, hosted] = [prepare({ servers: 3 }), prepare({ servers: 3, subject: file })]
    const passes: { readonly own: number; readonly hosted: number }[] = []
    // The first pass only prepares the optimizer.
    for (let round = 0; round <= rounds; round++)
      passes.push({ own: (await measured(own)).perSecond, hosted: (await measured(hosted)).perSecond })
    const ofOwn = median(passes.slice(1).map((pass) => pass.own))
    rates.push({
      what: `JavaScript module, 3 servers, ${what}`,
      unit: "steps",
      perSecond: median(passes.slice(1).map((pass) => pass.hosted)),
      target: ofOwn / 2,
      remark: `zoocheck's own election: ${count(ofOwn)}`,
    })
  }
  closeSubject(file)
  return rates
}

/** Each round has other runs, because known answers of a program are not asked for again. */
const programRate = async (rounds: number): Promise<Rate> => {
  const file = pathOf("../../examples/election.py")
  await openSubject(file)
  const passes: number[] = []
  for (let round = 0; round < rounds; round++) {
    const work = bare({ servers: 3, subject: file, runs: programRuns, seed: 1 + round * programRuns })
    const begun = performance.now()
    const steps = await work()
    passes.push((1000 * steps) / (performance.now() - begun))
  }
  closeSubject(file)
  return {
    what: "program in Python, 3 servers, without checks",
    unit: "steps",
    perSecond: median(passes),
    target: programTarget,
    remark: "in elapsed time, because two processes take turns",
  }
}

export const subjectRates = async (rounds: number): Promise<readonly Rate[]> => [...(await moduleRates(rounds)), await programRate(rounds)]
