/** The audit reads the members in zoo.cfg or its dynamic file, and compares them with the node /zookeeper/config. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterEach, expect, it } from "vitest"
import { auditData } from "../../src/audit/data.ts"
import { filesIn } from "../store/storage/recorded-directories.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-audit-"))
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const line = (id: number, role = "participant"): string => `server.${id}=127.0.0.1:4211${id}:4212${id}:${role};127.0.0.1:4111${id}`

/** Audits a server whose last reconfiguration is 10000000a, with this dynamic file. Returns the rules that find something. */
const rulesWith = async (
  version: string,
  lines: readonly string[] | undefined,
  id: string | null = "2",
  more = "",
): Promise<readonly string[]> => {
  const data = join(folder, "data")
  mkdirSync(join(data, "version-2"), { recursive: true })
  for (const [name, bytes] of filesIn("ensemble-data/reconfig-node2")) writeFileSync(join(data, "version-2", name), bytes)
  if (id !== null) writeFileSync(join(data, "myid"), id)
  const dynamic = join(folder, `zoo.cfg.dynamic.${version}`)
  if (lines !== undefined) writeFileSync(dynamic, lines.join("\n"))
  const configuration = join(folder, "zoo.cfg")
  writeFileSync(configuration, `dataDir=${data}\ndynamicConfigFile=${dynamic}\n${more}`)
  return (await auditData([configuration])).findings.map(({ rule }) => rule)
}

it("accepts the configuration of the last reconfiguration", async () => {
  expect(await rulesWith("10000000a", [line(1), line(2)])).toEqual([])
})

it("finds other members or roles in a file of the same version", async () => {
  expect(await rulesWith("10000000a", [line(1), line(2), line(3)])).toEqual(["configuration-differs"])
  expect(await rulesWith("10000000a", [line(1), line(2, "observer")], "2", "standaloneEnabled=false")).toEqual(["configuration-differs"])
})

it("notes a file that is older or newer than the data", async () => {
  expect(await rulesWith("100000009", [line(2), line(3)])).toEqual(["configuration-version"])
  expect(await rulesWith("200000001", [line(2), line(3)])).toEqual(["configuration-version"])
})

it("finds a missing and an invalid file", async () => {
  expect(await rulesWith("10000000a", undefined)).toEqual(["configuration-invalid"])
  expect(await rulesWith("10000000a", [line(1), "server.2=here"])).toEqual(["configuration-invalid"])
})

it.each(["4", "two", null])("finds that a member cannot start with the myid %s", async (id) => {
  expect(await rulesWith("10000000a", [line(1), line(2)], id)).toEqual(["configuration-invalid"])
})

it("needs no myid for a single server, which runs standalone", async () => {
  expect(await rulesWith("200000001", [line(1)], null)).not.toContain("configuration-invalid")
})

it("finds that no server starts with one participant and an observer", async () => {
  expect(await rulesWith("10000000a", [line(1), line(2, "observer")])).toEqual(["configuration-invalid"])
})
