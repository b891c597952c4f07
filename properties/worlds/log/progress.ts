/** Judges the guarantee `Progress`: runs a replicated log without further faults, with a limit of simulated time. */
import type { ServerId } from "../../../src/base/ensemble.ts"
import { count } from "../../engine/report/table.ts"
import { SubjectError } from "../../engine/subject/subject-error.ts"
import type { FaultFreePhase } from "../../engine/walk/walk.ts"
import { nextFlush } from "./disk.ts"
import { countsAllServers, missingVoter, toleratesFault, uninformedIn } from "./voters.ts"
import { type Event, isHeldBack, nameOf, runningIn, type Server, serverIn, takesInputs, type World } from "./world.ts"

type Phase = FaultFreePhase<World, Event>

export const hasFailure = ({ servers }: World): boolean => servers.some(({ failure }) => failure !== undefined)

const leadersIn = (world: World): readonly Server[] => runningIn(world).filter(({ process }) => process?.epoch !== undefined)

/** An unfinished flush, or else the oldest message. */
export const nextWork = (world: World): Event | undefined => {
  const flushing = runningIn(world).find(({ disk }) => nextFlush(disk) !== undefined)
  if (flushing !== undefined) return { _tag: "Flush", server: flushing.id }
  const packet = world.packets.find((one) => takesInputs(serverIn(world, one.to)) && !isHeldBack(world, one))
  return packet && { _tag: "Receive", ...nameOf(world, packet) }
}

const requestEveryMs = 1000

/** Time also passes while servers are busy: `ms` for this number of steps. */
const burst = { steps: 100, ms: 10 }

/**
 * After this number of busy steps in a row, the servers answer each other without an end. Then the clocks advance to the next timer as if
 * they were idle, whenever the messages under way have arrived. Otherwise, the limit of time would take too many steps.
 */
const endlessSteps = 1000

const stepsMax = 50_000

type Demand = {
  /** The goal, for reports. */
  readonly text: string
  readonly isMet: (world: World) => boolean
  /** True if waiting for the goal is pointless. */
  readonly isLost?: (world: World) => boolean
  /** The requests for a server, which clients and operators repeat. */
  readonly requests: (server: ServerId) => readonly Event[]
  /** If defined, the requests stop as soon as one server has delivered a higher value, so that the others must catch up without them. */
  readonly quietAfter?: number
  /** Returns the next server to start. By default, all servers start. */
  readonly toStart?: (world: World) => Server | undefined
  /** A demand that can take the place of this one, if this one is missed. */
  readonly otherwise?: (world: World) => Demand
}

const anyDown = ({ servers }: World): Server | undefined => servers.find(({ process }) => process === undefined)

/** Runs the servers until the demand is met. Returns false if the time is over first. */
const meets = (phase: Phase, { text, isMet, isLost, requests, quietAfter, toStart = anyDown }: Demand): boolean => {
  const { elapsedMs: begunMs, constants, name } = phase.world
  const begunSteps = phase.steps
  let [requestMs, busySteps, burstEnd] = [0, 0, burst.steps]
  let term = { leaders: phase.world.leaders, after: quietAfter ?? 0 }
  while (!hasFailure(phase.world)) {
    const { world } = phase
    const missing = toStart(world)
    if (missing === undefined && isMet(world)) return true
    const passedMs = world.elapsedMs - begunMs
    if (passedMs >= constants.progressMs || isLost?.(world) === true) return false
    if (phase.steps - begunSteps >= stepsMax) {
      const problem = `${count(stepsMax)} steps without faults took only ${count(passedMs)} ms, and have not reached the goal that ${text}`
      throw new SubjectError(name, `Progress is not decided: ${problem}; use longer timers, or lower --progress-ms`)
    }
    // A new leader may learn what is committed only by a proposal of its own.
    if (world.leaders !== term.leaders) term = { leaders: world.leaders, after: world.requested }
    const work = nextWork(world)
    if (work === undefined) busySteps = 0
    let events: readonly Event[]
    if (missing !== undefined) events = [{ _tag: "Start", server: missing.id }]
    else if (work !== undefined && busySteps < burstEnd) {
      busySteps += 1
      events = [work]
    } else if (passedMs >= requestMs) {
      requestMs = passedMs + requestEveryMs
      const isQuiet = quietAfter !== undefined && leadersIn(world).length > 0 && world.committed.some((value) => value > term.after)
      // Some protocols elect a leader only for a proposal, so each repetition goes to all servers.
      const asked = isQuiet ? [] : passedMs === 0 ? leadersIn(world) : runningIn(world)
      events = asked.flatMap(({ id }) => requests(id))
    } else {
      const isEndless = busySteps >= endlessSteps
      burstEnd = busySteps + (isEndless ? world.packets.length + world.servers.length ** 2 : burst.steps)
      events = [{ _tag: "Elapse", ms: work === undefined || isEndless ? requestMs - passedMs : burst.ms }]
    }
    if (!events.every(phase.take)) return false
  }
  return false
}

const proposal = (server: ServerId): readonly Event[] => [{ _tag: "Propose", server }]

const hasValueAfter = ({ process }: Server, after: number): boolean => process?.delivered.some((value) => value > after) === true

const majorityDelivers = (after: number): Demand => ({
  text: "a majority delivers a new value, despite one bad link or disk",
  isMet: (world) =>
    !toleratesFault(world) ||
    leadersIn(world).some(({ voters }) => 2 * voters.filter((id) => hasValueAfter(serverIn(world, id), after)).length > voters.length),
  requests: proposal,
})

const votersDeliver = (after: number): Demand => ({
  text: "a server leads, and all its running voters and learners deliver a new value",
  isMet: (world) =>
    leadersIn(world).some(({ id, voters, learners }) => {
      // Only a command can remove a server.
      const isRemoved = (server: ServerId): boolean => world.used.Reconfigure === true && ![id, ...voters, ...learners].includes(server)
      return runningIn(world).every((server) => hasValueAfter(server, after) || isRemoved(server.id))
    }),
  requests: proposal,
  quietAfter: after,
})

const allVote = (voters: readonly ServerId[]): Demand => ({
  text: "membership changes make all servers voters again",
  isMet: (world) => world.servers.every((server) => countsAllServers(world, server)),
  requests: (server) => [{ _tag: "Reconfigure", server, voters }, ...proposal(server)],
})

/** The command is repeated only until the next election. The proposals pause, because some libraries give up a transfer if its target lags. */
const transferTo = ({ leaders }: World, leader: ServerId): Demand => ({
  text: `a transfer makes server ${leader} the leader`,
  isMet: (world) => world.leaders.length > leaders.length,
  requests: (server) => [{ _tag: "Transfer", server, leader }],
})

/** Servers may back off after elections in quick succession. The rest grows with the time limit, as their timeouts do. */
const rest = ({ elapsedMs, constants }: World): Demand => ({
  text: "time passes",
  isMet: (world) => world.elapsedMs >= elapsedMs + constants.progressMs / 6,
  requests: () => [],
})

/**
 * Another server may win the first election, because the target can still lag, or an earlier transfer can be pending. Once all servers have rested
 * and caught up, only the target may win. Further attempts would let it win by luck.
 */
function* transfers(phase: Phase): Generator<Demand> {
  const { wanted, leaders } = phase.world
  const voterAfter = (server: ServerId): ServerId => wanted.find((id) => id > server) ?? wanted[0]!
  let target = voterAfter(leaders.at(-1)!.leader)
  const hasWon = (since: number): boolean => phase.world.leaders.slice(since).some(({ leader }) => leader === target)
  // A delayed vote can cause the last `Lead`, for an old epoch. So the first target may lead already, if it has ever led.
  const mayLead = serverIn(phase.world, target).process?.epoch !== undefined
  yield { ...transferTo(phase.world, target), ...(mayLead && { otherwise: (later) => transferTo(later, (target = voterAfter(target))) }) }
  if (hasWon(leaders.length)) return
  yield rest(phase.world)
  yield votersDeliver(phase.world.requested)
  if (hasWon(leaders.length)) return
  const second = transferTo(phase.world, target)
  const next = phase.world.leaders.length
  yield { ...second, text: `${second.text}, before another server wins an election`, isLost: second.isMet, isMet: () => hasWon(next) }
}

const reads = (after: number): Demand => ({
  text: "a read gets a reply",
  isMet: ({ lastRead }) => lastRead > after,
  requests: (server) => [{ _tag: "Read", server }, ...proposal(server)],
})

/** A disk cannot be repaired during a sync. */
function* repair(phase: Phase): Generator<Demand | Event> {
  const server = phase.world.badDisk
  if (server === undefined) return
  yield { text: `server ${server} stops syncing`, isMet: (world) => takesInputs(serverIn(world, server)), requests: () => [] }
  yield { _tag: "RepairDisk", server }
}

/** Demands progress of a majority, while a fault lasts or the other servers stay down, and then of all servers. */
function* stages(phase: Phase): Generator<Demand | Event> {
  const { badLink, badDisk, servers, used, part } = phase.world
  // Together, the two faults can affect a majority.
  if (badLink !== undefined) yield* repair(phase)
  if (badLink !== undefined || badDisk !== undefined) yield majorityDelivers(phase.world.requested)
  if (badLink !== undefined) yield { _tag: "Heal", server: badLink[0], from: badLink[1] }
  yield* repair(phase)
  const after = phase.world.requested
  const uninformed = uninformedIn(phase.world)
  yield { ...votersDeliver(after), toStart: (world) => missingVoter(world, uninformed) }
  const hasStarts = runningIn(phase.world).length < servers.length
  if (hasStarts) yield votersDeliver(after)
  if (used.Reconfigure === true && !part.declared.stopsRemovedServers) yield allVote(servers.map(({ id }) => id))
  if (used.Transfer === true && servers.length > 1) yield* transfers(phase)
  if (hasStarts || used.Reconfigure === true || used.Transfer === true) yield votersDeliver(phase.world.requested)
  if (phase.world.reads.size > 0) yield reads(phase.world.requested)
}

/** Runs all stages. Returns the first goal that the servers miss. */
export const missedGoal = (phase: Phase): string | undefined => {
  for (const stage of stages(phase)) {
    const isDone =
      "_tag" in stage
        ? phase.take(stage)
        : meets(phase, stage) || (stage.otherwise !== undefined && meets(phase, stage.otherwise(phase.world)))
    if (hasFailure(phase.world)) return "no server fails"
    if (!isDone) return "_tag" in stage ? "the faults end" : stage.text
  }
  return undefined
}

export const settle = (phase: Phase): readonly string[] => (missedGoal(phase) === undefined ? [] : ["Progress"])
