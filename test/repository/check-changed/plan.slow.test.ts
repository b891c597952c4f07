/** The selection of `check:changed` for edits of this repository's files. */
import { existsSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { commandOf, simulations } from "../../../tools/check-changed/checks.ts"
import { editOf } from "../../../tools/check-changed/edits.ts"
import { allFiles } from "../../../tools/check-changed/git.ts"
import { planFor } from "../../../tools/check-changed/plan.ts"

const modules = allFiles(".").filter((file) => file.endsWith(".ts") && existsSync(file))
const sources = new Map(modules.map((file) => [file, readFileSync(file, "utf8")]))

const selectedFor = async (file: string, addition: string): Promise<string> => {
  const before = readFileSync(file, "utf8")
  const { required } = await planFor([editOf(file, before, before + addition)], sources, { checks: [], names: [], gaps: [] }, 420)
  return required.map(commandOf).join("\n")
}

it("each simulation names an existing module", () => {
  expect(simulations.filter(({ module }) => !sources.has(module))).toEqual([])
})

it.each([
  [
    "src/protocol/zookeeper/zab/sync-decision.ts",
    ["zab/sync-decision.test.ts", "explore -- drift zab", "explore -- machine --bound"],
    "-- disk",
  ],
  ["src/store/storage/recovery.ts", ["test/store/storage/recovery.test.ts", "campaign -- disk"], "drift"],
  ["src/service/sessions/expiring.ts", ["explore -- service", "campaign -- service"], "drift"],
  ["src/server/disk/restoring.ts", ["mutant-BackupBringsMembers.json"], "drift"],
  ["src/client/recipes/lock.ts", ["test/client/"], "explore"],
  ["packages/tla/src/index.ts", ["packages/tla/test/"], "nightly"],
  ["test/base/zxid.test.ts", ["test/base/zxid.test.ts"], "npm run"],
])("an edit of %s selects %j, but not %s", async (file, wanted, unwanted) => {
  const selected = await selectedFor(file, "void 0\n")
  for (const command of wanted) expect(selected).toContain(command)
  expect(selected).not.toContain(unwanted)
})

it("a comment selects only the tests of names and links", async () => {
  expect(await selectedFor("src/base/zxid.ts", "// A comment.\n")).toMatch(/^npx vitest run(?: test\/repository\/\S+)+$/)
})
