/** The quorums that `Progress` may rely on. Servers can disagree about the voters, so the report of each running server counts. */
import type { ServerId } from "../../../src/base/ensemble.ts"
import { runningIn, type Server, serverIn, type World } from "./world.ts"

/** The sets of servers in each of which this server needs a majority. */
const setsOf = ({ voters, outgoing }: Server): readonly (readonly ServerId[])[] => (outgoing.length === 0 ? [voters] : [voters, outgoing])

/** A server that is no voter by its own report may stop working, and one that has lost its disk may have to abstain. */
const canVote = ({ lostDisk }: World, server: Server): boolean =>
  server.process !== undefined && server.id !== lostDisk && setsOf(server).some((set) => set.includes(server.id))

/** A server that is down, and without which a running server lacks a quorum. */
export const missingVoter = (world: World): Server | undefined => {
  const running = runningIn(world)
  if (running.length === 0) return world.servers[0]
  if (running.length === world.servers.length) return undefined
  const short = running.flatMap(setsOf).find((set) => 2 * set.filter((id) => canVote(world, serverIn(world, id))).length <= set.length)
  const down = world.servers.filter(({ process }) => process === undefined)
  return short && (down.find(({ id }) => short.includes(id)) ?? down[0])
}

/** True if the voters agree on a configuration that tolerates one bad link or disk. */
export const toleratesFault = (world: World): boolean =>
  world.lostDisk === undefined &&
  world.servers.some(({ voters }) => voters.length >= 3 && voters.every((id) => setsOf(serverIn(world, id)).join(";") === voters.join()))

export const countsAllServers = ({ servers }: World, { voters, outgoing }: Server): boolean =>
  voters.length === servers.length && outgoing.length === 0
