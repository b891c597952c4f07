/**
 * Writes configurations with which the servers reach each other only through the proxy. Each server needs a file of its own: its own
 * `server.N` line is unchanged, because the server listens there, and all other lines have addresses of the proxy.
 */
import { isUtf8 } from "node:buffer"
import { join } from "node:path"
import type { Ensemble, ServerId } from "../../base/ensemble.ts"
import { type Problem, problemLine } from "../../server/config/settings-reader.ts"
import { isWildcard } from "../../wire/address.ts"
import { isMembershipKey, membersIn, readMembership } from "../../server/config/membership.ts"
import { isMarked, readBytes, readNamed, textOf } from "../../platform/small-files.ts"
import { type Entry, type FileEntry, parseProperties } from "../../server/config/properties.ts"
import { type Address, readServerLine, type ServerLine } from "../../server/config/server-line.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { NotAudited } from "../not-audited.ts"

/** The ports of a server, and the addresses under which the proxy reaches them. */
export type WireServer = {
  readonly id: ServerId
  /** The ports of the proxy for this server. */
  readonly quorumPort: number
  readonly electionPort: number
  /** Several addresses if the `server.N` line has several. */
  readonly quorumTargets: readonly Address[]
  readonly electionTargets: readonly Address[]
  /** The configuration for this server. */
  readonly text: string
  /** The encoding of the source. Apache ZooKeeper reads ISO-8859-1, so another encoding would change the names of folders. */
  readonly encoding: "utf8" | "latin1"
  /** The file from which it was made. */
  readonly source: string
}

export type WirePlan = {
  readonly host: string
  readonly ensemble: Ensemble
  readonly servers: readonly WireServer[]
  /** Settings that the new files do not have, with the reason. */
  readonly notes: readonly string[]
}

export type PlanOptions = {
  /** Paths of zoo.cfg files, optionally with the id of their server, such as `1=zk1.cfg`. */
  readonly files: readonly string[]
  /** The address of this machine for the servers. Undefined if all servers run on this machine. */
  readonly host: string | undefined
  /** The first port of the proxy. */
  readonly port: number
}

/** The keys that the new files must not have, with the reason. */
const removedKeys: Readonly<Record<string, string>> = {
  reconfigEnabled: "the members cannot be changed during the audit, because the servers would learn their real addresses",
  observerMasterPort: "observers follow the leader, because this port is not audited",
}

const portMax = 65_535

/** The comment in each new file. */
export const newFileMark = "# The other servers, through the proxy of zoocheck audit wire"

type Source = {
  readonly file: string
  readonly encoding: WireServer["encoding"]
  readonly lines: readonly string[]
  readonly entries: readonly FileEntry[]
  readonly members: readonly Entry[]
  /** The file with the members: the dynamic configuration, if there is one. */
  readonly membersFile: string
  readonly servers: readonly ServerLine[]
  readonly ensemble: Ensemble
  readonly id: ServerId | undefined
}

const refuse = (what: string): never => {
  throw new NotAudited(what)
}
const refuseFirst = (problems: readonly Problem[]): void => {
  const [first] = problems
  if (first !== undefined) refuse(problemLine(first))
}

const valueOf = (entries: readonly Entry[], wanted: string): string | undefined => entries.findLast(({ key }) => key === wanted)?.value

/** Reads a configuration and its members. @throws NotAudited */
const readSource = (argument: string, isOnly: boolean): Source => {
  const [, given, path = argument] = /^(\d+)=(.*)$/s.exec(argument) ?? []
  const file = path
  const bytes = readBytes(file, nodeSystem)
  if ("wrong" in bytes) return refuse(`${file}: ${bytes.wrong}`)
  const text = textOf(bytes)
  // Its other servers are the proxy, which would connect to itself.
  if (text.includes(newFileMark)) {
    const server = given === undefined ? "the server" : `server ${given}`
    return refuse(`${file}: was written by this command; name the zoo.cfg of ${server} from which it was made`)
  }
  const encoding = isUtf8(bytes) || isMarked(bytes) ? "utf8" : "latin1"
  const { entries, bad } = parseProperties(text)
  refuseFirst(bad.map((line) => ({ file, ...line })))
  const encryption = entries.findLast(({ key }) => key === "sslQuorum")
  if (encryption?.value.toLowerCase() === "true") {
    const right = "remove this line from all files for the time of the audit"
    refuseFirst([{ file, line: encryption.line, key: encryption.key, wrong: "the audit cannot read encrypted packets", right }])
  }
  const problems: Problem[] = []
  const dynamicFile = valueOf(entries, "dynamicConfigFile")
  const inFile = entries.filter(({ key }) => isMembershipKey(key))
  const listed = dynamicFile === undefined ? { file, version: 0n, entries: inFile } : membersIn(dynamicFile, readNamed, problems)
  const { membership, problems: inMembers } = readMembership(listed)
  refuseFirst([...problems, ...inMembers])
  if (membership === undefined || membership.servers.length < 2)
    return refuse(`${file}: lists ${membership?.servers.length ?? 0} servers; the audit needs an ensemble`)
  const { servers, ensemble } = membership
  const id = given === undefined ? (isOnly ? undefined : idOf(file, valueOf(entries, "dataDir") ?? "")) : Number(given)
  if (id !== undefined && !servers.some((server) => server.id === id)) refuse(`${file}: has no line server.${id}`)
  const lines = text.split(/\r\n|\n|\r/)
  return { file, encoding, lines, entries, members: listed.entries, membersFile: listed.file, servers, ensemble, id }
}

/** The id in the file `myid`. @throws NotAudited */
const idOf = (file: string, dataDir: string): ServerId => {
  const myid = readNamed(join(dataDir, "myid"))
  const id = typeof myid === "string" ? /^\s*(\d+)/.exec(myid)?.[1] : undefined
  return id === undefined
    ? refuse(
        `${file}: the id of this server is unknown, because ${join(dataDir, "myid")} cannot be read; write N=${file}, with its id as N`,
      )
    : Number(id)
}

const addressesOf = (members: readonly Entry[], id: ServerId, port: "quorumPort" | "electionPort"): readonly Address[] => {
  const [addresses = ""] = (valueOf(members, `server.${id}`) ?? "").split(";")
  return addresses.split("|").flatMap((part) => {
    const read = readServerLine(id, part.trim(), 0)
    return read._tag === "Value" ? [{ host: read.value.host, port: read.value[port] }] : []
  })
}

/** The ports on which a server listens in addition to those in its `server.N` line. */
const portKeys: ReadonlySet<string> = new Set(["clientPort", "secureClientPort", "admin.serverPort"])

/** Refuses ports that both the proxy and a server of this machine need: the one that starts later could not open them. @throws NotAudited */
const refuseSharedPorts = (
  { file, entries, members, membersFile, servers, id: own }: Source,
  isHere: (host: string) => boolean,
  isOfProxy: (port: number) => boolean,
): void => {
  const refuseShared = (inFile: string, { key, line }: Entry, ports: readonly number[]): void => {
    const shared = ports.find(isOfProxy)
    if (shared === undefined) return
    const wrong = `uses port ${shared}, which the proxy needs`
    refuseFirst([{ file: inFile, line, key, wrong, right: "choose another first port with --port" }])
  }
  for (const { id, host, quorumPort, electionPort, client } of servers) {
    const entry = members.findLast(({ key }) => key === `server.${id}`)
    if (entry === undefined || !isHere(host)) continue
    refuseShared(membersFile, entry, [quorumPort, electionPort, ...(client === null ? [] : [client.port])])
  }
  if (servers.some(({ id, host }) => (own === undefined || id === own) && isHere(host)))
    for (const entry of entries) if (portKeys.has(entry.key)) refuseShared(file, entry, [Number(entry.value)])
}

const isLocal = (host: string): boolean => host === "localhost" || host.startsWith("127.") || host === "::1"
const hostText = (host: string): string => (host.includes(":") ? `[${host}]` : host)

/** Plans the ports of the proxy and the configurations. @throws NotAudited */
export const planWire = ({ files, host: given, port }: PlanOptions): WirePlan => {
  const sources = files.map((file) => readSource(file, files.length === 1))
  const [first = refuse("name the zoo.cfg of each server, or a capture with --pcap")] = sources
  const ids = first.servers.map(({ id }) => id)
  for (const { file, servers } of sources)
    if (servers.map(({ id }) => id).join() !== ids.join()) refuse(`${file} and ${first.file} list different servers`)
  const lastPort = port + 2 * ids.length - 1
  if (port < 1 || lastPort > portMax)
    refuse(`--port ${port}: the proxy needs ${2 * ids.length} ports; write a number from 1 to ${portMax - 2 * ids.length + 1}`)
  if (given !== undefined && (given.trim() === "" || isWildcard(given)))
    refuse(`--host "${given}" is no address to which servers can connect; write the address of this machine`)
  for (const [index, { file, id }] of sources.entries()) {
    const other = sources.slice(0, index).find((source) => source.id === id)
    if (other !== undefined) refuse(`${other.file} and ${file} are both for server ${id}; name each server once`)
  }
  const sourceOf = (id: ServerId): Source =>
    sources.find((source) => source.id === id) ?? (sources.length === 1 ? first : refuse(`the zoo.cfg of server ${id} is missing`))

  /** A server's own line can have a wildcard address, to which nobody can connect. Then the line in another file is used. */
  const targetsOf = (id: ServerId, kind: "quorumPort" | "electionPort"): readonly Address[] => {
    const own = sourceOf(id)
    for (const { members } of [own, ...sources]) {
      const targets = addressesOf(members, id, kind).filter((address) => !isWildcard(address.host))
      if (targets.length > 0) return targets
    }
    return refuse(`${own.file}: server.${id}: names no address to which the audit can connect; also name the zoo.cfg of another server`)
  }
  const all = ids.flatMap((id) => targetsOf(id, "quorumPort"))
  const host =
    given ??
    (all.every((address) => isLocal(address.host))
      ? "127.0.0.1"
      : refuse("the servers run on several machines; name the address under which they can reach this one with --host"))

  for (const source of sources)
    refuseSharedPorts(
      source,
      (one) => isLocal(one) || isWildcard(one) || one === host,
      (one) => port <= one && one <= lastPort,
    )

  const portsOf = (id: ServerId): readonly [quorum: number, election: number] => {
    const from = port + 2 * ids.indexOf(id)
    return [from, from + 1]
  }
  const notes = new Set<string>()
  const textFor = (own: ServerId): string => {
    const { lines, entries, members } = sourceOf(own)
    const isReplaced = ({ key }: Entry): boolean => isMembershipKey(key) || key === "dynamicConfigFile" || key in removedKeys
    const replaced = entries.filter(isReplaced)
    for (const { key } of replaced) if (removedKeys[key] !== undefined) notes.add(`${key} is removed: ${removedKeys[key]}`)
    const kept = lines.filter((_, index) => !replaced.some(({ line, lastLine }) => line <= index + 1 && index + 1 <= lastLine))
    const last = new Map(members.map(({ key, value }) => [key, value]))
    const changed = Array.from(last, ([key, value]) => {
      const id = Number(/^server\.(\d+)$/.exec(key)?.[1] ?? own)
      if (id === own) return `${key}=${value}`
      const [quorum, election] = portsOf(id)
      const [, ...client] = value.split(";")
      const role = first.servers.find((server) => server.id === id)?.role
      return [`${key}=${hostText(host)}:${quorum}:${election}:${role}`, ...client].join(";")
    })
    return [...kept.join("\n").trimEnd().split("\n"), newFileMark, ...changed, ""].join("\n")
  }
  const servers = ids.map((id): WireServer => {
    const [quorumPort, electionPort] = portsOf(id)
    return {
      id,
      quorumPort,
      electionPort,
      quorumTargets: targetsOf(id, "quorumPort"),
      electionTargets: targetsOf(id, "electionPort"),
      text: textFor(id),
      encoding: sourceOf(id).encoding,
      source: sourceOf(id).file,
    }
  })
  return { host, ensemble: first.ensemble, servers, notes: [...notes] }
}
