/**
 * The build repeats the specification in one folder, `spec/models`, in which any tool for TLA+ runs a model without a library path. It also repeats
 * the modules directly in `spec`, where earlier releases had them. In a clone, the copies are links, so they cannot be outdated. `npm pack`
 * would leave links out, so a package has files.
 *
 * No check reads a copy. So the checks refuse to run while one differs from its original because of an edit.
 */
import { createHash } from "node:crypto"
import { existsSync, lstatSync, mkdirSync, readFileSync, readlinkSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { basename, dirname, join, posix, relative } from "node:path"
import type { Manifest } from "../check-model/manifest.ts"
import { derivedConfiguration } from "./configuration.ts"
import { modulesIn, specFolder, specManifest } from "./files.ts"

/** Lists the copies, each with the checksum of its text. The checksum tells an outdated copy from an edited one. */
const listFile = "models/checksums.txt"

const readme = "The files in this folder are generated from the specification. ../README.md describes the originals.\n"

const checksumOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 12)

const listIn = (folder: string): ReadonlyMap<string, string> => {
  const text = existsSync(join(folder, listFile)) ? readFileSync(join(folder, listFile), "utf8") : ""
  return new Map(Array.from(text.matchAll(/^(\w+) (.+\.(?:tla|cfg))$/gm), ([, checksum = "", path = ""]) => [path, checksum]))
}

/** The original of each copy. All paths are relative to the folder of the manifest. */
const originalsIn = (folder: string, { library = [], models }: Manifest): ReadonlyMap<string, string> =>
  new Map(
    [...models.map(({ config }) => config), ...library.flatMap((one) => modulesIn(join(folder, one)).map((name) => `${one}/${name}`))]
      // An original among the copies must not be taken for its own copy.
      .filter((original) => ![".", "models"].includes(posix.dirname(posix.normalize(original))))
      .flatMap((original) => {
        const name = basename(original)
        const isOfModel = name.startsWith("MC") || !name.endsWith(".tla")
        return [`models/${name}`, ...(isOfModel ? [] : [name])].map((path) => [path, original] as const)
      }),
  )

/** The text that the copy of a file should have. Undefined if the file is missing or invalid, which the check of its model reports. */
const copyOf = (folder: string, original: string): { readonly text: string; readonly isDerived: boolean } | undefined => {
  const file = join(folder, original)
  try {
    const derived = original.endsWith(".tla") ? undefined : derivedConfiguration(file)
    if (derived === undefined) return { text: readFileSync(file, "utf8"), isDerived: false }
    return { text: `\\* Generated from ../${original}. Edit that file, not this one.\n${derived}`, isDerived: true }
  } catch {
    return undefined
  }
}

const nameOf = (folder: string, path: string): string => relative(process.cwd(), join(folder, path))

/** The text of a file; undefined for a link, or if there is no file. */
const ownText = (file: string): string | undefined =>
  lstatSync(file, { throwIfNoEntry: false })?.isFile() === true ? readFileSync(file, "utf8") : undefined

/** The paths of the edited copies, with their originals. The original is undefined if it has been removed since. */
const editsIn = (folder: string, manifest: Manifest): ReadonlyMap<string, string | undefined> => {
  const [listed, originals] = [listIn(folder), originalsIn(folder, manifest)]
  const isEdited = (path: string): boolean => {
    const [text, original] = [ownText(join(folder, path)), originals.get(path)]
    if (text === undefined || checksumOf(text) === listed.get(path)) return false
    return original === undefined || text !== copyOf(folder, original)?.text
  }
  return new Map([...new Set([...originals.keys(), ...listed.keys()])].filter(isEdited).map((path) => [path, originals.get(path)]))
}

/** True if the build has written copies into this folder. */
export const hasCopies = (folder: string): boolean => existsSync(join(folder, listFile))

/** One message for each edited copy, with the remedy. */
export const editedCopies = (folder = specFolder, manifest: Manifest = specManifest()): readonly string[] => {
  const named = (path: string): string => nameOf(folder, path)
  return Array.from(editsIn(folder, manifest), ([path, original]) =>
    original === undefined
      ? `${named(path)} is an edited copy of a removed file. No check reads it, so move it elsewhere or delete it.`
      : `${named(path)} differs from its original, ${named(original)}. Checks read only the original, so repeat your edit there, and delete the copy.`,
  )
}

/** Replaces a file in one step, because other commands may be reading it. */
const replace = (file: string, create: (temporary: string) => void): void => {
  const temporary = join(dirname(file), `.${process.pid}.tla`)
  rmSync(temporary, { force: true })
  create(temporary)
  renameSync(temporary, file)
}

const write = (file: string, text: string): void => {
  if (ownText(file) !== text) replace(file, (temporary) => writeFileSync(temporary, text))
}

const link = (file: string, original: string): void => {
  const target = relative(dirname(file), original)
  const isLinked = lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() === true && readlinkSync(file) === target
  if (!isLinked) replace(file, (temporary) => symlinkSync(target, temporary))
}

/** True in a clone, except on Windows, where links need a privilege. */
export const usesLinks = process.platform !== "win32" && existsSync(join(specFolder, "../src"))

/** Brings the copies up to date, except for edited ones, which stay as they are. Writes nothing if nothing has changed. */
export const writeCopies = (folder = specFolder, manifest: Manifest = specManifest(), asLinks = false): void => {
  const [edits, originals, listed] = [editsIn(folder, manifest), originalsIn(folder, manifest), new Map(listIn(folder))]
  mkdirSync(join(folder, "models"), { recursive: true })
  for (const path of listed.keys()) {
    if (originals.has(path) || edits.has(path)) continue
    rmSync(join(folder, path), { force: true })
    listed.delete(path)
  }
  for (const [path, original] of originals) {
    const copy = edits.has(path) ? undefined : copyOf(folder, original)
    if (copy === undefined) continue
    if (asLinks && !copy.isDerived) link(join(folder, path), join(folder, original))
    else write(join(folder, path), copy.text)
    listed.set(path, checksumOf(copy.text))
  }
  write(join(folder, "models/README.txt"), readme)
  write(join(folder, listFile), Array.from(listed, ([path, checksum]) => `${checksum} ${path}\n`).join(""))
}

/** Updates the copies after an edit or a checkout. No check depends on them, so a read-only folder is no error. */
export const refreshCopies = (manifest: Manifest = specManifest()): void => {
  try {
    writeCopies(specFolder, manifest, usesLinks)
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error
  }
}
