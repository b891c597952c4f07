/** Server addresses in the election handshake: `host:port`, with IPv6 literals in brackets. (Apache: NetUtils.formatInetAddr.) */

/** A server's address. An IPv6 host has no brackets here. */
export type Address = { readonly host: string; readonly port: number }

const portMax = 65_535

/** Characters that a host cannot contain: separators of the format, white space and control characters. */
const invalidInHost = /[\s\p{Cc}|[\]]/u

/** Formats an address. A host with a colon is an IPv6 literal. */
export const formatAddress = ({ host, port }: Address): string => (host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`)

/** Parses the output of `formatAddress`; returns undefined for other text. (Apache: ConfigUtils.getHostAndPort.) */
export const parseAddress = (text: string): Address | undefined => {
  const bracketed = /^\[(.+)\]:(\d{1,5})$/su.exec(text)
  const plain = /^([^:]+):(\d{1,5})$/su.exec(text)
  const [, host = "", digits = ""] = bracketed ?? plain ?? []
  const port = Number(digits)
  return host === "" || invalidInHost.test(host) || port === 0 || port > portMax ? undefined : { host, port }
}

/** True for the wildcard address of IPv4 or IPv6, to which no server can connect. */
export const isWildcard = (host: string): boolean => /^0+(\.0+){3}$/.test(host) || (/^[0:]+$/.test(host) && host.includes(":"))

/** True if a port at the host `later` is open to callers that cannot reach `first`. An empty host stands for all addresses. */
export const isWider = (later: string, first: string): boolean =>
  !isWildcard(first) && (isLoopback(first) ? !isLoopback(later) : later === "" || isWildcard(later))

/** True for `localhost` and the loopback addresses. Other names are not resolved. */
export const isLoopback = (host: string): boolean => /^(?:localhost|[0:]+:1|127(?:\.\d+){3})$/i.test(host)
