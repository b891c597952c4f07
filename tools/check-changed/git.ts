/** The questions that `check:changed` asks Git. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { UsageError } from "../../properties/engine/options.ts"

const run = (root: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  spawnSync("git", args, { cwd: root, env: { ...process.env, ...env }, encoding: "utf8", maxBuffer: 2 ** 28 })

const git = (root: string, args: readonly string[], env?: NodeJS.ProcessEnv): string => {
  const { status, stdout, stderr, error } = run(root, args, env)
  if (status !== 0) throw new UsageError(`git ${args[0]} has failed: ${error?.message ?? stderr.split("\n")[0]}`)
  return stdout
}

const listed = (root: string, command: string, ...args: readonly string[]): readonly string[] =>
  git(root, [command, "-z", ...args])
    .split("\0")
    .filter(Boolean)

/** @throws UsageError if the name is no commit */
export const commitNamed = (root: string, name: string): string => {
  const { status, stdout } = run(root, ["rev-parse", "--verify", "--end-of-options", `${name}^{commit}`])
  if (status !== 0) throw new UsageError(`Git knows no commit "${name}" in ${root}`)
  return stdout.trim()
}

/** The files that Git tracks or would track, including deleted ones. */
export const allFiles = (root: string): readonly string[] => listed(root, "ls-files", "--cached", "--others", "--exclude-standard")

/** The files of the working tree that contain a text. Git exits with 1 if there is none. */
export const filesContaining = (root: string, text: string): readonly string[] =>
  run(root, ["grep", "-z", "--untracked", "--files-with-matches", "--fixed-strings", "-e", text]).stdout.split("\0").filter(Boolean)

/** The files that were edited, added or removed since a commit. */
export const filesChangedSince = (root: string, commit: string): readonly string[] => [
  ...new Set([
    ...listed(root, "diff", "--name-only", "--relative", "--no-renames", commit, "--"),
    ...listed(root, "ls-files", "--others", "--exclude-standard"),
  ]),
]

/** Writes the files of a commit to an empty folder, in which they run with the installed packages of `root`. */
export const checkOut = (root: string, commit: string, folder: string): void => {
  const env = { GIT_INDEX_FILE: `${folder}.index` }
  git(root, ["read-tree", commit], env)
  git(root, ["checkout-index", "--all", `--prefix=${folder}/`], env)
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction")
}

/** The indexes of the words that only one of two texts has. In `added`, a deletion counts for the word that follows it, or for the last one. */
export const changedIndexes = (before: readonly string[], after: readonly string[]): Record<"added" | "removed", readonly number[]> => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-diff-"))
  try {
    for (const [name, words] of Object.entries({ before, after }))
      writeFileSync(join(folder, name), words.map((word) => `${JSON.stringify(word)}\n`).join(""))
    const options = ["--unified=0", "--inter-hunk-context=0", "--no-color", "--no-ext-diff", "--no-textconv"]
    const { stdout, status } = run(folder, ["diff", "--no-index", ...options, "before", "after"])
    if (status !== 0 && status !== 1) throw new UsageError("git diff has failed")
    const hunks = [...stdout.matchAll(/^@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@/gm)]
    const range = (first = "", count = "1"): number[] => Array.from({ length: Number(count) }, (_, at) => Number(first) - 1 + at)
    return {
      added: hunks.flatMap(([, , , first, count]) => (count === "0" ? Math.min(Number(first), after.length - 1) : range(first, count))),
      removed: hunks.flatMap(([, first, count]) => range(first, count)),
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
}
