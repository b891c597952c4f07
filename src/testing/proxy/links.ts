/** The network between the servers of an ensemble on this machine. Each server has its own proxies to the ports of each other server. */
import { quorumAttempts } from "./calls.ts"
import { noFaults, type Proxy } from "./link-state.ts"
import { openProxy } from "./proxy.ts"

/** The ports in a line `server.N`. */
export type PeerPorts = { readonly quorum: number; readonly election: number }

export type Links = {
  readonly proxies: readonly Proxy[]
  /** The proxies of the connections that `from` opens to `to`. */
  readonly between: (from: number, to: number) => readonly Proxy[]
  /** The ports for server `to` in the configuration of server `from`; undefined if there are no proxies between them. */
  readonly portsOf: (from: number, to: number) => PeerPorts | undefined
  /** Blocks the packets from one server to another where `isDropped` returns true, and ends all other faults. */
  readonly drop: (isDropped: (from: number, to: number) => boolean) => void
  readonly close: () => Promise<void>
}

type Link = { readonly from: number; readonly to: number; readonly quorum: Proxy; readonly election: Proxy }

/** Opens the proxies. `listensLate` returns true for a server that opens its quorum port only when it leads, as Apache's servers do. */
export const openLinks = async (servers: ReadonlyMap<number, PeerPorts>, listensLate = (_id: number): boolean => false): Promise<Links> => {
  const links: Link[] = []
  const linkOf = (from: number, to: number): Link | undefined => links.find((link) => link.from === from && link.to === to)
  for (const from of servers.keys())
    for (const [to, ports] of servers) {
      if (from === to) continue
      const quorum = await openProxy(ports.quorum, { attempts: listensLate(to) ? quorumAttempts : 1 })
      // The server with the larger id calls the other one back. At the address in the handshake, it would bypass the proxies.
      const election = await openProxy(ports.election, { callBackPort: () => linkOf(to, from)?.election.port ?? 0 })
      links.push({ from, to, quorum, election })
    }
  const proxiesOf = (link: Link | undefined): readonly Proxy[] => (link === undefined ? [] : [link.quorum, link.election])
  const proxies = links.flatMap(proxiesOf)
  return {
    proxies,
    between: (from, to) => proxiesOf(linkOf(from, to)),
    portsOf: (from, to) => {
      const link = linkOf(from, to)
      return link === undefined ? undefined : { quorum: link.quorum.port, election: link.election.port }
    },
    drop: (isDropped) => {
      for (const link of links) {
        const state = { ...noFaults, forward: !isDropped(link.from, link.to), backward: !isDropped(link.to, link.from) }
        for (const proxy of proxiesOf(link)) proxy.set(state)
      }
    },
    close: async () => void (await Promise.all(proxies.map((proxy) => proxy.close()))),
  }
}
