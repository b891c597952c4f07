/** Clients in several languages, and libraries whose workloads need no servers of their own. */
import { join } from "node:path"
import type { Application } from "./application.ts"
import { forGo, fromCargo, fromMaven, fromPip, javaCommand } from "./download.ts"
import { workloadFile } from "./programs.ts"

type About = Pick<Application, "name" | "version" | "step">

/** A package of Python with a workload that uses it. */
const python = (about: About, workload: string): Application => ({
  ...about,
  fetch: fromPip(`${about.name}==${about.version}`),
  start: async ({ zooKeeper }, packages) => ({
    command: ["python3", workloadFile(workload), zooKeeper],
    variables: { PYTHONPATH: packages },
  }),
})

/** A library for Java with a workload that uses it. */
const java = (about: About, workload: string, ...artifacts: readonly string[]): Application => ({
  ...about,
  fetch: fromMaven(...artifacts),
  start: async ({ zooKeeper }, jars) => ({ command: [...javaCommand(jars, workload), zooKeeper] }),
})

const watches = "creates a node, and waits until a watch reports it"

/** Hadoop's ActiveStandbyElector elects the active server of a service, for example the active NameNode. */
export const hadoop = java(
  { name: "hadoop", version: "3.4.3", step: "ActiveStandbyElector: a standby server takes over, and fences the previous active one" },
  "WithHadoop.java",
  "org.apache.hadoop:hadoop-common:3.4.3",
)

export const curator: Application = {
  ...java(
    { name: "curator", version: "5.9.0", step: "creates a TTL node under a lock, and waits until a cache has it" },
    "WithCurator.java",
    "org.apache.curator:curator-recipes:5.9.0",
    "org.slf4j:slf4j-simple:1.7.36",
  ),
  settings: { extendedTypesEnabled: true },
}

export const kazoo = python(
  { name: "kazoo", version: "2.11.0", step: "creates a node under a lock, and waits until a watch reports it" },
  "with_kazoo.py",
)

export const aiozk = python({ name: "aiozk", version: "0.32.0", step: watches }, "with_aiozk.py")

export const goZooKeeper: Application = {
  name: "go-zookeeper",
  version: "1.0.4",
  step: watches,
  fetch: forGo("go-zookeeper"),
  start: async ({ zooKeeper, folder, run }, source) => {
    const program = join(folder, "with-go-zookeeper")
    await run("build", ["go", "build", "-C", source, "-o", program], { CGO_ENABLED: "0" })
    return { command: [program, zooKeeper] }
  },
}

export const rustClient: Application = {
  name: "rust-client",
  version: "0.11.2",
  step: watches,
  fetch: fromCargo("rust-client"),
  start: async ({ zooKeeper }, program) => ({ command: [program, zooKeeper] }),
}
