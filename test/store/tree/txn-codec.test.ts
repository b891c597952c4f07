import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { InvariantViolation } from "../../../src/base/assert.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { contentOf } from "../../../src/store/tree/content.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { decodeTxn, encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { withoutDigest } from "../../../src/store/tree/txn-layout.ts"
import type { Txn, TxnRecord } from "../../../src/store/tree/txn.ts"
import { isMalformed } from "../../../src/wire/jute.ts"
import { arbitraryRecord } from "./arbitrary-txns.ts"
import { contentText } from "./content-text.ts"

const header = { clientId: 5n, cxid: 1, zxid: { epoch: 1, counter: 7 }, time: 1000n }
const rest = new Uint8Array(0)
const recordOf = (txn: Txn, digest: TxnRecord["digest"] = null): TxnRecord => ({ header, txn, digest, rest })

/** The bytes of a transaction with those from an offset on replaced. */
const patched = (txn: Txn, offset: number, ...bytes: readonly number[]): Uint8Array => {
  const encoded = encodeTxn(recordOf(txn))
  encoded.set(bytes, offset)
  return encoded
}

const path = "/a"
const acl = openAcl
const created = { path, data: null, acl, parentCVersion: 1 }

describe("a transaction", () => {
  it("is unchanged after encoding and decoding", () => {
    fc.assert(
      fc.property(arbitraryRecord, (record) => {
        const bytes = encodeTxn(record)
        const read = decodeTxn(bytes)
        expect(read).toEqual(record)
        if (!isMalformed(read)) expect(encodeTxn(read)).toEqual(bytes)
      }),
      { numRuns: 500 },
    )
  })

  it("can be sent without its digest", () => {
    fc.assert(
      fc.property(arbitraryRecord, (record) => {
        const complete = { ...record, rest }
        expect(withoutDigest(encodeTxn(complete))).toEqual(encodeTxn({ ...complete, digest: null }))
      }),
      { numRuns: 500 },
    )
  })

  it("that is truncated is refused with an offset, or read as a valid shorter one", () => {
    fc.assert(
      fc.property(arbitraryRecord, fc.nat(), (record, at) => {
        const bytes = encodeTxn(record)
        const cut = bytes.subarray(0, at % bytes.length)
        const read = decodeTxn(cut)
        if (isMalformed(read)) expect(read.offset).toBeLessThanOrEqual(cut.length)
        else expect(encodeTxn(read)).toEqual(cut.slice())
      }),
      { numRuns: 500 },
    )
  })

  it("with a changed byte is applied if it can be decoded, and otherwise has no effect", () => {
    fc.assert(
      fc.property(arbitraryRecord, fc.nat(), fc.nat(255), (record, at, byte) => {
        const bytes = encodeTxn(record)
        bytes[at % bytes.length] = byte
        const tree = emptyTree()
        const before = contentText(tree)
        const outcome = applyBytes(tree, bytes)
        const read = decodeTxn(bytes)
        if (outcome._tag === "Malformed") {
          expect(read).toEqual(outcome)
          expect(contentText(tree)).toBe(before)
        } else if (isMalformed(read)) {
          // Applying does not decode texts.
          expect(read.what).toContain("the text is not valid UTF-8")
        }
      }),
      { numRuns: 500 },
    )
  })

  it.each([
    ["an unknown type", patched({ _tag: "error", err: 0 }, 28, 0, 0, 0, 9), "type", 28, "unknown transaction type 9"],
    ["a check outside of a multi", patched({ _tag: "error", err: 0 }, 28, 0, 0, 0, 13), "type", 28, "unknown transaction type 13"],
    ["half a header", new Uint8Array(31), "hdr", 0, "32 bytes are needed, but 31 are left"],
    ["a path that is null", patched({ _tag: "delete", path }, 32, 255, 255, 255, 255), "path", 32, "the path is null"],
    ["a path without a slash", patched({ _tag: "delete", path }, 36, 0x62), "path", 32, "the path does not begin with /"],
    ["an empty path", patched({ _tag: "delete", path }, 32, 0, 0, 0, 0), "path", 32, "the path does not begin with /"],
    ["a deletion of the root", encodeTxn(recordOf({ _tag: "delete", path: "/" })), "path", 32, "the root cannot be deleted"],
    [
      "a time to live that is not positive",
      encodeTxn(recordOf({ _tag: "createTTL", ...created, ttl: 0n })),
      "ttl",
      undefined,
      "between 1 and 2^40-1",
    ],
    [
      "a time to live of 2^40",
      encodeTxn(recordOf({ _tag: "createTTL", ...created, ttl: 2n ** 40n })),
      "ttl",
      undefined,
      "between 1 and 2^40-1",
    ],
    ["a time to live of -1", encodeTxn(recordOf({ _tag: "createTTL", ...created, ttl: -1n })), "ttl", undefined, "between 1 and 2^40-1"],
    [
      "a multi in a multi",
      patched({ _tag: "multi", txns: [{ _tag: "error", err: 1 }] }, 36, 0, 0, 0, 14),
      "type",
      36,
      "a multi cannot contain a transaction of type 14",
    ],
    [
      "more bytes in a part of a multi than it has fields",
      (() => {
        const bytes = encodeTxn(recordOf({ _tag: "multi", txns: [{ _tag: "setData", path, data: null, version: 1 }] }))
        bytes.set([0, 0, 0, 2], 36)
        return bytes
      })(),
      "data",
      50,
      "8 bytes follow the last field",
    ],
  ])("is refused with its field and offset: %s", (_, bytes, field, offset, what) => {
    const read = decodeTxn(bytes)
    if (!isMalformed(read)) throw new Error("it was read")
    expect(read.field).toBe(field)
    if (offset !== undefined) expect(read.offset).toBe(offset)
    expect(read.what).toContain(what)
    expect(applyBytes(emptyTree(), bytes)).toEqual(read)
  })

  it("with invalid UTF-8 in a part of a multi is refused", () => {
    const bytes = encodeTxn(
      recordOf({
        _tag: "multi",
        txns: [
          { _tag: "createContainer", path: "/é", data: Uint8Array.of(41), acl: [], parentCVersion: 7 },
          { _tag: "check", path: "/", version: 1 },
          { _tag: "setData", path: "/b", data: null, version: 1 },
        ],
      }),
    )
    bytes[bytes.indexOf(0xc3)] = 0xff
    expect(decodeTxn(bytes)).toMatchObject({ _tag: "Malformed", field: "path", what: "the text is not valid UTF-8 at byte 1" })
  })

  it("that closes a session may have no paths, with and without a digest", () => {
    for (const digest of [null, { version: 2, treeDigest: 0x2f_0000_0001n }, { version: 2, treeDigest: 0n }]) {
      const record = recordOf({ _tag: "closeSession", paths: null }, digest)
      expect(decodeTxn(encodeTxn(record))).toEqual(record)
    }
  })

  it("of a failed multi has the same result in both formats of Apache's servers", () => {
    const data = new Uint8Array([1, 2, 3])
    const failed: Txn = {
      _tag: "multi",
      txns: [
        { _tag: "create", path, data, acl, ephemeral: false, parentCVersion: 1 },
        { _tag: "error", err: -101 },
        { _tag: "error", err: -2 },
      ],
    }
    // The type of the first part, a create, follows the header and the count.
    const marked = patched(failed, 36, 255, 255, 255, 255)
    for (const bytes of [encodeTxn(recordOf(failed)), marked]) {
      const tree = emptyTree()
      expect(applyBytes(tree, bytes)).toMatchObject({ _tag: "Applied", error: -101 })
      expect(contentOf(tree).nodes).toEqual(contentOf(emptyTree()).nodes)
    }
    const read = decodeTxn(marked)
    if (isMalformed(read) || read.txn._tag !== "multi") throw new Error("it is no multi")
    expect(read.txn.txns.map(({ _tag }) => _tag)).toEqual(["error", "error", "error"])
    expect(encodeTxn(read)).toEqual(marked)
  })

  it("cannot be encoded if its last bytes would be ambiguous", () => {
    const long = new Uint8Array(12)
    expect(() => encodeTxn({ ...recordOf({ _tag: "error", err: 0 }), rest: long })).toThrow(InvariantViolation)
    const closing = recordOf({ _tag: "closeSession", paths: null }, { version: 2, treeDigest: 0n })
    expect(() => encodeTxn({ ...closing, rest: long })).toThrow(InvariantViolation)
    expect(() =>
      encodeTxn(recordOf({ _tag: "createV0", path, data: null, acl, ephemeral: false }, { version: 2, treeDigest: 0n })),
    ).toThrow(InvariantViolation)
  })
})
