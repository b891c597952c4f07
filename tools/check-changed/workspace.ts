/** The temporary files in which checks run with probes, or on the commit before the edit. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { attempt } from "./attempt.ts"
import type { Edit } from "./edits.ts"
import { checkOut } from "./git.ts"
import type { Run } from "./judge.ts"
import type { Measurement } from "./preload.ts"

export const openWorkspace = (root: string, commit: string, edits: readonly Edit[], signal: AbortSignal) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "zoocheck-changed-")))
  const former = join(folder, "former")
  const sourcesBy = (textOf: (edit: Edit) => string | undefined): Measurement["sources"] =>
    Object.fromEntries(edits.flatMap((edit) => (textOf(edit) ? [[pathToFileURL(join(root, edit.file)).href, textOf(edit)!]] : [])))
  const sourcesFor = {
    probed: sourcesBy(({ source }) => source),
    // The tests stay the edited ones, because a fix often comes with the first test of its code.
    reverted: sourcesBy(({ file, kind, before, formerSource = before }) =>
      kind === "code" && !file.startsWith("test/") ? formerSource : undefined,
    ),
  }
  const data = Object.fromEntries(
    edits.flatMap(({ file, kind, targets }) => (kind !== "code" && targets.length > 0 ? [[join(root, file), file]] : [])),
  )
  let runs = 0

  const run: Run = async (check, files, stopsAt) => {
    const conditions = { root, signal, ...(stopsAt && { stopsAt }) }
    if (files === "former" && !existsSync(former)) {
      mkdirSync(former)
      checkOut(root, commit, former)
    }
    if (files === "edited" || files === "former")
      return { ...(await attempt(check, { ...conditions, root: files === "former" ? former : root })), reached: [] }
    const log = join(folder, `reached-${(runs += 1)}`)
    writeFileSync(log, "")
    writeFileSync(`${log}.json`, JSON.stringify({ log, sources: sourcesFor[files], data } satisfies Measurement))
    const preload = new URL(`preload.ts?measurement=${encodeURIComponent(`${log}.json`)}`, import.meta.url)
    const outcome = await attempt(check, { ...conditions, nodeOptions: `--import=${preload.href}` })
    return { ...outcome, reached: readFileSync(log, "utf8").split("\n").filter(Boolean) }
  }
  return { run, close: (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }) }
}
