/** Servers with different values of jute.maxbuffer. The server that refuses data names the key and the remedy. */
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { connect } from "../../src/client/index.ts"
import { servingLeader } from "../../src/testing/launcher.ts"
import { formatAddress } from "../../src/wire/address.ts"
import { declareNew, testLauncher } from "../apache/ensemble-files.ts"
import { folder } from "./running.ts"

const eventually = <A>(value: () => A | Promise<A>) => expect.poll(value, { timeout: 120_000 })
const high = 4_000_000

/** Three servers with these values, of which server 2 leads. */
const ensembleWith = async (...values: readonly number[]) => {
  const { server, servers, killAll } = await testLauncher(folder(), [1, 2, 3])
  onTestFinished(killAll)
  const start = (id: number, value = values[id - 1]): void => {
    server(id).configure([1, 2, 3], { "jute.maxbuffer": value })
    server(id).start({ logFile: server(id).logFile })
  }
  declareNew(servers.slice(0, 2))
  for (const id of [1, 2]) start(id)
  await eventually(() => servingLeader(servers.slice(0, 2))).toBe(2)
  start(3)
  await eventually(() => servingLeader(servers)).toBe(2)
  const write = async (id: number, bytes: number): Promise<unknown> => {
    await using client = await connect(formatAddress(server(id).address), { requestBytesMax: high, connectTimeoutMs: 120_000 })
    return await client.create("/large", new Uint8Array(bytes))
  }
  return { server, start, write, log: (id: number): string => readFileSync(server(id).logFile, "utf8") }
}

it("a follower names the key for a proposal and for a snapshot, and serves with the value that it names", async () => {
  const { server, start, write, log } = await ensembleWith(high, high, 1_048_575)
  await write(2, 3_500_000)
  await eventually(() => log(3)).toMatch(
    /a packet of type PROPOSAL has 35\d{5} bytes, but jute.maxbuffer is 1048575 on this server; set it /,
  )

  await server(3).kill()
  rmSync(join(server(3).dataDir, "version-2"), { recursive: true })
  start(3)
  await eventually(() => log(3)).toContain(
    "a node in the leader's snapshot has 3500000 bytes, but jute.maxbuffer is 1048575 on this server; set it to the highest value of all servers, at least 1750000, and restart this server",
  )

  await server(3).kill()
  start(3, 1_750_000)
  await eventually(async () => (await server(3).status())?.mode).toBe("follower")
})

it("a leader names the key for a forwarded request", async () => {
  const { write, log } = await ensembleWith(high, 10_000, high)
  await expect(write(1, 30_000)).rejects.toMatchObject({ _tag: "MarshallingError" })
  await eventually(() => log(2)).toContain(
    "refused a request: its transaction would exceed 20000 bytes, twice jute.maxbuffer of this server",
  )
  await expect(write(1, 3_500_000)).rejects.toMatchObject({ _tag: "ConnectionLoss" })
  await eventually(() => log(2)).toMatch(/a packet of type REQUEST has 35\d{5} bytes, but jute.maxbuffer is 10000 on this server; set it /)
})
