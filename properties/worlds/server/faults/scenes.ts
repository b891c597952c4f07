/** Faults that have clients of their own. Each request of these clients has only one correct answer. */
import { setTimeout as sleep } from "node:timers/promises"
import { Random } from "../../../../src/base/random.ts"
import { errorCode, errorName } from "../../../../src/request/error-code.ts"
import type { Request } from "../../../../src/request/request.ts"
import { type Acl, openAcl } from "../../../../src/store/tree/acl.ts"
import { pick } from "../../../engine/ensembles.ts"
import { noFaults } from "../../../rounds/ensemble.ts"
import { type FaultsOptions, noEnd } from "../../../rounds/faults.ts"
import type { Violation } from "../checks/properties.ts"
import type { Listener, SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import type { Identity } from "../service/clients/connection.ts"
import { type Answer, type Handle, type Library, openHandle } from "../service/clients/handle.ts"
import { phases } from "../system/event-queue.ts"
import type { SimulatedProcess } from "../system/world.ts"
import { serveAll } from "./failover.ts"
import type { SimulatedFault } from "./faults.ts"
import { until } from "./growth.ts"
import { hang } from "./hangs.ts"
import { violation } from "../../../engine/violation.ts"
import { sessionText } from "../../../../src/audit/live/clients/recorder.ts"

/** The surroundings of one fault. */
export type Scene = {
  readonly random: Random
  readonly simulation: Simulation
  readonly ensemble: SimulatedEnsemble
  readonly leader: SimulatedMember
  readonly learners: readonly SimulatedMember[]
  readonly tickMs: number
  /** Opens a handle, which is closed at the end of the fault at the latest. */
  readonly open: (member: SimulatedMember, timeoutMs: number, session?: Identity, library?: Library) => ReturnType<typeof openHandle>
  readonly newPath: () => string
  readonly isOver: () => boolean
  readonly count: FaultsOptions["count"]
  readonly found: (what: Violation) => void
}

export type Scenes = Readonly<Record<string, (scene: Scene) => Promise<void>>>

/** The request that creates an ephemeral node. */
export const ephemeral = (path: string, acl: readonly Acl[] = openAcl): Request => ({
  _tag: "create",
  path,
  data: null,
  acl,
  flags: 1,
  ttl: -1n,
})

const requestText = (request: Request): string =>
  `${request._tag}${"path" in request ? ` ${request.path}` : ""}${"version" in request ? ` with version ${request.version}` : ""}`

/** Sends a request, and checks the error code of its answer. Resolves to undefined if the connection or the session ends first. */
export const expectAnswer = async ({ found }: Scene, handle: Handle, request: Request, err: number): Promise<Answer | undefined> => {
  const answer = await handle.ask(request)
  if (answer === undefined || answer.err === errorCode.sessionExpired) return undefined
  if (answer.err !== err) {
    const session = sessionText(handle.session.sessionId)
    const sent = `${requestText(request)} of session ${session}`
    found(
      violation("AnswersFitRequests", `${sent} gets ${errorName(answer.err)} instead of ${errorName(err)}`, {
        sessions: [session],
        paths: "path" in request ? [request.path] : [],
      }),
    )
  }
  return answer
}

/** Opens a new session with an ephemeral node, so that the session is global. */
export const openWithNode = async (scene: Scene, member: SimulatedMember, timeoutMs: number, path = scene.newPath(), library?: Library) => {
  const handle = await scene.open(member, timeoutMs, undefined, library)
  return typeof handle === "object" && (await expectAnswer(scene, handle, ephemeral(path), errorCode.ok)) ? handle : undefined
}

/** Delays the packets between two servers, in both directions. */
export const setDelay = ({ ensemble }: Scene, one: SimulatedMember, other: SimulatedMember, delayMs: number, refuses = false): void => {
  ensemble.troubles.set([one.id, other.id], "delay", delayMs > 0)
  ensemble.setLink(one.id, other.id, { ...noFaults, delayMs, refuses })
  ensemble.setLink(other.id, one.id, { ...noFaults, delayMs, refuses })
}

/** Lets all calls of these servers' disks hang, or only the syncs. Resolves at the end. */
export const stallDisks = (scene: Scene, members: readonly SimulatedMember[], ms: number): Promise<unknown> =>
  Promise.all(members.map((member) => hang(scene.simulation, member, scene, ms, pick(scene.random, [/./, /sync/]), /./)))

type Times = {
  readonly tickMs: number
  /** The time without faults before each fault. */
  readonly quietMs: number
  /** The time after each fault in which the sessions end that its clients have not closed. */
  readonly expiryMs: number
}

/** Creates the faults of one run. */
export const sceneFaults = (simulation: Simulation, condition: string, scenes: Scenes, { tickMs, quietMs, expiryMs }: Times) => {
  const wrong: Violation[] = []
  let paths = 0

  const start = async (play: (scene: Scene) => Promise<void>, options: FaultsOptions<SimulatedEnsemble>) => {
    const { ensemble, count } = options
    // The number of draws depends on the timing of the servers, which must not change the next faults of a stored run.
    const random = new Random(options.random.between(0, 2 ** 30))
    const { members } = ensemble
    await until(() => serveAll(members))
    await sleep(quietMs)
    const leader = members[((await options.leader()) ?? 0) - 1]
    if (leader === undefined) return undefined
    const handles: Handle[] = []
    let isOver = false
    const { world } = simulation
    const opened: { readonly id: number; readonly owner: SimulatedProcess | undefined; readonly unclosed: Set<() => void> }[] = []
    // A machine that loses power closes no connection, and these clients would wait for ever.
    const listener: Listener = {
      started: (member) => {
        for (const { id, owner, unclosed } of opened)
          if (id === member.id) for (const close of unclosed) world.schedule(owner, 0, phases.arrival, close)
      },
    }
    ensemble.listeners.add(listener)
    const scene: Scene = {
      random,
      simulation,
      ensemble,
      leader,
      learners: members.filter((one) => one !== leader),
      tickMs,
      open: async ({ id, clientPort }, timeoutMs, session, library) => {
        const unclosed = new Set<() => void>()
        opened.push({ id, owner: world.current(), unclosed })
        const handle = await openHandle(clientPort, timeoutMs, session, library, unclosed)
        if (typeof handle !== "object") return handle
        if (isOver) handle.close()
        handles.push(handle)
        return handle
      },
      newPath: () => `/held-${(paths += 1)}`,
      isOver: () => isOver,
      count,
      found: (what) => {
        if (wrong.some((known) => known.property === what.property)) return
        wrong.push(what)
        ensemble.note(what)
      },
    }
    await play(scene)
    isOver = true
    ensemble.listeners.delete(listener)
    for (const handle of handles) handle.close()
    for (const learner of scene.learners) setDelay(scene, leader, learner, 0)
    // The model of the other clients does not know these sessions, so their nodes must be gone at the end of the run.
    await sleep(expiryMs)
    return noEnd
  }

  return {
    scripts: Object.entries(scenes).map(([name, play]): SimulatedFault => ({
      name: `${condition}: ${name}`,
      start: (options) => start(play, options),
    })),
    wrong: (): readonly Violation[] => wrong,
  }
}
