/** `zoocheck top` with a process, with answers of Apache's servers, and its screen. */
import { setImmediate } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { type OpenReadings, type Sample, takeSample } from "../../src/cli/top/sample.ts"
import { screenLines } from "../../src/cli/top/screen.ts"
import { wordSource } from "../../src/cli/top/sources.ts"
import { connect } from "../../src/client/index.ts"
import { deferred } from "../../src/base/deferred.ts"
import { standalone } from "../../src/testing/index.ts"
import { sample as recorded } from "../server/administration/samples.ts"
import { startCommand } from "./zk-server/process.ts"

const top = async (...args: readonly string[]) => {
  const { ended, out, err } = startCommand(["top", "--once", ...args])
  return { code: await ended, text: out() + err() }
}

it("names the path and the client that cause the load, by the word and by the AdminServer", { timeout: 180_000 }, async () => {
  const [port = 0, closed = 0] = await freePorts(2)
  const admin = { "admin.enableServer": true, "admin.serverAddress": "127.0.0.1", "admin.serverPort": port }
  await using server = await standalone({ config: admin })
  await using client = await connect(server.connectString, { sessionTimeoutMs: 120_000 })
  await client.addAuth("digest", "\u001B[2J\u009Bshop:secret")
  await client.addAuth("digest", "a-secret-without-a-user")
  await client.create("/queue", "x".repeat(10_000))
  const load = { isOn: true }
  const loading = (async () => {
    while (load.isOn) await Promise.all([client.getData("/queue"), new Promise((resolve) => setTimeout(resolve, 10))])
  })()
  const [screen, json] = await Promise.all([top(server.connectString), top("--json", `http://127.0.0.1:${port},127.0.0.1:${closed}`)])
  load.isOn = false
  await loading
  expect(screen).toEqual({
    code: 0,
    text: expect.stringMatching(/ standalone .* free\n\n.*\n.* 127\.0\.0\.1 +digest: digest:\?\[2J\?shop +\/queue\n\n.*\n.* \/queue\n/),
  })
  expect(json).toEqual({ code: 1, text: expect.stringMatching(/^[ -~]+\n$/) })
  expect(JSON.parse(json.text)).toMatchObject({
    servers: [{ role: "standalone", clients: 1 }, { role: "down" }],
    sessions: [{ address: "127.0.0.1", identity: "digest: digest:\u001B[2J\u009Bshop", path: "/queue" }],
  })
})

it("refuses a wrong address", async () => {
  expect(await top("zk1:port")).toEqual({ code: 2, text: expect.stringContaining("zk1:port") })
})

describe("with four-letter words only", () => {
  const noPause = (): Promise<void> => Promise.resolve()
  /** A server whose counters have grown by `more` in its second answer to each word. */
  const apache = (role: string, zxid: string, more: number, asked: string[] = []) =>
    wordSource((word) => {
      const added = asked.includes(word) ? more : 0
      asked.push(word)
      const answers: Readonly<Record<string, string>> = {
        srvr: recorded(`${role} 4lw srvr`).replace(/^Zxid: .*/m, `Zxid: ${zxid}`),
        cons: ` /[0:0:0:0:0:0:0:1]:5000[1](queued=0,recved=${7 + added},sent=7,sid=0x${more},lop=GETD)\n /127.0.0.1:9[0](queued=0,recved=1,sent=0)\n`,
        mntr: `zk_cnt_app_write_per_namespace\t${added}\nzk_sum_app_write_per_namespace\t${10 * added}\n`,
        dirs: "datadir_size: 1000000\nlogdir_size: 2000000\n",
      }
      return Promise.resolve(answers[word] ?? "")
    }, noPause)

  it("shows the differences between two answers of Apache's servers, and counts each write once", async () => {
    const asked: string[] = []
    const sources = new Map([
      ["a", apache("leader", "0x100000009", 200, asked)],
      ["b", apache("follower", "0x100000002", 600)],
    ])
    const { servers, sessions, paths } = await takeSample(sources, "share", noPause)
    expect(servers).toMatchObject([
      { role: "leader", lag: 0, usedBytes: 3e6, note: null },
      { role: "follower", lag: 7 },
    ])
    expect(sessions).toMatchObject([{ session: "0x600", address: "[0:0:0:0:0:0:0:1]", bytes: null, ms: null }, { session: "0x200" }])
    expect(paths).toMatchObject([{ path: "/app/*", requests: sessions[1]?.requests, ms: null }])
    expect(asked).not.toContain("load")
  })

  it("does not wait for a frozen server, and shows its late answer in the next sample", async () => {
    const { promise: thawed, resolve: thaw } = deferred<void>()
    const follower = apache("follower", "0x100000002", 600)
    const sources = new Map([["a", apache("leader", "0x100000009", 200)]])
    sources.set("b", { ...follower, measure: (status) => thawed.then(() => follower.measure(status)) })
    const series: OpenReadings = new Map()
    const next = async () => (await takeSample(sources, "share", setImmediate, series)).servers.map(({ role, lag }) => `${role} ${lag}`)
    expect(await next()).toEqual(["leader 0", "silent null"])
    thaw()
    expect(await next()).toEqual(["leader 0", "follower null"])
    expect(await next()).toEqual(["leader 0", "follower 7"])
  })

  it("names the word that the whitelist lacks, and asks for it only once", async () => {
    const asked: string[] = []
    const source = wordSource((word) => {
      asked.push(word)
      const refusal = `${word} is not executed because it is not in the whitelist.\n`
      return Promise.resolve(word === "srvr" ? "Zookeeper version: 3.8.0-zoocheck-0.1.0\nZxid: 0x1\nMode: standalone\n" : refusal)
    }, noPause)
    await takeSample(new Map([["a", source]]), "share", noPause)
    const { servers } = await takeSample(new Map([["a", source]]), "share", noPause)
    expect(servers[0]?.note).toMatch(/^for more, add load to 4lw.commands.whitelist, or name the AdminServer/)
    expect(asked.filter((word) => word !== "srvr")).toEqual(["load", "cons", "mntr", "dirs"])
  })
})

describe("the screen", () => {
  const names = ["/\u001B]0;title\u0007\n\u009B2J", "/\u202Eevil", `/${"深".repeat(90)}/end`, `/a${"\u0301".repeat(50)}`, "/plain"]
  const rates = { requests: 12_345.6, bytes: 1_500_000, ms: 2.25 }
  const server = { zxid: "0x1", lag: 0, clients: 3, requests: 1, outstanding: 0, freeBytes: 78e9, usedBytes: null, diskStalls: false }
  const sample: Sample = {
    version: 1,
    time: "",
    servers: [{ ...server, server: "zk1:2181", role: "\u001B[31m", note: "a note \u001B[31m with some words" }],
    sessions: names.map((name) => ({ ...rates, session: "0x100000000000001", count: 1, address: "10.0.0.1", identity: name, path: name })),
    paths: names.map((path) => ({ ...rates, path })),
  }

  it.each([1, 20, 40, 80, 200])("has only text, which fits into %d columns and 12 rows", (columns) => {
    const lines = screenLines(sample, columns, 12)
    const cells = (line: string): number => line.replaceAll("\u0301", "").replaceAll("深", "xx").length
    expect(lines.length).toBeLessThanOrEqual(12)
    expect(lines.filter((line) => cells(line) > columns || /[\p{Cc}\p{Cf}]|\p{M}{3}/u.test(line))).toEqual([])
  })

  it("keeps addresses, and both ends of a path, on a narrow terminal", () => {
    expect(screenLines(sample, 40, 24)).toEqual(
      expect.arrayContaining([
        " REQ/S  BYTES/S  MS/S  ADDRESS",
        "12,346   1.5 MB   2.3  10.0.0.1",
        "12,346   1.5 MB   2.3  /深深深深深…/end",
      ]),
    )
  })
})
