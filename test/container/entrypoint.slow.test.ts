/** Tests the variables and folders of the container image. */
import { execFileSync } from "node:child_process"
import { once } from "node:events"
import { chmodSync, chownSync, copyFileSync, existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { type AddressInfo, createServer } from "node:net"
import { networkInterfaces } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { fourLetters } from "../apache/four-letter-words.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { untilServing } from "../server/accepted-connections.ts"
import { type Container, containerWith, entrypoint, root } from "./entrypoint.ts"
import { needs, skipWithout } from "../needs.ts"

const configurationOf = ({ run, folder }: Container): Promise<string> => run("cat", join(folder, "conf/zoo.cfg"))
const myidOf = async ({ run, folder }: Container): Promise<string> => (await run("cat", join(folder, "data/myid"))).trim()

describe("zoo.cfg", () => {
  it("has the defaults of the official image, but keeps the logs in /data", async () => {
    expect((await configurationOf(containerWith())).trim().split("\n")).toEqual([
      "dataDir=/data",
      "dataLogDir=/data",
      "tickTime=2000",
      "initLimit=5",
      "syncLimit=2",
      "autopurge.snapRetainCount=3",
      "autopurge.purgeInterval=0",
      "maxClientCnxns=60",
      "standaloneEnabled=true",
      "admin.enableServer=true",
      "server.1=localhost:2888:3888;2181",
    ])
  })

  it.each([
    ["ZOO_TICK_TIME", "3000", "tickTime=3000"],
    ["ZOO_INIT_LIMIT", "50", "initLimit=50"],
    ["ZOO_SYNC_LIMIT", "20", "syncLimit=20"],
    ["ZOO_AUTOPURGE_SNAPRETAINCOUNT", "7", "autopurge.snapRetainCount=7"],
    ["ZOO_AUTOPURGE_PURGEINTERVAL", "24", "autopurge.purgeInterval=24"],
    ["ZOO_MAX_CLIENT_CNXNS", "0", "maxClientCnxns=0"],
    ["ZOO_STANDALONE_ENABLED", "false", "standaloneEnabled=false"],
    ["ZOO_ADMINSERVER_ENABLED", "false", "admin.enableServer=false"],
    ["ZOO_4LW_COMMANDS_WHITELIST", "*", "4lw.commands.whitelist=*"],
    ["ZOO_SERVERS", "server.1=[::1]:2888:3888;2181 server.2=b:2888:3888;2181", "server.1=[::1]:2888:3888;2181\nserver.2=b:2888:3888;2181"],
    ["ZOO_SERVERS", '"server.1=a:2888:3888;2181"', "server.1=a:2888:3888;2181"],
    ["ZOO_TICK_TIME", "'3000'", "tickTime=3000"],
    ["ZOO_SERVERS", "server.1=a:2888:3888 server.2=b:2888:3888", "server.2=b:2888:3888\nclientPort=2181"],
    ["ZOO_PORT", "2182", "server.1=localhost:2888:3888;2182"],
    ["ZOO_PORT", "tcp://10.0.0.1:2182", "server.1=localhost:2888:3888;2181"],
    ["ZOO_CFG_EXTRA", "snapCount=10\n  ssl.keyStore.password=a\\nb*", "snapCount=10\nssl.keyStore.password=a\\nb*"],
  ])("has the value of %s", async (name, value, lines) => {
    expect(`\n${await configurationOf(containerWith({ [name]: value }))}`).toContain(`\n${lines}\n`)
  })

  it("gets no port without TLS if ZOO_CFG_EXTRA has one with TLS", async () => {
    const container = containerWith({ ZOO_SERVERS: "server.1=a:2888:3888", ZOO_CFG_EXTRA: "secureClientPort=2281" })
    expect(await configurationOf(container)).not.toContain("2181")
  })

  it.each([{ ZOO_SERVERS: "server.1=a:2888:3888", ZOO_CFG_EXTRA: "secureClientPort=2281" }, { ZOO_SERVERS: "server.1=a:2888:3888;21820" }])(
    "warns that ZOO_PORT has no effect with %j",
    async (variables) => {
      const { ended, err } = containerWith({ ...variables, ZOO_PORT: "2182" }).start("true")
      expect(await ended).toBe(0)
      expect(err()).toMatch(/^ZOO_PORT: has no effect/)
    },
  )

  it("can be read only by its owner if ZOO_CFG_EXTRA has a password", async () => {
    const { run, folder } = containerWith({ ZOO_CFG_EXTRA: "ssl.keyStore.password=x" })
    expect(await run("stat", "-c", "%a", join(folder, "conf/zoo.cfg"))).toBe("600\n")
  })

  it("keeps the quotes of a value with several quoted words", async () => {
    const flags = '"-Da=1" "-Db=2"'
    expect(await containerWith({ JVMFLAGS: flags }).run("printenv", "JVMFLAGS")).toBe(`${flags}\n`)
  })

  it("does not contradict a Java flag that disables the AdminServer", async () => {
    const container = containerWith({ JVMFLAGS: "-Dzookeeper.admin.enableServer=false" })
    expect(await configurationOf(container)).toContain("admin.enableServer=false\n")
  })

  it("is not changed if it exists", async () => {
    const container = containerWith({ ZOO_TICK_TIME: "3000" })
    writeFileSync(join(container.folder, "conf/zoo.cfg"), "# mine\n")
    expect(await configurationOf(container)).toBe("# mine\n")
  })
})

it("creates missing folders inside a volume", async () => {
  const { run, folder } = containerWith({ ZOO_DATA_DIR: "/data/a/snapshots", ZOO_DATA_LOG_DIR: "/data/a/logs", ZOO_MY_ID: "2" })
  expect(await run("ls", join(folder, "data/a"))).toBe("logs\nsnapshots\n")
  expect(await run("cat", join(folder, "data/a/snapshots/myid"))).toBe("2\n")
})

describe("myid", () => {
  const byAddress = [1, 2, 3].map((id) => `server.${id}=10.0.0.${id}:2888:3888;2181`).join(" ")
  const ZOO_SERVERS = [1, 2, 3].map((id) => `server.${id}=zookeeper-${id - 1}.zookeeper:2888:3888;2181`).join(" ")
  const byZone = [1, 2, 3].map((id) => `server.${id}=zookeeper-0.zone${id}:2888:3888;2181`).join(" ")

  it.each([
    ["1 by default", {}, "1"],
    ["ZOO_MY_ID", { ZOO_MY_ID: "2", ZOO_SERVERS, HOSTNAME: "zookeeper-2" }, "2"],
    ["the id of the line with the host name in a stateful set", { ZOO_SERVERS, HOSTNAME: "zookeeper-2" }, "3"],
    ["the id of the line with the address 0.0.0.0", { ZOO_SERVERS: ZOO_SERVERS.replace("zookeeper-1.zookeeper", "0.0.0.0") }, "2"],
    ["that id if the host name is complete", { ZOO_SERVERS, HOSTNAME: "zookeeper-1.zookeeper.default.svc.cluster.local" }, "2"],
    ["the id of the line that shares most of the host name", { ZOO_SERVERS: byZone, HOSTNAME: "zookeeper-0.zone2.example.org" }, "2"],
    ["ZOO_MY_ID if several lines have the host name", { ZOO_MY_ID: "3", ZOO_SERVERS: byZone, HOSTNAME: "zookeeper-0" }, "3"],
    ["the number of the pod plus 1 if no line has its name", { ZOO_SERVERS: byAddress, HOSTNAME: "zookeeper-2" }, "3"],
    ["1 outside Kubernetes if the lines have other names", { ZOO_SERVERS: byAddress, HOSTNAME: "host-57" }, "1"],
    ["1 for a standalone server in any pod", { HOSTNAME: "zookeeper-3", KUBERNETES_SERVICE_HOST: "192.0.2.1" }, "1"],
    ["1 if that number belongs to no server", { HOSTNAME: "zookeeper-7d4b9c-24567" }, "1"],
  ])("contains %s", async (_name, variables, id) => {
    expect(await myidOf(containerWith(variables))).toBe(id)
  })

  it.each([
    ["its siblings", { ZOO_SERVERS }],
    ["its only sibling", { ZOO_SERVERS: "server.1=zookeeper-0.zookeeper:2888:3888;2181" }],
    ["a sibling with its number plus 1", { ZOO_SERVERS: ZOO_SERVERS.replace("server.3", "server.4") }],
    ["other addresses", { ZOO_SERVERS: byAddress, KUBERNETES_SERVICE_HOST: "192.0.2.1" }],
  ])("is not written for a further pod if the lines only name %s", async (_name, variables) => {
    const { folder, start } = containerWith({ ...variables, HOSTNAME: "zookeeper-3" })
    const { ended, err } = start("true")
    expect([await ended, err(), existsSync(join(folder, "data/myid"))]).toEqual([
      2,
      "zookeeper-3: no server.N line names this host; add its line to the members, or set ZOO_MY_ID\n",
      false,
    ])
  })

  it.each([
    ["zk-0", "0.0.0.0 zk-1.east zk-0.west", "1"],
    ["zk-0", "zk-0.east zk-1.east 0.0.0.0", "3"],
    ["zk", "zk.b.example zk", "2"],
    ["zk.a.example", "zk.b.example zk", "2"],
    ["zk.1", "zk-1 zk.1", "2"],
  ])("of host %s among %s contains %s", async (HOSTNAME, hosts, id) => {
    const lines = hosts.split(" ").map((host, at) => `server.${at + 1}=${host}:2888:3888;2181`)
    expect(await myidOf(containerWith({ ZOO_SERVERS: lines.join(" "), HOSTNAME }))).toBe(id)
  })

  it("contains the id of a line that is repeated", async () => {
    const ZOO_CFG_EXTRA = "server.2=zoo2:2889:3889;2181"
    const lines = [1, 2, 3].map((id) => `server.${id}=zoo${id}:2888:3888;2181`)
    expect(await myidOf(containerWith({ ZOO_SERVERS: lines.join(" "), ZOO_CFG_EXTRA, HOSTNAME: "zoo2" }))).toBe("2")
  })

  it("is not guessed if several lines match equally", async () => {
    const { folder, start } = containerWith({ ZOO_SERVERS: byZone, HOSTNAME: "zookeeper-0" })
    const { ended, err } = start("true")
    expect(await ended).toBeGreaterThan(0)
    expect(err()).toContain("zookeeper-0: the lines of servers 1 2 3 all match this host; set ZOO_MY_ID")
    expect(existsSync(join(folder, "data/myid"))).toBe(false)
  })

  it("is not changed if it exists, and a warning names the line of this host with another id", async () => {
    const { folder, start } = containerWith({ ZOO_SERVERS, HOSTNAME: "zookeeper-2" })
    const file = join(folder, "data/myid")
    writeFileSync(file, "1\n")
    const { ended, out, err } = start("cat", file)
    const warning = `${file}: contains 1, but the line of zookeeper-2 is server.3; correct the line, or use another volume\n`
    expect([await ended, out(), err()]).toEqual([0, "1\n", warning])
  })

  it("contains the id of a line in the dynamic configuration", async () => {
    const container = containerWith({ HOSTNAME: "zookeeper-1" })
    const dynamic = join(container.folder, "conf/members")
    writeFileSync(dynamic, ZOO_SERVERS.replaceAll(" ", "\n"))
    writeFileSync(join(container.folder, "conf/zoo.cfg"), `dynamicConfigFile=${dynamic}\n`)
    expect(await myidOf(container)).toBe("2")
  })

  it("is not changed if it exists, and a warning names the variable with another id", async () => {
    const { folder, start } = containerWith({ ZOO_MY_ID: "2" })
    const file = join(folder, "data/myid")
    writeFileSync(file, "7\n")
    const { ended, out, err } = start("cat", file)
    expect([await ended, out(), err()]).toEqual([0, "7\n", `${file}: contains 7, so ZOO_MY_ID=2 has no effect; correct one of them\n`])
  })
})

describe("the server", () => {
  const [, healthCheck = ""] = /^HEALTHCHECK .* CMD (.*)$/m.exec(readFileSync(join(root, "Dockerfile"), "utf8")) ?? []
  const healthOf = ({ start }: Container) => start(...(JSON.parse(healthCheck) as readonly string[])).ended
  const statusOf = async ({ start }: Container): Promise<{ readonly code: unknown; readonly out: string }> => {
    const { ended, out } = start("zkServer.sh", "status")
    return { code: await ended, out: out() }
  }

  it("reads Java's flags, answers the health check, and ends at SIGTERM", async () => {
    const [client, admin] = await freePorts(2)
    const container = containerWith({
      ZOO_SERVERS: `server.1=localhost:2888:3888;${client}`,
      JVMFLAGS: "-Xmx64m -Dzookeeper.admin.commandURL=/commands-of-test -Dzookeeper.4lw.commands.whitelist=ruok",
      SERVER_JVMFLAGS: `-Dzookeeper.admin.serverPort=${admin}`,
    })
    const server = container.start("zkServer.sh", "start-foreground")
    await server.untilOutput(`the AdminServer answers at http://0.0.0.0:${admin}/commands-of-test`)
    expect(await statusOf(container)).toEqual({ code: 0, out: expect.stringContaining("Mode: standalone") })
    expect(await fourLetters(client ?? 0, "ruok")).toBe("imok")
    expect(server.out()).toContain("-Xmx64m: has no effect; the key memoryLimitMb")
    // Tests with Testcontainers wait for these words.
    for (const words of [`binding to port 0.0.0.0/0.0.0.0:${client}`, "ZooKeeper audit is disabled", "Started AdminServer"])
      expect(server.out()).toContain(words)
    server.child.kill("SIGTERM")
    expect(await server.ended).toBe(0)
    expect(await healthOf(container)).toBe(1)
    expect(await statusOf(container)).toEqual({ code: 1, out: expect.stringContaining("It is probably not running") })
  })

  it("is healthy without a quorum, as Docker Swarm requires, but has no status", async () => {
    const [client, election, quorum, ...others] = await freePorts(5)
    const container = containerWith({
      ZOO_SERVERS: `server.1=127.0.0.1:${quorum}:${election};127.0.0.1:${client} server.2=127.0.0.1:${others.join(":")}`,
      ZOO_ADMINSERVER_ENABLED: "false",
    })
    await container.start("zkServer.sh", "start-foreground").untilOutput("clients are served")
    expect([await healthOf(container), (await statusOf(container)).code]).toEqual([0, 1])
  })

  it.each([
    ["Disk stalls: write of /data/log has not returned for 3 s", 0],
    ["Disk hangs: write of /data/log has not returned for 11 s", 1],
  ])("that reports %j has the health %i", async (line, code) => {
    await using server = createServer((socket) => socket.once("data", () => socket.end(`Mode: follower\n${line}\n`))).listen(0, "127.0.0.1")
    await once(server, "listening")
    expect(await healthOf(containerWith({ ZOO_PORT: String((server.address() as AddressInfo).port) }))).toBe(code)
  })

  it(
    "with the address 0.0.0.0 accepts other servers by IPv6",
    needs(
      "ipv6",
      Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === "::1")),
    ),
    async () => {
      const [client, ...ports] = await freePorts(5)
      const line = (id: number, host: string): string => `server.${id}=${host}:${ports[2 * id - 2]}:${ports[2 * id - 1]}`
      const servers = [1, 2].map((own) =>
        containerWith({
          ZOO_SERVERS: [1, 2].map((id) => line(id, id === own ? "0.0.0.0" : "[::1]")).join(" "),
          ZOO_CFG_EXTRA: `clientPort=${client} clientPortAddress=${own === 1 ? "127.0.0.1" : "::1"}`,
          ZOO_ADMINSERVER_ENABLED: "false",
        }).start("zkServer.sh", "start-foreground"),
      )
      expect(await untilServing(client ?? 0, () => servers.find(({ child }) => child.exitCode !== null)?.err() ?? null)).toContain(
        "Mode: follower",
      )
    },
  )

  it("answers the health check if it only accepts TLS", async () => {
    const [port] = await freePorts(1)
    const key = join(root, "test/server/client-port/fixtures/server.pem")
    const container = containerWith({
      ZOO_SERVERS: "server.1=localhost:2888:3888",
      ZOO_CFG_EXTRA: `secureClientPort=${port} ssl.keyStore.location=${key} ssl.trustStore.location=${key}`,
      ZOO_ADMINSERVER_ENABLED: "false",
    })
    await container.start("zkServer.sh", "start-foreground").untilOutput("clients are served")
    expect(await statusOf(container)).toEqual({ code: 0, out: expect.stringMatching(/Client SSL: true[^]*Mode: standalone/) })
  })
})

/** Only root can start processes of other users. */
it(
  "the server runs as the owner of the data if root cannot change it, and /conf can be read-only",
  needs("root", process.getuid?.() === 0),
  async () => {
    const { folder, environment } = containerWith()
    copyFileSync(entrypoint, join(folder, "docker-entrypoint.sh"))
    writeFileSync(join(folder, "zkServer.sh"), "#!/bin/sh\nid -u; id -g; cat zoo.cfg\n", { mode: 0o755 })
    symlinkSync("data/zoo.cfg", join(folder, "zoo.cfg"))
    chownSync(join(folder, "data"), 12345, 54321)
    chmodSync(folder, 0o755)
    for (const ticks of [3000, 4000]) {
      const inFolder = ["-c", 'cd "$0" && exec ./docker-entrypoint.sh zkServer.sh', folder]
      const { ended, out, err } = startCommand(inFolder, "/bin/sh", { ...environment, ZOO_TICK_TIME: String(ticks) })
      expect({ code: await ended, err: err() }).toEqual({ code: 0, err: "" })
      expect(out()).toMatch(new RegExp(`^12345\n54321\ndataDir=${folder}/data\n[^]*tickTime=${ticks}\n`))
    }
  },
)

it("Git checks out the scripts without carriage returns, also on Windows", (context) => {
  if (!existsSync(join(root, ".git"))) skipWithout(context, "history")
  for (const file of ["docker-entrypoint.sh", "bin/zoocheck", "bin/zkEnv.sh", "examples/findings/servers.sh"]) {
    const checkedOut = execFileSync("git", ["-c", "core.autocrlf=true", "cat-file", "--filters", `HEAD:${file}`], {
      cwd: root,
      encoding: "utf8",
    })
    expect(checkedOut).toMatch(/^#[^\r]*$/)
  }
})
