/** Starts the servers of the example for Kubernetes, without Kubernetes. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { parseAllDocuments } from "yaml"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { containerWith, root } from "./entrypoint.ts"

const example = readFileSync(join(root, "examples/kubernetes.yaml"), "utf8")

type Server = { readonly host: string; readonly variables: Readonly<Record<string, string>> }

/** Starts the servers with the ports of this machine instead of their host names, and waits until the health check of each succeeds. */
const formEnsemble = async (servers: readonly Server[], healthCheck: readonly string[]): Promise<void> => {
  const ports = await freePorts(3 * servers.length)
  const containers = await Promise.all(
    servers.map(async ({ host, variables }, at) => {
      const container = containerWith({ ...variables, HOSTNAME: host })
      expect(await container.run("cat", join(container.folder, "data/myid"))).toBe(`${at + 1}\n`)
      const file = join(container.folder, "conf/zoo.cfg")
      const local = readFileSync(file, "utf8").replaceAll(/(?<=^server\.(\d)=).*:2888:3888;2181$/gm, (_, id: string) => {
        const [quorum, election, client] = ports.slice(3 * (Number(id) - 1))
        return `127.0.0.1:${quorum}:${election};127.0.0.1:${client}`
      })
      expect(local).toContain("autopurge.purgeInterval=1\n")
      writeFileSync(file, local.replace("admin.enableServer=true", "admin.enableServer=false"))
      return container
    }),
  )
  for (const { start } of containers) start("zkServer.sh", "start-foreground")
  const modes = containers.map(async ({ start }) => {
    for (;;) {
      const { ended, out } = start(...healthCheck)
      if ((await ended) === 0) return /Mode: (\w+)/.exec(out())?.[1]
    }
  })
  expect((await Promise.all(modes)).filter((mode) => mode === "leader")).toHaveLength(1)
}

it("kubernetes.yaml forms an ensemble, and its readiness probe and its wait before a stop succeed", async () => {
  type Pod = {
    readonly env: readonly { readonly name: string; readonly value: string }[]
    readonly readinessProbe: { readonly exec: { readonly command: readonly string[] } }
    readonly lifecycle: { readonly preStop: Pod["readinessProbe"] }
  }
  type StatefulSet = {
    readonly kind: "StatefulSet"
    readonly spec: { readonly replicas: number; readonly template: { readonly spec: { readonly containers: readonly [Pod] } } }
  }
  type ConfigMap = { readonly kind: "ConfigMap"; readonly data: Readonly<Record<string, string>> }
  type Resource = StatefulSet | ConfigMap | { readonly kind: "Service" | "PodDisruptionBudget" }
  const resources = parseAllDocuments(example).map((document) => document.toJS() as Resource)
  expect(resources.map(({ kind }) => kind)).toEqual(["ConfigMap", "Service", "Service", "PodDisruptionBudget", "StatefulSet"])
  const members = resources.find((resource) => resource.kind === "ConfigMap")?.data
  for (const resource of resources) {
    if (resource.kind !== "StatefulSet") continue
    const { replicas, template } = resource.spec
    const { env, readinessProbe, lifecycle } = template.spec.containers[0]
    const variables = { ...members, ...Object.fromEntries(env.map(({ name, value }) => [name, value])) }
    const servers = Array.from({ length: replicas }, (_, at) => ({ host: `zookeeper-${at}`, variables }))
    const { command } = lifecycle.preStop.exec
    await formEnsemble(servers, ["sh", "-c", `${readinessProbe.exec.command.join(" ")} && "$@" | grep ^yes:`, "sh", ...command])
    const [port] = await freePorts(1)
    const dead = containerWith({ ZOO_SERVERS: `server.1=127.0.0.1:2888:3888;127.0.0.1:${port}` }).start(...command)
    expect([await dead.ended, dead.out()]).toEqual([0, expect.stringContaining("It is probably not running")])
  }
})
