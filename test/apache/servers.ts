/** Servers and folders for one test, which are killed and removed after it. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterEach, expect, type TestContext } from "vitest"
import type { ServerFiles } from "../../src/testing/ensemble-files.ts"
import type { Launched } from "../../src/testing/launch.ts"
import type { Installation } from "../../src/testing/programs.ts"
import type { Running } from "./agreement.ts"
import { apacheIsRequired, findApache, findLaterApache } from "../../properties/campaigns/processes/tools/installation.ts"
import { skipWithout } from "../needs.ts"

const started: Launched[] = []
const folders: string[] = []

afterEach(async () => {
  const servers = started.splice(0)
  await Promise.all(servers.map((server) => server.end("SIGKILL")))
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
  // This also covers the servers that the test has killed, whose metrics are gone.
  expect(servers.flatMap(({ output }) => output().match(/ - wrong digest: .*/) ?? [])).toEqual([])
})

/** Creates a folder that is removed after the test. */
export const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-apache-"))
  folders.push(folder)
  return folder
}

/** Registers a server, so that it is killed after the test. */
export const kept = (place: ServerFiles, server: Launched): Running => {
  started.push(server)
  return { place, process: server }
}

/** The installation of Apache ZooKeeper. Without one, skips the test, or fails it if ZOOCHECK_APACHE is "required". */
export const apacheFor = (context: TestContext): Installation => {
  const found = findApache()
  if (typeof found !== "string") return found
  if (apacheIsRequired()) expect.fail(found)
  process.stderr.write(`skipped: ${found}\n`)
  return skipWithout(context, "apache", found)
}

/** The installation of the later release. Without one, skips the test. */
export const laterApacheFor = (context: TestContext): Installation => {
  const found = findLaterApache()
  return typeof found === "string" ? skipWithout(context, "apache", found) : found
}
