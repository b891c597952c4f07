/** Plugins that all packages of this repository are built with. `find` resolves the path of a file in an installed package. */
import { readFileSync } from "node:fs"
import { builtinModules } from "node:module"
import { basename, dirname, relative, resolve } from "node:path"
import { brotliCompressSync, constants } from "node:zlib"
import type { Plugin, RolldownOptions } from "rolldown"

type Find = (path: string) => string

/** The highest quality takes ten times as long for 3 % less. */
const compressed = (source: Uint8Array): Uint8Array => brotliCompressSync(source, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } })

/** Selects the modules of this repository. Without this filter, the text of all packages would be passed to the plugins. */
export const own = { exclude: /\/node_modules\// }

/**
 * The module that finds the files of a package. If a program was bundled with the package, they are not beside the program, but where the
 * package is installed.
 */
const locationOf = (name: string): string => `
import { existsSync } from "node:fs"
import { createRequire } from "node:module"
import { pathToFileURL } from "node:url"
const [own, ...others] = [typeof __filename === "undefined" ? [] : __filename, process.argv[1] ?? [], process.cwd() + "/program"].flat()
const installed = (from) => {
  try {
    return [createRequire(from).resolve("${name}/package.json")]
  } catch {
    return []
  }
}
const isInPackage = existsSync(new URL("LICENSES.txt", pathToFileURL(own)))
const [file = own] = isInPackage ? [] : [own, ...others].flatMap(installed)
const root = new URL(file === own ? "../" : "./", pathToFileURL(file))
export const inPackage = (path) => new URL(path, root)
`
const locationId = "package-location"

/**
 * Modules refer to files by `import.meta.url`. In the package these references begin at its root, where the files have the same paths. `name` is
 * the name of the package.
 */
export const references = (root: string, find: Find, name: string): Plugin => ({
  name: "references",
  resolveId: (source) => (source === locationId ? `\0${locationId}` : null),
  load: (id) => (id === `\0${locationId}` ? locationOf(name) : null),
  transform: {
    filter: { id: own, code: "import.meta.url" },
    handler(code, id) {
      /** Another module, such as a worker, becomes a file of its own. */
      const moduleAt = (_: string, path: string): string => {
        const module = resolve(dirname(id), path)
        const chunk = relative(root, module).replace(/\.ts$/, "").replaceAll("/", "-")
        this.emitFile({ type: "chunk", id: module, fileName: `${chunk}.js` })
        return `inPackage("dist/${chunk}.js")`
      }
      /** A file of another package. The grammar of TLA+ is 40 times as large as its compressed form. */
      const fileOfPackage = (_: string, path: string): string => {
        const source = readFileSync(find(path))
        const fileName = path.endsWith(".wasm") ? `${basename(path)}.br` : basename(path)
        this.emitFile({ type: "asset", fileName, source: fileName.endsWith(".br") ? compressed(source) : source })
        return `fileURLToPathOf(inPackage("dist/${fileName}"))`
      }
      const text = code
        .replaceAll(/createRequire\(import\.meta\.url\)\.resolve\("([^"]+)"\)/g, fileOfPackage)
        .replaceAll(/new URL\("([^"]+\.ts)", import\.meta\.url\)/g, moduleAt)
        .replaceAll("import.meta.url", `inPackage("${relative(root, id)}").href`)
      return `import { fileURLToPath as fileURLToPathOf } from "node:url"
import { inPackage } from "${locationId}"
${text}`
    },
  },
})

/**
 * Loads the modules of Node.js without `require`. esbuild does not convert `require` in CommonJS files when it creates an ES module, and the
 * resulting program fails with "Dynamic require of … is not supported".
 */
export const builtins: Plugin = {
  name: "builtins",
  renderChunk: (code) =>
    code.replaceAll(/\brequire\("(?:node:)?([\w/]+)"\)/g, (whole, name: string) =>
      builtinModules.includes(name) ? `process.getBuiltinModule("node:${name}")` : whole,
    ),
}

/** Modules of Node.js that most starts do not need. Loading all of them takes 10 ms. */
const rare = ["child_process", "dns", "dns/promises", "http", "https", "readline", "stream/consumers", "tls", "worker_threads"]

/** Loads these modules when they are used for the first time. Runs after `builtins`. */
export const lateBuiltins: Plugin = {
  name: "late-builtins",
  renderChunk: (code) =>
    rare.reduce((text, name) => {
      const variable = `node_${name.replace("/", "_")}`
      const load = `process.getBuiltinModule("node:${name}")`
      const [before, after, ...others] = text.split(`let ${variable} = ${load};`)
      // The default export would need a conversion. The parentheses keep the meaning of `new node_worker_threads.Worker`.
      if (before === undefined || after === undefined || others.length > 0 || after.includes(`__toESM(${variable}`)) return text
      return `${before}const ${variable} = () => ${load};${after.replaceAll(new RegExp(`\\b${variable}\\b`, "g"), `(${variable}())`)}`
    }, code),
}

/** Files of other projects, and the licenses of all code that comes from them. */
export const others = (find: Find): Plugin => ({
  name: "others",
  generateBundle(_options, bundle) {
    const modules = Object.values(bundle).flatMap((file) => (file.type === "chunk" ? file.moduleIds : []))
    const packages = new Set(
      [...modules, ...["tree-sitter-tlaplus/package.json", "preact", "htm"].map(find)].flatMap(
        (id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? [],
      ),
    )
    const licenses = [...packages]
      .toSorted()
      .map((folder) => `${folder.replace(/^.*\/node_modules\//, "")}\n\n${readFileSync(`${folder}/LICENSE`, "utf8")}`)
    this.emitFile({ type: "asset", fileName: "LICENSES.txt", source: licenses.join("\n") })
    this.emitFile({ type: "asset", fileName: "web-tree-sitter.wasm", source: readFileSync(find("web-tree-sitter/web-tree-sitter.wasm")) })
    this.emitFile({ type: "asset", fileName: "package.json", source: `${JSON.stringify({ type: "commonjs" })}\n` })
  },
})

/**
 * The configuration for the script and the style of the pages that show runs. Both become a part of each page, so each of them is one small
 * file. `root` is the folder of the repository.
 */
export const view = (root: string): RolldownOptions => ({
  input: { view: `${root}/packages/viewer/view/main.ts` },
  platform: "browser",
  plugins: [
    {
      name: "style",
      generateBundle() {
        this.emitFile({ type: "asset", fileName: "view.css", source: readFileSync(`${root}/packages/viewer/view/style.css`, "utf8") })
      },
    },
  ],
  output: { dir: "dist", format: "iife", minify: true },
})
