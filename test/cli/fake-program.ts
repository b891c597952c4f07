/** Stand-ins for `java` and `docker`, so that the tests of `check:model` need neither. */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { execSync, spawnSync } from "node:child_process"
import { tmpdir } from "node:os"
import { delimiter, dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { onTestFinished } from "vitest"
import { asFromSources, executable } from "./zk-server/process.ts"

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))

/** The manifest of the toy specification. */
export const toyManifest = path("./fixtures/spec/manifest.json")

/** Creates a folder that is removed after the test. */
export const scratch = (): string => {
  const directory = mkdtempSync(join(tmpdir(), "zoocheck-test-"))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

/** Writes an executable shell script. */
export const program = (file: string, body: string): void => {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, `#!/bin/sh\n${body}\n`)
  chmodSync(file, 0o755)
}

/** Creates a `JAVA_HOME` whose Java prints TLC's recorded output for the given configuration. */
export const fakeJava = (directory: string, distinct = "171"): string => {
  const recordings = path("./fixtures/tlc")
  program(
    join(directory, "bin", "java"),
    `case "$*" in
      -version) exit 0 ;;
      *holds.cfg*) sed 's/171 distinct/${distinct} distinct/' ${recordings}/holds.txt; exit 0 ;;
      *invariant.cfg*) cat ${recordings}/invariant.txt; exit 12 ;;
      *step.cfg*) cat ${recordings}/step.txt; exit 13 ;;
      *liveness.cfg*) cat ${recordings}/liveness.txt; exit 13 ;;
      *deadlock.cfg*) cat ${recordings}/deadlock.txt; exit 11 ;;
    esac
    echo "unexpected arguments: $*" >&2; exit 1`,
  )
  return directory
}

/** The environment in which `check:model` finds that Java, and a jar. */
export const withTlc = (directory: string, distinct?: string): Readonly<Record<string, string>> => {
  const jar = join(directory, "tla2tools.jar")
  writeFileSync(jar, "PK")
  return { JAVA_HOME: fakeJava(directory, distinct), TLA2TOOLS_JAR: jar }
}

/** Makes a folder a Git repository, if it is none, and commits its files. */
export const commitAll = (cwd: string): void => {
  const env = { PATH: process.env["PATH"], GIT_CONFIG_NOSYSTEM: "1" }
  execSync("git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm files", { cwd, env })
}

export type CommandResult = { readonly code: number | null; readonly stdout: string; readonly stderr: string }

/** Runs `check:model` on the toy specification with a given environment. */
export const checkModel = (args: readonly string[], environment: Readonly<Record<string, string>> = {}): CommandResult => {
  const given = args.includes("--manifest") ? [] : ["--manifest", toyManifest]
  const PATH = environment["PATH"] ?? [dirname(process.execPath), "/usr/bin", "/bin"].join(delimiter)
  // The script `bin/zoocheck` starts the faster bundle, but needs the programs of the system.
  const hasSystemPrograms = PATH.split(delimiter).includes("/usr/bin")
  const [command, first] = hasSystemPrograms ? [executable, "check-model"] : [process.execPath, path("../../src/cli/check-model/main.ts")]
  const ended = spawnSync(command, [first, ...given, ...args], {
    encoding: "utf8",
    env: {
      PATH,
      HOME: tmpdir(),
      ZOOCHECK_CACHE: join(tmpdir(), "zoocheck-no-cache"),
      // Without it, most of the time is compilation of the same program.
      NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] ?? join(tmpdir(), "zoocheck-compile-cache"),
      ...environment,
    },
  })
  return { code: ended.status, stdout: asFromSources(ended.stdout), stderr: asFromSources(ended.stderr) }
}

/** Writes a changed copy of the toy manifest into the same folder, so that its relative paths remain valid. */
export const manifestWith = (directory: string, change: (text: string) => string): string => {
  const file = join(dirname(toyManifest), `.manifest-${process.pid}-${directory.split("-").at(-1)}.json`)
  writeFileSync(file, change(readFileSync(toyManifest, "utf8")))
  onTestFinished(() => rmSync(file, { force: true }))
  return file
}
