import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { expectBroken, faults } from "./proof-mutant-check.ts"

it.each(faults.filter(([name]) => name === "AdoptWithoutQuorum"))("%s breaks the invariant, and then a guarantee", expectBroken)

it("spec/proof.md lists all mutants with the parts that they break", () => {
  const page = readFileSync(new URL("../../spec/proof.md", import.meta.url), "utf8")
  const section = page.split("\n## ").find((text) => text.startsWith("Mutants")) ?? ""
  const rows = [...section.matchAll(/^\| `(\w+)` \| .*? \| (.*?) \| (.*?) \|/gm)].map(([, name, fault, part]) => [name, fault, part])
  expect(rows).toEqual(faults.map(([name, { description, breaks }]) => [name, description, breaks === null ? "" : `\`${breaks[1]}\``]))
})
