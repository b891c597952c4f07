/** examples/zookeeper.service under systemd, also with memory limits that the kernel enforces. */
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest"
import { type Client, MarshallingError } from "../../src/client/index.ts"
import { createMachine, type Machine } from "./machine.ts"
import { commonSettings, type Service, serviceOf, timeout, until } from "./service.ts"
import { needsEmulation } from "./tools.ts"

describe("zookeeper.service", { timeout, ...needsEmulation() }, () => {
  let machine: Machine
  let service: Service

  beforeAll(async () => {
    machine = await createMachine({ ports: [2181] })
    service = serviceOf(machine, "zookeeper", 2181)
    await machine.boot()
    await machine.run("useradd --system zookeeper; cp /opt/zoocheck/examples/zookeeper.service /etc/systemd/system")
  }, timeout)
  afterAll(() => machine?.close())

  beforeEach(async ({ onTestFailed }) => {
    onTestFailed(async () => console.log(await machine.run("journalctl -o cat -n 150")))
    await machine.run("systemctl stop zookeeper; systemctl reset-failed; rm -rf /var/lib/zookeeper")
  })

  /** `directives` are additional lines of the unit. */
  const start = async (settings: readonly string[] = [], directives = ""): Promise<void> => {
    await machine.write(
      "/etc/zookeeper/zoo.cfg",
      ["dataDir=/var/lib/zookeeper", "clientPort=2181", ...commonSettings, ...settings].join("\n"),
    )
    await machine.write("/etc/systemd/system/zookeeper.service.d/test.conf", `[Service]\n${directives}`)
    await machine.run("systemctl daemon-reload; systemctl start zookeeper")
  }

  const newClient = async (): Promise<Client> => {
    const client = await service.connect()
    onTestFinished(() => client.close({ timeoutMs: 1 }))
    return client
  }

  const killAndAwaitRestart = async (): Promise<void> => {
    const pid = await service.property("MainPID")
    await machine.run(`kill -KILL ${pid}`)
    await until(async () => {
      expect(await service.property("SubState")).not.toBe("failed")
      return ![pid, "0"].includes(await service.property("MainPID"))
    })
    await service.untilServing()
  }

  const lastBudgetMib = async (): Promise<number> => Number(/.*memory budget for (\d+) MiB/s.exec(await service.log())?.[1])

  it("serves with the memory of its unit, returns with its data after a kill, and stops cleanly", async () => {
    expect(await machine.run("systemd-analyze verify zookeeper.service 2>&1")).toBe("")
    await start([], "MemoryMax=384M")
    await service.untilServing()
    expect(await lastBudgetMib()).toBe(384)
    expect(await machine.run(`stat -c %U /proc/${await service.property("MainPID")}`)).toBe("zookeeper")
    await (await newClient()).create("/kept")

    await killAndAwaitRestart()
    expect((await (await newClient()).getChildren("/")).children).toContain("kept")

    // systemd forgets the exit code of a stopped unit, unless an active one refers to it.
    await machine.run("systemd-run --remain-after-exit -p After=zookeeper.service true; systemctl stop zookeeper")
    expect(await service.property("ExecStart")).toContain("code=exited ; status=0")
    expect(await service.property("ActiveState")).toBe("inactive")
  })

  it("is not restarted after a mistake in the configuration", async () => {
    await start(["tickTime=often"])
    await until(async () => (await service.property("SubState")) === "failed" || (await service.property("NRestarts")) !== "0")
    expect(await Promise.all(["ExecMainStatus", "NRestarts"].map(service.property))).toEqual(["2", "0"])
    expect(await service.log()).toMatch(/tickTime.*often/)
  })

  it("stays within the limit of its slice with a full tree, a burst of writes, a snapshot and a restart", async () => {
    const [limitMib, valueBytes, writesPerClient] = [256, 100_000, 5]
    await machine.write("/etc/systemd/system/small.slice", `[Slice]\nMemoryMax=${limitMib}M`)
    // The cached pages of Node.js count for the group that reads them first.
    await machine.run("sysctl vm.drop_caches=3")
    // As docs/memory.md advises for such a burst. Otherwise the timing decides how far the buffers of the sockets grow.
    await machine.run("sysctl net.ipv4.tcp_rmem='4096 131072 131072'")
    await start(["snapCount=3200"], "Slice=small.slice")
    await service.untilServing()
    expect(await lastBudgetMib()).toBe(limitMib)

    const clients: Client[] = []
    while (clients.length < 200) clients.push(await newClient())
    const filler = await newClient()
    let nodes = 0
    const fill = async (): Promise<never> => {
      for (; ; nodes += 1) await filler.create(`/${nodes}`, Buffer.alloc(valueBytes, "old"))
    }
    await expect(fill()).rejects.toThrow(MarshallingError)
    expect(nodes * valueBytes).toBeGreaterThan(120 * 2 ** 20)

    // Sessions and nodes are fewer than half of snapCount, so small writes cause the first snapshot.
    const hasFile = async (name: RegExp): Promise<boolean> => name.test(await machine.run("ls /var/lib/zookeeper/version-2"))
    while (!(await hasFile(/^snapshot[.-][^0]/m))) await Promise.all(Array.from({ length: 300 }, () => filler.setData("/", "")))
    // Most of these requests have to wait in their sockets, whose memory the kernel also counts.
    const value = Buffer.alloc(valueBytes, "new")
    await Promise.all(clients.flatMap((client, at) => Array.from({ length: writesPerClient }, () => client.setData(`/${at}`, value))))
    await Promise.all(clients.map((client) => client.close()))
    await until(() => hasFile(/^snapshot\.[^0]/m))

    await killAndAwaitRestart()
    const reader = await newClient()
    expect((await reader.getChildren("/")).children).toHaveLength(nodes + 1)
    expect(await reader.exists("/0")).toMatchObject({ version: writesPerClient })

    const events = await machine.run("cat /sys/fs/cgroup/small.slice/memory.events")
    expect(events).toMatch(/^oom_kill 0$/m)
    expect(events, "the kernel has enforced the limit").toMatch(/^max [1-9]/m)
    expect(await service.property("NRestarts")).toBe("1")
  })
})
