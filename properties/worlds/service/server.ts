/** The real service of one server, with its tree and its queue of deliveries. It is called as in src/server, and traced as there. */
import * as Effect from "effect/Effect"
import { type Sizes, usualSizes } from "../../../src/base/sizes.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import { readConnectResponse } from "../../../src/request/connect.ts"
import { readReplyHeader } from "../../../src/request/reply.ts"
import { deliveriesOf } from "../../../src/server/extensions/holds/deliveries.ts"
import type { FailOverEvent } from "../../../src/server/tracing/failover-event.ts"
import { beginFailOverTrace } from "../../../src/server/tracing/failover-tracing.ts"
import type { Settings } from "../../../src/service/dependencies.ts"
import type { FailOver } from "../../../src/service/extensions/extended-service.ts"
import { isMove } from "../../../src/service/ordering/ordering.ts"
import type { Client } from "../../../src/service/service.ts"
import { noThrottle } from "../../../src/service/throttle.ts"
import { apply, type Applied, emptyApplied, lastZxid } from "../../../src/store/tree/apply.ts"
import { largestTree } from "../../../src/store/tree/limits.ts"
import { poolOf } from "../../../src/store/tree/pool.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { handshakeFrame, requestFrame } from "../../../src/testing/frames.ts"
import * as Jute from "../../../src/wire/jute.ts"
import { type Call, type ClientPacket, type Input, type Output, type Packet, type Txn, txnOf, wellFormed } from "./messages.ts"
import { type Scenario, tickMs } from "./script.ts"

/** The outputs of a call, and its lines in the trace for module FailOverTrace. */
export type Reaction = { readonly outputs: readonly Output[]; readonly trace: readonly FailOverEvent[] }

export type Server = (call: Call) => Reaction

const ignore = (): undefined => undefined

const settingsOf = (serverId: number, { settings }: Scenario): Settings => ({
  serverId,
  tickTimeMs: tickMs,
  minSessionTimeoutMs: 2 * tickMs,
  maxSessionTimeoutMs: 20 * tickMs,
  localSessions: false,
  localSessionsUpgrade: false,
  requiredSchemes: [],
  lengthMax: 2 ** 20,
  multiRead: { operationsMax: 0, bytesMax: 0 },
  identityBytesMax: 2 ** 16,
  containers: { checkIntervalMs: 60_000, perMinuteMax: 10_000, neverUsedMs: 0 },
  throttle: noThrottle,
  ttlOf353Enabled: false,
  expired: ignore,
  prepare: {
    pool: poolOf({ bytesMax: 2 ** 36, reserveBytes: 0, heapBytesMax: 2 ** 36, freeBytesMin: 0 }),
    skipAcl: false,
    extendedTypesEnabled: true,
    enforceQuota: false,
    reconfigure: undefined,
    closeSessionTxnEnabled: true,
    digestEnabled: false,
    txnBytesMax: 2 ** 20,
    limits: largestTree,
    refused: ignore,
    schemes: ["ip"],
    anySaslUser: undefined,
    x509SuperUser: undefined,
  },
  ...settings,
})

/** Time stands still between ticks, so notices need not save any. */
const anyNotice = { noticeSavingMsMin: 0, noticeSavingShareMin: 0 }

/** Buffers are small, because an exploration creates many thousands of services. */
const sizesOf = ({ sizes }: Scenario): Sizes => ({
  ...usualSizes,
  prepare: { ...usualSizes.prepare, sharedArrayBytes: 1024, transactionBytesMin: 128 },
  service: {
    ...usualSizes.service,
    ...anyNotice,
    copyBlockBytes: 256,
    sharedCopyBytesMax: 128,
    firstFrameBytes: 128,
    latenciesMax: 1,
    ...sizes,
  },
})

const lengthBytes = 4

/** The trace of the present call, which all servers share. */
const trace: FailOverEvent[] = []

const createService = Effect.runSync(
  beginFailOverTrace({ begin: () => Effect.void, write: (line) => void trace.push(line as FailOverEvent) }, 0),
)

/** The inputs in which the state machine calls the service. It queues the proposals of these calls. */
const steps: ReadonlySet<Input["_tag"]> = new Set(["Serve", "Suspend", "CatchUp", "Commit", "Confirmed", "Logged"])

/** Starts a process. `first` is its call `Start`. */
export const startServer = (id: number, scenario: Scenario, first: Call): Server => {
  const sizes = sizesOf(scenario)
  const settings = settingsOf(id, scenario)
  const result = emptyApplied()
  let call = first
  let outputs: Output[] = []
  let tree = emptyTree()
  /** The last proposal, while this server leads. */
  let proposed: Zxid.Zxid | undefined
  let isStepping = false
  const queued: ((zxid: Zxid.Zxid) => Uint8Array)[] = []
  const postponed: (() => void)[] = []
  const clients = new Map<string, Client>()
  const endedLinks = new Map<number, number>()

  const send = (to: number | undefined, packet: Packet): void => void outputs.push({ _tag: "Send", to, packet })
  const count = (name: string): void => void outputs.push({ _tag: "Counted", name })
  const proposeQueued = (): void => {
    isStepping = true
    for (let make = queued.shift(); make !== undefined; make = queued.shift()) {
      if (proposed === undefined) continue
      proposed = { ...proposed, counter: proposed.counter + 1 }
      outputs.push({ _tag: "Proposed", txn: txnOf(proposed, make(proposed)) })
    }
    isStepping = false
  }

  const failOver: FailOver = {
    leaderServes: true,
    confirmLead: () => void outputs.push({ _tag: "ConfirmationRequested" }),
    isQuorumWith: (server) => server !== id && server <= 3,
    isLeftOut: () => false,
    report: (sessions) => send(undefined, { _tag: "ECHO", purpose: "regular", sessions }),
    poll: (learner) => send(learner, { _tag: "PING", purpose: "poll" }),
    lastNotice: () => call.notice,
    proposals: () => call.proposals,
    allRecordMoves: () => scenario.plainServer === undefined,
  }
  const service = createService(
    settings,
    {
      wallClockMs: () => 1_700_000_000_000 + call.nowMs,
      elapsedMs: () => call.nowMs,
      tree: () => tree,
      nextTurn: (work) => void postponed.push(work),
      authentication: { authenticate: ignore, sasl: undefined },
      propose: (make) => {
        queued.push(make)
        if (!isStepping) proposeQueued()
      },
      forward: (request) => send(undefined, { _tag: "REQUEST", request: { ...request, request: request.request.slice() } }),
      revalidate: (session) => send(undefined, { _tag: "REVALIDATE", session }),
      answerSync: (learner) => send(learner, { _tag: "SYNC" }),
      failOver: scenario.plainServer === id ? undefined : failOver,
    },
    sizes,
  )

  const applyToTree = (payload: Uint8Array): Applied => wellFormed(apply(tree, Jute.readerOf(payload), result))
  const deliveries = deliveriesOf({
    isHolding: service.isHolding,
    turnBytes: Number.POSITIVE_INFINITY,
    nextTurn: ignore,
    apply: ({ zxid, payload }, isCommitted) => {
      if (isCommitted) service.committing(zxid)
      service.applying(payload as Uint8Array)
      const applied = applyToTree(payload as Uint8Array)
      if (proposed !== undefined && isMove(applied.txn)) count("RecordMove")
      service.applied(applied)
    },
  })
  const replaceTree = (history: readonly Txn[]): void => {
    service.treeReplaced()
    deliveries.applyAll()
    tree = emptyTree()
    for (const { payload } of history) applyToTree(payload)
  }

  const read = (connection: string, frame: Uint8Array): void => {
    const client = clients.get(connection)
    client?.frame(frame, lengthBytes, frame.length, client.costOf(frame, lengthBytes, frame.length))
  }
  const accept = (connection: string): void => {
    let isGreeted = false
    const client = service.accept({
      address: "127.0.0.1",
      port: 0,
      identities: [],
      send: (frame) => {
        const reader = Jute.readerOf(frame, lengthBytes)
        if (isGreeted) outputs.push({ _tag: "Frame", connection, header: wellFormed(readReplyHeader(reader)) })
        else outputs.push({ _tag: "Greeted", connection, session: wellFormed(readConnectResponse(reader)).sessionId })
        isGreeted = true
      },
      close: (reason) => void outputs.push({ _tag: "Closed", connection, reason }),
      pause: () => void outputs.push({ _tag: "Paused", connection, isPaused: true }),
      resume: () => void outputs.push({ _tag: "Paused", connection, isPaused: false }),
    })
    if (client === undefined) outputs.push({ _tag: "Closed", connection, reason: "not_served" })
    else clients.set(connection, client)
  }

  const receive = (from: number, packet: ClientPacket): void => {
    switch (packet._tag) {
      case "REQUEST":
        return service.forwarded(from, packet.request)
      case "SYNC":
        return service.synced()
      case "REVALIDATE": {
        const link = endedLinks.get(from)
        // The answer goes to the link of its question.
        return service.revalidate(from, packet.session, (isValid, after) => {
          if (endedLinks.get(from) === link) send(from, { _tag: "REVALIDATED", session: packet.session.sessionId, isValid, after })
        })
      }
      case "REVALIDATED":
        return service.revalidated(packet.session, packet.isValid, packet.after)
      case "PING":
        return send(undefined, { _tag: "ECHO", purpose: packet.purpose, sessions: service.takeTouched() })
      case "ECHO":
        service.touched(from, packet.sessions)
        if (packet.purpose === "poll") service.polled(from)
    }
  }

  const take = (input: Input): void => {
    switch (input._tag) {
      case "Start":
        return input.txns.forEach(({ payload }) => applyToTree(payload))
      case "Serve":
        proposed = input.mode === "leader" ? { epoch: input.epoch, counter: 0 } : undefined
        deliveries.applyAll()
        service.serve(input.mode, input.epoch)
        return service.isHolding() ? count("AwaitBarrier") : undefined
      case "Suspend":
        proposed = undefined
        service.suspend()
        if (service.isHolding()) count("BeginHold")
        return input.txns.forEach((txn) => deliveries.deliver(txn, false))
      case "Truncate":
        return deliveries.dropAfter(input.txns.at(-1)?.zxid ?? Zxid.zero, lastZxid(tree)) ? undefined : replaceTree(input.txns)
      case "Install":
        return replaceTree(input.txns)
      case "CatchUp":
        return input.txns.forEach((txn) => deliveries.deliver(txn, false))
      case "Commit":
        for (const txn of input.txns) {
          if (proposed !== undefined) {
            service.committing(txn.zxid)
            outputs.push({ _tag: "Committed", txn })
          }
          deliveries.deliver(txn, true)
        }
        return
      case "SendSnapshot":
        return deliveries.applyAll()
      case "Confirmed":
        return service.leadConfirmed()
      case "Tick":
        return service.tick()
      case "Review":
        return service.review()
      case "Turn":
        for (const work of postponed.splice(0)) work()
        return outputs.length > 0 ? count("AnswerDue") : undefined
      case "Logged":
        return service.logged(input.zxid) ? void outputs.push({ _tag: "NoticeRequested" }) : undefined
      case "Received":
        return receive(input.from, input.packet)
      case "LearnerLeft":
        endedLinks.set(input.learner, (endedLinks.get(input.learner) ?? 0) + 1)
        return service.learnerLeft(input.learner)
      case "Connect": {
        accept(input.connection)
        read(input.connection, handshakeFrame(input.request))
        const isAhead = Zxid.compare(input.request.lastZxidSeen ?? Zxid.zero, lastZxid(tree)) > 0
        return isAhead && !service.isHolding() && outputs.at(-1)?._tag === "Paused" ? count("DelayConnection") : undefined
      }
      case "Request":
        return read(input.connection, requestFrame(input.xid, input.request))
      case "Disconnect":
        return clients.get(input.connection)?.ended()
    }
  }

  return (next) => {
    const [before, wasHolding, withheld] = [service.earlyCommits(), service.isHolding(), settings.prepare.pool.transit.withheld()]
    call = next
    outputs = []
    trace.length = 0
    isStepping = steps.has(next.input._tag)
    take(next.input)
    proposeQueued()
    const { delayedReads, timeouts } = service.earlyCommits()
    if (delayedReads > before.delayedReads) count("DelayRead")
    if (timeouts > before.timeouts) count("StopWaiting")
    if (settings.prepare.pool.transit.withheld() > withheld) count(service.isHolding() ? "WithholdInHold" : "WithholdOutput")
    if (wasHolding && !service.isHolding()) {
      count(service.status.mode() === undefined ? "GiveUpHold" : "EndHold")
      if (trace.some(({ action }) => action === "Forward")) count("RepeatWrite")
    }
    for (const { action } of trace) if (action === "ExtendLease" || action === "SendPoll" || action === "ProposeEnd") count(action)
    return { outputs, trace: trace.slice() }
  }
}
