/** The login by SASL DIGEST-MD5, at servers of zoocheck and of Apache ZooKeeper that require it. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest"
import { AuthFailed, type Client, connect, permission, SessionClosedRequireSaslAuth } from "../../../src/client/index.ts"
import { askWord } from "../../../src/server/administration/word-client.ts"
import { expireSession, standalone } from "../../../src/testing/index.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { findApache } from "../../../properties/campaigns/processes/tools/installation.ts"
import { apacheWith } from "../../../src/testing/programs.ts"
import { singleServer } from "../../apache/ensemble-files.ts"
import { needs } from "../../needs.ts"

const zkCli = fileURLToPath(new URL("../../../bin/zkCli.sh", import.meta.url))
const bob = { username: "bob", password: 'a "secret" with \\ and ü' }
const module = "org.apache.zookeeper.server.auth.DigestLoginModule required"
const folder = mkdtempSync(join(tmpdir(), "zoocheck-sasl-"))
const users = join(folder, "jaas.conf")
writeFileSync(users, `Server { ${module} user_bob="${bob.password.replaceAll(/["\\]/g, "\\$&")}" user_eve="eve"; };\n`)
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const settings = {
  "authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
  sessionRequireClientSASLAuth: true,
  tickTime: 500,
  maxSessionTimeout: 60_000,
}

type SecuredServer = { readonly connectString: string; readonly restart: () => Promise<unknown>; readonly stop: () => Promise<void> }

const startOwn = async (): Promise<SecuredServer> => {
  const { connectString, restart, stop } = await standalone({ config: { ...settings, "java.security.auth.login.config": users } })
  return { connectString, restart: () => restart(1), stop }
}

const startApache = async (): Promise<SecuredServer> => {
  const installation = findApache()
  if (typeof installation === "string") throw new Error(installation)
  const server = await singleServer(folder, settings)
  const flags = [`-Djava.security.auth.login.config=${users}`, "-Dfile.encoding=UTF-8"]
  const start = (): void => void server.start({ program: apacheWith(installation, flags) })
  start()
  const connectString = `127.0.0.1:${server.clientPort}`
  await (await connect(connectString, { connectTimeoutMs: 60_000, sasl: bob })).close()
  return { connectString, restart: () => server.kill().then(start), stop: server.kill }
}

const identities = async (client: Client): Promise<readonly string[]> =>
  (await client.ask({ _tag: "whoAmI" })).clientInfo.map(({ authScheme, user }) => `${authScheme}:${user}`)

describe.each([
  ["zoocheck", startOwn, false],
  ["Apache ZooKeeper", startApache, typeof findApache() === "string"],
] as const)("a login at a server of %s", (_, start, isMissing) => {
  let server: SecuredServer
  beforeAll(async () => {
    if (!isMissing) server = await start()
  })
  afterAll(() => server?.stop())

  it("gives the client its identity, also after a lost connection, before all other requests", needs("apache", !isMissing), async () => {
    const client: Client = await connect(server.connectString, { sasl: bob })
    expect(await identities(client)).toContain("sasl:bob")
    const acl = [{ perms: permission.read | permission.write, scheme: "sasl", id: "bob" }]
    await client.create("/bobs", "1", { acl })
    const { changed } = await client.getData("/bobs", { watch: true })
    const restarted = server.restart()
    const reads = Array.from({ length: 50 }, async (_index, number) => {
      await pause(20 * number)
      return (await client.getData("/bobs")).data.toString()
    })
    await restarted
    expect(new Set(await Promise.all(reads))).toEqual(new Set(["1"]))
    await client.setData("/bobs", "2")
    expect(await changed).toEqual({ type: "dataChanged", path: "/bobs" })
    await client.close()
  })

  it("is repeated in a renewed session", needs("apache", !isMissing), async () => {
    const client = await connect(server.connectString, { sasl: bob, renewSession: true, sessionTimeoutMs: 1000, connectTimeoutMs: 60_000 })
    const { id } = client.session
    const isAnswered = (): Promise<boolean> =>
      client.sync().then(
        () => true,
        () => false,
      )
    while (client.session.id === id) {
      // This process is suspended for so long that the session expires, unless the server is slow.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2500)
      while (!(await isAnswered())) await pause(20)
    }
    expect(await identities(client)).toContain("sasl:bob")
    await client.close()
  })

  it("ends with one error if the password is wrong", needs("apache", !isMissing), async () => {
    const wrong = { ...bob, password: "guessed" }
    const error: unknown = await connect(server.connectString, { sasl: wrong, renewSession: true }).catch((caught: unknown) => caught)
    expect(error).toBeInstanceOf(AuthFailed)
    expect(String(error)).toMatch(/the server refused the login of "bob": the name or the password is wrong \(AuthFailed, -115\)/)
  })

  it("gives the shell its identity", needs("apache", !isMissing), () => {
    const file = join(folder, "client.conf")
    const shell = (password: string) => {
      writeFileSync(file, `Client { ${module} username="eve" password="${password}"; };\n`)
      const env = { ...process.env, CLIENT_JVMFLAGS: `-Djava.security.auth.login.config=${file}` }
      return spawnSync(zkCli, ["-server", server.connectString, "whoami"], { encoding: "utf8", env })
    }
    expect(shell("eve")).toMatchObject({ status: 0, stdout: expect.stringMatching(/state:SaslAuthenticated[^]*\nsasl: eve\n/) as unknown })
    expect(shell("no")).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/^connect to .* refused the login of "eve".*\n$/) as unknown,
    })
  })

  it("is needed by `expireSession`, which fails without it", needs("apache", !isMissing), async () => {
    await using client = await connect(server.connectString, { sasl: bob })
    await expect(expireSession(client)).rejects.toBeInstanceOf(SessionClosedRequireSaslAuth)
    expect(await identities(client)).toContain("sasl:bob")
  })

  it("is required", needs("apache", !isMissing), async () => {
    const client = await connect(server.connectString)
    await expect(client.exists("/")).rejects.toBeInstanceOf(SessionClosedRequireSaslAuth)
    await client.close({ timeoutMs: 0 })
  })
})

it("an aborted attempt leaves no session, although the server accepts no request before the login", async () => {
  await using server = await standalone({ config: { ...settings, "java.security.auth.login.config": users } })
  const [host = "", port = ""] = server.connectString.split(":")
  const sessions = async (): Promise<string | undefined> =>
    /^zk_global_sessions\t(\d+)$/m.exec(await askWord("mntr", { host, port: Number(port) }, 10_000, nodeSystem))?.[1]
  await server.pause(1)
  const attempts = Array.from({ length: 5 }, () => connect(server.connectString, { sasl: bob, signal: AbortSignal.timeout(200) }))
  expect(new Set((await Promise.allSettled(attempts)).map(({ status }) => status))).toEqual(new Set(["rejected"]))
  server.resume(1)
  const other = await connect(server.connectString, { sasl: bob })
  await vi.waitUntil(async () => (await sessions()) === "1", { timeout: 10_000 })
  await other.close()
})
