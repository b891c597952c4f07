/** The campaign `service` must require only coverage points that its runs can reach. */
import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"

const service = (...args: readonly string[]) => {
  const command = ["properties/commands/campaign/main.ts", "service", "--seed", "127192810", "--no-keep", "--json", ...args]
  return JSON.parse(spawnSync(process.execPath, command, { encoding: "utf8" }).stdout)
}

it("passes with conditions that have no ACLs and no read-only mode", { timeout: 180_000 }, () => {
  expect(service("--with", "removals", "--runs", "1")).toMatchObject({ exitCode: 0, missing: [] })
})

it("requires the points of all conditions if the runs draw their own", { timeout: 180_000 }, () => {
  expect(service("--runs", "1")).toMatchObject({ exitCode: 2, missing: expect.arrayContaining(["write without a quorum"]) })
})
