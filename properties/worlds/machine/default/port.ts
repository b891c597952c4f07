/**
 * The election port of servers with heartbeats, without a clock. A server beats at its start, and then sends its status whenever it
 * changes. Further beats only repeat it and count silence, so few bounds have them. A port notices a cut by the end of its connection.
 */
import type { Heartbeat } from "../../../../src/protocol/extensions/messages.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { type Lens, type Place, type Reader, whole } from "../../../engine/explorer/cached.ts"
import type { Draft } from "../../../engine/explorer/drafts.ts"
import { type Event, isCut, isUp, type Listing, positionsOf } from "../events.ts"
import type { Position, Stage as AnyStage } from "../world.ts"
import type { Server, Stage } from "./world.ts"

/** One end of a connection. */
export type Link = {
  /** `announced`: the other end reads heartbeats. `reset`: the connection has ended, but this end has not noticed that yet. */
  readonly state: "closed" | "open" | "announced" | "reset"
  /** The last notification for the other end. Each new connection repeats it. */
  readonly last: Notification | undefined
}

export const linkTo = ({ links }: Server, other: Position): Link => links?.[other] ?? { state: "closed", last: undefined }

export const withLink = (server: Server, other: Position, changed: Partial<Link>): Server => ({
  ...server,
  links: { ...server.links, [other]: { ...linkTo(server, other), ...changed } },
})

export const isAlive = ({ state }: Pick<Link, "state">): boolean => state === "open" || state === "announced"

/** The newest heartbeat from one server to another that has not arrived. A newer one replaces it, as in the send queue. */
export const heartbeatPlace = ({ layout, count }: AnyStage, from: Position, to: Position): Place<Heartbeat | undefined> =>
  layout.ghosts + 1 + from * count + to

/** Ends the connection between two servers for the first one. The messages to this server are lost. */
export const reset = (draft: Draft, stage: Stage, at: Position, other: Position): void => {
  const server: Server = draft.read(stage.layout.server(at), whole)
  if (isAlive(linkTo(server, other))) draft.write(stage.layout.server(at), withLink(server, other, { state: "reset" }))
  for (const [from, to] of [
    [at, other],
    [other, at],
  ] as const) {
    draft.write(stage.layout.wire(from, to), undefined)
    draft.write(heartbeatPlace(stage, from, to), undefined)
  }
}

const ends = Array.from({ length: 8 }, (_, other): Lens<Server, Pick<Link, "state"> & { readonly calls: boolean }> => (server) => {
  const { state, last } = linkTo(server, other)
  return { state, calls: last !== undefined }
})

const isSet = (value: unknown): boolean => value !== undefined

/** The next event at the end of `server`. Two servers connect if one of them has a notification for the other. */
const nextAt = (reader: Reader, stage: Stage, server: Position, other: Position): Event["_tag"] | undefined => {
  const { layout } = stage
  const own = reader.read(layout.server(server), ends[other]!)
  if (own.state === "reset") return "LosePeer"
  if (own.state !== "closed") {
    if (reader.read(layout.wire(other, server), isSet)) return "Notify"
    return reader.read(heartbeatPlace(stage, other, server), isSet) ? "Heartbeat" : undefined
  }
  if (![server, other].every((at) => reader.read(layout.server(at), isUp)) || isCut(reader, stage, server, other)) return undefined
  const its = reader.read(layout.server(other), ends[server]!)
  return isAlive(its) || (own.calls && its.state === "closed") ? "Dial" : undefined
}

/** Lists the events of the election port that take time, or else the others. Only cut links and slow links take time. */
export const portListings = (stage: Stage, takeTime: boolean): readonly Listing[] =>
  positionsOf(stage).flatMap((server) =>
    positionsOf(stage).flatMap((other): readonly Listing[] => {
      const isSlow = stage.constants.slowLinks?.some(([from, to]) => from === other + 1 && to === server + 1) === true
      if (other === server || (isSlow && !takeTime)) return []
      return [
        (reader) => {
          if (!isSlow && isCut(reader, stage, server, other) !== takeTime) return []
          const _tag = nextAt(reader, stage, server, other)
          return _tag === undefined ? [] : [{ _tag, server, other }]
        },
      ]
    }),
  )
