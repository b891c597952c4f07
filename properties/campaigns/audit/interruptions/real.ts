/** Interrupts the connections to real server processes. */
import type { Round } from "../../../../src/audit/live/round.ts"
import { Random } from "../../../../src/base/random.ts"
import { interrupted } from "../lies/interrupted.ts"
import { openLyingProxies } from "../lies/proxy.ts"
import { playProxied } from "../lies/round.ts"
import { apacheServers, openEnsemble } from "../../processes/real/ensemble.ts"

/** The implementation of the servers. */
type Kind = "zoocheck" | "apache"

const host = "127.0.0.1"
/** The servers may be slow, because several runs use them at the same time. */
const settings = { tickTime: 500, initLimit: 150, syncLimit: 150 }

/** A run ends after this number of replies and events, so that it has the same work on a busy machine. */
const entriesMax = 500
const secondsMax = 300

/** The servers can be without contact to their leader for longer than that, but sessions are not tested here. */
const silenceMs = 12_000

/** Starts an ensemble. `play` audits it once, and several calls can run at the same time. @throws UsageError if the servers are not installed */
export const startReal = async (kind: Kind, size: number) => {
  const ids = Array.from({ length: size }, (_, index) => index + 1)
  const others = apacheServers(kind === "apache" ? ids : [])
  const options = { participants: size, observers: 0, clientGroups: 0, skipsFlushes: false, others }
  const { members, untilServing, close } = await openEnsemble(options, { settings, recordsFlushes: false })
  const stop = (): Promise<void> => close(false)
  for (const { process } of members) process.start()
  await untilServing(ids).catch(async (error: unknown) => {
    await stop()
    throw error
  })
  const servers = members.map(({ clientPort }) => ({ host, port: clientPort }))
  return {
    stop,
    play: async (seed: number): Promise<Round> => {
      const random = new Random(seed)
      const proxies = await openLyingProxies(servers, undefined, [], (sides) => interrupted(sides, random))
      try {
        return await playProxied({
          host,
          clientPorts: proxies.ports,
          readerPorts: servers.map(({ port }) => port),
          root: `/run-${seed}`,
          seed,
          seconds: secondsMax,
          entriesMax,
          rate: 250,
          sessionTimeoutsMs: [6000, 10_000],
          silenceMs,
          features: ["multis", "syncs", "containers", "observed"],
        })
      } finally {
        await proxies.close()
      }
    },
  }
}
