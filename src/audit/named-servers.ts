/** The servers that a user names to audit a running ensemble. */
import { lookup } from "node:dns/promises"
import { setTimeout as sleep } from "node:timers/promises"
import { type ConnectString, parseConnectString } from "../client/protocol/connect-string.ts"
import { type Address, formatAddress } from "../wire/address.ts"
import { NotAudited } from "./not-audited.ts"

/** Parses a connect string. @throws NotAudited if it is invalid, or names a server twice, which would then be compared with itself */
export const namedServers = (text: string): ConnectString => {
  const target = parseConnectString(text)
  if (typeof target === "string") throw new NotAudited(target)
  const names = target.servers.map(formatAddress)
  if (target.servers.some(({ host }) => host.includes(";"))) throw new NotAudited(`${text}: separate the servers with commas`)
  const repeated = names.find((name, index) => names.indexOf(name) < index)
  if (repeated !== undefined) throw new NotAudited(`${text} names ${repeated} twice: name each server of the ensemble once`)
  return target
}

/** Only for connections without TLS, where no proxy can tell two names apart. @throws NotAudited if two names have the same address */
export const refuseAliases = async (servers: readonly Address[], withinMs: number, signal?: AbortSignal): Promise<void> => {
  // The client reports an unknown name, a silent resolver and an interruption, with the remedy.
  const unresolved = sleep(withinMs, [], { ref: false, signal })
  const found = await Promise.all(servers.map(({ host }) => Promise.race([lookup(host, { all: true }), unresolved]).catch(() => [])))
  const owners = new Map<string, Address>()
  for (const [index, server] of servers.entries())
    for (const { address } of found[index]!) {
      const resolved = formatAddress({ host: address, port: server.port })
      const owner = owners.get(resolved) ?? server
      if (owner !== server)
        throw new NotAudited(
          `${formatAddress(owner)} and ${formatAddress(server)} are both ${resolved}: name each server of the ensemble once`,
        )
      owners.set(resolved, server)
    }
}

/** The remedies for a server that creates no session, by the reason in the message of the client. The first match counts. */
const remedies: readonly (readonly [reason: RegExp, remedy: string])[] = [
  [/ENOTFOUND|EAI_AGAIN/, "Check the host name"],
  [/ECONNREFUSED/, "Check that the server runs, and that this is its clientPort"],
  [/EHOSTUNREACH|ENETUNREACH|ETIMEDOUT|: no reply/, "Check the address, and that a firewall permits the connection"],
  [/certificate|SSL|TLS/i, "Check the TLS properties in --client-configuration, and that this is the server's secureClientPort"],
  [
    /close[ds] the connection|ECONNRESET|invalid/,
    "Check that this is its clientPort, and that maxClientCnxns permits more connections. A secureClientPort needs --client-configuration with zookeeper.client.secure=true",
  ],
]

/** Adds the remedy to the message of a client that could not connect. */
export const withRemedy = (message: string): string => {
  const remedy = remedies.find(([reason]) => reason.test(message))?.[1]
  return remedy === undefined ? message : `${message}. ${remedy}`
}
