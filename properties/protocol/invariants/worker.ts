/** A thread of the campaign `invariants`. */
import { setFlagsFromString } from "node:v8"
import { runSeedOf } from "../../campaign/run-seed.ts"
import { serveSearch } from "../../campaign/search.ts"
import type { InvariantName } from "../../invariants.ts"
import type { Options } from "./options.ts"
import { counters, type Finding, openInvariants, type Tally } from "./search.ts"

/** The runs that each property takes from a seed. They need about the same time. */
const runsOfSeed: Readonly<Record<InvariantName, number>> = { OneLeaderPerEpoch: 25, PrefixAgreement: 25, RecoveryIsPrefix: 3 }

// The specification is compiled again for each ensemble. V8 would cache every compiled text, and a long campaign would run out of memory.
setFlagsFromString("--no-compilation-cache")

serveSearch<Options, Tally, Finding>(counters, async ({ options, numbers, tally, isOver, violated }) => {
  const { check, close } = openInvariants(options.mutant, tally)
  try {
    for (const number of numbers)
      for (const [at, name] of options.names.entries()) {
        const finding = await check(name, {
          seed: runSeedOf(options.seed, number * options.names.length + at),
          runs: runsOfSeed[name],
          isOver,
          onViolation: violated,
        })
        if (finding !== undefined) return finding
      }
    return undefined
  } finally {
    await close()
  }
})
