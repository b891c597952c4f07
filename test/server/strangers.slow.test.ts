/** Callers with wrong certificates, without TLS, or silent ones, at all ports of an ensemble that serves clients. */
import { appendFileSync, readFileSync } from "node:fs"
import { connect as connectPlain, type Socket } from "node:net"
import { connect as connectSecurely, type ConnectionOptions } from "node:tls"
import { setTimeout as pause } from "node:timers/promises"
import { expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { connect } from "../../src/client/connect.ts"
import { parseSrvr } from "../../src/server/administration/srvr.ts"
import type { ServerFiles } from "../../src/testing/ensemble-files.ts"
import { testServers } from "../apache/ensemble-files.ts"
import { fourLetters } from "../apache/four-letter-words.ts"
import { startZoocheck } from "../apache/server-process.ts"
import { kept, newFolder } from "../apache/servers.ts"
import { newAuthority } from "./client-port/authority.ts"

const host = "127.0.0.1"

/** Resolves when the server has closed the connection. */
const refused = (socket: Socket): Promise<void> =>
  new Promise((resolve) => {
    socket.on("error", () => undefined)
    socket.on("close", () => resolve())
    socket.resume()
  })

const megabytesOf = (pid: string): number => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024

it("are refused with one line each, and disturb nobody", { timeout: 600_000 }, async (context) => {
  const authority = newAuthority(context)
  const stranger = newAuthority(context)
  const [server, revoked, foreign] = [authority.issue("server"), authority.issue("revoked"), stranger.issue("foreign")]
  const elsewhere = authority.issueFor("elsewhere", "IP:127.9.9.9")
  const expired = authority.issueFor("expired", "IP:127.0.0.1", "-startdate", "200101000000Z", "-enddate", "200102000000Z")
  authority.revoke("revoked")
  const trusted = authority.trust()
  const keys = (prefix: string) => [`${prefix}keyStore.location=${server}`, `${prefix}trustStore.location=${trusted}`, `${prefix}crl=true`]
  const more = [
    "sslQuorum=true",
    "maxClientCnxns=0",
    "secureClientPort=0",
    "ssl.clientHostnameVerification=true",
    ...keys("ssl."),
    ...keys("ssl.quorum."),
  ]
  const root = newFolder()
  const places = [...(await testServers(root, [1, 2, 3], { more })).values()]
  const [first = expect.fail("no server")] = places
  const [secureClientPort = 0] = await freePorts(1)
  appendFileSync(first.config, `secureClientPort=${secureClientPort}\n`)
  const started = places.map((place: ServerFiles) => kept(place, startZoocheck(place, `${place.folder}/trace`)).process)
  for (const { status } of places) while ((await status()) === undefined) await pause(50)
  await using client = await connect(places.map(({ clientPort }) => `${host}:${clientPort}`).join())
  await client.create("/a", "x")
  const log = (): string => started[0]?.output() ?? ""
  const modes = () => Promise.all(places.map(async ({ clientPort }) => parseSrvr(await fourLetters(clientPort, "srvr"))?.mode))
  const before = await modes()

  const own = (pem: string): ConnectionOptions => ({ cert: readFileSync(pem), key: readFileSync(pem) })
  const ports = { "quorum port": first.quorumPort, "election port": first.electionPort, "client port": secureClientPort }
  const wrong: Readonly<Record<string, ConnectionOptions>> = {
    "certificate has expired|cert has expired": own(expired),
    "unable to get issuer cert|unable to verify leaf|self.signed": own(foreign),
    "certificate is revoked": own(revoked),
    "not for 127.0.0.1": own(elsewhere),
    "has sent no certificate": {},
  }
  for (const [name, port] of Object.entries(ports)) {
    for (const [reason, options] of Object.entries(wrong)) {
      await refused(connectSecurely({ host, port, rejectUnauthorized: false, ...options }))
      await expect.poll(log, { timeout: 60_000 }).toMatch(new RegExp(`${name}: closed a connection from ${host}.*(?:${reason})`))
    }
    const plain = connectPlain({ host, port })
    plain.write("GET / HTTP/1.1\r\n\r\n")
    await refused(plain)
    await expect.poll(log, { timeout: 60_000 }).toMatch(new RegExp(`${name}: closed a connection from ${host}.*does not use TLS`))
  }

  const pid = /\d+/.exec(readFileSync(`${first.dataDir}/version-2/zoocheck.pid`, "utf8"))?.[0] ?? ""
  const usedBefore = megabytesOf(pid)
  const hello = Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01])
  const silent: Socket[] = []
  for (let index = 0; index < 10_000; index += 1) {
    const port = Object.values(ports)[index % 3] ?? 0
    const socket = connectPlain({ host, port }, () => socket.write(hello))
    socket.on("error", () => undefined)
    silent.push(socket)
    if (index % 200 === 0) await client.setData("/a", String(index))
  }
  expect(megabytesOf(pid) - usedBefore).toBeLessThan(200)
  expect(await modes()).toEqual(before)
  for (const socket of silent) socket.destroy()
  await client.setData("/a", "end")
})
