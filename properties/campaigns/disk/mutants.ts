/** The mutants that the campaign `disk` finds, with the first test that finds each. */
import type { SourceMutant, SourceMutants } from "../../worlds/server/mutants/edit.ts"
import { readResults, runMutants } from "../../engine/mutants/results.ts"
import { runtimeMutants } from "../../worlds/server/mutants/runtime.ts"
import { storageMutants } from "../../worlds/server/mutants/storage.ts"
import { issuesText } from "../../engine/report/listing.ts"
import type { Listing } from "../../engine/report/listing.ts"
import type { Failure } from "../../worlds/disk/crashes.ts"

import { fixedTests, run, simulator, type Test } from "./tests.ts"

/**
 * The mutants that this campaign tests: those of the storage, and those of the server process that concern files, unless only a hang or
 * an operator shows them. Its sequences are too short to start the flush thread. Its disks have no size, have the data folders from
 * the start, and forget nothing after a failed sync.
 */
const diskMutants: SourceMutants = {
  ...storageMutants,
  ...Object.fromEntries(
    Object.entries(runtimeMutants).filter(
      ([name, { edits, conditions }]) =>
        !["PartialFlush", "PrecautionFillsDisk", "FailedSyncTrusted", "NewFolderUnsynced"].includes(name) &&
        !conditions?.some((one) => one === "hangs" || one === "administration") &&
        edits.every(({ file }) => file.startsWith("server/disk/")),
    ),
  ),
}

export const diskMutantNames: readonly string[] = Object.keys(diskMutants)

/** One name for each mutant. `FoldersUnsynced` is another name of `NoDirectorySync`. */
export const distinctMutantNames: readonly string[] = diskMutantNames.filter((name) => name !== "FoldersUnsynced")

/** The mutant with this name. @throws RangeError if there is none */
export const diskMutantNamed = (name: string): SourceMutant => {
  const mutant = diskMutants[name]
  if (mutant === undefined) throw new RangeError(`there is no mutant ${name}`)
  return mutant
}

type Kill = Test & Failure

/** The number of seeds with which a mutant is tested. The order in which log and snapshot are written depends on the seed. */
const seedsMax = 8

export const testsFor = (name: string, seed: number): readonly Test[] => {
  const { kind: wanted = "one crash" } = diskMutantNamed(name)
  const seeds = Array.from({ length: seedsMax }, (_, index) => seed + index)
  return seeds.flatMap((one) => fixedTests(wanted, one))
}

/** The first of these tests in which a mutant violates a property. Undefined if there is none. With `property`, other violations do not count. */
export const killOf = async (name: string, tests: readonly Test[], property?: string): Promise<Kill | undefined> => {
  const threads = simulator(name)
  try {
    for (const test of tests) {
      const { failure } = await run(threads, test)
      if (failure !== undefined && failure.property === (property ?? failure.property)) return { ...test, ...failure }
    }
    return undefined
  } finally {
    await threads.close()
  }
}

/** The mutants with the first case that finds each of them. Apache ZooKeeper 3.8.0 has some of these faults, although no issue reports them. */
export const diskMutantTable = (kills: Readonly<Record<string, Kill>>): Listing => ({
  about: "The storage, with the campaign disk",
  titles: ["reported as", "violated property"],
  rows: distinctMutantNames.map((name) => {
    const { issues = [], isInApache, description } = diskMutantNamed(name)
    const { property, kind, script } = kills[name] ?? {}
    const known = isInApache ? "a bug of version 3.8.0 without an issue" : issuesText(issues)
    return [name, description, known, property === undefined ? "not found" : `${property}, in the sequence ${script} with ${kind}`]
  }),
})

/** The stored results. */
const killsFile = "storage.json"

/** The stored results: the first case that finds each mutant. */
export const storedKills = (): Readonly<Record<string, Kill>> => readResults<Kill>(killsFile) as Record<string, Kill>

/** Searches for each mutant, stores the results, and returns the exit code. */
export const recordKills = (names: readonly string[], seed: number): Promise<number> =>
  runMutants(
    names,
    async (name) => {
      const result = await killOf(name, testsFor(name, seed))
      const text =
        result === undefined ? `survives (seed ${seed})` : `${result.property} in ${result.script}, ${result.kind}: ${result.what}`
      return { result, text: `${name}: ${text}`, isExpected: result !== undefined }
    },
    killsFile,
  )
