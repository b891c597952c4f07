/**
 * Traces the leases and holds of a server at the border of its service: the calls, the dependencies and the clients' transports. Module
 * FailOverTrace calculates leases, holders and unanswered writes from these events by itself. (Format: spec/traces/README.md.)
 */
import * as Effect from "effect/Effect"
import * as Zxid from "../../base/zxid.ts"
import { traceFormat } from "../../protocol/trace/event.ts"
import { readConnectRequest } from "../../request/connect.ts"
import { errorCode } from "../../request/error-code.ts"
import { opCode } from "../../request/request.ts"
import type { ClientTransport } from "../../service/dependencies.ts"
import {
  type FailOver,
  type ExtendedDependencies,
  type ExtendedService,
  extendedServiceOf,
} from "../../service/extensions/extended-service.ts"
import { isProbe, probeSession } from "../../service/extensions/leases/probing.ts"
import { isMove, writes } from "../../service/ordering/ordering.ts"
import type { Client } from "../../service/service.ts"
import { sessionOf, zxidOf } from "../../store/tree/apply.ts"
import { emptyLayout, type Layout, locate } from "../../store/tree/txn-layout.ts"
import { txnType } from "../../store/tree/txn.ts"
import * as Jute from "../../wire/jute.ts"
import type { SessionTimeout } from "../../wire/quorum-packet-data.ts"
import type { FailOverStep } from "./failover-event.ts"
import type { TraceFile, TraceFileError } from "./trace-file.ts"

/** The source of the proposals in a call: requests of this server's clients, those of others, or the server's own decisions. */
type Origin = "client" | "other" | "server"

/** An open connection with a global session. */
type Traced = {
  readonly session: string
  readonly after: Zxid.Zxid
  /** The requests whose responses come in order. */
  readonly unanswered: { readonly xid: number; readonly isWrite: boolean }[]
  isGreeted: boolean
  isPaused: boolean
}

type Recorder = {
  /** The service's clock. The recorder only notes its readings, because further ones would shorten the time slices of the client port. */
  readonly elapsedMs: () => number
  readonly record: (step: FailOverStep) => void
  /** Runs a call of the service. Its steps are written at the end of the outermost call. */
  readonly during: <A>(origin: Origin, call: () => A) => A
  readonly origin: () => Origin
  readonly connections: Map<string, Traced>
  /** The sessions whose creation this leader has proposed, but not applied. */
  readonly created: Set<bigint>
  /** The sessions whose expiry is recorded, but has no transaction yet. */
  readonly expiring: Set<bigint>
  /** The number of the last probe that was sent or received. */
  probes: number
}

const nameOf = (session: bigint): string => `0x${BigInt.asUintN(64, session).toString(16)}`

/** Adds the facts that are known only at the end of a call. */
const completed = (steps: readonly FailOverStep[]): readonly FailOverStep[] => {
  const closed = new Set(steps.flatMap((step) => (step.action === "CloseConnection" ? [step.session] : [])))
  return steps.map((step) => {
    if (step.action === "Serve") return { ...step, closes: [...closed] }
    return step.action === "SendPacket" ? { ...step, isLast: closed.has(step.session) } : step
  })
}

const recorderOf = (write: TraceFile["write"], elapsedMs: () => number, isHolding: () => boolean): Recorder => {
  const steps: FailOverStep[] = []
  const origins: Origin[] = []
  let startedAtMs: number | undefined
  let from: number | undefined
  let to = 0
  let wasHolding = false
  const noteHold = (): void => {
    if (wasHolding && !isHolding()) steps.push({ action: "EndHold" })
    wasHolding = isHolding()
  }
  const flush = (): void => {
    if (origins.length > 0) return
    for (const step of completed(steps.splice(0))) write({ ...step, from: from ?? to, to })
  }
  return {
    elapsedMs: () => {
      const nowMs = elapsedMs()
      to = nowMs - (startedAtMs ??= nowMs)
      from ??= to
      return nowMs
    },
    record: (step) => {
      noteHold()
      steps.push(step)
      flush()
    },
    during: (origin, call) => {
      if (origins.length === 0) from = undefined
      origins.push(origin)
      try {
        return call()
      } finally {
        origins.pop()
        noteHold()
        flush()
      }
    },
    origin: () => origins.at(-1) ?? "server",
    connections: new Map(),
    created: new Set(),
    expiring: new Set(),
    probes: 0,
  }
}

const recordReport = ({ record }: Recorder, sessions: readonly SessionTimeout[]): void =>
  record({ action: "Report", sessions: sessions.map(({ sessionId }) => nameOf(sessionId)) })

const tracedDependencies = (recorder: Recorder, dependencies: ExtendedDependencies, failOver: FailOver): ExtendedDependencies => {
  const { record, connections } = recorder
  const beginProbe = (isCheck: boolean): void => record({ action: "BeginProbe", probe: ++recorder.probes, isCheck })
  const forward = (session: string, xid: number): void => {
    if (connections.has(session)) record({ action: "Forward", session, xid })
  }
  const proposeEnd = (session: bigint): void =>
    record({ action: "ProposeEnd", session: nameOf(session), timeout: dependencies.tree().sessions.get(session) ?? 0 })
  const proposed = (origin: Origin, txn: Layout): void => {
    const session = sessionOf(txn)
    if (txn.body.type === txnType.createSession) recorder.created.add(session)
    else if (origin === "client" && !isMove(txn)) forward(nameOf(session), txn.cxid)
    else if (origin === "server" && txn.body.type === txnType.closeSession && txn.cxid === 0 && !recorder.expiring.delete(session))
      proposeEnd(session)
  }
  return {
    ...dependencies,
    elapsedMs: recorder.elapsedMs,
    // The step is the decision. Its transaction waits until the state machine has delivered all commits of its present step.
    expiring: (session) => {
      recorder.expiring.add(session)
      proposeEnd(session)
      dependencies.expiring?.(session)
    },
    propose: (make) => {
      const origin = recorder.origin()
      dependencies.propose((zxid) => {
        const bytes = make(zxid)
        const txn = emptyLayout()
        if (locate(Jute.readerOf(bytes), txn)) proposed(origin, txn)
        return bytes
      })
    },
    forward: (request) => {
      if (writes.has(request.opcode)) forward(nameOf(request.sessionId), request.cxid)
      dependencies.forward(request)
    },
    revalidate: (session) => {
      if (isProbe(session.sessionId)) beginProbe(session.sessionId === probeSession)
      dependencies.revalidate(session)
    },
    failOver: {
      ...failOver,
      confirmLead: () => {
        beginProbe(true)
        failOver.confirmLead()
      },
      report: (sessions) => {
        recordReport(recorder, sessions)
        failOver.report(sessions)
      },
      poll: (learner) => {
        record({ action: "SendPoll", learner })
        failOver.poll(learner)
      },
    },
  }
}

/** The requests whose responses can overtake others. */
const unordered: ReadonlySet<number> = new Set([opCode.ping, opCode.auth, opCode.sasl])

const tracedClient = (recorder: Recorder, service: ExtendedService, transport: ClientTransport): Client | undefined => {
  const { record, during, connections } = recorder
  let greeting: { readonly resumedAfter?: number } | undefined
  let traced: Traced | undefined
  const end = (action: "CloseConnection" | "Forget"): void => {
    if (traced === undefined) return
    record({ action, session: traced.session })
    connections.delete(traced.session)
    traced = undefined
  }
  const received = (reader: Jute.Reader): void => {
    if (greeting === undefined) {
      const request = readConnectRequest(reader)
      greeting = Jute.isMalformed(request) || request.sessionId === 0n ? {} : { resumedAfter: recorder.probes }
      return
    }
    const [xid, type] = [Jute.readInt(reader, "xid"), Jute.readInt(reader, "type")]
    if (traced === undefined || reader.failure !== null) return
    // A reconfig can have several transactions, which module Holding does not describe.
    if (type === opCode.reconfig) return end("Forget")
    const { session, unanswered } = traced
    record({ action: "HearClient", session })
    if (!unordered.has(type)) unanswered.push({ xid, isWrite: writes.has(type) })
    if (writes.has(type)) record({ action: "Submit", session, kind: type === opCode.closeSession ? "end" : "write", xid })
  }
  const sent = (connection: Traced, frame: Uint8Array): void => {
    const { session, unanswered, isGreeted } = connection
    const xid = Jute.readInt(Jute.readerOf(frame, 4), "xid")
    const request = isGreeted && unanswered[0]?.xid === xid ? unanswered.shift() : undefined
    connection.isGreeted = true
    record({ action: "SendPacket", session, isLast: false, ...(request?.isWrite === true ? { result: xid } : {}) })
  }
  const client = service.accept({
    address: transport.address,
    port: transport.port,
    identities: transport.identities,
    ticket: transport.ticket,
    isDelayed: transport.isDelayed,
    opened: ({ sessionId, timeoutMs }, after) => {
      traced = { session: nameOf(sessionId), after, unanswered: [], isGreeted: false, isPaused: true }
      connections.set(traced.session, traced)
      record({ action: "OpenSession", session: traced.session, timeout: timeoutMs, ...greeting })
    },
    send: (frame) => {
      if (traced !== undefined) sent(traced, frame)
      transport.send(frame)
    },
    close: (...reasons) => {
      end("CloseConnection")
      transport.close(...reasons)
    },
    pause: () => {
      if (traced !== undefined) traced.isPaused = true
      transport.pause()
    },
    resume: () => {
      if (traced !== undefined) traced.isPaused = false
      transport.resume()
    },
  })
  if (client === undefined) return undefined
  return {
    frame: (bytes, from, to, cost) =>
      during("client", () => {
        received(Jute.readerOf(bytes, from, to))
        client.frame(bytes, from, to, cost)
      }),
    costOf: client.costOf,
    heard: () =>
      during("client", () => {
        if (traced !== undefined) record({ action: "HearClient", session: traced.session })
        client.heard()
      }),
    ended: () => during("client", client.ended),
  }
}

const kindOf = (txn: Layout): Extract<FailOverStep, { action: "Apply" }>["kind"] => {
  const { body } = txn
  if (body.type === txnType.closeSession) return "end"
  if (isMove(txn)) return "move"
  return body.type === txnType.error && body.err === errorCode.sessionMoved ? "refusal" : "write"
}

const tracedService = (
  recorder: Recorder,
  service: ExtendedService,
  { tree }: ExtendedDependencies,
  failOver: FailOver,
): ExtendedService => {
  const { record, during, connections, created } = recorder
  /** Wraps a function of the service. `note` records its input. */
  const traced =
    <Args extends readonly unknown[]>(origin: Origin, call: (...args: Args) => void, note?: (...args: NoInfer<Args>) => void) =>
    (...args: Args): void =>
      during(origin, () => {
        note?.(...args)
        call(...args)
      })
  const endingRole = (end: () => void): (() => void) =>
    traced("server", () => {
      end()
      created.clear()
      recorder.expiring.clear()
      record({ action: "EndRole", holds: service.isHolding() })
    })
  const renew = (learner: number, { sessionId, timeoutMs }: SessionTimeout): void =>
    record({ action: "Renew", session: nameOf(sessionId), timeout: timeoutMs, learner })
  /** A client can ask for a session that is still local to another server. That makes no holder. */
  const renewIfGlobal = (learner: number, session: SessionTimeout): void => {
    if (tree().sessions.has(session.sessionId) || created.has(session.sessionId)) renew(learner, session)
  }
  const revalidate: ExtendedService["revalidate"] = (learner, session, answer) => {
    if (!isProbe(session.sessionId)) {
      renewIfGlobal(learner, session)
      return service.revalidate(learner, session, answer)
    }
    const probe = ++recorder.probes
    record({ action: "HearProbe", probe, isCheck: session.sessionId === probeSession, learner, process: session.timeoutMs })
    service.revalidate(learner, session, (isValid, proposed) => {
      if (isValid) record({ action: "AnswerProbe", probe })
      answer(isValid, proposed)
    })
  }
  return {
    ...service,
    accept: (transport) => tracedClient(recorder, service, transport),
    serve: traced("client", service.serve, (mode, epoch) => {
      if (mode === "read-only") return
      record({ action: "Serve", role: mode === "leader" ? mode : "learner", epoch, allRecord: failOver.allRecordMoves(), closes: [] })
    }),
    stop: endingRole(service.stop),
    suspend: endingRole(service.suspend),
    treeReplaced: traced("server", service.treeReplaced),
    checkContainers: traced("server", service.checkContainers),
    review: traced("server", service.review),
    synced: traced("client", service.synced, () => record({ action: "Synced" })),
    committing: traced("server", service.committing),
    applying: traced("server", service.applying),
    applied: traced("server", service.applied, ({ txn }) => {
      if (txn.body.type === txnType.createSession) return void created.delete(sessionOf(txn))
      const session = nameOf(sessionOf(txn))
      const isLater = Zxid.compare(zxidOf(txn), connections.get(session)?.after ?? Zxid.zero) > 0
      record({ action: "Apply", session, kind: kindOf(txn), xid: txn.cxid, isLater })
    }),
    tick: traced("server", service.tick, () => {
      for (const { session, isPaused } of connections.values()) if (isPaused) record({ action: "PauseClient", session })
    }),
    takeTouched: () =>
      during("server", () => {
        const sessions = service.takeTouched()
        recordReport(recorder, sessions)
        return sessions
      }),
    revalidated: traced("server", service.revalidated, (...[session, isValid]) => {
      if (isProbe(session)) record({ action: "ExtendLease", isCheck: session === probeSession, isValid })
    }),
    leadConfirmed: traced("server", service.leadConfirmed, () => record({ action: "ExtendLease", isCheck: true, isValid: true })),
    forwarded: traced("other", service.forwarded, (learner, { sessionId, opcode, request }) => {
      if (opcode === opCode.createSession) renew(learner, { sessionId, timeoutMs: Jute.readInt(Jute.readerOf(request), "timeOut") })
    }),
    touched: traced("server", service.touched, (learner, sessions) => sessions.forEach((session) => renewIfGlobal(learner, session))),
    revalidate: traced("server", revalidate),
    polled: traced("server", service.polled, (learner) => record({ action: "HearEcho", learner })),
    learnerLeft: traced("server", service.learnerLeft, (learner) => record({ action: "LoseLearner", learner })),
  }
}

/** Begins the trace of a process, and returns the replacement of `extendedServiceOf`. With `keepConnections=false`, there is nothing to trace. */
export const beginFailOverTrace = (trace: TraceFile, self: number): Effect.Effect<typeof extendedServiceOf, TraceFileError> => {
  const start = [{ action: "Start", from: 0, to: 0 }] as const
  const create: typeof extendedServiceOf = (settings, dependencies, sizes) => {
    const { failOver, elapsedMs } = dependencies
    if (failOver === undefined) return extendedServiceOf(settings, dependencies, sizes)
    const recorder = recorderOf(trace.write, elapsedMs, () => service.isHolding())
    const service: ExtendedService = extendedServiceOf(settings, tracedDependencies(recorder, dependencies, failOver), sizes)
    return tracedService(recorder, service, dependencies, failOver)
  }
  return Effect.as(trace.begin({ trace: traceFormat, protocol: "failover", observed: [self] }, { first: start, again: start }), create)
}
