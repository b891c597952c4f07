/**
 * Reads a capture for the first time, to find the complete connections, the ports of each server, and the voters. The checks need these
 * facts from the first packet on: for example, a missing ACK is no violation if a later part of its connection is missing.
 */
import type { Ensemble, ServerId } from "../../../base/ensemble.ts"
import { isMembershipKey, type Membership, readMembership } from "../../../server/config/membership.ts"
import { parseProperties } from "../../../server/config/properties.ts"
import type { WirePacket } from "../../../wire/quorum-packet-contents.ts"
import { electionReader, isTls, quorumReader, type StreamReader } from "../readers.ts"
import { type Segment } from "./segments.ts"
import { type TcpConnection, tcpStreams } from "./tcp.ts"

/** The facts about a connection. */
export type Surveyed = {
  readonly connection: TcpConnection
  kind: "quorum" | "election" | "other"
  /** The calling server, if it has named itself. */
  caller?: ServerId
  isEncrypted: boolean
  /** True if the capture lacks a part. */
  isLost: boolean
  isClosed: boolean
  /** The time of the last segment of the called server. It confirms everything that the caller has sent before. */
  confirmedMs: number
}

export type Survey = {
  readonly connections: readonly Surveyed[]
  /** Undefined if the capture names no members, or different ones. */
  readonly ensemble: Ensemble | undefined
  /** True if the capture names members without a common address, so that the same id can stand for several servers. */
  readonly hasSeveralEnsembles: boolean
  /** The server that listens at this address; undefined if it is unknown. */
  readonly serverAt: (address: string) => ServerId | undefined
}

/** The first bytes of a caller: the version of an election handshake, or the type of FOLLOWERINFO or OBSERVERINFO. */
const beginnings: readonly (readonly [bytes: string, kind: Surveyed["kind"]])[] = [
  ["ffffffffffff0000", "election"],
  ["ffffffffffff0001", "election"],
  ["0000000b", "quorum"],
  ["00000010", "quorum"],
  ["5f24350135", "quorum"],
]

/** The number of bytes that `kindOf` needs. */
const kindBytes = 8

const kindOf = (bytes: Uint8Array): Surveyed["kind"] => {
  const hex = Buffer.from(bytes.subarray(0, kindBytes)).toString("hex")
  return beginnings.find(([beginning]) => hex.startsWith(beginning))?.[1] ?? "other"
}

const partsOf = (address: string): readonly [host: string, port: number] => {
  const [host = "", port] = address.split(" ")
  return [host, Number(port)]
}

/** The number of groups of memberships that have an address in common, directly or through others. */
const groupsOf = (memberships: Iterable<Membership>): number => {
  let groups: (readonly string[])[] = []
  for (const { servers } of memberships) {
    // In an ensemble of two servers, each may know its own address by another name.
    if (servers.length < 3) continue
    const addresses = servers.map(({ host, quorumPort }) => `${host} ${quorumPort}`)
    const linked = groups.filter((group) => group.some((address) => addresses.includes(address)))
    groups = [...groups.filter((group) => !linked.includes(group)), [...addresses, ...linked.flat()]]
  }
  return groups.length
}

const shapeOf = ({ members }: Ensemble): string => JSON.stringify(members)

/** Starts a survey. `read` must be called for each segment, and `end` at the end of the capture. */
export const surveyOf = (): { readonly read: (segment: Segment) => void; readonly end: () => Survey } => {
  const connections: Surveyed[] = []
  const memberships = new Map<string, Membership>()
  /** The addresses from which each server has called others. */
  const hosts = new Map<ServerId, Set<string>>()
  const readers = new Map<number, (isCaller: boolean, bytes: Uint8Array) => void>()
  /** The first bytes of callers that have not sent enough yet. */
  const beginningOf = new Map<number, Buffer>()

  const learnConfiguration = (text: string): void => {
    if (text === "" || memberships.has(text)) return
    const entries = parseProperties(text).entries.filter(({ key }) => isMembershipKey(key))
    const { membership } = readMembership({ file: "capture", version: 0n, entries })
    if (membership !== undefined && membership.servers.length > 0) memberships.set(text, membership)
  }
  const learnHost = (server: ServerId | "anonymous", surveyed: Surveyed): void => {
    if (server === "anonymous") return
    surveyed.caller = server
    const known = hosts.get(server) ?? new Set()
    hosts.set(server, known.add(partsOf(surveyed.connection.caller)[0]))
  }

  /** Reads only the messages that name members. */
  const readerOf = (surveyed: Surveyed): ((isCaller: boolean, bytes: Uint8Array) => void) => {
    const { kind } = surveyed
    if (kind === "election") {
      const both = [electionReader(false), electionReader(true)] as const
      return (isCaller, bytes) =>
        void both[isCaller ? 1 : 0].read(bytes, (item) => {
          if (item._tag === "Handshake") learnHost(item.handshake.sid, surveyed)
          else if (item._tag === "Notification" && item.notification._tag === "Decoded")
            learnConfiguration(item.notification.value.configuration)
        })
    }
    let leader: StreamReader<WirePacket> | undefined = quorumReader("leader")
    let learner: StreamReader<WirePacket> | undefined = quorumReader("learner")
    return (isCaller, bytes) => {
      if (kind === "other") return
      if (isCaller)
        learner?.read(bytes, (packet) => {
          learner = undefined
          if ("serverId" in packet) learnHost(packet.serverId, surveyed)
        })
      else
        leader?.read(bytes, (packet) => {
          if (packet._tag !== "NEWLEADER") return
          learnConfiguration(packet.config)
          leader = undefined
        })
    }
  }

  const read = tcpStreams({
    opened: (connection) => {
      const isLost = !connection.hasBeginning
      connections.push({ connection, kind: "other", isEncrypted: false, isLost, isClosed: false, confirmedMs: 0 })
    },
    segment: ({ index }, isCaller, timeMs) => {
      const surveyed = connections[index]
      if (surveyed !== undefined && !isCaller) surveyed.confirmedMs = timeMs
    },
    data: (connection, isCaller, piece) => {
      const { index } = connection
      const surveyed = connections[index]
      if (surveyed === undefined) return
      const reader = readers.get(index)
      if (reader !== undefined) return reader(isCaller, piece)
      // The caller sends first.
      if (!isCaller) return
      const bytes = Buffer.concat([beginningOf.get(index) ?? Buffer.alloc(0), piece])
      beginningOf.set(index, bytes)
      if (bytes.length < kindBytes) return
      beginningOf.delete(index)
      surveyed.kind = kindOf(bytes)
      surveyed.isEncrypted = isTls(bytes)
      const created = readerOf(surveyed)
      readers.set(index, created)
      created(isCaller, bytes)
    },
    lost: ({ index }) => {
      const surveyed = connections[index]
      if (surveyed !== undefined) surveyed.isLost = true
    },
    closed: ({ index }) => {
      const surveyed = connections[index]
      if (surveyed !== undefined) surveyed.isClosed = true
      readers.delete(index)
    },
  })

  const serverAt = (address: string): ServerId | undefined => {
    const [host, port] = partsOf(address)
    const lines = [...memberships.values()].flatMap(({ servers }) => servers)
    const here = lines.filter(({ quorumPort, electionPort }) => quorumPort === port || electionPort === port)
    const ids = new Set(here.map(({ id }) => id))
    if (ids.size === 1) return [...ids][0]
    return here.find((line) => line.host === host || hosts.get(line.id)?.has(host) === true)?.id
  }

  return {
    read,
    end: () => {
      const shapes = new Map([...memberships.values()].map(({ ensemble }) => [shapeOf(ensemble), ensemble]))
      const ensemble = shapes.size === 1 ? [...shapes.values()][0] : undefined
      // A connection without its first bytes has the kind of its port.
      const kinds = new Map(connections.flatMap(({ connection, kind }) => (kind === "other" ? [] : [[connection.called, kind] as const])))
      const lines = [...memberships.values()].flatMap(({ servers }) => servers)
      for (const surveyed of connections) {
        if (!surveyed.isLost || surveyed.kind !== "other") continue
        for (const address of [surveyed.connection.called, surveyed.connection.caller]) {
          const [, port] = partsOf(address)
          const isQuorum = kinds.get(address) === "quorum" || lines.some(({ quorumPort }) => quorumPort === port)
          const isElection = kinds.get(address) === "election" || lines.some(({ electionPort }) => electionPort === port)
          if (isQuorum || isElection) surveyed.kind = isQuorum ? "quorum" : "election"
        }
      }
      return { connections, ensemble, hasSeveralEnsembles: groupsOf(memberships.values()) > 1, serverAt }
    },
  }
}
