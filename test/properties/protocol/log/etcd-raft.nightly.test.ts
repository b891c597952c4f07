// etcd's raft passes, and each mistake of its adapter is found. The test needs Go, which downloads the library.
import { execFileSync, spawnSync } from "node:child_process"
import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterEach, beforeAll, describe, expect, it, vi } from "vitest"
import { findingsOf } from "../../../../properties/engine/walk/finding.ts"
import { searchRuns } from "../../../../properties/engine/walk/play.ts"
import { closeSubject, openSubject } from "../../../../properties/engine/subject/subject.ts"
import { logWalk, usualProgressMs } from "../../../../properties/campaigns/log/walk.ts"
import { needs } from "../../../needs.ts"

describe("etcd's raft", needs("go", spawnSync("go", ["version"]).status === 0), () => {
  let subject = ""
  beforeAll(() => {
    subject = join(mkdtempSync(join(tmpdir(), "zoocheck-go-")), "etcd-raft")
    execFileSync("go", ["build", "-C", fileURLToPath(new URL("../../../../examples/etcd-raft", import.meta.url)), "-o", subject])
  })
  afterEach(() => {
    closeSubject(subject)
    vi.unstubAllEnvs()
  })

  const search = async (mistake: string, runs: number, only?: string) => {
    vi.stubEnv("MISTAKE", mistake)
    await openSubject(subject)
    const tally = logWalk.counters.empty()
    const options = { subject, mutant: undefined, only, validate: 0, servers: undefined, progressMs: usualProgressMs }
    return { finding: await searchRuns(logWalk, options, { seed: 1, runs }, tally), tally }
  }

  it("keeps the promises in all situations", async () => {
    const { finding, tally } = await search("", 100)
    expect(finding).toBeUndefined()
    expect(Object.entries({ ...tally.events, ...tally.situations }).filter(([, times]) => times === 0)).toEqual([["LoseDisk", 0]])
  })

  it.each([
    ["send-before-flush", "PrefixAgreement"],
    ["lose-vote", "OneLeaderPerEpoch"],
    ["apply-before-commit", "PrefixAgreement"],
    ["cut-before-snapshot", "RecoveryIsPrefix"],
    ["read-locally", "Linearizable"],
    ["ignore-failed-sync", "RecoveryIsPrefix"],
  ])("with %s violates %s in a short run that replays", async (mistake, property) => {
    const { finding } = await search(mistake, 500, property)
    expect(finding?.events.length).toBeLessThan(60)
    expect(await findingsOf(logWalk).violatesAgain(finding!)).toBe(true)
  })
})
