import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { undoneEpochOf } from "../../src/server/extensions/identity/undone-epochs.ts"
import { nodeSystem } from "../../src/server/system/system.ts"

it("takes the undone epoch from the clock or from a renamed folder, unless either is absurd", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "zoocheck-undone-"))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const at = (wallMs: number) => undoneEpochOf(dataDir, 1, wallMs, nodeSystem.files)
  const ofStandalone = () => undoneEpochOf(dataDir, 0, Date.UTC(2020, 0, 3), nodeSystem.files)
  writeFileSync(join(dataDir, "myid"), "1")
  expect([0, Date.UTC(2020, 0, 2), Number.MAX_SAFE_INTEGER].map(at)).toEqual([0, 144, 0])
  expect(at(Date.UTC(2059, 0, 1))! * 2 ** 32).toBeLessThan(Number.MAX_SAFE_INTEGER)
  expect(ofStandalone()).toBeUndefined()
  for (const [name, epoch] of Object.entries({ old: "150", damaged: "x", absurd: "2147483647" })) {
    mkdirSync(join(dataDir, name))
    writeFileSync(join(dataDir, name, "acceptedEpoch"), epoch)
  }
  expect([Date.UTC(2020, 0, 2), Date.UTC(2020, 0, 3)].map(at)).toEqual([150, 288])
  expect(ofStandalone()).toBe(288)
})
