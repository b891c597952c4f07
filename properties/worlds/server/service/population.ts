/**
 * The clients of the campaign `service`. They send several requests without waiting for the replies, move their sessions between servers, and
 * fall silent. All replies and events are checked after the run.
 */
import type { ClientSizes } from "../../../../src/base/sizes.ts"
import { pick } from "../../../engine/ensembles.ts"
import { setTimeout as sleep } from "node:timers/promises"
import { type Entry, epochOf, type History } from "../../../../src/audit/live/clients/history.ts"
import { countHistories, type PopulationOptions } from "../../../../src/audit/live/clients/population.ts"
import { sessionText } from "../../../../src/audit/live/clients/recorder.ts"
import { Random } from "../../../../src/base/random.ts"
import { type Client, clientOf } from "./clients/client.ts"
import { knownNodes } from "./clients/known-nodes.ts"
import { identitiesOf, usersOf } from "./clients/users.ts"
import { type Habits, requestIn } from "./clients/workload.ts"
import { livingSessions } from "./living-sessions.ts"
import { checkRun } from "./verdict.ts"
import { violation } from "../../../engine/violation.ts"
import type { Clients } from "../../../rounds/round.ts"

/** A client sends a ping after this share of its session timeout without requests. (Apache: ClientCnxn, readTimeout.) */
const pingShare = 1 / 3

/** The history of a client that continues. */
type Recorded = History & { readonly entries: Entry[] }

/** The interval at which clients look for silent connections, in milliseconds. */
const silenceCheckMs = 200

/**
 * The habits of all clients of a run. `pipelined` is the maximum number of unanswered requests. In each turn, a client falls silent with
 * the probability `silenceRate`, and loses its connection after sending with the probability `loseRate`.
 */
type Scenario = Habits & {
  readonly pipelined: number
  readonly loseRate: number
  readonly silenceRate: number
}

const scenarioIn = (random: Random): Omit<Scenario, "restricts" | "hasRemovableNodes"> => ({
  pipelined: pick(random, [1, 3, 8]),
  loseRate: pick(random, [0.01, 0.1, 0.4]),
  silenceRate: pick(random, [0, 0.01, 0.03]),
  reads: pick(random, [0.2, 0.5, 0.7]),
  watches: pick(random, [0.2, 0.6]),
})

const portsIn = (connectString: string): readonly number[] => connectString.split(",").map((address) => Number(address.split(":").at(-1)))

/** The habits of the clients that depend on the settings of the servers. */
export type ServiceHabits = {
  readonly hasLocalSessions: boolean
  /** True if the clients authenticate and use access control lists. */
  readonly restricts: boolean
  /** True if servers without a quorum are read-only. Some clients accept such servers. */
  readonly hasReadOnlyMode: boolean
  readonly hasRemovableNodes: boolean
}

type ServiceOptions = PopulationOptions &
  ServiceHabits & {
    readonly sizes: ClientSizes
    readonly silenceMs: number
    /** True if some clients never write. The others notice nothing of a deposed leader, because their first write blocks all later requests. */
    readonly hasZones: boolean
    /** Returns the servers whose files have had no damage. Only their logs can show the whole history. */
    readonly undamaged: () => Parameters<typeof checkRun>[1]
  }

export const servicePopulation = ({
  count,
  seed,
  connectString,
  sizes,
  pauseMs = 2,
  timeoutsMs = [3000, 8000],
  acknowledged,
  isStrict = false,
  hasLocalSessions,
  restricts,
  hasReadOnlyMode,
  hasRemovableNodes,
  hasZones,
  undamaged,
  silenceMs,
}: ServiceOptions): Clients => {
  // The seed itself determines the servers and faults. Other numbers for the clients make all combinations possible.
  const random = new Random(seed * 10_000 + 1)
  const scenario = { ...scenarioIn(random), restricts, hasRemovableNodes }
  const histories: Recorded[] = []
  const nodes = knownNodes()
  let ids = 0
  /** The number of entries in all histories. */
  let steps = 0
  /** The newest zxid of each epoch that a client has received. */
  const newest = new Map<number, number>()
  const now = { isPaused: false, isStopped: false }
  const living = livingSessions(silenceMs)

  const tell = (history: Recorded, entry: Entry): void => {
    history.entries.push(entry)
    steps += 1
    living.check(history, entry, Date.now())
    if (entry._tag !== "answered") return
    const { asked, err, zxid, reply, sent } = entry
    // A read-only server can have transactions that the ensemble does not commit.
    if (entry.isReadOnly !== true) newest.set(epochOf(zxid), Math.max(newest.get(epochOf(zxid)) ?? 0, zxid))
    if (sent !== undefined) nodes.learn(sent.request, reply === undefined ? err : 0, reply)
    if (err === 0 && (asked._tag === "change" || sent?.request._tag === "setACL")) acknowledged?.(zxid)
  }
  const usersIn = new Random(seed * 10_000 + 6)
  const readersIn = new Random(seed * 10_000 + 8)
  const clients = Array.from({ length: count }, (_, number) => {
    const users = restricts ? usersOf(usersIn, number) : []
    let earlier = 0
    const begin = (): Recorded => {
      // A violation refers to an entry by the name of its history.
      const client = `client ${number}${earlier === 0 ? "" : `.${earlier}`}`
      earlier += 1
      const history = { client, identities: identitiesOf(users), entries: [] }
      histories.push(history)
      return history
    }
    let history: Recorded | undefined
    return clientOf({
      sizes,
      number,
      timeoutMs: random.between(...timeoutsMs),
      users,
      logsInLate: users.length > 0 && number % 3 === 2,
      renumbers: number % 2 === 1,
      firstXid: number % 4 < 2 ? 1 : 2 ** 31 - number,
      isStrict,
      acceptsReadOnly: hasReadOnlyMode && readersIn.chance(0.6),
      nextId: () => (ids += 1),
      newest,
      begin: () => void (history = begin()),
      tell: (entry) => tell((history ??= begin()), entry),
    })
  })

  // One proposal of a deposed leader blocks the syncs of all its learners, so some runs have a single writer. Their clients keep
  // their servers, because a move is a proposal, too.
  const hasOneWriter = hasZones && random.chance(0.5)
  const act = (client: Client): void => {
    if (hasOneWriter ? client.number > 0 : hasZones && client.number % 3 === 1) return client.ask({ _tag: "sync", path: "/" })
    // A client that has got no reply yet has no zxid by which a server could notice that it is behind.
    if (hasZones && client.number % 3 === 2) return random.chance(0.5) ? client.startAgain() : client.lose()
    for (let left = random.between(1, scenario.pipelined); left > 0 && client.waiting() < scenario.pipelined; left -= 1) {
      // Clients should send nothing after closeSession. They sometimes do, to test that servers refuse such requests.
      // A local session could then become global, and remain until it expires.
      if (client.isClosing() && (hasLocalSessions || random.chance(0.5))) break
      client.ask(requestIn(random, scenario, nodes.find))
    }
    // Sometimes loses the connection while the requests are under way. The client can then continue on another server before they are
    // executed.
    if (random.chance(scenario.loseRate)) client.lose()
  }
  const run = async (client: Client): Promise<void> => {
    const ports = portsIn(connectString(client.number))
    let silentUntilMs = 0
    while (!now.isStopped) {
      if (now.isPaused) silentUntilMs = 0
      else if (random.chance(scenario.silenceRate)) silentUntilMs = Date.now() + random.fraction() * 2 * client.timeoutMs()
      if (Date.now() >= silentUntilMs) {
        if (!now.isPaused && client.isConnected()) act(client)
        if (!client.isConnected()) {
          const server = hasOneWriter ? client.number % ports.length : random.between(0, ports.length - 1)
          const hasSession = await client.connect(server + 1, ports[server] ?? 0)
          // A read-only server accepts only new sessions.
          if (!hasSession && client.acceptsReadOnly && !now.isPaused && random.chance(0.2)) client.startAgain()
          if (!hasSession) await sleep(random.between(0, 200))
          else if (!now.isPaused && random.chance(0.8)) act(client)
        } else if (client.idleMs() > client.timeoutMs() * pingShare) client.ask({ _tag: "ping" })
      }
      await sleep(now.isPaused ? 50 : random.between(0, 2 * pauseMs * count))
    }
  }
  const loops = clients.map(run)
  const silences = setInterval(() => {
    for (const client of clients) client.checkSilence()
  }, silenceCheckMs)

  const isIdle = (client: Client): boolean => client.isConnected() && !client.isReadOnly() && client.waiting() === 0
  return {
    histories: () => histories,
    totals: () => countHistories(histories),
    newest: () => Math.max(0, ...newest.values()),
    answers: () => steps + ids,
    pause: async (timeoutMs) => {
      now.isPaused = true
      living.faultsEnd(Date.now())
      for (const until = Date.now() + timeoutMs; !clients.every(isIdle) && !now.isStopped; await sleep(10)) {
        const busy = Date.now() > until ? clients.find((client) => !isIdle(client)) : undefined
        if (busy === undefined) continue
        const what = busy.isConnected() ? `${busy.waiting()} replies` : "a session"
        return violation("EverybodyIsServed", `client ${busy.number} still waits for ${what} after ${timeoutMs} ms without faults`, {
          clients: [`client ${busy.number}`],
        })
      }
      // A local session ends with its server's role.
      if (!hasLocalSessions) living.protect(clients.map((client) => sessionText(client.session() ?? 0n)))
      return undefined
    },
    resume: () => {
      now.isPaused = false
      living.faultsBegin()
    },
    living: async () => (hasLocalSessions ? undefined : new Set(clients.flatMap((client) => sessionText(client.session() ?? 0n)))),
    stop: async () => {
      now.isStopped = true
      clearInterval(silences)
      for (const client of clients) client.lose()
      await Promise.all(loops)
    },
    verdict: (_, last) => {
      const { wrong, seen } = checkRun(histories, undamaged(), last, hasLocalSessions, isStrict, silenceMs)
      return { wrong: [...living.wrong, ...wrong], seen }
    },
  }
}
