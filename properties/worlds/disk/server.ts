/** Executes a script: calls the database of a server in the same way as the rest of the server does. Runs in a simulated process. */
import { assert } from "../../../src/base/assert.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import type { RepairTask } from "../../../src/protocol/server/state.ts"
import type { DiskResult, DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { type Database, openDatabase } from "../../../src/server/disk/database.ts"
import { FilesRefused } from "../../../src/server/disk/recovered-files.ts"
import { diskOver, type Folders } from "../../../src/server/disk/file-steps.ts"
import type { SetAside } from "../../../src/server/disk/setting-aside.ts"
import type { System } from "../../../src/server/system/system.ts"
import { logsIn, readFiles, snapshotsIn } from "../../../src/store/storage/directory.ts"
import type { FileStep } from "../../../src/store/storage/file-step.ts"
import { type ReplayedTree, treeReplica } from "../../../src/store/storage/replica.ts"
import { reachOf } from "../../../src/store/storage/snapshot-file.ts"
import { contentOf } from "../../../src/store/tree/content.ts"
import { harmSteps, keptIn, lastingSteps } from "./harm.ts"
import { directoriesOf, filesIn } from "./images.ts"
import {
  applyTo,
  countUpto,
  type Expectation,
  fingerprintAfter,
  fingerprintOf,
  fingerprintOfContent,
  type History,
  judgeCrash,
  type Property,
  type Recovery,
  type Span,
  stateAfter,
  type Violation,
} from "./judging.ts"
import type { Machine } from "./machine.ts"
import { judgeKept, judgeWarning, restores } from "./replacements.ts"
import { type Harm, type Operation, txnsUntilSnapshot } from "./script.ts"
import { txnAfter, withDigest } from "./transactions.ts"
import { reportsReadError, reportsRenamedFile } from "../../engine/recovery-notes.ts"

/** The folders of the server, on the machine `disk`. */
export const folders: Folders = { data: "/disk/data", log: "/disk/log" }

/** Small files, so that they are copied and read quickly. */
const logSettings = { preallocBytes: 4096, marks: true } as const

/** Each part of a snapshot has one node, so that the tree can change after each node. */
const snapshotPartBytes = 1

/** The number of snapshots that a purge keeps. It is small, so that short runs remove some. */
export const retained = 2

/** The options of a member of an ensemble. */
const optionsOf = (system: System) => ({ system, folders, windowSize: system.sizes.store.protocol.windowSize, logSettings, repairs: true })

const recoveryOf = (database: Database): Recovery => {
  const { lastZxid, acceptedEpoch, currentEpoch, window, loss } = database.recovered
  const content = contentOf(database.state().tree)
  return {
    _tag: "Recovered",
    last: lastZxid,
    accepted: acceptedEpoch,
    current: currentEpoch,
    loss,
    window: window.map(({ zxid }) => zxid),
    notes: database.notes,
    content,
    fingerprint: fingerprintOfContent(content),
  }
}

const refusalOf = (error: unknown) => {
  if (error instanceof FilesRefused || (error as NodeJS.ErrnoException).code !== undefined)
    return { _tag: "Refused", what: (error as Error).message } as const
  throw error
}

/** Starts a server on its files, and returns what it has recovered. */
export const recover = (system: System): Promise<Recovery> =>
  openDatabase({ ...optionsOf(system), done: () => undefined, failed: () => undefined }).then(recoveryOf, refusalOf)

/** Thrown at the first violation in a run. If the server reports a failed disk operation, this also counts as a violation. */
export class Failed extends Error {
  readonly violation: Violation
  constructor(property: Property, what: string) {
    super(what)
    this.violation = { property, what }
  }
}

const runSteps = async (system: System, steps: readonly FileStep[]): Promise<void> => {
  const disk = diskOver(folders, system)
  try {
    await disk.run(steps).finally(disk.close)
  } catch (error) {
    throw new Failed("Continues", refusalOf(error).what)
  }
}

/** The possible recoveries after a crash at this moment. The operation is -1 at the start, and the length of the script at the end. */
export type Situation = { readonly expected: Expectation; readonly operation: number }

/** The history after each finished operation, its last transaction that the server knows as committed, and the accepted epoch. */
export type States = Map<number, { readonly history: History; readonly committed: Zxid.Zxid; readonly epoch: number }>

/** The zxid of the next transaction of an epoch. */
export const nextZxid = (last: Zxid.Zxid, epoch: number): Zxid.Zxid => ({ epoch, counter: last.epoch === epoch ? last.counter + 1 : 1 })

type Adding = { readonly count: number; readonly epochs?: readonly number[] | undefined; readonly hasDigests?: boolean }

/** Creates transactions after `last`, and applies them to the state. */
const following = (state: ReplayedTree, last: Zxid.Zxid, epoch: number, task: Adding): History => {
  const { count, epochs = [], hasDigests = false } = task
  let zxid = last
  return Array.from({ length: count }, (_, at) => {
    zxid = nextZxid(zxid, epochs[at] ?? epoch)
    const payload = txnAfter(state, zxid)
    applyTo(state, payload)
    return { zxid, payload: hasDigests ? withDigest(payload, state) : payload }
  })
}

/** Waits for conditions that callbacks make true. */
export const conditionsOf = () => {
  let failure: Error | undefined
  let changed = (): void => undefined
  return {
    /** Resolves when the condition is true. Only one caller can wait at a time. Rejects after `fail`. */
    until: async (condition: () => boolean): Promise<void> => {
      const isWaiting = (): boolean => failure === undefined && !condition()
      while (isWaiting())
        await new Promise<void>((resolve) => {
          changed = resolve
        })
      if (failure !== undefined) throw failure
    },
    /** Must be called after each change that can make a condition true. */
    changed: (): void => changed(),
    /** Makes the current and all later calls of `until` reject. They reject with the error of the first call of `fail`. */
    fail: (error: Error): void => {
      failure ??= error
      changed()
    },
  }
}

const pause = ({ clock }: System, ms = 1): Promise<void> => new Promise((resolve) => void clock.setTimeout(resolve, ms))

/** Passes a leader's tree to the database. Returns the content for the task that installs it. */
const sentTo = (database: Database, label: Zxid.Zxid, state: ReplayedTree): unknown => {
  const reception = database.receive(label, 0)
  if (reception === undefined) return state
  for (const part of treeReplica().save(state).body) void reception.take(part)
  return reception.end()
}

/** Much longer than the server needs for a snapshot. */
const idleMs = 10_000

const settled = (epoch: number): Span => ({ told: epoch, begun: epoch })

export type RunOptions = {
  readonly script: readonly Operation[]
  readonly from: number
  /** The possible results of the recovery at the start of the run. */
  readonly before: Expectation
  /** True if the disk loses writes or is full. The server then cannot promise complete copies and new snapshots. */
  readonly isFaulty?: boolean
}

export const serverRun = ({ random, root, system }: Machine, { script, from, before, isFaulty = false }: RunOptions) => {
  let operation = -1
  let history: History = []
  /** The number of transactions that the database has reported as durable. */
  let flushed = 0
  let accepted = before.accepted
  let current = before.current
  /** Transactions that are not applied to the server's tree yet. */
  let waiting: Txn[] = []
  let isWriting = false
  /** The first transaction in the tree that is possibly not committed. */
  let uncommitted: Zxid.Zxid | undefined
  /** True if the last transactions get no commit. */
  let isHeld = false
  let replaced: DiskResult | undefined
  /** The zxid of the last replacement, if that is a truncation. */
  let cut: Zxid.Zxid | undefined
  let { kept } = before
  /** Undefined for an intact server, and for a new one. */
  let loss: Expectation["loss"] | undefined = before.loss
  /** True for a new server, which clears its loss before its first promise. */
  let isNew = false
  /** The histories in damaged files. A crash while these are moved aside can leave a prefix of one. */
  let former: Expectation["alternatives"] = []
  let repairs = 0
  /** The report of the files that the last task has set aside, and the digests of those that the next one may remove. */
  let aside: { readonly report: SetAside; readonly digests: readonly string[] } | undefined
  /** The last transaction that this process knows as committed. */
  let committed = Zxid.zero
  /** True if the server may warn about any loss: it has started with a loss, or was told to save its tree. */
  let mayWarn = false
  const { until, changed, fail } = conditionsOf()

  /** The possible histories during the start, and while a task replaces the history. At all other times, only `history` is possible. */
  let possible: Expectation["alternatives"] | undefined = before.alternatives
  const deliver = (database: Database, isCommitted: boolean, count = waiting.length): void => {
    const txns = waiting.slice(0, count)
    waiting = waiting.slice(count)
    if (txns[0] === undefined) return
    uncommitted = isCommitted ? undefined : txns[0].zxid
    // The database abandons a snapshot that would contain these transactions.
    if (!isCommitted) isWriting = false
    else committed = txns.at(-1)?.zxid ?? committed
    for (const txn of txns) database.deliver(txn, isCommitted)
  }
  /** The number of waiting transactions that are durable. */
  const durable = (): number => waiting.length - (history.length - flushed)

  const done = (database: Database, result: DiskResult): void => {
    if (result._tag !== "AcceptedEpochWritten" && result._tag !== "CurrentEpochWritten") former = []
    if (result._tag === "Logged") {
      flushed += result.zxids.length
      // Delivers only the durable transactions, as if the commits of the later ones had not arrived yet.
      if (!isHeld && durable() > 0 && random.chance(0.8)) deliver(database, true, durable())
    } else if (result._tag === "AcceptedEpochWritten") accepted = settled(result.epoch)
    else if (result._tag === "CurrentEpochWritten") current = settled(result.epoch)
    else replaced = result
    changed()
  }

  const compareTrees = (database: Database): void => {
    if (waiting.length === 0 && fingerprintOf(database.state()) !== fingerprintAfter(history))
      throw new Failed("RecoveryIsPrefixInMemory", `the tree in memory is not that of the history up to ${Zxid.format(lastOf(history))}`)
  }
  const lastOf = (some: History): Zxid.Zxid => some.at(-1)?.zxid ?? Zxid.zero

  /** The zxid after which the log continues, and the tree with all transactions, also those that the server has not applied. */
  let last = Zxid.zero
  let made = stateAfter([])

  const reported = (): SetAside | undefined => aside?.report

  /** Executes a task that replaces the history. `label` is the zxid after which the log continues. */
  const replace = async (database: Database, task: DiskTask, next: History, label = lastOf(next)): Promise<void> => {
    replaced = undefined
    cut = task._tag === "Truncate" ? task.zxid : undefined
    aside = undefined
    possible = [
      { history, least: Math.min(flushed, countUpto(history, label)) },
      { history: next, least: next.length },
    ]
    database.submit(task)
    await until(() => replaced !== undefined)
    const violation = judgeWarning(reported(), { history, next, committed, epoch: accepted.told, mayWarn, isFaulty })
    if (violation !== undefined) throw new Failed(violation.property, violation.what)
    if (Zxid.compare(label, committed) < 0) committed = label
    possible = undefined
    history = next
    last = label
    flushed = history.length
    made = stateAfter(history)
    isWriting = false
    uncommitted = undefined
    compareTrees(database)
  }

  /** Ends the server's role when all transactions are durable. The server then applies all but the last `held` ones, committed or not. */
  const leave = async (database: Database, held = 0): Promise<void> => {
    await until(() => flushed === history.length)
    deliver(database, false, waiting.length - held)
  }

  /** True if a snapshot has begun, and has no file yet. */
  const isStarting = (): boolean => isWriting && !directoriesOf(root).data.names.some((name) => name.startsWith("snapshot-"))

  const repair = async (database: Database, task: RepairTask): Promise<void> => {
    const count = repairs
    database.submit(task)
    await until(() => repairs > count)
  }

  const truncateUnknown = async (database: Database): Promise<void> => {
    await leave(database)
    const end = lastOf(history.filter(({ zxid }) => zxid.epoch === history[0]?.zxid.epoch))
    const unknown = nextZxid(end, end.epoch)
    if ((await database.truncationProblem(unknown)) === undefined)
      throw new Failed("Continues", `the server accepts a truncation after ${Zxid.format(unknown)}, which its history lacks`)
    isWriting = false
  }

  const purge = async (database: Database): Promise<void> => {
    const count = (): number => snapshotsIn(directoriesOf(root).data.names).length
    const least = Math.min(retained, count())
    // The server continues if old files cannot be removed.
    await database.purge(retained).catch(refusalOf)
    if (count() < least) throw new Failed("PurgeKeepsSnapshots", `the purge leaves ${count()} of the newest ${least} snapshots`)
  }

  const execute = async (database: Database, task: Exclude<Operation, { readonly _tag: "Lose" | "Restart" }>): Promise<void> => {
    switch (task._tag) {
      case "Append": {
        // There are no transactions before the first epoch.
        if (accepted.told === 0) return
        isHeld = task.isHeld === true
        const added = following(made, last, task.epoch ?? accepted.told, task)
        history = [...history, ...added]
        last = lastOf(history)
        for (const txn of added) {
          waiting.push(txn)
          database.submit({ _tag: "Append", txn })
        }
        // A quorum of other servers can commit transactions before this one has logged them.
        if (!isHeld && random.chance(0.4)) deliver(database, true)
        return
      }
      case "CatchUp":
        return execute(database, { _tag: "Append", count: 1, epoch: last.epoch || accepted.told })
      case "Flush":
        return until(() => flushed === history.length)
      case "Roll":
        return database.scrubbed.exclusively(database.scrubbed.roll)
      case "Begin":
        // The snapshot begins by itself, after the number of transactions that `snapshotInterval` returns.
        deliver(database, true)
        while (isStarting()) {
          await pause(system)
          // Rejects if the server has failed, because the snapshot then never begins.
          await until(() => true)
        }
        return until(() => true)
      case "Part":
        return pause(system)
      case "End":
        deliver(database, true)
        return until(() => !isWriting)
      case "Accept":
        if (isNew) database.submit({ _tag: "ClearLoss" })
        isNew = false
        accepted = { told: accepted.told, begun: task.epoch ?? accepted.told + 1 }
        database.submit({ _tag: "WriteAcceptedEpoch", epoch: accepted.begun })
        return until(() => accepted.told === accepted.begun)
      case "Adopt":
        current = { told: current.told, begun: accepted.told }
        database.submit({ _tag: "WriteCurrentEpoch", epoch: current.begun })
        return until(() => current.told === current.begun)
      case "Truncate": {
        await leave(database, isHeld && task.back <= waiting.length ? task.back : 0)
        const left = history.slice(0, Math.max(0, history.length - task.back))
        const zxid = lastOf(left)
        const instead = async (): Promise<void> =>
          task.orInstall === true ? execute(database, { _tag: "Install", back: task.back, add: 0, marked: false }) : undefined
        if (left.length === 0) return instead()
        const problem = await database.truncationProblem(zxid)
        isWriting = false
        // A server that cannot return to this zxid requests a snapshot.
        if (problem !== undefined) return instead()
        return replace(database, { _tag: "Truncate", zxid }, left)
      }
      case "TruncateUnknown":
        return truncateUnknown(database)
      case "Install": {
        await leave(database)
        const epoch = accepted.told
        // Only a leader without transactions in its epoch sends a snapshot whose zxid has the counter 0.
        const marked = task.marked && !history.some(({ zxid }) => zxid.epoch === epoch)
        const shared = history.slice(0, Math.max(0, history.length - task.back))
        const content = stateAfter(shared)
        const received = marked ? shared : [...shared, ...following(content, lastOf(shared), epoch, { ...task, count: task.add })]
        const label = marked ? { epoch, counter: 0 } : lastOf(received)
        treeReplica().relabel(content, label)
        return replace(database, { _tag: "InstallSnapshot", zxid: label, content: sentTo(database, label, content) }, received, label)
      }
      case "Purge":
        return purge(database)
      case "Clear":
        if (loss === undefined) return
        // The server counts again only when it has logged everything.
        await until(() => flushed === history.length)
        loss = "either"
        await repair(database, { _tag: "ClearLoss" })
        loss = undefined
        former = []
        return
      case "Save":
        database.submit({ _tag: "SaveTree", why: "the script demands it" })
        mayWarn = true
    }
  }

  /**
   * Starts the server for the operations from `next` on. Returns undefined if its tree has only parts of some transactions, because the script
   * cannot send it the same transactions again.
   */
  const start = async (next: number): Promise<Database | undefined> => {
    const { expected } = situation()
    let opened: Database | undefined
    const database = await openDatabase({
      ...optionsOf(system),
      snapshotPartBytes,
      snapshotInterval: () => {
        isWriting = opened !== undefined
        return { txns: txnsUntilSnapshot(script, isWriting ? operation : next, isWriting), bytes: Number.POSITIVE_INFINITY }
      },
      snapshotTaken: (name) => {
        const [snapshot] = snapshotsIn([name])
        const reach = snapshot && readFiles(directoriesOf(root), reachOf(snapshot))
        if (reach !== undefined && uncommitted !== undefined && Zxid.compare(reach, uncommitted) >= 0)
          fail(new Failed("RecoveryIsPrefixInMemory", `${name} contains transactions that are possibly not committed`))
        isWriting = false
        changed()
      },
      done: (result) => {
        assert(opened !== undefined, "a database executes no tasks before it is open")
        done(opened, result)
      },
      dropTail: (zxid) => {
        if (waiting.length === 0) return undefined
        waiting = []
        return history.slice(0, countUpto(history, zxid))
      },
      replacing: () => deliver(opened!, false),
      setAside: (report) => {
        const { digests, violation } = judgeKept(root, report, history, cut)
        if (violation !== undefined && !isFaulty) fail(new Failed(violation.property, violation.what))
        if (report.tree !== undefined) kept = [...kept, ...digests]
        aside = { report, digests }
      },
      repaired: () => {
        repairs += 1
        changed()
      },
      failed: (why) => fail(new Failed("Continues", why)),
    }).catch((error: unknown) => {
      throw new Failed("Restartable", refusalOf(error).what)
    })
    opened = database
    const verdict = judgeCrash(recoveryOf(database), expected)
    if (verdict._tag === "Violated") throw new Failed(verdict.violation.property, verdict.violation.what)
    const recovered = verdict._tag === "Lost" ? verdict.prefix : verdict.alternative.history.slice(0, verdict.count)
    if (recovered === undefined) return undefined
    // After a single read error, the next start rightly finds intact files.
    const unreadable = database.notes.find(reportsReadError)
    if (unreadable !== undefined) throw new Failed("Restartable", unreadable)
    const isDamaged = database.notes.some(reportsRenamedFile)
    isNew = verdict._tag === "Lost" && !script.slice(0, next).some(({ _tag }) => _tag === "Lose")
    loss = verdict._tag === "Lost" && !isNew ? "uncleared" : undefined
    former = isDamaged ? expected.alternatives.map((alternative) => ({ history: alternative.history, least: 0 })) : []
    kept = keptIn(root, isDamaged)
    committed = Zxid.zero
    mayWarn = verdict._tag === "Lost" && recovered.length > 0
    // From now on, the server reports the recovered transactions to others, so they count as flushed.
    possible = undefined
    history = recovered
    flushed = history.length
    made = stateAfter(history)
    last = database.recovered.lastZxid
    accepted = settled(database.recovered.acceptedEpoch)
    current = settled(database.recovered.currentEpoch)
    return database
  }

  const stop = async (database: Database): Promise<void> => {
    deliver(database, true)
    await database.close()
    await until(() => true)
    // `close` completes all tasks, so all transactions are durable now.
    flushed = history.length
    compareTrees(database)
  }

  /** Stops an intact server, harms its files, and starts it again. */
  const lose = async (database: Database, harm: Harm): Promise<Database | undefined> => {
    if (loss !== undefined) return database
    await stop(database)
    loss = "either"
    uncommitted = undefined
    aside = undefined
    await runSteps(system, harmSteps(root, harm))
    await runSteps(system, lastingSteps(root))
    return start(operation + 1)
  }

  /** Stops an idle server, checks the files that a script of an operator would leave, and starts the server again. */
  const restart = async (database: Database): Promise<Database | undefined> => {
    if (loss !== undefined) return database
    deliver(database, true)
    uncommitted = undefined
    database.established()
    await pause(system, idleMs)
    await stop(database)
    const { data, log } = directoriesOf(root)
    const newest = new Set([...snapshotsIn(data.names).slice(0, 1), ...logsIn(log.names).slice(-3)].map(({ name }) => name))
    const left = filesIn(root).filter(({ name }) => newest.has(name))
    if (!isFaulty && !restores(left, history))
      throw new Failed("FewFilesSuffice", `the tree cannot be restored from ${[...newest].join(", ")}`)
    aside = undefined
    return start(operation + 1)
  }

  const states: States = new Map()

  /** Starts the server, executes the script, and stops the server. Rejects with `Failed` if a property is violated. */
  const play = async (): Promise<void> => {
    if (script[from - 1]?._tag === "Lose" && before.loss === "either") await runSteps(system, lastingSteps(root))
    let database = await start(from)
    states.set(-1, { history, committed, epoch: accepted.told })
    for (const [index, task] of script.entries()) {
      if (index < from || database === undefined) continue
      operation = index
      if (task._tag === "Lose") database = await lose(database, task.what)
      else if (task._tag === "Restart") database = await restart(database)
      else await execute(database, task)
      states.set(index, { history, committed, epoch: accepted.told })
    }
    operation = script.length
    if (database !== undefined) await stop(database)
  }

  const situation = (): Situation => ({
    expected: {
      alternatives: [...(possible ?? [{ history, least: flushed }]), ...former],
      accepted,
      current,
      loss: loss ?? (accepted.told === 0 ? "either" : "none"),
      kept: [...kept, ...(aside?.digests ?? [])],
    },
    operation,
  })
  return { situation, play, states }
}
