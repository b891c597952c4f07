/**
 * Serves the page of a running ensemble. Listens on the loopback interface only, and refuses requests that the page itself has not sent, so
 * that no website can stop a server through the user's browser.
 */
import { createServer, type IncomingMessage, type Server } from "node:http"
import { explanationsOf } from "../../page/manual.ts"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { loopback } from "../../testing/ports.ts"
import type { Recording } from "./recording.ts"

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
