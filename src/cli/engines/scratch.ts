/** The temporary folder of a run of TLC. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import type { Job } from "./engine.ts"
import { derivedFile, shellText } from "./tlc-command.ts"

/** The folder is private. The user of a container can read the configuration in it, if this file is mounted. */
export const withScratch = <A>({ configText }: Job, run: (scratch: string) => Effect.Effect<A>): Effect.Effect<A> =>
  Effect.acquireUseRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "zoocheck-tlc-"))),
    (scratch) => {
      if (configText !== undefined) {
        writeFileSync(join(scratch, derivedFile), configText)
        chmodSync(join(scratch, derivedFile), 0o644)
      }
      return run(scratch)
    },
    (scratch) => Effect.sync(() => rmSync(scratch, { recursive: true, force: true })),
  )

/** The folder for printed commands, and the shell command that prepares it. */
export const scratchInShell = ({ configText }: Job): { readonly scratch: string; readonly prepare: string } => {
  const scratch = join(tmpdir(), "zoocheck-tlc")
  const make = shellText(["mkdir", "-p", scratch])
  if (configText === undefined) return { scratch, prepare: make }
  const print = shellText(["printf", String.raw`%s\n`, ...configText.trim().split(/\n\s*/)])
  return { scratch, prepare: `${make} && ${print} > ${shellText([join(scratch, derivedFile)])}` }
}
