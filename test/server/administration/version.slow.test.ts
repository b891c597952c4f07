/** The reported version, as clients and monitoring tools read it. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { release, versionText } from "../../../src/server/administration/version.ts"

const line = `Zookeeper version: ${versionText}`

it("the release is the version of the package", () => {
  const text = readFileSync(new URL("../../../package.json", import.meta.url), "utf8")
  expect(release).toBe((JSON.parse(text) as { readonly version: string }).version)
})

it("the reported version is read as 3.8.0 by programs that select features by it", () => {
  // The expressions are those of kazoo, of Datadog's agent, and of programs that need three numbers.
  expect(/([\d.]*).*/s.exec(versionText)?.[1]).toBe("3.8.0")
  expect(/Zookeeper version: ([^,]+)/.exec(line)?.[1]?.split("-")[0]).toBe("3.8.0")
  expect(/(\d+\.\d+\.\d+)/.exec(line)?.[1]).toBe("3.8.0")
  expect(line).toMatch(/^Zookeeper version: [^,]+, built on \d{4}-\d\d-\d\d \d\d:\d\d UTC$/)
})
