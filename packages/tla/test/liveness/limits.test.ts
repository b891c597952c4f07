// Tests the limits and the progress of the liveness check, which follows the search, and the messages for formulas that cannot be checked.
import { describe, expect, it } from "vitest"
import { loadGrammar, loadSpec } from "../../src/index.ts"
import type { CheckOptions, CheckResult } from "../../src/index.ts"

const ring = `---- MODULE Ring ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 5000
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Returns == \\A i \\in {0, 10, 20} : []<>(x = i)
Small == x < 5000
`

const check = async (options: CheckOptions, more = "", property = "Returns", config = ""): Promise<CheckResult> => {
  await loadGrammar()
  const modules = new Map([["Ring", `${ring}${more}\n====\n`]])
  return (
    await loadSpec({ modules, root: "Ring", config: `SPECIFICATION Spec\nPROPERTY ${property}\n${config}`, configName: "Ring.cfg" })
  ).check(options)
}

describe("the liveness check", () => {
  it("reports its progress, and can be interrupted", async () => {
    const signal = { aborted: false }
    let after = 0
    const { outcome, distinct, trace } = await check({
      signal,
      progressEveryMs: 0,
      onProgress: ({ queue }) => {
        if (queue === 0 && ++after === 3) signal.aborted = true
      },
    })
    expect(after).toBe(3)
    expect(distinct).toBe(5000)
    expect(outcome).toMatchObject({ _tag: "NotFinished", reason: expect.stringMatching(/^interrupted/) as string })
    expect(trace).toEqual([])
  })

  it("respects the limits of time and memory", async () => {
    let hasFinishedSearch = false
    const onProgress = ({ queue }: { readonly queue: number }): void => {
      hasFinishedSearch ||= queue === 0
    }
    const options = { progressEveryMs: 0, onProgress }
    const time = await check({ ...options, maxSeconds: 10, nowMs: () => (hasFinishedSearch ? 11_000 : 0) })
    expect(time.outcome).toMatchObject({ reason: expect.stringMatching(/^the limit of 10 seconds is reached: 5000 distinct/) as string })
    hasFinishedSearch = false
    const memory = await check({ ...options, maxMemoryBytes: 2 ** 20, memoryBytes: () => (hasFinishedSearch ? 2 ** 21 : 0) })
    expect(memory.outcome).toMatchObject({ reason: expect.stringMatching(/^the limit of 1 MiB of memory is reached: 5000/) as string })
  })

  it("is not affected by the limit of states if the search has ended", async () => {
    expect((await check({ maxStates: 5000 })).outcome).toEqual({ _tag: "Holds" })
  })
})

describe("in an endless model, the liveness check", () => {
  /** A clock that advances by one second each time it is read. */
  const clock = (): (() => number) => {
    let now = 0
    return () => (now += 1000)
  }
  const endless = String.raw`Up == x' = x + 1
Rises == Init /\ [][Up]_x /\ WF_x(x < 50 /\ Up)
Passes == <>(x = 9)
Exceeds == <>(x = 99)`
  const run = async (property: string): Promise<CheckResult> => {
    const modules = new Map([["Ring", `${ring}${endless}\n====\n`]])
    await loadGrammar()
    const spec = await loadSpec({ modules, root: "Ring", config: `SPECIFICATION Rises\nPROPERTY ${property}` })
    return spec.check({ maxStates: 20_000, nowMs: clock() })
  }

  it("reports a violation while the search runs", async () => {
    const { outcome, distinct, loopsTo } = await run("Exceeds")
    expect(outcome).toEqual({ _tag: "PropertyViolated", name: "Exceeds" })
    expect(distinct).toBeLessThan(20_000)
    expect(loopsTo).toBe(50)
  })

  it("says in how many states the properties were checked", async () => {
    const { outcome } = await run("Passes")
    expect(outcome).toMatchObject({
      reason: expect.stringMatching(
        /^the limit of 20000 states .*; the temporal properties are only checked in the first \d+ states$/,
      ) as string,
    })
  })
})

describe("a temporal formula that cannot be checked", () => {
  it.each([
    ["[](x = 1 -+-> x = 2)", "Ring.tla:9:13: the operator -+-> cannot be applied to temporal formulas in a check"],
    ["\\A i \\in 0..x : <>(x = i)", "Ring.tla:9:13: a quantifier around a temporal formula has a set that depends on the state"],
    [
      "LET RECURSIVE R(_) R(i) == IF i = 0 THEN <>(x = 1) ELSE R(i - 1) IN R(x)",
      "Ring.tla:9:80: this argument of the recursive temporal operator R is not a constant value",
    ],
    [
      "LET RECURSIVE R(_) R(i) == IF x = i THEN <>(x = 1) ELSE R(i + 1) IN R(0)",
      "Ring.tla:9:66: the recursion of the temporal operator R does not end within 200 calls",
    ],
    ["<>(x' = 1)", "Ring.tla:9:12: the argument of <> has primes"],
    ["[](x = 1 => <><<Next>>_x)", "Ring.tla:9:24: an action is used in a temporal formula that cannot be checked"],
  ])("is refused with its location: %s", async (formula, message) => {
    const text = await check({}, `Wrong == ${formula}`, "Wrong").then(
      ({ outcome }) => (outcome._tag === "Failed" ? outcome.error.format() : outcome._tag),
      (error: { readonly format: () => string }) => error.format(),
    )
    expect(text.split("\n")[0]).toBe(message)
  })
})
