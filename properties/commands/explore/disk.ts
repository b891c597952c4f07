/** `npm run explore -- disk`: runs the storage code through short sequences of tasks and all their crashes, and checks each recovery. */
import { counted } from "../../../src/base/plural.ts"
import { type Verdict, verdictOf } from "../../../src/base/verdict.ts"
import { reportLines, styleOf, testedBy } from "../../../src/cli/report/layout.ts"
import { diskMutantNames } from "../../campaigns/disk/mutants.ts"
import { reportOf } from "../../campaigns/disk/report.ts"
import { simulator } from "../../campaigns/disk/tests.ts"
import type { BlockCounts } from "../../engine/block-counts.ts"
import {
  integer,
  known,
  mutantOption,
  oneOf,
  optionLines,
  readOptions,
  runWithHelp,
  someOf,
  text,
  UsageError,
  verboseFlag,
} from "../../engine/options.ts"
import { count } from "../../engine/report/table.ts"
import { bounds, type Choice, quickBounds, sequenceOf, taskNames } from "../../worlds/disk/bounds.ts"
import { type Finding, searchBound, type Thread } from "../../worlds/disk/search.ts"
import { formatOptions, outputOf, type Print } from "./output.ts"

const options = {
  bound: oneOf("the set of sequences (default: the quick ones)", Object.keys(bounds)),
  opening: text("NAME", "runs one sequence of the bound, which begins with this opening"),
  tasks: someOf("the tasks of that sequence", taskNames),
  seed: integer("the timing of that sequence (default: the first seed of the bound)", 0, undefined),
  mutant: mutantOption("injects a bug", diskMutantNames),
  ...formatOptions,
  verbose: verboseFlag,
}

const help = `npm run explore -- disk [options]

Runs the storage code through all short sequences of disk tasks. The server crashes between any two file operations, and loses unsynced
data in each possible way. The invariants of module RecoveryProperties check what the next start finds.

${optionLines(options)}
Exit code 0: all properties hold; 1: a property is violated; 2: the result is undecided, or the usage is invalid.
`

export type DiskSearch = {
  /** The names of the bounds. */
  readonly names?: readonly string[] | undefined
  /** Replaces the sequences of the bounds. */
  readonly only?: Choice | undefined
  readonly mutant?: string | undefined
  readonly verbose?: boolean
  /** Gets the code that the bounds have run, if all of them hold. */
  readonly ran?: ((counts: BlockCounts) => void) | undefined
}

const report = async (thread: Thread, name: string, finding: Finding, search: DiskSearch): Promise<readonly string[]> => {
  const { choice, index, property, sentence, lines } = finding
  const { opening, tasks, seed } = choice
  const { mutant } = search
  const { script } = sequenceOf(bounds[name]!, choice)
  const description = await thread.call("describeCase", index)
  const probe = { ...description.start, script, seed }
  const original = mutant === undefined ? undefined : simulator(undefined)
  const correct = await original?.call("behaviour", probe).finally(original.close)
  const behaviours = { own: await thread.call("behaviour", probe), correct }
  const { values, diagram } = reportOf(script, { property, damage: description.events }, description, behaviours)
  const about = `The database of one server: the opening ${opening}${tasks.length === 0 ? "" : `, then ${tasks.join(", ")}`}.`
  const command = [
    `npm run explore -- disk --bound ${name} --opening ${opening}`,
    ...(tasks.length === 0 ? [] : [`--tasks ${tasks.join(",")}`]),
    `--seed ${seed}`,
    ...(mutant === undefined ? [] : [`--mutant ${mutant}`]),
  ].join(" ")
  return reportLines(
    { property, by: testedBy({ mutant }), sentence, values: [...lines, ...values], about: [about], diagram, command },
    styleOf(search),
  )
}

export const exploreDisk = async (search: DiskSearch, print: Print): Promise<Verdict> => {
  const { names = Object.keys(quickBounds), only, mutant, ran } = search
  const thread = simulator(mutant, ran !== undefined)
  let [allPoints, allImages, incomplete] = [0, 0, 0]
  const empty: string[] = []
  try {
    for (const name of names) {
      const begunMs = performance.now()
      const { finding, sequences, images, ...found } = await searchBound(thread, bounds[name]!, only && [only])
      if (finding !== undefined)
        return (print((await report(thread, name, finding, search)).join("\n"), { violated: finding.property }), "violated")
      if (images === 0) empty.push(name)
      allImages += images
      allPoints += found.points
      incomplete += found.incomplete
      const seconds = (performance.now() - begunMs) / 1000
      print(
        `${`disk --bound ${name}`.padEnd(38)}${count(images).padStart(9)} disks${seconds.toFixed(1).padStart(7)} s  ${counted(sequences, "sequence")}`,
        { passed: { bound: `disk --bound ${name}`, disks: images, crashPoints: found.points, sequences, seconds } },
      )
    }
    ran?.(await thread.call("blockCounts", undefined))
  } finally {
    await thread.close()
  }
  const gaps = [
    ...(incomplete > 0 ? [`at ${counted(incomplete, "crash point")}, too much data is unsynced to try each way to lose it`] : []),
    ...empty.map((name) => `the bound ${name} has no disk to check`),
  ]
  const scope = `the ${count(allImages)} disks of ${count(allPoints)} crash points`
  print(
    gaps.length === 0
      ? `\nAll properties hold for ${scope}.`
      : `\nUndecided: no property is violated for ${scope}, but ${gaps.join("; ")}.`,
  )
  return verdictOf({ violations: 0, gaps })
}

export const diskCommand = (args: readonly string[]): Promise<number> =>
  runWithHelp(args, help, async () => {
    const { bound, opening, tasks, seed, mutant, verbose, ...format } = readOptions(args, options)
    const { print, end } = outputOf(["disk", ...args], format)
    if ([opening, tasks, seed].every((value) => value === undefined))
      return end(await exploreDisk({ mutant, verbose, names: bound === undefined ? undefined : [bound] }, print))
    if (bound === undefined || opening === undefined) throw new UsageError("a single sequence needs --bound and --opening")
    const { openings, seeds } = bounds[bound]!
    const only = { opening: known("--opening", opening, Object.keys(openings)), tasks: tasks ?? [], seed: seed ?? seeds[0]! }
    return end(await exploreDisk({ mutant, verbose, names: [bound], only }, print))
  })
