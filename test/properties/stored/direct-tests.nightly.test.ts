/** The tests that stand for regression cases fail with their mutants. */
import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"
import { testsOfMutants } from "../../../properties/worlds/server/mutants/direct-tests.ts"

it.each([...testsOfMutants])("the mutant %s fails %s", (mutant, file) => {
  const preload = new URL("with-mutant.ts", import.meta.url)
  const { stdout } = spawnSync(process.execPath, ["node_modules/vitest/vitest.mjs", "run", file], {
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1", NODE_OPTIONS: `--import ${preload.href}`, ZOOCHECK_MUTANT: mutant },
  })
  // A file that cannot be loaded fails, too, but has no failed test.
  expect(stdout).toMatch(/^ +Tests +\d+ failed/m)
})
