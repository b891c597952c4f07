/** The clients of a run with an operator, and the properties that they check. A violation ends the run, because the next step relies on the last. */
import { setTimeout as sleep } from "node:timers/promises"
import { epochOf } from "../../../../src/audit/live/clients/history.ts"
import { ask, statusOf } from "../../../../src/audit/live/clients/status.ts"
import type { Random } from "../../../../src/base/random.ts"
import { isClientError } from "../../../../src/client/failure.ts"
import { type Client, connect } from "../../../../src/client/index.ts"
import { parseSrvr } from "../../../../src/server/administration/srvr.ts"
import { pick } from "../../../engine/ensembles.ts"
import type { PropertyName } from "../checks/properties.ts"
import { becomes } from "../events.ts"
import { type Installation, namesOf, numbersOf, type Server, type Site } from "./site.ts"
import { filesOf, isHistory, nodeOf, nodesIn } from "./volumes.ts"
import { warningsIn } from "../checks/log.ts"
import { type Involved, type Violation, violation } from "../../../engine/violation.ts"

/** Ends a procedure. */
export class Violated extends Error {
  readonly violation: Violation

  constructor(property: PropertyName, message: string, involved: Involved) {
    super(message)
    this.violation = violation(property, message, involved)
  }
}

/** The time in which servers must serve, in ms. It is less than initLimit, so a wait for this limit is a violation. */
const soonMs = 10_000
const pollMs = 200
const clientOptions = { sessionTimeoutMs: 4000, connectTimeoutMs: 1000 }

/** Some of many nodes, for a message. */
const listOf = (nodes: readonly string[]): string => `${nodes[0]}${nodes.length > 1 ? ` and ${nodes.length - 1} more` : ""}`

const isUp = async ({ clientPort }: Server): Promise<boolean> =>
  ["leader", "follower"].includes(parseSrvr(await ask(clientPort, "srvr"))?.mode ?? "")

export type Checks = ReturnType<typeof checksOf>

export const checksOf = (site: Site) => {
  const { world } = site
  const totals = { answers: 0, acknowledged: 0 }
  /** The acknowledged writes of all ensembles, also those that a restore has taken back. */
  const acknowledged = new Set<string>()
  let writes = 0

  /** Calls a function with a new client, which has seen no zxid of an abandoned history. Returns undefined if the server does not serve. */
  const withClient = async <A>({ clientPort }: Server, use: (client: Client) => Promise<A>): Promise<A | undefined> => {
    let client: Client | undefined
    try {
      client = await connect(`127.0.0.1:${clientPort}`, clientOptions)
      const result = await use(client)
      totals.answers += 1
      return result
    } catch (error) {
      if (!isClientError(error)) throw error
      return undefined
    } finally {
      await client?.close()
    }
  }

  /** Creates nodes. Returns true if all are acknowledged. */
  const write = ({ name, nodes }: Installation, server: Server, count: number): Promise<true | undefined> =>
    withClient(server, async (client) => {
      for (let left = count; left > 0; left -= 1) {
        writes += 1
        const node = nodeOf(name, writes)
        nodes.requested.add(node)
        await client.create(node)
        for (const set of [nodes.acknowledged, acknowledged]) set.add(node)
        totals.acknowledged += 1
      }
      return true as const
    })

  const read = (server: Server): Promise<ReadonlySet<string> | undefined> =>
    withClient(server, async (client) => {
      await client.sync("/")
      const { children } = await client.getChildren("/")
      return new Set(children.filter((name) => name !== "zookeeper").map((name) => `/${name}`))
    })

  /** The epoch that a server serves. The new session is a transaction of this epoch. */
  const servedEpoch = (server: Server): Promise<number | undefined> =>
    withClient(server, async () => {
      const status = await statusOf(server.clientPort)
      return status && epochOf(status.zxid)
    })

  /** Repeats an attempt until it has a result. Returns undefined after the time limit. */
  const within = async <A>(ms: number, attempt: () => Promise<A | undefined | false>): Promise<A | undefined> => {
    for (const untilMs = world.now() + ms; ; await sleep(pollMs)) {
      const result = await attempt()
      if (result !== undefined && result !== false) return result
      if (world.now() > untilMs) return undefined
    }
  }

  const unserved = async (servers: readonly Server[]): Promise<never> => {
    const states = await Promise.all(
      servers.map(async ({ number, clientPort }) => {
        const text = await ask(clientPort, "srvr")
        const mode = parseSrvr(text)?.mode
        return `server ${number}: ${mode === undefined ? text.trim().split("\n").at(-1) || "no answer" : `Mode: ${mode}`}`
      }),
    )
    throw new Violated("ServesWhenSafe", `${namesOf(servers)} should serve within ${soonMs / 1000} s; ${states.join("; ")}`, {
      servers: numbersOf(servers),
    })
  }

  /** Waits until the servers lead or follow. Opens no session, so the ensemble gets no transaction. */
  const expectUp = async (servers: readonly Server[], furtherMs = 0): Promise<void> => {
    if ((await within(soonMs + furtherMs, async () => (await Promise.all(servers.map(isUp))).every(Boolean))) === undefined)
      await unserved(servers)
  }

  /** Waits until a server answers, and returns its nodes. */
  const servedBy = async (server: Server): Promise<ReadonlySet<string>> => (await within(soonMs, () => read(server))) ?? unserved([server])

  const judge = ({ nodes }: Installation, { number }: Server, served: ReadonlySet<string>, expected: readonly string[]): void => {
    const foreign = [...served].filter((node) => !nodes.requested.has(node))
    if (foreign.length > 0)
      throw new Violated("NoForeignNodes", `server ${number} serves ${listOf(foreign)} of another history`, {
        servers: [number],
        paths: foreign.slice(0, 1),
      })
    const lost = expected.filter((node) => !served.has(node))
    if (lost.length > 0)
      throw new Violated("WritesAreServed", `server ${number} serves a tree without ${listOf(lost)}`, {
        servers: [number],
        paths: lost.slice(0, 1),
      })
  }

  const expectRightDigests = async ({ number, clientPort }: Server): Promise<void> => {
    if (((await statusOf(clientPort))?.differing ?? 0) > 0)
      throw new Violated("EqualZxidEqualTree", `server ${number} has another tree than its leader`, { servers: [number] })
  }

  /** Checks that the servers soon serve all acknowledged nodes and no foreign one, and acknowledge `count` further writes. */
  const expectServed = async (installation: Installation, servers: readonly Server[], count = 1): Promise<void> => {
    await expectUp(servers)
    for (const server of servers) {
      const expected = [...installation.nodes.acknowledged]
      judge(installation, server, await servedBy(server), expected)
      await expectRightDigests(server)
    }
    if ((await within(soonMs, () => write(installation, servers[0]!, count))) === undefined) await unserved(servers)
  }

  return {
    totals,
    expectUp,
    expectServed,

    /** Sends a `reconfig` request until it is committed. */
    reconfigure: async (server: Server, lines: readonly string[]): Promise<void> => {
      const request = { _tag: "reconfig", joiningServers: null, leavingServers: null, newMembers: lines.join(), curConfigId: -1n } as const
      site.note(`server ${server.number} gets a request for the members ${lines.join(" ")}`, { servers: [server.number] })
      if ((await within(soonMs, () => withClient(server, (client) => client.ask(request)))) === undefined) await unserved([server])
    },

    /** Checks that each member soon shows exactly the members of the installation, and has never called one of the `strangers`. */
    expectMembers: async ({ members }: Installation, strangers: readonly Server[] = []): Promise<void> => {
      const expected = members
        .map(({ id, host }) => `${id}=${host}`)
        .toSorted()
        .join()
      for (const server of members) {
        const involved = { servers: [server.number] }
        const stranger = strangers.find(({ host }) => server.called.has(host))
        if (stranger !== undefined)
          throw new Violated("BackupBringsNoMembers", `server ${server.number} has called server ${stranger.number}`, involved)
        let shown: string | undefined
        const isRight = await within(soonMs, async () => {
          const text = await withClient(server, async (client) => Buffer.from((await client.getData("/zookeeper/config")).data).toString())
          shown = text
            ?.match(/(?<=^server\.)[^:]+/gm)
            ?.toSorted()
            .join()
          return shown === expected
        })
        if (isRight === undefined)
          throw new Violated("BackupBringsNoMembers", `server ${server.number} has the members ${shown}, instead of ${expected}`, involved)
      }
    },

    /** Checks that the servers that serve one epoch have the same nodes, of whichever history. No client may write meanwhile. */
    expectOneTree: async (servers: readonly Server[]): Promise<void> => {
      const firsts = new Map<number, { readonly number: number; readonly nodes: ReadonlySet<string> }>()
      for (const server of servers) {
        const epoch = await servedEpoch(server)
        const nodes = epoch === undefined ? undefined : await read(server)
        if (epoch === undefined || nodes === undefined || (await servedEpoch(server)) !== epoch) continue
        const first = firsts.get(epoch) ?? { number: server.number, nodes }
        firsts.set(epoch, first)
        const differing = [...nodes, ...first.nodes].filter((node) => nodes.has(node) !== first.nodes.has(node))
        if (differing.length > 0)
          throw new Violated(
            "EqualZxidEqualTree",
            `servers ${first.number} and ${server.number} serve epoch ${epoch}, and only one has ${listOf(differing)}`,
            { servers: [first.number, server.number], paths: differing.slice(0, 1) },
          )
        await expectRightDigests(server)
      }
    },

    /** Runs steps while a client writes and reads on these servers. Any answer must come from the ensemble's own history. */
    underLoad: async (
      installation: Installation,
      servers: readonly Server[],
      random: Random,
      steps: () => Promise<void>,
    ): Promise<void> => {
      const pauseMaxMs = pick(random, [500, 2000, 8000])
      let isOver = false
      const load = async (): Promise<void> => {
        for (;;) {
          await sleep(random.between(0, pauseMaxMs))
          if (isOver) return
          const server = pick(random, servers)
          const expected = [...installation.nodes.acknowledged]
          if (random.chance(0.7)) await write(installation, server, random.between(1, 3))
          else {
            const served = await read(server)
            if (served !== undefined) judge(installation, server, served, expected)
          }
        }
      }
      await Promise.all([load(), steps().then(() => (isOver = true))])
    },

    /** Runs steps during which these servers must keep their roles. */
    withoutElection: async (servers: readonly Server[], steps: () => Promise<void>): Promise<void> => {
      const lengths = servers.map(({ events }) => events.length)
      await steps()
      const disturbed = servers.filter(({ events }, at) => events.slice(lengths[at]).some((event) => becomes(event, "LOOKING")))
      if (disturbed.length > 0)
        throw new Violated("LeaderStays", `a mistake on other servers causes an election on ${namesOf(disturbed)}`, {
          servers: numbersOf(disturbed),
        })
    },

    /**
     * Notes the acknowledged writes in the logs and snapshots of these servers, when the operator has finished with their files. The returned
     * function checks that each of these writes is served, or is in a file that a warning names. A server that stays outside the ensemble and
     * warns need not name files that are still in their places. With `isAnyLevel`, each line counts as a warning.
     */
    noteFiles: (servers: readonly Server[], isAnyLevel = false): (() => Promise<void>) => {
      const held = servers.map((server) => ({ server, from: server.log.length, nodes: nodesIn(filesOf(site, server).filter(isHistory)) }))
      return async () => {
        const traceable = new Set<string>()
        for (const { server, from } of held) {
          const warnings = warningsIn(server, from, isAnyLevel)
          const serves = await isUp(server)
          if (serves) for (const node of await servedBy(server)) traceable.add(node)
          const staysOutside = !serves && warnings.concernData
          const named = filesOf(site, server).filter((file) =>
            isHistory(file) ? staysOutside : warnings.name(`${server.home}/${file.path}`),
          )
          for (const node of nodesIn(named)) traceable.add(node)
        }
        for (const { server, nodes } of held) {
          const lost = [...nodes].filter((node) => acknowledged.has(node) && !traceable.has(node))
          if (lost.length > 0)
            throw new Violated(
              "WritesAreTraceable",
              `the files of server ${server.number} had ${listOf(lost)}, which the ensemble does not serve, and no file in a warning has`,
              { servers: [server.number], paths: lost.slice(0, 1) },
            )
        }
      }
    },
  }
}
