/** Loads a server's configuration: zoo.cfg, other files whose paths are in zoo.cfg, and `myid`. */
import { join } from "node:path"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import { formatIp } from "../../platform/host-addresses.ts"
import type { Files } from "../../platform/files.ts"
import type { NameService } from "../../platform/network.ts"
import { isLoopback } from "../../wire/address.ts"
import type { Folders } from "../disk/file-steps.ts"
import { foldersOf } from "../disk/folders.ts"
import type { System } from "../system/system.ts"
import { type FoundFile, initialize, readMyId, roleWarning, withMisnamedFolders } from "./data-folders.ts"
import { readBytes, textOf, textReaderOf } from "../../platform/small-files.ts"
import { readSystem, type Services } from "../system/services.ts"
import { type Environment, flagFileProblems, heapWarnings, javaWarnings, propertiesOf } from "./java-properties.ts"
import type { Address, ServerLine } from "./server-line.ts"
import type { ServiceSettings } from "./service-settings.ts"
import { type Problem, problemLine } from "./settings-reader.ts"
import { parseZooCfg, type ServerSettings, type ZooCfg } from "./zoo-cfg.ts"

/** The configuration of an ensemble member. */
export type ServerConfig = {
  /** The path of the configuration file, as the user has written it. */
  readonly file: string
  readonly settings: ZooCfg
  /** This server's `server.N` line. */
  readonly own: ServerLine
  /** Warnings for the log, one line each. */
  readonly warnings: readonly string[]
}

/** The configuration of a standalone server, which needs no `server.N` line. */
export type StandaloneConfig = Pick<ServerConfig, "file" | "warnings"> & { readonly settings: ServerSettings; readonly own: null }

/** The configuration or the data directory is invalid. `lines` contains a line for each problem. */
export class ConfigurationRefused extends Data.TaggedError("ConfigurationRefused")<{
  readonly lines: readonly string[]
}> {}

const refusedFor = (problems: readonly Problem[]): ConfigurationRefused => new ConfigurationRefused({ lines: problems.map(problemLine) })

/** The settings for clients, with the client address from the server's own line, or else from clientPort. */
export const withClientAddress = ({ service, keepsTlsOnly }: ServerSettings, own: ServerLine | undefined): ServiceSettings => ({
  ...service,
  clientPort: { ...service.clientPort, plain: keepsTlsOnly ? null : (own?.client ?? service.clientPort.plain) },
})

/** The warning about a client port in the server's line that stays closed. */
export const closedPortWarning = (file: string, { port }: Address): string =>
  `the members list the client port ${port} for this server, but it stays closed, because the server requires TLS; to admit clients without TLS, set clientPort=${port} in ${file} and restart the server`

const addressText = ({ host, port }: Address): string => `${host}:${port}`

const isWildcard = ({ host }: Address): boolean => host === "0.0.0.0" || host === "::"

const isNumeric = ({ host }: Address): boolean => /^[\d.]+$|:/.test(host)

/** The IP address that a port opens for a host. All loopback addresses count as one, because the same callers reach them. */
const openedFor = async (address: Address, network: NameService): Promise<string | undefined> => {
  const isKnown = isLoopback(address.host) || isNumeric(address)
  const [first] = isKnown ? [address.host] : await network.addressesOf(address.host).catch(() => [])
  return first && (isLoopback(first) ? "localhost" : formatIp(first))
}

const opensSame = async (one: Address, other: Address, network: NameService): Promise<boolean> => {
  const [first, second] = await Promise.all([openedFor(one, network), openedFor(other, network)])
  return first !== undefined && first === second
}

/**
 * Returns a problem if the server's line and clientPort contain different client addresses. If both hosts mean the same interface,
 * the problem is only a warning (`isWarning` is true). (Apache: QuorumPeerConfig.setupClientPort.)
 */
const clientProblem = Effect.fnUntraced(function* (
  { file, service }: Pick<ZooCfg, "file" | "service">,
  own: ServerLine,
  { network }: System,
): Effect.fn.Return<(Problem & { readonly isWarning: boolean }) | null> {
  const client = service.clientPort.plain
  if (client === null || own.client === null || (client.port === own.client.port && isWildcard(client))) return null
  if (addressText(client) === addressText(own.client)) return null
  const listed = own.client
  const isWarning = client.port === listed.port && (yield* Effect.promise(() => opensSame(client, listed, network)))
  return {
    file,
    line: own.line,
    key: `server.${own.id}`,
    wrong: `serves clients at ${addressText(own.client)}, but clientPort is ${addressText(client)}`,
    right: isWarning ? "using this line" : "use the same address in both, or remove clientPort",
    isWarning,
  }
})

/** The problem if a standalone server has no client port: no client could connect to such a server. */
const missingClientPort = (file: string): Problem => ({
  file,
  line: null,
  key: "clientPort",
  wrong: "is not set, and the configuration lists no other server",
  right: "add a line like clientPort=2181, or one like server.1=zoo1.example.org:2888:3888 for each server of an ensemble",
})

/**
 * Returns a problem for each missing data folder if `datadir.autocreate` is false. A folder can be missing because its disk is not mounted.
 */
const missingFolders = (file: string, { createsFolders }: ServerSettings, folders: Folders, files: Files): readonly Problem[] =>
  createsFolders
    ? []
    : Object.values(folders)
        .filter((folder, at, all) => all.indexOf(folder) === at && !files.fs.existsSync(folder))
        .map((folder) => ({
          file,
          line: null,
          key: "datadir.autocreate",
          wrong: `is false, and there is no folder ${folder}`,
          right: "create it, or mount its disk",
        }))

const containsFile = (folder: string, name: RegExp, files: Files): boolean => {
  try {
    return files.fs.readdirSync(folder).some((one) => name.test(one))
  } catch {
    return false
  }
}

/**
 * Returns a problem if there is no data and `db.autocreate` is false. For example, the data is missing if the wrong disk is mounted.
 * (Apache: FileTxnSnapLog.restore.)
 */
const missingDatabase = (
  file: string,
  { createsDatabase, dataDir }: ServerSettings,
  { data, log }: Folders,
  files: Files,
): readonly Problem[] => {
  if (
    createsDatabase ||
    containsFile(data, /^snapshot\./, files) ||
    containsFile(log, /^log\./, files) ||
    files.fs.existsSync(join(dataDir, initialize))
  )
    return []
  return [
    {
      file,
      line: null,
      key: "db.autocreate",
      wrong: `is false, and there is no database in ${data}`,
      right: `mount the disk with the database, or create an empty file ${join(dataDir, initialize)} for a new server`,
    },
  ]
}

const memoryWarnings = (
  file: string,
  { memoryLimitBytes }: ServerSettings,
  environment: Environment,
  { machine }: System,
): readonly string[] => {
  if (memoryLimitBytes === null) return heapWarnings(environment)
  if (memoryLimitBytes <= machine.memoryBytes()) return []
  const right = `using ${Math.floor(machine.memoryBytes() / 2 ** 20)}`
  return [problemLine({ file, line: null, key: "memoryLimitMb", wrong: "exceeds the memory of this machine or container", right })]
}

const keptMemoryWarning =
  "the optional package koffi is missing, so freed memory stays in the process, which can exceed its memory limit; install zoocheck again with npm install --include=optional"

/** Reads the configuration file. `byBytes` is its content decoded as ISO-8859-1, as in ZooKeeper. */
const readConfiguration = (
  file: string,
  system: System,
): Effect.Effect<{ readonly text: string; readonly byBytes: string }, ConfigurationRefused> =>
  Effect.suspend(() => {
    const found = readBytes(file, system)
    if (!("wrong" in found)) return Effect.succeed({ text: textOf(found), byBytes: found.toString("latin1") })
    const right = found.isAbsent
      ? "give the path of a server's configuration, like zoo.cfg; conf/zoo_sample.cfg is a template"
      : "name a file like zoo.cfg that this user can read"
    return Effect.fail(refusedFor([{ file, line: null, key: null, wrong: found.wrong, right }]))
  })

/**
 * Loads the configuration in `file`, including Java properties from the environment. If a check fails, the error contains all problems that
 * this check has found, and later checks do not run. Does not write any files.
 */
export const loadServerConfig = Effect.fnUntraced(function* (
  file: string,
  environment: Environment = {},
): Effect.fn.Return<ServerConfig | StandaloneConfig, ConfigurationRefused, Services> {
  const system = yield* readSystem
  const { text, byBytes } = yield* readConfiguration(file, system)
  const { given: properties, all: systemProperties, others: otherProperties, overridden: overriddenProperties } = propertiesOf(environment)
  const prefersIpv6 = systemProperties.get("java.net.preferIPv6Addresses")?.toLowerCase()
  system.network.prefer?.(prefersIpv6 === "true" ? "ipv6first" : prefersIpv6 === "system" ? "verbatim" : "ipv4first")
  const unreadFlags = flagFileProblems(environment)
  if (unreadFlags.length > 0) return yield* refusedFor(unreadFlags)
  const parsed = parseZooCfg(file, text, {
    properties,
    otherProperties,
    overriddenProperties,
    readFile: textReaderOf(system),
    systemProperties,
  })
  if (parsed.config === undefined) return yield* refusedFor(parsed.problems)
  const { settings, warnings: aboutFolders } = withMisnamedFolders(parsed.config, byBytes, system.files)
  const warnings = [
    ...javaWarnings(file, environment, system.files),
    ...memoryWarnings(file, settings, environment, system),
    ...(system.machine.keepsFreedMemory() ? [keptMemoryWarning] : []),
    ...parsed.warnings,
    ...aboutFolders,
  ]
  const folders = foldersOf(settings.dataDir, settings.dataLogDir)
  const missing = missingFolders(file, settings, folders, system.files)
  if (missing.length > 0) return yield* refusedFor(missing)
  const missingData = missingDatabase(file, settings, folders, system.files)
  if (missingData.length > 0) return yield* refusedFor(missingData)

  const path = join(settings.dataDir, "myid")
  if (settings.standalone) {
    const [only] = settings.servers
    // As in ZooKeeper, the client address in the `server.N` line takes effect if `myid` contains N. It also takes effect if clientPort is
    // not set.
    const myid = readBytes(path, system)
    const isOwn = only !== undefined && !("wrong" in myid) && readMyId({ path, text: textOf(myid) }, settings).value === only
    const clients = only === undefined ? null : yield* clientProblem(settings, only, system)
    if (clients !== null && isOwn && !clients.isWarning) return yield* refusedFor([clients])
    const service = withClientAddress(settings, isOwn || settings.service.clientPort.plain === null ? only : undefined)
    if (service.clientPort.plain === null && service.clientPort.secure === null) return yield* refusedFor([missingClientPort(file)])
    if (settings.keepsTlsOnly && only?.client) warnings.push(closedPortWarning(file, only.client))
    const unread = "wrong" in myid ? (myid.isAbsent ? "there is no myid" : `myid ${myid.wrong}`) : undefined
    const reason = unread ?? `myid does not contain the id ${only?.id}`
    const aboutClients =
      clients === null ? [] : [problemLine(isOwn ? clients : { ...clients, right: `using clientPort, because ${reason}` })]
    return { file, settings: { ...settings, service }, own: null, warnings: [...warnings, ...aboutClients] }
  }

  const found = readBytes(path, system)
  const right = "make it a text file that this user can read"
  if ("wrong" in found && !found.isAbsent) return yield* refusedFor([{ file: path, line: null, key: null, wrong: found.wrong, right }])
  const myid: FoundFile = { path, text: "wrong" in found ? null : textOf(found) }
  const { value: own, problems: aboutId } = readMyId(myid, settings)
  if (own === undefined) return yield* refusedFor(aboutId)
  const clients = yield* clientProblem(settings, own, system)
  if (clients !== null && !clients.isWarning) return yield* refusedFor([clients])
  const role = roleWarning(own, settings)
  if (settings.keepsTlsOnly && own.client !== null) warnings.push(closedPortWarning(file, own.client))
  return {
    file,
    settings: { ...settings, service: withClientAddress(settings, own) },
    own,
    warnings: [...warnings, ...(clients === null ? [] : [problemLine(clients)]), ...(role === null ? [] : [role])],
  }
})
