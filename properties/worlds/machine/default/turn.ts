/** The host of a default server during one event. It lets the modules of the extensions judge the decisions that it sees. */
import type { PlainData } from "../../../../packages/tla/src/index.ts"
import { type Ensemble, ensembleOf, type Member } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { noMessages } from "../../../../src/protocol/extensions/heartbeats/pacing.ts"
import { extensionOf, type Heartbeat, heartbeatVersion, noId } from "../../../../src/protocol/extensions/messages.ts"
import { peerOf } from "../../../../src/protocol/extensions/peers.ts"
import { proposalOf } from "../../../../src/protocol/server/server.ts"
import type { Input, Output, Settings, State, StepResult } from "../../../../src/protocol/server/state.ts"
import { standing } from "../../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import {
  addressBook,
  committedConfiguration,
  isInitial,
  type Members,
  type VersionedConfiguration,
} from "../../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { nextMembers, turnOf } from "../../../../src/protocol/zookeeper/reconfiguration/plan.ts"
import { type Packet, protocolVersion, type Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { lastZxidOf } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { whole } from "../../../engine/explorer/cached.ts"
import { setOf } from "../../elections/checks/specification.ts"
import { historyOf } from "../../zab/world/world.ts"
import { changesMembers } from "../configurations.ts"
import { positionsOf } from "../events.ts"
import { quorumsOf, votersOf } from "../../elections/checks/specification.ts"
import { foreignId } from "../replacements.ts"
import { Turn, withOrigin } from "../turn.ts"
import type { Ghosts, Position, Sent } from "../world.ts"
import { actionsIn } from "./actions.ts"
import { heartbeatPlace, isAlive, linkTo, withLink } from "./port.ts"
import { hasHeartbeats, type Server, type Stage } from "./world.ts"

/** A notification as the election port sends it. */
export const sentBy = (notification: Notification, sender: Server): Sent => withOrigin(notification, sender, sender.tree.length === 0)

/** A server with a certain loss reports a negative epoch. */
const treeOf = (isEmpty: boolean | undefined, peerEpoch: number): string =>
  isEmpty !== true ? "nodes" : peerEpoch < 0 ? "unknown" : "empty"

const storedId = ({ identity }: Server): number => identity?.id ?? noId
const knownId = (server: Server): number => server.peer?.identity?.id ?? storedId(server)
const isStandalone = (server: Server): boolean => server.isStandalone === true
const lostFilesOf = ({ loss, disk, identity }: Server): PlainData => {
  const history = historyOf(disk).length
  const records = {
    state: loss === undefined ? "intact" : "lost",
    voters: setOf(identity?.voters ?? []),
    former: setOf(identity?.former ?? []),
  }
  return { ...records, history, isCertain: loss?.verdict === "certain", isBackup: loss !== undefined && history > 0 }
}
const lastEpochOf = ({ initial }: Ghosts): number => Math.max(0, ...initial.map(({ epoch }) => epoch))

export class DefaultTurn extends Turn {
  declare readonly stage: Stage
  declare server: Server
  /** The actions of extensions in this event. */
  readonly taken = new Set<string>()

  #change(changed: Partial<Server>): void {
    this.server = { ...this.server, ...changed }
  }

  #read<V>(at: Position, lens: (server: Server) => V): V {
    return at === this.at ? lens(this.server) : this.draft.read(this.stage.layout.server(at), lens)
  }

  #object(property: string, text: string | undefined): void {
    if (text !== undefined) this.#change({ objection: this.server.objection ?? { property, text } })
  }

  #judge(property: string, values: Readonly<Record<string, PlainData>>): void {
    this.#object(property, this.stage.judge(property, this.id, values))
  }

  // The start

  /** Without the file `initialize`, new servers would wait for the standalone one anyway, and their question would decide nothing. */
  protected override isInitialized(): boolean {
    return this.stage.constants.standalone !== undefined
  }

  override start(): void {
    // The standalone server is down for a while before it starts as a member.
    if (this.server.isStandalone === true) {
      this.action = "StopStandalone"
      return this.#change({ isStandalone: false })
    }
    super.start()
    const { constants, configurations } = this.stage
    const { relisted, recordedVoters = [] } = constants
    if (relisted !== undefined && recordedVoters.includes(this.id)) {
      const isNew = this.server.inFiles!.ensemble.members.length > recordedVoters.length
      this.#change({ inFiles: isNew ? configurations.inFilesWith(recordedVoters) : configurations.inFirstFiles(this.id) })
    }
    if (this.#beats) this.beat()
  }

  /** The limit of messages between two beats is never reached, because beats would come in between. Endless messages fail the search. */
  override end(): void {
    const { peer } = this.server
    if (peer?.pacing !== undefined) this.#change({ peer: { ...peer, pacing: noMessages } })
    this.#judgeMembers()
    super.end()
  }

  protected override settings(): Settings {
    const { settings, configurations, constants } = this.stage
    return configurations.settingsOf(settings[this.at]!, this.server.inFiles!, this.server.tree, constants.changes !== undefined)
  }

  protected override knowsIds(): boolean {
    return !this.isApache(this.at)
  }

  override isApache(at: Position): boolean {
    return at + 1 === this.stage.constants.late
  }

  protected override done(before: State | undefined, input: Input | undefined, result: StepResult): void {
    const actions = actionsIn({ ...result, before, input })
    for (const action of actions) this.taken.add(action)
    if (actions.includes("StopWaiting")) this.#judgeGivingUp(result.state)
    if (input?._tag === "Truncated" || input?._tag === "SnapshotInstalled")
      this.inputs.push({ _tag: "LogReplaced", configuration: this.stage.configurations.lastIn(this.server.tree) })
    if (before?.identity?.id === noId && result.state.zab.role === "LEADING") this.#judgeDrawing(result.state)
    if (input?._tag === "IdentityStored") this.#judgeIds()
    super.done(before, input, result)
  }

  // The election port

  get #beats(): boolean {
    return hasHeartbeats(this.stage) && !this.isApache(this.at)
  }

  beat(): void {
    this.feed({ _tag: "Beat", busyMs: 0 })
  }

  override notify(to: number, notification: Notification): void {
    const other = this.positionOf(to)
    if (hasHeartbeats(this.stage)) {
      this.server = withLink(this.server, other, { last: notification })
      if (!isAlive(linkTo(this.server, other))) return
    }
    const sent = sentBy(this.#beats ? { ...notification, version: heartbeatVersion } : notification, this.server)
    this.draft.write(this.stage.layout.wire(this.at, other), sent)
  }

  sendHeartbeat(to: number, heartbeat: Heartbeat): void {
    const other = this.positionOf(to)
    if (linkTo(this.server, other).state === "announced")
      this.draft.write(heartbeatPlace(this.stage, this.at, other), { ...heartbeat, isEmpty: this.server.tree.length === 0 })
  }

  /** Uses a new connection, and repeats the last notification on it. */
  linked(other: Position): void {
    this.server = withLink(this.server, other, { state: "open" })
    const { last } = linkTo(this.server, other)
    if (last !== undefined) this.notify(other + 1, last)
    this.feed({ _tag: "PeerConnected", peer: other + 1 })
  }

  hangUp(other: Position): void {
    this.server = withLink(this.server, other, { state: "closed" })
  }

  readHeartbeat(other: Position): void {
    const place = heartbeatPlace(this.stage, other, this.at)
    const heartbeat = this.draft.read(place, whole)!
    this.draft.write(place, undefined)
    const { tree, reports } = this.server
    const [from, isEmpty] = [other + 1, tree.length === 0]
    const report = reports?.[from]
    if (isEmpty && report !== undefined)
      this.#change({ reports: { ...reports, [from]: { ...report, tree: treeOf(heartbeat.isEmpty, heartbeat.peerEpoch) } } })
    this.feed({ _tag: "HeartbeatReceived", from, heartbeat, isEmpty })
  }

  override hear(input: Extract<Input, { _tag: "Notified" }>): void {
    const { origin, notification } = input
    const isEmpty = this.server.tree.length === 0
    if (isEmpty && origin !== undefined) {
      const tree = treeOf(origin.isEmpty, notification.notification.peerEpoch)
      const report = { id: origin.id, tree, isBackup: origin.restored !== undefined }
      this.#change({ reports: { ...this.server.reports, [notification.from]: report } })
    }
    if (this.#beats && notification.notification.version === heartbeatVersion)
      this.server = withLink(this.server, notification.from - 1, { state: "announced" })
    this.feed({ ...input, isEmpty })
  }

  // The quorum port

  override send(id: number, packet: Packet): void {
    const { peer, isLost } = this.server
    const sent = packet._tag === "PING" ? extensionOf(packet.zxid) : undefined
    if (sent?._tag === "EnsembleId") this.#judge("IdIsRecorded", { self: 1, id: [sent.value], stored: [storedId(this.server)] })
    if (sent?._tag === "Confirmation") {
      if (isLost === true) this.#object("LostCountsForNothing", `server ${this.id} has lost files, but confirms its leader`)
      return this.transmit(id, packet)
    }
    // Apache's learners log the transactions that follow the snapshot of a new leader again. The simulated disk has them already.
    const isEstablishing = this.before?.zab.phase === "SYNCHRONIZATION" && peer?.zab.phase === "BROADCAST"
    if (packet._tag === "PROPOSAL" ? packet.isRepeated === true : packet._tag === "COMMIT" && isEstablishing) return
    super.send(id, "acceptedEpoch" in packet && this.isApache(this.at) ? { ...packet, protocolVersion } : packet)
  }

  override readLog(output: Extract<Output, { _tag: "ReadLog" }>): void {
    const { log } = this.server.disk
    const { learner, packet } = output
    const from = log.findLastIndex(({ zxid }) => Zxid.compare(zxid, packet.lastZxid) <= 0)
    if (from < 0 || this.stage.constants.readsLogs !== true) return super.readLog(output)
    this.inputs.unshift({ _tag: "LogRead", learner, packet, txns: log.slice(from) })
  }

  // Leases

  confirm(): void {
    this.#change({ confirms: this.draft.read(this.stage.layout.ghosts, lastEpochOf) })
    this.feed({ _tag: "ConfirmationRequested" })
  }

  leadConfirmed(): void {
    const { confirms = Number.POSITIVE_INFINITY, peer } = this.server
    if (confirms > peer!.zab.epoch)
      this.#object(
        "ConfirmsOnlyLatest",
        `server ${this.id} confirms epoch ${peer!.zab.epoch}, but epoch ${confirms} was established at the request`,
      )
  }

  // Repair

  /** A server counts as present if it has ever been heard, because its last notification can be outdated. */
  #judgeGivingUp({ peers, election }: State): void {
    const present = positionsOf(this.stage).filter((at) => at === this.at || peerOf(peers, at + 1).last !== undefined)
    const view = { "#fn": present.map((at) => [at + 1, this.#read(at, lostFilesOf)]) }
    this.#judge("MayGiveUp", { view, voters: votersOf(election.settings.ensemble) })
  }

  // Identity

  /** The volume of another ensemble keeps its id. */
  #judgeIds(): void {
    const stored = positionsOf(this.stage).map((at) => this.#read(at, storedId))
    this.#judge("OneId", { Server: setOf(stored.flatMap((id, at) => (id === foreignId ? [] : [at + 1]))), stored })
  }

  /** A leader has drawn its id if no other server has it. */
  #judgeDrawing({ identity, zab: { learners, settings } }: State): void {
    if (identity === undefined || identity.id === noId) return
    const idOf = (id: number): number => this.#read(id - 1, knownId)
    if (positionsOf(this.stage).some((at) => at !== this.at && idOf(at + 1) === identity.id)) return
    const synchronized = settings.ensemble.members.filter((_, at) => learners[at]?.progress === "SERVING")
    this.#judge("MayDraw", {
      self: this.id,
      Voter: votersOf(settings.ensemble),
      learners: { "#fn": [[this.id, setOf(synchronized.map(({ id }) => ({ server: id, id: idOf(id) })))]] },
    })
  }

  startAnew(): void {
    const { peer, tree, todo, loss, identity, reports = {} } = this.server
    const { id = noId } = todo.findLast((task) => task._tag === "StoreIdentity") ?? identity ?? {}
    const { ensemble } = peer!.election.settings
    this.#judge("MayStartAnew", {
      Voter: votersOf(ensemble),
      Quorums: quorumsOf(ensemble),
      view: {
        self: this.id,
        files: { id, tree: tree.length > 0 ? "nodes" : loss?.verdict === "certain" ? "unknown" : "empty" },
        reports: { "#fn": Object.entries(reports).map(([from, report]) => [Number(from), report]) },
      },
    })
    this.#change({ startsAnew: true })
  }

  // Bootstrap

  override askStandalone({ servers }: { readonly servers: readonly number[] } = { servers: [] }): void {
    const { standalone } = this.stage.constants
    if (standalone === undefined || !servers.includes(standalone) || !this.#read(standalone - 1, isStandalone)) return super.askStandalone()
    this.#change({ hasFound: true })
    this.inputs.unshift({ _tag: "StandaloneFound", zxids: { [standalone]: lastZxidOf(this.stage.zab.initialHistory) } })
  }

  established(members: Members | undefined): void {
    this.#keep(members && committedConfiguration(members))
    // The vote that has founded the ensemble would hide its history from a server that has lost its files.
    for (const other of positionsOf(this.stage))
      if (this.#beats && linkTo(this.server, other).last?.peerEpoch === 0)
        this.server = withLink(this.server, other, { last: standing(this.server.peer!.election) })
    const { standalone } = this.stage.constants
    if (standalone === undefined || this.server.peer?.zab.role !== "LEADING") return
    const written = this.server.tree.filter(({ zxid }) => zxid.epoch === 0).length
    this.#judge("StandaloneWritesStay", {
      first: 1,
      Old: 2,
      history: [written, this.stage.zab.initialHistory.length],
      mode: this.#read(standalone - 1, isStandalone) ? "standalone" : "member",
    })
  }

  // The members

  /**
   * A server can call its leader. While its disk is idle, it goes by the last configuration in its log, or by that of its files if that one
   * is newer.
   */
  #judgeMembers(): void {
    const { peer, disk, todo } = this.server
    if (peer?.members === undefined) return
    const { epoch, leader } = peer.zab
    if (peer.zab.role === "FOLLOWING" && epoch === 0 && !addressBook(peer.members).some(({ ensemble }) => ensemble.positions.has(leader)))
      this.#object("KnowsItsMembers", `server ${this.id} follows server ${leader}, whose address it lacks`)
    if (todo.length > 0) return
    const { last, inFiles, borrowed } = peer.members
    const inLog = this.stage.configurations.lastIn(historyOf(disk))
    const right = inLog === undefined || (!isInitial(inFiles) && inFiles.version > inLog.version) ? inFiles : inLog
    const othersIn = ({ members }: Ensemble): string =>
      members.flatMap(({ id, role }) => (id !== this.id && role === "participant" ? id : [])).join(", ")
    // A learner keeps the members with which its role began, and the rule CountsLastConfiguration checks a leader.
    const counted = peer.zab.role !== "LOOKING" || borrowed !== undefined ? last.ensemble : peer.zab.settings.ensemble
    if (last.version !== right.version || othersIn(counted) !== othersIn(right.ensemble))
      this.#object(
        "KnowsItsMembers",
        `server ${this.id} counts the voters ${othersIn(counted)} of ${last.text}, but has ${othersIn(right.ensemble)} in ${right.text}`,
      )
  }

  /** A removed server keeps its files. */
  #keep(configuration: VersionedConfiguration | undefined): void {
    if (configuration?.ensemble.positions.has(this.id) === true) this.#change({ inFiles: configuration })
  }

  override deliver(txn: Txn, isCommitted = false): void {
    super.deliver(txn)
    if (isCommitted) this.#keep(this.stage.configurations.inTxn(txn))
  }

  /** Proposes these members, or the next step toward them. Returns false if the leader must refuse. */
  reconfigure(members: readonly Member[]): boolean {
    const peer = this.server.peer!
    const { last } = peer.members!
    const after = ensembleOf(members)
    if (turnOf(members, peer.zab, last.version, undefined, changesMembers) === "blocked") return false
    const next = nextMembers(peer.zab, { before: last.ensemble, after, participantsMin: 2 })
    if (typeof next === "string") return false
    const input = proposalOf(peer, () =>
      this.stage.configurations.payloadOf(this.id, ensembleOf(next.members.toSorted((one, other) => one.id - other.id)), false),
    )
    if (input !== undefined) this.feed(input)
    return input !== undefined
  }
}
