/** The service of a leader whose notices and commits the test controls. */
import { expect } from "vitest"
import { zero } from "../../src/base/zxid.ts"
import type { Operation, ReadRequest, Request, WriteRequest } from "../../src/request/request.ts"
import { emptyWrite } from "../../src/server/replication/client-traffic.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { lastZxid } from "../../src/store/tree/apply.ts"
import { type Alone, alone, type AloneOptions } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const ignore = () => undefined

export const leader = (options: AloneOptions = {}, roundTripMs = 2) => {
  let notice = zero
  const failOver = {
    leaderServes: true,
    isQuorumWith: () => true,
    isLeftOut: () => false,
    confirmLead: ignore,
    report: ignore,
    poll: ignore,
    allRecordMoves: () => true,
    lastNotice: () => notice,
    proposals: () => server.outstanding,
  }
  const server: Alone = alone({ mode: "leader", holds: true, failOver, leading: { answerSync: ignore }, ...options })
  const { service, tree } = server
  /** Renews the leader's lease. */
  const confirm = (): void => {
    for (const _ of [1, 2]) service.leadConfirmed()
  }
  const begin = (timeOut: number) => {
    const talk = server.connect()
    talk.say(connecting({ timeOut }))
    server.flush()
    return { talk, session: begun(talk) }
  }
  server.pass(roundTripMs)
  confirm()
  const { talk: client, session } = begin(12_000)
  const next = () => ({ ...lastZxid(tree), counter: lastZxid(tree).counter + 1 })
  return {
    ...server,
    client,
    session,
    next,
    confirm,
    open: (timeOut = 12_000) => begin(timeOut).talk,
    /** Logs the next proposal, and returns true if a notice follows. */
    log: (): boolean => {
      const isAnnounced = service.logged(next())
      if (isAnnounced) notice = next()
      return isAnnounced
    },
    /** Sends a notice for all proposals. */
    announce: (): void => void (notice = server.outstanding.at(-1)!.zxid),
    suspend: (): void => {
      service.suspend()
      notice = zero
    },
    forward: () => service.forwarded(2, emptyWrite(2)),
  }
}

type Write = Operation & WriteRequest

export const create = (path: string, flags = 0, data = Uint8Array.of(1)): Write => ({
  _tag: "create",
  path,
  data,
  acl: openAcl,
  flags,
  ttl: -1n,
})
export const set = (path: string, data = Uint8Array.of(2, 2)): Write => ({ _tag: "setData", path, data, version: -1 })
export const remove = (path: string): Write => ({ _tag: "delete", path, version: -1 })
export const get = (path: string): ReadRequest => ({ _tag: "getData", path, watch: false })

export const usage = "/zookeeper/quota/a/zookeeper_stats"

/** A leader with a writer and a reader. Each owns an ephemeral node. */
export const withTree = (options?: AloneOptions) => {
  const server = leader(options)
  const [writer, reader] = [server.client, server.open()]
  const quota = ["/zookeeper/quota/a", usage, "/zookeeper/quota/a/zookeeper_limits"]
  for (const path of ["/a", "/a/b", "/a/b/c", "/ab"]) writer.say(asking(1, create(path)))
  for (const path of quota) writer.say(asking(1, create(path, 0, new Uint8Array(0))))
  writer.say(asking(1, create("/a/writer", 1)))
  reader.say(asking(1, create("/a/b/reader", 1)))
  server.flush()
  for (const one of [writer, reader]) expect(answered(one).filter(({ err }) => err !== 0)).toEqual([])
  /** Proposes writes, and sends their notice. */
  const notice = (...requests: readonly Request[]): void => {
    for (const request of requests) writer.say(asking(1, request))
    server.announce()
  }
  return { ...server, writer, reader, notice }
}
