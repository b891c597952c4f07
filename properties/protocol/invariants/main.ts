/** `npm run campaign -- invariants`: checks the three properties of properties/invariants.ts for a given time. */
import { campaignCommand, type Violation } from "../../campaign/campaign.ts"
import { replayCommandOf } from "../../campaign/replay.ts"
import { violationIn } from "../../campaign/walk/command.ts"
import { findingsOf } from "../../campaign/walk/finding.ts"
import { helpOf } from "../../options.ts"
import { count } from "../../report/table.ts"
import { machineWalk } from "../machine/campaign/walk.ts"
import { type Options, options, optionsIn } from "./options.ts"
import { counters, type Finding, openInvariants, type Tally } from "./search.ts"

/** Describes a violation, with the command that repeats it. */
export const violationOf = async (finding: Finding): Promise<Violation> => {
  const { seed, path = "0", invariant, disk } = finding
  const again = replayCommandOf("invariants", { seed, path }, finding, invariant)
  if (disk === undefined) return violationIn(machineWalk, finding, again)
  // The ensemble is correct, and only shows the way to the operations of the storage.
  const ofEnsemble = { ...machineWalk, report: { ...machineWalk.report, causeOf: async () => null } }
  const violation = await violationIn(ofEnsemble, { ...finding, mutant: undefined }, again)
  return { ...violation, about: [...violation.about, ...disk], json: { ...violation.json, mutant: finding.mutant } }
}

const repeat = async ({ mutant, names, path = "0" }: Options, seed: number, tally: Tally) => {
  const { check, close } = openInvariants(mutant, () => tally)
  return { run: String(seed), finding: await check(names[0]!, { seed, path, runs: 1 }).finally(close) }
}

export const invariantsCampaign = campaignCommand<Options, Tally, Finding>({
  help: helpOf({
    usage: "npm run campaign -- invariants [options]",
    about: `Lets fast-check test the three main promises with ensembles of complete servers: one leader for each epoch, agreement on the committed
prefix of the log, and recovery from snapshot and log. The formulas of the specification judge each run.`,
    options,
    notes:
      "Exit codes: 0 no violation; 1 a violation, or an expected situation never occurred; 2 too few runs to decide, or invalid usage.",
  }),
  read: optionsIn,
  nameOf: () => "invariants",
  program: new URL("worker.ts", import.meta.url),
  counters,
  progressOf: () => [],
  missingIn: ({ sometimes }, { only }) => (only === undefined ? Object.keys(sometimes).filter((name) => sometimes[name] === 0) : []),
  replay: (given, tally) => (given.replay === undefined ? undefined : repeat(given, given.replay, tally)),
  // The corpus has runs of state machines. The seed repeats a run of the storage.
  keep: (finding) => (finding.disk === undefined ? findingsOf(machineWalk).keep(finding) : undefined),
  traceOf: () => "",
  violationOf,
  summaryOf: (tally, seconds, { threads }) => ({
    lines: [
      `${count(tally.runs)} runs, ${count(tally.steps)} steps, ${count(tally.images)} recoveries`,
      `${count(tally.cpuMs / 1000)} s of processor time in ${count(seconds)} s, ${threads} threads`,
    ],
    tables: { "runs of each property": Object.entries(tally.properties), sometimes: Object.entries(tally.sometimes) },
    json: tally,
  }),
})
