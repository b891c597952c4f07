/** Reads the members of a running ensemble from the node /zookeeper/config. (Apache: QuorumMaj.toString.) */
import type { Client } from "../../client/client.ts"
import { isClientError } from "../../client/failure.ts"
import { readServerLine, type ServerLine } from "../../server/config/server-line.ts"
import { type Address, formatAddress, isWildcard } from "../../wire/address.ts"
import { NotAudited } from "../not-audited.ts"

const configPath = "/zookeeper/config"

/** The members in the text of a configuration. */
export const membersIn = (text: string): readonly ServerLine[] =>
  text.split("\n").flatMap((line, index) => {
    const [, id, value = ""] = /^server\.(\d+)=(.*)$/.exec(line.trim()) ?? []
    const parsed = id === undefined ? undefined : readServerLine(Number(id), value, index + 1)
    return parsed === undefined || parsed._tag === "Wrong" ? [] : [parsed.value]
  })

/** Reads the members of the ensemble to which a client is connected. @throws NotAudited if there are none */
export const readMembers = async (client: Client, target: string): Promise<readonly ServerLine[]> => {
  const found = await client.ask({ _tag: "getData", path: configPath, watch: false }).catch((error: unknown) => {
    throw isClientError(error) ? new NotAudited(`${target}: the members of the ensemble cannot be read: ${error.message}`) : error
  })
  const members = membersIn(new TextDecoder().decode(found.data ?? new Uint8Array(0)))
  if (members.length > 0) return members
  throw new NotAudited(`${target}: ${configPath} names no members, so this is a standalone server. Only an ensemble has observers`)
}

/** The address at which clients reach a member; undefined if the configuration does not contain it. */
export const clientAddressOf = ({ client, host }: ServerLine): Address | undefined =>
  client === null ? undefined : { host: isWildcard(client.host) ? host : client.host, port: client.port }

/**
 * The addresses of the servers to compare. If the user names only one server, and the configuration contains the client addresses of all
 * members, these are all members.
 */
export const comparedAddresses = (named: readonly Address[], members: readonly ServerLine[]): readonly string[] => {
  const configured = members.flatMap((member) => clientAddressOf(member) ?? [])
  return (named.length === 1 && configured.length === members.length ? configured : named).map(formatAddress)
}
