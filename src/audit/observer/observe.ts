/**
 * `zoocheck audit observe`: joins a running ensemble as an observer, and repeatedly compares the tree that the leader sends with the trees
 * that clients read from each server. Changes no node, never votes, and closes its sessions at the end.
 */
import { verdictOf } from "../../base/verdict.ts"
import { setTimeout as pause } from "node:timers/promises"
import { counted } from "../../base/plural.ts"
import * as Zxid from "../../base/zxid.ts"
import type { Client } from "../../client/client.ts"
import { connect } from "../../client/connect.ts"
import { isClientError } from "../../client/failure.ts"
import { askWord } from "../../server/administration/word-client.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { type Address, formatAddress, isWildcard } from "../../wire/address.ts"
import { type DiffReport, diffReportOf } from "../diff.ts"
import { namedServers, refuseAliases } from "../named-servers.ts"
import { NotAudited } from "../not-audited.ts"
import { diffLines } from "../output/diff-text.ts"
import { columns } from "../output/report-text.ts"
import { compareServer, liveCauses } from "./comparison.ts"
import type { Following } from "./following.ts"
import { followLeader, type LeaderConnection } from "./leader-search.ts"
import { clientAddressOf, comparedAddresses, readMembers } from "./members.ts"

/** The result for one server. */
export type ObservedServer = {
  /** The client address. */
  readonly name: string
  /** The number of completed comparisons. */
  readonly comparisons: number
  /** The server's last transaction in the last comparison; null if there was none. */
  readonly at: string | null
  /** The last comparison with a difference. `first` is the leader's tree, `second` that of the server. */
  readonly difference: DiffReport | null
  /** The reason if the last comparison was not completed. */
  readonly problem: string | null
}

/** The result of an observation: the format of `--json`. */
export type ObserveReport = {
  readonly version: 1
  readonly verdict: "equal" | "different" | "undecided"
  /** The leaders in their order, with the first transaction after which the digest of the sent tree differed from the leader's digest. */
  readonly leaders: readonly { readonly id: number; readonly epoch: number; readonly digestDiffersSince: string | null }[]
  readonly servers: readonly ObservedServer[]
  /** Paths that were not compared, because clients have no permission to read them. */
  readonly hidden: readonly string[]
  /** The number of members that were not compared, because the user has not named them. */
  readonly unnamed: number
  readonly summary: string
}

export type ObserveOptions = {
  /** The duration of the observation; 0 for a single comparison. */
  readonly seconds?: number
  /** The pause between two comparisons. */
  readonly intervalSeconds?: number
  /** The time limit for finding servers and the leader. */
  readonly connectWithinMs?: number
  /** Called often, with a description of the current step. */
  readonly progress?: (step: string) => void
  /** Ends the observation, and closes its sessions. */
  readonly signal?: AbortSignal
}

const statusTimeoutMs = 2000
const daySeconds = 86_400
/** The limits of the times, in seconds. Node.js does not wait longer than 24 days at once. */
const limits = { seconds: 30 * daySeconds, interval: daySeconds } as const

/** @throws NotAudited for a time beyond its limits */
const checkTime = (name: keyof typeof limits, value: number): void => {
  if (!(value >= 0 && value <= limits[name])) throw new NotAudited(`--${name} ${value}: must be a number from 0 to ${limits[name]}`)
}

const isInterruption = (error: unknown): error is Error => error instanceof NotAudited || isClientError(error)

const connectHint =
  "Name the client ports of the servers (clientPort, usually 2181), not their quorum ports. Servers accept no clients without a leader, and this command supports neither TLS nor SASL"

const connectTo = (target: string, connectTimeoutMs: number, signal?: AbortSignal): Promise<Client> =>
  connect(target, { connectTimeoutMs, ...(signal === undefined ? {} : { signal }) }).catch((error: unknown) => {
    throw isClientError(error) ? new NotAudited(`${error.message}. ${connectHint}`) : error
  })

/**
 * Refuses releases whose leader counts an observer when it collects promises for a new epoch (ZOOKEEPER-2959). An observer could then let a
 * leader without a quorum raise its epochs.
 */
const refuseOldLeaders = async (address: Address): Promise<void> => {
  const answer = await askWord("srvr", address, statusTimeoutMs, nodeSystem).catch(() => "")
  const [, version] = /^Zookeeper version: (3\.5\.[0-3])\b/m.exec(answer) ?? []
  if (version === undefined) return
  throw new NotAudited(
    `${formatAddress(address)} runs ZooKeeper ${version}, in which an observer can disturb elections (ZOOKEEPER-2959). Use audit diff`,
  )
}

const missedIn = (servers: readonly ObservedServer[]): readonly string[] =>
  servers.flatMap(({ name, problem, comparisons }) => (problem !== null || comparisons === 0 ? [name] : []))

const observedVerdict = (
  servers: readonly ObservedServer[],
  leaders: ObserveReport["leaders"],
  hidden: Iterable<string>,
): ObserveReport["verdict"] => {
  const differences = [...servers.map(({ difference }) => difference), ...leaders.map(({ digestDiffersSince }) => digestDiffersSince)]
  const verdict = verdictOf({ violations: differences.filter((one) => one !== null).length, gaps: [...missedIn(servers), ...hidden] })
  return ({ holds: "equal", violated: "different", undecided: "undecided" } as const)[verdict]
}

const summaryOf = (verdict: ObserveReport["verdict"], servers: readonly ObservedServer[], leaders: ObserveReport["leaders"]): string => {
  const differing = servers.filter(({ difference }) => difference !== null).length
  const missed = missedIn(servers).length
  if (verdict === "equal") return `${counted(servers.length, "server")} compared: all trees are equal to the leader's.`
  if (verdict === "undecided" && missed === 0) return "Undecided: the readable nodes are equal, but some paths could not be compared."
  if (verdict === "undecided") return `Undecided: ${missed} of ${counted(servers.length, "server")} could not be compared to the end.`
  const digests = leaders.flatMap(({ id, digestDiffersSince }) =>
    digestDiffersSince === null ? [] : [`The tree that server ${id} has sent does not match its digests since ${digestDiffersSince}.`],
  )
  return [...(differing === 0 ? [] : [`${differing} of ${counted(servers.length, "server")} differ from the leader.`]), ...digests].join(
    " ",
  )
}

/**
 * Observes an ensemble. `target` is a connect string.
 * @throws NotAudited if the ensemble cannot be observed
 */
export const auditObserve = async (target: string, options: ObserveOptions = {}): Promise<ObserveReport> => {
  const { seconds = 60, intervalSeconds = 10, connectWithinMs = 10_000, progress = () => undefined, signal } = options
  checkTime("seconds", seconds)
  checkTime("interval", intervalSeconds)
  const parsed = namedServers(target)
  if (parsed.chroot !== "") throw new NotAudited(`${target}: remove ${parsed.chroot}, because the command compares whole trees`)

  progress(`connecting to ${target}`)
  await refuseAliases(parsed.servers, connectWithinMs, signal)
  const finder = await connectTo(target, connectWithinMs, signal)
  const listed = await readMembers(finder, target).finally(() => finder.close({ timeoutMs: 1000 }))
  // A server can list itself with a wildcard address. It is then one of the named servers that no other line lists.
  const isListed = (host: string, quorumPort: number): boolean =>
    listed.some((member) => member.host === host && member.quorumPort === quorumPort)
  const members = listed.flatMap((member) =>
    isWildcard(member.host)
      ? parsed.servers.filter(({ host }) => !isListed(host, member.quorumPort)).map(({ host }) => ({ ...member, host }))
      : [member],
  )
  await Promise.all([...parsed.servers, ...members.flatMap((member) => clientAddressOf(member) ?? [])].map(refuseOldLeaders))
  const clients = new Map<string, Client>()
  const hidden = new Set<string>()
  const leaders: { id: number; epoch: number; digestDiffersSince: string | null }[] = []
  let connection: LeaderConnection | undefined

  /** Records a difference between the digests of the current leader and of its tree. */
  const noteDigest = (): void => {
    const [last] = leaders.slice(-1)
    const since = connection?.following.differsSince()
    if (last !== undefined && since !== undefined) last.digestDiffersSince = Zxid.format(since)
  }
  /** Returns the connection to the leader. If there is none, finds the leader again. */
  const follow = async (): Promise<Following> => {
    if (connection !== undefined && connection.following.ending() === undefined) return connection.following
    noteDigest()
    progress("waiting for the leader's tree")
    connection = await followLeader(members, connectWithinMs, signal)
    const { following } = connection
    leaders.push({ id: following.leader, epoch: following.epoch, digestDiffersSince: null })
    return following
  }
  const clientOf = async (name: string): Promise<Client> => {
    const known = clients.get(name)
    if (known !== undefined && known.state !== "closed" && known.state !== "expired") return known
    const client = await connectTo(name, connectWithinMs, signal)
    clients.set(name, client)
    return client
  }

  const compare = async (server: ObservedServer): Promise<ObservedServer> => {
    const { name, comparisons } = server
    progress(`comparing ${name}`)
    try {
      const leader = await follow()
      const { at, nodes, differences, hidden: unreadable } = await compareServer(await clientOf(name), leader, signal)
      for (const path of unreadable) hidden.add(path)
      const done = { name, comparisons: comparisons + 1, at: Zxid.format(at), problem: null }
      if (differences.length === 0) return { ...done, difference: server.difference }
      const added = differences.filter(({ kind }) => kind === "added").length - differences.filter(({ kind }) => kind === "removed").length
      const difference = diffReportOf(
        { name: `leader, server ${leader.leader}`, at: done.at, nodes },
        { name, at: done.at, nodes: nodes + added },
        { nodes: differences, causes: liveCauses(differences, leader.recent()), sessions: [], hidden: [] },
      )
      return { ...done, difference }
    } catch (error) {
      signal?.throwIfAborted()
      if (!isInterruption(error)) throw error
      return { ...server, problem: error.message }
    }
  }

  const endMs = performance.now() + seconds * 1000
  try {
    // An ensemble that does not accept an observer is an error of the whole command, and not of one server.
    await follow()
    const compared = comparedAddresses(parsed.servers, members)
    let servers = compared.map((name): ObservedServer => ({
      name,
      comparisons: 0,
      at: null,
      difference: null,
      problem: null,
    }))
    while (true) {
      const next: ObservedServer[] = []
      for (const server of servers) next.push(await compare(server))
      servers = next
      noteDigest()
      const leftMs = endMs - performance.now()
      if (leftMs <= 0) break
      progress("waiting for the next comparison")
      await pause(Math.min(leftMs, intervalSeconds * 1000), undefined, { signal })
    }
    const verdict = observedVerdict(servers, leaders, hidden)
    const unnamed = Math.max(0, members.length - compared.length)
    return { version: 1, verdict, leaders, servers, hidden: [...hidden].sort(), unnamed, summary: summaryOf(verdict, servers, leaders) }
  } finally {
    connection?.close()
    await Promise.all([...clients.values()].map((client) => client.close({ timeoutMs: 1000 })))
  }
}

const serverRow = ({ name, comparisons, at, difference, problem }: ObservedServer): readonly string[] => {
  const result = difference === null ? "equal" : "differs"
  return [name, counted(comparisons, "comparison"), at === null ? "" : `last at ${at}`, problem ?? result]
}

/** The lines of a report. The last line is its summary. */
export const observeLines = ({ leaders, servers, hidden, unnamed, summary }: ObserveReport): readonly string[] => [
  ...leaders.map(({ id, epoch }) => `followed server ${id}, the leader of epoch ${epoch}`),
  ...columns(servers.map(serverRow)),
  "",
  ...servers.flatMap(({ difference }) => (difference === null ? [] : [...diffLines(difference), ""])),
  "not compared: sessions, /zookeeper/config, and the usage of quotas",
  ...hidden.map((path) => `not compared: ${path}, because clients have no permission to read it, or the password hashes in its ACL`),
  ...(unnamed === 0 ? [] : [`not compared: ${counted(unnamed, "more server")} of the ensemble, which you did not name`]),
  summary,
]
