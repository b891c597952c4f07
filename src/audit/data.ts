/** `zoocheck audit data`: checks the data directories of one server, or of all servers of an ensemble. */
import { closeSync, openSync, readSync } from "node:fs"
import { crc32 } from "node:zlib"
import { useNativeCrc } from "../store/tree/crc32.ts"
import { collect } from "./collect.ts"
import { findServers } from "./find-servers.ts"
import { type FindingReport, type Report, reportOf } from "./report.ts"
import type { Rule } from "./rule.ts"
import { rules as allRules } from "./rules/index.ts"

export type AuditOptions = {
  /** The dataLogDir of each server, in the order of the data directories. By default, the data directories also contain the logs. */
  readonly logPaths?: readonly string[]
  /** The rules to apply. By default, all rules of the audit. */
  readonly rules?: readonly Rule[]
  /** Called often, with a description of the current step. */
  readonly progress?: (step: string) => void
}

/** The maximum number of attempts to audit servers whose files change during the audit. */
const attemptsMax = 3

/** The number of bytes that a finding shows. */
const shownBytes = 64
const lineBytes = 16

/** Formats bytes with their offsets, like `hexdump -C`. */
export const hexLines = (bytes: Uint8Array, offset: number): string =>
  Array.from({ length: Math.ceil(bytes.length / lineBytes) }, (_, index) => {
    const line = [...bytes.subarray(index * lineBytes, (index + 1) * lineBytes)]
    const digits = line.map((byte) => byte.toString(16).padStart(2, "0")).join(" ")
    const text = line.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("")
    return `${(offset + index * lineBytes).toString(16).padStart(8, "0")}  ${digits.padEnd(3 * lineBytes)} ${text}`
  }).join("\n")

/** A session key in a log or a snapshot. Damage can hit either its marker or its length, so one of them is enough. */
const sessionKey = /(?<=(?:zkey|zoocheck-session-key)[^]{4})[^]{1,22}|(?<=\0{3}\cV)[\w-]{22}/g

/** Adds the bytes at the offset of a finding. Masks session keys. Omits compressed snapshots, whose offsets refer to the decompressed content. */
export const withBytes = (finding: FindingReport): FindingReport => {
  const { path, offset } = finding
  if (path === null || offset === null || /\.(?:gz|snappy)$/.test(path)) return finding
  try {
    const file = openSync(path, "r")
    try {
      // A key can begin before the shown bytes, and end after them.
      const before = Math.min(offset, shownBytes)
      const around = Buffer.alloc(3 * shownBytes)
      const count = readSync(file, around, 0, around.length, offset - before)
      const masked = around.toString("latin1", 0, count).replace(sessionKey, (key) => "*".repeat(key.length))
      const bytes = Buffer.from(masked.slice(before, before + shownBytes), "latin1")
      return bytes.length === 0 ? finding : { ...finding, bytes: hexLines(bytes, offset) }
    } finally {
      closeSync(file)
    }
  } catch {
    // The server may have removed the file meanwhile.
    return finding
  }
}

/**
 * Audits the files of one or several servers, which may be running. Each path is a data directory or a zoo.cfg. Never writes to these
 * directories.
 * @throws NotAudited if a path contains no data of a server
 */
export const auditData = async (
  paths: readonly string[],
  { logPaths = [], rules = allRules, progress = () => undefined }: AuditOptions = {},
): Promise<Report> => {
  useNativeCrc(crc32)
  for (let attempt = 1; ; attempt += 1) {
    const found = findServers(paths, logPaths, progress)
    const fileVersions = (): string => found.map(({ source }) => source.fileVersions()).join("\n")
    const before = fileVersions()
    const ensemble = found.find((one) => one.ensemble !== undefined)?.ensemble
    const facts = await collect(
      found.map(({ source }) => source),
      { progress, ...(ensemble === undefined ? {} : { ensemble }) },
    )
    const report = reportOf(facts, rules)
    // Running servers are not read at the same moment, so their files can seem to contradict each other, for example during an election.
    const isCertain = attempt === attemptsMax || report.findings.every(({ severity }) => severity !== "error") || fileVersions() === before
    if (isCertain) return { ...report, findings: report.findings.map(withBytes) }
  }
}
