/** The property of the campaign `leases`, for fast-check. */
import * as fc from "fast-check"
import { Violated } from "../../engine/falsify.ts"
import type { Threads } from "../../engine/threads.ts"
import { openJudge, type Verdict } from "./judge.ts"
import type { Recording, Runs } from "./run.ts"
import { type Scenario, scenarios } from "./scenarios.ts"

/** The module for a simulation thread. */
export const program = new URL("run.ts", import.meta.url)

export type Failure = Verdict & { readonly scenario: Scenario; readonly recording: Recording }

/** A file in properties/corpus/leases. */
export type Finding = Pick<Failure, "property" | "scenario">

type Options = { readonly only?: string | undefined; readonly played?: (recording: Recording) => void }

/** The specification allows the run of every scenario. A violation has a `Failure` as its run. */
export const leasesProperty = async (threads: Threads<Runs>, { only, played }: Options = {}): Promise<fc.IAsyncProperty<[Scenario]>> => {
  const judge = await openJudge(only)
  return fc.asyncProperty(scenarios, async (scenario) => {
    const recording = await threads.call("play", scenario)
    played?.(recording)
    const verdict = await judge(scenario, recording)
    if (verdict !== undefined) throw new Violated<Failure>(verdict.property, { ...verdict, scenario, recording }, scenario.steps.length)
  })
}
