/** Loads the client of an earlier release from the history of the repository. */
import { spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { afterAll, type TestContext } from "vitest"
import type * as present from "../../src/client/index.ts"
import { skipWithout } from "../needs.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))
const folder = mkdtempSync(join(tmpdir(), "zoocheck-earlier-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** The module `zoocheck/client` of a release. Skips the test if the repository has no such commit. */
export const clientOf = async (release: string, context: TestContext): Promise<typeof present> => {
  spawnSync("sh", ["-c", 'git archive --prefix="$0/" "$0" src | tar -x -C "$1"', release, folder], { cwd: root })
  const index = join(folder, release, "src/client/index.ts")
  if (!existsSync(index)) skipWithout(context, "history", `this copy of the repository has no commit ${release}`)
  return (await import(/* @vite-ignore */ pathToFileURL(index).href)) as typeof present
}
