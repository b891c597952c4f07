/** Standalone servers with Kerberos, and the options of their clients. */
import { join } from "node:path"
import { expect, vi } from "vitest"
import type { Client, KerberosOptions } from "../../src/client/index.ts"
import type { Launched } from "../../src/testing/launch.ts"
import type { LocalServer } from "../../src/testing/launcher.ts"
import type { Installation } from "../../src/testing/programs.ts"
import { testServers } from "../apache/ensemble-files.ts"
import { fourLetters } from "../apache/four-letter-words.ts"
import { startApache } from "../apache/server-process.ts"
import { kept, newFolder } from "../apache/servers.ts"
import { type Kdc, linesOf, realm, section } from "../../properties/campaigns/processes/tools/kdc.ts"

/** The time limit of all waits. It only ends a failed test. */
export const waiting = { timeout: 120_000, interval: 20 }

export const untilLogged = (server: Launched, text: string | RegExp): Promise<void> =>
  vi.waitFor(() => expect(server.output()).toMatch(text), waiting)

type ServerOptions = {
  /** The principal of the server, without its realm. */
  readonly service?: string
  readonly settings?: object
  readonly apache?: Installation | undefined
}

/** Starts a standalone server, which is killed after the test. */
export const launch = async (kdc: Kdc, { service = "zookeeper/localhost", settings = {}, apache }: ServerOptions = {}) => {
  const properties = {
    "java.security.auth.login.config": kdc.write(section("Server", `${service}@${realm}`, kdc.keytabOf(service))),
    "java.security.krb5.conf": kdc.config,
  }
  const more = linesOf({ ...properties, "authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider", ...settings })
  // A local session would end with its server.
  const global = ["localSessionsEnabled=false"]
  const [place] = (await testServers(join(newFolder(), "servers"), [1], { more: [...more, ...global] })).values()
  const files = place as LocalServer
  const start = (): Launched => kept(files, apache === undefined ? files.start() : startApache(apache, files, linesOf(properties))).process
  const untilServing = (): Promise<void> =>
    vi.waitFor(async () => expect(await fourLetters(files.clientPort, "srvr"), server.process.output()).toMatch(/^Mode: /m), waiting)
  const server = { process: start(), start, untilServing, files, address: `localhost:${files.clientPort}` }
  return server
}

/** Starts a standalone server, and waits until it serves clients. */
export const startServer = async (kdc: Kdc, options?: ServerOptions) => {
  const server = await launch(kdc, options)
  await server.untilServing()
  return server
}

/** The login of a client with its keytab. */
export const loginOf = (kdc: Kdc, principal: string, more: Partial<KerberosOptions> = {}): KerberosOptions => ({
  mechanism: "GSSAPI",
  principal,
  keytab: kdc.keytabOf(principal),
  config: kdc.config,
  ...more,
})

/** The client's ids in the scheme `sasl`. */
export const idsOf = async (client: Client): Promise<readonly string[]> =>
  (await client.ask({ _tag: "whoAmI" })).clientInfo.filter(({ authScheme }) => authScheme === "sasl").map(({ user }) => user)
