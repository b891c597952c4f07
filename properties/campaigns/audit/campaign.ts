/** The campaign `audit`: the audit must find nothing in healthy directories, and report each damage with the right rule. */
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { Random } from "../../../src/base/random.ts"
import { exclude, integer, someOf } from "../../engine/options.ts"
import { count } from "../../engine/report/table.ts"
import { threadsOf } from "../../engine/scenarios/code.ts"
import { defineCampaign, type Played } from "../../engine/scenarios/definition.ts"
import { integerIn, natural, validated } from "../../engine/validation.ts"
import { violation } from "../../engine/violation.ts"
import { audited, type Files, sourceOf } from "../../worlds/disk/files.ts"
import { damages } from "./damages.ts"
import { healthyRuns, historyThreads, releases, type Run } from "./directory-histories/histories.ts"
import { auditReal, realKinds } from "./real.ts"

/** The runs of servers that write a directory, and the seed of its damages. */
type Scenario = { readonly runs: readonly Run[]; readonly seed: number }

const audit = (files: Files) => audited([sourceOf(files)])

const auditAll = async (files: Files, seed: number): Promise<Played> => {
  const reached: Record<string, number> = {}
  const wrong = (property: string, message: string): Played => ({ violations: [violation(property, message)], reached })
  const finding = (await audit(files)).findings.find(({ severity }) => severity !== "note")
  if (finding !== undefined) return wrong("NoFalseAlarm", `a healthy directory has a finding: ${finding.rule}: ${finding.what}`)
  for (const { name, rules, apply } of damages) {
    // Each kind has its own random choices, so that a seed still repeats them if other kinds are added.
    const random = new Random(seed)
    const damaged = apply(files, (limit) => random.between(0, Math.max(0, limit - 1)))
    if (damaged === undefined) continue
    reached[name] = 1
    const { findings, verdict, servers } = await audit(damaged)
    if (verdict === "consistent" && servers.some(({ awaitsRepair }) => awaitsRepair))
      return wrong("DamageIsReported", `${name}: the server awaits a repair, without a finding`)
    if (!findings.some(({ rule }) => rules.includes(rule)))
      return wrong(
        "DamageIsReported",
        `${name}: expected ${rules.join(" or ")}, and found ${findings.map(({ rule }) => rule).join(", ") || "nothing"}`,
      )
  }
  return { violations: [], reached }
}

const options = {
  real: someOf(
    "audits real ensembles of these kinds instead, repeatedly, while their servers are killed, restarted and reconfigured",
    realKinds,
  ),
  directories: integer("with --real: continues after the time limit until N directories are audited", 0, 0),
}

const run = Schema.TaggedStruct("Run", {
  release: Schema.Literals(releases),
  isMember: Schema.Boolean,
  writes: natural,
  snapshots: Schema.mutable(Schema.Array(natural)),
  lag: natural,
  nodesAtOnce: integerIn(1),
  space: Schema.optional(natural),
  purges: Schema.Boolean,
})

const schema = Schema.Struct({ runs: Schema.Array(run), seed: natural })

const threadOf = threadsOf(() => historyThreads(1))

export const campaign = defineCampaign({
  name: "audit",
  about: `Runs simulated servers of several ZooKeeper releases and of zoocheck on one directory, one after the other, and kills them. The audit must report no problem.
Then the campaign damages copies of this directory in different ways, and the audit must report each damage with the right rule.
Without --real, a pass needs 20 directories, and each kind of damage.`,
  options,
  limits: { runsMin: 20 },
  expected: Object.fromEntries(damages.map(({ name }) => [name, ""])),
  read: (stored): Scenario => {
    const { runs, seed } = validated(schema, stored, "scenario")
    return { runs: runs.map((one) => ({ ...one, space: one.space })), seed }
  },
  scenarios: () => fc.record({ runs: healthyRuns, seed: fc.noShrink(fc.nat()) }),
  play: async ({ runs, seed }, { code }) => auditAll(await threadOf(code).call("filesAfter", runs), seed),
  summary: ({ runs, reached }) => {
    const damaged = Object.values(reached).reduce((sum, times) => sum + times, 0)
    return [`${count(runs)} healthy directories without findings, and ${count(damaged)} damaged ones with the right findings`]
  },
  instead: ({ real, directories }, { seconds, seed, json }) => {
    exclude({ real, json }, "real", "json")
    return real && auditReal(real, { seconds, directories, seed })
  },
})
