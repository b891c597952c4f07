/** Checks of the servers' logs that only a simulation can make, because it knows when nothing was faulty. */

/** A line of a server's log, or of a fault, with its simulated time. `server` is undefined for faults. */
export type LogEntry = { readonly atMs: number; readonly server: number | undefined; readonly text: string }

/** Finds epochs with two leaders. */
export const leaderProblems = (log: readonly LogEntry[]): readonly string[] => {
  const roles = new Map<number, string>()
  const leaders = new Map<string, number>()
  const wrong: string[] = []
  for (const { server, text } of log) {
    if (server === undefined) continue
    const [, role] = / - (LEADING|LOOKING|FOLLOWING|OBSERVING) leader=/.exec(text) ?? []
    if (role !== undefined) roles.set(server, role)
    const [, epoch] = / epoch (\d+) is established$/.exec(text) ?? []
    if (epoch === undefined || roles.get(server) !== "LEADING") continue
    const other = leaders.get(epoch)
    if (other !== undefined && other !== server) wrong.push(`servers ${other} and ${server} have both led epoch ${epoch}`)
    leaders.set(epoch, server)
  }
  return wrong
}

/**
 * The reasons for which a server warns that a quorum connection has ended, although both servers follow the protocol: the other process was
 * killed, the other server must follow a later leader, or needs a snapshot, or is too slow. These runs have one history, so no
 * fingerprints may differ.
 */
const legalEnding =
  /^(?:the other side closed the connection within|the learner's history is ahead|LEADERINFO of epoch|cannot truncate the log(?!.*another history)|.* wait to be sent|the follower has acknowledged nothing)/

/**
 * Finds packets that a server has refused. All simulated servers follow the protocol, so there must be none, unless the sender has a higher
 * `jute.maxbuffer`. `requestLimits` has these values by position.
 */
export const refusalProblems = (log: readonly LogEntry[], requestLimits: readonly number[] = []): readonly string[] =>
  log.flatMap(({ server, text }) => {
    const [, peer, why = ""] = / - WARN .*? - the connection with server (\d+) has ended: (.*)$/.exec(text) ?? []
    if (server === undefined || peer === undefined) return []
    const hasLowerLimit = (requestLimits[server - 1] ?? 0) < (requestLimits[Number(peer) - 1] ?? 0)
    return legalEnding.test(why) || (hasLowerLimit && why.startsWith("the length of the data is"))
      ? []
      : [`server ${server} has closed the connection with server ${peer}, because it refuses a packet: ${why}`]
  })

/** After the end of a fault, delayed data can still arrive for this time, in ms, although the other side has closed the connection. */
const lateMs = 500

/**
 * Finds connections that a server has closed because it received nothing, although there was no fault since the last data. Ignores
 * connections of epochs that neither side has established: a leader that has no quorum yet sends nothing. Neither does a follower that
 * a learner has taken for the leader, because the votes have changed at the end of an election.
 */
export const silenceProblems = (log: readonly LogEntry[]): readonly string[] => {
  const active = new Set<string>()
  const established = new Set<number | undefined>()
  const leading = new Set<number | undefined>()
  let lastFaultMs = 0
  const wrong: string[] = []
  for (const { atMs, server, text } of log) {
    const [, end, number = ""] = /(end of )?fault (\d+)/.exec(server === undefined ? text : "") ?? []
    if (number !== "") {
      lastFaultMs = Math.max(lastFaultMs, atMs)
      if (end === undefined) active.add(number)
      else active.delete(number)
    }
    const [, lateDataMs] = /^data from .* is (\S+) ms late$/.exec(server === undefined ? text : "") ?? []
    if (lateDataMs !== undefined) lastFaultMs = Math.max(lastFaultMs, atMs + Number(lateDataMs))
    const [, role] = / - (LEADING|LOOKING|FOLLOWING|OBSERVING) leader=/.exec(text) ?? []
    if (role !== undefined) for (const servers of [established, leading]) servers.delete(server)
    if (role === "LEADING") leading.add(server)
    if (/ epoch \d+ is established$/.test(text)) established.add(server)
    const [, peer, silentMs] = /the connection with server (\d+) has ended: received nothing for (\d+) ms/.exec(text) ?? []
    if (
      silentMs === undefined ||
      !(established.has(server) || (established.has(Number(peer)) && (leading.has(server) || leading.has(Number(peer))))) ||
      active.size > 0 ||
      lastFaultMs + lateMs >= atMs - Number(silentMs)
    )
      continue
    wrong.push(`server ${server} has received nothing from server ${peer} for ${silentMs} ms, although nothing was faulty`)
  }
  return wrong
}

/** Describes a run that never ends. A fault that waits for a server, for example until it has stopped, is the probable reason. */
export const endlessProblem = (log: readonly LogEntry[], seconds: number): string => {
  const noted = log.flatMap(({ server, text }) => (server === undefined ? [text] : []))
  const ended = new Set(noted.map((text) => /^end of (fault \d+)/.exec(text)?.[1]))
  const faults = noted.filter((text) => text.startsWith("fault ") && !ended.has(text.split(":", 1)[0]))
  return `${faults.map((fault) => `"${fault}"`).join(" or ") || "a client"} still waits for its servers after ${seconds} s`
}

/** More notifications per second than any election needs. Servers that answer each other endlessly send several thousand. */
const notificationsMax = 1500

/** Counts the notifications of all servers, and finds servers that answer each other endlessly. */
export const notificationCount = () => {
  let [second, count, most] = [0, 0, 0]
  return {
    sent: (atMs: number): void => {
      const now = Math.floor(atMs / 1000)
      count = now === second ? count + 1 : 1
      second = now
      most = Math.max(most, count)
    },
    isExceeded: (): boolean => most > notificationsMax,
    wrong: (): readonly string[] => (most > notificationsMax ? [`the servers have sent ${most} notifications in one second`] : []),
  }
}
