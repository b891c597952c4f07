/**
 * Clients that use the recipes of `src/client`. Each client is a simulated process. It loses its connections, continues on other servers, and is
 * paused for less than its session timeout. With the condition `races`, both also happen directly after a request. With `pauses`, some
 * pauses end at about the time when the session expires.
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { History } from "../../../../src/audit/live/clients/history.ts"
import { countHistories, type PopulationOptions } from "../../../../src/audit/live/clients/population.ts"
import { type Common, recordingOf, sessionText } from "../../../../src/audit/live/clients/recorder.ts"
import { Random } from "../../../../src/base/random.ts"
import type { Client } from "../../../../src/client/client.ts"
import { clientAt } from "../../../../src/client/connect.ts"
import { NodeExists } from "../../../../src/client/error.ts"
import { group, retry } from "../../../../src/client/recipes/index.ts"
import { nodeTransport } from "../../../../src/client/transport.ts"
import { pick } from "../../../engine/ensembles.ts"
import { activities, usedPath } from "./activities.ts"
import { cacheActivities, type CheckCache, createCache } from "./caches.ts"
import { holderActivities } from "./holders.ts"
import { noResults, problemsOf } from "./judging.ts"
import { parentActivities } from "./parents.ts"
import { requestBytesMax, transactionActivities } from "./transactions.ts"
import { watchActivities } from "./watches.ts"
import { isLegal, type Worker } from "./worker.ts"
import { type Violation, violation } from "../../../engine/violation.ts"
import type { Clients } from "../../../rounds/round.ts"

/** The simulated processes of the clients. */
export type ClientProcesses = {
  /** Starts a process. Returns a function that ends it. */
  readonly start: (run: () => void) => () => void
  /** Pauses the process that calls this function, beginning with its next callback. With `readsFirst`, it continues with its sockets, not its timers. */
  readonly pause: (ms: number, readsFirst?: boolean) => void
}

export type RecipePopulationOptions = PopulationOptions & {
  readonly processes: ClientProcesses
  /** True for the conditions of the run. `recipes`, `races` and `pauses` select the activities. */
  readonly has: (condition: string) => boolean
  /** True if servers fail beside long pauses. `LostInTime` is promised only without that. */
  readonly isMixed: boolean
}

/** The average time between two disturbances of a client, in ms. */
const disturbMs = 400
/** The share of new connections that a client loses at once. */
const lostAgainShare = 0.1
/** The shares of requests after which a client is paused, so that replies and events arrive together, or loses its connection. */
const afterRequest = { pauseShare: 0.03, pauseMaxMs: 300, moveShare: 0.003 }
/** The share of long pauses with the condition `pauses`, and their minimum and maximum length, in session timeouts. */
const longPauses = { share: 0.4, least: 0.9, most: 1.5 }
/** The maximum number of activities that a client begins at the same time. */
const togetherMax = 3
/** The interval at which a client looks if a pause of the run has begun or ended, in ms. */
const lookMs = 200
/** The time that a cache has to follow the last change, in ms. A cache that has failed to read a node tries again after a second. */
const catchUpMs = 3000

/**
 * A client as the other processes see it. They only read these values, because promises and functions of the client must stay in its own
 * process.
 */
type Seen = {
  readonly name: string
  readonly history: History
  /** The activities that have not ended. */
  readonly doing: Set<string>
  isIdle: boolean
  /** True if the cache and the member's node were checked in this pause. */
  isChecked: boolean
  /** The session, while the client is connected. */
  session: bigint | undefined
}

const forever = { tries: Number.POSITIVE_INFINITY, delayMaxMs: 1000 }

export const recipePopulation = ({
  count,
  seed,
  connectString,
  pauseMs = 2,
  timeoutsMs = [3000, 8000],
  acknowledged,
  processes,
  has,
  isMixed,
  transport = () => nodeTransport(undefined),
}: RecipePopulationOptions): Clients => {
  const common: Common = { newest: 0, acknowledged }
  const hasRaces = has("races")
  const hasLongPauses = has("pauses")
  const possible = [
    ...(has("recipes") ? activities : []),
    ...(hasRaces ? [...transactionActivities, ...parentActivities, ...cacheActivities, ...watchActivities] : []),
    ...(hasLongPauses ? holderActivities : []),
  ]
  const results = noResults()
  const trees = new Set<string>()
  const wrong: Violation[] = []
  /** `isQuiet` is true when all clients have paused. */
  const now = { isPaused: false, isQuiet: false }
  const clients: Seen[] = []

  /**
   * The session that owns the member's node. As in ZooKeeper, a leader can report a session as expired before its end is committed. If that leader
   * has lost its quorum, the session keeps its node for a timeout after the last election, and the client must wait for that.
   */
  const ownerOfMember = async (client: Client, { name, history }: Seen): Promise<bigint | undefined> => {
    const read = async (): Promise<bigint | undefined> => (await client.exists(`/recipes/members/${name}`))?.ephemeralOwner
    const own = sessionText(client.session.id)
    const former = new Set(history.entries.flatMap((entry) => (entry._tag === "opened" && entry.session !== own ? [entry.session] : [])))
    let owner = await read()
    if (owner === client.session.id || former.size === 0) return owner
    for (; owner !== undefined && former.has(sessionText(owner)); owner = await read()) await sleep(lookMs)
    await sleep(catchUpMs)
    return read()
  }

  /** Checks the cache and the member's node, after all clients have paused. Repeats this if the connection is lost meanwhile. */
  const check = async (client: Client, seen: Seen, checkCache: CheckCache): Promise<void> => {
    const lost = (): number => seen.history.entries.filter(({ _tag }) => _tag === "lost").length
    const before = lost()
    await client.sync("/")
    await sleep(catchUpMs)
    const [path, owner] = [await checkCache(), await ownerOfMember(client, seen)]
    if (lost() !== before) return
    if (path !== undefined)
      wrong.push(
        violation("CachesCatchUp", `the cache of ${seen.name} does not have the last state of ${path}`, {
          clients: [seen.name],
          paths: [path],
        }),
      )
    if (owner !== client.session.id) wrong.push(violation("MembersStay", `the node of ${seen.name} is missing`, { clients: [seen.name] }))
    seen.isChecked = true
  }

  const run = async (client: Client, seen: Seen, worker: Worker): Promise<void> => {
    const { random, name } = worker
    await retry(client, () => client.create(usedPath, "", { parents: true }), { ...forever, when: () => false }).catch((error: unknown) => {
      if (!(error instanceof NodeExists)) throw error
    })
    const checkCache = await retry(client, () => createCache(client, random), forever)
    await retry(client, () => group(client, "/recipes/members").join(name), forever)
    const act = async (): Promise<void> => {
      const [what, activity] = pick(random, possible)
      const own = `${what} (${worker.data()})`
      seen.doing.add(own)
      try {
        await activity(worker)
      } catch (error) {
        if (!isLegal(error))
          wrong.push(violation("RecipesSucceed", `${name} waited for ${what}, and got ${String(error)}`, { clients: [name] }))
      }
      seen.doing.delete(own)
    }
    while (true) {
      seen.session = client.state === "connected" ? client.session.id : undefined
      seen.isIdle = now.isPaused
      if (!now.isPaused) {
        seen.isChecked = false
        await Promise.all(Array.from({ length: random.between(1, togetherMax) }, act))
        await sleep(random.between(0, 2 * pauseMs * count))
      } else {
        if (now.isQuiet && !seen.isChecked) await check(client, seen, checkCache).catch(() => undefined)
        await sleep(lookMs)
      }
    }
  }
  const disturb = async ({ client, random, recording: { move } }: Worker, isSpared: () => boolean, timeoutMs: number): Promise<never> => {
    client.onState((state) => {
      // The client has sent its watches, but has no reply yet.
      if (state === "connected" && !isSpared() && random.chance(lostAgainShare)) setImmediate(move)
    })
    while (true) {
      await sleep(random.between(1, 2 * disturbMs))
      if (isSpared()) continue
      if (random.chance(0.7)) move()
      else if (hasLongPauses && random.chance(longPauses.share)) {
        const ofSession = (share: number): number => Math.round(share * client.session.timeoutMs)
        processes.pause(random.between(ofSession(longPauses.least), ofSession(longPauses.most)), random.chance(0.7))
      } else processes.pause(random.skewed(1, timeoutMs / 2))
    }
  }
  const ends = Array.from({ length: count }, (_, index) =>
    processes.start(() => {
      const name = `c${index + 1}`
      const random = new Random(seed * 10_000 + 100 + index)
      const sessionTimeoutMs = random.between(...timeoutsMs)
      const recording = recordingOf(transport(), common)
      let checks = 0
      const isSpared = (): boolean => now.isPaused || checks > 0
      const send = (frame: Uint8Array): void => {
        recording.place.send(frame)
        if (!hasRaces || isSpared()) return
        if (random.chance(afterRequest.pauseShare)) setImmediate(() => processes.pause(random.skewed(1, afterRequest.pauseMaxMs)))
        else if (random.chance(afterRequest.moveShare)) setImmediate(recording.move)
      }
      const options = { sessionTimeoutMs, renewSession: true, requestBytesMax }
      const client = clientAt({ ...recording.place, send }, connectString(index), options)
      const seen: Seen = {
        name,
        history: { client: name, entries: recording.entries },
        doing: new Set(),
        isIdle: false,
        isChecked: false,
        session: undefined,
      }
      clients.push(seen)
      let written = 0
      const data = (): string => `${name}.${(written += 1)}`
      const undisturbed: Worker["undisturbed"] = (work) => {
        checks += 1
        return work().finally(() => (checks -= 1))
      }
      const violated: Worker["violated"] = (property, what, involved) => {
        if (!isMixed || property !== "LostInTime") wrong.push(violation(property, what, { clients: [name], ...involved }))
      }
      const worker: Worker = { client, name, random, results, data, recording, undisturbed, violated, trees }
      void run(client, seen, worker)
      void disturb(worker, isSpared, sessionTimeoutMs)
    }),
  )

  const histories = (): readonly History[] => clients.map(({ history }) => history)
  /** Waits until a condition holds for all clients. Returns the first client for which it does not hold at the time limit. */
  const untilAll = async (condition: (client: Seen) => boolean, untilMs: number): Promise<Seen | undefined> => {
    while (clients.length < count || !clients.every(condition)) {
      if (performance.now() > untilMs) return clients.find((client) => !condition(client))
      await sleep(10)
    }
    return undefined
  }
  return {
    histories,
    totals: () => countHistories(histories()),
    newest: () => common.newest,
    answers: () => clients.reduce((sum, { history }) => sum + history.entries.length, 0),
    pause: async (timeoutMs) => {
      now.isPaused = true
      const untilMs = performance.now() + timeoutMs
      const busy = await untilAll(({ isIdle }) => isIdle, untilMs)
      if (busy !== undefined) {
        const what = [...busy.doing].join(", ") || "a connection"
        return violation("RecipesFinish", `${busy.name} still waits for ${what} after ${timeoutMs} ms without faults`, {
          clients: [busy.name],
        })
      }
      now.isQuiet = true
      const unchecked = await untilAll(({ isChecked }) => isChecked, untilMs)
      if (unchecked !== undefined)
        return violation("EverybodyIsServed", `${unchecked.name} still waits for a connection after ${timeoutMs} ms without faults`, {
          clients: [unchecked.name],
        })
      return wrong[0]
    },
    resume: () => {
      now.isPaused = false
      now.isQuiet = false
    },
    living: async () => new Set(clients.flatMap(({ session }) => (session === undefined ? [] : [sessionText(session)]))),
    stop: async () => {
      for (const end of ends) end()
    },
    verdict: (_, last) => ({ wrong: [...wrong, ...problemsOf(results, last)] }),
  }
}
