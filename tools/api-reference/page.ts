/** The text of docs/api.md: each export of the package, with its comment and its type. */
import { execFile } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import process from "node:process"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { format } from "oxfmt"
import { type Declaration, Declarations, type Name } from "./declarations.ts"

const root = fileURLToPath(new URL("../../", import.meta.url))

/** The path of the page. */
export const pageFile = join(root, "docs/api.md")

/** The entry points of the package, with their declaration files, and the pages that explain them. */
export const entryPoints = [
  { name: "zoocheck/client", file: "client/index.d.ts", about: "[the client](clients.md) and its [recipes](recipes.md)" },
  { name: "zoocheck/client/effect", file: "client/effect.d.ts", about: "[the client for Effect](clients.md#with-effect)" },
  { name: "zoocheck/testing", file: "testing/index.d.ts", about: "[ensembles for tests](clients.md#in-tests)" },
  { name: "zoocheck", file: "index.d.ts", about: "the client and the ensembles for tests together" },
  { name: "zoocheck/audit", file: "audit/index.d.ts", about: "[the audit](audit.md#your-own-rules) of data directories" },
  { name: "zoocheck/protocol", file: "protocol/index.d.ts", about: "[the state machines](protocol.md) that the servers run" },
  { name: "zoocheck/tla", file: "tla/index.d.ts", about: "[the checker for TLA+](../packages/tla/manual.md)" },
] as const

const introduction = `# Reference of the exports

\`npm run report:api\` generates this page from the types and comments in the source code. Do not edit it.

| import | content |
| --- | --- |
${entryPoints.map(({ name, about }) => `| [\`${name}\`](#${name.replaceAll("/", "")}) | ${about} |`).join("\n")}

An entry also shows the types of the same source file that it uses and that the package does not export. All other types are in \`dist/types\` of the installed package.`

/** Writes the same declaration files as the build. The check of the types is left out, because it takes most of the time. */
const emitDeclarations = async (folder: string): Promise<void> => {
  const compile = (project: string, outDir: string) =>
    promisify(execFile)(process.execPath, ["node_modules/typescript/bin/tsc", "-p", project, "--noCheck", "--outDir", outDir], {
      cwd: root,
    })
  await Promise.all([compile("tools/build/tsconfig.build.json", folder), compile("packages/tla/tsconfig.build.json", join(folder, "tla"))])
}

const codeBlock = async (declarations: readonly string[]): Promise<string> => {
  const { code, errors } = await format("entry.d.ts", declarations.join("\n\n"), { semi: false, printWidth: 120, objectWrap: "collapse" })
  if (errors.length > 0) throw new Error(`${errors[0]?.message}, in ${declarations[0]}`)
  return `\`\`\`ts\n${code.replaceAll(/^declare /gm, "")}\`\`\``
}

const alphabetically = (a: string, b: string): number => a.localeCompare(b, "en")

const pageOf = async (folder: string): Promise<string> => {
  const declarations = new Declarations()
  const exported = entryPoints.map(({ name, file }) => ({ name, exports: declarations.exportsOf(join(folder, file)) }))

  // If a declaration is exported twice, its first name is the present one, and the other a former one.
  const homes = new Map<Declaration, { readonly entryPoint: string; readonly name: string }>()
  for (const { name: entryPoint, exports } of exported)
    for (const [name, declaration] of exports) if (!homes.has(declaration)) homes.set(declaration, { entryPoint, name })

  const publicName = (mention: Name): string => {
    const declaration = declarations.find(mention)
    return (declaration && homes.get(declaration)?.name) ?? mention.name
  }

  const shown = new Set<Declaration>()
  /** The declarations of the same file that this one needs, unless they are exported or an earlier entry shows them. */
  const localTypesOf = ({ file, mentions }: Declaration): readonly Declaration[] =>
    mentions.flatMap((mention) => {
      const local = declarations.find(mention)
      if (local?.file !== file || homes.has(local) || shown.has(local)) return []
      shown.add(local)
      return [local, ...localTypesOf(local)]
    })

  const parts = [introduction]
  for (const { name: entryPoint, exports } of exported) {
    parts.push(`## ${entryPoint}`)
    const others = new Set(Array.from(exports.values(), (one) => homes.get(one)?.entryPoint).filter((home) => home !== entryPoint))
    if (others.size > 0) parts.push(`It has exports of ${Array.from(others, (other) => `\`${other}\``).join(" and ")}.`)
    for (const [name, declaration] of [...exports].toSorted(([a], [b]) => alphabetically(a, b))) {
      const home = homes.get(declaration)
      if (home?.entryPoint !== entryPoint) continue
      parts.push(`### \`${name}\``)
      if (home.name !== name) {
        parts.push(`Another name of \`${home.name}\`.`)
        continue
      }
      const locals = localTypesOf(declaration).map(({ comment, text }) => `${comment && `/** ${comment} */\n`}${text(publicName)}`)
      parts.push(declaration.comment.replaceAll(/\s*@throws /g, " Throws "), await codeBlock([declaration.text(publicName), ...locals]))
    }
  }
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`
}

/** Compiles the declarations of the package, and returns the page. */
export const referencePage = async (): Promise<string> => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-api-"))
  try {
    await emitDeclarations(folder)
    return await pageOf(folder)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
