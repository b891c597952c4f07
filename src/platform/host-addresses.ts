/** The addresses of hosts: looks them up, and formats those of clients. */
import { ADDRCONFIG, lookup as lookupInSystem } from "node:dns"
import { isIP, type LookupFunction, type Socket } from "node:net"

/** Removes the dot that ends an absolute host name, such as `zoo1.example.org.`. Certificates and TLS handshakes contain names without it. */
export const withoutFinalDot = (host: string): string => host.replace(/\.$/, "")

/** Finds all addresses of a host. `found` gets no addresses and the reason if there are none. An address has only itself. */
export const findAddresses = (
  host: string,
  lookup: LookupFunction = lookupInSystem,
  found: (addresses: readonly string[], reason: string) => void,
): void => {
  if (isIP(host) !== 0) return found([host], "")
  // Like `net.connect`, this ignores IPv6 addresses on machines without IPv6.
  lookup(host, { all: true, hints: ADDRCONFIG }, (error, addresses) => {
    // A lookup function of the application may ignore the option `all`.
    const all = Array.isArray(addresses) ? addresses.map(({ address }) => address) : [addresses].filter((one) => typeof one === "string")
    if (error !== null) found([], error.message)
    else found([...new Set(all)], `${host} has no address`)
  })
}

/** The address of a client. */
export type Remote = { readonly address: string; readonly port: number }

/** Formats an IP address like Java: all eight groups of an IPv6 address, and an IPv4 address without the prefix `::ffff:`. (Java: getHostAddress.) */
export const formatIp = (given: string): string => {
  const address = given.replace(/^::ffff:(?=\d+\.)/i, "")
  if (!address.includes(":")) return address
  const [groups = "", zone] = address.split("%")
  const [before = "", after] = groups.split("::")
  const left = before.split(":").filter((group) => group !== "")
  const right = (after ?? "").split(":").filter((group) => group !== "")
  const zeros = Array.from({ length: after === undefined ? 0 : 8 - left.length - right.length }, () => "0")
  const all = [...left, ...zeros, ...right].join(":")
  return zone === undefined ? all : `${all}%${zone}`
}

/** The address of the client; empty if the connection has ended. Reading the address takes a system call. */
export const remoteOf = ({ remoteAddress = "", remotePort = 0 }: Socket): Remote => ({ address: formatIp(remoteAddress), port: remotePort })
