/** The quorums that `Progress` may rely on. Servers can disagree about the voters, so the report of each running server counts. */
import type { ServerId } from "../../../src/base/ensemble.ts"
import { hasLed, reports, runningIn, type Server, serverIn, type World } from "./world.ts"

/** The sets of servers in each of which this server needs a majority. */
const setsOf = ({ voters, outgoing }: Server): readonly (readonly ServerId[])[] => (outgoing.length === 0 ? [voters] : [voters, outgoing])

/** A server that is no voter by its own report may stop working, and one that has lost its disk may have to abstain. */
const canVote = ({ lostDisk }: World, server: Server): boolean =>
  server.process !== undefined && server.id !== lostDisk && setsOf(server).some((set) => set.includes(server.id))

/**
 * The servers that have certainly missed the last membership change, which a majority has adopted. Their logs are older than the change, so they
 * have no reason to refuse a candidate that has it. A server that has heard from a leader may have a longer log, although it reports old voters.
 */
export const uninformedIn = (world: World): readonly Server[] => {
  const { change, wanted, packets } = world
  if (change === undefined) return []
  const informed = wanted.map((id) => serverIn(world, id)).filter((one) => change.adopted.includes(one.id) && reports(one, wanted))
  if (2 * informed.length <= wanted.length || informed.every(({ process }) => process === undefined)) return []
  const reached = packets.flatMap(({ from, to, message }) => (message !== undefined && hasLed(world, from) ? to : []))
  return runningIn(world).filter(({ id }) => ![...change.adopted, ...change.reached, ...reached].includes(id))
}

/** A server that is down, and without which a running server lacks a quorum. The `uninformed` must vote, and their old reports do not count. */
export const missingVoter = (world: World, uninformed: readonly Server[] = []): Server | undefined => {
  const running = runningIn(world)
  if (running.length === 0) return world.servers[0]
  if (running.length === world.servers.length) return undefined
  const isUninformed = (server: Server): boolean => uninformed.some(({ id, voters }) => id === server.id && voters === server.voters)
  const voters = running.filter((server) => isUninformed(server) || canVote(world, server))
  const short = running
    .flatMap((server) => (isUninformed(server) ? [] : setsOf(server)))
    .find((set) => 2 * voters.filter(({ id }) => set.includes(id)).length <= set.length)
  const down = world.servers.filter(({ process }) => process === undefined)
  return short && (down.find(({ id }) => short.includes(id)) ?? down[0])
}

/** True if the voters agree on a configuration that tolerates one bad link or disk. */
export const toleratesFault = (world: World): boolean =>
  world.lostDisk === undefined &&
  world.servers.some(({ voters }) => voters.length >= 3 && voters.every((id) => setsOf(serverIn(world, id)).join(";") === voters.join()))

export const countsAllServers = ({ servers }: World, { voters, outgoing }: Server): boolean =>
  voters.length === servers.length && outgoing.length === 0
