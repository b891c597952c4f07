/** The StatefulSet `zookeeper` in a namespace that ends with the test, and clients that write to it. */
import { once } from "node:events"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { expect, onTestFailed, onTestFinished } from "vitest"
import { parseSrvr } from "../../../src/server/administration/srvr.ts"
import { type Cluster, untilOutput } from "./cluster.ts"
import type { Report } from "./writer.ts"

export const podsOf = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `zookeeper-${at}`)

/** Vitest hides the console of a test that passes. */
export const print = (line: string): void => void process.stderr.write(`${line}\n`)

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

/** Creates a namespace that enforces this level of the pod security standards, and makes it the default of kubectl. */
export const ensembleIn = async (cluster: Cluster, namespace: string, level: "restricted" | "baseline" = "restricted") => {
  await cluster.run(`kubectl create namespace ${namespace}
    kubectl label namespace ${namespace} pod-security.kubernetes.io/enforce=${level}
    kubectl config set-context --current --namespace ${namespace}`)
  const ending = new AbortController()
  let evidence = ""
  onTestFinished(async () => {
    ending.abort()
    evidence = await cluster.run(`kubectl get pods --output wide; kubectl get events --field-selector type=Warning
      kubectl logs --selector app=zookeeper --prefix --tail 100 --ignore-errors || true
      kubectl delete statefulset,pods --all --grace-period 1 --wait=false >/dev/null`)
  })
  onTestFailed(() => print(evidence))

  /** A test that has exceeded its time limit must not act on the namespace of the next one. */
  const run: Cluster["run"] = async (script, input) => {
    ending.signal.throwIfAborted()
    return cluster.run(script, input)
  }
  const until = async (holds: () => Promise<boolean>): Promise<void> => {
    while (!(await holds())) await pause(2000)
  }
  const statusOf = (pod: string): Promise<string> => run(`kubectl exec ${pod} -- sh -c 'echo srvr | nc 127.0.0.1 2181' || true`)

  /** Waits until this number of pods serve, and returns the leader. */
  const untilServing = async (count = 3): Promise<string> => {
    let modes: readonly (string | undefined)[] = []
    await until(async () => {
      modes = await Promise.all(podsOf(count).map(async (pod) => parseSrvr(await statusOf(pod))?.mode))
      return modes.includes("leader") && modes.filter((mode) => mode === "follower").length === count - 1
    })
    return `zookeeper-${modes.indexOf("leader")}`
  }

  /** Runs commands of zkCli.sh in a pod, and returns the output. */
  const shell = (pod: string, ...commands: readonly string[]): Promise<string> =>
    run(`kubectl exec -i ${pod} -- zkCli.sh`, `${commands.join("\n")}\n`)

  /** The acknowledged nodes that a pod lacks. */
  const lostIn = async (pod: string, reports: readonly Report[]): Promise<readonly string[]> => {
    const found = new Set((await shell(pod, "sync /", ...reports.map(({ parent }) => `ls ${parent}`))).split(/[\s,[\]]+/))
    return reports.flatMap(({ names }) => names).filter((name) => !found.has(name))
  }

  /** Starts clients of the service. Resolves when they write, with a function that stops them. */
  const startWriting = async (): Promise<() => Promise<Report>> => {
    const writer = cluster.start(process.execPath, join(import.meta.dirname, "writer.ts"), `zookeeper.${namespace}.svc:2181`)
    ending.signal.addEventListener("abort", () => writer.kill())
    let output = ""
    writer.stdout.on("data", (part: Buffer) => (output += part.toString()))
    const closed = once(writer, "close")
    await untilOutput(writer)
    return async () => {
      writer.stdin.end()
      expect(await closed).toEqual([0, null])
      return JSON.parse(output.slice(output.indexOf("{"))) as Report
    }
  }

  /** Runs an action while clients write, and prints their pauses. Returns when this number of pods serve. */
  const measure = async (name: string, action: () => Promise<unknown>, count = 3): Promise<Report> => {
    const stop = await startWriting()
    await action()
    await untilServing(count)
    const report = await stop()
    const { names, pauseMs, sessionPauseMs } = report
    print(`${name}: ${names.length} writes, longest pause ${seconds(pauseMs)}, of one session ${seconds(sessionPauseMs)}`)
    return report
  }

  const kept: Report[] = []
  /** Like `measure`, and expects that each pod has all writes of this and the earlier calls. */
  const losingNothing = async (name: string, action: () => Promise<unknown>, count = 3): Promise<Report> => {
    const report = await measure(name, action, count)
    kept.push(report)
    for (const pod of podsOf(count)) expect(await lostIn(pod, kept), `${name}: lost in ${pod}`).toEqual([])
    return report
  }

  /** Deletes pods without a wait for their hooks. kubectl can miss the end of a pod whose successor has the same name, and then waits for ever. */
  const deletePods = async (...pods: readonly string[]): Promise<void> => {
    const uids = async (): Promise<readonly string[]> =>
      (await run(`kubectl get pod ${pods.join(" ")} --ignore-not-found --output custom-columns=:metadata.uid`)).match(/[\w-]{36}/g) ?? []
    const old = await uids()
    expect(old).toHaveLength(pods.length)
    await run(`kubectl delete pod ${pods.join(" ")} --grace-period 1 --wait=false`)
    await until(async () => !(await uids()).some((uid) => old.includes(uid)))
  }

  /** Deletes pods, and waits until their successors have other volumes. */
  const loseVolumes = async (...pods: readonly string[]): Promise<void> => {
    const claims = pods.map((pod) => `data-${pod}`).join(" ")
    const volumes = async (): Promise<readonly string[]> =>
      (await run(`kubectl get pvc ${claims} --ignore-not-found --output custom-columns=:spec.volumeName`)).match(/volume-\d+/g) ?? []
    const old = await volumes()
    await run(`kubectl delete pvc ${claims} --wait=false`)
    await deletePods(...pods)
    await until(async () => (await volumes()).filter((volume) => !old.includes(volume)).length === pods.length)
  }

  const apply = (manifest: string): Promise<string> => run("kubectl apply --filename -", manifest)

  return { run, apply, until, statusOf, untilServing, shell, lostIn, measure, losingNothing, deletePods, loseVolumes }
}

export type Ensemble = Awaited<ReturnType<typeof ensembleIn>>
