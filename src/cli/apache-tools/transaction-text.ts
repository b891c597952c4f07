/** Formats transactions like the tool of Apache ZooKeeper 3.9. (Apache: TxnLogToolkit.getFormattedTxnStr, ToStringOutputArchive.) */
import * as Zxid from "../../base/zxid.ts"
import type { Acl } from "../../store/tree/acl.ts"
import type { Txn } from "../../store/tree/txn.ts"
import { decodeTxn } from "../../store/tree/txn-codec.ts"
import { emptyLayout, locate } from "../../store/tree/txn-layout.ts"
import * as Jute from "../../wire/jute.ts"

const hex = (number: bigint): string => BigInt.asUintN(64, number).toString(16)

/** The characters that are escaped in text fields, and their escapes. */
const escapes: Readonly<Record<string, string>> = { "\0": "%00", "\n": "%0A", "\r": "%0D", ",": "%2C", "}": "%7D", "%": "%25" }

const escaped = (text: string): string => `'${text.replaceAll(/[\0\n\r,}%]/g, (character) => escapes[character] ?? character)}`

/** The fields of an entry of an access control list. */
const aclFields = ({ perms, scheme, id }: Acl): string => `${perms},s{${escaped(scheme)},${escaped(id)}}\n`

/** A list in Java's notation. Each of its entries ends with a line end. */
const aclText = (acl: readonly Acl[] | null): string => (acl === null ? "null" : `[${acl.map(aclFields).join(", ")}]`)

const dataText = (data: Uint8Array | null): string =>
  data === null ? "" : Buffer.from(data.buffer, data.byteOffset, data.length).toString()

/** The undecoded parts of a multi, which Apache's tools print as text. */
const partsIn = (bytes: Uint8Array): readonly (Uint8Array | null)[] => {
  const layout = emptyLayout()
  const reader = Jute.readerOf(bytes)
  locate(reader, layout)
  Jute.rewind(reader, layout.body.listFrom, bytes.length)
  return Array.from({ length: layout.body.listCount }, () => {
    Jute.readInt(reader, "type")
    return Jute.readBuffer(reader, "data")
  })
}

const bodyText = (txn: Txn, bytes: Uint8Array): string => {
  switch (txn._tag) {
    case "create":
    case "create2":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.ephemeral},${txn.parentCVersion}`
    case "createV0":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.ephemeral},-1`
    case "createContainer":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.parentCVersion}`
    case "createTTL":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.parentCVersion},${txn.ttl}`
    case "delete":
    case "deleteContainer":
      return `${escaped(txn.path)}\n`
    case "setData":
    case "reconfig":
      return `${txn.path},${dataText(txn.data)},${txn.version}`
    case "setACL":
      return `${escaped(txn.path)},v{${(txn.acl ?? []).map((entry) => `s{${aclFields(entry).trimEnd()}}`).join(",")}},${txn.version}\n`
    case "createSession":
      return `${txn.timeOut}\n`
    case "closeSession":
      return txn.paths === null ? "" : `v{${txn.paths.map(escaped).join(",")}}\n`
    case "error":
      return `${txn.err}\n`
    case "multi":
      return partsIn(bytes)
        .map((part, index) => `${txn.txns[index]?._tag}:${dataText(part)}`)
        .join(";")
  }
}

/**
 * The line for a transaction, or the reason why the bytes are not a valid transaction. The text can have several lines, because data and
 * access control lists can contain line ends.
 */
export const txnLine = (bytes: Uint8Array, dateOf: (time: number) => string): string | { readonly wrong: string } => {
  const record = decodeTxn(bytes)
  if (Jute.isMalformed(record)) return { wrong: `its field ${record.field} cannot be read: ${record.what}` }
  const { header, txn } = record
  const { clientId, cxid, zxid, time } = header
  const ids = `session 0x${hex(clientId)} cxid 0x${hex(BigInt(cxid))} zxid ${Zxid.format(zxid)}`
  const line = `${dateOf(Number(time))} ${ids} ${txn._tag === "createV0" ? "create" : txn._tag} ${bodyText(txn, bytes)}`
  return line.endsWith("\n") ? line : `${line}\n`
}
