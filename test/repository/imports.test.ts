/** The imports of the repository, also those of types, follow the tables below, and form no cycle across folders. */
import { readdirSync, readFileSync } from "node:fs"
import { posix } from "node:path"
import { describe, expect, it } from "vitest"

const root = new URL("../..", import.meta.url)
const read = (file: string): string => readFileSync(new URL(file, root), "utf8")

const filesIn = (folder: string): readonly string[] =>
  readdirSync(new URL(folder, root), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`
    if (entry.isDirectory()) return ["node_modules", "dist"].includes(entry.name) ? [] : filesIn(path)
    return path.endsWith(".ts") ? [path] : []
  })

/** The imports of each node: paths from the root, or "libraries". */
type Graph = ReadonlyMap<string, readonly string[]>

const importsOf = (file: string): readonly string[] =>
  Array.from(read(file).matchAll(/(?:^(?:import|export|\}) [^"\n]*?from |^import |\bimport\()"([^"]+)"/gm), ([, specifier = ""]) =>
    specifier.startsWith(".") ? posix.join(posix.dirname(file), specifier) : "libraries",
  )

const files: Graph = new Map(["src", "properties", "bench", "packages"].flatMap(filesIn).map((file) => [file, importsOf(file)]))

const toRows = (table: Readonly<Record<string, readonly string[]>>) =>
  Object.entries(table).map(([folder, imports]) => ({ folder, allowed: [folder, ...imports] }))

const belowWorlds = ["properties/engine", "properties/traces", "properties/rounds"]

/** The permitted imports of each folder, besides its own files. A file obeys the rows of all its ancestors. "libraries" are npm and Node.js modules. */
const rows = toRows({
  "src/base": [],
  "src/protocol": ["src/base"],
  "src/wire": [
    "src/base",
    "src/protocol/zookeeper/election/notification.ts",
    "src/protocol/zookeeper/zab/packet.ts",
    "src/protocol/extensions/messages.ts",
  ],
  "src/store": ["src/base", "src/wire"],
  "src/request": ["src/base", "src/wire", "src/store/tree"],
  "src/service": ["src/base", "src/wire", "src/store/tree", "src/request"],
  "src/platform": ["src/base", "libraries"],
  "src/server": ["src/base", "src/protocol", "src/wire", "src/store", "src/request", "src/service", "src/platform", "libraries"],
  "src/client": ["src/base", "src/wire", "src/store", "src/request", "src/platform", "libraries"],
  "src/testing": ["src/base", "src/wire", "src/store", "src/request", "src/platform", "src/server", "src/client", "libraries"],
  "src/page": ["packages/viewer", "libraries"],
  "src/audit": [
    "src/base",
    "src/protocol",
    "src/wire",
    "src/store",
    "src/request",
    "src/service",
    "src/platform",
    "src/server",
    "src/client",
    "src/testing",
    "packages/viewer",
    "libraries",
  ],
  "src/cli": ["src", "packages/viewer", "packages/tla/src/index.ts", "packages/tla/report", "packages/tla/tlc", "libraries"],
  "packages/tla/src": ["libraries"],
  "packages/tla/report": ["packages/tla/src", "packages/viewer"],
  "packages/tla/tlc": ["packages/tla/report", "libraries"],
  "packages/tla/cli": ["packages/tla/src", "packages/tla/report", "packages/viewer", "libraries"],
  "packages/tla/differential": ["packages/tla", "libraries"],
  "packages/tla/bench": ["packages/tla", "bench/statistics.ts", "libraries"],
  "packages/tla/test": ["packages/tla", "test/needs.ts", "libraries"],
  "packages/viewer": ["libraries"],
  properties: [
    "src",
    "packages/viewer",
    "packages/tla/src/index.ts",
    "packages/tla/report",
    "packages/tla/tlc",
    "packages/tla/differential",
    "packages/tla/cli/solver.ts",
    "libraries",
  ],
  "src/protocol/zookeeper": ["src/base"],
  "src/protocol/zookeeper/election": ["src/base"],
  "src/protocol/zookeeper/zab": ["src/base"],
  "src/protocol/zookeeper/reconfiguration": ["src/base", "src/protocol/zookeeper/election", "src/protocol/zookeeper/zab"],
  "src/protocol/zookeeper/peer": ["src/base", "src/protocol/zookeeper"],
  "src/protocol/extensions": ["src/base", "src/protocol/zookeeper"],
  "src/protocol/server": ["src/base", "src/protocol/zookeeper", "src/protocol/extensions"],
  "src/protocol/flow": ["src/base", "src/protocol/zookeeper/zab"],
  "src/protocol/trace": ["src/base", "src/protocol"],
  "src/store/tree": ["src/base", "src/wire"],
  "src/store/storage": ["src/base", "src/wire", "src/store/tree"],
  "src/request/prepare": ["src/base", "src/wire", "src/store/tree", "src/request"],
  "src/client/protocol": ["src/base", "src/wire", "src/request"],
  "properties/engine": ["src", "packages", "libraries"],
  "properties/traces": ["properties/engine", "src", "packages", "libraries"],
  "properties/worlds": [...belowWorlds, "src", "packages", "libraries"],
  "properties/campaigns": [...belowWorlds, "properties/worlds", "properties/invariants.ts", "src", "packages", "libraries"],
  "properties/commands": ["properties", "src", "packages", "libraries"],
  "properties/worlds/elections/world": ["properties", "src/base", "src/protocol"],
  "properties/worlds/elections/abstraction": ["properties", "src/base", "src/protocol", "packages/tla/src/index.ts"],
  "properties/worlds/zab": ["properties", "src/base", "src/protocol", "src/cli/spec", "packages", "libraries"],
  "properties/worlds/machine": ["properties", "src/base", "src/protocol", "src/server/tracing", "src/cli/spec", "packages", "libraries"],
  "properties/rounds": [
    "properties/engine",
    "src/base",
    "src/wire",
    "src/store",
    "src/request",
    "src/client",
    "src/testing",
    "src/audit",
    "libraries",
  ],
  "properties/campaigns/processes/real": [
    "properties",
    "src/base",
    "src/wire",
    "src/store",
    "src/request",
    "src/testing",
    "src/audit",
    "libraries",
  ],
})

/** The permitted imports between the folders of src/service. */
const serviceRows = toRows({
  statistics: [],
  registry: [],
  watches: [],
  logins: ["statistics", "watches"],
  ordering: ["registry", "statistics"],
  requests: ["ordering", "registry", "statistics", "watches"],
  sessions: ["ordering", "registry", "statistics"],
  "extensions/leases": ["registry", "sessions"],
  "extensions/holds": ["ordering", "requests", "sessions"],
  "extensions/early-commit": ["requests", "sessions"],
})

const folderOf = (file: string): string => posix.dirname(file)

const isIn = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`)

const forbiddenIn = (graph: Graph): readonly string[] =>
  [...graph].flatMap(([file, imports]) =>
    imports
      .filter((target) => rows.some(({ folder, allowed }) => isIn(file, folder) && !allowed.some((one) => isIn(target, one))))
      .map((target) => `${file} imports ${target}`),
  )

/** The edges between two groups that lie on a cycle. */
const cyclicIn = (graph: Graph, groupOf: (node: string) => string): readonly string[] =>
  [...graph].flatMap(([from, targets]) => {
    const leadsBack = (target: string): boolean => {
      const reached = new Set([target])
      for (const node of reached) for (const next of graph.get(node) ?? []) reached.add(next)
      return reached.has(from)
    }
    return targets.filter((target) => groupOf(target) !== groupOf(from) && leadsBack(target)).map((target) => `${from} imports ${target}`)
  })

it("each folder of src has a row", () => {
  const listed = rows.map(({ folder }) => folder)
  expect(listed).toEqual(expect.arrayContaining(filesIn("src").flatMap((file) => /^src\/[\w-]+(?=\/)/.exec(file) ?? [])))
})

it("each file of properties is in a layer", () => {
  const layers = rows.map(({ folder }) => folder).filter((folder) => /^properties\/\w+$/.test(folder))
  expect(layers).toHaveLength(6)
  const outside = filesIn("properties").filter((file) => !layers.some((layer) => isIn(file, layer)))
  expect(outside).toEqual(["properties/invariants.ts"])
})

it("the map of the checks has a row for each world, and no world imports from a later row", () => {
  const worlds = Array.from(read("docs/evidence.md").matchAll(/^\| \[`(\w+)`\]\(\.\.\/properties\/worlds\/\1\)/gm), ([, name]) => name!)
  expect(worlds.toSorted()).toEqual(readdirSync("properties/worlds").toSorted())
  const rowOf = (file: string): number => worlds.findIndex((world) => isIn(file, `properties/worlds/${world}`))
  const upward = filesIn("properties/worlds").flatMap((file) =>
    importsOf(file).flatMap((target) => (rowOf(target) > rowOf(file) ? `${file} imports ${target}` : [])),
  )
  expect(upward).toEqual([])
})

it("each folder imports only what its row allows", () => {
  expect(files.get("src/server/server.ts")).toContain("src/protocol/server/server.ts")
  // Scripts start this released path directly.
  expect(forbiddenIn(files)).toEqual(["properties/traces/main.ts imports properties/commands/check-trace/main.ts"])
})

it("no cycle of imports crosses a folder", () => {
  expect(cyclicIn(files, folderOf)).toEqual([])
})

describe("the protocol", () => {
  const protocol: Graph = new Map([...files].filter(([file]) => isIn(file, "src/protocol")))
  const extensionOf = (file: string) => /^src\/protocol\/extensions\/([\w-]+)\//.exec(file)?.[1]
  const names = [...new Set([...protocol.keys()].flatMap((file) => extensionOf(file) ?? []))]

  it("has no cycle of imports, not even of types", () => {
    expect(cyclicIn(protocol, (file) => file)).toEqual([])
  })

  it("has no word of an extension in ZooKeeper's part", () => {
    const words =
      /extension|heartbeat|repair|filler|\bfills\b|intact|identity|ensembleId|\borigin\b|bootstrap|founding|\bleases?\b|confirmation|wantsTxns|hand-?over|\btrial|draining|absta?in|abstention|\bstall|pacing/gi
    const found = (folder: string) =>
      filesIn(folder).flatMap(
        (file) =>
          read(file)
            .match(words)
            ?.map((word) => `${file}: ${word}`) ?? [],
      )
    expect(found("src/protocol/zookeeper")).toEqual([])
    expect(found("src/protocol/server")).not.toEqual([])
  })

  it("has no import between two extensions, also not through their shared files", () => {
    expect(names).toContain("repair")
    for (const file of filesIn("src/protocol/extensions"))
      expect(
        importsOf(file).filter((target) => (extensionOf(target) ?? extensionOf(file)) !== extensionOf(file)),
        file,
      ).toEqual([])
  })

  it.each(names)("has the extension %s, whose header says if it can reach packets and disk", (name) => {
    const folder = `src/protocol/extensions/${name}`
    const [header = ""] = read(`${folder}/${name}.ts`).split("*/")
    expect(header).toMatch(/\* Apache's [^]*This extension (?:guards data|concerns only time)\.[^]*\bmodule\b/)
    if (header.includes("guards data")) return
    // Without these imports and types, the commands of `TimingStep` are its only effects.
    expect(
      filesIn(folder)
        .flatMap(importsOf)
        .filter((target) => /\/peer\/(?!state|roles)/.test(target)),
    ).toEqual([])
    expect(filesIn(folder).map(read).join("")).not.toMatch(/SafetyStep|\bChanges</)
  })
})

describe("the service for clients", () => {
  const top = "src/service"
  const service: Graph = new Map([...files].filter(([file]) => isIn(file, top)))
  const importsIn = (folder: string) => [...service].flatMap(([file, imports]) => (folderOf(file) === folder ? imports : []))
  const extensions = `${top}/extensions`
  const parts = [...new Set([...service.keys()].map(folderOf))].filter((folder) => folder !== top && folder !== extensions)

  it("has no cycle of imports, not even of types", () => {
    expect(cyclicIn(service, (file) => file)).toEqual([])
  })

  it("imports no extension into its plain part", () => {
    const plain = [top, ...parts].filter((folder) => !isIn(folder, extensions))
    expect(plain.flatMap(importsIn).filter((target) => isIn(target, extensions))).toEqual([])
  })

  it.each(parts)("has the folder %s, which imports only the folders of its row", (part) => {
    const allowed = serviceRows.find(({ folder }) => `${top}/${folder}` === part)?.allowed.map((folder) => `${top}/${folder}`)
    expect(allowed).toContain(part)
    const inFolders = importsIn(part).filter((target) => isIn(target, top) && folderOf(target) !== top)
    expect(inFolders.filter((target) => allowed?.includes(folderOf(target)) !== true)).toEqual([])
    // These two files would give it all other parts.
    expect(importsIn(part)).not.toContain(`${top}/service.ts`)
    if (!isIn(part, extensions)) expect(importsIn(part)).not.toContain(`${top}/parts.ts`)
  })
})

it("the folders of the server do not depend on each other in a circle", () => {
  const folders = new Map<string, string[]>()
  for (const [file, imports] of files) {
    const folder = posix.dirname(file)
    if (isIn(file, "src/server")) folders.set(folder, [...new Set([...(folders.get(folder) ?? []), ...imports.map(folderOf)])])
  }
  expect(cyclicIn(folders, (folder) => folder)).toEqual([])
})

it("the extensions of the server do not import each other, and ports, disk and configuration import none", () => {
  const users = ["src/server", "src/server/parts", "src/server/replication", "src/server/administration"]
  const importing = [...files].filter(
    ([file, imports]) =>
      isIn(file, "src/server") && imports.some((target) => isIn(target, "src/server/extensions") && folderOf(target) !== folderOf(file)),
  )
  expect(new Set(importing.map(([file]) => folderOf(file)))).toEqual(new Set(users))
})

it.each([
  ["properties", "test"],
  ["properties", "bench"],
  ["packages", "src"],
])("%s imports nothing from %s, whatever the tables allow", (folder, other) => {
  expect([...files].filter(([file, imports]) => isIn(file, folder) && imports.some((target) => isIn(target, other)))).toEqual([])
})

it("a forbidden import and a cycle would be found", () => {
  const [zab, election] = ["src/protocol/zookeeper/zab/a.ts", "src/protocol/zookeeper/election/b.ts"]
  const planted: Graph = new Map([
    [zab, ["src/base/zxid.ts", election, "libraries"]],
    [election, [zab]],
  ])
  expect(forbiddenIn(planted)).toEqual([`${zab} imports ${election}`, `${zab} imports libraries`, `${election} imports ${zab}`])
  expect(cyclicIn(planted, folderOf)).toEqual([`${zab} imports ${election}`, `${election} imports ${zab}`])
})
