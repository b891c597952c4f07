/** The audit of running servers notices servers that do not use their new files. Sockets of this test take the place of the servers. */
import { once } from "node:events"
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { connect, createServer, type Server, type Socket } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { freePortsInRow } from "../../../properties/campaigns/processes/real/ports.ts"
import { startWireAudit } from "../../../src/audit/wire/audit.ts"
import { parseFaultRule } from "../../../src/audit/wire/fault-rules.ts"
import { encodeNotification, frame } from "../../../src/wire/notification.ts"
import { encodeHandshake } from "../../../src/wire/handshake.ts"
import { encodePacket } from "../../../src/wire/quorum-packet-contents.ts"
import { joining } from "./conversation.ts"

const root = mkdtempSync(join(tmpdir(), "zoocheck-live-audit-"))
afterAll(() => rmSync(root, { recursive: true }))

const listening = async (port: number): Promise<Server> => {
  const server = createServer()
  server.listen(port, "127.0.0.1")
  await once(server, "listening")
  return server
}
/** Connects to the proxy, sends the first bytes, and returns both ends. */
const connected = async (proxyPort: number, server: Server, first: Uint8Array): Promise<readonly [caller: Socket, called: Socket]> => {
  const arrived = once(server, "connection") as Promise<[Socket]>
  const caller = connect(proxyPort, "127.0.0.1")
  caller.write(first)
  return [caller, (await arrived)[0]]
}

it("names the servers that bypass the proxy, also with IPv6 addresses", async () => {
  // The ports of the proxy, then those of the servers.
  const port = await freePortsInRow(12)
  const zooCfg = join(root, "zoo.cfg")
  writeFileSync(zooCfg, [1, 2, 3].map((id) => `server.${id}=127.0.0.1:${port + 4 + 2 * id}:${port + 5 + 2 * id}`).join("\n"))
  const [quorum, election] = [await listening(port + 8), await listening(port + 9)]
  const folder = join(root, "new")
  const audit = await startWireAudit({
    files: [zooCfg],
    faults: [parseFaultRule("drop SNAP")],
    folder,
    host: undefined,
    port,
    onEvent: () => undefined,
  })

  const lineOf = (id: number, from: number): string => `server.${id}=[fd00:1:2::${id}]:${from}:${from + 1}:participant`
  const configurations: readonly (readonly [id: number, text: string])[] = [
    [1, [lineOf(1, port + 6), lineOf(2, port + 2), lineOf(3, port + 4)].join("\n")],
    // Server 3 runs with its new file first, and is then restarted with the old one.
    [3, [lineOf(1, port), lineOf(2, port + 2), lineOf(3, port + 10)].join("\n")],
    [3, [lineOf(1, port + 6), lineOf(2, port + 8), lineOf(3, port + 10)].join("\n")],
  ]
  for (const [id, configuration] of configurations) {
    const handshake = encodeHandshake({ layout: "V1", sid: id, addresses: [{ host: "127.0.0.1", port: 1 }] })
    const [caller, called] = await connected(port + 3, election, handshake)
    const vote = { leader: 2, zxid: { epoch: 0, counter: 0 }, peerEpoch: 0, state: "LOOKING", electionEpoch: 1, version: 2 } as const
    await once(called, "data")
    caller.write(frame(encodeNotification({ ...vote, configuration })))
    await once(called, "data")
    caller.destroy()
  }
  const [learner, leader] = await connected(port + 2, quorum, new Uint8Array(0))
  for (const { isFromLearner, packet } of joining(2, 1, 1, { epoch: 0, counter: 0 })) {
    const [from, to] = isFromLearner ? [learner, leader] : [leader, learner]
    const arrived = once(to, "data")
    from.write(encodePacket(packet))
    await arrived
  }
  learner.destroy()
  const { undecided, leaders } = await audit.close()
  expect([...leaders]).toEqual([[1, 2]])
  expect(undecided).toEqual([
    `server 3 bypasses the audit; restart it with ${join(folder, "zoo-3.cfg")}`,
    `server 2 has sent nothing through the audit; it did not run, or not with ${join(folder, "zoo-2.cfg")}`,
    expect.stringContaining("no leader has committed a new transaction"),
    expect.stringContaining('the fault "drop SNAP" has never begun'),
  ])
  for (const server of [quorum, election]) server.close()
})

it("does not deliver the packets of a learner that has given up", async () => {
  const port = await freePortsInRow(8)
  const zooCfg = join(root, "late.cfg")
  writeFileSync(zooCfg, [1, 2].map((id) => `server.${id}=127.0.0.1:${port + 2 + 2 * id}:${port + 3 + 2 * id}`).join("\n"))
  const audit = await startWireAudit({ files: [zooCfg], folder: join(root, "late"), host: undefined, port, onEvent: () => undefined })
  const learner = connect(port + 2, "127.0.0.1")
  learner.end(encodePacket(joining(2, 1, 1, { epoch: 0, counter: 0 })[0]!.packet))
  await once(learner.resume(), "close")
  const leader = await listening(port + 6)
  const [, called] = await connected(port + 2, leader, new Uint8Array([1]))
  // The first connection that arrives is the later one.
  expect([...((await once(called, "data")) as [Buffer])[0]]).toEqual([1])
  await audit.close()
  leader.close()
})

it("does not replace the configuration of a server", async () => {
  const own = join(root, "zoo-1.cfg")
  const text = "server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4\n"
  writeFileSync(own, text)
  const options = { files: [own], folder: root, host: undefined, port: await freePortsInRow(4), onEvent: () => undefined }
  await expect(startWireAudit(options)).rejects.toThrow(
    `${own} exists, and was not written by this command; choose another folder with --to`,
  )
  expect(readFileSync(own, "utf8")).toBe(text)
  // Its own files are replaced. Passwords in them remain as private as in the source.
  for (const mode of [0o644, 0o600]) {
    chmodSync(own, mode)
    await (await startWireAudit({ ...options, folder: join(root, "again") })).close()
    expect(statSync(join(root, "again", "zoo-1.cfg")).mode & 0o777).toBe(mode)
  }
})
