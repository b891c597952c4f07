/** Plugins that all packages of this repository are built with. `find` resolves the path of a file in an installed package. */
import { readFileSync } from "node:fs"
import { builtinModules } from "node:module"
import { basename, dirname, relative, resolve } from "node:path"
import { brotliCompressSync, constants } from "node:zlib"
import type { Plugin, RolldownOptions } from "rolldown"
import { type ESTree, parseSync, Visitor, type VisitorObject } from "rolldown/utils"

type Find = (path: string) => string

/** The highest quality takes ten times as long for 3 % less. */
const compressed = (source: Uint8Array): Uint8Array => brotliCompressSync(source, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } })

/** Selects the modules of this repository. Without this filter, the text of all packages would be passed to the plugins. */
const own = { exclude: /\/node_modules\// }

/** Replaces a node of the syntax tree by a text. */
type Replace = (node: ESTree.Span, text: string) => void

/** Parses a module, and returns its code with the replacements that the visitor makes. If replaced nodes are nested, the outer one counts. */
const edited = (file: string, code: string, visitorOf: (replace: Replace) => VisitorObject): string => {
  const { program, errors } = parseSync(file, code)
  if (errors[0] !== undefined) throw new Error(`${file}: ${errors[0].message}`)
  const edits: (ESTree.Span & { readonly text: string })[] = []
  new Visitor(visitorOf(({ start, end }, text) => void edits.push({ start, end, text }))).visit(program)
  let [result, at] = ["", 0]
  for (const { start, end, text } of edits.toSorted((one, other) => one.start - other.start)) {
    if (start < at) continue
    result += code.slice(at, start) + text
    at = end
  }
  return result + code.slice(at)
}

const stringIn = (node: ESTree.Node | undefined): string | undefined =>
  node?.type === "Literal" && typeof node.value === "string" ? node.value : undefined

const isNamed = (node: ESTree.Node, name: string): boolean => node.type === "Identifier" && node.name === name

/** True for `import.meta.url`. */
const isOwnUrl = (node: ESTree.Node | undefined): boolean =>
  node?.type === "MemberExpression" && node.object.type === "MetaProperty" && isNamed(node.property, "url")

/** True for `createRequire(import.meta.url).resolve`. */
const isResolve = (node: ESTree.Node): boolean =>
  node.type === "MemberExpression" &&
  isNamed(node.property, "resolve") &&
  node.object.type === "CallExpression" &&
  isNamed(node.object.callee, "createRequire") &&
  isOwnUrl(node.object.arguments[0])

/**
 * Messages name the commands of the repository. This plugin gives them the names that they have in a package. It changes only the texts of strings
 * and templates, and applies the pairs in their order.
 */
export const commandNames = (names: readonly (readonly [inRepository: string, inPackage: string])[]): Plugin => ({
  name: "command-names",
  transform: {
    filter: { id: own, code: names.map(([name]) => name) },
    handler: (code, id) =>
      edited(id, code, (replace) => {
        const rename = (node: ESTree.Span): void =>
          replace(
            node,
            names.reduce((text, [from, to]) => text.replaceAll(from, to), code.slice(node.start, node.end)),
          )
        return { Literal: (node) => (typeof node.value === "string" ? rename(node) : undefined), TemplateElement: rename }
      }),
  },
})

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
      const moduleAt = (path: string): string => {
        const module = resolve(dirname(id), path)
        const chunk = relative(root, module).replace(/\.ts$/, "").replaceAll("/", "-")
        this.emitFile({ type: "chunk", id: module, fileName: `${chunk}.js` })
        return `inPackage("dist/${chunk}.js")`
      }
      /** A file of another package. The grammar of TLA+ is 40 times as large as its compressed form. */
      const fileOfPackage = (path: string): string => {
        const source = readFileSync(find(path))
        const fileName = path.endsWith(".wasm") ? `${basename(path)}.br` : basename(path)
        this.emitFile({ type: "asset", fileName, source: fileName.endsWith(".br") ? compressed(source) : source })
        return `fileURLToPathOf(inPackage("dist/${fileName}"))`
      }
      const text = edited(id, code, (replace) => ({
        CallExpression: (node) => {
          const path = stringIn(node.arguments[0])
          if (path !== undefined && isResolve(node.callee)) replace(node, fileOfPackage(path))
        },
        NewExpression: (node) => {
          const path = stringIn(node.arguments[0])
          if (path?.endsWith(".ts") === true && isNamed(node.callee, "URL") && isOwnUrl(node.arguments[1])) replace(node, moduleAt(path))
        },
        MemberExpression: (node) => (isOwnUrl(node) ? replace(node, `inPackage("${relative(root, id)}").href`) : undefined),
      }))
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
  renderChunk: (code, { fileName }) =>
    edited(fileName, code, (replace) => ({
      CallExpression: (node) => {
        const name = isNamed(node.callee, "require") ? stringIn(node.arguments[0])?.replace("node:", "") : undefined
        if (name !== undefined && builtinModules.includes(name)) replace(node, `process.getBuiltinModule("node:${name}")`)
      },
    })),
}

const getter = /^Object\.defineProperty\(exports, ["']([\w$]+)["'], \{\s*enumerable: true,\s*get: function\s*\(\) \{\s*return ([\w$]+);/

/**
 * Exports the constants of shared chunks as values. Rolldown defines a getter for each export, so every call into another chunk would be two
 * calls, and the speed of the server would depend on the division into chunks.
 */
export const plainExports: Plugin = {
  name: "plain-exports",
  renderChunk: (code, { fileName }) =>
    edited(fileName, code, (replace) => ({
      Program: ({ body }) => {
        const declared = body.flatMap((node) => (node.type === "VariableDeclaration" && node.kind === "const" ? node.declarations : []))
        const ends = new Map(declared.map(({ id, end }) => [code.slice(id.start, id.end), end]))
        for (const node of body) {
          const [, name, local = ""] = getter.exec(code.slice(node.start, node.end)) ?? []
          if ((ends.get(local) ?? Number.POSITIVE_INFINITY) < node.start) replace(node, `exports.${name} = ${local};`)
        }
      },
    })),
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
