/** Runs both Dockerfiles and examples/compose.yaml under Docker, in the emulated machine. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { ask } from "../../src/audit/live/clients/status.ts"
import { type Client, connect, NodeExists, retry } from "../../src/client/index.ts"
import { forever } from "../../src/client/recipes/retry.ts"
import { parseSrvr } from "../../src/server/administration/srvr.ts"
import { root } from "../container/entrypoint.ts"
import { createMachine, type Machine } from "./machine.ts"
import { timeout, until } from "./service.ts"
import { serverStandIns, type StandIns, tlcStandIns } from "./stand-ins.ts"
import { needsEmulation } from "./tools.ts"

const compose = "docker compose --file examples/compose.yaml"
const ids = [1, 2, 3]
const containerOf = (id: number): string => `examples-zoo${id}-1`

describe("Docker", { timeout: 2 * timeout, ...needsEmulation("mvn") }, () => {
  let machine: Machine
  let standIns: Readonly<Record<"server" | "tlc", StandIns>>
  beforeAll(async () => {
    standIns = { server: await serverStandIns(), tlc: await tlcStandIns() }
    const files = { ...standIns.server.files, ...standIns.tlc.files }
    // With the host's clock, the health checks would exceed their time limit, and their repetitions would starve the servers.
    machine = await createMachine({ countsInstructions: true, memoryMib: 3072, ports: ids.map((id) => 2180 + id), files })
    await machine.boot()
    await machine.run("systemctl start docker")
    return machine.close
  }, 2 * timeout)

  const modeOf = async (id: number): Promise<string | undefined> => parseSrvr(await ask(machine.port(2180 + id), "srvr", 60_000))?.mode

  /** A session can expire in a slow guest. */
  const clientOf = (...servers: readonly number[]): Promise<Client> =>
    connect(servers.map((id) => `127.0.0.1:${machine.port(2180 + id)}`).join(), { connectTimeoutMs: timeout, renewSession: true })

  const inspect = async (field: string): Promise<readonly string[]> =>
    (await machine.run(`docker inspect --format '{{${field}}}' ${ids.map(containerOf).join(" ")}`)).split("\n")

  /** Waits until all servers serve, and returns the leader. */
  const untilServing = async (): Promise<number> => {
    let modes: readonly (string | undefined)[] = []
    await until(async () => {
      modes = await Promise.all(ids.map(modeOf))
      return modes.filter((mode) => mode === "follower").length === 2 && modes.includes("leader")
    })
    return modes.indexOf("leader") + 1
  }

  /** Starts the README's command, and waits until all servers serve. @throws its output if it ends before that */
  const up = async (): Promise<void> => {
    expect(readFileSync(join(root, "README.md"), "utf8")).toContain(`\`${compose} up\``)
    const ended = machine.run(`cd /clone; ${compose} up 2>&1 | tee -a /run/compose.log`)
    await Promise.race([untilServing(), ended.then((output) => Promise.reject(new Error(output)))])
  }

  const nodesOf = async (id: number): Promise<ReadonlySet<string>> => {
    await using client = await clientOf(id)
    const { children } = await retry(client, () => client.sync("/").then(() => client.getChildren("/")), forever)
    return new Set(children)
  }

  it("runs compose.yaml, which loses no write when the leader is killed", async () => {
    await standIns.server.install(machine)
    // The example publishes its ports only on 127.0.0.1, but QEMU forwards connections to the guest's network card.
    const relay = `(one) => stream.pipeline(one, net.connect(port, "127.0.0.1"), one, () => {})`
    await machine.run(
      `systemd-run --unit relay node -e 'for (const port of [2181, 2182, 2183]) net.createServer(${relay}).listen(port, "10.0.2.15")'`,
    )
    onTestFinished(async () => {
      await machine.run("systemctl stop relay")
      // Vitest shows this only after a failure.
      console.log(await machine.run(`cd /clone; ${compose} down --timeout 0; cat /run/compose.log`))
    })
    await up()
    await machine.run('until [ "$(docker ps --quiet --filter health=healthy | wc -l)" = 3 ]; do sleep 5; done')

    const nodes = new Set(["zookeeper"])
    await using client = await clientOf(...ids)
    const writeUntil = async (isDone: () => boolean): Promise<void> => {
      while (!isDone()) {
        const name = `node-${nodes.size}`
        await retry(client, () => client.create(`/${name}`, name), forever).catch((error: unknown) => {
          // The answer to an earlier attempt was lost.
          if (!(error instanceof NodeExists)) throw error
        })
        nodes.add(name)
      }
    }
    await writeUntil(() => nodes.size > 20)
    const leader = await untilServing()
    let sizeAtKill = Number.POSITIVE_INFINITY
    await Promise.all([
      machine.run(`docker kill ${containerOf(leader)}`).finally(() => void (sizeAtKill = nodes.size)),
      writeUntil(() => nodes.size > sizeAtKill + 20),
    ])
    await client.close()
    expect(await inspect(".State.Running")).toEqual(ids.map((id) => String(id !== leader)))

    await machine.run(`docker start ${containerOf(leader)}`)
    await untilServing()
    for (const id of ids) expect(await nodesOf(id)).toEqual(nodes)
    const script = "stat --format=%U /data/version-2; gosu zookeeper readlink -e /apache-zookeeper-3.9.3-bin/bin/zkServer.sh"
    expect(await machine.run(`docker exec ${containerOf(leader)} sh -ec '${script}'`)).toBe("zookeeper\n/zoocheck/bin/zkServer.sh")

    await machine.run(`cd /clone; ${compose} stop --timeout ${timeout / 1000}`)
    expect(await inspect(".RestartCount")).toEqual(["0", "0", "0"])
    expect(await inspect(".State.ExitCode")).toEqual(["0", "0", "0"])
    await machine.run(`cd /clone; ${compose} down`)
    // Without its volume, the leader would have got the nodes from the others. So each volume must have the last write.
    for (const id of ids) await machine.run(`grep -rq node-${nodes.size - 1} /var/lib/docker/volumes/examples_zoo${id}/_data/version-2`)
  })

  it("runs the image of that example as any user, without capabilities, and with a read-only root", async () => {
    await machine.run("docker run --detach --name alone --publish 2181:2181 --user 12345 --cap-drop all --read-only --pull never zoocheck")
    onTestFinished(async () => console.log(await machine.run("docker logs alone 2>&1; docker rm --force alone")))
    await Promise.race([until(async () => (await modeOf(1)) !== undefined), machine.run("docker wait alone; exit 1")])
    // A session is a write to the log.
    expect(await nodesOf(1)).toEqual(new Set(["zookeeper"]))
  })

  it("checks a model and a mutant with TLC, and leaves no container", async () => {
    await standIns.tlc.install(machine)
    const output = await machine.run(
      "/opt/zoocheck/bin/zoocheck check-model --engine docker --model partition-one-link,mutant-no-tie-break",
    )
    expect(output).toContain("All as expected: 2 of 2 verdicts.")
    expect(await machine.run("docker ps --all --quiet --filter name=zoocheck-tlc")).toBe("")
  })
})
