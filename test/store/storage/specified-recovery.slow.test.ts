/** fast-check draws data directories. The code must recover from each one the state that `Restore` of module RecoveryDisk demands. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { loadFiles, type PlainData } from "../../../packages/tla/src/index.ts"
import { zero, type Zxid } from "../../../src/base/zxid.ts"
import { directoryOf, logName, oneDirectory, snapshotName } from "../../../src/store/storage/directory.ts"
import { entryFrameBytes, headerBytes, linkOf, logHeader, writeEntry } from "../../../src/store/storage/log-entry.ts"
import { numberBytes } from "../../../src/store/storage/number-file.ts"
import { type RecoveryRules, recoveryRules } from "../../../src/store/storage/recovery-rules.ts"
import { defaultRecovery, recover } from "../../../src/store/storage/recovery.ts"
import { type ReplayedTree, treeReplica } from "../../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../../src/store/storage/snapshot-frame.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { contentOf, znodeAt } from "../../../src/store/tree/content.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { specFolder, specSearchPath } from "../../../src/cli/spec/files.ts"

const constants = { Operations: [], Terms: [] }
const spec = await loadFiles({ module: `${specFolder}traces/RecoveryOutcome.tla`, searchPath: specSearchPath(), constants })
const replica = treeReplica()
const session = 7n
const paths = ["/", "/a", "/a/b"]

const rarely = fc.nat(4).map((number) => number === 4)

const plans = fc.record({
  txns: fc.array(fc.record({ choice: fc.nat(59), beginsEpoch: rarely, beginsLog: fc.boolean(), isLogLost: rarely }), {
    minLength: 1,
    maxLength: 12,
  }),
  /** A snapshot begins after `at` transactions, and its nodes show `ahead` more of them. */
  snapshots: fc.array(fc.record({ at: fc.nat(12), ahead: fc.nat(3), isDamaged: rarely }), { maxLength: 3 }),
  /** A crash during a synchronization leaves a log that is ahead of currentEpoch. */
  isEpochBehind: rarely,
})

type Plan = typeof plans extends fc.Arbitrary<infer Value> ? Value : never
type Entry = { readonly zxid: Zxid; readonly txn: Txn; readonly bytes: Uint8Array }

/** The transactions that a leader could propose. Only /a/b can be ephemeral. */
const possibleIn = (tree: Tree): readonly Txn[] => {
  const [root, parent, child] = paths.map((path) => znodeAt(tree, path))
  const isOpen = tree.sessions.has(session)
  const leaf = child ?? parent ?? root!
  const create = { _tag: "create", data: null, acl: openAcl, parentCVersion: leaf.stat.cversion + 1 } as const
  return [
    { _tag: "setData", path: leaf.path, data: null, version: leaf.stat.version + 1 },
    isOpen
      ? { _tag: "closeSession", paths: child?.stat.ephemeralOwner === session ? [child.path] : [] }
      : { _tag: "createSession", timeOut: 4000 },
    ...(leaf === root ? [] : [{ _tag: "delete", path: leaf.path } as const]),
    ...(leaf === child ? [] : [{ ...create, path: leaf === root ? "/a" : "/a/b", ephemeral: leaf !== root && isOpen }]),
  ]
}

const stateAfter = (entries: readonly Entry[], state = replica.empty()): ReplayedTree => {
  for (const { bytes } of entries) replica.apply(state, bytes, 0, bytes.length)
  return state
}

const diskOf = (plan: Plan) => {
  const history: Entry[] = []
  const all: { readonly link: Zxid; readonly entries: Entry[]; readonly isLost: boolean }[] = []
  const state = replica.empty()
  for (const { choice, beginsEpoch, beginsLog, isLogLost } of plan.txns) {
    const last = history.at(-1)?.zxid ?? zero
    const zxid = beginsEpoch || last === zero ? { epoch: last.epoch + 1, counter: 1 } : { ...last, counter: last.counter + 1 }
    const possible = possibleIn(state.tree)
    const txn = possible[choice % possible.length]!
    const bytes = encodeTxn({ header: { clientId: session, cxid: 1, zxid, time: 5n }, txn, digest: null, rest: new Uint8Array() })
    history.push({ zxid, txn, bytes })
    stateAfter(history.slice(-1), state)
    if (beginsLog || last === zero) all.push({ link: last, entries: [], isLost: isLogLost })
    all.at(-1)!.entries.push(history.at(-1)!)
  }
  const logs = all.filter(({ isLost }) => !isLost)
  const drawn = plan.snapshots.map(({ at, ahead, isDamaged }) => {
    const label = at % (history.length + 1)
    // The module does not describe a snapshot whose later changes are in no log.
    const reach = logs.length < all.length ? label : Math.min(label + ahead, history.length)
    // The module refuses a damaged snapshot.0, while the code replaces it by the empty tree.
    return { label, reach, whole: !isDamaged || label === 0 }
  })
  const snapshots = [...new Map(drawn.map((one) => [one.label, one])).values()].toSorted((one, other) => one.label - other.label)
  const accepted = history.at(-1)!.zxid.epoch
  return { history, logs, snapshots, epochs: { accepted, current: plan.isEpochBehind ? accepted - 1 : accepted } }
}

type Disk = ReturnType<typeof diskOf>

const filesOf = ({ history, logs, snapshots, epochs }: Disk): ReadonlyMap<string, Uint8Array> => {
  const files = new Map([
    ["acceptedEpoch", numberBytes(epochs.accepted)],
    ["currentEpoch", numberBytes(epochs.current)],
  ])
  for (const { link, entries } of logs) {
    const file = new Uint8Array(entries.reduce((sum, { bytes }) => sum + bytes.length + entryFrameBytes, headerBytes))
    file.set(logHeader(linkOf(link)))
    entries.reduce((at, { bytes }) => writeEntry(file, at, bytes), headerBytes)
    files.set(logName(entries[0]!.zxid), file)
  }
  for (const { label, reach, whole } of snapshots) {
    const state = stateAfter(history.slice(0, label))
    const sessions = [...state.tree.sessions]
    stateAfter(history.slice(label, reach), state).tree.sessions.clear()
    for (const [id, timeoutMs] of sessions) state.tree.sessions.set(id, timeoutMs)
    const file = snapshotBytes(replica.save(state).body, undefined)
    files.set(snapshotName(history[label - 1]?.zxid ?? zero), whole ? file : file.subarray(0, file.length / 2))
  }
  return files
}

const numberOf = ({ epoch, counter }: Zxid): number => 16 * epoch + counter
const zxidsOf = (entries: readonly Entry[]): readonly number[] => entries.map(({ zxid }) => numberOf(zxid))

const operationOf = (txn: Txn): PlainData => ({
  type: txn._tag,
  path: "path" in txn ? txn.path : "/",
  owner: txn._tag === "create" && !txn.ephemeral ? 0 : Number(session),
  number: txn._tag === "create" ? txn.parentCVersion : txn._tag === "setData" ? txn.version : 0,
  paths: { "#set": txn._tag === "closeSession" ? (txn.paths ?? []) : [] },
})

const specified = ({ history, logs, snapshots, epochs }: Disk) =>
  spec
    .withSimilarConstants({ ...constants, Operations: { "#fn": history.map(({ zxid, txn }) => [numberOf(zxid), [operationOf(txn)]]) } })
    .evaluate("Restored", [
      zxidsOf(history),
      logs.map(({ link, entries }) => ({ link: numberOf(link), entries: zxidsOf(entries) })),
      snapshots,
      epochs,
    ]) as { readonly why: string; readonly db: PlainData }

/** A tree as a database of module RecoveryTree. */
const databaseOf = (tree: Tree): PlainData => {
  const { zxid, sessions, nodes } = contentOf(tree)
  const stats = nodes
    .filter(({ path }) => paths.includes(path))
    .map(({ path, stat: { czxid, mzxid, pzxid, version, cversion, ephemeralOwner } }): readonly [string, PlainData] => [
      path,
      { czxid: numberOf(czxid), mzxid: numberOf(mzxid), pzxid: numberOf(pzxid), version, cversion, owner: Number(ephemeralOwner) },
    ])
  return { zxid: numberOf(zxid), sessions: { "#set": sessions.map(([id]) => Number(id)) }, nodes: Object.fromEntries(stats) }
}

const recoversAsSpecified = (rules: RecoveryRules, reasons = new Set<string>()) =>
  fc.property(plans, (plan) => {
    const disk = diskOf(plan)
    const { why, db } = specified(disk)
    reasons.add(why)
    const found = recover(oneDirectory(directoryOf(filesOf(disk))), replica, { ...defaultRecovery, rules })
    expect(found._tag === "Recovered" ? databaseOf(found.state.tree) : "refused", `Restore: ${why}`).toEqual(why === "" ? db : "refused")
  })

it("recovers the state that the specification demands, or refuses the same files", () => {
  const reasons = new Set<string>()
  fc.assert(recoversAsSpecified(recoveryRules, reasons), { numRuns: 200 })
  expect([...reasons].toSorted()).toEqual(["", "GAP", "NO_SNAPSHOT", "SNAPSHOT_LOST"])
})

it.each<readonly [string, Partial<RecoveryRules>]>([
  ["ignores the links between logs", { isLinked: () => true }],
  ["ignores all gaps", { isLinked: () => true, follows: () => true }],
  ["skips each damaged snapshot", { replacesSnapshot: () => true }],
  ["takes a folder without data for a new one", { isNew: () => true }],
])("the specification refuses a recovery that %s", (_, wrong) => {
  const { errorInstance } = fc.check(recoversAsSpecified({ ...recoveryRules, ...wrong }), { numRuns: 20_000, endOnFailure: true })
  expect(String(errorInstance)).toContain("Restore: ")
})
