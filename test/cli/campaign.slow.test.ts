/** The names of `npm run campaign`: its two help texts, variants and aliases. */
import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"
import { readOptions } from "../../properties/campaigns/zab/main.ts"
import { asFromSources, executable } from "./zk-server/process.ts"
import { campaigns } from "../../properties/commands/campaign/campaigns.ts"

const campaign = (...args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(executable, ["campaign", ...args], { encoding: "utf8" })
  return { status, output: asFromSources(stdout + stderr) }
}

const listedIn = (help: string): readonly string[] => Array.from(help.matchAll(/^ {2}([a-z]+) /gm), ([, name = ""]) => name)

it("lists the main campaigns with --help", () => {
  const { status, output } = campaign("--help")
  expect(listedIn(output)).toEqual(["invariants", "elections", "zab", "server", "log", "real", "all"])
  expect(output).toContain("--help --all")
  expect(status).toBe(0)
})

it("lists all campaigns except the aliases with --help --all", () => {
  const names = Object.keys(campaigns).filter((name) => campaigns[name]?.about !== undefined)
  expect(listedIn(campaign("--help", "--all").output).toSorted()).toEqual(names.toSorted())
})

it.each(["failover", "catch-up", "recovery", "soak"] as const)("reads zab --with %s like its alias", (variant) => {
  expect(readOptions("zab", ["--with", variant, "--seed", "1"])).toEqual(readOptions(variant, ["--seed", "1"]))
})

it.each([
  ["elections", "mutants"],
  ["zab", "zab-mutants"],
  ["recipes", "recipes-mutants"],
])("starts the same command for mutants %s and for %s", (part, alias) => {
  const help = campaign("mutants", part, "--help")
  expect(help.output.split("\n")[0]).toContain(part)
  expect(campaign(alias, "--help")).toEqual({ ...help, status: 0 })
})

it("refuses the mutants of an unknown part", () => {
  expect(campaign("mutants", "servers")).toEqual({ status: 2, output: expect.stringContaining("did you mean server?") as unknown })
})
