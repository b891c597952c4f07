/** Finds out if a host name or an address belongs to this machine. */
import type { System } from "../system/system.ts"

/** Only an attempt to listen also covers the addresses that no interface lists, such as 127.0.0.2. */
export const isOwnHost = ({ network }: System, host: string): Promise<boolean> =>
  new Promise((resolve) => {
    const server = network.createServer({}, (socket) => socket.destroy())
    server.once("error", () => resolve(false))
    server.listen({ host, port: 0 }, () => server.close(() => resolve(true)))
  })
