/** Tests a server with damaged files, wrong writes and disk errors. It must keep everything that was flushed, or report a loss. */
import type { Random } from "../../../src/base/random.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import {
  isTemporary,
  logName,
  logsIn,
  type SnapshotName,
  snapshotsIn,
  unfinishedReplacements,
} from "../../../src/store/storage/directory.ts"
import { headerBytes, zxidOf } from "../../../src/store/storage/log-entry.ts"
import { recordsIn } from "../../../src/store/storage/log-record.ts"
import { epochFiles, numberBytes } from "../../../src/store/storage/number-file.ts"
import { isZero, lastUsed, sectorBytes } from "../../../src/store/storage/torn-tail.ts"
import { write } from "../server/system/disk.ts"
import type { EnterWorld } from "../server/system/install.ts"
import { logs } from "./files.ts"
import { type Attempt, attempt, type Leg, recorded, recoveries, type Trail, type Tried } from "./crashes.ts"
import { expectationKey, judge, judgeCrash, nothing, type Property, type Verdict, type Violation } from "./judging.ts"
import { isKept } from "./harm.ts"
import { contentKey, copyOf, directoriesOf, fileIn, filesIn, type Image, withFile } from "./images.ts"
import { machineOf } from "./machine.ts"
import type { Moment, Write, Changed } from "./recording.ts"
import { recoveriesIn } from "./recoveries.ts"
import { continuations, type Operation } from "./script.ts"
import type { Situation } from "./server.ts"
import { behaviourOf, type Description, descriptionOf, type Probe } from "./trail.ts"
import { afterPowerLoss } from "./survivors.ts"

/** A damaged disk, and the properties that the server may violate because it cannot detect this damage. */
type DamagedFile = {
  readonly damage: "missing files" | "read error" | "bit rot" | "zeroed sector"
  readonly what: string
  readonly image: Image
  readonly unreadable?: string
  readonly unseeable: readonly Property[]
}

/** The properties that undetectable damage to the newest log or to an epoch file can violate. */
const losses: readonly Property[] = ["KeepsWhatWasFlushed", "EpochsNeverRegress", "RemembersLoss"]

/** The transactions that were flushed last. Damage in them looks like a write that a crash has interrupted. */
type LastBatch = { readonly name: string; readonly from: number; readonly to: number }

const usedBytes = (bytes: Uint8Array): number => lastUsed(bytes) + 1

type Moments = readonly Moment<Situation>[]

/** The writes of the last batch of transactions to a log, by the numbers of their moments. A batch needs several if the system writes only parts. */
const lastWritesTo = (moments: Moments, name: string | undefined): ReadonlyMap<number, Write> => {
  const writes = new Map<number, Write>()
  /** The number of durable transactions. It grows after a whole batch, but not any more while the database closes. */
  let flushed: number | undefined
  let isSynced = false
  for (const [number, { next, situation }] of moments.entries()) {
    isSynced ||= next?.text === `sync ${name}`
    const written = next?.write
    if (written === undefined || written.name !== name || written.offset < headerBytes || isZero(written.bytes, 0, written.bytes.length))
      continue
    const least = situation.expected.alternatives[0]?.least
    // A sync between two parts of a batch only occurs at the end of a sector.
    if (least !== flushed || (isSynced && written.offset % sectorBytes !== 0)) writes.clear()
    isSynced = false
    flushed = least
    writes.set(number, written)
  }
  return writes
}

/** Finds the last batch of the newest log, without the part that a truncation has removed. */
const lastBatchOf = (moments: Moments, image: Image): LastBatch | undefined => {
  const contentOf = (name: string): Uint8Array => filesIn(image).find((file) => file.name === name)?.bytes ?? new Uint8Array()
  const names = logsIn(directoriesOf(image).log.names).map(({ name }) => name)
  // The newest log may have no header yet.
  const name = names.findLast((one) => contentOf(one).length >= headerBytes)
  if (name === undefined) return undefined
  const to = usedBytes(contentOf(name))
  const [first] = lastWritesTo(moments, name).values()
  return { name, from: Math.min(first?.offset ?? headerBytes, to), to }
}

const hasZeroSector = (bytes: Uint8Array, from: number, to: number): boolean => {
  for (let at = from; at < to; at += sectorBytes - (at % sectorBytes))
    if (isZero(bytes, at, Math.min(to, at + sectorBytes - (at % sectorBytes)))) return true
  return false
}

/**
 * True if the damage is undetectable, because a crash before the last flush can have the same effect: the last batch of the newest log ends
 * early or contains zeros. A higher number in an epoch file is undetectable, too, because Apache ZooKeeper can have written it.
 */
const isUnseeable = (name: string, before: Uint8Array, after: Uint8Array, last: LastBatch | undefined): boolean => {
  if (last !== undefined && name === last.name) {
    const first = before.findIndex((byte, index) => byte !== after[index])
    return first >= last.from && (usedBytes(after) < last.to || hasZeroSector(after, last.from, last.to))
  }
  return name.endsWith("Epoch") && Number(String.fromCharCode(...after)) > Number(String.fromCharCode(...before))
}

type Named = { readonly folder: string; readonly name: string }

/** The files that a server reads. Those of an unfinished operation are left out, because they exist only for a moment. */
const usedFiles = (image: Image): readonly Named[] =>
  filesIn(image).filter(({ name }) => !isTemporary(name) && !isKept(name) && unfinishedReplacements([name]).length === 0)

/** True if only a snapshot has its last transaction, although an older one exists. Only the repair of missing logs leaves such files. */
const isAheadOfLogs = (image: Image, { name, zxid }: SnapshotName): boolean => {
  const { data } = directoriesOf(image)
  const entries = logs(new Map(filesIn(image).map((file) => [file.name, file.bytes]))).flatMap((log) => log.entries)
  const isInstalling = unfinishedReplacements(data.names).length > 0
  return !isInstalling && snapshotsIn(data.names).at(-1)?.name !== name && !entries.some(({ txn }) => Zxid.equal(zxidOf(txn), zxid))
}

/**
 * An image without some files. While both epoch files stay, two losses leave what an earlier version can have written: the loss of the newest
 * log together with its record, and that of a snapshot which is ahead of the logs.
 */
const without = (whole: Image, removed: readonly Named[]): DamagedFile => {
  const names = removed.map(({ name }) => name)
  const image = removed.reduce((left, { folder, name }) => withFile(left, folder, name, undefined), whole)
  const lacksRecordedLog = recordsIn(names).some((first) => !directoriesOf(image).log.names.includes(logName(first)))
  const isUnseen = lacksRecordedLog || snapshotsIn(names).some((snapshot) => isAheadOfLogs(whole, snapshot))
  const hasEpochs = !epochFiles.some((name) => names.includes(name))
  return { damage: "missing files", what: names.join(", "), image, unseeable: isUnseen && hasEpochs ? losses : [] }
}

/** The number of files up to which all subsets are tried. Of more files, as many random subsets are tried. */
const subsetFilesMax = 8

const subsetsOf = (files: readonly Named[], random: Random): readonly (readonly Named[])[] =>
  Array.from({ length: 2 ** Math.min(files.length, subsetFilesMax) }, (_, bits) =>
    files.filter((__, index) => (files.length > subsetFilesMax ? random.chance(0.5) : ((bits >> index) & 1) === 1)),
  )

/**
 * Yields copies of the image, each with one damaged file, for all files and all kinds of damage. `moments` are the recorded moments that
 * have led to the image. A copy has at most one flipped bit. `stride` is the distance from this bit to the flipped bit of the next copy, in
 * bytes. (Spec: LoseFile in module Recovery.)
 */
function* damagedFiles(image: Image, moments: Moments, random: Random, stride: number): Generator<DamagedFile, void, undefined> {
  const last = lastBatchOf(moments, image)
  for (const { folder, name, bytes } of filesIn(image)) {
    if (isTemporary(name) || isKept(name)) continue
    const damaged = (damage: DamagedFile["damage"], what: string, after: Uint8Array): DamagedFile => ({
      damage,
      what,
      image: withFile(image, folder, name, after),
      unseeable: isUnseeable(name, bytes, after, last) ? losses : [],
    })
    yield without(image, [{ folder, name }])
    yield { damage: "read error", what: `${name} cannot be read`, image, unreadable: name, unseeable: [] }
    const epoch = name.endsWith("Epoch") ? Number(String.fromCharCode(...bytes)) : 0
    // Few random bits make a lower number.
    if (epoch > 0) yield damaged("bit rot", `${name} has changed to ${epoch - 1}`, numberBytes(epoch - 1))
    const used = usedBytes(bytes)
    for (let at = random.between(0, stride - 1); at < used; at += stride) {
      const bit = random.between(0, 7)
      const after = bytes.slice()
      after[at] = (after[at] ?? 0) ^ (1 << bit)
      yield damaged("bit rot", `bit ${bit} of byte ${at} of ${name} has changed`, after)
    }
    for (let at = 0; at < used; at += sectorBytes)
      yield damaged("zeroed sector", `the sector at ${at} of ${name} is zero`, bytes.slice().fill(0, at, at + sectorBytes))
  }
}

/** True if this change is a write of the last batch of the newest log, or follows it there, because its loss is then undetectable. */
const isLastOfLog = (moments: Moments, image: Image, number: number): boolean => {
  const newest = logsIn(directoriesOf(image).log.names).at(-1)?.name
  const [first = 0] = lastWritesTo(moments, newest).keys()
  return moments[number]?.next?.write?.name === newest && number >= first
}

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

/** The tests of the campaign, which run in threads in which functions of Node.js are simulated. */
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
})

export type Tests = ReturnType<typeof functionsOf>
