/** One run of the benchmark `failover`: starts servers and writers, causes a failure, repairs it, and counts its effects. */
import { writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { openEnsemble, type ProcessEnsemble } from "../../properties/processes/real/ensemble.ts"
import { type Member, noFaults, type OtherProgram } from "../../properties/rounds/ensemble.ts"
import { type Client, connect, ensurePath, retry } from "../../src/client/index.ts"
import type { Row } from "./rows.ts"
import { type Effects, root, startWriter, type Writer } from "./writer.ts"

/** The limits of ZooKeeper's sample configuration, and its defaults instead of those of campaigns. */
const settings = { tickTime: 2000, initLimit: 10, syncLimit: 5, snapCount: 100_000, preAllocSize: 65_536 }

/** Each server begins with one writer for each of these session timeouts. */
const sessionTimeoutsMs = [4000, 10_000]

/** The time limit of a fault, and of the wait for the writers after its repair. It exceeds `syncLimit` and `initLimit` together. */
const faultMaxMs = 40_000

/** The time for which all writers must work without an interruption before a fault and after its repair. */
const steadyMs = 1000

export type Result = {
  /** The effects on the clients that began on a healthy server, and on the other clients; null if there are no such clients. */
  readonly healthy: Effects | null
  readonly others: Effects | null
  /** True if some client could not write again until the repair. */
  readonly neededRepair: boolean
  /** The number of acknowledged writes, and of those that some server lacks at the end. */
  readonly writes: number
  readonly lostWrites: number
  /** The number of new epochs in acknowledged writes. */
  readonly elections: number
}

export type MeasurementOptions = {
  /** The program of each server that does not run zoocheck. */
  readonly others: ReadonlyMap<number, OtherProgram>
  /** The time for which a fault continues after all writers work again. */
  readonly holdMs: number
  /** The file for the log lines of the servers and the events of the writers. */
  readonly logFile: string | undefined
}

/** The longest pause, and the sums of the counts. */
const combined = (all: readonly Effects[]): Effects | null => {
  const sum = (key: keyof Effects): number => all.reduce((total, effects) => total + effects[key], 0)
  const pauseMs = Math.max(...all.map((effects) => effects.pauseMs))
  return all.length === 0 ? null : { pauseMs, disconnected: sum("disconnected"), failed: sum("failed"), expired: sum("expired") }
}

/** Waits until all writers have written without an interruption for `forMs`. Returns false at the time limit. */
const untilSteady = async (writers: readonly Writer[], forMs: number): Promise<boolean> => {
  const beganMs = performance.now()
  const sinceMs = (): number => Math.max(beganMs, ...writers.map((writer) => writer.steadySinceMs()))
  const haveWritten = (afterMs: number): boolean => writers.every((writer) => writer.wroteAtMs() > afterMs)
  while (!haveWritten(sinceMs() + forMs)) {
    // Writers that have resumed within the time limit may complete `forMs` after it.
    const isWriting = haveWritten(Math.max(sinceMs(), performance.now() - 1000))
    if (performance.now() > beganMs + faultMaxMs + (isWriting ? forMs : 0)) return false
    await sleep(20)
  }
  return true
}

/** Runs a function with a session on one server, and repeats it if the connection is lost. */
const atServer = async <A>({ clientPort }: Member, use: (client: Client) => Promise<A>): Promise<A> => {
  await using client = await connect(`127.0.0.1:${clientPort}`)
  return await retry(client, () => use(client))
}

/** The number of these nodes that at least one server lacks. */
const countLost = async (members: readonly Member[], written: readonly string[]): Promise<number> => {
  const childrenAt = (member: Member): Promise<ReadonlySet<string>> =>
    atServer(member, async (client) => {
      await client.sync(root)
      return new Set((await client.getChildren(root)).children)
    })
  const trees = await Promise.all(members.map(childrenAt))
  return written.filter((node) => !trees.every((children) => children.has(node))).length
}

/** Adds a line with the local time to the log, like those of zoocheck's servers. */
const note = (ensemble: ProcessEnsemble, text: string): void => {
  const now = new Date()
  ensemble.addToLog(`${now.toTimeString().slice(0, 8)},${String(now.getMilliseconds()).padStart(3, "0")} ${text}`)
}

/** Measures a row once. @throws an error if the servers do not start, or do not serve again after the repair */
export const measure = async (row: Row, { others, holdMs, logFile }: MeasurementOptions): Promise<Result> => {
  const { servers = 3, hasProxies = false, failing = ({ leader }) => [leader] } = row
  const ensemble = await openEnsemble(
    { participants: servers, observers: 0, skipsFlushes: false, others, clientGroups: hasProxies ? 1 : 0 },
    { settings, recordsFlushes: false, isDirect: !hasProxies },
  )
  const { members } = ensemble
  const ids = members.map(({ id }) => id)
  const memberOf = (id: number): Member => members[id - 1] as Member
  const writers: Writer[] = []
  let neededRepair = false

  const hold = async (): Promise<void> => {
    note(ensemble, "the fault begins")
    if (!(await untilSteady(writers, holdMs))) neededRepair = true
  }
  const repair = async (): Promise<void> => {
    note(ensemble, "repair")
    ensemble.endLinkFaults()
    for (const { process } of members) {
      process.resume()
      process.start()
    }
    await ensemble.untilServing(ids)
    if (!(await untilSteady(writers, steadyMs))) throw new Error("the clients cannot write after the repair")
  }

  try {
    for (const { process } of members) process.start()
    await atServer(memberOf(await ensemble.untilServing(ids)), (client) => ensurePath(client, root))
    const ports = hasProxies ? ensemble.clientProxies(0).map(({ port }) => port) : members.map(({ clientPort }) => clientPort)
    for (const server of ids)
      for (const sessionTimeoutMs of sessionTimeoutsMs) {
        const name = `writer-${server}-${sessionTimeoutMs / 1000}s`
        const log = (line: string): void => note(ensemble, `${name}: ${line}`)
        writers.push(await startWriter({ name, ports, firstPort: ports[server - 1] ?? 0, sessionTimeoutMs, log }))
      }
    if (!(await untilSteady(writers, 2 * steadyMs))) throw new Error("the clients cannot write without a fault")

    const leader = await ensemble.untilServing(ids)
    const roles = { leader, followers: ids.filter((id) => id !== leader) }
    const epochs = (): number => new Set(writers.flatMap((writer) => [...writer.epochs])).size
    const epochsBefore = epochs()
    // On a busy machine, a writer can have moved already.
    const affected = new Set(writers.filter((writer) => failing(roles).includes(writer.server())))
    for (const writer of writers) writer.reset()
    note(ensemble, `server ${leader} leads; ${row.about}`)
    await row.run({
      ...roles,
      processOf: (id) => memberOf(id).process,
      drop: ensemble.drop,
      dropClients: (id) => ensemble.clientProxies(0)[id - 1]?.set({ ...noFaults, forward: false, backward: false }),
      hold,
      repair,
    })

    const effectsOf = (isFailing: boolean): Effects | null =>
      combined(writers.filter((writer) => affected.has(writer) === isFailing).map((writer) => writer.effects()))
    const measured = { healthy: effectsOf(false), others: effectsOf(true), neededRepair, elections: epochs() - epochsBefore }
    const written = writers.flatMap((writer) => writer.written)
    return { ...measured, writes: written.length, lostWrites: await countLost(members, written) }
  } finally {
    await Promise.all(writers.map((writer) => writer.stop()))
    await ensemble.close(false)
    if (logFile !== undefined) writeFileSync(logFile, `${ensemble.log.join("\n")}\n`)
  }
}
