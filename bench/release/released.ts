/** The files of earlier releases, each built in a folder of its own. */
import { execFileSync, spawnSync } from "node:child_process"
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"

/** The commits of the releases that are baselines, the newest first. The older one shows losses that are too small in each single release. */
export const releases = { "0.4.0": "a68c666f", "0.3.0": "d21a92a3" } as const

export type Version = keyof typeof releases

export const versions = Object.keys(releases) as readonly Version[]

export const root = fileURLToPath(new URL("../../", import.meta.url))

/**
 * Writes the files of a release to a folder, and builds its commands. The folder is removed when this process ends.
 * @throws an error if this is not a clone with the commit of the release
 */
export const buildRelease = (version: Version): string => {
  const { stdout, status, stderr } = spawnSync("git", ["archive", releases[version]], { cwd: root, maxBuffer: 2 ** 30 })
  if (status !== 0) throw new Error(`the files of release ${version} are not available: ${String(stderr).trim()}`)
  // Links to the installed packages need the same disk. Packages in a linked folder would belong to another project, which changes the build.
  const folder = mkdtempSync(join(root, ".cache/release-"))
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }))
  execFileSync("tar", ["-x", "-C", folder], { input: stdout })
  execFileSync("cp", ["--archive", "--link", join(root, "node_modules"), folder])
  mkdirSync(join(folder, ".cache"))
  symlinkSync(join(root, ".cache/node"), join(folder, ".cache/node"))
  execFileSync("npm", ["run", "build"], { cwd: folder, stdio: "ignore" })
  return folder
}
