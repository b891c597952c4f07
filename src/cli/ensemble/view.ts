/**
 * Serves the page of a running ensemble. Listens on the loopback interface only, and refuses requests that the page itself has not sent, so
 * that no website can stop a server through the user's browser.
 */
import { closeSync, openSync, readSync } from "node:fs"
import { createServer, type IncomingMessage, type Server } from "node:http"
import { explanationsOf } from "../../page/manual.ts"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { type RecordedEvent, RecordedRun } from "../../page/recorded-run.ts"
import type { Message, Run, Step } from "../../../packages/viewer/run.ts"
import { loopback } from "../../testing/local-layout.ts"
import type { ServerStatus } from "./status.ts"

/** The commands of the buttons. */
const commands = ["kill", "restart", "pause", "resume"] as const
export type ServerCommand = (typeof commands)[number]

type ViewOptions = {
  readonly port: number
  readonly recording: Recording
  readonly command: (server: number, command: ServerCommand) => void
}

/** True if the request comes from the page. A foreign name in `Host` could lead to this address as well. */
const isOwn = ({ headers, method }: IncomingMessage, port: number): boolean => {
  const hosts = [`${loopback}:${port}`, `localhost:${port}`]
  if (!hosts.includes(headers.host ?? "")) return false
  const { origin } = headers
  if (origin !== undefined && !hosts.some((host) => origin === `http://${host}`)) return false
  const site = headers["sec-fetch-site"]
  if (site !== undefined && site !== "same-origin" && site !== "none") return false
  return method === "GET" || origin !== undefined
}

type Answer = { readonly code: number; readonly type: string; readonly body: string }

const textAnswer = (code: number, body: string): Answer => ({ code, type: "text/plain; charset=utf-8", body })

const answerTo = ({ method, url = "/" }: IncomingMessage, { recording, command }: ViewOptions): Answer => {
  const { pathname, searchParams } = new URL(url, "http://localhost")
  const [, server, name] = /^\/servers\/(\d+)\/(\w+)$/.exec(pathname) ?? []
  if (method === "POST") {
    const known = commands.find((one) => one === name)
    if (known === undefined || recording.lanes[Number(server) - 1] === undefined)
      return textAnswer(404, "there is no such command or server")
    command(Number(server), known)
    return textAnswer(204, "")
  }
  if (method !== "GET") return textAnswer(405, "only GET and POST are supported")
  if (pathname === "/run")
    return { code: 200, type: "application/json", body: JSON.stringify(recording.newsFrom(Number(searchParams.get("from") ?? 0) || 0)) }
  if (pathname !== "/") return textAnswer(404, "there is no such page")
  const { steps, messages } = recording.newsFrom(0)
  const actions = [
    "Start",
    "HearProposal",
    "HearOldProposal",
    "HearDecision",
    "Discard",
    "Reconsider",
    "AnswerAsDecided",
    "Finalize",
    "Resend",
    "LeaveLeader",
    "LeaveOffice",
    "Crash",
  ]
  const run = {
    title: "Running ensemble",
    summary: ["Elections, roles and writes of all servers, while they happen."],
    violations: [],
    lanes: recording.lanes,
    initial: [],
    steps,
    messages,
    isLive: true,
    explanations: explanationsOf(actions.map((action) => ({ action, lanes: [], changes: [] }))),
  }
  return { code: 200, type: "text/html; charset=utf-8", body: pageOf(run, pageParts()) }
}

/** Starts the server. Rejects if the port is in use. */
export const serveView = (options: ViewOptions): Promise<Server> =>
  new Promise((resolve, reject) => {
    const server = createServer((request, response) => {
      const { code, type, body } = isOwn(request, options.port)
        ? answerTo(request, options)
        : textAnswer(403, "only the page of this ensemble may send requests")
      request.resume()
      response.writeHead(code, {
        "content-type": type,
        "cache-control": "no-store",
        "x-frame-options": "DENY",
        "x-content-type-options": "nosniff",
      })
      response.end(code === 204 ? undefined : body)
    })
    server.once("error", reject)
    server.listen(options.port, loopback, () => resolve(server))
  })

// Reads the traces of all servers while they run, and combines them into one run for the page.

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
