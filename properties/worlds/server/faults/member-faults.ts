/**
 * A fault that tests quorums of former and present members against each other. Members change while one server does not notice it. Then the
 * ensemble is split: one part contains a majority of former members, and the other part a majority of the new ones. Only one of them may
 * commit transactions.
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../../../src/base/random.ts"
import { type Client, connect } from "../../../../src/client/index.ts"
import { noFaults } from "../../../rounds/ensemble.ts"
import type { SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import { someOf } from "../shape.ts"
import type { FileTree } from "../system/file-tree.ts"
import type { SimulatedFault } from "./faults.ts"

/** The ids of the participants in a configuration. */
type Voters = readonly number[]

/** The time limit for one request, in ms. */
const requestMs = 1500
/** The time limit for the election of another leader, in ms. */
const electionMs = 6000
/** The interval at which conditions are checked, in ms. */
const pollMs = 10
/** The number of random splits that are tried. */
const drawsMax = 200

const isMajority = (part: Voters, voters: Voters): boolean => 2 * voters.filter((id) => part.includes(id)).length > voters.length

/** The committed configurations in the order of their versions, starting with the initial one. */
const configurationsIn = ({ events }: SimulatedEnsemble, initial: Voters): readonly [Voters, ...Voters[]] => {
  const found = new Map<number, Voters>()
  for (const event of events) if (event._tag === "MembersCommitted") found.set(Number(event.version), event.voters)
  return [initial, ...[...found].toSorted(([one], [other]) => one - other).map(([, voters]) => voters)]
}

/** Adds or removes this number of random participants. */
const changed = (random: Random, voters: Voters, ids: Voters, count: number): Voters => {
  const changing = someOf(random, ids, count)
  const after = [...voters.filter((id) => !changing.includes(id)), ...changing.filter((id) => !voters.includes(id))]
  return after.length === 0 ? voters : after
}

/**
 * Draws the next participants, and the servers that stay connected with the leader. If possible, these have a majority of the next
 * participants, while the rest, with the server `late`, has a majority of former ones.
 */
const disputeOf = (
  random: Random,
  {
    ids,
    leading,
    late,
    known,
  }: { readonly ids: Voters; readonly leading: number; readonly late: number; readonly known: readonly Voters[] },
): { readonly after: Voters; readonly part: Voters } => {
  // After a single change, only a majority of earlier members can be in the other part.
  const count = random.chance(0.6) ? 1 : 2
  for (let tries = 1; ; tries += 1) {
    const after = changed(random, known.at(-1) ?? [], ids, count)
    const part = ids.filter((id) => id === leading || (id !== late && random.chance(0.5)))
    const rest = ids.filter((id) => !part.includes(id))
    if (tries === drawsMax || (isMajority(part, after) && known.some((voters) => isMajority(rest, voters)))) return { after, part }
  }
}

/** Creates this fault. Servers with ids up to `first` are the members at the beginning. */
export const memberFault = (tree: FileTree, first: number): SimulatedFault => {
  const initial = Array.from({ length: first }, (_, at) => at + 1)

  /** Connects clients to a server, each with a session of its own. */
  const clientsOf = async ({ clientPort }: Pick<SimulatedMember, "clientPort">, count: number): Promise<readonly Client[]> => {
    const opening = Array.from({ length: count }, () =>
      connect(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 2000, connectTimeoutMs: requestMs }).catch(() => undefined),
    )
    return (await Promise.all(opening)).filter((client) => client !== undefined)
  }

  const closeAll = (clients: readonly Client[]): void => {
    for (const client of clients) void client.close({ timeoutMs: 0 })
  }

  /** Requests all changes at once, or one by one without waiting for the previous result. */
  const request = async (now: SimulatedEnsemble, clients: readonly Client[], before: Voters, after: Voters): Promise<void> => {
    const none = { _tag: "reconfig", joiningServers: null, leavingServers: null, newMembers: null, curConfigId: -1n } as const
    const joining = after.filter((id) => !before.includes(id)).map((id) => now.lineOf(id, "participant"))
    const leaving = before.filter((id) => !after.includes(id)).map(String)
    const requests =
      clients.length === 1
        ? [{ ...none, joiningServers: joining.join() || null, leavingServers: leaving.join() || null }]
        : [
            ...leaving.map((leavingServers) => ({ ...none, leavingServers })),
            ...joining.map((joiningServers) => ({ ...none, joiningServers })),
          ]
    const answers = requests.map(async (one, at) => clients[at]?.ask(one).catch(() => undefined))
    await Promise.race([Promise.all(answers), sleep(requestMs)])
    closeAll(clients)
  }

  /** Separates some servers from the others, and connects all other pairs. Closes the changed connections if `breaks` is true. */
  const separate = ({ members, setLink, cut }: SimulatedEnsemble, part: Voters, breaks: boolean): void => {
    for (const { id: one } of members)
      for (const { id: other } of members) {
        if (one === other) continue
        const isSeparated = part.includes(one) !== part.includes(other)
        setLink(one, other, isSeparated ? { forward: false, backward: false, refuses: breaks, delayMs: 0 } : noFaults)
        if (isSeparated && breaks) cut(one, other)
      }
  }

  /** Waits until the condition holds, or until the time is over. */
  const until = async (isMet: () => Promise<boolean> | boolean, withinMs: number): Promise<void> => {
    for (let waited = 0; waited < withinMs && !(await isMet()); waited += pollMs) await sleep(pollMs)
  }

  let isActive = false

  const start: SimulatedFault["start"] = async ({ random, leader, ensemble: now }) => {
    const former = await leader()
    if (former === undefined || isActive) return undefined
    isActive = true
    const ids = now.members.map(({ id }) => id)
    const known = (): readonly [Voters, ...Voters[]] => configurationsIn(now, initial)
    const memberOf = (id: number | undefined): SimulatedMember | undefined => now.members.find((member) => member.id === id)
    /** Requests a change from the leader. Calls `meanwhile` when the requests are under way. */
    const change = async (leading: SimulatedMember, after: Voters, meanwhile?: () => Promise<void>): Promise<void> => {
      const before = known().at(-1) ?? initial
      const steps = random.chance(0.5) ? 1 : ids.filter((id) => before.includes(id) !== after.includes(id)).length
      const clients = await clientsOf(leading, steps)
      now.note(`server ${leading.id} gets a request to replace the participants ${before.join()} by ${after.join()}`, {
        servers: [leading.id],
      })
      await Promise.all([request(now, clients, before, after), meanwhile?.()])
    }

    /** Lets the others elect a leader and change the members while a server is isolated, paused or killed. */
    const leaveBehind = async ({ id, clientPort, machine, process }: SimulatedMember, present: Voters): Promise<() => void> => {
      const way = random.between(0, 4)
      if (way <= 1) {
        separate(now, [id], random.chance(0.2))
        // The isolated leader logs this session, and later has to truncate it.
        void clientsOf({ clientPort }, 1).then(closeAll)
      } else if (way <= 3) process.pause()
      else await process.kill()
      const release = way <= 1 ? () => undefined : way <= 3 ? process.resume : process.start
      await until(async () => ![id, undefined].includes(await leader()), electionMs)
      const next = memberOf(await leader())
      if (next === undefined || next.id === id) return release
      const joining = ids.filter((other) => !present.includes(other))
      const isJoining = joining.length > 0 && random.chance(0.6)
      const after = changed(random, present, isJoining ? joining : ids, 1)
      if (way <= 1 && random.chance(0.6)) {
        // The members change while the server truncates its log.
        const disk = tree.diskOf(machine.host)
        disk.delayMs = random.between(10, 100)
        const read = now.events.length
        separate(now, [], true)
        await until(() => now.events.slice(read).some(({ server, _tag }) => server === id && _tag === "Synchronizes"), 1500)
        await change(next, after)
        disk.delayMs = 0
      } else {
        await change(next, after)
        if (random.chance(way <= 1 ? 0.7 : 0.2)) {
          release()
          separate(now, [], true)
        }
      }
      await sleep(random.between(200, 1500))
      return release
    }

    // The others can change the members without a server only if they have a quorum.
    const present = known().at(-1) ?? initial
    const late = present.length > 2 && random.chance(0.8) ? memberOf(random.chance(0.8) ? former : someOf(random, ids, 1)[0]) : undefined
    const release = late && (await leaveBehind(late, present))

    const leading = memberOf(await leader())
    if (leading !== undefined) {
      const { after, part } = disputeOf(random, { ids, leading: leading.id, late: late?.id ?? 0, known: known() })
      const lateMs = random.chance(0.5) ? 0 : random.skewed(0, 50)
      await change(leading, after, async () => {
        if (lateMs > 0) await sleep(lateMs)
        now.note(`the servers ${part.join()} are separated from the others`)
        separate(now, part, random.chance(0.3))
        for (const { id, process } of now.members) {
          if (part.includes(id) || id === late?.id || !random.chance(0.3)) continue
          await process.kill()
          process.start()
        }
      })
    }
    await sleep(random.between(0, 3000))
    release?.()
    await sleep(random.between(2500, 4000))
    return () => {
      separate(now, [], true)
      isActive = false
    }
  }
  return { name: "old and new quorum", start }
}
