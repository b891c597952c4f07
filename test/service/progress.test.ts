/** Each step that grows with the data counts its work, so that its server can repeat heartbeats meanwhile. */
import { describe, expect, it } from "vitest"
import type { Request } from "../../src/request/request.ts"
import { creating } from "../request/prepare/leader.ts"
import { alone, settings } from "./alone.ts"
import { answered, asking, connecting } from "./talking.ts"

const count = 300
const paths = Array.from({ length: count }, (_, at) => `/crowd/${at}`)

/** A server whose client owns all `paths`. `itemsOf` returns the number of items that a step counts. */
const crowded = (closeSessionTxnEnabled = true) => {
  const server = alone({ holds: true, settings: { prepare: { ...settings.prepare, closeSessionTxnEnabled } } })
  const [owner, other] = [server.connect(), server.connect()]
  for (const talk of [owner, other]) talk.say(connecting())
  server.flush()
  for (const path of ["/crowd", "/zookeeper/quota/crowd"]) owner.say(asking(1, creating(path)))
  for (const path of paths) owner.say(asking(1, creating(path, { flags: 1 })))
  server.flush()
  const itemsOf = (step: () => void): number => {
    const before = server.tree.progress.itemsLeft
    step()
    return before - server.tree.progress.itemsLeft
  }
  return { ...server, owner, other, itemsOf }
}

const watchAll: Request = {
  _tag: "setWatches",
  relativeZxid: { epoch: 9, counter: 0 },
  data: paths,
  exist: [],
  child: [],
  persistent: [],
  persistentRecursive: [],
}

describe("a step counts an item for each node or watch", () => {
  it.each<Request>([
    { _tag: "getChildren", path: "/crowd", watch: false },
    { _tag: "getAllChildrenNumber", path: "/crowd" },
    { _tag: "getEphemerals", path: "/" },
    { _tag: "multiRead", operations: [{ _tag: "getChildren", path: "/crowd", watch: false }] },
    watchAll,
  ])("in the answer to $_tag", (request) => {
    const { owner, itemsOf } = crowded()
    expect(itemsOf(() => owner.say(asking(2, request)))).toBeGreaterThanOrEqual(count)
  })

  it.each<[Request, boolean]>([
    [{ _tag: "closeSession" }, true],
    [{ _tag: "closeSession" }, false],
    [{ _tag: "multi", operations: paths.map((path) => ({ _tag: "delete", path, version: -1 })) }, true],
  ])("when write %# is prepared, and when it is applied", (request, listsNodes) => {
    const { owner, flush, itemsOf } = crowded(listsNodes)
    expect(itemsOf(() => owner.say(asking(2, request)))).toBeGreaterThanOrEqual(count)
    expect(itemsOf(flush)).toBeGreaterThanOrEqual(count)
  })

  it("when a quota begins", () => {
    const { owner, flush, itemsOf } = crowded()
    owner.say(asking(2, creating("/zookeeper/quota/crowd/zookeeper_limits", { data: new Uint8Array(0) })))
    expect(itemsOf(flush)).toBeGreaterThanOrEqual(count)
  })

  it("when a connection with watches ends", () => {
    const { other, itemsOf } = crowded()
    other.say(asking(2, watchAll))
    expect(itemsOf(other.leave)).toBeGreaterThanOrEqual(count)
  })
})

it("the end of a session fires each watch of its unlisted nodes", () => {
  const { owner, other, flush } = crowded(false)
  other.say(asking(2, watchAll))
  other.heard()
  owner.say(asking(2, { _tag: "closeSession" }))
  flush()
  expect(answered(other).map(({ xid }) => xid)).toEqual(paths.map(() => -1))
})
