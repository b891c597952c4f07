/** `zoocheck audit wire`: output and exit codes. test/audit/wire checks the rules and real ensembles. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { afterAll, describe, expect, it } from "vitest"
import { freePortsInRow } from "../../../properties/campaigns/processes/real/ports.ts"
import { runWireAudit, type WireArguments } from "../../../src/cli/audit/wire.ts"
import { captureOf, segmentsOf, type Sent } from "../../audit/wire/captures.ts"
import { between, joining } from "../../audit/wire/conversation.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-wire-command-"))
afterAll(() => rmSync(folder, { recursive: true }))

const usual: WireArguments = {
  files: [],
  folder: undefined,
  host: undefined,
  port: undefined,
  accepts: [],
  faults: [],
  faultFiles: [],
  capture: undefined,
  specification: false,
  json: false,
}

const own = { folder: join(folder, "new") }

/** Starts the command. `end` interrupts it, and returns the exit code. */
const started = (given: Partial<WireArguments>) => {
  const written = { out: "", err: "" }
  let exitCode: number | undefined
  const effect = runWireAudit(
    { ...usual, ...given },
    (text) => void (written.out += text),
    (text) => void (written.err += text),
    (code) => void (exitCode = code),
  )
  const fiber = Effect.runFork(effect)
  return {
    written,
    result: async () => {
      await Effect.runPromise(Fiber.await(fiber))
      return { ...written, exitCode }
    },
    end: async () => {
      await Effect.runPromise(Fiber.interrupt(fiber))
      return { ...written, exitCode }
    },
  }
}

const captureWith = (segments: readonly Sent[]): string => {
  const file = join(folder, "capture.pcap")
  writeFileSync(file, captureOf(segments, { file: "pcap", isLittle: true, link: 1, isIpv6: false }))
  return file
}
const capture = (lines: Parameters<typeof segmentsOf>[0]): string => captureWith(segmentsOf(lines))

const first = between(3, 1)
const empty = { epoch: 0, counter: 0 }
const start = [...joining(3, 1, 1, empty), ...joining(3, 2, 1, empty), first.proposal(1, 1)]
/** These packets confirm that the capture contains everything that the learners have sent before. */
const pings = [first, between(3, 2)].map(({ leads }) => leads({ _tag: "PING", zxid: { epoch: 1, counter: 1 } }))

const zooCfg = join(folder, "zoo.cfg")
writeFileSync(zooCfg, ["server.1=127.0.0.1:1001:1002", "server.2=127.0.0.1:1003:1004", ""].join("\n"))

describe("zoocheck audit wire", () => {
  it("checks a capture", async () => {
    expect(await started({ capture: capture([...start, first.ack(1, 1), first.commit(1, 1)]) }).result()).toEqual({
      out: "00:00:01.023 server 3 leads epoch 1\nNo violations in 19 packets, 2 notifications and 1 leader.\n",
      err: "",
      exitCode: 0,
    })
    const { out, exitCode } = await started({ capture: capture([...start, first.commit(1, 1), ...pings]), json: true }).result()
    const events = out
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as { readonly event: string; readonly rule?: string })
    expect(events).toMatchObject([{ event: "leader" }, { event: "violation", rule: "commit-quorum" }, { event: "result", violations: 1 }])
    expect(exitCode).toBe(1)
  })

  it.each([
    ["one packet", [first.info(0)], "Not checked: "],
    ["no commit", start, "no leader has committed a new transaction"],
    ["only one follower", [...joining(3, 1, 1, empty), first.proposal(1, 1), first.commit(1, 1)], "no connection between servers 2 and 3"],
  ])("is undecided for a capture with %s", async (_, lines, reason) => {
    expect(await started({ capture: capture(lines) }).result()).toMatchObject({ exitCode: 2, out: expect.stringContaining(reason) })
  })

  it("compares a capture without a commit with the specification", async () => {
    const { out, exitCode } = await started({ capture: capture(start), specification: true }).result()
    expect([exitCode, out]).toEqual([2, expect.stringContaining("The specification allows all")])
  })

  it("compares a capture with the specification", async () => {
    const committed = [...start, first.ack(1, 1), first.commit(1, 1)]
    const { out, exitCode } = await started({ capture: capture(committed), specification: true }).result()
    expect(out).toContain(
      "Comparing 19 packets with the specification. Ctrl-C ends the comparison.\nThe specification allows all 19 packets",
    )
    expect(out).toContain(" of the protocol.\nNo violations in 19 packets")
    expect(exitCode).toBe(0)
    const early = [...start, first.commit(1, 1), ...pings]
    const refused = await started({ capture: capture(early), accepts: ["commit-quorum"], specification: true }).result()
    expect(refused.out).toContain(
      "violation: server 3 sends COMMIT 0x100000001 to server 1: no behaviour of the specification continues with this packet\n  before:\n",
    )
    expect(refused.out).toContain("\n1 violation in ")
    expect(refused.exitCode).toBe(1)
  })

  it("does not say that the specification allows packets that it has not compared", async () => {
    const isQuorum = ({ from, to }: Sent): boolean => from[1] === 2888 || to[1] === 2888
    // The servers stop without closing their connections, and server 2 leads the next epoch.
    const next = joining(2, 1, 2, { epoch: 1, counter: 1 })
    const elected = segmentsOf([...start, first.ack(1, 1), first.commit(1, 1), ...pings, ...next])
    const unclosed = elected.filter((segment) => !isQuorum(segment) || (segment.flags & 1) === 0)
    // The last packet cannot be read.
    const joined = segmentsOf([...joining(3, 1, 1, empty), ...joining(3, 2, 1, empty), ...pings])
    const unreadable = joined.findLast((segment) => isQuorum(segment) && segment.payload.length > 0)
    const damaged = joined.map((segment) => (segment === unreadable ? { ...segment, payload: segment.payload.map(() => 255) } : segment))
    for (const segments of [unclosed, damaged]) {
      const { out, exitCode } = await started({
        capture: captureWith(segments),
        accepts: ["packet-readable"],
        specification: true,
      }).result()
      expect(out).toMatch(/^Not checked: the specification, because only the first \d+ packets are checked\.$/m)
      expect(out).not.toContain("The specification allows all")
      expect(exitCode).toBe(2)
    }
  })

  it("can be interrupted while it compares packets", async () => {
    const audit = started({ capture: capture([...start, first.ack(1, 1), first.commit(1, 1)]), specification: true })
    await expect.poll(() => audit.written.out, { timeout: 60_000 }).toContain("Comparing 19 packets")
    const { out, exitCode } = await audit.end()
    expect(out).not.toContain("The specification allows")
    expect(exitCode).toBe(2)
  })

  it("names the arguments that have no effect on a capture", async () => {
    const committed = capture([...start, first.ack(1, 1), first.commit(1, 1)])
    const { err, exitCode } = await started({ capture: committed, folder: "new", port: 1, host: "127.0.0.1" }).result()
    expect(err).toBe("Without effect, because --pcap needs no running servers: --to, --host, --port\n")
    expect(exitCode).toBe(0)
  })

  it("explains the next steps, and is undecided if no server connects", async () => {
    const port = await freePortsInRow(4)
    const audit = started({ ...own, files: [zooCfg], port })
    await expect.poll(() => audit.written.out, { timeout: 60_000 }).toContain("press Ctrl-C")
    const { out, exitCode } = await audit.end()
    expect(out).toContain(`listens on 127.0.0.1, ports ${port} to ${port + 3}.`)
    expect(out).toContain("Not checked: no leader was elected through the audit; start the servers with the new files.")
    expect(exitCode).toBe(2)
  })

  it("names the reason if it cannot start", async () => {
    const port = await freePortsInRow(4)
    const other = createServer()
    await new Promise<void>((resolve) => void other.listen(port + 1, "127.0.0.1", resolve))
    const refused = [
      [{}, "name the zoo.cfg of each server, or a capture with --pcap"],
      [{ files: [zooCfg], port }, `port ${port + 1} on 127.0.0.1 is in use; choose others with --port`],
      [{ files: [zooCfg], faults: ["hold"] }, '"hold": the end is missing; write a type such as PROPOSAL, or any'],
      [{ files: [zooCfg], faultFiles: [join(folder, "absent")] }, `${join(folder, "absent")}: there is no such file`],
    ] as const
    for (const [given, reason] of refused)
      expect(await started({ ...own, ...given }).result()).toEqual({ out: "", err: `${reason}\n`, exitCode: 2 })
    await new Promise((resolve) => void other.close(resolve))
  })
})
