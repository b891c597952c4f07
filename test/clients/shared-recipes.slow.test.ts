/**
 * Compares the marks in the table of docs/recipes.md with the behaviour of the real libraries: for each class of Curator and kazoo with a mark, runs its
 * recipe and that of zoocheck at the same path, in both orders.
 */
import { spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it, type TestContext } from "vitest"
import { type Client, connect } from "../../src/client/index.ts"
import { standalone, type TestEnsemble } from "../../src/testing/index.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { pythonFor } from "./python.ts"
import type { Check } from "./shared-recipes/checks.ts"
import { checksOf } from "./shared-recipes/pairs.ts"
import { type Program, startProgram } from "./shared-recipes/program.ts"
import { skipWithout } from "../needs.ts"

const fileOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
const page = readFileSync(fileOf("../../docs/recipes.md"), "utf8")

type Mark = "✓" | "✗"

/** The classes in a column of the first table, with their marks. */
const marksIn = (library: string): readonly (readonly [name: string, Mark | undefined])[] => {
  const lines = page.split("\n")
  const header = lines.findIndex((line) => line.startsWith("| recipe | zoocheck |"))
  const column = lines[header]?.split("|").findIndex((cell) => cell.trim() === library) ?? -1
  const rows = lines.slice(header + 2, lines.indexOf("", header))
  const found = rows.flatMap((row) => [...(row.split("|")[column] ?? "").matchAll(/`([A-Z]\w+)`(?: ([✓✗]))?/g)])
  return found.map(([, name = "", mark]) => [name, mark as Mark | undefined])
}

/** Classes that read nodes of any program, that have no nodes of their own, or that zoocheck has no recipe for. */
const unmarked = new Set([
  "CuratorCache",
  "NodeCache",
  "PathChildrenCache",
  "TreeCache",
  "DataWatch",
  "ChildrenWatch",
  "ExponentialBackoffRetry",
  "KazooRetry",
  "CuratorFramework",
  "KazooClient",
  "DistributedDelayQueue",
  "InterProcessMultiLock",
])

const javaFolder = "/usr/share/java"
const jars = ["curator-recipes", "slf4j-nop"].map((name) => join(javaFolder, `${name}.jar`))
const discoveryJar = join(javaFolder, "curator-x-discovery.jar")
const isWithoutDiscovery = !existsSync(discoveryJar)
/** These options halve the time of a short run. */
const options = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]

let server: TestEnsemble
let client: Client
const programs: Program[] = []
const classes = mkdtempSync(join(tmpdir(), "zoocheck-recipes-"))
beforeAll(async () => {
  server = await standalone({ config: { "4lw.commands.whitelist": "*" } })
  client = await connect(server.connectString)
})
afterAll(async () => {
  for (const { stop } of programs) stop()
  await client.close()
  await server.stop()
  rmSync(classes, { recursive: true, force: true })
})

/** Limits in ms. Classes that do not work together can wait for each other forever. */
const limits = { "✓": { settle: 200, end: 60_000 }, "✗": { settle: 2000, end: 6000 } } as const

let count = 0

/** Runs all checks of a class at the same time, each at its own path, and returns the right mark. */
const markOf = async (name: string, checks: readonly Check[], expected: Mark = "✓"): Promise<Mark> => {
  const { settle, end } = limits[expected]
  const results = Promise.all(checks.map((check) => check(`/${name}-${(count += 1)}`, settle)))
  const worksTogether = results.then(
    (found) => found.every(Boolean),
    (error: unknown) => (expected === "✓" ? expect.fail(`${name}: ${String(error)}`) : false),
  )
  return (await Promise.race([worksTogether, pause(end, false)])) ? "✓" : "✗"
}

const startCurator = async (context: TestContext): Promise<Program> => {
  const absent = jars.filter((jar) => !existsSync(jar))
  if (spawnSync("javac", ["-version"]).error !== undefined) absent.push("javac")
  if (absent.length > 0) skipWithout(context, "clients", `there is no ${absent.join(", no ")}`)
  const further = isWithoutDiscovery ? [] : ["CuratorDiscovery"]
  const classPath = [classes, ...jars, discoveryJar].join(":")
  const files = ["CuratorRecipes", ...further].map((name) => fileOf(`shared-recipes/${name}.java`))
  const compiler = startCommand([...options.map((one) => `-J${one}`), "-proc:none", "-d", classes, "-cp", classPath, ...files], "javac")
  expect(await compiler.ended, compiler.err()).toBe(0)
  return startProgram("java", [...options, "-cp", classPath, "CuratorRecipes", server.connectString, ...further])
}

const startKazoo = (context: TestContext): Promise<Program> =>
  startProgram(pythonFor(context, "kazoo"), [fileOf("shared-recipes/kazoo_recipes.py"), server.connectString])

describe("the table of docs/recipes.md", () => {
  it.concurrent.for([
    ["Curator", startCurator],
    ["kazoo", startKazoo],
  ] as const)("has the right marks for %s", async ([library, start], context) => {
    const marks = marksIn(library).filter(([name]) => !unmarked.has(name) && !(isWithoutDiscovery && name.startsWith("Service")))
    const program = await start(context)
    programs.push(program)
    const checks = checksOf(library, program, client, Number(server.connectString.split(":")[1]))
    const found = await Promise.all(
      marks.map(async ([name, mark]) => [name, await markOf(name, checks[name] ?? expect.fail(`no check for ${name}`), mark)] as const),
    )
    expect(found).toEqual(marks)
  })
})
