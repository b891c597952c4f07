/** Judges a replicated log: three promises by the formulas of the module LogOutcomes, and `Progress` with a limit of simulated time. */
import { type Cause, loadFiles, type PlainState, type Spec } from "../../../packages/tla/src/index.ts"
import { specFolder, specSearchPath } from "../../../src/cli/spec/files.ts"
import { causeIn } from "../../../src/cli/spec/cause.ts"
import type { FaultFreePhase, Judge } from "../../engine/walk/walk.ts"
import { SubjectError } from "../../engine/subject/subject-error.ts"
import { count } from "../../engine/report/table.ts"
import { nextFlush } from "./disk.ts"
import { type Event, nameOf, type Server, serverIn, takesInputs, type World } from "./world.ts"

export const promises = ["OneLeaderPerEpoch", "PrefixAgreement", "RecoveryIsPrefix", "Progress"] as const

/** A compiled specification never frees its values, so it is replaced after this number of uses. */
const usesPerCompilation = 200

let compiled: Spec | undefined
let uses = 0

const specification = async (): Promise<Spec> => {
  const folder = `${specFolder}traces/`
  compiled ??= await loadFiles({ module: `${folder}LogOutcomes.tla`, config: `${folder}log-outcomes.cfg`, searchPath: specSearchPath() })
  if (++uses % usesPerCompilation === 0) compiled = compiled.withConstants({})
  return compiled
}

const abstraction = ({ leaders, committed, servers }: World): PlainState => ({
  initial: leaders,
  committed,
  running: servers.map(({ process }) => process !== undefined),
  delivered: servers.map(({ process }) => process?.delivered ?? []),
  recovered: servers.map(({ recovered }) => recovered),
})

/** Only these outputs can make a formula false. */
const reports: ReadonlySet<string> = new Set(["Lead", "Deliver", "Restore", "Fail"])

const hasFailure = ({ servers }: World): boolean => servers.some(({ failure }) => failure !== undefined)

export const judges = async (_first: World, only: string | undefined): Promise<() => Judge<World>> => {
  const { inspector } = await specification()
  const inspections = inspector.inspections.filter(({ check }) => check === (only ?? check))
  return () => {
    let isFirst = true
    return (world) => {
      if (!isFirst && !world.effects.some((effect) => "output" in effect && reports.has(effect.output._tag))) return undefined
      isFirst = false
      const state = abstraction(world)
      return inspections.find((one) => !inspector.inspect(one, (variable) => state[inspector.variables[variable]!]!).holds)?.check
    }
  }
}

export const causeOf = async (property: string, _before: World, after: World): Promise<Cause | null> =>
  property === "Progress" ? null : causeIn(await specification(), property, [abstraction(after)])

const runningIn = ({ servers }: World): readonly Server[] => servers.filter(({ process }) => process !== undefined)

/** An unfinished flush, or else the oldest message. */
export const nextWork = (world: World): Event | undefined => {
  const flushing = runningIn(world).find(({ disk }) => nextFlush(disk) !== undefined)
  if (flushing !== undefined) return { _tag: "Flush", server: flushing.id }
  const packet = world.packets.find(({ to }) => takesInputs(serverIn(world, to)))
  return packet && { _tag: "Receive", ...nameOf(world, packet) }
}

const proposalEveryMs = 1000

/** Time also passes while servers answer each other without an end: `ms` for this number of steps. */
const burst = { steps: 100, ms: 10 }

const stepsMax = 50_000

/** Runs without faults. Returns true as soon as there is a leader, and all running servers have delivered a new value. */
const commits = (phase: FaultFreePhase<World, Event>): boolean => {
  const { proposed, elapsedMs: begunMs, constants, name } = phase.world
  const leaders = (): readonly Server[] => runningIn(phase.world).filter(({ process }) => process?.epoch !== undefined)
  const hasNewValue = ({ process }: Server): boolean => process?.delivered.some((value) => value > proposed) === true
  let [proposalMs, busySteps] = [0, 0]
  while (!hasFailure(phase.world)) {
    if (leaders().length > 0 && runningIn(phase.world).every(hasNewValue)) return true
    const passedMs = phase.world.elapsedMs - begunMs
    if (passedMs >= constants.progressMs) return false
    if (phase.steps >= stepsMax) {
      const problem = `${count(stepsMax)} steps without faults took only ${count(passedMs)} ms, and no new value has reached all servers`
      throw new SubjectError(
        name,
        `Progress is not decided: ${problem}; look for endless messages below, use longer timers, or lower --progress-ms`,
      )
    }
    const work = nextWork(phase.world)
    let events: readonly Event[]
    if (work !== undefined && busySteps++ < burst.steps) events = [work]
    else if (passedMs >= proposalMs) {
      proposalMs = passedMs + proposalEveryMs
      // Some protocols elect a leader only for a proposal, so each repetition goes to all servers.
      events = (passedMs === 0 ? leaders() : runningIn(phase.world)).map(({ id }) => ({ _tag: "Propose", server: id }))
    } else {
      busySteps = 0
      events = [{ _tag: "Elapse", ms: work === undefined ? proposalMs - passedMs : burst.ms }]
    }
    if (!events.every(phase.take)) return false
  }
  return false
}

/** Demands progress of a majority, while the other servers stay down, and then of all servers. */
export const settle = (phase: FaultFreePhase<World, Event>): readonly string[] => {
  const { servers } = phase.world
  if (hasFailure(phase.world)) return ["Progress"]
  for (const needed of new Set([Math.max(runningIn(phase.world).length, Math.floor(servers.length / 2) + 1), servers.length])) {
    const down = phase.world.servers.filter(({ process }) => process === undefined)
    const starting = down.slice(0, needed - runningIn(phase.world).length)
    if (!starting.every(({ id }) => phase.take({ _tag: "Start", server: id })) || !commits(phase)) return ["Progress"]
  }
  return []
}
