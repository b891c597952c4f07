/** Random snapshots after a SNAP packet, in the format of Apache's DataTree and SerializeUtils. */
import fc from "fast-check"
import { type Writer, writeBuffer, writeBytes, writeInt, writeLong, writerOf, writeText, written } from "../../src/wire/jute-writer.ts"

export type SnapshotContent = {
  readonly sessions: readonly bigint[]
  readonly acls: readonly (readonly { readonly scheme: string; readonly id: string }[])[]
  readonly nodes: readonly { readonly path: string; readonly data: Uint8Array | null }[]
}

export const arbitrarySnapshot: fc.Arbitrary<SnapshotContent> = fc.record({
  sessions: fc.array(fc.bigInt({ min: 0n, max: 2n ** 62n }), { maxLength: 4 }),
  acls: fc.array(fc.array(fc.record({ scheme: fc.string({ maxLength: 6 }), id: fc.string({ maxLength: 9 }) }), { maxLength: 3 }), {
    maxLength: 3,
  }),
  nodes: fc.array(
    fc.record({
      // The root has an empty path. A path of one character other than "/" does not occur in trees, and does not end a snapshot.
      path: fc.oneof(fc.constantFrom("", "/a", "x", "//"), fc.string({ minLength: 2, maxLength: 20 })),
      data: fc.option(fc.uint8Array({ maxLength: 40 }), { nil: null }),
    }),
    { maxLength: 6 },
  ),
})

/** The bytes of a snapshot that ends with this signature. */
export const snapshotBytes = ({ sessions, acls, nodes }: SnapshotContent, signature = "BenWasHere"): Uint8Array => {
  const writer: Writer = writerOf()
  writeInt(writer, sessions.length)
  for (const session of sessions) {
    writeLong(writer, session)
    writeInt(writer, 30_000)
  }
  writeInt(writer, acls.length)
  for (const [index, entries] of acls.entries()) {
    writeLong(writer, BigInt(index + 1))
    writeInt(writer, entries.length)
    for (const { scheme, id } of entries) {
      writeInt(writer, 31)
      writeText(writer, scheme)
      writeText(writer, id)
    }
  }
  for (const { path, data } of nodes) {
    writeText(writer, path)
    writeBuffer(writer, data)
    writeLong(writer, -1n)
    writeBytes(writer, new Uint8Array(60).fill(0x2f))
  }
  writeText(writer, "/")
  writeText(writer, signature)
  return written(writer)
}
