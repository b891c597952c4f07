/** Checks the recorded traffic of an ensemble. Reads the capture twice: first for a survey, then for the checks. */
import { createReadStream } from "node:fs"
import { open, stat } from "node:fs/promises"
import { pipeline, type Readable } from "node:stream"
import { constants, createGunzip } from "node:zlib"
import type { Ensemble, ServerId } from "../../../base/ensemble.ts"
import { isMembershipKey, type Membership, readMembership } from "../../../server/config/membership.ts"
import { parseProperties } from "../../../server/config/properties.ts"
import type { WirePacket } from "../../../store/wire/quorum-packet-contents.ts"
import { NotAudited } from "../../not-audited.ts"
import type { WireEvent, WireResult } from "../audit.ts"
import { wireChecker } from "../checker.ts"
import type { ObservedConnection } from "../observed-connection.ts"
import { runRecorder } from "../observed-run.ts"
import { electionReader, isTls, quorumReader, type StreamReader } from "../readers.ts"
import type { WireRule } from "../violation.ts"
import { captureReader, isKnownLink, type Segment, segmentIn } from "./capture-file.ts"
import { type TcpConnection, tcpStreams } from "./tcp.ts"

type CaptureOptions = {
  readonly accepts?: ReadonlySet<WireRule>
  /** True to record the packets, so that they can be compared with the specification. */
  readonly records?: boolean
  readonly onEvent: (event: WireEvent) => void
}

const pieceBytes = 2 ** 20

/** The first bytes of a file that was compressed with gzip. */
const gzipMagic = Buffer.from([0x1f, 0x8b])

/** The content of a capture file, which can be compressed with gzip. The end of a compressed file may be missing, as that of any capture. */
const contentOf = async (file: string): Promise<Readable> => {
  const opened = await open(file)
  const { buffer, bytesRead } = await opened.read(Buffer.alloc(gzipMagic.length), 0, gzipMagic.length, 0).finally(() => opened.close())
  const content = createReadStream(file, { highWaterMark: pieceBytes })
  if (bytesRead < gzipMagic.length || !gzipMagic.equals(buffer)) return content
  // Unlike `pipe`, `pipeline` also closes the file if the reader ends early. The reader gets the errors.
  return pipeline(content, createGunzip({ chunkSize: pieceBytes, finishFlush: constants.Z_SYNC_FLUSH }), () => undefined)
}

/** Calls `each` for all TCP segments. Returns the link types that cannot be read. @throws NotAudited if the file cannot be read */
const readSegments = async (file: string, each: (segment: Segment) => void): Promise<ReadonlySet<number>> => {
  const unknownLinks = new Set<number>()
  const push = captureReader((frame) => {
    const segment = segmentIn(frame)
    if (segment !== undefined) each(segment)
    else if (!isKnownLink(frame.linkType)) unknownLinks.add(frame.linkType)
  })
  try {
    if (!(await stat(file)).isFile()) throw new NotAudited("is no regular file; save the capture first, because the audit reads it twice")
    for await (const piece of await contentOf(file)) push(piece as Buffer)
    return unknownLinks
  } catch (error) {
    if (error instanceof NotAudited) throw new NotAudited(`${file}: ${error.message}`)
    if (!(error instanceof Error)) throw error
    if ("syscall" in error) throw new NotAudited(`${file}: ${error.message}`)
    throw "code" in error && String(error.code).startsWith("Z_")
      ? new NotAudited(`${file}: the compressed file is damaged; copy it again`)
      : error
  }
}

/** The reasons why parts of the capture cannot be checked. */
const undecidedIn = ({ connections, ensemble }: Survey): readonly string[] => {
  const known = connections.filter(({ kind }) => kind !== "other")
  const count = (without: string, { length }: readonly unknown[]): readonly string[] =>
    length === 0 ? [] : [`the capture lacks ${without} of ${length} of ${known.length} connections`]
  if (known.length === 0) {
    const encrypted = connections.some(({ isEncrypted }) => isEncrypted) ? " that are not encrypted" : ""
    return [`the capture has no connections between servers${encrypted}; record the quorum port and the election port of all servers`]
  }
  return [
    ...count(
      "the beginning",
      known.filter(({ connection }) => !connection.hasBeginning),
    ),
    ...count(
      "a part",
      known.filter(({ connection, isLost }) => isLost && connection.hasBeginning),
    ),
    ...(ensemble === undefined
      ? ["the capture does not show the members of the ensemble, or they change, so quorums are not checked"]
      : []),
  ]
}

/** Checks a capture. @throws NotAudited */
export const auditCapture = async (file: string, { accepts, records = false, onEvent }: CaptureOptions): Promise<WireResult> => {
  const { read: learn, end } = surveyOf()
  const unknownLinks = await readSegments(file, learn)
  const survey = end()
  if (survey.hasSeveralEnsembles)
    throw new NotAudited(`${file}: contains several ensembles; record only one, for example with the hosts of its servers in the filter`)
  const leaders = new Map<number, ServerId>()
  const undecided = new Set(undecidedIn(survey))
  if (unknownLinks.size > 0)
    undecided.add(`the audit cannot read frames of link type ${[...unknownLinks].join(", ")}; record them with tcpdump -i any`)
  let violations = 0
  let nowMs = 0

  const listeners = survey.connections.map(({ connection }) => survey.serverAt(connection.called) ?? survey.serverAt(connection.caller))
  const areServersKnown = survey.connections.every(({ kind }, index) => kind !== "quorum" || listeners[index] !== undefined)
  if (!areServersKnown && survey.ensemble !== undefined)
    undecided.add("the capture does not show the address of each leader, so quorums are not checked; also record the election ports")
  const recorder = records ? runRecorder() : undefined
  const checker = wireChecker({
    recorder,
    ensemble: areServersKnown ? survey.ensemble : undefined,
    accepts,
    isObserved: () => false,
    onViolation: (violation) => {
      violations += 1
      onEvent({ event: "violation", ...violation })
    },
    onUnreadable: (what) => void undecided.add(what),
    onLeader: (server, epoch) => {
      leaders.set(epoch, server)
      onEvent({ event: "leader", server, epoch, timeMs: nowMs })
    },
  })
  const observe = ({ connection, kind, isLost }: Surveyed): ObservedConnection | undefined => {
    // An unknown server gets a negative id, so that its connections still belong together.
    const server = listeners[connection.index] ?? -1 - survey.connections.findIndex((one) => one.connection.called === connection.called)
    return kind === "other" ? undefined : kind === "quorum" ? checker.quorum(server, isLost) : checker.election(server)
  }
  /** Connections without a beginning exist before the first packet. */
  const observed = survey.connections.map((surveyed) => {
    const one = surveyed.connection.hasBeginning ? undefined : observe(surveyed)
    one?.lost()
    return one
  })
  /** The open ends of connections, by time. Later packets of the learner may be missing. */
  const openEnds = survey.connections.filter(({ isClosed }) => !isClosed).toSorted((a, b) => b.confirmedMs - a.confirmedMs)

  const read = tcpStreams({
    opened: ({ index, hasBeginning }) => {
      const surveyed = survey.connections[index]
      if (hasBeginning && surveyed !== undefined) observed[index] = observe(surveyed)
    },
    data: ({ index }, isCaller, bytes, timeMs) => void observed[index]?.read(isCaller, bytes, timeMs),
    lost: ({ index }) => observed[index]?.lost(),
    closed: ({ index }) => observed[index]?.closed(),
  })
  await readSegments(file, (segment) => {
    nowMs = segment.timeMs
    for (let next = openEnds.at(-1); next !== undefined && next.confirmedMs < nowMs; next = openEnds.at(-1)) {
      observed[next.connection.index]?.lost()
      openEnds.pop()
    }
    read(segment)
  })
  if (checker.counts.packets === 0) undecided.add("the capture has no packets that can be checked; record the quorum ports of all servers")
  const recorded = recorder && { run: recorder.run(), ensemble: survey.ensemble }
  return { violations, undecided: [...undecided], ...checker.counts, leaders, ...(recorded && { recorded }) }
}

// Reads a capture for the first time, to find the complete connections, the ports of each server, and the voters. The checks need these facts
// from the first packet on: for example, a missing ACK is no violation if a later part of its connection is missing.

/** The facts about a connection. */
type Surveyed = {
  readonly connection: TcpConnection
  kind: "quorum" | "election" | "other"
  isEncrypted: boolean
  /** True if the capture lacks a part. */
  isLost: boolean
  isClosed: boolean
  /** The time of the last segment of the called server. It confirms everything that the caller has sent before. */
  confirmedMs: number
}

type Survey = {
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
const surveyOf = (): { readonly read: (segment: Segment) => void; readonly end: () => Survey } => {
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
  const learnHost = (server: ServerId | "anonymous", address: string): void => {
    if (server === "anonymous") return
    const known = hosts.get(server) ?? new Set()
    hosts.set(server, known.add(partsOf(address)[0]))
  }

  /** Reads only the messages that name members. */
  const readerOf = ({ connection, kind }: Surveyed): ((isCaller: boolean, bytes: Uint8Array) => void) => {
    if (kind === "election") {
      const both = [electionReader(false), electionReader(true)] as const
      return (isCaller, bytes) =>
        void both[isCaller ? 1 : 0].read(bytes, (item) => {
          if (item._tag === "Handshake") learnHost(item.handshake.sid, connection.caller)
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
          if ("serverId" in packet) learnHost(packet.serverId, connection.caller)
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
