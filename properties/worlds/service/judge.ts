/** Lets module ServiceOutcomes judge what the connections of each session have observed. */
import { loadFiles, type PlainData, type PlainState } from "../../../packages/tla/src/index.ts"
import { causeIn } from "../../../src/cli/spec/cause.ts"
import { specFolder, specSearchPath } from "../../../src/cli/spec/files.ts"
import type { Request } from "../../../src/request/request.ts"
import type { SubTxn, Txn as Change } from "../../../src/store/tree/txn.ts"
import { type Violation, violation } from "../../engine/violation.ts"
import { connectionNamed, sessionOf } from "./clients.ts"
import { hashOf } from "./fingerprint.ts"
import type { Txn } from "./messages.ts"
import type { Scenario } from "./script.ts"
import type { Verdict } from "./verdict.ts"
import { type Connection, memberOf, positionIn, type Reply, type World } from "./world.ts"

const setOf = (elements: readonly PlainData[]): PlainData => ({ "#set": elements })

const nodeOf = (path: string): readonly string[] => path.split("/").filter((name) => name !== "")

/** The changes of a transaction, in the terms of module EarlyReads. */
const changesOf = (txn: Change | SubTxn): readonly PlainData[] => {
  if (txn._tag === "multi") return txn.txns.some(({ _tag }) => _tag === "error") ? [] : txn.txns.flatMap(changesOf)
  if (txn._tag === "closeSession") return (txn.paths ?? []).map((path) => ({ op: "delete", node: nodeOf(path) }))
  return "path" in txn && txn._tag !== "check" ? [{ op: txn._tag.replace(/^create.*/, "create"), node: nodeOf(txn.path) }] : []
}

const kinds: Partial<Record<Request["_tag"], string>> = {
  exists: "node",
  getData: "node",
  getACL: "node",
  getChildren2: "node",
  getChildren: "children",
  getAllChildrenNumber: "descendants",
  getEphemerals: "descendants",
}

const kindOf = (request: Request): string | undefined => {
  if (request._tag === "addWatch") return ["node", "subtree"][request.mode]
  return "type" in request ? ["children", "node", "subtree", "node", "subtree"][request.type - 1] : kinds[request._tag]
}

/** The parts of the tree that a request reads, in the same terms. */
const readsOf = (request: Request): readonly PlainData[] => {
  if (request._tag === "multiRead") return request.operations.flatMap(readsOf)
  const kind = kindOf(request)
  return kind !== undefined && "path" in request ? [{ kind, node: nodeOf(request.path) }] : []
}

const types: Readonly<Record<string, string>> = { setData: "set", create: "create", closeSession: "close", sync: "synced" }

const typeOf = ({ request, isError }: Reply): string => {
  if (isError) return "failed"
  if (request._tag === "addWatch" && request.path === "/" && request.mode === 1) return "watch"
  return types[request._tag] ?? (readsOf(request).length > 0 ? "read" : "other")
}

/** The state of the module for the connections of one session. */
const stateOf = (world: World, connections: readonly Connection[]): PlainState => {
  const { committed, nowMs } = world
  const proposals = memberOf(world, world.leader).log
  const txnOf = ({ record: { header, txn } }: Txn, at: number): PlainData => ({
    type: types[txn._tag] ?? "other",
    client: header.clientId === connections[0]!.session ? "own" : "other",
    turn: "data" in txn ? txn.data![0]! : 0,
    at: at + 1,
  })
  const replyOf = (reply: Reply): PlainData => ({
    type: typeOf(reply),
    turn: reply.turn,
    txn: "data" in reply.request ? reply.turn : 0,
    zxid: reply.shown < 0 ? committed.length + 1 : reply.shown,
    events: reply.events,
    floor: reply.floor,
    heard: positionIn(proposals, reply.noticed),
    reads: setOf(readsOf(reply.request)),
  })
  const connectionOf = ({ observed }: Connection, at: number): PlainData => ({
    session: "own",
    sentAt: at,
    seen: positionIn(proposals, observed.seen),
    isAccepted: observed.acceptedAt !== undefined,
    acceptedAt: observed.acceptedAt ?? 0,
    endedBy: observed.ending?.by ?? "nobody",
    endedAt: observed.ending?.at ?? 0,
    heard: observed.ending === undefined ? 0 : positionIn(proposals, observed.ending.notice),
    asksToClose: observed.asksToClose,
    thirds: Math.floor((3 * (nowMs - observed.believesSinceMs)) / observed.timeoutMs),
    writes: setOf(observed.writes),
    replies: observed.replies.map(replyOf),
    strayFrames: observed.strayFrames,
  })
  return {
    log: committed.map(txnOf),
    changes: proposals.map(({ record }) => changesOf(record.txn)),
    connections: connections.map(connectionOf),
  }
}

/** The guarantees about progress, which the modules leave out. They are due after the healing. */
const brokenPromise = (world: World, { kept = [], expired = [] }: Scenario): Violation | undefined => {
  for (const name of kept) {
    const { ending, replies = [] } = connectionNamed(world, name)?.observed ?? {}
    if (replies.some(({ isError }) => isError)) return violation("HoldKeepsClient", `The connection ${name} gets an error.`)
    if (ending !== undefined && ending.by !== "client_closed_session")
      return violation("HoldKeepsClient", `The connection ${name} is closed without need (${ending.by}).`)
  }
  if (!world.isHealed) return undefined
  for (const { observed, unread, unanswered } of world.connections) {
    const { name, ending, acceptedAt } = observed
    const waits = ending === undefined && (acceptedAt === undefined || unread.length + unanswered.length > 0)
    const lacksLast = ending?.by === "client_closed_session" && observed.replies.at(-1)?.request._tag !== "closeSession"
    if (waits || (lacksLast && kept.includes(name))) return violation("RequestsAreAnswered", `The connection ${name} lacks a reply.`)
  }
  const ended = world.committed.flatMap(({ record }) => (record.txn._tag === "closeSession" ? [record.header.clientId] : []))
  const living = expired.find((name) => !ended.includes(connectionNamed(world, name)!.session))
  return living === undefined ? undefined : violation("DeadSessionsEnd", `The session of ${living} has not expired.`)
}

export type Judge = (world: World, scenario: Scenario) => Verdict | undefined

/** Creates a function that returns the first violated property among the selected ones. */
export const loadJudge = async (isChecked: (property: string) => boolean): Promise<Judge> => {
  const spec = await loadFiles({
    module: `${specFolder}traces/ServiceOutcomes.tla`,
    config: `${specFolder}traces/service-outcomes.cfg`,
    searchPath: specSearchPath(),
  })
  const { oracle } = spec
  const verdicts = new Map<number, Verdict | undefined>()

  const verdictOf = (state: PlainState): Verdict | undefined => {
    const property = oracle.violated(oracle.state(state)).find(isChecked)
    return property === undefined ? undefined : { ...violation(property, ""), cause: () => causeIn(spec, property, [state]) }
  }

  return (world, scenario) => {
    const logs = hashOf([world.nowMs, world.committed.length, memberOf(world, world.leader).log])
    for (const { observed } of world.connections) {
      if (observed.name.length > 1) continue
      const connections = sessionOf(world, observed.name)
      const hash = logs + hashOf(connections.map((one) => [one.session, one.observed]))
      if (!verdicts.has(hash)) verdicts.set(hash, verdictOf(stateOf(world, connections)))
      if (verdicts.get(hash) !== undefined) return verdicts.get(hash)
    }
    const broken = brokenPromise(world, scenario)
    return broken !== undefined && isChecked(broken.property) ? broken : undefined
  }
}
