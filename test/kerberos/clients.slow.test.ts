/** Clients log in with Kerberos, and access control lists treat their principals as Apache ZooKeeper does. */
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { connect, NoAuth, permission } from "../../src/client/index.ts"
import { findLaterApache } from "../../properties/campaigns/processes/tools/installation.ts"
import { apacheFor } from "../apache/servers.ts"
import { expectNoViolations, runCommand } from "../audit/live/run-command.ts"
import { executable, startCommand } from "../cli/zk-server/process.ts"
import { pythonFor } from "../clients/python.ts"
import { type Kdc, otherRealm, realm, section, skipsKerberos, startKdc } from "../../properties/campaigns/processes/tools/kdc.ts"
import { idsOf, loginOf, startServer, untilLogged } from "./servers.ts"
import { needs } from "../needs.ts"

const principals = [`alice@${realm}`, `hbase/a@${realm}`, `nn/a@${realm}`, `root@${realm}`, `alice@${otherRealm}`]

/** The node `/N` can only be read by the id with this index. */
const listed = [...principals, "alice", "hbase", "hbase/a", `hbase@${realm}`, "nn", "hdfs"]

const shortNames = {
  "kerberos.removeHostFromPrincipal": true,
  "kerberos.removeRealmFromPrincipal": true,
  "security.auth_to_local": `RULE:[2:$1@$0](nn@${realm})s/.*/hdfs/ DEFAULT`,
  superUser: "root",
}

/** The ids whose nodes each principal can read: with the default settings, and then with short names. */
const expected = [...principals.map((principal) => [principal]), ["alice"], ["hbase"], ["hdfs"], listed, [`alice@${otherRealm}`]]

const fileOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

/** Runs a program until it ends with exit code 0, and returns its output. */
const run = async (program: string, args: readonly string[], environment: object = {}): Promise<string> => {
  const command = startCommand(args, program, { ...process.env, ...environment })
  expect(await command.ended, command.out() + command.err()).toBe(0)
  return command.out()
}

const idsIn = (output: string): readonly (readonly (string | undefined)[])[] =>
  output
    .trimEnd()
    .split("\n")
    .map((line) => (line === "" ? [] : line.split(",").map((node) => listed[Number(node)])))

describe("clients with Kerberos", needs("kerberos", !skipsKerberos()), () => {
  let kdc: Kdc
  beforeAll(async () => {
    kdc = await startKdc()
    for (const principal of [...principals, "zookeeper/localhost"]) kdc.add(principal)
  })
  afterAll(() => kdc?.stop())

  it("of Java, kazoo and zoocheck can read the same nodes as at Apache's server", async (context) => {
    const later = findLaterApache()
    const installation = typeof later === "string" ? apacheFor(context) : later
    const python = pythonFor(context, "kazoo", "puresasl", "kerberos")
    const servers = await Promise.all(
      [undefined, installation].flatMap((apache) => [{}, shortNames].map((settings) => startServer(kdc, { apache, settings }))),
    )
    const own: string[][] = []
    for (const { address } of servers) {
      await using creator = await connect(address)
      for (const [node, id] of listed.entries())
        await creator.create(`/${node}`, "", { acl: [{ perms: permission.read, scheme: "sasl", id }] })
      for (const principal of principals) {
        await using client = await connect(address, { sasl: loginOf(kdc, principal) })
        const results = await Promise.all(listed.map((_, node) => client.getData(`/${node}`).catch((error: unknown) => error)))
        own.push(listed.filter((_, node) => !(results[node] instanceof NoAuth)))
      }
    }
    const addresses = servers.map(({ address }) => address).join()
    const logins = kdc.write(principals.map((principal, index) => section(`Client${index}`, principal, kdc.keytabOf(principal))).join(""))
    const flags = [`-Djava.security.auth.login.config=${logins}`, `-Djava.security.krb5.conf=${kdc.config}`, "-XX:TieredStopAtLevel=1"]
    const counts = [String(principals.length), String(listed.length)]
    const caches = principals.map((principal) => kdc.kinit(principal)).join()
    const [java, kazoo] = await Promise.all([
      run("java", [...flags, "-cp", installation.classPath, fileOf("Readers.java"), addresses, ...counts]),
      run(python, [fileOf("readers.py"), addresses, caches, String(listed.length)], { KRB5_CONFIG: kdc.config }),
    ])
    const atBoth = [...expected, ...expected]
    expect({ own, java: idsIn(java), kazoo: idsIn(kazoo) }).toEqual({ own: atBoth, java: atBoth, kazoo: atBoth })

    const log = servers[0]?.process.output()
    expect(log).toContain(`Kerberos at zookeeper/localhost@${realm}, with key version 2 in ${kdc.keytabOf("zookeeper/localhost")}`)
    expect(log).toContain("they must call this server localhost")
    expect(log).toContain(
      `NoAuth for the client hbase/a@${realm}, because the access control list has hbase; if both are the same user, set kerberos.removeHostFromPrincipal=true and kerberos.removeRealmFromPrincipal=true`,
    )
  })

  it("include the shell and the auditor, with a keytab or after kinit", async () => {
    const { address, files, process: server } = await startServer(kdc, { settings: { sessionRequireClientSASLAuth: true } })
    const [principal = ""] = principals
    const flagsOf = (text: string): string => `-Djava.security.auth.login.config=${kdc.write(text)} -Djava.security.krb5.conf=${kdc.config}`
    const withKeytab = flagsOf(section("Client", principal, kdc.keytabOf(principal)))
    const withCache = flagsOf("Client { com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true; };")
    // Like Java's client, the shell finds the name of this address.
    const whoami = ["cli", "-server", `127.0.0.1:${files.clientPort}`, "whoami"]
    for (const environment of [{ CLIENT_JVMFLAGS: withKeytab }, { CLIENT_JVMFLAGS: withCache, KRB5CCNAME: kdc.kinit(principal) }])
      expect(await run(executable, whoami, environment)).toContain(`sasl: ${principal}\n`)

    await using client = await connect(address, { sasl: { mechanism: "GSSAPI", ticketCache: kdc.kinit(principal), config: kdc.config } })
    expect(await idsOf(client)).toEqual([principal])

    onTestFinished(() => void vi.unstubAllEnvs())
    vi.stubEnv("CLIENT_JVMFLAGS", withKeytab)
    const { code, out, err } = await runCommand({ hosts: address })
    expectNoViolations({ code, out })
    expect(err).toBe("")

    await expect(connect(address, { sasl: { username: "alice", password: "guessed" } })).rejects.toThrow("AuthFailed")
    await untilLogged(server, "it sends no Kerberos ticket, and this server has no passwords")
  })
})
