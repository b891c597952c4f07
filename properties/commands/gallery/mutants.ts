/** The mutants of the gallery: each one with its shortest run, beside the same schedule in the correct protocol. */
import { beside } from "../../../packages/viewer/beside.ts"
import type { Run } from "../../../packages/viewer/run.ts"
import { taskOf, type TaskName } from "../../worlds/elections/explorer/exploration.ts"
import type { SearchCallbacks } from "../../engine/explorer/search.ts"
import { mutantNamed, mutantNames } from "../../worlds/elections/mutants/election.ts"
import { serverMutantNamed, serverMutantNames } from "../../worlds/machine/mutants/server.ts"
import { zabMutantNamed, zabMutantNames } from "../../worlds/zab/mutants/zab.ts"
import { election } from "../mutants/election.ts"
import { stored } from "../mutants/mutated-protocol.ts"
import { zab } from "../mutants/zab.ts"
import { electionRun } from "../../worlds/elections/report/picture.ts"
import { stepsOf as electionSteps } from "../../worlds/elections/report/lines.ts"
import { take as takeElection } from "../../worlds/elections/world/enabled.ts"
import { eventText } from "../../worlds/machine/words.ts"
import type { Event as ServerEvent } from "../../worlds/machine/events.ts"
import { beginningOf, explore, replay, type Task as ServerTask } from "../../worlds/machine/exploration.ts"
import { serverRun } from "../../worlds/machine/picture.ts"
import { after, possible } from "../../worlds/machine/running.ts"
import type { World as ServerWorld } from "../../worlds/machine/world.ts"
import { worldOf, type Task as ZabTask } from "../../worlds/zab/explorer/exploration.ts"
import { stepsOf as zabSteps } from "../../worlds/zab/report/lines.ts"
import { zabRun } from "../../worlds/zab/report/picture.ts"
import { take as takeZab } from "../../worlds/zab/world/enabled.ts"

type Picture = Pick<Run, "lanes" | "initial" | "steps" | "messages">

/** A mutant with its run. */
export type Exhibit = {
  readonly name: string
  /** The name of its page, without `.html`. */
  readonly file: string
  readonly chapter: string
  /** The section of spec/properties.md with its properties. */
  readonly section: string
  readonly description: string
  readonly issues: readonly number[]
  readonly properties: readonly string[]
  readonly command: string
  readonly picture: Picture
}

/** The same schedule in the correct protocol. An event that is impossible there changes nothing. */
const correctly = <World, Event>(first: World, events: readonly Event[], take: (world: World, event: Event) => World | undefined) => {
  let before = first
  return events.map((event) => {
    const step = { before, event, action: "", after: take(before, event) ?? before }
    before = step.after
    return step
  })
}

/** Puts the correct run beside the faulty one. Of the correct servers, only the lanes of their memory are always shown. */
const compared = (faulty: Picture, correct: Picture): Picture =>
  beside(
    faulty,
    correct,
    faulty.lanes.flatMap(({ name, group }, lane) => (group === undefined || name === "memory" ? [lane] : [])),
  )

const elections = (): readonly Exhibit[] => {
  const { exploration } = stored(election)
  return mutantNames.flatMap((name): readonly Exhibit[] => {
    const result = exploration[name]
    if (result === undefined || !("killed" in result)) return []
    const { bound, trace, properties } = result.killed
    const worldFor = (mutant: TaskName["mutant"]) => taskOf({ bound: bound as TaskName["bound"], mutant, properties: undefined }).first
    const events = trace.map(({ event }) => event)
    const [faulty, correct] = [worldFor(name), worldFor(undefined)]
    const picture = compared(
      electionRun(faulty, electionSteps(faulty, events), true),
      electionRun(correct, correctly(correct, events, takeElection) as ReturnType<typeof electionSteps>, false),
    )
    const command = `npx zoocheck explore elections --mutant ${name}`
    return [{ name, file: name, chapter: "Elections", section: "The election", ...mutantNamed(name), properties, command, picture }]
  })
}

const synchronizations = (): readonly Exhibit[] => {
  const { exploration } = stored(zab)
  return zabMutantNames.flatMap((name): readonly Exhibit[] => {
    const result = exploration[name]
    if (result === undefined || !("killed" in result)) return []
    const { bound, trace, properties } = result.killed
    const worldFor = (mutant: ZabTask["mutant"]) => worldOf({ bound: bound as ZabTask["bound"], mutant, properties: undefined })
    const events = trace.map(({ event }) => event)
    const [faulty, correct] = [worldFor(name), worldFor(undefined)]
    const picture = compared(
      zabRun(faulty, zabSteps(faulty, events), true),
      zabRun(correct, correctly(correct, events, takeZab) as ReturnType<typeof zabSteps>, false),
    )
    const command = `npx zoocheck explore zab --mutant ${name}`
    // Some faults have the same name as one of the election.
    const file = mutantNames.some((other) => other === name) ? `${name}-zab` : name
    const place = { file, chapter: "Discovery, synchronization and broadcast", section: "Synchronization" }
    return [{ name, ...place, ...zabMutantNamed(name), properties, command, picture }]
  })
}

const takeServer = (world: ServerWorld, event: ServerEvent): ServerWorld | undefined =>
  possible(world).some(({ _tag, server, other }) => _tag === event._tag && server === event.server && other === event.other)
    ? after(world, event).world
    : undefined

const limits = { maxStates: 5_000_000, timeoutSeconds: 60 }

/** The runs of server state machines are not stored, because an exploration finds them in seconds. */
const serverMachines = async (callbacks: SearchCallbacks): Promise<readonly Exhibit[]> => {
  const exhibits: Exhibit[] = []
  for (const name of serverMutantNames) {
    const { bound, description } = serverMutantNamed(name)
    const task: ServerTask = { bound, mutant: name, properties: undefined }
    const { outcome } = await explore(task, limits, callbacks)
    if (outcome._tag !== "Violated") throw new Error(`the exploration of ${bound} does not find the mutant ${name}`)
    const steps = replay(task, outcome.path).map(({ world, ...step }) => ({ ...step, after: world }))
    const correct = beginningOf({ ...task, mutant: undefined })
    const events = steps.map(({ event }) => event)
    const run = serverRun(eventText)
    const picture = compared(run(steps[0]?.before ?? correct, steps, true), run(correct, correctly(correct, events, takeServer), false))
    const command = `npx zoocheck explore machine --mutant ${name}`
    const place = { file: name, chapter: "Server state machines", section: "Server state machines" }
    exhibits.push({ name, ...place, description, issues: [], properties: outcome.properties, command, picture })
  }
  return exhibits
}

/** All mutants with a run. Within a chapter, the shortest runs come first, because they are the easiest to understand. */
export const exhibitsOf = async (callbacks: SearchCallbacks): Promise<readonly Exhibit[]> =>
  [elections(), synchronizations(), await serverMachines(callbacks)].flatMap((chapter) =>
    chapter.toSorted((a, b) => a.picture.steps.length - b.picture.steps.length),
  )
