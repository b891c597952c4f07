/** Finds the modules and models of `spec/` by their names, so that no other code knows its folders. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import type { Manifest, Model } from "../check-model/manifest.ts"

export const specFolder = fileURLToPath(new URL("../../../spec/", import.meta.url))

let manifest: Required<Manifest> | undefined

/** `check:model` validates this file. */
export const specManifest = (): Required<Manifest> =>
  (manifest ??= JSON.parse(readFileSync(join(specFolder, "manifest.json"), "utf8")) as Required<Manifest>)

/** All folders with modules. */
export const specSearchPath = (): readonly string[] => specManifest().library.map((folder) => join(specFolder, folder))

/** The file names of the modules in a folder. */
export const modulesIn = (folder: string): readonly string[] => readdirSync(folder).filter((name) => name.endsWith(".tla"))

/** The files of all modules. */
export const moduleFiles = (): readonly string[] =>
  specSearchPath().flatMap((folder) => modulesIn(folder).map((name) => join(folder, name)))

/** The file of a module; undefined if the specification has no such module. */
export const findModule = (name: string): string | undefined =>
  specSearchPath()
    .map((folder) => join(folder, `${name}.tla`))
    .find((file) => existsSync(file))

/** @throws RangeError if the specification has no such module */
export const moduleFile = (name: string): string => {
  const file = findModule(name)
  if (file === undefined) throw new RangeError(`no folder in the library of spec/manifest.json has the module ${name}`)
  return file
}

/** @throws RangeError if the manifest has no such model */
export const modelNamed = (name: string): Model => {
  const model = specManifest().models.find((one) => one.model === name)
  if (model === undefined) throw new RangeError(`spec/manifest.json has no model ${name}`)
  return model
}
