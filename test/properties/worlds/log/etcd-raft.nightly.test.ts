// etcd's raft passes, and each mistake of its adapter is found. The test needs Go, which downloads the library.
import { execFileSync, spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { findingsOf } from "../../../../properties/engine/walk/finding.ts"
import { searchRuns } from "../../../../properties/engine/walk/play.ts"
import { closeSubject, openSubject } from "../../../../properties/engine/subject/subject.ts"
import { logWalk, usualProgressMs } from "../../../../properties/campaigns/log/walk.ts"
import { needs } from "../../../needs.ts"

const example = fileURLToPath(new URL("../../../../examples/etcd-raft", import.meta.url))

describe("etcd's raft", needs("go", spawnSync("go", ["version"]).status === 0), () => {
  let subject = ""
  beforeEach(() => {
    subject = join(mkdtempSync(join(tmpdir(), "zoocheck-go-")), "etcd-raft")
    execFileSync("go", ["build", "-C", example, "-o", subject])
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

  it("keeps the guarantees in all coverage points", async () => {
    const { finding, tally } = await search("", 100)
    expect(finding).toBeUndefined()
    expect(Object.entries({ ...tally.events, ...tally.points }).filter(([, times]) => times === 0)).toEqual([["LoseDisk", 0]])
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

  // The affected releases have another API, so the test reverts the fix in a copy.
  it("without the fix of etcd's issue 7331 has a stale read at a new leader", async () => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-go-"))
    const go = (...args: readonly string[]) => execFileSync("go", args, { cwd: folder })
    cpSync(example, folder, { recursive: true })
    go("mod", "vendor")
    const file = join(folder, "vendor/go.etcd.io/raft/v3/raft.go")
    writeFileSync(file, readFileSync(file, "utf8").replace("!r.committedEntryInCurrentTerm()", "false"))
    subject = join(folder, "etcd-raft")
    go("build", "-o", subject)
    expect((await search("", 1000, "Linearizable")).finding?.property).toBe("Linearizable")
  })
})
