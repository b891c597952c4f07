/** The programs of the host that build and run an emulated machine. */
import { execFile } from "node:child_process"
import { existsSync } from "node:fs"
import { join } from "node:path"
import { promisify } from "node:util"
import type { TestOptions } from "vitest"
import { needs } from "../needs.ts"

/** Only root has mkfs.ext4 on its PATH. */
const PATH = `${process.env["PATH"]}:/usr/sbin:/sbin`

const programs = ["qemu-system-x86_64", "mmdebstrap", "fakeroot", "mkfs.ext4", "setpriv"]

export const isInstalled = (program: string): boolean => PATH.split(":").some((folder) => existsSync(join(folder, program)))

/** Options that skip the tests if something is missing. @throws instead, if ZOOCHECK_EMULATION is "required" */
export const needsEmulation = (...morePrograms: readonly string[]): TestOptions => {
  // The guest runs the host's Node.js.
  const isSuitable = process.platform === "linux" && process.arch === "x64"
  const missing = isSuitable ? [...programs, ...morePrograms].filter((program) => !isInstalled(program)) : ["Linux on x86-64"]
  if (missing.length === 0) return {}
  const reason = `there is no ${missing.join(", no ")}; see docs/evidence.md#tests-in-an-emulated-machine`
  if (process.env["ZOOCHECK_EMULATION"] === "required") throw new Error(reason)
  process.stderr.write(`skipped: ${reason}\n`)
  return needs("emulation", false, reason)
}

/** Runs a program, which ends with this process at the latest, and returns its output. @throws its error output if it fails */
export const onHost = async (program: string, args: readonly string[], { cwd }: { readonly cwd?: string } = {}): Promise<string> => {
  const options = { cwd, env: { ...process.env, PATH }, maxBuffer: 2 ** 26 }
  return (await promisify(execFile)("setpriv", ["--pdeathsig", "TERM", program, ...args], options)).stdout.trim()
}
