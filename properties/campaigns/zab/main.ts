/** `npm run campaign -- zab`: random runs of Zab with faults, checked by the specification. */
import { exitCodeNotes } from "../../engine/judgement.ts"
import { walkCommand, walkOptions, walkOptionsIn } from "../../engine/walk/command.ts"
import { zabMutantNames } from "../../worlds/zab/mutants/zab.ts"
import { flag, known, oneOf, option, readOptions as read, text, UsageError } from "../../engine/options.ts"
import type { Event } from "../../worlds/zab/world/step.ts"
import type { World } from "../../worlds/zab/world/world.ts"
import { pairs as runPairs } from "./pairs.ts"
import { missingIn } from "./coverage-points.ts"
import { zabFormat } from "./stored.ts"
import { type Constants, type Options, propertyNames, type Tally, zabWalk } from "./walk.ts"

const options = {
  with: oneOf("runs only this variant", ["failover", "catch-up", "recovery", "soak"]),
  ...walkOptions(zabFormat, propertyNames),
  mutant: option("NAME", "injects a bug, or several joined by +; npm run campaign -- faults lists them", (given, name) => {
    for (const one of given?.split("+") ?? []) known(`--${name}`, one, zabMutantNames)
    return given
  }),
  trace: text("DIR", "writes traces of all validated runs and of the violation to DIR, as NDJSON"),
  pairs: flag("runs all pairs of mutants, for --seconds in total, and lists the pairs in which one mutant hides the other"),
}

/** The coverage points that another implementation must reach. */
const ofEveryDesign: readonly string[] = ["Propose", "HearCommit", "follower applies", "failover"]

/** Reads the command line. `about` is the variant without `--with`. @throws UsageError if it is invalid */
export const readOptions = (about: Options["about"], args: readonly string[]) => {
  const { with: variant = about, pairs, ...values } = read(args, options)
  const given = walkOptionsIn(values)
  if (pairs && (given.mutant ?? given.subject) !== undefined)
    throw new UsageError(`--pairs runs all mutants, so it excludes ${given.mutant === undefined ? "--subject" : "--mutant"}`)
  return { ...given, about: variant, pairs }
}

export const zabCampaign = (about: Options["about"], args: readonly string[]): Promise<number> =>
  walkCommand<World, Event, Constants, ReturnType<typeof readOptions>, Tally>(zabWalk, {
    name: "zab",
    about: `Simulates discovery, synchronization and broadcast with faults, and checks every state and the end of every run. By default, the
runs mix elections with faults and the first three of these variants:

  --with failover   leaders fail as soon as they serve
  --with catch-up   servers miss transactions, return, and synchronize by DIFF, TRUNC or SNAP
  --with recovery   crashes and power losses, mostly during disk operations
  --with soak       long runs, in which phases with and without faults alternate

The campaigns failover, catch-up, recovery and zab-soak are aliases of these variants.`,
    options,
    notes: `${exitCodeNotes}
With --pairs: 0 every pair violates a property; 1 a pair violates none; 2 not enough time for all pairs, or invalid usage.`,
    read: (given) => readOptions(about, given),
    program: new URL("worker.ts", import.meta.url),
    missingIn: (tally, { subject }) => missingIn(tally).filter((name) => subject === undefined || ofEveryDesign.includes(name)),
    instead: (given, print) => (given.pairs ? runPairs(given, print) : undefined),
  })(args)
