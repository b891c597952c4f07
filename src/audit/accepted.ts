/** The file of accepted differences, which `audit answers` and `audit live` both read and write. */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"
import { NotAudited } from "./not-audited.ts"

/** An accepted difference. Further fields, such as a comment, are kept. */
export type Accepted = {
  /** The id of a case or of a generated difference, or `live/` and the name of a guarantee. */
  readonly id: string
  /** The first field that differs. Another difference in the same case is a new one. */
  readonly field?: string
  /** A description, with the wrong and the expected answer. Another wrong result is a new difference. */
  readonly what?: string
  /** The conversation of a generated difference. */
  readonly conversation?: string
  /** The guarantees whose violations `audit live` accepts. */
  readonly guarantees?: readonly string[]
}

const format = "zoocheck-accepted"

const isEntry = (entry: unknown): entry is Accepted => {
  const { id, field = "", what = "", conversation = "", guarantees = [] } = (entry ?? {}) as Readonly<Record<string, unknown>>
  return Array.isArray(guarantees) && [id, field, what, conversation, ...guarantees].every((text) => typeof text === "string")
}

/** The options `--accepted` and `--update-accepted`. */
export type AcceptedOptions = { readonly accepted?: string | undefined; readonly updateAccepted?: boolean | undefined }

/** Reads the file, if there is one. It may be missing if it will be written. @throws NotAudited if it is invalid */
export const readAccepted = ({ accepted: file, updateAccepted = false }: AcceptedOptions): readonly Accepted[] => {
  if (file === undefined && updateAccepted) throw new NotAudited("--update-accepted needs --accepted FILE")
  if (file === undefined) return []
  // A long run must not lose its result at the end.
  if (updateAccepted && !existsSync(dirname(file))) throw new NotAudited(`--accepted ${file}: its folder does not exist`)
  if (updateAccepted && !existsSync(file)) return []
  if (!existsSync(file)) throw new NotAudited(`--accepted ${file}: the file does not exist; --update-accepted writes it`)
  let content: { readonly format?: unknown; readonly version?: unknown; readonly differences?: unknown } | null
  try {
    // Editors on Windows can add a byte order mark, which the decoder removes.
    content = JSON.parse(new TextDecoder().decode(readFileSync(file))) as typeof content
  } catch (error) {
    throw new NotAudited(`--accepted ${file}: ${(error as Error).message}`)
  }
  const differences = content?.differences
  if (content?.format !== format || content.version !== 1 || !Array.isArray(differences) || !differences.every(isEntry))
    throw new NotAudited(`--accepted ${file}: the format is not that of --update-accepted, or an entry in "differences" is invalid`)
  return differences
}

/**
 * Writes the file with the entries `before`, except those with the ids `removed`, and with the differences that were `found`.
 * @throws NotAudited if that fails
 */
export const writeAccepted = (file: string, before: readonly Accepted[], found: readonly Accepted[], removed: readonly string[]): void => {
  const byId = new Map(before.flatMap((entry) => (removed.includes(entry.id) ? [] : [[entry.id, entry] as const])))
  for (const entry of found) byId.set(entry.id, { ...byId.get(entry.id), ...entry })
  const differences = [...byId.values()].toSorted((one, other) => (one.id < other.id ? -1 : 1))
  try {
    writeFileSync(file, `${JSON.stringify({ format, version: 1, differences }, undefined, 2)}\n`)
  } catch (error) {
    throw new NotAudited(`--accepted ${file}: ${(error as Error).message}`)
  }
}
