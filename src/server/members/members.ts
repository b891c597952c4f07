/** Reads configurations of the ensemble from transactions, the tree and notifications, and adds the addresses of the members. */
import {
  addressBook,
  committedConfiguration,
  isInitial,
  type Members as Known,
  type VersionedConfiguration,
} from "../../protocol/zookeeper/reconfiguration/membership.ts"
import { findText } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import { dataView, type Tree } from "../../store/tree/tree.ts"
import { txnType } from "../../store/tree/txn.ts"
import { decodeTxn } from "../../store/tree/txn-codec.ts"
import { isWildcard } from "../../wire/address.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { configurationText, isMembershipKey, type Membership, readMembership } from "../config/membership.ts"
import { parseProperties } from "../config/properties.ts"
import type { ServerLine } from "../config/server-line.ts"

/** The node that contains the configuration. (ZooDefs.CONFIG_NODE) */
const configPath = "/zookeeper/config"

/** A text in the format of `configurationText`: its version if it has one, and either the members or the reason why they cannot be read. */
type Parsed = { readonly version?: bigint; readonly membership?: Membership; readonly wrong?: string }

const parsed = (text: string): Parsed => {
  const { entries, bad } = parseProperties(text)
  const digits = entries.find(({ key }) => key === "version")?.value ?? ""
  if (!/^[0-9a-f]{1,16}$/i.test(digits)) return { wrong: "it has no version" }
  const version = BigInt(`0x${digits}`)
  if (bad.length > 0) return { version, wrong: "a line is invalid" }
  const { membership, problems } = readMembership({ file: configPath, version, entries: entries.filter(({ key }) => isMembershipKey(key)) })
  if (membership !== undefined && membership.ensemble.groups.length > 0) return { version, membership }
  return { version, wrong: problems[0] === undefined ? "no participant has a weight" : `${problems[0].key} ${problems[0].wrong}` }
}

/** Undefined if the text is invalid, or if no participant has a positive weight. */
export const membershipIn = (text: string): Membership | undefined => parsed(text).membership

/**
 * The reason why a server that knows the configuration `known` must not go on beside this one: it is newer, and cannot be read. A text
 * without a version counts only in a transaction, which gives `version`. (Spec: MayLog in module Unreadable.)
 */
export const whyUnreadable = (text: string, known: Pick<Membership, "version">, version?: bigint): string | undefined => {
  const { wrong, version: named = version ?? 0n } = parsed(text)
  if (wrong === undefined || isInitial({ version: named }) || (!isInitial(known) && named <= known.version)) return undefined
  const hex = named.toString(16)
  const remedy = `upgrade this server, or point its dynamicConfigFile at a corrected copy of zoo.cfg.dynamic.${hex}`
  return `version ${hex} of the configuration cannot be read: ${wrong}; ${remedy}`
}

/** The offset of the transaction type, a 4-byte integer, in the payload. */
const typeAt = 28

/** The configuration in a reconfiguration; undefined for every other transaction. */
export const textAfter = ({ payload }: Txn): string | undefined => {
  const bytes = payload as Uint8Array
  if (bytes[typeAt + 3] !== txnType.reconfig || bytes[typeAt] !== 0) return undefined
  const decoded = decodeTxn(bytes)
  return "txn" in decoded && decoded.txn._tag === "reconfig" ? Buffer.from(decoded.txn.data ?? []).toString() : undefined
}

/** The members after a reconfiguration; undefined for every other transaction. */
export const membershipAfter = (txn: Txn): Membership | undefined => {
  const text = textAfter(txn)
  return text === undefined ? undefined : membershipIn(text)
}

/** The data of the node `/zookeeper/config`; empty if it does not exist. */
const textOfTree = (tree: Tree): string => {
  const row = findText(tree, configPath)
  return row === Row.none ? "" : Buffer.from(dataView(tree, row) ?? []).toString()
}

/** `whyUnreadable` for the tree. A reconfiguration gives the node the data version -1. A text from a client's setData changes no members. */
export const whyTreeIsUnreadable = (tree: Tree, known: Pick<Membership, "version">): string | undefined => {
  const row = findText(tree, configPath)
  return row !== Row.none && tree.table.rows[row + Row.version] === -1 ? whyUnreadable(textOfTree(tree), known) : undefined
}

/** The members in the tree; undefined if it has none, or invalid ones. */
export const membershipOfTree = (tree: Tree): Membership | undefined => membershipIn(textOfTree(tree))

/** A configuration as src/protocol/server uses it, with the addresses of the members. */
type FullConfiguration = VersionedConfiguration & { readonly membership: Membership }

/** `needsRestart` is true if this server must restart to use its addresses in `membership`. */
export const configurationOf = (membership: Membership, needsRestart = false): FullConfiguration => ({
  ensemble: membership.ensemble,
  text: configurationText(membership),
  version: membership.version,
  needsRestart,
  membership,
})

/** The members in a configuration that `configurationOf` has created. */
const membershipOf = (configuration: VersionedConfiguration): Membership => (configuration as FullConfiguration).membership

/** Returns the same members and addresses with another version. */
export const withVersion = (configuration: VersionedConfiguration, version: bigint): FullConfiguration =>
  configurationOf({ ...membershipOf(configuration), version }, configuration.needsRestart)

/** True if the line of a server contains a wildcard address such as 0.0.0.0, at which other servers cannot reach it. */
export const hasWildcard = (configuration: VersionedConfiguration): boolean =>
  membershipOf(configuration).servers.some(({ host }) => isWildcard(host))

/** True if two valid texts give no server different addresses. A wildcard, which a server can have in its own line, stands for any host. */
export const haveSameAddresses = (text: string, otherText: string): boolean => {
  const [one, other] = [membershipIn(text), membershipIn(otherText)]
  if (one === undefined || other === undefined) return false
  return one.servers.every(({ id, host, quorumPort, electionPort }) => {
    const line = other.servers.find((server) => server.id === id)
    if (line === undefined) return true
    const isSameHost = line.host === host || isWildcard(line.host) || isWildcard(host)
    return isSameHost && line.quorumPort === quorumPort && line.electionPort === electionPort
  })
}

/** The members in the last configuration of the log, or in the files if these are newer. */
export const lastMembers = ({ last }: Known): Membership => membershipOf(last)

/** The members in the last committed configuration of a server that leads or follows in an established epoch. */
export const committedMembers = (known: Known): Membership => membershipOf(committedConfiguration(known))

/** The lines in all configurations whose addresses this server can call, oldest first. */
export const knownLines = (known: Known): readonly ServerLine[] =>
  addressBook(known)
    .map(membershipOf)
    .sort((a, b) => (a.version < b.version ? -1 : Number(a.version > b.version)))
    .flatMap(({ servers }) => servers)

/** The addresses of all servers that this server may need to reach. The newest configuration that contains a server has its address. */
export const reachableServers = (known: Known): readonly ServerLine[] => [
  ...new Map(knownLines(known).map((line) => [line.id, line])).values(),
]

/** Lists the ids of the members for the log. */
export const idsText = ({ servers }: Membership): string =>
  servers.map(({ id, role }) => (role === "observer" ? `${id} (observer)` : id)).join(", ")
