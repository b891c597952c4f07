/**
 * Renews the generated parts of docs/tour.md. Each is between one of these comments and the comment `end`:
 *
 *     diagram CHAPTER       a chapter of the run in run.ts
 *     excerpt PATH NAME     a definition in this file, or in a file of this folder
 *     violation ARGUMENTS   a command of zoocheck, and the property that it reports
 */
import { spawnSync } from "node:child_process"
import { readdirSync, readFileSync } from "node:fs"
import { basename, extname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { diagramOf } from "./diagram.ts"
import { excerptOf } from "./excerpt.ts"
import { tourRun } from "./run.ts"

const root = fileURLToPath(new URL("../../..", import.meta.url))

export const pageFile = join(root, "docs/tour.md")

const fenced = (language: string, text: string): string => `\`\`\`${language}\n${text}\n\`\`\``

const excerpt = ([path = "", name = ""]: readonly string[]): string => {
  const files = extname(path) === "" ? readdirSync(join(root, path)).map((file) => `${path}/${file}`) : [path]
  const found = files
    .filter((file) => /\.(?:ts|tla)$/.test(file))
    .flatMap((file) => {
      const text = excerptOf(readFileSync(join(root, file), "utf8"), name)
      return text === undefined ? [] : [`[\`${basename(file)}\`](../${file}):\n\n${fenced(extname(file).slice(1), text)}`]
    })
  if (found.length !== 1) throw new Error(`${path} has ${found.length} definitions of ${name}; correct its comment in docs/tour.md`)
  return found.join("")
}

const violation = (args: readonly string[]): string => {
  const command = `npx zoocheck ${args.join(" ")}`
  const withoutCorpus = args[0] === "campaign" ? ["--no-keep"] : []
  const { status, stdout, stderr } = spawnSync(join(root, "bin/zoocheck"), [...args, ...withoutCorpus], { encoding: "utf8" })
  const [verdict] = /^\w+ is broken after \d+ steps/m.exec(stdout) ?? /^VIOLATED: \w+/m.exec(stdout) ?? []
  if (status !== 1 || verdict === undefined) throw new Error(`${command} reports no violation:\n${stdout}${stderr}`)
  return fenced("text", `$ ${command}\n${verdict} …`)
}

/** The page with the present sources and results. @throws an error if a definition is missing, or a command finds no violation */
export const renewed = (page: string): string => {
  const parts = { excerpt, violation, diagram: ([title = ""]: readonly string[]) => fenced("mermaid", diagramOf(tourRun(title), title)) }
  return page.replaceAll(
    /^(<!-- (diagram|excerpt|violation) (.+) -->)\n[^]*?^<!-- end -->/gm,
    (_, comment: string, kind: keyof typeof parts, words: string) => `${comment}\n${parts[kind](words.split(" "))}\n<!-- end -->`,
  )
}
