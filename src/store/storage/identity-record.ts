/**
 * The records of a member's ensemble: empty files in dataDir. The name `ensemble-ID` contains the id of the ensemble, `voters-1-2-3` the voters
 * of the server's last leader, and `voters-before-1-2` and `voters-joint-1-2` the former voters during a membership change by restarts.
 * `voters-weights-…` and `voters-joint-weights-…` add the weights and groups of a hierarchical ensemble. Apache ZooKeeper and earlier versions
 * ignore these files, and backups do not contain them.
 */
import type { ServerId } from "../../base/ensemble.ts"
import { durably, type FileStep, renewRecord } from "./file-step.ts"
import { epochFiles } from "./number-file.ts"

/** The id of an ensemble, which is 0 if it is unknown, and the voters. */
export type IdentityRecord = {
  readonly id: number
  readonly voters: readonly ServerId[]
  readonly former?: readonly ServerId[] | undefined
  readonly joint?: readonly ServerId[] | undefined
  readonly weights?: string | undefined
  readonly jointWeights?: string | undefined
}

const idPattern = /^ensemble-([\da-f]{8})$/
const votersPattern = /^voters((?:-\d{1,16})+)$/
const formerPattern = /^voters-before((?:-\d{1,16})+)$/
const jointPattern = /^voters-joint((?:-\d{1,16})+)$/
const weightsPattern = /^voters-weights((?:-\d+x[1-9]\d*x\d+)+)$/
const jointWeightsPattern = /^voters-joint-weights((?:-\d+x[1-9]\d*x\d+)+)$/

/** File systems allow 255 bytes. Voters with a longer name are not recorded. */
const nameLengthMax = 255

/** The name of the record for an id. */
export const idRecordName = (id: number): string => `ensemble-${id.toString(16).padStart(8, "0")}`

/** The content of the only record of its kind. A folder that was copied over another one has several, and none of them counts. */
const onlyMatch = (names: readonly string[], pattern: RegExp): string | undefined => {
  const [only, ...others] = names.flatMap((name) => pattern.exec(name)?.[1] ?? [])
  return others.length === 0 ? only : undefined
}

/**
 * The records among the file names of dataDir. They count only beside epoch files that fit the data: a script that knows only ZooKeeper's files
 * leaves them behind when it replaces the data.
 */
export const identityIn = (names: readonly string[], loss?: { readonly epochDefect: string | undefined }): IdentityRecord => {
  // Two ensembles often have the same voters, so only the ids reveal a folder that was copied over another one.
  const isMixed = names.filter((name) => idPattern.test(name)).length > 1
  const valid = !isMixed && loss?.epochDefect === undefined && epochFiles.some((file) => names.includes(file)) ? names : []
  const votersIn = (pattern: RegExp) => onlyMatch(valid, pattern)?.slice(1).split("-").map(Number)
  const [former, joint] = [votersIn(formerPattern), votersIn(jointPattern)]
  const [weights, jointWeights] = [weightsPattern, jointWeightsPattern].map((pattern) => onlyMatch(valid, pattern)?.slice(1))
  return {
    id: Number.parseInt(onlyMatch(valid, idPattern) ?? "0", 16),
    voters: votersIn(votersPattern) ?? [],
    ...(former && { former }),
    ...(joint && { joint }),
    ...(weights !== undefined && { weights }),
    ...(jointWeights !== undefined && { jointWeights }),
  }
}

/** The steps that durably replace the records. `names` are the files in dataDir. */
export const recordIdentity = (names: readonly string[], record: IdentityRecord): readonly FileStep[] => {
  const { id, voters, former = [], joint = [], weights, jointWeights } = record
  const renew = (pattern: RegExp, wanted: string | undefined): readonly FileStep[] =>
    renewRecord(
      names.filter((name) => pattern.test(name)),
      wanted,
    )
  const nameOf = (prefix: string, ids: readonly (ServerId | string)[] = []): string | undefined => {
    const name = [prefix, ...ids].join("-")
    return ids.length === 0 || name.length > nameLengthMax ? undefined : name
  }
  return [
    // A power loss must not leave the new voters without the former ones.
    ...durably([
      ...renew(formerPattern, nameOf("voters-before", former)),
      ...renew(jointPattern, nameOf("voters-joint", joint)),
      ...renew(jointWeightsPattern, nameOf("voters-joint-weights", jointWeights?.split("-"))),
    ]),
    ...durably([
      ...renew(idPattern, id === 0 ? undefined : idRecordName(id)),
      ...renew(votersPattern, nameOf("voters", voters)),
      ...renew(weightsPattern, nameOf("voters-weights", weights?.split("-"))),
    ]),
  ]
}
