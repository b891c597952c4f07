/** Runs child processes, such as Maven. Interrupting the Effect ends the child, so that it cannot outlive its caller. */
import { spawn } from "node:child_process"
import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import * as Effect from "effect/Effect"
import { makeFolder } from "../../server/disk/folders.ts"
import type { CommandLine } from "./tlc.ts"

/** The exit of a child and its output. */
type ChildExit = {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
  /** The error if the program could not be started; otherwise null. */
  readonly failedToStart: string | null
}

/** Time between SIGTERM and SIGKILL. */
const killDelayMs = 3000

/** Limit of the characters kept from each stream, because a child may print without end. */
const outputCharactersMax = 1_000_000

/** Runs a command to its end. If `onOutput` is given, it receives the standard output, and `stdout` is empty in the result. */
export const runChild = (
  command: CommandLine,
  options: { readonly cwd?: string; readonly onOutput?: (piece: string) => void } = {},
): Effect.Effect<ChildExit> =>
  Effect.callback((resume) => {
    const [program, ...args] = command
    const child = spawn(program, args, {
      stdio: ["ignore", "pipe", "pipe"],
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    })
    let stdout = ""
    let stderr = ""
    let failedToStart: string | null = null
    child.stdout.setEncoding("utf8").on("data", (piece: string) => {
      if (options.onOutput !== undefined) options.onOutput(piece)
      else if (stdout.length < outputCharactersMax) stdout += piece
    })
    child.stderr.setEncoding("utf8").on("data", (piece: string) => {
      if (stderr.length < outputCharactersMax) stderr += piece
    })
    child.once("error", (error) => {
      failedToStart = error.message
      if (child.pid === undefined) resume(Effect.succeed({ code: null, stdout, stderr, failedToStart }))
    })
    child.once("close", (code) => {
      resume(Effect.succeed({ code, stdout, stderr, failedToStart }))
    })
    return Effect.callback<void>((ended) => {
      if (child.exitCode !== null || child.signalCode !== null || child.pid === undefined) {
        ended(Effect.void)
        return
      }
      const timer = setTimeout(() => child.kill("SIGKILL"), killDelayMs)
      child.once("close", () => {
        clearTimeout(timer)
        ended(Effect.void)
      })
      child.kill("SIGTERM")
    })
  })

// Downloads jars and their dependencies with Maven, from its configured repositories.

const plugin = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies"

const dependency = (coordinates: string): string => {
  const [group, artifact, version] = coordinates.split(":")
  return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency>`
}

const pom = (artifacts: readonly string[]): string => `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>zoocheck</groupId><artifactId>jars</artifactId><version>1</version>
  <dependencies>
    ${artifacts.map(dependency).join("\n    ")}
  </dependencies>
</project>
`

/**
 * Downloads artifacts, each given as `group:artifact:version`, into a new folder. The folder appears only when it is complete. If it exists
 * already, nothing is downloaded. Returns null, or the reason for a failure.
 */
export const fetchJars = Effect.fnUntraced(function* (folder: string, artifacts: readonly string[]): Effect.fn.Return<string | null> {
  if (existsSync(folder)) return null
  makeFolder(dirname(folder))
  const scratch = mkdtempSync(join(dirname(folder), "maven-"))
  const fetch = Effect.gen(function* () {
    writeFileSync(join(scratch, "pom.xml"), pom(artifacts))
    const jars = join(scratch, "jars")
    const arguments_ = ["--quiet", "--batch-mode", plugin, "-DincludeScope=runtime", `-DoutputDirectory=${jars}`]
    const exit = yield* runChild(["mvn", ...arguments_], { cwd: scratch })
    if (exit.failedToStart !== null) return `mvn is not installed or cannot be started (${exit.failedToStart})`
    if (exit.code !== 0) return /\[ERROR\] (.*?)(?: -> \[Help 1\])?$/m.exec(exit.stdout)?.[1] ?? `mvn ended with exit code ${exit.code}`
    renameSync(jars, folder)
    return null
  })
  return yield* Effect.ensuring(
    fetch,
    Effect.sync(() => rmSync(scratch, { recursive: true, force: true })),
  )
})
