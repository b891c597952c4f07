// The results of an audit are not lost if a part of it fails.
import { statSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest"
import { closeSessions, openSession } from "../../../src/audit/live/access.ts"
import { linesOf, readHistory } from "../../../src/audit/live/history-file.ts"
import { playRound } from "../../../src/audit/live/round.ts"
import { connect } from "../../../src/client/connect.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { opCode } from "../../../src/request/request.ts"
import { standalone, type TestEnsemble } from "../../../src/testing/index.ts"
import { newFolder } from "../../apache/servers.ts"
import { closeProxies, lacking } from "./lacking-proxy.ts"
import { expectNoViolations, runCommand } from "./run-command.ts"

/**
 * Replaces the time limits for replies, so that a busy machine does not reach them. The returned function ends all limits that have begun,
 * and returns true.
 */
const controlLimits = (): (() => true) => {
  const limits: AbortController[] = []
  vi.spyOn(AbortSignal, "timeout").mockImplementation(() => {
    const limit = new AbortController()
    limits.push(limit)
    return limit.signal
  })
  return () => {
    for (const limit of limits.splice(0)) limit.abort()
    return true
  }
}

describe("zoocheck audit live", () => {
  let server: TestEnsemble
  beforeAll(async () => {
    server = await standalone()
  })
  afterAll(() => server.stop())
  afterEach(() => {
    closeProxies()
    vi.restoreAllMocks()
  })

  it("reports and saves everything up to a fault that cannot be started", async () => {
    const save = join(newFolder(), "history.ndjson")
    const settings = { seconds: 60, "fault-pause": 1, kill: "exit 3" }
    const { code, out, err } = await runCommand({ hosts: server.connectString, save, settings })
    const problem = 'the fault "kill" cannot be started, because `exit 3` fails: exit code 3'
    expect([code, out, err]).toEqual([2, expect.stringMatching(/\nreplies +\d/), expect.stringContaining(problem)])
    expect(out).toContain(`\nundecided: ${problem}\n`)
    expect((await readHistory(save, linesOf(save))).last).toBeDefined()
  })

  /** Waits until the clients of an audit have created nodes. */
  const untilWorking = async (): Promise<void> => {
    await using client = await connect(server.connectString)
    const members = async (): Promise<number> => {
      const { children } = await client.getChildren("/")
      const name = children.find((child) => child.startsWith("zoocheck-audit-"))
      return (await client.getChildren(`/${name}/tree-0/members`).catch(() => ({ children: [] }))).children.length
    }
    while ((await members()) === 0);
  }

  it("reports and saves everything up to an interruption", async () => {
    const save = join(newFolder(), "history.ndjson")
    const stopping = new AbortController()
    const running = runCommand({ hosts: server.connectString, save, settings: { seconds: 60 } }, stopping.signal)
    await untilWorking()
    stopping.abort(new Error("interrupted"))
    const { code, out, err } = await running
    expect([code, out]).toEqual([2, expect.stringMatching(/\nreplies +[1-9][^]*\nundecided: the audit was interrupted\n/)])
    expect(err).toMatch(/ interrupted; .*\n.* the recorded history was saved to .*\n$/)
    expect((await readHistory(save, linesOf(save))).histories).not.toEqual([])
  })

  it("saves the history before it waits for silent servers, and does not wait long after a second interruption", async () => {
    const save = join(newFolder(), "history.ndjson")
    const hosts = await lacking(server.connectString, [opCode.delete], undefined, (frame) => !frame.includes("/probe-"))
    const [stopping, hurrying] = [new AbortController(), new AbortController()]
    const running = runCommand({ hosts, save, settings: { seconds: 60, timeout: 3600 } }, stopping.signal, hurrying.signal)
    await untilWorking()
    stopping.abort(new Error("interrupted"))
    while (statSync(save).size === 0) await sleep(10)
    hurrying.abort(new Error("interrupted again"))
    const { code, err } = await running
    expect([code, err]).toEqual([2, expect.stringContaining("could not be removed: no reply within 2 s")])
    await using client = await connect(server.connectString)
    for (const name of (await client.getChildren("/")).children)
      if (name !== "zookeeper") await client.delete(`/${name}`, { recursive: true })
  })

  it("reports the first round if the next one cannot begin", async () => {
    const isMeant = (frame: Buffer): boolean => frame.includes("/tree-1")
    const hosts = await lacking(server.connectString, [opCode.create2], errorCode.quotaExceeded, isMeant)
    const { code, out } = await runCommand({ hosts, settings: { seconds: 60 }, roundSeconds: 1, json: true })
    expect([code, JSON.parse(out)]).toEqual([
      2,
      expect.objectContaining({
        rounds: 1,
        violations: [],
        undecided: [
          expect.stringMatching(/^the last \d+ s of the audit are missing, because the next round could not begin: .*QuotaExceeded/),
        ],
      }),
    ])
  })

  it("ends if the servers do not reply to the clients any more", async () => {
    let isSilent = false
    const endLimits = controlLimits()
    const name = await lacking(server.connectString, [opCode.sync, opCode.closeSession], undefined, () => isSilent && endLimits())
    const access = { tls: undefined, digests: [] }
    const { signal } = new AbortController()
    // This session does not use the proxy, so only the clients get no replies.
    const client = await openSession(server.connectString, access, 10_000, signal)
    await client.create("/round")
    const round = await playRound({
      servers: [{ name, client }],
      targets: [],
      root: "/round",
      seconds: 1,
      clients: 3,
      rate: 100,
      seed: 1,
      /** The limit of the first part, which has no faults, is never reached. */
      get timeoutMs() {
        return isSilent ? 1000 : 3_600_000
      },
      sessionTimeoutsMs: [1000, 1500],
      access,
      features: ["syncs"],
      faults: [],
      faultMaxMs: 0,
      faultPauseMs: 0,
      signal,
      progress: (step) => (isSilent ||= step === "comparing the servers"),
      report: () => undefined,
    })
    await client.delete("/round", { recursive: true })
    await closeSessions([{ name, client }])
    expect([round.violations, round.undecided]).toEqual([
      [],
      ["the final tree cannot be read: the clients: sync: no reply within 1 s", expect.stringContaining("the final tree is unknown")],
    ])
  })

  it("removes a node whose creation is executed late", async () => {
    const endLimits = controlLimits()
    const isMeant = (frame: Buffer): boolean => /\/zoocheck-audit-\w+\0/.test(frame.toString()) && endLimits()
    const hosts = await lacking(server.connectString, [opCode.create2], "later", isMeant)
    const { code, err } = await runCommand({ hosts, settings: { timeout: 3600 } })
    expect([code, err]).toEqual([2, expect.stringMatching(/create \/zoocheck-audit-\w+: no reply within 3600 s/)])
    await using client = await connect(server.connectString)
    expect((await client.getChildren("/")).children).toEqual(["zookeeper"])
  })

  it("audits the servers even if it cannot remove the nodes of an earlier audit", async () => {
    await using client = await connect(server.connectString)
    const path = "/zoocheck-audit-00000000"
    await client.create(path, "created by zoocheck audit live")
    await client.create(`${path}/tree-0`)
    const hosts = await lacking(server.connectString, [opCode.delete], errorCode.noAuth, (frame) => frame.includes(path))
    const { err, ...result } = await runCommand({ hosts, clean: true })
    expectNoViolations(result)
    expect(err).toMatch(new RegExp(`^${path}, which .* left, could not be removed: .*NoAuth`))
    await client.delete(path, { recursive: true })
  })
})
