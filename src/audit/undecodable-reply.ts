/** Describes a reply that cannot be decoded, with its bytes and the expected fields. */
import type { Request } from "../request/request.ts"
import type { Malformed } from "../wire/jute.ts"

/** The maximum number of bytes that are shown. */
const shownMax = 120
const headerBytes = 16

const stat =
  "stat (czxid, mzxid, ctime, mtime: 8 bytes each; version, cversion, aversion: 4; ephemeralOwner: 8; dataLength, numChildren: 4; pzxid: 8)"

/** The fields after the header, for each request whose reply has any. A text, a buffer and a list begin with a length of 4 bytes. */
const fields: Readonly<Partial<Record<Request["_tag"], string>>> = {
  create: "path (text)",
  create2: `path (text), ${stat}`,
  createContainer: `path (text), ${stat}`,
  createTTL: `path (text), ${stat}`,
  sync: "path (text)",
  exists: stat,
  setData: stat,
  setACL: stat,
  getData: `data (buffer), ${stat}`,
  getACL: `acl (list of perms: 4 bytes, scheme and id: texts), ${stat}`,
  getChildren: "children (list of texts)",
  getChildren2: `children (list of texts), ${stat}`,
  multi: "for each part type (4 bytes), done (1), err (4) and the reply to this part; then a part with the type -1 and done 1",
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex").replace(/../g, "$& ")

/**
 * Three lines: the first wrong field, the bytes after the header with a mark where this field begins, and the expected fields. `frame` is the
 * reply with its header.
 */
export const undecodableReply = (frame: Uint8Array, request: Request["_tag"], { field, what, offset }: Malformed): string => {
  const body = frame.subarray(headerBytes)
  const at = Math.max(0, offset - headerBytes)
  const first = Math.max(0, at - shownMax / 2)
  const last = first + shownMax
  const [before, after] = [first > 0 ? "… " : "", last < body.length ? "…" : ""]
  return [
    `the reply to ${request} cannot be read, because of ${field} at byte ${at} after the header: ${what}`,
    `  received: ${before}${hex(body.subarray(first, at))}▸ ${hex(body.subarray(at, last))}${after}`.trimEnd(),
    `  expected: ${fields[request] ?? "nothing after the header"}`,
  ].join("\n")
}
