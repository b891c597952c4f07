// Tests recorded traces that lack variables, parameters and steps, and traces that the specification does not allow.
import { describe, expect, it } from "vitest"
import { ObservationError } from "../../src/trace-check/observation.ts"
import type { Rejection, TraceOptions } from "../../src/trace-check/trace-checker.ts"
import { specOf } from "../loading.ts"

const units = String.raw`CONSTANT Server
VARIABLES term, sent
Init == term = [s \in Server |-> 0] /\ sent = {}
Raise(s) == term' = [term EXCEPT ![s] = @ + 1] /\ UNCHANGED sent
Send(s, n) == term[s] > 0 /\ sent' = sent \cup {<<s, n>>} /\ UNCHANGED term
Next == \E s \in Server : Raise(s) \/ \E n \in 1..2 : Send(s, n)
Low == \A s \in Server : term[s] < 3`

const config = "INIT Init NEXT Next INVARIANT Low CONSTANT Server = {s1, s2}"

/** Follows a trace. Returns the rejection and its line, or null. */
const follow = async (
  lines: readonly unknown[],
  options: TraceOptions = {},
): Promise<{ readonly line: number; readonly rejection: Rejection } | null> => {
  const checker = (await specOf(units, config)).traceChecker(options)
  for (const [index, line] of lines.entries()) {
    const rejection = checker.next(line)
    if (rejection !== null) return { line: index + 1, rejection }
  }
  return null
}

describe("a trace", () => {
  it.each([
    [
      "with complete states",
      [
        { term: { s1: 0, s2: 0 }, sent: [] },
        { term: { s1: 1, s2: 0 }, sent: [] },
        { term: { s1: 1, s2: 0 }, sent: [["s1", 2]] },
      ],
    ],
    [
      "with actions and parameters only",
      [{ action: "Raise", parameters: { s: "s2" } }, { action: "Send(s2,1)" }, { action: "Send", parameters: { n: 2 } }],
    ],
    ["with the state of one server", [{ term: { s1: 0 } }, { action: "Raise", state: { term: { s1: 1 } } }]],
    ["that repeats a state", [{ term: { s1: 0 } }, { term: { s1: 0 } }, { term: { s1: 1 } }]],
  ])("%s is allowed", async (_, lines) => {
    expect(await follow(lines)).toBeNull()
  })

  it("can lack steps if hidden steps are allowed", async () => {
    const lines = [{ term: { s1: 0, s2: 0 } }, { term: { s1: 1, s2: 1 } }]
    expect((await follow(lines))?.line).toBe(2)
    expect(await follow(lines, { hiddenSteps: 1 })).toBeNull()
  })

  it("is rejected with the nearest step and the possible actions", async () => {
    const found = await follow([{ action: "Raise(s1)" }, { action: "Raise(s1)", state: { term: { s1: 5, s2: 0 } } }])
    expect(found).toEqual({
      line: 2,
      rejection: {
        kind: "no such step",
        invariant: null,
        before: [
          ["term", "(s1 :> 1 @@ s2 :> 0)"],
          ["sent", "{}"],
        ],
        nearest: { action: "Raise(s1)", differences: [{ path: "term[s1]", logged: "5", specified: "2" }] },
        enabled: ["Raise(s1)", "Send(s1,1)", "Send(s1,2)", "Raise(s2)"],
      },
    })
  })

  it("is rejected if an action is not possible, or an invariant is false", async () => {
    expect((await follow([{ action: "Send(s1,1)" }]))?.rejection.kind).toBe("not enabled")
    const violated = await follow([{ action: "Raise(s1)" }, { action: "Raise(s1)" }, { action: "Raise(s1)" }])
    expect(violated).toMatchObject({ line: 3, rejection: { kind: "invariant", invariant: "Low" } })
  })

  it.each([
    [{ other: 1 }, "the specification declares no variable 'other'; it has term, sent"],
    [{ action: "Raise", term: {} }, 'the key "term" stands beside "action"'],
    [{ term: { s1: null } }, "term[s1] is null"],
    [[1], "a JSON object is expected"],
  ])("with the line %j cannot be read", async (line, message) => {
    await expect(follow([line])).rejects.toThrow(ObservationError)
    await expect(follow([line])).rejects.toThrow(message)
  })
})

describe("the checks of the configuration", () => {
  const counter = String.raw`VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 3 \/ (x = 0 /\ x' = 2)
Small == [](x < 2)
Rises == [][x' >= x]_x
StartsHigh == x > 0
NotOne == x # 1
NotTwo == x # 2
Ends == <>(x = 2)`
  const checkerOf = async (checks: string, hiddenSteps = 0, more = "") =>
    (await specOf(`${counter}\n${more}`, `INIT Init NEXT Next ${checks}`)).traceChecker({ hiddenSteps })

  it.each([
    ["PROPERTY Small", 0, [{ x: 0 }, { x: 2 }], "Small"],
    ["PROPERTY Rises", 0, [{ x: 0 }, { x: 2 }, { x: 0 }], "Rises"],
    ["PROPERTY StartsHigh", 0, [{ x: 0 }], "StartsHigh"],
    ["INVARIANT StartsHigh", 0, [{ action: "Next" }], "StartsHigh"],
    ["INVARIANT NotTwo", 1, [{ x: 0 }, { x: 1 }, { x: 0 }], "NotTwo"],
    // The program can have skipped 1.
    ["INVARIANT NotOne", 1, [{ x: 0 }, { x: 2 }], undefined],
  ])("%s with %i hidden steps in %j: %s is violated", async (checks, hiddenSteps, lines, name) => {
    const checker = await checkerOf(checks, hiddenSteps)
    expect(lines.map((line) => checker.next(line)?.invariant)).toEqual([...lines.slice(1).map(() => undefined), name])
  })

  it("include the assumptions, and no liveness", async () => {
    const checker = await checkerOf("PROPERTY Ends Small", 0, "ASSUME 1 > 2")
    expect(checker.uncheckedProperties).toEqual(["Ends"])
    expect(() => checker.next({ x: 0 })).toThrow("this assumption is false")
  })
})
