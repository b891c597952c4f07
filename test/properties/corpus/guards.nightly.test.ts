/** Takes each condition out of the guards of data, and repeats the check that has found that. */
import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"
import { readResults } from "../../../properties/engine/mutants/results.ts"
import { weakenings } from "./conditions.ts"

type Entry = { explore?: string[]; campaign?: string[]; property?: string; test?: string; named?: string }

const commandOf = ({ explore, campaign, test, named }: Entry): string[] | undefined => {
  if (explore) return ["properties/commands/explore/main.ts", ...explore]
  if (campaign) return ["properties/commands/campaign/main.ts", "invariants", "--path", "0", "--no-keep", ...campaign]
  const filter = named === undefined ? [] : ["-t", named.replaceAll(/\W/g, ".")]
  return test === undefined ? undefined : ["node_modules/vitest/vitest.mjs", "run", "--bail", "1", test, ...filter]
}

const entries = readResults<Entry>("guards.json")

for (const { name, edit } of weakenings()) {
  const entry = entries[name] ?? {}
  const command = commandOf(entry)
  if (command === undefined) continue
  it(name, () => {
    const env = { ...process.env, WEAKENING: JSON.stringify(edit), NODE_OPTIONS: `--import ${import.meta.resolve("./weaken.ts")}` }
    const { status, stdout, stderr } = spawnSync(process.execPath, command, { env, encoding: "utf8", timeout: 240_000 })
    expect(stdout + stderr).toContain(entry.property ?? "FAIL")
    expect(status).toBeGreaterThan(0)
  })
}
