/** Comparisons of servers whose histories have different lengths. */
import { describe, expect, it } from "vitest"
import { damages } from "../../properties/campaigns/audit/damages.ts"
import { changedTxn, type Files, flipped, logs, logWith, text, withFiles } from "../../properties/worlds/disk/files.ts"
import { headerBytes } from "../../src/store/storage/log-entry.ts"
import { filesIn } from "../store/storage/recorded-directories.ts"
import { auditedFiles } from "./directories.ts"
import { create, encoded, logOf, snapshotOf } from "./written-files.ts"

/** A server with all transactions: 49 of the first epoch, a snapshot after them, and 24 of the second epoch. */
const whole = filesIn("ensemble-data/stage-B/node3")

/** Removes the files that only a start from the first snapshot needs. */
const purged = (files: Files): Files => withFiles(files, { "snapshot.0": undefined, "log.100000001": undefined })

const withChangedTree = (files: Files): Files => {
  const change = damages.find(({ name }) => name === "a node of the newest snapshot is changed, with valid checksums")
  return change?.apply(files, () => 0) ?? expect.fail("the files have no snapshot to change")
}

/** A server that has stopped after the first `count` transactions of the first epoch. */
const behind = (count: number): Files => {
  const [log] = logs(whole)
  const kept =
    log === undefined
      ? new Uint8Array()
      : logWith(
          log.bytes,
          log.entries.slice(0, count).map(({ txn }) => txn),
        )
  const epochs = { acceptedEpoch: text("1"), currentEpoch: text("1") }
  return withFiles(whole, { ...epochs, "snapshot.100000031": undefined, "log.200000001": undefined, "log.100000001": kept })
}

const ofRule = ({ findings }: Awaited<ReturnType<typeof auditedFiles>>, wanted: string) => findings.filter(({ rule }) => rule === wanted)

describe("the comparison of trees", () => {
  it("skips a server that is far behind, and compares the others", async () => {
    const report = await auditedFiles(
      { id: 1, files: behind(10) },
      { id: 2, files: purged(whole) },
      { id: 3, files: purged(withChangedTree(whole)) },
    )
    expect(ofRule(report, "trees-differ")).toMatchObject([{ what: expect.stringContaining("after 0x200000018") as unknown }])
    expect(ofRule(report, "server-behind")).toMatchObject([{ server: 1 }])
  })

  it("compares a server that is far behind with the only one that has an old snapshot", async () => {
    const audited = (files: Files, third = whole) =>
      auditedFiles({ id: 3, files: third }, { id: 2, files: purged(whole) }, { id: 1, files })
    const report = await audited(behind(10))
    expect([report.summary, ofRule(report, "server-behind")]).toEqual([expect.stringContaining("consistent up to 0x10000000a,"), []])
    expect((await audited(behind(10), purged(whole))).summary).toContain("up to 0x200000018 (server 1 could not be compared),")
    const other = withFiles(behind(10), { "snapshot.0": snapshotOf([encoded(0, { _tag: "createSession", timeOut: 1000 })]) })
    // The server that agrees with no other is the wrong one, in any order.
    const reversed = await auditedFiles({ id: 1, files: other }, { id: 2, files: purged(whole) }, { id: 3, files: whole })
    for (const one of [await audited(other), reversed]) expect(ofRule(one, "trees-differ")).toMatchObject([{ server: 1 }])
  })

  it("links a group of old servers with the newer ones", async () => {
    const all = [behind(10), behind(12), whole, purged(whole), purged(whole), purged(whole)]
    const report = await auditedFiles(...all.map((files, at) => ({ id: at + 1, files })))
    expect(report.facts.common).toMatchObject({ at: { epoch: 1, counter: 10 }, skipped: [], different: [] })
  })

  it("skips a new server without data", async () => {
    const report = await auditedFiles({ id: 1, files: whole }, { id: 2, files: new Map() }, { id: 3, files: whole })
    expect(report.summary).toBe("The 3 servers are consistent up to 0x200000018, and can start; server 3 would lead.")
    expect(ofRule(report, "server-behind")).toMatchObject([{ server: 2, what: "server 2 has no transactions" }])
  })

  it("includes a server whose logs are complete without a snapshot", async () => {
    const withoutSnapshots = withFiles(whole, { "snapshot.0": undefined, "snapshot.100000031": undefined })
    const report = await auditedFiles({ id: 1, files: withoutSnapshots }, { id: 2, files: whole }, { id: 3, files: behind(30) })
    expect(report.facts.common).toMatchObject({ at: { epoch: 1, counter: 30 }, compared: [0, 1, 2], skipped: [], different: [] })
  })

  it("does not describe a server as behind if it has different transactions", async () => {
    const log = logs(whole)[0] ?? expect.fail("there is no log")
    const txns = log.entries.map(({ txn }, index) => (index === 9 ? changedTxn(txn, (view) => view.setUint32(24, 1)) : txn))
    const other = withFiles(whole, { [log.name]: logWith(log.bytes, txns), "snapshot.100000031": undefined })
    const recent = withFiles(whole, { "snapshot.0": undefined })
    for (const [most, files, rule] of [
      [recent, other, "histories-diverge"],
      [whole, filesIn("standalone-data"), "histories-unrelated"],
    ] as const) {
      const report = await auditedFiles({ id: 1, files: most }, { id: 2, files: most }, { id: 3, files })
      expect(report.findings).toContainEqual(expect.objectContaining({ rule, server: 3 }))
      expect(ofRule(report, "server-behind")).toEqual([])
    }
  })

  it("also compares the newest trees if an old server is in the largest group", async () => {
    const report = await auditedFiles({ id: 1, files: whole }, { id: 2, files: withChangedTree(whole) }, { id: 3, files: behind(10) })
    expect(ofRule(report, "trees-differ")).toMatchObject([{ what: expect.stringContaining("after 0x200000018") as unknown }])
    expect(ofRule(report, "server-behind")).toEqual([])
  })

  it("compares the servers that are behind if only one server is ahead", async () => {
    const report = await auditedFiles({ id: 1, files: behind(10) }, { id: 2, files: behind(12) }, { id: 3, files: purged(whole) })
    expect(report.facts.common).toMatchObject({ at: { epoch: 1, counter: 10 }, compared: [0, 1], skipped: [2] })
    expect(ofRule(report, "server-uncompared")).toMatchObject([{ server: 3, severity: "undecided" }])
  })

  it("is undecided if no two servers can be compared", async () => {
    const report = await auditedFiles({ id: 1, files: behind(10) }, { id: 2, files: purged(whole) })
    expect(report.summary).toMatch(/^Undecided: .*the files of server 2 have no state in common/)
  })
})

it("counts all sessions that differ, not only the listed ones", async () => {
  const sessions = (timeOut: number) =>
    Array.from({ length: 25 }, (_, index) => encoded(index + 1, { _tag: "createSession", timeOut }, BigInt(index + 1)))
  const files = new Map([
    ["snapshot.19", snapshotOf(sessions(1000))],
    ["snapshot.0", snapshotOf([])],
    ["log.1", logOf(sessions(2000))],
  ])
  expect(ofRule(await auditedFiles({ files }), "snapshot-differs")).toMatchObject([
    { what: expect.stringMatching(/: 25 sessions: 0x1, 0x2, 0x3$/) as unknown },
  ])
})

it.each([
  [1, 1],
  [2, 0],
])("compares a snapshot after the end of the logs with them: %i of 2 transactions give %i findings", async (count, findings) => {
  const txns = [encoded(1, create("/a")), encoded(2, create("/b"))]
  const files = new Map([
    ["snapshot.9", snapshotOf(txns.slice(0, count))],
    ["snapshot.0", snapshotOf([])],
    ["log.1", logOf(txns)],
  ])
  expect(ofRule(await auditedFiles({ files }), "snapshot-differs")).toHaveLength(findings)
})

describe("the next election", () => {
  /** The first 5 transactions of the second epoch. */
  const partly = withFiles(whole, {
    "log.200000001": logWith(
      whole.get("log.200000001") ?? new Uint8Array(),
      logs(whole)[1]
        ?.entries.slice(0, 5)
        .map(({ txn }) => txn) ?? [],
    ),
  })
  const outdated = withFiles(whole, {
    acceptedEpoch: text("99"),
    currentEpoch: text("99"),
    "log.200000001": whole.get("log.200000001")?.slice(0, headerBytes),
  })

  it("removes no transactions because of a missing epoch, which the zxids of the votes do not show", async () => {
    // The comparison reads only a few of the blocks, of 4096 transactions each, in which the histories differ.
    const counters = Array.from({ length: 6 * 4096 }, (_, index) => index + 1)
    const logIn = (epoch: number): readonly [string, Uint8Array] => [
      `log.${epoch}00000001`,
      logOf(counters.slice(0, epoch === 2 ? undefined : 3).map((counter) => encoded(counter, create(`/e${epoch}-${counter}`), 1n, epoch))),
    ]
    const epochs = ["acceptedEpoch", "currentEpoch"].map((name) => [name, text("3")] as const)
    const filesWith = (...logEpochs: readonly number[]): Files =>
      new Map([["snapshot.0", snapshotOf([])], ...epochs, ...logEpochs.map(logIn)])
    const report = await auditedFiles(
      { id: 1, files: filesWith(1, 2, 3) },
      { id: 2, files: filesWith(1, 2, 3) },
      { id: 3, files: filesWith(1, 3) },
    )
    expect(report.leaders).toMatchObject({ "Apache 3.8.5": 3 })
    expect(report.findings.map(({ rule, server }) => [rule, server])).toEqual([["histories-diverge", 3]])
    expect(report.summary).toBe(
      "Start servers 1 and 2 first. When they have a leader, replace the data of server 3; servers 1 and 2 have everything that was acknowledged.",
    )
  })

  it("compares the ends of histories that also differ before", async () => {
    const filesWith = (currentEpoch: number, counts: readonly number[]): Files =>
      new Map([
        ["snapshot.0", snapshotOf([])],
        ...["acceptedEpoch", "currentEpoch"].map((name) => [name, text(String(currentEpoch))] as const),
        ...counts.flatMap((count, index) => {
          const epoch = index + 1
          const txns = Array.from({ length: count }, (_, at) => encoded(at + 1, create(`/e${epoch}-${at}`), 1n, epoch))
          return count === 0 ? [] : [[`log.${epoch}00000001`, logOf(txns)] as const]
        }),
      ])
    // Server 1 was the leader of epoch 3, and its last two transactions were not committed. Server 2 lacks epoch 2.
    const report = await auditedFiles(
      { id: 1, files: filesWith(3, [4, 4, 5]) },
      { id: 2, files: filesWith(4, [4, 0, 3, 1]) },
      { id: 3, files: filesWith(4, [4, 4, 3, 1]) },
    )
    expect(report.findings.map(({ rule, server, zxid }) => [rule, server, zxid])).toEqual([
      ["histories-diverge", 2, "0x200000001"],
      ["tail-removed", 1, "0x300000005"],
    ])
    expect(report.summary).toMatch(/^Copy version-2 of server 3 to server 2 /)
  })

  it("does not claim to know the transactions of members that were not audited", async () => {
    const first = filesIn("ensemble-data/stage-B/node1")
    const rulesWith = async (...members: readonly { readonly id: number; readonly files: Files }[]) =>
      (await auditedFiles(...members)).findings.map(({ rule, what, action }) => [rule, what, action])
    expect(await rulesWith({ id: 1, files: first }, { id: 2, files: whole })).toEqual([
      [
        "tail-revived",
        "server 2 would lead, and only a minority of the audited servers certainly has its transactions after 0x20000000c up to 0x200000018",
        "Nothing.",
      ],
    ])
    const leader = withFiles(first, { acceptedEpoch: text("3"), currentEpoch: text("3") })
    expect(await rulesWith({ id: 1, files: leader }, { id: 2, files: whole })).toEqual([
      [
        "tail-removed",
        "only a minority of the audited servers certainly has the transactions of server 2 after 0x20000000c up to 0x200000018",
        "Also audit the data of server 3.",
      ],
    ])
    // Without its id, the audit cannot know the other members.
    const withoutId = await auditedFiles({ files: leader }, { id: 2, files: whole })
    expect(ofRule(withoutId, "tail-removed")).toMatchObject([
      { consequence: "If no other member had them, these transactions were never committed. The next leader removes them." },
    ])
  })

  it("counts the transactions after the damage in a log as logged", async () => {
    const first = { id: 1, files: filesIn("ensemble-data/stage-B/node1") }
    const log = logs(whole)[1] ?? expect.fail("there is no second log")
    const damagedAt = (index: number): Files => withFiles(whole, { [log.name]: flipped(log.bytes, (log.entries[index]?.at ?? 0) + 20) })
    const findingsWith = async (files: Files) => (await auditedFiles(first, { id: 2, files }, { id: 3, files: whole })).findings
    // Servers 2 and 3 have the transactions after 0x20000000c, which server 1 lacks.
    expect((await findingsWith(damagedAt(14))).map(({ rule }) => rule)).toEqual(["log-damaged"])
    // The damaged transaction is the last one, so its zxid is unknown.
    expect(await findingsWith(damagedAt(23))).toMatchObject([
      { rule: "log-damaged" },
      {
        rule: "tail-revived",
        what: "server 3 would lead, and only a minority of the audited servers certainly has its transactions after 0x200000017 up to 0x200000018",
        consequence: "The new leader commits these transactions. They may have been acknowledged before.",
      },
    ])
  })

  it("does not report an intact server because of damage on another one", async () => {
    const log = logs(whole)[0] ?? expect.fail("there is no log")
    const damaged = withFiles(whole, { "snapshot.100000031": undefined, [log.name]: flipped(log.bytes, 1) })
    const report = await auditedFiles({ id: 1, files: damaged }, { id: 2, files: whole })
    expect(ofRule(report, "histories-diverge")).toEqual([])
  })

  it("does not claim that the transactions of another ensemble were never committed", async () => {
    const other = filesIn("standalone-data")
    const report = await auditedFiles({ id: 1, files: other }, { id: 2, files: whole }, { id: 3, files: whole })
    expect(report.findings.map(({ rule, server }) => [rule, server])).toEqual([["histories-unrelated", 1]])
  })

  it("loses all transactions that a quorum has, not only those of the first server", async () => {
    const report = await auditedFiles(
      { id: 1, files: outdated },
      { id: 2, files: partly },
      ...[3, 4, 5].map((id) => ({ id, files: whole })),
    )
    const expected = [
      {
        server: 1,
        zxid: "0x200000018",
        what: "server 1 would lead, but it lacks the transactions after 0x100000031 up to 0x200000018, which a quorum has",
        action: expect.stringContaining("including server 3") as unknown,
      },
    ]
    expect(ofRule(report, "acknowledged-lost")).toMatchObject(expected)

    // The servers only start with a higher jute.maxbuffer than the default.
    const log = logs(whole)[1] ?? expect.fail("there is no second log")
    const long = encoded(0x19, create("/long", 2_200_000), 1n, 2)
    const files = withFiles(whole, { [log.name]: logWith(log.bytes, [...log.entries.map(({ txn }) => txn), long]) })
    const withLong = await auditedFiles({ id: 1, files: outdated }, { id: 2, files: partly }, ...[3, 4, 5].map((id) => ({ id, files })))
    expect(ofRule(withLong, "acknowledged-lost")).toMatchObject([{ server: 1, zxid: "0x200000019" }])
    expect(withLong.leaders).toMatchObject({ zoocheck: 1, "Apache 3.8.5": null })
  })
})
