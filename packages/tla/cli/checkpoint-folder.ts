/** The folder with the checkpoints of a search. */
import { createHash } from "node:crypto"
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs"
import { dirname, join } from "node:path"
import type { CheckpointStore } from "../src/checkpoint/checkpoint-store.ts"
import { TlaError } from "../src/error.ts"
import type { Spec } from "../src/spec.ts"
import { exitCodes } from "./exit-code.ts"
import { numberFile, onDisk } from "./number-file.ts"
import { LoadingError } from "./loading.ts"
import type { CheckArguments } from "./options.ts"

/** Changes with the form of the files, and with the meaning of the numbers in them. */
const format = 1

const descriptionFile = "checkpoint.json"
const numbersFile = "numbers"

/** The content of `checkpoint.json`. `length` is the number of integers in the other file. */
type Header = { readonly format: number; readonly specification: string; readonly length: number; readonly search: string }

/** Identifies the texts and the configuration of a specification. */
const identityOf = ({ sources, config }: Spec): string => {
  const content = JSON.stringify([sources.map(({ text }) => text), config], (key, value: unknown) => (key === "at" ? undefined : value))
  return createHash("sha256").update(content).digest("hex")
}

/** `26-12-23-11-20-05`, as in the folders of TLC. */
const timeStamp = (): string => new Date().toISOString().slice(2, 19).replaceAll(/[T:]/g, "-")

const refused = (reason: string): LoadingError => new LoadingError(new TlaError("config", `-recover: ${reason}`, null), exitCodes.general)

const readHeader = (folder: string, specification: string): Header => {
  const file = join(folder, descriptionFile)
  let header: Header
  try {
    header = JSON.parse(readFileSync(file, "utf8")) as Header
  } catch {
    throw refused(`${file} cannot be read. Start the search again`)
  }
  if (header.format !== format) throw refused(`another version of the checker has written ${file}. Start the search again`)
  if (header.specification !== specification)
    throw refused(`the specification or its configuration has changed since the checkpoint in ${folder}. Start the search again`)
  return header
}

/** True if a search has written a checkpoint into this folder. */
export const hasCheckpoint = (folder: string): boolean => existsSync(join(folder, descriptionFile))

/** Writes a file so that it is complete even after a power failure. */
const replaceFile = (path: string, text: string): void => {
  const temporary = `${path}.new`
  writeFileSync(temporary, text, { flush: true })
  renameSync(temporary, path)
  // Windows cannot open a folder as a file.
  if (process.platform === "win32") return
  const folder = openSync(dirname(path), "r")
  try {
    fsyncSync(folder)
  } catch (error) {
    // The shared folders of some virtual machines cannot be synced.
    if (!["EINVAL", "ENOTSUP"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error
  } finally {
    closeSync(folder)
  }
}

export type CheckpointFolder = CheckpointStore & {
  /** Closes the checkpoints. Returns the folder with which the search can continue. If it is finished, removes the folder, and returns null. */
  readonly end: (isFinished: boolean) => string | null
}

/** The messages about checkpoints. */
export type CheckpointMessages = { readonly onSaved: (folder: string) => void; readonly onFailed: (reason: string) => void }

/** The checkpoints of a search. The folder is created with the first one. */
export const checkpointFolder = (spec: Spec, given: CheckArguments, { onSaved, onFailed }: CheckpointMessages): CheckpointFolder => {
  const specification = identityOf(spec)
  const recovered = given.recover === null ? null : readHeader(given.recover, specification)
  const parent = given.stateFolder ?? join(dirname(given.module ?? ""), "states")
  const folder = given.recover ?? join(parent, timeStamp())
  /** The number of integers that belong to the last checkpoint. */
  let committed = recovered?.length ?? 0
  let file = 0
  const disk = numberFile(() => {
    mkdirSync(folder, { recursive: true })
    return (file = openSync(join(folder, numbersFile), recovered === null ? "w+" : "r+"))
  }, committed)
  return {
    disk,
    recovered: recovered?.search ?? null,
    everyMs: given.checkpointMinutes === 0 ? Number.POSITIVE_INFINITY : given.checkpointMinutes * 60_000,
    leastMs: 60_000,
    commit: (search) => {
      onDisk("cannot write the checkpoint", () => {
        fdatasyncSync(file)
        const header: Header = { format, specification, length: disk.length, search }
        replaceFile(join(folder, descriptionFile), JSON.stringify(header))
      })
      committed = disk.length
      onSaved(folder)
    },
    onFailure: (error) => {
      disk.length = committed
      onFailed(error instanceof Error ? error.message : String(error))
    },
    end: (isFinished) => {
      if (file !== 0) closeSync(file)
      if (committed > 0 && !isFinished) return folder
      // The user may have copied the checkpoint into a folder with other files.
      for (const name of [descriptionFile, `${descriptionFile}.new`, numbersFile]) rmSync(join(folder, name), { force: true })
      removeIfEmpty(folder)
      if (given.stateFolder === null && given.recover === null) removeIfEmpty(parent)
      return null
    },
  }
}

const removeIfEmpty = (folder: string): void => {
  try {
    rmdirSync(folder)
  } catch {
    // It does not exist, or contains other files.
  }
}
