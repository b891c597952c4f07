/** The campaign `disk`: crashes the database of a server at every change of its disk, damages its files, and checks its recovery. */
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { RunFeatures } from "../../engine/features.ts"
import { flag } from "../../engine/options.ts"
import { count } from "../../engine/report/table.ts"
import { threadsOf } from "../../engine/scenarios/code.ts"
import { defineCampaign } from "../../engine/scenarios/definition.ts"
import { natural, schemaOf, tagged, validated } from "../../engine/validation.ts"
import { violation } from "../../engine/violation.ts"
import type { Tried } from "../../worlds/disk/crashes.ts"
import { type Damaged, damages } from "../../worlds/disk/damage.ts"
import { harms, randomScript } from "../../worlds/disk/script.ts"
import { diskMutantNames, distinctMutantNames, recordKills, testsFor } from "./mutants.ts"
import { attemptOf, fixedTests, kinds, operationsOf, run, scriptNames, simulator, type Test } from "./tests.ts"
import { properties } from "../../worlds/disk/judging.ts"
import { reportOf } from "./report.ts"

const titleOf = ({ script, kind }: Test): string => `${script === "random" ? "a random sequence" : script}, ${kind}`

const resultText = (test: Test, result: Tried | Damaged): string => {
  if ("points" in result) return `${titleOf(test)}: ${count(result.points)} crash points, ${count(result.images)} disk images`
  const numbers = damages.map((kind) => {
    const { all, refused, unseen } = result.tried[kind]
    return `${kind} ${all} (${refused} refused${unseen === 0 ? "" : `, ${unseen} undetectable`})`
  })
  return `${titleOf(test)}: ${numbers.join(", ")}`
}

/** Two crashes take much longer than one. Most operations depend on earlier ones, so a sequence is not shrunk. */
const randomTests = fc.noShrink(
  fc
    .record({
      kind: fc.oneof(
        { weight: 7, arbitrary: fc.constant("one crash" as const) },
        { weight: 1, arbitrary: fc.constant("two crashes" as const) },
        { weight: 8, arbitrary: fc.constant("damage" as const) },
      ),
      seed: fc.nat(),
    })
    .map(({ kind, seed }): Test => ({ kind, script: "random", seed, operations: randomScript(seed) })),
)

const options = {
  record: flag("tests the mutant of --mutant, or all mutants, and stores the results, which npm run campaign -- faults prints"),
}

const epoch = Schema.optionalKey(natural)
const mark = Schema.optionalKey(Schema.Literal(true))

const schema = schemaOf<Test>()(
  Schema.Struct({
    kind: Schema.Literals(kinds),
    script: Schema.Literals([...scriptNames, "random"]),
    seed: natural,
    operations: Schema.optionalKey(
      Schema.Array(
        Schema.Union([
          ...tagged(
            ["CatchUp", "Flush", "Roll", "Begin", "Part", "End", "Adopt", "TruncateUnknown", "Purge", "Restart", "Clear", "Save"],
            {},
          ),
          Schema.TaggedStruct("Append", { count: natural, epoch, isHeld: mark, hasDigests: mark }),
          Schema.TaggedStruct("Accept", { epoch }),
          Schema.TaggedStruct("Truncate", { back: natural, orInstall: Schema.optionalKey(Schema.Boolean) }),
          Schema.TaggedStruct("Install", {
            back: natural,
            add: natural,
            marked: Schema.Boolean,
            epochs: Schema.optionalKey(Schema.Array(natural)),
          }),
          Schema.TaggedStruct("Lose", { what: Schema.Literals(harms) }),
        ]),
      ),
    ),
  }),
)

const threadOf = threadsOf(simulator)

export const campaign = defineCampaign({
  name: "disk",
  about: `Runs the database of a server on simulated disks. First, in fixed sequences of operations, its files are damaged, and its disk
reports errors. Random sequences follow until the time is over, and a pass needs 16; in half of them, the server crashes at every possible point.
npm run explore -- disk tries the crashes of fixed and short sequences. A mutant gets only the fixed sequences, with several seeds.`,
  options,
  mutants: diskMutantNames,
  limits: { runsMin: 16, mutantSeed: 1 },
  expected: Object.fromEntries([...damages, "one crash"].map((name) => [name, ""])),
  directed: (_, { seed, mutant }) =>
    Object.fromEntries(
      (mutant === undefined ? fixedTests("damage", seed) : testsFor(mutant, seed)).map((test) => [
        `${test.script}/${test.kind.replace(" ", "-")}/${test.seed}`,
        test,
      ]),
    ),
  read: (stored) => validated(schema, stored, "scenario"),
  scenarios: (_, { mutant }) => (mutant === undefined ? randomTests : undefined),
  play: async (test, { code }) => {
    const result = await run(threadOf(code), test)
    const { failure } = result
    const isRandom = test.script === "random"
    const features = new RunFeatures()
    for (const { _tag } of operationsOf(test)) features.step(0, `${_tag}, ${test.kind}`)
    return {
      features: features.reached,
      violations: failure === undefined ? [] : [violation(failure.property, failure.what)],
      reached:
        "images" in result ? { [test.kind]: result.points } : Object.fromEntries(damages.map((kind) => [kind, result.tried[kind].all])),
      amounts: isRandom ? { sequences: 1, images: "images" in result ? result.images : 0 } : {},
      notes: isRandom ? [] : [resultText(test, result)],
      details: { ...test, ...failure, interrupted: undefined },
      explain: async (correct) => {
        const lines = [`The database of one server: ${titleOf(test)}, seed ${test.seed}.`]
        const description = await threadOf(code).call("describe", attemptOf(test))
        if (failure === undefined || description === undefined) return { lines }
        const probe = { ...description.start, script: operationsOf(test), seed: test.seed }
        const behaviours = {
          own: await threadOf(code).call("behaviour", probe),
          correct: correct && (await threadOf(correct).call("behaviour", probe)),
        }
        const damage = test.kind === "damage" ? failure.causes : []
        return { lines, sentence: properties[failure.property], ...reportOf(probe.script, { ...failure, damage }, description, behaviours) }
      },
    }
  },
  summary: ({ amounts: { sequences = 0, images = 0 } }) => [`${count(sequences)} random sequences, ${count(images)} disk images`],
  instead: ({ record }, { mutant, givenSeed }) =>
    record ? recordKills(mutant === undefined ? distinctMutantNames : [mutant], givenSeed ?? 1) : undefined,
})
