/** Access control lists: the permissions of clients for a znode. (zookeeper.jute: Id, ACL. Apache: ZooDefs.Ids.) */
import * as Jute from "../../wire/jute.ts"
import * as Write from "../../wire/jute-writer.ts"

/** One entry: permissions for the clients that match `id` in an authentication scheme. */
export type Acl = {
  /** READ 1, WRITE 2, CREATE 4, DELETE 8, ADMIN 16. Other bits are stored unchanged. */
  readonly perms: number
  readonly scheme: string
  readonly id: string
}

/** All permissions for every client (ZooDefs.Ids.OPEN_ACL_UNSAFE). */
export const openAcl: readonly Acl[] = [{ perms: 31, scheme: "world", id: "anyone" }]

/** Read permission for every client (ZooDefs.Ids.READ_ACL_UNSAFE). */
export const readOnlyAcl: readonly Acl[] = [{ perms: 1, scheme: "world", id: "anyone" }]

/** The shortest encoding of an entry, in bytes: a number and the lengths of two texts. */
const aclBytesMin = 12

const readEntry = (reader: Jute.Reader): Acl => {
  const perms = Jute.readInt(reader, "perms")
  const scheme = Jute.readPresentText(reader, "scheme")
  return { perms, scheme, id: Jute.readPresentText(reader, "id") }
}

/** Reads a list of entries. Null and the empty list are distinct. */
export const readAcl = (reader: Jute.Reader): readonly Acl[] | null => Jute.readVector(reader, "acl", aclBytesMin, readEntry)

const skipPresent = (reader: Jute.Reader, field: string): void => {
  const { at } = reader
  if (Jute.skipBuffer(reader, field) === -1) Jute.fail(reader, at, field, "the text is null")
}

/** Skips a list of entries. */
export const skipAcl = (reader: Jute.Reader): void => {
  const count = Jute.readCount(reader, "acl", aclBytesMin)
  for (let index = 0; index < count && reader.failure === null; index += 1) {
    Jute.readInt(reader, "perms")
    skipPresent(reader, "scheme")
    skipPresent(reader, "id")
  }
}

const writeEntry = (writer: Write.Writer, { perms, scheme, id }: Acl): void => {
  Write.writeInt(writer, perms)
  Write.writeText(writer, scheme)
  Write.writeText(writer, id)
}

/** Writes a list of entries. */
export const writeAcl = (writer: Write.Writer, acl: readonly Acl[] | null): void => Write.writeVector(writer, acl, writeEntry)
