/**
 * Random histories of a correct leader: each transaction fits the state before it, and has the digest of the state after it. A history is made from a list of
 * choices, so that fast-check can shrink it.
 */
import fc from "fast-check"
import { type Acl, openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { digestVersion, type SubTxn, type Txn, type TxnHeader } from "../../../src/store/tree/txn.ts"
import { childrenIn, naiveApply, naiveDigest, naiveTree, type NaiveTree } from "./naive-tree.ts"

/** The choice of one transaction: a kind of request, and the index of a suitable node or session. */
export type Choice = { readonly kind: number; readonly which: number; readonly what: number }

export type Entry = { readonly header: TxnHeader; readonly txn: Txn; readonly bytes: Uint8Array }

export type History = { readonly entries: readonly Entry[]; readonly end: NaiveTree }

const names = ["a", "b", "c", "é", "long-name-that-takes-more-than-one-word"]
const sessionIds = [0x0100_0016_a671_70000n, 0x0200_0016_a671_70001n, -0x0700_0000_0000_0000n, 7n]
const lists: readonly (readonly Acl[] | null)[] = [
  openAcl,
  readOnlyAcl,
  [{ perms: 5, scheme: "digest", id: "bob:hash=" }, ...openAcl],
  [{ perms: 31, scheme: "ip", id: "127.0.0.0/8" }],
  null,
]
const lengths = [0, 1, 7, 8, 9, 64, 65, 200, 3000]

const dataFor = (what: number): Uint8Array | null => {
  const length = lengths[what % (lengths.length + 1)]
  return length === undefined ? null : new Uint8Array(length).fill(what)
}

const pick = <A>(from: readonly A[], which: number): A | undefined => (from.length === 0 ? undefined : from[which % from.length])

/** The nodes that can have children: all except ephemeral ones. */
const parents = (tree: NaiveTree): readonly string[] =>
  [...tree.nodes]
    .filter(([path, { ephemeralOwner }]) => !sessionIds.includes(ephemeralOwner) && path.split("/").length < 5)
    .map(([path]) => path)

const own = new Set(["/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"])

const createdAt = (tree: NaiveTree, { which, what }: Choice): { readonly path: string; readonly parentCVersion: number } | undefined => {
  const parent = pick(parents(tree), which)
  if (parent === undefined) return undefined
  const path = `${parent === "/" ? "" : parent}/${pick(names, what)}`
  return tree.nodes.has(path) ? undefined : { path, parentCVersion: (tree.nodes.get(parent)?.cversion ?? 0) + 1 }
}

const create = (tree: NaiveTree, choice: Choice, session: bigint | undefined): SubTxn | undefined => {
  const at = createdAt(tree, choice)
  if (at === undefined) return undefined
  const made = { ...at, data: dataFor(choice.what), acl: pick(lists, choice.what >> 3) ?? null }
  switch (choice.kind % 8) {
    case 0:
      return { _tag: "createContainer", ...made }
    case 1:
      return { _tag: "createTTL", ...made, ttl: BigInt(choice.what + 1) }
    case 2:
    case 3:
      return { _tag: "create2", ...made, ephemeral: choice.kind % 8 === 2 && session !== undefined }
    default:
      return { _tag: "create", ...made, ephemeral: choice.kind % 8 > 5 && session !== undefined }
  }
}

const remove = (tree: NaiveTree, { kind, which }: Choice): SubTxn | undefined => {
  const path = pick(
    [...tree.nodes.keys()].filter((one) => !own.has(one) && childrenIn(tree, one).length === 0),
    which,
  )
  return path === undefined ? undefined : { _tag: kind % 5 === 0 ? "deleteContainer" : "delete", path }
}

const setData = (tree: NaiveTree, { which, what }: Choice): SubTxn | undefined => {
  const path = pick([...tree.nodes.keys()], which) ?? "/"
  return { _tag: "setData", path, data: dataFor(what), version: (tree.nodes.get(path)?.version ?? 0) + 1 }
}

const part = (tree: NaiveTree, choice: Choice, session: bigint | undefined): SubTxn | undefined => {
  const kind = choice.kind >> 3
  if (kind % 4 < 2) return create(tree, choice, session)
  if (kind % 4 === 2) return remove(tree, choice)
  return choice.what % 5 === 0 ? { _tag: "check", path: "/", version: 0 } : setData(tree, choice)
}

const copied = (tree: NaiveTree): NaiveTree => ({
  zxid: tree.zxid,
  sessions: new Map(tree.sessions),
  nodes: new Map([...tree.nodes].map(([path, node]) => [path, { ...node }])),
})

/** The parts of a multi, each valid after the parts before it. In a failed multi, every part is an error. */
const multi = (tree: NaiveTree, choice: Choice, header: TxnHeader, session: bigint | undefined): Txn => {
  if (choice.what % 7 === 0) return { _tag: "multi", txns: [0, -110, -2].map((err) => ({ _tag: "error", err })) }
  const ahead = copied(tree)
  const txns: SubTxn[] = []
  for (let index = 0; index < 2 + (choice.what % 4); index += 1) {
    const mixed = { kind: choice.kind * 7 + index * 5, which: choice.which + index * 3, what: choice.what + index }
    const one = part(ahead, mixed, session)
    if (one === undefined) continue
    naiveApply(ahead, header, { _tag: "multi", txns: [one] })
    txns.push(one)
  }
  return { _tag: "multi", txns }
}

const txnFor = (tree: NaiveTree, choice: Choice, header: TxnHeader, session: bigint | undefined): Txn | undefined => {
  const { kind, which, what } = choice
  switch (kind % 16) {
    case 0:
      return { _tag: "createSession", timeOut: 4000 + what }
    case 1:
    case 2: {
      if (session === undefined) return undefined
      const paths = [...tree.nodes].filter(([, { ephemeralOwner }]) => ephemeralOwner === session).map(([path]) => path)
      return { _tag: "closeSession", paths }
    }
    case 3:
      return { _tag: "error", err: -101 }
    case 4: {
      const path = pick([...tree.nodes.keys()], which) ?? "/"
      return { _tag: "setACL", path, acl: pick(lists, what) ?? null, version: (tree.nodes.get(path)?.aversion ?? 0) + 1 }
    }
    case 5:
      return { _tag: "reconfig", path: "/zookeeper/config", data: dataFor(what), version: -1 }
    case 6:
    case 7:
      return multi(tree, { kind: kind >> 4, which, what }, header, session)
    default: {
      const one = part(tree, { kind: kind >> 4, which, what }, session)
      return one?._tag === "check" ? undefined : one
    }
  }
}

const headerAfter = (entries: readonly Entry[], epoch: number, clientId: bigint): TxnHeader => {
  const zxid = { epoch, counter: entries.length + 0x7fff_fff8 }
  return { clientId, cxid: entries.length, zxid, time: 1_795_382_642_413n + BigInt(entries.length) }
}

/** Applies a transaction, and adds the leader's digest. */
const happen = (end: NaiveTree, entries: Entry[], header: TxnHeader, txn: Txn): void => {
  naiveApply(end, header, txn)
  const digest = txn._tag === "error" ? null : { version: digestVersion, treeDigest: naiveDigest(end) }
  entries.push({ header, txn, bytes: encodeTxn({ header, txn, digest, rest: new Uint8Array(0) }) })
}

/** The history of these choices. Choices without a valid transaction are skipped. */
export const historyOf = (choices: readonly Choice[]): History => {
  const end = naiveTree()
  const entries: Entry[] = []
  for (const choice of choices) {
    const opens = choice.kind % 16 === 0
    const session = pick(opens ? sessionIds : [...end.sessions.keys()], choice.which)
    const epoch = 1 + (choices.length > 20 ? Math.floor(entries.length / 15) : 0)
    const header = headerAfter(entries, epoch, session ?? 0n)
    const txn = txnFor(end, choice, header, session)
    if (txn !== undefined) happen(end, entries, header, txn)
  }
  return { entries, end }
}

/** The history of these transactions of one session. */
export const told = (txns: readonly Txn[]): History => {
  const end = naiveTree()
  const entries: Entry[] = []
  for (const txn of txns) happen(end, entries, headerAfter(entries, 1, 7n), txn)
  return { entries, end }
}

const arbitraryChoice: fc.Arbitrary<Choice> = fc.record({ kind: fc.nat(1023), which: fc.nat(255), what: fc.nat(255) })

/** Random lists of choices, for histories up to a limit of transactions. */
export const arbitraryChoices = (maxLength: number): fc.Arbitrary<readonly Choice[]> =>
  fc.array(arbitraryChoice, { maxLength, size: "max" })
