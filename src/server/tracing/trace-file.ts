/** The file to which a server writes a trace. (Format: spec/traces/README.md.) */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { privateMode } from "../../platform/files.ts"
import type { TraceEvent, TraceHeader, ZabEvent, ZabTraceHeader } from "../../protocol/trace/event.ts"
import { traceLine } from "../../protocol/trace/writing.ts"
import type { FailOverEvent, FailOverTraceHeader } from "./failover-event.ts"
import type { Log } from "../log/log.ts"
import { Files, Sizes } from "../system/services.ts"
import type { System } from "../system/system.ts"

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

type Header = TraceHeader | ZabTraceHeader | FailOverTraceHeader
type Event = TraceEvent | ZabEvent | FailOverEvent

/** The events at the beginning of a new trace, and those with which a server continues a trace after a restart. */
type Beginning = { readonly first: readonly Event[]; readonly again: readonly Event[] }

export type TraceFile = {
  /** Starts a new trace, or continues the one in the file. */
  readonly begin: (header: Header, beginning: Beginning) => Effect.Effect<void, TraceFileError>
  /**
   * Appends one line with a synchronous write, so that no line is lost if the process is killed. If a write fails, the trace ends, and the
   * server continues without it.
   */
  readonly write: (line: Event) => void
}

const newline = 0x0a

/** An open file, and the size of the blocks in which it is read. */
type Opened = { readonly fs: System["files"]["fs"]; readonly fd: number; readonly blockBytes: number }

/** The offset after the last complete line. An incomplete line follows if the process was killed while it wrote. */
const endOfLines = ({ fs, fd, blockBytes }: Opened): number => {
  const block = Buffer.alloc(blockBytes)
  for (let end = fs.fstatSync(fd).size; end > 0;) {
    const start = Math.max(0, end - blockBytes)
    const found = block.subarray(0, fs.readSync(fd, block, 0, end - start, start)).lastIndexOf(newline)
    if (found >= 0) return start + found + 1
    end = start
  }
  return 0
}

/** True if the file begins with these bytes, or contains only the first part of them. */
const beginsLike = ({ fs, fd }: Opened, bytes: Buffer): boolean => {
  const found = Buffer.alloc(bytes.length)
  const count = fs.readSync(fd, found, 0, found.length, 0)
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

const firstLineOf = ({ fs, fd, blockBytes }: Opened): string => {
  const block = Buffer.alloc(blockBytes)
  const text = block.subarray(0, fs.readSync(fd, block, 0, blockBytes, 0)).toString()
  return text.slice(0, text.indexOf("\n") + 1)
}

const append = ({ fs, fd }: Opened, bytes: Buffer): void => {
  for (let written = 0; written < bytes.length;) written += fs.writeSync(fd, bytes, written)
}

const whyOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

const attempt = <A>(file: string, action: () => A): Effect.Effect<A, TraceFileError> =>
  Effect.try({
    try: action,
    catch: (error) => new TraceFileError({ file, wrong: whyOf(error), right: "name a file that this user may create or append to" }),
  })

const begin = (file: string, opened: Opened, header: Header, beginning: Beginning): Effect.Effect<void, TraceFileError> =>
  Effect.gen(function* () {
    if (!(yield* attempt(file, () => opened.fs.fstatSync(opened.fd).isFile())))
      return yield* new TraceFileError({ file, wrong: "it is not a regular file", right: "name a regular file, which need not exist yet" })
    const first = Buffer.from(traceLine(header))
    const canContinue = yield* attempt(file, () =>
      endOfLines(opened) === 0 ? beginsLike(opened, first) : isHeader(firstLineOf(opened), header),
    )
    if (!canContinue) {
      const wrong = "it is not a trace of this server and this ensemble"
      return yield* new TraceFileError({ file, wrong, right: "name a new file, or remove this one" })
    }
    yield* attempt(file, () => {
      // The server writes a step before it executes the outputs. So the step in an incomplete line had no effect, and can be removed.
      const end = endOfLines(opened)
      opened.fs.ftruncateSync(opened.fd, end)
      append(opened, Buffer.from((end === 0 ? [header, ...beginning.first] : beginning.again).map(traceLine).join("")))
    })
  })

/** Removes an incomplete last line after a write has failed. */
const removeIncompleteLine = (file: string, opened: Opened, log: Log): void => {
  try {
    opened.fs.ftruncateSync(opened.fd, endOfLines(opened))
  } catch (error) {
    log("ERROR", `${file}: the last line is incomplete, and cannot be removed: ${whyOf(error)}`)
  }
}

/** Opens or creates a trace file, which is closed with the scope. */
export const openTraceFile = Effect.fnUntraced(function* (
  file: string,
  log: Log,
): Effect.fn.Return<TraceFile, TraceFileError, Files | Sizes | Scope.Scope> {
  const { fs } = yield* Files
  const sizes = yield* Sizes
  const fd = yield* Effect.acquireRelease(
    attempt(file, () => fs.openSync(file, "a+", privateMode)),
    (descriptor) => Effect.sync(() => fs.closeSync(descriptor)),
  )
  const opened: Opened = { fs, fd, blockBytes: sizes.traceBlockBytes }
  let failed = false
  return {
    begin: (header, beginning) => begin(file, opened, header, beginning),
    write: (line) => {
      if (failed) return
      try {
        append(opened, Buffer.from(traceLine(line)))
      } catch (error) {
        failed = true
        log("ERROR", `${file}: the trace ends here: ${whyOf(error)}`)
        removeIncompleteLine(file, opened, log)
      }
    },
  }
})
