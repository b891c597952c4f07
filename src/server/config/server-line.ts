/** Parses the value of `server.N`: addresses for peers and clients, and the role. (Apache: QuorumPeer.QuorumServer.) */
import { shown } from "../../base/printable.ts"
import { isLoopback, isWider } from "../../wire/address.ts"
import { host, listeningHost, type Parsed, port, value, withWarning, wrong } from "./settings-reader.ts"

/** A host and a TCP port. */
export type Address = { readonly host: string; readonly port: number }

/** A parsed `server.N` line. */
export type ServerLine = {
  readonly id: number
  /** A host name, an IPv4 address, or an IPv6 address without brackets. */
  readonly host: string
  /** The port on which the server accepts learners while it leads. */
  readonly quorumPort: number
  /** The port for leader elections. */
  readonly electionPort: number
  readonly role: "participant" | "observer"
  /** The client address in the line. Null if the line contains none; the server then uses clientPort. */
  readonly client: Address | null
  /** The line number in the configuration file. */
  readonly line: number
}

const form = "write host:quorumPort:electionPort[:participant|:observer][;[host:]clientPort]"

/** Splits a text at its colons, but not an IPv6 address in brackets. Returns null if the brackets are invalid. */
const parts = (text: string): readonly string[] | null => {
  const bracketed = /^\[([^\][]*)\](?::(.*))?$/.exec(text)
  if (bracketed !== null) return [bracketed[1] ?? "", ...(bracketed[2] === undefined ? [] : bracketed[2].split(":"))]
  return /[[\]]/.test(text) ? null : text.split(":")
}

const readClient = (text: string): Parsed<Address> => {
  const found = parts(text)
  if (found === null || found.length > 2) return wrong(`${shown(text)} is not a client address`, "write ;clientPort or ;host:clientPort")
  const [first = "", second] = found
  // As in ZooKeeper, a client port without a host is opened on all addresses.
  const named: Parsed<string> = second === undefined ? value("0.0.0.0") : listeningHost(first)
  if (named._tag === "Wrong") return wrong(`its client address: ${named.wrong}`, named.right)
  const listening = port(second ?? first)
  if (listening._tag === "Wrong") return wrong(`its client port: ${listening.wrong}`, listening.right)
  const address = { host: named.value, port: listening.value }
  return named.warning === undefined ? value(address) : withWarning(address, `its client address: ${named.warning}`)
}

/** Splits a text like Java's String.split, which omits empty parts at the end. */
const split = (text: string, separator: string): readonly string[] => {
  const found = text.split(separator)
  while (found.length > 1 && found.at(-1) === "") found.pop()
  return found
}

/** Parses the value of a `server.N` line. `id` is N, and `line` is the line number. */
export const readServerLine = (id: number, text: string, line: number): Parsed<ServerLine> => {
  if (text === "") return wrong("has no value", form)
  const [addresses = "", clientText, ...more] = split(text, ";").map((part) => part.trim())
  if (more.length > 0) return wrong("has more than one semicolon", form)
  const [servers = "", ...others] = split(addresses, "|").map((part) => part.trim())
  const found = parts(servers)
  if (found === null)
    return wrong(`${shown(servers)} has brackets that do not enclose its host`, "write [IPv6 address]:quorumPort:electionPort")
  const [hostText = "", quorumText, electionText, roleText, ...rest] = found.map((part) => part.trim())
  if (quorumText === undefined || electionText === undefined) return wrong(`${shown(servers)} lacks a port`, form)
  if (rest.length > 0) {
    const right = servers.startsWith("[") ? form : "write an IPv6 address in brackets, [IPv6 address]:quorumPort:electionPort"
    return wrong(`${shown(servers)} has too many parts`, right)
  }
  const named = host(hostText)
  if (named._tag === "Wrong") return named
  const quorum = port(quorumText)
  if (quorum._tag === "Wrong") return wrong(`its quorum port: ${quorum.wrong}`, quorum.right)
  const election = port(electionText)
  if (election._tag === "Wrong") return wrong(`its election port: ${election.wrong}`, election.right)
  if (quorum.value === election.value)
    return wrong(`its quorum port and its election port are both ${quorum.value}`, "use two different ports")
  const role = (roleText === undefined || roleText === "" ? "participant" : roleText).toLowerCase()
  if (role !== "participant" && role !== "observer")
    return wrong(`${shown(roleText ?? "")} is not a role`, "write participant or observer; the default is participant")
  const client: Parsed<Address | null> = clientText === undefined ? value(null) : readClient(clientText)
  if (client._tag === "Wrong") return client
  const read: ServerLine = {
    id,
    host: named.value,
    quorumPort: quorum.value,
    electionPort: election.value,
    role,
    client: client.value,
    line,
  }
  const warnings = [
    ...(others.length === 0 ? [] : [`names several addresses; using the first: ${servers}`]),
    ...[named, client].flatMap(({ warning }) => warning ?? []),
  ]
  return warnings.length === 0 ? value(read) : withWarning(read, warnings.join("; "))
}

/**
 * True if a later line for the same server opens a port more widely. Containers replace their own name by a wildcard, and the line with
 * `localhost` that images write by default.
 */
export const opensMore = (later: Parsed<ServerLine>, first: Parsed<ServerLine>): boolean => {
  if (later._tag !== "Value" || first._tag !== "Value") return false
  const [one, other] = [first.value, later.value]
  const leavesLoopback = one.host !== "localhost" && isLoopback(one.host) && !isLoopback(other.host)
  return leavesLoopback || (one.client !== null && isWider(other.client?.host ?? "", one.client.host))
}
