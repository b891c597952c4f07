/**
 * Simulates the servers of module Sessions. Each one has the real service and a real tree. Zab is replaced by one list of transactions for
 * all servers. Each server applies them in order, at its own speed.
 */
import * as Zxid from "../../../src/base/zxid.ts"
import { opCode } from "../../../src/request/request.ts"
import { type Service, serviceOf } from "../../../src/service/service.ts"
import type { ServiceDependencies, Settings } from "../../../src/service/dependencies.ts"
import { type Applied, applyBytes } from "../../../src/store/tree/apply.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import type { ForwardedRequest, SessionTimeout } from "../../../src/wire/quorum-packet-data.ts"
import { settings } from "../../service/alone.ts"

type Make = (zxid: Zxid.Zxid) => Uint8Array

/** An outstanding request, forwarded by a learner or sent by a client of the leader. */
type Forwarded = { readonly session: bigint } & ({ readonly request: ForwardedRequest } | { readonly make: Make })

type Server = {
  readonly id: number
  readonly tree: Tree
  readonly service: Service
  applied: number
  forwarded: Forwarded[]
  /** The outstanding replies to syncs. Each number says how many transactions the server must have applied before the reply. */
  syncs: number[]
}

export type Entry = { readonly zxid: Zxid.Zxid; readonly bytes: Uint8Array }

/** The servers. The functions use a server's index, which begins with 0, not its id. */
export type Servers = {
  readonly log: readonly Entry[]
  readonly leader: () => number
  readonly service: (server: number) => Service
  readonly tree: (server: number) => Tree
  readonly applied: (server: number) => number
  /** The outstanding requests of a server to the leader, the oldest first. */
  readonly waiting: (server: number) => readonly { readonly session: bigint; readonly isSync: boolean }[]
  /** Calls `hear`, which passes a client's frame to the service. A resulting request to the leader waits for `order`. */
  readonly hearing: (server: number, session: bigint, hear: () => void) => void
  readonly order: (server: number) => void
  readonly apply: (server: number) => void
  /** Advances the time so that only this session expires. */
  readonly expire: (session: bigint) => void
  readonly failOver: (leader: number, kept: number) => void
}

const tickTimeMs = 100

const settingsOf = (serverId: number): Settings => ({
  ...settings,
  serverId,
  tickTimeMs,
  minSessionTimeoutMs: 2 * tickTimeMs,
  maxSessionTimeoutMs: 20 * tickTimeMs,
})

/** The timeout of every session, in ms. */
export const sessionTimeoutMs = 1_000

/** A time in ms that is longer than every session timeout. */
const longMs = 100_000

/** Creates servers. The first one is the leader. */
export const serversOf = (count: number): Servers => {
  const log: Entry[] = []
  let leader = 0
  let epoch = 1
  let elapsedMs = 1_000_000
  let hearingOf: { readonly server: number; readonly session: bigint } | undefined

  const append = (make: Make): void => {
    const last = log.at(-1)?.zxid
    const zxid = { epoch, counter: last?.epoch === epoch ? last.counter + 1 : 1 }
    log.push({ zxid, bytes: make(zxid).slice() })
  }

  const at = (server: number): Server => servers[server]!
  const lead = (): Server => at(leader)

  const dependencies = (server: number, tree: Tree): ServiceDependencies => ({
    wallClockMs: () => elapsedMs,
    elapsedMs: () => elapsedMs,
    tree: () => tree,
    authentication: { authenticate: () => undefined, sasl: undefined },
    propose: (make) => {
      if (hearingOf?.server === server) at(server).forwarded.push({ session: hearingOf.session, make })
      else append(make)
    },
    forward: (request) => void at(server).forwarded.push({ session: request.sessionId, request }),
    // A server revalidates a session with the leader only after it has forwarded all earlier requests of this session; `run.ts` ensures
    // this. So this function can ask the leader at once, without a queue.
    revalidate: (session: SessionTimeout) => {
      lead().service.revalidate(at(server).id, session, (isValid, proposed) =>
        at(server).service.revalidated(session.sessionId, isValid, proposed),
      )
    },
    answerSync: (learner) => {
      const asker = servers.find(({ id }) => id === learner)
      asker?.syncs.push(lead().applied)
    },
  })

  const start = (server: number): Server => {
    const tree = emptyTree()
    const id = server + 1
    return { id, tree, service: serviceOf(settingsOf(id), dependencies(server, tree)), applied: 0, forwarded: [], syncs: [] }
  }
  const servers = Array.from({ length: count }, (_, server) => start(server))

  const serve = (): void => {
    for (const { id, service } of servers) service.serve(id === lead().id ? "leader" : "follower", epoch)
  }
  serve()

  const answerSyncs = (server: Server): void => {
    while (server.syncs[0] !== undefined && server.syncs[0] <= server.applied) {
      server.syncs.shift()
      server.service.synced()
    }
  }

  const apply = (server: Server): void => {
    const entry = log[server.applied]
    if (entry === undefined) throw new RangeError("everything is applied")
    const result = applyBytes(server.tree, entry.bytes) as Applied
    server.applied += 1
    server.service.applied(result)
    answerSyncs(server)
  }

  return {
    log,
    leader: () => leader,
    service: (server) => at(server).service,
    tree: (server) => at(server).tree,
    applied: (server) => at(server).applied,
    waiting: (server) =>
      at(server).forwarded.map((one) => ({ session: one.session, isSync: "request" in one && one.request.opcode === opCode.sync })),
    hearing: (server, session, hear) => {
      hearingOf = { server, session }
      hear()
      hearingOf = undefined
    },
    order: (server) => {
      const oldest = at(server).forwarded.shift()
      if (oldest === undefined) throw new RangeError("the server has no outstanding request to the leader")
      if ("make" in oldest) append(oldest.make)
      else lead().service.forwarded(at(server).id, oldest.request)
      answerSyncs(at(server))
    },
    apply: (server) => apply(at(server)),
    expire: (session) => {
      elapsedMs += longMs
      const { service } = lead()
      const others = service.status.sessionBuckets().flatMap(({ sessions }) => Array.from(sessions).filter((one) => one !== session))
      service.touched(
        0,
        others.map((sessionId) => ({ sessionId, timeoutMs: sessionTimeoutMs })),
      )
      service.tick()
    },
    failOver: (next, kept) => {
      for (const { service } of servers) service.stop()
      for (const server of servers) {
        server.forwarded = []
        server.syncs = []
      }
      log.length = kept
      epoch += 1
      leader = next
      while (lead().applied < kept) apply(lead())
      serve()
    },
  }
}
