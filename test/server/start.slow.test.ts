/** Errors at the start of a server, and its trace. */
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { runCheckTrace } from "../../properties/commands/check-trace/command.ts"
import { startServer } from "../../src/cli/zk-server/start.ts"
import { errorLine } from "../../src/server/parts/server-error.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import { singleServer } from "../apache/ensemble-files.ts"
import { newFolder } from "./disk/folder.ts"
import { configurations, ensemble, failureOf, folder } from "./running.ts"

/** The lines of a trace, which must end with a complete line. */
const linesOf = (file: string): readonly Record<string, unknown>[] => {
  const text = readFileSync(file, "utf8")
  expect(text.endsWith("\n")).toBe(true)
  return text
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Record<string, unknown>)
}

describe("the start of a server", () => {
  it.each([
    ["autoRepair is false", { participants: [1, 2, 3], lines: ["autoRepair=false"] }],
    ["it is the only voter", { participants: [1], lines: ["standaloneEnabled=false"] }],
  ])("fails without its newest log if %s", async (_, settings) => {
    const pasts = new Map([[1, { acceptedEpoch: 1, currentEpoch: 1, zxids: [{ epoch: 1, counter: 1 }] }]])
    const config = (await configurations({ ...settings, pasts })).get(1) ?? expect.fail("there is no configuration")
    rmSync(join(config.settings.dataLogDir, "version-2/log.100000001"))
    expect((await failureOf(config)).message).toContain("log.100000001: the newest log is missing")
  })

  it("fails if it cannot write the audit log", async () => {
    const { config } = await singleServer(newFolder(), { "audit.enable": true }, false)
    // No user can create a folder below a file.
    appendFileSync(config, `\nlog.dir=${config}/logs\n`)
    const errors: string[] = []
    const started = startServer({ config, trace: null }, { out: () => undefined, err: (text) => void errors.push(text) }, {})
    expect(await Effect.runPromise(Effect.provide(started, nodeLayer))).toBe(2)
    expect(errors.join()).toContain("audit.enable: cannot write the log")
  })

  it("fails if one of its ports is in use, and leaves the other one free", async () => {
    const configs = await configurations({ participants: [1, 2, 3] })
    const config = configs.get(1) ?? expect.fail("server 1 is configured")
    for (const [kind, article, port] of [
      ["quorum", "a", config.own.quorumPort],
      ["election", "an", config.own.electionPort],
    ] as const) {
      const taken = createServer()
      await new Promise<void>((resolve) => void taken.listen(port, "127.0.0.1", resolve))
      const line = errorLine(config, await failureOf(config))
      expect(line).toBe(
        `zoo.cfg:${config.own.line}: server.1: cannot listen on the ${kind} port 127.0.0.1:${port}: another process listens there (EADDRINUSE); ` +
          `stop it, or give this server ${article} ${kind} port that is free`,
      )
      await new Promise<void>((resolve) => void taken.close(() => resolve()))
    }
    const three = await ensemble({ participants: [1] })
    await three.start(1)
    await three.untilFollowing(1)
  })

  it("fails if the trace file is not a regular file", async () => {
    const configs = await configurations({ participants: [1] })
    const config = configs.get(1) ?? expect.fail("server 1 is configured")
    const line = errorLine(config, await failureOf(config, "/dev/null"))
    expect(line).toBe("/dev/null: the trace cannot be written: it is not a regular file; name a regular file, which need not exist yet")
  })

  it("fails if the trace file cannot be created", async () => {
    const configs = await configurations({ participants: [1] })
    const config = configs.get(1) ?? expect.fail("server 1 is configured")
    const file = join(folder(), "absent", "trace.ndjson")
    const line = errorLine(config, await failureOf(config, file))
    expect(line).toMatch(/^.*trace\.ndjson: the trace cannot be written: ENOENT.*; name a file that this user may create or append to$/)
  })
})

describe("a trace", () => {
  it("has a line for each step, also after a restart of the server, and the specification allows it", async () => {
    const traceFolder = folder()
    const file = (id: number): string => join(traceFolder, `server-${id}.ndjson`)
    const three = await ensemble({ participants: [1, 2, 3] })
    // Server 3 starts first. Otherwise the other two could elect one of them before it runs.
    for (const id of [3, 1, 2]) await three.start(id, file(id))
    await three.untilFollowing(3)
    await three.running.get(3)?.stop()
    await three.untilFollowing(2)
    // A killed process can leave an incomplete line.
    appendFileSync(file(3), '{"server":3,"act')
    await three.start(3, file(3))
    await three.untilFollowing(2)
    for (const id of [1, 2]) {
      const [header, loss, first, ...rest] = linesOf(file(id))
      expect(header).toMatchObject({ trace: "zoocheck/1", protocol: "election", observed: [id] })
      expect(loss).toMatchObject({ server: id, action: "LoseDisk" })
      expect(first).toMatchObject({ server: id, action: "Start", after: { state: "LOOKING", clock: 1 } })
      const actions = rest.map(({ action }) => action)
      expect(actions.filter((action) => action === "LeaveLeader")).toHaveLength(1)
      expect(
        actions.filter((action) => action === "Finalize" || action === "HearDecision" || action === "Appoint").length,
      ).toBeGreaterThanOrEqual(2)
    }
    const again = linesOf(file(3)).filter(({ action }) => action !== "Report")
    const stopped = again.findIndex(({ action }) => action === "Crash")
    expect(stopped).toBeGreaterThan(2)
    expect(again.slice(stopped + 1, stopped + 3)).toMatchObject([
      { server: 3, action: "Serve", after: { currentEpoch: 1, lastZxid: "0x0" } },
      { server: 3, action: "Start", after: { clock: 1 } },
    ])
    expect(again.filter(({ trace }) => trace !== undefined)).toHaveLength(1)
    expect(again.at(-1)).toMatchObject({ after: { state: "FOLLOWING", vote: { leader: 2 } } })

    const output: string[] = []
    const print = (line: string): void => void output.push(line)
    const files = [1, 2, 3].map(file)
    expect(await runCheckTrace(files, print, print)).toBe(0)
    expect(output.map((line) => line.replace(/, \d+ events.*/, ""))).toEqual(files.map((name) => `${name}: allowed`))
    // An impossible step is rejected.
    const impossible = { server: 3, action: "Finalize", sent: {}, after: again.at(-1)?.["after"] }
    appendFileSync(file(3), `${JSON.stringify(impossible)}\n`)
    expect(await runCheckTrace([file(3)], print, print)).toBe(1)
  })

  it("overwrites a file that contains only an incomplete first line", async () => {
    const file = join(folder(), "trace.ndjson")
    const one = await ensemble({ participants: [1] })
    writeFileSync(file, '{"trace":"zoo')
    await one.start(1, file)
    await one.untilFollowing(1)
    expect(
      linesOf(file)
        .map(({ trace, action }) => trace ?? action)
        .filter((name) => name !== "Report"),
    ).toEqual(["zoocheck/1", "LoseDisk", "Start", "Appoint", "Return"])
  })

  it("is not written into the trace of another server or into any other file", async () => {
    const otherFolder = folder()
    const configs = await configurations({ participants: [1, 2] })
    const config = configs.get(1) ?? expect.fail("server 1 is configured")
    const file = join(otherFolder, "trace.ndjson")
    const two = await ensemble({ participants: [1, 2] })
    await two.start(2, file)
    await two.running.get(2)?.stop()
    const notes = join(otherFolder, "notes.txt")
    writeFileSync(notes, "nothing\nbut notes")
    for (const [name, text] of [file, notes].map((known) => [known, readFileSync(known, "utf8")] as const)) {
      expect(errorLine(config, await failureOf(config, name))).toBe(
        `${name}: the trace cannot be written: it is not a trace of this server and this ensemble; ` +
          "name a new file, or remove this one",
      )
      expect(readFileSync(name, "utf8")).toBe(text)
    }
  })
})
