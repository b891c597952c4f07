/** The image replaces a server of ZooKeeper's official image, and the other way round, while a client writes. Only the volumes stay. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, it, vi } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { connect, ConnectionLoss } from "../../src/client/index.ts"
import { fourLetters } from "../apache/four-letter-words.ts"
import { connectPauseMs } from "../apache/server-process.ts"
import { apacheFor } from "../apache/servers.ts"
import { containerWith } from "./entrypoint.ts"

/** The time limit only ends a failed test. */
const until = <A>(check: () => A | Promise<A>): Promise<A> => vi.waitFor(check, { timeout: 120_000, interval: 200 })

it("a leader with the folders of the official image is replaced under load, and back", async (context) => {
  const { java, classPath } = apacheFor(context)
  const ports = await freePorts(9)
  const lines = [0, 3, 6].map((at) => `server.${at / 3 + 1}=127.0.0.1:${ports[at]}:${ports[at + 1]};127.0.0.1:${ports[at + 2]}`)
  const variables = { ZOO_SERVERS: lines.join(" "), ZOO_ADMINSERVER_ENABLED: "false", ZOO_INIT_LIMIT: "30", ZOO_SYNC_LIMIT: "15" }
  const servers = [1, 2, 3].map((id) => {
    const { folder, start } = containerWith({ ...variables, ZOO_MY_ID: String(id) })
    const config = join(folder, "conf/zoo.cfg")
    const fast = ["-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
    const pause = `-Dzookeeper.leaderConnectDelayDuringRetryMs=${connectPauseMs}`
    const commands = {
      Apache: [java, ...fast, pause, "-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", config],
      zoocheck: ["zkServer.sh", "start-foreground"],
    }
    let running = start(...commands.Apache)
    const port = ports[3 * id - 1] ?? 0
    return {
      address: `127.0.0.1:${port}`,
      status: () =>
        until(async () => {
          const answer = (await fourLetters(port, "srvr")) ?? ""
          expect(answer, running.out() + running.err()).toContain("Mode:")
          return answer
        }),
      replaceBy: async (kind: keyof typeof commands): Promise<void> => {
        running.child.kill("SIGTERM")
        await running.ended
        rmSync(config)
        running = start(...commands[kind])
      },
    }
  })
  const answers = await Promise.all(servers.map(({ status }) => status()))
  const replaced = servers[answers.findIndex((answer) => answer.includes("Mode: leader"))] ?? expect.fail("there is no leader")

  await using client = await connect(servers.map(({ address }) => address).join())
  await client.create("/session", "", { ephemeral: true })
  const acknowledged = ["session"]
  const writer = new AbortController()
  const writing = (async () => {
    for (let count = 0; !writer.signal.aborted; count += 1)
      try {
        await client.create(`/${count}`)
        acknowledged.push(String(count))
      } catch (error) {
        if (!(error instanceof ConnectionLoss)) throw error
      }
  })()
  const moreWrites = (): Promise<void> => {
    const before = acknowledged.length
    return Promise.race([writing, until(() => expect(acknowledged.length).toBeGreaterThan(before + 50))])
  }
  const expectAllWrites = async (address: string): Promise<void> => {
    const expected = [...acknowledged]
    await using reader = await connect(address)
    await reader.sync("/")
    const found = new Set((await reader.getChildren("/")).children)
    expect(expected.filter((name) => !found.has(name))).toEqual([])
  }

  await moreWrites()
  for (const kind of ["zoocheck", "Apache"] as const) {
    await replaced.replaceBy(kind)
    expect((await replaced.status()).includes("zoocheck")).toBe(kind === "zoocheck")
    await moreWrites()
    await expectAllWrites(replaced.address)
  }
  writer.abort()
  await writing
  for (const { address } of servers) await expectAllWrites(address)
})
