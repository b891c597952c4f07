// The command `zoocheck audit live` finds lies that it hears from real servers through a proxy.
import { expect, it } from "vitest"
import type { Lie } from "../../../properties/campaigns/audit/lies/lie.ts"
import { lies } from "../../../properties/campaigns/audit/lies/lies.ts"
import { openLyingProxies } from "../../../properties/campaigns/audit/lies/proxy.ts"
import { expectNoViolations } from "./run-command.ts"
import { runLive } from "../../../src/cli/audit/live.ts"
import { noSteps } from "../../../src/cli/audit/terminal.ts"
import { ensemble } from "../../../src/testing/index.ts"

/** Audits a server behind a proxy until the lie is told, and returns the exit code and the output. */
const auditThrough = async (lie: Lie | undefined) => {
  await using servers = await ensemble(1)
  const port = Number(servers.connectString.split(":")[1])
  for (let seed = 1; ; seed += 1) {
    // Each audit has a new liar: the client that hears a lie can disconnect before it notices the lie, and each liar lies only once.
    const proxies = await openLyingProxies([{ host: "127.0.0.1", port }], lie)
    const hosts = `127.0.0.1:${proxies.ports[0]}`
    let text = ""
    const code = await runLive(
      { hosts, settings: { seconds: 2, clients: 5, rate: 300, timeout: 60, seed }, sessionTimeoutsMs: [1000, 1500] },
      new AbortController().signal,
      { out: async (some) => void (text += some), err: (line) => void (text += line), steps: noSteps },
    )
    await proxies.close()
    // On a busy machine, an audit can end before there was an opportunity for the lie.
    if (lie === undefined || proxies.hasLied()) return { code, text }
  }
}

/**
 * Ends the session of a client when its connection is lost. This is only an error if its timeout is long, because a follower can answer its
 * clients for some time after the leader has ended their sessions.
 */
const endWithConnection: Lie = (_, lied) => {
  const long = new Set<bigint>()
  let ended = 0n
  return {
    greeted: (response) => {
      if (response.timeOut >= 40_000) long.add(response.sessionId)
      if (ended === 0n || response.sessionId !== ended) return response
      lied()
      return { ...response, timeOut: 0, sessionId: 0n, passwd: new Uint8Array(16) }
    },
    asked: ({ request }, connection) => {
      // The audit itself has another long session.
      if (ended !== 0n || !long.has(connection.session()) || request._tag !== "setData") return false
      ended = connection.session()
      connection.close()
      return true
    },
  }
}

it.each([
  ["a write that was made twice", lies.createTwice.lie, "WrittenOnce: "],
  ["a session that ends with its connection", endWithConnection, "SessionsEndInTime: "],
] as const)("finds %s", async (_, lie, found) => {
  expect(await auditThrough(lie)).toEqual({ code: 1, text: expect.stringContaining(found) })
})

it("finds nothing without a lie", async () => {
  const { code, text } = await auditThrough(undefined)
  expectNoViolations({ code, out: text })
})
