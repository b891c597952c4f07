/**
 * The faults of the condition `losses`: a stopped server loses any of its files, or a byte in them changes. The servers that are not intact stay a
 * minority. These include those that have never had data, because a majority of empty servers looks like a new ensemble.
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../../../src/base/random.ts"
import { epochRecordsIn } from "../../../../src/store/storage/epoch-record.ts"
import { recordsIn } from "../../../../src/store/storage/log-record.ts"
import { epochFiles, readEpoch } from "../../../../src/store/storage/number-file.ts"
import { lastUsed } from "../../../../src/store/storage/torn-tail.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type EndFault, type FaultsOptions, noEnd, stop } from "../../../rounds/faults.ts"
import { requestChange } from "../../../rounds/members.ts"
import type { Durability } from "../checks/durability.ts"
import { filesOf, isLog, isSnapshot, type OwnFile, type Repairs } from "../checks/repairs.ts"
import type { Listener, SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import { becomes, type ServerEvent } from "../events.ts"
import { someOf } from "../shape.ts"
import { bytesOf } from "../system/disk.ts"
import type { SimulatedFault } from "./faults.ts"
import { setDirections } from "./hangs.ts"

type Options = FaultsOptions<SimulatedEnsemble>

/** The files that disappear, and those in which a byte changes. */
type Loss = { readonly removed: readonly OwnFile[]; readonly changed: readonly OwnFile[] }

const isEpochFile = ({ name }: OwnFile): boolean => epochFiles.some((one) => one === name)
const isRecord = ({ name }: OwnFile): boolean => recordsIn([name]).length > 0
const isEpochRecord = ({ name }: OwnFile): boolean => epochRecordsIn([name]).length > 0

const removing = (removed: readonly OwnFile[]): Loss => ({ removed, changed: [] })
const changing = (changed: readonly OwnFile[]): Loss => ({ removed: [], changed })

/** The kinds of losses. Most files are old ones that no start reads, so some kinds prefer the newest. `files` has the newest first. */
const kinds = {
  "all files": (files) => removing(files),
  "all logs": (files) => removing(files.filter(isLog)),
  "all files except logs": (files) => removing(files.filter((one) => !isLog(one))),
  "both epoch files": (files) => removing(files.filter(isEpochFile)),
  "the newest logs": (files, random) => removing(files.filter(isLog).slice(0, random.between(1, 3))),
  "one file": (files, random) => removing(someOf(random, files, 1)),
  "a byte of the newest log": (files) => changing(files.filter(isLog).slice(0, 1)),
  "a byte of the newest snapshots": (files, random) => changing(files.filter(isSnapshot).slice(0, random.between(1, 3))),
  "a byte of an epoch file": (files, random) => changing(someOf(random, files.filter(isEpochFile), 1)),
  "a byte of one file": (files, random) => changing(someOf(random, files, 1)),
  "random files and bytes": (files, random) => {
    const [removal, change] = [random.fraction(), random.fraction() / 2]
    const removed = files.filter(() => random.chance(removal))
    return { removed, changed: files.filter((one) => !removed.includes(one) && random.chance(change)) }
  },
} as const satisfies Readonly<Record<string, (files: readonly OwnFile[], random: Random) => Loss>>

export type LossKind = keyof typeof kinds

const kindNames = Object.keys(kinds) as readonly LossKind[]

/**
 * A limit of the repair: without their record, missing logs beside both epoch files look like the directory of an earlier version. So the record
 * stays in this case. If the server is not intact, an earlier loss can have taken the record, and the logs stay. It can also have taken the logs or
 * lowered an epoch, so both records stay.
 */
const withinLimit = (files: readonly OwnFile[], loss: Loss, isIntact: boolean): Loss => {
  const { removed, changed } = loss
  const keepsEpochs = files.filter((one) => isEpochFile(one) && !removed.includes(one) && !changed.includes(one)).length === 2
  // A crash can have left the newest log without transactions.
  const newestLogs = files.filter(isLog).slice(0, 2)
  if (!keepsEpochs) return loss
  const losesNewestLog = newestLogs.some((one) => removed.includes(one))
  const showsLoss = isIntact || files.some(isRecord) ? isRecord : isLog
  const stays = (one: OwnFile): boolean => (losesNewestLog && showsLoss(one)) || (!isIntact && (isRecord(one) || isEpochRecord(one)))
  return { changed, removed: removed.filter((one) => !stays(one)) }
}

/** Without both records, the loss of an older log can look like a backup. So the records stay in this case. `files` has the newest first. */
const unlikeBackup = (files: readonly OwnFile[], { removed, changed }: Loss): Loss => {
  const isAnyRecord = (one: OwnFile): boolean => isRecord(one) || isEpochRecord(one)
  const left = files.filter((one) => !removed.includes(one))
  const logs = files.filter(isLog)
  const hasGap = logs.some((one, index) => removed.includes(one) && logs.slice(0, index).some((newer) => left.includes(newer)))
  const looksLikeBackup = hasGap && left.some(isSnapshot) && !left.some(isAnyRecord)
  return { changed, removed: looksLikeBackup ? removed.filter((one) => !isAnyRecord(one)) : removed }
}

/** Another limit of the repair: epoch files have no checksum, so another number is noticed only if it is below the recorded one. */
const isUnnoticed = (name: string, bytes: Uint8Array, remaining: readonly OwnFile[]): boolean => {
  const read = readEpoch(bytes)
  const [, accepted = 0, current = 0] = remaining.find(isEpochRecord)?.name.split("-") ?? []
  return /^\w+Epoch/.test(name) && read._tag === "Number" && read.value >= Number(name.startsWith("accepted") ? accepted : current)
}

/** The content of a file with one other byte. */
const withOtherByte = (random: Random, { name, file }: OwnFile, remaining: readonly OwnFile[]): Uint8Array => {
  const bytes = bytesOf(file).slice()
  // Most of a log can be preallocated zeros.
  const at = random.between(0, random.chance(0.9) ? Math.max(0, lastUsed(bytes)) : bytes.length - 1)
  const old = bytes[at]!
  do bytes[at] = old ^ (random.chance(0.5) ? 1 << random.between(0, 7) : random.between(1, 255))
  while (isUnnoticed(name, bytes, remaining))
  return bytes
}

/** Makes a stopped server lose files. */
export type Lose = (victim: SimulatedMember, kind: LossKind, options: Options) => void

export const loseOf =
  ({ world, tree }: Simulation, durability: Durability, repairs: () => Repairs): Lose =>
  (victim, kind, { random, ensemble, count }) => {
    tree.syncAll(victim.machine.host)
    durability.remember(victim.folder)
    const files = filesOf(tree, victim).toSorted((one, other) => other.file.number - one.file.number)
    const { removed, changed: drawn } = withinLimit(files, unlikeBackup(files, kinds[kind](files, random)), repairs().isIntact(victim.id))
    const changed = drawn.filter(({ file }) => bytesOf(file).length > 0)
    repairs().loses(victim, [...removed, ...changed])
    for (const { folder, name } of removed) tree.remove(`${folder}/${name}`, "unlink")
    for (const one of changed) tree.replace(`${one.folder}/${one.name}`, withOtherByte(random, one, filesOf(tree, victim)), world.now())
    for (const folder of new Set(files.map((one) => one.folder)))
      if (tree.folderAt(folder, "rmdir").written.size === 0) tree.remove(folder, "rmdir")
    tree.syncAll(victim.machine.host)
    count(`loss of ${kind}`)
    const names = (some: readonly OwnFile[]): string => some.map(({ name }) => name).join(", ") || "none"
    ensemble.note(
      `server ${victim.id} loses ${kind}; removed: ${kind === "all files" ? "all" : names(removed)}; changed: ${names(changed)}`,
      { servers: [victim.id] },
    )
  }

/** Stops or kills a server, or takes its power. */
const end = async (victim: SimulatedMember, { random }: Options): Promise<void> => {
  if (victim.process.isLoaded() && random.chance(0.2)) await stop(victim)
  await victim.process.kill()
  if (random.chance(0.4)) victim.losePower(random)
}

const isSynchronization = ({ _tag }: ServerEvent): boolean => _tag === "Synchronizes"

/** Events of a server under repair, after which it changes its files. */
const stages: readonly ((event: ServerEvent) => boolean)[] = [
  (event) => becomes(event, "FOLLOWING") || becomes(event, "OBSERVING"),
  isSynchronization,
  isSynchronization,
  ({ _tag }) => _tag === "Established",
]

/** Starts a server, and kills it at a system call soon after such an event, or after the time limit. */
const interrupt = async ({ id, process }: SimulatedMember, { random, ensemble }: Options, limitMs: number): Promise<void> => {
  const [stage, calls] = [pick(random, stages), random.skewed(1, 150)]
  const listener: Listener = {
    happened: (member, event) => {
      const running = process.running()
      if (member.id === id && running !== undefined && stage(event)) running.callsLeft = Math.min(running.callsLeft, calls)
    },
  }
  const endThreat = process.expectEnd()
  ensemble.listeners.add(listener)
  process.start()
  await Promise.race([process.ended(), sleep(limitMs)])
  ensemble.listeners.delete(listener)
  await process.kill()
  endThreat()
}

export type LossOptions = {
  readonly lose: Lose
  readonly repairs: () => Repairs
  /** The voters have the ids from 1 on. */
  readonly participants: number
  /** True if the last server leaves and joins the voters. */
  readonly reconfigures: boolean
  readonly tickTimeMs: number
  /** The faults that can happen during a repair. */
  readonly others: readonly SimulatedFault[]
}

/** The only change of the members in runs with losses. The usual ones can leave so few voters that one of them is no minority. */
const changeOfLast: SimulatedFault = {
  name: "change a member",
  start: async ({ random, ensemble }) => {
    const id = ensemble.members.length
    if (id <= 3) return undefined
    await requestChange(ensemble, random.chance(0.5) ? { remove: String(id) } : { add: ensemble.lineOf(id, "observer") }, false)
    return async () => void (await requestChange(ensemble, { add: ensemble.lineOf(id, "participant") }, true))
  },
}

/** The name of the loss without a second fault. */
export const lossName = "lose files"

/** Creates the faults. */
export const lossFaults = ({ lose, repairs, participants, reconfigures, tickTimeMs, others }: LossOptions): readonly SimulatedFault[] => {
  const mayLose = ({ members }: SimulatedEnsemble, victim: SimulatedMember): boolean => {
    const voters = reconfigures ? members : members.slice(0, participants)
    const failed = voters.filter((one) => one === victim || !repairs().isIntact(one.id))
    return !voters.includes(victim) || 2 * failed.length < (reconfigures ? Math.max(3, voters.length - 1) : participants)
  }
  /** Ends a server. It loses files if it belongs to the minority, which can change while the server stops. */
  const fail = async (victim: SimulatedMember, options: Options, kind = pick(options.random, kindNames)): Promise<void> => {
    await end(victim, options)
    if (!mayLose(options.ensemble, victim)) return
    if (repairs().isUnderRepair(victim.id)) options.count("losses during a repair")
    lose(victim, kind, options)
  }
  const ofVictim = (name: string, start: (victim: SimulatedMember, options: Options) => Promise<EndFault>): SimulatedFault => ({
    name,
    start: (options) => {
      const victims = options.ensemble.members.filter((one) => mayLose(options.ensemble, one))
      return victims.length === 0 ? undefined : start(pick(options.random, victims), options)
    },
  })

  const lossBesideLaggingFollowers: SimulatedFault["start"] = async (options) => {
    const { random, ensemble, leader } = options
    const voters = ensemble.members.slice(0, participants)
    const leading = await leader()
    const away = voters.find(({ id }) => id === leading)
    if (away === undefined) return undefined
    const followers = someOf(
      random,
      voters.filter((one) => one !== away),
      participants,
    )
    const minority = Math.floor((participants - 1) / 2)
    const [behind, victims] = [followers.slice(0, minority), followers.slice(minority, 2 * minority)]
    const cutOff = (ids: readonly number[]): EndFault => setDirections(ensemble, (from, to) => !ids.includes(from) && !ids.includes(to))
    const ways = [
      (some: readonly SimulatedMember[]): EndFault => cutOff(some.map(({ id }) => id)),
      (some: readonly SimulatedMember[]): EndFault => {
        for (const { process } of some) void process.kill()
        return () => {
          for (const { process } of some) process.start()
        }
      },
    ]
    const release = pick(random, ways)(behind)
    await sleep(random.between(tickTimeMs, 6 * tickTimeMs))
    for (const victim of victims) await fail(victim, options, random.chance(0.5) ? "all files" : undefined)
    // Data that waits in a link would let the lagging followers catch up.
    for (const { id } of behind) ensemble.cut(id, away.id)
    await release()
    const bringBack = pick(random, ways)([away])
    for (const { process } of victims) process.start()
    // The others have time for an election.
    await sleep(random.between(2 * tickTimeMs, 10 * tickTimeMs))
    return bringBack
  }

  return [
    ofVictim(lossName, async (victim, options) => {
      await fail(victim, options)
      return victim.process.start
    }),
    ofVictim("lose files, and a second fault during the repair", async (victim, options) => {
      const { random, ensemble } = options
      await fail(victim, options)
      victim.process.start()
      await sleep(random.skewed(0, 500))
      const other = pick(random, others)
      ensemble.note(`meanwhile: ${other.name}`)
      return (await other.start(options)) ?? noEnd
    }),
    ofVictim("lose files, and crash during the repair", async (victim, options) => {
      const { random } = options
      await fail(victim, options)
      for (let left = random.between(1, 3); left > 0; left -= 1) {
        await interrupt(victim, options, 3 * tickTimeMs)
        await (random.chance(0.5) ? fail(victim, options) : end(victim, options))
      }
      victim.process.start()
      return noEnd
    }),
    { name: "lose files beside lagging followers, while the leader is away", start: lossBesideLaggingFollowers },
    ...(reconfigures ? [changeOfLast] : []),
  ]
}
