/** The temporary folder of a run of TLC. */
import { accessSync, chmodSync, constants, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, dirname, join, resolve } from "node:path"
import * as Effect from "effect/Effect"
import { cacheDirectory } from "../../../packages/tla/tlc/installation.ts"
import type { Job } from "./engine.ts"
import { derivedFiles, shellText } from "./tlc-command.ts"

/** Containers can run in a virtual machine that sees only the home folder, as with Colima. So their files are in the user's cache, if it is writable. */
const parentOf = ({ engine }: Job): string => {
  if (engine !== "docker") return tmpdir()
  try {
    const cache = resolve(cacheDirectory(process.env))
    mkdirSync(cache, { recursive: true })
    accessSync(cache, constants.W_OK)
    return cache
  } catch {
    return tmpdir()
  }
}

const rootText = ({ model, moduleTexts }: Job): string | undefined => moduleTexts?.[basename(model.spec, ".tla")]

/** The folder is private. The user of a container can read the model in it, if its folder is mounted. */
export const withScratch = <A>(job: Job, run: (scratch: string) => Effect.Effect<A>): Effect.Effect<A> =>
  Effect.acquireUseRelease(
    Effect.sync(() => mkdtempSync(join(parentOf(job), "zoocheck-tlc-"))),
    (scratch) => {
      if (job.configText !== undefined) {
        const [config, module] = derivedFiles(job, scratch)
        mkdirSync(dirname(config))
        writeFileSync(config, job.configText)
        const text = rootText(job)
        if (text === undefined) copyFileSync(join(job.specDirectory, job.model.spec), module)
        else writeFileSync(module, text)
        for (const path of [dirname(config), config, module]) chmodSync(path, 0o755)
      }
      return run(scratch)
    },
    (scratch) => Effect.sync(() => rmSync(scratch, { recursive: true, force: true })),
  )

/** The folder for printed commands, and the shell command that prepares it. */
export const scratchInShell = (job: Job): { readonly scratch: string; readonly prepare: string } => {
  const scratch = join(parentOf(job), "zoocheck-tlc")
  if (job.configText === undefined) return { scratch, prepare: shellText(["mkdir", "-p", scratch]) }
  const [config, module] = derivedFiles(job, scratch)
  const printed = (lines: readonly string[], file: string): string =>
    `${shellText(["printf", String.raw`%s\n`, ...lines])} > ${shellText([file])}`
  const text = rootText(job)
  const steps = [
    shellText(["mkdir", "-p", dirname(config)]),
    printed(job.configText.trim().split(/\n\s*/), config),
    text === undefined ? shellText(["cp", join(job.specDirectory, job.model.spec), module]) : printed(text.trimEnd().split("\n"), module),
  ]
  return { scratch, prepare: steps.join(" && ") }
}
