/** Cuts the power of three servers at once, on ext4 and XFS. Each of their tests continues with the disks of the one before. */
import { createHash, randomUUID } from "node:crypto"
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest"
import { type Client, NodeExists, NoNode, retry } from "../../src/client/index.ts"
import { forever } from "../../src/client/recipes/retry.ts"
import { createEnsemble, type Ensemble, type Member } from "./ensemble.ts"
import { timeout, until } from "./service.ts"
import { needsEmulation } from "./tools.ts"

/** A value of several sectors, which differs for each node. */
const valueOf = (path: string): Buffer => createHash("shake128", { outputLength: 3000 }).update(path).digest()

/** Together, these nodes exceed the size from which a learner receives a snapshot in a file. */
const largePaths = Array.from({ length: 36 }, (_, at) => `/large-${at}`)
const largeValue = Buffer.alloc(250_000, "large")

const ignoring =
  (expected: abstract new (...of: never) => Error) =>
  (error: unknown): undefined => {
    if (!(error instanceof expected)) throw error
  }

/** Creates a node, even if a slow machine causes an election meanwhile. */
const create = (client: Client, path: string, value: Buffer): Promise<unknown> =>
  retry(client, () => client.create(path, value), forever).catch(ignoring(NodeExists))

/**
 * A script that runs `trigger`, suspends a server at an event of inotify in its folder, and prints the files there. With its real-time
 * priority on the only processor, it acts before the server's next step, however slow the machine is.
 */
const suspendAt = ({ unit, folder }: Member, event: string, trigger: string): string => `chrt --fifo --pid 50 $$
exec < <(inotifywait --monitor --event modify,delete --format '%e %f' ${folder} 2>&1)
until [ "$line" = "Watches established." ]; do read -r line; done
${trigger}
until [[ $line == ${event.replace(" ", "\\ ")} ]]; do read -r line; done
echo 1 >/sys/fs/cgroup/system.slice/system-server.slice/${unit}.service/cgroup.freeze
ls ${folder}`

describe("a power cut", { timeout, ...needsEmulation() }, () => {
  let ensemble: Ensemble
  const acknowledged: string[] = []

  beforeEach(({ onTestFailed }) => onTestFailed(async () => console.log(await ensemble.machine.run("journalctl -o cat -n 200"))))

  const writeNode = async (client: Client): Promise<void> => {
    const path = `/${randomUUID()}`
    await create(client, path, valueOf(path))
    acknowledged.push(path)
  }

  /** Logs more than `snapSizeLimitInKb`. */
  const rewriteLargeNodes = async (client: Client): Promise<void> => {
    for (const path of largePaths) await retry(client, () => client.setData(path, largeValue), forever)
  }

  /** The number of acknowledged nodes that a server lacks, or has with another value. */
  const lossesAt = async (member: Member): Promise<number> => {
    await using client = await member.connect()
    await retry(client, () => client.sync(), forever)
    const isLost = async (path: string): Promise<boolean> => {
      const node = await retry(client, () => client.getData(path), forever).catch(ignoring(NoNode))
      return node?.data.equals(largePaths.includes(path) ? largeValue : valueOf(path)) !== true
    }
    return (await Promise.all(acknowledged.map(isLost))).filter(Boolean).length
  }

  type Cut = {
    /** The servers with clients. */
    readonly serving?: readonly Member[]
    /** Each client repeats each of these. */
    readonly loads?: readonly ((client: Client) => Promise<void>)[]
    /** Resolves at the moment for the cut. */
    readonly moment?: () => Promise<void>
  }

  /** Cuts the power while clients write, boots again, and returns the losses of each server. */
  const lossesAfterCut = async ({ serving = ensemble.members, loads = [writeNode], moment }: Cut = {}): Promise<readonly number[]> => {
    const clients = await Promise.all(serving.map((member) => member.connect()))
    const writers = clients.flatMap((client) =>
      loads.map(async (load): Promise<never> => {
        for (;;) await load(client)
      }),
    )
    const enough = acknowledged.length + 30
    try {
      await Promise.race([...writers, until(async () => acknowledged.length >= enough).then(moment)])
      await ensemble.machine.cutPower()
    } finally {
      await Promise.all(clients.map((client) => client.close({ timeoutMs: 1 })))
    }
    await ensemble.boot()
    return Promise.all(ensemble.members.map(lossesAt))
  }

  const useEnsemble = (size: 1 | 3, directives?: string): void => {
    beforeAll(async () => {
      acknowledged.length = 0
      ensemble = await createEnsemble(size)
      await ensemble.boot(directives)
    }, timeout)
    afterAll(() => ensemble?.machine.close())
  }

  describe("of three servers", () => {
    useEnsemble(3)
    const members = () => ensemble.members as [ext4: Member, xfs: Member, ext4: Member]
    beforeAll(async () => {
      await using client = await members()[0].connect()
      for (const path of largePaths) await create(client, path, largeValue)
      acknowledged.push(...largePaths)
    }, timeout)

    it("during writes loses none that were acknowledged", async () => {
      expect(await lossesAfterCut()).toEqual([0, 0, 0])
    })

    it("during a snapshot loses none", async () => {
      const [, member] = members()
      const moment = async (): Promise<void> => {
        expect(await ensemble.machine.run(suspendAt(member, "MODIFY snapshot-*.tmp", ""))).toMatch(/^snapshot-\w+\.tmp$/m)
      }
      expect(await lossesAfterCut({ serving: [member], loads: [writeNode, rewriteLargeNodes], moment })).toEqual([0, 0, 0])
    })

    it("while a learner replaces its files by the leader's snapshot loses none", async () => {
      const [learner, ...serving] = members()
      await ensemble.machine.run(`systemctl stop ${learner.unit}`)
      const client = await serving[0].connect()
      await rewriteLargeNodes(client).finally(client.close)
      const moment = async (): Promise<void> => {
        expect(await ensemble.machine.run(suspendAt(learner, "DELETE log.*", `systemctl start ${learner.unit}`))).toMatch(/^replacing-/m)
      }
      expect(await lossesAfterCut({ serving, moment })).toEqual([0, 0, 0])
    })
  })

  // forceSync=no has no effect in zoocheck. Instead, the kernel answers the calls with success, and does nothing.
  describe("of a server that does not flush", () => {
    useEnsemble(1, "SystemCallFilter=~fsync:0 fdatasync:0")

    it("loses writes", async () => {
      await ensemble.machine.run("sync")
      expect((await lossesAfterCut())[0]).toBeGreaterThan(0)
    })
  })
})
