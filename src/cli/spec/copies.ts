/** The build copies the specification into one folder, `spec/models`, in which any tool for TLA+ runs a model without a library path. */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { configurationText } from "./configuration.ts"
import { moduleFiles, specFolder, specManifest } from "./files.ts"

/** Earlier manuals have commands such as `zoocheck tla -prove spec/ReconfigurationProof.tla`. */
const isProved = (file: string): boolean => /(?:Core|CoreProperties|Proof)\.tla$/.test(file)

/**
 * Writes the copies below `target`. Earlier releases had their modules directly in `spec`, so a package has copies of all modules there.
 * A clone has only those of the proofs, because its readers should find and edit the originals.
 */
export const writeCopies = (target: string, isPackage: boolean): void => {
  const flat = join(target, "models")
  mkdirSync(flat, { recursive: true })
  writeFileSync(join(flat, "README.txt"), "`npm run build` replaces the files in this folder. ../README.md describes the originals.\n")
  for (const { config } of specManifest().models) writeFileSync(join(flat, basename(config)), configurationText(join(specFolder, config)))
  for (const file of moduleFiles()) {
    const name = basename(file)
    copyFileSync(file, join(flat, name))
    if (isPackage ? !name.startsWith("MC") : isProved(file)) copyFileSync(file, join(target, name))
    else rmSync(join(target, name), { force: true })
  }
}
