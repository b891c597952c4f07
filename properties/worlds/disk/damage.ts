/** Tests a server with damaged files, wrong writes and disk errors. It must keep everything that was flushed, or report a loss. */
import { logsIn } from "../../../src/store/storage/directory.ts"
import { headerBytes } from "../../../src/store/storage/log-entry.ts"
import { sectorBytes } from "../../../src/store/storage/torn-tail.ts"
import { write } from "../server/system/disk.ts"
import type { EnterWorld } from "../server/system/install.ts"
import { type Attempt, attempt, type Leg, recorded, recoveries, type Trail, type Tried } from "./crashes.ts"
import {
  type DamagedFile,
  damagedFiles,
  isLastOfLog,
  losses,
  type Moments,
  type Named,
  subsetsOf,
  usedFiles,
  without,
} from "./damaged-files.ts"
import { explorerOf } from "./exploration.ts"
import { expectationKey, judge, judgeCrash, nothing, type Verdict, type Violation } from "./judging.ts"
import { contentKey, copyOf, directoriesOf, fileIn, filesIn, type Image } from "./images.ts"
import { machineOf } from "./machine.ts"
import type { Moment, Changed } from "./recording.ts"
import { recoveriesIn } from "./recoveries.ts"
import { continuations, type Operation } from "./script.ts"
import type { Situation } from "./server.ts"
import { behaviourOf, type Description, descriptionOf, type Probe } from "./trail.ts"
import { afterPowerLoss } from "./survivors.ts"

/** Puts the former content of a file back, as if a write had not happened. */
const undo = (root: Image, before: Image, folder: string, name: string): void => {
  const [file, old] = [fileIn(root, folder, name), fileIn(before, folder, name)]
  if (file === undefined || old === undefined) return
  Object.assign(file.written, { space: old.written.space.slice(), size: old.written.size })
  file.changes = [...old.changes]
}

export const damages = ["missing files", "read error", "bit rot", "zeroed sector", "lost write", "misdirected write", "disk error"] as const
export type Damage = (typeof damages)[number]

/** The number of cases, of refused starts or reported losses, and of undetectable losses. */
type Tally = { all: number; refused: number; unseen: number }

export type Damaged = {
  readonly tried: Readonly<Record<Damage, Readonly<Tally>>>
  readonly failure: Tried["failure"]
}

export type DamageAttempt = {
  readonly script: readonly Operation[]
  readonly seed: number
  /** Distance in bytes between the bits that are flipped, one at a time. */
  readonly stride: number
}

/** The wrong effect of a write: none, a later offset, or the same offset in another file. */
type WrongWrite = "lost" | "shifted" | Named

/** The result of a check. The server may violate the properties in `unseeable`, because it cannot detect this damage. */
type Case = Pick<DamagedFile, "what" | "unseeable"> & { readonly damage: Damage; readonly verdict: Verdict; readonly trail: Trail }

type Cases<Result = void> = AsyncGenerator<Case, Result, undefined>

const neverRot = Number.MAX_SAFE_INTEGER

/** True if the server has stopped after an error, has refused its files, reports a loss at a restart, or makes no progress. */
const isReported = ({ property }: Violation): boolean => ["Continues", "Restartable", "CrashIsNoLoss"].includes(property)

/** A violation without damage, or during it. Some operations read the files, such as a truncation, and can report damage before the next start. */
const verdictOf = (violation: Violation): Verdict =>
  isReported(violation) ? { _tag: "Refuses", what: violation.what } : { _tag: "Violated", violation }

/** Damages the files after a script, and causes wrong writes and disk errors during the script. */
async function* cases(enterWorld: EnterWorld, { script, seed, stride }: DamageAttempt): Cases {
  const machine = machineOf(enterWorld, seed)
  const { random, disk, root } = machine
  const recoveryOf = recoveries(machine)
  const empty = copyOf(root)

  const run = async (image = empty, from = 0, before = nothing, changed?: Changed) => {
    const isFaulty = changed !== undefined || disk.fault !== undefined
    const { violation, ...leg } = await recorded(machine, image, { script, from, before, isFaulty }, changed)
    const last = leg.moments.at(-1) ?? { image, situation: { expected: before, operation: 0 }, next: undefined }
    return { leg, moments: leg.moments, last, violation }
  }

  async function* withDamagedFiles(legs: readonly Leg[], moments: Moments, distance: number): Cases {
    const last = moments.at(-1)
    if (last === undefined) return
    for (const { image, unreadable, ...one } of damagedFiles(last.image, moments, random, distance))
      yield { ...one, verdict: judge(await recoveryOf(image, unreadable), last.situation.expected), trail: { legs, image, unreadable } }
  }

  async function* withMissingFiles(
    legs: readonly Leg[],
    { image: whole, situation }: Pick<Moment<Situation>, "image" | "situation">,
    subsets: ReturnType<typeof subsetsOf>,
  ): Cases {
    for (const { image, ...one } of subsets.map((subset) => without(whole, subset)))
      yield { ...one, verdict: judge(await recoveryOf(image), situation.expected), trail: { legs, image } }
  }

  /** Repeats the script with a wrong effect of one write, if this is possible. */
  async function* withWrongWrite(place: number, how: WrongWrite): Cases {
    let what: string | undefined
    let replacesFirstLog = false
    const { leg, moments, last, violation } = await run(empty, 0, nothing, (number, { text, write: done }, before) => {
      if (number !== place || done === undefined) return
      undo(root, before, done.folder, done.name)
      const target = typeof how === "string" ? done : how
      const file = fileIn(root, target.folder, target.name)
      const offset = done.offset + (how === "shifted" ? sectorBytes * random.between(1, 4) : 0)
      what = `"${text}" ${how === "lost" ? "had no effect" : `wrote its bytes to a wrong place, at ${offset} of ${target.name}`}`
      if (how !== "lost" && file !== undefined) write(file, offset, done.bytes, 0)
      const firstLog = logsIn(directoriesOf(before).log.names)[0]?.name
      replacesFirstLog = target !== done && target.name === firstLog && offset === headerBytes
    })
    if (what === undefined) return
    const name = moments[place]?.next?.write?.name ?? ""
    const isUnseen = isLastOfLog(moments, last.image, place) || name.includes("Epoch")
    const verdict = violation ? verdictOf(violation) : judge(await recoveryOf(last.image), last.situation.expected)
    // The log that the write was meant for shows the error, unless the script loses it. The first log has no link, and these transactions no digests.
    const hidesGap = replacesFirstLog && script.some((one) => one._tag === "Lose" && one.what === "newest log")
    const unseeable = [...(isUnseen ? losses : []), ...(hidesGap ? (["RecoveryIsPrefix"] as const) : [])]
    yield {
      damage: how === "lost" ? "lost write" : "misdirected write",
      what,
      verdict,
      unseeable,
      trail: { legs: [leg], image: violation ? undefined : last.image },
    }
  }

  /** Repeats the script with an error in one system call, or from that call on. Returns false if the script has too few calls. */
  async function* withError(code: "EIO" | "ENOSPC", call: number): Cases<boolean> {
    disk.fault = { code, concerns: /./, calls: /./, callsLeft: call, isLasting: random.chance(0.3) }
    const { leg, last, violation } = await run()
    const hasOccurred = disk.fault === undefined || disk.fault.callsLeft < 0
    disk.fault = undefined
    if (!hasOccurred) return false
    const { image, situation } = last
    const about = { damage: "disk error", what: `system call ${call + 1} failed with ${code}`, unseeable: [] } as const
    if (violation !== undefined) yield { ...about, verdict: verdictOf(violation), trail: { legs: [leg] } }
    for (const left of [image, ...afterPowerLoss(image, random, "lean").map((survivor) => survivor.image)])
      yield { ...about, verdict: judgeCrash(await recoveryOf(left), situation.expected), trail: { legs: [leg], image: left } }
    return true
  }

  const { leg: whole, moments, last: stopped, violation } = await run()
  const crashedAt = (index: number, crash: string): Leg => ({ ...whole, moments: moments.slice(0, index + 1), crash })
  if (violation !== undefined)
    yield {
      damage: "disk error",
      what: "none; the violation occurs without any damage",
      verdict: { _tag: "Violated", violation },
      unseeable: [],
      trail: { legs: [whole] },
    }
  yield* withDamagedFiles([whole], moments, stride)
  yield* withMissingFiles([whole], stopped, subsetsOf(usedFiles(stopped.image), random))
  // A volume can also disappear in a crash at any moment.
  for (const [index, { image: killed, situation }] of moments.entries())
    for (const image of [killed, ...afterPowerLoss(killed, random, "lean").map((survivor) => survivor.image)]) {
      const files = usedFiles(image)
      yield* withMissingFiles([crashedAt(index, image === killed ? "is killed" : "loses power")], { image, situation }, [
        files.filter(({ folder }) => folder === "log"),
        files.filter(() => random.chance(0.3)),
      ])
    }
  // A crash and a restart during the script lead to other files at its end. For these files, tests without flipped bits are sufficient.
  const ends = new Set<string>()
  for (const [index, { image, situation }] of moments.entries()) {
    const from = continuations(script, situation.operation).at(-1) ?? 0
    const after = await run(image, from, situation.expected)
    const end = `${contentKey(after.last.image)} ${expectationKey(after.last.situation.expected)}`
    if (ends.has(end)) continue
    ends.add(end)
    for await (const one of withDamagedFiles(
      [crashedAt(index, "is killed"), after.leg],
      [...moments.slice(0, index), ...after.moments],
      neverRot,
    ))
      if (one.damage !== "bit rot") yield one
  }
  for (const [place, { image, next }] of moments.entries()) {
    const written = next?.write?.name
    if (written === undefined) continue
    const others = filesIn(image).filter(({ name }) => name !== written)
    for (const how of ["lost", "shifted", ...others] as const) yield* withWrongWrite(place, how)
  }
  for (const code of ["EIO", "ENOSPC"] as const) for (let call = 0; yield* withError(code, call); call += 1);
}

/** Tries all damage until the first violation. */
const damage = async (enterWorld: EnterWorld, given: DamageAttempt, onFailure?: (trail: Trail) => void): Promise<Damaged> => {
  const tried = Object.fromEntries(damages.map((kind) => [kind, { all: 0, refused: 0, unseen: 0 }])) as Record<Damage, Tally>
  for await (const { damage: kind, what, verdict, unseeable, trail } of cases(enterWorld, given)) {
    const tally = tried[kind]
    tally.all += 1
    if (verdict._tag === "Refuses" || verdict._tag === "Lost") tally.refused += 1
    if (verdict._tag !== "Violated") continue
    if (!unseeable.includes(verdict.violation.property)) {
      onFailure?.(trail)
      return { tried, failure: { ...verdict.violation, causes: [`${kind}: ${what}`] } }
    }
    tally.unseen += 1
  }
  return { tried, failure: undefined }
}

/** The tests of the campaign and of the exploration, which run in threads in which functions of Node.js are simulated. */
export const functionsOf = (enterWorld: EnterWorld) => ({
  crashes: (given: Attempt) => attempt(enterWorld, given),
  recoveries: (given: Omit<Attempt, "crashes">) => recoveriesIn(enterWorld, given),
  damage: (given: DamageAttempt) => damage(enterWorld, given),
  /** Repeats a test. Undefined if it has no violation. */
  describe: async (given: Attempt | DamageAttempt): Promise<Description | undefined> => {
    let description: Description | undefined
    const onFailure = (trail: Trail): void => void (description = descriptionOf(given.script, trail))
    await ("stride" in given ? damage(enterWorld, given, onFailure) : attempt(enterWorld, given, undefined, onFailure))
    return description
  },
  behaviour: (given: Probe) => behaviourOf(enterWorld, given),
  ...explorerOf(enterWorld),
})

export type Tests = ReturnType<typeof functionsOf>
