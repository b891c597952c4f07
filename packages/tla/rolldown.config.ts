/** Builds the package `zoocheck-tla` from the sources of the TLA+ checker. `zoocheck` contains the same code. */
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { resolve } from "node:path"
import { defineConfig, type Plugin } from "rolldown"
import { builtins, commandNames, others, references, view } from "../../rolldown.plugins.ts"

const { resolve: find } = createRequire(import.meta.url)
const root = resolve(import.meta.dirname, "../..")

/** The command of this package is `zoocheck-tla`. */
const command = commandNames([["zoocheck tla", "zoocheck-tla"]])

/** `import` gets a module with the same names, because a CommonJS file would also have a default export. */
const library: Plugin = {
  name: "library",
  generateBundle(_options, bundle) {
    const file = bundle["index.js"]
    if (file?.type !== "chunk") throw new Error("there is no index.js")
    this.emitFile({ type: "asset", fileName: "index.mjs", source: `export { ${file.exports.join(", ")} } from "./index.js"\n` })
    this.emitFile({ type: "asset", fileName: "types/index.d.mts", source: 'export * from "./index.js"\n' })
    this.emitFile({ type: "asset", fileName: "LICENSE", source: readFileSync(`${root}/LICENSE`, "utf8") })
  },
}

export default defineConfig([
  view(root),
  {
    input: { index: "src/index.ts", command: "cli/main.ts" },
    platform: "node",
    external: ["z3-solver"],
    resolve: { alias: { "web-tree-sitter": find("web-tree-sitter") } },
    transform: { target: "node20" },
    plugins: [references(root, find, "zoocheck-tla"), command, others(find), library, builtins],
    output: {
      dir: "dist",
      format: "cjs",
      exports: "named",
      minify: true,
      chunkFileNames: "shared-[name].js",
      banner: ({ name }) => (name === "command" ? "#!/usr/bin/env node" : ""),
    },
  },
])
