/** The traces of a server: their files, the steps of its elections, and those of Zab. (Format: spec/traces/README.md.) */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from "node:fs"
import { isDeepStrictEqual } from "node:util"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Ensemble, ServerId } from "../base/ensemble.ts"
import type { Recovered, Step } from "../protocol/machine/state.ts"
import type { TraceEvent, TraceHeader, ZabEvent, ZabTraceHeader } from "../protocol/trace/event.ts"
import { changesElection, eventsOf, recoveredEvent } from "../protocol/trace/steps.ts"
import { traceHeader, traceLine } from "../protocol/trace/writing.ts"
import { repairEvent, tracedMembers, zabEventIn, zabHeader, zabStart, type ZabStep } from "../protocol/trace/zab-steps.ts"
import type { Zab } from "../protocol/zab/zab.ts"
import type { Log } from "./log/log.ts"

// The file to which a server writes its trace. (Format: spec/traces/README.md.)

/** The trace file cannot be written or continued. */
export class TraceFileError extends Data.TaggedError("TraceFileError")<{
  readonly file: string
  readonly wrong: string
  readonly right: string
}> {
  override get message(): string {
    return `${this.file}: the trace cannot be written: ${this.wrong}; ${this.right}`
  }
}

type Header = TraceHeader | ZabTraceHeader
type Event = TraceEvent | ZabEvent

/** The events at the beginning of a new trace, and those with which a server continues a trace after a restart. */
type Beginning = { readonly first: readonly Event[]; readonly again: readonly Event[] }

type TraceFile = {
  /** Starts a new trace, or continues the one in the file. */
  readonly begin: (header: Header, beginning: Beginning) => Effect.Effect<void, TraceFileError>
  /**
   * Appends one line with a synchronous write, so that no line is lost if the process is killed. If a write fails, the trace ends, and the
   * server continues without it.
   */
  readonly write: (line: Event) => void
}

const newline = 0x0a
const blockBytes = 65_536

/** The offset after the last complete line. An incomplete line follows if the process was killed while it wrote. */
const endOfLines = (fd: number): number => {
  const block = Buffer.alloc(blockBytes)
  for (let end = fstatSync(fd).size; end > 0;) {
    const start = Math.max(0, end - blockBytes)
    const found = block.subarray(0, readSync(fd, block, 0, end - start, start)).lastIndexOf(newline)
    if (found >= 0) return start + found + 1
    end = start
  }
  return 0
}

/** True if the file begins with these bytes, or contains only the first part of them. */
const beginsLike = (fd: number, bytes: Buffer): boolean => {
  const found = Buffer.alloc(bytes.length)
  const count = readSync(fd, found, 0, found.length, 0)
  return found.subarray(0, count).equals(bytes.subarray(0, count))
}

/** True if the line is this header. Ignores the state of the disks, which is different at each start. */
const isHeader = (line: string, header: Header): boolean => {
  try {
    const found = JSON.parse(line) as Header
    return JSON.stringify({ ...found, disks: {} }) === JSON.stringify({ ...header, disks: {} })
  } catch {
    return false
  }
}

const firstLineOf = (fd: number): string => {
  const block = Buffer.alloc(blockBytes)
  const text = block.subarray(0, readSync(fd, block, 0, blockBytes, 0)).toString()
  return text.slice(0, text.indexOf("\n") + 1)
}

const append = (fd: number, bytes: Buffer): void => {
  for (let written = 0; written < bytes.length;) written += writeSync(fd, bytes, written)
}

const whyOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

const attempt = <A>(file: string, action: () => A): Effect.Effect<A, TraceFileError> =>
  Effect.try({
    try: action,
    catch: (error) => new TraceFileError({ file, wrong: whyOf(error), right: "name a file that this user may create or append to" }),
  })

const begin = (file: string, fd: number, header: Header, beginning: Beginning): Effect.Effect<void, TraceFileError> =>
  Effect.gen(function* () {
    if (!(yield* attempt(file, () => fstatSync(fd).isFile())))
      return yield* new TraceFileError({ file, wrong: "it is not a regular file", right: "name a regular file, which need not exist yet" })
    const first = Buffer.from(traceLine(header))
    const canContinue = yield* attempt(file, () => (endOfLines(fd) === 0 ? beginsLike(fd, first) : isHeader(firstLineOf(fd), header)))
    if (!canContinue) {
      const wrong = "it is not a trace of this server and this ensemble"
      return yield* new TraceFileError({ file, wrong, right: "name a new file, or remove this one" })
    }
    yield* attempt(file, () => {
      // The server writes a step before it executes the outputs. So the step in an incomplete line had no effect, and can be removed.
      const end = endOfLines(fd)
      ftruncateSync(fd, end)
      append(fd, Buffer.from((end === 0 ? [header, ...beginning.first] : beginning.again).map(traceLine).join("")))
    })
  })

/** Removes an incomplete last line after a write has failed. */
const removeIncompleteLine = (file: string, fd: number, log: Log): void => {
  try {
    ftruncateSync(fd, endOfLines(fd))
  } catch (error) {
    log("ERROR", `${file}: the last line is incomplete, and cannot be removed: ${whyOf(error)}`)
  }
}

/** Opens or creates a trace file, which is closed with the scope. */
export const openTraceFile = (file: string, log: Log): Effect.Effect<TraceFile, TraceFileError, Scope.Scope> =>
  Effect.map(
    Effect.acquireRelease(
      attempt(file, () => openSync(file, "a+")),
      (fd) => Effect.sync(() => closeSync(fd)),
    ),
    (fd) => {
      let failed = false
      return {
        begin: (header, beginning) => begin(file, fd, header, beginning),
        write: (line) => {
          if (failed) return
          try {
            append(fd, Buffer.from(traceLine(line)))
          } catch (error) {
            failed = true
            log("ERROR", `${file}: the trace ends here: ${whyOf(error)}`)
            removeIncompleteLine(file, fd, log)
          }
        },
      }
    },
  )

// Writes the steps of a server's elections to a trace. (Format: spec/traces/README.md.)

type Tracing = {
  /** Writes the header and the recovered state. */
  readonly begin: (recovered: Recovered) => Effect.Effect<void, TraceFileError>
  readonly record: (step: Step) => void
}

/** Traces one server. The trace ends when the members change, because its header describes one fixed ensemble. */
export const tracingOf = (trace: TraceFile, self: ServerId, ensemble: () => Ensemble, log: Log): Tracing => {
  const traced = ensemble()
  let ended = false
  /** The last state of Zab that was written, as text. */
  let served = ""
  const write = (step: Step): void => {
    const result = eventsOf(self, step, served)
    served = result.served
    for (const event of result.events) trace.write(event)
  }
  return {
    // For the protocol, a server that was stopped is the same as one that has crashed.
    begin: (disk) =>
      trace.begin(traceHeader({ ensemble: traced, observed: self, disks: [{ id: self, disk }] }), {
        first: disk.loss === undefined ? [] : [recoveredEvent(self, disk)],
        again: [{ action: "Crash", server: self }, recoveredEvent(self, disk)],
      }),
    record: (step) => {
      if (ended) return
      const now = ensemble()
      // After the log was truncated or replaced, the members are read from the tree again. This creates a new object, even if the members
      // are the same.
      const haveChanged = now !== traced && !isDeepStrictEqual(now.members, traced.members)
      ended = haveChanged || changesElection(step)
      const reason = haveChanged ? "the members of the ensemble have changed" : "this server has skipped or restarted an election"
      if (ended) log("INFO", `the trace ends here, because ${reason}`)
      else write(step)
    },
  }
}

// Writes the steps of Zab on a server to a trace. (Format: spec/traces/README.md.)

type ZabTracing = {
  /** Writes the header and the recovered state. */
  readonly begin: (recovered: Recovered, ensemble: Ensemble) => Effect.Effect<void, TraceFileError>
  /** The same state machine, which keeps its steps for `record`. */
  readonly around: (zab: Zab) => Zab
  /** Writes the steps of Zab within a step of the server. Must be called before its outputs are executed. */
  readonly record: (step: Step) => void
}

/** Traces Zab on one server. The trace continues when the members change. */
export const zabTracingOf = (trace: TraceFile, self: ServerId): ZabTracing => {
  let traced: Ensemble | undefined
  const steps: ZabStep[] = []
  const configure = (ensemble: Ensemble): void => {
    const members = tracedMembers(ensemble)
    if (traced === undefined || !isDeepStrictEqual(members, tracedMembers(traced)))
      trace.write({ action: "Configure", server: self, members })
    traced = ensemble
  }
  return {
    begin: (recovered, ensemble) => {
      traced = ensemble
      const start = [zabStart(self, ensemble, recovered)]
      return trace.begin(zabHeader(self), { first: start, again: start })
    },
    around: (zab) => (before, input) => {
      const result = zab(before, input)
      steps.push({ before, input, result })
      return result
    },
    record: (step) => {
      const change = repairEvent(step)
      if (change !== undefined) trace.write(change)
      for (const one of steps.splice(0)) {
        const event = zabEventIn(step, one)
        if (event === undefined) continue
        if (one.before.settings.ensemble !== traced) configure(one.before.settings.ensemble)
        trace.write(event)
      }
    },
  }
}
