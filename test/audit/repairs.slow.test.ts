/** The prediction and the advice for servers of this version of zoocheck that have lost files. */
import { describe, expect, it } from "vitest"
import { audited, type Files, flipped, logs, sourceOf, text, withFiles } from "../../properties/worlds/disk/files.ts"
import type { Zxid } from "../../src/base/zxid.ts"
import { commitRecordText } from "../../src/store/storage/commit-record.ts"
import { collect } from "../../src/audit/collect.ts"
import type { Source } from "../../src/audit/data-folders.ts"
import { reportLines } from "../../src/audit/output/report-text.ts"
import { type Report, reportOf } from "../../src/audit/report.ts"
import { majority } from "../../src/base/ensemble.ts"
import { logsIn } from "../../src/store/storage/directory.ts"
import { headerBytes } from "../../src/store/storage/log-entry.ts"
import { recordName } from "../../src/store/storage/log-record.ts"
import { filesIn, gunzip } from "../store/storage/recorded-directories.ts"

type Change = (files: Files) => Files

/** A server that zoocheck has used last. The history of server 1 ends with 0x20000000c, and that of the others with 0x200000018. */
const member = (id: number, change: Change = (files) => files): Source => {
  const files = filesIn(`ensemble-data/stage-B/node${Math.min(id, 3)}`)
  const { zxid } = logsIn([...files.keys()]).at(-1) ?? expect.fail("there is no log")
  return sourceOf(change(withFiles(files, { [recordName(zxid)]: new Uint8Array() })), id, gunzip)
}

const emptied: Change = () => new Map()
const ofApache: Change = (files) => new Map([...files].filter(([name]) => !name.startsWith("newest-log-")))
const withoutNewestLog: Change = (files) => withFiles(files, { "log.200000001": undefined })
const withoutEpochs: Change = (files) => withFiles(files, { acceptedEpoch: undefined, currentEpoch: undefined })

/** The epoch files have the epoch 2. */
const lowered: Change = (files) => withFiles(files, { "epochs-3-2": new Uint8Array() })

/** Damages the first transaction of the newest log. */
const damaged: Change = (files) => {
  const log = logs(files).at(-1) ?? expect.fail("there is no log")
  return withFiles(files, { [log.name]: flipped(log.bytes, headerBytes + 20) })
}

const problemsIn = ({ findings }: Report) => findings.flatMap(({ rule, severity }) => (severity === "note" ? [] : [rule]))
const rowsOf = (report: Report) =>
  reportLines(report).flatMap((line) => (/^(?:earlier )?zoocheck /.test(line) ? [line.split(/ {2,}/)] : []))

const startAll = "Start all servers: the intact ones are a quorum, and their leader repairs server 2."

it("a single member is not consistent if an epoch file is lower than its record", async () => {
  const report = await audited([member(2, lowered)])
  expect([report.verdict, problemsIn(report)]).toEqual([expect.not.stringMatching(/^consistent$/), ["epoch-lowered"]])
  expect(report.summary).toMatch(/^Start this server: it counts for no quorum/)
  // Apache ZooKeeper raises the epochs, and leaves the record as it is.
  expect(problemsIn(await audited([member(2, (files) => withFiles(files, { "epochs-1-1": new Uint8Array() }))]))).toEqual([])
})

describe("with a quorum of intact servers", () => {
  it.each([
    ["a damaged log", damaged, "certain", ["log-damaged"]],
    ["a missing newest log", withoutNewestLog, "certain", ["log-lost"]],
    ["no epoch files", withoutEpochs, "possible", []],
    ["an invalid epoch file", (files) => withFiles(files, { acceptedEpoch: text("x") }), "possible", ["epoch-invalid"]],
    ["a lowered epoch", lowered, "possible", ["epoch-lowered"]],
  ] satisfies [string, Change, string, string[]][])("a server with %s only has to start", async (_, change, loss, rules) => {
    const report = await audited([member(1), member(2, change), member(3)])
    expect(report).toMatchObject({ summary: startAll, shortage: null, leaders: { zoocheck: 3 } })
    expect(report.servers).toMatchObject([{ loss: null, awaitsRepair: false }, { loss, awaitsRepair: true }, { awaitsRepair: false }])
    expect(problemsIn(report)).toEqual(rules)
    expect(report.findings.map(({ action }) => action).join()).not.toMatch(/move version-2|Write/)
  })

  it("an empty server is no error, but its files do not show its program", async () => {
    const report = await audited([member(1), member(2, emptied), member(3)])
    expect(report.verdict).toBe("consistent")
    expect(report.summary).toBe(
      `${startAll} With Apache ZooKeeper or an earlier version of zoocheck, start server 2 only when the others have a leader.`,
    )
    expect(rowsOf(report)).toEqual([
      ["zoocheck", "at 0x20000000c", "awaits repair", "at 0x200000018", "server 3"],
      ["earlier zoocheck", "at 0x20000000c", "at 0x0", "at 0x200000018", "server 3"],
    ])
  })

  it("a server under repair does not lead, even with the best vote", async () => {
    const { leaders } = await audited([member(1), member(2), member(3, withoutEpochs)])
    expect(leaders).toMatchObject({ zoocheck: 2, "earlier zoocheck": 3, "Apache 3.9.4": 3 })
  })

  it("one server of another program needs the careful advice", async () => {
    const outdatedRecord: Change = (files) => withFiles(ofApache(files), { "newest-log-1": new Uint8Array() })
    for (const change of [ofApache, outdatedRecord])
      expect((await audited([member(1, change), member(2, emptied), member(3)])).summary).toMatch(
        /^Copy version-2 of server 3 to server 2 /,
      )
  })

  it("a server that must not repair itself refuses to start", async () => {
    const report = await audited([member(1), { ...member(2, damaged), repairs: false }, member(3)])
    expect(rowsOf(report)).toEqual([["zoocheck", "at 0x20000000c", "refuses", "at 0x200000018", "server 3"]])
    expect(report.summary).toMatch(/^Start servers 1 and 3 first\. When they have a leader, replace the data of server 2;/)
  })

  it("a server without snapshots is undecided, and repaired", async () => {
    const bare: Change = (files) =>
      withFiles(files, { "snapshot.0": undefined, "snapshot.100000031": undefined, "log.100000001": undefined })
    const { verdict, summary } = await audited([member(1), member(2, bare), member(3)])
    expect([verdict, summary.endsWith(startAll)]).toEqual(["undecided", true])
  })
})

describe("without a quorum of intact servers", () => {
  it("names the missing server, and the command", async () => {
    const report = await audited([member(1), member(2, emptied)])
    expect(report).toMatchObject({
      leaders: { zoocheck: null },
      shortage: { intact: [1], underRepair: [2], missing: [3], continueOn: [2], kept: "0x20000000c", lostUpTo: null },
    })
    expect(problemsIn(report)).toEqual(["quorum-missing"])
    expect(report.summary).toMatch(/server 3 is missing\..* start the others, and run `zkServer.sh continue zoo.cfg` on server 2\.$/)
  })

  it("names the lost transactions, and first the rescue if damaged files contain them", async () => {
    const { shortage, summary } = await audited([member(1), member(2, damaged)])
    expect(shortage).toMatchObject({ kept: "0x20000000c", lostUpTo: "0x200000018" })
    expect(summary).toMatch(/after 0x20000000c are then lost, at least up to 0x200000018\..*`zoocheck audit rescue`.*`zkServer.sh continue/)
  })

  it("advises no rescue if an intact server has everything that is left", async () => {
    const { shortage, summary } = await audited([member(1, damaged), member(2, damaged), member(3)])
    expect(shortage).toMatchObject({ missing: [], endsByItself: false, continueOn: [1], kept: "0x200000018", lostUpTo: null })
    expect(summary).toMatch(/ Start all servers, and run `zkServer.sh continue zoo.cfg` on server 1\.$/)
  })

  it("takes the record of a missing log as a trace of transactions", async () => {
    const { shortage, summary } = await audited([member(2, withoutNewestLog), member(3, withoutNewestLog)])
    expect(shortage).toMatchObject({ intact: [], continueOn: [2, 3], kept: "0x100000031", lostUpTo: "0x200000001" })
    expect(summary).not.toContain("rescue")
  })

  it("continues with the server that has the newest data", async () => {
    const { shortage } = await audited([member(1), member(2, damaged), member(3, withoutEpochs)])
    expect(shortage).toMatchObject({ continueOn: [3], kept: "0x200000018", lostUpTo: null })
  })

  it("needs no command if nobody is missing and no loss is certain, but empty servers must not start alone", async () => {
    const report = await audited([member(1), member(2, emptied), member(3, emptied)])
    expect(report).toMatchObject({ leaders: { zoocheck: 1 }, shortage: { endsByItself: true, continueOn: [] } })
    expect(problemsIn(report)).toEqual(["acknowledged-endangered", "quorum-missing"])
    expect(report.summary).toMatch(/ Start server 1 first, then the others: they continue without a command\.$/)
  })

  it("does not take a server without myid for all other members", async () => {
    const { shortage, summary } = await audited([member(1), { ...member(2, emptied), id: undefined }])
    expect(shortage).toMatchObject({ endsByItself: false })
    expect(summary).toContain("If the ensemble has other members, audit their data as well.")
  })

  it("names no command if too few servers are left", async () => {
    const sources = [member(1), member(2, damaged)]
    const { shortage, summary } = reportOf(await collect(sources, { ensemble: majority([1, 2, 3, 4, 5]) }))
    expect(shortage).toMatchObject({ missing: [3, 4, 5], continueOn: [], kept: null })
    expect(summary).not.toContain("zkServer.sh continue")
  })

  it("does not count observers", async () => {
    const sources = [member(1), member(2, damaged), member(3), member(4, damaged)]
    expect(reportOf(await collect(sources, { ensemble: majority([1, 2, 3], [4]) })).shortage).toBeNull()
  })

  it("advises no loss of data if the logs may be in another folder", async () => {
    const withoutLogs: Change = (files) => new Map([...files].filter(([name]) => !name.startsWith("log.")))
    const report = await audited([1, 2, 3].map((id) => member(id, withoutLogs)))
    expect(report).toMatchObject({ verdict: "undecided", shortage: null })
    expect(problemsIn(report)).toEqual(["log-missing", "log-missing", "log-missing"])
  })
})

it("restored servers elect a leader without a repair", async () => {
  const report = await audited([1, 2, 3].map((id) => member(id, withoutEpochs)))
  expect(report).toMatchObject({ verdict: "consistent", shortage: null, leaders: { zoocheck: 3 } })
  expect(report.servers.filter(({ awaitsRepair }) => awaitsRepair)).toEqual([])
})

describe("without the newest log and its record", () => {
  const recordOf = (logged: Zxid): string =>
    commitRecordText({ commit: { zxid: { epoch: 2, counter: 5 }, epoch: 2, leader: 3 }, logged, isCopy: false })

  it.each([
    ["a logged commit", recordOf({ epoch: 2, counter: 4 }), ["commit-lost"]],
    ["a commit that was applied before its flush", recordOf({ epoch: 1, counter: 1 }), []],
    ["only a new epoch", recordOf({ epoch: 2, counter: 0 }), []],
    ["a torn text", recordOf({ epoch: 2, counter: 4 }).replace("5", "6"), []],
  ])("the log is compared with a last-commit that has %s", async (_, record, problems) => {
    // The newest log of server 1 has another name.
    const report = await audited([member(2, (files) => withFiles(ofApache(withoutNewestLog(files)), { "last-commit": text(record) }))])
    expect(problemsIn(report)).toEqual(problems)
  })
})

describe("a single directory without its newest log", () => {
  it("awaits a repair as a member", async () => {
    const report = await audited([member(2, withoutNewestLog)])
    expect(report.findings).toMatchObject([{ rule: "log-lost", path: "server-2/version-2/log.200000001", zxid: "0x200000001" }])
    expect(report.summary).toMatch(/^Start this server: it counts for no quorum until /)
  })

  it("may belong to a standalone server if it has no myid", async () => {
    const source = member(2, withoutNewestLog)
    expect((await audited([{ ...source, id: undefined }])).summary).toMatch(/For a standalone server, audit its zoo.cfg instead.$/)
    expect((await audited([source])).summary).not.toMatch(/standalone/)
  })

  it("is refused by a standalone server", async () => {
    const report = await audited([{ ...member(2, withoutNewestLog), isMember: false }])
    expect(problemsIn(report)).toEqual(["log-lost"])
    expect(rowsOf(report)).toEqual([
      ["zoocheck", "refuses"],
      ["earlier zoocheck", "at 0x100000031"],
    ])
    expect(report.summary).toMatch(/^Restore a backup, /)
  })
})

it("a member without a log whose changes are in its snapshot awaits a repair, although earlier versions start", async () => {
  const files = new Map([...filesIn("fuzzy-data")].filter(([name]) => ["snapshot.2728.gz", "log.273d", "log.2b5e"].includes(name)))
  const others = { acceptedEpoch: text("1"), currentEpoch: text("1"), "newest-log-2b5e": new Uint8Array() }
  const report = await audited([sourceOf(withFiles(files, others), 1, gunzip)])
  expect(problemsIn(report)).toEqual(["log-gap", "start-refused"])
  expect(rowsOf(report)).toEqual([
    ["zoocheck", "awaits repair"],
    ["earlier zoocheck", "at 0x2bb3, incomplete"],
  ])
})

it("files that a repair has kept are notes", async () => {
  const names = ["damaged-1-log.100000001", "damaged-2-snapshot.0", "discarded-snapshot.200000020", "discarded-snapshot.200000020-2"]
  const report = await audited([member(2, (files) => withFiles(files, Object.fromEntries(names.map((name) => [name, text("x")]))))])
  expect(report).toMatchObject({
    verdict: "consistent",
    findings: [
      { rule: "files-set-aside", what: "a repair has set 2 files aside as damaged-N-*" },
      { rule: "tree-discarded", zxid: "0x200000020" },
      { rule: "tree-discarded", path: "server-2/version-2/discarded-snapshot.200000020-2" },
    ],
  })
})

describe("with the ids of ensembles", () => {
  const of =
    (id: string): Change =>
    (files) =>
      withFiles(files, { [`ensemble-${id}`]: new Uint8Array() })

  it("a server of another ensemble is reported, and does not lead", async () => {
    const report = await audited([member(1, of("0000000a")), member(2, of("0000000a")), member(3, of("0000000b"))])
    expect(report.findings.filter(({ severity }) => severity === "error")).toMatchObject([
      { rule: "histories-unrelated", what: "server 3 has the data of ensemble 0000000b, and others that of ensemble 0000000a" },
    ])
    expect(report.leaders).toMatchObject({ zoocheck: 2, "Apache 3.9.4": 3 })
  })

  it("a server that has no id yet is no error", async () => {
    expect((await audited([member(1, of("0000000a")), member(2, of("0000000a")), member(3)])).verdict).toBe("consistent")
  })
})

describe("with two intact servers of four", () => {
  const formerVoters =
    (name: string): Change =>
    (files) =>
      withFiles(files, { [name]: new Uint8Array() })
  const shortageWith = async (name: string) =>
    (await audited([member(1, formerVoters(name)), member(2, formerVoters(name)), member(3, damaged), member(4, damaged)])).shortage

  it("nobody waits, unless two other former voters were a quorum", async () => {
    expect(await shortageWith("voters-1-2-3")).toBeNull()
    expect(await shortageWith("voters-2-3-4")).toMatchObject({ intact: [1, 2], endsByItself: false })
  })
})
