/** The campaign `leases`: short runs of full servers, whose leases, holds and syncs the specification judges. */
import { type Code, threadsOf } from "../../engine/scenarios/code.ts"
import { defineCampaign } from "../../engine/scenarios/definition.ts"
import { violation } from "../../engine/violation.ts"
import { leasesMutants } from "../../worlds/server/mutants/leases.ts"
import { serviceMutants } from "../../worlds/server/mutants/service.ts"
import { simulatorOf } from "../../worlds/server/loading/threads.ts"
import { withSignsOfLife } from "../../worlds/server/watchdog.ts"
import { openJudge, propertyNames } from "./judge.ts"
import { explanationOf } from "./report.ts"
import type { Runs } from "./run.ts"
import { scenarios } from "./scenarios.ts"
import { coverageOf, points } from "./coverage-points.ts"
import { readScenario } from "./stored.ts"

export const simulator = simulatorOf<Runs>(new URL("run.ts", import.meta.url))

/** Loading the specification takes longer than a run. */
let judge: ReturnType<typeof openJudge> | undefined

const threadOf = threadsOf(simulator)

export const campaign = defineCampaign({
  name: "leases",
  about: `Lets fast-check generate short full-server simulations with two or three clients, late packets, partitions, deposed leaders and lost
files. The specification checks each step of leases and holds, and the replies to the clients.`,
  properties: propertyNames,
  mutants: Object.keys({ ...leasesMutants, ...serviceMutants }),
  limits: { threads: 1, attempts: 60 },
  expected: Object.fromEntries(Object.keys(points).map((name) => [name, ""])),
  scenarios: () => scenarios,
  read: readScenario,
  play: async (scenario, { code, only }) => {
    const playWith = (some: Code, isRecorded: boolean) =>
      withSignsOfLife((signs) => threadOf(some).call("play", { scenario, signs, isRecorded }))
    // The specification loads first: after an error in it, an unfinished run would keep the process alive.
    const judged = await (judge ??= openJudge())
    const recording = await playWith(code, false)
    const verdict = await judged(scenario, recording, only)
    return {
      violations: verdict === undefined ? [] : [violation(verdict.property, verdict.message)],
      ...coverageOf(recording),
      explain: async (correct) => explanationOf(scenario, verdict, await playWith(code, true), correct && (await playWith(correct, true))),
    }
  },
  reseeded: (scenario, seed) => ({ ...scenario, seed }),
  json: ({ reached }) => ({ points: Object.fromEntries(Object.keys(points).map((name) => [name, reached[name] ?? 0])) }),
})
