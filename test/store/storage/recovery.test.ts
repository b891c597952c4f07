import { createHash } from "node:crypto"
import { describe, expect, it } from "vitest"
import { format } from "../../../src/base/zxid.ts"
import { directoryOf, oneDirectory, refusalText } from "../../../src/store/storage/directory.ts"
import { entryHeadBytes, headerBytes } from "../../../src/store/storage/log-entry.ts"
import { scanLog } from "../../../src/store/storage/log-scan.ts"
import { numberBytes } from "../../../src/store/storage/number-file.ts"
import { defaultRecovery, recover } from "../../../src/store/storage/recovery.ts"
import { treeReplica } from "../../../src/store/storage/replica.ts"
import { digestOf } from "../../../src/store/tree/apply.ts"
import { clientStat, contentOf } from "../../../src/store/tree/content.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"
import { contentText } from "../tree/content-text.ts"
import { type Files, filesIn, manifestOf, recordings, recovered, recoverFrom, refusalOf, withFiles } from "./recorded-directories.ts"

type Manifest = {
  readonly lastZxid: number
  readonly sessions?: Readonly<Record<string, number>>
  readonly nodes: readonly {
    readonly path: string
    readonly data: string | null
    readonly sha256?: string
    readonly stat: { readonly version: number; readonly cversion: number }
  }[]
}

/** The offsets of the entries of a log, and the end of the last one. */
const entries = (log: Uint8Array): { readonly offsets: readonly number[]; readonly end: number } => {
  const offsets: number[] = []
  const { offset } = scanLog(log, (_high, _low, from) => {
    offsets.push(from - entryHeadBytes)
    return true
  })
  return { offsets, end: offset }
}

const changed = (bytes: Uint8Array, at: number, byte?: number): Uint8Array => {
  const copy = bytes.slice()
  copy[at] = byte ?? (copy[at] ?? 0) ^ 0x10
  return copy
}

/** A tree as text, without the nodes that a server changes without transactions: usage statistics of quotas, and the configuration. */
const treeText = (tree: Tree): string =>
  contentText(tree)
    .split("\n")
    .map((line) => (line.includes("/zookeeper_stats") || line.includes("/zookeeper/config") ? "" : line.replace(/^.*"digest":"-?\d+"/, "")))
    .join("\n")

const fileOf = (files: Files, name: string): Uint8Array => files.get(name) ?? expect.fail(`there is no ${name}`)

describe("recovery of Apache's data directories", () => {
  it.each(recordings)("recovers $folder up to $last, from every snapshot", ({ folder, last, digest, epochs }) => {
    const files = filesIn(folder)
    const newest = recovered(files)
    expect(format(newest.last)).toBe(last)
    expect(newest.epochs).toEqual(epochs)
    expect(newest.notes).toEqual([])
    if (digest !== undefined) expect(digestOf(newest.state.tree)).toBe(digest)
    expect(newest.recent.at(-1)?.zxid).toEqual(newest.last)
    const snapshots = [...files.keys()]
      .filter((name) => name.startsWith("snapshot."))
      .sort((a, b) => Number.parseInt(b.slice(9), 16) - Number.parseInt(a.slice(9), 16))
    let left = files
    for (const name of snapshots.slice(0, -1)) {
      left = withFiles(left, { [name]: undefined })
      const needed = [...left.keys()].some((log) => log === "log.1" || log === "log.100000001" || log === "log.14a3")
      expect(needed).toBe(true)
      const older = recovered(left)
      expect(treeText(older.state.tree)).toBe(treeText(newest.state.tree))
    }
  })

  it.each([
    { folder: "standalone-data", manifest: "standalone-data/manifest.json" },
    { folder: "fuzzy-data", manifest: "fuzzy-data/manifest.json.gz" },
    { folder: "ensemble-data/stage-B/node3", manifest: "ensemble-data/stage-B/manifest.json" },
  ])("recovers the nodes, data and sessions in the manifest of $folder", ({ folder, manifest }) => {
    const { lastZxid, sessions, nodes } = manifestOf(manifest) as Manifest
    const content = contentOf(recovered(filesIn(folder)).state.tree)
    const quota = "/zookeeper/quota/app/zookeeper_stats"
    expect(content.zxid.epoch * 2 ** 32 + content.zxid.counter).toBe(lastZxid)
    if (sessions !== undefined)
      expect(Object.fromEntries(content.sessions.map(([id, timeout]) => [`0x${id.toString(16)}`, timeout]))).toEqual(sessions)
    const hashed = new Set(nodes.filter(({ sha256 }) => sha256 !== undefined).map(({ path }) => path))
    const recoveredNodes = content.nodes.map((node) => {
      const { version, cversion } = clientStat(node)
      const data =
        node.data === null
          ? null
          : hashed.has(node.path)
            ? createHash("sha256").update(node.data).digest("hex")
            : Buffer.from(node.data).toString("base64")
      return [node.path, node.path === quota ? "" : data, version, cversion]
    })
    const expectedNodes = nodes.map(({ path, data, sha256, stat }) => [
      path,
      path === quota ? "" : (sha256 ?? data),
      stat.version,
      stat.cversion,
    ])
    expect(recoveredNodes).toEqual(expectedNodes.sort(([a], [b]) => (String(a) < String(b) ? -1 : 1)))
  })
})

describe("recovery of damaged files", () => {
  const files = filesIn("standalone-data")
  const log = fileOf(files, "log.68")
  const { offsets, end } = entries(log)
  const last = offsets.at(-1) ?? 0
  const whole = treeText(recovered(files).state.tree)

  it("omits an incomplete entry at the end of the log, which a crash can leave, and reports it", () => {
    for (const cut of [last + 6, last + 20, end - 1]) {
      // After the incomplete entry, the file ends or continues with its padding.
      for (const torn of [log.slice(0, cut), log.slice().fill(0, cut)]) {
        const found = recovered(withFiles(files, { "log.68": torn }))
        expect(format(found.last)).toBe("0x82")
        expect(found.notes.map(({ file, offset }) => [file, offset])).toEqual([["log.68", last]])
      }
    }
    expect(format(recovered(withFiles(files, { "log.68": log.slice().fill(0, last) })).last)).toBe("0x82")
  })

  it("rejects a wrong end mark, which a crash cannot cause", () => {
    expect(refusalOf(withFiles(files, { "log.68": changed(log, end - 1) }))).toMatch(
      /^log\.68, offset \d+, record 28: an entry ends with 0x52 instead of "B"/,
    )
    expect(refusalOf(withFiles(files, { "log.68": changed(log, (offsets[5] ?? 0) - 1) }))).toMatch(
      /^log\.68, offset \d+, record 5: an entry ends with/,
    )
  })

  it("rejects a wrong checksum, length or transaction before the end of the log, and reports its position", () => {
    const at = offsets[5] ?? 0
    expect(refusalOf(withFiles(files, { "log.68": changed(log, at + 20) }))).toMatch(
      new RegExp(
        `^log\\.68, offset ${at}, record 6: the checksum of an entry does not match its bytes; a crash cannot cause this; restore`,
      ),
    )
    expect(refusalOf(withFiles(files, { "log.68": changed(log, at + 6) }))).toContain(`offset ${at}, record 6`)
    for (const field of [8, 9, 10, 11])
      expect(refusalOf(withFiles(files, { "log.68": changed(log, at + field) }))).toContain(`offset ${at}, record 6`)
    expect(refusalOf(withFiles(files, { "log.68": changed(log, last + 11) }))).toContain(`offset ${last}, record 28`)
  })

  it("treats a newest log without a complete header as empty", () => {
    for (const bytes of [0, 1, 4, 15, 16]) {
      const found = recovered(withFiles(files, { "log.84": log.slice(0, bytes) }))
      expect(treeText(found.state.tree)).toBe(whole)
      expect(found.notes.length).toBe(bytes < 16 ? 1 : 0)
    }
  })

  it("rejects a log with a wrong magic number", () => {
    expect(refusalOf(withFiles(files, { "log.68": changed(log, 0) }))).toBe(
      'log.68, offset 0, record 1: the file begins with 0x4a4b4c47 instead of 0x5a4b4c47 ("ZKLG"); a crash cannot cause this; restore a backup, or let the other servers of an ensemble repair this one: start it with autoRepair=true',
    )
  })

  it("rejects a log that ends within its header and has a wrong version", () => {
    expect(refusalOf(withFiles(files, { "log.68": changed(log, 7).slice(0, 12) }))).toMatch(
      /the file begins with 0x5a4b4c47000000(?!02)\w\w instead of 0x5a4b4c4700000002 \("ZKLG" and version 2\)/,
    )
  })

  it("uses the previous snapshot if the newest one is damaged, with the same result", () => {
    const snapshot = fileOf(files, "snapshot.66")
    for (const bytes of [changed(snapshot, 300), snapshot.slice(0, 400), snapshot.slice(0, 3), new Uint8Array()]) {
      const found = recovered(withFiles(files, { "snapshot.66": bytes }))
      expect(treeText(found.state.tree)).toBe(whole)
      expect(format(found.snapshot ?? expect.fail("there is a snapshot"))).toBe("0x47")
      expect(found.notes.map(({ file }) => file)).toEqual(["snapshot.66"])
    }
  })

  it("fails if the newest snapshot is damaged and the log does not reach it", () => {
    const cut = withFiles(files, { "snapshot.66": new Uint8Array(5), "log.68": undefined, "log.49": fileOf(files, "log.49").slice(0, 200) })
    expect(refusalOf(cut)).toMatch(
      /^snapshot\.66: the file ends within its header; the older snapshot\.47 and the logs contain only transactions up to 0x4/,
    )
  })

  const labels = ["0", "24", "47", "66"]
  const snapshotsAs = (content: Uint8Array | undefined): Readonly<Record<string, Uint8Array | undefined>> =>
    Object.fromEntries(labels.map((label) => [`snapshot.${label}`, content]))

  it("recovers everything without a usable snapshot if the log is complete", () => {
    for (const content of [undefined, new Uint8Array(), new Uint8Array(20)]) {
      const found = recovered(withFiles(files, snapshotsAs(content)))
      expect(treeText(found.state.tree)).toBe(whole)
      expect(found.notes.map(({ file }) => file)).toEqual(content === undefined ? ["log.1"] : ["snapshot.66", "log.1"])
    }
  })

  it("fails without a usable snapshot if the log is incomplete, and names the missing transactions", () => {
    const { "log.1": _, ...purged } = Object.fromEntries(withFiles(files, snapshotsAs(undefined)))
    expect(refusalOf(new Map(Object.entries(purged)))).toMatch(
      /^log\.26, offset \d+, record 1: after 0x0 comes 0x26; the transactions between them are missing/,
    )
    expect(refusalOf(withFiles(files, { ...snapshotsAs(new Uint8Array(20)), "log.1": undefined }))).toMatch(
      /^snapshot\.66: the file does not begin with .*, and no older snapshot can be used/,
    )
  })

  it("fails if a log in the middle is missing, although ZooKeeper starts", () => {
    const gap = withFiles(files, { "snapshot.66": undefined, "snapshot.47": undefined, "log.49": undefined })
    expect(refusalOf(gap)).toMatch(/^log\.68, offset \d+, record 1: after 0x48 comes 0x68; the transactions between them are missing/)
  })

  it("renames a log whose name does not match its first transaction, so that no later log can replace it", () => {
    for (const name of ["log.50", "log.69", "log.84"]) {
      const found = recovered(withFiles(files, { "log.68": undefined, [name]: log }))
      expect(treeText(found.state.tree)).toBe(whole)
      expect(found.notes.map(({ file, what }) => [file, what])).toEqual([
        [name, "it begins with transaction 0x68, which does not match its name"],
      ])
      expect([...found.steps].filter(({ _tag }) => _tag === "Rename")).toContainEqual({
        _tag: "Rename",
        file: { folder: "log", name },
        to: "log.68",
      })
    }
  })

  it("fails with the error of the disk if a log cannot be read", () => {
    const directory = directoryOf(files)
    for (const broken of ["log.68", "snapshot.66"]) {
      const read = (name: string): ReturnType<typeof directory.read> => (name === broken ? { unreadable: "EIO" } : directory.read(name))
      const found = recover(oneDirectory({ ...directory, read }), treeReplica())
      // Instead of an unreadable snapshot, an older one is used.
      if (broken === "snapshot.66") expect(found._tag).toBe("Recovered")
      else expect(found._tag === "Refused" ? refusalText(found) : "").toBe("log.68: the file cannot be read (EIO); repair the disk")
    }
  })
})

describe("the steps of a recovery", () => {
  const files = filesIn("ensemble-data/stage-B/node3")

  it("writes transactions again whose sync may have failed, and syncs them", () => {
    const steps = [...recovered(files).steps].filter((step) => "file" in step && step.file.name.startsWith("log."))
    const names = [...new Set(steps.map((step) => "file" in step && step.file.name))].map(String)
    expect(names.length).toBeGreaterThan(0)
    for (const name of names) {
      const [first] = steps.filter((step) => "file" in step && step.file.name === name)
      const unsure = { from: headerBytes, to: entries(fileOf(files, name)).end }
      expect(first).toEqual({ _tag: "Datasync", file: { folder: "log", name }, unsure })
    }
  })
})

describe("recovered epochs", () => {
  const files = filesIn("ensemble-data/stage-B/node3")
  const withEpochs = (
    accepted: string | undefined,
    current: string | undefined,
    more: Readonly<Record<string, Uint8Array>> = {},
  ): Files => {
    const bytes = (text: string | undefined): Uint8Array | undefined =>
      text === undefined ? undefined : Uint8Array.from(text, (one) => one.charCodeAt(0))
    return withFiles(files, { acceptedEpoch: bytes(accepted), currentEpoch: bytes(current), ...more })
  }

  it("keep a currentEpoch below that of the log if acceptedEpoch is not below it", () => {
    expect(recovered(withEpochs("2", "1")).epochs).toEqual({ accepted: 2, current: 1 })
    expect(recovered(withEpochs("7\n", " 1 ")).epochs).toEqual({ accepted: 7, current: 1 })
  })

  it("ignore temporary files, which are removed", () => {
    const found = recovered(withEpochs("2", "2", { "acceptedEpoch.tmp": numberBytes(9), "currentEpoch.tmp": new Uint8Array() }))
    expect(found.epochs).toEqual({ accepted: 2, current: 2 })
    expect(found.notes.map(({ file }) => file).sort()).toEqual(["acceptedEpoch.tmp", "currentEpoch.tmp"])
    expect([...found.steps].flatMap((step) => (step._tag === "Unlink" ? [step.file.name] : [])).sort()).toEqual([
      "acceptedEpoch.tmp",
      "currentEpoch.tmp",
    ])
  })

  it.each([
    ["2", "3", "acceptedEpoch 2 is below currentEpoch 3", 3, 2],
    ["1", "1", "the last transaction is of epoch 2, but acceptedEpoch is 1", 2, 2],
    ["7", "1x", '"1x" is not a number', 7, 2],
    ["", "3", "acceptedEpoch: the file is empty", 3, 3],
    ["", "", "acceptedEpoch: the file is empty; currentEpoch: the file is empty", 2, 2],
    ["99999999999", "2", "is not a number from 0 to 2147483647", 2, 2],
    ["7", undefined, "acceptedEpoch is 7, but there is no valid currentEpoch", 7, 2],
    [undefined, "2", "currentEpoch is 2, but there is no valid acceptedEpoch", 2, 2],
  ])("do not exceed the log if the files contain %s and %s, which a crash cannot cause", (accepted, current, defect, ...epochs) => {
    const found = recovered(withEpochs(accepted, current))
    expect(found.epochs).toEqual({ accepted: epochs[0], current: epochs[1] })
    expect(found.notes.map(({ what }) => what).join()).toContain(defect)
    expect(found.notes.every(({ isAssumption }) => isAssumption)).toBe(true)
  })

  it("prove that the data is lost if there are no other files, except for a standalone server", () => {
    const epochFiles = new Map(["acceptedEpoch", "currentEpoch"].map((name) => [name, numberBytes(3)]))
    expect(refusalOf(epochFiles)).toMatch(/^version-2: there is no snapshot, though acceptedEpoch is 3/)
    expect(refusalOf(withFiles(epochFiles, { acceptedEpoch: undefined }))).toMatch(/though currentEpoch is 3/)
    const found = recover(oneDirectory(directoryOf(epochFiles)), treeReplica(), { ...defaultRecovery, alone: true })
    expect(found._tag === "Recovered" ? [found.last, found.epochs] : refusalText(found)).toEqual([
      { epoch: 0, counter: 0 },
      { accepted: 3, current: 0 },
    ])
  })

  it("are taken from the last transaction if a standalone server has left no epoch files", () => {
    expect(recovered(withEpochs(undefined, undefined)).epochs).toEqual({ accepted: 2, current: 2 })
    const interrupted = withEpochs(undefined, "2", { "acceptedEpoch.tmp": numberBytes(2) })
    // A member cannot tell these files from a loss of acceptedEpoch.
    expect(recovered(interrupted).loss).toBeDefined()
    const begun = recover(oneDirectory(directoryOf(interrupted)), treeReplica(), { ...defaultRecovery, alone: true })
    if (begun._tag === "Refused") throw new Error(refusalText(begun))
    expect(begun.epochs).toEqual({ accepted: 2, current: 2 })
    expect([...begun.steps].flatMap((step) => (step._tag === "Rename" ? [step.to] : []))).toEqual(["acceptedEpoch"])
    // The last sync of the temporary file may have failed, so its content is written again.
    const synced = [...begun.steps].find((step) => step._tag === "Datasync" && step.file.name === "acceptedEpoch.tmp")
    expect(synced?._tag === "Datasync" && synced.unsure?.from).toBe(0)
  })
})

describe("recovery with a separate dataLogDir", () => {
  it("rejects a file in the wrong folder", () => {
    const files = filesIn("standalone-data")
    const [data, log] = ["snapshot.", "log."].map((kind) => directoryOf(new Map([...files].filter(([name]) => name.startsWith(kind)))))
    if (data === undefined || log === undefined) return expect.fail("there are two folders")
    const apart = recover({ data, log }, treeReplica())
    expect(apart._tag === "Recovered" ? format(apart.last) : refusalText(apart)).toBe("0x83")
    const all = directoryOf(files)
    const misplaced = [recover({ data: all, log }, treeReplica()), recover({ data, log: all }, treeReplica())].map((found) =>
      found._tag === "Refused" ? refusalText(found) : "",
    )
    expect(misplaced[0]).toMatch(
      /^log\.1: a transaction log is in dataDir, but dataLogDir is another folder; move it to version-2 of dataLogDir/,
    )
    expect(misplaced[1]).toMatch(
      /^snapshot\.66: a snapshot is in dataLogDir, but dataDir is another folder; move it to version-2 of dataDir/,
    )
  })
})

describe("recovery of an empty directory", () => {
  it("creates an empty tree, the first snapshot and the epoch files", () => {
    const found = recoverFrom(new Map())
    if (found._tag === "Refused") return expect.fail(refusalText(found))
    expect(found.last).toEqual({ epoch: 0, counter: 0 })
    expect(found.snapshot).toBeUndefined()
    expect([...found.steps].flatMap((step) => (step._tag === "Rename" ? [step.to] : []))).toEqual([
      "snapshot.0",
      "currentEpoch",
      "acceptedEpoch",
    ])
    // The snapshot of Apache's server has the same length.
    const written = [...found.steps].find((step) => step._tag === "WriteAt" && step.file.name === "snapshot-0.tmp")
    expect(written?._tag === "WriteAt" ? written.bytes.length : 0).toBe(fileOf(filesIn("standalone-data"), "snapshot.0").length)
  })
})
