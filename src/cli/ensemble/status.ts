/** The status of a running ensemble, and its display. */
import { duration, type Screen } from "../check-model/progress.ts"
import { loopback, type ServerLayout } from "../../testing/local-layout.ts"

// Derives the status of an ensemble from the answers of its servers: the leader, its epoch, and the fail-overs.

/** The last known status of a server. */
export type ServerStatus =
  /** The process was killed or stopped, and is restarted soon. */
  | { readonly _tag: "Down" }
  /** The server does not answer yet, or has no leader and serves no clients. */
  | { readonly _tag: "Looking" }
  | {
      readonly _tag: "Serves"
      readonly mode: string
      readonly epoch: number
      readonly zxid: string
      readonly connections: number
      readonly nodes: number
    }

/** The status of all servers. Times are milliseconds of a monotonic clock. */
type EnsembleStatus = {
  /** In the order of their ids, which begin with 1. */
  readonly servers: readonly ServerStatus[]
  /** The id of the leader; null for none. */
  readonly leader: number | null
  readonly epoch: number
  /** Time at which the last leader was lost. Null while there is a leader, and before the first one. */
  readonly lostAtMs: number | null
  readonly failOvers: number
  /** Duration of the last fail-over, during which there was no leader. */
  readonly lastFailOverMs: number | null
}

/** `leads`: a server became leader. `lost`: a server is no longer the leader. */
export type LeaderEvent =
  | { readonly event: "leads"; readonly server: number; readonly epoch: number; readonly withoutLeaderMs: number | null }
  | { readonly event: "lost"; readonly server: number }

/** The status before any server has answered. */
export const initialStatus = (size: number): EnsembleStatus => ({
  servers: Array.from({ length: size }, () => ({ _tag: "Looking" })),
  leader: null,
  epoch: 0,
  lostAtMs: null,
  failOvers: 0,
  lastFailOverMs: null,
})

/** The leader with the newest epoch. A former leader may still answer that it leads. */
const leaderIn = (servers: readonly ServerStatus[]): { readonly id: number; readonly epoch: number } | undefined =>
  servers
    .flatMap((server, index) => (server._tag === "Serves" && server.mode === "leader" ? [{ id: index + 1, epoch: server.epoch }] : []))
    .toSorted((a, b) => b.epoch - a.epoch)[0]

/** Updates the status with new answers of the servers. Also returns the changes of the leader. */
export const updateStatus = (
  status: EnsembleStatus,
  servers: readonly ServerStatus[],
  nowMs: number,
): { readonly status: EnsembleStatus; readonly events: readonly LeaderEvent[] } => {
  const leader = leaderIn(servers)
  const isSame = leader?.id === status.leader && (leader === undefined || leader.epoch === status.epoch)
  if (isSame || (leader === undefined && status.leader === null)) return { status: { ...status, servers }, events: [] }
  const lost: readonly LeaderEvent[] = status.leader === null ? [] : [{ event: "lost", server: status.leader }]
  const lostAtMs = status.leader === null ? status.lostAtMs : nowMs
  if (leader === undefined) return { status: { ...status, servers, leader: null, lostAtMs }, events: lost }
  // Electing the first leader is not a fail-over.
  const withoutLeaderMs = lostAtMs === null ? null : nowMs - lostAtMs
  const failedOver = withoutLeaderMs !== null
  return {
    status: {
      servers,
      leader: leader.id,
      epoch: leader.epoch,
      lostAtMs: null,
      failOvers: status.failOvers + (failedOver ? 1 : 0),
      lastFailOverMs: failedOver ? withoutLeaderMs : status.lastFailOverMs,
    },
    events: [...lost, { event: "leads", server: leader.id, epoch: leader.epoch, withoutLeaderMs }],
  }
}

const srvrLine = (text: string, name: string): string | undefined => new RegExp(`^${name}: (.*)$`, "m").exec(text)?.[1]

/** Parses the answer to the command `srvr`. The epoch comes from the server's disk. */
export const parseStatus = (srvr: string, epoch: number): ServerStatus => {
  const mode = srvrLine(srvr, "Mode")
  if (mode === undefined) return { _tag: "Looking" }
  return {
    _tag: "Serves",
    mode,
    epoch,
    zxid: srvrLine(srvr, "Zxid") ?? "0x0",
    // Does not count the connection that sent `srvr`.
    connections: Math.max(0, Number(srvrLine(srvr, "Connections") ?? 1) - 1),
    nodes: Number(srvrLine(srvr, "Node count") ?? 0),
  }
}

// Shows the state of a running ensemble. Each event is printed as a line or as a JSON object. On a terminal, a block of lines with the
// state of all servers is redrawn in place.

/** A change of the leader, or a start or end of a server's process. */
export type EnsembleEvent = LeaderEvent | { readonly event: "killed" | "ended" | "started"; readonly server: number }

/** The connect string for clients. */
export const connectString = (layouts: readonly ServerLayout[]): string =>
  layouts.map(({ clientPort }) => `${loopback}:${clientPort}`).join(",")

const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`

const eventText = (event: EnsembleEvent): string => {
  switch (event.event) {
    case "leads": {
      const { server, epoch, withoutLeaderMs } = event
      return `server ${server} leads epoch ${epoch}${withoutLeaderMs === null ? "" : `, after ${seconds(withoutLeaderMs)} without a leader`}`
    }
    case "lost":
      return `server ${event.server} no longer leads`
    case "killed":
      return `server ${event.server} was killed`
    case "ended":
      return `server ${event.server} has ended`
    case "started":
      return `server ${event.server} was restarted`
  }
}

const plural = (count: number, one: string): string => `${count} ${one}${count === 1 ? "" : "s"}`

const rowOf = ({ id, clientPort }: ServerLayout, status: ServerStatus): string => {
  const name = `server ${id}  ${loopback}:${clientPort}`
  if (status._tag === "Down") return `${name}  down`
  if (status._tag === "Looking") return `${name}  looking for a leader`
  const { mode, epoch, zxid, connections, nodes } = status
  return `${name}  ${mode.padEnd(8)}  epoch ${epoch}  zxid ${zxid.padEnd(12)}  ${plural(connections, "connection")}  ${plural(nodes, "node")}`
}

/** The redrawn lines: one for each server, and one for the ensemble. */
const linesOf = (layouts: readonly ServerLayout[], status: EnsembleStatus, elapsedMs: number): readonly string[] => {
  const last = status.lastFailOverMs === null ? "" : `, the last one took ${seconds(status.lastFailOverMs)}`
  return [
    ...layouts.map((layout, index) => rowOf(layout, status.servers[index] ?? { _tag: "Looking" })),
    `${plural(status.failOvers, "fail-over")}${last}  up ${duration(elapsedMs / 1000)}  Ctrl-C stops the ensemble`,
  ]
}

export type EnsembleDisplay = {
  /** Prints the connect string and the folder with the files of the ensemble. */
  readonly begin: (layouts: readonly ServerLayout[], folder: string, isKept: boolean) => void
  /** Prints an event. */
  readonly report: (event: EnsembleEvent, status: EnsembleStatus, elapsedMs: number) => void
  /** Redraws the lines on a terminal. */
  readonly draw: (status: EnsembleStatus, elapsedMs: number) => void
  /** Erases the redrawn lines. */
  readonly close: () => void
}

/** Prints one JSON object per event. */
const jsonDisplay = ({ write }: Screen): EnsembleDisplay => {
  let layouts: readonly ServerLayout[] = []
  const print = (object: object): void => write(`${JSON.stringify(object)}\n`)
  return {
    begin: (servers, folder, isKept) => {
      layouts = servers
      print({ event: "begins", connect: connectString(servers), folder, kept: isKept, servers })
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
  let layouts: readonly ServerLayout[] = []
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
