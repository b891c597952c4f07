/** Logins with Kerberos that must fail, with their explanations, and clients that must continue while tickets, keys and the KDC change. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { pathToFileURL } from "node:url"
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { AuthFailed, type Client, connect, ConnectionLoss, type KerberosOptions } from "../../src/client/index.ts"
import type { Gss } from "../../src/platform/kerberos/gss.ts"
import { gssInProcess } from "../../src/platform/kerberos/system/process.ts"
import { newFolder } from "../apache/servers.ts"
import { executable, startCommand } from "../cli/zk-server/process.ts"
import { type Kdc, realm, section, skipsKerberos, startKdc } from "../../properties/campaigns/processes/tools/kdc.ts"
import { idsOf, launch, loginOf, startServer, untilLogged, waiting } from "./servers.ts"
import { needs } from "../needs.ts"

const service = `zookeeper/localhost@${realm}`
const alice = `alice@${realm}`
const required = { sessionRequireClientSASLAuth: true }

const done = <A extends { readonly _tag: string }>(result: A): Exclude<A, { _tag: "Failed" }> => {
  expect(result).toMatchObject({ _tag: "Done" })
  return result as Exclude<A, { _tag: "Failed" }>
}

const send = async (client: Client, token: Uint8Array): Promise<Uint8Array | null> => (await client.ask({ _tag: "sasl", token })).token

/** Sends a first token, which the server must refuse. */
const expectRefused = async (address: string, token: Uint8Array): Promise<void> => {
  await using client = await connect(address)
  await expect(send(client, token)).rejects.toBeInstanceOf(AuthFailed)
  await client.close({ timeoutMs: 0 })
}

/** The ids of the child processes. */
const childrenOf = (pid: number | undefined): readonly number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean).map(Number)

describe("Kerberos", needs("kerberos", !skipsKerberos()), () => {
  let kdc: Kdc
  let gss: Gss
  beforeAll(async () => {
    kdc = await startKdc()
    for (const principal of [alice, "zookeeper/localhost", "zookeeper/elsewhere"]) kdc.add(principal)
    gss = gssInProcess(kdc.config)
  })
  afterAll(() => kdc?.stop())

  /** Gets a first token of Alice. On a busy machine, a ticket with a short life can expire before its use. */
  const ticketFor = (name = service) => {
    const source = { _tag: "Keytab", principal: alice, keytab: kdc.keytabOf(alice) } as const
    return vi.waitFor(async () => done(await gss.initiate({ source, service: name, renews: false })), waiting)
  }

  it("takes the identity from the ticket, and gives none before the last step or for another client's signature", async () => {
    const { address } = await startServer(kdc)
    const signedBy = async (client: Client, choice: Uint8Array): Promise<Uint8Array> => {
      const { context, token } = await ticketFor()
      const offer = done(await gss.unwrap({ context, bytes: (await send(client, token)) ?? new Uint8Array(0) }))
      return done(await gss.wrap({ context: offer.context, bytes: choice })).bytes
    }
    await using client = await connect(address)
    const choice = await signedBy(client, Buffer.from("\x01\0\0\0super"))
    expect(await idsOf(client)).toEqual([])
    const [last, ids] = await Promise.all([send(client, choice), idsOf(client)])
    expect([last, ids]).toEqual([null, [alice]])

    await using other = await connect(address)
    await signedBy(other, Buffer.from("\x01\0\0\0"))
    await expect(send(other, choice)).rejects.toBeInstanceOf(AuthFailed)
    await using encrypting = await connect(address)
    await expect(send(encrypting, await signedBy(encrypting, Buffer.from("\x04\0\0\0")))).rejects.toBeInstanceOf(AuthFailed)
  })

  it("refuses a replay, also after a restart", async () => {
    const server = await startServer(kdc, { settings: required })
    const { token } = await ticketFor()
    const first = await connect(server.address)
    expect(await send(first, token)).not.toBeNull()
    await first.close({ timeoutMs: 0 })
    await expectRefused(server.address, token)
    await untilLogged(server.process, `the token for ${service} was already used`)
    await server.process.end("SIGKILL")
    const again = server.start()
    await expectRefused(server.address, token)
    await untilLogged(again, "was already used")
  })

  it("refuses garbage and a wrong service, and continues", async () => {
    const { address, process: server } = await startServer(kdc, { settings: required })
    const { token } = await ticketFor()
    const changed = (at: number): Uint8Array => token.map((byte, index) => (index === at ? byte ^ 0xff : byte))
    const places = Array.from({ length: 12 }, (_, index) => token.length - 1 - 20 * index)
    const garbage = [Uint8Array.of(0x60), token.subarray(0, 100), Buffer.alloc(500, 0x60), Buffer.alloc(70_000, 0x60), Buffer.from("junk")]
    for (const bytes of [...garbage, ...places.map(changed)]) await expectRefused(address, bytes)
    await untilLogged(server, `the token is not a Kerberos ticket for ${service}: `)

    const sasl = loginOf(kdc, alice, { serverPrincipal: "zookeeper/elsewhere" })
    await expect(connect(address, { sasl })).rejects.toThrow(`refuses the Kerberos ticket of ${alice} for zookeeper/elsewhere@${realm}`)
    await untilLogged(server, `the ticket is for "zookeeper/elsewhere@${realm}", but this server is ${service}`)
    await using client = await connect(address, { sasl: loginOf(kdc, alice) })
    expect(await idsOf(client)).toEqual([alice])
  })

  it("refuses a wrong service although its key is in the same keytab", async () => {
    kdc.add("HTTP/localhost")
    kdc.addKey("HTTP/localhost", kdc.add("shared/localhost"))
    const { address } = await startServer(kdc, { service: "shared/localhost" })
    await expectRefused(address, (await ticketFor(`HTTP/localhost@${realm}`)).token)
  })

  it("refuses an expired ticket and an old token", async () => {
    kdc.add("brief/localhost", "-maxlife", "2 seconds")
    // Servers accept tickets for this time after their end.
    const settings = { "java.security.krb5.conf": kdc.configWith("clockskew = 1") }
    const [brief, usual] = await Promise.all([startServer(kdc, { service: "brief/localhost", settings }), startServer(kdc, { settings })])
    const ticketCache = kdc.kinit(alice, "-l", "2s")
    const [expired, old] = [await ticketFor(`brief/localhost@${realm}`), await ticketFor()]
    await pause(4100)
    await expectRefused(brief.address, expired.token)
    await untilLogged(brief.process, `the ticket for brief/localhost@${realm} has expired`)
    await expectRefused(usual.address, old.token)
    await untilLogged(usual.process, /from 127\.0\.0\.1: .* the clocks of the caller and of .* 5 minutes by default/)
    const sasl: KerberosOptions = { mechanism: "GSSAPI", ticketCache, config: kdc.config }
    await expect(connect(usual.address, { sasl })).rejects.toThrow(/the ticket cache .* has no valid ticket .*; run kinit/)
  })

  it("explains a wrong key version, and uses a new keytab without a restart", async () => {
    const keytab = kdc.add("changing/localhost")
    const { address, process: server } = await startServer(kdc, { service: "changing/localhost" })
    const sasl = loginOf(kdc, alice, { serverPrincipal: "changing/_HOST" })
    const old = await ticketFor(`changing/localhost@${realm}`)
    const install = kdc.replaceKey("changing/localhost")
    await expect(connect(address, { sasl })).rejects.toBeInstanceOf(AuthFailed)
    await untilLogged(server, `for changing/localhost@${realm} has key version 3, but ${keytab} has only 2; install the present keytab`)
    install()
    await using client = await connect(address, { sasl })
    expect(await idsOf(client)).toEqual([alice])
    await expectRefused(address, old.token)
    await untilLogged(server, `has key version 2, but ${keytab} has only 3; the caller needs a new ticket`)
  })

  it("accepts keytabs as Java does: with a wrong key version, and with a principal in another case", async () => {
    const keytab = kdc.add("lenient/localhost")
    const bytes = readFileSync(keytab)
    // Each entry ends with its version.
    for (let at = 2; at < bytes.length;) bytes.writeUInt32BE(7, (at += 4 + bytes.readInt32BE(at)) - 4)
    writeFileSync(keytab, bytes)
    kdc.add("another/localhost")
    kdc.addKey("another/localhost", keytab)
    const jaas = kdc.write(section("Server", `Lenient/LOCALHOST@${realm}`, keytab))
    const { address, process: server } = await startServer(kdc, { settings: { "java.security.auth.login.config": jaas } })
    await untilLogged(server, `at lenient/localhost@${realm}, with key version 7`)
    await using client = await connect(address, { sasl: loginOf(kdc, alice, { principal: "Alice", serverPrincipal: "lenient/_HOST" }) })
    expect(await idsOf(client)).toEqual([alice])

    const { token } = await ticketFor(`lenient/localhost@${realm}`)
    const own = { principal: `lenient/localhost@${realm}`, keytab, replayCache: kdc.write("") }
    done(await gss.accept({ ...own, token }))
    expect(await gss.accept({ ...own, token })).toMatchObject({ cause: "replay" })
    // The name in a ticket is not signed, so the key of another service must not count.
    const other = Buffer.from((await ticketFor(`another/localhost@${realm}`)).token)
    other.write("lenient", other.indexOf("another"))
    expect(await gss.accept({ ...own, token: other })).toMatchObject({ _tag: "Failed" })
  })

  it("keeps a session beyond the lifetime of its tickets, and through new keys of server and client", async () => {
    kdc.add("lasting/localhost")
    kdc.add("bob", "-maxlife", "3 seconds")
    const server = await startServer(kdc, { service: "lasting/localhost", settings: required })
    const options = { sessionTimeoutMs: 120_000 }
    const logIn = (principal: string) =>
      connect(server.address, { ...options, sasl: loginOf(kdc, principal, { serverPrincipal: "lasting/_HOST" }) })
    await using bob = await logIn("bob")
    await using steady = await logIn(alice)
    const sessions = [bob.session.id, steady.session.id]
    const expectBoth = async (): Promise<void> => {
      await vi.waitFor(async () => expect([await idsOf(bob), await idsOf(steady)]).toEqual([[`bob@${realm}`], [alice]]), waiting)
      expect([bob.session.id, steady.session.id]).toEqual(sessions)
    }
    const restart = async (): Promise<void> => {
      await server.process.end("SIGKILL")
      server.process = server.start()
    }
    const logins = (): number => kdc.log().match(/AS_REQ.*ISSUE.* bob@/g)?.length ?? 0
    const before = logins()
    await pause(4100)
    await expectBoth()
    await restart()
    await expectBoth()
    expect(logins()).toBeGreaterThan(before)

    // The KDC has the new keys before the keytabs do, and Alice still has a valid ticket with the former one.
    const installs = ["lasting/localhost", "bob"].map(kdc.replaceKey)
    installs[0]?.()
    await restart()
    await vi.waitFor(() => expect([...bob.session.failures.values()].join()).toContain("gets no ticket with the keytab"), waiting)
    installs[1]?.()
    await expectBoth()
  })

  it("lets a silent KDC delay only those who need a new ticket", async () => {
    for (const principal of ["carol", "dave"]) kdc.add(principal)
    await ticketFor()
    const resume = kdc.silence()
    onTestFinished(resume)
    const { address } = await startServer(kdc, { settings: required })
    const delayed = connect(address, { sasl: loginOf(kdc, "carol"), connectTimeoutMs: waiting.timeout })
    const impatient = connect(address, { sasl: loginOf(kdc, "dave"), sessionTimeoutMs: 500, connectTimeoutMs: 1500 })
    await expect(impatient).rejects.toBeInstanceOf(ConnectionLoss)
    await using client = await connect(address, { sasl: loginOf(kdc, alice) })
    expect(await idsOf(client)).toEqual([alice])

    // A program that waits for the KDC can still end.
    const logins = kdc.write(section("Client", "dave", kdc.keytabOf("dave")))
    const CLIENT_JVMFLAGS = `-Djava.security.auth.login.config=${logins} -Djava.security.krb5.conf=${kdc.config}`
    const shell = startCommand(["cli", "-server", address, "-timeout", "1500", "whoami"], executable, { ...process.env, CLIENT_JVMFLAGS })
    expect(await shell.ended).toBe(1)
    resume()
    await using late = await delayed
    expect(await idsOf(late)).toEqual([`carol@${realm}`])
  })

  it("closes a connection without a verdict while the replay cache cannot be written", async () => {
    const { address, files, process: server } = await startServer(kdc, { settings: { allowSaslFailedClients: true } })
    const cache = join(files.dataDir, "kerberos.rcache")
    mkdirSync(cache)
    const delayed = connect(address, { sasl: loginOf(kdc, alice), connectTimeoutMs: waiting.timeout })
    await untilLogged(server, `the replay cache ${cache} cannot be written`)
    rmSync(cache, { recursive: true })
    await using client = await delayed
    expect(await idsOf(client)).toEqual([alice])

    await using failed = await connect(address)
    expect(await send(failed, Uint8Array.of(0x60))).toBeNull()
    expect(await idsOf(failed)).toEqual([])
    await untilLogged(server, "a client continues without a login, as allowSaslFailedClients permits: Kerberos: the token is not")
  })

  it("continues after the end of its process", async () => {
    const before = childrenOf(process.pid)
    const own = gssInProcess(kdc.configWith())
    done(await own.inspect({}))
    const [child = expect.fail("no process")] = childrenOf(process.pid).filter((pid) => !before.includes(pid))
    process.kill(child, "SIGSTOP")
    const lost = own.inspect({})
    process.kill(child, "SIGKILL")
    expect(await lost).toMatchObject({ cause: "interrupted" })
    expect(await own.inspect({})).toMatchObject({ realm })
  })

  it("explains why a client gets no ticket, and never continues without one", async () => {
    const { address, process: server } = await startServer(kdc, {
      settings: { "java.security.auth.login.config": kdc.write("Client {};") },
    })
    const failureOf = (more: Partial<KerberosOptions>): Promise<string> =>
      connect(address, { sasl: loginOf(kdc, alice, more) }).then(String, String)
    expect(await failureOf({ keytab: "/missing" })).toContain(`the keytab /missing of ${alice}: there is no such file`)
    expect(await failureOf({ principal: "eve" })).toContain(`has no key of eve@${realm}, only of ${alice}`)
    expect(await failureOf({ serverPrincipal: "zookeeper/unknown" })).toContain(
      `the KDC does not know the service zookeeper/unknown@${realm}`,
    )
    expect(await failureOf({})).toContain(`the server refuses the Kerberos ticket of ${alice}`)
    await untilLogged(server, "it uses Kerberos, but this server's JAAS file has no section Server")
  })

  it("does not start with an unusable keytab or rule", async () => {
    const withKeytab = (keytab: string) => ({ "java.security.auth.login.config": kdc.write(section("Server", service, keytab)) })
    const cases = [
      [withKeytab("/missing"), `the keytab /missing of ${service}: there is no such file; name a keytab that this user can read`],
      [withKeytab(kdc.keytabOf(alice)), `has no key of ${service}, only of ${alice}; correct the principal`],
      [{ "security.auth_to_local": "RULE:1" }, 'security.auth_to_local: "RULE:1" is not a rule'],
    ] as const
    for (const [settings, line] of cases) {
      const { process: server } = await launch(kdc, { settings })
      await vi.waitFor(() => expect(server.outcome()).toBe(2), waiting)
      expect(server.output()).toContain(line)
    }
  })
})

it("says what to install if the package for Kerberos is missing", async () => {
  const copy = join(newFolder(), "binding.mts")
  cpSync(new URL("../../src/platform/kerberos/system/binding.ts", import.meta.url), copy)
  const program = `console.log((await import("${pathToFileURL(copy).href}")).loadBinding())`
  const command = startCommand(["--input-type=module", "-e", program], process.execPath, { ...process.env, NODE_PATH: "" })
  await command.ended
  expect(command.out()).toMatch(
    /^Kerberos needs the optional package koffi .*; install zoocheck again with npm install --include=optional\n$/,
  )
})
