/** Asks Git for the differences between a commit and the files of a specification. */
import { spawnSync } from "node:child_process"
import { join, resolve } from "node:path"

const run = (folder: string, args: readonly string[]) => {
  // A hook of a linked worktree gets GIT_DIR alone, with which Git takes any folder for the top of the worktree.
  const env = process.env["GIT_WORK_TREE"] === undefined ? { ...process.env, GIT_DIR: undefined } : process.env
  return spawnSync("git", args, { cwd: folder, env, encoding: "utf8", maxBuffer: 2 ** 26 })
}

/** @throws Error with the message of Git */
const git = (folder: string, ...args: readonly string[]): string => {
  const { status, stdout, stderr, error } = run(folder, args)
  if (status === 0) return stdout
  const reason = error?.message ?? stderr.split("\n")[0]
  throw new Error(`Git cannot list the changed files (${reason}); name a commit with --since, or select models with --module`)
}

/** The modules and configurations in the repository of a folder that were edited, added or removed since a commit. */
export const changedFiles = (folder: string, commit: string): readonly string[] => {
  const top = resolve(folder, git(folder, "rev-parse", "--show-cdup").trim())
  const kinds = ["--", "*.tla", "*.cfg"]
  const edited = git(top, "diff", "--name-only", "--no-renames", "-z", "--end-of-options", commit, ...kinds)
  const added = git(top, "ls-files", "--others", "--exclude-standard", "-z", ...kinds)
  return (edited + added).split("\0").flatMap((file) => (file === "" ? [] : [join(top, file)]))
}

/** The text of a file in a commit; undefined if the commit lacks the file. `path` is relative to `folder`. */
export const textAt = (folder: string, commit: string, path: string): string | undefined => {
  const { status, stdout } = run(folder, ["cat-file", "blob", `${commit}:./${path.replaceAll("\\", "/")}`])
  return status === 0 ? stdout : undefined
}
