/** The commands of the AdminServer. (Apache: server.admin.Commands.) */
import { format, type Zxid } from "../../base/zxid.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import { countsOf } from "../../store/tree/reading.ts"
import { digestVersion } from "../../store/tree/txn.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import type { ServerLine } from "../config/server-line.ts"
import { type MayRead, membersPath } from "./callers.ts"
import { environment } from "./environment.ts"
import { decimal, type FieldValue, type Json, jsonPieces, longList, longObject } from "./json.ts"
import { loadReport } from "./load-report.ts"
import { monitorEntries, phaseOf } from "./measurements.ts"
import { mean } from "../log/metrics.ts"
import { configurationOf, connectionObject, ephemeralsBySession, lastSnapshot, withoutSecrets } from "./reports.ts"
import { okToStop, diskFailure, isServing, learnersOf, notServing, type ServerStatus, shownZxid } from "./server-status.ts"
import { versionText } from "./version.ts"
import { wrongDigestText } from "./wrong-digest.ts"
import { memoryWarning } from "./memory-warning.ts"

type View = { readonly [name: string]: Json }

/**
 * The client address of a server. This process knows its own client address. For each other server, it knows only the client address in the
 * `server.N` line. If that line has no client address, the text is empty.
 */
const clientText = ({ config: { settings, own } }: ServerStatus, { id, client }: ServerLine): string => {
  const address = id === own?.id ? settings.service.clientPort.plain : client
  return address === null ? "" : formatAddress(address)
}

/** `leader`: the current leader. A standalone server returns an error. */
const leaderOf = ({ ensemble, service, config: { own, settings } }: ServerStatus): View => {
  if (ensemble === null || own === null || service.mode() === "read-only") return { error: "server is not initialized" }
  const { role, leader } = ensemble.state().zab
  const id = role === "LEADING" ? own.id : leader
  const line = settings.servers.find((server) => server.id === id)
  return { is_leader: role === "LEADING", leader_id: id, leader_ip: line?.host ?? "" }
}

/** `voting_view`: the voting members. */
const membersOf = (status: ServerStatus): View => {
  const { own, settings } = status.config
  if (own === null || status.service.mode() === "read-only") return { current_config: {} }
  const voting = settings.servers.filter(({ role }) => role === "participant")
  return {
    current_config: new Map(
      voting.map((server): readonly [string, Json] => [
        String(server.id),
        {
          server_addresses: [formatAddress({ host: server.host, port: server.quorumPort })],
          election_addresses: [formatAddress({ host: server.host, port: server.electionPort })],
          client_address: clientText(status, server),
          learner_type: server.role,
        },
      ]),
    ),
  }
}

/** `observers`: the synchronized observers of this leader. */
const observersOf = ({ ensemble, replica }: ServerStatus): View => {
  const { epoch, counter } = lastZxid(replica().tree)
  const synced = ensemble === null ? [] : learnersOf(ensemble).filter(({ role, isSynced }) => role === "observer" && isSynced)
  const observers = synced.flatMap(({ id }): readonly Json[] => {
    const connection = ensemble?.connections.with(id)
    const traffic = connection?.traffic()
    if (connection === undefined || traffic === undefined) return []
    return [
      {
        remote_socket_address: `/${connection.remote()}`,
        sid: id,
        established: traffic.establishedAtMs,
        queued_packets_size: connection.queued(),
        packets_received: traffic.packetsReceived,
        packets_sent: traffic.packetsSent,
        requests: traffic.requests,
        // The leader's own last zxid, because the leader sends each committed transaction to the observers immediately.
        last_zxid: (BigInt(epoch) << 32n) | BigInt(counter),
      },
    ]
  })
  return { synced_observers: synced.length, observers }
}

/**
 * The fields for the addresses of a server. In ZooKeeper, a server can have several addresses. Here it always has one. (MultipleAddresses.)
 */
const addressesOf = (address: Address): Json => {
  const text = formatAddress(address)
  return {
    empty: false,
    all_addresses: [text],
    all_reachable_addresses: [text],
    one: text,
    reachable_address: text,
    wildcard_addresses: [`0.0.0.0:${address.port}`],
    all_ports: [address.port],
    all_host_strings: [address.host],
    all_reachable_addresses_or_all: [text],
    reachable_or_one: text,
  }
}

/** `zabstate`: the server's phase and last transaction. */
const zabState = (status: ServerStatus): View => {
  const { ensemble, service, config } = status
  const { own, settings } = config
  const mode = service.mode()
  if (ensemble === null || own === null || mode === undefined || mode === "read-only") return { voting: false, zabstate: "" }
  const zxid = shownZxid(status)
  const { members } = ensemble.state()
  // Until a reconfiguration adds a server, only its own files list it.
  const isJoining = members?.isUnlisted === true && members.last.version === 0n
  return {
    myid: own.id,
    is_leader: mode === "leader",
    quorum_address: addressesOf({ host: own.host, port: own.quorumPort }),
    election_address: addressesOf({ host: own.host, port: own.electionPort }),
    client_address: clientText(status, own),
    voting: !isJoining && settings.servers.some(({ id, role }) => id === own.id && role === "participant"),
    last_zxid: format(zxid),
    zab_epoch: zxid.epoch,
    zab_counter: zxid.counter,
    zabstate: phaseOf(ensemble),
  }
}

type Fields = { readonly [name: string]: FieldValue }

/** The fields of a response, in order. `runCommand` adds the command's name, and `error` if the command has not set it. */
type Answer = ReadonlyMap<string, FieldValue> | Fields

type Command = {
  /** The names of the command. Responses contain the first one. */
  readonly names: readonly [string, ...string[]]
  readonly run: (status: ServerStatus, parameters: URLSearchParams, mayRead: MayRead) => Answer
  /** True if the command also works while the server serves no clients. */
  readonly always?: true
  /** The four-letter word that opens the command to remote callers who are no operators. Without it, everybody may run the command. */
  readonly word?: string
  /** The part of the answer that everybody gets. */
  readonly runForAll?: (status: ServerStatus) => Answer
  /** The fields with addresses of members, which a client gets only from the node `membersPath`. */
  readonly addresses?: readonly string[]
  /** True if the answer needs current sizes of the data folders. */
  readonly measures?: true
}

const none: Fields = {}

/** Converts a zxid to a 64-bit number. */
const zxidNumber = ({ epoch, counter }: Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

/** Converts each group to a field. The name of the field is the group, and its value is the list of the group's members. */
function* fieldsOf(
  groups: Iterable<readonly [group: bigint | number | string, members: Iterable<bigint | string>]>,
): Generator<[string, FieldValue]> {
  for (const [group, members] of groups) yield [String(group), longList(members)]
}

const sizes = (last: number, min: number, max: number): Json => ({ last_buffer_size: last, min_buffer_size: min, max_buffer_size: max })

const serverFields = (status: ServerStatus): Fields => {
  const { service, replica, stats } = status
  const { counters } = service
  const { tree } = replica()
  const mode = service.mode() ?? ""
  const memory = memoryWarning(status.pool)
  const wrongDigest = wrongDigestText(status)
  const responses = sizes(counters.lastResponseBytes, counters.minResponseBytes, counters.maxResponseBytes)
  const { data, log } = status.disk.sizes()
  return {
    version: versionText,
    read_only: mode === "read-only",
    server_stats: {
      packets_sent: counters.sent,
      packets_received: counters.received,
      fsync_threshold_exceed_count: stats.slowFlushes,
      client_response_stats: responses,
      provider_null: false,
      server_state: mode,
      outstanding_requests: service.outstanding(),
      min_latency: counters.latency.min,
      avg_latency: decimal(mean(counters.latency)),
      max_latency: counters.latency.max,
      data_dir_size: data,
      log_dir_size: log,
      last_processed_zxid: zxidNumber(shownZxid(status)),
      num_alive_client_connections: service.connections().length,
      auth_failed_count: counters.authFailed,
      uptime: Math.round(stats.clocks.elapsedMs() - stats.startedAtMs),
    },
    client_response: responses,
    ...(mode === "leader"
      ? { proposal_stats: sizes(counters.lastProposalBytes, counters.minProposalBytes, counters.maxProposalBytes) }
      : {}),
    node_count: countsOf(tree).znodes,
    ...(wrongDigest === undefined ? {} : { wrong_digest: wrongDigest }),
    ...(memory === undefined ? {} : { memory_warning: memory }),
  }
}

function* connectionObjects({ service }: ServerStatus, isBrief: boolean): Generator<Json> {
  for (const connection of service.connections()) yield connectionObject(connection, isBrief)
}

/** Lists all connections in `connections`, including those with TLS, because the service does not know which connections use TLS. */
const connections = (status: ServerStatus, isBrief: boolean): Fields => ({
  connections: longList(connectionObjects(status, isBrief)),
  secure_connections: [],
})

const setTraceMask = ({ stats }: ServerStatus, parameters: URLSearchParams): Fields => {
  const given = parameters.get("traceMask")
  if (given === null) return { error: "setTraceMask requires long traceMask argument" }
  if (!/^[+-]?\d{1,19}$/.test(given) || BigInt.asIntN(64, BigInt(given)) !== BigInt(given))
    return { error: `setTraceMask requires long traceMask argument, got ${given}` }
  stats.traceMask = BigInt(given)
  return { tracemask: stats.traceMask }
}

/** The commands, sorted by their first name. */
const commands: readonly Command[] = [
  {
    names: ["configuration", "conf", "config"],
    word: "conf",
    run: (status) => {
      const configuration = configurationOf(status)
      return {
        client_port: configuration.clientPort,
        data_dir: configuration.dataDir,
        data_log_dir: configuration.dataLogDir,
        tick_time: configuration.tickTime,
        max_client_cnxns: configuration.maxClientCnxns,
        min_session_timeout: configuration.minSessionTimeout,
        max_session_timeout: configuration.maxSessionTimeout,
        server_id: configuration.serverId,
        client_port_listen_backlog: configuration.clientPortListenBacklog,
      }
    },
  },
  {
    names: ["connection_stat_reset", "crst"],
    word: "crst",
    run: ({ service }) => {
      service.resetConnections()
      return none
    },
  },
  { names: ["connections", "cons"], word: "cons", run: (status) => connections(status, false) },
  {
    names: ["dirs"],
    run: ({ disk }) => ({ datadir_size: disk.sizes().data, logdir_size: disk.sizes().log }),
    measures: true,
  },
  {
    names: ["dump"],
    word: "dump",
    run: (status) => {
      const buckets = [...status.service.localSessionBuckets(), ...status.service.sessionBuckets()]
      const expiring = new Map<number, readonly bigint[]>()
      for (const { expiresAtMs, sessions } of buckets) expiring.set(expiresAtMs, [...(expiring.get(expiresAtMs) ?? []), ...sessions])
      return {
        expiry_time_to_session_ids: longObject(fieldsOf(expiring)),
        session_id_to_ephemeral_paths: longObject(fieldsOf(ephemeralsBySession(status))),
      }
    },
  },
  { names: ["environment", "env", "envi"], word: "envi", run: ({ system }) => environment(system.machine), always: true },
  { names: ["get_trace_mask", "gtmk"], run: ({ stats }) => ({ tracemask: stats.traceMask }), always: true },
  {
    names: ["hash"],
    word: "hash",
    run: ({ stats }) => ({
      digests: stats.digests.map(({ zxid, value }) => ({ zxid: zxidNumber(zxid), digest: value, digest_version: digestVersion })),
    }),
  },
  {
    names: ["initial_configuration", "icfg"],
    word: "icfg",
    run: ({ configurationText }) => ({ initial_configuration: configurationText === null ? null : withoutSecrets(configurationText) }),
  },
  { names: ["is_read_only", "isro"], run: ({ service }) => ({ read_only: service.mode() === "read-only" }) },
  { names: ["last_snapshot", "lsnp"], run: lastSnapshot, measures: true },
  { names: ["leader", "lead"], run: leaderOf, addresses: ["leader_ip"] },
  {
    names: ["monitor", "mntr"],
    run: (status, _, mayRead) => new Map(monitorEntries(status, mayRead)),
  },
  { names: ["observer_connection_stat_reset", "orst"], run: () => none },
  { names: ["observers", "obsr"], run: observersOf, addresses: ["observers"] },
  {
    names: ["ruok"],
    run: (status) => {
      const error = diskFailure(status)
      return error === undefined ? none : { error }
    },
  },
  { names: ["server_stats", "srvr"], run: serverFields, measures: true },
  { names: ["set_trace_mask", "stmk"], word: "stmk", run: setTraceMask, always: true },
  {
    names: ["stat_reset", "srst"],
    word: "srst",
    run: ({ service }) => {
      service.resetCounters()
      return none
    },
  },
  {
    names: ["stats", "stat"],
    word: "stat",
    runForAll: serverFields,
    run: (status) => ({ ...serverFields(status), ...connections(status, true) }),
    measures: true,
  },
  {
    names: ["system_properties", "sysp"],
    word: "envi",
    run: ({ system }) => new Map(Array.from(environment(system.machine)).sort(([one], [other]) => (one < other ? -1 : 1))),
    always: true,
  },
  { names: ["voting_view"], run: membersOf, addresses: ["current_config"] },
  {
    names: ["watch_summary", "wchs"],
    run: ({ service }) => {
      const { connections: watching, paths, watches } = service.watches()
      return { num_connections: watching, num_paths: paths, num_total_watches: watches }
    },
  },
  {
    names: ["watches", "wchc"],
    word: "wchc",
    run: ({ service }) => ({ session_id_to_watched_paths: longObject(fieldsOf(service.watchesBySession())) }),
  },
  {
    names: ["watches_by_path", "wchp"],
    word: "wchp",
    run: ({ service }) => ({ path_to_session_ids: longObject(fieldsOf(service.watchesByPath())) }),
  },
  { names: ["zabstate"], run: zabState, always: true, addresses: ["quorum_address", "election_address", "client_address"] },
]

const byName = new Map(commands.flatMap((command) => command.names.map((name) => [name, command] as const)))

/** The first name of each command. */
export const commandNames: readonly string[] = commands.map(({ names: [name] }) => name)

/** The short names of the commands. */
export const commandAliases: readonly string[] = commands.flatMap(({ names }) => names.slice(1))

/** True if the sizes of the data folders must be measured before this command runs. */
export const measuresFolders = (name: string): boolean => byName.get(name)?.measures === true

/** The commands that only zoocheck has. Their answers take some time. */
const awaitedCommands = new Map<string, (status: ServerStatus) => Promise<Fields & { readonly error: string | null }>>([
  ["load", async (status) => (isServing(status) ? { ...(await loadReport(status)), error: null } : { error: notServing })],
  ["ok_to_stop", (status) => okToStop(status).then((answer) => ({ ...answer, error: answer.verdict === "yes" ? null : answer.reason }))],
])

export const awaitedCommandNames: readonly string[] = [...awaitedCommands.keys()]

/** Runs one of these commands; undefined for another name. Its refusal has the status 503, because probes and `curl --fail` read no JSON. */
export const runAwaitedCommand = (name: string, status: ServerStatus) =>
  awaitedCommands
    .get(name)?.(status)
    .then(({ error, ...fields }) => ({
      status: error === null ? 200 : 503,
      body: jsonPieces(longObject(Object.entries({ ...fields, command: name, error }))),
    }))

/** The four-letter word that a command needs; undefined if everybody may run it. */
export const wordOf = (name: string): string | undefined => (name === "load" ? name : byName.get(name)?.word)

/** True if callers without the command's word get a part of its answer. */
export const hasPublicPart = (name: string): boolean => byName.get(name)?.runForAll !== undefined

/** The response of a command that was not run. */
export const refusalPieces = (command: string, error: string): Generator<string> =>
  jsonPieces(longObject(Object.entries({ command, error })))

/** Runs the command with this name. Returns the response as JSON, in small pieces. If the command fails, `error` contains the reason. */
export function* runCommand(
  name: string,
  parameters: URLSearchParams,
  status: ServerStatus,
  isPublic: boolean,
  mayRead: MayRead,
): Generator<string> {
  const command = byName.get(name)
  if (command === undefined) return yield* refusalPieces(name, `Unknown command: ${name}`)
  if (command.always !== true && !isServing(status)) return yield* refusalPieces(name, notServing)
  const answer = (isPublic ? command.runForAll?.(status) : undefined) ?? command.run(status, parameters, mayRead)
  const fields = new Map<string, FieldValue>(answer instanceof Map ? (answer as ReadonlyMap<string, FieldValue>) : Object.entries(answer))
  for (const field of command.addresses ?? []) if (!mayRead(membersPath)) fields.delete(field)
  fields.set("command", command.names[0])
  if (!fields.has("error")) fields.set("error", null)
  yield* jsonPieces(longObject(fields))
}
