/** Writes all kinds of data with Apache's clients, so that a data directory has every type of transaction. */
import { spawn } from "node:child_process"
import { expect } from "vitest"
import type { Installation } from "../../src/testing/programs.ts"
import type { Client } from "./client.ts"

/** Runs commands in Apache's zkCli. It creates containers and TTL nodes, which kazoo does not support. */
const shell = ({ java, classPath }: Installation, port: number, commands: readonly string[]): Promise<string> =>
  new Promise((resolve) => {
    const fast = ["-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
    const child = spawn(java, [...fast, "-cp", classPath, "org.apache.zookeeper.ZooKeeperMain", "-server", `127.0.0.1:${port}`], {
      stdio: ["pipe", "pipe", "pipe"],
    })
    let output = ""
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (piece: string) => void (output += piece))
    child.once("close", () => resolve(output))
    child.stdin.on("error", () => undefined)
    child.stdin.end([...commands, "quit", ""].join("\n"))
  })

/** Writes with the session of `client`, which stays open, with that of `passing`, which ends, and with the shell. */
export const workload = async (apache: Installation, port: number, client: Client, passing: Client): Promise<void> => {
  const hosts = `127.0.0.1:${port}`
  await client.ask("start", { hosts })
  await passing.ask("start", { hosts })
  const create = (path: string, more: Readonly<Record<string, unknown>> = {}): Promise<unknown> => client.ask("create", { path, ...more })
  for (const path of ["/open", "/open/a", "/open/a/b", "/queue", "/private", "/gone", "/gone/child", "/many", "/umläut-日本"])
    await create(path, { data: `of ${path}` })
  await create("/empty")
  await create("/large", { data: "x".repeat(100_000) })
  for (let number = 0; number < 10; number += 1) {
    await create("/queue/item-", { sequence: true, data: `${number}` })
    await create("/queue/mine-", { sequence: true, ephemeral: true })
    await create(`/many/${number}`, { data: "a" })
    await client.ask("change", { path: "/open", data: `version ${number}` })
  }
  await create("/private/key", { acl: "private", data: "secret" })
  await client.ask("protect", { path: "/private" })
  await create("/present", { ephemeral: true })
  await passing.ask("create", { path: "/passing", ephemeral: true })
  await passing.ask("create", { path: "/passing-too", ephemeral: true })
  await passing.ask("stop")
  await client.ask("delete", { path: "/gone", recursive: true })
  const done = await client.ask("multi", {
    checks: [["/open/a", 0]],
    creates: [
      ["/multi", "one"],
      ["/multi/child", "two"],
    ],
    changes: [["/open/a", "changed"]],
    deletes: ["/many/0"],
  })
  expect(done["results"]).toEqual(["bool", "str", "str", "ZnodeStat", "bool"])
  const failed = await client.ask("multi", { creates: [["/never", ""]], deletes: ["/not-there", "/never"] })
  expect(failed["results"]).toEqual(["RolledBackError", "NoNodeError", "RuntimeInconsistency"])
  await client.ask("create", { path: "/open" }).then(
    () => expect.fail("a node was created twice"),
    (error: Error) => expect(error.message).toMatch(/NodeExists/),
  )
  const output = await shell(apache, port, ["create -c /box text", "create /box/in it", "create -t 600000 /mortal soon"])
  for (const path of ["/box", "/box/in", "/mortal"]) expect(output).toContain(`Created ${path}`)
}
