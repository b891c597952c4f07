/** One run of the benchmark `failover`: starts servers and clients, causes a failure, repairs it, and counts its effects. */
import { writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { openEnsemble, type ProcessEnsemble } from "../../properties/campaigns/processes/real/ensemble.ts"
import { type Member, noFaults, type OtherProgram, type ServerProcess } from "../../properties/rounds/ensemble.ts"
import { statusOf } from "../../src/audit/live/clients/status.ts"
import { type Client, connect, ensurePath, retry } from "../../src/client/index.ts"
import { type ClientPlan, type Effects, type MeasuredClient, root, startClient } from "./clients.ts"
import { openDisks } from "../disks.ts"

/** The roles before the failure. The followers are sorted by their ids. */
export type Roles = { readonly leader: number; readonly followers: readonly number[] }

/** The means with which a row causes its failure. */
export type Controls = Roles & {
  readonly processOf: (id: number) => ServerProcess
  /** Drops the packets from one server to another where `isDropped` returns true. */
  readonly drop: (isDropped: (from: number, to: number) => boolean) => void
  /** Drops the packets between these servers and all clients. */
  readonly dropClients: (isDropped: (id: number) => boolean) => void
  /** Closes the connections between two servers. */
  readonly cut: (one: number, other: number) => void
  readonly stallDisks: (isStalled: (id: number) => boolean) => void
  /** Waits until a former follower leads, and returns its id. */
  readonly nextLeader: () => Promise<number>
  /** Adds a server to those of `Row.failing`. */
  readonly countAsFailing: (id: number) => void
  /** Waits until all clients write again, or until the time limit of a fault. */
  readonly hold: () => Promise<void>
  /** Ends the faults of the network, resumes and starts all servers, and waits until they serve and all clients write. */
  readonly repair: () => Promise<void>
}

export type Row = {
  readonly about: string
  /** The number of servers; 3 by default. */
  readonly servers?: number
  /** True for faults of the network. The other rows have no proxies, so that a dead server refuses connections. */
  readonly hasProxies?: boolean
  readonly stallsDisks?: boolean
  /** The clients with which each server begins; two writers by default. */
  readonly clients?: readonly ClientPlan[]
  /** The servers that fail; the leader by default. */
  readonly failing?: (roles: Roles) => readonly number[]
  /** The time for which this server loses packets of other servers. */
  readonly cutMsOf?: (roles: Roles, id: number) => number
  readonly run: (controls: Controls) => Promise<void>
}

/** The limits of ZooKeeper's sample configuration, and its defaults instead of those of campaigns. */
const settings = { tickTime: 2000, initLimit: 10, syncLimit: 5, snapCount: 100_000, preAllocSize: 65_536 }

const twoWriters = [4000, 10_000].map((sessionTimeoutMs): ClientPlan => ({ kind: "writer", sessionTimeoutMs, intervalMs: 10 }))

/** The time limit of a fault, and of the wait for the clients after its repair. It exceeds `syncLimit` and `initLimit` together. */
const faultMaxMs = 40_000

/** The time for which all clients must work without an interruption before a fault and after its repair. */
const steadyMs = 1000

/** A longer cut may disconnect a client, because its session is at risk; see docs/failover.md. */
const cutShare = 0.6

export type Result = {
  /** The effects on the clients that began on a healthy server, and on the other clients; null if there are no such clients. */
  readonly healthy: Effects | null
  readonly others: Effects | null
  /** The part of both that concerns clients whose server was cut off for more than `cutShare` of their timeout. */
  readonly afterLongCut?: Effects | null
  /** The longest pause of each kind of client. */
  readonly pausesMs: Readonly<Partial<Record<ClientPlan["kind"], number>>>
  /** True if some client could not write again until the fault ends. */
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
  /** The time for which a fault continues after all clients work again. */
  readonly holdMs: number
  /** The file for the log lines of the servers and the events of the clients. */
  readonly logFile: string | undefined
}

/** The longest pause, and the sums of the counts. */
const combined = (all: readonly Effects[]): Effects | null => {
  const sum = (key: keyof Effects): number => all.reduce((total, effects) => total + effects[key], 0)
  const pauseMs = Math.max(...all.map((effects) => effects.pauseMs))
  return all.length === 0 ? null : { pauseMs, disconnected: sum("disconnected"), failed: sum("failed"), expired: sum("expired") }
}

/** Waits until all clients have worked without an interruption for `forMs`. Returns false at the time limit. */
const untilSteady = async (clients: readonly MeasuredClient[], forMs: number): Promise<boolean> => {
  const beganMs = performance.now()
  const sinceMs = (): number => Math.max(beganMs, ...clients.map((client) => client.steadySinceMs()))
  const haveWorked = (afterMs: number): boolean => clients.every((client) => client.workedAtMs() > afterMs)
  while (!haveWorked(sinceMs() + forMs)) {
    // Clients that have resumed within the time limit may complete `forMs` after it.
    const isWorking = haveWorked(Math.max(sinceMs(), performance.now() - 1000))
    if (performance.now() > beganMs + faultMaxMs + (isWorking ? forMs : 0)) return false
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

/** Waits until one of these servers leads. Unlike `untilServing`, it does not wait for the followers. */
const leaderAmong = async (members: readonly Member[]): Promise<number> => {
  for (const deadline = performance.now() + faultMaxMs; performance.now() < deadline; await sleep(5))
    for (const { id, clientPort } of members) if ((await statusOf(clientPort))?.mode === "leader") return id
  throw new Error("no server becomes leader")
}

type Stage = { readonly ensemble: ProcessEnsemble; readonly stallDisks: Controls["stallDisks"]; readonly holdMs: number }

/** Measures a row on running servers. Its clients are new, so that they are spread evenly whatever has happened before. */
const measureRow = async (row: Row, step: number, { ensemble, stallDisks, holdMs }: Stage): Promise<Result> => {
  const { failing = ({ leader }) => [leader] } = row
  const { members } = ensemble
  const ids = members.map(({ id }) => id)
  const memberOf = (id: number): Member => members[id - 1] as Member
  const clients: MeasuredClient[] = []
  let neededRepair = false

  const hold = async (): Promise<void> => {
    note(ensemble, "the fault begins")
    if (!(await untilSteady(clients, holdMs))) neededRepair = true
  }
  const repair = async (): Promise<void> => {
    note(ensemble, "repair")
    ensemble.endLinkFaults()
    for (const { process } of members) {
      process.resume()
      process.start()
    }
    await ensemble.untilServing(ids)
    if (!(await untilSteady(clients, steadyMs))) throw new Error("the clients cannot work after the repair")
  }

  try {
    const proxies = ensemble.clientProxies(0)
    const ports = members.map(({ clientPort }, index) => proxies[index]?.port ?? clientPort)
    for (const server of ids)
      for (const plan of row.clients ?? twoWriters) {
        const name = `${plan.kind}-${server}-${plan.sessionTimeoutMs / 1000}s-step${step}`
        const log = (line: string): void => note(ensemble, `${name}: ${line}`)
        clients.push(await startClient({ ...plan, name, ports, firstPort: ports[server - 1] ?? 0, log }))
      }
    if (!(await untilSteady(clients, 2 * steadyMs))) throw new Error("the clients cannot work without a fault")

    const leader = await ensemble.untilServing(ids)
    const roles = { leader, followers: ids.filter((id) => id !== leader) }
    const epochs = (): number => new Set(clients.flatMap((client) => [...client.epochs])).size
    const epochsBefore = epochs()
    // On a busy machine, a client can have moved already.
    const firstServers = clients.map((client) => client.server())
    const failed = new Set(failing(roles))
    for (const client of clients) client.reset()
    note(ensemble, `server ${leader} leads; ${row.about}`)
    await row.run({
      ...roles,
      processOf: (id) => memberOf(id).process,
      drop: ensemble.drop,
      dropClients: (isDropped) => {
        for (const id of ids) proxies[id - 1]?.set({ ...noFaults, forward: !isDropped(id), backward: !isDropped(id) })
      },
      cut: ensemble.cut,
      stallDisks,
      nextLeader: () => leaderAmong(roles.followers.map(memberOf)),
      countAsFailing: (id) => void failed.add(id),
      hold,
      repair,
    })

    const effectsOf = (isFailing: boolean): Effects | null =>
      combined(clients.filter((_, index) => failed.has(firstServers[index] ?? 0) === isFailing).map((client) => client.effects()))
    const pausesMs: Record<string, number> = {}
    for (const { kind, effects } of clients) pausesMs[kind] = Math.max(pausesMs[kind] ?? 0, effects().pauseMs)
    const measured = { healthy: effectsOf(false), others: effectsOf(true), pausesMs, neededRepair, elections: epochs() - epochsBefore }
    const cutOff = clients.filter(
      ({ sessionTimeoutMs }, index) => (row.cutMsOf?.(roles, firstServers[index] ?? 0) ?? 0) > cutShare * sessionTimeoutMs,
    )
    const afterLongCut = combined(cutOff.map((client) => client.effects()))
    const written = clients.flatMap((client) => client.written())
    return { ...measured, afterLongCut, writes: written.length, lostWrites: await countLost(members, written) }
  } finally {
    await Promise.all(clients.map((client) => client.stop()))
  }
}

/** Measures rows in turn, on one new ensemble. @throws an error if the servers do not start, or do not serve again after a repair */
export const measure = async (rows: readonly Row[], { others, holdMs, logFile }: MeasurementOptions): Promise<readonly Result[]> => {
  const hasProxies = rows.some((row) => row.hasProxies === true)
  using disks = rows.some((row) => row.stallsDisks === true) ? openDisks() : undefined
  const ensemble = await openEnsemble(
    { participants: rows[0]?.servers ?? 3, observers: 0, skipsFlushes: false, others, clientGroups: hasProxies ? 1 : 0 },
    { settings, recordsFlushes: false, isDirect: !hasProxies, environmentOf: disks?.environmentOf },
  )
  const ids = ensemble.members.map(({ id }) => id)
  const stallDisks: Controls["stallDisks"] = (isStalled) => ids.forEach((id) => disks?.stall(id, isStalled(id)))
  try {
    for (const { process } of ensemble.members) process.start()
    await ensemble.untilServing(ids)
    await atServer(ensemble.members[0] as Member, (client) => ensurePath(client, root))
    const results: Result[] = []
    for (const row of rows) results.push(await measureRow(row, results.length + 1, { ensemble, stallDisks, holdMs }))
    return results
  } finally {
    await ensemble.close(false)
    if (logFile !== undefined) writeFileSync(logFile, `${ensemble.log.join("\n")}\n`)
  }
}
