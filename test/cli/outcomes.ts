/** Example models, results and jobs for the tests of `check:model`. */
import { type RunResult, withoutSearch } from "../../packages/tla/report/run-result.ts"
import type { EngineName, Job } from "../../src/cli/engines/engine.ts"
import type { Outcome } from "../../src/cli/check-model/judge.ts"
import type { Model } from "../../src/cli/check-model/manifest.ts"

/** A quick model that must hold with 120 distinct states and diameter 9. */
export const model = (changes: Partial<Model> = {}): Model => ({
  module: "Election",
  model: "three-servers",
  spec: "models/MCElection.tla",
  config: "models/three-servers.cfg",
  bounds: "3 servers",
  mutant: null,
  profile: "quick",
  engines: ["embedded", "tlc"],
  expected: { verdict: "holds", property: null, distinct: 120, diameter: 9 },
  seconds: 4,
  ...changes,
})

/** The expected result of `model`. */
export const held: RunResult = {
  ...withoutSearch("error", ""),
  verdict: "holds",
  detail: null,
  distinct: 120,
  generated: 400,
  diameter: 9,
  seconds: 1.25,
}

/** A model that must be violated. */
export const mutant = model({
  model: "order-not-total",
  mutant: "VoteOrderNotTotal",
  expected: { verdict: "violated", property: "OrderIsTotal", distinct: null, diameter: 2 },
})
/** The expected result of `mutant`. */
export const broken: RunResult = {
  ...held,
  verdict: "violated",
  property: "OrderIsTotal",
  detail: "Invariant OrderIsTotal is violated.",
  distinct: 17,
  diameter: 2,
  trace: [
    { action: null, parameters: [], state: [["role", '<<"LOOKING", "LOOKING">>']] },
    {
      action: "Lead",
      parameters: [{ name: "s", value: "2" }],
      state: [["role", '<<"LOOKING", "LEADING">>']],
    },
  ],
}

export const outcome = (result: RunResult, of: Model = model(), engine: EngineName = "embedded"): Outcome => ({
  model: of,
  engine,
  result,
})

export const job = (of: Model = model(), engine: EngineName = "embedded", specDirectory = "/spec"): Job => ({
  model: of,
  engine,
  specDirectory,
  library: ["."],
  limits: { maxStates: null, maxSeconds: null, maxMemoryMiB: 1024 },
})
