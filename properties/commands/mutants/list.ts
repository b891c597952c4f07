/** `npm run campaign -- faults`: lists all mutants, with the stored results of the checks that find them. */
import { helpOf, known, readWords, runWithHelp, say } from "../../engine/options.ts"
import { linesOf, type Listing } from "../../engine/report/listing.ts"
import { familyNames, mutantTable as simulatedTable } from "../../campaigns/server/mutant-families.ts"
import { diskMutantTable, storedKills } from "../../campaigns/disk/mutants.ts"
import { election } from "./election.ts"
import { stored } from "./mutated-protocol.ts"
import {
  answerMutantTable,
  earlyCommitMutantTable,
  inputMutantTable,
  mutantTable,
  repairMutantTable,
  serverMutantTable,
  treeMutantTable,
} from "./table.ts"
import { zab } from "./zab.ts"

const help = helpOf({
  usage: "npm run campaign -- faults [NAME ...]",
  about: `Lists the mutants of the code, or those with these names. Many of them are historic bugs of ZooKeeper. Each one shows that a check works. The
exceptions are controls, which violate no property. The option --mutant NAME of campaigns and explorations injects one, except for those of
the tree and of the answers to clients, which only tests inject.`,
  options: {},
  notes: "Exit codes: 0 listed; 2 invalid usage.",
})

/** All mutants. */
export const listings = (): readonly Listing[] => [
  mutantTable(election, stored(election)),
  mutantTable(zab, stored(zab)),
  serverMutantTable(),
  repairMutantTable(),
  inputMutantTable(),
  earlyCommitMutantTable(),
  diskMutantTable(storedKills()),
  ...familyNames.map(simulatedTable),
  treeMutantTable(),
  answerMutantTable(),
]

/** Runs the command, and returns its exit code. */
export const listFaults = (args: readonly string[]): Promise<number> =>
  runWithHelp(args, help, () => {
    const { words } = readWords(args, {})
    const all = listings()
    const names = all.flatMap(({ rows }) => rows.map(([name = ""]) => name))
    for (const word of words) known("mutant", word, names)
    // One write, so that a reader such as `head` can end early.
    say(all.flatMap((listing) => linesOf(listing, words)).join("\n"))
    return 0
  })
