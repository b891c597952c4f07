/** Recognizes HTTP requests that come from a loopback address, but on behalf of a remote caller: through a proxy, or from a web page. */
import type { IncomingHttpHeaders } from "node:http"
import { isIP } from "node:net"
import { isLoopback } from "../../wire/address.ts"

/** The address of such a caller. */
export const unknownAddress = "0.0.0.0"

/** Other loopback addresses do not count, because the proxy of a service mesh forwards remote callers from one of them. */
export const localAddresses: ReadonlySet<string> = new Set(["127.0.0.1", "0:0:0:0:0:0:0:1"])

/** The headers that reverse proxies add. Their values prove nothing, because the caller can send them too. */
const proxyHeaders = ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-real-ip"]

/** The loopback names of RFC 6761, and those in the hosts files of Linux distributions. */
const loopbackNames = /^(?:(?:.+\.)?localhost|localhost[46]?(?:\.localdomain[46]?)?|ip6-localhost|ip6-loopback)$/

const normalized = (name: string): string => name.toLowerCase().replace(/\.$/, "")

/** The name or IP address in a Host header; empty if the header is invalid. */
const nameIn = (host: string): string => normalized(URL.parse(`http://${host}`)?.hostname ?? "").replace(/^\[(.*)\]$/, "$1")

/** Names are not resolved, because the owner of a web page can point its name at 127.0.0.1 (DNS rebinding). */
const isOwn = (name: string, ownNames: readonly string[]): boolean =>
  isIP(name) !== 0 || loopbackNames.test(name) || (name !== "" && ownNames.some((own) => normalized(own) === name))

export const namesOtherHost = ({ host = "" }: IncomingHttpHeaders, ownNames: () => readonly string[]): boolean =>
  host !== "" && !isOwn(nameIn(host), ownNames())

/** The address that decides a caller's rights. */
export const callerAddress = (peer: string, headers: IncomingHttpHeaders, ownNames: () => readonly string[]): string =>
  isLoopback(peer) && (proxyHeaders.some((name) => name in headers) || namesOtherHost(headers, ownNames)) ? unknownAddress : peer

/** True if a page of another origin may have made a browser send this request. */
export const mayBeCrossOrigin = ({ host = "", origin, "sec-fetch-site": site, "user-agent": agent }: IncomingHttpHeaders): boolean => {
  if (site !== undefined) return site !== "none" && site !== "same-origin"
  if (origin !== undefined) return URL.parse(origin)?.host !== host.toLowerCase()
  // Without TLS, browsers send Sec-Fetch-Site only to loopback URLs, and the request for an image has no Origin.
  return agent?.startsWith("Mozilla/") === true && !isLoopback(nameIn(host))
}
