/** The campaign `lies`: tells clients of a healthy ensemble lies that a correct server never tells. The audit must find each of them. */
import * as Schema from "effect/Schema"
import { saveHistory } from "../../../../src/audit/live/history-file.ts"
import { flag, integer, someOf, text } from "../../../engine/options.ts"
import { threadsOf } from "../../../engine/scenarios/code.ts"
import { defineCampaign } from "../../../engine/scenarios/definition.ts"
import { natural, validated } from "../../../engine/validation.ts"
import { violation } from "../../../engine/violation.ts"
import { guaranteesOf, type LieName, lieNames, lyingThreads, missesMax, tell } from "./lies.ts"

/** The lie is told in the first run from this seed on that has an opportunity. */
type Scenario = { readonly lie: LieName; readonly seed: number }

const options = {
  lie: someOf("only these lies", lieNames),
  runs: integer("number of runs with each lie. A run in which there was no opportunity for the lie does not count", 1, 1),
  verbose: flag("prints all violations"),
  save: text("FILE", "saves the history of the last run, for zoocheck audit live --check"),
}

const schema = Schema.Struct({ lie: Schema.Literals(lieNames), seed: natural })

const threadOf = threadsOf(() => lyingThreads(1))

export const campaign = defineCampaign({
  name: "lies",
  about: `Runs simulated healthy ensembles. Proxies between clients and servers change the replies or events in one way, which is called a lie.
The checks of zoocheck audit live must report each lie with the right guarantee.`,
  options,
  limits: { seed: 1 },
  expected: { lies: "a client has heard a lie" },
  scenarios: () => undefined,
  read: (stored): Scenario => validated(schema, stored, "scenario"),
  directed: ({ lie: wanted = lieNames, runs }, { seed }) =>
    Object.fromEntries(
      wanted.flatMap((lie) => Array.from({ length: runs }, (_, at) => [`${lie}/${at + 1}`, { lie, seed: seed + at * (missesMax + 1) }])),
    ),
  play: async ({ lie, seed: first }, { code }, { verbose, save }) => {
    const told = await tell(threadOf(code), lie, first)
    if (told === undefined)
      return { violations: [violation("LiesAreTold", `${lie}: there was no opportunity from seed ${first} on`)], reached: {} }
    const { seed, heard, processorMs } = told
    if (save !== undefined) await saveHistory(save, { ...heard, living: heard.last?.sessions })
    const [reported = "NOTHING", ...others] = new Set<string>(heard.violations.map(({ guarantee }) => guarantee))
    const result = `${lie}, seed ${seed}, ${(processorMs / 1000).toFixed(1)} s: ${reported}${others.length > 0 ? ` (and ${others.join(", ")})` : ""}`
    const isNamed = guaranteesOf(lie).includes(reported)
    return {
      violations: isNamed ? [] : [violation("LiesAreFound", `${result}; expected ${guaranteesOf(lie).join(" or ")}`)],
      reached: { lies: 1, [reported]: 1 },
      notes: [result, ...(verbose || !isNamed ? heard.violations.map(({ guarantee, what }) => `    ${guarantee}: ${what}`) : [])],
    }
  },
  summary: ({ runs }) => [`${runs} lies`],
})
