/** Runs examples/kubernetes.yaml and the steps of docs/containers.md on a real cluster, while clients write. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it } from "vitest"
import { parseAllDocuments } from "yaml"
import { executable } from "../../cli/zk-server/process.ts"
import { root } from "../entrypoint.ts"
import { type Cluster, startCluster } from "./cluster.ts"
import { type Ensemble, ensembleIn, podsOf, print } from "./ensemble.ts"
import { needsCluster } from "./programs.ts"

/** The effect of the DNS cache depends on the moment of the last lookup, so some tests repeat their fault. */
const repetitions = Number(process.env["ZOOCHECK_REPETITIONS"] ?? 2)
if (!Number.isInteger(repetitions) || repetitions < 1) throw new Error("ZOOCHECK_REPETITIONS: write a whole number of at least 1")
const rounds = Array.from({ length: repetitions }, (_, at) => at + 1)

/** The limit only ends a test that hangs. */
const timeout = 1_200_000 + repetitions * 180_000

const example = readFileSync(join(root, "examples/kubernetes.yaml"), "utf8")
const manual = readFileSync(join(root, "docs/containers.md"), "utf8")

/** Returns the text in the manual that matches. */
const fromManual = (pattern: RegExp): string => pattern.exec(manual)?.[0] ?? expect.fail(`containers.md lacks ${String(pattern)}`)

const rolloutStatus = fromManual(/kubectl rollout status .*/)
const rolloutRestart = fromManual(/kubectl rollout restart [^`]*/)

const lineOf = (id: number): string => `server.${id}=zookeeper-${id - 1}.zookeeper-servers:2888:3888;2181`

/** The example after an operator has edited it. It requests less CPU, so that five pods fit on a node with two cores. */
const edited = (members: number, replicas: number, settings = ""): string =>
  example
    .replace(
      /(?: +server\.\d=.*\n)+/,
      podsOf(members)
        .map((_, at) => `    ${lineOf(at + 1)}\n`)
        .join(""),
    )
    .replace("cpu: 500m", "cpu: 100m")
    .replace("replicas: 3", `replicas: ${replicas}`)
    .replace("quorumListenOnAllIPs=true", `$& ${settings}`)

describe("Kubernetes", { timeout, ...needsCluster() }, () => {
  let cluster: Cluster
  beforeAll(async () => {
    cluster = await startCluster(60 + 2 * repetitions)
    return cluster.close
  }, timeout)

  /** Applies the example. Clients write as soon as they can. */
  const install = async (namespace: string): Promise<Ensemble> => {
    const ensemble = await ensembleIn(cluster, namespace)
    expect(await ensemble.run("kubectl apply --filename - 2>&1", example)).not.toContain("Warning")
    await ensemble.losingNothing("first start", () => ensemble.run(rolloutStatus))
    return ensemble
  }

  it("gives a pod no token and no other AdminServer, starts no pod without a line, and allows a drain without a quorum", async () => {
    const { run, until, statusOf } = await install("policies")
    await expect(run("kubectl exec zookeeper-0 -- ls /var/run/secrets")).rejects.toThrow("No such file")
    const address = await run("kubectl get pod zookeeper-1 --output jsonpath={.status.podIP}")
    await run(`kubectl exec zookeeper-0 -- nc -z ${address} 2181`)
    await expect(run(`kubectl exec zookeeper-0 -- curl -sS ${address}:8080/commands/ruok`)).rejects.toThrow("curl: (7)")

    await run("kubectl scale statefulset zookeeper --replicas 4")
    await until(async () => (await run("kubectl logs zookeeper-3 || true")).includes("no server.N line names this host"))
    await run("kubectl scale statefulset zookeeper --replicas 3; kubectl wait --for delete pod/zookeeper-3 --timeout -1s")

    // The deleted pods cannot return to a cordoned node.
    try {
      await run("kubectl cordon node; kubectl delete pod zookeeper-1 zookeeper-2 --grace-period 1")
      await run("kubectl wait --for condition=Ready=false pod/zookeeper-0 --timeout -1s")
      expect(await statusOf("zookeeper-0")).toContain("not currently serving")
      expect(await run("kubectl drain node --pod-selector statefulset.kubernetes.io/pod-name=zookeeper-0")).toContain("drained")
      expect(await run("kubectl get events --field-selector reason=FailedPreStopHook,involvedObject.name=zookeeper-0")).toBe("")
    } finally {
      await cluster.run("kubectl uncordon node")
    }
  })

  it("loses no write in repeated rolling updates", async () => {
    const { run, losingNothing } = await install("updates")
    const pauses: number[] = []
    for (const round of rounds)
      pauses.push((await losingNothing(`rolling update ${round}`, () => run(`${rolloutRestart}; ${rolloutStatus}`))).pauseMs)
    print(`longest pause in ${repetitions} rolling updates: ${Math.round(Math.max(...pauses))} ms`)
  })

  it("loses no write with the leader's pod, with its volume, or with all pods", async () => {
    const { run, untilServing, losingNothing, loseVolumes } = await install("deletions")
    await losingNothing("leader deleted", async () => run(`kubectl delete pod ${await untilServing()} --grace-period 1`))
    await losingNothing("leader's volume lost", async () => loseVolumes(await untilServing()))
    await losingNothing("all pods deleted", () => run("kubectl delete pods --all --grace-period 1"))
  })

  it("keeps the tree if two pods repeatedly lose their volumes while the third runs", async () => {
    const { measure, lostIn, losingNothing, loseVolumes } = await install("volumes")
    for (const round of rounds) {
      const lost = podsOf(3).filter((_, at) => at !== round % 3)
      // The lost volumes can have the only copies of the very last writes.
      const during = await measure(`volumes of ${lost.join(" and ")} lost`, () => loseVolumes(...lost))
      print(`lost with them: ${(await lostIn("zookeeper-0", [during])).length} writes`)
      await losingNothing(`after loss ${round}`, () => Promise.resolve())
    }
  })

  it.each([
    ["restarts", ""],
    ["reconfig", `reconfigEnabled=true DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=`],
  ])("grows to five servers and shrinks to three by %s, although the leader fails in each change", async (way, settings) => {
    const { run, apply, until, untilServing, shell, losingNothing, loseVolumes } = await install(way)
    const linesIn = (config: string): readonly string[] => config.match(/^server\.\d/gm) ?? []
    const reconfigure = (change: string, count: number): Promise<void> =>
      until(async () => linesIn(await shell("zookeeper-0", fromManual(/addauth .*/), `reconfig ${change}`, "config")).length === count)
    const expectMembers = async (count: number): Promise<void> => {
      for (const pod of podsOf(count)) expect(linesIn(await shell(pod, "sync /", "config")), pod).toHaveLength(count)
    }
    await losingNothing("settings", () => apply(edited(3, 3, settings)).then(() => run(rolloutStatus)))

    for (const count of [4, 5]) {
      const add = async (): Promise<void> => {
        await apply(edited(count, count, settings))
        await run(rolloutStatus)
        // The leader returns empty, with other lines than most members have.
        await loseVolumes(await untilServing(count))
        await untilServing(count)
        await (way === "reconfig" ? reconfigure(`-add ${lineOf(count)}`, count) : run(`${rolloutRestart}; ${rolloutStatus}`))
      }
      await losingNothing(`to ${count} by ${way}`, add, count)
      await expectMembers(count)
    }

    for (const count of [4, 3]) {
      const makeFirstLead = (): Promise<void> =>
        until(async () => {
          const leader = await untilServing(count + 1)
          if (leader !== "zookeeper-0") await run(`kubectl exec ${leader} -- ${fromManual(/zkServer.sh hand-over [^`]*/)} || true`)
          return leader === "zookeeper-0"
        })
      const remove = async (): Promise<void> => {
        await makeFirstLead()
        await apply(edited(count, count + 1, settings))
        const restarts = fromManual(/for pod in [^`]*/).replace(/(?<=in )[^;]*/, podsOf(count).toReversed().join(" "))
        await (way === "reconfig" ? reconfigure(`-remove ${count + 1}`, count) : run(restarts))
        // The removed server still runs.
        await run(`kubectl delete pod ${await untilServing(count)} --grace-period 1`)
        await apply(edited(count, count, settings))
        await run(`kubectl delete pvc data-zookeeper-${count}; ${rolloutStatus}`)
      }
      await losingNothing(`to ${count} by ${way}`, remove, count)
      await expectMembers(count)
    }
    await losingNothing("leader's volume lost", async () => loseVolumes(await untilServing()))
  })

  it("replaces Apache ZooKeeper in ordered pods whose service names only ready ones", async () => {
    const { run, apply, statusOf, untilServing, losingNothing } = await ensembleIn(cluster, "migration", "baseline")
    const apache = readFileSync(join(import.meta.dirname, "apache.yaml"), "utf8")
    const versions = async (): Promise<readonly boolean[]> =>
      (await Promise.all(podsOf(3).map(statusOf))).map((status) => status.includes("zoocheck"))
    await apply(apache)
    await untilServing()
    expect(await versions()).toEqual([false, false, false])

    const statefulSetIn = (manifest: string) => parseAllDocuments(manifest).at(-1) ?? expect.fail("the manifest is empty")
    const [own, model] = [statefulSetIn(apache), statefulSetIn(example)]
    const pod = ["spec", "template", "spec"]
    const ofContainer = ["image", "lifecycle", "startupProbe", "livenessProbe", "readinessProbe"].map((key) => [
      ...pod,
      "containers",
      0,
      key,
    ])
    for (const path of [["spec", "podManagementPolicy"], [...pod, "terminationGracePeriodSeconds"], ...ofContainer])
      own.setIn(path, model.getIn(path))
    own.setIn(["spec", "minReadySeconds"], Number(fromManual(/(?<=minReadySeconds: )\d+/)))
    await losingNothing("migration", async () => {
      await run(`${fromManual(/kubectl patch service [^`]*/)}; ${fromManual(/kubectl delete statefulset [^`]*/)}`)
      await apply(String(own))
      await run(rolloutStatus)
    })
    expect(await versions()).toEqual([true, true, true])
    // Ordered pods would wait for each other here.
    await losingNothing("all pods deleted", () => run("kubectl delete pods --all --grace-period 1"))
  })

  it("passes audit live with the faults kubernetes", async () => {
    const { run } = await install("audit")
    const identities = async (): Promise<string> => run("kubectl get pods --output jsonpath={..metadata.uid}")
    const before = await identities()
    const hosts = podsOf(3).map((pod) => `${pod}.zookeeper-servers.audit.svc:2181`)
    const report = await run(
      `${executable} audit live ${hosts.join()} --faults kubernetes --linearizable-sync --seconds 90 --timeout 300 --quiet`,
    )
    print(report)
    expect(await identities()).not.toBe(before)
  })
})
