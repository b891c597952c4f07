/** `npm run campaign -- invariants`: checks the properties of properties/invariants.ts for a given time. */
import { exitCodeNotes } from "../../engine/judgement.ts"
import { campaignCommand, type RunReport, wantedViolation } from "../../engine/campaign.ts"
import { replayCommandOf } from "../../engine/replay.ts"
import { violationIn } from "../../engine/walk/command.ts"
import { type Finding as WalkFinding, findingsOf } from "../../engine/walk/finding.ts"
import type { RunOptions, Walk, WalkTally } from "../../engine/walk/walk.ts"
import { count } from "../../engine/report/table.ts"
import { timedWalk } from "./timed/walk.ts"
import type { World } from "../../worlds/machine/world.ts"
import { machineWalk } from "../machine/walk.ts"
import { hasClock } from "./ensemble.ts"
import { type Options, options, optionsIn } from "./options.ts"
import {
  commandOf,
  counters,
  type Finding,
  hasSiblings,
  openInvariants,
  pointsOf,
  runsOfSeed,
  type Tally,
  withPresentReason,
} from "./search.ts"
import { type SiblingFinding, siblingNames, siblings } from "./siblings.ts"
import { withShortZxids } from "../../../src/cli/report/words.ts"

const violationWith = async <State extends World, Event, Constants, Counts extends WalkTally>(
  walk: Walk<State, Event, Constants, RunOptions, Counts>,
  finding: WalkFinding<Event, Constants> & Pick<Finding, "disk">,
  again: string,
): Promise<RunReport> => {
  const { disk } = finding
  if (disk === undefined) return violationIn(walk, finding, again)
  // The ensemble is correct, and only shows the way to the operations of the storage.
  const ofEnsemble = { ...walk, report: { ...walk.report, causeOf: async () => null } }
  const violation = await violationIn(ofEnsemble, { ...finding, mutant: undefined }, again)
  const report = { ...violation.report, values: disk.map(withShortZxids) }
  return { ...violation, report, about: [...violation.about, ...disk], json: { ...violation.json, mutant: finding.mutant } }
}

/** Describes a violation, with the command that repeats it. */
export const violationOf = (finding: Finding, { only, replay }: Pick<Options, "only"> & Partial<Options>): Promise<RunReport> => {
  const { seed, path = "0", invariant } = finding
  const again =
    typeof replay === "object"
      ? replayCommandOf("invariants", replay.file, { mutant: finding.mutant === replay.stored.mutant ? undefined : finding.mutant })
      : commandOf(invariant, { seed, path }, { mutant: finding.mutant, only })
  return hasClock(finding) ? violationWith(timedWalk, finding, again) : violationWith(machineWalk, finding, again)
}

const repeat = async (given: Options, replay: NonNullable<Options["replay"]>, tally: Tally) => {
  if (typeof replay === "object") {
    const { file } = replay
    const stored = { ...replay.stored, mutant: given.mutant ?? replay.stored.mutant }
    const { steps, missing } = hasClock(stored) ? findingsOf(timedWalk).extentOf(stored) : findingsOf(machineWalk).extentOf(stored)
    tally.steps += steps
    const again = await (hasClock(stored) ? findingsOf(timedWalk).repeated(stored) : findingsOf(machineWalk).repeated(stored))
    const finding = again !== undefined && hasClock(again) ? await withPresentReason(again) : again
    const wanted = stored.mutant === undefined ? missing : [wantedViolation({ mutant: stored.mutant, property: stored.property })]
    return { run: file, missing: finding === undefined ? wanted : [], finding: finding && { invariant: stored.invariant, ...finding } }
  }
  const { names, of = names[0]!, path } = given
  const { check, close } = openInvariants(given, () => tally)
  return {
    run: String(replay),
    finding: await check(of, { seed: replay, path, runs: path === undefined ? runsOfSeed[of] : 1 }).finally(close),
  }
}

export const invariantsCampaign = campaignCommand<Options, Tally, Finding | SiblingFinding>({
  name: "invariants",
  about: `Tests the four guarantees on ensembles of server state machines: one leader for each epoch, agreement on the committed log prefix,
recovery from snapshot and log, and progress. Unless --property names one, all invariants that the models list are checked, and the
search includes the short runs of the campaigns elections, zab and machine. Some runs of each kind are compared with the specification
step by step.`,
  options,
  notes: exitCodeNotes,
  read: optionsIn,
  program: new URL("worker.ts", import.meta.url),
  counters,
  missingIn: (tally, given) => [
    ...pointsOf(given.names).filter((name) => tally.points[name] === 0),
    ...siblingNames.flatMap((name) => (hasSiblings(given) && tally.siblings[name] === 0 ? `runs of the campaign ${name}` : [])),
  ],
  replay: (given, tally) => (given.replay === undefined ? undefined : repeat(given, given.replay, tally)),
  // The corpus has runs of state machines. The seed repeats a run of the storage.
  keep: (finding) => {
    if ("sibling" in finding) return siblings[finding.sibling].keep(finding)
    if (finding.disk !== undefined) return undefined
    return hasClock(finding) ? findingsOf(timedWalk).keep(finding) : findingsOf(machineWalk).keep(finding)
  },
  violationOf: (finding, given) => ("sibling" in finding ? siblings[finding.sibling].violationOf(finding) : violationOf(finding, given)),
  summaryOf: (tally, seconds, { threads, names, ...tested }) => ({
    lines: [
      `${count(tally.runs)} runs, ${count(tally.steps)} steps, ${count(tally.images)} recoveries`,
      `${count(tally.cpuMs / 1000)} s of CPU time in ${count(seconds)} s, ${threads} threads`,
    ],
    tables: {
      "runs of each property": names.map((name) => [name, tally.properties[name]]),
      ...(hasSiblings(tested) && { "short runs of other campaigns": Object.entries(tally.siblings) }),
      ...(tally.judged.elections > 0 && { "checked against the guarantees": Object.entries(tally.judged) }),
      "coverage points": pointsOf(names).map((name) => [name, tally.points[name]!]),
    },
    json: tally,
  }),
})
