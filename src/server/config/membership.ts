/** The members of an ensemble as text: reads them from zoo.cfg or the dynamic configuration file, and formats them for other servers. */
import { type Ensemble, ensembleOf } from "../../base/ensemble.ts"
import { shown } from "../../base/printable.ts"
import type { ReadFile } from "../../platform/small-files.ts"
import { configurationBytesMax } from "../../wire/notification.ts"
import { supportOf } from "./keys.ts"
import { type Entry, parseProperties } from "./properties.ts"
import { opensMore, readServerLine, type ServerLine } from "./server-line.ts"
import { integer, maxInt, type Parsed, type Problem, serverId, warningLine } from "./settings-reader.ts"

/** The members of an ensemble. */
export type Membership = {
  /** Sorted by id. */
  readonly servers: readonly ServerLine[]
  readonly ensemble: Ensemble
  /** True if `group.N` or `weight.N` is set. Quorums then depend on groups and weights. */
  readonly hierarchical: boolean
  /** The file that lists the members. The field `line` of each server is a line number in this file. */
  readonly file: string
  /** The zxid of the reconfiguration that has created this configuration; 0 if there was none. */
  readonly version: bigint
}

/** The entries that define the members, with their file and version. */
type MembershipEntries = Pick<Membership, "file" | "version"> & { readonly entries: readonly Entry[] }

/** An entry with its parsed value. `number` is the number in its key. */
type Numbered<A> = { readonly number: number; readonly value: A; readonly entry: Entry }

const numberedKey = /^(server|group|weight)\.(.*)$/s

/** True for `server.N`, `group.N` and `weight.N`, but not for other keys of ZooKeeper with such a beginning, such as `server.realm`. */
export const isMembershipKey = (key: string): boolean => numberedKey.test(key) && supportOf(key) === null

type ReadMembers = {
  /** Undefined if there are problems. */
  readonly membership: Membership | undefined
  readonly problems: readonly Problem[]
  /** Warnings about entries that ZooKeeper accepts, although they are probably mistakes. */
  readonly warnings: readonly string[]
}

/**
 * Reads the members and quorums from the keys `server.N`, `group.N` and `weight.N`. Each key must satisfy `isMembershipKey`. (Apache: QuorumMaj,
 * QuorumHierarchical.parse, QuorumPeerConfig.parseDynamicConfig.)
 */
export const readMembership = ({ file, version, entries }: MembershipEntries): ReadMembers => {
  const problems: Problem[] = []
  const warnings: string[] = []
  const warn = ({ line, key }: Pick<Entry, "line" | "key">, wrong: string, right: string | null): void =>
    void warnings.push(warningLine({ file, line, key }, right === null ? wrong : `${wrong}; ${right}`))
  const refuse = ({ line, key }: Pick<Entry, "line" | "key">, wrong: string, right: string): void =>
    void problems.push({ file, line, key, wrong, right })

  const repeated = (kind: string, first: Entry, later: Entry): void =>
    kind === "server" && opensMore(readServerLine(0, later.value, 0), readServerLine(0, first.value, 0))
      ? refuse(first, `is overridden by ${file}:${later.line}`, "remove one of the two settings")
      : warn(first, `is set again in line ${later.line}, which takes effect`, null)

  /** Parses the entries of one kind, and reports those that are invalid. */
  const numbered = <A>(
    kind: string,
    number: (text: string) => Parsed<number>,
    value: (number: number, entry: Entry) => Parsed<A>,
  ): readonly Numbered<A>[] => {
    const found = new Map<number, Numbered<A>>()
    for (const entry of entries) {
      const [, name, text = ""] = numberedKey.exec(entry.key) ?? []
      if (name !== kind) continue
      const id = number(text)
      const read = id._tag === "Value" ? value(id.value, entry) : id
      if (id._tag === "Wrong") refuse(entry, `its number: ${id.wrong}`, id.right)
      else if (read._tag === "Wrong") refuse(entry, read.wrong, read.right)
      else {
        const earlier = found.get(id.value)
        if (earlier !== undefined && earlier.entry.value !== entry.value) repeated(kind, earlier.entry, entry)
        if (read.warning !== undefined) warn(entry, read.warning, null)
        found.set(id.value, { number: id.value, value: read.value, entry })
      }
    }
    return [...found.values()]
  }

  const servers = numbered("server", serverId, (id, { value, line }) => readServerLine(id, value, line))
  const groups = numbered(
    "group",
    (text) => integer(text, { what: "a group's number", from: 0, to: Number.MAX_SAFE_INTEGER }),
    (_group, { value }) => readIds(value),
  )
  const weights = numbered("weight", serverId, (_id, { value }) => integer(value, { what: "a weight", from: 0, to: maxInt }))

  const addresses = new Map<string, string>()
  for (const { value: server, entry } of servers)
    for (const port of [server.quorumPort, server.electionPort]) {
      const address = `${server.host.toLowerCase()} port ${port}`
      const other = addresses.get(address)
      if (other !== undefined && other !== entry.key)
        warn(entry, `${address} is already used by ${other}`, "give each server its own ports")
      addresses.set(address, entry.key)
    }

  // The following checks compare entries with each other. An invalid entry would cause misleading messages there.
  if (problems.length > 0) return { membership: undefined, problems, warnings }

  const byId = new Map(servers.map(({ value }) => [value.id, value]))
  const hierarchical = groups.length > 0 || weights.length > 0
  const groupOf = new Map<number, Numbered<readonly number[]>>()
  const weightOf = new Map(weights.map(({ number, value }) => [number, value]))
  /**
   * Returns true if the id in a group or weight belongs to a participant, and reports the entry otherwise. A `group.N` entry is refused if
   * the weight of the id is not 0: ZooKeeper counts this weight, so a quorum could depend on a server that does not vote. In all other
   * cases, there is only a warning.
   */
  const isParticipant = (entry: Entry, id: number): boolean => {
    const server = byId.get(id)
    if (server?.role === "participant") return true
    const report = entry.key.startsWith("weight.") || weightOf.get(id) === 0 ? warn : refuse
    if (server === undefined)
      report(entry, `names server ${id}, but there is no key server.${id}`, "use only the ids of servers in this file")
    else report(entry, `names server ${id}, which is an observer`, "name participants; observers do not count")
    return false
  }
  for (const group of groups)
    for (const id of group.value) {
      if (!isParticipant(group.entry, id)) continue
      const other = groupOf.get(id)
      if (other === undefined) groupOf.set(id, group)
      else if (other === group) refuse(group.entry, `names server ${id} twice`, "name each server once")
      else refuse(group.entry, `server ${id} is already in ${other.entry.key}`, "put each participant into one group")
    }
  for (const weight of weights) if (weight.value > 0) isParticipant(weight.entry, weight.number)
  if (hierarchical)
    for (const { value: server, entry } of servers)
      if (server.role === "participant" && !groupOf.has(server.id))
        refuse(entry, "is in no group, but groups or weights are set", `add the id ${server.id} to the value of a key like group.1`)

  const ensemble = ensembleOf(
    servers.map(({ value: { id, role } }) => ({
      id,
      role,
      weight: role === "participant" ? (weightOf.get(id) ?? 1) : 0,
      group: groupOf.get(id)?.number ?? 0,
    })),
  )
  const firstWeight = weights[0]
  if (problems.length === 0 && firstWeight !== undefined && ensemble.voters.length > 0 && ensemble.groups.length === 0)
    refuse(
      firstWeight.entry,
      "no participant has a positive weight, so there is no quorum",
      "give a positive weight to each server that may lead",
    )
  if (problems.length > 0) return { membership: undefined, problems, warnings }
  const sorted = servers.map(({ value }) => value).sort((a, b) => a.id - b.id)
  return { membership: { servers: sorted, ensemble, hierarchical, file, version }, problems, warnings }
}

/** Parses the ids in the value of `group.N`. */
const readIds = (text: string): Parsed<readonly number[]> => {
  const right = "write the ids of its servers with colons between them, like 1:2:3"
  if (text === "") return { _tag: "Wrong", wrong: "has no value", right }
  const ids: number[] = []
  for (const part of text.split(":")) {
    const id = serverId(part.trim())
    if (id._tag === "Wrong") return { _tag: "Wrong", wrong: `${shown(part)} is not a server id`, right }
    ids.push(id.value)
  }
  return { _tag: "Value", value: ids }
}

/** Parses the eight groups of an IPv6 address. */
const groupsOf = (address: string): readonly number[] => {
  const plain = address.replace(/([0-9]+)\.([0-9]+)\.([0-9]+)\.([0-9]+)$/, (_all, ...bytes) => {
    const [a = 0, b = 0, c = 0, d = 0] = bytes.slice(0, 4).map(Number)
    return `${(a * 256 + b).toString(16)}:${(c * 256 + d).toString(16)}`
  })
  const [head = [], rest = []] = plain.split("::").map((half) => (half === "" ? [] : half.split(":")))
  const zeros = Array.from({ length: 8 - head.length - rest.length }, () => "0")
  return [...head, ...zeros, ...rest].map((group) => Number.parseInt(group, 16))
}

/**
 * Formats a host as Java does (Inet6Address.getHostAddress): an IPv6 address in brackets and without `::`, an IPv4-mapped IPv6 address as
 * its IPv4 address, and every other host unchanged.
 */
const hostText = (host: string): string => {
  if (!host.includes(":")) return host
  const [address = "", zone] = host.split("%")
  const groups = groupsOf(address)
  const [high = 0, low = 0] = groups.slice(6)
  if (groups[5] === 0xffff && groups.slice(0, 5).every((group) => group === 0))
    return [high >> 8, high & 255, low >> 8, low & 255].join(".")
  return `[${groups.map((group) => group.toString(16)).join(":")}${zone === undefined ? "" : `%${zone}`}]`
}

const serverText = ({ id, host, quorumPort, electionPort, role, client }: ServerLine): string => {
  const clientText = client === null ? "" : `;${hostText(client.host)}:${client.port}`
  return `server.${id}=${hostText(host)}:${quorumPort}:${electionPort}:${role}${clientText}`
}

/**
 * Formats the members. A server's client address is included only if it is in the `server.N` line, not if it comes from clientPort. If
 * there are groups, the weights of all participants are included, even if they are 1. Notifications and NEWLEADER contain this text, and so
 * does the node `/zookeeper/config`. (Apache: QuorumMaj.toString, QuorumHierarchical.toString, QuorumServer.toString.)
 */
export const configurationText = ({ servers, ensemble, hierarchical, version }: Membership): string => {
  const lines = servers.map(serverText)
  if (hierarchical) {
    const participants = ensemble.voters.flatMap((position) => ensemble.members[position] ?? [])
    for (const group of [...new Set(participants.map((member) => member.group))].sort((a, b) => a - b)) {
      const members = participants.filter((member) => member.group === group)
      lines.push(`group.${group}=${members.map(({ id }) => id).join(":")}`)
    }
    for (const { id, weight } of participants) lines.push(`weight.${id}=${weight}`)
  }
  return [...lines, `version=${version.toString(16)}`].join("\n")
}

/** The error if the list of members is too long for a notification; undefined if it fits. */
export const lengthProblem = (membership: Membership): string | undefined => {
  // The text is ASCII, so its length is also its number of bytes.
  const { length } = configurationText(membership)
  if (length <= configurationBytesMax) return undefined
  return `the list of members has ${length} bytes, but a notification can carry only ${configurationBytesMax}`
}

/** The version of the configuration: the hexadecimal number at the end of the file's name, or 0 if there is none. */
const versionOf = (path: string): bigint => {
  const [, digits] = /\.([0-9a-fA-F]{1,16})$/.exec(path) ?? []
  return digits === undefined ? 0n : BigInt(`0x${digits}`)
}

/**
 * Returns the membership entries of the dynamic configuration file (`dynamicConfigFile`), which each reconfiguration writes anew. Adds a
 * problem for every other entry. (Apache: QuorumPeerConfig.parse, getVersionFromFilename.)
 */
export const membersIn = (file: string, readFile: ReadFile, problems: Problem[]): MembershipEntries => {
  const version = versionOf(file)
  const text = readFile(file)
  if (typeof text !== "string") {
    const right = "correct dynamicConfigFile, or replace it with the server.N lines"
    problems.push({ file, line: null, key: null, wrong: `${text.wrong}, but dynamicConfigFile names it`, right })
    return { file, version, entries: [] }
  }
  const { entries, bad } = parseProperties(text)
  problems.push(...bad.map((line) => ({ file, ...line })))
  for (const { key, line } of entries.filter((entry) => !isMembershipKey(entry.key))) {
    const isVersion = key === "version"
    const wrong = isVersion ? "does not belong here: the version is the number at the end of this file's name" : "does not belong here"
    const right = isVersion
      ? "remove the line"
      : "move the line into the file that contains the key dynamicConfigFile; only server.N, group.N and weight.N are allowed here"
    problems.push({ file, line, key, wrong, right })
  }
  return { file, version, entries: entries.filter(({ key }) => isMembershipKey(key)) }
}
