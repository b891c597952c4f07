// Simulations and explorations run the code of server processes: each function of src/ that they call must be in use in a server process
// as well. The test follows the imports from the start of a server, and ignores types.
import { readdirSync, readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"

const root = fileURLToPath(new URL("../../../..", import.meta.url))

type Import = { readonly module: string; readonly names: readonly string[] }
type Read = (file: string) => string

const fromDisk: Read = (file) => readFileSync(join(root, file), "utf8")

/** The modules that a file loads, with the names that it uses. `*` stands for all names. */
const importsOf = (read: Read, file: string): readonly Import[] => {
  const text = read(file)
  const at = (specifier: string | undefined): string => join(dirname(file), specifier ?? "")
  const named = [...text.matchAll(/^(?:import|export)\s+(?!type\b)([^"';]*?)\s*from\s+"(\.[^"]+)"/gm)].map(([, clause = "", specifier]) => {
    const list = /^\{([^}]*)\}$/.exec(clause)?.[1]?.split(",") ?? ["*"]
    const names = list.map((name) => name.trim().replace(/ as .*/, "")).filter((name) => name !== "" && !name.startsWith("type "))
    return { module: at(specifier), names }
  })
  const dynamic = [...text.matchAll(/\bimport\("(\.[^"]+)"\)/g)].map(([, specifier]) => ({ module: at(specifier), names: ["*"] }))
  return [...named, ...dynamic].filter(({ names }) => names.length > 0)
}

/** The modules that a process loads when it starts with this file, each with the names that other modules use. */
const loadedFrom = (read: Read, start: string): ReadonlyMap<string, ReadonlySet<string>> => {
  const loaded = new Map([[start, new Set<string>()]])
  for (const file of loaded.keys())
    for (const { module, names } of importsOf(read, file)) loaded.set(module, new Set([...(loaded.get(module) ?? []), ...names]))
  return loaded
}

const withoutComments = (text: string): string => text.replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*/g, "")

const isUsedInside = (read: Read, module: string, name: string): boolean =>
  [...withoutComments(read(module)).matchAll(new RegExp(`\\b${name}\\b`, "g"))].length > 1

const server = loadedFrom(fromDisk, "src/cli/zk-server/fast-start.ts")
const client = loadedFrom(fromDisk, "src/client/index.ts")

/** These parts of src/ check or show results. They are not simulated. */
const isCheck = (module: string): boolean =>
  /^(?:packages|src\/(?:audit|page|cli\/(?:engines|report|spec)))\//.test(module) || module === "src/base/verdict.ts"

/** The frames of the raw clients, which play the part of other client libraries. */
const rawFrames = "src/testing/frames.ts"

/** Functions that prepare a simulation or read its result. No server needs them. */
const instruments = new Set([
  "src/base/random.ts: Random",
  // Only for stored runs and inputs of earlier versions.
  "src/protocol/adapter.ts: createServer",
  // ZooKeeper's part of the server's steps, without the extensions.
  "src/protocol/zookeeper/peer/peer.ts: createPeer",
  "src/base/plural.ts: counted",
  "src/protocol/zookeeper/peer/state.ts: actions",
  // Only traces of simulated elections have these events.
  "src/protocol/trace/writing.ts: establishEvent",
  "src/protocol/trace/writing.ts: joinEvent",
  "src/request/error-code.ts: errorName",
  "src/store/storage/directory.ts: directoryOf",
  "src/store/storage/directory.ts: oneDirectory",
  "src/store/storage/log-scan.ts: scanLog",
  "src/store/tree/content.ts: childrenOf",
  "src/store/tree/content.ts: contentOf",
  "src/store/tree/content.ts: znodeAt",
])

/** The functions of src/ that a file of a simulation calls, and no server or client process does. */
const foreignTo = (file: string, read: Read = fromDisk): readonly string[] =>
  importsOf(read, file)
    .filter(({ module }) => module.startsWith("src/") && !isCheck(module) && module !== rawFrames)
    .flatMap(({ module, names }) => {
      const used = [server, client].flatMap((loaded) => [...(loaded.get(module) ?? [])])
      const isLoaded = server.has(module) || client.has(module)
      const isRun = (name: string): boolean =>
        isLoaded && (name === "*" || used.includes(name) || used.includes("*") || isUsedInside(read, module, name))
      return names.filter((name) => !isRun(name)).map((name) => `${module}: ${name}`)
    })
    .filter((found) => !instruments.has(found))

const files = [
  "engine/explorer",
  "worlds/elections",
  "worlds/zab",
  "worlds/machine",
  "worlds/timed",
  "worlds/log",
  "worlds/disk",
  "worlds/server",
  "campaigns/elections",
  "campaigns/zab",
  "campaigns/machine",
  "campaigns/invariants",
  "campaigns/log",
  "campaigns/disk",
  "campaigns/server",
  "campaigns/leases",
  "campaigns/audit/lies",
]
  .flatMap((folder) =>
    readdirSync(join(root, "properties", folder), { recursive: true, encoding: "utf8" }).map((file) => join(folder, file)),
  )
  .filter((file) => file.endsWith(".ts"))
  .map((file) => join("properties", file))

describe("simulations and explorations", () => {
  it("call only functions that server processes use", () => {
    expect(files.length).toBeGreaterThan(100)
    expect(server.size).toBeGreaterThan(200)
    expect(files.flatMap((file) => foreignTo(file).map((found) => `${file} calls ${found}`))).toEqual([])
  })

  it.each([
    ["worlds/server/runs.ts", "src/cli/zk-server/start.ts"],
    ["worlds/machine/world.ts", "src/protocol/server/server.ts"],
    ["worlds/disk/server.ts", "src/server/disk/database.ts"],
    ["worlds/zab/world/world.ts", "src/protocol/zookeeper/zab/zab.ts"],
    ["worlds/elections/world/quorum-peer.ts", "src/protocol/zookeeper/election/election.ts"],
  ])("%s runs %s", (file, module) => {
    expect([...loadedFrom(fromDisk, join("properties", file)).keys()]).toContain(module)
    expect([...server.keys()]).toContain(module)
  })

  it("would be reported if they called anything else", () => {
    const planted = "properties/worlds/machine/planted.ts"
    const text = `import { step } from "../../../src/server/planted.ts"
import { majority, plantedQuorum } from "../../../src/base/ensemble.ts"
import type { State } from "../../../src/server/types-only.ts"`
    const read: Read = (file) => (file === planted ? text : fromDisk(file))
    expect(foreignTo(planted, read)).toEqual(["src/server/planted.ts: step", "src/base/ensemble.ts: plantedQuorum"])
  })
})
