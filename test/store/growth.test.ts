/** The work for a request grows no faster than the request. The tests count the use of maps, because times would depend on the machine. */
import fc from "fast-check"
import { expect, it, vi } from "vitest"
import { PathMap } from "../../src/base/path-map.ts"
import { hashOf, TextMap } from "../../src/base/text-map.ts"
import { watchesOf as clientWatches } from "../../src/client/protocol/watches.ts"
import { eventType } from "../../src/request/reply.ts"
import { watchesOf } from "../../src/service/watches/watches.ts"
import { largestTree } from "../../src/store/tree/limits.ts"
import { creating, entry, type Leader, leaderWith } from "../request/prepare/leader.ts"

/** The characters of all keys that `run` looks up in maps, and the entries that it lists. */
const workOf = (run: () => void): number => {
  // oxlint-disable-next-line typescript/unbound-method -- the replacements call them with their own `this`
  const { get, has, values } = Map.prototype
  let work = 0
  const counting = (method: (this: Map<unknown, unknown>, key: unknown) => unknown) =>
    function (this: Map<unknown, unknown>, key: unknown): unknown {
      work += typeof key === "string" ? key.length : method === values ? this.size : 1
      return method.call(this, key)
    }
  Object.assign(Map.prototype, { get: counting(get), has: counting(has), values: counting(values) })
  try {
    run()
  } finally {
    Object.assign(Map.prototype, { get, has, values })
  }
  return work
}

const withQuota = (): Leader => {
  const leader = leaderWith({ enforceQuota: true })
  for (const path of ["/d", "/zookeeper/quota/d"]) leader.ask(creating(path))
  leader.ask(creating("/zookeeper/quota/d/zookeeper_limits", { data: Buffer.from("countHardLimit=9999") }))
  leader.apply()
  return leader
}

/** Prepares and applies a multi that creates children of /d. */
const createChildren = (leader: Leader, length: number, other = {}): void => {
  leader.ask({ _tag: "multi", operations: Array.from({ length }, (_, at) => creating(`/d/${1000 + at}`, other)) })
  leader.apply()
  expect(leader.tree.table.count).toBeGreaterThan(length)
}

it.each<[string, (size: number) => () => void]>([
  [
    "a deep node below a quota",
    (depth) => {
      const leader = withQuota()
      for (let level = 2; level < depth; level += 1) leader.ask(creating("/d".repeat(level)))
      leader.apply()
      return () => {
        leader.ask(creating("/d".repeat(depth)))
        leader.apply()
        expect(leader.tree.quotas.get("/d")?.count).toBe(depth)
      }
    },
  ],
  ["a multi below a hard quota", (length) => () => createChildren(withQuota(), length)],
  [
    "a multi in a tree without memory for more access control lists",
    (length) => {
      const limits = { ...largestTree }
      const leader = leaderWith({ limits })
      const acl = [entry(5, "world", "anyone")]
      leader.ask(creating("/d", { acl }))
      leader.apply()
      limits.heapBytesMax = 0
      return () => createChildren(leader, length, { acl })
    },
  ],
  [
    "a deep node below a recursive watch of a server",
    (depth) => () => {
      const [watches, notify] = [watchesOf(), vi.fn<() => void>()]
      watches.add({}, "/d", "recursive")
      watches.dataChanged("/d".repeat(depth), notify)
      expect(notify).toHaveBeenCalledOnce()
    },
  ],
  [
    "a deep node below a recursive watch of a client",
    (depth) => () => {
      const [watches, notify] = [clientWatches(), vi.fn<() => void>()]
      watches.add("recursive", "/d", { notify, end: () => {} })
      watches.fire(eventType.dataChanged, "/d".repeat(depth))
      expect(notify).toHaveBeenCalledOnce()
    },
  ],
])("%s takes linear work", (_, prepare) => {
  expect(workOf(prepare(1000))).toBeLessThan(2.2 * workOf(prepare(500)))
})

it("a map of paths finds exactly the keys at and above a path", () => {
  const path = fc.array(fc.constantFrom("/a", "/b", "/ab"), { minLength: 1, maxLength: 3 }).map((names) => names.join(""))
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), path), { maxLength: 40 }), path, (changes, asked) => {
      const map = new PathMap<true>()
      for (const [isSet, key] of changes) void (isSet ? map.set(key, true) : map.delete(key))
      const above = [...map.keys()].filter((key) => `${asked}/`.startsWith(`${key}/`))
      expect(map.keysAtOrAbove(asked)).toEqual(above.toSorted().reverse())
    }),
  )
})

const long = "/".padEnd(16_384, "x")

it("no map gets a watch's path as its key if V8 hashes only the length", () => {
  const [watches, watcher, notify] = [watchesOf(), {}, vi.fn<() => void>()]
  const work = workOf(() => {
    watches.add(watcher, long, "recursive")
    watches.dataChanged(long, notify)
    watches.forget(watcher)
  })
  expect(notify).toHaveBeenCalledOnce()
  expect(work).toBeLessThan(long.length)
})

it("a map of long texts behaves like a plain one, also if hashes collide", () => {
  const colliding = [`costarring${long}`, `liquid${long}`] as const
  expect(hashOf(colliding[0])).toBe(hashOf(colliding[1]))
  const keys = ["", "/a", long, ...colliding]
  const viewOf = (map: Map<string, number>) => [[...map], [...map.keys()], keys.map((key) => [map.has(key), map.get(key)])]
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom(...keys), fc.nat(2))), (changes) => {
      const maps = [new TextMap<number>(), new Map<string, number>()] as const
      for (const map of maps) for (const [key, value] of changes) void (value === 0 ? map.delete(key) : map.set(key, value))
      expect(viewOf(maps[0])).toEqual(viewOf(maps[1]))
    }),
  )
})
