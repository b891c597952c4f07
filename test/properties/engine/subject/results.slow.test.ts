// The three kinds of result for another implementation, as the command reports them.
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { acceptedNamesIn } from "../../../../properties/engine/walk/results.ts"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { electionWalk } from "../../../../properties/campaigns/elections/walk.ts"
import { emptyTally, firstFinding } from "../../worlds/elections/runs.ts"
import { moduleWith } from "../../worlds/modules.ts"
import { playZab } from "../../worlds/zab/runs.ts"
import { zoocheck } from "./programs.ts"

const newFile = (): string => join(mkdtempSync(join(tmpdir(), "zoocheck-accepted-")), "accepted.json")

describe("the result for a subject", () => {
  it("names a broken supporting rule, which a file can accept, and then the differing step", async () => {
    const accepted = newFile()
    const campaign = [
      "campaign",
      "elections",
      "--subject",
      moduleWith("election", 'electionPart("NoLeaderCheck")'),
      "--accepted",
      accepted,
      "--shrink-seconds",
      "0",
    ]
    const broken = await zoocheck(...campaign, "--seed", "1", "--validate", "0", "--update-accepted")
    expect(broken.out).toMatch(
      /unshortened run: .*\n {2}stored in \S+-long\.json[^]*VIOLATED: JoinsOnlyLeaders[^]*This is a supporting rule/,
    )
    const long = JSON.parse(readFileSync(join(broken.folder, /stored in (\S+-long\.json)/.exec(broken.out)![1]!), "utf8")) as {
      readonly events: readonly unknown[]
    }
    expect(broken.out).toMatch(new RegExp(`Shrunk\\s+to\\s+${long.events.length}\\s+steps`))
    expect([broken.code, JSON.parse(readFileSync(accepted, "utf8"))]).toMatchObject([
      1,
      { differences: [{ id: "elections/JoinsOnlyLeaders" }] },
    ])

    // A stored run of another property still shows this one.
    const misnamed = join(broken.folder, "misnamed.json")
    writeFileSync(misnamed, JSON.stringify({ ...long, property: "TypeOK" }))
    const replay = ["campaign", "--replay", misnamed, "--shrink-seconds", "0"]
    expect(await zoocheck(...replay)).toMatchObject({ code: 1, out: expect.stringContaining("VIOLATED: JoinsOnlyLeaders") })
    expect(await zoocheck(...replay, "--property", "Next")).toMatchObject({ code: 1, out: expect.stringContaining("VIOLATED: Next") })

    const again = [...campaign, .../--replay \d+ --path \d+/.exec(broken.out)![0].split(" ")]
    expect(await zoocheck(...again, "--equal-steps")).toMatchObject({ code: 1, out: expect.stringContaining("VIOLATED: Next") })
    expect(await zoocheck(...again, "--update-accepted")).toMatchObject({
      code: 0,
      out: expect.stringMatching(/DIFFERENT: [^]*no property is violated/),
    })
    expect(await zoocheck(...again, "--equal-steps")).toMatchObject({ code: 0, out: expect.stringMatching(/^no property is violated/) })
  })

  it("shows the next violation behind an accepted rule", async () => {
    const { file: subject } = await openSubject(moduleWith("zab", 'zabPart("HeaderAdvances")'))
    const firstWith = async (acceptedNames: readonly string[]): Promise<string | undefined> => {
      for (let seed = 1; seed <= 20; seed++) {
        const finding = await playZab(seed, { subject, acceptedNames, validate: 0, shrinkSeconds: 0 })
        if (finding !== undefined) return finding.property
      }
      return undefined
    }
    const first = await firstWith([])
    expect([first, undefined]).not.toContain(await firstWith([first!]))
  })

  it("cannot accept a guarantee", () => {
    const accepted = newFile()
    writeFileSync(accepted, JSON.stringify({ format: "zoocheck-accepted", version: 1, differences: [{ id: "elections/Settles" }] }))
    expect(() => acceptedNamesIn(electionWalk, { accepted })).toThrow("elections/Settles is a guarantee, and cannot be accepted")
  })

  it("does not count a run that never settles as a slow one", async () => {
    const tally = emptyTally()
    expect(await firstFinding(4, { mutant: "NoTieBreak", only: "Settles", shrinkSeconds: 0 }, tally)).toMatchObject({ property: "Settles" })
    expect(tally.slowest).toBeLessThan(3_000)
  })
})
