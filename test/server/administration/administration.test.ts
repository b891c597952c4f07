/** The AdminServer and the port for Prometheus, with real sockets. */
import { readFileSync } from "node:fs"
import { get } from "node:https"
import { connect, createServer, type Socket } from "node:net"
import { fileURLToPath } from "node:url"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import fc from "fast-check"
import { afterEach, describe, expect, it } from "vitest"
import { type Administration, openAdministration } from "../../../src/server/administration/administration.ts"
import { awaitedCommandNames, commandNames } from "../../../src/server/administration/commands.ts"
import { fourLetterWord } from "../../../src/server/administration/four-letter-words.ts"
import { type AdministrationSettings, defaultServiceSettings } from "../../../src/server/config/service-settings.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"
import { noCounters, noLatency } from "../../../src/service/statistics/counters.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { configOf, connection, type Given, type StandIn, standIn } from "./stand-in.ts"

const closers: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

const loopback = "127.0.0.1"
const backups = { snapshot: true, restore: true, intervalMs: 0 }
const http = { host: loopback, port: 0, path: "/commands", idleTimeoutMs: 30_000, secure: null, backups }
const prometheus = { host: loopback, port: 0, secure: null, processInfo: true }

const withSettings = (status: StandIn, given: Partial<AdministrationSettings>): StandIn => {
  const { settings } = status.config
  const administration = { fourLetterWords: "all", http: null, prometheus: null, ...given } as const
  return {
    ...status,
    config: { ...status.config, settings: { ...settings, service: { ...settings.service, administration } } } as StandIn["config"],
  }
}

type Opened = Administration & { readonly log: readonly string[] }

/** Opens the configured ports, and closes them after the test. */
const open = async (settings: Partial<AdministrationSettings>, given: Given = {}, status = standIn(given)): Promise<Opened> => {
  const log: string[] = []
  const scope = Scope.makeUnsafe()
  closers.push(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  const opened = openAdministration(withSettings(status, settings), (level, text) => void log.push(`${level} ${text}`)).pipe(
    Effect.provide(nodeLayer),
  )
  return { ...(await Effect.runPromise(Scope.provide(opened, scope))), log }
}

const base = ({ admin, metrics }: Administration): string => `http://${loopback}:${(admin ?? metrics)?.port}`

/** Opens a connection, sends these bytes, and returns everything that is received until its end. */
const exchange = (port: number, bytes: string | Uint8Array, localAddress = loopback): Promise<string> =>
  new Promise((resolve) => {
    let text = ""
    const socket: Socket = connect({ port, host: loopback, localAddress }, () => socket.end(bytes))
    socket.on("data", (piece) => {
      text += piece.toString("latin1")
    })
    socket.on("error", () => undefined)
    socket.on("close", () => resolve(text))
  })

/** A port on which another server listens. */
const occupiedPort = async (): Promise<number> => {
  const server = createServer()
  await new Promise<void>((resolve) => void server.listen(0, loopback, resolve))
  closers.push(() => void server.close())
  return (server.address() as { readonly port: number }).port
}

describe("the AdminServer", () => {
  it("lists its commands, and answers each with JSON", async () => {
    const at = base(await open({ http }))
    const list = await fetch(`${at}/commands`)
    expect(list.headers.get("content-type")).toBe("text/html; charset=utf-8")
    const links = Array.from((await list.text()).matchAll(/<a href="([^"]+)">/g), ([, link]) => link)
    expect(links).toEqual([...commandNames, ...awaitedCommandNames].toSorted().map((name) => `/commands/${name}`))
    for (const link of links) {
      const answer = await fetch(`${at}${link}`)
      expect([answer.status, answer.headers.get("content-type")]).toEqual([link === "/commands/ok_to_stop" ? 503 : 200, "application/json"])
      expect(await answer.json()).toHaveProperty("command", link?.replace("/commands/", ""))
    }
  })

  it("gives a remote stranger only probes, metrics and the commands of the whitelist", async () => {
    const { admin } = await open({ http, fourLetterWords: new Set(["wchp"]) }, { connections: [connection({ port: 54_321 })] })
    const ask = (name: string, from = "127.0.0.2") => exchange(admin?.port ?? 0, `GET /commands/${name} HTTP/1.0\r\n\r\n`, from)
    const refused = []
    for (const name of [...commandNames, ...awaitedCommandNames, "cons"])
      if ((await ask(name)).startsWith("HTTP/1.1 403")) refused.push(name)
    expect(refused.join(" ")).toBe(
      "configuration connection_stat_reset connections dump environment hash initial_configuration set_trace_mask stat_reset system_properties watches load cons",
    )
    expect(await ask("dump")).toContain("add dump to 4lw.commands.whitelist")
    const [remote, local] = [await ask("stats"), await ask("stats", loopback)]
    expect([remote.includes("node_count"), remote.includes("54321"), local.includes("54321")]).toEqual([true, false, true])
  })

  it.each(["voting_view", "leader", "zabstate"])(
    "shows the members' addresses in %s only to callers that can get them otherwise",
    async (name) => {
      const shows = async (lines: readonly string[], from: string): Promise<boolean> => {
        const { admin } = await open(
          { http, fourLetterWords: new Set() },
          { lines: ["clientPortAddress=0.0.0.0", ...lines], id: 1, mode: "follower" },
        )
        return /"(?:leader_ip|election_address(?:es)?)"/.test(
          await exchange(admin?.port ?? 0, `GET /commands/${name} HTTP/1.0\r\n\r\n`, from),
        )
      }
      const login = ["enforce.auth.enabled=true", "enforce.auth.schemes=digest"]
      expect([await shows([], "127.0.0.2"), await shows(login, "127.0.0.2"), await shows(login, loopback)]).toEqual([true, false, true])
    },
  )

  it.each(["X-Forwarded-For: 192.0.2.1", "Forwarded: for=192.0.2.1", "X-Real-IP: 192.0.2.1", "Via: 1.1 proxy", "X-Forwarded-Host: zoo"])(
    "does not take a caller behind a local proxy for a local one: %s",
    async (header) => {
      const { admin } = await open({ http, fourLetterWords: new Set() })
      expect(await exchange(admin?.port ?? 0, `GET /commands/dump HTTP/1.0\r\n${header}\r\n\r\n`)).toMatch(/^HTTP\/1.1 403/)
    },
  )

  /** The status of a command that only local callers may run. */
  const statusWith = async (command: string, headers: readonly string[]): Promise<number> => {
    const status = standIn({ lines: ["clientPortAddress=clients.example.org"] })
    const system = { ...status.system, machine: { ...status.system.machine, hostName: () => "Zoo1.example.org" } }
    const own = { host: "member.example.org", client: null }
    const named = { ...status, system, config: { ...status.config, own } } as StandIn
    const { admin } = await open({ http, fourLetterWords: new Set() }, {}, named)
    const answer = await exchange(admin?.port ?? 0, [`GET /commands/${command} HTTP/1.0`, ...headers, "", ""].join("\r\n"))
    return Number(answer.split(" ")[1])
  }

  it.each([
    ...["localhost:8080", "LOCALHOST.", "zk.localhost", "127.0.1.1:80", "[::1]:8080", "192.0.2.1", ""].map((host) => [host, 200] as const),
    ...["zoo1:8080", "zoo1.example.org", "member.example.org", "clients.example.org"].map((host) => [host, 200] as const),
    ...["page.example:8080", "localhost.page.example", "zoo1.page.example", "127.0.0.1.page.example", "["].map(
      (host) => [host, 403] as const,
    ),
  ])("takes a caller for a local one only under a name of this server: Host %j gets %i", async (host, status) => {
    expect(await statusWith("environment", [`Host: ${host}`])).toBe(status)
  })

  const browser = "User-Agent: Mozilla/5.0"
  it.each([
    [["Host: localhost", browser, "Sec-Fetch-Site: cross-site"], 403],
    [["Host: localhost", browser, "Sec-Fetch-Site: same-site"], 403],
    [["Host: localhost:8080", "Origin: http://localhost:3000"], 403],
    [["Host: localhost", "Origin: null"], 403],
    [["Host: 0.0.0.0:8080", browser], 403],
    [["Host: zoo1", browser], 403],
    [["Host: localhost", browser, "Sec-Fetch-Site: none"], 200],
    [["Host: localhost", browser, "Sec-Fetch-Site: same-origin", "Origin: http://localhost"], 200],
    [["Host: [::1]:8080", browser], 200],
    [["Host: zoo1", "User-Agent: curl/8"], 200],
  ])("lets no page of another origin change the server: %j gets %i", async (headers, status) => {
    for (const command of ["stat_reset", "crst", "set_trace_mask?traceMask=306"]) expect(await statusWith(command, headers)).toBe(status)
    expect(await statusWith("environment", headers)).toBe(200)
  })

  it("permits no page of another origin to read an answer, or to send the header that backups need", async () => {
    const at = base(await open({ http }))
    const headers = { Origin: "http://page.example", "Access-Control-Request-Headers": "authorization" }
    for (const method of ["OPTIONS", "GET"])
      expect((await fetch(`${at}/commands/restore`, { method, headers })).headers.has("access-control-allow-origin")).toBe(false)
  })

  it.each([
    [[], loopback],
    [["admin.enableServer=true"], "127.0.0.2"],
    [["admin.enableServer=true", "admin.serverAddress=127.0.0.3"], "127.0.0.3"],
    [["admin.serverAddress=127.0.0.3"], "127.0.0.3"],
    [["admin.enableServer=False"], undefined],
  ])("with %j and clients at 127.0.0.2 listens on %s", async (added, host) => {
    const lines = ["clientPortAddress=127.0.0.2", "admin.serverPort=0", ...added]
    const { admin } = await open(configOf(0, "/data", lines).settings.service.administration, { lines })
    expect(admin?.host).toBe(host)
  })

  it("uses the configured path", async () => {
    const opened = await open({ http: { ...http, path: "/zk/admin/" } })
    expect(opened.log).toEqual([
      `INFO Started AdminServer on address 127.0.0.1, port ${opened.admin?.port} and command URL /zk/admin/`,
      `INFO the AdminServer answers at http://127.0.0.1:${opened.admin?.port}/zk/admin/`,
    ])
    expect((await fetch(`${base(opened)}/zk/admin/ruok`)).status).toBe(200)
    expect((await fetch(`${base(opened)}/commands/ruok`)).status).toBe(404)
  })

  it("reports an unknown command with its name", async () => {
    const at = base(await open({ http }))
    const answer = await fetch(`${at}/commands/${encodeURIComponent('a/<b>"é')}`)
    expect(await answer.json()).toEqual({ command: 'a/<b>"é', error: 'Unknown command: a/<b>"é' })
  })

  it("answers other HTTP methods like ZooKeeper's", async () => {
    const { admin } = await open({ http })
    const status = async (method: string): Promise<string> =>
      (await exchange(admin?.port ?? 0, `${method} /commands/ruok HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`)).slice(9, 12)
    expect(await Promise.all(["GET", "HEAD", "OPTIONS", "TRACE", "POST", "PUT", "DELETE"].map(status))).toEqual([
      "200",
      "200",
      "200",
      "403",
      "405",
      "405",
      "405",
    ])
  })

  it("continues to work after random input", async () => {
    const opened = await open({ http })
    const target = fc.string({ unit: "binary-ascii" }).map((text) => text.replaceAll(/[\s\0]/g, ""))
    const requests = fc.oneof(
      fc.uint8Array({ maxLength: 300 }),
      target.map((text) => Buffer.from(`GET /commands/${text} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`)),
      target.map((text) => Buffer.from(`GET ${text} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`)),
      fc
        .constantFrom("CONNECT a:1 HTTP/1.1\r\nHost: x\r\n\r\n", `GET /${"a".repeat(20_000)} HTTP/1.1\r\nHost: x\r\n\r\n`)
        .map((text) => Buffer.from(text)),
    )
    await fc.assert(
      fc.asyncProperty(requests, async (bytes) => {
        const text = await exchange(opened.admin?.port ?? 0, bytes)
        expect(text).toMatch(/^(?:HTTP\/1\.1 (?:200|400|403|404|405|408|431) |$)/)
      }),
      { numRuns: 200 },
    )
    expect(await (await fetch(`${base(opened)}/commands/ruok`)).json()).toEqual({ command: "ruok", error: null })
  })

  it("closes idle connections", async () => {
    const { admin } = await open({ http: { ...http, idleTimeoutMs: 50 } })
    await new Promise((resolve) => {
      connect(admin?.port ?? 0, loopback)
        .on("error", () => undefined)
        .on("close", resolve)
        .resume()
    })
  })
})

describe("the port for Prometheus", () => {
  it("serves only /metrics", async () => {
    const opened = await open({ prometheus })
    const answer = await fetch(`${base(opened)}/metrics`)
    expect(answer.headers.get("content-type")).toBe("text/plain; version=0.0.4; charset=utf-8")
    expect(await answer.text()).toContain("\nznode_count 7\n")
    expect((await fetch(`${base(opened)}/`)).status).toBe(404)
  })

  it.each([null, 0])("needs a certificate for HTTPS, and also speaks HTTP only if both ports are equal (httpPort: %s)", async (port) => {
    const path = fileURLToPath(new URL("../client-port/fixtures/server.pem", import.meta.url))
    const [store, pem] = [{ path, format: "PEM", password: "" } as const, readFileSync(path)]
    const tls = { ...defaultServiceSettings(2000).tls, keys: store, trusted: store }
    const { metrics } = await open({ prometheus: { ...prometheus, port, secure: { port: 0, tls } } })
    const statusWith = (keys: { key?: Buffer; cert?: Buffer }): Promise<unknown> =>
      new Promise((resolve) => {
        const options = { host: loopback, port: metrics?.port, path: "/metrics", ca: pem, agent: false, ...keys }
        get(options, (answer) => resolve(answer.resume().statusCode)).on("error", () => resolve("refused"))
      })
    expect([await statusWith({ key: pem, cert: pem }), await statusWith({})]).toEqual([200, "refused"])
    const plain = await fetch(`http://${loopback}:${metrics?.port}/metrics`).catch(() => undefined)
    expect(plain?.status).toBe(port === null ? undefined : 200)
  })
})

describe("an occupied port", () => {
  it("prevents the start of a standalone server with an AdminServer", async () => {
    const port = await occupiedPort()
    await expect(open({ http: { ...http, port } })).rejects.toThrow(
      `admin.serverPort: cannot listen on 127.0.0.1:${port}: another process listens there (EADDRINUSE); write another admin.serverPort, or admin.enableServer=false`,
    )
  })

  it("disables the AdminServer of a member of an ensemble, with a warning", async () => {
    const port = await occupiedPort()
    const { admin, log } = await open({ http: { ...http, port } }, { id: 1, mode: "follower" })
    expect(admin).toBeNull()
    expect(log).toEqual([
      expect.stringMatching(/^WARN starting without the AdminServer: admin\.serverPort: .*another process listens there/),
    ])
  })

  it("prevents the start if metrics are configured", async () => {
    const port = await occupiedPort()
    await expect(open({ prometheus: { ...prometheus, port } }, { id: 1, mode: "follower" })).rejects.toThrow("metricsProvider.httpPort: ")
  })
})

it.each([
  ["an open tree", "anyone", [], [true, true]],
  ["a root that only one address may list", "127.0.0.3", [], [false, true]],
  ["required logins", "anyone", ["enforce.auth.enabled=true", "enforce.auth.schemes=x509"], [false, false]],
])("metrics name top-level nodes only for callers who may list them: %s", async (_, id, lines, expected) => {
  const counters = noCounters()
  counters.quotaErrors.set("hidden", 1)
  for (const { byName } of [counters.readTraffic, counters.writeTraffic])
    byName.set("hidden", { name: new Uint8Array(), sizes: noLatency(), restricted: [] })
  const status = standIn({ lines: ["clientPortAddress=0.0.0.0", ...lines], service: { counters } })
  const header = { clientId: 0n, cxid: 0, zxid: { epoch: 1, counter: 1 }, time: 0n }
  const txn = { _tag: "setACL", path: "/", acl: [{ perms: 1, scheme: id === "anyone" ? "world" : "ip", id }], version: 1 } as const
  const node = { _tag: "create", path: "/hidden", data: null, acl: openAcl, ephemeral: false, parentCVersion: -1 } as const
  for (const one of [node, txn]) applyBytes(status.replica().tree, encodeTxn({ header, txn: one, digest: null, rest: new Uint8Array() }))
  const { admin, metrics } = await open({ http, prometheus }, {}, status)
  for (const [index, from] of ["127.0.0.2", "127.0.0.3"].entries()) {
    const answers = [
      await exchange(admin?.port ?? 0, "GET /commands/mntr HTTP/1.0\r\n\r\n", from),
      await exchange(metrics?.port ?? 0, "GET /metrics HTTP/1.0\r\n\r\n", from),
      fourLetterWord("mntr", status, undefined, [{ scheme: "ip", id: from }]) as string,
    ]
    expect(answers.map((text) => [text.includes("znode_count"), text.includes("hidden")])).toEqual(
      answers.map(() => [true, expected[index]]),
    )
  }
})

it("metrics show neither the traffic of a closed node nor a closed quota, also with a password at the metrics port", async () => {
  const counters = noCounters()
  for (const name of ["closed", "open", "deleted"])
    counters.writeTraffic.byName.set(name, { name: new Uint8Array(), sizes: noLatency(), restricted: [] })
  const status = standIn({
    lines: ["clientPortAddress=0.0.0.0", "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4="],
    service: { counters },
  })
  const acl = [{ perms: 31, scheme: "ip", id: "192.0.2.1" }]
  const nodes = [
    "/open",
    "/closed",
    "/zookeeper/quota/closed",
    "/zookeeper/quota/closed/zookeeper_limits",
    "/zookeeper/quota/closed/zookeeper_stats",
  ]
  for (const [at, path] of nodes.entries()) {
    const header = { clientId: 0n, cxid: 0, zxid: { epoch: 1, counter: at + 1 }, time: 0n }
    const txn = {
      _tag: "create",
      path,
      data: Buffer.from("count=77,bytes=-1"),
      acl: /open|_/.test(path) ? openAcl : acl,
      ephemeral: false,
      parentCVersion: -1,
    } as const
    applyBytes(status.replica().tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array() }))
  }
  const { admin, metrics } = await open({ http, prometheus }, {}, status)
  const answer = (port = 0, path: string, password: string) =>
    exchange(port, `GET ${path} HTTP/1.0\r\nAuthorization: digest super:${password}\r\n\r\n`, "127.0.0.2")
  const shown = (text: string) =>
    [/\bcnt_open_|key="open"/, /\bcnt_(?:closed|deleted)_|_count\{key="(?:closed|deleted)"/, /closed_quota_|quota\w+\{key="closed"/].map(
      (one) => one.test(text),
    )
  expect(shown(await answer(admin?.port, "/commands/mntr", "secret"))).toEqual([true, true, true])
  expect(shown(await answer(admin?.port, "/commands/mntr", "wrong"))).toEqual([true, false, false])
  expect(shown(await answer(metrics?.port, "/metrics", "secret"))).toEqual([true, false, false])
})
