/** Programs with Curator and programs with `zoocheck/client` find each other's services, with payloads that are objects of a Java class. */
import { spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { connect, discovery } from "../../src/client/index.ts"
import { standalone } from "../../src/testing/index.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { skipWithout } from "../needs.ts"

const jars = ["curator-x-discovery", "curator-recipes", "slf4j-nop"].map((name) => `/usr/share/java/${name}.jar`)
const source = fileURLToPath(new URL("curator/Discovery.java", import.meta.url))

it("service discovery shares services with Curator in both directions", async (context) => {
  const absent = jars.filter((jar) => !existsSync(jar))
  if (absent.length > 0)
    skipWithout(context, "clients", `there is no ${absent.join(", no ")}; Debian's package libcurator-discovery-java installs Curator's`)
  const classes = mkdtempSync(join(tmpdir(), "zoocheck-discovery-"))
  const server = await standalone()
  try {
    const compiled = spawnSync("javac", ["-J-XX:TieredStopAtLevel=1", "-proc:none", "-d", classes, "-cp", jars.join(":"), source])
    expect(compiled.stderr.toString()).toBe("")
    const java = startCommand(["-XX:TieredStopAtLevel=1", "-cp", [classes, ...jars].join(":"), "Discovery", server.connectString], "java")
    await java.untilOutput("registered")

    await using client = await connect(server.connectString)
    const services = discovery<{ zone: string; weight: number }>(client, "/services", { payloadClass: "Discovery$Details" })
    const [found] = await services.instances("web")
    expect(found).toMatchObject({ id: "java", address: "10.0.0.1", port: 80, payload: { zone: "java", weight: 1 } })
    expect(found?.payload).not.toHaveProperty("@class")

    const instance = { name: "web", id: "node", address: "10.0.0.2", port: 81 }
    await services.register({ ...instance, payload: { zone: "node", weight: 2 } })
    expect(await java.ended, java.err()).toBe(0)
    const lines = ["java 10.0.0.1:80 java 1", "node 10.0.0.2:81 node 2"]
    expect(java.out().trim().split("\n").slice(1)).toEqual(
      ["query", "cache"].flatMap((reader) => lines.map((line) => `${reader}: ${line}`)),
    )
  } finally {
    await server.stop()
    rmSync(classes, { recursive: true, force: true })
  }
})
