/**
 * Files with one decimal number: acceptedEpoch, currentEpoch and myid. (Apache: QuorumPeer.readLongFromFile and writeLongToFile.)
 * Epochs are replaced by renaming a temporary file, so that a crash leaves the old or the new number.
 */
import { epochMax } from "../../base/zxid.ts"
import { temporaryName } from "./directory.ts"
import { create, datasync, type FileStep, inData, rename, replaceFile, syncDirectory, writeAt } from "./file-step.ts"

export const epochFiles = ["currentEpoch", "acceptedEpoch"] as const
export type EpochFile = (typeof epochFiles)[number]

/** The number in a file, or the defect of its content. */
export type NumberRead = { readonly _tag: "Number"; readonly value: number } | { readonly _tag: "Wrong"; readonly what: string }

const wrong = (what: string): NumberRead => ({ _tag: "Wrong", what })

/** The maximum length of valid content with its white space, in bytes. */
export const numberBytesMax = 64

/** The bytes as text for a message, shortened to `numberBytesMax` bytes. */
const shown = (bytes: Uint8Array): string => JSON.stringify(String.fromCharCode(...bytes.subarray(0, numberBytesMax)))

/** Reads a number within a range. Ignores white space around it, which editors add. */
export const readNumber = (bytes: Uint8Array, least: number, most: number): NumberRead => {
  if (bytes.length === 0) return wrong("the file is empty")
  const text = bytes.length > numberBytesMax ? "" : String.fromCharCode(...bytes).trim()
  if (!/^-?\d{1,19}$/.test(text)) return wrong(`${shown(bytes)} is not a number`)
  const value = Number(text)
  return value >= least && value <= most ? { _tag: "Number", value } : wrong(`${text} is not a number from ${least} to ${most}`)
}

/** Reads an epoch file. */
export const readEpoch = (bytes: Uint8Array): NumberRead => readNumber(bytes, 0, epochMax)

/** Reads the file myid. */
export const readMyId = (bytes: Uint8Array): NumberRead => readNumber(bytes, 1, Number.MAX_SAFE_INTEGER)

/** A number as ZooKeeper writes it, without a line end. */
export const numberBytes = (value: number): Uint8Array => Uint8Array.from(String(value), (digit) => digit.charCodeAt(0))

/** The steps that make an epoch durable. The server may send the epoch only after all of them. */
export const writeEpoch = (file: EpochFile, epoch: number): readonly FileStep[] =>
  replaceFile(inData(file), temporaryName(file), numberBytes(epoch))

/**
 * Creates both epoch files of a new server atomically: if a crash leaves only one of them renamed, the next start finds the other
 * one under its temporary name.
 */
export const createEpochFiles = (current: number, accepted: number): readonly FileStep[] => {
  const both = [
    { file: "currentEpoch", epoch: current },
    { file: "acceptedEpoch", epoch: accepted },
  ] as const
  return [
    ...both.flatMap(({ file, epoch }) => {
      const temporary = inData(temporaryName(file))
      return [create(temporary), writeAt(temporary, 0, numberBytes(epoch)), datasync(temporary)]
    }),
    syncDirectory("data"),
    ...both.map(({ file }) => rename(inData(temporaryName(file)), file)),
    syncDirectory("data"),
  ]
}
