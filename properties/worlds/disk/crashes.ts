/**
 * Crashes a server at every possible point of a sequence of operations: between two changes of its disk and within a write, by a kill and
 * by a power loss. Optionally crashes the restarted server once more, also at every possible point.
 */
import { snapshotsIn } from "../../../src/store/storage/directory.ts"
import type { EnterWorld } from "../server/system/install.ts"
import { stillInUse } from "./harm.ts"
import { type Expectation, expectationKey, judgeCrash, nothing, type Recovery, type Violation } from "./judging.ts"
import { contentKey, copyOf, directoriesOf, digestOf, filesIn, type Image, imageKey } from "./images.ts"
import { type Machine, machineOf, Stuck } from "./machine.ts"
import { type Changed, type Moment, recorderOf } from "./recording.ts"
import { continuations, type Operation, operationText } from "./script.ts"
import { Failed, recover, type RunOptions, serverRun, type Situation, type States } from "./server.ts"
import { afterCrash, type Survivor } from "./survivors.ts"

/** A violation, with the crashes or the damage that cause it. */
export type Failure = Violation & {
  readonly causes: readonly string[]
  /** The position of the operation that the last crash has interrupted; outside of the script for its recovery and its shutdown. */
  readonly interrupted?: number
}

/** One process of the server, which begins with the operation `from`, and ends at its last moment. */
export type Leg = {
  readonly from: number
  readonly moments: readonly Moment<Situation>[]
  readonly states: States
  readonly crash?: string
}

/** The processes that lead to a violation. If a start shows it, `image` has its files, of which one can be unreadable. */
export type Trail = { readonly legs: readonly Leg[]; readonly image?: Image | undefined; readonly unreadable?: string | undefined }

export type Tried = {
  /** The number of possible points of the first and of the second crash. */
  readonly points: number
  /** The number of disk images from which a server has recovered. Equal images are counted each time. */
  readonly images: number
  readonly failure: Failure | undefined
}

export type Attempt = {
  readonly script: readonly Operation[]
  readonly crashes: 1 | 2
  readonly seed: number
}

/** Number of random subsets of the unsynced data that are tried at the first crash, if there are too many subsets to try all. */
const drawsAtFirst = 4

/** Executes a script on a disk, and returns all moments at which a crash is possible. */
export const recorded = async (
  machine: Machine,
  image: Image,
  given: RunOptions,
  changed?: Changed,
): Promise<Leg & { readonly violation: Violation | undefined }> => {
  const run = serverRun(machine, given)
  let recorder: ReturnType<typeof recorderOf<Situation>> | undefined
  const observe = (): void => {
    recorder ??= recorderOf(machine.root, run.situation, changed)
    recorder.observe()
  }
  let violation: Violation | undefined
  try {
    await machine.run(image, run.play, observe)
  } catch (error) {
    if (error instanceof Failed) ({ violation } = error)
    else if (error instanceof Stuck) violation = { property: "Continues", what: error.message }
    else throw error
  }
  return { from: given.from, moments: recorder?.moments() ?? [], states: run.states, violation }
}

/** Recovers a server from an image, in which one file can be unreadable. */
export const recoveryFrom = async (machine: Machine, image: Image, unreadable = ""): Promise<Recovery> => {
  if (unreadable !== "")
    machine.disk.fault = {
      code: "EIO",
      concerns: new RegExp(`/${unreadable.replaceAll(".", "\\.")}$`),
      calls: /./,
      callsLeft: 0,
      isLasting: true,
    }
  const result = await machine
    .run(image, () => recover(machine.system))
    .catch((error: Error): Recovery => ({
      _tag: "Failed",
      what: error instanceof Stuck ? error.message : (error.stack ?? error.message),
    }))
  machine.disk.fault = undefined
  if (result._tag !== "Recovered" || result.window.length === machine.system.sizes.store.protocol.windowSize) return result
  return { ...result, base: snapshotsIn(directoriesOf(machine.root).data.names)[0]?.zxid }
}

/** Returns `recoveryFrom` for a machine. The result depends only on the files and on `unreadable`, so it is reused for images with equal files. */
export const recoveries = (machine: Machine): ((image: Image, unreadable?: string) => Promise<Recovery>) => {
  const known = new Map<string, Recovery>()
  return async (image, unreadable = "") => {
    const key = `${contentKey(image)} ${unreadable}`
    const recovery = known.get(key) ?? (await recoveryFrom(machine, image, unreadable))
    known.set(key, recovery)
    return recovery
  }
}

/** The violation if an image lacks a file that the server must keep. */
export const judgeKeptFiles = (image: Image, { kept }: Expectation): Violation | undefined => {
  const digests = new Set(filesIn(image).map(({ file }) => digestOf(file)))
  return kept.every((digest) => digests.has(digest))
    ? undefined
    : { property: "KeepsDamagedFiles", what: "a damaged file or a saved tree is gone or changed" }
}

/** The expectation for the process that starts from the image of a crash. */
export const expectedAfter = (image: Image, expected: Expectation): Expectation => {
  const inUse = stillInUse(image)
  return { ...expected, kept: expected.kept.filter((digest) => !inUse.includes(digest)) }
}

/** A process up to its crash at the moment with this index. */
export const crashedLeg = (leg: Leg, at: number, { how }: Survivor): Leg => {
  const next = leg.moments[at]?.next
  return { ...leg, moments: leg.moments.slice(0, at + 1), crash: `crashes${next === undefined ? "" : ` before "${next.text}"`}: ${how}` }
}

/** Tries all crash points of a script, until the first violation. `onRecovery` gets each recovery, also the violating one, and `onFailure` the way to it. */
export const attempt = async (
  enterWorld: EnterWorld,
  { script, crashes: most, seed }: Attempt,
  onRecovery?: (recovery: Recovery, expected: Expectation, crashes: readonly string[]) => void,
  onFailure?: (trail: Trail) => void,
): Promise<Tried> => {
  const machine = machineOf(enterWorld, seed)
  const recoveryOf = recoveries(machine)
  const seen = new Set<string>()
  const isKnown = (key: string): boolean => {
    const { size } = seen
    return seen.add(key).size === size
  }
  /** The way to the first violation. Each process adds itself when its search has failed, so the last one comes first. */
  const legs: Leg[] = []
  let started: Image | undefined
  let points = 0
  let images = 0

  /** The interrupted operation, and the change of the disk that the crash has prevented or interrupted. */
  const placeOf = ({ situation: { operation }, next }: Moment<Situation>): string => {
    const task = script[operation]
    const place = operation < 0 ? "recovery" : task === undefined ? "shutdown" : operationText(task)
    return next === undefined ? place : `${place}, before: ${next.text}`
  }

  /** Recovers from the files after a crash, and continues to the next crash. Returns the first violation. */
  const crashed = async (moment: Moment<Situation>, { image, how }: Survivor, before: readonly string[]): Promise<Failure | undefined> => {
    const { expected, operation } = moment.situation
    const crashes = [...before, `crash ${before.length + 1} in ${placeOf(moment)}: ${how}`]
    images += 1
    const gone = judgeKeptFiles(image, expected)
    if (gone !== undefined) return { ...gone, causes: crashes, interrupted: operation }
    const recovery = await recoveryOf(image)
    onRecovery?.(recovery, expected, crashes)
    const verdict = judgeCrash(recovery, expected)
    if (verdict._tag === "Violated") return { ...verdict.violation, causes: crashes, interrupted: operation }
    if (crashes.length >= most) return undefined
    for (const from of continuations(script, operation)) {
      if (isKnown(`${from} ${imageKey(image)} ${expectationKey(expected)}`)) continue
      const failure = await runFrom(image, from, expectedAfter(image, expected), crashes)
      if (failure !== undefined) return failure
    }
    return undefined
  }

  /** Executes the script from an operation on, and tries all crashes. */
  const runFrom = async (image: Image, from: number, before: Expectation, crashes: readonly string[]): Promise<Failure | undefined> => {
    const { violation, ...leg } = await recorded(machine, image, { script, from, before })
    for (const [at, moment] of leg.moments.entries()) {
      points += 1
      // After different first crashes, servers often reach the same state, which is tried only once.
      if (crashes.length > 0 && isKnown(`${imageKey(moment.image)} ${moment.next?.text} ${expectationKey(moment.situation.expected)}`))
        continue
      for (const survivor of afterCrash(moment, machine.random, crashes.length === 0 ? drawsAtFirst : "lean")) {
        const failure = await crashed(moment, survivor, crashes)
        if (failure === undefined) continue
        if (legs.length === 0) started = survivor.image
        legs.unshift(crashedLeg(leg, at, survivor))
        return failure
      }
    }
    if (violation === undefined) return undefined
    legs.unshift(leg)
    if (crashes.length > 0 && leg.states.size === 0) started = image
    return { ...violation, causes: crashes }
  }

  const failure = await runFrom(copyOf(machine.root), 0, nothing, [])
  if (failure !== undefined) onFailure?.({ legs, image: started })
  return { points, images, failure }
}
