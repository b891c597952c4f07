/**
 * Shows the state of a running ensemble. Each event is printed as a line or as a JSON object. On a terminal, a block of lines with the
 * state of all servers is redrawn in place.
 */
import { nounFor } from "../../base/plural.ts"
import { loopback } from "../../testing/ports.ts"
import { duration, type Screen } from "../check-model/progress.ts"
import type { ServerLayout } from "./layout.ts"
import type { EnsembleStatus, LeaderEvent, ServerStatus } from "./status.ts"

export type ShownServer = Pick<ServerLayout, "id" | "folder" | "config" | "clientPort" | "adminPort">

/** A server in the event `begins`. */
const jsonOf = ({ id, folder, config, clientPort, adminPort }: ShownServer) => ({ id, folder, configFile: config, clientPort, adminPort })

/** A change of the leader, or a start or end of a server's process. */
export type EnsembleEvent = LeaderEvent | { readonly event: "killed" | "ended" | "started"; readonly server: number }

/** The connect string for clients. */
export const connectString = (layouts: readonly ShownServer[]): string =>
  layouts.map(({ clientPort }) => `${loopback}:${clientPort}`).join(",")

const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`

const eventText = (event: EnsembleEvent): string => {
  switch (event.event) {
    case "leads": {
      const { server, epoch, withoutLeaderMs } = event
      return `server ${server} leads epoch ${epoch}${withoutLeaderMs === null ? "" : `, after ${seconds(withoutLeaderMs)} without a leader`}`
    }
    case "lost":
      return `server ${event.server} no longer leads, or does not answer`
    case "killed":
      return `server ${event.server} was killed`
    case "ended":
      return `server ${event.server} has ended`
    case "started":
      return `server ${event.server} was restarted`
  }
}

const rowOf = ({ id, clientPort }: ShownServer, status: ServerStatus): string => {
  const name = `server ${id}  ${loopback}:${clientPort}`
  if (status._tag === "Down") return `${name}  down`
  if (status._tag === "Looking") return `${name}  looking for a leader`
  const { mode, epoch, zxid, connections, nodes } = status
  return `${name}  ${mode.padEnd(8)}  epoch ${epoch}  zxid ${zxid.padEnd(12)}  ${connections} ${nounFor(connections, "connection")}  ${nodes} ${nounFor(nodes, "node")}`
}

/** The redrawn lines: one for each server, and one for the ensemble. */
const linesOf = (layouts: readonly ShownServer[], status: EnsembleStatus, elapsedMs: number): readonly string[] => {
  const last = status.lastFailOverMs === null ? "" : `, the last one took ${seconds(status.lastFailOverMs)}`
  return [
    ...layouts.map((layout, index) => rowOf(layout, status.servers[index] ?? { _tag: "Looking" })),
    `${status.failOvers} ${nounFor(status.failOvers, "failover")}${last}  up ${duration(elapsedMs / 1000)}  Ctrl-C stops the ensemble`,
  ]
}

export type EnsembleDisplay = {
  /** Prints the connect string and the folder with the files of the ensemble. */
  readonly begin: (layouts: readonly ShownServer[], folder: string, isKept: boolean) => void
  /** Prints an event. */
  readonly report: (event: EnsembleEvent, status: EnsembleStatus, elapsedMs: number) => void
  /** Redraws the lines on a terminal. */
  readonly draw: (status: EnsembleStatus, elapsedMs: number) => void
  /** Erases the redrawn lines. */
  readonly close: () => void
}

/** Prints one JSON object per event. */
const jsonDisplay = ({ write }: Screen): EnsembleDisplay => {
  let layouts: readonly ShownServer[] = []
  const print = (object: object): void => write(`${JSON.stringify(object)}\n`)
  return {
    begin: (servers, folder, isKept) => {
      layouts = servers
      print({ event: "begins", connect: connectString(servers), folder, kept: isKept, servers: servers.map(jsonOf) })
    },
    report: (event, status, elapsedMs) => {
      const servers = status.servers.map(({ _tag, ...facts }, index) => ({
        server: layouts[index]?.id,
        state: _tag === "Serves" ? "serves" : _tag === "Down" ? "down" : "looking",
        ...facts,
      }))
      print({ elapsedMs: Math.round(elapsedMs), ...event, failOvers: status.failOvers, servers })
    },
    draw: () => undefined,
    close: () => undefined,
  }
}

/** Creates a display with lines of text, or with JSON. */
export const ensembleDisplay = (screen: Screen, json: boolean): EnsembleDisplay => {
  if (json) return jsonDisplay(screen)
  let layouts: readonly ShownServer[] = []
  let drawn = 0
  let shown = ""
  const erase = (): void => {
    // `\r` moves the cursor back to the first column, because the terminal may have echoed typed characters such as ^C.
    if (drawn > 0) screen.write(`\r\u001b[${drawn}A\u001b[J`)
    drawn = 0
  }
  const draw: EnsembleDisplay["draw"] = (status, elapsedMs) => {
    if (!screen.live) return
    // Some terminals report a width of 0.
    const width = screen.columns > 1 ? screen.columns - 1 : undefined
    const lines = linesOf(layouts, status, elapsedMs).map((line) => `${line.slice(0, width)}\n`)
    const text = lines.join("")
    if (drawn > 0 && text === shown) return
    erase()
    screen.write(text)
    drawn = lines.length
    shown = text
  }
  return {
    begin: (servers, folder, isKept) => {
      layouts = servers
      screen.write(`connect string: ${connectString(servers)}\n`)
      screen.write(`configurations, data and logs: ${folder}${isKept ? "" : " (removed at the end)"}\n`)
    },
    report: (event, status, elapsedMs) => {
      erase()
      screen.write(`${(elapsedMs / 1000).toFixed(1).padStart(6)} s  ${eventText(event)}\n`)
      draw(status, elapsedMs)
    },
    draw,
    close: erase,
  }
}
