/** Goes through every crash of a sequence of operations, and every disk that it can leave. Sequences share what earlier ones have covered. */
import { hash } from "node:crypto"
import * as Zxid from "../../../src/base/zxid.ts"
import { readFiles, snapshotsIn } from "../../../src/store/storage/directory.ts"
import { missingTxns } from "../../../src/store/storage/window.ts"
import { zxidText } from "../../engine/report/zxid-text.ts"
import type { EnterWorld } from "../server/system/install.ts"
import { candidatesOf, type Observation, observationKey } from "./abstraction.ts"
import type { Sequence } from "./bounds.ts"
import { crashedLeg, expectedAfter, judgeKeptFiles, type Leg, recorded, recoveryFrom, type Trail } from "./crashes.ts"
import { type DamagedFile, damagedFiles, subsetsOf, usedFiles, without } from "./damaged-files.ts"
import type { Candidate } from "./formulas.ts"
import { contentKey, copyOf, directoriesOf, type Image, imageKey, withFile } from "./images.ts"
import { type Expectation, expectationKey, judge, judgeCrash, nothing, type Verdict, type Violation } from "./judging.ts"
import { machineOf } from "./machine.ts"
import { continuations } from "./script.ts"
import { afterFailedSync, afterKill, everyPowerLoss, type Survivor } from "./survivors.ts"
import { type Description, descriptionOf } from "./trail.ts"

/** Something to check, and the way to it. `violation` comes from the checks of the campaign `disk`, and `events` follow the last process. */
type Case = {
  readonly observation?: Observation
  readonly violation?: Violation | undefined
  readonly trail: Trail
  readonly events?: readonly string[]
}

type Cases = AsyncGenerator<Case, void, undefined>

/** The numbers of new crash points, of those with too many disks to try all, and of new disks from which a server has started. */
type Counts = { points: number; incomplete: number; images: number }

export type Explored = Readonly<Counts> & {
  /** The new cases in order. They end with the first one that has a `violation`. */
  readonly cases: readonly { readonly candidates: readonly Candidate[] | undefined; readonly violation: Violation | undefined }[]
}

/** Distance in bytes between the bits that are flipped, one at a time. */
const stride = 29

/** The most power losses at one crash point. Each unsynced change can double their number, so an edit of the code could stall the search. */
const powerLossesMax = 4096

function* survivorsOf(moment: Leg["moments"][number], counts: Counts): Generator<Survivor, void, undefined> {
  yield* afterKill(moment)
  let left = powerLossesMax
  for (const survivor of everyPowerLoss(moment.image)) {
    if (left-- === 0) return void (counts.incomplete += 1)
    yield survivor
  }
}

const violationIn = (verdict: Verdict): Violation | undefined => (verdict._tag === "Violated" ? verdict.violation : undefined)

/** The transactions that a learner has after a DIFF from these logs, from its last one on. Undefined if it gets a snapshot. */
const diffFor = (image: Image, learner: Zxid.Zxid): readonly Zxid.Zxid[] | undefined => {
  const directories = directoriesOf(image)
  const sent = readFiles(directories, missingTxns(directories, learner, Number.POSITIVE_INFINITY))
  return sent && [learner, ...sent.map(({ zxid }) => zxid).filter((zxid) => Zxid.compare(zxid, learner) > 0)]
}

/** The DIFFs that an intact server would send from the files of a case. */
function* diffsOf({ observation, trail, events = [] }: Case): Generator<Case, void, undefined> {
  if (observation === undefined || trail.image === undefined || trail.unreadable !== undefined) return
  const verdict = judge(observation.recovery, observation.expected)
  if (verdict._tag !== "Holds") return
  for (const { zxid } of verdict.alternative.history.slice(0, verdict.count)) {
    const diff = diffFor(trail.image, zxid)
    if (diff === undefined) continue
    const event = `reads a DIFF from its logs, which takes a learner through ${diff.map(zxidText).join(", ")}`
    yield { observation: { ...observation, diff }, trail, events: [...events, event] }
  }
}

/** `isNew` is true only at the first call with a key. */
const casesOf = (enterWorld: EnterWorld, sequence: Sequence, isNew: (key: string) => boolean, counts: Counts): Cases => {
  const { script, opening, seed, faults } = sequence
  let machine = machineOf(enterWorld, seed)

  /** A start from an image. Undefined if it is covered already, or if no server can detect the damage. */
  const started = async (legs: readonly Leg[], image: Image, expected: Expectation, damage?: DamagedFile): Promise<Case | undefined> => {
    const { unreadable, unseeable } = damage ?? {}
    if (!isNew(`start ${contentKey(image)} ${expectationKey(expected)} ${unreadable} ${unseeable?.length}`)) return undefined
    counts.images += 1
    const recovery = await recoveryFrom(machine, image, unreadable)
    const trail = { legs, image, unreadable }
    if (damage === undefined)
      return {
        observation: { recovery, expected },
        violation: judgeKeptFiles(image, expected) ?? violationIn(judgeCrash(recovery, expected)),
        trail,
      }
    const violation = violationIn(judge(recovery, expected))
    if (violation !== undefined && damage.unseeable.includes(violation.property)) return undefined
    return { observation: { recovery, expected, isDamaged: true }, violation, trail, events: [`${damage.damage}: ${damage.what}`] }
  }

  /** A crash can coincide with the loss of a file, or of the volume with the logs. */
  async function* withMissingFiles(legs: readonly Leg[], image: Image, expected: Expectation): Cases {
    const files = usedFiles(image)
    for (const removed of [files.filter(({ folder }) => folder === "log"), ...files.map((file) => [file])]) {
      const damage = without(image, removed)
      const found = await started(legs, damage.image, expected, damage)
      if (found !== undefined) yield found
    }
  }

  /** Checks the files of a server that has stopped cleanly. */
  async function* stopped(legs: readonly Leg[], { moments }: Leg): Cases {
    const { image, situation } = moments.at(-1)!
    const { expected } = situation
    if (!isNew(`stop ${contentKey(image)} ${expectationKey(expected)}`)) return
    const observation = { recovery: await recoveryFrom(machine, image), expected }
    const whole = { observation, violation: violationIn(judgeCrash(observation.recovery, expected)), trail: { legs, image } }
    yield* [whole, ...diffsOf(whole)]
    const snapshots = snapshotsIn(directoriesOf(image).data.names)
    const [, previous] = snapshots
    // After a loss, only the newest snapshot can have some transactions.
    if (previous !== undefined && !script.some(({ _tag }) => _tag === "Lose")) {
      const left = snapshots.reduce((rest, one) => (one === previous ? rest : withFile(rest, "data", one.name, undefined)), image)
      const older = { label: previous.zxid, recovery: await recoveryFrom(machine, left) }
      yield { observation: { ...observation, older }, trail: { legs, image: left }, events: [`keeps only the snapshot ${previous.name}`] }
    }
    if (faults !== "damage") return
    // Earlier starts have used random numbers, and their count depends on the sequences before this one.
    machine = machineOf(enterWorld, seed)
    const subsets = subsetsOf(usedFiles(image), machine.random).map((removed) => without(image, removed))
    for (const damage of [...damagedFiles(image, moments, machine.random, stride), ...subsets]) {
      const found = await started(legs, damage.image, expected, damage)
      if (found !== undefined) yield* [found, ...diffsOf(found)]
    }
  }

  /** Runs a process from an operation on, and tries its crashes. `earlier` has the process that has crashed before. */
  async function* processFrom(earlier: readonly Leg[], disk: Image, from: number, before: Expectation): Cases {
    // With a new machine, the timing of a process does not depend on earlier ones, so a single sequence repeats its violation.
    machine = machineOf(enterWorld, seed)
    const { violation, ...leg } = await recorded(machine, disk, { script, from, before })
    const isFirst = earlier.length === 0
    for (const [at, moment] of leg.moments.entries()) {
      const { expected, operation } = moment.situation
      // The second crash interrupts the start, or follows it directly: the server then reports what it has recovered.
      const isTried = isFirst ? opening === 0 || operation >= opening : (leg.moments[at - 1]?.situation.operation ?? -1) < 0
      const resumptions = isFirst && faults === "two crashes" ? continuations(script, operation) : []
      const rests = resumptions.map((next) => JSON.stringify(script.slice(next)))
      if (!isTried || !isNew(`point ${imageKey(moment.image)} ${moment.next?.text} ${expectationKey(expected)} ${rests.join()}`)) continue
      counts.points += 1
      for (const survivor of [...survivorsOf(moment, counts), ...(resumptions.length > 0 ? afterFailedSync(moment) : [])]) {
        const { image } = survivor
        const legs = [...earlier, crashedLeg(leg, at, survivor)]
        const found = await started(legs, image, expected)
        if (found !== undefined) yield found
        if (found !== undefined && faults === "damage") yield* withMissingFiles(legs, image, expected)
        for (const [index, next] of resumptions.entries())
          if (isNew(`process ${imageKey(image)} ${expectationKey(expected)} ${rests[index]}`))
            yield* processFrom(legs, image, next, expectedAfter(image, expected))
      }
    }
    const legs = [...earlier, leg]
    if (violation === undefined) yield* stopped(legs, leg)
    else yield { violation, trail: { legs, image: !isFirst && leg.states.size === 0 ? disk : undefined } }
  }

  return processFrom([], copyOf(machine.root), 0, nothing)
}

/** The functions of a thread that explores sequences. */
export const explorerOf = (enterWorld: EnterWorld) => {
  const seen = new Set<string>()
  let last: { readonly sequence: Sequence; readonly cases: readonly Case[] } | undefined
  const isNew = (key: string): boolean => {
    const { size } = seen
    return seen.add(hash("sha1", key, "base64")).size > size
  }
  return {
    /** Forgets what earlier sequences have covered. */
    beginBound: async (): Promise<void> => seen.clear(),
    explore: async (sequence: Sequence): Promise<Explored> => {
      const counts = { points: 0, incomplete: 0, images: 0 }
      const cases: Case[] = []
      for await (const one of casesOf(enterWorld, sequence, isNew, counts)) {
        if (one.violation !== undefined || isNew(observationKey(one.observation!))) cases.push(one)
        if (one.violation !== undefined) break
      }
      last = { sequence, cases }
      // Only the last case can lack an observation.
      const candidates = candidatesOf(cases.flatMap(({ observation }) => observation ?? []))
      return { ...counts, cases: cases.map(({ violation }, at) => ({ candidates: candidates[at], violation })) }
    },
    /** Describes a case of the last sequence. */
    describeCase: async (index: number): Promise<Description & { readonly events: readonly string[] }> => {
      const { trail, events = [] } = last!.cases[index]!
      return { ...descriptionOf(last!.sequence.script, trail), events }
    },
  }
}
