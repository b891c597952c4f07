/**
 * The *backlog*: work on watches that lags behind the tree. A transaction can fire a million watches, which takes seconds, so it
 * fires them over several turns of the event loop. Until it has finished, these things queue up behind it, in their original order:
 *
 * - the events of later transactions,
 * - each change of a watch by its client, because older transactions must not fire a newer watch,
 * - the output to each connection that has watches, because a response must not overtake an event.
 *
 * Requests are still executed at once, so the backlog changes only the time at which a connection gets its frames. Connections without
 * watches do not wait, and neither do pings.
 */
import { advance, type Progress } from "../base/progress.ts"
import type { Sizes } from "../base/sizes.ts"
import type { Connection } from "./connection.ts"
import { type Connections, continueReading } from "./connections.ts"
import type { LastFrame } from "./guard.ts"

type Task = {
  /** Undefined for the events of a transaction. */
  readonly connection: Connection | undefined
  readonly bytes: number
  /** Returns false if it has used up `workLeft`, and must run again. */
  readonly run: () => boolean
  next: Task | undefined
}

export type Backlog = {
  first: Task | undefined
  last: Task | undefined
  /** The memory of all tasks, and of those of each connection. */
  bytes: number
  readonly bytesByConnection: Map<Connection, number>
  /** The closed connections that still wait for their last answer, with the functions that end them. */
  readonly endings: Map<Connection, (last: LastFrame) => void>
  /** The work that is left for the present slice, in events. */
  workLeft: number
  /** The number of paths by which the next slice grows. Each write adds its own, so that writers cannot outrun the backlog. */
  extraPaths: number
  isRunning: boolean
  isPlanned: boolean
  /** True if the first task has used up a slice. */
  isFirstLong: boolean

  readonly sizes: Sizes["service"]
  readonly progress: Progress
  readonly connections: Readonly<Connections>
  readonly watches: { readonly bytesFor: (one: Connection) => number; readonly forget: (one: Connection) => void }
  /** The limit for the memory of the tasks behind the first one. */
  readonly bytesMax: () => number
  readonly nextTurn: (work: () => void) => void
}

/** The memory of a task with its function, without its data. */
const taskBytes = 400

/** True if tasks wait, and the caller is none of them. */
export const hasBacklog = ({ first, isRunning }: Backlog): boolean => first !== undefined && !isRunning

/** True if the output to a connection must go through the backlog. */
export const mustWait = (backlog: Backlog, connection: Connection): boolean =>
  hasBacklog(backlog) && (backlog.bytesByConnection.has(connection) || backlog.watches.bytesFor(connection) > 0)

/** True if a connection gets no more frames, so that its tasks are dropped. */
const isOver = ({ endings }: Backlog, connection: Connection | undefined): boolean =>
  connection?.phase === "closed" && !endings.has(connection)

/** Counts the memory of a task. A connection is not read while its tasks take much. */
const count = (backlog: Backlog, connection: Connection | undefined, change: number): void => {
  backlog.bytes += change
  if (connection === undefined) return
  const bytes = (backlog.bytesByConnection.get(connection) ?? 0) + change
  if (bytes === 0) backlog.bytesByConnection.delete(connection)
  else backlog.bytesByConnection.set(connection, bytes)
  if (connection.phase === "closed") return
  if (bytes >= backlog.sizes.withheldBytesPaused) {
    connection.pauses.add("events wait")
    connection.transport.pause()
  } else if (connection.pauses.delete("events wait")) continueReading(backlog.connections, connection)
}

/** Runs the first task, and removes it if it is complete. */
const runFirst = (backlog: Backlog, task: Task): void => {
  advance(backlog.progress)
  backlog.isRunning = true
  backlog.isFirstLong = !isOver(backlog, task.connection) && !task.run()
  backlog.isRunning = false
  if (backlog.isFirstLong) return
  backlog.workLeft -= 1
  backlog.first = task.next
  if (task.next === undefined) backlog.last = undefined
  count(backlog, task.connection, -task.bytes)
}

const plan = (backlog: Backlog): void => {
  if (backlog.isPlanned || backlog.first === undefined) return
  backlog.isPlanned = true
  backlog.nextTurn(() => {
    backlog.isPlanned = false
    backlog.workLeft = backlog.sizes.turnEventsMax
    while (backlog.first !== undefined && (backlog.workLeft > 0 || backlog.extraPaths > 0))
      runFirst(backlog, backlog.first)
    backlog.extraPaths = 0
    plan(backlog)
  })
}

/**
 * Appends a task with this many bytes of data. The caller may have to run older tasks: as many as the memory limit demands, and two
 * short ones, so that the backlog ends under any load.
 */
export const postpone = (
  backlog: Backlog,
  connection: Connection | undefined,
  bytes: number,
  run: Task["run"],
): void => {
  if (isOver(backlog, connection)) return
  const task: Task = { connection, bytes: taskBytes + bytes, run, next: undefined }
  if (backlog.last === undefined) {
    backlog.first = task
    backlog.isFirstLong = true
  } else backlog.last.next = task
  backlog.last = task
  count(backlog, connection, task.bytes)
  const bytesMax = backlog.bytesMax()
  for (let done = 0; backlog.first !== undefined; done += 1) {
    if ((backlog.isFirstLong || done >= 2) && backlog.bytes - backlog.first.bytes <= bytesMax) break
    backlog.workLeft = backlog.sizes.turnEventsMax
    runFirst(backlog, backlog.first)
  }
  plan(backlog)
}

/** Appends a task that takes one run. It is dropped if its connection ends first. */
export const postponeFor = (backlog: Backlog, connection: Connection, bytes: number, work: () => void): void =>
  postpone(backlog, connection, bytes, () => {
    work()
    return true
  })

/** Removes the watches of a closed connection, and calls `end`. A last answer first waits for the events before it. */
export const afterEvents = (
  backlog: Backlog,
  connection: Connection,
  last: LastFrame,
  end: (last: LastFrame) => void,
): void => {
  if (last !== "answer" || !backlog.bytesByConnection.has(connection)) {
    backlog.watches.forget(connection)
    return end(last)
  }
  const finish = (sent: LastFrame): void => {
    backlog.endings.delete(connection)
    backlog.watches.forget(connection)
    end(sent)
  }
  backlog.endings.set(connection, finish)
  postponeFor(backlog, connection, 0, () => finish(last))
}

/** Ends these connections without their last answers, because the transactions in the backlog may never be committed. */
export const abortEndings = ({ endings }: Backlog): void => {
  for (const finish of endings.values()) finish("none")
}
