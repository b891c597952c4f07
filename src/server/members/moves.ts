/**
 * Keeps a server reachable while the members disagree about its addresses. They call those in the last configuration of their logs, but a moved
 * server takes them only after the commit, and a container has its first ones again at each start. So a server also listens at its logged
 * addresses, and a learner also calls the address that its leader announces, or that other followers report. (Apache: calls the
 * addresses in its files.)
 */
import type { ServerId } from "../../base/ensemble.ts"
import { isMember, peerOf } from "../../protocol/extensions/peers.ts"
import type { State } from "../../protocol/server/state.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { isInitial, type Members as Known } from "../../protocol/zookeeper/reconfiguration/membership.ts"
import { type Address, isWildcard } from "../../wire/address.ts"
import type { ServerLine } from "../config/server-line.ts"
import { knownLines, lastMembers, membershipIn } from "./members.ts"

const sharesPort = (one: ServerLine, other: ServerLine): boolean =>
  one.host === other.host && [one.quorumPort, one.electionPort].some((port) => port === other.quorumPort || port === other.electionPort)

/** The lines of this server in its last configuration and in the text that it announces. Other servers can call each of them. */
export const calledLines = (known: Known, announced = known.last.text): readonly ServerLine[] => {
  if (isInitial(known.last)) return []
  const { id: self } = known.own
  const others = knownLines(known).filter(({ id }) => id !== self)
  const lines = [lastMembers(known), membershipIn(announced)].flatMap((one) => one?.servers.filter(({ id }) => id === self) ?? [])
  // The election port takes whichever server answers at the address of a member for that member.
  return lines.filter((line) => !others.some((other) => sharesPort(line, other)))
}

/** The line of a server in a notification, if this server can call it there. */
const lineIn = ({ members }: State, notification: Notification | undefined, id: ServerId): ServerLine | undefined => {
  if (members === undefined || notification === undefined) return undefined
  const told = membershipIn(notification.configuration)
  // Before the first reconfiguration, the files of each server can have their own names for the others, such as those of proxies.
  if (told === undefined || (isInitial(told) && isInitial(members.last))) return undefined
  return told.servers.find((line) => line.id === id && !isWildcard(line.host))
}

/** The line of a server that the own lines omit. Its own line comes first, but can have a wildcard, which then stands for `host`. */
const omittedLine = ({ peers }: State, id: ServerId, host: string | undefined): ServerLine | undefined => {
  const texts = [peerOf(peers, id), ...Object.values(peers)].flatMap(({ last }) => last?.configuration ?? [])
  const lines = texts.flatMap((text) => membershipIn(text)?.servers.filter((line) => line.id === id) ?? [])
  const [first] = lines
  return lines.find((line) => !isWildcard(line.host)) ?? (first && { ...first, host: host ?? first.host })
}

/** The quorum address that a server has given itself in its last notification. `host` is the other end of its election connection. */
export const announcedAddress = (state: State, id: ServerId, host?: string): Address | undefined => {
  const isOmitted = state.members === undefined && !isMember(state, id)
  const line = isOmitted ? omittedLine(state, id, host) : lineIn(state, peerOf(state.peers, id).last, id)
  return line && { host: line.host, port: line.quorumPort }
}

/** The line of an omitted server, unless a member has taken over its address. */
const callableLine = (state: State, id: ServerId): ServerLine | undefined => {
  const line = omittedLine(state, id, undefined)
  const own = membershipIn(state.election.settings.configuration)?.servers ?? []
  return line === undefined || isWildcard(line.host) || own.some((other) => sharesPort(line, other)) ? undefined : line
}

/** The election address that others report: that of a server that the own lines omit, or that of their leader if this server has none. */
export const reportedAddress = (state: State, id: ServerId): Address | undefined => {
  const isOmitted = !isMember(state, id)
  if (state.zab.role !== "LOOKING" && !isOmitted) return undefined
  const follower = Object.values(state.peers).find(
    ({ connection, last }) => connection === "open" && last?.state === "FOLLOWING" && last.leader === id,
  )
  const line = isOmitted ? callableLine(state, id) : lineIn(state, follower?.last, id)
  return line && { host: line.host, port: line.electionPort }
}
