/** Simulated clients with recipes: their runs repeat themselves and pass, and the judges find broken guarantees. */
import { afterAll, describe, expect, it } from "vitest"
import type { ObservedPlan as Plan } from "./player.ts"
import { playerOf } from "./player.ts"
import {
  noResults,
  paths,
  problemsOf as violationsIn,
  type Results,
  type SharedCall,
  type Use,
} from "../../../../properties/worlds/server/recipes/judging.ts"
import type { Node } from "../../../../src/audit/live/clients/history.ts"
import { textOf } from "../../../../properties/engine/violation.ts"

describe("a simulated run with recipes", () => {
  const player = playerOf(undefined)
  afterAll(player.close)

  it.each([
    ["recipes", 61],
    ["races", 6],
    ["pauses", 1],
  ] as const)("finds nothing wrong, and repeats itself: %s", async (condition, seed) => {
    const plan: Plan = { seed, seconds: 0, leftOut: [], skipsSyncs: false, conditions: [condition] }
    const outcome = await player.play(plan)
    expect(outcome.wrong).toEqual([])
    expect(outcome.acknowledged).toBeGreaterThan(20)
    // Reports repeat a run to record it.
    expect((await player.play({ ...plan, isRecorded: true })).fingerprint).toBe(outcome.fingerprint)
  })
})

describe("the judges of recipes", () => {
  const problemsOf = (...args: Parameters<typeof violationsIn>) => violationsIn(...args).map(textOf)
  const results = (some: Partial<Results>): Results => ({ ...noResults(), ...some })
  const nodes = (data: Readonly<Record<string, string>> = {}): { readonly nodes: ReadonlyMap<string, Node> } => ({
    nodes: new Map(Object.entries(data).map(([path, text]) => [path, { data: text, czxid: 1, mzxid: 1, version: 0, owner: "" }])),
  })
  const use = (client: string, share: number, from: bigint, to: bigint): Use => ({ client, resource: "the lock", share, from, to })

  it("find two holders of a lock", () => {
    const [one, other] = [use("c1", 1, 1n, 5n), use("c2", 1, 6n, 6n)]
    expect(problemsOf(results({ uses: [one, other] }), nodes())).toEqual([])
    expect(problemsOf(results({ uses: [one, { ...other, from: 5n }] }), nodes())).toEqual([
      "LeasesExclude: c1 and c2 use the lock at the same time",
    ])
  })

  it("accept as many holders as a resource allows", () => {
    const uses = ["c1", "c2", "c3"].map((client, index) => use(client, 1 / 2, BigInt(index), 9n))
    expect(problemsOf(results({ uses: uses.slice(1) }), nodes())).toEqual([])
    expect(problemsOf(results({ uses }), nodes())).toHaveLength(1)
  })

  it("find additions that were lost or made twice", () => {
    const additions = [
      { client: "c1", number: 2n, after: 2n },
      { client: "c2", number: 3n, after: undefined },
    ]
    const counter = (value: string) => problemsOf(results({ additions }), nodes({ [paths.counter]: value }))
    expect([counter("2"), counter("5")]).toEqual([[], []])
    expect([counter("1"), counter("7")]).toEqual([
      ["CounterIsExact: the counter is 1, not between 2 and 5"],
      ["CounterIsExact: the counter is 7, not between 2 and 5"],
    ])
    const same = [...additions, { client: "c3", number: 1n, after: 2n }]
    expect(problemsOf(results({ additions: same }), nodes({ [paths.counter]: "4" }))).toEqual([
      "CounterIsExact: c3 has added 1 and got 2, but another client has passed this value",
    ])
  })

  const burst = (...calls: readonly SharedCall[]): Results => results({ bursts: [{ client: "c1", path: "/shared", calls }] })
  const call = (change: string | number, promised: SharedCall["promised"]): SharedCall => ({ change, promised, because: "has ended" })

  it("find additions of a shared transaction with another effect than the promised one", () => {
    const calls = burst(call(0, "made"), call(1, "unknown"), call(2, "not made"))
    const problems = ["1", "11", "10", "21", "101"].map((value) => problemsOf(calls, nodes({ "/shared": value })).join())
    expect(problems).toEqual([
      "",
      "",
      "CallsKeepResults: the addition of 10^0 by c1 at /shared has ended, but is made 0 times",
      "CallsKeepResults: the addition of 10^1 by c1 at /shared has ended, but is made 2 times",
      "CallsKeepResults: the addition of 10^2 by c1 at /shared has ended, but is made once",
    ])
    const swapped = burst({ ...call(1, "made"), result: { before: 0n, after: 1n } })
    expect(problemsOf(swapped, nodes({ "/shared": "10" }))).toEqual([expect.stringContaining("has the result of another call")])
  })

  it("find puts in another order than their calls", () => {
    const calls = burst(call("a", "made"), call("b", "made"))
    expect(problemsOf(calls, nodes({ "/shared/1": "a", "/shared/2": "b  " }))).toEqual([])
    expect(problemsOf(calls, nodes({ "/shared/1": "b", "/shared/2": "a" }))).toEqual([
      "CallsKeepResults: the put of b by c1 at /shared has overtaken the put of a",
    ])
  })

  it("find transactions of which only some parts have taken effect, and parents that remain", () => {
    const of = (data: Readonly<Record<string, string>>) => problemsOf(results({ orders: ["a"] }), nodes(data))
    const [order, parcel, counted] = [{ [`${paths.orders}/1`]: "a" }, { [`${paths.parcels}/1`]: "a" }, { [paths.packed]: "1" }]
    expect([of(order), of({ ...parcel, ...counted })]).toEqual([[], []])
    for (const data of [{}, parcel, { ...order, ...counted }, { ...order, ...parcel, ...counted }])
      expect(of(data)).toEqual([expect.stringMatching(/^PartsStayTogether: /)])
    expect(of({ ...order, [paths.users]: "" })).toEqual(["NothingRemains: /recipes/users still exists"])
    expect(of({ ...order, [`${paths.queue}/proof-1`]: "" })).toEqual(["NothingRemains: /recipes/queue/proof-1 still exists"])
  })

  it("find changed parents that are gone", () => {
    expect(problemsOf(results({ stored: ["/a", "/b"] }), nodes({ "/a": "" }))).toEqual(["ChangedParentsStay: /b is gone"])
  })

  it("find elements that were lost or removed twice", () => {
    const put = new Map([
      ["a", true],
      ["b", true],
      ["c", false],
    ])
    const of = (removed: string[], unclear: (string | undefined)[], left: string) =>
      problemsOf(results({ elements: { put, removed, unclear } }), nodes({ [`${paths.queue}/element`]: left }))
    expect([of(["a"], [], "b"), of(["a"], ["b"], "c"), of(["a"], [undefined], "c")]).toEqual([[], [], []])
    expect(of(["a"], [], "c")).toEqual(["ElementsGoOnce: no client has got the elements b"])
    expect(of(["a", "b", "b"], [], "c")).toEqual(["ElementsGoOnce: the element b was removed twice"])
    expect(of(["a", "b"], [], "b")).toEqual(["ElementsGoOnce: the removed element b is still there"])
  })
})
