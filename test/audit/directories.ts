/** Data directories for the tests of the audit: recorded ones, and those of simulated servers. */
import { crc32 } from "node:zlib"
import * as fc from "fast-check"
import { audited, type Files, sourceOf } from "../../properties/worlds/disk/files.ts"
import { healthyRuns, historyThreads } from "../../properties/campaigns/audit/directory-histories/histories.ts"
import { useNativeCrc } from "../../src/store/tree/crc32.ts"
import { filesIn, gunzip, recordings } from "../store/storage/recorded-directories.ts"

useNativeCrc(crc32)

/** The recorded directories by name, without the largest one. */
export const recordedFiles: ReadonlyMap<string, Files> = new Map(
  recordings.filter(({ folder }) => folder !== "fuzzy-data").map(({ folder }) => [folder, filesIn(folder)]),
)

/** The files that simulated servers leave, from a seed. */
export const simulatedFiles = async (seed: number, count: number): Promise<readonly Files[]> => {
  const threads = historyThreads(1)
  const all = fc.sample(healthyRuns, { seed, numRuns: count }).filter((parts) => parts.length > 0)
  const files = await Promise.all(all.map((parts) => threads.call("filesAfter", parts)))
  await threads.close()
  return files
}

/** Audits servers, each given by its files in one folder and its id. */
export const auditedFiles = (...servers: readonly { readonly files: Files; readonly id?: number }[]): ReturnType<typeof audited> =>
  audited(servers.map(({ files, id }) => sourceOf(files, id, gunzip)))
