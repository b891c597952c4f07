/** The application that overloads the servers for neighbours.ts. It sends a message when it is prepared, and begins with the answer. */
import { parentPort, workerData } from "node:worker_threads"
import type { Operation } from "../../src/request/request.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { openSession, openSessions, type Session } from "../../properties/campaigns/processes/tools/connection.ts"
import { requestFrame, pingXid } from "../../src/testing/frames.ts"
import { request } from "./load.ts"
import type { NeighbourPlan } from "./neighbours.ts"
import type { Neighbour } from "./rows.ts"

const { neighbour, ports, share } = workerData as NeighbourPlan

const eventXid = -1
const modes = { persistent: 0, ephemeral: 1, sequential: 2 }
const ping = requestFrame(pingXid, { _tag: "ping" })

const sized = (count: number): number => Math.ceil(count * share)

const create = (path: string, flags = modes.persistent) =>
  ({ _tag: "create", path, data: new Uint8Array(100), acl: openAcl, flags, ttl: -1n }) satisfies Operation

/** Opens sessions on all servers, and keeps them alive. */
const openMany = async (count: number): Promise<readonly Session[]> => {
  const sessions: Session[] = []
  setInterval(() => sessions.forEach((session) => session.send(ping)), 3000)
  for (let turn = 0; sessions.length < count; turn += 1) {
    const portion = Math.min(50, Math.ceil(count / ports.length), count - sessions.length)
    sessions.push(...(await openSessions(ports[turn % ports.length] as number, portion)))
  }
  return sessions
}

const createChildren = async (session: Session, parent: string, prefix: string, count: number, flags?: number): Promise<void> => {
  const left = [create(parent), ...Array.from({ length: count }, (_, number) => create(`${parent}/${prefix}${number}`, flags))]
  while (left.length > 0) await request(session, { _tag: "multi", operations: left.splice(0, 1000) })
}

/** Sends a frame again whenever the session receives this xid. */
const repeat = (session: Session, frame: Uint8Array, after: number): void => {
  session.onAnswer = (xid, err) => {
    if (err !== 0) throw new Error(`a request of the neighbour has failed with error ${err}`)
    if (xid === after) session.send(frame)
  }
}

/** Creates a node with many children. Returns the function that begins to add more. */
const growingList = async (children: number, prefix: string, intervalMs: number): Promise<() => void> => {
  const session = await openSession(ports[0] as number)
  await createChildren(session, "/list", prefix, children)
  setInterval(() => session.send(ping), 3000)
  const frame = requestFrame(1, create(`/list/${prefix}`, modes.sequential))
  return () => void setInterval(() => session.send(frame), intervalMs)
}

/** Each function prepares a load, and returns the function that begins it. */
const loads: Readonly<Record<Neighbour, () => Promise<() => void>>> = {
  herd: async () => {
    const grow = await growingList(2000, "p".repeat(108), 100)
    const list = { _tag: "getChildren", path: "/list", watch: true } as const
    for (const session of await openMany(sized(3000))) {
      await request(session, list)
      repeat(session, requestFrame(1, list), eventXid)
    }
    return grow
  },
  "long-lists": async () => {
    const grow = await growingList(sized(50_000), "item-", 20)
    const sessions = await openMany(150)
    const frame = requestFrame(1, { _tag: "getChildren", path: "/list", watch: false })
    for (const session of sessions) repeat(session, frame, 1)
    return () => {
      grow()
      for (const session of sessions) session.send(frame)
    }
  },
  "flood-large": async () => {
    const sessions = await openMany(12)
    await createChildren(sessions[0] as Session, "/values", "", sessions.length)
    const data = new Uint8Array(sized(500_000))
    return () => {
      for (const [number, session] of sessions.entries()) {
        const frame = requestFrame(1, { _tag: "setData", path: `/values/${number}`, data, version: -1 })
        repeat(session, frame, 1)
        for (let sent = 0; sent < 10; sent += 1) session.send(frame)
      }
    }
  },
  "mass-expiry": async () => {
    const sessions = await openMany(sized(3000))
    for (const [number, session] of sessions.entries()) await createChildren(session, `/owner-${number}`, "", 100, modes.ephemeral)
    return () => sessions.forEach((session) => session.close())
  },
}

parentPort?.once("message", await loads[neighbour]())
parentPort?.postMessage("prepared", [])
