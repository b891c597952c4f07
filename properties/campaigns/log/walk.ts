/** The random walk of the campaign `log`. */
import { anySafety } from "../../engine/conformance.ts"
import type { RunFeatures } from "../../engine/features.ts"
import { defineWalk, type RunOptions, type Step, walkCounters } from "../../engine/walk/walk.ts"
import type { CheckedPart } from "../../engine/subject/checked-part.ts"
import type { Counters } from "../../engine/counters.ts"
import { runNumberOf } from "../../engine/run-seed.ts"
import { declaredIn } from "../../engine/subject/declared.ts"
import { partOf } from "../../engine/subject/subject.ts"
import { count } from "../../engine/report/table.ts"
import { log } from "../../worlds/log/peer.ts"
import { unflushed } from "../../worlds/log/disk.ts"
import { hasFailure, missedGoal, nextWork, settle } from "../../worlds/log/progress.ts"
import { causeOf, judges } from "../../worlds/log/guarantees.ts"
import { actorOf, lines, picture, repetitions, view } from "./report.ts"
import { isCommand, story } from "./story.ts"
import { addFailovers, countFailover, type Failovers, failoverLines } from "./coverage.ts"
import { tags } from "./draws.ts"
import { logScenarios } from "./scenarios.ts"
import { firstWorld, take } from "../../worlds/log/step.ts"
import { type Constants, type Event, kindOfEvent, runningIn, type Server, serverIn, type World } from "../../worlds/log/world.ts"

export type LogOptions = RunOptions & { readonly servers: number | undefined; readonly progressMs: number }

export const usualProgressMs = 30_000

const hasTimers = (world: World): boolean => runningIn(world).some(({ process }) => process!.timers.length > 0)

const points = {
  Leaders: "a server led a new epoch",
  Commits: "a value was delivered for the first time",
  Recoveries: "a server reported values at its start; 0 is normal if servers wait for a leader",
  Snapshots: "a running server replaced its values",
  LostWrites: "a power loss undid changes of files",
  ProposalReplies: "a proposal got a reply",
  ReadReplies: "a read got a reply",
  LaterReplies: "a request got a reply that must contain the values of an earlier one",
  VoterChanges: "a command removed a voter",
  FailedSyncs: "a sync failed",
}

const pointNames = Object.keys(points) as readonly (keyof typeof points)[]

const tables = walkCounters({ events: tags, points: pointNames })

export type LogTally = ReturnType<typeof tables.empty> & { readonly failovers: Failovers }

const counters: Counters<LogTally> = {
  empty: () => ({ ...tables.empty(), failovers: {} }),
  add: (sum, more) => {
    tables.add(sum, more)
    addFailovers(sum.failovers, more.failovers)
  },
}

const countStep = ({ events, points: seen, failovers }: LogTally, { before, event, after }: Step<World, Event>): void => {
  countFailover(failovers, after, event)
  events[event._tag] += 1
  seen.Leaders += after.leaders.length - before.leaders.length
  seen.Commits += after.committed.length - before.committed.length
  if (after.effects.some((effect) => "lost" in effect)) seen.LostWrites += 1
  for (const effect of after.effects) {
    if ("reply" in effect) {
      seen[effect.reply.isRead ? "ReadReplies" : "ProposalReplies"] += 1
      seen.LaterReplies += Number(effect.reply.earlier.length > 0)
    } else if ("failed" in effect) seen.FailedSyncs += 1
    else if ("output" in effect && effect.output._tag === "Voters") {
      // A library can report no voters until it has loaded them.
      const { length } = effect.output.voters
      seen.VoterChanges += Number(after.used.Reconfigure === true && length > 0 && length < after.servers.length)
    }
  }
  const id = after.effects[0]?.server
  if (id === undefined) return
  const { recovered } = serverIn(after, id)
  if (recovered !== serverIn(before, id).recovered) seen.Recoveries += Number(recovered.values.length > 0)
  else if (after.effects.some((effect) => "output" in effect && effect.output._tag === "Restore")) seen.Snapshots += 1
}

const roleOf = ({ leaders }: World, { process }: Server): string => {
  if (process === undefined) return "down"
  return process.epoch === undefined ? "follower" : process.epoch === leaders.at(-1)?.epoch ? "leader" : "former leader"
}

/** Another library shows only the kinds of its messages, its leaders, and its unflushed data. */
const observe = (features: RunFeatures, step: Step<World, Event>): void => {
  const id = actorOf(step)
  if (id === undefined) return
  const server = serverIn(step.after, id)
  features.step(id, kindOfEvent(step.event), roleOf(step.after, server), unflushed(server.disk).length > 0 ? "unflushed" : "")
}

/** The compiler checks the answers of zoocheck's own peer. */
const ownPart = {
  declared: declaredIn(log, (problem) => {
    throw new Error(problem)
  }),
  start: (settings, recovered) => log.start(settings as never, recovered as never),
  step: (_, state, input) => log.step(state as never, input as never),
} as CheckedPart

export const partFor = (subject: string | undefined): CheckedPart => (subject === undefined ? ownPart : partOf(subject, "log"))

const untestedLines = ({ events, points: seen }: LogTally, { subject, only }: LogOptions): readonly string[] => {
  const uses = {
    ...(only !== undefined && { [only === anySafety ? "Progress" : `other guarantees than ${only}`]: 0 }),
    "replies to proposals": seen.ProposalReplies,
    reads: seen.ReadReplies,
    "at-most-once delivery": Number(partFor(subject).declared.deliversOnce),
    transfers: events.Transfer,
    "membership changes": seen.VoterChanges,
    "failed syncs": seen.FailedSyncs,
    "a lost disk": events.LoseDisk,
  }
  const untested = Object.entries(uses).flatMap(([name, times]) => (times === 0 ? name : []))
  return untested.length === 0 ? [] : [`not tested: ${untested.join(", ")}`]
}

export const logWalk = defineWalk<World, Event, Constants, LogOptions, LogTally>({
  nameOf: () => "log",
  argumentsOf: ({ servers, progressMs }) => [
    ...(servers === undefined ? [] : [`--servers ${servers}`]),
    ...(progressMs === usualProgressMs ? [] : [`--progress-ms ${progressMs}`]),
  ],
  folder: "log",
  scenarios: ({ servers, progressMs }, seed) => logScenarios(servers, progressMs, runNumberOf(seed)),
  // The seed alone selects the combination of a failover.
  runsOfSeed: () => 1,
  beginning: (constants, { subject }) => firstWorld(subject ?? "the peer", partFor(subject), constants),
  // `settle` chooses its own events. This tells a report whether a stalled run is at rest.
  faultFree: () => (_, world) => nextWork(world) ?? (hasTimers(world) ? { _tag: "Elapse", ms: usualProgressMs } : undefined),
  step: (world, event) => ({ world: take(world, event) ?? world, action: event._tag }),
  judges,
  settle,
  liveness: ["Progress"],
  isDead: hasFailure,
  usualSettlingSteps: ({ servers }) => 150 * servers.length,
  take,
  placesOf: (event) => (event._tag === "Elapse" ? [] : [event.server - 1]),
  kindOf: kindOfEvent,
  simplified: (event) => {
    const { hasSlowDisk, ...fast } = event
    return hasSlowDisk === true ? fast : event
  },
  // Omitting events shortens these runs far more quickly than shrinking their schedules.
  effort: { others: 30, attempts: 20 },
  attemptsMax: 2000,
  observe,
  counters,
  count: countStep,
  lines,
  report: {
    about: ({ servers, variant, progressMs }) => `${servers} servers, variant ${variant}, ${count(progressMs)} ms for Progress`,
    section: "replicated log",
    causeOf,
    isCommand,
    repetitions,
    missedGoal,
    view,
    story,
    picture: (first, steps) => picture(first, steps, true),
    summary: (tally, options) => ({
      lines: [...failoverLines(tally.failovers), ...untestedLines(tally, options)],
      tables: {
        events: tags.map((tag) => [tag, tally.events[tag]]),
        "coverage points": pointNames.map((name) => [name, tally.points[name], points[name]]),
      },
    }),
  },
})
