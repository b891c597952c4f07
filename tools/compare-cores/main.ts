/** `npm run compare:cores`: compares the TypeScript copies of the proofs' rules with their modules, and records that they agree. */
import { spawnSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { checksums, comparedFile } from "../../properties/worlds/zab/checks/compared.ts"
import { exitCodes, verdictOfExitCode } from "../../src/base/verdict.ts"

/** The first compares core.ts with the modules, and the others test recorded-core.ts and near.ts. */
const tests = [
  "test/properties/worlds/zab/checks/core.slow",
  "test/traces/zab/core.slow",
  "test/traces/zab/changes.test",
  "test/traces/repair.test",
]

/** The command check-trace is itself undecided until the comparison has passed. */
const names = ["--testNamePattern", "^(?!.*check-trace)"]

// An edit during the tests must not count as compared.
const before = checksums()
const verdict = verdictOfExitCode(
  spawnSync(process.execPath, ["node_modules/vitest/vitest.mjs", "run", ...tests, ...names], { stdio: "inherit" }).status,
)
if (verdict === "holds") writeFileSync(comparedFile, `${JSON.stringify(before, null, 2)}\n`)
console.log(verdict === "holds" ? "The copies agree with the modules. Commit spec/proofs/compared.json." : "The copies are not confirmed.")
process.exitCode = exitCodes[verdict]
