/** A directory that is named twice must not count as two servers that agree, or as a quorum. */
import { symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { auditData, rescue } from "../../../src/audit/index.ts"
import { newFolder } from "./copies.ts"
import { creates, directoryWith } from "./written.ts"

it("refuses each other name of a data directory, but accepts a copy", async () => {
  const [directory, copy] = [directoryWith([[1n, creates("/a")]], [1]), directoryWith([[1n, creates("/a")]], [1])]
  const [link, config] = [join(newFolder(), "link"), join(newFolder(), "zoo.cfg")]
  symlinkSync(directory, link)
  writeFileSync(config, `dataDir=${directory}\n`)
  for (const other of [directory, `${directory}/`, join(directory, "version-2"), link, config]) {
    const message = `${directory} and ${other} name the same data directory`
    await expect(auditData([directory, copy, other])).rejects.toThrow(message)
    await expect(rescue([directory, other], newFolder())).rejects.toThrow(message)
  }
  expect((await auditData([directory, copy])).verdict).toBe("consistent")
})
