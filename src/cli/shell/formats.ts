/** Formats numbers, times, lists and access control lists like zkCli. */
import type { Acl, Stat } from "../../client/index.ts"
import { dateText } from "../java-date.ts"

/** Formats a 64-bit number in hexadecimal, without a sign, like Java. */
export const hex = (number: bigint): string => `0x${BigInt.asUintN(64, number).toString(16)}`

/** The lines that `stat` prints. */
export const statLines = (stat: Stat): readonly string[] => [
  `cZxid = ${hex(stat.czxid)}`,
  `ctime = ${dateText(stat.ctime)}`,
  `mZxid = ${hex(stat.mzxid)}`,
  `mtime = ${dateText(stat.mtime)}`,
  `pZxid = ${hex(stat.pzxid)}`,
  `cversion = ${stat.cversion}`,
  `dataVersion = ${stat.version}`,
  `aclVersion = ${stat.aversion}`,
  `ephemeralOwner = ${hex(stat.ephemeralOwner)}`,
  `dataLength = ${stat.dataLength}`,
  `numChildren = ${stat.numChildren}`,
]

/** A list of names on one line. */
export const listLine = (names: readonly string[]): string => `[${names.join(", ")}]`

/** The letters of the permissions with their bits, in the order in which they are printed. */
const permissionLetters = [
  ["c", 4],
  ["d", 8],
  ["r", 1],
  ["w", 2],
  ["a", 16],
] as const

/** The lines that `getAcl` prints. */
export const aclLines = (acl: readonly Acl[]): readonly string[] =>
  acl.flatMap(({ perms, scheme, id }) => {
    const given = permissionLetters.filter(([, bit]) => (perms & bit) !== 0).map(([letter]) => letter)
    return [`'${scheme},'${id}`, `: ${given.join("")}`]
  })

/** Parses `scheme:id:perms,…`, in which ids may contain colons. Omits invalid entries and letters, and returns a problem for each of them. */
export const parseAcl = (text: string): { readonly acl: readonly Acl[]; readonly problems: readonly string[] } => {
  const acl: Acl[] = []
  const problems: string[] = []
  for (const entry of text.split(",")) {
    const [, scheme, id, perms] = /^([^:]*):(.*):([^:]*)$/s.exec(entry) ?? []
    if (scheme === undefined || id === undefined || perms === undefined) {
      problems.push(`${entry} does not have the form scheme:id:perm`)
      continue
    }
    const bits = perms.split("").map((letter) => {
      const bit = permissionLetters.find(([known]) => known === letter)?.[1]
      if (bit === undefined) problems.push(`Unknown perm type: ${letter}`)
      return bit ?? 0
    })
    acl.push({ scheme, id, perms: bits.reduce<number>((all, bit) => all | bit, 0) })
  }
  return { acl, problems }
}

/** Formats bytes as a table of hexadecimal numbers and ASCII characters, 16 in each row. (Netty: ByteBufUtil.prettyHexDump.) */
export const hexDump = (bytes: Uint8Array): string => {
  if (bytes.length === 0) return ""
  const digits = (number: number, length: number): string => number.toString(16).padStart(length, "0")
  const rows = Array.from({ length: Math.ceil(bytes.length / 16) }, (_, row) => {
    const part = Array.from(bytes.subarray(16 * row, 16 * (row + 1)))
    const numbers = part.map((byte) => ` ${digits(byte, 2)}`).join("")
    const characters = part.map((byte) => (byte > 0x1f && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("")
    return `|${digits(16 * row, 8)}|${numbers.padEnd(48)} |${characters.padEnd(16)}|`
  })
  const line = `+--------+${"-".repeat(49)}+${"-".repeat(16)}+`
  const columns = Array.from({ length: 16 }, (_, column) => `  ${column.toString(16)}`).join("")
  return [`         +${"-".repeat(49)}+`, `         |${columns} |`, line, ...rows, line].join("\n")
}
