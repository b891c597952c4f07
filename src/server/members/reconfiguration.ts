/**
 * Reconfiguration: a leader converts `reconfig` requests to configurations (reconfig-requests.ts), and every server adopts those that are
 * committed. (Apache: QuorumPeer.processReconfig.)
 */
import type { Zxid } from "../../base/zxid.ts"
import type { Files } from "../../platform/files.ts"
import type { State } from "../../protocol/server/state.ts"
import {
  type ConfigurationReader,
  isInitial,
  type Members as Known,
  membersAtStart,
  newest,
  type VersionedConfiguration,
} from "../../protocol/zookeeper/reconfiguration/membership.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import type { Reconfigure } from "../../request/prepare/draft.ts"
import { isStep } from "../../request/prepare/reconfiguring.ts"
import { setConfiguration, type Tree } from "../../store/tree/tree.ts"
import { isWildcard } from "../../wire/address.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { closedPortWarning, type ServerConfig } from "../config/load.ts"
import { writeMembers } from "../config/member-files.ts"
import type { Membership } from "../config/membership.ts"
import type { Address, ServerLine } from "../config/server-line.ts"
import { isTlsOnly } from "../config/zoo-cfg.ts"
import type { Log } from "../log/log.ts"
import {
  committedMembers,
  configurationOf,
  idsText,
  lastMembers,
  membershipAfter,
  membershipIn,
  membershipOfTree,
  reachableServers,
  hasWildcard,
  haveSameAddresses,
  textAfter,
  whyUnreadable,
  withVersion,
} from "./members.ts"
import { reconfigureOf } from "./reconfig-requests.ts"

export type ReconfigurationOptions = {
  readonly files: Files
  readonly config: ServerConfig
  readonly tree: () => Tree
  readonly log: Log
  readonly state: () => Pick<State, "zab" | "identity" | "peers">
  /** The configurations that the state machine knows; undefined before its first step, and if the members never change. */
  readonly known: () => Known | undefined
  /** False if this machine has no address of this host. */
  readonly isOwnHost: (host: string) => Promise<boolean>
  /** Called when the configuration file contains new addresses for this server. */
  readonly moved: () => void
}

export type Reconfiguration = {
  /** The configurations that the server knows when it starts. */
  readonly first: Known
  /** Reads configurations for the state machine. */
  readonly reader: ConfigurationReader
  /** The reason why this server must refuse a packet of its leader: it has a newer configuration that cannot be read. */
  readonly unreadableIn: (packet: WirePacket) => string | undefined
  /** The last configuration of the log after it was truncated or replaced. */
  readonly inTree: () => VersionedConfiguration | undefined
  /** The members in the last configuration of the log, or in the files if these are newer. */
  readonly members: () => Membership
  /** The server's configuration. Its list of members, and the `server.N` line of this server in `own`, are always current. */
  readonly config: ServerConfig
  /** All servers whose addresses are known, and this server, even if it is not a member. */
  readonly servers: () => readonly ServerLine[]
  /** Describes the role of this server for the log. */
  readonly roleText: () => string
  /** Computes the configuration that results from a request; undefined if `reconfigEnabled` is false. */
  readonly reconfigure: Reconfigure | undefined
  /** Writes the members into the node `/zookeeper/config`. Must be called before the server serves clients. */
  readonly begins: (timeMs: bigint) => void
  /** Must be called for each transaction that was applied to the tree. */
  readonly delivered: (txn: Txn, isCommitted: boolean) => void
  /** Must be called when this server leads or follows in an established epoch. */
  readonly established: (members: Known | undefined) => void
  /** Resolves when the configuration files have the last committed members, or cannot be written. */
  readonly written: () => Promise<void>
}

const versionOf = ({ epoch, counter }: Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

const zxidOf = (version: bigint): Zxid => ({ epoch: Number(version >> 32n), counter: Number(BigInt.asUintN(32, version)) })

/** Creates the part of a server that handles reconfigurations. */
export const reconfigurationOf = ({
  files,
  config,
  tree,
  log,
  state,
  known: knownNow,
  isOwnHost,
  moved,
}: ReconfigurationOptions): Reconfiguration => {
  const { settings, own, file } = config
  const { reconfigEnabled } = settings
  const self = own.id
  const lineIn = ({ servers }: Membership): ServerLine | undefined => servers.find(({ id }) => id === self)

  /** True if this server listens on all addresses of its machine. A new host in its `server.N` line then needs no restart. */
  const listensEverywhere = settings.quorumListenOnAllIPs || isWildcard(own.host)
  /** The addresses of a line, for comparisons. In lower case, because zkCli.sh converts host names to lower case. */
  const addressesText = ({ host, quorumPort, electionPort }: ServerLine, client: Address | null): string =>
    JSON.stringify([listensEverywhere ? null : host, quorumPort, electionPort, client?.host, client?.port]).toLowerCase()

  const clientAddress = settings.service.clientPort.plain
  /** A reconfiguration opens no plain port on such a server. Only its operator can, in its own files. */
  const keepsTlsOnly = isTlsOnly(settings.service)
  /** The plain client port beside a line without one. With TLS, a port that only the former line has opened must close. */
  const unlistedAddress = own.client !== null && settings.service.clientPort.secure !== null ? null : clientAddress
  /** True if this line contains an address on which this server does not listen yet. The server must then restart. */
  const hasNewAddresses = (line: ServerLine | undefined): boolean =>
    line !== undefined && addressesText(line, keepsTlsOnly ? null : (line.client ?? unlistedAddress)) !== addressesText(own, clientAddress)

  const read = (membership: Membership | undefined): VersionedConfiguration | undefined =>
    membership === undefined ? undefined : configurationOf(membership, hasNewAddresses(lineIn(membership)))
  const inTree = (): VersionedConfiguration | undefined => {
    const membership = reconfigEnabled ? membershipOfTree(tree()) : undefined
    // An initial configuration is only a copy of some server's files. In a backup, it has the addresses of other machines.
    return membership === undefined || isInitial(membership) ? undefined : read(membership)
  }
  const first = membersAtStart(own, configurationOf(settings), inTree())
  const known = (): Known => knownNow() ?? first
  const members = (): Membership => lastMembers(known())

  /**
   * Warns if `reconfigEnabled` is false, although other servers have reconfigured the ensemble. This server then uses the old members in
   * its files, so the ensemble can have two leaders.
   */
  const warnOfNewerMembers = (inLog: Membership | undefined): void => {
    if (
      reconfigEnabled ||
      inLog === undefined ||
      isInitial(inLog) ||
      inLog.version <= settings.version ||
      idsText(inLog) === idsText(settings)
    )
      return
    const remedy = "set reconfigEnabled=true in the configuration of every server"
    log(
      "WARN",
      `the transaction log contains newer members, ${idsText(inLog)}; this server still uses those in ${settings.file}; ${remedy}`,
    )
  }
  warnOfNewerMembers(membershipOfTree(tree()))

  let writing: Promise<void> = Promise.resolve()
  const write = async (membership: Membership): Promise<void> => {
    await writing
    const line = lineIn(membership)
    // A removed server keeps its old files, with which it can start. All other servers write a committed configuration to their files even
    // if the log already contains a later one: the later one may never be committed.
    if (line === undefined) return
    // The line can be that of a dead machine which this one replaces. With it, this server could not start again.
    if (!listensEverywhere && line.host.toLowerCase() !== own.host.toLowerCase() && !(await isOwnHost(line.host))) {
      const remedy = `if it replaces that machine, send reconfig -add with the line of server ${self} in ${settings.file}`
      return log("WARN", `the members list this server at ${line.host}, where it cannot listen, so it keeps its addresses; ${remedy}`)
    }
    // A line without a host for clients is easily written, and would remove clientPortAddress.
    if (own.client === null && clientAddress !== null && !isWildcard(clientAddress.host) && isWildcard(line.client?.host ?? "")) {
      const remedy = `send reconfig -add with ${clientAddress.host} before the client port, or remove clientPortAddress from ${file}`
      return log("WARN", `the members list this server's client port on all addresses, so it keeps its own; ${remedy}`)
    }
    if (keepsTlsOnly && line.client !== null) log("WARN", closedPortWarning(file, line.client))
    try {
      await writeMembers(file, membership, line, files, keepsTlsOnly)
      if (hasNewAddresses(line)) moved()
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error)
      const result = isInitial(membership)
        ? `the version ${membership.version.toString(16)} of the configuration may change after a restart of all servers`
        : hasNewAddresses(line)
          ? "this server keeps its old addresses; make the file and its folder writable, and restart the server"
          : "this server uses them anyway, because they are in the transaction log"
      log("WARN", `cannot write the ${isInitial(membership) ? "" : "new "}members to ${file}: ${why}; ${result}`)
    }
  }

  let announced = settings.version
  const announce = (membership: Membership): void => {
    announced = membership.version
    log(
      "INFO",
      `the new members are ${idsText(membership)}, in version ${membership.version.toString(16)} of the configuration`,
      "Server",
      {
        _tag: "MembersCommitted",
        voters: membership.servers.flatMap(({ id, role }) => (role === "observer" ? [] : id)),
        version: membership.version,
      },
    )
  }

  /** The last result of `config.settings`. */
  let cached: { readonly membership: Membership; readonly settings: ServerConfig["settings"] } | undefined
  return {
    first,
    reader: {
      inTxn: (txn) => read(membershipAfter(txn)),
      inText: (text) => read(membershipIn(text)),
      withVersion,
      haveSameAddresses,
      isForAll: (configuration) => !hasWildcard(configuration),
    },
    unreadableIn: (packet) => {
      if (!reconfigEnabled) return undefined
      if (packet._tag === "NEWLEADER") return whyUnreadable(packet.config, known().last)
      if (!("txn" in packet)) return undefined
      const text = textAfter(packet.txn)
      return text === undefined ? undefined : whyUnreadable(text, known().last, versionOf(packet.txn.zxid))
    },
    inTree,
    members,
    config: {
      ...config,
      get own() {
        return lineIn(members()) ?? own
      },
      get settings() {
        const membership = members()
        if (cached?.membership !== membership) cached = { membership, settings: { ...settings, ...membership } }
        return cached.settings
      },
    },
    // This server's own addresses come from its files, so that users can correct them there.
    servers: () => [...reachableServers(known()).filter(({ id }) => id !== self), own],
    roleText: () => {
      const { servers, file: source } = members()
      const line = lineIn(members())
      return `${(line ?? own).role}, ${line === undefined ? "not " : ""}one of the ${servers.length} servers in ${source}`
    },
    reconfigure: reconfigEnabled
      ? reconfigureOf({ standaloneEnabled: settings.standaloneEnabled, isTlsOnly: keepsTlsOnly, state, members, log })
      : undefined,
    begins: (timeMs) => {
      const { inFiles } = known()
      const written = inTree()
      // A reconfiguration has written the node already.
      if (newest(inFiles, written) === written) return
      setConfiguration(tree(), Buffer.from(inFiles.text), zxidOf(inFiles.version), timeMs)
    },
    delivered: (txn, isCommitted) => {
      const membership = membershipAfter(txn)
      if (membership === undefined) return
      warnOfNewerMembers(membership)
      if (!reconfigEnabled || !isCommitted) return
      announce(membership)
      // Writes the configuration file only after the last step of a reconfiguration. Writing it can make this server restart, and the
      // remaining steps may need this server.
      if (!isStep(txn.payload as Uint8Array)) writing = write(membership)
    },
    established: (now) => {
      if (now === undefined) return
      // The ensemble may have been reconfigured while this server was not connected, or the new epoch commits a change of an earlier one.
      const committed = committedMembers(now)
      if (reconfigEnabled && committed.version > announced && !isInitial(committed)) announce(committed)
      if (committed.version !== settings.version) writing = write(committed)
    },
    written: () => writing,
  }
}
