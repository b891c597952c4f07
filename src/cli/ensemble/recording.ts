/** Reads the traces of all servers while they run, and combines them into one run for the page. */
import { closeSync, openSync, readSync } from "node:fs"
import { type RecordedEvent, RecordedRun } from "../../page/recorded-run.ts"
import type { Message, Run, Step } from "../../../packages/viewer/run.ts"
import type { ServerStatus } from "./status.ts"

/** The steps from an index on, and the messages that are not final before this index. */
type News = { readonly steps: readonly Step[]; readonly messages: readonly Message[] }

export type Recording = {
  readonly lanes: Run["lanes"]
  /** Reads the new lines of all traces, and adds changes of the status. */
  readonly update: (statuses: readonly ServerStatus[]) => void
  /** Adds a step that a server does not record itself, such as its end. */
  readonly add: (event: RecordedEvent) => void
  readonly newsFrom: (step: number) => News
}

const chunkBytes = 1 << 20

/** The number of steps for which a message can be on its way. */
const pendingMax = 30

/** Returns a function that reads the complete lines that were appended to a file since its last call. */
const linesOf = (file: string): (() => readonly string[]) => {
  let offset = 0
  let rest = Buffer.alloc(0)
  const chunk = Buffer.alloc(chunkBytes)
  return () => {
    let descriptor: number
    try {
      descriptor = openSync(file, "r")
    } catch {
      // The server has not started yet.
      return []
    }
    try {
      const bytes = readSync(descriptor, chunk, 0, chunkBytes, offset)
      offset += bytes
      const text = Buffer.concat([rest, chunk.subarray(0, bytes)])
      const end = text.lastIndexOf("\n") + 1
      rest = Buffer.from(text.subarray(end))
      return text
        .subarray(0, end)
        .toString("utf8")
        .split("\n")
        .filter((line) => line !== "")
    } finally {
      closeSync(descriptor)
    }
  }
}

const factsOf = (status: ServerStatus): { readonly [name: string]: string } =>
  status._tag === "Serves" ? { "last zxid": status.zxid, connections: String(status.connections), nodes: String(status.nodes) } : {}

/** Records the servers with these trace files. The ids of the servers begin with 1. */
export const recordingOf = (files: readonly string[]): Recording => {
  const ids = files.map((_, index) => index + 1)
  const run = new RecordedRun(ids)
  const readers = files.map(linesOf)
  const facts = files.map(() => "")
  const queues = files.map((): RecordedEvent[] => [])
  /**
   * Takes the events of all traces in an order in which each message is sent before it is received. If there is none, because a server has not
   * written its events yet, the next update continues; but no event waits longer.
   */
  let isBlocked = false
  const merge = (): void => {
    for (;;) {
      const ready = queues.find(([event]) => event !== undefined && run.isNext(event))
      const queue = ready ?? (isBlocked ? queues.find((events) => events.length > 0) : undefined)
      const event = queue?.shift()
      if (event === undefined) break
      run.add(event)
    }
    isBlocked = queues.some((events) => events.length > 0)
  }
  return {
    lanes: ids.map((id) => ({ name: `server ${id}` })),
    add: (event) => run.add(event),
    update: (statuses) => {
      for (const [index, read] of readers.entries()) {
        const events = read().map((line) => JSON.parse(line) as RecordedEvent & { readonly trace?: string })
        // Each start of a server begins with a header.
        queues[index]?.push(...events.filter(({ trace }) => trace === undefined))
      }
      merge()
      run.dropOlderThan(run.steps.length - pendingMax)
      for (const [index, status] of statuses.entries()) {
        const after = factsOf(status)
        const text = JSON.stringify(after)
        if (text !== facts[index] && text !== "{}") run.add({ action: "Serve", server: index + 1, after })
        facts[index] = text
      }
    },
    newsFrom: (step) => ({ steps: run.steps.slice(step), messages: run.messages.filter(({ ended }) => ended === null || ended >= step) }),
  }
}
