/** Downloads jars and their dependencies with Maven, from its configured repositories. */
import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import * as Effect from "effect/Effect"
import { nodeFiles } from "../platform/files.ts"
import { makeFolder } from "../server/disk/folders.ts"
import { runChild } from "./child.ts"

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
  makeFolder(dirname(folder), nodeFiles)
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
