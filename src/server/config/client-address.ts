/**
 * Finds the address at which a server serves clients, for commands that only connect to it. Another user than the server's may run them, so
 * files such as `myid` or those with passwords may be unreadable, and mistakes in other settings do not matter. (Apache: zkServer.sh status.)
 */
import { networkInterfaces } from "node:os"
import { join } from "node:path"
import type { Ensemble, ServerId } from "../../base/ensemble.ts"
import type { Network } from "../../platform/network.ts"
import { readMyId, withMisnamedFolders } from "./data-folders.ts"
import { readBytes, textOf, textReaderOf } from "../../platform/small-files.ts"
import type { System } from "../system/system.ts"
import { type Environment, propertiesOf } from "./java-properties.ts"
import type { Address, ServerLine } from "./server-line.ts"
import type { TlsSettings } from "./service-settings.ts"
import { problemLine } from "./settings-reader.ts"
import { parseZooCfg } from "./zoo-cfg.ts"

/** An address with the TLS settings of the server; `tls` is null if the port accepts connections without TLS. */
export type ClientAddress = {
  readonly address: Address
  readonly tls: TlsSettings | null
  /** Missing unless the files show the members, and which of them this server is. */
  readonly members?: { readonly ensemble: Ensemble; readonly servers: readonly ServerLine[]; readonly self: ServerId } | undefined
}

/** True if the host name or address belongs to this machine. */
const isOwnHost = async (host: string, network: Network): Promise<boolean> => {
  const found = await network.addressesOf(host).catch(() => [])
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address))
  return found.some((address) => own.includes(address))
}

const distinct = (lines: readonly ServerLine[]): readonly Address[] => [
  ...new Map(lines.flatMap(({ client }) => (client === null ? [] : [[`${client.host} ${client.port}`, client] as const]))).values(),
]

/**
 * The client address of the server that runs on this machine, from the `server.N` lines. If the id of the server is unknown, only one address
 * may be possible. `port` is the value of clientPort, which the lines must not contradict.
 */
const addressInLines = async (lines: readonly ServerLine[], port: number | undefined, network: Network): Promise<Address | undefined> => {
  const possible = lines.filter(({ client }) => client !== null && (port === undefined || client.port === port))
  if (distinct(possible).length <= 1) return distinct(possible)[0]
  const isOwn = await Promise.all(possible.map(({ host }) => isOwnHost(host, network)))
  const own = distinct(possible.filter((_line, at) => isOwn[at] === true))
  return own.length === 1 ? own[0] : undefined
}

/** Returns the address, or the lines of an error message if the configuration file does not show it. */
export const findClientAddress = async (
  file: string,
  environment: Environment,
  system: System,
): Promise<ClientAddress | readonly string[]> => {
  const bytes = readBytes(file, system)
  if ("wrong" in bytes) return [`${file}: ${bytes.wrong}`]
  const { given: properties, all: systemProperties } = propertiesOf(environment)
  const { config, found, problems } = parseZooCfg(file, textOf(bytes), { properties, readFile: textReaderOf(system), systemProperties })
  const { service, servers } = found
  const path = join(withMisnamedFolders(found, bytes.toString("latin1"), system.files).settings.dataDir, "myid")
  const myid = readBytes(path, system)
  const own = "wrong" in myid ? undefined : readMyId({ path, text: textOf(myid) }, { servers, file }).value
  const { plain, secure } = service.clientPort
  const address =
    (await addressInLines(own === undefined ? servers : [own], own === undefined ? plain?.port : undefined, system.network)) ?? plain
  const members = config && own && { ensemble: config.ensemble, servers, self: own.id }
  if (address !== null && !found.keepsTlsOnly) return { address, tls: null, members }
  if (secure !== null) return { address: secure, tls: service.tls, members }
  const unknown = "wrong" in myid && servers.some(({ client }) => client !== null)
  return [
    ...problems.map(problemLine),
    ...(unknown
      ? [`${path}: ${myid.wrong}, so it is unknown which server of ${file} runs here; make the file readable, or set clientPort`]
      : []),
  ]
}
