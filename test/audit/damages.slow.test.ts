/** The audit reports each kind of damage with the right rule, in recorded directories and in those of simulated servers. */
import { describe, expect, it } from "vitest"
import { damages } from "../../properties/campaigns/audit/damages.ts"
import { ensembleDamages } from "../../properties/campaigns/audit/ensemble-damages.ts"
import { Random } from "../../src/base/random.ts"
import { rules } from "../../src/audit/rules/index.ts"
import { filesIn } from "../store/storage/recorded-directories.ts"
import { auditedFiles, recordedFiles, simulatedFiles } from "./directories.ts"

/** A crash left a snapshot that lacks only its checksum. */
const snapshotWithoutChecksum = 34_185_973

const directories = [...recordedFiles.values(), ...(await simulatedFiles(7, 12)), ...(await simulatedFiles(snapshotWithoutChecksum, 1))]

describe("damage to one server", () => {
  it.each(damages)("is found: $name", async ({ rules: expected, apply }) => {
    const random = new Random(1)
    let tried = 0
    for (const files of directories) {
      const damaged = apply(files, (limit) => random.between(0, Math.max(0, limit - 1)))
      if (damaged === undefined) continue
      tried += 1
      const { findings, verdict } = await auditedFiles({ files: damaged })
      expect(findings.map(({ rule }) => rule).filter((rule) => expected.includes(rule))).not.toEqual([])
      // An incomplete snapshot is normal after a crash.
      if (!expected.includes("snapshot-incomplete")) expect(verdict).not.toBe("consistent")
    }
    expect(tried).toBeGreaterThan(0)
  })
})

describe("damage to an ensemble", () => {
  const members = [1, 2, 3].map((id) => ({ id, files: filesIn(`ensemble-data/stage-B/node${id === 1 ? 2 : id}`) }))

  it("is not found where there is none", async () => {
    expect(await auditedFiles(...members)).toMatchObject({ verdict: "consistent", findings: [], leaders: { zoocheck: 3 } })
  })

  it.each(ensembleDamages)("is found: $name", async ({ rules: expected, apply }) => {
    const { findings, verdict } = await auditedFiles(...apply(members, filesIn("standalone-data")))
    expect(verdict).not.toBe("consistent")
    expect(findings.map(({ rule }) => rule).filter((rule) => expected.includes(rule))).not.toEqual([])
  })
})

it("all classes name rules that exist", () => {
  const ids = new Set(rules.map(({ id }) => id))
  expect([...damages, ...ensembleDamages].flatMap((damage) => damage.rules).filter((rule) => !ids.has(rule))).toEqual([])
})
