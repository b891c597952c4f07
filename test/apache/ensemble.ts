/** Runs ensembles with servers of both implementations. */
import { join } from "node:path"
import { expect, type TestContext } from "vitest"
import { stderr } from "node:process"
import { format, zero } from "../../src/base/zxid.ts"
import { connect } from "../../src/client/connect.ts"
import { parseSrvr } from "../../src/server/administration/srvr.ts"
import type { ServerFiles } from "../../src/testing/ensemble-files.ts"
import type { Launched } from "../../src/testing/launch.ts"
import { type LocalServer, until as pollUntil } from "../../src/testing/launcher.ts"
import type { Installation } from "../../src/testing/programs.ts"
import { type Client, clientsFor } from "./client.ts"
import { declareNew, type Layout, testLauncher } from "./ensemble-files.ts"
import { fourLetters } from "./four-letter-words.ts"
import { apacheOptions, zoocheckOptions } from "./server-process.ts"
import { apacheFor, kept, laterApacheFor, newFolder } from "./servers.ts"

/** The implementation of a server. `later Apache` is the release that `npm run setup:apache` installs. */
export type Kind = "zoocheck" | "Apache" | "later Apache"

/** The status of a server that serves clients. */
export type ServerStatus = {
  readonly role: "leads" | "follows" | "observes"
  readonly zxid: string
  readonly nodes: number
}

export type Ensemble = {
  readonly places: ReadonlyMap<number, ServerFiles>
  readonly place: (id: number) => ServerFiles
  readonly kindOf: (id: number) => Kind
  /** The ids of the running servers. */
  readonly running: () => readonly number[]
  readonly process: (id: number) => Launched
  readonly start: (...ids: readonly number[]) => void
  readonly kill: (...ids: readonly number[]) => Promise<void>
  /** Changes the implementation of a stopped server, which keeps its files. */
  readonly convert: (id: number, kind: Kind) => void
  /** The status of a server; undefined if it does not serve clients. */
  readonly status: (id: number) => Promise<ServerStatus | undefined>
  /** Waits until all running servers serve clients, and returns the id of the leader. `goal` describes the situation in error messages. */
  readonly untilServing: (goal: string) => Promise<number>
  /** Waits until all running servers have the same last transaction and the same number of nodes. */
  readonly untilSame: (goal: string) => Promise<{ readonly zxid: string; readonly nodes: number }>
  /** Waits until a condition holds. Fails with the last output of the servers if one ends or the time limit is exceeded. */
  readonly until: (goal: string, holds: () => Promise<boolean>) => Promise<void>
  readonly traceOf: (id: number) => string
  readonly client: () => Client
}

/** Time limit for a condition. It only ends a failed test, and measures nothing. */
const timeoutMs = 240_000
const pollIntervalMs = 50

/**
 * The time after which `untilSame` wakes servers of Apache ZooKeeper, in ms. Release 3.8.0 can leave a committed transaction unapplied until its
 * next request (ZOOKEEPER-4537).
 */
const wakeAfterMs = 30_000

/** Opens and closes a session, which adds two transactions. */
const wake = async ({ clientPort }: ServerFiles): Promise<void> => {
  const client = await connect(`127.0.0.1:${clientPort}`).catch(() => undefined)
  await client?.close()
}

const roles: Readonly<Record<string, ServerStatus["role"]>> = {
  leader: "leads",
  follower: "follows",
  observer: "observes",
}

/** ZooKeeper counts the root twice, as "" and as "/". */
const extraRoots = 1

const statusOf = async ({ clientPort }: ServerFiles): Promise<ServerStatus | undefined> => {
  const { mode = "", zxid = zero, nodes = 0 } = parseSrvr(await fourLetters(clientPort, "srvr")) ?? {}
  const role = roles[mode]
  return role === undefined ? undefined : { role, zxid: format(zxid), nodes: nodes - extraRoots }
}

export type EnsembleOptions = Layout & {
  /** Java system properties of Apache's servers. */
  readonly properties?: readonly string[]
  /** The servers that are started immediately. The default is all. */
  readonly first?: readonly number[]
}

/** Writes the files of an ensemble, and starts it. */
export const ensembleOf = async (
  context: TestContext,
  kinds: Readonly<Record<number, Kind>>,
  { properties = [], first, ...layout }: EnsembleOptions = {},
): Promise<Ensemble> => {
  const installations = new Map<Kind, Installation>([["Apache", apacheFor(context)]])
  if (Object.values(kinds).includes("later Apache")) installations.set("later Apache", laterApacheFor(context))
  const client = clientsFor(context)
  const root = newFolder()
  const ids = Object.keys(kinds).map(Number)
  const { servers, server: place } = await testLauncher(root, ids, layout)
  const places = new Map(servers.map((server) => [server.id, server]))
  const processes = new Map<number, Launched>()
  const present = new Map(Object.entries(kinds).map(([id, kind]) => [Number(id), kind]))
  const kindOf = (id: number): Kind => present.get(id) ?? expect.fail(`no server ${id}`)
  const process = (id: number): Launched => processes.get(id) ?? expect.fail(`server ${id} does not run`)
  const traceOf = (id: number): string => join(root, `trace-of-${id}.ndjson`)
  const running = (): readonly number[] => [...processes.keys()].toSorted((a, b) => a - b)
  const start = (...started: readonly number[]): void => {
    for (const id of started) {
      const at = place(id)
      const installation = installations.get(kindOf(id))
      const server = at.start(installation === undefined ? zoocheckOptions(id, traceOf(id)) : apacheOptions(installation, id, properties))
      processes.set(id, kept(at, server).process)
    }
  }
  const kill = async (...killed: readonly number[]): Promise<void> => {
    await Promise.all(
      killed.map(async (id) => {
        const server = process(id)
        processes.delete(id)
        await server.end("SIGKILL")
      }),
    )
  }
  const status = (id: number): Promise<ServerStatus | undefined> => statusOf(place(id))
  const statusOfAll = (): Promise<readonly (readonly [number, ServerStatus | undefined])[]> =>
    Promise.all(running().map(async (id) => [id, await status(id)] as const))

  /**
   * A follower of Apache ZooKeeper 3.8.0 can acknowledge a proposal before NEWLEADER. Without another follower, Apache's leader then waits until
   * initLimit is over, and the next attempt can fail in the same way. So both are restarted. Ensembles with a running zoocheck server get no such help.
   */
  const restartAfterEarlyAck = async (): Promise<void> => {
    const pair = running()
    if (pair.length !== 2 || pair.some((id) => kindOf(id) === "zoocheck")) return
    const isStuck = (output: string): boolean =>
      output.lastIndexOf("is from a different epoch") > output.lastIndexOf("Have quorum of supporters")
    if (!pair.some((id) => isStuck(process(id).output()))) return
    await kill(...pair)
    start(...pair)
  }

  const until: Ensemble["until"] = async (goal, holds) => {
    const needed = (): readonly LocalServer[] => running().map(place)
    const wait = { goal: JSON.stringify(goal), withinMs: timeoutMs, needed, intervalMs: pollIntervalMs }
    try {
      await pollUntil(wait, async () => (needed().every(({ isRunning }) => isRunning()) && (await holds())) || undefined)
    } catch (error) {
      stderr.write(`the servers at this failure: ${JSON.stringify(await statusOfAll())}\n`)
      throw error
    }
  }
  const untilServing: Ensemble["untilServing"] = async (goal) => {
    let leader: number | undefined
    await until(goal, async () => {
      await restartAfterEarlyAck()
      const found = await statusOfAll()
      const leaders = found.filter(([, one]) => one?.role === "leads")
      leader = leaders[0]?.[0]
      return leaders.length === 1 && found.every(([, one]) => one !== undefined)
    })
    return leader ?? expect.fail(`${goal}: there is no leader`)
  }
  const untilSame: Ensemble["untilSame"] = async (goal) => {
    let same = { zxid: "", nodes: 0 }
    let wakeAt = Date.now() + wakeAfterMs
    await until(goal, async () => {
      const found = await statusOfAll()
      const newest = Math.max(...found.map(([, one]) => Number(one?.zxid)))
      const behind = found.flatMap(([id, one]) => (Number(one?.zxid) < newest ? [id] : []))
      // The new transactions would hide a zoocheck server that is behind.
      if (Date.now() > wakeAt && behind.length > 0 && behind.every((id) => kindOf(id) === "Apache")) {
        wakeAt = Number.POSITIVE_INFINITY
        for (const id of behind) await wake(place(id))
      }
      const [some, ...rest] = found.map(([, one]) => one)
      if (some === undefined) return false
      same = { zxid: some.zxid, nodes: some.nodes }
      return rest.every((one) => one?.zxid === some.zxid && one.nodes === some.nodes)
    })
    return same
  }
  const convert: Ensemble["convert"] = (id, kind) => {
    expect(running()).not.toContain(id)
    present.set(id, kind)
  }
  declareNew((first ?? []).map(place))
  start(...(first ?? ids))
  return { places, place, kindOf, running, process, start, kill, convert, status, untilServing, untilSame, until, traceOf, client }
}

/**
 * Starts three servers, and lets the one with the highest id lead. The others alone would be a quorum if they started faster, so one of them starts
 * later.
 */
export const ledByLast = async (context: TestContext, kinds: Readonly<Record<1 | 2 | 3, Kind>>, layout: Layout = {}): Promise<Ensemble> => {
  const ensemble = await ensembleOf(context, kinds, { ...layout, first: [1, 3] })
  expect(await ensemble.untilServing("two serve")).toBe(3)
  ensemble.start(2)
  expect(await ensemble.untilServing("all serve")).toBe(3)
  return ensemble
}
