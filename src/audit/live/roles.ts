/** The ids and roles of the audited servers. */
import { parseSrvr } from "../../server/administration/srvr.ts"
import { askWord } from "../../server/administration/word-client.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { type Address, parseAddress } from "../../wire/address.ts"
import { type Access } from "./access.ts"
import type { Target } from "./fault-commands.ts"

const statusTimeoutMs = 2000

/** A line `server.ID=…` of the dynamic configuration. `client` is undefined if the line lacks the client port. */
type Member = {
  readonly id: number
  readonly host: string
  /** The ports for the quorum and for elections. */
  readonly peerPorts: readonly string[]
  readonly client: Address | undefined
}

/** The servers in the content of /zookeeper/config. */
export const membersIn = (configuration: string): readonly Member[] =>
  [...configuration.matchAll(/^server\.(\d+)=(\[[^\]]+\]|[^:]+):([^;\n]*)(?:;(.*))?$/gm)].map(([, id, host = "", rest = "", client]) => ({
    id: Number(id),
    host: host.replace(/^\[|\]$/g, ""),
    peerPorts: rest.split("|").flatMap((one) => /(\d+):(\d+)(?::[a-z]+)?$/i.exec(one)?.slice(1) ?? []),
    // The line may contain only the port.
    client: client === undefined ? undefined : parseAddress(client.includes(":") ? client : `${host}:${client}`),
  }))

/**
 * Finds the ids of servers in the content of /zookeeper/config. A server that is not found there, for example because clients use another
 * host name, gets its position as its id, beginning with 1.
 */
export const targetsFrom = (configuration: string, addresses: readonly Address[]): readonly Target[] => {
  const members = membersIn(configuration)
  const ports = new Set(members.flatMap(({ peerPorts }) => peerPorts))
  const peerPorts = ports.size === 0 ? undefined : [...ports].join(",")
  return addresses.map(({ host, port }, index) => {
    const found = members.filter(
      ({ host: own, client }) => (own === host || client?.host === host) && (client === undefined || client.port === port),
    )
    return { host, port, id: found.length === 1 && found[0] !== undefined ? found[0].id : index + 1, peerPorts }
  })
}

/** The role of a server, such as "leader"; undefined if it is unknown, for example because the server does not allow `srvr`. */
export const roleOf = async (address: Address, { tls }: Access): Promise<string | undefined> => {
  const answer = await askWord("srvr", address, statusTimeoutMs, nodeSystem, tls ?? null).catch(() => "")
  return parseSrvr(answer)?.mode
}
