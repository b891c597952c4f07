/**
 * Asks other servers if they run in standalone mode, and warns of those that have newer data. `Bootstrap` in src/protocol/extensions/bootstrap/bootstrap.ts explains why a new
 * ensemble must wait for them.
 */
import type { ServerId } from "../../../base/ensemble.ts"
import { format, type Zxid } from "../../../base/zxid.ts"
import type { Output } from "../../../protocol/server/state.ts"
import { parseSrvr } from "../../administration/srvr.ts"
import { askWord, reachableAddress } from "../../administration/word-client.ts"
import type { Address, ServerLine } from "../../config/server-line.ts"
import type { Log } from "../../log/log.ts"
import type { System } from "../../system/system.ts"

/** The pause between two warnings about the same standalone server. */
const warnEveryMs = 60_000

/**
 * The address at which a member serves clients. If its `server.N` line does not contain this address, assumes the host of the line and this
 * server's client port (`own`).
 */
export const clientAddress = (lines: readonly ServerLine[], id: ServerId, own: Address | null): Address | undefined => {
  const line = lines.find((one) => one.id === id)
  const client = line?.client ?? own
  if (line === undefined || client === null) return undefined
  // A server that listens on a wildcard address is reached at the host of its line.
  const hasHost = line.client !== null && reachableAddress(line.client).host === line.client.host
  return { host: hasHost ? client.host : line.host, port: client.port }
}

/** Parses an answer to `srvr`. Returns the last zxid of a standalone server, and undefined for every other server. */
const standaloneZxid = (answer: string): Zxid | undefined => {
  const status = parseSrvr(answer)
  return status?.mode === "standalone" ? status.zxid : undefined
}

export type StandaloneMembers = {
  /** Returns the last zxids of the servers that run in standalone mode. */
  readonly ask: (output: Extract<Output, { _tag: "AskStandalone" }>) => Promise<Readonly<Record<ServerId, Zxid>>>
  /** Warns that the election waits for a standalone server: at first, and then every minute. */
  readonly warn: (output: Extract<Output, { _tag: "AwaitStandalone" }>) => void
}

/** `clientsOf` returns the address at which a member serves clients; undefined if it is not known. */
export const standaloneMembers = (clientsOf: (id: ServerId) => Address | undefined, log: Log, system: System): StandaloneMembers => {
  const warnedAtMs = new Map<ServerId, number>()
  return {
    ask: async ({ servers, withinMs }) => {
      const answers = servers.map(async (id) => {
        const address = clientsOf(id)
        const zxid = address === undefined ? undefined : standaloneZxid(await askWord("srvr", address, withinMs, system).catch(() => ""))
        return zxid === undefined ? [] : [[id, zxid] as const]
      })
      return Object.fromEntries((await Promise.all(answers)).flat())
    },
    warn: ({ server, zxid }) => {
      const now = system.clock.now()
      const last = warnedAtMs.get(server)
      if (last !== undefined && now - last < warnEveryMs) return
      warnedAtMs.set(server, now)
      if (last === undefined) {
        const address = clientsOf(server)
        const place = address === undefined ? "an unknown address" : `${address.host} port ${address.port}`
        const what = `server ${server} runs in standalone mode at ${place} and has newer data, up to ${format(zxid)}`
        log(
          "WARN",
          `${what}; waiting until server ${server} restarts as a member of the ensemble, because its data would be lost otherwise`,
        )
      } else {
        const remedy = `restart server ${server} with the server.N lines of the ensemble`
        const loss = "if that server is lost for good, restart all servers that log this line, and run `zkServer.sh continue` on them"
        log("WARN", `still waiting for server ${server}, which has newer data, up to ${format(zxid)}; ${remedy}; ${loss}`)
      }
    },
  }
}
