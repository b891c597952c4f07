/** Checks the recorded traffic of an ensemble. Reads the capture twice: first for a survey, then for the checks. */
import { createReadStream } from "node:fs"
import { open, stat } from "node:fs/promises"
import { pipeline, type Readable } from "node:stream"
import { constants, createGunzip } from "node:zlib"
import { type ServerId, votersOf } from "../../../base/ensemble.ts"
import { NotAudited } from "../../not-audited.ts"
import type { WireEvent, WireResult } from "../audit.ts"
import { wireChecker } from "../checker.ts"
import type { ObservedConnection } from "../observed-connection.ts"
import { runRecorder } from "../observed-run.ts"
import type { WireRule } from "../violation.ts"
import { captureReader } from "./capture-file.ts"
import { isKnownLink, type Segment, segmentIn } from "./segments.ts"
import { type Survey, type Surveyed, surveyOf } from "./survey.ts"
import { tcpStreams } from "./tcp.ts"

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

/** Every two voters have a connection. If the capture lacks one, it may also lack the acknowledgements of a quorum. */
const unseenLink = ({ connections, ensemble, serverAt }: Survey): string | undefined => {
  const voters = ensemble === undefined ? [] : votersOf(ensemble)
  const links = new Set(connections.map(({ caller, connection }) => `${caller} ${serverAt(connection.called)}`))
  for (const one of voters)
    for (const other of voters)
      if (one < other && !links.has(`${one} ${other}`) && !links.has(`${other} ${one}`))
        return `the capture has no connection between servers ${one} and ${other}, so quorums are not checked; record the traffic of all voters`
  return undefined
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
  const unseen = undecided.size === 0 ? unseenLink(survey) : undefined
  const seesAll = undecided.size === 0 && unseen === undefined
  const recorder = records ? runRecorder() : undefined
  const checker = wireChecker({
    recorder,
    ensemble: areServersKnown ? survey.ensemble : undefined,
    accepts,
    isObserved: () => seesAll,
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
  const recorded = recorder && { run: recorder.run(), ensemble: survey.ensemble, isComplete: undecided.size === 0 }
  // With missing packets, these gaps would only be consequences.
  if (undecided.size === 0 && survey.ensemble !== undefined) {
    for (const gap of checker.unexercised()) undecided.add(gap)
    if (unseen !== undefined) undecided.add(unseen)
  }
  return { violations, undecided: [...undecided], ...checker.counts, leaders, ...(recorded && { recorded }) }
}
