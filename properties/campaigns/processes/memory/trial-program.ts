/** The process of a trial. It judges only by the answers to clients and by /proc, so it treats all server programs alike. */
import { readFileSync } from "node:fs"
import { setTimeout as pause } from "node:timers/promises"
import { createSecureContext } from "node:tls"
import { ask } from "../../../../src/audit/live/clients/status.ts"
import { temporaryFolder } from "../../../../src/testing/cleanup.ts"
import { createLauncher } from "../../../../src/testing/launcher.ts"
import { idsUpTo } from "../../../../src/testing/ports.ts"
import { peakMibOf } from "./container.ts"
import { healthyClient } from "./healthy-client.ts"
import { NotServed, ordinaryLoads, type Site, takeLock } from "./ordinary-loads.ts"
import { pem, type Trial, type TrialResult } from "./trial.ts"

const { load: name, program, size, memoryMib, amounts } = JSON.parse(process.argv[2] ?? "") as Trial
const { prepare, hasTls = false } = ordinaryLoads[name]

/** The time limit for the start, and for each amount. Clients notice a silent server much earlier. */
const stepSeconds = Math.round(180 * Math.max(1, memoryMib / 1024))

const { folder } = temporaryFolder()
const ids = idsUpTo(size)
const plainPort = (id: number): number => 2180 + id
const securePort = (id: number): number => 2280 + id

const launcher = createLauncher({
  folder,
  ports: ids.map((id) => ({ id, clientPort: plainPort(id), quorumPort: 2880 + id, electionPort: 3880 + id })),
  settings: ({ id }) => ({
    tickTime: 2000,
    initLimit: 30,
    syncLimit: 5,
    clientPortListenBacklog: 1024,
    maxClientCnxns: 0,
    "admin.enableServer": false,
    "4lw.commands.whitelist": "ruok,srvr",
    ...(hasTls && {
      secureClientPort: securePort(id),
      serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory",
      "ssl.clientAuth": "none",
      "ssl.keyStore.location": pem,
      "ssl.trustStore.location": pem,
    }),
  }),
  isStandalone: size === 1,
})

let lastLines: readonly string[] = []
let peakMib = 0
/** The first failure of a server. It explains the failures of clients, which can be noticed earlier. */
let serverFailure: string | undefined
let failStep: ((error: NotServed) => void) | undefined

const fail = (reason: string): void => failStep?.(new NotServed(reason))
const failServer = (reason: string): void => fail((serverFailure ??= reason))

const measure = (): void => {
  for (const server of launcher.running()) peakMib = Math.max(peakMib, peakMibOf(server.process()?.pid ?? 0))
  if (peakMib > memoryMib) failServer("the memory is exceeded")
}

/** Runs `work` until a client or server fails. @throws NotServed */
const step = <A>(work: () => Promise<A>): Promise<A> => {
  const timer = setTimeout(fail, 1000 * stepSeconds, `the load is not served within ${stepSeconds} s`)
  return new Promise<A>((resolve, reject) => {
    failStep = reject
    work().finally(measure).then(resolve, reject)
  }).finally(() => clearTimeout(timer))
}

/** Resolves when the server serves, with true for a follower. */
const start = async (id: number): Promise<boolean> => {
  const server = launcher.server(id)
  const onLine = (line: string): void => {
    lastLines = [...lastLines.slice(-9), line]
    if (/OutOfMemoryError|heap out of memory/.test(line)) failServer("the heap is full")
  }
  const { ended, wasEnded } = server.start({ program, onLine })
  void ended.then((outcome) => wasEnded() || failServer(`a server ends with ${outcome}`))
  for (; ; await pause(100)) {
    const mode = (await server.status())?.mode
    if (mode !== undefined) return mode === "follower"
  }
}

const startSite = async (): Promise<Site> => {
  const follows = await Promise.all(ids.map(start))
  const leaderLast = ids.toSorted((a, b) => Number(follows[b - 1]) - Number(follows[a - 1]))
  const idOf = (server: number): number => leaderLast[server % size] as number
  const portOf = (server: number): number => (hasTls ? securePort : plainPort)(idOf(server))
  const secureContext = hasTls ? createSecureContext({ ca: readFileSync(pem), ecdhCurve: "X25519" }) : undefined
  // Apache's server opens its port with TLS after the plain one.
  if (hasTls) await pause(1000)
  return {
    size,
    portOf,
    open: async (server, timeoutMs) => {
      const client = healthyClient({ timeoutMs, secureContext, onLoss: fail })
      await client.connect(portOf(server))
      return client
    },
    withoutFollower: async (meanwhile) => {
      measure()
      await launcher.server(idOf(0)).kill()
      await meanwhile()
      await start(idOf(0))
    },
  }
}

const probe = async (site: Site): Promise<void> => {
  for (const id of ids) if ((await ask(plainPort(id), "ruok", 10_000)) !== "imok") throw new NotServed("ruok gets no answer")
  for (let server = 0; server < size; server += 1) await takeLock(site, server)
}

const play = async (): Promise<TrialResult> => {
  const site = await step(startSite)
  const grow = await step(async () => prepare(site, await site.open(size - 1)))
  let result = { served: 0, baseMib: peakMib, peakMib }
  for (const amount of amounts)
    try {
      await step(() => grow(amount).then(() => probe(site)))
      result = { ...result, served: amount, peakMib }
    } catch (error) {
      if (!(error instanceof NotServed)) throw error
      if (serverFailure === undefined) await pause(300)
      return { ...result, failure: { amount, reason: serverFailure ?? error.message, peakMib } }
    }
  return result
}

// Exit handlers remove the servers and their files.
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
// The input ends with the parent process.
process.stdin.once("end", () => process.exit(2)).resume()
setInterval(measure, 100)

void play().then(
  (result) => process.stdout.write(JSON.stringify(result), () => process.exit(0)),
  (error: unknown) => process.stderr.write([String(error), ...lastLines].join("\n"), () => process.exit(2)),
)
