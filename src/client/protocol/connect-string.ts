/** Connect strings: `host:port,host:port/chroot`. (Apache: client.ConnectStringParser.) */
import { type Address, parseAddress } from "../../wire/address.ts"
import { pathProblem } from "./path.ts"

/** The parts of a connect string. */
export type ConnectString = {
  readonly servers: readonly Address[]
  /** The path of the node that is the client's root; empty if there is none. */
  readonly chroot: string
}

const defaultPort = 2181

/** Parses an address. The port may be missing. An IPv6 address without a port may also lack its brackets. */
const parseServer = (text: string): Address | undefined => {
  const bare = /^\[(.+)\]$/su.exec(text)?.[1] ?? text
  const withoutPort = text.startsWith("[") ? text.endsWith("]") : !text.includes(":") || text.split(":").length > 2
  return parseAddress(withoutPort ? `${bare.includes(":") ? `[${bare}]` : bare}:${defaultPort}` : text)
}

/** Parses a connect string. If the connect string is invalid, returns a description of the problem. */
export const parseConnectString = (text: string): ConnectString | string => {
  if (typeof text !== "string") return "the connect string must be a string: write host:port,host:port/chroot"
  const slash = text.indexOf("/")
  const chroot = slash === -1 || slash === text.length - 1 ? "" : text.slice(slash)
  const wrong = chroot === "" ? undefined : pathProblem(chroot)
  if (wrong !== undefined) return `the chroot ${JSON.stringify(chroot)} ${wrong}`
  const names = (slash === -1 ? text : text.slice(0, slash))
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "")
  if (names.length === 0) return `${JSON.stringify(text)} names no server: write host:port,host:port/chroot`
  const servers: Address[] = []
  for (const name of names) {
    const server = parseServer(name)
    if (server === undefined) return `${JSON.stringify(name)} is not a server address: write host:port, with a port from 1 to 65535`
    servers.push(server)
  }
  return { servers, chroot }
}
