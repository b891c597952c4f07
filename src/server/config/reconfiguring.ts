/** A reconfiguration: computes the new members from the request, and stores them in the configuration files. */
import { chmod, readFile, realpath, rename, rm, stat, writeFile } from "node:fs/promises"
import { dirname } from "node:path"
import type { Ensemble } from "../../base/ensemble.ts"
import type { ReconfigRequest } from "../../store/prepare/draft.ts"
import { syncFolder } from "../disk/folders.ts"
import { isMarked, textOf } from "../../platform/small-files.ts"
import { configurationText, isMembershipKey, type Membership, readMembership } from "./membership.ts"
import { type Entry, parseProperties } from "./properties.ts"
import type { ServerLine } from "./server-line.ts"
import { problemLine } from "./settings-reader.ts"

// Computes the members of an ensemble after a `reconfig` request. (Apache: PrepRequestProcessor, case reconfig;
// QuorumPeerConfig.parseDynamicConfig.)

/** The members after a request, or a clause that says why the request is refused. */
type Reconfigured = Membership | { readonly wrong: string }

/** Stands for the name of a file in messages about the members in a request. */
const requestName = "reconfig"

const partsOf = (list: string | null): readonly string[] => (list ?? "").split(",").filter((part) => part.trim() !== "")

/** Parses the membership entries in a request. */
const entriesIn = (text: string): readonly Entry[] | { readonly wrong: string } => {
  const { entries, bad } = parseProperties(text)
  const unknown = entries.find(({ key }) => !isMembershipKey(key) && key !== "version")
  if (bad[0] !== undefined) return { wrong: `${bad[0].key} ${bad[0].wrong}` }
  return unknown === undefined
    ? entries.filter(({ key }) => key !== "version")
    : { wrong: `${unknown.key} is not allowed: write only server.N, group.N and weight.N` }
}

const currentEntries = (before: Membership): readonly Entry[] =>
  parseProperties(configurationText(before)).entries.filter(({ key }) => key !== "version")

/**
 * The key of the server with this id. Ids are compared as numbers, so `05` means server 5. (Apache: PrepRequestProcessor, Long.parseLong.)
 */
const serverKey = (id: string): string => `server.${BigInt(id)}`

/**
 * Converts the joining servers to `server.N` lines. As in ZooKeeper, `server.` may be omitted, and the last line for an id takes effect.
 */
const linesOf = (joiningServers: string | null): string => {
  const lines = partsOf(joiningServers).map((part) =>
    part.trim().replace(/^(?:server\.)?(-?\d+)(?= *[=:])/, (_, id: string) => serverKey(id)),
  )
  return [...new Map(lines.map((line) => [/^[^=:\s]*/.exec(line)?.[0], line])).values()].join("\n")
}

/** The entries of the current members, without those that leave, and with those that join or change. */
const changed = (before: Membership, { joiningServers, leavingServers }: ReconfigRequest): ReturnType<typeof entriesIn> => {
  if (before.hierarchical) return { wrong: "the ensemble has groups or weights, so the request must contain all members" }
  const leaving = partsOf(leavingServers).map((id) => id.trim())
  const invalid = leaving.find((id) => !/^-?\d+$/.test(id))
  if (invalid !== undefined) return { wrong: `${invalid} is not a server id` }
  const joining = entriesIn(linesOf(joiningServers))
  if ("wrong" in joining) return joining
  const replaced = new Set([...leaving.map(serverKey), ...joining.map(({ key }) => key)])
  return [...currentEntries(before).filter(({ key }) => !replaced.has(key)), ...joining]
}

/** Computes the members after a request. `version` is the version of the new configuration. */
export const membersAfter = (before: Membership, request: ReconfigRequest, version: bigint): Reconfigured => {
  const { newMembers } = request
  const entries = newMembers === null ? changed(before, request) : entriesIn(newMembers.replaceAll(",", "\n"))
  if ("wrong" in entries) return entries
  const numbered = entries.map((entry, index) => ({ ...entry, line: index + 1 }))
  const { membership, problems, warnings } = readMembership({ file: requestName, version, entries: numbered })
  // Doubtful entries are only warnings in an existing file. In a request they are errors, because the client can correct them.
  const wrong = [...problems.map(problemLine), ...warnings]
  if (membership === undefined || wrong.length > 0) return { wrong: wrong.join("; ") }
  // If a server's line has no client port, the server may serve no clients after its next restart. If this happens to all servers, clients
  // cannot send the request that corrects the lines. An existing line may stay without a client port. It is found by comparing both
  // configurations in the same format.
  const known = new Set(currentEntries(before).map(({ value }) => value))
  const unserved = currentEntries(membership).find(
    ({ key, value }) => key.startsWith("server.") && !value.includes(";") && !known.has(value),
  )
  if (unserved !== undefined) return { wrong: `${unserved.key} has no port for clients: add the port at the end of the entry, as in ;2181` }
  return membership
}

/**
 * The configuration after an intermediate step of a reconfiguration, with the members of `ensemble`. Servers keep their addresses until the
 * last step, because a server with new addresses restarts.
 */
export const membersBetween = (before: Membership, after: Membership, ensemble: Ensemble): Membership => {
  const lines = new Map([...after.servers, ...before.servers].map((line) => [line.id, line]))
  const servers = ensemble.members.flatMap(({ id, role }) => {
    const line = lines.get(id)
    return line === undefined ? [] : [{ ...line, role }]
  })
  return { ...after, servers, ensemble, hierarchical: before.hierarchical || after.hierarchical }
}

// Writes the members to the configuration files after a reconfiguration, so that the server also uses them after a restart. (Apache:
// QuorumPeer.setQuorumVerifier, QuorumPeerConfig.writeDynamicConfig, editStaticConfig, backupOldConfig.)

/**
 * Reads a configuration file. Also returns the encoding with which it must be written again: UTF-8 if the file has a byte-order mark,
 * otherwise ISO-8859-1, which preserves all bytes.
 */
const readText = async (path: string): Promise<{ readonly text: string; readonly encoding: "latin1" | "utf8" }> => {
  const bytes = await readFile(path)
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
const replace = async (path: string, content: Buffer, mode: number): Promise<void> => {
  if ((await readFile(path).catch(() => null))?.equals(content) === true) return
  const temporary = `${path}.tmp`
  try {
    // The configuration may contain passwords. So only the owner can read the new file until it has the mode of the old one.
    await writeFile(temporary, content, { mode: 0o600, flush: true })
    await chmod(temporary, mode)
    await rename(temporary, path)
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined)
    throw error
  }
  await syncFolder(dirname(path))
}

/**
 * Writes the members to a new dynamic configuration file, and sets `dynamicConfigFile` in the configuration:
 *
 * - The name of the new file is the name of the configuration file, with `.dynamic.` and the version appended. Older dynamic files stay.
 * - `peerType` is removed from the configuration, and so is `clientPort` if the line of this server (`own`) contains the client port.
 * - If the configuration listed the members itself, it is first copied to a file that ends in `.bak`.
 *
 * If a file cannot be read or written, rejects with the system's error. Even then, the configuration file has either its old or its new
 * content. Calls must not overlap.
 */
export const writeMembers = async (file: string, membership: Membership, own: ServerLine | undefined): Promise<void> => {
  const target = await realpath(file)
  const { text: configuration, encoding } = await readText(target)
  const mode = (await stat(target)).mode & 0o777
  if (!parseProperties(configuration).entries.some(({ key }) => key === "dynamicConfigFile"))
    await replace(`${file}.bak`, await readFile(target), mode)

  // The last line is the version, which is omitted because it is in the file's name. As in ZooKeeper, the other lines are sorted.
  const lines = configurationText(membership).split("\n").slice(0, -1).toSorted()
  const dynamicFile = `${file}.dynamic.${membership.version.toString(16)}`
  await replace(dynamicFile, Buffer.from(lines.join("\n")), mode)

  const obsolete = new Set(["peerType", ...(own === undefined || own.client === null ? [] : ["clientPort", "clientPortAddress"])])
  const line = `dynamicConfigFile=${escaped(await realpath(dynamicFile))}`
  await replace(
    target,
    Buffer.from(
      withLine(line, configuration, (key) => obsolete.has(key) || definesMembers(key)),
      encoding,
    ),
    mode,
  )
}
