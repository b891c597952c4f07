/**
 * The faults of the condition `disturbances`, and its three properties. Each server has a writer, a reader, and an idle watcher of each library.
 *
 * - `ReadsDoNotWait`: without a fault, no read, ping or event waits for another server.
 * - `DisturbancesCostOnlyTime`: a disturbance below a third of a client's timeout costs it no connection, request or event.
 * - `ClientsMoveInTime`: a server that stays cut off sends each client away late, but in time to keep its session. After a reset of its
 *   connection to the leader, it does so within two seconds.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { errorCode } from "../../../../src/request/error-code.ts"
import type { Request } from "../../../../src/request/request.ts"
import { pick } from "../../../engine/ensembles.ts"
import { isExempt } from "../../../engine/exemptions.ts"
import type { EndFault } from "../../../rounds/faults.ts"
import type { SimulatedMember, Simulation } from "../ensemble.ts"
import { becomes } from "../events.ts"
import { type Handle, libraries, type Library } from "../service/clients/handle.ts"
import { seconds } from "../troubles.ts"
import { setDirections } from "./hangs.ts"
import { expectAnswer, openWithNode, type Scene, sceneFaults, type Scenes, stallDisks } from "./scenes.ts"
import { violation } from "../../../engine/violation.ts"
import { reach } from "../points.ts"

type Client = {
  readonly name: string
  readonly member: SimulatedMember
  readonly handle: Handle
  readonly timeoutMs: number
  /** The client's ephemeral node. */
  readonly path: string
  /** False for the writer, whose reads wait for its writes. */
  readonly onlyReads: boolean
  /** The times of the changes whose events did not arrive together with the writer's answer. */
  readonly lateEvents: number[]
  /** The number of acknowledged changes of the watched node. */
  changes: number
}

/** The shortest session timeout of a fault's clients, in ticks. */
const timeoutTicks = [2, 2, 3, 3, 5, 5, 15]

/** The time in which a server answers by itself, in ms. */
const atOnceMs = 40

/** The time in which near servers serve again after a disturbance, in ms. It includes 0.2 s each for TCP, the election and an observer. */
const recoveryMs = 1000

/** The number of packets, one after the other, for a connection, an election, a synchronization, a lease and a repeated write. */
const recoveryHops = 24

/** The part of these until a server has a role again. */
const joinHops = 14

const now = (): number => performance.now()

const change = (path: string, version: number): Request => ({ _tag: "setData", path, data: null, version })

/** Sends writes, syncs and reads without waiting for answers. A write that is lost, repeated or overtaken makes a version wrong. */
const write = async (scene: Scene, { handle, path, timeoutMs }: Client, isActive: () => boolean): Promise<void> => {
  const { random } = scene
  const others: readonly Request[] = [
    { _tag: "sync", path },
    { _tag: "exists", path, watch: false },
  ]
  for (let version = 0; isActive(); await sleep(random.between(1, timeoutMs / 8)))
    for (let left = random.between(1, 4); left > 0; left -= 1)
      void expectAnswer(scene, handle, random.chance(0.5) ? change(path, version++) : pick(random, others), errorCode.ok)
}

const read = async (scene: Scene, { handle, path, timeoutMs }: Client, isActive: () => boolean): Promise<void> => {
  for (; isActive(); await sleep(scene.random.skewed(10, timeoutMs / 2)))
    await expectAnswer(scene, handle, { _tag: "exists", path, watch: false }, errorCode.ok)
}

/** Lets the writer of the same server change the node of a watcher. */
const watch = async (scene: Scene, watcher: Client, writer: Client, isActive: () => boolean): Promise<void> => {
  const { handle, path, timeoutMs } = watcher
  await handle.ask({ _tag: "addWatch", path, mode: 0 })
  for (; isActive(); await sleep(scene.random.between(1, timeoutMs / 2))) {
    // Each event postpones the ping of node-zookeeper-client, which would lose its session with any server.
    if (now() - (handle.waits.at(-1)?.fromMs ?? 0) > timeoutMs / 2) continue
    // In a mixed run, the watcher can lose its session, and with it the node.
    const found: Scene["found"] = (what) => void sleep(atOnceMs).then(() => (handle.isOpen() ? scene.found(what) : undefined))
    if ((await expectAnswer({ ...scene, found }, writer.handle, change(path, watcher.changes), errorCode.ok))?.err !== errorCode.ok) return
    watcher.changes += 1
    await sleep(atOnceMs)
    if (handle.events() < watcher.changes) watcher.lateEvents.push(now())
  }
}

const openClient = async (scene: Scene, member: SimulatedMember, shortestMs: number, kind: string, library: Library) => {
  const [path, timeoutMs] = [scene.newPath(), pick(scene.random, [1, 1, 1.25]) * shortestMs]
  const name = `the ${kind} of server ${member.id} (${library}, timeout ${timeoutMs} ms)`
  const handle = await openWithNode(scene, member, timeoutMs, path, library)
  if (handle === undefined) scene.found(violation("EverybodyIsServed", `${name} gets no session at ${seconds(now())}, without a fault`))
  return handle && ({ name, member, handle, timeoutMs, path, onlyReads: kind !== "writer", lateEvents: [], changes: 0 } as Client)
}

/** Starts the clients of one server. */
const clientsAt = async (scene: Scene, member: SimulatedMember, shortestMs: number, isActive: () => boolean) => {
  const open = (kind: string, library: Library) => openClient(scene, member, shortestMs, kind, library)
  const all = await Promise.all([
    open("writer", "Java"),
    open("reader", "Java"),
    ...(Object.keys(libraries) as Library[]).map((library) => open("watcher", library)),
  ])
  if (!all.every((one) => one !== undefined)) return []
  const [writer, reader, ...watchers] = all as [Client, Client, ...Client[]]
  void write(scene, writer, isActive)
  void read(scene, reader, isActive)
  for (const watcher of watchers) void watch(scene, watcher, writer, isActive)
  return [writer, reader, ...watchers]
}

/** Checks `ReadsDoNotWait` for the time until now. */
const checkReads = ({ found }: Scene, clients: readonly Client[]): void => {
  for (const { name, handle, onlyReads, lateEvents } of clients) {
    const report = (what: string): void => found(violation("ReadsDoNotWait", `${name} ${what}, although it needs no other server`))
    if (!handle.isOpen()) report("is disconnected")
    for (const atMs of lateEvents) report(`waits for an event at ${seconds(atMs)}`)
    for (const { tag, fromMs, untilMs = now() } of onlyReads ? handle.waits : [])
      if (tag !== "create" && untilMs - fromMs > atOnceMs)
        report(`waits ${Math.round(untilMs - fromMs)} ms for its ${tag} of ${seconds(fromMs)}`)
  }
}

/** Stalls all disks for longer than a lease, while the leader proposes an expiry. Writers would give up their connections, so all clients read. */
const stallBeyondLease = async (scene: Scene): Promise<void> => {
  const { ensemble, leader, tickMs } = scene
  let isActive = true
  const opened = await Promise.all(ensemble.members.map((member) => openClient(scene, member, 3 * tickMs, "reader", "Java")))
  const readers = opened.filter((one) => one !== undefined)
  for (const reader of readers) void read(scene, reader, () => isActive)
  const dead = await openWithNode(scene, leader, 2 * tickMs)
  dead?.die()
  await sleep(1.9 * tickMs)
  await stallDisks(scene, ensemble.members, 3 * tickMs)
  checkReads(scene, readers)
  isActive = false
  await Promise.all(readers.map(({ handle }) => handle.ask({ _tag: "closeSession" })))
}

/** A scene with running clients. */
type Busy = Scene & {
  readonly clients: readonly Client[]
  readonly shortestMs: number
  /** The leader in half of the scenes. */
  readonly victim: SimulatedMember
}

/** Drops the packets from the victim, to it, or both. */
const cutOff = ({ random, ensemble, leader, victim }: Busy): EndFault => {
  const [isMute, isDeaf] = pick(random, [
    [true, true],
    [true, true],
    [true, false],
    [false, true],
  ])
  const isOneLink = victim !== leader && random.chance(0.3)
  const isLost = (one: number, other: number): boolean => one === victim.id && (!isOneLink || other === leader.id)
  return setDirections(ensemble, (from, to) => !(isMute && isLost(from, to)) && !(isDeaf && isLost(to, from)))
}

/** Kills the leader, and then its successor, before or soon after that one has established its epoch. Returns the dead servers. */
const killTwoLeaders = async ({ random, ensemble, leader, tickMs }: Scene): Promise<readonly SimulatedMember[]> => {
  const firstEvent = ensemble.events.length
  await leader.process.kill()
  for (const untilMs = now() + tickMs; now() < untilMs; await sleep(1)) {
    const { server } = ensemble.events.slice(firstEvent).find((event) => becomes(event, "LEADING")) ?? {}
    const next = ensemble.members.find(({ id }) => id === server)
    if (next === undefined) continue
    await sleep(random.skewed(0, 300))
    await next.process.kill()
    return [leader, next]
  }
  return [leader]
}

type DisturbanceOptions = { readonly participants: number; readonly tickTimeMs: number; readonly distancesMs: readonly number[] }

/** Creates the faults of one run. */
export const disturbanceFaults = (simulation: Simulation, { participants, tickTimeMs, distancesMs }: DisturbanceOptions) => {
  /** The greatest latency between a server and the voters, or among these. */
  const latencyOf = ({ id }: SimulatedMember): number => Math.max(...distancesMs.slice(0, participants), distancesMs[id - 1] ?? 0)
  const recoveryOf = (member: SimulatedMember): number => recoveryMs + recoveryHops * latencyOf(member)

  let wasDisturbed = false
  /** Earlier delays lengthen the limit of silence up to syncLimit, which must stay below a third of the timeouts in a long cut. */
  const leastTicksOfCut = (): number => {
    if (!wasDisturbed) return 0
    reach("long cuts after another disturbance")
    return 16
  }

  /** Lets the clients work without a fault first, and closes their sessions at the end. */
  const withClients =
    (play: (scene: Busy) => Promise<void>, leastTicks = () => 0) =>
    async (scene: Scene) => {
      const { random, ensemble, leader, learners } = scene
      const shortestMs = Math.max(pick(random, timeoutTicks), leastTicks()) * tickTimeMs
      let isActive = true
      const clients = (await Promise.all(ensemble.members.map((member) => clientsAt(scene, member, shortestMs, () => isActive)))).flat()
      await sleep(random.between(shortestMs / 4, shortestMs))
      checkReads(scene, clients)
      await play({ ...scene, clients, shortestMs, victim: random.chance(0.5) ? leader : pick(random, learners) })
      isActive = false
      wasDisturbed = true
      // The writers must have their answers before the watched nodes disappear.
      await sleep(recoveryMs)
      for (const { handle } of clients) void handle.ask({ _tag: "closeSession" })
      await sleep(recoveryMs)
    }

  /** Checks `DisturbancesCostOnlyTime` for a disturbance that ends now. */
  const checkRecovery = async ({ found, shortestMs }: Busy, clients: readonly Client[]): Promise<void> => {
    const endedAtMs = now()
    // A session whose renewal was lost expires in this time.
    await sleep(Math.max(shortestMs, ...clients.map(({ member }) => recoveryOf(member))) + tickTimeMs)
    for (const { name, member, handle, timeoutMs, changes, lateEvents } of clients) {
      if (!handle.isOpen() && joinHops * latencyOf(member) > timeoutMs / 5 && isExempt("DistantServer")) continue
      // A delayed event can postpone the ping of node-zookeeper-client beyond its timeout.
      const sentAtMs = handle.waits.map(({ fromMs }) => fromMs)
      const closedAtMs = handle.isOpen() ? undefined : await handle.ended
      if (closedAtMs !== undefined && sentAtMs.some((atMs, index) => (sentAtMs[index + 1] ?? closedAtMs) - atMs >= timeoutMs)) continue
      const report = (what: string): void =>
        found(violation("DisturbancesCostOnlyTime", `after a disturbance until ${seconds(endedAtMs)}, ${name} ${what}`))
      if (!handle.isOpen()) report(`is disconnected at ${seconds(await handle.ended)}`)
      for (const { tag, fromMs, untilMs = now() } of handle.waits)
        if (untilMs > Math.max(fromMs, endedAtMs) + recoveryOf(member))
          report(`waits from ${seconds(fromMs)} to ${seconds(untilMs)} for its ${tag}`)
      // One change can be under way.
      if (handle.events() > changes + 1 || lateEvents.some((atMs) => atMs > endedAtMs + recoveryOf(member)))
        report(`has ${handle.events()} events for ${changes} changes, or gets them late`)
    }
  }

  /** A disturbance that takes `ms`, which is below a third of all timeouts. */
  const short = (disturb: (scene: Busy, ms: number) => Promise<unknown>) =>
    withClients(async (scene) => {
      const { random, ensemble, victim, shortestMs, clients, count } = scene
      // TCP repeats lost packets up to 0.2 s later.
      const mostMs = Math.floor(shortestMs / 3) - 200
      const [ms, firstEvent] = [random.chance(0.5) ? mostMs : random.between(1, mostMs), ensemble.events.length]
      ensemble.note(`a disturbance of ${ms} ms begins at server ${victim.id}`, { servers: [victim.id] })
      await disturb(scene, ms)
      await checkRecovery(scene, clients)
      const events = ensemble.events.slice(firstEvent)
      if (events.some((event) => becomes(event, "LEADING"))) count("short disturbances with an election")
      if (events.some((event) => event._tag === "Synchronizes" && event.mode === "TRUNC")) count("short disturbances with a truncation")
    })

  /** Checks `ClientsMoveInTime` for a client whose server is cut off from now on. */
  const checkMove = async (scene: Busy, { name, member, handle, timeoutMs, path }: Client): Promise<void> => {
    const cutAtMs = now()
    const report = (what: string): void =>
      scene.found(violation("ClientsMoveInTime", `after a cut at ${seconds(cutAtMs)}, ${name} ${what}`))
    // A commit can still be on its way, and the last lease has begun up to six packets earlier.
    const endedAtMs = await Promise.race([handle.ended, sleep((2 * timeoutMs) / 3 + latencyOf(member))])
    if (endedAtMs === undefined) return report("is still connected after two thirds of its timeout")
    if (endedAtMs - cutAtMs < timeoutMs / 2 - 6 * latencyOf(member)) return report(`is already sent away at ${seconds(endedAtMs)}`)
    // Libraries pause before they connect again.
    await sleep(timeoutMs / 6)
    const others = scene.ensemble.members.slice(0, participants).filter((one) => one !== member)
    const moved = await scene.open(pick(scene.random, others), timeoutMs, handle.session)
    if (typeof moved !== "object") return report(`cannot resume its session at ${seconds(now())}`)
    if ((await moved.ask({ _tag: "exists", path, watch: false }))?.err !== errorCode.ok) return report("has lost its node")
    scene.count("clients that move in time")
    await moved.ask({ _tag: "closeSession" })
  }

  const stallBriefly = short(async (scene, ms) => {
    const dead = await openWithNode(scene, scene.victim, 2 * tickTimeMs)
    dead?.die()
    await sleep(scene.random.between(1.5 * tickTimeMs, 2.5 * tickTimeMs))
    // After syncLimit without a commit, the leader would resign.
    await stallDisks(scene, scene.ensemble.members, Math.min(ms, 3 * tickTimeMs))
    checkReads(scene, scene.clients)
  })

  const scenes: Scenes = {
    none: withClients(async (scene) => {
      await sleep(2 * scene.shortestMs)
      checkReads(scene, scene.clients)
    }),
    // A leader that is cut off still proposes the writes of its clients, so it returns with transactions that its successor lacks.
    "lost packets of a server": short((scene, ms) => sleep(ms).then(cutOff(scene))),
    "lost packets of all servers": short(({ ensemble }, ms) => sleep(ms).then(setDirections(ensemble, () => false))),
    "paused process": short(({ victim: { process } }, ms) => {
      process.pause()
      return sleep(ms).then(process.resume)
    }),
    "stalled disk": short((scene, ms) => stallDisks(scene, [scene.victim], ms)),
    "stalled disks while a session expires": (scene) => (scene.random.chance(0.5) ? stallBeyondLease : stallBriefly)(scene),
    "reset connection": short(async ({ random, ensemble, leader, learners }, ms) => {
      const { id } = pick(random, learners)
      // Packets of one direction are lost first, so that the learner cannot know the results of its writes.
      const [from, to] = random.chance(0.5) ? [id, leader.id] : [leader.id, id]
      const end = setDirections(ensemble, (one, other) => one !== from || other !== to)
      await sleep(ms / 4)
      // No firewall hides the reset from the leader, which would wait for a tick before it gives up the former connection.
      ensemble.resetLate(id, leader.id, { lateMs: 0, resetAfterMs: 0, isStalled: false })
      await end()
    }),
    ...(participants === 5 && {
      "two leaders die in a row": withClients(async (scene) => {
        const dead = await killTwoLeaders(scene)
        await checkRecovery(
          scene,
          scene.clients.filter(({ member }) => !dead.includes(member)),
        )
        for (const { process } of dead) process.start()
      }),
    }),
    "reset that lasts": withClients(async (scene) => {
      const { random, ensemble, leader, learners, clients } = scene
      const victim = pick(random, learners)
      const end = setDirections(ensemble, (...ends) => !ends.includes(victim.id) || !ends.includes(leader.id))
      ensemble.resetLate(victim.id, leader.id, { lateMs: 0, resetAfterMs: 0, isStalled: false })
      await sleep(2000)
      for (const { name, member, handle } of clients)
        if (handle.isOpen() === (member === victim))
          scene.found(
            violation(
              "ClientsMoveInTime",
              `after a cut with a reset at server ${victim.id}, ${name} ${handle.isOpen() ? "stays" : "is sent away"}`,
              { servers: [victim.id] },
            ),
          )
      await end()
      // The sessions of these clients must end before the run does.
      await sleep(1.25 * scene.shortestMs)
    }),
    "long cut": withClients(async (scene) => {
      const { clients, victim } = scene
      const end = cutOff(scene)
      const moves = clients.filter(({ member }) => member === victim).map((client) => checkMove(scene, client))
      // For the other servers, the disturbance ends when they give up a silent leader.
      await sleep(scene.shortestMs / 3)
      await Promise.all([
        ...moves,
        checkRecovery(
          scene,
          clients.filter(({ member }) => member !== victim),
        ),
      ])
      await end()
    }, leastTicksOfCut),
  }
  return sceneFaults(simulation, "disturbances", scenes, { tickMs: tickTimeMs, quietMs: 5000, expiryMs: 0 })
}
