import fc from "fast-check"
import { expect, it } from "vitest"
import { type Acl, readOnlyAcl, writeAcl } from "../../../src/store/tree/acl.ts"
import { bytesAt, drop, emptyAclCache, idAt, parsedAt, indexesOf, use } from "../../../src/store/tree/acl-cache.ts"
import { writerOf, written } from "../../../src/wire/jute-writer.ts"

const bytesOf = (acl: readonly Acl[]): Uint8Array => {
  const writer = writerOf()
  writeAcl(writer, acl)
  return written(writer)
}

const listNamed = (name: number): readonly Acl[] => [{ perms: 31, scheme: "digest", id: `user${name}:${"x".repeat(28)}` }, ...readOnlyAcl]

it("stores each access control list once, as long as a node uses it", () => {
  const step = fc.record({ isUse: fc.boolean(), name: fc.nat(20) })
  fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
      const cache = emptyAclCache()
      const users = new Map<number, { readonly index: number; count: number }>()
      for (const { isUse, name } of steps) {
        const known = users.get(name)
        if (isUse) {
          const bytes = bytesOf(listNamed(name))
          const index = use(cache, bytes, 0, bytes.length)
          if (known !== undefined) expect(index).toBe(known.index)
          users.set(name, { index, count: (known?.count ?? 0) + 1 })
        } else if (known !== undefined) {
          drop(cache, known.index)
          known.count -= 1
          if (known.count === 0) users.delete(name)
        }
      }
      expect(indexesOf(cache)).toHaveLength(users.size)
      for (const [name, { index }] of users) {
        expect(bytesAt(cache, index)).toEqual(bytesOf(listNamed(name)))
        expect(parsedAt(cache, index)).toEqual({ list: listNamed(name), worldPerms: 1 })
      }
    }),
  )
})

it("uses the memory of removed lists again", () => {
  const cache = emptyAclCache()
  const add = (length: number, count: number): readonly number[] =>
    Array.from({ length: count }, (_, index) => {
      const bytes = new Uint8Array(length).fill(1)
      new DataView(bytes.buffer).setInt32(4, index)
      return use(cache, bytes, 0, length)
    })
  const heldBytes = (): number => cache.heap.chunks.reduce((sum, { length }) => sum + length, 0)
  const lists = add(60_000, 600)
  for (const [index, list] of lists.entries()) if (index % 3 > 0) drop(cache, list)
  add(50_000, 80)
  const before = heldBytes()
  add(60_000, 600)
  expect(heldBytes()).toBe(before)
})

it("distinguishes access control lists with the same checksum", () => {
  const cache = emptyAclCache()
  // Two texts with the same CRC-32.
  const lists = ["plumless", "buckeroo"].map((id) => bytesOf([{ perms: 1, scheme: "digest", id }]))
  const indexes = lists.map((bytes) => use(cache, bytes, 0, bytes.length))
  expect(new Set(indexes).size).toBe(2)
  expect(indexes.map((index) => bytesAt(cache, index))).toEqual(lists)
  expect(indexes.map((index) => idAt(cache, index))).toEqual([1, 2])
  drop(cache, indexes[0] as number)
  expect(lists.map((bytes) => use(cache, bytes, 0, bytes.length))).toEqual(indexes)
  expect(indexes.map((index) => idAt(cache, index))).toEqual([3, 2])
})

it("limits the memory for decoded access control lists", () => {
  const cache = emptyAclCache()
  const many = Array.from({ length: 2000 }, (_, index) => ({ perms: 1, scheme: "ip", id: `10.0.${index >> 8}.${index & 0xff}` }))
  const indexes = Array.from({ length: 200 }, (_, index) => {
    const bytes = bytesOf([...many, ...listNamed(index)])
    return use(cache, bytes, 0, bytes.length)
  })
  for (const index of indexes) expect(parsedAt(cache, index).list).toHaveLength(2002)
  expect(cache.entries.filter((entry) => entry?.parsed !== undefined).length).toBeLessThan(indexes.length)
})

it("reads access control lists of Java servers with characters above U+FFFF, and keeps their bytes", () => {
  // Java's Jute writer encodes U+1F600 as ed a0 bd ed b8 80.
  const user = "0000001f 00000006 646967657374 00000008 eda0bdedb880 3a78"
  const anyone = "00000001 00000005 776f726c64 00000006 616e796f6e65"
  const bytes = Uint8Array.from(Buffer.from(`00000002 ${user} ${anyone}`.replaceAll(" ", ""), "hex"))
  const cache = emptyAclCache()
  const index = use(cache, bytes, 0, bytes.length)
  expect(parsedAt(cache, index)).toEqual({ list: [{ perms: 31, scheme: "digest", id: "😀:x" }, ...readOnlyAcl], worldPerms: 1 })
  expect(bytesAt(cache, index)).toEqual(bytes)
})
