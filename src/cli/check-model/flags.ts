/** The flags of `npm run check:model`. */
import { availableParallelism } from "node:os"
import { fileURLToPath } from "node:url"
import type * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Schema from "effect/Schema"

const positive = Schema.Finite.check(Schema.isGreaterThan(0))
const wholePositive = Schema.Int.check(Schema.isGreaterThan(0))

const namesIn = (text: string): readonly string[] =>
  text
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "")

const list = (flag: Flag.Flag<string>): Flag.Flag<readonly string[]> => flag.pipe(Flag.map(namesIn), Flag.withDefault([]))

export const ownManifest = fileURLToPath(new URL("../../../spec/manifest.json", import.meta.url))

export const flags = {
  engine: list(Flag.String("engine")).pipe(
    Flag.withDescription("Engines, separated by commas: embedded, tlc, docker (default: embedded, and tlc if it is installed)"),
  ),
  module: list(Flag.String("module")).pipe(Flag.withDescription("Check only the models of these modules, separated by commas")),
  model: list(Flag.String("model")).pipe(
    Flag.withDescription("Check only these models, separated by commas, and show their counterexamples"),
  ),
  changed: Flag.Boolean("changed").pipe(
    Flag.withDescription(
      "Check only the properties and mutants of the models that depend on uncommitted changes, stop at the first violation, and name the changes without effect (default engine: embedded)",
    ),
    Flag.withDefault(false),
  ),
  since: Flag.String("since").pipe(Flag.withDescription("Like --changed, for all changes since this commit or branch"), Flag.optional),
  more: Flag.String("more").pipe(
    Flag.atLeast(0),
    Flag.map((texts) => texts.flatMap(namesIn)),
    Flag.withDescription(
      "Raise these budgets by one, separated by commas: crash, power, cut, leave, txns, epochs, or another one of the model. Counts are then not compared",
    ),
  ),
  update: Flag.Boolean("update").pipe(
    Flag.withDescription(
      "Write changed counts into the manifest and its tables, if all verdicts are as expected. Without --engine, TLC repeats only the models with changed counts",
    ),
    Flag.withDefault(false),
  ),
  deep: Flag.Boolean("deep").pipe(
    Flag.withDescription("Also check the deep models, which take longer than a minute"),
    Flag.withDefault(false),
  ),
  workers: Flag.Int("workers").pipe(
    Flag.withSchema(wholePositive),
    Flag.withDescription("Models checked in parallel (default: the number of cores)"),
    Flag.withDefault(availableParallelism()),
  ),
  timeout: Flag.Finite("timeout").pipe(
    Flag.withSchema(positive),
    Flag.withDescription("Time limit per model in seconds; a longer search is reported as not finished"),
    Flag.optional,
  ),
  maxStates: Flag.Int("max-states").pipe(
    Flag.withSchema(wholePositive),
    Flag.withDescription("Limit of distinct states per model; a larger search is reported as not finished"),
    Flag.optional,
  ),
  maxMemory: Flag.Int("max-memory").pipe(
    Flag.withSchema(wholePositive),
    Flag.withDescription(
      "Memory limit per engine process or thread in MiB (default: 60 % of the memory of the machine or container, divided by --workers)",
    ),
    Flag.optional,
  ),
  json: Flag.Boolean("json").pipe(
    Flag.withDescription("Print one JSON object per model and engine to standard output, and the progress to standard error"),
    Flag.withDefault(false),
  ),
  html: Flag.Boolean("html").pipe(
    Flag.withDescription("Print one HTML page with the first counterexample and all verdicts, for a browser"),
    Flag.withDefault(false),
  ),
  verbose: Flag.Boolean("verbose").pipe(
    Flag.withDescription("Print all steps of a counterexample, and the table of all results"),
    Flag.withDefault(false),
  ),
  dryRun: Flag.Boolean("dry-run").pipe(
    Flag.withDescription("Print the commands without running them, and exit with 2"),
    Flag.withDefault(false),
  ),
  manifest: Flag.String("manifest").pipe(
    Flag.withDescription("Manifest to use instead of spec/manifest.json; the specifications are read from the folder of this manifest"),
    Flag.withDefault(ownManifest),
  ),
}

export type Input = Command.Command.Config.Infer<typeof flags>
