/** Checks a running ensemble: runs clients, records all replies, and judges them. */
import { counted } from "../../base/plural.ts"
import type { Client } from "../../client/client.ts"
import { NoNode } from "../../client/error.ts"
import { isClientError } from "../../client/failure.ts"
import { pathProblem } from "../../client/protocol/path.ts"
import { formatAddress } from "../../wire/address.ts"
import { namedServers, refuseAliases } from "../named-servers.ts"
import { NotAudited } from "../not-audited.ts"
import { type Access, closeSessions, connectToAll, describeReply, openSession, replyTo, type Server } from "./access.ts"
import { auditPath, checkParent, createAuditNode, otherAudits, removeAuditNode } from "./audit-node.ts"
import type { History } from "./clients/history.ts"
import type { Totals } from "./clients/population.ts"
import type { Feature } from "./clients/workload.ts"
import { type Exercise, exerciseOf, hardlyExercised, inapplicableWithout } from "./exercise.ts"
import type { Fault, Target } from "./fault-commands.ts"
import { missingFeatures, type OptionalFeature } from "./features.ts"
import type { Recorded } from "./judging/evidence.ts"
import type { Guarantee, Violation } from "./judging/verdict.ts"
import { membersIn, targetsFrom } from "./roles.ts"
import { playRound, type Round, type RoundOptions } from "./round.ts"
import { unfinishedWork } from "./unfinished-work.ts"

type LiveOptions = {
  /** The connect string with all servers. */
  readonly hosts: string
  /** True if a sync must also be current at a deposed leader and its learners. */
  readonly linearizableSync?: boolean | undefined
  /** The parent of the audit's node. The default is the chroot in the connect string, or else the root. */
  readonly root?: string | undefined
  /** The duration of the workload. Long audits consist of several rounds. */
  readonly seconds: number
  /** If it is given, the workload continues after `seconds` until it has exercised all guarantees, at most up to this duration. */
  readonly secondsMax?: number | undefined
  /** The maximum duration of a round. */
  readonly roundSeconds?: number | undefined
  /** The maximum number of entries in the histories of a round. */
  readonly entriesMax?: number | undefined
  /** The number of clients at the same time. */
  readonly clients: number
  /** The average number of actions per second of all clients together. */
  readonly rate: number
  readonly seed: number
  /** The time limit for servers to answer, before the workload and after it. */
  readonly timeoutMs: number
  /** The limits of session timeouts that the clients ask for. */
  readonly sessionTimeoutsMs?: readonly [number, number] | undefined
  readonly access: Access
  /** Removes the nodes that earlier audits have left. */
  readonly cleans: boolean
  readonly faults: readonly Fault[]
  /** The maximum duration of a fault, and the maximum time until the next one. */
  readonly faultMaxMs: number
  readonly faultPauseMs: number
  /** Ends the workload at the first violation. */
  readonly stopsEarly?: boolean | undefined
  /** The guarantees whose violations end neither the workload nor the rounds. */
  readonly accepted?: ReadonlySet<string> | undefined
  /**
   * Ends the audit early. It still ends all faults, checks the recorded history and removes its nodes. Without a history, it throws the
   * reason.
   */
  readonly signal: AbortSignal
  /** Ends the check of the history, and the wait for servers that do not reply while the nodes are removed. */
  readonly hurry?: AbortSignal | undefined
  /** Saves the history of the last round. It is called before the nodes are removed, because silent servers can delay that. */
  readonly save?: ((recorded: Recorded) => Promise<void>) | undefined
  /** Shows the present step. */
  readonly progress: (step: string) => void
  /** Reports a fault. */
  readonly report: (line: string) => void
  /** Reports nodes that are left, of this audit or an earlier one. */
  readonly warn: (line: string) => void
}

/** The result of an audit. */
export type LiveReport = {
  readonly servers: readonly Target[]
  /** The number of other members of the ensemble. The result says nothing about them. */
  readonly unnamed: number
  readonly rounds: number
  readonly totals: Totals
  readonly faults: Readonly<Record<string, number>>
  /** The number of nodes at the end of the last round; null if the final tree could not be read. */
  readonly nodes: number | null
  /** Features that were not checked, with the reason. */
  readonly unchecked: readonly string[]
  readonly violations: readonly Violation[]
  readonly undecided: readonly string[]
  readonly exercised: Exercise
  readonly inapplicable: readonly Guarantee[]
  /** The history of the last round. */
  readonly recorded: Recorded
}

/** The default maximum duration of a round. A longer history needs much memory, and much time for its checks. */
const defaultRoundSeconds = 300
/** In a shorter round, clients may have no time to begin. */
const shortestRoundSeconds = 0.5
/** The time limit for the first connections and replies, so that a wrong address or an incomplete server is reported soon. */
const firstReplyMaxMs = 10_000
/**
 * The session timeout of the client that marks the node of the audit as in use, because another audit with --clean must not remove the node
 * if this process has no connection for some time. One client of the workload has the same timeout. Only such long sessions show if servers
 * end sessions too early, for example when their connection is lost. By default, servers permit at most 40 s.
 */
const longTimeoutMs = 40_000

const allFeatures = ["multis", "syncs", "containers", "ttls", "observed"] as const satisfies readonly Feature[]
const featureNames: Readonly<Record<OptionalFeature, string>> = {
  multis: "transactions (multi)",
  syncs: "reads after sync",
  containers: "containers",
  ttls: "nodes with a TTL",
  observed: "persistent watches",
}
/** The time limit for a reply to a user who does not want to wait. */
const hurriedReplyMaxMs = 2000
const configurationPath = "/zookeeper/config"

/**
 * Creates a node for each server.
 * @throws NotAudited if a server does not reply in time, or lacks the parent, which another server has created; or the reason of the signal
 */
const createProbes = async (servers: readonly Server[], path: string, timeoutMs: number, signal: AbortSignal): Promise<void> => {
  const lacksParent = await Promise.all(
    servers.map(({ name, client }, index) => {
      const probe = `${path}/probe-${index}`
      const reply = client.create(probe).then(
        () => false,
        (error: unknown) => {
          if (error instanceof NoNode) return true
          throw error
        },
      )
      return replyTo(`${name}: create ${probe}`, reply, timeoutMs, signal)
    }),
  )
  const lacking = servers.find((_, index) => lacksParent[index])
  if (lacking !== undefined) {
    await Promise.all(servers.map(({ client }) => removeAuditNode(client, path, timeoutMs, signal)))
    throw new NotAudited(
      `${lacking.name} does not have the node ${path}, which another server has created: they are not members of the same ensemble, or do not replicate writes`,
    )
  }
}

/** The reasons for missing features on any server. */
const missingOn = async (
  servers: readonly Server[],
  access: Access,
  path: string,
  timeoutMs: number,
): Promise<ReadonlyMap<OptionalFeature, string>> => {
  const all = await Promise.all(
    servers.map(async ({ name, client }, index) => {
      const missing = await missingFeatures(name, client, `${path}/probe-${index}`, timeoutMs, (request) =>
        describeReply(name, access, request),
      )
      return [...missing].map(([feature, reason]) => [feature, `refused by ${name} (${reason})`] as const)
    }),
  )
  return new Map(all.flat())
}

/** The dynamic configuration; empty if it cannot be read. Releases before 3.5 lack this node, and its ACL can forbid reading it. */
const configurationOf = (client: Client, timeoutMs: number, signal: AbortSignal): Promise<string> => {
  const reply = client.getData(configurationPath).then(
    ({ data }) => data.toString(),
    () => "",
  )
  return replyTo(`getData ${configurationPath}`, reply, timeoutMs, signal)
}

/** Parses the connect string. @throws NotAudited if it is invalid */
export const addressesIn = (hosts: string, root?: string) => {
  const target = namedServers(hosts)
  const problem = root === undefined ? undefined : pathProblem(root)
  if (problem !== undefined) throw new NotAudited(`--root ${root}: the path ${problem}`)
  return { addresses: target.servers, names: target.servers.map(formatAddress), parent: root ?? (target.chroot || "/") }
}

const sum = (all: readonly Readonly<Record<string, number>>[]): Readonly<Record<string, number>> => {
  const total: Record<string, number> = {}
  for (const one of all) for (const [name, value] of Object.entries(one)) total[name] = (total[name] ?? 0) + value
  return total
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** Removes the nodes that earlier audits have left, or reports them. */
const handleOtherAudits = async (client: Client, parent: string, { cleans, timeoutMs, signal, warn }: LiveOptions): Promise<void> => {
  const others = await replyTo(`getChildren ${parent}`, otherAudits(client, parent), timeoutMs, signal).catch((error: unknown) => {
    // Clients that may only create nodes below the parent cannot list its children.
    if (error instanceof NotAudited) return []
    throw error
  })
  for (const { path, isRunning } of others)
    if (isRunning)
      warn(
        `${path} belongs to another audit, which is running or has ended a moment ago${cleans ? `; --clean removes it ${longTimeoutMs / 1000} s after its end` : ""}`,
      )
    else if (cleans)
      try {
        await removeAuditNode(client, path, timeoutMs, signal)
        warn(`${path}, which an earlier audit had left, was removed`)
      } catch (error) {
        signal.throwIfAborted()
        warn(`${path}, which an earlier audit had left, could not be removed: ${messageOf(error)}`)
      }
    else warn(`${path} is left from an earlier audit; --clean removes it`)
}

type RoundSummary = Round & { readonly exercised: Exercise }

/**
 * Plays rounds until the time is over, the audit is interrupted, a round has a violation, or the ensemble does not recover. `all` lacks the
 * histories and the final trees, which need much memory.
 */
const playRounds = async (
  client: Client,
  path: string,
  roundSeconds: number,
  options: Omit<RoundOptions, "root"> & Pick<LiveOptions, "secondsMax"> & Pick<LiveReport, "inapplicable">,
): Promise<{ readonly all: readonly RoundSummary[]; readonly last: Round }> => {
  const { seconds, secondsMax = seconds, inapplicable, seed, timeoutMs, signal, accepted } = options
  const all: RoundSummary[] = []
  const rootOf = (round: number): string => `${path}/tree-${round}`
  const createRoot = (round: number): Promise<unknown> =>
    replyTo(`create ${rootOf(round)}`, client.create(rootOf(round)), timeoutMs, signal)
  await createRoot(0)
  let left = secondsMax
  // More time does not help if the servers refuse the work of the clients.
  const isEnough = (passed: number, histories: readonly History[]): boolean =>
    secondsMax - left + passed >= seconds &&
    (hardlyExercised(sum([...all.map(({ exercised }) => exercised), exerciseOf(histories)]), inapplicable).length === 0 ||
      unfinishedWork(histories).length > 0)
  for (;;) {
    const [number, root] = [all.length, rootOf(all.length)]
    const played = await playRound({
      ...options,
      root,
      seconds: Math.min(left, roundSeconds),
      seed: seed + number,
      ...(secondsMax > seconds && { isEnough }),
    })
    const round = { ...played, undecided: [...unfinishedWork(played.histories), ...played.undecided] }
    const summary = { ...round, histories: [], last: undefined, exercised: exerciseOf(round.histories) }
    const isViolated = round.violations.some(({ guarantee }) => accepted?.has(guarantee) !== true)
    const isOver = isEnough(round.seconds, round.histories)
    left -= round.seconds
    if (isOver || left < shortestRoundSeconds || isViolated || round.last === undefined || round.problem !== undefined)
      return { all: [...all, summary], last: round }
    try {
      await removeAuditNode(client, root, timeoutMs, signal)
      await createRoot(number + 1)
    } catch (error) {
      if (!(signal.aborted || error instanceof NotAudited || isClientError(error))) throw error
      const cause = signal.aborted ? "it was interrupted" : `the next round could not begin: ${messageOf(error)}`
      const reason = `${secondsMax > seconds ? "the rest of the audit is" : `the last ${Math.ceil(left)} s of the audit are`} missing, because ${cause}`
      return { all: [...all, { ...summary, undecided: [...round.undecided, reason] }], last: round }
    }
    all.push(summary)
  }
}

/** Removes the node of the audit at its end. After `hurry`, gives up on silent servers sooner. */
const removeOwnNode = async (client: Client, path: string, timeoutMs: number, hurry: AbortSignal | undefined): Promise<void> => {
  try {
    if (hurry?.aborted !== true) return await removeAuditNode(client, path, timeoutMs, hurry)
  } catch (error) {
    if (hurry?.aborted !== true) throw error
  }
  await removeAuditNode(client, path, Math.min(timeoutMs, hurriedReplyMaxMs))
}

/**
 * Runs an audit. All its nodes are below a new node, which is removed at the end.
 * @throws NotAudited if the ensemble cannot be audited, or the reason of the signal if there is no history yet
 */
export const auditLive = async (options: LiveOptions): Promise<LiveReport> => {
  const { hosts, root, timeoutMs, signal, hurry, progress, warn } = options
  const given = addressesIn(hosts, root)
  const replyMaxMs = Math.min(timeoutMs, firstReplyMaxMs)
  progress("connecting")
  if (options.access.tls === undefined) await refuseAliases(given.addresses, replyMaxMs, signal)
  const { servers, access } = await connectToAll(given.names, options.access, replyMaxMs, signal)
  const opened = [...servers]
  let path: string | undefined
  try {
    const connectString = given.names.join(",")
    const marking = await openSession(connectString, access, timeoutMs, signal, longTimeoutMs)
    opened.push({ name: connectString, client: marking })
    const client = await openSession(connectString, access, timeoutMs, signal)
    opened.push({ name: connectString, client })
    await handleOtherAudits(client, given.parent, options)
    const own = auditPath(given.parent)
    const checking = await openSession(connectString, access, timeoutMs, signal)
    await checkParent(checking, own, replyMaxMs).finally(() => closeSessions([{ name: connectString, client: checking }]))
    path = own
    try {
      await replyTo(`create ${path}`, createAuditNode(marking, path), timeoutMs, signal)
    } catch (error) {
      // The request may still be under way. It is executed before the session ends, so the node cannot appear after its removal.
      await closeSessions([{ name: connectString, client: marking }])
      throw error
    }
    await createProbes(servers, path, timeoutMs, signal)
    const missing = new Map(await missingOn(servers, access, path, replyMaxMs))
    if (access.unknown?.has("sync") === true) missing.set("syncs", "the servers do not support sync")
    const configuration = await configurationOf(client, timeoutMs, signal)
    const targets = targetsFrom(configuration, given.addresses)
    const unnamed = Math.max(0, membersIn(configuration).length - targets.length)
    const comparesNoTrees = targets.length === 1 && unnamed > 0
    const inapplicable = [...inapplicableWithout([...missing.keys()]), ...(comparesNoTrees ? ["SameTree" as const] : [])]
    const { all, last } = await playRounds(client, path, options.roundSeconds ?? defaultRoundSeconds, {
      ...options,
      access,
      longTimeoutMs,
      inapplicable,
      servers,
      targets,
      features: allFeatures.filter((feature) => !missing.has(feature)),
    })
    const recorded = { histories: last.histories, last: last.last, living: last.last?.sessions }
    await options.save?.(recorded)
    const faults = sum(all.map((round) => Object.fromEntries(round.faults)))
    const undecided = [...new Set(all.flatMap((round) => round.undecided))]
    const lacksFaults = options.faults.length > 0 && Object.keys(faults).length === 0 && undecided.length === 0
    return {
      servers: targets,
      unnamed,
      rounds: all.length,
      totals: sum(all.map(({ totals }) => totals)) as Totals,
      faults,
      nodes: last.last?.nodes.size ?? null,
      unchecked: [
        ...(unnamed > 0 ? [`the replies and the tree of ${counted(unnamed, "more server")} of the ensemble, which you did not name`] : []),
        ...(access.unknown?.has("getACL") === true ? ["ACLs: the servers do not support getACL"] : []),
        ...Array.from(missing, ([feature, reason]) => `${featureNames[feature]}: ${reason}`),
      ],
      // Earlier rounds have only accepted violations. They come last, because their histories are gone.
      violations: [...last.violations, ...all.slice(0, -1).flatMap(({ violations }) => violations)],
      exercised: sum(all.map(({ exercised }) => exercised)),
      inapplicable,
      undecided: lacksFaults ? ["no fault has begun; use more --seconds, or a shorter --fault-pause"] : undecided,
      recorded,
    }
  } finally {
    progress("removing the nodes of the audit")
    const { client } = opened.at(-1) as Server
    const left = path
    if (left !== undefined)
      await removeOwnNode(client, left, timeoutMs, hurry).catch((error: unknown) =>
        warn(`${left} could not be removed: ${messageOf(error)}. The option --clean of the next audit removes it`),
      )
    await closeSessions(opened)
  }
}
