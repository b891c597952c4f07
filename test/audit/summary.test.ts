/** The last line of a report names the right remedy. */
import { expect, it } from "vitest"
import { damages } from "../../properties/campaigns/audit/damages.ts"
import { audited, type Files, flipped, logs, sourceOf, text, withFiles } from "../../properties/worlds/disk/files.ts"
import type { Source } from "../../src/audit/data-folders.ts"
import { headerBytes } from "../../src/store/storage/log-entry.ts"
import { filesIn, gunzip } from "../store/storage/recorded-directories.ts"

const member = (id: number, change: (files: Files) => Files = (files) => files): Source =>
  sourceOf(change(filesIn(`ensemble-data/stage-B/node${id === 1 ? 2 : id}`)), id, gunzip)

const damaged = (files: Files): Files => {
  const log = logs(files)[0]
  return log === undefined ? files : withFiles(files, { [log.name]: flipped(log.bytes, headerBytes + 20) })
}

const withProblem = (source: Source): Source => ({
  ...source,
  configuration: { path: "zoo.cfg.dynamic", version: 0n, ensemble: undefined, problem: "server.2 needs two ports" },
})

const summaryOf = async (...sources: readonly Source[]): Promise<string> => (await audited(sources)).summary

it("asks for a correction, not for new data, if a file is wrong and the data is not", async () => {
  const wrongEpoch = (files: Files): Files => withFiles(files, { acceptedEpoch: text("1") })
  expect(await summaryOf(member(2, wrongEpoch))).toMatch(
    /^Correct this, and run the audit again before you start the server: .*acceptedEpoch 1 /,
  )
  const all = [1, 2, 3].map((id) => withProblem(member(id)))
  expect(await summaryOf(...all)).toBe(
    "Correct this, and run the audit again before you start the servers: server-1: zoo.cfg.dynamic: server.2 needs two ports.",
  )
  expect(await summaryOf(member(1), member(2, damaged), withProblem(member(3)))).toMatch(/^Correct this.*server\.2 needs two ports/)
})

it("ranks an error above files that cannot be judged, unless they can be its cause", async () => {
  const cut = (files: Files): Files =>
    withFiles(files, { "snapshot.100000031": undefined, "log.100000001": files.get("log.100000001")?.subarray(0, 300) })
  const alone = await audited([member(1), member(2), member(3, cut)])
  expect([alone.verdict, alone.findings.map(({ rule }) => rule)]).toEqual([
    "undecided",
    expect.arrayContaining(["log-cut", "start-refused"]),
  ])
  // The intact server then disagrees with the majority.
  const behind = sourceOf(filesIn("ensemble-data/stage-B/node1"), 1, gunzip)
  expect((await audited([behind, member(2, cut), member(3, cut)])).verdict).toBe("undecided")
  expect(await audited([member(1), member(2, damaged), member(3, cut)])).toMatchObject({
    verdict: "findings",
    summary: expect.stringMatching(/^Error: .*checksum.* Also undecided: /),
  })
})

it("asks for new data if the data is damaged", async () => {
  const alsoWrongEpoch = (files: Files): Files => withFiles(damaged(files), { acceptedEpoch: text("1") })
  expect(await summaryOf(member(1), member(2, alsoWrongEpoch), member(3))).toBe(
    "Start servers 1 and 3 first. When they have a leader, replace the data of server 2; servers 1 and 3 have everything that was acknowledged.",
  )
  expect(await summaryOf(member(2, damaged))).toMatch(
    /^Replace the data of this server when the others have a leader, or restore a backup: /,
  )
  const alone = { ...sourceOf(damaged(filesIn("standalone-data"))), isMember: false }
  expect(await summaryOf(alone)).toMatch(/^Restore a backup, or save the data with zoocheck audit rescue: /)
  expect(await summaryOf(member(1), member(2, damaged), member(3, damaged))).toMatch(/^Too few servers are intact/)
})

it("tells that a server has no data", async () => {
  const young = withFiles(new Map(), { "snapshot.0": filesIn("standalone-data").get("snapshot.0") })
  expect(await summaryOf(sourceOf(young, 1, gunzip))).toBe(
    "The files contain no transactions, so the server would start with an empty tree.",
  )
})

// A server with an empty directory votes as well. Servers 1 and 2 could elect server 1, and remove transactions of server 3.
const copyAdvice =
  "Copy version-2 of server 3 to server 2 before you start any server: only server 3 has everything that was acknowledged, and the others could elect a leader without it."

it("advises no empty directory if the other servers could then elect a leader that lacks transactions", async () => {
  // Servers 2 and 3 have the transactions of the second epoch, and server 1 does not.
  const first = sourceOf(filesIn("ensemble-data/stage-B/node1"), 1, gunzip)
  expect(await summaryOf(first, member(2, damaged), member(3))).toBe(copyAdvice)
})

it("says the same after the directory of the damaged server was emptied", async () => {
  const first = sourceOf(filesIn("ensemble-data/stage-B/node1"), 1, gunzip)
  const { summary, findings } = await audited([first, member(2, () => new Map()), member(3)])
  expect(summary).toBe(copyAdvice)
  expect(findings.filter(({ severity }) => severity === "error")).toMatchObject([{ rule: "acknowledged-endangered", server: 2 }])
})

it("does not assume that a damaged log had no later transactions", async () => {
  const first = sourceOf(filesIn("ensemble-data/stage-B/node1"), 1, gunzip)
  const unreadable = (files: Files): Files => {
    const last = logs(files).at(-1)
    return last === undefined ? files : withFiles(files, { [last.name]: flipped(last.bytes, 1) })
  }
  expect(await summaryOf(first, member(2, unreadable), member(3))).toBe(copyAdvice)
})

it("asks for the right name of a log, not for new data", async () => {
  const renamed = (files: Files): Files => {
    const last = logs(files).at(-1)
    return last === undefined ? files : withFiles(files, { [last.name]: undefined, [`${last.name}0`]: last.bytes })
  }
  expect(await summaryOf(member(2, renamed))).toMatch(
    /^Correct this.*log\.2000000010: the log begins with 0x200000001, which does not match its name/,
  )
})

it("does not claim that most servers are right if only the trees differ", async () => {
  const change = damages.find(({ name }) => name === "a node of the newest snapshot is changed, with valid checksums")
  const changed = (files: Files): Files => change?.apply(files, () => 0) ?? expect.fail("the files have no snapshot to change")
  expect(await summaryOf(member(1), member(2, changed), member(3))).toMatch(
    /^Start servers 1 and 3 first\. When they have a leader, replace the data of server 2, because servers 1 and 3 have another tree: /,
  )
})

it("does not give up before all members are audited, if the files do not name the members", async () => {
  const changed = (files: Files): Files => damaged(withFiles(files, { "snapshot.100000031": undefined }))
  expect(await summaryOf(member(1, changed), member(2, changed))).toMatch(
    /^Too few servers are intact\. If the ensemble has other members, audit their data as well\. Otherwise save /,
  )
})

it("asks for the data of members that were not audited before it gives up", async () => {
  expect(await summaryOf(member(1), member(2, damaged))).toMatch(
    /^Also audit the data of server 3, because too few of the audited servers are intact/,
  )
})
