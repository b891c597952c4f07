/** The audit reports no problem for healthy directories, also after crashes, upgrades, failovers and purges. */
import { describe, expect, it } from "vitest"
import { contentOf, type Log, logs, logWith, withFiles } from "../../properties/worlds/disk/files.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../src/store/storage/snapshot-frame.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { decodeTxn, encodeTxn } from "../../src/store/tree/txn-codec.ts"
import { filesIn, recovered, recordings } from "../store/storage/recorded-directories.ts"
import { auditedFiles, simulatedFiles } from "./directories.ts"

it.each(recordings)("a recorded directory is consistent: $folder", async ({ folder, last }) => {
  const report = await auditedFiles({ files: filesIn(folder) })
  expect(report).toMatchObject({ verdict: "consistent", findings: [], servers: [{ last }] })
  for (const start of Object.values(report.servers[0]?.starts ?? {})) expect(start).toMatchObject({ starts: true, last, missing: null })
})

it.each(["A", "B"])("recorded servers with different ends are consistent: stage %s", async (stage) => {
  const servers = [1, 2, 3].map((id) => ({ id, files: filesIn(`ensemble-data/stage-${stage}/node${id}`) }))
  const { verdict, facts } = await auditedFiles(...servers)
  expect(verdict).toBe("consistent")
  expect(facts.common).toMatchObject({ compared: [0, 1, 2], skipped: [], different: [] })
})

describe("servers of Apache ZooKeeper that have returned to their leader", () => {
  const files = filesIn("ensemble-data/stage-B/node2")
  const [old, recent] = logs(files)
  const txnsOf = (log: Log | undefined): readonly Uint8Array[] => (log?.entries ?? []).map(({ txn }) => txn)

  it("have transactions twice, also in the second epoch of a log", async () => {
    const txns = [...txnsOf(old), ...txnsOf(recent)]
    const repeated = withFiles(files, {
      [old?.name ?? ""]: logWith(contentOf(files, old?.name ?? ""), [...txns, ...txns.slice(-3)]),
      [recent?.name ?? ""]: undefined,
    })
    expect(await auditedFiles({ files: repeated })).toMatchObject({ verdict: "consistent", findings: [{ rule: "log-repeated" }] })
  })

  it("have a snapshot from the leader, and not the transactions before it", async () => {
    const before = withFiles(files, { [recent?.name ?? ""]: undefined })
    const { state } = recovered(before)
    const { body, digest } = treeReplica().save(state)
    const installed = withFiles(files, {
      "snapshot.200000000": snapshotBytes(body, digest),
      [old?.name ?? ""]: logWith(contentOf(files, old?.name ?? ""), txnsOf(old).slice(0, -5)),
    })
    const { verdict, findings, facts } = await auditedFiles({ files: installed, id: 1 }, { files, id: 2 }, { files, id: 3 })
    expect({ verdict, findings }).toEqual({ verdict: "consistent", findings: [] })
    expect(facts.pairs[0]).toMatchObject({ difference: undefined, rejoins: false })
  })
})

it("transactions that only later releases write are no finding", async () => {
  const files = filesIn("standalone-data")
  const [log] = logs(files).toReversed()
  const txns = (log?.entries ?? []).map(({ txn }) => txn)
  const last = decodeTxn(txns.at(-1) ?? new Uint8Array(), 0, txns.at(-1)?.length ?? 0)
  if ("_tag" in last || log === undefined) throw new Error("the last transaction cannot be read")
  const { header } = last
  const create = { _tag: "create2", path: "/new", data: null, acl: openAcl, ephemeral: false, parentCVersion: -1 } as const
  const next = { ...header, zxid: { ...header.zxid, counter: header.zxid.counter + 1 } }
  const bytes = encodeTxn({ header: next, txn: { _tag: "multi", txns: [create] }, digest: null, rest: new Uint8Array() })
  const { verdict, findings, servers } = await auditedFiles({
    files: withFiles(files, { [log.name]: logWith(log.bytes, [...txns, bytes]) }),
  })
  expect({ verdict, findings }).toEqual({ verdict: "consistent", findings: [] })
  expect(servers[0]?.starts).toMatchObject({
    "Apache 3.8.0": { starts: true, missing: "the changes of 0x84, a multi that contains a create2" },
    "Apache 3.8.5": { starts: true, missing: null },
  })
})

it("directories of simulated servers have no findings", async () => {
  const all = await simulatedFiles(3, 60)
  expect(all.length).toBeGreaterThan(50)
  for (const files of all) {
    const { findings } = await auditedFiles({ files })
    expect(findings.filter(({ severity }) => severity !== "note")).toEqual([])
  }
})
