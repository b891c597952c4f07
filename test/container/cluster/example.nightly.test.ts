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
    const { run, until, statusOf, deletePods } = await install("policies")
    await expect(run("kubectl exec zookeeper-0 -- ls /var/run/secrets")).rejects.toThrow("No such file")
    const address = await run("kubectl get pod zookeeper-1 --output jsonpath={.status.podIP}")
    await run(`kubectl exec zookeeper-0 -- nc -z ${address} 2181`)
    await expect(run(`kubectl exec zookeeper-0 -- curl -sS ${address}:8080/commands/ruok`)).rejects.toThrow("curl: (7)")

    await run("kubectl scale statefulset zookeeper --replicas 4")
    await until(async () => (await run("kubectl logs zookeeper-3 || true")).includes("no server.N line names this host"))
    await run("kubectl scale statefulset zookeeper --replicas 3; kubectl wait --for delete pod/zookeeper-3 --timeout -1s")

    // The deleted pods cannot return to a cordoned node.
    try {
      await run("kubectl cordon node")
      await deletePods("zookeeper-1", "zookeeper-2")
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
      pauses.push(
        (await losingNothing(`rolling update ${round}`, () => run(`kubectl rollout restart statefulset/zookeeper; ${rolloutStatus}`)))
          .pauseMs,
      )
    print(`longest pause in ${repetitions} rolling updates: ${Math.round(Math.max(...pauses))} ms`)
  })

  it("loses no write with the leader's pod, with its volume, or with all pods", async () => {
    const { untilServing, losingNothing, deletePods, loseVolumes } = await install("deletions")
    await losingNothing("leader deleted", async () => deletePods(await untilServing()))
    await losingNothing("leader's volume lost", async () => loseVolumes(await untilServing()))
    await losingNothing("all pods deleted", () => deletePods(...podsOf(3)))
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
  ])("grows to five servers and shrinks to three by %s, with faults in the first and the last change", async (way, settings) => {
    const { run, apply, until, untilServing, shell, losingNothing, loseVolumes } = await install(way)
    const membersIn = async (pod: string): Promise<number> => (await shell(pod, "sync /", "config")).match(/^server\.\d/gm)?.length ?? 0
    const changeMembers = async (change: string, before: number, after: number): Promise<unknown> => {
      if (way === "reconfig")
        return until(async () => {
          await shell("zookeeper-0", fromManual(/addauth .*/), change)
          return (await membersIn("zookeeper-0")) === after
        })
      const pods = podsOf(Math.min(before, after)).toReversed()
      return run(`set +e; ${fromManual(/for pod in [^`]*/).replace(/(?<=in )[^;]*/, pods.join(" "))} true`)
    }
    // A handover fails while the others have an old address of the successor.
    const makeLead = (id: number, count: number): Promise<void> =>
      until(async () => {
        const leader = await untilServing(count)
        if (leader === `zookeeper-${id - 1}`) return true
        await run(`kubectl exec ${leader} -- zkServer.sh hand-over --to ${id} || true`)
        return false
      })
    const scale = async (count: number, steps: () => Promise<unknown>): Promise<void> => {
      await losingNothing(`to ${count} by ${way}`, () => steps().then(() => run(rolloutStatus)), count)
      for (const pod of podsOf(count)) expect(await membersIn(pod), pod).toBe(count)
    }
    const add = (id: number, meanwhile: () => Promise<void>): Promise<void> =>
      scale(id, async () => {
        await apply(edited(id, id, settings))
        await run(rolloutStatus)
        await meanwhile()
        await changeMembers(`reconfig -add ${lineOf(id)}`, id - 1, id)
      })
    const remove = (id: number, leader: number): Promise<void> =>
      scale(id - 1, async () => {
        await apply(edited(id - 1, id, settings))
        await makeLead(leader, id)
        await changeMembers(`reconfig -remove ${id}`, id, id - 1)
        await apply(edited(id - 1, id - 1, settings))
        await run(`kubectl delete pvc data-zookeeper-${id - 1}`)
      })

    await scale(3, () => apply(edited(3, 3, settings)))
    // The leader returns empty, and with other lines than most members have.
    await add(4, () => makeLead(3, 4).then(() => loseVolumes("zookeeper-2")))
    await add(5, () => makeLead(1, 5))
    await remove(5, 1)
    // The server that is to be removed has become the leader.
    await remove(4, 4)
    await losingNothing("leader's volume lost", async () => loseVolumes(await untilServing()))
  })

  it("replaces Apache ZooKeeper in ordered pods whose service names only ready ones", async () => {
    const { run, apply, statusOf, untilServing, losingNothing, deletePods } = await ensembleIn(cluster, "migration", "baseline")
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
    expect(await run("kubectl logs --selector app=zookeeper --tail=-1")).not.toContain("has lost files")
    // Ordered pods would wait for each other here.
    await losingNothing("all pods deleted", () => deletePods(...podsOf(3)))
  })

  it("passes audit live with the faults kubernetes", async () => {
    const { run, until } = await install("audit")
    const identities = async (): Promise<string> => run("kubectl get pods --output jsonpath={..metadata.uid}")
    const before = await identities()
    const names = podsOf(3).map((pod) => `${pod}.zookeeper-servers.audit.svc`)
    // The DNS cache also remembers that a name was missing before its pod existed.
    for (const name of names) await until(async () => (await run(`getent hosts ${name} || true`)) !== "")
    const hosts = names.map((name) => `${name}:2181`)
    const report = await run(`${executable} audit live ${hosts.join()} --faults kubernetes --linearizable-sync --timeout 300 --quiet`)
    print(report)
    expect(await identities()).not.toBe(before)
  })
})
