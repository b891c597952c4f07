/** A leader in memory that makes transactions. The test decides when they are applied. */
import type { Identity } from "../../../src/request/prepare/access.ts"
import type { PrepareSettings } from "../../../src/request/prepare/draft.ts"
import { type SubmittedRequest, preparationOf } from "../../../src/request/prepare/prepare.ts"
import type { CreateOp, Operation } from "../../../src/request/request.ts"
import { type Acl, openAcl } from "../../../src/store/tree/acl.ts"
import { type Applied, applyBytes } from "../../../src/store/tree/apply.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { isMalformed } from "../../../src/wire/jute.ts"
import { settings } from "./requests.ts"

export const session = 0x0100_0016_a671_70000n

export type Leader = {
  readonly tree: Tree
  /** Makes an outstanding transaction. */
  readonly ask: (
    request: SubmittedRequest["request"],
    options?: { readonly session?: bigint; readonly identities?: readonly Identity[] },
  ) => Txn
  /** Applies all outstanding transactions. */
  readonly apply: () => readonly Applied[]
}

/** Creates a leader with an empty tree. Missing settings have their defaults. */
export const leaderWith = (other: Partial<PrepareSettings> = {}, quotaErrors?: Map<string, number>): Leader => {
  const tree = emptyTree()
  const preparation = preparationOf(() => tree, { ...settings, ...other }, quotaErrors)
  const outstanding: { readonly bytes: Uint8Array; readonly counter: number }[] = []
  let counter = 0
  return {
    tree,
    ask: (request, options = {}) => {
      counter += 1
      const { identities = [], session: client = session } = options
      const bytes = preparation.prepare({ session: client, cxid: counter, request, identities }, { epoch: 1, counter }, 1000 + counter)
      outstanding.push({ bytes, counter })
      const record = decodeTxn(bytes)
      if (isMalformed(record)) throw new Error(`${record.field}: ${record.what}`)
      return record.txn
    },
    apply: () =>
      outstanding.splice(0).map(({ bytes, counter: applied }) => {
        const outcome = applyBytes(tree, bytes)
        preparation.applied({ epoch: 1, counter: applied })
        if (outcome._tag === "Malformed") throw new Error(`${outcome.field}: ${outcome.what}`)
        return outcome
      }),
  }
}

type Create = Extract<Operation, { readonly _tag: CreateOp }>

/** A request to create a persistent node that everybody may change. */
export const creating = (path: string, other: Partial<Create> = {}): Create => ({
  _tag: "create",
  path,
  data: null,
  acl: openAcl,
  flags: 0,
  ttl: -1n,
  ...other,
})

/** One entry of an access control list. */
export const entry = (perms: number, scheme: string, id: string): Acl => ({ perms, scheme, id })
