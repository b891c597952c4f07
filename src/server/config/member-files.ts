/**
 * Writes the members to the configuration files after a reconfiguration, so that the server also uses them after a restart. (Apache:
 * QuorumPeer.setQuorumVerifier, QuorumPeerConfig.writeDynamicConfig, editStaticConfig, backupOldConfig.)
 */
import { dirname, resolve } from "node:path"
import { type Files, isWritable } from "../../platform/files.ts"
import { isMarked, textOf } from "../../platform/small-files.ts"
import { syncFolder } from "../disk/folders.ts"
import { configurationText, isMembershipKey, type Membership } from "./membership.ts"
import { parseProperties } from "./properties.ts"
import type { ServerLine } from "./server-line.ts"

/**
 * Reads a configuration file. Also returns the encoding with which it must be written again: UTF-8 if the file has a byte-order mark,
 * otherwise ISO-8859-1, which preserves all bytes.
 */
const readText = async (path: string, files: Files): Promise<{ readonly text: string; readonly encoding: "latin1" | "utf8" }> => {
  const bytes = await files.promises.readFile(path)
  return isMarked(bytes) ? { text: textOf(bytes), encoding: "utf8" } : { text: bytes.toString("latin1"), encoding: "latin1" }
}

/** Matches a comment, an empty line, or an entry with its continuation lines. Includes the line end. */
const piece = /[ \t\f]*(?:[#!][^\r\n]*|(?:[^\\\r\n]|\\(?:\r\n|[\s\S]|$))*)(?:\r\n|\n|\r|$)/g

const keyOf = (text: string): string | undefined => parseProperties(text).entries[0]?.key

const definesMembers = (key: string): boolean => key === "dynamicConfigFile" || isMembershipKey(key)

/** Escapes a value for a properties file. */
const escaped = (text: string): string =>
  text.replaceAll(/[^ -~]|\\/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`)

/** Puts `line` in the place of the first entry that defines members, and removes all other entries for which `isObsolete` returns true. */
const withLine = (line: string, configuration: string, isObsolete: (key: string) => boolean): string => {
  const pieces = (configuration.match(piece) ?? []).map((text) => ({ text, key: keyOf(text) ?? "" }))
  const first = pieces.findIndex(({ key }) => definesMembers(key))
  const edited = pieces.map(({ text, key }, at) => {
    if (at === first) return line + (/[\r\n]*$/.exec(text)?.[0] ?? "")
    return isObsolete(key) ? "" : text
  })
  // If no entry defines members, `line` becomes the first line of the file. At the end of the file, it could become part of an entry that
  // ends with a backslash.
  return (first === -1 ? `${line}\n` : "") + edited.join("")
}

/** Replaces a file atomically and durably. Does nothing if the file already has this content. */
const replace = async (files: Files, path: string, content: Buffer, mode: number): Promise<void> => {
  if ((await files.promises.readFile(path).catch(() => null))?.equals(content) === true) return
  const temporary = `${path}.tmp`
  try {
    // The configuration may contain passwords. So only the owner can read the new file until it has the mode of the old one.
    await files.promises.writeFile(temporary, content, { mode: 0o600, flush: true })
    await files.promises.chmod(temporary, mode)
    await files.promises.rename(temporary, path)
  } catch (error) {
    await files.promises.rm(temporary, { force: true }).catch(() => undefined)
    throw error
  }
  await syncFolder(dirname(path), files)
}

/**
 * Writes the members to a new dynamic configuration file, and sets `dynamicConfigFile` in the configuration:
 *
 * - The name of the new file is the name of the configuration file, with `.dynamic.` and the version appended. Older dynamic files stay.
 * - `peerType` is removed from the configuration, and so is `clientPort` if the line of this server (`own`) contains the client port.
 * - If `keepsTlsOnly`, `clientPort=0` takes the place of `clientPort`, so that the port in that line stays closed after a restart.
 * - If the configuration listed the members itself, it is first copied to a file that ends in `.bak`.
 * - If the configuration file is a link in a read-only folder, as in a container, the new files are beside its target.
 *
 * If a file cannot be read or written, rejects with the system's error. Even then, the configuration file has either its old or its new
 * content. Calls must not overlap.
 */
export const writeMembers = async (
  file: string,
  membership: Membership,
  own: ServerLine | undefined,
  files: Files,
  keepsTlsOnly = false,
): Promise<void> => {
  const target = await files.promises.realpath(file)
  const { text: configuration, encoding } = await readText(target, files)
  const mode = (await files.promises.stat(target)).mode & 0o777
  const stem = target === resolve(file) || isWritable(dirname(file), files) ? file : target
  if (!parseProperties(configuration).entries.some(({ key }) => key === "dynamicConfigFile"))
    await replace(files, `${stem}.bak`, await files.promises.readFile(target), mode)

  // The last line is the version, which is omitted because it is in the file's name. As in ZooKeeper, the other lines are sorted.
  const lines = configurationText(membership).split("\n").slice(0, -1).toSorted()
  const dynamicFile = `${stem}.dynamic.${membership.version.toString(16)}`
  await replace(files, dynamicFile, Buffer.from(lines.join("\n")), mode)

  const listsClientPort = own !== undefined && own.client !== null
  const obsolete = new Set(["peerType", ...(listsClientPort ? ["clientPort", "clientPortAddress"] : [])])
  const line = `${listsClientPort && keepsTlsOnly ? "clientPort=0\n" : ""}dynamicConfigFile=${escaped(await files.promises.realpath(dynamicFile))}`
  await replace(
    files,
    target,
    Buffer.from(
      withLine(line, configuration, (key) => obsolete.has(key) || definesMembers(key)),
      encoding,
    ),
    mode,
  )
}
