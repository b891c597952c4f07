/** A standalone server in memory, with simulated time. The test decides when transactions are applied. */
import type { Zxid } from "../../src/base/zxid.ts"
import type { Identity } from "../../src/request/prepare/access.ts"
import type { Mode } from "../../src/service/role.ts"
import type { Client } from "../../src/service/service.ts"
import { type ExtendedService, extendedServiceOf, type ExtendedDependencies } from "../../src/service/extensions/extended-service.ts"
import type { Authentication, ClientTransport, Settings } from "../../src/service/dependencies.ts"
import { noThrottle } from "../../src/service/throttle.ts"
import { apply as applyToTree, emptyApplied, lastZxid } from "../../src/store/tree/apply.ts"
import { emptyTree, type Tree } from "../../src/store/tree/tree.ts"
import { largestTree } from "../../src/store/tree/limits.ts"
import { readerOf } from "../../src/wire/jute.ts"
import type { SessionTimeout } from "../../src/wire/quorum-packet-data.ts"
import { type Sizes, usualSizes } from "../../src/base/sizes.ts"
import { admissionOf, type AdmissionOptions, leave, mayHandle, ticketOf } from "../../src/service/admission.ts"
import type { Pool } from "../../src/store/tree/pool.ts"
import { poolWith } from "../store/pools.ts"

export const settings: Settings = {
  serverId: 1,
  tickTimeMs: 2000,
  minSessionTimeoutMs: 4000,
  maxSessionTimeoutMs: 40_000,
  localSessions: false,
  localSessionsUpgrade: false,
  requiredSchemes: [],
  lengthMax: 2 * 0xfffff,
  multiRead: { operationsMax: 0, bytesMax: 2 ** 26 },
  identityBytesMax: 2 ** 16,
  containers: { checkIntervalMs: 60_000, perMinuteMax: 10_000, neverUsedMs: 0 },
  throttle: noThrottle,
  ttlOf353Enabled: false,
  expired: () => undefined,
  prepare: {
    pool: poolWith(),
    skipAcl: false,
    extendedTypesEnabled: true,
    enforceQuota: false,
    reconfigure: undefined,
    closeSessionTxnEnabled: true,
    digestEnabled: false,
    txnBytesMax: 2 * 0xf_ffff,
    limits: largestTree,
    refused: () => undefined,
    schemes: ["ip", "digest", "x509", "sasl"],
    anySaslUser: undefined,
    x509SuperUser: undefined,
  },
}

/** An admission with the limits of a large server. */
export const admissionWith = (options: Partial<AdmissionOptions> = {}) =>
  admissionOf({
    sizes: usualSizes.service,
    outstandingMax: 1000,
    outstandingBytesMax: 2 ** 24,
    readAheadBytesMax: 2 ** 16,
    smallOutputBytesMax: 2 ** 18,
    roomBytes: () => 2 ** 30,
    nowMs: () => 0,
    planReview: () => undefined,
    ...options,
  })

/** The client's end of a connection. It records all received frames. */
export type Talk = {
  /** Sends a frame, with its length field. */
  readonly say: (frame: Uint8Array) => void
  /** Sends a frame if the admission lets it pass, and returns true then. */
  readonly offer: (frame: Uint8Array) => boolean
  /** Sends data that the server reads later. */
  readonly sayLater: () => void
  /** The frames that were received since the last call, with their length fields. */
  readonly heard: () => readonly Uint8Array[]
  readonly closed: () => string | undefined
  /** True if the server has paused reading. */
  readonly isPaused: () => boolean
  readonly leave: () => void
}

export type Alone = {
  readonly service: ExtendedService
  readonly tree: Tree
  readonly connect: (identities?: readonly Identity[]) => Talk
  /** Applies a transaction of another server. */
  readonly apply: (bytes: Uint8Array) => void
  /** Applies all outstanding transactions. This happens after each frame unless `holds` is true. */
  readonly flush: () => void
  /** Applies the oldest outstanding transaction. */
  readonly commit: () => void
  /** The transactions that wait for `flush`. */
  readonly outstanding: { readonly zxid: Zxid; readonly payload: Uint8Array }[]
  readonly pass: (ms: number) => void
}

const lengthBytes = 4

export type AloneOptions = {
  readonly settings?: Partial<Settings>
  readonly admission?: Partial<AdmissionOptions>
  readonly pool?: Pool
  readonly authentication?: Authentication
  readonly mode?: Mode
  /** True if transactions wait for `flush`. */
  readonly holds?: boolean
  readonly tree?: Tree
  /** The wall clock at the start. */
  readonly wallClockMs?: number
  /** Connects a learner to its leader. */
  readonly leader?: Pick<ExtendedDependencies, "forward" | "revalidate">
  /** Replaces functions of a leader. */
  readonly leading?: Partial<Pick<ExtendedDependencies, "propose" | "answerSync">>
  readonly secrets?: ExtendedDependencies["secrets"]
  readonly audit?: ExtendedDependencies["audit"]
  readonly failOver?: ExtendedDependencies["failOver"]
  readonly nextTurn?: ExtendedDependencies["nextTurn"]
  readonly sizes?: Sizes
  /** Called after each applied transaction. */
  readonly applied?: (bytes: Uint8Array) => void
}

/** Asks a leader for a session in the name of a learner. Returns undefined if the leader does not answer at once. */
export const revalidate = (leader: ExtendedService, learner: number, session: SessionTimeout): boolean | undefined => {
  let answer: boolean | undefined
  leader.revalidate(learner, session, (isValid) => void (answer = isValid))
  return answer
}

/** Starts the server. */
export const alone = ({
  settings: given = {},
  admission: limits,
  pool = poolWith(),
  authentication,
  mode = "standalone",
  holds = false,
  tree = emptyTree(),
  wallClockMs = 1_700_000_000_000,
  leader = { forward: () => undefined, revalidate: () => undefined },
  applied = () => undefined,
  leading,
  secrets,
  audit,
  failOver,
  nextTurn,
  sizes,
}: AloneOptions = {}): Alone => {
  const beganMs = 1_000_000
  let now = beganMs
  let last: Zxid = lastZxid(tree)
  const outstanding: Alone["outstanding"] = []
  const admission = admissionWith(limits)
  const service = extendedServiceOf(
    { ...settings, ...given, prepare: { ...(given.prepare ?? settings.prepare), pool } },
    {
      wallClockMs: () => wallClockMs + now - beganMs,
      elapsedMs: () => now,
      tree: () => tree,
      progress: tree.progress,
      authentication: authentication ?? { authenticate: () => undefined, sasl: undefined },
      propose: (make) => {
        last = { ...last, counter: last.counter + 1 }
        outstanding.push({ zxid: last, payload: make(last) })
      },
      ...leader,
      answerSync: () => undefined,
      ...leading,
      secrets,
      audit,
      failOver,
      nextTurn,
    },
    sizes,
  )
  // A server reuses this object for all transactions, too.
  const reused = emptyApplied()
  const apply = (bytes: Uint8Array): void => {
    const header = new DataView(bytes.buffer, bytes.byteOffset)
    service.committing({ epoch: header.getInt32(12), counter: header.getUint32(16) })
    service.applying(bytes)
    const result = applyToTree(tree, readerOf(bytes), reused)
    if (result._tag === "Malformed") throw new Error(`a transaction cannot be read: ${result.field}: ${result.what}`)
    service.applied(result)
    applied(bytes)
  }
  const commit = (): void => apply(outstanding.shift()!.payload)
  const flush = (): void => {
    while (outstanding.length > 0) commit()
  }
  service.serve(mode, 0)

  const connect = (identities: readonly Identity[] = [{ scheme: "ip", id: "127.0.0.1" }]): Talk => {
    let frames: Uint8Array[] = []
    let closed: string | undefined
    let isPaused = false
    const ticket = ticketOf(admission, { changed: () => undefined, close: () => undefined })
    const line: ClientTransport = {
      ticket,
      isDelayed: () => ticket.line !== undefined,
      address: "127.0.0.1",
      port: 50_000,
      identities,
      send: (bytes) => void frames.push(bytes.slice()),
      close: (reason) => {
        closed ??= reason
        leave(ticket)
      },
      pause: () => {
        isPaused = true
      },
      resume: () => {
        isPaused = false
      },
    }
    const client: Client | undefined = service.accept(line)
    if (client === undefined) closed = "not_served"
    return {
      say: (frame) => {
        client?.frame(frame, lengthBytes, frame.length, client.costOf(frame, lengthBytes, frame.length))
        if (!holds) flush()
      },
      offer: (frame) => {
        const cost = client?.costOf(frame, lengthBytes, frame.length)
        if (cost === undefined || !mayHandle(ticket, cost)) return false
        client?.frame(frame, lengthBytes, frame.length, cost)
        return true
      },
      sayLater: () => client?.heard(),
      heard: () => {
        const taken = frames
        frames = []
        return taken
      },
      closed: () => closed,
      isPaused: () => isPaused || ticket.line !== undefined,
      leave: () => client?.ended(),
    }
  }

  return {
    service,
    tree,
    connect,
    apply,
    flush,
    commit,
    outstanding,
    pass: (ms) => {
      now += ms
      service.tick()
      if (!holds) flush()
    },
  }
}
