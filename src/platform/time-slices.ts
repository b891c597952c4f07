/**
 * Shares the processing time fairly between connections (start-time fair queueing). A connection processes its requests in time slices of
 * about a millisecond. A new request gets a slice at once if no other connection waits and the slices since the last scheduled turn took less
 * than 10 ms (`turnMs`). Otherwise, the connection waits for a scheduled turn: a later turn of the event loop in which the connections that
 * have used the least time run first. So a few connections with many requests cannot delay heartbeats and other clients for long.
 *
 * Without load, the lengths of the slices also add up, because only a scheduled turn resets their sum. So after each 10 ms of work, one
 * request waits for the next turn of the event loop, which then begins soon. To avoid this, the scheduler would have to run in every turn,
 * only to reset the used time.
 */

import type { Clock } from "./clock.ts"

/** The work of one connection. */
export type Job = {
  /** Works until nothing is left or the slice is over. Returns true if work is left. */
  readonly work: () => boolean
  /** The expected duration of the next slice, in ms. Among jobs that have used equal time, the shortest runs first. */
  readonly expectedMs: () => number
  /**
   * The time that the job has used, in ms. A value that is much lower than the values of other jobs is raised when the job begins to wait.
   * Otherwise, a job that was idle for long would get unlimited priority.
   */
  used: number
  /** The moving average of the slice durations, in ms. */
  usualMs: number
  /** The priority while the job waits. The job with the lowest value runs next. */
  rank: number
  isWaiting: boolean
}

export type TimeSlices = {
  /** Starts a slice. Returns false if the job must wait for a later turn; the caller must then call `later`. */
  readonly begin: () => boolean
  /** True when the current slice must end. */
  readonly isOver: () => boolean
  /** Ends a slice that `begin` has started. */
  readonly end: () => void
  /** Schedules the job for a later turn. */
  readonly later: (job: Job) => void
  /** Removes the job from the schedule. */
  readonly cancel: (job: Job) => void
  /** Ends the scheduled turn after the time of one slice, because other work waits for further turns of the event loop. */
  readonly shortenTurn: () => void
}

export type TimeSlicesOptions = {
  /** The source of `readClock` and `nextTurn`. */
  readonly clock: Clock
  /** Returns the current time, in ms. */
  readonly readClock?: () => number
  /** The clock for `isOver` and `end`. If the jobs read the clock often, its last reading is precise enough, and costs nothing. */
  readonly lastReading?: () => number
  /** The length of a slice, in ms. */
  readonly sliceMs?: number
  /** Limit for the total length of all slices in one scheduled turn, and also between two scheduled turns, in ms. */
  readonly turnMs?: number
  /** Calls a function in the next turn of the event loop, after the sockets were read. */
  readonly nextTurn?: (work: () => void) => void
}

/**
 * The advantage of a job that was idle: it runs before the others until it has used this much time. So a client with few requests does not
 * wait for clients with expensive requests.
 */
const creditMs = 100

/** Creates a job that has not used any time yet. */
export const jobOf = (work: () => boolean, expectedMs = (): number => 0): Job => ({
  work,
  expectedMs,
  used: Number.NEGATIVE_INFINITY,
  usualMs: 0,
  rank: 0,
  isWaiting: false,
})

/** Creates the scheduler of one process or port. */
export const timeSlicesOf = ({
  clock,
  readClock = clock.read,
  lastReading = readClock,
  sliceMs = 1,
  turnMs = 10,
  nextTurn = clock.setImmediate,
}: TimeSlicesOptions): TimeSlices => {
  /** The waiting jobs by descending rank. The last one runs next. */
  const waiting: Job[] = []
  /** The start of the current slice. */
  let beganMs = 0
  /** The total length of all slices since `turn` was last called. */
  let usedMs = 0
  /**
   * The highest `used` value with which a job was taken from `waiting`, plus the idle time since then. This value never decreases. The
   * `used` values of waiting jobs can be higher, but at most about `creditMs` lower.
   */
  let usedMin = 0
  /** The time at which the last waiting job was done; undefined while jobs wait. */
  let idleSinceMs: number | undefined
  /** The job whose `work` function is running. */
  let running: Job | undefined
  /** True if the running job must run again. */
  let isLeft = false
  let isScheduled = false
  let isShort = false

  const begin = (): boolean => {
    if (waiting.length > 0 || usedMs >= turnMs) return false
    beganMs = readClock()
    return true
  }

  const end = (): number => {
    const tookMs = lastReading() - beganMs
    usedMs += tookMs
    return tookMs
  }

  const put = (job: Job): void => {
    job.isWaiting = true
    if (idleSinceMs !== undefined) {
      // During the idle time, every job could have run. So `usedMin` rises, and the time that jobs used before counts less.
      usedMin += readClock() - idleSinceMs
      idleSinceMs = undefined
    }
    job.used = Math.max(job.used, usedMin - creditMs)
    // The first `turnMs` of a job do not lower its priority, because the first request of a connection can take a hundred times as long as
    // the next.
    job.rank = Math.max(job.used, usedMin - creditMs + turnMs) + job.expectedMs()
    let [from, to] = [0, waiting.length]
    while (from < to) {
      const middle = (from + to) >>> 1
      if ((waiting[middle] as Job).rank > job.rank) from = middle + 1
      else to = middle
    }
    waiting.splice(from, 0, job)
  }

  const schedule = (): void => {
    if (isScheduled) return
    isScheduled = true
    nextTurn(turn)
  }

  /**
   * Adds the length of a slice to the used time of a job. If the slice took much longer than usual, another process or the garbage
   * collection has interrupted it. So at most four times the usual length counts.
   */
  const charge = (job: Job, tookMs: number): void => {
    job.used += Math.min(tookMs, Math.max(4 * job.usualMs, sliceMs))
    job.usualMs += (tookMs - job.usualMs) / 4
  }

  const turn = (): void => {
    isScheduled = false
    usedMs = 0
    const limitMs = isShort ? sliceMs : turnMs
    isShort = false
    for (let job = waiting.pop(); job !== undefined; job = usedMs < limitMs ? waiting.pop() : undefined) {
      job.isWaiting = false
      usedMin = Math.max(usedMin, job.used)
      beganMs = readClock()
      running = job
      isLeft = false
      // `isLeft` must be read after the call, because `work` may call `later`, which sets it.
      isLeft = job.work() || isLeft
      running = undefined
      charge(job, end())
      if (isLeft) put(job)
    }
    if (waiting.length > 0) return schedule()
    idleSinceMs = readClock()
    usedMs = 0
  }

  return {
    begin,
    isOver: () => lastReading() - beganMs >= sliceMs,
    end,
    later: (job) => {
      if (job === running) isLeft = true
      else if (!job.isWaiting) put(job)
      schedule()
    },
    shortenTurn: () => {
      isShort = isScheduled
    },
    cancel: (job) => {
      if (job === running) isLeft = false
      if (!job.isWaiting) return
      job.isWaiting = false
      waiting.splice(waiting.indexOf(job), 1)
    },
  }
}
