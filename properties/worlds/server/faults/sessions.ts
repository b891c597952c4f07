/**
 * The faults of the condition `sessions`. Each happens alone, while clients do what the real libraries do: they number their requests from 1 on
 * each connection, add identities late, close sessions during an election, pass a session to a second handle, and die. Each of their requests
 * has only one correct answer, and they leave no node behind.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { errorCode } from "../../../../src/request/error-code.ts"
import { openAcl } from "../../../../src/store/tree/acl.ts"
import { pick } from "../../../engine/ensembles.ts"
import { stop } from "../../../rounds/faults.ts"
import type { SimulatedMember, Simulation } from "../ensemble.ts"
import { becomes } from "../events.ts"
import type { Identity } from "../service/clients/connection.ts"
import type { Handle } from "../service/clients/handle.ts"
import { idOf } from "../service/clients/users.ts"
import { someOf } from "../shape.ts"
import { seconds } from "../troubles.ts"
import { ephemeral, expectAnswer, openWithNode, type Scene, sceneFaults, type Scenes, setDelay } from "./scenes.ts"
import { violation } from "../../../engine/violation.ts"
import { reach } from "../points.ts"

/** The timeout of the sessions that must not expire. */
const longTicks = 12

/** Writes that leave the tree as it is. Each has an error of its own. */
const failingWrites = [
  { request: { _tag: "delete", path: "/missing", version: -1 }, err: errorCode.noNode },
  { request: { _tag: "setData", path: "/", data: null, version: 7 }, err: errorCode.badVersion },
  { request: { _tag: "create", path: "/zookeeper", data: null, acl: openAcl, flags: 0, ttl: -1n }, err: errorCode.nodeExists },
] as const

/** A client that sends a few writes on each connection, and returns to the same server at once. Its session can be local. */
const reconnectingClient = async (scene: Scene, member: SimulatedMember): Promise<void> => {
  const { random, tickMs } = scene
  let session: Identity | undefined
  for (; !scene.isOver(); await sleep(random.between(1, 20))) {
    const handle = await scene.open(member, longTicks * tickMs, session)
    if (handle === "expired") session = undefined
    if (typeof handle !== "object") continue
    ;({ session } = handle)
    const writes = someOf(random, failingWrites, random.between(1, 3))
    const answers = Promise.all(writes.map(({ request, err }) => expectAnswer(scene, handle, request, err)))
    await (random.chance(0.2) ? Promise.race([answers, sleep(random.between(0, tickMs))]) : answers)
    if (handle.isOpen()) await sleep(random.between(0, tickMs / 4))
    handle.close()
  }
}

/** A client that adds an identity while earlier requests wait, and then closes its session. */
const shortSessions = async (scene: Scene, member: SimulatedMember): Promise<void> => {
  const { random, tickMs, found } = scene
  const [early, late] = ["ann:1", "bob:2"] as const
  for (; !scene.isOver(); await sleep(random.between(1, tickMs / 2))) {
    const handle = await openWithNode(scene, member, longTicks * tickMs)
    if (handle === undefined) continue
    const [own, foreign] = [scene.newPath(), scene.newPath()]
    handle.logIn(early)
    const answers = Promise.all([
      expectAnswer(scene, handle, ephemeral(own, [{ perms: 31, scheme: "auth", id: "" }]), errorCode.ok),
      expectAnswer(scene, handle, ephemeral(foreign, [{ perms: 31, scheme: "digest", id: idOf(late) }]), errorCode.ok),
      handle.ask({ _tag: "getData", path: foreign, watch: false }),
    ])
    handle.logIn(late)
    const [, , read] = await answers
    if (read?.err === errorCode.ok)
      found(
        violation("IdentitiesOfTheirTime", `server ${member.id} permits a read to an identity that was added after it`, {
          servers: [member.id],
        }),
      )
    const reply = (await handle.ask({ _tag: "getACL", path: own }))?.reply
    if (reply !== undefined && "acl" in reply && reply.acl.some(({ id }) => id !== idOf(early)))
      found(
        violation("IdentitiesOfTheirTime", `a create on server ${member.id} gives rights to an identity that was added after it`, {
          servers: [member.id],
        }),
      )
    await handle.ask({ _tag: "closeSession" })
    handle.close()
  }
}

/**
 * A client leaves a write behind just before its server loses the leader, and returns with another one. It is alone, because the server
 * waits anyway if a held connection has a write.
 */
const abandonedWrite = async (scene: Scene, member: SimulatedMember): Promise<void> => {
  const { ensemble, leader, tickMs } = scene
  const [former, later] = failingWrites
  const first = await scene.open(member, longTicks * tickMs)
  if (typeof first !== "object") return
  void first.ask(former.request)
  await sleep(10)
  first.close()
  await sleep(10)
  ensemble.cut(member.id, leader.id)
  for (const untilMs = performance.now() + 2 * tickMs; performance.now() < untilMs;) {
    await sleep(20)
    const second = await scene.open(member, longTicks * tickMs, first.session)
    if (typeof second !== "object") continue
    await expectAnswer(scene, second, later.request, later.err)
    return second.close()
  }
}

/** A learner reconnects to its leader again and again, while the writes of its clients wait for a slow quorum. */
const slowQuorum = async (scene: Scene): Promise<void> => {
  const { random, ensemble, leader, learners, tickMs } = scene
  // The last server is the observer, if there is one.
  const victim = learners.at(-1)!
  for (const other of learners.slice(0, -1)) setDelay(scene, leader, other, random.between(tickMs / 2, tickMs))
  for (let left = 2; left > 0; left -= 1) await abandonedWrite(scene, victim)
  for (const client of [reconnectingClient, reconnectingClient, shortSessions]) void client(scene, victim)
  for (let left = 5; left > 0; left -= 1) {
    await sleep(random.between(tickMs, 3 * tickMs))
    ensemble.cut(victim.id, leader.id)
  }
  await sleep(3 * tickMs)
}

/** The leader ends while requests are on their way. A server that keeps an idle client connected must also answer closeSession. */
const election = async (scene: Scene): Promise<void> => {
  const { random, leader, learners, tickMs } = scene
  const openOnEach = () => Promise.all(learners.map((member) => openWithNode(scene, member, longTicks * tickMs)))
  const [idle, ...closing] = await Promise.all([openOnEach(), openOnEach(), openOnEach()])
  const unanswered = new Set<SimulatedMember>()
  for (const member of learners) {
    setDelay(scene, leader, member, random.between(10, 50))
    for (const client of [reconnectingClient, shortSessions, shortSessions]) void client(scene, member)
  }
  await sleep(random.between(300, 800))
  for (const handles of closing)
    for (const [index, handle] of handles.entries())
      void sleep(random.between(0, 200)).then(async () => {
        if (handle !== undefined && (await handle.ask({ _tag: "closeSession" })) === undefined) unanswered.add(learners[index]!)
      })
  await sleep(150)
  await (random.chance(0.7) ? leader.process.kill() : stop(leader))
  await sleep(1000)
  for (const [index, member] of learners.entries()) {
    if ((await idle[index]?.ask({ _tag: "closeSession" })) === undefined) continue
    scene.count("servers that keep their clients during an election")
    if (unanswered.has(member))
      scene.found(
        violation("CloseIsAnswered", `server ${member.id} keeps its clients, but does not answer a closeSession`, { servers: [member.id] }),
      )
  }
  leader.process.start()
}

/** A program passes its session to a second handle on another server. A first handle that is disconnected would return, and take it back. */
const secondHandle = async (scene: Scene): Promise<void> => {
  const { random, ensemble, tickMs, found } = scene
  const [from, to] = someOf(random, ensemble.members, 2) as readonly [SimulatedMember, SimulatedMember]
  const timeoutMs = random.between(5, 10) * tickMs
  const first = await openWithNode(scene, from, timeoutMs)
  if (first === undefined) return
  const second = await scene.open(to, timeoutMs, first.session)
  const report = (property: "SessionsCanBePassed" | "AnswersFitRequests", what: string): void =>
    found(violation(property, `a session passes from server ${from.id} to server ${to.id}, and ${what}`, { servers: [from.id, to.id] }))
  if (typeof second !== "object") return report("SessionsCanBePassed", "the second handle does not get it")
  await sleep(random.between(tickMs, 2 * timeoutMs))
  if (!first.isOpen()) report("SessionsCanBePassed", "the idle first handle is disconnected")
  const [own, other] = failingWrites
  await expectAnswer(scene, second, own.request, own.err)
  // The next requests of both handles have the same number.
  const [isServed, isStillServed] = await Promise.all([
    expectAnswer(scene, second, own.request, own.err),
    random.chance(0.5) && first.ask(other.request),
  ])
  if (isStillServed) report("AnswersFitRequests", "the first handle still gets the answer to a write")
  if (!isServed || !(await second.ask({ _tag: "closeSession" }))) report("SessionsCanBePassed", "the second handle fails")
  scene.count("sessions passed to a second handle")
}

/** The last packets of a client that dies. */
const lastRequests: readonly ((handle: Handle) => void)[] = [
  () => undefined,
  (handle) => handle.ping(),
  (handle) => void handle.ask({ _tag: "exists", path: "/", watch: false }),
  (handle) => void handle.ask({ _tag: "sync", path: "/" }),
  (handle) => void handle.ask(failingWrites[0].request),
]

/**
 * Clients with ephemeral nodes die. From then on, the links between their server and the leader are reset again and again, refuse connections
 * for a moment, are slow, or stay cut. A delay of the link delays the last report, and two polls with their answers:
 * a leader sends a poll only after the answer to the one before.
 */
const deadClients = async (scene: Scene): Promise<void> => {
  const { random, ensemble, leader, tickMs } = scene
  const victim = pick(random, scene.learners)
  const kind = pick(random, ["reset", "reset", "refused", "slow", "lost"] as const)
  // On a slow link, the confirmation of a short lease takes longer than the lease.
  const timeoutMaxMs = (kind === "slow" ? 4 : 10) * tickMs
  const watcher = await scene.open(leader, longTicks * tickMs)
  const clients = await Promise.all(
    lastRequests.map(async (sendLast) => {
      const [path, timeoutMs] = [scene.newPath(), random.between(2 * tickMs, timeoutMaxMs)]
      return { path, timeoutMs, sendLast, handle: await openWithNode(scene, victim, timeoutMs, path) }
    }),
  )
  if (typeof watcher !== "object") return
  await sleep(random.between(0, 4 * tickMs))
  const delayMs = kind === "slow" ? random.between(tickMs / 2, (3 * tickMs) / 4) : random.between(0, tickMs / 20)
  const [diedAtMs, firstEvent] = [performance.now(), ensemble.events.length]
  setDelay(scene, leader, victim, delayMs)
  if (kind === "slow") scene.simulation.network.widenDelayedLinks()
  /** Waits until the victim has had its leader for a whole probe, or has had none for `awayMs`. Returns the beginning of this time. */
  const untilSteady = async (awayMs: number): Promise<number> => {
    for (; ; await sleep(10)) {
      const changes = ensemble.events
        .slice(firstEvent)
        .filter(({ server, _tag }) => server === victim.id && ["Disconnected", "Synchronizes", "Established"].includes(_tag))
      // A learner whose role ends during its synchronization is never established, but can still report its sessions.
      const returnAt = changes.findLastIndex(({ _tag }) => _tag !== "Disconnected")
      const left = changes[returnAt + 1]
      if (changes.at(-1)?._tag === "Synchronizes") continue
      const sinceMs = (left ?? changes[returnAt])?.atMs ?? diedAtMs
      if (performance.now() - sinceMs >= (left === undefined ? 0.7 * tickMs + 3 * delayMs : awayMs)) return sinceMs
    }
  }
  const checks = clients.map(async ({ path, timeoutMs, sendLast, handle }) => {
    if (handle?.isOpen() !== true) return
    sendLast(handle)
    handle.die()
    // A server repeats an unconfirmed report when it returns. The leader then needs its answer to a poll, or the end of its lease.
    const lapseMs = timeoutMs + 2 * tickMs + 5 * delayMs
    const reportedAtMs = await untilSteady(lapseMs)
    await sleep(Math.max(0, reportedAtMs + lapseMs - performance.now()))
    await untilSteady(lapseMs)
    const answer = await watcher.ask({ _tag: "exists", path, watch: false })
    const hasLeaderStayed = !ensemble.events.slice(firstEvent).some((event) => becomes(event, "LEADING"))
    if (answer === undefined || !hasLeaderStayed) return
    scene.count("dead clients")
    if (reportedAtMs > diedAtMs) reach("dead clients whose server has lost its leader")
    if (answer.err === errorCode.ok)
      scene.found(
        violation(
          "DeadSessionsEnd",
          `a client of server ${victim.id} with a timeout of ${timeoutMs} ms has died at ${seconds(diedAtMs)}, and still has its node at ${seconds(performance.now())}`,
          { servers: [victim.id] },
        ),
      )
  })
  const disturb = async (): Promise<void> => {
    const pauseMaxMs = pick(random, [1, 2, 4]) * tickMs
    for (await sleep(random.skewed(2, tickMs)); !scene.isOver(); await sleep(random.between(tickMs / 4, pauseMaxMs))) {
      ensemble.cut(victim.id, leader.id)
      if (kind === "reset") continue
      setDelay(scene, leader, victim, delayMs, true)
      if (kind === "lost") return
      await sleep(random.between(0, 2 * tickMs))
      if (!scene.isOver()) setDelay(scene, leader, victim, delayMs)
    }
  }
  if (kind !== "slow") void disturb()
  await Promise.all(checks)
}

const scenes: Scenes = {
  "slow quorum": slowQuorum,
  election,
  "second handle": secondHandle,
  "dead clients": deadClients,
}

/** Creates the faults of one run. */
export const sessionFaults = (simulation: Simulation, tickMs: number) =>
  sceneFaults(simulation, "sessions", scenes, { tickMs, quietMs: 1000, expiryMs: (longTicks + 2) * tickMs })
