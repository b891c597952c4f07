/**
 * The key of secret session passwords, as a part of the replicated state. It is in no node and no digest. Both of its encodings use places
 * that Apache's servers and zoocheck 0.5.0 skip:
 *
 * - A transaction has it after the digest. Each createSession repeats it, so a server that has run another version gets it back.
 * - A snapshot has it in an access control list that no node uses.
 */
import * as Jute from "../../wire/jute.ts"
import * as Write from "../../wire/jute-writer.ts"
import { readAcl, writeAcl } from "./acl.ts"

export type SessionKey = {
  /** It stays after its use has ended, because clients keep their passwords until they reconnect. */
  readonly key: string
  /** The open sessions that have got a public password. Undefined if the key is not in use, so that all sessions accept one. */
  readonly exempt: Set<bigint> | undefined
}

/** The part of the tree that this file reads and changes. */
type Keyed = { readonly sessions: ReadonlyMap<bigint, number>; sessionKey: SessionKey | undefined }

/** The xid of a createSession for a local session whose client already has a public password. */
export const exemptXid = -0x7fff_ffff

/** True if new sessions get secret passwords. */
export const isKeyInUse = ({ sessionKey }: Keyed): boolean => sessionKey?.exempt !== undefined

/** Stands for the key in a backup. It matches no password, so the receiver of the file can compute none, and the next leader draws a key. */
const withheldKey = "withheld"

/** The key from which passwords are computed. */
export const knownKey = ({ sessionKey }: Keyed): string | undefined => (sessionKey?.key === withheldKey ? undefined : sessionKey?.key)

/** The key for a backup. Without any, a restored server would accept public passwords for the sessions in it. */
export const keyForBackup = (tree: Keyed): SessionKey | undefined =>
  isKeyInUse(tree) ? { key: withheldKey, exempt: new Set() } : undefined

/** The letters "zkey", which tell a key from other trailing bytes. */
const marker = 0x7a6b_6579

/** Appends the key to a transaction with a digest. Null ends its use. */
export const writeTxnKey = (writer: Write.Writer, key: string | null): void => {
  Write.writeInt(writer, marker)
  Write.writeText(writer, key)
}

/** Reads the result of `writeTxnKey`. Returns undefined for other bytes. */
export const readTxnKey = (reader: Jute.Reader): string | null | undefined => {
  const key = Jute.readInt(reader, "marker") === marker ? Jute.readText(reader, "key") : undefined
  return reader.failure === null ? key : undefined
}

/** Begins or continues the use of a key, or ends it. */
export const useKey = (tree: Keyed, key: string | null): void => {
  const before = tree.sessionKey
  if (key !== null) tree.sessionKey = { key, exempt: before?.exempt ?? new Set(tree.sessions.keys()) }
  else if (before !== undefined) tree.sessionKey = { key: before.key, exempt: undefined }
}

/** The id of the key's list in a snapshot. Servers count their ids from 1. */
export const keyListId = 0

const schemes = { key: "zoocheck-session-key", exempt: "zoocheck-public-session" }

/** Writes the list. Its first entry has the key, and the permissions 1 if it is in use. The others name the exempt sessions. */
export const writeKeyList = (writer: Write.Writer, { key, exempt }: SessionKey): void =>
  writeAcl(writer, [
    { perms: Number(exempt !== undefined), scheme: schemes.key, id: key },
    ...Array.from(exempt ?? [], (session) => ({ perms: 0, scheme: schemes.exempt, id: String(session) })),
  ])

/** Reads the result of `writeKeyList`. Returns undefined for another list. */
export const readKeyList = (reader: Jute.Reader, { sessions }: Keyed): SessionKey | undefined => {
  const [first, ...others] = readAcl(reader) ?? []
  if (first?.scheme !== schemes.key) return undefined
  const named = new Set(others.map(({ id }) => id))
  return { key: first.id, exempt: first.perms === 1 ? new Set([...sessions.keys()].filter((one) => named.has(String(one)))) : undefined }
}
