/**
 * The operator of a run with the condition `administration`. While faults occur, it reads reports and backups from the AdminServer. At the end, it
 * restores one of these backups during further faults, and repeats the command until it succeeds, as docs/backup.md describes it.
 */
import { request } from "node:http"
import { connect } from "node:net"
import { setTimeout as sleep } from "node:timers/promises"
import { ask, statusOf } from "../../../../src/audit/live/clients/status.ts"
import type { Random } from "../../../../src/base/random.ts"
import { compare, format, parse, zero } from "../../../../src/base/zxid.ts"
import { commandNames } from "../../../../src/server/administration/commands.ts"
import { treeReplica } from "../../../../src/store/storage/replica.ts"
import { readSnapshotFrom, SummedInput } from "../../../../src/store/storage/snapshot-frame.ts"
import { contentOf, type Znode } from "../../../../src/store/tree/content.ts"
import { kind, type Kind, kindOf } from "../../../../src/store/tree/owner.ts"
import { readWith } from "../../../../src/wire/input.ts"
import { pick } from "../../../engine/ensembles.ts"
import type { Stage } from "../../../rounds/round.ts"
import type { Violation } from "../checks/properties.ts"
import type { SimulatedEnsemble, SimulatedMember } from "../ensemble.ts"
import { settingsOfSuperUser, superUser } from "../service/clients/users.ts"
import type { Endpoint } from "../system/network.ts"
import { isTroubled } from "../troubles.ts"
import { ofServer, type SimulatedFault } from "./faults.ts"
import { violation } from "../../../engine/violation.ts"

export const [adminPort, metricsPort] = [8080, 7000]
const configPath = "/zookeeper/config"

/** The lines of zoo.cfg. The metrics of the process are left out, because they describe the real one, so that a repeated run would differ. */
export const administrationLines = [
  ...settingsOfSuperUser,
  "admin.enableServer=true",
  "admin.rateLimiterIntervalInMS=0",
  "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
  "metricsProvider.exportJvmInfo=false",
  "4lw.commands.whitelist=*",
]

/** The reports, except those about the real process, and the reset of counters that other checks read. */
const paths = commandNames.filter((name) => !/^(?:environment|system_properties|stat_reset)$/.test(name)).map((name) => `/commands/${name}`)
const words = ["ruok", "stat", "conf", "cons", "crst", "dump", "dirs", "wchs", "wchc", "wchp", "isro", "hash", "gtmk"]

/** The longest pause between two requests, and between two parts of a response, in ms. */
const pauseMaxMs = 1000
/** The time limit for a restore without faults, in ms. Each node can need transactions of its own, over slow links. */
const restoreMaxMs = (nodes: number): number => 90_000 + 300 * nodes

type Answer = { readonly status: number; readonly zxid: string | undefined; readonly body: Buffer }
type Asking = { readonly port?: number; readonly body?: Buffer; readonly reading?: Random }

/** Sends a request. With `reading`, it pauses or gives up while the response arrives. Returns undefined without a complete response. */
export const send = ({ machine: { host } }: SimulatedMember, path: string, { port = adminPort, body, reading }: Asking = {}) =>
  new Promise<Answer | undefined>((resolve) => {
    const headers = { Authorization: `digest ${superUser}` }
    const options = { host, path, headers, method: body === undefined ? "GET" : "POST", createConnection: () => connect({ host, port }) }
    const sent = request(options, (response) => {
      const parts: Buffer[] = []
      response.on("data", (part: Buffer) => {
        parts.push(part)
        if (reading?.chance(0.02) === true) {
          resolve(undefined)
          sent.destroy()
        } else if (reading?.chance(0.3) === true) {
          response.pause()
          setTimeout(() => response.resume(), reading.skewed(1, pauseMaxMs))
        }
      })
      response.on("error", () => resolve(undefined))
      response.on("end", () =>
        resolve({ status: response.statusCode ?? 0, zxid: response.headers.last_zxid?.toString(), body: Buffer.concat(parts) }),
      )
    })
    sent.on("error", () => resolve(undefined))
    sent.end(body)
  })

/** The field `error` of a response in JSON. It is null after a success. */
const errorIn = ({ body }: Answer): string | null => {
  try {
    return (JSON.parse(body.toString()) as { readonly error: string | null }).error
  } catch {
    return `invalid JSON: ${body.toString().trim()}`
  }
}

const isNotServing = (error: string | null): boolean => /not currently serving/.test(error ?? "")

type Backup = { readonly file: Buffer; readonly zxid: string; readonly nodes: readonly Znode[] }

/** Reads a backup with the transaction `zxid`. Returns its defect if it is not the tree after exactly this transaction. */
const backupIn = (file: Buffer, zxid: string): Backup | string => {
  const input = new SummedInput<number>(function* (offset) {
    return yield offset
  })
  const found = readWith(readSnapshotFrom(input, zero, treeReplica().load), (offset) => file.subarray(offset))
  if (found._tag !== "Snapshot") return `is damaged at byte ${found.offset}: ${found.what}`
  const { nodes, digest } = contentOf(found.state.tree)
  const last = parse(zxid) ?? zero
  // As in ZooKeeper, the mzxid of the configuration is its version, which is no transaction in a new ensemble.
  const later = nodes.find(({ path, stat }) => path !== configPath && [stat.mzxid, stat.pzxid].some((one) => compare(one, last) > 0))
  if (later !== undefined) return `has a later change of ${later.path}`
  if (found.digest?.value !== digest || format(found.digest.zxid) !== zxid) return "has not the digest of this transaction"
  return { file, zxid, nodes }
}

const kindOfNode = ({ stat: { ephemeralOwner } }: Znode): Kind =>
  kindOf(Number(ephemeralOwner >> 32n), Number(BigInt.asIntN(32, ephemeralOwner)))

/**
 * The differences between the nodes of a backup and those after its restore. The servers can remove containers and TTL nodes at once. An ephemeral
 * node is not restored, but it stays as it is if it exists in both trees.
 */
export const restoreProblems = (backup: readonly Znode[], restored: readonly Znode[]): readonly string[] => {
  const byPath = (nodes: readonly Znode[]): ReadonlyMap<string, Znode> => new Map(nodes.map((node) => [node.path, node]))
  const [wanted, present] = [byPath(backup), byPath(restored)]
  const textOf = ({ data, acl, stat }: Znode): string => JSON.stringify([data && [...data], acl, stat.version, String(stat.ephemeralOwner)])
  const problemOf = (former: Znode | undefined, node: Znode | undefined): string | undefined => {
    if (former === undefined) return "is not in the backup"
    if (node === undefined) return kindOfNode(former) === kind.persistent ? "is missing" : undefined
    if ([former, node].every((one) => kindOfNode(one) === kind.ephemeral)) return undefined
    if (textOf(former) !== textOf(node)) return "differs from the backup"
    // Clients create no sequential nodes among the quotas.
    return node.stat.cversion < former.stat.cversion && !`${node.path}/`.startsWith("/zookeeper/")
      ? "would repeat the numbers of sequential nodes"
      : undefined
  }
  return [...new Set([...wanted.keys(), ...present.keys()])].flatMap((path) => {
    const isOwn = path === configPath || path.endsWith("/zookeeper_stats")
    const problem = isOwn ? undefined : problemOf(wanted.get(path), present.get(path))
    return problem === undefined ? [] : [`${path} ${problem}`]
  })
}

/** Creates the operator, who also puts `question` to the servers. `begin` must be called in the process of the clients. */
export const operatorOf = (random: Random, question: (ensemble: SimulatedEnsemble, member: SimulatedMember) => Promise<void>) => {
  const wrong: Violation[] = []
  const backups: Backup[] = []
  const now = { isReading: true }

  const readBackup = async (member: SimulatedMember, asking?: Asking): Promise<Backup | undefined> => {
    const answer = await send(member, "/commands/snapshot", asking)
    if (answer === undefined || (answer.zxid === undefined && isNotServing(errorIn(answer)))) return undefined
    const backup = answer.zxid === undefined ? `is refused: ${errorIn(answer)}` : backupIn(answer.body, answer.zxid)
    if (typeof backup !== "string") return backup
    wrong.push(
      violation("BackupsAreExact", `the backup of server ${member.id} up to ${answer.zxid ?? "now"} ${backup}`, { servers: [member.id] }),
    )
    return undefined
  }

  const read = async (member: SimulatedMember, { troubles }: SimulatedEnsemble): Promise<void> => {
    if (random.chance(0.3)) {
      const backup = await readBackup(member, { reading: random })
      if (backup !== undefined) backups.push(backup)
      return
    }
    if (random.chance(0.3)) return void (await ask(member.clientPort, pick(random, words)))
    const path = pick(random, [...paths, "/metrics", "/commands/snapshot?streaming=false"])
    const askedAtMs = performance.now()
    const answer = await send(member, path, { port: path === "/metrics" ? metricsPort : adminPort, reading: random })
    if (answer?.status === 503 && errorIn(answer)?.includes("read-only") === true) return
    // This status reports a disk that hangs.
    if (answer?.status === 503 && path.endsWith("/ruok") && isTroubled(troubles.all, [member.id], askedAtMs, performance.now())) return
    if (answer === undefined || (answer.status === 200 && (path === "/metrics" || errorIn(answer)?.startsWith("invalid JSON") !== true)))
      return
    wrong.push(
      violation("ReportsSucceed", `server ${member.id} answers ${path} with ${answer.status}: ${answer.body.toString().trim()}`, {
        servers: [member.id],
      }),
    )
  }

  /** Sends the backup to a server. Returns the error, or null after a success. A machine that has lost power does not end the connection. */
  const restoreOn = async (member: SimulatedMember, { file }: Backup, isLate: () => boolean): Promise<string | null> => {
    const process = member.process.running()
    const result: { error?: string | null } = {}
    void send(member, "/commands/restore", { body: file }).then((answer) => (result.error = answer ? errorIn(answer) : "no connection"))
    while (result.error === undefined && member.process.running() === process && !isLate()) await sleep(10)
    return result.error === undefined ? "no answer" : result.error
  }

  /** The functions that wait for the beginning of a backup, by the address of their server. */
  const awaited = new Map<string, () => void>()
  const sent = ({ local }: Endpoint, bytes: Uint8Array): void => {
    if (local.port === adminPort && Buffer.from(bytes).includes("last_zxid")) awaited.get(local.address)?.()
  }
  /** If the header of a backup fills the server's buffer, the nodes wait. After a pause at this moment, new transactions come first. */
  const pausedBackup = ofServer("backup with a pause", {}, (victim, { count }) => {
    const { machine, process } = victim
    awaited.set(machine.host, () => {
      awaited.delete(machine.host)
      count("faults aimed at a backup")
      process.pause()
    })
    void readBackup(victim)
    return () => {
      awaited.delete(machine.host)
      process.resume()
    }
  })

  const closing =
    (faults: readonly SimulatedFault[]): Stage<SimulatedEnsemble, Violation> =>
    async ({ ensemble: { members, note }, disturb, count, untilConverged }) => {
      now.isReading = false
      const backup = backups.length === 0 ? undefined : pick(random, backups)
      if (backup === undefined) return []
      for (const { process } of members) process.start()
      const unsettled = await untilConverged()
      if (unsettled !== undefined) return [unsettled]
      const nodes = backup.nodes.length + ((await statusOf(pick(random, members).clientPort))?.nodes ?? 0)
      let untilMs = Number.POSITIVE_INFINITY
      // A restore is short, so the fault comes soon after its beginning.
      const disturbed = sleep(random.skewed(0, 300))
        .then(() => disturb(faults))
        .then(() => (untilMs = performance.now() + restoreMaxMs(nodes)))
      const isLate = (): boolean => performance.now() > untilMs
      for (let error: string | null | undefined; error !== null; await sleep(random.skewed(1, pauseMaxMs))) {
        const member = pick(random, members)
        note(`server ${member.id} gets the backup up to ${backup.zxid}`, { servers: [member.id] })
        error = await restoreOn(member, backup, isLate)
        count(error === null ? "backups restored" : "restores interrupted")
        // Only a leader of Apache ZooKeeper or of an earlier release cannot restore a backup for a learner.
        if (error !== null && (isLate() || /leader cannot restore/.test(error))) {
          await disturbed
          return [
            violation("BackupsAreRestored", `server ${member.id} does not restore the backup up to ${backup.zxid}: ${error}`, {
              servers: [member.id],
            }),
          ]
        }
      }
      await disturbed
      const differing = await untilConverged()
      if (differing !== undefined) return [differing]
      const problems: Violation[] = []
      for (const member of members) {
        let last = await readBackup(member)
        // An epoch can end at any time, and then no server answers for a moment.
        while (last === undefined && wrong.length === 0 && (await untilConverged()) === undefined) last = await readBackup(member)
        const [first] = restoreProblems(backup.nodes, last?.nodes ?? [])
        if (first !== undefined)
          problems.push(
            violation("BackupsAreRestored", `after the restore of ${backup.zxid}, on server ${member.id} ${first}`, {
              servers: [member.id],
            }),
          )
      }
      return problems
    }

  const begin = async (ensemble: SimulatedEnsemble): Promise<void> => {
    const { members } = ensemble
    // A request does not wait for the one before, which may have gone to a paused server.
    for (; now.isReading; await sleep(random.skewed(1, pauseMaxMs))) {
      void read(pick(random, members), ensemble)
      void question(ensemble, pick(random, members))
    }
  }
  return { begin, sent, pausedBackup, closing, wrong }
}
