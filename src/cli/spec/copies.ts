/**
 * The build copies the specification into one folder, `spec/models`, in which any tool for TLA+ runs a model without a library path. It also
 * copies the modules directly into `spec`, where earlier releases had them. Links would not do, because a package of npm cannot contain them.
 */
import { createHash } from "node:crypto"
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { configurationText } from "./configuration.ts"
import { moduleFiles, specFolder, specManifest } from "./files.ts"

const checksumOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 12)

/** The texts of all copies, by their paths. */
const copies = (): ReadonlyMap<string, string> =>
  new Map([
    ["models/README.txt", "`npm run build` replaces the files in this folder. ../README.md describes the originals.\n"],
    ...specManifest().models.map(({ config }) => [`models/${basename(config)}`, configurationText(join(specFolder, config))] as const),
    ...moduleFiles().flatMap((file) => {
      const name = basename(file)
      return [`models/${name}`, ...(name.startsWith("MC") ? [] : [name])].map((path) => [path, readFileSync(file, "utf8")] as const)
    }),
  ])

/** Replaces the copies below `target`. An edited copy is kept under another name, and the result has a warning for it. */
export const writeCopies = (target: string): readonly string[] => {
  const texts = copies()
  const list = join(target, "models/checksums.txt")
  const warnings: string[] = []
  for (const [, checksum, path = ""] of existsSync(list) ? readFileSync(list, "utf8").matchAll(/^(\w+) (.+)\n/gm) : []) {
    const file = join(target, path)
    if (!existsSync(file)) continue
    const text = readFileSync(file, "utf8")
    if (checksumOf(text) !== checksum && text !== texts.get(path)) {
      const kept = `${file}.edited-${checksumOf(text)}`
      renameSync(file, kept)
      warnings.push(`${file} is a copy, which no check reads. Your edit is now in ${basename(kept)}; repeat it in the original.`)
    } else if (!texts.has(path)) rmSync(file)
  }
  mkdirSync(join(target, "models"), { recursive: true })
  for (const [path, text] of texts) writeFileSync(join(target, path), text)
  writeFileSync(list, Array.from(texts, ([path, text]) => `${checksumOf(text)} ${path}\n`).join(""))
  return warnings
}
