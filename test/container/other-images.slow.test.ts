/** Tests the variables and folders of Confluent's and Bitnami's images. */
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { translate } from "../../src/cli/image/variables.ts"
import { connect } from "../../src/client/index.ts"
import { untilServing } from "../server/accepted-connections.ts"
import { type Container, containerWith } from "./entrypoint.ts"

type Variables = Readonly<Record<string, string>>

const translated = (environment: Variables) => {
  const { variables, settings, warnings, problems } = translate(environment, (path) =>
    path === "/secret" ? "hidden\n" : { wrong: "is missing" },
  )
  return { values: Object.fromEntries([...variables, ...settings]), warnings, problems }
}

const alone = "server.1=localhost:2888:3888"
const login = { ZOO_ENABLE_AUTH: "yes", ZOO_SERVER_USERS: "a,b", ZOO_SERVER_PASSWORDS: "one,two" }

describe("the variables", () => {
  it.each<readonly [Variables, Variables]>([
    [
      { ZOOKEEPER_SERVERS: '"a:2888:3888; b:2888:3888:observer;"', ZOOKEEPER_SERVER_ID: "2", ZOOKEEPER_CLIENT_PORT: "32181" },
      { ZOO_SERVERS: "server.1=a:2888:3888 server.2=b:2888:3888:observer", ZOO_MY_ID: "2", clientPort: "32181" },
    ],
    [
      { ZOOKEEPER_GROUPS: "1:2;3", ZOOKEEPER_WEIGHTS: "5", ZOOKEEPER_TICK_TIME: "10", ZOOKEEPER_AUTH_PROVIDER_SASL: "x" },
      { "group.1": "1:2", "group.2": "3", "weight.1": "5", ZOO_TICK_TIME: "10", "authProvider.sasl": "x" },
    ],
    [
      { ZOOKEEPER_SECURE_CLIENT_PORT: "2182", ZOOKEEPER_SSL_KEYSTORE_LOCATION: "/k", ZOOKEEPER_SSL_OCPS: "true" },
      { ZOO_SERVERS: alone, secureClientPort: "2182", "ssl.keyStore.location": "/k", "ssl.ocsp": "true" },
    ],
    [{ KAFKA_OPTS: "'-Da=1'", SERVER_JVMFLAGS: "-Db=2" }, { SERVER_JVMFLAGS: "-Da=1 -Db=2" }],
    [
      { ZOO_SERVERS: "0.0.0.0:2888:3888,b:2888:3888", ZOO_SERVER_ID: "1", ZOO_PORT_NUMBER: "2182", ALLOW_ANONYMOUS_LOGIN: "yes" },
      { ZOO_SERVERS: "server.1=0.0.0.0:2888:3888;2182 server.2=b:2888:3888;2182", ZOO_MY_ID: "1", clientPort: "2182" },
    ],
    [
      { ZOO_SERVERS: "a:2888:3888::4 [::1]:2888:3888:observer::7" },
      { ZOO_SERVERS: "server.4=a:2888:3888;2181 server.7=[::1]:2888:3888:observer;2181" },
    ],
    [
      { ZOO_TLS_QUORUM_ENABLE: "true", ZOO_TLS_QUORUM_KEYSTORE_FILE: "/k", ZOO_TLS_QUORUM_KEYSTORE_PASSWORD_FILE: "/secret" },
      { sslQuorum: "true", "ssl.quorum.keyStore.location": "/k", "ssl.quorum.keyStore.password": "hidden" },
    ],
    [{ ZOO_TLS_CLIENT_ENABLE: "yes" }, { ZOO_SERVERS: alone, clientPort: "2181", secureClientPort: "3181" }],
    [{ ZOO_TLS_CLIENT_ENABLE: "no", ZOO_TLS_PORT_NUMBER: "3181", ZOO_ENABLE_AUTH: "no", ZOO_SERVER_USERS: "a" }, {}],
    [
      { ZOO_ENABLE_ADMIN_SERVER: "no", ZOO_CFG_admin_idleTimeout: "5" },
      { ZOO_ADMINSERVER_ENABLED: "false", "admin.idleTimeout": "5" },
    ],
    [{ ZOO_CFG_ssl_keyStore_password_FILE: "/secret" }, { "ssl.keyStore.password": "hidden" }],
    [{ ZOOKEEPER_CLIENT_PORT: "tcp://10.0.0.1:2181", ZOOKEEPER_SERVICE_PORT: "2181", ZOOKEEPER_PORT_2181_TCP_PORT: "2181" }, {}],
  ])("%j are translated", (variables, values) => {
    expect(translated(variables)).toEqual({ values, warnings: [], problems: [] })
  })

  it.each<readonly [Variables, string]>([
    [{ ZOOKEEPER_PEERS: "a,b" }, "ZOOKEEPER_PEERS: is not supported"],
    [{ ZOOKEEPER_PORT: "2182" }, "ZOOKEEPER_PORT: is not supported"],
    [{ ZOO_ENABLE_KERBEROS: "yes" }, "ZOO_ENABLE_KERBEROS: is not supported"],
    [{ ZOO_MY_ID: "1", ZOO_SERVER_ID: "2" }, "ZOO_SERVER_ID: contradicts ZOO_MY_ID"],
    [{ ZOO_SERVERS: alone, ZOOKEEPER_SERVERS: "b:2888:3888" }, "ZOOKEEPER_SERVERS: contradicts ZOO_SERVERS"],
    [{ ALLOW_ANONYMOUS_LOGIN: "no" }, "ALLOW_ANONYMOUS_LOGIN: is no"],
    [{ ZOO_SERVER_USERS: "a" }, "ZOO_SERVER_USERS: needs ZOO_ENABLE_AUTH"],
    [{ ZOO_ENABLE_AUTH: "on" }, "ZOO_ENABLE_AUTH: is neither yes nor no"],
    [{ ...login, ZOO_SERVER_PASSWORDS: "one" }, "ZOO_ENABLE_AUTH: needs as many"],
    [{ ZOO_SERVER_ID_FILE: "/none" }, "ZOO_SERVER_ID_FILE: /none: is missing"],
  ])("%j are refused", (variables, beginning) => {
    expect(translated(variables).problems[0]?.slice(0, beginning.length)).toBe(beginning)
  })

  it("without effect are named", () => {
    const variables = { ZOO_HEAP_SIZE: "1024", ZOOKEEPER_VERSION: "3.9", ZOOKEEPER_DATA_DIR: "/other", ZOOKEEPER_PORT: "2181" }
    expect(translated(variables)).toEqual({
      values: {},
      problems: [],
      warnings: Object.keys(variables).map((name) => `${name}: has no effect`),
    })
  })
})

const resultOf = async ({ start, folder }: Container, ...command: readonly string[]) => {
  const { ended, out, err } = start(...command)
  return { code: await ended, out: out(), err: err().replaceAll(folder, "") }
}

describe("the entrypoint", () => {
  it("runs no command after a refusal", async () => {
    expect(await resultOf(containerWith({ ZOOKEEPER_PEERS: "a" }), "echo", "runs")).toMatchObject({ code: 2, out: "" })
  })

  it("restarts quietly, names the variables that a mounted zoo.cfg replaces, and refuses to drop a login", async () => {
    const password = "a'b\\ $(c)"
    const container = containerWith({ ...login, ZOOKEEPER_SSL_KEYSTORE_PASSWORD: password })
    const config = join(container.folder, "conf/zoo.cfg")
    for (const _ of [1, 2]) expect(await container.run("cat", config)).toContain("\nssl.keyStore.password=a'b\\\\ $(c)\n")
    expect(statSync(config).mode & 0o777).toBe(0o600)
    writeFileSync(config, "sessionRequireClientSASLAuth=true\n")
    expect(await resultOf(container, "true")).toMatchObject({
      code: 0,
      err: expect.stringMatching(/ZOO_ENABLE_AUTH: without effect, because/),
    })
    writeFileSync(config, "")
    expect(await resultOf(container, "true")).toMatchObject({ code: 2, err: expect.stringContaining("lacks sessionRequireClientSASLAuth") })
  })

  const [bitnami, confluent] = ["/bitnami/zookeeper/data", "/var/lib/zookeeper"]
  const withFolders = (folders: readonly string[]): Container => {
    const container = containerWith()
    for (const path of folders) mkdirSync(join(container.folder, path), { recursive: true })
    return container
  }

  it.each([
    [["/bitnami"], bitnami, bitnami],
    [[`${bitnami}/version-2`], bitnami, bitnami],
    [[confluent], `${confluent}/data`, `${confluent}/log`],
    [[`${confluent}/data`, `${confluent}/log`], `${confluent}/data`, `${confluent}/log`],
    [[`${confluent}/data`], `${confluent}/data`, `${confluent}/data`],
    [["/bitnami", "/data/version-2", "/datalog/version-2"], "/data", "/datalog"],
    [["/data/version-2"], "/data", "/data"],
    [["/datalog/version-2"], "/data", "/datalog"],
    [["/data/version-2/log.1", "/datalog/version-2"], "/data", "/data"],
  ])("with the folders %j stores the data in %s and %s, also after a restart", async (folders, data, log) => {
    const { run, folder } = withFolders(folders)
    for (const _ of [1, 2]) expect(await run("sh", "-c", 'echo "$ZOO_DATA_DIR $ZOO_DATA_LOG_DIR"')).toBe(`${data} ${log}\n`)
    expect(await run("cat", join(folder, "conf/zoo.cfg"))).toContain(`dataDir=${data}\ndataLogDir=${log}\n`)
    expect(existsSync(join(folder, data, "myid"))).toBe(true)
  })

  it("does not choose between two folders with data, and does not ignore a zoo.cfg in Bitnami's folder", async () => {
    const both = withFolders([`${bitnami}/version-2`, "/data/version-2"])
    expect(await resultOf(both, "true")).toMatchObject({ code: 2, err: expect.stringContaining(`/data and ${bitnami} both contain data`) })
    const logs = withFolders(["/data/version-2/log.1", "/datalog/version-2/log.1"])
    expect(await resultOf(logs, "zkServer.sh", "version")).toMatchObject({
      code: 2,
      err: expect.stringContaining("both contain transaction logs"),
    })
    const mounted = withFolders(["/opt/bitnami/zookeeper/conf"])
    writeFileSync(join(mounted.folder, "opt/bitnami/zookeeper/conf/zoo.cfg"), "")
    expect(await resultOf(mounted, "true")).toMatchObject({ code: 2, err: expect.stringContaining("mount it as /conf/zoo.cfg") })
  })
})

it("servers of both kinds form an ensemble in which servers and clients must log in", async () => {
  const [first = 0, second = 0, ...ports] = await freePorts(6)
  const servers = [0, 2].map((at) => `127.0.0.1:${ports[at]}:${ports[at + 1]}`)
  const password = 'se"cr\\et'
  const common = {
    ...login,
    ZOO_SERVER_PASSWORDS: `one,${password}`,
    ZOO_CLIENT_USER: "a",
    ZOO_CLIENT_PASSWORD: "one",
    ZOO_ENABLE_ADMIN_SERVER: "no",
    ZOO_ENABLE_QUORUM_AUTH: "yes",
    ZOO_QUORUM_SERVER_USERS: "q",
    ZOO_QUORUM_SERVER_PASSWORDS: "r",
    ZOO_QUORUM_LEARNER_USER: "q",
    ZOO_QUORUM_LEARNER_PASSWORD: "r",
  }
  const bitnami = containerWith({ ...common, ZOO_SERVERS: servers.join(), ZOO_SERVER_ID: "1", ZOO_PORT_NUMBER: String(first) })
  const confluent = containerWith({
    ...common,
    ZOOKEEPER_SERVERS: servers.join(";"),
    ZOOKEEPER_SERVER_ID: "2",
    ZOOKEEPER_CLIENT_PORT: String(second),
  })
  for (const { start } of [bitnami, confluent]) start("zkServer.sh", "start-foreground")
  expect(await untilServing(first)).toContain("Mode: follower")
  await untilServing(second)
  expect(readFileSync(join(bitnami.folder, "conf/zoo.cfg"), "utf8")).toContain("quorum.auth.serverRequireSasl=true")
  const shell = await resultOf(bitnami, "zkCli.sh", "-server", `127.0.0.1:${first}`, "create", "/a")
  expect(shell.code, shell.err).toBe(0)
  await using client = await connect(`127.0.0.1:${second}`, { sasl: { username: "b", password } })
  await client.sync("/")
  expect((await client.getChildren("/")).children).toContain("a")
  const anonymous = async () => {
    await using stranger = await connect(`127.0.0.1:${second}`)
    await stranger.create("/b")
  }
  await expect(anonymous()).rejects.toThrow(/auth/i)
})
