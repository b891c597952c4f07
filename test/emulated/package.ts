/** The package of this clone, as users get it. */
import { readdirSync } from "node:fs"
import { join } from "node:path"
import { temporaryFolder } from "./temporary.ts"
import { onHost } from "./tools.ts"

const cwd = join(import.meta.dirname, "../..")

const pack = async (): Promise<string> => {
  const folder = temporaryFolder()
  // Builds only if the sources are newer than the build, unlike the package's own script.
  await onHost(process.execPath, ["bin/prepare"], { cwd })
  await onHost("npm", ["pack", "--ignore-scripts", "--pack-destination", folder], { cwd })
  return join(folder, ...readdirSync(folder))
}

let packed: Promise<string> | undefined

/** Returns the path of the file that `npm pack` writes. */
export const packageFile = (): Promise<string> => (packed ??= pack())

/** Installs the package in `lib/node_modules/zoocheck` of this folder. */
export const installPackage = async (prefix: string): Promise<void> => {
  await onHost("npm", [
    "install",
    "--global",
    "--prefix",
    prefix,
    "--ignore-scripts",
    "--prefer-offline",
    "--no-audit",
    await packageFile(),
  ])
}
