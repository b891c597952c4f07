/**
 * Builds the package: the library, the command `zoocheck` and the commands that check, with each piece of code in it once. The format is CommonJS,
 * which `import`, `require`, Jest and bundlers load alike. Node.js reads these few files in a third of the time that the modules would take.
 */
import { execFile } from "node:child_process"
import { readFileSync, renameSync } from "node:fs"
import { createRequire } from "node:module"
import { resolve } from "node:path"
import { promisify } from "node:util"
import { defineConfig, type Plugin } from "rolldown"
import { builtins, commandNames, others, plainExports, references, view } from "../../rolldown.plugins.ts"
import { commitOf } from "./commit.ts"
import { simulation } from "./rolldown.simulation.ts"
import { writeCopies } from "../../src/cli/spec/copies.ts"

const { resolve: find } = createRequire(import.meta.url)
const root = resolve(import.meta.dirname, "../..")

/** The package has no npm scripts. Its messages name the commands that do the same. */
const commands = commandNames(
  ["campaign", "explore", "check:model", "check:trace", "setup:apache", "setup:tlc"].flatMap((script) => {
    const command = script.replace(":", "-")
    const calls = [`npm run ${script} --`, `npm run ${script}`].map((call) => [call, `npx zoocheck ${command}`] as const)
    return command === script ? calls : [...calls, [script, command] as const]
  }),
)

/** Entry points of the library, with the folders of their types. */
const library = { index: "", client: "client/", testing: "testing/", audit: "audit/", protocol: "protocol/", tla: "tla/" }

const { engines } = JSON.parse(readFileSync(`${root}/package.json`, "utf8")) as { readonly engines: { readonly node: string } }
const least = engines.node.replace(/^\^(\d+)(\S+) \|\| >=/, "$1 from $1$2, or ")

/** An old Node.js would fail somewhere in the code, for lack of a function. */
const refusal = `if (parseInt(process.versions.node) < ${parseInt(least)} || !process.getBuiltinModule) throw new Error("zoocheck needs Node.js ${least} or later, and this is " + process.version)`

/** `import` gets a module with the same names, because a CommonJS file would also have a default export. */
const modules: Plugin = {
  name: "modules",
  generateBundle(_options, bundle) {
    for (const [name, folder] of Object.entries(library)) {
      const file = bundle[`${name}.js`]
      if (file?.type !== "chunk") throw new Error(`there is no ${name}.js`)
      this.emitFile({ type: "asset", fileName: `${name}.mjs`, source: `export { ${file.exports.join(", ")} } from "./${name}.js"\n` })
      this.emitFile({ type: "asset", fileName: `types/${folder}index.d.mts`, source: 'export * from "./index.js"\n' })
    }
  },
}

/** The compiler writes the types while the bundle is built. `npm run types` checks them, so an installation need not. */
let written: Promise<unknown> = Promise.resolve()
const types: Plugin = {
  name: "types",
  buildStart: () => {
    const compile = (...args: readonly string[]) => promisify(execFile)("tsc", [...args, "--noCheck", "--singleThreaded"], { cwd: root })
    written = Promise.all([
      compile("-p", "tools/build/tsconfig.build.json"),
      compile("-p", "packages/tla/tsconfig.build.json", "--outDir", "dist/types/tla"),
    ]).catch((error: Error & { readonly stdout: string }) => {
      throw new Error(error.stdout || error.message)
    })
    // The error is reported at the end.
    written.catch(() => undefined)
  },
}

/**
 * `zoocheck/client/effect` is an ES module, like `effect` itself, and takes the client from the library. Its imports are static, and Node.js names the
 * package if it is missing. An own message would need `await import`, which `require` and bundles in CommonJS refuse.
 */
const client: Plugin = {
  name: "client",
  resolveId: (source, importer) =>
    importer === undefined ? null : { id: source.startsWith(".") ? "./client.mjs" : source, external: true },
  // Node.js and TypeScript take it for a module by the names of its files.
  writeBundle: async () => {
    await written
    renameSync(`${root}/dist/types/client/effect.d.ts`, `${root}/dist/types/client/effect.d.mts`)
  },
}

const specification: Plugin = {
  name: "specification",
  writeBundle() {
    for (const warning of writeCopies(`${root}/spec`)) this.warn(warning)
  },
}

const commit = commitOf(root)

export default defineConfig([
  view(root),
  {
    input: {
      index: "src/index.ts",
      client: "src/client/index.ts",
      testing: "src/testing/index.ts",
      audit: "src/audit/index.ts",
      protocol: "src/protocol/index.ts",
      tla: "packages/tla/src/index.ts",
      zoocheck: "src/cli/zoocheck/main.ts",
      "tla-command": "packages/tla/cli/main.ts",
      "check-model": "src/cli/check-model/main.ts",
      "setup-apache": "src/cli/setup-apache/main.ts",
      "setup-tlc": "src/cli/setup-tlc/main.ts",
      campaign: "properties/commands/campaign/main.ts",
      explore: "properties/commands/explore/main.ts",
      "check-trace": "properties/commands/check-trace/main.ts",
    },
    platform: "node",
    // Keys in Java's own formats are rare, and what reads them is large. Users install the solver only if they prove.
    external: ["node-forge", "z3-solver"],
    resolve: { alias: { "web-tree-sitter": find("web-tree-sitter") } },
    transform: { target: "node20", define: { builtCommit: commit === undefined ? "undefined" : `"${commit}"` } },
    // web-tree-sitter calls `eval`, and a plugin waits for the compiler. Users can change neither.
    checks: { bundlerTimings: false },
    onLog: (level, log, print) => (log.code === "EVAL" && log.message.includes("web-tree-sitter") ? undefined : print(level, log)),
    plugins: [types, references(root, find, "zoocheck"), commands, others(find), modules, builtins, plainExports, specification],
    output: {
      dir: "dist",
      format: "cjs",
      exports: "named",
      chunkFileNames: "shared-[name].js",
      banner: ({ name }) => (name in library ? refusal : ""),
    },
  },
  simulation(root, [references(root, find, "zoocheck"), commands, builtins]),
  {
    input: { "client-effect": "src/client/effect.ts" },
    platform: "node",
    transform: { target: "node20" },
    plugins: [client],
    output: { dir: "dist", format: "esm", entryFileNames: "[name].mjs" },
  },
])
